//go:build unix

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/live/bench/loadgen"
)

// Sizes of the measured collections, and of the larger count.
const smallSize, largeSize, largeCount = 1000, 100_000, 50

// A commandCase is one command with a given collection size and count.
type commandCase struct {
	valueType string
	words     []string // template from commands.txt
	size      int      // elements of a collection, or bytes of a string
	count     int
}

// commandCases returns the cases to measure: every command on a small value, commands that
// take a count with a larger one, and commands whose cost can grow on a large value.
func commandCases() (all []commandCase) {
	for _, words := range loadgen.Templates() {
		c := commandCase{valueType: words[0], words: words[1:], size: smallSize, count: 1}
		if c.valueType == "string" {
			c.size = 16
		}
		all = append(all, c)
		counted := slices.ContainsFunc(c.words, func(w string) bool {
			return w[0] == '{' || slices.Contains([]string{"N", "LAST", "UPTO", "KEEP", "[MAX"}, w)
		})
		if counted {
			all = append(all, commandCase{valueType: c.valueType, words: c.words, size: c.size, count: largeCount})
		}
		scansString := slices.Contains([]string{"BITCOUNT", "BITOP", "DIGEST"}, c.words[0])
		if scansString ||
			c.valueType == "zset" && !slices.Contains(c.words, "KEY2") && !strings.HasPrefix(c.words[0], "ZDIFF") {
			all = append(all, commandCase{valueType: c.valueType, words: c.words, size: largeSize, count: 1})
		}
	}
	return all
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
	return loadgen.Template(c.words).Expand(c.data(), call)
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

// measureCommands starts a server and writes the cost of each command to commands.csv.
// Commands that the server does not know are left out.
func measureCommands(ctx context.Context, o options) error {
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
	var out strings.Builder
	if err := p.measureAll(ctx, &out); err != nil {
		return err
	}
	if err := os.MkdirAll(o.out, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(o.out, "commands.csv"), []byte(out.String()), 0o644)
}

// measureAll writes one CSV line for each case.
func (p *pipeline) measureAll(ctx context.Context, out io.Writer) error {
	fmt.Fprintln(out, "command,type,size,count,gets,reply_bytes")
	for _, c := range commandCases() {
		gets, replyBytes, err := p.measure(c)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err == nil:
			name := c.words[0]
			if name == "EVAL" || name == "MULTI" {
				name = strconv.Quote(strings.Join(c.words, " "))
			}
			fmt.Fprintf(out, "%s,%s,%d,%d,%.2f,%.0f\n", name, c.valueType, c.size, c.count, gets, replyBytes)
		case !strings.Contains(err.Error(), "unknown command"):
			return fmt.Errorf("%s: %w", c.words[0], err)
		}
	}
	return nil
}
