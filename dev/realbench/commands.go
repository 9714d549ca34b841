//go:build unix

package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/live/bench/loadgen"
	"hotslot/sim/wire"
)

// Sizes of the measured collections, and of the larger count.
const smallSize, largeSize, largeCount = 1000, 100_000, 50

// A commandCase is one command with a given collection size and count.
type commandCase struct {
	name      string // in the output
	valueType string
	words     loadgen.Template
	size      int // elements of a collection, or bytes of a string
	count     int
}

// scriptCases holds the type of value and the template of the scripts and transactions to measure. A semicolon
// separates commands.
var scriptCases = [][2]string{
	{"string", "EVAL return(1) 1 COUNTER"},
	{"string", "EVAL redis.call('INCR',KEYS[1]) 1 COUNTER"},
	{"string", "EVAL redis.call('PEXPIRE',KEYS[1],ARGV[1]*1000) 1 KEY 1000"},
	{"zset", "EVAL redis.call('ZADD',KEYS[1],ARGV[1]+1,ARGV[2]) 1 KEY SCORE M"},
	{"zset", "EVAL redis.call('ZCOUNT',KEYS[1],0,ARGV[1]+1) 1 KEY SCORE"},
	{"hash", "EVAL redis.call('HSET',KEYS[1],ARGV[1],ARGV[2]) 1 KEY M VALUE"},
	{"string", "MULTI ; EXEC"},
	{"string", "MULTI ; GET KEY ; GET KEY ; GET KEY ; GET KEY ; EXEC"},
}

// allCases returns the cases of every command that has an example, and those of the scriptCases.
func allCases() (all []commandCase) {
	for c := range wire.NumCommands {
		all = append(all, casesOf(c)...)
	}
	for _, script := range scriptCases {
		valueType, words := script[0], script[1]
		all = append(all, newCases(strconv.Quote(words), valueType, strings.Fields(words), valueType == "zset")...)
	}
	return all
}

// casesOf returns the cases of c, or nil if it has no example.
func casesOf(c wire.Command) []commandCase {
	example, ok := c.Example()
	if !ok {
		return nil
	}
	valueType := cmp.Or(example.Data, c.ValueType())
	if valueType == "" || valueType == "any" {
		valueType = "string"
	}
	scansString := valueType == "string" && c.Cost().Byte > 0 && !c.CarriesValues()
	searchesSkipList := valueType == "zset" && c.Complexity() != wire.Linear
	return newCases(c.String(), valueType, loadgen.NewTemplate(c, example.Args), scansString || searchesSkipList)
}

// newCases returns the cases of a template: on a small value, with a larger count if it takes one, and on a large
// value if its cost grows with the size.
func newCases(name, valueType string, words loadgen.Template, grows bool) []commandCase {
	small := commandCase{name: name, valueType: valueType, words: words, size: smallSize, count: 1}
	if valueType == "string" {
		small.size = len(sampleValue)
	}
	counted, large := small, small
	counted.count, large.size = largeCount, largeSize
	all := []commandCase{small}
	if slices.ContainsFunc(words, dependsOnCount) {
		all = append(all, counted)
	}
	if grows {
		all = append(all, large)
	}
	return all
}

func dependsOnCount(word string) bool {
	return word[0] == '{' || slices.Contains([]string{"N", "LAST", "UPTO", "KEEP", "[MAX"}, word)
}

// keys returns the number of keys that the case spreads its commands over.
func (c commandCase) keys() int {
	switch {
	case c.size == largeSize:
		return 1
	case c.valueType == "string":
		return 1000
	}
	return 4
}

const sampleValue = "0123456789abcdef"

func (c commandCase) data() *loadgen.Data {
	return &loadgen.Data{Type: c.valueType, Elements: c.size, Value: sampleValue}
}

// command returns the arguments of the ith command of a batch.
func (c commandCase) command(i int) []string {
	keys := func(placeholder string) string {
		if placeholder == "COUNTER" {
			return fmt.Sprintf("counter:%d", i%10)
		}
		return fmt.Sprintf("key:%d", (i+len(placeholder)-len("KEY"))%c.keys())
	}
	call := loadgen.Call{Keys: keys, Number: i, Count: c.count, Used: i / c.keys() * c.count}
	return c.words.Expand(c.data(), call)
}

// fill returns the commands that create the case's value under the given key.
func (c commandCase) fill(key string) [][]string {
	data := c.data()
	if c.valueType == "string" {
		data.Value = strings.Repeat(sampleValue, c.size/len(sampleValue))
	}
	all := slices.Collect(data.Fill(key))
	if c.valueType == "stream" {
		all = append(all, []string{"XGROUP", "CREATE", key, "unread", "0"},
			[]string{"XGROUP", "CREATE", key, "pending", "0"},
			[]string{"XREADGROUP", "GROUP", "pending", "worker", "STREAMS", key, ">"})
	}
	return all
}

// A pipeline is a connection that sends many commands at once. Database 1 holds the original
// values, which are copied to database 0 before each batch.
type pipeline struct {
	conn    net.Conn
	replies *bufio.Reader
	read    int64           // bytes received
	filled  map[string]bool // keys in database 1
}

// Read implements io.Reader and counts the bytes.
func (p *pipeline) Read(b []byte) (int, error) {
	n, err := p.conn.Read(b)
	p.read += int64(n)
	return n, err
}

// do sends commands and returns the last reply, and the first error among the replies.
func (p *pipeline) do(commands ...[]string) (last string, err error) {
	var request []byte
	for _, args := range commands {
		request = appendCommand(request, args...)
	}
	if _, err := p.conn.Write(request); err != nil {
		return "", err
	}
	for range commands {
		var failed error
		last, failed = readReply(p.replies)
		if err == nil {
			err = failed
		}
	}
	return last, err
}

// cpu returns the CPU time of the server's main thread in seconds.
func (p *pipeline) cpu() (seconds float64, err error) {
	info, err := p.do([]string{"INFO", "cpu"})
	return mainThreadCPU(info), err
}

// reset replaces database 0 with fresh copies of the case's value.
func (p *pipeline) reset(c commandCase) error {
	original := fmt.Sprint(c.valueType, c.size)
	commands := [][]string{{"FLUSHDB", "SYNC"}, {"SELECT", "1"}}
	if !p.filled[original] {
		commands, p.filled[original] = append(commands, c.fill(original)...), true
	}
	for i := range c.keys() {
		commands = append(commands, []string{"COPY", original, fmt.Sprintf("key:%d", i), "DB", "0"})
	}
	_, err := p.do(append(commands, []string{"SELECT", "0"}, []string{"SET", "reference", sampleValue})...)
	return err
}

// time returns the CPU seconds and reply bytes per operation of a batch of ops operations.
func (p *pipeline) time(batch [][]string, ops int) (seconds, replyBytes float64, err error) {
	_, err0 := p.cpu()
	first, err1 := p.cpu()
	start, err2 := p.cpu()
	read := p.read
	_, err3 := p.do(batch...)
	read = p.read - read
	end, err4 := p.cpu()
	n := float64(ops)
	return (end - start - (start - first)) / n, float64(read) / n, errors.Join(err0, err1, err2, err3, err4)
}

// measure returns the CPU time of a case as a multiple of that of a GET, and its reply size.
// The speed of a shared core varies, so it alternates between the two and takes the median.
func (p *pipeline) measure(c commandCase) (gets, replyBytes float64, err error) {
	const rounds, maxBatch, target = 7, 1000, 2e-3 // target is the CPU time of a batch in seconds
	reference := slices.Repeat([][]string{{"GET", "reference"}}, 2*maxBatch)
	var ratios []float64
	for n := 8; len(ratios) <= rounds; { // The first round only chooses the size of the batch.
		if c.size < largeSize || len(ratios) == 0 { // A large value outlasts all rounds.
			if err := p.reset(c); err != nil {
				return 0, 0, err
			}
		}
		var batch [][]string
		for i := range n {
			if c.size == largeSize {
				i += len(ratios) * maxBatch
			}
			for command := range strings.SplitSeq(strings.Join(c.command(i), " "), ";") {
				batch = append(batch, strings.Fields(command))
			}
		}
		get, _, err := p.time(reference, len(reference))
		if err != nil {
			return 0, 0, err
		}
		var each float64
		if each, replyBytes, err = p.time(batch, n); err != nil {
			return 0, 0, err
		}
		ratios = append(ratios, each/get)
		if len(ratios) == 1 {
			n = max(8, min(maxBatch, 2*maxBatch/c.count, int(target/max(each/2, 1e-7))))
		}
	}
	slices.Sort(ratios[1:])
	return ratios[1+rounds/2], replyBytes, nil
}

// measureCommands starts a server and writes the measurements of the named command to out, or those of all commands
// if the name is empty. They have the format of sim/wire/testdata/costs.csv. For one command, it also logs
// the cost that fits them.
func measureCommands(ctx context.Context, o options, name string, out io.Writer) error {
	cases := allCases()
	command, isKnown := wire.ParseCommand(name)
	if name != "" {
		if cases = casesOf(command); !isKnown || cases == nil {
			return fmt.Errorf("%s needs a row with an example in sim/wire/table.go", name)
		}
	}
	dir, err := os.MkdirTemp("", "measure")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	s, err := newServer(o.server, dir, o.port, time.Second)
	if err != nil {
		return err
	}
	s.args = append(s.args, "--cluster-enabled", "no", "--loglevel", "warning")
	if err := s.start(); err != nil {
		return err
	}
	defer s.kill()
	p := &pipeline{filled: map[string]bool{}}
	for attempt := 0; p.conn == nil; attempt++ {
		time.Sleep(100 * time.Millisecond)
		if p.conn, err = net.Dial("tcp", address(o.port)); err != nil && attempt == 100 {
			return err
		}
	}
	defer p.conn.Close()
	p.replies = bufio.NewReaderSize(p, 1<<16)
	gets, err := p.measureAll(ctx, cases, out)
	switch {
	case err != nil || name == "":
		return err
	case len(gets) == 0:
		return fmt.Errorf("the server does not know %v. Choose another with -server", command)
	}
	cost := fitCost(command, cases, gets)
	fmt.Fprintf(os.Stderr, "Cost{Base: %d, Element: %d, Level: %d}\n", cost.Base, cost.Element, cost.Level)
	return nil
}

// measureAll writes one CSV line for each case, and returns the CPU times as multiples of that of a GET.
// Commands that the server does not know are left out.
func (p *pipeline) measureAll(ctx context.Context, cases []commandCase, out io.Writer) (all []float64, err error) {
	info, err := p.do([]string{"INFO", "server"})
	if err != nil {
		return nil, err
	}
	server := releaseOf(info)
	for _, c := range cases {
		gets, replyBytes, err := p.measure(c)
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case err == nil:
			fmt.Fprintf(
				out,
				"%s,%s,%s,%d,%d,%.2f,%.0f\n",
				server,
				c.name,
				c.valueType,
				c.size,
				c.count,
				gets,
				replyBytes,
			)
			all = append(all, gets)
		case !strings.Contains(err.Error(), "unknown command"):
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
	}
	return all, nil
}

// releaseOf returns the product and version in a reply to INFO, such as "valkey-9.1.0".
func releaseOf(info string) string {
	product := "redis"
	if strings.Contains(info, "valkey_version:") { // Valkey also reports a redis_version.
		product = "valkey"
	}
	_, rest, _ := strings.Cut(info, product+"_version:")
	version, _, _ := strings.Cut(rest, "\r")
	return product + "-" + version
}

// fitCost returns the Base, Element and Level that reproduce the CPU times of the cases of c, in GETs.
func fitCost(c wire.Command, cases []commandCase, gets []float64) (cost wire.Cost) {
	duration := func(gets float64) time.Duration {
		return time.Duration(math.Round(max(0, gets) * float64(wire.ReferenceGET)))
	}
	cost.Base = duration(gets[0])
	if c.Complexity() == wire.Linear || c.Complexity() == wire.PerKey {
		// The elements hide the base cost, so it is taken from a similar command.
		cost.Base = wire.HGETALL.Cost().Base
		cost.Element = max(0, duration(gets[0])-cost.Base) / smallSize
	}
	for i, measured := range cases {
		switch extra := gets[i] - gets[0]; {
		case measured.count == largeCount:
			cost.Element = duration(extra / (largeCount - 1))
		case measured.size == largeSize && measured.valueType == "zset":
			const levels = 7 // log2(largeSize / smallSize), rounded up
			cost.Level = duration(extra / levels)
		}
	}
	return cost
}
