package integration

import (
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

// runCommands runs a scenario, checks its thresholds and returns its first strategy.
func runCommands(t *testing.T, text string) *result.Strategy {
	t.Helper()
	r := run(t, parse(t, "title = \"x\"\nnode.costs.profile = \"redis-7.0.15\"\n"+text), Options{})
	for _, th := range r.Assertions {
		if th.Verdict != result.Pass {
			t.Errorf("threshold does not hold: %+v", th)
		}
	}
	return &r.Strategies[0]
}

// pipelinedCPU returns the main-thread time in µs per operation of a workload that
// saturates one server with pipelines of the given depth.
func pipelinedCPU(t *testing.T, workload, depth string) float64 {
	t.Helper()
	s := runCommands(t, `duration = "20ms"
warmup = "0s"
cluster = { kind = "standalone", primaries = 1, gossip = false }
network.latency = "1us"
[workload.w]
kind = "keys"
keys = "k"
value_size = "64B"
workers = 1
pipeline = `+depth+"\n"+workload)
	return s.Nodes[0].Utilization / s.Throughput.Mean * 1e6
}

// executionCPU returns the time in µs to execute the only command of an open-loop workload
// and to copy its reply.
func executionCPU(t *testing.T, workload string) float64 {
	t.Helper()
	s := runCommands(t, `duration = "100ms"
warmup = "0s"
cluster = { kind = "standalone", primaries = 1 }
[workload.w]
kind = "keys"
keys = "k"
value_size = "64B"
rate = "1k/s"
`+workload)
	call := s.Nodes[0].Calls[0]
	return call.CPU / call.Rate * 1e6
}

// measuredWorkload returns the workload settings for a case in costs.csv.
func measuredWorkload(name, n string) string {
	command := strings.ToLower(strings.Fields(name)[0])
	mix := "mix = { " + command + " = 1 }\n"
	switch {
	case name == "XADD MAXLEN ~ 1000":
		return mix + "type = \"stream\"\nelements = 1000\nmax_length = 1000"
	case command == "xreadgroup" || command == "xack":
		return mix + "type = \"stream\"\nelements = 1000\ncounts = { " + command + " = " + n + " }"
	case command == "brpop":
		return mix + "type = \"list\"\nelements = 1_000_000"
	case command == "zadd" || command == "bzpopmin":
		return mix + "type = \"zset\"\ngrows = false\nelements = " + n
	case command == "evalsha":
		calls, _ := strconv.Atoi(n)
		return mix + "script = [" + strings.Repeat(`"incr", `, calls) + "]"
	}
	return mix
}

// The CPU time of each command must be within 25% of that on a real server.
func TestCommandCPU(t *testing.T) {
	tier.Slow(t)
	data, err := os.ReadFile("testdata/commands/costs.csv")
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(string(data))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows[1:] {
		name, n, depth := row[1], row[2], row[4]
		if n == "0" {
			continue // A script without calls cannot be described.
		}
		want, _ := strconv.ParseFloat(row[6], 64)
		workload := measuredWorkload(name, n)
		var got float64
		if c, _ := wire.ParseCommand(strings.Fields(name)[0]); c.Blocks() {
			// Workers cannot pipeline a blocking command, so add its difference from a GET.
			const get = "mix = { get = 1 }"
			got = pipelinedCPU(t, get, depth) + executionCPU(t, workload) - executionCPU(t, get)
		} else {
			got = pipelinedCPU(t, workload, depth)
		}
		t.Logf("%s, n = %s: %.2f µs, measured %.2f µs", name, n, got, want)
		if math.Abs(got/want-1) > 0.25 {
			t.Errorf("%s, n = %s: %.2f µs, want %.2f µs", name, n, got, want)
		}
	}
}

// A range costs what it returns, and a command on a whole collection what it visits.
func TestCostFollowsComplexity(t *testing.T) {
	const zset = "type = \"zset\"\nmix = { zrange = 1 }\nelements = %d\ncounts = { zrange = %d }"
	cpu := func(format string, args ...any) float64 { return pipelinedCPU(t, fmt.Sprintf(format, args...), "4") }
	for _, tt := range []struct {
		name      string
		ratio     float64
		low, high float64
	}{
		{"a range of a larger set", cpu(zset, 100_000, 10) / cpu(zset, 1000, 10), 1, 1.3},
		{"a range ten times as long", cpu(zset, 5000, 1000) / cpu(zset, 5000, 100), 7, 10},
		{"a range beyond the end", cpu(zset, 100, 1_000_000) / cpu(zset, 100, 100), 0.99, 1.01},
		{"SMEMBERS of ten times the members", cpu("type = \"set\"\nmix = { smembers = 1 }\nelements = 1000") /
			cpu("type = \"set\"\nmix = { smembers = 1 }\nelements = 100"), 7, 10},
	} {
		if tt.ratio < tt.low || tt.ratio > tt.high {
			t.Errorf("%s costs %.2f times as much, want %v to %v", tt.name, tt.ratio, tt.low, tt.high)
		}
	}
}

// commandNames returns the names of the commands that the nodes executed.
func commandNames(s *result.Strategy) (names []string) {
	for _, n := range s.Nodes {
		for _, c := range n.Calls {
			names = append(names, c.Command)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func TestTopTenOfLargeLeaderboard(t *testing.T) {
	s := runCommands(t, `duration = "500ms"
warmup = "100ms"
[workload.boards]
kind = "keys"
keys = "board:%d"
count = 10
type = "zset"
elements = 100_000
value_size = "16B"
rate = "8k/s"
mix = { zincrby = 0.6, zrevrange = 0.4 }
counts = { zrevrange = 10 }
[assertions]
"*" = ["overloaded == 0", "p99 < 1ms", "node.utilization.max < 20%"]`)
	if got := commandNames(s); !slices.Equal(got, []string{"ZINCRBY", "ZREVRANGE"}) {
		t.Errorf("nodes executed %v, want ZINCRBY and ZREVRANGE", got)
	}
}

// A stream keeps acknowledged entries until they are trimmed or deleted.
func TestStreamGrowsUntilTrimmed(t *testing.T) {
	runCommands(t, `duration = "4s"
node.maxmemory = "4MB"
[workload.tasks]
kind = "keys"
keys = ["tasks"]
value_size = "1KB"
rate = "3k/s"
mix = { xadd = 0.34, xreadgroup = 0.33, xack = 0.33 }
[strategy.untrimmed]
[strategy.maxlen]
workload.tasks.max_length = 280
[strategy.xtrim.workload.tasks]
mix = { xadd = 0.34, xreadgroup = 0.33, xack = 0.32, xtrim = 0.01 }
counts = { xtrim = 250 }
[assertions]
untrimmed = ["memory.max > 2.5MB", "findings{rule: out-of-memory} >= 1"]
maxlen = ["memory.max > 250KB", "memory.max < 400KB", "errors.count == 0"]
xtrim = ["memory.max > 250KB", "memory.max < 500KB", "errors.count == 0"]`)
}

// A script's calls change each of its keys, which are never split over slots.
func TestScriptEffects(t *testing.T) {
	runCommands(t, `duration = "2s"
warmup = "0s"
node.maxmemory = "100MB"
cluster.replicas = 1
[workload.w]
kind = "batch"
keys = "{a}%d"
count = 2
size = 2
order = "given"
type = "set"
value_size = "1KB"
rate = "1k/s"
command = "evalsha"
script = ["incr", "sadd 2"]
[strategy.adds]
[strategy.once]
workload.w.script = ["incr once", "sadd 2 once"]
[strategy.balanced]
workload.w.script = ["sadd 2", "spop 2"]
[strategy.two-slots]
workload.w.keys = "a%d"
[assertions]
adds = ["memory.max from 0s to 2s > 7MB", "memory.max from 0s to 2s < 9.2MB", "errors.count == 0"]
once = ["memory.max from 0s to 2s > 3.5MB", "memory.max from 0s to 2s < 4.6MB", "errors.count == 0"]
balanced = ["memory.max < 100KB", "errors.count == 0"]
two-slots = ["errors.rate > 99%"]`)
}

// Declared commands, scripts with a measured time, and KEYS keep their own names and costs.
func TestOwnNamesAndCosts(t *testing.T) {
	s := runCommands(t, `duration = "1s"
cluster.primaries = 1
node.costs.custom_writes = { "json.set" = "70us" }
[workload.a]
kind = "keys"
keys = "a:%d"
count = 100_000
rate = "200/s"
mix = { "json.set" = 0.4, fcall = 0.4, keys = 0.2 }
script_time = "300us"
[workload.b]
kind = "keys"
keys = "b"
rate = "100/s"
mix = { exec = 1 }
script = ["incr", "expire"]`)
	want := map[string][2]float64{"JSON.SET": {70, 73}, "FCALL": {300, 303}, "EXEC": {2, 5}, "KEYS": {4000, 40_000}}
	for _, c := range s.Nodes[0].Calls {
		if r := want[c.Command]; c.Longest < r[0] || c.Longest > r[1] {
			t.Errorf("%s took %v µs, want %v", c.Command, c.Longest, r)
		}
	}
	if got := commandNames(s); len(got) != len(want) {
		t.Errorf("nodes executed %v", got)
	}
}

// In every profile, a script costs more than the command that it calls, and each further
// call adds the same amount.
func TestScriptCostsMoreThanItsCommands(t *testing.T) {
	for _, profile := range cost.Profiles() {
		cpu := func(workload string) float64 {
			call := runPubSub(t, `duration = "50ms"
node.costs = %q
cluster.primaries = 1
workload.w = { kind = "keys", keys = "k", rate = "1k/s", %s }`, profile, workload).Nodes[0].Calls[0]
			return call.CPU / call.Rate * 1e6
		}
		script := func(calls int) float64 {
			return cpu(`mix = { evalsha = 1 }, script = [` + strings.Repeat(`"incr", `, calls) + `]`)
		}
		bare, one, two, five := cpu("mix = { incr = 1 }"), script(1), script(2), script(5)
		if one <= bare || two <= one || math.Abs((five-one)/(two-one)-4) > 0.1 {
			t.Errorf("%s: INCR takes %.2f µs, and scripts with 1, 2 and 5 of them %.2f, %.2f and %.2f µs",
				profile, bare, one, two, five)
		}
	}
}

// The time of LCS grows with the square of the value size. The measurements are described
// in the command table.
func TestLCSCost(t *testing.T) {
	const get = 0.63 // µs per pipelined GET in costs.csv
	for size, gets := range map[int]float64{16: 1.5, 100: 18, 1000: 1500, 4000: 95_000} {
		call := runCommands(t, fmt.Sprintf(`duration = "1s"
cluster.primaries = 1
workload.w = { kind = "keys", keys = "k", rate = "10/s", value_size = "%dB", mix = { lcs = 1 } }`,
			size)).Nodes[0].Calls[0]
		if math.Abs(call.Longest/(gets*get)-1) > 0.25 {
			t.Errorf("LCS of %d bytes takes %.1f µs, want %.1f µs", size, call.Longest, gets*get)
		}
	}
}

// A job counts as taken however it is popped, but not if it is trimmed.
func TestJobsTakenInTransactions(t *testing.T) {
	runCommands(t, `duration = "1s"
workload.jobs = { kind = "queue", keys = ["q"], rate = "1k/s", arrivals = "constant", consumers = 1,
	processing_time = "10ms" }
workload.other = { kind = "keys", keys = ["q"], rate = "2k/s", mix = { exec = 1 }, script = ["rpop", "incr"] }
[strategy.exec]
[strategy.lua]
workload.other.mix = { evalsha = 1 }
[strategy.trim]
workload.other.script = ["ltrim 5"]
[assertions]
exec = ["queue.throughput within 2% of 1k/s"]
lua = ["queue.throughput within 2% of 1k/s"]
trim = ["queue.throughput within 5% of 100/s", "queue.depth.max < 20"]`)
}

// Each consumer group receives every entry of a stream, and falls behind on its own.
func TestConsumerGroups(t *testing.T) {
	runCommands(t, `duration = "2s"
cluster.replicas = 1
workload.fast = { kind = "queue", protocol = "stream", keys = ["events"], rate = "1k/s", arrivals = "constant",
	consumers = 4 }
workload.slow = { kind = "keys", keys = ["events"], workers = 2, mix = { xreadgroup = 1 }, think_time = "10ms",
	consumer_group = "b" }
[strategy.two-groups]
[strategy.one-group]
workload.slow.consumer_group = ""
[strategy.both-fast]
workload.slow.think_time = "0s"
[strategy.moved]
workload.slow.think_time = "0s"
event.e = { do = "move-slots", at = "600ms", key = "events", node = "primary 0" }
[assertions]
two-groups = ["queue.throughput{workload: fast} within 2% of 1k/s", "queue.depth.max{workload: fast} < 5",
	"queue.throughput{workload: slow} within 5% of 195/s", "queue.depth.max{workload: slow} > 1500"]
one-group = ["queue.throughput within 2% of 1k/s", "queue.depth.max < 5"]
both-fast = ["queue.throughput within 2% of 2k/s", "queue.depth.max < 5"]
moved = ["queue.throughput within 2% of 2k/s"]`)
}
