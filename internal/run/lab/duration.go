package lab

import (
	"cmp"
	"slices"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
	"hotslot/sim/cache"
)

// This file computes how long a run must be, and how many operations it has.

func fromSeconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// workRate returns the operations per simulated second at the highest rates of t.
func (t *Trial) workRate() (sum float64) {
	for i := range t.forecast.Workloads {
		sum += t.forecast.WorkRate(&t.forecast.Workloads[i])
	}
	return sum
}

// Operations returns what t takes from the budget of a [Lab], or 0 if t is invalid.
func (t *Trial) Operations() float64 {
	s, err := t.load()
	if err != nil {
		return 0
	}
	return operationsOf(s)
}

// operationsOf returns the work of simulating every strategy of s with every seed; see [scenario.Settings.Work].
func operationsOf(s *scenario.Scenario) (sum float64) {
	for i := range s.Strategies {
		strategy := &s.Strategies[i]
		passes := map[result.Window]bool{{}: true}
		for _, l := range s.SLOOf(strategy.Name) {
			if l.Quantity.Metric.Info().RepeatsRun() {
				passes[l.Quantity.Window] = true
			}
		}
		sum += float64(strategy.Settings.Work() * float64(s.Seeds*len(passes)))
	}
	return sum
}

// varies reports whether the load changes over time.
func (t *Trial) varies() bool {
	return t.anyWorkload(func(w *scenario.Workload) bool {
		return w.HasSchedule() || w.OnOff != nil || !w.Every.IsZero() || w.Recording != nil
	})
}

// hasCache reports whether reads can be served without the nodes.
func (t *Trial) hasCache() bool {
	s := &t.forecast
	return s.AnyCache((*cache.Config).Enabled) || s.Proxy.Cache.Enabled() || s.Origin.Enabled()
}

// lifetimes is how many TTLs or flush intervals a run needs in order to show their average effect.
const lifetimes = 5

// bufferTime returns the time in which the write buffers of t show their average load, or 0 if it has none.
func (t *Trial) bufferTime() (d time.Duration) {
	for _, w := range t.forecast.Workloads {
		if w.BuffersWrites() {
			d = max(d, cmp.Or(lifetimes*w.FlushInterval, t.forecast.Duration))
		}
	}
	return d
}

// expiryTime returns the time in which the caches of t show what happens when hot keys expire, or 0 if none do.
func (t *Trial) expiryTime() (d time.Duration) {
	s := &t.forecast
	d = max(s.Origin.TTL.Mean(), s.Proxy.Cache.TTL.Mean())
	for _, w := range s.Workloads {
		d = max(d, s.CacheOf(&w).TTL.Mean())
	}
	return lifetimes * d
}

// A slowEffect is something that a run shows only if it measures for long enough.
type slowEffect struct {
	duration    time.Duration
	isScheduled bool // it happens at a fixed time, not at random or all along
}

// slowEffects returns the slow effects of t. A rare command, which may be a slow one, needs the given
// number of calls.
func (t *Trial) slowEffects(calls float64) (all []slowEffect) {
	const (
		periods = 10          // of a CPU limit, or of the time that a job takes
		timers  = time.Second // covers an fsync, and the TTL of a typical local cache
	)
	add := func(d time.Duration, isScheduled bool) { all = append(all, slowEffect{d, isScheduled}) }
	s := &t.forecast
	if n := &s.Node; n.CPULimit > 0 {
		add(periods*n.CPUPeriod, false)
	}
	if t.hasCache() || s.Node.AppendOnly && s.Node.AppendFsync == "everysec" {
		add(timers, false)
	}
	for i := range s.Workloads {
		w := &s.Workloads[i]
		for _, step := range w.Steps {
			add(step.At+timers-s.Warmup, true)
		}
		if w.Ramp != nil {
			add(w.Ramp.From+w.Ramp.Over.Mean()+timers-s.Warmup, true)
		}
		if c := w.OnOff; c != nil {
			add(2*(c.On.Mean()+c.Off.Mean()), false)
		}
		add(2*w.FlushInterval, true)
		if every := w.Every.Mean(); every <= time.Minute { // A rarer job needs to run only once.
			add(2*every, true)
		}
		add(periods*max(2*w.ProcessingTime.Mean(), w.ThinkTime.Mean()), false)
		rates := []float64{w.Rate, w.ReadRate}
		for _, command := range w.Mix {
			rates = append(rates, w.Rate*command.Share)
		}
		for _, rate := range rates {
			if rate > 0 {
				add(fromSeconds(min(calls/rate, time.Hour.Seconds())), false)
			}
		}
	}
	return all
}

// neededTime returns the time that a run must measure in order to show all slow effects of t at least roughly.
func (t *Trial) neededTime() (d time.Duration) {
	const calls = 30
	for _, effect := range t.slowEffects(calls) {
		d = max(d, effect.duration)
	}
	return d
}

// timeFor returns the time in which t has the given number of operations, up to an hour.
func (t *Trial) timeFor(operations float64) time.Duration {
	return fromSeconds(min(operations/t.workRate(), time.Hour.Seconds()))
}

// withPlainDuration returns t with a duration that shows its slow effects, as far as those fit in a run of
// moderate size. It never cuts a duration that the scenario states, unless that was the length of a schedule that
// is now held at its peak.
func (t Trial) withPlainDuration() Trial {
	const (
		fewest, enough, moderate = 4000, 400e3, 1e6 // operations
		calls                    = 100              // of a rare command
		shortest, longest        = 500 * time.Millisecond, 30 * time.Second
		longestSchedule          = 2 * time.Minute // covers two runs of a job that starts every minute
		step                     = 100 * time.Millisecond
	)
	if t.isTimed() {
		return t
	}
	s := &t.forecast
	wasSchedule := s.HoldPeak && !t.Settings().HoldPeak
	if wasSchedule {
		s.Duration = min(s.Duration, schema.Default[scenario.Settings]().Duration)
	}
	affordable := max(s.Duration, min(t.timeFor(moderate), longest).Round(step))
	// A steady load has shown its percentiles after enough operations, and the user has not asked for more.
	if (wasSchedule || !t.states("duration")) && !t.varies() {
		s.Duration = min(s.Duration, max(shortest, t.bufferTime(), t.expiryTime(), t.timeFor(enough).Round(step)))
		if !t.states("warmup") {
			s.Warmup = min(s.Warmup, s.Duration/2)
		}
	}
	for _, effect := range slices.Concat(t.slowEffects(calls), []slowEffect{{duration: t.timeFor(fewest)}}) {
		// Part of an effect helps if it is random, but a burst or a step either happens or does not.
		d := effect.duration.Round(step)
		if !effect.isScheduled {
			s.Duration = max(s.Duration, min(d, affordable))
		} else if d <= max(affordable, min(t.timeFor(2*moderate), longestSchedule)) {
			s.Duration = max(s.Duration, d)
		}
	}
	for _, w := range s.Workloads { // A job that is due only after the run starts with it instead.
		if w.Kind.Info().Periodic && w.From != nil && *w.From >= s.Warmup+s.Duration {
			t = t.With(patch.Set(patch.Workload(w.Name).Join("from"), s.Warmup))
		}
	}
	t = t.WithoutLimits(isAtPeak) // A longer run may reach a higher peak.
	t.Limits = append(t.Limits, t.forecast.PeakObjectives(t.Limits)...)
	for _, w := range s.Workloads { // see [Trial.WithoutDailyJobs]
		if t.variant.IsExcerpt && w.From == nil && w.Every.Mean() > max(time.Minute, s.Warmup+s.Duration) {
			t = t.WithoutLimits(func(l threshold.Threshold) bool { return l.Quantity.Window.Job == w.Name })
		}
	}
	return t
}
