package capacity

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"testing"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// A formula stands in for the simulator in tests of the logic of a search. Its primaries share the load evenly, and
// serve 100,000 ops/s each. Latency is 200 µs, plus 10 µs divided by the share of the time for which they are idle.
type formula struct {
	// extra, if not nil, returns the microseconds to add to the latency of a run.
	extra func(s *scenario.Scenario, utilization float64) float64
	// spread is the half-width of the confidence interval of latency with several seeds, as a share of the mean.
	spread float64
}

func (f formula) options() lab.Options {
	return lab.Options{Operations: math.MaxFloat32, Simulate: f.simulate}
}

// searcher returns a Searcher for oneNode with overrides. It has no hash slots, whose load would be simulated.
func (f formula) searcher(set ...string) *Searcher {
	s := newSearcher(oneNode, append(set, "cluster.kind=client-sharded")...)
	s.Lab = lab.New(f.options())
	return s
}

func (f formula) simulate(_ context.Context, s *scenario.Scenario, _ experiment.Options) (*result.Result, error) {
	settings := &s.Strategies[0].Settings
	primaries := settings.Cluster.Primaries
	offered, limit := settings.PeakRate(&settings.Workloads[0]), 100e3*float64(primaries)
	served := min(offered, limit)
	utilization := served / limit
	latency := 200 + 10/max(1-utilization, 1e-4)
	if f.extra != nil {
		latency += f.extra(s, utilization)
	}
	out := result.Strategy{
		Name:       s.Strategies[0].Name,
		Offered:    offered,
		Throughput: result.One(served),
		Overloaded: offered >= limit,
		Latency:    result.Latency{P99: result.One(latency)},
		Cost:       result.Cost{Machines: primaries},
		SLO:        result.SLO{Verdict: result.Pass, Distance: 1},
	}
	for i := range primaries {
		out.Nodes = append(out.Nodes,
			result.Node{ID: fmt.Sprint("primary ", i), Utilization: utilization, Commands: served / float64(primaries)})
	}
	values := map[metric.ID]float64{
		metric.P99: latency, metric.Throughput: served, metric.NodeUtilizationMax: utilization,
		metric.CPU: utilization,
	}
	if out.Overloaded {
		values[metric.Overloaded] = 1
	}
	for _, l := range s.SLO {
		value, spread := values[l.Quantity.Metric], 0.0
		if l.Quantity.IsLatency() && s.Seeds > 1 {
			spread = f.spread * value
		}
		t := result.Threshold{Condition: l.Condition, Value: result.Number(value), Limit: l.Low, Verdict: result.Pass}
		if l.IsExceededBy(value - spread) {
			t.Verdict = result.Fail
		} else if l.IsExceededBy(value + spread) {
			t.Verdict = result.Inconclusive
		}
		if t.Verdict != result.Pass && out.SLO.Verdict != result.Fail {
			out.SLO.Verdict = t.Verdict
		}
		out.SLO.Thresholds = append(out.SLO.Thresholds, t)
		out.SLO.Distance *= ranking.Excess(&out, &t)
	}
	return &result.Result{Strategies: []result.Strategy{out}}, nil
}

// inPlainRuns returns a [formula.extra] that adds 10 ms above a utilization, unless the run is a short one.
func inPlainRuns(above float64) func(*scenario.Scenario, float64) float64 {
	return func(s *scenario.Scenario, utilization float64) float64 {
		if utilization > above && s.Strategies[0].Name != string(result.ShortRun) {
			return 10e3
		}
		return 0
	}
}

// At today's load, the node is 25% busy.
func TestMaxThroughputOfFormula(t *testing.T) {
	const latency, overload = "p99 < 1ms", "overloaded == 0"
	for _, test := range []struct {
		name    string
		formula formula
		slo     string
		query   Query
		want    result.Number
		limit   string
	}{
		{"saturation", formula{}, overload, Query{}, 4, overload},
		{"from far below", formula{}, overload, Query{Load: 0.01}, 4, overload},
		{"from far above", formula{}, overload, Query{Load: 50}, 4, overload},
		{"latency", formula{}, "p99 < 225us", Query{}, 2.4, "p99 < 225us"},
		{"headroom", formula{}, overload, Query{Headroom: Headroom{CPU: 0.5}}, 2, "cpu <= 50%"},
		{"short runs are optimistic", formula{extra: inPlainRuns(0.1)}, latency, Query{}, 0.4, latency},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := test.formula.searcher("slo=" + test.slo)
			c, err := s.MaxThroughput(t.Context(), test.query)
			if err != nil {
				t.Fatal(err)
			}
			if !encloses(c, test.want) || c.Certainty != result.Confirmed || c.Limit.SLO.Expr != test.limit {
				t.Errorf("got %v (%s) and the limit %q, want a range around %v and %q",
					c.Factor, c.Certainty, c.Limit.SLO.Expr, test.want, test.limit)
			}
			for i, rate := range c.Rate {
				if want := 25e3 * c.Factor[i]; math.Abs(float64(rate-want)) > 1 {
					t.Errorf("got %v ops/s at %v times the load, want %v", rate, c.Factor[i], want)
				}
			}
			if hasMargin := c.Factor[0]*lab.Margin <= test.want; !hasMargin && test.query.Headroom.CPU == 0 {
				t.Errorf("%v leaves no margin below %v", c.Factor[0], test.want)
			}
		})
	}
}

// The first seed passes until the node saturates at 4 times the load, but the others only up to 2 times.
func TestOtherSeedsLowerTheLoad(t *testing.T) {
	unlucky := func(s *scenario.Scenario, utilization float64) float64 {
		if s.Seed > 100 && utilization > 0.5 {
			return 10e3
		}
		return 0
	}
	c, err := formula{extra: unlucky}.searcher("seed=100", "slo=p99 < 1ms").MaxThroughput(t.Context(), Query{})
	// The steps grow to a factor of 1.5. A run with a margin is no upper bound.
	if err != nil || c.Factor[0]*lab.Margin > 2 || c.Factor[0] < 1.2 || c.Factor[1] < 3.9 {
		t.Errorf("got %v and %v, want a range from below 2 to about 4", c.Factor, err)
	}
}

// With 10% of spread, a limit of 250 µs is certainly met below 227 µs, or 2.53 times the load, and certainly missed
// above 278 µs, or 3.49 times. A run in between is no upper bound.
func TestInconclusiveRunIsNoBound(t *testing.T) {
	c, err := formula{spread: 0.1}.searcher("seeds=5", "slo=p99 < 250us").MaxThroughput(t.Context(), Query{})
	if err != nil || c.Factor[0] > 2.53 || c.Factor[0] < 2.2 || c.Factor[1] < 3.48 || c.IsUnlimited() {
		t.Errorf("got %v and %v, want a range from about 2.4 to over 3.48, if it has an upper end", c.Factor, err)
	}
}

// The cluster recovers at once at a light load, but has a backlog to clear at the full load. It may take the whole
// limit on recovery_time for that.
func TestBacklogMayLastUntilTheRecoveryLimit(t *testing.T) {
	for backlog, want := range map[time.Duration]result.Verdict{
		50 * time.Second: result.Pass,
		70 * time.Second: result.Fail,
	} {
		untilCleared := func(s *scenario.Scenario, utilization float64) float64 {
			if utilization > 0.1 && s.Strategies[0].Settings.Duration < backlog {
				return 10e3
			}
			return 0
		}
		s := formula{extra: untilCleared}.searcher(`slo=["p99 < 1ms", "recovery_time < 60s"]`)
		if c := lose(t, s, Query{}, "primary 0"); c.SLO.Verdict != want || c.Kind != result.FailureRun {
			t.Errorf("with a backlog for %v: got %s in a %s run, want %s", backlog, c.SLO.Verdict, c.Kind, want)
		}
	}
}

// At 40 times the load, the primaries share 1M ops/s.
func TestSizeOfFormula(t *testing.T) {
	const latency = "p99 < 1ms"
	for _, test := range []struct {
		name    string
		formula formula
		slo     string
		query   Query
		start   int
		want    int
	}{
		{"from below", formula{}, latency, Query{Load: 40}, 1, 11},
		{"from above", formula{}, latency, Query{Load: 40}, 500, 11},
		{"only the margin needs another", formula{}, latency, Query{Load: 39}, 1, 11},
		{"headroom", formula{}, latency, Query{Load: 40, Headroom: Headroom{CPU: 0.7}}, 1, 15},
		// With the margin, 35 primaries are 30% busy.
		{"no resource explains the miss", formula{extra: inPlainRuns(0.301)}, latency, Query{Load: 40}, 1, 35},
		{"no size helps", formula{}, "p99 < 100us", Query{}, 1, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			r := Range{Path: Primaries, Values: Between(1, 1000), Start: test.start}
			c, err := test.formula.searcher("slo="+test.slo).Required(t.Context(), test.query, r)
			if err != nil {
				t.Fatal(err)
			}
			if c.RequiredValue != test.want || c.Cost.Machines != test.want || c.Limit.Value >= cmp.Or(test.want, 100) {
				t.Errorf("got %d primaries on %d machines and a miss with %d, want %d",
					c.RequiredValue, c.Cost.Machines, c.Limit.Value, test.want)
			}
		})
	}
}
