package loadgen

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/realserver"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// build prepares one workload for a client with one process.
func build(t *testing.T, settings string) []*Workload {
	t.Helper()
	s, err := scenario.Parse("s.toml", []byte("client.processes = 1\nworkload.w = {"+settings+"}"), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	all, err := Build(&s.Strategies[0].Settings, "", workloads.NewCache())
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// Of 1,000 operations, a process without invalidation sends each of its two reads once. If it drops its own writes, a
// read misses if a write is more recent than the same read, which holds for two thirds of about 500.
func TestCacheAndOwnWrites(t *testing.T) {
	for invalidate, want := range map[string][2]int{"none": {2, 2}, "own-writes": {290, 380}} {
		all := build(t, `kind = "keys", keys = "k", type = "zset", elements = 20, rate = "1k/s", `+
			`mix = { zrange = 0.25, zrevrange = 0.25, zincrby = 0.5 }, `+
			`cache = { entries = 2, invalidate = "`+invalidate+`" }`)
		reads := 0
		for op := range Intercept(Operations(all, 1, time.Second), all, 1, time.Second) {
			if !op.IsLocal && !op.Command.Writes() {
				reads++
			}
		}
		if reads < want[0] || reads > want[1] {
			t.Errorf("%s: %d reads were sent, want %d to %d", invalidate, reads, want[0], want[1])
		}
	}
}

// Operations are due at 1, 2, ... 100 ms.
func TestCommandsThatAreSent(t *testing.T) {
	const length = 100500 * time.Microsecond
	const counter, keys = `kind = "counter", key = "k", `, `kind = "keys", keys = "k:%d", count = 2, `
	const reads = keys + `mix = { get = 1 }, popularity = "sequential", `
	for settings, want := range map[string]map[string]int{
		counter + `flush_interval = "25.1ms"`:                 {"INCRBY 25": 4},
		counter + `flush_interval = "1s", flush_count = 30`:   {"INCRBY 30": 3},
		reads + `cache = { entries = 2, ttl = "19.5ms" }`:     {"GET": 10},
		reads + `cache = { entries = 2 }`:                     {"GET": 2},
		reads + `cache = { entries = 1 }`:                     {"GET": 100},
		keys + `mix = { exec = 1 }, script = ["incr", "ttl"]`: {"MULTI": 100, "INCR": 100, "TTL": 100, "EXEC": 100},

		`kind = "batch", keys = "{a}%d", count = 3, size = 3, command = "exec", script = ["incr", "ttl once"]`: {
			"MULTI": 100, "INCR": 300, "TTL": 100, "EXEC": 100,
		},

		keys + `mix = { xadd = 1 }, type = "stream", max_length = 9, value_size = 1`: {
			"XADD MAXLEN ~ 9 * f0000000 0": 100,
		},

		`kind = "batch", keys = "{a}%d", count = 3, size = 3, order = "given", chunk_size = 2`: {
			"MGET {a}1": 100, "MGET": 100,
		},
	} {
		all, got := build(t, settings+`, rate = "1k/s", arrivals = "constant"`), map[string]int{}
		for op := range Intercept(Operations(all, 1, length), all, 1, length) {
			if op.IsLocal {
				continue
			}
			for _, c := range op.Commands() {
				withoutKey := append(c.Args[:1], c.Args[min(2, len(c.Args)):]...)
				got[strings.Join(withoutKey, " ")]++
			}
		}
		if !maps.Equal(got, want) {
			t.Errorf("%s: sent %v, want %v", settings, got, want)
		}
	}
}

func TestPipelinesOfAJob(t *testing.T) {
	all := build(t, `kind = "burst", keys = "k:%d", size = 10, every = "1s", over = "100ms", workers = 2, pipeline = 4`)
	for i, want := range []string{
		"0-3 at 1s, 8-9 at 1.08s, 10-13 at 2s",
		"4-7 at 1.04s, 14-17 at 2.04s, 24-27 at 3.04s",
	} {
		var got []string
		for n := range 3 {
			ops := Workers(all, 1)[i].pipeline(n)
			got = append(got, fmt.Sprintf("%d-%d at %v", ops[0].Number, ops[len(ops)-1].Number, ops[0].Due))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("worker %d sends %q, want %s", i, got, want)
		}
	}
}

func TestRealServersAcceptEveryCommand(t *testing.T) {
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		server := p.Start(t)
		for c := range wire.NumCommands {
			if !canSend(new(scenario.Workload), c) {
				continue
			}
			spec := workloads.Spec{Kind: workloads.KindKeys, KeyPattern: c.String() + "%d", Count: 1, ValueSize: 30,
				Rate: 100, Mix: []workloads.Share{{Command: c.String(), Share: 1}}}
			s := &scenario.Settings{
				Cluster:   scenario.Cluster{Primaries: 1},
				Workloads: []scenario.Workload{{Spec: spec}},
			}
			all, err := Build(s, "", workloads.NewCache())
			if err != nil {
				t.Fatal(err)
			}
			commands := slices.Collect(Fill(all, 1))
			for op := range Operations(all, 1, 50*time.Millisecond) {
				commands = append(commands, op.Commands()...)
			}
			for _, command := range commands {
				var args []any
				for _, arg := range command.Args[1:] {
					args = append(args, arg)
				}
				if _, err := server.Do(
					command.Args[0],
					args...); err != nil &&
					!strings.Contains(err.Error(), "unknown command") {
					t.Errorf("%q: %v", command.Args, err)
				}
			}
		}
	})
}

func TestCollectionsAreLargeEnoughForTheirReads(t *testing.T) {
	const board = `kind = "keys", keys = "k", rate = "1/s", mix = { zrevrange = 1 }, counts = { zrevrange = 100 }`
	for settings, want := range map[string]int{board: 100, board + `, type = "zset", elements = 30`: 30} {
		if got := build(t, settings)[0].keySets[0].Elements; got != want {
			t.Errorf("%s: the set has %d members, want %d", settings, got, want)
		}
	}
}

func TestSizesOfElements(t *testing.T) {
	for settings, want := range map[string][]int{ // lengths of the last arguments
		`type = "list", mix = { rpush = 1 }`:              {10},
		`type = "set", mix = { sadd = 1 }`:                {10},
		`type = "set", mix = { sadd = 1 }, grows = true`:  {10},
		`type = "zset", mix = { zadd = 1 }`:               {6, 10},
		`type = "hash", mix = { hset = 1 }`:               {8, 10},
		`type = "hash", mix = { hset = 1 }, grows = true`: {8, 10},
		`type = "stream", mix = { xadd = 1 }`:             {8, 10},
	} {
		all := build(t, settings+`, kind = "keys", keys = "k", rate = "100/s", elements = 50, value_size = 10`)
		commands := slices.Collect(Fill(all, 1))
		for op := range Operations(all, 1, time.Second) {
			commands = append(commands, op.Commands()...)
		}
		for _, c := range commands {
			hasLength := func(arg string, n int) bool { return len(arg) == n }
			if !slices.EqualFunc(c.Args[len(c.Args)-len(want):], want, hasLength) {
				t.Errorf("%s: sent %q, want last arguments of %v bytes", settings, c.Args, want)
				break
			}
		}
	}
}

// Members that would not be distinct at their stated size are longer.
func TestShortMembersAreDistinct(t *testing.T) {
	d, seen := NewData("set", 100, 2), map[string]bool{}
	for i := range d.Elements {
		seen[d.Member(i)] = true
	}
	if len(seen) != d.Elements {
		t.Errorf("%d of %d members are distinct", len(seen), d.Elements)
	}
}

func TestSharedKeysAreFilledOnce(t *testing.T) {
	all := build(t, `kind = "keys", keys = "k:%d", count = 4, rate = "1/s", value_size = 1 }
workload.x = { kind = "keys", keys = "k:%d", count = 2, rate = "1/s", mix = { setex = 1 }, ttl = "1h" }
workload.y = { kind = "keys", keys = ["k:1", "k:3", "z"], rate = "1/s", value_size = 90`)
	var got []string
	for c := range Fill(all, 1) {
		if c.Args[0] == "PEXPIRE" {
			c.Args = c.Args[:2]
		} else {
			c.Args[2] = fmt.Sprint(len(c.Args[2]))
		}
		got = append(got, strings.Join(c.Args, " "))
	}
	slices.Sort(got)
	// A reader names k:1, so it gets its TTL only when it is written.
	want := []string{"PEXPIRE k:0", "SET k:0 1", "SET k:1 90", "SET k:2 1", "SET k:3 90", "SET z 90"}
	if keys, _ := Size(all); keys != 5 || !slices.Equal(got, want) {
		t.Errorf("got %d keys from %q, want 5 from %q", keys, got, want)
	}
}

func TestRefusedOperationsAreNotSent(t *testing.T) {
	all := build(t, `kind = "keys", keys = "k", rate = "1k/s", rate_limit = "100/s"`)
	sent, counted := len(slices.Collect(Operations(all, 1, time.Second))), Count(t.Context(), all, 1, 0, time.Second)
	if sent < 98 || sent > 100 || counted != sent {
		t.Errorf("sent %d operations and counted %d, want 100", sent, counted)
	}
}
