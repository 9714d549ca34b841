package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/result"
)

// strategy returns a healthy strategy with one primary for each of the given
// utilizations.
func strategy(name string, utilizations ...float64) result.Strategy {
	s := result.Strategy{Name: name, Seeds: 1, Offered: 100_000, Throughput: one(100_000),
		Breakdown: result.Breakdowns{All: result.Breakdown{Client: 5, Network: 200, Queue: 10, Execution: 8}}}
	s.Latency.P99 = one(216)
	s.Series = result.Series{Bucket: 1, Throughput: make([]float64, 8)}
	for i, u := range utilizations {
		if u >= slices.Max(utilizations) {
			s.Accounting.Profile = result.Profile{Node: fmt.Sprint("primary ", i), Peers: len(utilizations), GetUs: 10, Slot: -1,
				Saturation: result.Saturation{Utilization: u},
				Work:       []result.WorkUsage{{Work: result.WorkCommands, Name: "GET", CPU: u, CallUs: 10, CommandShare: 1, Constant: true}}}
		}
		s.Nodes = append(s.Nodes, result.Node{ID: fmt.Sprint("primary ", i), Role: "primary", Utilization: u,
			Commands: 100_000 * u, CPU: []float64{u, u, u, u, u, u, u, u}})
	}
	return s
}

// one returns a Mean over a single run with value v.
func one(v float64) result.Mean { return result.Mean{Mean: v, Low: v, High: v, N: 1} }

// setCPU sets the utilization of the profiled node.
func setCPU(s *result.Strategy, utilization float64) {
	s.Accounting.Profile.Saturation.Utilization = utilization
	nodeByID(s, s.Accounting.Profile.Node).Utilization = utilization
}

// setWork replaces the profile's work with u and, for the remaining time, GET commands.
func setWork(p *result.Profile, u result.WorkUsage) {
	p.Work[0].CPU = p.Saturation.Utilization - u.CPU
	p.Work = append([]result.WorkUsage{u}, p.Work...)
}

// fail makes 10% of the operations fail. The arguments alternate between causes and counts.
func fail(s *result.Strategy, counts ...any) {
	s.Errors.Rate, s.Throughput = 0.1, one(90_000)
	for i := 0; i < len(counts); i += 2 {
		s.Accounting.Failures = append(s.Accounting.Failures,
			result.FailureCount{Cause: counts[i].(result.CauseKind), Operations: float64(counts[i+1].(int)), Node: "primary 1"})
	}
}

func TestCauses(t *testing.T) {
	episode := result.Saturation{Period: result.Period{FromS: 2, ToS: 5}, Episodes: 1, LongestS: 3, Utilization: 1}
	type S = *result.Strategy
	type P = *result.Profile
	for _, tt := range []struct {
		name   string
		change func(S, P) // applied to a strategy with one primary at 30% CPU and one at 95%
		want   string
	}{
		{"one busy node", func(S, P) {}, "imbalance"},
		{"spare CPU", func(s S, _ P) { setCPU(s, 0.5) }, ""},
		{"all primaries", func(_ S, p P) { p.OtherNodes = 1 }, "load"},
		{"a key", func(_ S, p P) { p.Key, p.KeyShare, p.SlotShare = "k", 0.7, 0.7 }, "hot-key"},
		{"a key that tips one node over", func(_ S, p P) { p.Key, p.KeyShare, p.SlotShare = "k", 0.3, 0.3 }, "hot-key imbalance"},
		{"a minor key when all are busy", func(_ S, p P) { p.OtherNodes, p.KeyShare, p.SlotShare = 1, 0.3, 0.3 }, "load"},
		{"a slot", func(_ S, p P) { p.Slot, p.KeyShare, p.SlotShare = 7, 0.1, 0.7 }, "hot-slot"},
		{"slow commands before a hot key", func(_ S, p P) {
			p.KeyShare = 0.5
			setWork(p, result.WorkUsage{Work: result.WorkCommands, Name: "EVAL", CPU: 0.5, CallUs: 10_000, CommandShare: 0.001})
		}, "slow-command hot-key"},
		{"big values", func(_ S, p P) { p.Work[0].CallUs, p.Work[0].CallBytes = 300, 1e6 }, "big-values"},
		{"handshakes", func(_ S, p P) { setWork(p, result.WorkUsage{Work: result.WorkHandshakes, CPU: 0.8}) }, "tls-handshakes"},
		{"replication as overhead", func(_ S, p P) { setWork(p, result.WorkUsage{Work: result.WorkReplication, CPU: 0.4}) },
			"imbalance replication"},
		{"throttling", func(_ S, p P) { setWork(p, result.WorkUsage{Work: result.WorkThrottled, CPU: 0.25}) }, "cpu-throttling imbalance"},
		{"the backlog after a stall", func(_ S, p P) {
			p.Saturation, p.Work[0].UsualCPU = episode, 0.65
			setWork(p, result.WorkUsage{Work: result.WorkStall, CPU: 0.3})
		}, "stall"},
		{"a burst", func(_ S, p P) { p.Saturation, p.Work[0].UsualCPU, p.Workload = episode, 0.3, "job" }, "burst"},
		{"load that moves to the node", func(_ S, p P) { p.Saturation, p.Work[0].UsualCPU = episode, 0.3 }, "imbalance"},
		{"a burst that nobody waits for", func(s S, p P) {
			p.Saturation, s.Breakdown.Slowest = episode, s.Breakdown.All
			p.Saturation.LongestS = 1
		}, ""},
		{"retries that outlast a burst", func(s S, p P) {
			p.Saturation, p.Resent, s.Client.Retries = episode, 0.6, 1000
			p.Saturation.Period.Ongoing = true
			s.Series.Throughput, s.Series.P99 = slices.Repeat([]float64{s.Offered}, 8), make([]float64, 8)
			s.Series.Errors = []float64{0, 0, 0, 0, 9, 9, 9, 9}
		}, "retry-storm imbalance"},
		{"retries on a node that never kept up", func(s S, p P) { p.Resent, s.Client.Retries = 0.6, 1000 }, "imbalance retry-storm"},
		{"redirects are not retries", func(s S, p P) { p.Resent, s.Redirects.Ask = 0.6, 1000 }, "imbalance"},
		{"a fork on a node with spare CPU", func(s S, p P) {
			setCPU(s, 0.2)
			s.Breakdown.Slowest = result.Breakdown{Network: 200, Queue: 60_000}
			setWork(p, result.WorkUsage{Work: result.WorkFork, CPU: 0.01, LongestUs: 80_000, DelayUs: 400})
			setWork(p, result.WorkUsage{Work: result.WorkExpiration, CPU: 0.1, LongestUs: 1000, DelayUs: 50})
		}, "fork"},
		{"the network", func(s S, _ P) {
			s.Accounting.Link = result.Link{Node: "primary 0", Saturation: result.Saturation{Utilization: 0.98}}
		}, "bandwidth imbalance"},
		{"burst credits", func(s S, _ P) {
			setCPU(s, 0.2)
			s.Accounting.Link, s.Nodes[0].CreditRunsOutS = result.Link{Node: "primary 0", Saturation: episode}, 2
		}, "bandwidth-credits"},
		{"clients", func(s S, _ P) { setCPU(s, 0.2); s.Client.Utilization = 0.99 }, "client-cpu"},
		{"a proxy", func(s S, _ P) { setCPU(s, 0.2); s.Proxy.UtilizationMax = 1 }, "proxy"},
		{"the pool", func(s S, _ P) { setCPU(s, 0.2); s.Client.PoolWaits, s.Breakdown.All.Client = 0.8, 900 }, "pool-exhausted"},
		{"short waits for the pool", func(s S, _ P) { setCPU(s, 0.2); s.Client.PoolWaits = 0.8 }, ""},
		{"a database", func(s S, _ P) { setCPU(s, 0.2); s.Client.OriginPeak, s.Breakdown.All.Client = 0.99, 900 }, "database"},
		{"failures before a busy node", func(s S, _ P) { fail(s, result.CauseNodeDown, 90, result.CauseStaleSlotMap, 20) },
			"node-down stale-slot-map imbalance"},
		{"rejected writes on a busy node", func(s S, _ P) { fail(s, result.CauseOutOfMemory, 10) }, "out-of-memory imbalance"},
		{"timeouts are a symptom", func(s S, p P) { p.KeyShare = 0.9; fail(s, result.CauseServerSlow, 10) }, "hot-key"},
		{"a pool behind a busy node", func(s S, p P) { p.KeyShare = 0.9; fail(s, result.CausePoolExhausted, 10) }, "hot-key pool-exhausted"},
		{"timeouts without evidence", func(s S, _ P) { setCPU(s, 0.2); fail(s, result.CauseServerSlow, 10) }, "unknown"},
	} {
		s := strategy("x", 0.3, 0.95)
		tt.change(&s, &s.Accounting.Profile)
		var got []string
		for _, c := range diagnose(&s, nil).Causes {
			got = append(got, string(c.Kind))
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: got causes %q, want %q", tt.name, got, tt.want)
		}
	}
}

// An event is the trigger only if the node was healthy before it.
func TestTrigger(t *testing.T) {
	for before, want := range map[float64]bool{0.3: true, 1: false} {
		s := strategy("x", 1)
		s.Nodes[0].CPU = []float64{before, before, before, 1, 1, 1, 1, 1}
		s.Accounting.Events = []result.EventRecord{{Trigger: result.Trigger{Event: "hiccup", Action: "stall", AtS: 3}},
			{Trigger: result.Trigger{Event: "later", Action: "stall", AtS: 7}}}
		fail(&s, result.CauseServerSlow, 10)
		s.Accounting.Failures[0].Node, s.Accounting.Failures[0].Period.FromS = "primary 0", 4
		if got := diagnose(&s, nil).Trigger; (got != nil) != want || want && got.Event != "hiccup" {
			t.Errorf("%v CPU before the event: got trigger %+v", before, got)
		}
	}
}
