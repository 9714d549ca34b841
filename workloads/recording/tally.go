package recording

import (
	"maps"

	"hotslot/sim/wire"
)

// A tally follows the size of a key as the recorded server saw it. It tells new members from repeated ones, which a
// simulated node cannot. The node still decides what a command does, because it may reject it or have lost the key.
type tally struct {
	Contents
	unnamed uint32              // elements from before the recording, which any name may refer to
	members map[uint64]struct{} // hashes of the names that were added, and not removed by name
}

// tallyOf returns the tally of key, or nil if the key keeps its size.
func (p *Player) tallyOf(key int) *tally {
	u := &p.recording.usage[key]
	if !u.resizes(&p.assumed) {
		return nil
	}
	t := p.tallies[key]
	if t == nil {
		t = &tally{Contents: u.initial(&p.assumed)}
		t.unnamed = t.Elements
		p.tallies[key] = t
	}
	return t
}

// follow applies e to the tallies of its keys. It sets the Count and the Length of the current command.
func (p *Player) follow(e *entry) {
	c, t := e.as, p.tallyOf(p.Keys[0])
	p.Count, p.Length = e.count, 0
	if t != nil && e.count == wire.All && e.leftOut() > 0 {
		p.Count = max(1, t.Elements-min(t.Elements, e.leftOut()))
	}
	switch {
	case c.Deletes() || c.Overwrites():
		for _, key := range p.Keys {
			p.tallyOf(key).reset(c, p.sentBytes(e))
		}
	case t == nil || !c.Writes():
	case transfers(c, p.Keys):
		if to := p.tallyOf(p.Keys[1]); to != nil {
			*to = *t
			to.members = maps.Clone(t.members)
		}
		if c.Renames() {
			t.reset(c, 0)
		}
	case c.ValueType() != t.Type:
	case t.Type == "string":
		p.Length = t.lengthen(e, p.sentBytes(e))
	case c.Moves():
		n, bytes := t.remove(e, 1)
		if to := p.tallyOf(p.Keys[len(p.Keys)-1]); to != nil && n > 0 {
			to.add(e, bytes, false)
		}
	case c.Removes():
		t.remove(e, c.Count(e.count))
		p.Length = t.spared(e)
		if e.namesMembers() {
			p.Length = t.Elements
		}
	case c.MayLengthen():
		t.add(e, p.sentBytes(e), p.assumed.Grows != nil)
		if e.namesMembers() {
			p.Length = t.Elements
		}
	}
	if t != nil && c.Trims() {
		t.trim(c.Count(p.Count))
	}
}

// reset empties t, which may be nil, for a command that deletes it or stores a string of the given size.
func (t *tally) reset(c wire.Command, bytes uint32) {
	if t == nil {
		return
	}
	*t = tally{Contents: Contents{Type: t.Type, Resizes: true}}
	if c.Overwrites() && t.Type == "string" {
		t.Bytes = bytes
	}
}

// remember adds the names in e to the members.
func (t *tally) remember(e *entry) {
	if t.members == nil {
		t.members = map[uint64]struct{}{}
	}
	for name := range e.members {
		t.members[hashName(name)] = struct{}{}
	}
}

// add adds the new elements of e, given the total size of all its elements. A CSV file has no names, so its writes
// are taken to update the fields of a hash, and to add to any other collection.
func (t *tally) add(e *entry, bytes uint32, allAreNew bool) {
	n := e.elements()
	length := sum(t.Elements, n)
	switch {
	case allAreNew || !e.namesMembers():
	case e.rest != nil:
		t.remember(e)
		length = min(length, max(t.Elements, t.unnamed, uint32(len(t.members))))
	case t.Type == "hash":
		length = max(t.Elements, n)
	}
	t.Bytes = max(bytes, sum(t.Bytes, product(length-t.Elements, bytes/n)))
	t.Elements = length
}

// remove removes those of the n elements of e that exist, and returns their number and total size.
func (t *tally) remove(e *entry, n uint32) (elements, bytes uint32) {
	if e.namesMembers() && e.rest != nil {
		known := len(t.members)
		for name := range e.members {
			delete(t.members, hashName(name))
		}
		n = uint32(known - len(t.members))
	}
	before := t.Contents
	t.trim(max(t.Elements-min(t.Elements, n), t.spared(e)))
	return before.Elements - t.Elements, before.Bytes - t.Bytes
}

// spared returns the length below which removal e does not take t. A removal by name or by value may well match none of
// the elements from before the recording.
func (t *tally) spared(e *entry) uint32 {
	if isPop := e.as.ReturnsValues() && !e.namesMembers(); isPop || e.as.Syntax().Count == wire.CountRange {
		return e.leftOut()
	}
	return t.unnamed
}

// trim removes the elements beyond the given length.
func (t *tally) trim(length uint32) {
	if length < t.Elements {
		t.Bytes = uint32(uint64(t.Bytes) * uint64(length) / uint64(t.Elements))
		t.Elements = length
	}
}

// lengthen applies e, which sends the given bytes, to a string. It returns the [wire.Op.Length] of e.
func (t *tally) lengthen(e *entry, bytes uint32) uint32 {
	switch e.as.Growth() {
	case wire.ByValue:
		t.Bytes = sum(t.Bytes, bytes)
		return 0
	case wire.ToByteOffset:
		bytes = sum(countAt(e.rest, 0), bytes)
	case wire.ToBitOffset:
		bytes = countAt(e.rest, 0)/8 + 1
	case wire.ByCardinality:
		if t.Bytes < denseBytes {
			t.remember(e)
		}
		bytes = hyperLogLogBytes(len(t.members))
	default:
		return 0
	}
	t.Bytes = max(t.Bytes, min(bytes, maxValueBytes))
	return t.Bytes
}

// denseBytes is the size of a full HyperLogLog (HLL_DENSE_SIZE).
const denseBytes = 12_304

// hyperLogLogBytes returns the size of a HyperLogLog of n distinct elements, according to the table in hyperloglog.c.
func hyperLogLogBytes(n int) uint32 {
	const empty, perElement, maxSparse = 18, 2, 1700 // It then exceeds the default hll-sparse-max-bytes.
	if n > maxSparse {
		return denseBytes
	}
	return uint32(empty + perElement*n)
}
