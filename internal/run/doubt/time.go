package doubt

import (
	"cmp"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/run/collect"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/wire"
)

// This file has the detectors for the doubts about time.

// end returns the length of a run in seconds, including its warm-up.
func (e *Evidence) end() float64 { return (e.Settings.Warmup + e.Settings.Duration).Seconds() }

// usualPeriod is the default duration of a run, in seconds.
const usualPeriod = 10

// observed returns how long a run must be to show harm that begins at the given time. Both are in seconds.
func observed(begins float64) float64 { return begins + usualPeriod }

// needsToKeepUp reports whether c rules out an overload.
func needsToKeepUp(c result.Condition) bool { return c.Caps(metric.Overloaded) && c.IsExceededBy(1) }

// feelsOverload reports whether even a brief overload can show in c.
func feelsOverload(c result.Condition) bool {
	return needsToKeepUp(c) || c.Quantity.IsLatency() || c.Quantity.Topic == metric.AboutErrors
}

// isExceededByStall reports whether l is a limit on latency that is shorter than the given stall.
func (l *Limit) isExceededByStall(stall time.Duration) bool {
	return l.Quantity.IsLatency() && l.IsExceededBy(float64(stall.Microseconds()))
}

// findingsOf converts pending work whose names have the given kind.
func findingsOf(kind result.RefKind, pending []collect.Pending) (all []Finding) {
	for _, p := range pending {
		all = append(all, Finding{Subject: result.Ref{Kind: kind, Name: p.Name}, UntilS: p.UntilS, Harm: p.Harm})
	}
	return all
}

func unfinishedEvents(e *Evidence, _ *Limit) []Finding {
	var recovery float64 // An event may cause an outage, which must be judged too.
	for _, l := range e.Limits {
		if l.Caps(metric.RecoveryTime) && text.Finite(float64(l.Low)) {
			recovery = max(recovery, float64(l.Low)/1e6)
		}
	}
	all := findingsOf(result.EventRef, e.Run.PendingEvents())
	for i := range all {
		all[i].UntilS += recovery
	}
	return all
}

func unfinishedWorkloads(e *Evidence, _ *Limit) []Finding {
	unflushed := e.eachWorkload(func(_ int, w *scenario.Workload) []Finding {
		until := e.Settings.FlushedBy(w).Seconds()
		return findIf(until > e.end() && !e.HasFlushed, Finding{UntilS: until})
	})
	return append(findingsOf(result.WorkloadRef, e.Run.PendingWorkloads()), unflushed...)
}

func laterRounds(e *Evidence, _ *Limit) []Finding {
	all := findingsOf(result.WorkloadRef, e.Run.PendingRounds())
	for i, f := range all {
		all[i].Detail = "workload." + f.Subject.Name + ".from"
	}
	return all
}

func rareCommands(e *Evidence, l *Limit) []Finding {
	isHarmless := func(f Finding) bool { return !l.IsExceededBy(f.Harm.CostUs) }
	return slices.DeleteFunc(findingsOf(result.CommandRef, e.Run.UnsentCommands()), isHarmless)
}

func drainingCredit(e *Evidence, l *Limit) []Finding {
	if l.Quantity.Metric != metric.NICBaselineLoadMax {
		return nil
	}
	isHarmless := func(f Finding) bool { return !l.IsExceededBy(f.Harm.Share) }
	return slices.DeleteFunc(findingsOf("", e.Run.DrainingCredit()), isHarmless)
}

func resyncs(e *Evidence, l *Limit) (all []Finding) {
	q := l.Quantity
	countsErrors := l.IsUpperBound() && (q.Metric == metric.ErrorsRate || q.Metric == metric.ErrorsCount)
	for _, sync := range e.Run.Resyncs() {
		f := Finding{Subject: nodeRef(sync.Name), Effect: result.Marks}
		f.UntilS = observed(e.end() + sync.LengthS)
		switch {
		case q.Metric == metric.FullResyncs || q.Metric == metric.PartialResyncs:
			f.Effect, f.Detail = result.Voids, "start over"
		case needsToKeepUp(l.Condition) && sync.MayOverflow:
			f.Detail = "overflow the output buffer and start over forever"
		case (countsErrors || l.Caps(metric.RecoveryTime)) && sync.IsUp && e.Settings.CoversReplicaReads(q):
			f.Detail = "make reads fail while the snapshot loads"
		case q.IsLatency() && l.IsExceededBy(1e6*sync.FillsLinkS):
			f.Detail = "fill the primary's network link"
		case l.showsStall(sync.Fork, e.Settings.Duration.Seconds()):
			f.Detail = "block the primary while it forks"
		default:
			continue
		}
		all = append(all, f)
	}
	return all
}

func rareWrites(e *Evidence, l *Limit) []Finding {
	const enough = 10 // writes to expect in a run that is long enough
	s := e.Settings
	return e.eachWorkload(func(i int, w *scenario.Workload) []Finding {
		stale := s.StaleTime(w)
		if stale == 0 || !l.Quantity.CountsStaleReadsOf(w.Name) {
			return nil
		}
		find := func(keys string, effect result.DoubtEffect, rate, share float64) []Finding {
			worst := result.Harm{Share: min(1, share), AgeUs: float64(stale.Microseconds())}
			bound, isBounded := map[metric.ID]float64{
				metric.StaleRate: worst.Share, metric.StaleAge: worst.AgeUs, metric.StaleAgeMax: worst.AgeUs,
			}[l.Quantity.Metric]
			isRare := rate > 0 && enough/rate > s.Duration.Seconds()
			return findIf(isRare && (!isBounded || l.IsExceededBy(bound)),
				Finding{Detail: keys, Effect: effect, UntilS: s.Warmup.Seconds() + enough/rate, Harm: worst})
		}
		rate, measured := s.OverwriteRate(w), max(e.Outcome.Cost.StaleRate, e.Outcome.Workloads[i].StaleRate)
		hotRate, hotShare := e.Run.RareHotWrites(i, enough, stale)
		return append(find("cached", result.Voids, rate, measured+float64(rate*stale.Seconds())),
			find("hot", result.Marks, hotRate, hotShare)...)
	})
}

// feelsMisses reports whether l counts misses, or is a limit on latency that each read from the origin exceeds.
func (e *Evidence) feelsMisses(l *Limit) bool {
	origin := &e.Settings.Origin
	return l.Quantity.CountsMisses() || origin.Enabled() && l.isExceededByStall(origin.QueryTime.Mean())
}

func laterExpiry(e *Evidence, l *Limit) []Finding {
	s := e.Settings
	if s.ExpiredBy().Seconds() > e.end() {
		f := Finding{Subject: settingRef("origin.fill_time"), Detail: "together", UntilS: s.LastExpiry()}
		if spread := s.ExpirySpread(); spread > 0 {
			f.Detail = "over about " + text.Span(spread)
		}
		return []Finding{f}
	}
	return e.eachWorkload(func(_ int, w *scenario.Workload) []Finding {
		at := s.LaterExpiry(w)
		if at == 0 || !s.MissesTogether(w) {
			return nil
		}
		feelsMisses := e.feelsMisses(l) || feelsOverload(l.Condition) && s.MayOverloadOrigin(w)
		until := observed((at + w.Pace().Mean()).Seconds())
		return findIf(feelsMisses, Finding{Effect: result.Marks, Detail: "together", UntilS: until})
	})
}

func slowExpiry(e *Evidence, l *Limit) []Finding {
	return e.eachWorkload(func(i int, w *scenario.Workload) []Finding {
		at := e.Settings.LaterExpiry(w)
		return findIf(at > 0 && l.isExceededByStall(e.Run.ExpiryStall(i)), Finding{UntilS: observed(at.Seconds())})
	})
}

func laterEviction(e *Evidence, l *Limit) []Finding {
	name, at := e.Run.Turnover()
	until := observed(min(at, metric.Horizon.Seconds()))
	return findIf(e.Settings.CanEvict() && at > e.end() && e.feelsMisses(l),
		Finding{Subject: nodeRef(name), UntilS: until, FirstS: min(until, 2*max(e.Run.FirstFull(), e.end()))})
}

func expiringPrefill(e *Evidence, l *Limit) []Finding {
	return e.eachWorkload(func(_ int, w *scenario.Workload) []Finding {
		if w.Prefill == nil || e.Settings.Origin.Enabled() { // With an origin, a second run starts without it.
			return nil
		}
		alive, ttl := e.Settings.SustainedKeys(w)
		mayMiss := l.Quantity.Metric != metric.HitRate || l.IsExceededBy(alive)
		until := observed(ttl.Seconds())
		return findIf(alive < *w.Prefill && mayMiss && until > e.end(), Finding{UntilS: until})
	})
}

// showsStall reports whether l is exceeded if each node stalls once in a period of the given seconds.
func (l *Limit) showsStall(stall time.Duration, period float64) bool {
	return l.isExceededByStall(stall) && stall.Seconds()/period > 1-l.Quantity.Metric.Info().Quantile
}

func laterSnapshot(e *Evidence, l *Limit) []Finding {
	interval := e.Settings.Node.SaveInterval().Seconds()
	// A longer run is judged by its periods, so it must not lose the doubt by diluting the fork.
	period := min(usualPeriod, e.Settings.Duration.Seconds())
	var f Finding
	var longest time.Duration
	for _, s := range e.Run.PendingSnapshots() {
		if !l.Quantity.IsOverall() { // The node may serve all of the selected operations.
			s.Share = 1
		}
		if until := observed(s.AtS); l.showsStall(s.Fork, min(interval, period/s.Share)) {
			f.FirstS, f.UntilS = min(cmp.Or(f.FirstS, until), until), max(f.UntilS, until)
			longest = max(longest, s.Fork)
		}
	}
	f.Detail = text.Micros.Short(float64(longest.Microseconds()))
	return findIf(longest > 0, f)
}

func growingReads(e *Evidence, l *Limit) []Finding {
	key, _, grows := e.Run.GrowingCollection()
	if !grows || l.IsDefault { // It takes hours of growth to reach the default limit.
		return nil
	}
	return e.eachWorkload(func(i int, w *scenario.Workload) (all []Finding) {
		for _, c := range w.Executed() {
			readsIt := c.Complexity() == wire.Linear && !c.Writes() && e.Run.Workloads()[i].IDs.Has(key)
			all = append(all, findIf(readsIt, Finding{Detail: c.String()})...)
		}
		return all
	})
}

func staleAge(e *Evidence, l *Limit) []Finding {
	const lifetimes = 4
	return e.eachWorkload(func(_ int, w *scenario.Workload) []Finding {
		stale := e.Settings.StaleTime(w).Seconds()
		isLimited := l.Quantity.Metric == metric.StaleAgeMax && l.Quantity.CountsStaleReadsOf(w.Name)
		mayExceed := isLimited && l.IsExceededBy(1e6*stale) && e.Settings.OverwriteRate(w) > 0
		return findIf(
			mayExceed && lifetimes*stale > e.end(),
			Finding{Detail: text.Span(stale), UntilS: lifetimes * stale},
		)
	})
}

func agingReads(e *Evidence, l *Limit) (all []Finding) {
	if !e.Settings.CoversReplicaReads(l.Quantity) {
		return nil
	}
	for _, name := range e.Run.AgingReplicas() {
		all = append(all, Finding{Subject: nodeRef(name)})
	}
	return all
}

func largeValues(e *Evidence, l *Limit) []Finding {
	const calls = 5 // to expect in a run that is long enough; under 1% of those have none
	return e.eachWorkload(func(i int, _ *scenario.Workload) []Finding {
		rate := e.Run.UnusedLargeValues(i, l.Condition)
		return findIf(rate > 0, Finding{UntilS: e.end() + calls/rate})
	})
}

func lateRamps(e *Evidence, _ *Limit) []Finding {
	return e.workloadsWhere(func(w *scenario.Workload) bool {
		return e.Settings.RampsAtEnd(w) && e.Settings.MayOverloadOrigin(w)
	})
}

func staleRoutes(e *Evidence, _ *Limit) []Finding {
	s := e.Settings
	return e.eachWorkload(func(i int, w *scenario.Workload) []Finding {
		sendsToNodes := s.Proxy.Pods == 0 && s.Cluster.HasSlots() && s.PeakRate(w) > 0
		processes := cmp.Or(w.OwnProcesses(), wire.ProcessRange{Count: s.Client.Processes})
		return findIf(sendsToNodes && e.Run.HasStaleRoutes(i, processes), Finding{})
	})
}

func longerRecordings(e *Evidence, _ *Limit) []Finding {
	const rounding = 1.01
	return e.eachWorkload(func(_ int, w *scenario.Workload) []Finding {
		length := w.ReplayLength().Seconds()
		return findIf(length > rounding*e.end(), Finding{UntilS: length})
	})
}

func lowerBounds(_ *Evidence, l *Limit) []Finding {
	f := Finding{UntilS: l.UntilS}
	if l.Caps(metric.EvictedNeeded) {
		f.Remedy = "add memory, give those keys no TTL under a volatile-* policy, " +
			"or raise the limit on evicted_keys.needed to their count"
	}
	if l.Caps(metric.CPU) {
		f.Remedy = "raise duration, so that the run goes on for longer after its last step or event"
	}
	return findIf(l.AtLeast && l.Verdict == result.Inconclusive, f)
}

func nearProjection(e *Evidence, l *Limit) []Finding {
	return findIf(slices.ContainsFunc(e.Projections, func(p Projection) bool {
		return p.Quantity.Equal(l.Quantity) && l.IsExceededBy(p.Low) != l.IsExceededBy(p.High)
	}), Finding{})
}
