package gossip

import (
	"hotslot/sim"
	"hotslot/sim/slots"
)

// A Layout is the cluster at the beginning of a run, as all its nodes know it: old and whole.
type Layout struct {
	PrimaryOf []slots.Owner // by node: itself for a primary, slots.None for one that is not in the cluster (yet)
	Slots     *slots.Table
	Epochs    []uint64 // configuration epochs, by node; 0 for replicas
	// Offset is the replication offset of replicas and their primaries. One of 0 says that a
	// replica has no data.
	Offset uint64

	claims []*Claim // by node, shared by all States
	owned  []uint16 // how many slots each has
}

// findClaims finds the slots of each node, once.
func (l *Layout) findClaims() {
	if l.claims != nil {
		return
	}
	l.claims, l.owned = make([]*Claim, len(l.PrimaryOf)), make([]uint16, len(l.PrimaryOf))
	for i := range l.claims {
		l.claims[i] = new(Claim)
	}
	for slot, owner := range l.Slots {
		if owner != slots.None {
			l.claims[owner].Add(slots.Slot(slot))
			l.owned[owner]++
		}
	}
}

// New returns the State of a node at the beginning of a run: all links are open, and all nodes have answered
// lately. A node outside the cluster knows only itself.
func New(env *Env, self slots.Owner, layout *Layout) *State {
	s := new(State)
	s.nodes = newNodes(env, self)
	s.ok, s.size, s.firstCall, s.minorityAt, s.unassigned = true, 1, longAgo, longAgo, slots.Count
	s.manual, s.election = noManual(), noElection()
	own := func(name string) sim.Stream { return sim.NewStream(env.Seed, name).Sub(int(self)) }
	s.draws = draws{pings: own("gossip/pings"), sections: own("gossip/sections"), elections: own("gossip/elections"),
		hash: own("gossip/hash")}
	s.iteration = sim.Below(own("gossip/phase").At(0), 10)
	s.addNode(self)
	if env.ReplicaNoFailover {
		s.set(self, NoFailover)
	}
	if !env.SkipsReceiver {
		s.pong[self] = longAgo // it learns from others when they heard of it
	}
	if layout.PrimaryOf[self] == slots.None {
		s.table = slots.Whole(slots.None)
		s.setRole(self, self)
		s.ok, s.firstCall = false, never
	} else {
		s.join(layout)
		s.settle(own("gossip/history"))
	}
	s.save()
	return s
}

// join adds the nodes and slots of a layout.
func (s *State) join(layout *Layout) {
	for node, of := range layout.PrimaryOf {
		if of == slots.Owner(node) {
			s.addNode(of)
			s.setRole(of, of)
		}
	}
	s.table, s.shared = layout.Slots, true
	layout.findClaims()
	for node, owned := range layout.owned {
		if owned > 0 {
			s.peer[node].owned = owned
			s.unassigned -= int(owned)
			s.set(slots.Owner(node), slotted)
		}
	}
	for node, of := range layout.PrimaryOf {
		if node := slots.Owner(node); of != slots.None {
			s.addNode(node)
			s.setRole(node, of)
			s.peer[node].epoch, s.peer[node].claim = layout.Epochs[node], layout.claims[node]
			if of != node {
				s.peer[node].offset, s.peer[of].offset = layout.Offset, layout.Offset
			}
			s.currentEpoch = max(s.currentEpoch, layout.Epochs[node])
		}
	}
	s.todo = 0
}

// settle opens all links, and sets when each node answered last.
func (s *State) settle(history sim.Stream) {
	for _, node := range s.roster {
		if node == s.self {
			continue
		}
		s.peer[node].linkUp = linkOpen
		s.set(node, linked|inbound)
		s.pong[node] = -s.usualAge(node, history.At(uint64(node)))
		s.peer[node].dataAt = s.pong[node]
	}
	s.unlinked, s.noInbound = s.unlinked[:0], s.noInbound[:0]
	s.countVoters()
}

// usualAge draws the age of a node's pong in a cluster that has been idle for long. If the pings of each second reach
// all nodes within half the node timeout, or nodes do not learn pongs from gossip, all ages are equally likely. If they
// were in larger clusters, all nodes would ping all others at the same time, every half timeout, for minutes.
func (s *State) usualAge(node slots.Owner, draw uint64) millis {
	if h := s.env.steadyState(len(s.roster)); h != nil {
		ages := h.ages[int(node)%len(h.ages)]
		return ages[sim.Below(draw, len(ages))]
	}
	oldest, pings := s.pingInterval(), millis(len(s.roster))*1000
	if pings <= oldest || !s.env.PongTimesFromGossip {
		return millis(sim.Below(draw, int(min(oldest, pings))+1))
	}
	return epidemicAge(oldest, draw)
}

// epidemicAge draws how old a pong is that gossip spreads like an epidemic: it reaches half of the nodes after about
// 4/7 of the ping interval, give or take a seventh.
func epidemicAge(oldest millis, draw uint64) millis {
	const part = 1 << 21
	bell := draw%part + draw/part%part + draw/part/part%part // of three parts
	return oldest/7 + millis(uint64(oldest)*6/7*bell/(3*part))
}
