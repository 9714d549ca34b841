package measurement

import (
	"time"

	"hotslot/result"
	"hotslot/sim/wire"
)

// findBusyNodes reports primaries with far more commands or CPU usage than their peers.
func findBusyNodes(r *Run) (found []result.Finding) {
	readers := newPeerGroup(r, func(i int) uint64 { return r.nodes.keyedCommands(i, false) })
	writers := newPeerGroup(r, func(i int) uint64 { return r.nodes.keyedCommands(i, true) })
	for i, primary := range r.owners.wasPrimary {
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
				"%s executes %.1f times as many commands as the average primary", r.cl.NodeName(i), n/average))
		}
		others := ratio(p.utilization-r.nodes.utilization(p.representative[i]), p.count-1)
		if u := r.nodes.utilization(i); u > 0.8 && p.count > 1 && others < u/2 {
			found = append(found, finding("cpu-imbalance", r.cl.NodeName(i), u,
				"%s is at %.0f%% CPU while the other primaries average %.0f%%", r.cl.NodeName(i), 100*u, 100*others))
		}
	}
	return found
}

// findLongCycles reports an overload whose event loop cycles are so long that throughput
// depends on where in a cycle the run ends. Replies count only when they are sent, at the
// end of a cycle.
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
		"one event loop cycle spans over a sixth of the run; use a longer run to compare throughput")}
}

// A peerGroup has one node per shard: whichever of the primary and its replicas served the
// most reads, or writes. This keeps a primary from looking busy merely because the other
// primaries leave their reads to replicas.
type peerGroup struct {
	representative               []int // representative of each primary's shard; noNode for other nodes
	commands, utilization, count float64
}

const noNode = -1

// newPeerGroup selects the node with the highest count from each shard.
func newPeerGroup(r *Run, count func(node int) uint64) *peerGroup {
	p := peerGroup{representative: make([]int, len(r.cl.Nodes))}
	for i := range p.representative {
		p.representative[i] = noNode
		if r.owners.wasPrimary[i] {
			p.representative[i] = i
		}
	}
	for i, n := range r.cl.Nodes {
		if primary := int(n.PrimaryOf()); p.representative[i] == noNode && primary < len(p.representative) &&
			p.representative[primary] != noNode &&
			count(i) > count(p.representative[primary]) {
			p.representative[primary] = i
		}
	}
	for _, i := range p.representative {
		if i != noNode {
			p.commands += r.nodes.commands(i)
			p.utilization += r.nodes.utilization(i)
			p.count++
		}
	}
	return &p
}
