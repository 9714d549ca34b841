package diagnosis

import (
	"fmt"
	"testing"

	"hotslot/result"
)

func TestOutcome(t *testing.T) {
	hot := strategy("reference", 0.2, 1)
	hot.OverloadedSeeds, hot.Throughput = 1, one(70_000)
	failing := strategy("reference", 0.2, 0.3)
	failing.Errors = result.Errors{Rate: 0.1, Kinds: map[string]float64{"TIMEOUT": 9}}
	both := strategy("reference", 0.2, 1)
	both.OverloadedSeeds, both.Throughput, both.Errors.Rate = 1, one(70_000), 0.1
	burst := strategy("reference", 0.2, 0.95)
	burst.Latency.P99 = one(50_000)
	down := failing
	down.Control = &result.Control{Longest: one(9e6)}
	fine := strategy("reference", 0.2, 0.3)
	strict := strategy("strict", 0.2, 0.3)
	for _, tt := range []struct {
		name      string
		reference result.Strategy
		change    func(*result.Strategy) // applied to a healthy strategy
		want      result.Outcome
	}{
		{"solved", hot, func(*result.Strategy) {}, result.Works},
		{"solved, near the limit", hot, func(s *result.Strategy) { setCPU(s, 0.95) }, result.Works},
		{"solved, but writes are lost", hot, func(s *result.Strategy) { s.Cost.LostWrites = 3 }, result.LosesData},
		{"solved, but a limit is missed", hot, func(s *result.Strategy) { s.Name = "slow" }, result.Helps},
		{"higher throughput, but still overloaded", hot, func(s *result.Strategy) { s.OverloadedSeeds, s.Throughput = 1, one(90_000) },
			result.Helps},
		{"same throughput", hot, func(s *result.Strategy) { s.OverloadedSeeds, s.Throughput = 1, one(72_000) }, result.NoHelp},
		{"lower throughput", hot, func(s *result.Strategy) { s.OverloadedSeeds, s.Throughput = 1, one(40_000) }, result.Worse},
		{"most writes pile up in the clients", hot, func(s *result.Strategy) {
			s.OverloadedSeeds, s.Client.Queued = 1, 0.6*s.Offered
			s.Series = result.Series{Bucket: 1, Throughput: []float64{s.Offered}}
		}, result.Worse},
		{"fewer errors", failing, func(s *result.Strategy) { s.Errors.Rate = 0.05 }, result.Helps},
		{"operations hang instead", failing, func(s *result.Strategy) { s.Throughput = one(0.9 * s.Offered) }, result.Worse},
		{"no errors in an outage", down, func(s *result.Strategy) { s.Control = down.Control }, result.Works},
		{"no errors yet in an ongoing outage", down, func(s *result.Strategy) {
			s.Control = &result.Control{Longest: one(9e6), Uncovered: 10}
		}, result.Helps},
		{"more errors", failing, func(s *result.Strategy) { s.Errors.Rate = 0.5 }, result.Worse},
		{"fewer errors, but one workload fails completely", failing, func(s *result.Strategy) {
			s.Errors.Rate = 0.05
			s.Workloads = []result.Workload{{Name: "nightly", Errors: result.Errors{Rate: 1}}}
		}, result.Worse},
		{"fewer errors, but the same overload and higher latency", both, func(s *result.Strategy) {
			s.OverloadedSeeds, s.Throughput, s.Errors.Rate, s.Latency.P99 = 1, one(69_000), 0.05, one(400)
		}, result.NoHelp},
		{"a shorter burst", burst, func(s *result.Strategy) {
			setCPU(s, 0.95)
			s.Latency.P99 = one(5000)
		}, result.Helps},
		{"faster", fine, func(s *result.Strategy) { s.Latency.P99 = one(100) }, result.Better},
		{"as fast", fine, func(s *result.Strategy) { s.Latency.P99 = one(240) }, result.Similar},
		{"slower", fine, func(s *result.Strategy) { s.Latency.P99 = one(1000) }, result.Worse},
		{"a new problem", fine, func(s *result.Strategy) { s.Errors.Rate = 0.05 }, result.Worse},
		{"a missed limit", fine, func(s *result.Strategy) { s.Name = "slow" }, result.Worse},
		{"a limit that only the reference has", strict, func(*result.Strategy) {}, result.NoHelp},
		{"different load", hot, func(s *result.Strategy) { s.Offered = 50_000 }, result.NoProblem},
		{"different fault", failing, func(s *result.Strategy) {
			s.Changes = map[string]any{"event.kill.at": "5s"}
			s.Control, s.Timeline = &result.Control{Marks: []result.Mark{{Name: "kill", Seconds: 5}}},
				[]result.Step{{Kind: "kill", Seconds: 5}}
		}, result.NotComparable},
	} {
		s := strategy("x", 0.2, 0.3)
		tt.change(&s)
		r := &result.Result{Strategies: []result.Strategy{tt.reference, s}, Thresholds: []result.Threshold{
			{Strategy: "strict", Condition: result.Condition{Expr: "p99 < 1us", Quantity: result.Quantity{Metric: "p99"}, Op: result.Less}, Verdict: result.Fail, IsLimit: true},
			{Strategy: "slow", Condition: result.Condition{Expr: "p99 < 1ms", Quantity: result.Quantity{Metric: "p99"}, Op: result.Less}, Verdict: result.Fail, IsLimit: true},
			{Strategy: "x", Condition: result.Condition{Expr: "throughput < 1", Quantity: result.Quantity{Metric: "throughput"}, Op: result.Less}, Verdict: result.Fail}}}
		Add(r)
		if got := r.Strategies[1].Diagnosis.Outcome; got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

// Working strategies are ranked by headroom first, then by number of machines.
func TestRank(t *testing.T) {
	r := &result.Result{Strategies: []result.Strategy{strategy("hot", 1), strategy("near the limit", 0.2),
		strategy("more machines", 0.2), strategy("cheap", 0.2)}}
	r.Strategies[0].OverloadedSeeds = 1
	r.Strategies[1].Nodes[0].Utilization = 0.95
	r.Strategies[2].Cost.Machines = 3
	Add(r)
	for i, want := range []int{0, 3, 2, 1} {
		if s := r.Strategies[i]; s.Diagnosis.Rank != want {
			t.Errorf("%s has rank %d, want %d", s.Name, s.Diagnosis.Rank, want)
		}
	}
}

// No problem is reported for a strategy that has no operations in the measurement window.
func TestNoOperationsIsNoProblem(t *testing.T) {
	s := result.Strategy{Seeds: 1}
	if p := diagnose(&s, nil).Problems; len(p) > 0 {
		t.Errorf("no operations: got problems %q, want none", p)
	}
	s.Errors.Rate = 1
	if p := diagnose(&s, nil).Problems; len(p) == 0 || p[0] != result.NothingSucceeds {
		t.Errorf("all operations fail: got problems %q, want NothingSucceeds first", p)
	}
}

func TestCosts(t *testing.T) {
	reference := result.Strategy{Nodes: []result.Node{{Role: "primary", Memory: 200}},
		Cost: result.Cost{Machines: 6, StoredKeys: 100},
		Workloads: []result.Workload{{Name: "a", CommandsPerRead: 1, CommandsPerWrite: 1}, {Name: "b",
			CommandsPerRead: 1}}}
	for _, tt := range []struct {
		name   string
		change func(*result.Strategy)
		want   string
	}{
		{"nothing", func(*result.Strategy) {}, "[]"},
		{"noise", func(s *result.Strategy) { s.Workloads[0].CommandsPerRead = 1.01 }, "[]"},
		{"machines saved", func(s *result.Strategy) { s.Cost.Machines = 2 }, "[{machines -4 0}]"},
		{"commands of one workload", func(s *result.Strategy) {
			s.Workloads[0].CommandsPerRead, s.Workloads[0].CommandsPerWrite = 16, 4
		}, "[{commands-per-read 16 0} {commands-per-write 4 0}]"},
		{"commands of several workloads", func(s *result.Strategy) {
			s.Workloads[0].CommandsPerRead, s.Workloads[1].CommandsPerRead = 16, 2.5
		}, "[{commands-per-read 16 0}]"},
		{"as many commands for reads and writes", func(s *result.Strategy) {
			s.Workloads[0].CommandsPerRead, s.Workloads[0].CommandsPerWrite = 16, 16
		}, "[{commands-per-operation 16 0}]"},
		{"copies", func(s *result.Strategy) { s.Cost.StoredKeys = 400 }, "[{stored-keys 4 0}]"},
		{"more memory because of a higher maxmemory", func(s *result.Strategy) {
			s.Changes = map[string]any{"node.maxmemory": "40MB"}
			s.Nodes = []result.Node{{Role: "primary", Memory: 300}, {Role: "replica", Memory: 300}}
		}, "[{memory 1.5 0}]"},
		{"more memory with the same maxmemory", func(s *result.Strategy) {
			s.Nodes = []result.Node{{Role: "primary", Memory: 300}}
		}, "[]"},
		{"stale reads", func(s *result.Strategy) { s.Cost.StaleRate, s.Cost.StaleAge = 0.5, 210 },
			"[{stale-reads 0.5 210}]"},
	} {
		s := reference
		s.Workloads = append([]result.Workload{}, reference.Workloads...)
		tt.change(&s)
		if got := fmt.Sprint(costs(&s, &reference)); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestAvoidedEvictionsAreNotACost(t *testing.T) {
	full, roomy := result.Cost{StoredKeys: 100, Evicted: 5}, result.Cost{StoredKeys: 140}
	if all := costs(&result.Strategy{Cost: roomy}, &result.Strategy{Cost: full}); len(all) > 0 {
		t.Errorf("got costs %v, want none", all)
	}
}

// Cross-zone transfer can cost more than extra machines.
func TestCheaper(t *testing.T) {
	with := func(price float64, kind result.TradeOffKind) *result.Strategy {
		return &result.Strategy{Cost: result.Cost{PricePerMonth: price},
			Diagnosis: result.Diagnosis{TradeOffs: []result.TradeOff{{Kind: kind, Value: 1}}}}
	}
	order := []*result.Strategy{with(901, result.EngineeringWork), with(900, result.LostAtomicity),
		with(900, result.StaleReads), with(1050, result.Machines), with(2000, result.StaleReads)}
	for i := range order[1:] {
		if CompareCost(order[i], order[i+1]) >= 0 {
			t.Errorf("strategy %d is not cheaper than the next one", i)
		}
	}
}

func TestLessDurabilityIsACost(t *testing.T) {
	synced, unsynced := &result.Strategy{Cost: result.Cost{Durability: 3}}, &result.Strategy{Cost: result.Cost{Durability: 2}}
	if got := costs(unsynced, synced); len(got) != 1 || got[0].Kind != result.LostDurability {
		t.Errorf("weaker durability: got costs %v, want LostDurability", got)
	}
	if got := costs(synced, unsynced); got != nil {
		t.Errorf("stronger durability: got costs %v, want none", got)
	}
}

func TestFaultInWarmUpIsNotComparable(t *testing.T) {
	ref := &result.Strategy{Control: &result.Control{Marks: []result.Mark{{Name: "kill", Seconds: 5}}}}
	hidden := *ref
	hidden.Changes = map[string]any{"warmup": "8s"}
	if got := outcome(&result.Result{}, &hidden, ref); got != result.NotComparable {
		t.Errorf("got outcome %q, want NotComparable", got)
	}
}
