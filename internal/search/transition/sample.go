package transition

import (
	"cmp"
	"context"
	"fmt"
	"math"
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
	"hotslot/sim/versions"
)

// This file simulates the start of a resharding, and estimates the rest.

const (
	// sampleName is the name of the run, of its event, and of the workload that stands for cluster.extra_data.
	sampleName = "resharding-sample"
	// mostKeys limits the keys of the run. The simulator stores every one of them if slots move.
	mostKeys = 2e6
)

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

// keyShare returns the share of the keys of s that a sample has.
func (s *state) keyShare() float64 {
	total := s.trial.Settings().Cluster.Extra().Keys()
	for _, keys := range s.keys {
		total += keys
	}
	return min(1, mostKeys/total)
}

// A sampler runs the start of the resharding that follows a state.
type sampler struct {
	*planner
	before *state
	real   contents

	load      float64      // multiple of today's
	slots     []slots.Slot // those that move from one primary to one other
	duration  time.Duration
	isAtomic  bool
	batchSize int
}

// sample simulates the start of the resharding. If clients then miss an SLO that they otherwise meet, it also tries a
// gentler way. It returns nil if the run is not possible.
func (p *planner) sample(ctx context.Context, before *state, real contents) (*result.ReshardingSample, error) {
	const operations, shortest, longest = 200e3, 1, 5 // seconds
	seconds := max(shortest, min(longest, math.Round(operations/max(1, before.run.Throughput))))
	s := &sampler{
		planner:   p,
		before:    before,
		real:      real,
		load:      1,
		slots:     p.layout.busiestMove(before.run.Strategy.Nodes),
		duration:  time.Duration(seconds) * time.Second,
		isAtomic:  before.trial.Settings().Cluster.Behavior().Atomic != versions.NotAtomic,
		batchSize: migration.RedisCLI().Batch,
	}
	// On a saturated node, each command of the migration waits in a queue that keeps growing.
	isSaturated := before.run.Strategy.Overloaded || before.run.CPU >= lab.Saturated
	if isSaturated {
		s.load = 0.5
	}
	usual, err := s.fitted(ctx)
	if usual == nil || usual.Check.Strategy.Overloaded && isSaturated {
		return nil, err
	}
	// One pause may hit too few requests to show in a percentile.
	limit := latencyLimit(&usual.Check.SLO)
	if usual.Check.SLO.IsMet() && usual.Pause <= limit || !isSaturated && !before.run.SLO.IsMet() {
		return usual, nil
	}
	switch {
	case !s.isAtomic:
		s.batchSize = 1
	case usual.Stall > limit: // Every task forks, however small it is.
		s.isAtomic = false
	default: // The source pauses writes until it has deleted the keys of the task.
		fewer := float64(usual.Slots) * min(1, limit/max(1, usual.Pause)) / 2
		s.slots = s.slots[:min(usual.Slots, int(math.Ceil(max(fewer, 1/before.keyShare()))))]
	}
	gentle, err := s.fitted(ctx)
	if gentle != nil && gentle.Check.SLO.IsMet() {
		return gentle, err
	}
	return usual, err
}

// latencyLimit returns the lowest limit of an SLO on latency, in µs.
func latencyLimit(slo *result.SLO) float64 {
	limit := math.Inf(1)
	for _, l := range slo.Thresholds {
		if l.Quantity.IsLatency() && l.Caps(l.Quantity.Metric) {
			limit = min(limit, float64(l.Low))
		}
	}
	return limit
}

// busiestMove returns the slots that the busiest of the giving primaries sends to the one that takes most of them.
func (l *layout) busiestMove(nodes []result.Node) []slots.Slot {
	moving := l.moving()
	source := l.before[slices.MaxFunc(moving, func(a, b slots.Slot) int {
		return cmp.Compare(nodes[l.before[a]].Utilization, nodes[l.before[b]].Utilization)
	})]
	byTarget := make([][]slots.Slot, l.primaries)
	for _, slot := range moving {
		if l.before[slot] == source {
			byTarget[l.after[slot]] = append(byTarget[l.after[slot]], slot)
		}
	}
	return slices.MaxFunc(byTarget, func(a, b []slots.Slot) int { return len(a) - len(b) })
}

// fitted returns the outcome of a run in which slots move for nearly all of the measured time, so that its metrics
// describe the resharding. It returns nil if there is no such run.
func (s sampler) fitted(ctx context.Context) (*result.ReshardingSample, error) {
	const attempts, step = 4, 10 * time.Millisecond
	for attempt := 1; attempt <= attempts; attempt++ {
		t, err := s.trial()
		var r *result.Result
		if err == nil {
			r, err = s.lab.RunOne(ctx, t)
		}
		if lab.CannotRun(err) {
			break
		} else if err != nil {
			return nil, err
		}
		run := &r.Strategies[0]
		isFailure := func(l result.Threshold) bool { return l.Quantity.Metric == metric.MigrationFailed }
		if len(run.Migrations) == 0 || slices.ContainsFunc(run.SLO.With(result.Fail), isFailure) {
			break
		}
		m, took := &run.Migrations[0], s.duration
		if m.SeedsCompleted > 0 {
			took = time.Duration(m.Duration.Mean * float64(time.Microsecond))
		}
		switch {
		case s.isAtomic && m.SeedsCompleted == 0: // It shows no progress until it ends.
			s.slots = s.slots[:(len(s.slots)+3)/4]
		case took < s.duration*4/5-step && attempt < attempts:
			s.duration = took.Truncate(step) + step
		case m.Slots.Mean+m.Keys.Mean == 0:
			return nil, nil
		default:
			return s.describe(t, run, took)
		}
	}
	return nil, nil
}

// trial returns the run. The new primaries have joined the cluster before it starts.
func (s *sampler) trial() (lab.Trial, error) {
	l, settings := s.layout, s.before.trial.Settings()
	chosen := slots.SingleOwner(slots.None)
	for _, slot := range s.slots {
		chosen[slot] = 0
	}
	warmup := settings.Warmup
	if _, isStated := s.before.trial.Written().Written(s.before.trial.Name, "warmup"); !isStated {
		warmup /= 2
	}
	event := patch.Set("at", warmup).Set("do", fault.DoMoveSlots).
		Set("node", fmt.Sprint("primary ", l.after[s.slots[0]])).Set("slots", scenario.SlotLists(chosen, 1)[0])
	if s.isAtomic {
		event = event.Set("tool", "atomic")
	} else {
		event = event.Set("batch_size", s.batchSize)
	}
	set := patch.Set("cluster.primaries", l.primaries).Merge(scenario.SetSlots(l.before, l.primaries)).
		Set("cluster.replicas", settings.Cluster.Replicas.Max()).
		Set("warmup", warmup).Set("duration", s.duration).Set(patch.Event(sampleName), event).Merge(s.fewerKeys())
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
	return t.Excerpt(), err // The migration is meant to outlast the run.
}

// fewerKeys returns the patch that leaves the run with at most about mostKeys, in the same proportions. It turns
// cluster.extra_data, which would move in no time, into keys. The keys that it removes become extra data, so that
// forks take as long as with all of them.
func (s *sampler) fewerKeys() (set patch.Patch) {
	const small = 10_000 // keys; so few cost nothing, and may decide where the load goes
	settings, written := s.before.trial.Settings(), s.before.trial.Written()
	extra := float64(settings.Cluster.ExtraData)
	share := s.before.keyShare()
	removed := float64((1 - share) * extra)
	if extra > 0 {
		set = set.Set(patch.Workload(sampleName), patch.Set("kind", "keys").Set("keys", "extra-data:%d").
			Set("count", int64(math.Ceil(share*settings.Cluster.Extra().Keys()))).
			Set("value_size", settings.Cluster.Extra().ValueBytes()).
			Set("rate", "1/s").Set("mix", patch.Set(patch.Key("exists"), 1)))
	}
	for i := range settings.Workloads {
		w := &settings.Workloads[i]
		count, path := settings.CountWithTenants(w), patch.Workload(w.Name)
		_, hasCount := written.Written(s.before.trial.Name, path.Join("count"))
		switch {
		case share == 1 || count <= small:
			continue
		case w.ResultingSize > 0:
			set = set.Set(path.Join("total_size"), int64(share*float64(w.ResultingSize)))
		case hasCount || w.PartOf == "":
			set = set.Set(path.Join("count"), max(w.Tags.Count, int(math.Ceil(share*float64(count)))))
		}
		removed += float64((1 - share) * settings.DataSize(w))
	}
	const nearlyFull = 0.9 // Extra data cannot be evicted.
	if s.before.use[result.MemoryResource] > nearlyFull {
		removed = 0
	}
	if extra+removed > 0 {
		set = set.Set("cluster.extra_data", int64(removed))
	}
	return set
}

// describe converts the result of t, in which slots have moved for the given time.
func (s *sampler) describe(t lab.Trial, run *result.Strategy, took time.Duration) (*result.ReshardingSample, error) {
	m := &run.Migrations[0]
	keys, bytes, err := s.lab.SlotContents(t)
	if err != nil {
		return nil, err
	}
	var touchedKeys, touchedBytes float64
	for _, slot := range s.slots[:min(len(s.slots), int(m.Slots.Mean)+1)] {
		touchedKeys += keys[slot]
		touchedBytes += float64(bytes[slot] - t.Settings().Cluster.ExtraData/slots.Count)
	}
	done := work{
		roundTrips: m.RoundTrips.Mean,
		keys:       m.Keys.Mean,
		bytes:      m.Keys.Mean * touchedBytes / max(1, touchedKeys),
	}
	out := &result.ReshardingSample{
		IsAtomic: s.isAtomic,
		Slots:    int(m.Slots.Mean),
		Seconds:  s.estimate(done, took),
		Stall:    m.BlockSource.Mean,
		Pause:    m.Pause.Mean,
	}
	out.BatchSize = s.batchSize
	if s.isAtomic { // A real task is like the simulated one if it has as many keys.
		out.BatchSize = max(1, int(float64(out.Slots)*s.before.keyShare()))
	}
	// With fewer keys, the run hands over more slots per second than the real resharding does.
	pace := float64(len(s.layout.moving())) / out.Seconds[0] * took.Seconds() / max(1, m.Slots.Mean)
	out.Redirects = (run.Redirects.Ask + float64(run.Redirects.Moved*min(1, pace))) / took.Seconds()

	out.Check = t.Check(run)
	out.Check.Run.Expect = result.ExpectAny
	return out, nil
}

// work measures a migration.
type work struct{ roundTrips, keys, bytes float64 }

// estimate returns the range of the time in seconds that all slots take to move, if some work took the given time.
//
// A migration spends its time on round trips and on bytes or, if it is atomic, on keys and on bytes. The run does not
// say how much on each, so the two ends assume that one of them takes it all.
func (s *sampler) estimate(done work, took time.Duration) [2]float64 {
	var all work
	tasks := map[[2]slots.Owner]bool{}
	for _, slot := range s.layout.moving() {
		keys := s.real.keys[slot]
		batches := math.Ceil(keys / float64(s.batchSize))
		// Two commands open a slot, one finds it empty, and one tells each primary. A batch takes three.
		all.roundTrips += float64(3+s.layout.primaries) + float64(3*batches)
		all.keys += keys
		all.bytes += s.real.bytes[slot]
		tasks[[2]slots.Owner{s.layout.before[slot], s.layout.after[slot]}] = true
	}
	a, b := all.roundTrips/done.roundTrips, all.bytes/done.bytes
	switch {
	case s.isAtomic && done.keys == 0:
		a, b = float64(len(tasks)), float64(len(tasks))
	case s.isAtomic:
		a = all.keys / done.keys
	case done.keys == 0:
		b = a
	}
	return [2]float64{min(a, b) * took.Seconds(), max(a, b) * took.Seconds()}
}
