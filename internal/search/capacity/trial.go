package capacity

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/quote"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
)

// A trial is one run with the limits that it must meet. Methods with a value receiver return a changed copy.
type trial struct {
	scenario *scenario.Scenario // has only the strategy of the query, with its overrides but not its load
	settings scenario.Settings  // of that strategy, with the load and the duration of the run
	set      []string           // overrides other than the load and the duration
	load     float64            // multiple of the scenario's load
	limits   []threshold.Threshold
	seed     uint64 // first seed of the run
	seeds    int
	kind     result.CheckKind
	lost     string // the nodes that fail, if any
}

// newTrial loads the strategy that q describes.
func newTrial(s *scenario.Scenario, q Query) (trial, error) {
	name := cmp.Or(q.Strategy, s.Strategies[s.Baseline()].Name)
	own, err := s.With(name, q.Set...)
	if err != nil {
		return trial{}, err
	}
	own.FixSeedCount()
	t := trial{
		scenario: own,
		settings: own.Strategies[0].Settings,
		set:      q.Set,
		load:     1,
		limits:   own.SLOOf(name),
		seed:     own.Seed,
		seeds:    own.Seeds,
		kind:     result.NormalRun,
	}
	t = t.without(func(l threshold.Threshold) bool {
		return q.variesLoad && needsLoad(l) || !t.hasEvents() && refersToEvent(l)
	})
	if q.AtPeak && !t.hasEvents() {
		t = t.atPeak()
	}
	return t.scaled(cmp.Or(q.Load, 1)), nil
}

// written returns the strategy of t with the load and the duration that the scenario gives it.
func (t *trial) written() *scenario.Strategy { return &t.scenario.Strategies[0] }

// states reports whether the scenario sets the setting at path.
func (t *trial) states(path string) bool {
	_, ok := t.scenario.Written(t.written().Name, path)
	return ok
}

// with returns t with further overrides. It does not apply them to t.settings.
func (t trial) with(set ...string) trial {
	t.set = slices.Concat(t.set, set)
	return t
}

// without returns t without the limits that match.
func (t trial) without(matches func(threshold.Threshold) bool) trial {
	t.limits = slices.DeleteFunc(slices.Clone(t.limits), matches)
	return t
}

// scaled returns t with its load multiplied by factor.
func (t trial) scaled(factor float64) trial {
	t.settings = t.settings.ScaleLoad(factor)
	t.load *= factor
	return t
}

// atPeak returns t with every step and ramp replaced by its highest rate.
func (t trial) atPeak() trial {
	if !t.anyWorkload((*scenario.Workload).HasSchedule) {
		return t
	}
	t.settings = t.settings.AtPeak()
	t.settings.HoldPeak = true
	return t.with("hold_peak=true").without(isAtPeak)
}

func (t *trial) anyWorkload(f func(*scenario.Workload) bool) bool {
	return slices.ContainsFunc(t.settings.Workloads, func(w scenario.Workload) bool { return f(&w) })
}

func (t *trial) hasEvents() bool {
	return slices.ContainsFunc(t.settings.Events, func(e fault.Event) bool { return !e.When.Never() })
}

// isTimed reports whether t has events or limits at fixed times, so that its duration must not change.
func (t *trial) isTimed() bool {
	return t.hasEvents() || slices.ContainsFunc(t.limits, hasWindow)
}

// name returns a strategy name for t, such as "zone-1-lost".
func (t *trial) name() string {
	words := string(t.kind)
	if t.lost != "" {
		words = t.lost + " lost"
	}
	return result.StrategyName(words)
}

// plainRun returns t as a strategy of an ordinary scenario.
func (t *trial) plainRun() result.PlainRun {
	s, written := &t.settings, &t.written().Settings
	run := result.PlainRun{Name: t.name(), Base: t.written().Name, Set: slices.Clone(t.set)}
	if t.seed != t.scenario.Seed {
		run.Seed, run.Seeds = t.seed, t.seeds
	}
	if t.load != 1 {
		run.Set = append(run.Set, fmt.Sprintf("load=%.10g", t.load*s.Load))
	}
	if s.Warmup != written.Warmup || s.Duration != written.Duration {
		run.Set = append(run.Set, "warmup="+s.Warmup.String(), "duration="+s.Duration.String())
	}
	for _, e := range s.Events { // A flag may have shortened the run, but a file must not have events after its end.
		isFixed := e.When.After == "" && e.When.Alert == nil && !e.When.Never()
		if isFixed && e.When.At >= sim.Time(s.Warmup+s.Duration) {
			run.Set = append(run.Set, turnOff(e))
		}
	}
	for _, l := range t.limits {
		if l.IsDefault && t.seeds > 1 {
			l.Expr += " in every seed"
		}
		run.Thresholds = append(run.Thresholds, l.Expr)
	}
	return run
}

func turnOff(e fault.Event) string { return quote.TOMLKey("event", e.Name, "at") + "=never" }

// EventsOff returns the overrides that turn off the events of s.
func EventsOff(s *scenario.Settings) (set []string) {
	for _, e := range s.Events {
		if !e.When.Never() {
			set = append(set, turnOff(e))
		}
	}
	return set
}

// key identifies t among the trials of one scenario.
func (t *trial) key() string { return experiment.Hash(t.kind, t.plainRun()) }

// summarize returns the outcome of t, given its result.
func (t *trial) summarize(s *result.Strategy) *result.Check {
	c := &result.Check{
		Kind:       t.kind,
		Run:        t.plainRun(),
		Load:       t.load,
		SLO:        s.SLO,
		Offered:    s.Offered,
		Throughput: s.Throughput.Mean,
		P99:        result.Number(s.Latency.P99.Mean),
		ErrorRate:  s.Errors.Rate,
		Memory:     s.Cost.MemoryNeeded,
		Machines:   s.Cost.Machines,
		Monthly:    s.Cost.Monthly,
		Strategy:   s,
	}
	if !s.HasLatency() || s.Overloaded {
		c.P99 = result.Number(math.NaN())
	}
	for _, n := range s.Nodes {
		c.CPU = max(c.CPU, n.Utilization, n.Quota)
		c.Network = max(c.Network, n.NIC, n.BaselineLoad)
	}
	if needed := t.neededTime(); t.kind == result.NormalRun && needed > t.settings.Duration {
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
func (t *trial) expectation(judged *result.SLO) result.Expectation {
	if t.lost != "" || t.seed != t.scenario.Seed { // Its limits cover other times or seeds.
		return result.ExpectAny
	}
	expect := result.ExpectPass
	for _, l := range t.scenario.SLO {
		i := slices.IndexFunc(judged.Thresholds, func(u result.Threshold) bool { return u.Expr == l.Expr })
		switch {
		case l.AtPeak && t.settings.HoldPeak:
		case i >= 0 && judged.Thresholds[i].Verdict == result.Fail:
			return result.ExpectMiss
		case i < 0 || judged.Thresholds[i].Verdict != result.Pass || len(judged.Unfinished) > 0:
			expect = result.ExpectAny
		}
	}
	return expect
}
