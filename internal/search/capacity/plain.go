package capacity

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// This file builds the plain runs of a cluster in which nothing fails.

// Margin is the multiple of its load at which a confirmed answer must still meet the SLO. An answer that only
// just meets it would miss it in a longer run.
const Margin = 1.05

// confirmingSeeds is the fewest seeds of the run that confirms an answer. A threshold must hold over the whole
// confidence interval, so the more the seeds differ, the more cautious the answer is.
const confirmingSeeds = 3

// normal returns t as a plain run of the cluster in normal operation.
func (t trial) normal() trial {
	if !t.hasEvents() {
		t = t.without(isAboutFailure)
	}
	t.limits = slices.Concat(t.limits, consumerLimits(&t.settings))
	return t.withPlainDuration()
}

// duringSnapshots returns t with every node writing one snapshot after another. The pause for the first fork falls
// in the warm-up, because forks are rare in reality.
func (t trial) duringSnapshots() trial {
	const untilForked = 2500 * time.Millisecond // a save rule counts whole seconds
	t.kind = result.SnapshotRun
	t.settings.Warmup += untilForked
	return t.without(hasWindow).without(isAtPeak).atPeak().with("node.save=1 1")
}

// withMargin returns the run that confirms t.
func (t trial) withMargin() trial {
	t.kind = result.MarginRun
	t.seed += uint64(t.seeds)
	t.seeds = max(t.seeds, confirmingSeeds)
	return t.with(t.moreRareCommands()...).scaled(Margin)
}

// withMoreSeeds returns t with as many seeds as a run of moderate size can have, up to ten. It never removes any.
func (t trial) withMoreSeeds() trial {
	const most, moderate = 10, 5e6 // seeds, operations
	affordable := int(moderate / t.operations() * float64(t.seeds))
	t.seeds = max(t.seeds, min(most, affordable))
	return t
}

// moreRareCommands returns the overrides that make each rare command of t as frequent as an unlucky seed would,
// given that the whole load rises by [Margin]. If such a command is slow, a few more calls decide
// whether it shows in a percentile.
func (t *trial) moreRareCommands() (set []string) {
	// The number of calls has a Poisson distribution. This allows for two standard deviations, and the
	// confidence interval of the run adds to that.
	const deviations, most = 2, 3
	written := &t.written().Settings
	// The SLO should hold in any run that is a few times as long as the scenario's, not only on average.
	period := min(t.settings.Duration, 5*written.Duration)
	for _, w := range written.Workloads {
		hasTenants := t.anyWorkload(func(other *scenario.Workload) bool { return other.PartOf == w.Name })
		hasRate := t.states("workload." + w.Name + ".rate")
		if !hasRate || hasTenants || w.Consumers > 0 {
			continue
		}
		rate := w.Rate
		if t.settings.HoldPeak { // The new rate then exceeds that of any step.
			rate = written.PeakRate(&w)
		}
		raised := func(share float64) float64 {
			calls := share * rate * t.load * period.Seconds()
			return float64(share * max(1, min(1+deviations/math.Sqrt(calls), most)/Margin))
		}
		total := 0.0
		for _, command := range w.Mix {
			total += raised(command.Share)
		}
		var mix []string
		for _, command := range w.Mix {
			mix = append(mix, fmt.Sprintf("%s = %.12f", quote.TOMLKey(command.Command), raised(command.Share)/total))
		}
		const rounding = 1e-9
		if total = cmp.Or(total, raised(1)); total > 1+rounding {
			path := quote.TOMLKey("workload", w.Name)
			set = append(set, fmt.Sprintf("%s.rate=%.8f/s", path, total*rate/written.LoadFactor()))
			if len(mix) > 1 {
				set = append(set, path+".mix={ "+strings.Join(mix, ", ")+" }")
			}
		}
	}
	return set
}
