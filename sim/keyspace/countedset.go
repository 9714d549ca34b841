package keyspace

import (
	"maps"
	"math"
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A CountedSet holds the counted keys of a node or a snapshot.
type CountedSet struct {
	total Amount

	// The other fields are used only after [Keys.NumberCounted].
	whole    slots.Set            // slots that still have their initial keys
	changed  map[slots.Slot]spans // the keys in the other slots
	inGroup  []int                // number of keys, by index in Keys.groups
	nonempty int64                // number of slots with keys
}

// Clone returns a deep copy of c.
func (c *CountedSet) Clone() CountedSet {
	clone := CountedSet{c.total, c.whole, maps.Clone(c.changed), slices.Clone(c.inGroup), c.nonempty}
	for _, slot := range slices.Sorted(maps.Keys(c.changed)) {
		clone.changed[slot] = slices.Clone(c.changed[slot])
	}
	return clone
}

// in returns the keys of c in slot.
func (c *CountedSet) in(k *Keys, slot slots.Slot) spans {
	if c.whole.Has(slot) {
		return spans{k.countedIn(slot)}
	}
	return c.changed[slot]
}

// InitCounted gives the node the counted keys in the slots of a primary. Without samples, needs may be nil.
func (db *DB) InitCounted(extra Extra, needs *Needs, owners *slots.Table, primary slots.Owner) {
	c := &db.counted
	extra = extra.Of(owners, primary)
	c.inGroup = make([]int, len(db.groups))
	switch {
	case primary == slots.None:
	case db.groups != nil:
		for slot := range owners.Owned(primary).All {
			if db.countedIn(slot).Len() > 0 {
				c.whole.Add(slot)
				c.nonempty++
			}
			for i := range db.groups {
				c.inGroup[i] += db.groups[i].inSlot[slot].Len()
			}
		}
		db.sumCounted()
	case db.Samples != nil:
		unsampled := db.UnsampledThatFit(needs.Of(owners, primary), float64(extra.Bytes))
		db.setUnsimulated(extra.Amount().Plus(1, unsampled))
	default:
		db.setUnsimulated(extra.Amount())
	}
}

// sumCounted updates the size of the node's counted keys from their numbers.
func (db *DB) sumCounted() {
	var sum Amount
	for i, n := range db.counted.inGroup {
		sum = sum.Plus(float64(n), db.groups[i].each)
	}
	db.setUnsimulated(sum)
}

// SnapshotCounted is like [DB.Snapshot] for the counted keys.
func (db *DB) SnapshotCounted() CountedSet { return db.counted.Clone() }

// ReplaceCounted is like [DB.Replace] for the counted keys. With [NotLost], those that c lacks count as deleted.
func (db *DB) ReplaceCounted(c CountedSet, l LossCause) {
	for slot := slots.Slot(0); db.groups != nil && slot < slots.Count; slot++ {
		lost := spans(db.CountedSpans(slot))
		for _, s := range c.in(db.Keys, slot) {
			lost = lost.put(s, false)
		}
		for _, s := range lost {
			db.RecordCountedLoss(slot, s, l)
		}
	}
	c.inGroup = extend(c.inGroup, len(db.groups))
	db.counted = c
	db.setUnsimulated(c.total)
}

// CountedSpans returns a copy of the counted keys that the node holds in slot.
func (db *DB) CountedSpans(slot slots.Slot) []Span { return slices.Clone(db.counted.in(db.Keys, slot)) }

// CountedKeysIn returns the number of counted keys that the node holds in slot. It is 0 unless slots can move.
func (db *DB) CountedKeysIn(slot slots.Slot) int {
	if db.groups == nil {
		return 0
	}
	return db.counted.in(db.Keys, slot).count(allCounted)
}

// Holds is like [DB.Has], but key may be a counted one.
func (db *DB) Holds(slot slots.Slot, key wire.Key) bool {
	if IsCounted(key) {
		return db.counted.in(db.Keys, slot).has(key)
	}
	return db.Has(slot, key)
}

// PutCounted adds or removes some counted keys of slot, with their memory.
func (db *DB) PutCounted(slot slots.Slot, s Span, has bool) {
	c := &db.counted
	held, before := c.in(db.Keys, slot), c.total.Keys
	for i := range db.groups {
		part := db.groups[i].inSlot[slot].intersect(s)
		c.inGroup[i] -= held.count(part)
		if has {
			c.inGroup[i] += part.Len()
		}
	}
	if c.changed == nil {
		c.changed = map[slots.Slot]spans{}
	}
	c.whole.Remove(slot)
	c.changed[slot] = held.put(s, has)
	c.nonempty += int64(min(1, len(c.changed[slot])) - min(1, len(held)))
	db.sumCounted()
	db.resizeTable(int(c.total.Keys - before))
}

// EachShapeIn calls f for all keys that the node holds in slot. A call stands for n keys that are like the given one,
// and that use the given memory together. For a simulated key, n is 1.
func (db *DB) EachShapeIn(slot slots.Slot, f func(key wire.Key, shape Shape, n, memory int64)) {
	const maxShapes = 64 // for each group
	db.EachKeyIn(slot, func(key wire.Key) { f(key, db.ShapeOf(slot, key), 1, db.SizeOf(key)) })
	held := db.counted.in(db.Keys, slot)
	for i := range db.groups {
		g := &db.groups[i]
		left := held.count(g.inSlot[slot])
		for shapes := min(left, maxShapes); shapes > 0; shapes-- {
			key, n := held.nth(g.inSlot[slot], left-1), left/shapes
			f(key, db.ShapeOf(slot, key), int64(n), int64(float64(n)*g.each.Bytes))
			left -= n
		}
	}
}

// mixInCounted appends the first count keys of slot to keys, given the first count simulated ones. Those are spread
// among the counted keys at random, so that a slot's traffic moves at the same pace as its keys.
func (db *DB) mixInCounted(slot slots.Slot, count int, simulated, keys []wire.Key) []wire.Key {
	held, order := db.counted.in(db.Keys, slot), sim.NewStream(db.Seed, "node/key-order").Sub(int(slot))
	left := make([]int, len(db.groups))
	for i := range left {
		left[i] = held.count(db.groups[i].inSlot[slot])
	}
	all := db.CountKeysInSlot(slot) + held.count(allCounted)
	for n := all; n > max(0, all-count); n-- {
		group := 0
		for pick := sim.Below(order.At(uint64(n)), n); group < len(left) && pick >= left[group]; group++ {
			pick -= left[group]
		}
		if group == len(left) {
			keys = append(keys, simulated[0])
			simulated = simulated[1:]
			continue
		}
		left[group]--
		keys = append(keys, held.nth(db.groups[group].inSlot[slot], left[group]))
	}
	return keys
}

// groupOf returns the index of the group that a simulated key represents, or -1.
func (k *Keys) groupOf(key wire.Key) int {
	for i := range k.groups {
		if k.groups[i].has(key) {
			return i
		}
	}
	return -1
}

// countInSample adjusts the number of keys that u has of the sample of key.
func (db *DB) countInSample(u *usedMemory, key wire.Key, change int) {
	if i := db.groupOf(key); i >= 0 {
		u.inSample = extend(u.inSample, len(db.groups))
		u.inSample[i] += change
	}
}

// followers are the counted keys that are evicted next, because the simulated key that represented them was.
type followers struct {
	leader Deletion
	slot   slots.Slot // in which to look first
	left   int
}

// followersOf returns the counted keys that share an eviction, so that a node keeps the same part of them as of their
// sample. There are none if the key has only made room for another of the sample.
func (db *DB) followersOf(d Deletion) followers {
	i := db.groupOf(d.Key)
	if i < 0 {
		return followers{}
	}
	others := db.groups[i].Weight - 1
	excess := float64(db.counted.inGroup[i]) - float64(others*float64(db.used.inSample[i]))
	return followers{leader: d, slot: db.SlotOf(d.Key), left: int(min(excess, math.Ceil(others)))}
}

// evictFollower evicts the next of the node's followers, and reports whether there was one.
func (db *DB) evictFollower(at sim.Time) (d Deletion, ok bool) {
	f := &db.used.followers
	i := db.groupOf(f.leader.Key)
	if f.left <= 0 || db.counted.inGroup[i] == 0 {
		return d, false
	}
	inSlot := db.groups[i].inSlot
	for db.counted.in(db.Keys, f.slot).count(inSlot[f.slot]) == 0 {
		f.slot = (f.slot + 1) % slots.Count
	}
	f.left--
	d = f.leader
	d.At = at.Add(d.Duration)
	d.Counted = wire.KeyRef{Key: db.counted.in(db.Keys, f.slot).nth(inSlot[f.slot], 0), Slot: f.slot}
	db.PutCounted(f.slot, SpanOf(d.Counted.Key), false)
	db.RecordCountedLoss(f.slot, SpanOf(d.Counted.Key), NotLost)
	return d, true
}

// countedLosses records what has become of the counted keys of a slot, apart from migrating.
type countedLosses struct {
	latest       [NumLossCauses]spans // by the most recent cause
	gone, erased spans
}

// RecordCountedLoss is like [Index.RecordLoss] for counted keys. With [NotLost], they were evicted or flushed.
func (k *Keys) RecordCountedLoss(slot slots.Slot, s Span, l LossCause) {
	if k.countedLosses == nil {
		k.countedLosses = map[slots.Slot]countedLosses{}
	}
	losses := k.countedLosses[slot]
	for cause := Dropped; cause < NumLossCauses; cause++ {
		losses.latest[cause] = losses.latest[cause].put(s, cause == l)
	}
	switch l {
	case NotLost:
		losses.gone = losses.gone.put(s, true)
	case Erased:
		losses.erased = losses.erased.put(s, true)
	}
	k.countedLosses[slot] = losses
}

// A Fate is the history that some counted keys share.
type Fate struct {
	Span
	Loss      LossCause // see [Index.Loss]
	IsGone    bool      // see [Index.Gone]
	WasErased bool      // a node has restarted without them
}

// Fates divides the initial counted keys of slot into parts that each of the nodes holds entirely or not at all.
func (k *Keys) Fates(slot slots.Slot, nodes []*DB) (all []Fate) {
	losses := k.countedLosses[slot]
	known := slices.Concat(spans{k.countedIn(slot)}, losses.gone, losses.erased, slices.Concat(losses.latest[:]...))
	for _, db := range nodes {
		known = append(known, db.counted.in(k, slot)...)
	}
	var cuts []wire.Key
	for _, s := range known {
		cuts = append(cuts, s.First, s.End)
	}
	slices.Sort(cuts)
	cuts = slices.Compact(cuts)
	for i, end := range cuts[1:] {
		key := cuts[i]
		cause := slices.IndexFunc(losses.latest[:], func(s spans) bool { return s.has(key) })
		all = append(all, Fate{Span{key, end}, LossCause(max(0, cause)), losses.gone.has(key), losses.erased.has(key)})
	}
	return all
}
