package reports

import (
	"maps"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/result"
)

// A Goal is a metric that a scenario asks about, with its value under each strategy.
type Goal struct {
	Quantity result.Quantity // zero if no threshold can name the metric
	Name     string          // for use within a sentence, such as "P99 job wait"
	Unit     text.Unit
	IsTime   bool               // the values are microseconds
	AtPeak   bool               // it repeats an objective on the whole run; see [result.Condition.AtPeak]
	Readings map[string]Reading // by strategy; some may be missing
}

// A Reading is the value of a [Goal] under one strategy.
type Reading struct {
	Value   result.Mean
	Text    string  // the formatted value, or words such as "not recovered"
	AtLeast bool    // the run ended first, so Value is only a lower bound
	Rising  bool    // the strategy is overloaded, so Value would be higher in a longer run
	Limit   float64 // the SLO on the metric, or 0 for none

	IsProjected bool          // Value comes from stretches of long work
	Window      result.Window // the part of the run that an objective covers
}

// Goals returns the metrics that answer the scenario's question, most important first. They are
// its [Objectives], the wait of its jobs, and the time until clients recover from its faults.
// The overall throughput, P99 and overload are left out, because every report shows them.
func Goals(r *result.Result) (goals []Goal) {
	named := map[metric.ID]bool{}
	for _, g := range Objectives(r) {
		q := g.Quantity
		named[q.Metric] = true
		if !q.IsOverall() || !slices.Contains([]metric.ID{metric.Throughput, metric.P99, metric.Overloaded}, q.Metric) {
			goals = append(goals, g)
		}
	}
	for _, g := range []Goal{jobWait(r), Recovery(r)} {
		if !named[g.Quantity.Metric] {
			goals = append(goals, g)
		}
	}
	return slices.DeleteFunc(goals, func(g Goal) bool { return g.IsZero() })
}

// Title returns the name of g for the start of a sentence.
func (g *Goal) Title() string { return text.Capitalize(g.Name) }

// IsZero reports whether g has nothing to compare, because every value is zero or unknown.
func (g *Goal) IsZero() bool {
	return !slices.ContainsFunc(slices.Collect(maps.Values(g.Readings)), func(v Reading) bool {
		return v.Value.Mean > 0 && text.Finite(v.Value.Mean)
	})
}

// Objectives returns a goal for each quantity that the scenario's SLO names, starting with those that
// some strategy misses. Default limits are left out, unless the baseline misses nothing else. A quantity that is
// also judged at the peak of the load has its value there, unless the trouble is at another time.
func Objectives(r *result.Result) (goals []Goal) {
	var seen []result.Quantity
	base := &r.Strategies[r.Baseline]
	missesStated := slices.ContainsFunc(
		base.SLO.With(result.Fail),
		func(t result.Threshold) bool { return !t.IsDefault },
	)
	if t := mainMiss(base); base.SLO.Verdict == result.Fail && t != nil && !missesStated && !t.Caps(metric.Overloaded) {
		seen, goals = []result.Quantity{t.Quantity}, []Goal{objective(r, *t)}
	}
	for _, verdict := range []result.Verdict{result.Fail, result.Inconclusive, result.Pass} {
		for _, s := range r.Ordered() {
			all := withoutCalmPeaks(r, s.SLO.With(verdict))
			for _, t := range all {
				if q := statedQuantity(t); !t.IsDefault && !slices.ContainsFunc(seen, q.Equal) {
					seen = append(seen, q)
					goals = append(goals, objective(r, *findObjective(all, q, true)))
				}
			}
		}
	}
	return goals
}

// statedQuantity returns the quantity of t as the scenario states it, without the window of a peak.
func statedQuantity(t result.Threshold) result.Quantity {
	if t.AtPeak {
		t.Quantity.Window = result.Window{}
	}
	return t.Quantity
}

// findObjective returns a threshold whose stated quantity is q, or nil. If there are several, atPeak chooses.
func findObjective(all []result.Threshold, q result.Quantity, atPeak bool) (found *result.Threshold) {
	for i, t := range all {
		if statedQuantity(t).Equal(q) && (found == nil || atPeak && isHigherPeak(t, found)) {
			found = &all[i]
		}
	}
	return found
}

// objective returns the goal for the quantity of the threshold stated.
func objective(r *result.Result, stated result.Threshold) Goal {
	q := stated.Quantity
	g := Goal{
		Quantity: q,
		Name:     objectiveName(&stated),
		Unit:     text.MetricUnit(q.Metric, stated.Unit),
		IsTime:   stated.Unit == "us",
		AtPeak:   stated.AtPeak,
		Readings: map[string]Reading{},
	}
	recovery := Recovery(r)
	for _, s := range r.Ordered() {
		t := findObjective(s.SLO.Thresholds, statedQuantity(stated), stated.AtPeak)
		if t == nil {
			continue
		}
		v := Reading{
			Value:       t.Mean(),
			Text:        strings.TrimSuffix(formatObjective(s, t), topErrorKind(s.Errors)),
			AtLeast:     t.AtLeast,
			IsProjected: t.IsProjected,
			Rising:      objectiveRises(s, t),
			Limit:       strictestLimit(s, t.Quantity),
			Window:      t.Quantity.Window,
		}
		if waited := recovery.Readings[s.Name]; waited.AtLeast && q.Equal(recovery.Quantity) {
			v.Value, v.AtLeast = waited.Value, true
		}
		g.Readings[s.Name] = v
	}
	return g
}

// Measure returns g with the given value for each strategy of r that has run. The readings have no limits.
func (g Goal) Measure(r *result.Result, value func(*result.Strategy) result.Mean) Goal {
	g.Readings = map[string]Reading{}
	for _, s := range r.Ordered() {
		if s.Seeds == 0 {
			continue
		}
		v := Reading{Value: value(s), Text: "no data"}
		if text.Finite(v.Value.Mean) {
			v.Text, v.Rising = g.Unit.Short(v.Value.Mean), isRising(s, g.Quantity)
		}
		if g.Quantity.IsLatency() && isLocalTime(v.Value.Mean) {
			v.Text = localLatency
		}
		if v.Rising {
			v.Text += risingMark
		}
		g.Readings[s.Name] = v
	}
	return g
}

// strictestLimit returns the strictest limit that the scenario states for q in the SLO of s, or 0 if there is none.
func strictestLimit(s *result.Strategy, q result.Quantity) (limit float64) {
	for _, t := range s.SLO.Thresholds {
		isStated := !t.IsDefault && t.Quantity.Equal(q) && text.Finite(float64(t.Limit))
		if isStated && (limit == 0 || t.IsExceededBy(limit)) {
			limit = float64(t.Limit)
		}
	}
	return limit
}

// jobWait returns the P99 wait in the slowest job queue of each strategy that has queues.
func jobWait(r *result.Result) Goal {
	g := Goal{
		Quantity: result.QuantityOf(metric.QueueWaitP99),
		Name:     "P99 job wait",
		Unit:     text.Micros,
		IsTime:   true,
		Readings: map[string]Reading{},
	}
	for _, s := range r.Strategies {
		for _, w := range s.Workloads {
			if q := w.Queue; q != nil && q.WaitP99 >= g.Readings[s.Name].Value.Mean {
				v := Reading{Value: result.One(q.WaitP99), Text: formatWait(q.WaitP99), Rising: s.Client.Queued > 0}
				if v.Rising {
					v.Text += risingMark
				}
				g.Readings[s.Name] = v
			}
		}
	}
	return g
}

// Recovery returns the metric recovery_time for each strategy that has a fault and clients.
func Recovery(r *result.Result) Goal {
	g := Goal{
		Quantity: result.QuantityOf(metric.RecoveryTime),
		Name:     metric.RecoveryTime.Info().Label,
		Unit:     text.Micros,
		IsTime:   true,
		Readings: map[string]Reading{},
	}
	for _, s := range r.Strategies {
		if f := s.Accounting.Fault; f != nil && !s.Idle {
			v := Reading{Value: result.One(f.RecoveryS * 1e6), Text: text.Seconds(f.RecoveryS), AtLeast: !f.Recovered}
			if v.AtLeast {
				v.Text = "not recovered"
			}
			g.Readings[s.Name] = v
		}
	}
	return g
}
