package transition

import (
	"cmp"
	"context"
	"slices"

	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// This file decides which slots move.

// A layout holds the owners of the slots around a resharding.
type layout struct {
	// These tables number today's primaries as today, and new ones after them.
	before, after *slots.Table
	primaries     int // including those that are added or removed

	final     *slots.Table // like after, but without gaps in the numbers
	isExact   bool         // the primaries must get exactly these slots
	isAtStake bool         // they should, but the provider chooses the slots
}

// newLayout plans the resharding. For a target with equal ranges, it does what redis-cli --cluster rebalance does,
// unless the hot or large slots would then be divided worse than in the runs that have confirmed the target.
func (p *planner) newLayout() (*layout, error) {
	from, to := p.today.cluster().Primaries, p.target.cluster().Primaries
	l := &layout{before: cmp.Or(p.today.owners, slots.Even(1)), primaries: max(from, to)}
	sizes, err := p.lab.SlotSizes(p.target.Trial)
	if err != nil {
		return nil, err
	}
	if !p.target.hasCustomSlots() {
		if l.after, err = rebalanced(l.before, from, to); err != nil {
			return nil, err
		}
		loads, err := p.lab.SlotLoads(p.target.Trial)
		if err != nil {
			return nil, err
		}
		isWorse := func(amounts []int64) bool {
			const noise = 1.08 // of the samples behind the amounts
			return float64(largest(amounts, l.after)) > noise*float64(largest(amounts, p.target.owners))
		}
		l.final = l.after
		if !isWorse(loads) && !isWorse(sizes) {
			return l, nil
		}
		if p.today.Settings().Provider() != "" {
			l.final, l.isAtStake = p.target.owners, true
			return l, nil
		}
	}
	l.after, l.final, l.isExact = matched(l.before, p.target.owners, from, to, sizes), p.target.owners, true
	return l, nil
}

// rebalanced returns the owners after redis-cli has filled the new primaries, or emptied the last ones.
func rebalanced(before *slots.Table, from, to int) (*slots.Table, error) {
	l := &migration.Layout{Owners: before}
	options := migration.RebalanceOptions{Threshold: migration.DefaultThreshold, UseEmpty: true}
	options.Algorithm, _ = migration.LookupAlgorithm("redis-cli")
	for primary := range max(from, to) {
		weight := migration.One
		if primary >= to {
			weight = 0
		}
		l.Nodes = append(l.Nodes, slots.Owner(primary))
		options.Weights = append(options.Weights, weight)
	}
	plan, err := migration.Rebalance(l, options)
	if err == nil {
		l, err = l.Apply(plan)
	}
	if err != nil {
		return nil, err
	}
	return l.Owners, nil
}

// matched returns the table wanted with its primaries renumbered, so that most of the data stays where it is.
func matched(before, wanted *slots.Table, from, to int, sizes []int64) *slots.Table {
	type pair struct{ old, new slots.Owner }
	var pairs []pair
	shared := map[pair]int64{}
	for slot := range before {
		p := pair{before[slot], wanted[slot]}
		if shared[p] == 0 {
			pairs = append(pairs, p)
		}
		shared[p] += 1 + sizes[slot]
	}
	slices.SortStableFunc(pairs, func(a, b pair) int { return cmp.Compare(shared[b], shared[a]) })
	numbers, isTaken := slices.Repeat([]slots.Owner{slots.None}, to), make([]bool, max(from, to))
	for _, p := range pairs {
		if numbers[p.new] == slots.None && !isTaken[p.old] {
			numbers[p.new], isTaken[p.old] = p.old, true
		}
	}
	for i := range numbers {
		if numbers[i] == slots.None {
			numbers[i] = slots.Owner(slices.Index(isTaken, false))
			isTaken[numbers[i]] = true
		}
	}
	after := new(slots.Table)
	for slot, owner := range wanted {
		after[slot] = numbers[owner]
	}
	return after
}

// Moves returns the slots that each primary must take over to turn today's placement into the target's. Both trials
// must use hash slots. It returns the errors of [lab.Lab.Owners] and [lab.Lab.SlotSizes].
func Moves(l *lab.Lab, today, target lab.Trial) (all []result.SlotMove, err error) {
	before, err := l.Owners(today)
	if err != nil {
		return nil, err
	}
	wanted, err := l.Owners(target)
	if err != nil {
		return nil, err
	}
	sizes, err := l.SlotSizes(target)
	if err != nil {
		return nil, err
	}
	from, to := today.Settings().Cluster.Primaries, target.Settings().Cluster.Primaries
	takers := matched(before, wanted, from, to, sizes)
	for slot, owner := range before {
		if takers[slot] == owner {
			takers[slot] = slots.None
		}
	}
	for primary := range max(from, to) {
		move := result.SlotMove{To: primary, IsNew: primary >= from}
		for _, r := range slots.Ranges(takers, slots.Owner(primary)) {
			move.Ranges = append(move.Ranges, r.String())
		}
		if move.Ranges != nil {
			all = append(all, move)
		}
	}
	return all, nil
}

// moving returns the slots that change their owner, in ascending order.
func (l *layout) moving() (all []slots.Slot) {
	for slot := range slots.Slot(slots.Count) {
		if l.before[slot] != l.after[slot] {
			all = append(all, slot)
		}
	}
	return all
}

// describeSlots adds the slot ranges and the resharding to a step that starts in the given state.
func (p *planner) describeSlots(ctx context.Context, out *result.TransitionStep, before *state) (err error) {
	if out.Kind == result.NewClusterStep && p.target.hasCustomSlots() {
		out.SlotRanges = scenario.SlotLists(p.target.owners, out.After.Shards)
	}
	l := p.layout
	if out.Kind != result.ReshardingStep || l == nil {
		return nil
	}
	if l.isExact {
		out.SlotRanges = scenario.SlotLists(l.after, l.primaries)
	}
	moving, data := l.moving(), before.data()
	if moving == nil {
		return nil
	}
	r := &result.Resharding{Slots: len(moving), DependsOnLayout: l.isAtStake}
	out.Resharding = r
	if before.trial.Settings().Cluster.ExtraData > 0 {
		r.ExtraKeyBytes = int(before.trial.Settings().Cluster.Extra().ValueBytes())
	}
	gives, takes := make([]bool, l.primaries), make([]bool, l.primaries)
	for _, slot := range moving {
		r.Keys += data.keys[slot]
		r.Bytes += data.bytes[slot]
		from, to := l.before[slot], l.after[slot]
		gives[from], takes[to] = true, true
		r.Exchanges = r.Exchanges || takes[from] || gives[to]
	}
	if before.trial.Settings().Provider() != "" || p.WithoutSample {
		return nil
	}
	const timesTheMean, noticeable = 20, 10e6
	slot := slices.MaxFunc(moving, func(a, b slots.Slot) int { return cmp.Compare(data.bytes[a], data.bytes[b]) })
	if bytes := data.bytes[slot]; bytes > max(noticeable, timesTheMean*r.Bytes/float64(r.Slots)) {
		r.Largest = &result.LargeSlot{Slot: int(slot), Bytes: bytes}
	}
	r.Sample, err = p.sample(ctx, before)
	return err
}
