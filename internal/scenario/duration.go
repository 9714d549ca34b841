package scenario

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
)

// This file chooses the duration of a scenario that does not state one.

// maxDefaultWork is the size up to which such a run grows; see [Settings.Work]. It takes about a CPU-minute.
const maxDefaultWork = 20e6

// FullDuration returns a duration that covers every step and event of s, one round of each job, all flushes, and
// a usual recovery from each. It is in whole seconds. How long jobs, migrations and recoveries really take shows only
// in a run.
func (s *Settings) FullDuration() time.Duration {
	var end time.Duration
	for i := range s.Workloads {
		w := &s.Workloads[i]
		for _, step := range w.Steps {
			end = max(end, observed(step.At))
		}
		end = max(end, s.FlushedBy(w))
		if w.Ramp != nil {
			end = max(end, w.Ramp.From+w.Ramp.Over.Mean())
		}
		if w.Kind.Info().Periodic {
			round := observed(s.firstMeasuredRound(w) + s.jobTime(w))
			if w.Workers > 0 && !s.CanLast(round) { // It is judged from stretches.
				round = observed(s.firstMeasuredRound(w))
			}
			end = max(end, round)
		}
	}
	timeout, _ := s.FailureTimeout()
	for _, e := range s.Events {
		first, delay := rootTrigger(s.Events, &e)
		if first.When.Never() || first.When.After != "" || first.When.Alert != nil {
			continue
		}
		lasts := max(e.For, e.Duration)
		if e.Do.Has(fault.Fault) && e.Do.Has(fault.CausesOutage) {
			lasts += 2 * min(timeout, cmp.Or(lasts, timeout))
		}
		start := max(first.When.At, first.When.Until).Add(time.Duration(delay))
		end = max(end, observed(time.Duration(start.Add(lasts))))
	}
	return s.DurationUntil(end.Seconds())
}

// observed returns a time by which the effect of a change at the given time has shown.
func observed(at time.Duration) time.Duration {
	return time.Duration(sim.Time(at).Add(max(3*time.Second, at/10)))
}

// jobTime estimates how long one burst of w takes.
func (s *Settings) jobTime(w *Workload) time.Duration {
	const slowdown = 3 // compared with small GETs on idle nodes
	seconds := w.Pace().Mean().Seconds()
	if w.Workers > 0 {
		seconds = max(seconds, float64(slowdown*w.OpsPerBurst())/s.fullSpeedRate(w))
	}
	if w.QueueRate > 0 {
		seconds = max(seconds, float64(w.OpsPerBurst())/w.QueueRate)
	}
	return time.Duration(min(seconds, w.Every.Mean().Seconds(), maxRunTime.Seconds()) * float64(time.Second))
}

// DurationUntil returns the duration, in whole seconds, with which a run of s lasts until a time that is given in
// seconds since its start.
func (s *Settings) DurationUntil(seconds float64) time.Duration {
	return time.Duration(max(0, math.Ceil(min(seconds, 2*maxRunTime.Seconds())-s.Warmup.Seconds()))) * time.Second
}

// extendDurations gives all strategies that state no duration the same one. It covers what they describe and is at
// least the given length, if the limit on their size allows that.
func (l *loader) extendDurations(atLeast time.Duration) {
	var open []*Settings
	var full time.Duration
	for i := range l.scenario.Strategies {
		if st := &l.scenario.Strategies[i]; !l.scenario.StatesDuration(st.Name) && !l.isSkipped(st.Name) {
			open = append(open, &st.Settings)
			full = max(full, st.Settings.FullDuration())
		}
	}
	for _, d := range []time.Duration{full, atLeast} {
		isTooLarge := func(s *Settings) bool { return !s.CanLast(d) }
		if d <= schema.Default[Settings]().Duration || slices.ContainsFunc(open, isTooLarge) {
			continue
		}
		for _, s := range open {
			s.Duration = max(s.Duration, d)
		}
	}
}

// CanLast reports whether a run of s with duration d is small enough to be chosen without asking.
func (s Settings) CanLast(d time.Duration) bool {
	s.Duration = d
	return s.CanRun() && s.Work() <= maxDefaultWork
}

// CanRun reports whether a run of s is within the limits on simulated time and memory.
func (s *Settings) CanRun() bool {
	memory := s.estimateMemory()
	return s.runTime() <= maxRunTime && memory.sum() <= maxRunBytes
}

// Lasting returns s with at least the duration d for every strategy, even if it states another. The caller must
// check [Settings.CanRun] before it simulates one.
func (s *Scenario) Lasting(d time.Duration) *Scenario {
	longer := *s
	longer.Strategies = slices.Clone(s.Strategies)
	for i := range longer.Strategies {
		settings := &longer.Strategies[i].Settings
		settings.Duration = max(settings.Duration, d)
	}
	return &longer
}

// States reports whether the file or the command line gives the setting at path to any strategy.
func (s *Scenario) States(path string) bool {
	has := func(st Strategy) bool { return s.trees[st.Name].has(path) }
	return s.trees[""].has(path) || slices.ContainsFunc(s.Strategies, has)
}

// StatesDuration reports whether the file or the command line gives the named strategy a duration.
func (s *Scenario) StatesDuration(strategy string) bool { return s.trees[strategy].has("duration") }

// IsSteadyApartFrom reports whether nothing but the given event or job happens at a certain time, so that a shorter
// run differs only in its number of operations.
func (s *Settings) IsSteadyApartFrom(work result.Ref) bool {
	happens := func(e fault.Event) bool {
		return !e.When.Never() && e.Do != fault.DoAddNode && work != result.Ref{Kind: result.EventRef, Name: e.Name}
	}
	varies := func(w Workload) bool {
		isTimed := len(w.Steps) > 0 || w.Ramp != nil || !w.Every.IsZero() || w.Recording != nil
		return isTimed && work != result.Ref{Kind: result.WorkloadRef, Name: w.Name}
	}
	return !slices.ContainsFunc(s.Events, happens) && !slices.ContainsFunc(s.Workloads, varies)
}

// SettledLike returns s with the duration and the seeds that settling has chosen for r, as far as s states none.
// Variants of the returned scenario have them too.
func (s *Scenario) SettledLike(r *result.Result) *Scenario {
	s, _ = s.Extended(time.Duration(r.Duration * float64(time.Second)))
	if s.States("seeds") {
		return s
	}
	settled := *s
	settled.Seeds, settled.input.minSeeds = r.SeedsRequested, r.SeedsRequested
	return &settled
}

// Extended returns s with at least the duration d for the strategies that state none. It reports false if that
// changes no strategy, as when the runs would be too large.
func (s *Scenario) Extended(d time.Duration) (*Scenario, bool) {
	in := s.input
	in.minDuration = d
	longer, err := in.load(s.binding)
	if err != nil {
		return s, false
	}
	// Callers may have changed the seeds and the thresholds of s, so take only the durations.
	extended, isLonger := *s, false
	extended.input, extended.Strategies = in, slices.Clone(s.Strategies)
	for i := range extended.Strategies {
		st := &extended.Strategies[i]
		for _, other := range longer.Strategies {
			if other.Name == st.Name && other.Settings.Duration > st.Settings.Duration {
				st.Settings.Duration, isLonger = other.Settings.Duration, true
			}
		}
	}
	return &extended, isLonger
}
