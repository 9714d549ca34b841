package advice

import (
	"context"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
)

const (
	ms  = time.Millisecond
	sec = time.Second
)

// A formula stands in for the simulator, so that a test knows the right answer of a search.
type formula func(r run) outcome

// A run is the input of a formula.
type run struct {
	*scenario.Settings
	isFresh bool // it has seeds that the search does not use
}

// hasEvent reports whether an event with the given action is turned on.
func (r run) hasEvent(action fault.Do) bool {
	return slices.ContainsFunc(r.Events, func(e fault.Event) bool { return e.Do == action && !e.When.Never() })
}

// rate returns the offered load of the named workload, or 0 if the run leaves it out.
func (r run) rate(workload string) float64 {
	if i := slices.IndexFunc(r.Workloads, func(w scenario.Workload) bool { return w.Name == workload }); i >= 0 {
		return r.Workloads[i].Rate
	}
	return 0
}

// An outcome is what a formula says about a run.
type outcome struct {
	p99        time.Duration
	laterP99   time.Duration // in the periods that a rerun adds, if it differs
	isStorm    bool          // it exceeds any budget
	errorRate  float64
	finding    result.Rule   // reported if the run misses the SLO; may be empty
	fault      *result.Fault // the recovery from its events
	migrations []result.Migration
}

func (f formula) lab() *lab.Lab { return lab.New(lab.Options{Simulate: f.simulate}) }

// simulate is a [lab.Simulator]. Of the SLO, it judges only the limits on P99 and on the error rate.
func (f formula) simulate(ctx context.Context, s *scenario.Scenario, with experiment.Options,
) (*result.Result, error) {
	settings := &s.Strategies[0].Settings
	o := f(run{settings, s.Seed > freshSeeds})
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if o.isStorm && with.MaxEvents > 0 {
		return nil, cluster.ErrTooLarge
	}
	st := result.Strategy{Name: s.Strategies[0].Name, Seeds: s.Seeds}
	st.Latency.P99 = result.One(float64(o.p99.Microseconds()))
	st.Errors.Rate = o.errorRate
	st.Accounting.Fault = o.fault
	st.Migrations = o.migrations
	st.Cost.Machines = settings.Cluster.Primaries * (1 + settings.Cluster.Replicas.Max())
	st.Nodes = make([]result.Node, st.Cost.Machines)
	for _, w := range settings.Workloads {
		served := w.Rate * (1 - o.errorRate)
		st.Workloads = append(st.Workloads,
			result.Workload{Name: w.Name, Offered: w.Rate, Throughput: served, Work: served})
		st.Offered += w.Rate
		st.Throughput.Mean += served
	}
	settings.RecordChanges(&st, s.Strategies[0].Changes)

	values := map[result.MetricKey]float64{{ID: metric.P99}: st.Latency.P99.Mean, {ID: metric.ErrorsRate}: o.errorRate}
	st.Runs = []result.SeedMetrics{{Values: values}}
	st.SLO = result.SLO{Verdict: result.Pass, Distance: 1}
	var missed []string
	for _, limit := range s.SLO {
		value, ok := values[result.MetricKey{ID: limit.Quantity.Metric}]
		if !ok {
			continue
		}
		if limit.AtPeak && limit.Quantity.Metric == metric.P99 && o.laterP99 > 0 {
			value = float64(o.laterP99.Microseconds())
		}
		t := result.Threshold{Condition: limit.Condition, Limit: limit.Low, Value: result.Number(value)}
		t.Values = []float64{value}
		t.Verdict = result.Pass
		if t.IsExceededBy(value) {
			t.Verdict, st.SLO.Verdict = result.Fail, result.Fail
			st.SLO.Distance *= value / float64(limit.Low)
			missed = append(missed, t.Expr)
		}
		st.SLO.Thresholds = append(st.SLO.Thresholds, t)
	}
	if missed != nil && o.finding != "" {
		st.Diagnostics = []result.Diagnostic{
			{Rule: o.finding, Strains: rule.Strains(o.finding), Severity: result.Degraded, SLOs: missed},
		}
	}
	return &result.Result{
		Seeds: []uint64{s.Seed}, Duration: settings.Duration.Seconds(), Strategies: []result.Strategy{st},
		Scenario: result.Scenario{Evidence: s.Basis.Evidence},
	}, nil
}
