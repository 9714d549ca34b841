package gossip

import "hotslot/sim"

// A steadyState summarizes the heartbeat traffic of a large cluster that has been idle for a
// long time.
//
// In such a cluster, pong times spread by gossip like an epidemic, and a node pings a peer
// only if it has not heard of a recent pong. Each node is therefore pinged by only a few
// others. The model simulates how the pong times of a sample of nodes spread, and assumes that
// the other nodes behave alike.
type steadyState struct {
	ages  [][]millis // samples of one node's pong age as seen by every node
	pings int        // pings sent per node in steadyUnit ticks
}

const (
	steadyNodes    = 32
	steadySeconds  = 64 // simulated time, long enough for the initial state not to matter
	steadyWaves    = 8  // number of final seconds sampled, since pings come in waves
	steadyWindow   = 13 // window of the moving average of the ping rate, in seconds
	steadyUnit     = 1 << 16
	ticksPerSecond = 1000 / tickMillis
)

// steadyState returns the steady state for a cluster of the given size. It returns nil if the
// cluster is too small for a statistical model or the version ignores gossiped pong times.
func (e *Env) steadyState(nodes int) *steadyState {
	entries := e.gossipEntries(nodes)
	if entries == minGossipEntries || !e.PongTimesFromGossip {
		return nil
	}
	if e.steady == nil {
		e.steady = newSteadyState(nodes, entries, e.pingInterval(), sim.NewStream(e.Seed, "gossip/habit"))
	}
	return e.steady
}

// newSteadyState computes a steadyState by simulating the pong times of steadyNodes nodes,
// tick by tick.
func newSteadyState(nodes, entries int, interval millis, draws sim.Stream) *steadyState {
	h, sent := new(steadyState), 0
	means := [ticksPerSecond]int{} // ping rate per tick; periodic because gossiped times are whole seconds
	pongs := make([]pongTimes, steadyNodes)
	for i := range pongs {
		for j := range uint64(nodes) {
			pongs[i] = append(pongs[i], -epidemicAge(interval, draws.Sub(i).At(j)))
		}
	}
	for tick := 1; tick <= steadySeconds*ticksPerSecond; tick++ {
		now := millis(tick * tickMillis)
		pings := 0
		mean := &means[tick%ticksPerSecond]
		for i, pong := range pongs {
			draws := draws.Sub(i).Sub(tick)
			heard := (entries**mean + int(draws.At(0)%steadyUnit)) / steadyUnit
			pong.spread(heard, now, now-interval, draws.Sub(0)) // gossip in PINGs, sent before any replies arrive
			pings += pong.ping(now, now-interval, draws)
			pong.spread(heard, now, now-interval, draws.Sub(1)) // gossip in PONGs
		}
		*mean += (pings*steadyUnit/steadyNodes - *mean) / steadyWindow
		if tick > steadySeconds/2*ticksPerSecond {
			sent += pings
		}
		if tick%ticksPerSecond == 0 && tick > (steadySeconds-steadyWaves)*ticksPerSecond {
			for _, pong := range pongs {
				h.ages = append(h.ages, pong.ages(now))
			}
		}
	}
	h.pings = sent * steadyUnit / (steadyNodes * steadySeconds / 2 * ticksPerSecond)
	return h
}

// pongTimes holds one node's last pong time as seen by every node.
type pongTimes []millis

// ping simulates one tick's pings to the node and returns their number. They come from every
// node whose last pong is overdue (pingOverdue), and occasionally from one that picks it
// at random (pingOldest).
func (pong pongTimes) ping(now, oldest millis, draws sim.Stream) (pings int) {
	if draws.At(1)%ticksPerSecond == 0 {
		first := 0
		for i := range uint64(pingSamples) {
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

// spread simulates the given number of gossip entries about the node, each sent
// between a random pair of nodes. A recipient that is about to ping the node
// ignores the entry.
func (pong pongTimes) spread(heard int, now, oldest millis, draws sim.Stream) {
	for i := range uint64(heard) {
		draw := draws.At(i)
		to, from := &pong[sim.Below(draw, len(pong))], pong[sim.Below(draw<<32, len(pong))]
		if *to >= oldest {
			*to = newerPong(*to, from, now)
		}
	}
}

// ages returns the current age of each pong time.
func (pong pongTimes) ages(now millis) []millis {
	ages := make([]millis, len(pong))
	for i := range ages {
		ages[i] = now - pong[i]
	}
	return ages
}

// SetQuietUntil declares, at the start of a run, that nothing will disturb the cluster or depend on
// individual heartbeats before the given time. In a large cluster this starts a
// quiet period, during which nodes count heartbeats instead of sending them. The
// quiet period ends one node timeout before that time.
func (e *Env) SetQuietUntil(until sim.Time) {
	if e.steady != nil {
		e.quietUntil = max(0, until.Add(-e.NodeTimeout))
	}
}

// countHeartbeats accounts for the packets that this node would send and receive in one tick
// of the quiet period.
func (s *State) countHeartbeats() {
	nodes := len(s.roster)
	h := s.env.steadyState(nodes)
	sent := func(ticks int) int { return (ticks*h.pings + int(s.self)*steadyUnit/nodes) / steadyUnit }
	pings := sent(s.quietTicks+1) - sent(s.quietTicks)
	s.quietTicks++
	for _, t := range []Type{Ping, Pong} { // on average, a node receives as many as it sends
		s.Sent[t] += uint64(pings)
		s.Received[t] += uint64(pings)
	}
	packets, entries := 2*pings, s.env.gossipEntries(nodes)
	s.out.Built, s.out.Received, s.out.ElidedPackets = packets, packets, packets
	s.out.Entries, s.out.ReceivedEntries = packets*entries, packets*entries
	s.out.ElidedBytes = int64(packets) * s.env.heartbeatBytes(entries, 0)
}

// endQuiet catches up on the replication offsets that heartbeats would have carried during the
// quiet period. It assumes that all offsets have grown at the same rate as this node's.
func (s *State) endQuiet() {
	s.quietTicks = 0
	for _, node := range s.roster {
		if s.peer[node].offset > 0 {
			s.peer[node].offset = s.facts.Offset
		}
	}
}
