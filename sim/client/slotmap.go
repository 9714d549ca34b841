package client

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// ClusterViews supplies the contents of replies to topology queries. Each node
// answers from its own current view, even if it considers the cluster down.
type ClusterViews interface {
	// View returns the owner of each slot according to node.
	View(node sim.ActorID) *slots.Table
	// PrimaryOf returns the other node's primary, as listed in the first node's reply to the
	// query. A primary is its own primary. The result is slots.None if the other node is
	// unknown, has failed or is omitted from such replies.
	PrimaryOf(node, other sim.ActorID, query wire.Command) slots.Owner
	// Addresses returns the addresses in node's redirects and replies to topology queries.
	Addresses(node sim.ActorID) wire.Addresses
	// InSync reports whether a replica's link to its primary is up, as in INFO replication.
	InSync(node sim.ActorID) bool
}

// A slotMap is a process's view of the cluster. Processes with the same view
// share its table and roles, and copy the table before changing it.
type slotMap struct {
	table *slots.Table
	*roles
	addresses wire.Addresses
	ownsTable bool // table is not shared and may be modified
}

// initialTable returns the slot table for the given value of Config.InitialSlotMap.
func initialTable(name string, shape *Topology) *slots.Table {
	if count, ok := strings.CutPrefix(name, SlotMapPrimaries); ok {
		if n, err := strconv.Atoi(count); err == nil {
			return slots.Even(min(n, shape.Primaries))
		}
	}
	table := cmp.Or(shape.Known, shape.Table())
	if name == SlotMapShifted {
		table = new(*table)
		for slot, owner := range table {
			table[slot] = (owner + 1) % slots.Owner(shape.Primaries)
		}
	}
	return table
}

// newSlotMap returns the slot map in a reply to a topology query.
func newSlotMap(table *slots.Table, primaryOf []slots.Owner) slotMap {
	m := slotMap{table: table, roles: newRoles(primaryOf)}
	m.hasSlots = findOwners(table, len(primaryOf))
	for node, primary := range primaryOf {
		m.listed = append(m.listed, primary != slots.None || m.hasSlots[node])
	}
	return m
}

// findOwners reports for each of the given number of nodes whether it owns a slot in table.
func findOwners(table *slots.Table, nodes int) []bool {
	owns := make([]bool, nodes)
	for _, owner := range table {
		if int(owner) < nodes {
			owns[owner] = true
		}
	}
	return owns
}

// without returns a slot map like m that omits the given replicas.
func (m slotMap) without(replicas []sim.ActorID) slotMap {
	if len(replicas) == 0 {
		return m
	}
	primaryOf := slices.Clone(m.primaryOf)
	for _, node := range replicas {
		primaryOf[node] = slots.None
	}
	smaller := newSlotMap(m.table, primaryOf)
	smaller.addresses = m.addresses
	return smaller
}

// roles is an immutable record of which nodes replicate which.
type roles struct {
	primaryOf    []slots.Owner // by node; slots.None for an unknown node
	known        []sim.ActorID // in ascending order
	replicaList  []sim.ActorID // all replicas, grouped by primary
	replicaStart []uint32      // the replicas of node n are replicaList[replicaStart[n]:replicaStart[n+1]]
	listed       []bool        // by node: the reply gave it a role or a slot; nil in the initial map
	hasSlots     []bool        // by node: it owned a slot when the map was loaded
}

// newRoles indexes primaryOf. Each primary's replicas are listed in ascending order.
func newRoles(primaryOf []slots.Owner) *roles {
	r := &roles{primaryOf: primaryOf, replicaStart: make([]uint32, len(primaryOf)+1)}
	for node, primary := range primaryOf {
		if primary == slots.None {
			continue
		}
		r.known = append(r.known, sim.ActorID(node))
		if int(primary) != node {
			r.replicaStart[primary+1]++
		}
	}
	for i := range primaryOf {
		r.replicaStart[i+1] += r.replicaStart[i]
	}
	r.replicaList = make([]sim.ActorID, r.replicaStart[len(primaryOf)])
	next := slices.Clone(r.replicaStart)
	for node, primary := range primaryOf {
		if primary != slots.None && int(primary) != node {
			r.replicaList[next[primary]] = sim.ActorID(node)
			next[primary]++
		}
	}
	return r
}

// replicas returns the replicas of node, which may be slots.None.
func (r *roles) replicas(node slots.Owner) []sim.ActorID {
	if int(node)+1 >= len(r.replicaStart) {
		return nil
	}
	return r.replicaList[r.replicaStart[node]:r.replicaStart[node+1]]
}

func (r *roles) isPrimary(node sim.ActorID) bool { return r.primaryOf[node] == slots.Owner(node) }

// isReplicaOf reports whether node is listed as a replica of primary.
func (r *roles) isReplicaOf(node, primary slots.Owner) bool {
	return primary != slots.None && slices.Contains(r.replicas(primary), sim.ActorID(node))
}

// overlap returns the number of nodes listed in both sets of roles.
func (r *roles) overlap(other *roles) (n int) {
	for _, node := range other.known {
		if r.primaryOf[node] != slots.None {
			n++
		}
	}
	return n
}

// withFailover returns the roles after a failover. The promoted node gets the old primary
// and that primary's other replicas as its replicas. The old primary keeps its replica
// list, because the process may still map other slots to it.
func (r *roles) withFailover(old, promoted slots.Owner) *roles {
	added := slices.Clone(r.replicas(old))
	added[slices.Index(added, sim.ActorID(promoted))] = sim.ActorID(old)
	changed := *r
	changed.replicaStart = slices.Clone(r.replicaStart)
	for i := int(promoted) + 1; i < len(changed.replicaStart); i++ {
		changed.replicaStart[i] += uint32(len(added))
	}
	changed.replicaList = slices.Insert(slices.Clone(r.replicaList), int(r.replicaStart[promoted]), added...)
	return &changed
}

// matches reports whether r equals the roles in node's reply to query.
func (r *roles) matches(views ClusterViews, node sim.ActorID, query wire.Command) bool {
	for i, primary := range r.primaryOf {
		if views.PrimaryOf(node, sim.ActorID(i), query) != primary {
			return false
		}
	}
	return true
}

// A mapInterner remembers recently created slot maps so that processes can share them.
type mapInterner struct {
	recent [8]slotMap // ring buffer
	next   int

	lastFailover struct { // arguments and result of the latest call to withFailover
		before, after *roles
		old, promoted slots.Owner
	}
}

// load returns the slot map in node's reply to query, for a cluster with the given number of nodes.
func (in *mapInterner) load(views ClusterViews, node sim.ActorID, nodes int, query wire.Command) slotMap {
	table := views.View(node)
	for i := range in.recent {
		// Try the newest slot map first, because comparing tables that differ only slightly is slow.
		m := &in.recent[(in.next+len(in.recent)-1-i)%len(in.recent)]
		if m.table != nil && m.matches(views, node, query) && *m.table == *table {
			return *m
		}
	}
	primaryOf := make([]slots.Owner, nodes)
	for i := range primaryOf {
		primaryOf[i] = views.PrimaryOf(node, sim.ActorID(i), query)
	}
	m := newSlotMap(new(*table), primaryOf)
	in.recent[in.next] = m
	in.next = (in.next + 1) % len(in.recent)
	return m
}

// afterMoved returns the roles after a slot has moved to a new owner. They
// differ from r only if the move reveals a failover.
func (in *mapInterner) afterMoved(r *roles, old, owner slots.Owner) *roles {
	if !r.isReplicaOf(owner, old) || len(r.replicas(owner)) > 0 {
		return r
	}
	last := &in.lastFailover
	if last.before != r || last.old != old || last.promoted != owner {
		last.before, last.old, last.promoted, last.after = r, old, owner, r.withFailover(old, owner)
	}
	return last.after
}
