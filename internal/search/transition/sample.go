package transition

import (
	"context"
	"fmt"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// This file simulates a resharding in plain runs, which project its time if it is long. The slots move key by key in
// every version, because an atomic migration would have to run whole.

// sampleName is the name of a run and of its event.
const sampleName = "resharding-sample"

// mostKeys limits the keys that the legs simulate together, because each stretch sets them up anew. Beyond it, the
// runs have a small sample and count the other keys.
const mostKeys = 2e6

// A leg is a part of a resharding that one event can describe.
type leg struct {
	owners *slots.Table // at its start
	event  patch.Patch
}

// legs returns one rebalance or, if the primaries must get exact slots, a leg for each that takes any.
func (l *layout) legs() (all []leg) {
	name := func(primary slots.Owner) string { return fmt.Sprint("primary ", primary) }
	if !l.isExact {
		event := patch.Set("do", fault.DoRebalance).Set("use_empty_primaries", true)
		for gone := slices.Max(l.after[:]) + 1; int(gone) < l.primaries; gone++ {
			event = event.Set(patch.Key("weights", name(gone)), 0)
		}
		return []leg{{l.before, event}}
	}
	moving := l.moving()
	for taker := range slots.Owner(l.primaries) {
		owners, taken := *l.before, slots.SingleOwner(slots.None)
		for _, slot := range moving {
			if l.after[slot] == taker {
				taken[slot] = 0
			} else if l.after[slot] < taker || l.before[slot] == taker { // It gives slots away before it takes any.
				owners[slot] = l.after[slot]
			}
		}
		if ranges := scenario.SlotLists(taken, 1)[0]; ranges != "" {
			event := patch.Set("do", fault.DoMoveSlots).Set("node", name(taker)).Set("slots", ranges)
			all = append(all, leg{&owners, event})
		}
	}
	return all
}

// A sampler runs a resharding.
type sampler struct {
	*planner
	layout *layout
	legs   []leg
	// base is the end with fewer shards. Only its nodes are sure to hold the data in both layouts.
	base *end
	load float64 // multiple of the peak
}

// sample adds to r the time of all legs, and what clients see in the worst. It adds nothing if any leg has no time.
func (p *planner) sample(ctx context.Context, l *layout, r *result.Resharding) error {
	s := &sampler{planner: p, layout: l, legs: l.legs(), base: p.today, load: 1}
	if p.target.cluster().Primaries < p.today.cluster().Primaries {
		s.base = p.target
	}
	// On a saturated node, each command of the migration waits in a queue that keeps growing.
	isSaturated := p.Run.Strategy.Overloaded || p.Run.CPU >= lab.Saturated
	if isSaturated {
		s.load = 0.5
	}
	const operations, shortest, longest = 100e3, 0.25, 2 // the latter two in seconds
	seconds := max(shortest, min(longest, operations/float64(len(s.legs))/max(1, p.Run.Throughput)))
	var worst *result.Check
	var total float64
	for _, leg := range s.legs {
		c, err := s.run(ctx, leg, time.Duration(seconds*float64(time.Second)))
		if c == nil || c.Strategy.Overloaded && isSaturated {
			return err
		}
		total += c.Strategy.Migrations[0].Duration.Mean / 1e6
		if worst == nil || isWorse(c, worst) {
			worst = c
		}
	}
	worst.Run.Expect = result.ExpectAny
	r.Check, r.Seconds = worst, total
	return nil
}

// isWorse reports whether clients fare worse in a than in b.
func isWorse(a, b *result.Check) bool {
	if a.SLO.Verdict != b.SLO.Verdict {
		return a.SLO.Verdict == result.Fail || b.SLO.IsMet()
	}
	return a.P99 > b.P99
}

// run simulates a leg for about the time d, or for less if it ends early, since the time after it would dilute the
// metrics. It returns nil unless the leg has ended or is projected.
func (s *sampler) run(ctx context.Context, leg leg, d time.Duration) (*result.Check, error) {
	const step = 10 * time.Millisecond
	d = d.Truncate(step) + step
	t, err := s.trial(leg, d)
	var r *result.Result
	if err == nil {
		r, err = s.lab.RunOne(ctx, t)
	}
	if lab.CannotRun(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	run := &r.Strategies[0]
	if len(run.Migrations) == 0 || run.Migrations[0].SeedsCompleted == 0 {
		return nil, nil
	}
	if took := time.Duration(run.Migrations[0].Duration.Mean) * time.Microsecond; took < d*4/5-step {
		return s.run(ctx, leg, took)
	}
	return t.Check(run), nil
}

// trial returns the run of a leg. The new primaries have joined the cluster before it starts.
func (s *sampler) trial(leg leg, duration time.Duration) (lab.Trial, error) {
	l, settings := s.layout, s.base.Settings()
	warmup := settings.Warmup
	if _, isStated := s.base.Written().Written(s.base.Name, "warmup"); !isStated {
		warmup = min(warmup, duration) / 2
	}
	event := patch.Set("at", warmup).Set("batch_size", migration.RedisCLI().Batch).Merge(leg.event)
	set := s.base.variant.Patch
	for _, path := range slotSettings { // A rule would place the slots anew.
		set = set.Set(path, patch.Default)
	}
	set = set.Set("cluster.primaries", l.primaries).Merge(scenario.SetSlots(leg.owners, l.primaries)).
		Set("cluster.replicas", settings.Cluster.Replicas.Max()).
		Set("warmup", warmup).Set("duration", duration).Set(patch.Event(sampleName), event)
	if machines := max(s.today.cluster().Machines, s.target.cluster().Machines); machines > 0 {
		set = set.Set("cluster.machines", machines)
	}
	t, err := lab.NewTrial(s.Scenario, scenario.Variant{Base: s.base.variant.Base, Patch: set})
	t = t.AtPeak().Scaled(s.load).WithoutLimits(func(l threshold.Threshold) bool {
		isAboutMemory := l.Quantity.Topic == metric.AboutMemory || l.Quantity.Topic == metric.AboutContainer
		return isAboutMemory || l.Quantity.IsUtilization || l.Quantity.HasWindow() || lab.RefersToEvent(l) ||
			l.Quantity.IsOutage() || l.Quantity.Metric == metric.RecoveryTime
	})
	t.Name, t.Seeds = sampleName, 1
	keys := 0
	for i := range settings.Workloads {
		keys += settings.Workloads[i].StoredKeys()
	}
	if keys*len(s.legs) > mostKeys {
		t = t.WithFewerKeys()
	}
	return t, err
}
