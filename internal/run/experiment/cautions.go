package experiment

import (
	"cmp"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim/wire"
)

// cautions returns what run m has not measured, but could make it miss one of the objectives.
func (p *runSpec) cautions(m *collect.Run, objectives []result.Condition) (all []result.Caution) {
	s := &p.strategy.Settings
	add := func(kind result.RefKind, names ...string) {
		for _, name := range names {
			if c := (result.Caution{Subject: result.Ref{Kind: kind, Name: name}}); !slices.Contains(all, c) {
				all = append(all, c)
			}
		}
	}
	for _, c := range objectives {
		q := c.Quantity
		if q.HasWindow() { // The scenario has chosen that part of the run.
			continue
		}
		if needsToKeepUp(c) {
			add(result.SyncRef, m.EndangeredSyncs()...)
		}
		if q.Topic == metric.AboutStaleness {
			add(result.StaleRef, m.AgingReplicas(q.Selector["workload"])...)
		}
		for i := range s.Workloads {
			for _, kind := range p.workloadCautions(m, i, c) {
				add(kind, s.Workloads[i].Name)
			}
		}
	}
	if t := s.Node.Hardware; t != nil && s.TotalMemory() == 0 && m.ForkExceeds(t.Memory) {
		add(result.ForkRef, t.Name)
	}
	return all
}

// workloadCautions returns the kinds of caution about workload i that concern objective c.
func (p *runSpec) workloadCautions(m *collect.Run, i int, c result.Condition) (kinds []result.RefKind) {
	s := &p.strategy.Settings
	w := &s.Workloads[i]
	if m.SkipsLargeValues(i, c) {
		kinds = append(kinds, result.ValuesRef)
	}
	if m.SkipsHotWrites(i, c, s.StaleTime(w)) {
		kinds = append(kinds, result.WritesRef)
	}
	feelsMisses := c.Quantity.Metric == metric.HitRate || c.Quantity.Metric == metric.Misses ||
		needsToKeepUp(c) && s.MayOverloadOrigin(w)
	if feelsMisses && s.ExpiresAfterRun(w) {
		kinds = append(kinds, result.ExpiryRef)
	}
	if needsToKeepUp(c) && s.RampsAtEnd(w) && s.MayOverloadOrigin(w) {
		kinds = append(kinds, result.RampRef)
	}
	sendsToNodes := s.Proxy.Pods == 0 && s.Cluster.HasSlots() && s.PeakRate(w) > 0
	processes := cmp.Or(w.OwnProcesses(), wire.ProcessRange{Count: s.Client.Processes})
	if c.Caps(metric.RecoveryTime) && sendsToNodes && m.HasStaleRoutes(i, processes) {
		kinds = append(kinds, result.RoutesRef)
	}
	return kinds
}

// needsToKeepUp reports whether c rules out an overload.
func needsToKeepUp(c result.Condition) bool { return c.Caps(metric.Overloaded) && c.IsExceededBy(1) }
