package client

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Topology knows what nodes answer to questions about the cluster. A node answers from its own
// view, whether it takes the cluster to be up or not.
type Topology interface {
	// View returns the owner of each slot, as a node believes now.
	View(node sim.ActorID) *slots.Table
	// PrimaryOf returns, as a node answers now to a command, the primary of another node: that
	// one itself if it is a primary, slots.None if it is of no use: it is not known, has failed,
	// or is left out of such answers.
	PrimaryOf(node, other sim.ActorID, question wire.Command) slots.Owner
	// Shard returns the primary whose slots a node serves; slots.None if its process does not run.
	Shard(node sim.ActorID) slots.Owner
	// InSync reports whether a replica has a link to its primary, by its INFO replication.
	InSync(node sim.ActorID) bool
}

// A slotMap is what a process knows of the cluster. Processes share what they learn alike.
type slotMap struct {
	table *slots.Table
	own   bool // nobody else has this table
	*roles
}

// A roles says who is whose replica.
type roles struct {
	primaryOf []slots.Owner // by node; slots.None for those that are not known
	first     []uint32      // by node: where its replicas begin, up to those of the next
	list      []sim.ActorID
	known     []sim.ActorID // in ascending order
}

// replicas returns the replicas of a node.
func (c *roles) replicas(node slots.Owner) []sim.ActorID {
	if int(node)+1 >= len(c.first) {
		return nil
	}
	return c.list[c.first[node]:c.first[node+1]]
}

// isPrimary reports whether a node is known as a primary.
func (c *roles) isPrimary(node sim.ActorID) bool { return c.primaryOf[node] == slots.Owner(node) }

// newRoles returns the roles of nodes by their primaries. Replicas are in the order of their numbers.
func newRoles(primaryOf []slots.Owner) *roles {
	c := &roles{primaryOf: primaryOf, first: make([]uint32, len(primaryOf)+1)}
	for node, primary := range primaryOf {
		if primary == slots.None {
			continue
		}
		c.known = append(c.known, sim.ActorID(node))
		if int(primary) != node {
			c.first[primary+1]++
		}
	}
	for i := range primaryOf {
		c.first[i+1] += c.first[i]
	}
	c.list = make([]sim.ActorID, c.first[len(primaryOf)])
	next := slices.Clone(c.first)
	for node, primary := range primaryOf {
		if primary != slots.None && int(primary) != node {
			c.list[next[primary]] = sim.ActorID(node)
			next[primary]++
		}
	}
	return c
}

// without returns a slot map in which some replicas are not known.
func (b slotMap) without(replicas []sim.ActorID) slotMap {
	if len(replicas) == 0 {
		return b
	}
	primaryOf := slices.Clone(b.primaryOf)
	for _, node := range replicas {
		primaryOf[node] = slots.None
	}
	return slotMap{table: b.table, roles: newRoles(primaryOf)}
}

// firstRoles returns what processes know when they start: the cluster as it is, without the nodes that join later.
func (s *Shape) firstRoles() *roles { return newRoles(s.PrimaryOf()) }

// replaced returns the roles after a failover: a replica stands where its primary did, which is one of its replicas
// now. Others may still be taken to be replicas of the old primary: its other slots have not been heard of.
func (c *roles) replaced(old, owner slots.Owner) *roles {
	siblings := slices.Clone(c.replicas(old))
	siblings[slices.Index(siblings, sim.ActorID(owner))] = sim.ActorID(old)
	n := *c
	n.first = slices.Clone(c.first)
	for i := int(owner) + 1; i < len(n.first); i++ {
		n.first[i] += uint32(len(siblings))
	}
	n.list = slices.Insert(slices.Clone(c.list), int(c.first[owner]), siblings...)
	return &n
}

// slotMaps are what processes have learnt of late, for others to share.
type slotMaps struct {
	all  [8]slotMap
	next int

	// The last change of roles by a MOVED, which is the same for all who knew the
	// same.
	before, after *roles
	old, owner    slots.Owner
}

// of returns what a node answers to a question about the cluster.
func (b *slotMaps) of(t Topology, node sim.ActorID, nodes int, question wire.Command) slotMap {
	view := t.View(node)
	for i := range b.all {
		x := &b.all[(b.next+len(b.all)-1-i)%len(b.all)] // the newest first: tables are long, and differ in little
		if x.table != nil && x.sameRoles(t, node, question) && *x.table == *view {
			return *x
		}
	}
	table := *view
	primaryOf := make([]slots.Owner, nodes)
	for i := range primaryOf {
		primaryOf[i] = t.PrimaryOf(node, sim.ActorID(i), question)
	}
	x := slotMap{table: &table, roles: newRoles(primaryOf)}
	b.all[b.next] = x
	b.next = (b.next + 1) % len(b.all)
	return x
}

func (c *roles) sameRoles(t Topology, node sim.ActorID, question wire.Command) bool {
	for i, primary := range c.primaryOf {
		if t.PrimaryOf(node, sim.ActorID(i), question) != primary {
			return false
		}
	}
	return true
}

// promoted returns roles in which a node owns what another has owned: changed if it was known as one of its replicas.
func (b *slotMaps) promoted(c *roles, old, owner slots.Owner) *roles {
	if old == slots.None || len(c.replicas(owner)) > 0 || !slices.Contains(c.replicas(old), sim.ActorID(owner)) {
		return c
	}
	if b.before != c || b.old != old || b.owner != owner {
		b.before, b.old, b.owner, b.after = c, old, owner, c.replaced(old, owner)
	}
	return b.after
}

// correct learns from MOVED who owns a slot and, if it is one of a shard whose replica has taken over, all its slots.
func (b *slotMaps) correct(m *slotMap, slot slots.Slot, owner slots.Owner, shard bool) {
	if !m.own {
		table := *m.table
		m.table, m.own = &table, true
	}
	old := m.table[slot]
	if shard && old != slots.None && slices.Contains(m.replicas(old), sim.ActorID(owner)) {
		for s := range m.table {
			if m.table[s] == old {
				m.table[s] = owner
			}
		}
	}
	m.roles = b.promoted(m.roles, old, owner)
	m.table[slot] = owner
}
