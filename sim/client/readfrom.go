package client

import (
	"hotslot/sim"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// ReadFrom says which node of a shard a read goes to.
type ReadFrom string

// The policies. Who prefers what is near asks all nodes for the slot map whenever it gets a new one, and keeps to the
// one that was the first to answer until the next time (lettuce, LOWEST_LATENCY).
const (
	FromPrimary        ReadFrom = "primary"
	FromReplica        ReadFrom = "replica"         // any replica, the primary where there is none
	FromAny            ReadFrom = "any"             // the primary and its replicas alike
	FromNearest        ReadFrom = "nearest"         // the node of a shard that has answered first, the primary included
	FromNearestReplica ReadFrom = "nearest-replica" // the replica that has
	// FromZone is AZ_AFFINITY of Valkey GLIDE: replicas in the process's own zone, then other
	// replicas, then the primary.
	FromZone ReadFrom = "az-affinity"
	// FromWholeZone is AZ_AFFINITY_REPLICAS_AND_PRIMARY: the primary comes second if it is in
	// the process's own zone.
	FromWholeZone ReadFrom = "az-affinity-replicas-and-primary"
)

// nearest reports whether a policy prefers who answers first.
func (r ReadFrom) nearest() bool { return r == FromNearest || r == FromNearestReplica }

// Zonal reports whether a policy prefers a process's own zone.
func (r ReadFrom) Zonal() bool { return r == FromZone || r == FromWholeZone }

// A router chooses the nodes that commands go to.
type router struct {
	from        ReadFrom
	nodes       int
	primaryOnly bool          // reads go to primaries too
	known       []sim.ActorID // at first: any of them is asked for a slot that has no owner
	nearest     []nearestNode // by process and primary; nil if nobody looks for it
	net         *network.Network
	draws       struct{ replica, stranger sim.Stream }
}

func newRouter(c *Config, s *Shape, net *network.Network, known []sim.ActorID, seed uint64) router {
	r := router{from: c.ReadFrom, nodes: s.Nodes(), net: net, known: known,
		primaryOnly: c.ReadFrom == FromPrimary || s.Nodes() == s.Primaries}
	if c.ReadFrom.nearest() {
		r.nearest = make([]nearestNode, c.Processes*r.nodes)
	}
	r.draws.replica = sim.NewStream(seed, "client/replica")
	r.draws.stranger = sim.NewStream(seed, "client/stranger")
	return r
}

// target returns the node that an operation's commands for a slot go to, in the
// given attempt, and whether it is asked as a replica.
func (r *router) target(process int, b *slotMap, op *wire.Op, slot slots.Slot, try uint16) (node sim.ActorID,
	replica bool) {

	owner := b.table[slot]
	if owner == slots.None {
		return r.known[sim.Below(r.draws.stranger.At(uint64(op.ID)<<8^uint64(try)), len(r.known))], false
	}
	if r.primaryOnly || op.Command.Writes() {
		return sim.ActorID(owner), false
	}
	if r.nearest != nil || r.from.Zonal() {
		return r.preferred(process, b, owner, op.ID, try)
	}
	replicas := b.replicas(owner)
	draw := r.draws.replica.At(uint64(op.ID)<<10 ^ uint64(owner) ^ uint64(try)<<56)
	if len(replicas) > 0 && r.from == FromReplica {
		return replicas[sim.Below(draw, len(replicas))], true
	}
	if i := sim.Below(draw, len(replicas)+1); i > 0 {
		return replicas[i-1], true
	}
	return sim.ActorID(owner), false
}

// A nearestNode is the node of a shard that was the first to answer in a round of questions.
type nearestNode struct {
	node  sim.ActorID
	round uint16 // 0: nobody has answered yet
}

// ranks is how many ranks there are: see rank.
const ranks = 4

// rank returns how much a process prefers a node of a shard: 0 is most.
func (r *router) rank(process int, owner slots.Owner, node sim.ActorID) int {
	primary := node == sim.ActorID(owner)
	if r.nearest != nil {
		s := r.nearest[process*r.nodes+int(owner)]
		switch {
		case s.round > 0 && s.node == node:
			return 0
		case primary && r.from == FromNearestReplica:
			return 2
		}
		return 1
	}
	near := r.net.Hosts.SameZone(node, process)
	switch {
	case near && !primary:
		return 0
	case near && r.from == FromWholeZone:
		return 1
	case !primary:
		return 2
	}
	return 3
}

// preferred returns who answers a read, in the given attempt, and whether that is a replica.
// Nodes of one rank share the reads; one that has failed is followed by the next.
func (r *router) preferred(process int, b *slotMap, owner slots.Owner, id wire.OpID, try uint16) (sim.ActorID, bool) {
	replicas := b.replicas(owner)
	at := func(i int) sim.ActorID {
		if i == len(replicas) {
			return sim.ActorID(owner)
		}
		return replicas[i]
	}
	place := int(try) % (len(replicas) + 1)
	for rank := range ranks {
		alike := 0
		for i := range len(replicas) + 1 {
			if r.rank(process, owner, at(i)) == rank {
				alike++
			}
		}
		if place >= alike {
			place -= alike
			continue
		}
		place = (place + sim.Below(r.draws.replica.At(uint64(id)<<10^uint64(owner)), alike)) % alike
		for i := range len(replicas) + 1 {
			if r.rank(process, owner, at(i)) != rank {
				continue
			}
			if place == 0 {
				return at(i), i < len(replicas)
			}
			place--
		}
	}
	return sim.ActorID(owner), false
}

// measuring, as the part of a question about the cluster, says that it is sent to find out who is
// near; of a message Refresh, that it is time for that.
const measuring = 1

// startMeasuring starts the search for the nearest nodes in each process.
func (c *refresher) startMeasuring() {
	for i := range c.processes {
		ref, m := c.sched.New()
		*m = wire.Message{Kind: wire.Refresh, Process: uint16(i), Part: measuring}
		c.sched.Post(0, c.id, ref)
	}
}

// measure asks all nodes that a process may read from, to see which answers first.
func (c *refresher) measure(now sim.Time, number uint16) {
	p := &c.processes[number]
	if p.round++; p.round == 0 {
		p.round = 1
	}
	for _, node := range p.known {
		if c.ReadFrom == FromNearestReplica && p.primaryOf[node] == slots.Owner(node) {
			continue
		}
		ref, m := c.question(number, c.asksWith)
		m.Part, m.Hops = measuring, p.round
		c.net.ToNode(now, node, ref, m)
	}
}

// measured takes the answer of a node: the first of its shard is preferred from now on.
func (c *refresher) measured(m *wire.Message) {
	p := &c.processes[m.Process]
	shard := p.primaryOf[m.From]
	if m.Verdict != wire.OK || m.Hops != p.round || shard == slots.None {
		return
	}
	if s := &c.router.nearest[int(m.Process)*c.Nodes()+int(shard)]; s.round != p.round {
		*s = nearestNode{m.From, p.round}
	}
}
