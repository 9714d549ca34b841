package result

import (
	"slices"
	"time"
)

// An SLO holds the thresholds by which a strategy is judged, and their results. Nothing else decides
// whether a strategy is acceptable.
type SLO struct {
	// Verdict is Fail if any threshold fails. Otherwise it is Inconclusive if any threshold is, or if a doubt
	// voids it. It is empty for a strategy that was not run.
	Verdict    Verdict     `json:"verdict,omitzero"`
	Thresholds []Threshold `json:"thresholds"`       // the scenario's own, followed by the defaults
	Doubts     Doubts      `json:"doubts,omitempty"` // everything that qualifies the verdict
	LegacySLO
	// Distance is the product of the factors by which the mean values exceed their limits, or 1 if none does.
	Distance float64 `json:"distance"`
}

// IsMet reports whether the strategy meets the SLO.
func (o *SLO) IsMet() bool { return o.Verdict == Pass }

// With returns the thresholds that have the given verdict.
func (o *SLO) With(v Verdict) []Threshold {
	return slices.DeleteFunc(slices.Clone(o.Thresholds), func(t Threshold) bool { return t.Verdict != v })
}

// Without returns o as if the matching thresholds had not been stated, apart from its Distance.
func (o *SLO) Without(matches func(Threshold) bool) SLO {
	rest := *o
	rest.Thresholds = slices.DeleteFunc(slices.Clone(o.Thresholds), matches)
	rest.Decide()
	return rest
}

// Find returns the first threshold on q, or nil.
func (o *SLO) Find(q Quantity) *Threshold {
	if i := slices.IndexFunc(o.Thresholds, func(t Threshold) bool { return t.Quantity.Equal(q) }); i >= 0 {
		return &o.Thresholds[i]
	}
	return nil
}

// An Indicator is the measurement that goes with the leading finding, such as the longest stall for a slow
// command. Its value under each strategy is in [Strategy.Indicator].
type Indicator struct {
	Strategy       string    `json:"strategy"` // the strategy whose finding leads the report
	Metric         MetricKey `json:"metric"`   // may be a metric that only indicators use, such as "longest-stall"
	Name           string    `json:"name"`     // a noun phrase without an article, such as "longest stall"
	Unit           string    `json:"unit"`     // as in [Threshold.Unit]
	HigherIsBetter bool      `json:"higher_is_better,omitzero"`
}

// Ordered returns the strategies in the order of [Result.Order].
func (r *Result) Ordered() []*Strategy {
	var all []*Strategy
	for i := range r.Strategies {
		all = append(all, &r.Strategies[i])
	}
	slices.SortStableFunc(all, func(a, b *Strategy) int {
		return slices.Index(r.Order, a.Name) - slices.Index(r.Order, b.Name)
	})
	return all
}

// Lead returns the first strategy after the baseline if it improves on the baseline, and nil otherwise.
// It is the only strategy that headlines and chart titles single out.
func (r *Result) Lead() *Strategy {
	if all := r.Ordered(); len(all) > 1 && all[1].Improves {
		return all[1]
	}
	return nil
}

// A Term is one of the criteria by which strategies are ordered.
type Term string

// Values of Term, from the most important to the least.
const (
	ByImprovement Term = "improvement" // see [Strategy.Improves]
	ByWork        Term = "work"        // it does all the work, and is no last resort
	ByDuration    Term = "duration"    // its run is long enough for a verdict
	ByVerdict     Term = "verdict"     // it meets the SLO
	ByCertainty   Term = "certainty"   // takes the place of ByVerdict if the runner-up is inconclusive
	ByMiss        Term = "miss"        // how far it misses the stated objectives, and then the default ones
	ByCapacity    Term = "capacity"    // takes the place of the verdict and the miss in a [Capacity]
	ByRefusals    Term = "refusals"    // it throttles no workload; after ByHeadroom, it refuses less
	ByDoubt       Term = "doubt"       // see [SLO.IsInDoubt]
	ByHeadroom    Term = "headroom"    // see [Strategy.LacksHeadroom]
	ByDataRisk    Term = "data-risk"   // it does not put data at risk
	ByLongFault   Term = "long-fault"  // it also helps if the fault lasts longer
	ByCost        Term = "cost"
	ByMachines    Term = "machines"  // takes the place of ByCost if larger machines beat more of them
	ByCondition   Term = "condition" // see [Strategy.HasCatch]
	ByMargin      Term = "margin"    // to the nearest limit, then to the next, and then the P99
	ByName        Term = "name"      // nothing else tells them apart, so it is a tie
)

// A Decision says why the first strategy in an order precedes the second.
type Decision struct {
	RunnerUp string `json:"runner_up"`
	Term     Term   `json:"term"` // the first in which they differ
}

// NeededDuration returns the longest [SLO.Needs] of any strategy, or 0 if no verdict waits for a longer run.
func (r *Result) NeededDuration() (d time.Duration) {
	for i := range r.Strategies {
		d = max(d, time.Duration(r.Strategies[i].SLO.Needs().DurationS*float64(time.Second)))
	}
	return d
}
