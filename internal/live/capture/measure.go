package capture

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"strconv"
	"time"

	"github.com/gomodule/redigo/redis"

	"hotslot/sim/wire"
	"hotslot/workloads/recording"
)

var (
	counterFields = regexp.MustCompile(`(?m)^(\w+):(\d+)\r?$`)
	databases     = regexp.MustCompile(`(?m)^db(\d+):`)
)

// counters holds totals since the start of a node. They are 0 if the node does not report them.
type counters struct {
	reads       int // times that it has read commands from a socket
	connections int // that it has accepted
	errors      int // that it has replied with
}

// counters returns the current totals of the node.
func (m *monitor) counters(ctx context.Context) (counters, error) {
	info, err := m.endpoint.Info(ctx, m.addr, "default")
	fields := map[string]int{}
	for _, match := range counterFields.FindAllStringSubmatch(info, -1) {
		fields[match[1]], _ = strconv.Atoi(match[2]) // A number that overflows is of no interest.
	}
	c := counters{fields["total_reads_processed"], fields["total_connections_received"], fields["total_error_replies"]}
	if c.reads > 0 {
		c.reads -= c.connections - fields["connected_clients"] // It takes a read to find a connection closed.
	}
	return c, err
}

// A dbKey is a key in a numbered database.
type dbKey struct{ db, name string }

// do sends a command to a database of the node.
func (m *monitor) do(ctx context.Context, db string, command ...string) (any, error) {
	if db != m.selected {
		if _, err := m.endpoint.Do(ctx, m.addr, "SELECT", db); err != nil {
			return nil, err
		}
		m.selected = db
	}
	return m.endpoint.Do(ctx, m.addr, command...)
}

// listKeys returns all keys of the node.
func (m *monitor) listKeys(ctx context.Context) (map[dbKey]bool, error) {
	info, err := m.endpoint.Info(ctx, m.addr, "keyspace")
	if err != nil {
		return nil, err
	}
	keys := map[dbKey]bool{}
	for _, db := range databases.FindAllStringSubmatch(info, -1) {
		for cursor, done := "0", false; !done; done = cursor == "0" {
			reply, err := redis.Values(m.do(ctx, db[1], "SCAN", cursor, "COUNT", "1000"))
			if err != nil {
				return nil, err
			}
			var names []string
			if _, err := redis.Scan(reply, &cursor, &names); err != nil {
				return nil, err
			}
			for _, name := range names {
				keys[dbKey{db[1], name}] = true
			}
		}
	}
	return keys, nil
}

// markExisting marks the reads of keys that are left from before the test, which the test need not fill.
func (m *monitor) markExisting(calls []recording.Call) {
	unused := maps.Clone(m.initialKeys)
	for i, c := range calls {
		if c.Flushes() {
			return
		}
		command, _ := wire.ParseCommand(c.Name)
		for _, name := range c.Keys {
			if key := (dbKey{c.Database, name}); unused[key] && !command.IsLua() {
				delete(unused, key)
				if !command.Creates() {
					calls[i].Facts |= recording.Existed
				}
			}
		}
	}
}

// states returns a [recording.State] for each key that the calls wrote. It leaves out the keys whose state is not
// the application's doing: those that existed before the test, and those that the test has flushed.
func (m *monitor) states(ctx context.Context, calls []recording.Call) (states []recording.Call, err error) {
	var written []dbKey
	skip := m.initialKeys
	for _, c := range calls {
		if c.Flushes() {
			written, skip = nil, map[dbKey]bool{}
		}
		for _, name := range c.Keys {
			if key := (dbKey{c.Database, name}); !skip[key] && mayWrite(c) && !c.Unsimulated {
				written = append(written, key)
				skip[key] = true
			}
		}
	}
	remaining, err := m.listKeys(ctx)
	if err != nil {
		return nil, err
	}
	for _, key := range written {
		state := recording.Call{Name: recording.State, Keys: []string{key.name}}
		if remaining[key] {
			if err := m.measure(ctx, key, &state); err != nil {
				return nil, fmt.Errorf("measuring the keys that the test left: %w", err)
			}
		}
		states = append(states, state)
	}
	return states, nil
}

// lengthCommands holds the command that counts the elements of each type. Other values count as one element.
var lengthCommands = map[string]string{
	"hash": "HLEN", "list": "LLEN", "set": "SCARD", "zset": "ZCARD", "stream": "XLEN",
}

// measure fills in the state of key, unless it has expired.
func (m *monitor) measure(ctx context.Context, key dbKey, state *recording.Call) error {
	kind, err := redis.String(m.do(ctx, key.db, "TYPE", key.name))
	if err != nil {
		return err
	}
	length := 1
	if command := lengthCommands[kind]; command != "" {
		if length, err = redis.Int(m.do(ctx, key.db, command, key.name)); err != nil {
			return err
		}
	}
	bytes, _ := redis.Int(m.do(ctx, key.db, "MEMORY", "USAGE", key.name)) // Some services disable it.
	const missing, persistent = -2, -1
	ttl, err := redis.Int(m.do(ctx, key.db, "TTL", key.name))
	if err != nil || ttl == missing {
		return err
	}
	state.Count, state.ValueBytes = uint32(max(1, length)), bytes
	if ttl != persistent {
		state.TTL = time.Duration(max(1, ttl)) * time.Second
	}
	return nil
}
