package experiment

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim/wire"
)

// cautions returns what run m has not measured, but could make it miss one of the objectives. Its outcome is out.
func (p *runSpec) cautions(m *collect.Run, out *result.Strategy, objectives []result.Condition) (all []result.Caution) {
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
		if q.Topic == metric.AboutStaleness && s.CoversReplicaReads(q) {
			add(result.StaleRef, m.AgingReplicas()...)
		}
		if c.Caps(metric.RecoveryTime, metric.ErrorsRate) && s.CoversReplicaReads(q) {
			add(result.LoadingRef, m.UnsyncedReplicas()...)
		}
		if q.IsLatency() {
			add(result.LinkRef, m.FloodedPrimaries(c)...)
		}
		if exceeds(s.UnpaidHandshakes(), c) {
			add(result.HandshakeRef, strconv.Itoa(s.AllProcesses()))
		}
		if c.Quantity.CountsMisses() && s.CanEvict() && out.Cost.Evicted == 0 {
			if n := out.FirstToFill(); n != nil && n.MemoryFullS < metric.Horizon.Seconds() {
				add(result.FullRef, n.ID)
			}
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
	feelsMisses := c.Quantity.CountsMisses() || needsToKeepUp(c) && s.MayOverloadOrigin(w)
	if feelsMisses && s.ExpiresAfterRun(w) && s.MissesTogether(w) {
		kinds = append(kinds, result.ExpiryRef)
	}
	if s.ExpiresAfterRun(w) && exceeds(m.ExpiryStall(i), c) {
		kinds = append(kinds, result.FreeRef)
	}
	if needsToKeepUp(c) && s.RampsAtEnd(w) && s.MayOverloadOrigin(w) {
		kinds = append(kinds, result.RampRef)
	}
	sendsToNodes := s.Proxy.Pods == 0 && s.Cluster.HasSlots() && s.PeakRate(w) > 0
	processes := cmp.Or(w.OwnProcesses(), wire.ProcessRange{Count: s.Client.Processes})
	if c.Caps(metric.RecoveryTime) && sendsToNodes && m.HasStaleRoutes(i, processes) {
		kinds = append(kinds, result.RoutesRef)
	}
	errors := result.Quantity{Metric: metric.ErrorsRate, Selector: map[string]string{"workload": w.Name},
		OutsideOutages: c.Quantity.OutsideOutages}
	isShared := c.Quantity.Metric == metric.ErrorsRate && len(c.Quantity.Selector) == 0 && len(s.Workloads) > 1
	if isShared && c.IsExceededBy(m.Value(errors)) && !c.IsExceededBy(m.Value(c.Quantity)) {
		kinds = append(kinds, result.ErrorsRef)
	}
	if run := s.Warmup + s.Duration; w.ReplayLength() > run+run/100 {
		kinds = append(kinds, result.ReplayRef)
	}
	if s.MayCrossSlots(w) {
		kinds = append(kinds, result.CrossSlotRef)
	}
	if c.Caps(metric.MigrationFailed) && m.MigratesHugeKey(i) {
		kinds = append(kinds, result.RestoreRef)
	}
	isAboutMemory := c.Quantity.Topic == metric.AboutMemory || c.Quantity.Topic == metric.AboutContainer
	if isAboutMemory && w.HasUnknownEffects() {
		kinds = append(kinds, result.EffectsRef)
	}
	if c.Quantity.IsLatency() && s.Cluster.ExtraData > 0 && slices.ContainsFunc(w.Executed(), visitsAllKeys) {
		kinds = append(kinds, result.ScanRef)
	}
	return kinds
}

// needsToKeepUp reports whether c rules out an overload.
func needsToKeepUp(c result.Condition) bool { return c.Caps(metric.Overloaded) && c.IsExceededBy(1) }

// exceeds reports whether c is a limit on latency that is shorter than the given stall.
func exceeds(stall time.Duration, c result.Condition) bool {
	return c.Quantity.IsLatency() && c.IsExceededBy(float64(stall.Microseconds()))
}

// visitsAllKeys reports whether one call of c goes through all keys of a node.
func visitsAllKeys(c wire.Command) bool { return c.IteratesKeys() && !c.HasCursor() }
