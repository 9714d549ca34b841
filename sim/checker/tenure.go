package checker

import (
	"slices"

	"hotslot/sim/keyspace"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Tenure is what clients wanted of a slot while it was a node's.
type Tenure struct {
	Node     slots.Owner
	Slot     slots.Slot
	Commands uint64   // on any node
	Key      wire.Key // with the most commands of primaries, …
	OfKey    uint64   // … and how many that were
	OfNode   uint64   // commands of the node meanwhile, for any slot
	Replicas Reads    // the same of the node's replicas
}

// Reads are what the replicas of a node executed during a tenure.
type Reads struct {
	Key   wire.Key // with the most reads, …
	OfKey uint64   // … and how many that were
	All   uint64   // for any slot
}

// tenures follow slots from owner to owner. As long as none changes its owner nothing is kept, since the counts of the
// whole run are the owner's then.
type tenures struct {
	owner  *slots.Table
	over   []Tenure
	keys   *keyspace.Index // nil as long as no slot has changed its owner
	before []uint32        // by key: its commands when its slot changed owner last
	ofSlot []uint64        // by slot: likewise
	ofNode []uint64        // by slot: those of its new owner

	readBefore []uint32 // as before, for reads of replicas; nil as long as there are none
	ofReplicas []uint64 // as ofNode, for those of the new owner's replicas
	served     []uint64 // by node: reads of its replicas, as far as addReads has added them
	added      []uint64 // by node: its own reads as a replica, likewise
}

// ownerChanged looks for the new owner of slots, who says so first. Commands on keys that were migrated earlier (ASK)
// count as the old owner's.
func (c *Checker) ownerChanged(e wire.Event) {
	switch hashed := c.Shape.By == slots.HashSlots; {
	case c.Keys.Count == 0:
	case !hashed && e.Kind == wire.EventBecamePrimary:
		c.newTenures(0, slots.Count-1, e.Node)
	case hashed && e.Kind == wire.EventSlotOwner && e.About == e.Node:
		c.newTenures(int(e.A), int(e.B), e.Node)
	}
}

// newTenures gives slots to a node.
func (c *Checker) newTenures(first, last int, node slots.Owner) {
	t := &c.tenures
	if t.owner == nil {
		t.owner = new(*c.Shape.Table())
	}
	added := false
	for slot := first; slot <= last; slot++ {
		if t.owner[slot] == node {
			continue
		}
		if t.keys == nil {
			t.keys = keyspace.NewIndex(c.Keys.Slots, c.Keys.Values, nil) // the nodes' one must stay unsorted
			t.before, t.ofSlot = make([]uint32, len(c.Keys.Slots)), make([]uint64, slots.Count)
			t.ofNode, t.ofReplicas = make([]uint64, slots.Count), make([]uint64, slots.Count)
			t.served, t.added = make([]uint64, len(c.Nodes)), make([]uint64, len(c.Nodes))
		}
		if !added {
			c.addReads(t.owner[slot])
			added = true
		}
		one := c.tenure(slots.Slot(slot))
		for _, key := range t.keys.In(one.Slot) {
			if n := c.Meter.KeyCommands.Of(key); n > 0 {
				t.count(&one, key, n)
				t.before[key] = uint32(n)
			}
			if t.readBefore != nil {
				n := c.Meter.ReplicaReads.Of(key)
				t.countReads(&one, key, n)
				t.readBefore[key] = uint32(n)
			}
		}
		if one.Commands > 0 {
			t.over = append(t.over, one)
		}
		t.ofSlot[slot] = c.Meter.Slots[slot].Commands
		t.owner[slot], t.ofNode[slot] = node, c.Nodes[node].Usage().Commands
		t.ofReplicas[slot] = t.served[node]
	}
}

// addReads adds what replicas have executed since the last call to the reads of their primaries. A node that has
// been promoted since then read for the owner that it replaced.
func (c *Checker) addReads(replaced slots.Owner) {
	t := &c.tenures
	if c.Meter.ReplicaReads == nil {
		return
	}
	if t.readBefore == nil {
		t.readBefore = make([]uint32, len(t.before))
	}
	for i, n := range c.Nodes {
		of, reads := n.PrimaryOf(), n.Usage().AsReplica
		if of == slots.Owner(i) {
			of = replaced
		}
		if of != slots.None {
			t.served[of] += reads - t.added[i]
		}
		t.added[i] = reads
	}
}

// tenure returns that of a slot's present owner, without its hottest key.
func (c *Checker) tenure(slot slots.Slot) Tenure {
	t := &c.tenures
	one := Tenure{Node: t.owner[slot], Slot: slot, Commands: c.Meter.Slots[slot].Commands - t.ofSlot[slot]}
	if one.Node != slots.None {
		one.OfNode = c.Nodes[one.Node].Usage().Commands - t.ofNode[slot]
		one.Replicas.All = t.served[one.Node] - t.ofReplicas[slot]
	}
	return one
}

// count notes how many commands there were for a key of a tenure's slot since the run began.
func (t *tenures) count(one *Tenure, key wire.Key, commands uint64) {
	if n := uint64(uint32(commands) - t.before[key]); n > one.OfKey {
		one.Key, one.OfKey = key, n
	}
}

// countReads is count for the reads of replicas.
func (t *tenures) countReads(one *Tenure, key wire.Key, reads uint64) {
	if n := uint64(uint32(reads) - t.readBefore[key]); n > one.Replicas.OfKey {
		one.Replicas.Key, one.Replicas.OfKey = key, n
	}
}

// Tenures returns who had which slots, and what clients wanted of them meanwhile; nil if no slot has changed its owner.
func (c *Checker) Tenures() []Tenure {
	t := &c.tenures
	if t.keys == nil {
		return nil
	}
	c.addReads(slots.None)
	all := append(make([]Tenure, 0, len(t.over)+slots.Count), t.over...)
	for slot := range slots.Slot(slots.Count) {
		all = append(all, c.tenure(slot))
	}
	for key, n := range c.Meter.KeyCommands.Used() {
		t.count(&all[len(t.over)+int(c.Keys.SlotOf(key))], key, n)
	}
	if reads := c.Meter.ReplicaReads; reads != nil {
		for key, n := range reads.Used() {
			t.countReads(&all[len(t.over)+int(c.Keys.SlotOf(key))], key, n)
		}
	}
	return slices.DeleteFunc(all, func(one Tenure) bool { return one.Commands == 0 })
}
