package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/workloads"
)

// expectKey is the key with which a strategy declares one of the expectations.
const expectKey = "expect"

var expectations = []string{string(result.ExpectMiss), string(result.ExpectAny)}

// expectation returns what the table of a strategy says about its verdict.
func (l *loader) expectation(strategy *value) result.Expectation {
	v := strategy.get(expectKey)
	if v == nil || v.data == "" {
		return result.ExpectPass
	}
	word, _ := v.data.(string)
	l.failIf(!slices.Contains(expectations, word), v,
		`write "miss" or "any", or remove the line if the strategy must meet the SLO`)
	return result.Expectation(word)
}

// slo sets Scenario.SLO. The extra expressions are added to those of the file.
func (l *loader) slo(extra []string) {
	s := l.scenario
	all := l.objectives(extra)
	for i := range s.Strategies {
		st := &s.Strategies[i]
		var stated []threshold.Threshold
		for _, t := range all {
			isRepeated := slices.ContainsFunc(stated, func(u threshold.Threshold) bool { return u.Expr == t.Expr })
			if t.Strategy == st.Name && !isRepeated {
				stated = append(stated, t)
			}
		}
		s.SLO = slices.Concat(s.SLO, stated, st.Settings.PeakObjectives(stated), defaultObjectives(stated, st))
		for k := range st.Settings.Workloads {
			w := &st.Settings.Workloads[k]
			w.StaleLimit = staleLimit(stated, w.Name)
		}
	}
}

// staleLimit returns the [Workload.StaleLimit] of the named workload.
func staleLimit(stated []threshold.Threshold, workload string) (limit time.Duration) {
	for _, t := range stated {
		if t.Quantity.Selector["workload"] == workload {
			t.Quantity.Selector = nil
		}
		if t.Caps(metric.StaleAge, metric.StaleAgeMax) && t.Low > 0 {
			age := time.Duration(t.Low) * time.Microsecond
			limit = min(cmp.Or(limit, age), age)
		}
	}
	return limit
}

// PeakObjectives repeats the stated limits that the rest of the run would dilute, for the peak of a ramp or of steps
// and for the start of each job's rounds. A limit on utilization applies only to the former.
func (s *Settings) PeakObjectives(limits []threshold.Threshold) (all []threshold.Threshold) {
	peak, hasSchedule := s.PeakWindow()
	jobs := s.jobWindows()
	happens := func(e fault.Event) bool { return !e.When.Never() }
	for _, t := range limits {
		q := t.Quantity
		if t.IsDefault || !q.Metric.Info().AcceptsWindow() || q.HasWindow() {
			continue
		}
		if q.Metric == metric.ErrorsRate && slices.ContainsFunc(s.Events, happens) {
			t.Quantity.OutsideOutages = true // A budget for the whole run is meant to absorb them.
		}
		isDiluted := q.Metric.Info().IsDiluted
		if hasSchedule && (isDiluted || q.IsUtilization) {
			all = append(all, t.ForPeak(peak))
		}
		if isDiluted {
			for _, job := range jobs {
				all = append(all, t.ForPeak(job))
			}
		}
	}
	return all
}

// objectives parses the slo setting and the extra expressions for every strategy.
func (l *loader) objectives(extra []string) []threshold.Threshold {
	var exprs []*value
	if own := l.root.get("slo"); own != nil {
		if list, ok := own.data.([]*value); ok {
			exprs = append(exprs, list...)
		} else {
			exprs = append(exprs, own)
		}
		if len(exprs) > maxThresholds {
			l.fail(own, "%d limits exceed the maximum of %d", len(exprs), maxThresholds)
			return nil
		}
	}
	for _, expr := range extra {
		exprs = append(exprs, &value{file: "--slo", data: expr})
	}
	c := l.checker()
	for _, one := range exprs {
		expr, ok := one.data.(string)
		if !ok {
			continue // l.header has reported it
		}
		before := len(c.parsed)
		for i := range c.names {
			c.add(one, expr, i, true)
		}
		if len(c.parsed) > before && !c.parsed[before].IsObjective() {
			c.fail(one, "%q is not an objective. %s", expr, c.parsed[before].ObjectiveHint())
		}
	}
	return c.parsed
}

// defaultSLO returns the default thresholds that apply to s.
func defaultSLO(s *Settings, strategy string) (all []threshold.Threshold) {
	add := func(applies bool, id metric.ID, limit string) {
		if applies {
			all = append(all, threshold.Default(id, limit, strategy))
		}
	}
	hasLoad := len(s.Workloads) > 0
	hasFault := slices.ContainsFunc(s.Events, func(e fault.Event) bool { return e.Do.Has(fault.Fault) })
	buffersWrites := slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.BuffersWrites() })
	mayRejectWrites := s.Node.Maxmemory > 0 && !strings.HasPrefix(s.Node.MaxmemoryPolicy, "allkeys-")
	cannotEvict := s.Node.Maxmemory > 0 && !s.CanEvict()
	keepsLists := slices.ContainsFunc(s.Workloads, func(w Workload) bool {
		return w.Purpose != workloads.PurposeCache && (w.Resizes() || w.Consumers > 0)
	})
	keepsKeys := slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.Purpose.NeedsRetention() })
	movesSlots := slices.ContainsFunc(s.Events, func(e fault.Event) bool { return e.MovesSlots() })
	hasSubscribers := MissingSetting(metric.AboutPubSub, s) == ""

	// Every failover loses some requests and writes, so an outage is judged by recovery_time alone.
	hasOutage := slices.ContainsFunc(s.Events, func(e fault.Event) bool {
		return e.Do.Has(fault.Fault) && e.Do.Has(fault.CausesOutage) && !e.When.Never()
	})
	// A split brain, or a node that comes back empty before it is replaced, loses far more than a failover does.
	risksData := slices.ContainsFunc(s.Events, func(e fault.Event) bool {
		return !e.When.Never() && e.Do.Has(fault.Partitions) || s.returnsEmpty(e)
	})
	mustKeepWrites := !hasOutage || risksData
	mayWipe := slices.ContainsFunc(s.Events, func(e fault.Event) bool {
		return (e.Restarts() || e.Do.Has(fault.AssignsSlots) || e.Do.Has(fault.DeletesKeys)) && !e.When.Never()
	})
	crashesClient := slices.ContainsFunc(s.Events, func(e fault.Event) bool {
		return e.Do == fault.DoCrashClient && !e.When.Never()
	})
	when := ""
	if hasOutage {
		when = "outside outages "
	}

	add(cannotEvict || s.Node.Maxmemory > 0 && !s.ExtraDataFits(), metric.MemoryNeeded, "<= 100%")
	add(mayRejectWrites, metric.MemoryTimeToFull, fmt.Sprintf("> %gh", metric.Horizon.Hours()))
	add(MissingSetting(metric.AboutContainer, s) == "", metric.MemoryContainerMax, "<= 100%")
	add(hasLoad, metric.ErrorsRate, when+"< 0.1%")
	add(hasLoad, metric.Overloaded, "== 0")
	add(hasLoad, metric.P99, when+"< 1s")
	add(len(s.Workloads) > 1, metric.WorkloadsFailing, when+"== 0")
	add(hasLoad && hasOutage, metric.Unanswered, "== 0") // Their callers do not recover with the service.
	add(hasLoad && mustKeepWrites, metric.LostWrites, "== 0")
	add(keepsKeys && mayWipe, metric.KeysWiped, "== 0")
	add(buffersWrites && crashesClient && !mustKeepWrites, metric.BufferLost, "== 0") // lost_writes includes it
	add(hasFault, metric.RecoveryTime, "< 60s")
	add(movesSlots && s.Cluster.HasSlots(), metric.MigrationFailed, "== 0")
	add(s.Node.Maxmemory > 0 && !cannotEvict && keepsLists, metric.ListEvicted, "== 0")
	add(s.Node.Maxmemory > 0 && !cannotEvict && keepsKeys, metric.EvictedNeeded, "== 0")
	add(s.hasConsumers(), metric.QueueDropped, "== 0")
	add(hasSubscribers && !hasOutage, metric.PubSubLossRate, "< 0.1%")
	add(hasSubscribers, metric.OutputBuffersGrowing, "== 0")
	// A run is too short to use up the burst credit of a network interface.
	add(s.Network.NodeBurst.Bandwidth > 0, metric.NICBaselineLoadMax, "<= 100%")
	return all
}

// returnsEmpty reports whether e restarts a node without its data, before a replica is sure to have replaced it.
func (s *Settings) returnsEmpty(e fault.Event) bool {
	timeout, _ := s.FailureTimeout()
	isReplaced := timeout > 0 && s.Cluster.Replicas.Max() > 0 && e.For >= 2*timeout
	return !e.When.Never() && e.Restarts() && !e.KeepData && !isReplaced
}

// defaultObjectives returns the defaults for whatever the stated objectives of a strategy do not cover. If an
// objective is about one workload, the default still applies to each of the others.
func defaultObjectives(stated []threshold.Threshold, st *Strategy) (all []threshold.Threshold) {
	covers := func(t, d threshold.Threshold) bool {
		t.Quantity.OutsideOutages = d.Quantity.OutsideOutages
		allowsEviction := t.Caps(metric.EvictedKeys) && !t.IsExceededBy(1)
		return t.Quantity.Equal(d.Quantity) || allowsEviction && d.Caps(metric.EvictedNeeded)
	}
	isCovered := func(d threshold.Threshold) bool {
		return slices.ContainsFunc(stated, func(t threshold.Threshold) bool { return covers(t, d) })
	}
	for _, overall := range defaultSLO(&st.Settings, st.Name) {
		var each []threshold.Threshold
		for i := range st.Settings.Workloads {
			each = append(each, overall.ForWorkload(st.Settings.Workloads[i].Name))
		}
		isLoosened := func(d threshold.Threshold) bool {
			return isCovered(d) && !slices.ContainsFunc(stated, func(t threshold.Threshold) bool {
				return covers(t, d) && t.Low <= d.Low
			})
		}
		switch {
		case isCovered(overall):
		case slices.ContainsFunc(each, isLoosened):
			all = append(all, slices.DeleteFunc(each, isCovered)...)
		default:
			all = append(all, overall)
		}
	}
	return all
}

// SLOOf returns the SLO of the named strategy.
func (s *Scenario) SLOOf(strategy string) []threshold.Threshold {
	return slices.DeleteFunc(slices.Clone(s.SLO), func(t threshold.Threshold) bool { return t.Strategy != strategy })
}

// SLOLine returns the line of the file that states the SLO, or 0 if it states none.
func (s *Scenario) SLOLine() int {
	if v := s.input.root.get("slo"); v != nil {
		return v.line
	}
	return 0
}
