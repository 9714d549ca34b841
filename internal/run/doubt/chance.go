package doubt

import (
	"fmt"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/result"
)

// This file has the detectors for the doubts about chance.

func wideInterval(_ *Evidence, l *Limit) []Finding {
	return findIf(l.Verdict == result.Inconclusive && l.VoidedBy == "" && l.CI95[0] < l.CI95[1], Finding{})
}

// feelsFailover reports whether the value that c limits depends on the timing of a failover.
func feelsFailover(c result.Condition) bool {
	q := c.Quantity
	topics := []metric.Topic{metric.AboutErrors, metric.AboutLatency, metric.AboutDataLoss}
	return q.IsOutage() || q.Metric == metric.RecoveryTime || slices.Contains(topics, q.Topic) && !q.OutsideOutages
}

// failoverSpread is the factor by which the result of a failover can differ between seeds. In 48 configurations of
// dev/swarm, the mean of 11 seeds was 0.8 to 1.36 times the result of another seed in nine cases of ten.
const failoverSpread = 1.5

func oneSeed(e *Evidence, l *Limit) []Finding {
	f, value := e.Outcome.Accounting.Fault, float64(l.Value)
	if e.Outcome.Seeds > 1 || f == nil || f.Failovers == 0 || l.Verdict == result.Inconclusive || l.AtLeast {
		return nil
	}
	isNear := l.IsExceededBy(value*failoverSpread) != l.IsExceededBy(value/failoverSpread)
	return findIf(isNear, Finding{Detail: l.Quantity.Label()})
}

func missedSeeds(_ *Evidence, l *Limit) []Finding {
	if l.IsDefault || l.EachSeed || l.Worst == nil {
		return nil
	}
	verb := "miss"
	if l.FailedSeeds == 1 {
		verb = "misses"
	}
	worst := text.MetricUnit(l.Quantity.Metric, l.Unit).Short(float64(*l.Worst))
	return []Finding{{Detail: fmt.Sprintf("%d of %d seeds %s the limit on %s, with %s at worst",
		l.FailedSeeds, l.N, verb, l.Quantity.Label(), worst)}}
}

func worstSeed(e *Evidence, _ *Limit) []Finding {
	const outlier = 1.5 // as a multiple of the mean
	const notableOutage, notableErrors = 1e6, 0.01
	s := e.Outcome
	outage, seed := highestSeed(s.Runs, metric.OutageLongest)
	if s.Control != nil && outage > max(notableOutage, outlier*s.Control.Longest.Mean) {
		return []Finding{{Detail: fmt.Sprintf("an outage of %s with seed %d", text.Micros.Number(outage), seed)}}
	}
	rate, seed := highestSeed(s.Runs, metric.ErrorsRate)
	return findIf(rate > max(notableErrors, outlier*s.Errors.Rate),
		Finding{Detail: fmt.Sprintf("%s errors with seed %d", text.Percent(rate), seed)})
}

// highestSeed returns the highest value of a metric in any run, and the seed of that run.
func highestSeed(runs []result.SeedMetrics, id metric.ID) (highest float64, seed uint64) {
	for _, run := range runs {
		if v := run.Values[result.MetricKey{ID: id}]; v > highest {
			highest, seed = v, run.Seed
		}
	}
	return highest, seed
}
