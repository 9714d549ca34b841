package lab

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// This file builds the plain runs of a cluster in which nothing fails.

// Margin is the multiple of its load at which a confirmed answer must still meet the SLO. An answer that only
// just meets it would miss it in a longer run.
const Margin = 1.05

// confirmingSeeds is the fewest seeds of the run that confirms an answer. A threshold must hold over the whole
// confidence interval, so the more the seeds differ, the more cautious the answer is.
const confirmingSeeds = 3

// Normal returns t as a plain run of the cluster in normal operation.
func (t Trial) Normal() Trial {
	if !t.HasEvents() {
		t = t.WithoutLimits(func(l threshold.Threshold) bool { return TimesFailure(l.Quantity) })
	}
	t = t.as(result.NormalRun)
	t.Limits = slices.Concat(t.Limits, consumerLimits(&t.forecast))
	return t.withPlainDuration()
}

// DuringSnapshots returns t with every node writing one snapshot after another. The pause for the first fork falls
// in the warm-up, because forks are rare in reality.
func (t Trial) DuringSnapshots() Trial {
	const untilForked = 2500 * time.Millisecond // a save rule counts whole seconds
	t = t.as(result.SnapshotRun)
	t.forecast.Warmup += untilForked
	return t.WithoutLimits(hasWindow).WithoutLimits(isAtPeak).AtPeak().With(patch.Set("node.save", "1 1"))
}

// longRun is the most operations of a run that is added in order to reach something rare. It takes up to half a minute.
const longRun = 10e6

// ThroughSchedule returns t as a plain run through all of its steps, ramps and jobs. It reports false if the load has
// no schedule, or if the run would be too large.
func (t Trial) ThroughSchedule() (Trial, bool) {
	if t.HasEvents() || !t.anyWorkload((*scenario.Workload).HasSchedule) {
		return t, false
	}
	t = t.Lasting(max(t.forecast.Duration, t.forecast.FullDuration())).Normal().as(result.ScheduleRun)
	// The run at the peak has a job that comes at any time of day, so this one need not wait for its next round.
	isRare := func(w *scenario.Workload) bool { return w.Every.Mean() > time.Minute }
	if t.anyWorkload(isRare) && !t.anyWorkload((*scenario.Workload).IsDaily) {
		t = t.Excerpt()
	}
	return t, t.forecast.Work() <= longRun
}

// WithoutDailyJobs returns t without the jobs that start at most once a day. Their keys stay.
func (t Trial) WithoutDailyJobs() Trial {
	t.forecast.Workloads = slices.Clone(t.forecast.Workloads)
	for i := range t.forecast.Workloads {
		if w := &t.forecast.Workloads[i]; w.IsDaily() {
			w.From = nil
			t = t.With(patch.Set(patch.Workload(w.Name).Join("from"), w.Every.Mean())).Excerpt()
		}
	}
	return t
}

// ThroughForks returns t as a run that is long enough for every node to reach its save rule. It reports false if there
// is no such rule, if t is that long already, or if the run would be too large.
func (t Trial) ThroughForks() (Trial, bool) {
	interval := t.forecast.Node.SaveInterval()
	if interval <= t.forecast.Duration || t.isTimed() {
		return t, false
	}
	t = t.Lasting(interval).as(result.ForkRun)
	return t, t.forecast.Work()*float64(t.Seeds) <= longRun
}

// WithMargin returns the run that confirms t.
func (t Trial) WithMargin() Trial {
	t = t.as(result.MarginRun)
	t.Seed += uint64(t.Seeds)
	t.Seeds = max(t.Seeds, confirmingSeeds)
	return t.With(t.moreRareCommands()).Scaled(Margin)
}

// WithFirstSeed returns t with only its first seed, if a miss in that seed settles that t does not pass. That is so for
// up to four seeds, because their 95% confidence interval then covers every one of them.
func (t Trial) WithFirstSeed() Trial {
	const covered = 4
	if t.Seeds <= covered {
		t.Seeds = 1
	}
	return t
}

// WithMoreSeeds returns t with as many seeds as a run of moderate size can have, up to ten. It never removes any.
func (t Trial) WithMoreSeeds() Trial {
	const most, moderate = 10, 5e6 // seeds, operations
	affordable := int(moderate / t.Operations() * float64(t.Seeds))
	t.Seeds = max(t.Seeds, min(most, affordable))
	return t
}

// moreRareCommands returns the patch that makes each rare command of t as frequent as an unlucky seed would,
// given that the whole load rises by [Margin]. If such a command is slow, a few more calls decide
// whether it shows in a percentile.
func (t *Trial) moreRareCommands() (p patch.Patch) {
	// The number of calls has a Poisson distribution. This allows for two standard deviations, and the
	// confidence interval of the run adds to that.
	const deviations, most = 2, 3
	written := t.Settings()
	// The SLO should hold in any run that is a few times as long as the scenario's, not only on average.
	period := min(t.forecast.Duration, 5*written.Duration)
	for _, w := range written.Workloads {
		hasTenants := t.anyWorkload(func(other *scenario.Workload) bool { return other.PartOf == w.Name })
		hasRate := t.states(patch.Workload(w.Name).Join("rate"))
		if !hasRate || hasTenants || w.Consumers > 0 {
			continue
		}
		rate := w.Rate
		if t.forecast.HoldPeak { // The new rate then exceeds that of any step.
			rate = written.PeakRate(&w)
		}
		raised := func(share float64) float64 {
			calls := share * rate * t.factor * period.Seconds()
			return float64(share * max(1, min(1+deviations/math.Sqrt(calls), most)/Margin))
		}
		total := 0.0
		for _, command := range w.Mix {
			total += raised(command.Share)
		}
		var mix patch.Patch
		for _, command := range w.Mix {
			mix = mix.Set(patch.Key(command.Command), decimals(raised(command.Share)/total, 12))
		}
		const rounding = 1e-9
		if total = cmp.Or(total, raised(1)); total > 1+rounding {
			own := patch.Set("rate", patch.Rate(decimals(total*rate/written.LoadFactor(), 8)))
			if len(mix) > 1 {
				own = own.Set("mix", mix)
			}
			p = append(p, own.Under(patch.Workload(w.Name))...)
		}
	}
	return p
}

// decimals rounds x to n decimal places, so that the file with the run stays readable.
func decimals(x float64, n int) float64 { return math.Round(x*math.Pow10(n)) / math.Pow10(n) }

// Lengthened returns t with the duration or the warm-up that its outcome c asks for, if a doubt about time or the
// start of the run has decided the verdict. It reports false if neither is so, if a warm-up would not help, or if that
// is not for the lab to choose: the scenario states it, or has something at a fixed time that it would move out of the
// measurement.
func (t Trial) Lengthened(c *result.Check) (Trial, bool) {
	if needed := c.SLO.Needs().DurationS; needed > 0 && !t.isTimed() {
		longer := t.Lasting(max(t.forecast.Duration, fromSeconds(needed)))
		if missed := c.SLO.HiddenMiss(); missed != nil && c.SLO.Find(missed.Quantity) == nil { // It is for one period.
			longer.Limits = append(slices.Clip(t.Limits), threshold.Threshold{Condition: missed.Condition})
		}
		_, err := longer.load() // It may exceed the limit on the length of a run.
		isRare := c.SLO.Gaps().Has(result.RareWrites)
		return longer, err == nil && (!isRare || longer.Operations() <= longRun)
	}
	if c.SLO.Gaps(result.StartRoot) == nil || t.states("warmup") || t.isTimed() || t.varies() {
		return t, false
	}
	u := c.Strategy.Unsettled
	t.forecast.Warmup = u.Warmup()
	return t, u.EndsWithWarmup()
}
