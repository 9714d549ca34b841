package client

import (
	"cmp"

	"hotslot/sim"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A router holds the slot map of every process and chooses the node for each command.
type router struct {
	maps     []slotMap // by process
	interner mapInterner

	readFrom    ReadFrom // for workloads without a policy of their own
	primaryOnly bool     // reads never go to replicas
	nodes       int
	seedNodes   []sim.ActorID // nodes at the start of the run
	net         *network.Network
	probes      []probeState // by process; nil unless a policy probes latency
	draws       struct{ replica, fallback sim.Stream }
}

// A probeState holds the results of one process's latency probes.
type probeState struct {
	round          uint16        // number of the latest round of probes, starting at 1
	nearest        []nearestNode // by primary
	nearestReplica []nearestNode // likewise, but ignoring the primary's answer
}

// A nearestNode is the first node in a shard to answer a round of probes.
type nearestNode struct {
	node  sim.ActorID
	round uint16 // 0 if no node has answered yet
}

func newRouter(cfg *Config, shape *Topology, net *network.Network, seed uint64) router {
	initial := slotMap{table: initialTable(cfg.InitialSlotMap, shape), roles: newRoles(shape.PrimaryOf())}
	initial.hasSlots = findOwners(initial.table, len(initial.primaryOf))
	r := router{readFrom: cfg.ReadFrom, nodes: shape.Nodes(), seedNodes: initial.known, net: net,
		primaryOnly: !cfg.AnyReadFrom(ReadFrom.UsesReplicas) || shape.Nodes() == shape.Primaries}
	for range cfg.Processes {
		r.maps = append(r.maps, initial)
		if cfg.AnyReadFrom(ReadFrom.probesLatency) {
			r.probes = append(r.probes, probeState{
				nearest:        make([]nearestNode, r.nodes),
				nearestReplica: make([]nearestNode, r.nodes),
			})
		}
	}
	r.draws.replica = sim.NewStream(seed, "client/replica")
	r.draws.fallback = sim.NewStream(seed, "client/stranger")
	return r
}

// policy returns the read policy of op's workload.
func (r *router) policy(op *operation) ReadFrom { return cmp.Or(op.gen.ReadFrom, r.readFrom) }

// mayUseReplica reports whether op is a read that its policy lets a replica serve.
func (r *router) mayUseReplica(op *operation) bool {
	return !r.primaryOnly && !op.Command.NeedsPrimary() && r.policy(op).UsesReplicas()
}

// target chooses the node for a command of op, given its slot and retry count. It also
// reports whether slot map m lists that node as a replica. A command for an unassigned
// slot goes to a random seed node.
func (r *router) target(m *slotMap, op *operation, slot slots.Slot, retries uint16) (node sim.ActorID, isReplica bool) {
	owner := m.table[slot]
	switch {
	case owner == slots.None:
		return r.seedNodes[sim.Below(r.draws.fallback.At(uint64(op.ID)<<8^uint64(retries)), len(r.seedNodes))], false
	case !r.mayUseReplica(op):
		return sim.ActorID(owner), false
	case r.policy(op).probesLatency() || r.policy(op).Zonal():
		return r.byRank(m, op, owner, retries)
	}
	replicas := m.replicas(owner)
	draw := r.draws.replica.At(uint64(op.ID)<<10 ^ uint64(owner) ^ uint64(retries)<<56)
	if len(replicas) > 0 && r.policy(op) == FromReplica {
		return replicas[sim.Below(draw, len(replicas))], true
	}
	if i := sim.Below(draw, len(replicas)+1); i > 0 {
		return replicas[i-1], true
	}
	return sim.ActorID(owner), false
}

// numRanks is the number of values that rank can return.
const numRanks = 4

// rank returns op's preference for reading from a node in the given primary's
// shard. Lower is better.
func (r *router) rank(op *operation, primary slots.Owner, node sim.ActorID) int {
	isPrimary := node == sim.ActorID(primary)
	policy := r.policy(op)
	if policy.probesLatency() {
		nearest := r.probes[op.process].nearest[primary]
		if policy == FromNearestReplica {
			nearest = r.probes[op.process].nearestReplica[primary]
		}
		switch {
		case nearest.round > 0 && nearest.node == node:
			return 0
		case isPrimary && policy == FromNearestReplica:
			return 2
		}
		return 1
	}
	switch sameZone := r.net.Hosts.SameZone(node, int(op.process)); {
	case sameZone && !isPrimary:
		return 0
	case sameZone && policy == FromWholeZone:
		return 1
	case !isPrimary:
		return 2
	}
	return 3
}

// byRank picks the node for a read when the read policy ranks the nodes of a shard.
// Nodes of equal rank share the reads, and each retry moves on to the next node.
func (r *router) byRank(m *slotMap, op *operation, primary slots.Owner, retries uint16) (sim.ActorID, bool) {
	replicas := m.replicas(primary)
	candidate := func(i int) sim.ActorID {
		if i == len(replicas) {
			return sim.ActorID(primary)
		}
		return replicas[i]
	}
	skip := int(retries) % (len(replicas) + 1)
	for rank := range numRanks {
		tied := 0
		for i := range len(replicas) + 1 {
			if r.rank(op, primary, candidate(i)) == rank {
				tied++
			}
		}
		if skip >= tied {
			skip -= tied
			continue
		}
		skip = (skip + sim.Below(r.draws.replica.At(uint64(op.ID)<<10^uint64(primary)), tied)) % tied
		for i := range len(replicas) + 1 {
			if r.rank(op, primary, candidate(i)) != rank {
				continue
			}
			if skip == 0 {
				return candidate(i), i < len(replicas)
			}
			skip--
		}
	}
	return sim.ActorID(primary), false
}

// randomPrimary returns a random primary from the slot map of op's process, or
// fallback if the map has none. The choice differs for each value of hops.
func (r *router) randomPrimary(op *operation, hops uint16, fallback sim.ActorID) sim.ActorID {
	roles, primaries := r.maps[op.process].roles, 0
	for _, node := range roles.known {
		if roles.isPrimary(node) {
			primaries++
		}
	}
	skip := sim.Below(r.draws.fallback.At(uint64(op.ID)<<8^uint64(hops)), max(1, primaries))
	for _, node := range roles.known {
		if roles.isPrimary(node) {
			if skip == 0 {
				return node
			}
			skip--
		}
	}
	return fallback
}

// applyMoved updates a process's slot map after a MOVED reply, if policy calls for that.
func (r *router) applyMoved(process uint16, slot slots.Slot, owner slots.Owner, address wire.Address, policy OnMoved) {
	if policy != MovedPatch && policy != MovedShard {
		return
	}
	m := &r.maps[process]
	if !m.ownsTable {
		m.table, m.ownsTable = new(*m.table), true
	}
	old := m.table[slot]
	if policy == MovedShard && m.isReplicaOf(owner, old) {
		for s := range m.table {
			if m.table[s] == old {
				m.table[s] = owner
			}
		}
	}
	m.roles = r.interner.afterMoved(m.roles, old, owner)
	m.table[slot] = owner
	m.addresses = m.addresses.With(sim.ActorID(owner), address)
}

// nextProbeRound starts a new round of latency probes and returns its number, which is never 0.
func (r *router) nextProbeRound(process uint16) uint16 {
	p := &r.probes[process]
	p.round = max(1, p.round+1)
	return p.round
}

// probeAnswered marks node as the nearest in its shard if it is the shard's first node to
// answer the latest round of probes.
func (r *router) probeAnswered(process uint16, node sim.ActorID, round uint16) {
	p, primary := &r.probes[process], r.maps[process].primaryOf[node]
	if round != p.round || primary == slots.None {
		return
	}
	if node != sim.ActorID(primary) && p.nearestReplica[primary].round != round {
		p.nearestReplica[primary] = nearestNode{node, round}
	}
	if p.nearest[primary].round != round {
		p.nearest[primary] = nearestNode{node, round}
	}
}
