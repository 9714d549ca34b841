package measurement

import (
	"time"

	"hotslot/result"
	"hotslot/sim/wire"
)

// findBusyNodes finds primaries with far more commands or CPU than their peers.
func findBusyNodes(r *Run) (found []result.Finding) {
	readers := newPeerGroup(r, func(i int) uint64 { return r.nodes.keyedCommands(i, false) })
	writers := newPeerGroup(r, func(i int) uint64 { return r.nodes.keyedCommands(i, true) })
	for i, primary := range r.owners.primary {
		if !primary {
			continue
		}
		p := readers
		if r.nodes.keyedCommands(i, true) > r.nodes.keyedCommands(i, false) {
			p = writers
		}
		average := p.commands / p.count
		if n := r.nodes.commands(i); average > 0 && n > 3*average {
			found = append(found, finding("hot-node", r.cl.NodeName(i), n/average,
				"%s executes %.1f times as many commands as the mean primary", r.cl.NodeName(i), n/average))
		}
		others := ratio(p.utilization-r.nodes.utilization(p.by[i]), p.count-1)
		if u := r.nodes.utilization(i); u > 0.8 && p.count > 1 && others < u/2 {
			found = append(found, finding("cpu-imbalance", r.cl.NodeName(i), u,
				"%s is at %.0f%% CPU, the other primaries at %.0f%% on average", r.cl.NodeName(i), 100*u, 100*others))
		}
	}
	return found
}

// findLongCycles finds an overload with so few event loop cycles that it matters where in one the run ends: replies leave
// at the end of a cycle, and only they count.
func findLongCycles(r *Run) []result.Finding {
	longest := r.cl.LongCycle()
	for _, e := range r.cl.Timeline.Events {
		if e.Kind == wire.EventBlock && e.B == wire.BlockedByCycle {
			longest = max(longest, time.Duration(e.A))
		}
	}
	if longest.Seconds() < measuredSeconds(r.cl)/6 || !r.overloaded() {
		return nil
	}
	return []result.Finding{finding("long-cycle", "cluster", 1,
		"run longer before you compare throughputs: one event loop cycle takes over a sixth of the run")}
}

// Peers are the nodes that serve one kind of commands: of each shard the primary, or the replica that got more of
// them. So a primary does not look busy because all others leave their reads to replicas.
type peers struct {
	by                           []int // by node; nobody for those that never were a primary
	commands, utilization, count float64
}

const nobody = -1

// newPeerGroup returns the nodes of each shard with the highest count.
func newPeerGroup(r *Run, count func(node int) uint64) *peers {
	p := peers{by: make([]int, len(r.cl.Nodes))}
	for i := range p.by {
		p.by[i] = nobody
		if r.owners.primary[i] {
			p.by[i] = i
		}
	}
	for i, n := range r.cl.Nodes {
		if of := int(n.PrimaryOf()); p.by[i] == nobody && of < len(p.by) && p.by[of] != nobody &&
			count(i) > count(p.by[of]) {
			p.by[of] = i
		}
	}
	for _, i := range p.by {
		if i != nobody {
			p.commands += r.nodes.commands(i)
			p.utilization += r.nodes.utilization(i)
			p.count++
		}
	}
	return &p
}
