package gossip

import "hotslot/sim"

// A steadyState describes the heartbeats of a large cluster to which nothing has happened for long. Gossip spreads a
// pong like an epidemic, and a node pings another only if it has not heard of a newer one. So few nodes ping each, and
// the others learn of it together. The pongs of some nodes are simulated at all that know them; the others are like
// these.
type steadyState struct {
	ages  [][]millis // by node, as far as they go: how old its pong is at each of the others
	pings int        // that a node sends in steadyUnit ticks
}

const (
	steadyNodes   = 32
	steadySeconds = 64 // after which the beginning does not matter
	steadyWaves   = 8  // of them, the last ones, are examples: pings come in waves
	steadyMean    = 13 // seconds, over which the packets are averaged that bring gossip
	steadyUnit    = 1 << 16
	ticksASecond  = 1000 / tickMillis
)

// steadyState returns the steady state of a cluster of so many nodes; nil if it is small enough for each gossip section
// to matter.
func (e *Env) steadyState(nodes int) *steadyState {
	entries := e.gossipEntries(nodes)
	if entries == fewEntries || !e.PongTimesFromGossip {
		return nil
	}
	if e.steady == nil {
		e.steady = newSteadyState(nodes, entries, e.pingInterval(), sim.NewStream(e.Seed, "gossip/habit"))
	}
	return e.steady
}

// newSteadyState simulates the pongs of some nodes, tick by tick.
func newSteadyState(nodes, entries int, interval millis, draws sim.Stream) *steadyState {
	h, sent := new(steadyState), 0
	means := [ticksASecond]int{} // pings of a node, by tick: gossip has whole seconds, so pings come in step with them
	pongs := make([]pongsOfOne, steadyNodes)
	for i := range pongs {
		for j := range uint64(nodes) {
			pongs[i] = append(pongs[i], -epidemicAge(interval, draws.Sub(i).At(j)))
		}
	}
	for tick := 1; tick <= steadySeconds*ticksASecond; tick++ {
		now, pings, mean := millis(tick*tickMillis), 0, &means[tick%ticksASecond]
		for i, pong := range pongs {
			draws := draws.Sub(i).Sub(tick)
			heard := (entries**mean + int(draws.At(0)%steadyUnit)) / steadyUnit
			pong.spread(heard, now, now-interval, draws.Sub(0)) // by PINGs, which leave before answers come
			pings += pong.ping(now, now-interval, draws)
			pong.spread(heard, now, now-interval, draws.Sub(1)) // by PONGs
		}
		*mean += (pings*steadyUnit/steadyNodes - *mean) / steadyMean
		if tick > steadySeconds/2*ticksASecond {
			sent += pings
		}
		if tick%ticksASecond == 0 && tick > (steadySeconds-steadyWaves)*ticksASecond {
			for _, pong := range pongs {
				h.ages = append(h.ages, pong.ages(now))
			}
		}
	}
	h.pings = sent * steadyUnit / (steadyNodes * steadySeconds / 2 * ticksASecond)
	return h
}

// pongsOfOne is when each node had the last pong of one of them.
type pongsOfOne []millis

// ping pings the node from all whose pong is too old, and from one that has drawn it (pingDue, pingOldest). It returns
// how many these are.
func (pong pongsOfOne) ping(now, oldest millis, draws sim.Stream) (pings int) {
	if draws.At(1)%ticksASecond == 0 {
		first := 0
		for i := range uint64(samples) {
			if j := sim.Below(draws.At(2+i), len(pong)); i == 0 || pong[j] < pong[first] {
				first = j
			}
		}
		pong[first] = min(pong[first], oldest-1)
	}
	for i := range pong {
		if pong[i] < oldest {
			pong[i] = now
			pings++
		}
	}
	return pings
}

// spread lets as many nodes read when another had its pong. Those that are pinging ignore it.
func (pong pongsOfOne) spread(heard int, now, oldest millis, draws sim.Stream) {
	for i := range uint64(heard) {
		draw := draws.At(i)
		to, from := &pong[sim.Below(draw, len(pong))], pong[sim.Below(draw<<32, len(pong))]
		if *to >= oldest {
			*to = later(*to, from, now)
		}
	}
}

// ages returns how old the pongs are.
func (pong pongsOfOne) ages(now millis) []millis {
	ages := make([]millis, len(pong))
	for i := range ages {
		ages[i] = now - pong[i]
	}
	return ages
}

// Rest tells, when a run begins, until when nothing happens to the cluster and nobody can tell one heartbeat from
// another. Nodes of a large cluster only count them. They exchange packets again one node timeout before.
func (e *Env) Rest(until sim.Time) {
	if e.steady != nil {
		e.quiet = max(0, until.Add(-e.NodeTimeout))
	}
}

// countHeartbeats counts the packets that a node sends and receives in a tick while the cluster is quiet.
func (s *State) countHeartbeats() {
	nodes := len(s.roster)
	h := s.env.steadyState(nodes)
	sent := func(ticks int) int { return (ticks*h.pings + int(s.self)*steadyUnit/nodes) / steadyUnit }
	pings := sent(s.quiet+1) - sent(s.quiet)
	s.quiet++
	for _, t := range []Type{Ping, Pong} { // as many come as go
		s.Sent[t] += uint64(pings)
		s.Taken[t] += uint64(pings)
	}
	packets, entries := 2*pings, s.env.gossipEntries(nodes)
	s.out.Built, s.out.Taken, s.out.Uneventful = packets, packets, packets
	s.out.Entries, s.out.TakenEntries = packets*entries, packets*entries
	s.out.UneventfulBytes = int64(packets) * s.env.heartbeatBytes(entries, 0)
}

// endQuiet brings up to date what packets say of streams, which have grown alike at all nodes.
func (s *State) endQuiet() {
	s.quiet = 0
	for _, node := range s.roster {
		if s.peer[node].offset > 0 {
			s.peer[node].offset = s.f.Offset
		}
	}
}
