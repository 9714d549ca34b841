package ranking

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"hotslot/internal/patch"
	"hotslot/result"
)

// skippedWork returns the workloads that do less useful work than in the baseline, by more than the sampling
// noise.
func (c comparison) skippedWork() (all []result.TradeOff) {
	const minYield = 0.02 // below this, operations are polls that find nothing
	const tolerance, standardErrors, maxNoise = 0.03, 3, 0.25
	flushes := slices.ContainsFunc(c.ref.Accounting.Events, func(e result.EventRecord) bool {
		return e.Trigger.DeletesKeys
	})
	for i := range c.ref.Workloads {
		was := &c.ref.Workloads[i]
		w := cmp.Or(c.s.Workload(was.Name), new(result.Workload))
		if c.hasOtherLoad(was.Name) {
			continue
		}
		if isActive(was) && !isActive(w) {
			all = append(all, result.TradeOff{Kind: result.WorkloadOff, Subject: was.Name})
			continue
		}
		isExplained := w.Throughput == 0 || flushes && !c.changes(patch.Workload(w.Name)) // by errors or by misses
		isExplained = isExplained || slices.Contains(c.s.AsksForLess, w.Name)
		if isExplained || was.Throughput == 0 || was.Work <= minYield*was.Throughput {
			continue
		}
		done := demand(w) / demand(was)
		done *= (1 - was.RateLimited) / (1 - w.RateLimited) // Refusals are a trade-off of their own.
		if isCutShort(c.s, w.Name) {
			done *= (1 - w.Errors.Rate) / (1 - was.Errors.Rate)
		}
		if c.changesWorkload(w.Name, "clump", "arrivals") && !c.changesWorkload(w.Name, "rate") && w.Offered > 0 {
			done *= was.Offered / w.Offered // The number of operations differs by chance.
		}
		samples := min(was.Work, was.Throughput) * c.ref.Series.MeasuredSeconds()
		if noise := min(maxNoise, standardErrors/math.Sqrt(samples)); done < 1-tolerance-noise {
			t := result.TradeOff{Kind: result.LessWork, Value: 1 - done, Subject: w.Name}
			if w.Queue == nil && w.Job == nil && w.Offered > 0 && w.Offered == was.Offered {
				t.Kind = result.LessData
				t.Needs, t.Unit = c.smallerRequest(w, was)
				if !t.IsCondition() && c.s.Cost.MemoryNeeded > max(1, c.ref.Cost.MemoryNeeded) {
					t.Kind = result.MoreMisses
				}
			}
			all = append(all, t)
		}
	}
	return all
}

// throttles returns what the rate limits of the strategy refuse, along with what those of the baseline do.
func (c comparison) throttles() []result.TradeOff {
	all := c.s.Throttles()
	for i, t := range all {
		if was := c.ref.Workload(t.Subject); was != nil {
			all[i].Baseline = was.RateLimited
			if t.AtPeak {
				all[i].Baseline = was.RateLimitedAtPeak
			}
		}
	}
	return all
}

// skippedMigration returns an EventOff trade-off if the baseline moves slots but the strategy's migrations move none.
// The settings do not show that, because it depends on who owns the slots at the time.
func (c comparison) skippedMigration() []result.TradeOff {
	hasWork := func(m result.Migration) bool { return m.SlotsPlanned.Mean > 0 || m.SeedsCompleted < m.Seeds }
	was, is := c.ref.Migrations, c.s.Migrations
	i := slices.IndexFunc(was, hasWork)
	if i < 0 || len(is) == 0 || slices.ContainsFunc(is, hasWork) {
		return nil
	}
	return []result.TradeOff{{Kind: result.EventOff, Subject: was[i].Event}}
}

// hasOtherLoad reports whether the strategy asks another question about the named workload.
func (c comparison) hasOtherLoad(workload string) bool {
	return slices.ContainsFunc(c.s.OtherQuestion, func(t result.TradeOff) bool {
		return (t.Kind == result.OtherLoad || t.Kind == result.WorkloadOff) && cmp.Or(t.Subject, workload) == workload
	})
}

// smallerRequest returns the least data that a request of w asks for, among those that the strategy has made smaller
// than in the baseline. It returns zero values if there are none. A command that is gone is replaced by the largest.
func (c comparison) smallerRequest(w, was *result.Workload) (amount float64, unit string) {
	if !c.changesWorkload(w.Name, "mix", "counts", "pages", "elements", "size", "keys_per_command") {
		return 0, ""
	}
	largest := slices.Max(slices.AppendSeq([]float64{1}, maps.Values(w.WorkByCommand)))
	var amounts []float64
	for command, before := range was.WorkByCommand {
		if now := math.Round(cmp.Or(w.WorkByCommand[command], largest)); now < math.Round(before) {
			amounts = append(amounts, now)
		}
	}
	if amounts == nil {
		return 0, ""
	}
	return slices.Min(amounts), cmp.Or(was.WorkUnit, "key")
}

// changesWorkload reports whether the strategy and the baseline differ in any of the settings of a workload.
func (c comparison) changesWorkload(name string, settings ...patch.Path) bool {
	return slices.ContainsFunc(settings, func(s patch.Path) bool { return c.changes(patch.Workload(name).Join(s)) })
}

// isActive reports whether w has any operations.
func isActive(w *result.Workload) bool {
	return w.Offered+w.Throughput+w.Errors.Rate+w.Work+w.RateLimited > 0
}

// isCutShort reports whether the named job of s is within a limit on its time only without its failed operations.
func isCutShort(s *result.Strategy, job string) bool {
	return s.SLO.Doubts.Has(result.UnrepeatedWork, result.Ref{Kind: result.WorkloadRef, Name: job})
}

// demand returns the useful work per second that w asks for, so that an overloaded baseline does not lower
// the bar. For closed-loop workers and consumers, that is the work that they do.
func demand(w *result.Workload) float64 {
	if w.Job != nil { // The run may end in the middle of a burst.
		return w.Work * w.Job.MeanRate / w.Throughput
	}
	if w.Offered == 0 || w.Queue != nil {
		return w.Work
	}
	return w.Work * w.Offered / w.Throughput
}

// failedWork returns the work of s that is refused or dropped, and the workloads whose failure the overall
// metrics would hide.
func failedWork(s *result.Strategy) (all []result.TradeOff) {
	for _, w := range s.Workloads {
		if w.Refused > 0 {
			all = append(all, result.TradeOff{Kind: result.RefusedWork, Value: w.Refused, Subject: w.Name})
		}
		if w.Errors.MostlyFails() && !s.Errors.MostlyFails() {
			all = append(all, result.TradeOff{Kind: result.FailingWork, Value: w.Errors.Rate, Subject: w.Name})
		}
		if w.Queue != nil && w.Queue.Dropped > 0 {
			all = append(all, result.TradeOff{Kind: result.DroppedJobs, Value: w.Queue.Dropped, Subject: w.Name})
		}
	}
	return all
}

// changes reports whether the strategy and the baseline differ in the setting or table at path.
func (c comparison) changes(path patch.Path) bool {
	return c.s.DiffersFrom(c.ref, func(changed string, _ result.Means) bool {
		return path.Contains(patch.Path(changed))
	})
}
