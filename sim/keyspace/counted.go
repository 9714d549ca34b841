package keyspace

import (
	"fmt"
	"math"
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// This file describes the keys that are only counted: those that a [Sample] leaves out, and the extra data. No client
// uses them, so a node needs only their total size, unless slots can move. Then they are numbered within each slot, and
// migrate like any other key.

// The numbers of the counted keys in a slot are in [firstCounted, endCounted).
const firstCounted, endCounted wire.Key = 1 << 31, math.MaxUint32

var allCounted = Span{firstCounted, endCounted}

// IsCounted reports whether key is only counted. Its number is then unique only within its slot, and is not an index
// into a [Dataset].
func IsCounted(key wire.Key) bool { return key >= firstCounted }

const countedName = "counted:%d:%d"

// NameIn is like [Dataset.Name], but also names a counted key of slot. That name does not hash to the slot.
func (d *Dataset) NameIn(slot slots.Slot, key wire.Key) string {
	if IsCounted(key) {
		return fmt.Sprintf(countedName, slot, key-firstCounted)
	}
	return d.Name(key)
}

// ParseCounted returns the counted key to which [Dataset.NameIn] gives the name, and whether there is one.
func (k *Keys) ParseCounted(name string) (ref wire.KeyRef, ok bool) {
	_, err := fmt.Sscanf(name, countedName, &ref.Slot, &ref.Key)
	ok = err == nil && ref.Slot < slots.Count && int(ref.Key) < k.countedIn(ref.Slot).Len()
	ref.Key += firstCounted
	return ref, ok
}

// Extra describes the data that belongs to no workload. Every slot holds an equal part, which is never evicted.
type Extra struct {
	Bytes    int64 // of memory, in the whole cluster
	KeyBytes int64 // of memory for each key, with its value; 0 means DefaultExtraKeyBytes
}

// DefaultExtraKeyBytes is the assumed value of [Extra.KeyBytes].
const DefaultExtraKeyBytes = 1100

func (e Extra) keyBytes() int64 {
	if e.KeyBytes == 0 {
		return DefaultExtraKeyBytes
	}
	return e.KeyBytes
}

// Of returns the part of e that is in the slots of a primary.
func (e Extra) Of(owners *slots.Table, primary slots.Owner) Extra {
	if e.Bytes == 0 || primary == slots.None {
		return Extra{}
	}
	share := float64(owners.Owned(primary).Len()) / slots.Count
	return Extra{int64(share * float64(e.Bytes)), e.KeyBytes}
}

// Keys returns the number of keys in e.
func (e Extra) Keys() float64 { return float64(e.Bytes) / float64(e.keyBytes()) }

// ValueBytes returns the size of each value in e, which is a string.
func (e Extra) ValueBytes() int64 {
	const overhead = 100 // the name, the headers and the entry in the hash table
	return max(1, e.keyBytes()-overhead)
}

// Amount returns the size of e.
func (e Extra) Amount() Amount {
	return Amount{ExtraKeys: e.Keys(), Bytes: float64(e.Bytes), SnapshotBytes: float64(e.Bytes)}
}

// A countedGroup holds the counted keys of one sample, or those of the extra data.
type countedGroup struct {
	Sample        // zero for the extra data
	each   Amount // mean size of a key
	value  int64  // size of each value of the extra data
	inSlot []Span // the keys that exist at the start
}

func (g *countedGroup) isExtra() bool { return g.End == 0 }

// NumberCounted divides the counted keys among the slots, so that they can migrate, and updates needs to match. A
// primary starts with only those that fit. Call it before [New]. Without samples, needs may be nil.
func (k *Keys) NumberCounted(extra Extra, needs *Needs, owners *slots.Table) {
	var counts [][]float64 // by group and slot
	for _, s := range k.Samples {
		inSlot, each := k.measureUnsampled(s)
		k.groups = append(k.groups, countedGroup{Sample: s, each: each})
		counts = append(counts, inSlot)
	}
	if counts != nil {
		k.keepThoseThatFit(counts, extra, needs, owners)
	}
	if extra.Bytes > 0 {
		one := Extra{extra.keyBytes(), extra.keyBytes()}
		k.groups = append(k.groups, countedGroup{each: one.Amount(), value: one.ValueBytes()})
		counts = append(counts, slices.Repeat([]float64{extra.Keys() / slots.Count}, slots.Count))
	}
	next := slices.Repeat([]wire.Key{firstCounted}, slots.Count)
	for i := range k.groups {
		g, remainder := &k.groups[i], 0.5
		g.inSlot = make([]Span, slots.Count)
		for slot, first := range next {
			var keys float64
			keys, remainder = math.Modf(counts[i][slot] + remainder)
			next[slot] += wire.Key(min(keys, float64(endCounted-first)))
			g.inSlot[slot] = Span{first, next[slot]}
		}
	}
}

// measureUnsampled returns the number of keys that s leaves out in each slot, and their mean size.
//
// Keys that hash at random have a count per slot whose variance is about its mean. Multiplying such counts by the
// weight would magnify that noise, so every slot gets the mean. A larger variance is due to hash tags, and is real.
func (k *Keys) measureUnsampled(s Sample) (inSlot []float64, each Amount) {
	inSlot = make([]float64, slots.Count)
	var sum Amount
	count := func(key wire.Key, sign float64) {
		inSlot[k.SlotOf(key)] += sign
		sum = sum.Plus(sign, k.amountOf(key))
	}
	for key := s.First; key < s.End; key++ {
		count(key, 1)
	}
	mean, squares := float64(sum.Keys/slots.Count), 0.0
	for _, n := range inSlot {
		squares += float64((n - mean) * (n - mean))
	}
	const maxDispersion = 4 // The CRC16 of consecutive numbers is not quite random.
	isEven := squares < maxDispersion*sum.Keys
	for _, key := range k.Missing {
		if s.has(key) {
			count(key, -1)
		}
	}
	for slot, n := range inSlot {
		if isEven {
			n = sum.Keys / slots.Count
		}
		inSlot[slot] = max(0, n*(s.Weight-1))
	}
	each = Amount{}.Plus(1/max(1, sum.Keys), sum)
	each.Keys = 1
	return inSlot, each
}

// keepThoseThatFit stores the given counts of the samples' groups in needs, and then reduces them to fit maxmemory.
func (k *Keys) keepThoseThatFit(counts [][]float64, extra Extra, needs *Needs, owners *slots.Table) {
	for slot := range needs {
		var sum Amount
		for i := range counts {
			sum = sum.Plus(counts[i][slot], k.groups[i].each)
		}
		needs[slot].Unsampled = sum
		if simulated := &needs[slot].Simulated; simulated.Keys == 0 {
			simulated.Bytes = min(1, sum.Keys) * float64(k.Slot)
		}
	}
	for primary := range slices.Max(owners[:]) + 1 {
		need, owned := needs.Of(owners, primary), owners.Owned(primary)
		fit := k.UnsampledThatFit(need, float64(extra.Of(owners, primary).Bytes))
		for _, inSlot := range counts {
			for slot := range owned.All {
				inSlot[slot] *= fit.Keys / max(1, need.Unsampled.Keys)
			}
		}
	}
}

// countedIn returns the numbered keys that slot has at the start.
func (k *Keys) countedIn(slot slots.Slot) Span {
	if k.groups == nil {
		return Span{}
	}
	return Span{firstCounted, k.groups[len(k.groups)-1].inSlot[slot].End}
}

// InitialCounted returns the number and the snapshot size of the counted keys that slot has at the start. They are 0
// without [Keys.NumberCounted].
func (k *Keys) InitialCounted(slot slots.Slot) (keys, bytes int64) {
	for i := range k.groups {
		g := &k.groups[i]
		bytes += int64(float64(g.inSlot[slot].Len()) * g.each.SnapshotBytes)
	}
	return int64(k.countedIn(slot).Len()), bytes
}

// A Shape holds what decides the cost of moving a key.
type Shape struct {
	Name, Value int64  // bytes on the wire
	Elements    uint32 // 0 for a string
}

// ShapeOf returns the shape of a key in slot. A key that a sample leaves out has that of a random key in the sample.
// It requires an [Index].
func (k *Keys) ShapeOf(slot slots.Slot, key wire.Key) Shape {
	for i := 0; IsCounted(key); i++ {
		switch g := &k.groups[i]; {
		case key >= g.inSlot[slot].End:
		case g.isExtra():
			return Shape{Name: wire.KeyBytes, Value: g.value}
		default:
			key = g.First + wire.Key(sim.Below(sim.Mix(uint64(slot)<<32|uint64(key)), int(g.End-g.First)))
		}
	}
	shape := Shape{Name: k.NameBytes(key), Value: int64(k.Index.ValueSize(key))}
	if k.Elements != nil {
		shape.Elements = k.Elements[key]
	}
	return shape
}

// MeanValueSize returns the mean value size of some keys in slot, or 0 if there are none.
func (k *Keys) MeanValueSize(slot slots.Slot, keys []wire.Key) (bytes int64) {
	for _, key := range keys {
		bytes += k.ShapeOf(slot, key).Value
	}
	return bytes / int64(max(1, len(keys)))
}
