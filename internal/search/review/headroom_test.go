package review

import (
	"context"
	"testing"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// constantLatency stands in for the simulator. Its cluster has the given P99 until it saturates at 900 ops/s.
func constantLatency(p99 time.Duration) lab.Simulator {
	const limit = 900
	return func(_ context.Context, s *scenario.Scenario, _ experiment.Options) (*result.Result, error) {
		settings := &s.Strategies[0].Settings
		offered := settings.PeakRate(&settings.Workloads[0])
		out := result.Strategy{
			Name:       s.Strategies[0].Name,
			Offered:    offered,
			Throughput: result.One(min(offered, limit)),
			Overloaded: offered >= limit,
			Nodes:      []result.Node{{Utilization: min(1, offered/limit)}},
			SLO:        result.SLO{Verdict: result.Pass, Distance: 1},
		}
		values := map[metric.ID]float64{metric.P99: float64(p99.Microseconds())}
		if out.Overloaded {
			values[metric.Overloaded] = 1
		}
		for _, l := range s.SLO {
			value := values[l.Quantity.Metric]
			t := result.Threshold{Condition: l.Condition, Value: result.Number(value), Limit: l.Low}
			t.Verdict = result.Pass
			if l.IsExceededBy(value) {
				t.Verdict, out.SLO.Verdict = result.Fail, result.Fail
			}
			out.SLO.Thresholds = append(out.SLO.Thresholds, t)
		}
		return &result.Result{Strategies: []result.Strategy{out}}, nil
	}
}

// The maximum load from short runs stands only if a plain run is well within the limit on P99, which is 100 ms.
func TestCloseCallRejectsEstimatedMaxLoad(t *testing.T) {
	for p99, wantEstimate := range map[time.Duration]bool{10 * time.Millisecond: true, 90 * time.Millisecond: false} {
		r := reviewerOf(t, Options{Options: lab.Options{Simulate: constantLatency(p99)}}, "slo=p99 < 100ms")
		o := r.today
		if err := r.findMaxLoad(t.Context(), o, 1, nil); err != nil {
			t.Fatal(err)
		}
		isConfirmed := o.capacity.Certainty == result.Confirmed
		if (o.estimatedLoad > 0) != wantEstimate || isConfirmed == wantEstimate {
			t.Errorf("with a P99 of %v: got an estimate of %v and a range of %v (%s), want an estimate: %t",
				p99, o.estimatedLoad, o.capacity.Factor, o.capacity.Certainty, wantEstimate)
		}
	}
}
