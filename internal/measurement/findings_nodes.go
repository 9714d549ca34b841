package measurement

import (
	"time"

	"hotslot/result"
	"hotslot/sim/wire"
)

// busyNodes finds primaries with far more commands or CPU than their peers.
func (m *Run) busyNodes() (found []result.Finding) {
	readers := m.peersBy(func(i int) uint64 { return m.keyed(i, false) })
	writers := m.peersBy(func(i int) uint64 { return m.keyed(i, true) })
	for i, primary := range m.owners.primary {
		if !primary {
			continue
		}
		p := readers
		if m.keyed(i, true) > m.keyed(i, false) {
			p = writers
		}
		average := p.commands / p.count
		if n := m.commandsOf(i); average > 0 && n > 3*average {
			found = append(found, finding("node-above-3x-mean", m.cl.NodeName(i), n/average,
				"%s executes %.1f times as many commands as the mean primary", m.cl.NodeName(i), n/average))
		}
		others := ratio(p.utilization-m.utilization(p.by[i]), p.count-1)
		if u := m.utilization(i); u > 0.8 && p.count > 1 && others < u/2 {
			found = append(found, finding("cpu-above-80-idle-peers", m.cl.NodeName(i), u,
				"%s is at %.0f%% CPU, the other primaries at %.0f%% on average", m.cl.NodeName(i), 100*u, 100*others))
		}
	}
	return found
}

// longCycles finds an overload with so few event loop cycles that it matters where in one the run ends: replies leave
// at the end of a cycle, and only they count.
func (m *Run) longCycles() []result.Finding {
	longest := m.cl.LongCycle()
	for _, e := range m.cl.Timeline.Events {
		if e.Kind == wire.EventBlock && e.B == wire.BlockedByCycle {
			longest = max(longest, time.Duration(e.A))
		}
	}
	if longest.Seconds() < m.duration()/6 || !m.overloaded() {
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

// peersBy returns the nodes of each shard with the highest count.
func (m *Run) peersBy(count func(node int) uint64) *peers {
	p := peers{by: make([]int, len(m.cl.Nodes))}
	for i := range p.by {
		p.by[i] = nobody
		if m.owners.primary[i] {
			p.by[i] = i
		}
	}
	for i, n := range m.cl.Nodes {
		if of := int(n.PrimaryOf()); p.by[i] == nobody && of < len(p.by) && p.by[of] != nobody &&
			count(i) > count(p.by[of]) {
			p.by[of] = i
		}
	}
	for _, i := range p.by {
		if i != nobody {
			p.commands += m.commandsOf(i)
			p.utilization += m.utilization(i)
			p.count++
		}
	}
	return &p
}

// keyed returns how many reads, or writes, of keys a node executed.
func (m *Run) keyed(node int, writes bool) (count uint64) {
	for c := range wire.Commands {
		if c.Keyed() && c.Writes() == writes {
			count += m.usage(node).Calls[c].Count
		}
	}
	return count
}
