package lab

import (
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/fault"
)

// A Trial is a variant of a scenario, with a kind of run, its seeds and the limits that it must meet. Methods with a
// value receiver return a changed copy. The loader validates their changes when a [Lab] runs the trial.
type Trial struct {
	Name       string // of the strategy in its result; if empty, it is named after its kind
	Seed       uint64 // of the first run
	Seeds      int
	Limits     []threshold.Threshold // take the place of the SLO
	MaxEvents  uint64                // of each run; see [experiment.Options]
	MaxBacklog int                   // likewise
	// Settling is [experiment.KeepDoubts] in the result of [NewTrial], because a search settles only its answer.
	Settling experiment.Settling

	base    *scenario.Scenario
	variant scenario.Variant   // without the load and the duration
	written *scenario.Scenario // the variant that NewTrial was given; nil for AsWritten
	// forecast holds the written settings with the load and the duration of the run. It serves to choose those, and is
	// never simulated.
	forecast scenario.Settings
	factor   float64 // of the written load
	kind     result.CheckKind
	lost     string // the nodes that fail, if any
	pilot    string // identifies variant.SlotLoads
}

// AsWritten returns the trial that runs every strategy of s with its own thresholds. Only its settling and its seeds
// can be changed; the seeds are those of s while Seeds is 0.
func AsWritten(s *scenario.Scenario) Trial { return Trial{base: s} }

// NewTrial returns a plain run of one strategy of s, with the scenario's seeds, duration and SLO. A variant that names
// no strategy starts from the baseline. The error is [scenario.Errors] if the variant is invalid.
func NewTrial(s *scenario.Scenario, v scenario.Variant) (Trial, error) {
	if v.Base == "" && v.Name == "" {
		v.Base = s.Strategies[s.Baseline()].Name
	}
	written, err := s.Apply(v)
	if err != nil {
		return Trial{}, err
	}
	written.FixSeedCount()
	return Trial{
		Name:     written.Strategies[0].Name,
		Seed:     written.Seed,
		Seeds:    written.Seeds,
		Limits:   written.SLO,
		Settling: experiment.KeepDoubts,
		base:     s,
		variant:  v,
		written:  written,
		forecast: written.Strategies[0].Settings,
		factor:   1,
		kind:     result.NormalRun,
	}, nil
}

// Written returns the scenario that [NewTrial] has loaded. It has one strategy, and none of the later changes to t.
func (t *Trial) Written() *scenario.Scenario { return t.written }

// Settings returns the settings of [Trial.Written], which must not be modified.
func (t *Trial) Settings() *scenario.Settings { return &t.written.Strategies[0].Settings }

// Kind returns the kind of run that t is.
func (t *Trial) Kind() result.CheckKind { return t.kind }

// states reports whether the scenario sets the setting at path.
func (t *Trial) states(path patch.Path) bool {
	_, ok := t.written.Written(t.written.Strategies[0].Name, path)
	return ok
}

// as returns t as a run of the given kind, after which it is then named.
func (t Trial) as(kind result.CheckKind) Trial {
	t.kind, t.Name = kind, ""
	return t
}

// With returns t with further changes. They do not affect its limits, or the duration that other methods choose.
func (t Trial) With(p patch.Patch) Trial {
	t.variant.Patch = slices.Concat(t.variant.Patch, p)
	return t
}

// Of returns the same kind of run, with the same limits and duration, for another strategy of the scenario.
func (t Trial) Of(strategy string) Trial {
	t.variant.Base = strategy
	return t
}

// WithoutWorkload returns t without the named workload and its keys; see [scenario.Abridgment].
func (t Trial) WithoutWorkload(name string) Trial {
	t.variant.WithoutWorkloads = append(slices.Clip(t.variant.WithoutWorkloads), name)
	return t
}

// WithoutLimits returns t without the limits that match.
func (t Trial) WithoutLimits(matches func(threshold.Threshold) bool) Trial {
	t.Limits = slices.DeleteFunc(slices.Clone(t.Limits), matches)
	return t
}

// Scaled returns t with its load multiplied by factor.
func (t Trial) Scaled(factor float64) Trial {
	t.forecast = t.forecast.ScaleLoad(factor)
	t.factor *= factor
	return t
}

// Lasting returns t with another duration of its measurement.
func (t Trial) Lasting(d time.Duration) Trial {
	t.forecast.Duration = d
	return t
}

// AtPeak returns t with every step and ramp replaced by its highest rate.
func (t Trial) AtPeak() Trial {
	if !t.anyWorkload((*scenario.Workload).HasSchedule) {
		return t
	}
	t.forecast = t.forecast.AtPeak()
	t.forecast.HoldPeak = true
	return t.With(patch.Set("hold_peak", true)).WithoutLimits(isAtPeak)
}

func (t *Trial) anyWorkload(f func(*scenario.Workload) bool) bool {
	return slices.ContainsFunc(t.forecast.Workloads, func(w scenario.Workload) bool { return f(&w) })
}

// HasEvents reports whether the written strategy has an event that is not turned off.
func (t *Trial) HasEvents() bool {
	return slices.ContainsFunc(t.forecast.Events, func(e fault.Event) bool { return !e.When.Never() })
}

// Excerpt returns t as a run that is judged without the steps, events and jobs that it does not reach.
func (t Trial) Excerpt() Trial {
	t.variant.IsExcerpt = true
	return t
}

// TestingDoubts returns t as a run that tests its doubts about time and chance, given its outcome without that. It
// reports false if t has not passed or has no such doubts. An excerpt, such as a failure test, never tests them.
func (t Trial) TestingDoubts(outcome *result.SLO) (Trial, bool) {
	t.Settling = experiment.TestDoubts
	return t, outcome.IsMet() && outcome.Testable(result.TimeRoot, result.ChanceRoot) != nil && !t.IsExcerpt()
}

// IsExcerpt reports whether t is judged like [Trial.Excerpt]. Short runs and runs through a failure always are.
func (t *Trial) IsExcerpt() bool {
	return t.variant.IsExcerpt || t.kind == result.ShortRun || t.lost != ""
}

// isTimed reports whether t has events or limits at fixed times, so that its duration must not change.
func (t *Trial) isTimed() bool {
	return t.HasEvents() || slices.ContainsFunc(t.Limits, hasWindow)
}

// name returns a strategy name for t, such as "zone-1-lost".
func (t *Trial) name() string {
	if t.Name != "" {
		return t.Name
	}
	words := string(t.kind)
	if t.lost != "" {
		words = t.lost + " lost"
	}
	return result.StrategyName(words)
}

// changes returns the whole patch of t, including its load and its duration.
func (t *Trial) changes() patch.Patch {
	s, written := &t.forecast, t.Settings()
	var run patch.Patch
	if t.factor != 1 {
		const digits = 10 // hides the rounding errors of a product such as 2.5 × 1.05
		run = run.Set("load", patch.Number(text.Round(t.factor*s.Load, digits)))
	}
	// The default duration depends on the load and the events, so a run that the lab has designed must state it.
	isDesigned := t.Name == ""
	isExtended := !t.states("duration") && s.Duration > schema.Default[scenario.Settings]().Duration
	if s.Warmup != written.Warmup || s.Duration != written.Duration || isDesigned && isExtended {
		run = run.Set("warmup", s.Warmup).Set("duration", s.Duration)
	}
	return slices.Concat(t.variant.Patch, run)
}

// load returns the scenario that a lab simulates for t.
func (t *Trial) load() (*scenario.Scenario, error) {
	if t.written == nil {
		s := *t.base
		if t.Seeds > 0 {
			s.Seed, s.Seeds, s.AutoSeeds = t.Seed, t.Seeds, false
		}
		return &s, nil
	}
	v := t.variant
	v.Name, v.Patch, v.WithoutSLO = t.name(), t.changes(), true
	v.IsExcerpt = t.IsExcerpt()
	v.PrefersAllKeys = scenario.NeedsAllKeys(t.Limits)
	s, err := t.base.Apply(v)
	if err != nil {
		return nil, err
	}
	s.Seed, s.Seeds, s.AutoSeeds = t.Seed, t.Seeds, false
	s.SLO = slices.Clone(t.Limits)
	for i := range s.SLO {
		s.SLO[i].Strategy = v.Name
	}
	return s, nil
}

// A trialKey is equal for trials that give the same result.
type trialKey struct {
	base *scenario.Scenario
	hash string
}

func (t *Trial) key() trialKey {
	if t.written == nil {
		return trialKey{t.base, experiment.Hash(t.Seed, t.Seeds, t.Settling)}
	}
	var limits []any
	for _, l := range t.Limits {
		limits = append(limits, l.Expr, l.Low, l.IsDefault)
	}
	v := &t.variant
	return trialKey{t.base, experiment.Hash(t.name(), t.kind, t.Seed, t.Seeds, t.MaxEvents, t.MaxBacklog, t.Settling,
		limits, v.Base, v.Shared.Strings(), t.changes().Strings(), v.Alignment, v.Abridgment, t.pilot)}
}

// hasOtherSeeds reports whether t lacks some of the seeds of its scenario.
func (t *Trial) hasOtherSeeds() bool { return t.Seed != t.written.Seed || t.Seeds < t.written.Seeds }

// PlainRun returns t as a strategy of an ordinary scenario; see [scenario.Scenario.Export].
func (t *Trial) PlainRun() result.PlainRun {
	run := result.PlainRun{Name: t.name(), Base: t.variant.Base, Set: t.changes()}
	run.AddsFailure = t.lost != ""
	run.HasTimeline = t.HasEvents() || slices.ContainsFunc(t.Limits, isAtPeak)
	if t.hasOtherSeeds() {
		run.Seed, run.Seeds = t.Seed, t.Seeds
	}
	for _, l := range t.Limits {
		if l.IsDefault && t.Seeds > 1 {
			l.Expr += " in every seed"
		}
		run.Thresholds = append(run.Thresholds, l.Expr)
	}
	return run
}

// EventOff returns the patch that turns off the named event.
func EventOff(name string) patch.Patch { return patch.Set(patch.Event(name).Join("at"), "never") }

// EventsOff returns the patch that turns off the events of s, or nil if none is on.
func EventsOff(s *scenario.Settings) (p patch.Patch) {
	for _, e := range s.Events {
		if !e.When.Never() {
			p = append(p, EventOff(e.Name)...)
		}
	}
	return p
}

// Check returns the outcome of t, given its result.
func (t *Trial) Check(s *result.Strategy) *result.Check {
	c := &result.Check{
		Kind:       t.kind,
		Run:        t.PlainRun(),
		Load:       t.factor,
		SLO:        s.SLO,
		Offered:    s.Offered,
		Throughput: s.Throughput.Mean,
		P99:        result.Number(s.Latency.P99.Mean),
		ErrorRate:  s.Errors.Rate,
		CPU:        s.BusiestCPU().Utilization,
		Memory:     s.Cost.MemoryNeeded,
		Machines:   s.Cost.Machines,
		Monthly:    s.Cost.Monthly,
		Strategy:   s,
	}
	if !s.HasLatency() || s.Overloaded {
		c.P99 = result.Number(math.NaN())
	}
	for _, n := range s.Nodes {
		c.CPU = max(c.CPU, n.Quota)
		c.Network = max(c.Network, n.NIC, n.BaselineLoad)
	}
	if needed := t.neededTime(); t.kind == result.NormalRun && needed > t.forecast.Duration {
		c.NeededSeconds = needed.Seconds()
	}
	if t.lost != "" {
		c.Failure = describeFailure(t.lost, s)
	}
	c.Run.Expect = t.expectation(&s.SLO)
	if !s.SLO.IsMet() {
		var missed []string
		for _, l := range s.SLO.With(s.SLO.Verdict) {
			missed = append(missed, l.Expr)
		}
		c.Run.Thresholds, c.Run.Misses = nil, strings.Join(missed, ", ")
	}
	return c
}

// expectation returns what follows for the SLO of the scenario from the verdict on the limits of t.
func (t *Trial) expectation(judged *result.SLO) result.Expectation {
	if t.IsExcerpt() || t.hasOtherSeeds() { // Its limits cover other times or seeds.
		return result.ExpectAny
	}
	expect := result.ExpectPass
	for _, l := range t.written.SLO {
		i := slices.IndexFunc(judged.Thresholds, func(u result.Threshold) bool { return u.Expr == l.Expr })
		switch {
		case l.AtPeak && t.forecast.HoldPeak:
		case i >= 0 && judged.Thresholds[i].Verdict == result.Fail:
			return result.ExpectMiss
		case i < 0 || judged.Thresholds[i].Verdict != result.Pass || judged.Gaps() != nil:
			expect = result.ExpectAny
		}
	}
	return expect
}

// RoundLoad rounds a load factor to three significant digits, so that a report can show it exactly.
func RoundLoad(x float64) float64 { return text.Round(x, 3) }
