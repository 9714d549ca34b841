package integration

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// Each file has a line such as "# Want: a pass first; b fail stale-reads". A strategy's name is followed by its
// verdict, "first" if it wins, or the kinds of its trade-offs.
func TestFixes(t *testing.T) {
	tier.Files(t, "testdata/fixes", "*.toml", func(t *testing.T, file string) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		r := run(t, parse(t, string(text)), Options{})
		wants := regexp.MustCompile(`# Want: (.*)`).FindStringSubmatch(string(text))[1]
		for want := range strings.SplitSeq(wants, ";") {
			words := strings.Fields(want)
			s := r.Strategy(words[0])
			got := []string{s.Name, string(s.SLO.Verdict)}
			if s == r.Lead() {
				got = append(got, "first")
			}
			for _, tradeOff := range slices.Concat(s.OtherQuestion, s.TradeOffs) {
				got = append(got, string(tradeOff.Kind))
			}
			if slices.ContainsFunc(words, func(word string) bool { return !slices.Contains(got, word) }) {
				t.Errorf("got %q, want %q", got, words)
			}
		}
	})
}

// slotOnPaper follows the Redis Cluster specification.
func slotOnPaper(key string) int {
	if tag := regexp.MustCompile(`^[^{]*\{([^}]+)\}`).FindStringSubmatch(key); tag != nil {
		key = tag[1]
	}
	crc := uint16(0)
	for _, b := range []byte(key) {
		crc ^= uint16(b) << 8
		for range 8 {
			crc = crc<<1 ^ crc>>15*0x1021
		}
	}
	return int(crc % 16384)
}

// A paperCase is traffic on one key with one mitigation. Its rates are shares of the total.
type paperCase struct {
	key           string
	primaries     int // a power of two, so that the slots divide evenly
	parts         int
	reads, writes float64
	commands      map[string]float64 // that each node gets per operation
}

const (
	paperProcesses = 50
	paperInterval  = 200 // operations per flush interval or TTL
)

// shardOf returns the number of the primary that has key.
func (c *paperCase) shardOf(key string) int { return slotOnPaper(key) * c.primaries / 16384 }

func (c *paperCase) send(key string, commands float64) {
	c.commands[fmt.Sprint("primary ", c.shardOf(key))] += commands
}

// In the settings, N stands for the number of parts and T for the interval.
var paperMitigations = []struct {
	name, write        string
	onWriter, onReader string
	predict            func(*paperCase)
}{
	{"split", "incr", "shards = N", "", func(c *paperCase) {
		for i := range c.parts {
			c.send(fmt.Sprint(c.key, ":", i), c.writes/float64(c.parts)+c.reads)
		}
	}},
	{"copies", "set", "", "copies = N", func(c *paperCase) {
		for i := range c.parts {
			c.send(fmt.Sprint(c.key, ":", i), c.writes+c.reads/float64(c.parts))
		}
	}},
	{"buffer", "incr", "flush_interval = T", "", func(c *paperCase) {
		hasWrites := 1 - math.Exp(-c.writes*paperInterval/paperProcesses)
		c.send(c.key, c.reads+hasWrites*paperProcesses/paperInterval)
	}},
	{"local cache", "set", "", "cache = { entries = 9, ttl = T }", func(c *paperCase) {
		c.send(c.key, c.writes+paperProcesses/(paperInterval+paperProcesses/c.reads))
	}},
	{"own writes", "set", "", `cache = { entries = 9, ttl = T, invalidate = "own-writes" }`, func(c *paperCase) {
		// An entry lasts until it expires or its own process writes, and the next read then misses.
		reads, writes := c.reads/paperProcesses, c.writes/paperProcesses
		lifetime := (1 - math.Exp(-writes*paperInterval)) / writes
		c.send(c.key, c.writes+paperProcesses/(lifetime+1/reads))
	}},
	{"replica reads", "set", "", `read_from = "any"`, func(c *paperCase) {
		c.send(c.key, c.writes+c.reads/2)
		c.commands[fmt.Sprint("replica ", c.shardOf(c.key), ".0")] = c.reads / 2
	}},
	{"grouped batches", "mset", `split = "per-slot"`, `split = "per-slot"`, func(c *paperCase) {
		bySlot := map[int]string{}
		for i := range c.parts {
			key := fmt.Sprint(c.key, ":", i)
			bySlot[slotOnPaper(key)] = key
		}
		for _, key := range bySlot {
			c.send(key, 1)
		}
	}},
}

// workloads returns the tables for the traffic of c, with its reads and writes in separate workloads or in one.
func (c *paperCase) workloads(write, onWriter, onReader string, rate float64, isSeparate bool) string {
	table := func(name string, share float64, settings ...string) string {
		return fmt.Sprintf("[workload.%s]\nrate = \"%f/s\"\n%s\n", name, share*rate, strings.Join(settings, "\n"))
	}
	keys := fmt.Sprintf("kind = \"keys\"\nkeys = %q", c.key)
	batch := fmt.Sprintf("kind = \"batch\"\nkeys = %q\ncount = N\nsize = N", c.key+":%d")
	switch {
	case write == "mset" && isSeparate:
		return table("w", c.writes, batch, `command = "mset"`, onWriter) + table("r", c.reads, batch, onReader)
	case write == "mset":
		return table("r", 1, batch, onReader)
	case isSeparate && write == "incr":
		return table("w", c.writes, `kind = "counter"`, fmt.Sprintf("key = %q", c.key), onWriter) +
			table("r", c.reads, keys, onReader)
	case isSeparate:
		return table("w", c.writes, keys, "mix.set = 1", onWriter) + table("r", c.reads, keys, onReader)
	}
	mix := fmt.Sprintf("mix = { get = %v, %s = %v }", c.reads, write, c.writes)
	return table("both", 1, keys, mix, onWriter, onReader)
}

// The commands that reach each node, and the verdict, agree with arithmetic that shares no code with the simulator.
func TestMitigationsOnPaper(t *testing.T) {
	const capacity, seconds = 2000, 4 // commands per second and node; measured time
	for seed := range uint64(tier.Pick(t, 1, tier.Corpus(t, 3, 20))) {
		random := rand.New(rand.NewPCG(seed, 0))
		for _, m := range paperMitigations {
			for variant := range 8 {
				isSeparate, isTagged, isOver := variant&1 != 0, variant&2 != 0, variant&4 != 0
				c := paperCase{key: fmt.Sprint("likes:", random.IntN(1000)), primaries: 2 << random.IntN(3),
					parts: 2 + random.IntN(7), commands: map[string]float64{}}
				c.reads = []float64{0.002, 0.25, 0.9}[random.IntN(3)]
				c.writes = 1 - c.reads
				if isTagged {
					c.key = "post:{" + c.key + "}"
				}
				m.predict(&c)
				load, want := 0.3, result.Pass
				if isOver {
					load, want = 1.6, result.Fail
				}
				rate := load * capacity / slices.Max(slices.Collect(maps.Values(c.commands)))
				text := fmt.Sprintf(`duration = "%ds"
					slo = ["p99 < 100ms"]
					cluster = { primaries = %d, replicas = 1 }
					node.costs = { profile = "round-100k", speed = 0.02 }
					client.processes = %d
					`, seconds, c.primaries, paperProcesses)
				text += strings.NewReplacer("N", fmt.Sprint(c.parts), "T", fmt.Sprintf(`"%fs"`, paperInterval/rate)).
					Replace(c.workloads(m.write, m.onWriter, m.onReader, rate, isSeparate))
				s := run(t, parse(t, text), Options{}).Strategies[0]
				if s.SLO.Verdict != want {
					t.Errorf("%s: got %s, want %s for\n%s", m.name, s.SLO.Verdict, want, text)
				}
				for _, n := range s.Nodes {
					// Allow four standard deviations, for operations that may send a node all parts.
					got, want := n.Commands*seconds, c.commands[n.ID]*rate*seconds
					if !isOver && math.Abs(got-want) > 4*math.Sqrt(want*float64(c.parts)) {
						t.Errorf("%s: %s got %.0f commands, want %.0f for\n%s", m.name, n.ID, got, want, text)
					}
				}
			}
		}
	}
}

// An objective that holds on the mean keeps the worst of the seeds that miss it.
func TestWorstSeedOfAPass(t *testing.T) {
	r := run(t, parse(t, `slo = ["p99 < 500us", "throughput > 90/s", "throughput > 1/s"]
duration = "1s"
seeds = 16
workload.w = { kind = "keys", keys = "k:%d", count = 10, rate = "100/s" }`), Options{})
	all := r.Strategies[0].SLO.Thresholds
	for i, want := range []float64{slices.Max(all[0].Values), slices.Min(all[1].Values)} {
		if got := all[i]; got.Verdict != result.Pass || got.Worst == nil || float64(*got.Worst) != want {
			t.Errorf("got %+v, want a pass with %v at worst", got, want)
		}
	}
	if all[2].Worst != nil {
		t.Errorf("got %v at worst, although no seed misses %s", *all[2].Worst, all[2].Expr)
	}
}

// A cold start asks for empty buffers, even if the caches are then checked without it.
func TestColdStartWithWarmCache(t *testing.T) {
	r := run(t, parse(t, `duration = "1s"
warmup = "0s"
client = { cold_start = true, cache = { entries = 9, ttl = "1h", warm = true } }
workload.read = { kind = "keys", keys = "k:%d", count = 9, rate = "100/s" }
workload.add = { kind = "keys", keys = "c:%d", count = 9, rate = "100/s", mix.incr = 1, flush_interval = "200ms" }`),
		Options{})
	if u := r.Strategies[0].Unsettled; u != nil && u.Effect == result.BuffersFill {
		t.Errorf("got %+v, want no advice to warm the buffers up", u)
	}
}

// What a crash can lose does not depend on the length of the run.
func TestPriceOfABufferInAShortRun(t *testing.T) {
	r := run(t, parse(t, `duration = "1s"
client.processes = 2
workload.add = { kind = "counter", key = "c", rate = "100/s", flush_interval = "1h" }`), Options{})
	if got := r.Strategies[0].Cost.Buffered; got != 3600e6 {
		t.Errorf("got %v µs of buffered writes, want an hour", got)
	}
}

// Without a duration, the run lasts until a round that starts after the warm-up has ended.
func TestDefaultDurationSkipsRoundInWarmup(t *testing.T) {
	s := parse(t, `workload.job = { kind = "burst", keys = "r:%d", count = 9, size = 9, every = "30s", from = "0s" }`)
	if got := s.Strategies[0].Settings.Duration.Seconds(); got < 30 || got > 40 {
		t.Errorf("got a duration of %v s, want a little over 30", got)
	}
}

// No warm-up is long enough for a queue that gets more jobs than its consumers can take.
func TestOverloadedQueueNeverSettles(t *testing.T) {
	const text = `duration = "2s"
workload.jobs = { kind = "queue", keys = "jobs", rate = "%d/s", consumers = 3000, processing_time = "30s" }`
	for rate, want := range map[int]bool{95: false, 200: true} {
		u := run(t, parse(t, fmt.Sprintf(text, rate)), Options{}).Strategies[0].Unsettled
		if u == nil || u.Effect != result.QueuesFill || u.IsEndless != want {
			t.Errorf("%d jobs per second: got %+v, want IsEndless = %t", rate, u, want)
		}
	}
}

// An hourly job that starts before a step does not make the run an hour long, however cheap that would be.
func TestDefaultDurationDoesNotWaitForRareRound(t *testing.T) {
	r := run(t, parse(t, `[workload]
job = { kind = "burst", keys = "r:%d", count = 9, size = 9, every = "1h", from = "2s" }
api = { kind = "keys", keys = "k:%d", count = 9, rate = "9/s", steps = [{ at = "4s", rate = "20/s" }] }`), Options{})
	want := result.Ref{Kind: result.WorkloadRef, Name: "job"}
	if slo := r.Strategies[0].SLO; r.Duration != 10 || len(slo.Gaps()) != 1 || !slo.Gaps().Has("later-round", want) {
		t.Errorf("got %v s with %v unfinished, want 10 s with %v", r.Duration, slo.Gaps(), want)
	}
}

// The run that stops at 200 ms has a failover afterward, and so loses more writes than the one that stops at 900 ms.
func TestNegativeIncreaseIsInconclusive(t *testing.T) {
	r := run(t, parse(t, `assertions."*" = ["lost_writes from 200ms to 900ms <= 0"]
cluster = { replicas = 1, node_timeout = "1s", version = "redis-8" }
node = { costs.io_thread_handoff = "1s", io_threads = 2 }
event.unused = { at = "never", do = "kill", node = "primary 0" }
[workload]
w0 = { kind = "counter", key = "{a}views", rate = "10/s" }
traffic = { kind = "keys", keys = "{s}t%d", mix = { get = 0.7, set = 0.3 }, rate = "200/s" }
bursts = { kind = "burst", keys = "{s}b%d", size = 30, every = "300ms" }
job = { kind = "burst", keys = "{s}j%d", size = 130, every = "500ms" }`), Options{})
	if got := r.Assertions[0]; got.Verdict != result.Inconclusive {
		t.Errorf("got %s with the value %v, want inconclusive", got.Verdict, got.Value)
	}
}
