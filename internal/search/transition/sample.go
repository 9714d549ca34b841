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

// contents holds the number of keys and the bytes of memory in each slot.
type contents struct{ keys, bytes []float64 }

// data returns what the slots of s hold. That is less than their keys need if the nodes evict some.
func (s *state) data() (c contents) {
	stored := 1 / max(1, s.use[result.MemoryResource])
	extraKeys := s.trial.Settings().Cluster.Extra().Keys() / slots.Count
	for slot, keys := range s.keys {
		c.keys = append(c.keys, stored*(keys+extraKeys))
		c.bytes = append(c.bytes, stored*float64(s.bytes[slot]))
	}
	return c
}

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

// A sampler runs the resharding that follows a state.
type sampler struct {
	*planner
	before    *state
	legs      []leg
	load      float64 // multiple of today's
	batchSize int
}

// sample simulates the resharding. If clients then miss an SLO that they otherwise meet, it also tries one key at a
// time. It returns nil if the runs give no time for the whole resharding.
func (p *planner) sample(ctx context.Context, before *state) (*result.ReshardingSample, error) {
	s := &sampler{planner: p, before: before, legs: p.layout.legs(), load: 1, batchSize: migration.RedisCLI().Batch}
	// On a saturated node, each command of the migration waits in a queue that keeps growing.
	isSaturated := before.run.Strategy.Overloaded || before.run.CPU >= lab.Saturated
	if isSaturated {
		s.load = 0.5
	}
	usual, err := s.runLegs(ctx)
	if usual == nil || usual.Check.Strategy.Overloaded && isSaturated {
		return nil, err
	}
	if usual.Check.SLO.Verdict != result.Fail || !isSaturated && !before.run.SLO.IsMet() {
		return usual, nil
	}
	s.batchSize = 1
	gentle, err := s.runLegs(ctx)
	if gentle != nil && gentle.Check.SLO.Verdict != result.Fail {
		return gentle, err
	}
	return usual, err
}

// runLegs returns the time of all legs, and what clients see in the worst. It returns nil if any has no time.
func (s *sampler) runLegs(ctx context.Context) (*result.ReshardingSample, error) {
	const operations, shortest, longest = 100e3, 0.25, 2 // the latter two in seconds
	seconds := max(shortest, min(longest, operations/float64(len(s.legs))/max(1, s.before.run.Throughput)))
	out := &result.ReshardingSample{BatchSize: s.batchSize}
	var total float64
	for _, leg := range s.legs {
		c, measured, err := s.run(ctx, leg, time.Duration(seconds*float64(time.Second)))
		if c == nil {
			return nil, err
		}
		m := &c.Strategy.Migrations[0]
		total += m.Duration.Mean / 1e6
		out.Slots += int(m.Slots.Mean)
		out.Stall = max(out.Stall, m.BlockSource.Mean)
		if out.Check == nil || isWorse(c, out.Check) {
			out.Check = c
			out.Redirects = (c.Strategy.Redirects.Ask + c.Strategy.Redirects.Moved) / measured.Seconds()
		}
	}
	out.Seconds = [2]float64{total, total}
	out.Check.Run.Expect = result.ExpectAny
	return out, nil
}

// isWorse reports whether clients fare worse in a than in b.
func isWorse(a, b *result.Check) bool {
	if a.SLO.Verdict != b.SLO.Verdict {
		return a.SLO.Verdict == result.Fail || b.SLO.IsMet()
	}
	return a.P99 > b.P99
}

// run simulates a leg for about the time d, or for less if it ends early, since the time after it would dilute the
// metrics. It returns the outcome and the measured time. The outcome is nil unless the leg has ended or is projected.
func (s *sampler) run(ctx context.Context, leg leg, d time.Duration) (*result.Check, time.Duration, error) {
	const step = 10 * time.Millisecond
	d = d.Truncate(step) + step
	t, err := s.trial(leg, d)
	var r *result.Result
	if err == nil {
		r, err = s.lab.RunOne(ctx, t)
	}
	if lab.CannotRun(err) {
		return nil, 0, nil
	} else if err != nil {
		return nil, 0, err
	}
	run := &r.Strategies[0]
	if len(run.Migrations) == 0 || run.Migrations[0].SeedsCompleted == 0 {
		return nil, 0, nil
	}
	if took := time.Duration(run.Migrations[0].Duration.Mean) * time.Microsecond; took < d*4/5-step {
		return s.run(ctx, leg, took)
	}
	return t.Check(run), d, nil
}

// trial returns the run of a leg. The new primaries have joined the cluster before it starts.
func (s *sampler) trial(leg leg, duration time.Duration) (lab.Trial, error) {
	l, settings := s.layout, s.before.trial.Settings()
	warmup := settings.Warmup
	if _, isStated := s.before.trial.Written().Written(s.before.trial.Name, "warmup"); !isStated {
		warmup = min(warmup, duration) / 2
	}
	event := patch.Set("at", warmup).Set("batch_size", s.batchSize).Merge(leg.event)
	set := patch.Set("cluster.primaries", l.primaries).Merge(scenario.SetSlots(leg.owners, l.primaries)).
		Set("cluster.replicas", settings.Cluster.Replicas.Max()).
		Set("warmup", warmup).Set("duration", duration).Set(patch.Event(sampleName), event)
	if machines := max(settings.Cluster.Machines, s.target.cluster().Machines); machines > 0 {
		set = set.Set(sharedMachines, machines)
	}
	t, err := lab.NewTrial(s.Scenario, s.before.with(set))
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
