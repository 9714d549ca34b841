package experiment

import (
	"math"
	"testing"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/workloads"
)

// Between them, these scenarios move every counter.
var countedScenarios = map[string]string{
	"full nodes": `
cluster = { replicas = 1, machines = 3, cores = 2 }
network = { node_bandwidth = "2MB/s", node_burst = { bandwidth = "8MB/s", credit = "1MB" } }
client  = { read_from = "any", connections = 1, timeout = "20ms", retries = 2, retry_on = ["TIMEOUT"] }
[node]
maxmemory        = "300KB"
maxmemory_policy = "allkeys-lru"
cpu_limit        = "20m"
[workload.items]
kind       = "keys"
keys       = "item:%d"
count      = 2000
value_size = "1KB"
rate       = "2k/s"
mix        = { get = 0.5, set = 0.5 }
[workload.lists]
kind  = "keys"
keys  = "list:%d"
count = 500
rate  = "200/s"
mix   = { rpush = 1 }
[workload.import]
kind  = "burst"
keys  = "item:%d"
count = 2000
size  = 100
every = "170ms"
`,
	"local caches": `
cluster = { replicas = 1, node_timeout = "1s", version = "redis-8.0" }
node    = { io_threads = 2, client_output_buffer_limit_normal = "1MB" }
[client]
processes        = 2
cache            = { entries = 5, ttl = "5ms", coalesce = "wait", invalidate = "own-writes" }
refresh_interval = "100ms"
wait_timeout     = "1ms"
[workload.limiter]
kind           = "counter"
key            = "calls"
rate           = "500/s"
limit          = "50/s"
reject_locally = true
[workload.export]
kind       = "keys"
keys       = "export:%d"
count      = 3
value_size = "20MB"
rate       = "10/s"
mix        = { get = 1 }
[workload.items]
kind  = "keys"
keys  = "item:%d"
count = 10
rate  = "3k/s"
mix   = { get = 0.9, set = 0.1 }
wait_replicas = 1
[workload.news]
kind       = "keys"
keys       = "news:%d"
count      = 1
value_size = "1MB"
rate       = "50/s"
mix        = { publish = 1 }
[event.hang]
at   = "400ms"
for  = "400ms"
do   = "freeze"
node = "replica 1.0"
[event.loss]
at   = "300ms"
for  = "200ms"
do   = "kill"
node = "replica 0.0"
`,
}

// The counters of a window have the same values as those of a run that measures only that window.
func TestCountersMatchASeparateRun(t *testing.T) {
	windows := []result.Window{
		{From: 0, To: 150 * time.Millisecond},
		{From: 100 * time.Millisecond, To: 654321 * time.Microsecond},
		{From: 456789 * time.Microsecond, To: time.Second},
	}
	var wanted []result.Quantity
	moved := map[metric.ID]bool{}
	for _, id := range metric.All() {
		if id.Info().Span != metric.Counted {
			continue
		}
		moved[id] = false
		for _, w := range windows {
			q := result.Quantity{Metric: id, Window: w}
			if id.Info().RequiredSelector == "node" {
				q.Selector = map[string]string{"node": "primary 1"}
			}
			wanted = append(wanted, q)
		}
	}
	for name, text := range countedScenarios {
		s := parse(t, "warmup = \"200ms\"\nduration = \"800ms\"\n"+text)
		p, err := newRunSpec(s.Strategies[0], wanted, workloads.NewCache())
		if err != nil {
			t.Fatal(err)
		}
		m, _, err := p.measure(t.Context(), 1, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		parts := map[result.Window]*collect.Run{}
		for _, w := range windows {
			if parts[w], err = p.measureWindow(t.Context(), 1, sim.Time(w.From), sim.Time(w.To)); err != nil {
				t.Fatal(err)
			}
		}
		for _, q := range wanted {
			got, want := m.Value(q), parts[q.Window].WindowValue(q)
			switch q.Metric { // Without a window, these are projected.
			case metric.MemoryMax:
				want = fullestPrimary(parts[q.Window])
			case metric.MemoryUtilizationMax:
				want = 0
				if limit := p.strategy.Settings.Node.Maxmemory; limit > 0 {
					want = fullestPrimary(parts[q.Window]) / float64(limit)
				}
			}
			if got != want && !(math.IsNaN(got) && math.IsNaN(want)) {
				t.Errorf("%s: %s from %v to %v is %v, want %v", name, q.Metric, q.Window.From, q.Window.To, got, want)
			}
			moved[q.Metric] = moved[q.Metric] || got > 0
		}
	}
	for id, ok := range moved {
		if !ok {
			t.Errorf("%s is 0 in all of countedScenarios. Add the traffic that it counts", id)
		}
	}
}

// fullestPrimary returns the bytes of data on the primary that has the most at the end of m.
func fullestPrimary(m *collect.Run) (bytes float64) {
	for _, n := range m.Strategy().Nodes {
		if n.Role == "primary" {
			bytes = max(bytes, n.Memory)
		}
	}
	return bytes
}

// Windows on counters neither take another run nor change the one that there is.
func TestCountersTakeOneRun(t *testing.T) {
	const windows = `slo = ["evicted_keys from 300ms to 1s == 0", "memory.max from 0s to 123456us < 1MB",
		"node.utilization.max from 500ms to 900ms < 70%", "nic.baseline_load.max from 500ms to 900ms < 80%"]`
	simulate := func(slo string) (runs int, fingerprint string) {
		s := parse(t, "seeds = 1\nwarmup = \"200ms\"\nduration = \"800ms\"\n"+slo+countedScenarios["full nodes"])
		r := run(t, s, Options{Checked: func(checker.Coverage) { runs++ }})
		return runs, r.Strategies[0].Fingerprint
	}
	wantRuns, want := simulate("")
	if runs, got := simulate(windows); runs != wantRuns || got != want {
		t.Errorf("got %d runs with fingerprint %s, want %d with %s", runs, got, wantRuns, want)
	}
}
