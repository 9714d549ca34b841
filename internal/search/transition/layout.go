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

	isExact   bool // the primaries must get exactly these slots
	isAtStake bool // they should, but the provider chooses the slots
}

// newLayout plans the resharding. For a target with equal ranges, it does what redis-cli --cluster rebalance does,
// unless the hot or large slots would then be divided worse than in the runs that have confirmed the target.
func (p *planner) newLayout(sizes []int64) (l *layout, err error) {
	from, to := p.today.cluster().Primaries, p.target.cluster().Primaries
	l = &layout{before: cmp.Or(p.today.owners, slots.Even(1)), primaries: max(from, to)}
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
		if !isWorse(loads) && !isWorse(sizes) {
			return l, nil
		}
		if p.today.Settings().Provider() != "" {
			l.isAtStake = true
			return l, nil
		}
	}
	l.after, l.isExact = matched(l.before, p.target.owners, from, to, sizes), true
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

// describeSlots adds the slot ranges and the resharding to t.
func (p *planner) describeSlots(ctx context.Context, t *result.Transition) error {
	keys, sizes, err := p.lab.SlotContents(p.target.Trial)
	if err != nil {
		return err
	}
	l, err := p.newLayout(sizes)
	if err != nil || l.moving() == nil {
		return err
	}
	if l.isExact {
		t.SlotRanges = scenario.SlotLists(l.after, l.primaries)
	}
	t.Resharding = &result.Resharding{DependsOnLayout: l.isAtStake}
	stored := 1 / max(1, p.Run.Memory) // Full nodes have evicted the rest.
	extraKeys := p.target.cluster().Extra().Keys() / slots.Count
	for _, slot := range l.moving() {
		t.Resharding.Slots++
		t.Resharding.Keys += float64(stored * (keys[slot] + float64(extraKeys)))
		t.Resharding.Bytes += float64(stored * float64(sizes[slot]))
	}
	if p.today.Settings().Provider() != "" || p.WithoutSample {
		return nil
	}
	return p.sample(ctx, l, t.Resharding)
}

// largest returns the most that any primary has of an amount that is given for each slot.
func largest(amounts []int64, owners *slots.Table) int64 {
	totals := make([]int64, slices.Max(owners[:])+1)
	for slot, owner := range owners {
		totals[owner] += amounts[slot]
	}
	return slices.Max(totals)
}
