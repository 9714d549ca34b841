package doubt

import (
	"fmt"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// This file has the detectors for the doubts about the input.

func inventedInputs(e *Evidence, _ *Limit) (all []Finding) {
	for _, name := range e.Invented {
		all = append(all, Finding{Subject: settingRef(name)})
	}
	return all
}

func eventsInWarmup(e *Evidence, l *Limit) (all []Finding) {
	s := e.Settings
	for i := range s.Events {
		if !s.DisturbsWarmup(&s.Events[i]) {
			continue
		}
		f := Finding{Subject: eventRef(s.Events[i].Name), Detail: s.Warmup.String()}
		// A warm-up that was lengthened to cover an event asks about the time after it.
		if l.IsDefault || l.Quantity.HasWindow() || s.Warmup > schema.Default[scenario.Settings]().Warmup {
			f.Effect = result.Informs
		}
		all = append(all, f)
	}
	return all
}

func defaultPool(e *Evidence, _ *Limit) []Finding {
	// A cycle of the event loop serves every connection that has a request, and each step of a migration waits for one.
	const piledUp = 1000 // waiting requests; they make a cycle last about 10 ms
	c := &e.Settings.Client
	isDefault := c.Library == "" && c.Connections == 0 && !c.Pipelined && e.Settings.Proxy.Pods == 0
	if !isDefault || e.Outcome.OverloadedSeeds == 0 {
		return nil
	}
	isUnfinished := func(m result.Migration) bool { return m.Seeds > m.SeedsCompleted }
	isStalled := slices.ContainsFunc(e.Outcome.Migrations, isUnfinished) && e.Outcome.BusiestNode().QueueMean > piledUp
	return append(findIf(isStalled, Finding{Detail: "delay each step of the migration"}),
		findIf(e.Outcome.Diagnostic(result.Info, rule.MaxClients) != nil, Finding{Detail: "reach maxclients"})...)
}

func dilutedErrors(e *Evidence, l *Limit) []Finding {
	if len(e.Settings.Workloads) < 2 || l.IsExceededBy(e.Run.Value(l.Quantity)) {
		return nil
	}
	return e.workloadsWhere(func(w *scenario.Workload) bool {
		own := l.Quantity
		own.Selector = map[string]string{"workload": w.Name}
		return l.IsExceededBy(e.Run.Value(own))
	})
}

func unsizedCollections(e *Evidence, _ *Limit) []Finding {
	return e.eachWorkload(func(_ int, w *scenario.Workload) (all []Finding) {
		if e.Settings.ApplicationOf(w.Name) != nil { // Its sizes come from its patterns.
			return nil
		}
		for _, c := range e.Settings.UnsizedCommands(w) {
			all = append(all, Finding{Detail: c.String()})
		}
		return all
	})
}

func earlierData(e *Evidence, _ *Limit) []Finding {
	return e.workloadsWhere(func(w *scenario.Workload) bool {
		return w.Recording != nil && (w.Recording.ReadsEarlierData || w.Elements > 0) && !w.StatesEarlierData()
	})
}

func initialKeys(e *Evidence, l *Limit) (all []Finding) {
	surpluses, reads := e.Settings.Surpluses()
	value := e.Run.Value(l.Quantity)
	for _, s := range surpluses {
		if l.Quantity.Metric == metric.HitRate {
			value = max(0, value-s.Hits/reads)
		} else {
			value += float64(s.Hits * e.Settings.Duration.Seconds())
		}
		for _, p := range s.Prefills {
			setting := fmt.Sprintf("workload.%s.prefill = %.3g", p.Workload, p.Share)
			all = append(all, Finding{Subject: workloadRef(s.Reader), Detail: setting})
		}
	}
	if !l.IsExceededBy(value) {
		return nil
	}
	return all
}

func unknownPurposes(e *Evidence, l *Limit) (all []Finding) {
	effect, loses := result.Voids, e.Run.WipesKeySet
	if l.IsDefault || l.Quantity.Metric != metric.KeysWiped {
		effect, loses = result.Informs, e.Run.FlushesKeySet
	}
	hasPurpose := func(u workloads.User) bool { return e.Settings.Workloads[u.Index].Purpose != "" }
	for i, r := range e.Settings.KeyRanges() {
		if !slices.ContainsFunc(r.Users, hasPurpose) && loses(i) {
			all = append(all, Finding{Subject: workloadRef(r.Contents.Name), Effect: effect})
		}
	}
	return all
}

// smallerMigrations does not count smaller values alone, because they are a real improvement.
func smallerMigrations(e *Evidence, _ *Limit) (all []Finding) {
	if e.Baseline == nil || e.Baseline.SLO.IsMet() {
		return nil
	}
	for _, now := range e.Outcome.Migrations {
		for _, was := range e.Baseline.Migrations {
			isSameMove := now.Event == was.Event && now.SlotsPlanned.Mean == was.SlotsPlanned.Mean
			if !isSameMove || now.Keys.Mean >= was.Keys.Mean || now.Bytes.Mean >= was.Bytes.Mean/2 {
				continue
			}
			moved := "no data"
			if now.Bytes.Mean > 0 {
				moved = "only " + text.Bytes.Short(now.Bytes.Mean)
			}
			detail := fmt.Sprintf("%s, against %s with %s", moved, text.Bytes.Short(was.Bytes.Mean), e.Baseline.Name)
			all = append(all, Finding{Subject: eventRef(now.Event), Detail: detail})
		}
	}
	return all
}

func forkMemory(e *Evidence, _ *Limit) []Finding {
	t := e.Settings.Node.Hardware
	if t == nil || e.Settings.TotalMemory() != 0 || !e.Run.ForkExceeds(t.Memory) {
		return nil
	}
	return []Finding{{Subject: settingRef(t.Name)}}
}

// lacksHeadroomAt reports whether some node would have no headroom at the given share of its speed. Slower
// nodes do not change a miss, so that counts only if a node has no headroom as it is.
func (e *Evidence) lacksHeadroomAt(speed float64) bool {
	if slices.ContainsFunc(e.Limits, func(l Limit) bool { return l.Verdict == result.Fail }) {
		speed = 1
	}
	return e.Outcome.HighestCPU() > speed*result.HighUtilization
}

func estimatedSpeed(e *Evidence, _ *Limit) []Finding {
	n := &e.Settings.Node
	if n.Hardware == nil || n.Speed.Basis == catalog.Specified {
		return nil
	}
	low, high := n.Speed.Low/n.Speed.Typical, n.Speed.High/n.Speed.Typical
	return findIf(e.lacksHeadroomAt(low), Finding{Subject: settingRef(n.Hardware.Name),
		Detail: fmt.Sprintf("%.0f%% slower to %.0f%% faster", 100*(1-low), 100*(high-1))})
}

func estimatedIO(e *Evidence, _ *Limit) []Finding {
	n := &e.Settings.Node
	if n.Hardware == nil || n.IOSpeedup.Basis == catalog.Specified {
		return nil
	}
	gets := n.IOSpeedup.Gets(n.Costs)
	return findIf(e.lacksHeadroomAt(gets.Low/gets.Typical), Finding{
		Detail: fmt.Sprintf("a node is assumed to serve %s small GETs per second, but may serve %s (%s)",
			text.Compact.Number(gets.Typical), gets.Range(), n.IOSpeedup.Source.URL),
		Remedy: fmt.Sprint("to change this, set node.costs.io_speedup, which is ", n.IOSpeedup),
	})
}

func assumedKeySize(e *Evidence, _ *Limit) []Finding {
	s := e.Settings
	visitsAllKeys := func(c wire.Command) bool { return c.IteratesKeys() && !c.HasCursor() }
	sendsKEYS := func(w scenario.Workload) bool { return slices.ContainsFunc(w.Executed(), visitsAllKeys) }
	matters := slices.ContainsFunc(s.Events, fault.Event.MovesSlots) || slices.ContainsFunc(s.Workloads, sendsKEYS)
	if !matters || s.Cluster.ExtraData == 0 || s.Cluster.ExtraKeySize > 0 {
		return nil
	}
	return []Finding{{Detail: text.Bytes.Short(keyspace.DefaultExtraKeyBytes)}}
}

func notifiedByEndpoint(e *Evidence, _ *Limit) []Finding {
	s := e.Settings
	f := Finding{Subject: settingRef(s.Provider()), Detail: "set client.library"}
	if s.Client.Library != "" {
		f.Detail = "remove client.subscribe_to_sentinels"
	}
	return findIf(s.FailsOverWithEndpoint() && s.Client.SubscribeToSentinels, f)
}
