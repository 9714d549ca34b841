package diagnosis

import (
	"fmt"
	"testing"

	"hotslot/result"
)

// strategy returns a healthy strategy with one primary for each of the given
// utilizations.
func strategy(name string, utilizations ...float64) result.Strategy {
	s := result.Strategy{Name: name, Seeds: 1, Offered: 100_000, Throughput: one(100_000),
		Breakdown: result.Breakdowns{All: result.Breakdown{Client: 5, Network: 200, Queue: 10, Execution: 8}}}
	s.Latency.P99 = one(216)
	s.Series.Bucket = 1
	for i, u := range utilizations {
		s.Nodes = append(s.Nodes, result.Node{ID: fmt.Sprint("primary ", i), Role: "primary", Utilization: u,
			Commands: 100_000 * u, CPU: []float64{u, u, u, u, u, u, u, u}})
	}
	return s
}

// one returns a Mean over a single run with value v.
func one(v float64) result.Mean { return result.Mean{Mean: v, Low: v, High: v, N: 1} }

func TestBottleneck(t *testing.T) {
	calls := func(all ...result.Call) []result.Call { return all }
	for _, tt := range []struct {
		name   string
		change func(s *result.Strategy, busy *result.Node)
		want   result.BottleneckKind
		what   string // key, command or slot
	}{
		{"a CPU without a single cause", func(*result.Strategy, *result.Node) {}, result.ByNode, ""},
		{"spare CPU", func(_ *result.Strategy, n *result.Node) { n.Utilization = 0.5 }, "", ""},
		{"all primaries", func(s *result.Strategy, _ *result.Node) { s.Nodes[0].Utilization = 0.93 },
			result.ByAllNodes, ""},
		{"one of several", func(s *result.Strategy, _ *result.Node) {
			s.Nodes[0].Utilization = 0.93
			s.Nodes = append(s.Nodes, result.Node{ID: "primary 2", Role: "primary"})
		}, result.ByNode, ""},
		{"a key", func(_ *result.Strategy, n *result.Node) { n.HottestKey, n.KeyShare = "k", 0.7 }, result.ByKey, "k"},
		{"a key with many commands that take no time", func(s *result.Strategy, n *result.Node) {
			n.HottestKey, n.KeyShare, n.Calls = "k", 0.7, calls(result.Call{Command: "GET", Rate: 95_000, CPU: 0.9})
			s.Slots.Hottest = []result.Slot{{Slot: 7, Node: n.ID, Key: "k", Share: 0.7, CPUShare: 0.01, CPU: 0.01}}
		}, result.ByNode, ""},
		{"a slot", func(s *result.Strategy, n *result.Node) {
			s.Slots.Hottest = []result.Slot{{Slot: 8, Node: "primary 0", Share: 0.2, CPUShare: 0.7}, {Slot: 7,
				Node: n.ID, Share: 0.6, CPUShare: 0.6}}
		}, result.BySlot, "7"},
		{"a slot with a single key, on a replica", func(s *result.Strategy, n *result.Node) {
			n.ID, n.Role = "replica 0.0", "replica"
			s.Slots.Hottest = []result.Slot{{Slot: 7, Node: "primary 0", Key: "k", Keys: 1, Share: 0.9, CPUShare: 0.9}}
		}, result.ByKey, "k"},
		{"a slot on a replica, which has no per-key counts", func(s *result.Strategy, n *result.Node) {
			n.ID, n.Role = "replica 0.0", "replica"
			s.Slots.Hottest = []result.Slot{{Slot: 7, Node: "primary 0", Key: "k", Keys: 8, Share: 0.9, CPUShare: 0.9}}
		}, result.BySlot, "7"},
		{"a few slow commands in one slot", func(s *result.Strategy, n *result.Node) {
			s.Slots.Hottest = []result.Slot{{Slot: 7, Node: n.ID, Key: "big", Share: 0.01, CPUShare: 0.7, CPU: 0.8}}
		}, result.BySlot, "big"},
		{"slow commands take precedence over a hot key", func(_ *result.Strategy, n *result.Node) {
			n.HottestKey, n.KeyShare = "k", 0.7
			n.Calls = calls(result.Call{Command: "EVAL", Rate: 50, CPU: 0.5}, result.Call{Command: "GET", Rate: 94_950,
				CPU: 0.1})
		}, result.ByCommand, "EVAL"},
		{"background work", func(_ *result.Strategy, n *result.Node) {
			n.Background = []result.BackgroundWork{{Name: "loading its data", Kind: result.ByBackground, CPU: n.CPU}}
		}, result.ByBackground, "loading its data"},
		{"waiting for the disk", func(_ *result.Strategy, n *result.Node) {
			n.Background = []result.BackgroundWork{{Name: "waiting for the disk", Kind: result.ByDisk, CPU: n.CPU}}
		}, result.ByDisk, ""},
		{"forks on a node with spare CPU", func(s *result.Strategy, n *result.Node) {
			n.Utilization, s.Breakdown.Slowest = 0.02, result.Breakdown{Network: 200, Queue: 90_000}
			n.Background = []result.BackgroundWork{{Kind: result.ByFork, CPU: []float64{0, 0.08}, Longest: 80_000}}
		}, result.ByFork, ""},
		{"work that no client notices", func(_ *result.Strategy, n *result.Node) { n.NonblockingCPU = n.CPU }, "", ""},
		{"a long command on a node with spare CPU", func(s *result.Strategy, n *result.Node) {
			n.Utilization, s.Breakdown.Slowest = 0.5, result.Breakdown{Network: 200, Queue: 90_000}
			n.Calls = calls(result.Call{Command: "GET", Rate: 95_000, CPU: 0.3, Longest: 5},
				result.Call{Command: "HGETALL", Rate: 1, CPU: 0.2, Longest: 200_000})
		}, result.ByBlocking, "HGETALL"},
		{"the network interface", func(s *result.Strategy, _ *result.Node) { s.Nodes[0].NIC = 0.98 }, result.ByNetwork, ""},
		{"clients", func(s *result.Strategy, _ *result.Node) { s.Client.Utilization = 0.99 }, result.ByClient, ""},
		{"a proxy", func(s *result.Strategy, _ *result.Node) { s.Proxy.UtilizationMax = 1 }, result.ByProxy, ""},
		{"connections", func(s *result.Strategy, n *result.Node) {
			n.Utilization, s.Client.PoolWaits, s.Breakdown.All.Client = 0.3, 0.8, 900
		}, result.ByConnections, ""},
		{"short waits for a connection", func(s *result.Strategy, n *result.Node) {
			n.Utilization, s.Client.PoolWaits = 0.3, 0.8
		}, "", ""},
		{"a database", func(s *result.Strategy, n *result.Node) {
			n.Utilization, s.Client.OriginPeak, s.Breakdown.All.Client = 0.3, 0.99, 900
		}, result.ByDatabase, ""},
	} {
		s := strategy("x", 0.3, 0.95)
		for i := range s.Nodes[1].CPU {
			s.Nodes[1].CPU[i] = 0.8 // below saturation, so that no burst masks the change
		}
		tt.change(&s, &s.Nodes[1])
		b := bottleneck(&s)
		what := b.Key + b.Command
		if what == "" && b.Slot >= 0 {
			what = fmt.Sprint(b.Slot)
		}
		if b.Kind != tt.want || what != tt.what {
			t.Errorf("%s: %q %q, want %q %q", tt.name, b.Kind, what, tt.want, tt.what)
		}
	}
}

// A key that dominates the whole run is not blamed for a burst that something else could
// have caused. The burst is attributed to a workload whose latency matches it.
func TestCauseOfBurst(t *testing.T) {
	for _, tt := range []struct {
		name        string
		share, rest float64 // the key's share of commands; CPU utilization outside the burst
		p50         float64 // median latency of the nightly workload, in µs
		want        result.BottleneckKind
	}{
		{"a key that got nearly all commands", 0.99, 0.4, 300, result.ByKey},
		{"a key that may have been idle during the burst", 0.6, 0.4, 300, result.ByNode},
		{"a key, with little load outside the burst", 0.6, 0.1, 300, result.ByKey},
		{"a workload that waits for the burst", 0.6, 0.4, 900e3, result.ByBurst},
	} {
		s := strategy("x", 0.3)
		n := &s.Nodes[0]
		n.CPU = []float64{tt.rest, tt.rest, 1, 1, tt.rest, tt.rest, tt.rest, tt.rest}
		n.HottestKey, n.KeyShare = "views", tt.share
		s.Series.Throughput = []float64{10, 10, 90, 90, 10, 10, 10, 10}
		s.Breakdown.Slowest = result.Breakdown{Network: 100, Queue: 1e6}
		s.Workloads = []result.Workload{{Name: "views", Throughput: 10, Latency: result.Latency{P50: 210}},
			{Name: "nightly", Throughput: 20, Latency: result.Latency{P50: tt.p50}}}
		if b := bottleneck(&s); b.Kind != tt.want || b.ToS != 4 || b.Kind == result.ByBurst && b.Workload != "nightly" {
			t.Errorf("%s: %+v, want %q", tt.name, b, tt.want)
		} else if b.Kind == result.ByKey && b.CommandShare != tt.share {
			t.Errorf("%s: CommandShare = %v, want the whole-run share %v", tt.name, b.CommandShare, tt.share)
		}
	}
}

// A slot's commands are split between the primary and its replicas.
func TestHottestSlotOfShard(t *testing.T) {
	s := strategy("x", 0.5, 0.5, 0.5)
	s.Nodes[1].ID, s.Nodes[2].ID = "replica 0.0", "primary 1"
	s.Nodes = append(s.Nodes, result.Node{ID: "replica 0.1", Utilization: 1, Commands: 1}) // busy loading data
	s.Slots.Hottest = []result.Slot{{Slot: 7, Node: "primary 0", Share: 0.4, CPUShare: 0.4, CPU: 0.6}}
	for i, want := range []string{"0.60 0.60", "0.60 0.60", "0.00 0.00", "0.00 0.00"} {
		_, commands, time := hottestSlot(&s, &s.Nodes[i])
		if got := fmt.Sprintf("%.2f %.2f", commands, time); got != want {
			t.Errorf("%s: shares %s, want %s", s.Nodes[i].ID, got, want)
		}
	}
}

// A CPU that is saturated for part of the run is a bottleneck, however low its average.
// Saturation during the warm-up is ignored.
func TestBurst(t *testing.T) {
	for _, tt := range []struct {
		name     string
		load     []float64
		measured int
		wait     float64 // queueing time of the slowest operations, in µs
		from, to float64
	}{
		{"a burst", []float64{0, 0, 0, 1, 1, 0, 0, 0, 0}, 1, 600e3, 3, 5},
		{"in the warm-up", []float64{0, 0, 0, 1, 1, 0, 0, 0, 0}, 5, 600e3, 0, 0},
		{"a short burst without queueing", []float64{0, 0, 0, 1, 1, 0, 0, 0, 0}, 1, 0, 0, 0},
		{"a long burst without queueing", []float64{0, 0, 0, 1, 1, 1, 0, 0, 0}, 1, 0, 3, 6},
	} {
		s := strategy("x", 0.3)
		s.Nodes[0].CPU, s.Series.FirstMeasured = tt.load, tt.measured
		s.Breakdown.Slowest = result.Breakdown{Network: 100, Queue: tt.wait}
		if b := bottleneck(&s); b.FromS != tt.from || b.ToS != tt.to {
			t.Errorf("%s: from %v to %v, want %v to %v", tt.name, b.FromS, b.ToS, tt.from, tt.to)
		}
	}
}
