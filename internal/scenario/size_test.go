package scenario

import (
	"fmt"
	"strings"
	"testing"
)

// A run that needs too much memory is rejected, and the error points to the largest
// contributor.
func TestMemoryLimit(t *testing.T) {
	for _, test := range []struct{ set, want string }{
		{"cluster.primaries=1000 cluster.replicas=10", "cluster.primaries: the simulation would need 12 GB of memory"},
		{"cluster.primaries=1000 cluster.replicas=1", ""},
		{"client.processes=10000 client.connections=10000 client.pool.connect_timeout=1s client.pool.keep_open=true",
			"client.connections: the simulation would need 91 GB of memory"},
		{"client.processes=10000 client.connections=10000", ""},
		{"workload.w.count=50000000", ""},
		{"workload.w.count=50000000 workload.w.copies=8 event.e.at=1s event.e.do=rebalance", ""},
		// No sample has all of these tags.
		{"workload.w.count=50000000 workload.w.copies=8 workload.w.keys=%t:%d workload.w.tags=2000000",
			"workload: the simulation would need 17 GB of memory"},
	} {
		const text = "[workload.w]\nkind = \"keys\"\nkeys = \"k:%d\"\ncount = 10\nrate = \"1k/s\"\n"
		_, err := Parse("f", []byte(text), Options{Set: strings.Fields(test.set)})
		if got := fmt.Sprint(err); test.want == "" && err != nil || !strings.Contains(got, test.want) {
			t.Errorf("%s: %v; want %q", test.set, err, test.want)
		}
	}
}

// Queued writes count toward the limit, and workers with buffered writes and no think
// time are rejected as unbounded.
func TestQueueMemoryLimit(t *testing.T) {
	const text = "duration = \"100h\"\n[workload.w]\nkind = \"counter\"\nkey = \"k\"\nqueue_rate = \"10/s\"\n"
	for load, want := range map[string]string{
		"rate = \"1k/s\"":                     "",
		"rate = \"5k/s\"":                     "duration: the simulation would need 36 GB of memory",
		"workers = 10":                        "unbounded rate",
		"workers = 10\nthink_time = \"10ms\"": "",
	} {
		_, err := Parse("f", []byte(text+load), Options{})
		if got := fmt.Sprint(err); want == "" && err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: %v; want %q", load, err, want)
		}
	}
}

// Jobs that wait in a queue count toward the limit, unless consumers keep up with them.
func TestJobMemoryLimit(t *testing.T) {
	const keys = "kind = \"keys\"\nkeys = \"q:%d\"\ncount = 1\nvalue_size = 1\n"
	const text = "duration = \"1h\"\n[workload.take]\n" + keys + "workers = 1000\nmix = { brpop = 1 }\n" +
		"[workload.add]\n" + keys + "rate = \"1k/s\"\nmix = { lpush = 1 }\n"
	for set, rejected := range map[string]bool{
		"":                         false,
		"workload.add.rate=400k/s": false,
		"workload.add.rate=400k/s workload.take.think_time=1s":               true,
		"workload.add.counts.lpush=1000000":                                  true,
		"workload.add.elements=2000000000 workload.take.elements=2000000000": true,
	} {
		_, err := Parse("f", []byte(text), Options{Set: strings.Fields(set)})
		if (err != nil) != rejected || rejected && !strings.Contains(err.Error(), "fewer waiting jobs") {
			t.Errorf("%q: got error %v, want rejected = %v", set, err, rejected)
		}
	}
}

// Each command of a worker's pipeline is in memory at once. Twenty million of them took 5.3 GB.
func TestPipelinesCountAsMemory(t *testing.T) {
	const text = `workload.w = { kind = "keys", keys = "k", workers = 5000, pipeline = 4096 }`
	s, err := Parse("f", []byte(text), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got := s.EstimateMemory(); got < 2e9 {
		t.Errorf("the estimate is %d bytes, want at least 2 GB", got)
	}
}

// The range allows for 2 to 4 µs per operation, which is what runs at production rates take; see dev/performance.md.
func TestEstimateCPU(t *testing.T) {
	const text = `duration = "1h"
cluster = { primaries = 15, replicas = 1 }
workload.items = { keys = "item:%%d", count = 1_000_000, %s }
`
	for _, load := range []string{ // Each has 1.8 billion operations or keys.
		`kind = "keys", rate = "500k/s"`,
		`kind = "keys", workers = 50_000, think_time = "100ms"`,
		`kind = "batch", command = "mget", size = 20, rate = "25k/s"`,
	} {
		s, err := Parse("f", fmt.Appendf(nil, text, load), Options{})
		if err != nil {
			t.Fatal(err)
		}
		notes := strings.Join(s.Notes(), "\n")
		if got := s.EstimateCPU(); got.Hours() < 1 || got.Hours() > 2 || !strings.Contains(notes, "of CPU time") {
			t.Errorf("%s: got %v and the notes %q, want a note of one to two hours", load, got, notes)
		}
	}
}

// The measurements are in dev/performance.md. They leave out the 80 MB that the process takes with few keys.
func TestEstimatesOfMigrations(t *testing.T) {
	const text = `duration = "6s"
seeds = 1
cluster = { primaries = 15, replicas = 1 }
workload.w = { kind = "keys", keys = "item:%d", count = 100_000_000, rate = "1k/s" }
event.grow = { at = "5s", do = "scale-out", node = ["added 0", "added 1", "added 2"] }
`
	const allKeys = `slo=["hit_rate>1%"] workload.w.count=3000000 `
	for _, tt := range []struct {
		set            string
		bytes, seconds float64
	}{
		{"node.maxmemory=20GB", 176e6, 0},
		{allKeys, 112e6, 0},
		{allKeys + "node.maxmemory=20GB", 410e6, 0},
		{allKeys + "cluster.primaries=3 duration=30s event.grow.batch_size=1000", 499e6, 4.7},
	} {
		s, err := Parse("f", []byte(text), Options{Set: strings.Fields(tt.set)})
		if err != nil {
			t.Fatal(err)
		}
		if got := float64(s.EstimatePeakMemory()); got < 0.8*tt.bytes || got > 1.5*tt.bytes {
			t.Errorf("%s: the estimate is %.3g bytes, want about %.3g", tt.set, got, tt.bytes)
		}
		if got := s.EstimateCPU().Seconds(); tt.seconds > 0 && (got < tt.seconds/2 || got > 2*tt.seconds) {
			t.Errorf("%s: the estimate is %.1f s, want about %.1f", tt.set, got, tt.seconds)
		}
	}
}
