//go:build unix

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/bits"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim/wire"
)

// A memoryCase describes keys whose memory is measured. Their names have 16 bytes.
type memoryCase struct {
	group     string // "grid", "random", or "slots" for keys without a common hash tag
	valueType string
	elements  int // 1 for a string
	size      int // bytes in each element
	ttl       int // seconds, or 0 for none
	keys      int
}

// memoryCases returns a grid of sizes on both sides of each compact encoding, and random sizes to check a model with.
func memoryCases() (all []memoryCase) {
	add := func(group, valueType string, elements, size, ttl int) {
		const targetBytes, maxBytes = 1 << 19, 30e6
		if bytes := 100 + elements*(size+30); bytes < maxBytes {
			keys := 1 << bits.Len(uint(targetBytes/bytes)) // A power of two leaves no spare buckets.
			all = append(all, memoryCase{group, valueType, elements, size, ttl, keys})
		}
	}
	const day = 86400
	for _, size := range []int{1, 8, 16, 20, 30, 44, 45, 64, 80, 100, 128, 256, 1000, 1024, 10_000} {
		add("grid", "string", 1, size, 0)
		add("grid", "string", 1, size, day)
	}
	add("grid", "stream", 0, 8, 0)
	types := []string{"string", "hash", "list", "set", "zset", "stream"}
	for _, valueType := range types[1:] {
		add("grid", valueType, 1, 20, day)
		for _, elements := range []int{1, 3, 10, 100, 128, 129, 512, 513, 3000, 20_000} {
			for _, size := range []int{8, 20, 64, 65, 250, 1000, 10_000} {
				add("grid", valueType, elements, size, 0)
			}
		}
	}
	for _, keys := range []int{2000, 20_000, 200_000} {
		all = append(all, memoryCase{"slots", "string", 1, 100, 0, keys})
	}
	random := rand.New(rand.NewPCG(1, 1))
	between := func(low, high float64) int { return int(low * math.Pow(high/low, random.Float64())) }
	for range 30 {
		add("random", "string", 1, between(8, 10_000), day*random.IntN(2))
		for _, valueType := range types[1:] {
			add("random", valueType, between(1, 20_000), between(8, 10_000), day*random.IntN(2))
		}
	}
	return all
}

// key returns the name of key i.
func (c memoryCase) key(i int) string {
	if c.group == "slots" {
		return fmt.Sprintf("key:%012d", i)
	}
	return fmt.Sprintf("{k}:%012d", i)
}

// fill returns the commands that create key, one element at a time. No value is an integer.
func (c memoryCase) fill(key string) (all [][]string) {
	text := func(i, length int) string {
		digits := strconv.Itoa(i)
		return ("x" + digits + strings.Repeat("x", length))[:length]
	}
	for i := range max(1, c.elements) {
		field, value := text(i, wire.FieldNameLen), text(i, c.size)
		switch c.valueType {
		case "string":
			all = append(all, []string{"SET", key, value})
		case "hash":
			all = append(all, []string{"HSET", key, field, value})
		case "list":
			all = append(all, []string{"RPUSH", key, value})
		case "set":
			all = append(all, []string{"SADD", key, value})
		case "zset":
			all = append(all, []string{"ZADD", key, strconv.Itoa(100_000 + i), value})
		case "stream":
			id := strconv.FormatInt(1.7e12+10*int64(i), 10)
			all = append(all, []string{"XADD", key, id, text(0, wire.FieldNameLen), value})
		}
	}
	if c.valueType != "list" && c.valueType != "stream" {
		all = append(all, all...) // Using a hash table completes its rehash.
	}
	if c.elements == 0 {
		all = append(all, []string{"XTRIM", key, "MAXLEN", "0"})
	}
	if c.ttl > 0 {
		all = append(all, []string{"EXPIRE", key, strconv.Itoa(c.ttl)})
	}
	return all
}

// measureMemory starts a server in cluster mode and writes the memory per key of each case to out, in the format of
// the files in sim/keyspace/testdata/memory.
func measureMemory(ctx context.Context, o options, out io.Writer) error {
	dir, err := os.MkdirTemp("", "measure")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	s, err := newServer(o.server, dir, o.port, time.Second)
	if err != nil {
		return err
	}
	s.args = append(s.args, "--loglevel", "warning", "--latency-tracking", "no", "--slowlog-log-slower-than", "-1")
	if err := s.start(); err != nil {
		return err
	}
	defer s.kill()
	if _, err := s.doWithRetry(ctx, "CLUSTER ADDSLOTSRANGE 0 16383"); err != nil {
		return err
	}
	if err := errors.Join(s.await(ctx, "INFO memory", "mem_allocator:jemalloc"),
		s.await(ctx, "CLUSTER INFO", "cluster_state:ok")); err != nil {
		return err
	}
	fmt.Fprintln(out, "group,type,elements,element_bytes,ttl,keys,encoding,used_memory,memory_usage")
	for _, c := range memoryCases() {
		if err := errors.Join(ctx.Err(), c.measure(ctx, s, out)); err != nil {
			return fmt.Errorf("%v: %w", c, err)
		}
	}
	return nil
}

// measure writes the line for c. It counts the memory that a flush releases, once the writer's buffers are gone.
func (c memoryCase) measure(ctx context.Context, s *server, out io.Writer) error {
	if err := c.write(s); err != nil {
		return err
	}
	err0 := s.await(ctx, "INFO clients", "connected_clients:1\r")
	encoding, err1 := s.do("OBJECT ENCODING " + c.key(0))
	usage, err2 := s.do("MEMORY USAGE " + c.key(0) + " SAMPLES 0")
	full, err3 := s.usedMemory()
	_, err4 := s.do("FLUSHALL SYNC")
	empty, err5 := s.usedMemory()
	fmt.Fprintf(out, "%s,%s,%d,%d,%d,%d,%s,%d,%s\n", c.group, c.valueType, c.elements, c.size, c.ttl, c.keys,
		encoding, (full-empty+c.keys/2)/c.keys, usage)
	return errors.Join(err0, err1, err2, err3, err4, err5)
}

// write creates the keys of c on a connection of its own.
func (c memoryCase) write(s *server) error {
	conn, err := net.Dial("tcp", address(s.port))
	if err != nil {
		return err
	}
	defer conn.Close()
	var commands [][]string
	for i := range c.keys {
		commands = append(commands, c.fill(c.key(i))...)
	}
	p := &pipeline{conn: conn, replies: bufio.NewReader(conn)}
	for batch := range slices.Chunk(append(commands, []string{"QUIT"}), 2000) {
		if _, err := p.do(batch...); err != nil {
			return err
		}
	}
	return nil
}

// usedMemory returns used_memory from INFO.
func (s *server) usedMemory() (bytes int, err error) {
	info, err := s.do("INFO memory")
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(info, "used_memory:")
	_, err = fmt.Sscan(rest, &bytes)
	return bytes, err
}
