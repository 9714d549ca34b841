package main

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/sim/slots"
)

// splittable holds the commands that client libraries split by slot, with the number of arguments for each key.
var splittable = map[string]int{"MGET": 1, "MSET": 2, "DEL": 1, "UNLINK": 1, "EXISTS": 1, "TOUCH": 1}

// splitOperation returns the parts into which the client of c splits op.
func (c *testCase) splitOperation(op operation) (parts []operation) {
	args := op.commands[0]
	step := splittable[args[0]]
	if step == 0 || c.split == "none" {
		return []operation{op}
	}
	open := map[slots.Slot]int{} // index of the latest part for each slot
	for keyArgs := range slices.Chunk(args[1:], step) {
		slot := slots.Of(keyArgs[0])
		if i, ok := open[slot]; !ok || len(parts[i].commands[0]) == 1+step*c.chunkSize {
			open[slot] = len(parts)
			parts = append(parts, operation{at: op.at, commands: [][]string{{args[0]}}})
		}
		part := parts[open[slot]].commands
		part[0] = append(part[0], keyArgs...)
	}
	return parts
}

// A request is an operation, or a part of one, with the node that gets it.
type request struct {
	operation
	node int
}

// route returns the requests for ops, and the commands that go to replicas. As a client library does, it asks the
// server for the keys and the flags of the commands.
func (c *realCluster) route(tc *testCase, ops []operation) (requests []request, reads []command) {
	var queries [][]string
	for _, op := range ops {
		for _, part := range tc.splitOperation(op) {
			requests = append(requests, request{operation: part})
			afterMulti := min(1, len(part.commands)-1)
			queries = append(queries, append(words("COMMAND GETKEYS"), part.commands[afterMulti]...))
		}
	}
	isRead := map[string]bool{}
	for i, reply := range c.pipeline(c.admin[0], queries...) {
		r := &requests[i]
		if keys, _ := redis.Strings(reply, nil); len(keys) > 0 { // A command without keys gets an error.
			r.key = keys[0]
		}
		name := r.commands[0][0]
		if _, isKnown := isRead[name]; !isKnown {
			isRead[name] = tc.readFrom == "replica" && slices.Contains(c.flagsOf(name), "readonly")
			if isRead[name] {
				reads = append(reads, command(strings.ToLower(name)))
			}
		}
		r.node = primaryOf(r.key)
		if isRead[name] {
			r.node += primaries
		}
	}
	return requests, reads
}

// flagsOf returns the flags of a command in COMMAND INFO.
func (c *realCluster) flagsOf(name string) (flags []string) {
	var entry []any
	entries, err1 := redis.Values(c.doAll(0, words("COMMAND INFO %s", name)), nil)
	_, err2 := redis.Scan(entries, &entry)
	_, err3 := redis.Scan(entry, nil, nil, &flags)
	c.fail(cmp.Or(err1, err2, err3))
	return flags
}

// record runs a case and returns its outcome. If keys expire in it, record repeats it until no command is late.
func (c *realCluster) record(tc *testCase) (record, error) {
	const attempts, maxDelay = 20, shortTTL / 10
	t, err := tc.traffic()
	if err != nil {
		return record{}, err
	}
	requests, reads := c.route(tc, t.ops)
	for range attempts {
		var o outcome
		c.fill(t)
		for n := range primaries {
			o.Replication -= c.sync(n)
		}
		for n := range nodes {
			c.do(n, "CONFIG RESETSTAT")
		}
		c.bytes = byteCounts{}
		delay := c.send(tc, requests)
		o.Request, o.Reply = c.bytes.written, c.bytes.read
		for n := range nodes {
			c.sync(n % primaries)
			o.addInfo(n, parseInfo(c.do(n, "INFO all")), reads)
		}
		for n := range primaries {
			o.Memory += c.flush(n)
		}
		if delay <= maxDelay || c.err != nil {
			return record{Case: tc.name, Version: tc.version, Hash: tc.hash(), Reads: reads, outcome: o}, c.err
		}
	}
	return record{}, errors.New("the machine is too busy to send the commands on time")
}

// fill creates the initial keys, and loads the scripts.
func (c *realCluster) fill(t *traffic) {
	var byNode [primaries][][]string
	for _, args := range t.fill {
		n := primaryOf(args[1])
		byNode[n] = append(byNode[n], args)
	}
	for n, commands := range byNode {
		for _, source := range t.scripts {
			commands = append(commands, []string{"SCRIPT", "LOAD", source})
		}
		c.doAll(n, commands...)
	}
}

// send sends the requests so that each shard executes them in order. If keys expire, it sends each at its time, and
// returns the longest delay.
func (c *realCluster) send(tc *testCase, requests []request) (delay time.Duration) {
	var pending [nodes][][]string
	drain := func(node int) {
		if node >= primaries && pending[node] != nil {
			c.sync(node - primaries)
		}
		c.pipeline(c.app[node], pending[node]...)
		pending[node] = nil
	}
	start := time.Now()
	for _, r := range requests {
		drain((r.node + primaries) % nodes) // the other node of the shard
		pending[r.node] = append(pending[r.node], r.commands...)
		if tc.expires {
			time.Sleep(r.at - time.Since(start))
			drain(r.node)
			delay = max(delay, time.Since(start)-r.at)
		}
	}
	for n := range nodes {
		drain(n)
	}
	if tc.expires {
		time.Sleep(tc.duration - time.Since(start))
	}
	return delay
}
