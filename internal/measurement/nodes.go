package measurement

import (
	"slices"
	"time"

	"hotslot/sim/meter"
	"hotslot/sim/wire"
)

// usedSlots returns how many slots received commands.
func (m *Run) usedSlots() (n int) {
	for _, slot := range m.cl.Meter.Slots {
		if slot.Commands > 0 {
			n++
		}
	}
	return n
}

// totals returns the commands and the execution time of all slots.
func (m *Run) totals() (t meter.SlotUsage) {
	for _, slot := range m.cl.Meter.Slots {
		t.Commands += slot.Commands
		t.Work += slot.Work
	}
	return t
}

// usage returns the counters of a node.
func (m *Run) usage(i int) *meter.Usage { return m.cl.Nodes[i].Usage() }

// utilization returns the CPU of a node's main thread.
func (m *Run) utilization(i int) float64 { return m.usage(i).Busy.Seconds() / m.duration() }

// cores returns for each node the utilization of its machine's cores; 0 if every process has a core of its own.
func (m *Run) cores() []float64 {
	shared := m.cl.Nodes[0].Shared()
	if shared.Cores == nil {
		return make([]float64, len(m.cl.Nodes))
	}
	used := make([]time.Duration, len(shared.Cores))
	for i := range m.cl.Nodes {
		used[shared.MachineOf[i]] += max(0, m.usage(i).Busy-m.usage(i).OffCore)
	}
	return m.nodes(func(i int) float64 {
		machine := shared.MachineOf[i]
		return min(1, used[machine].Seconds()/m.duration()/float64(len(shared.Cores[machine])))
	})
}

// nic returns the utilization of a node's network card, in the busier direction.
func (m *Run) nic(i int) float64 {
	out, in := m.cl.Net.Hosts.BusyTime(m.cl.Nodes[i].ID())
	return max(out, in).Seconds() / m.duration()
}

// bytesOut returns the bytes that a node sent. With a limited network card they may differ from what its thread wrote.
func (m *Run) bytesOut(i int) float64 {
	bandwidth, id, written := m.cl.Config.Network.NodeBandwidth, m.cl.Nodes[i].ID(), float64(m.usage(i).BytesOut)
	if bandwidth == 0 {
		return written
	}
	out, _ := m.cl.Net.Hosts.BusyTime(id)
	sent := out.Seconds() * float64(bandwidth)
	if !m.cl.Shape.By.IsGrid() {
		return sent
	}
	together := 0.0 // threads of a member have their part of what its card has sent
	for _, n := range m.cl.Nodes {
		if m.cl.Net.Hosts.SameNIC(id, n.ID()) {
			together += float64(n.Usage().BytesOut)
		}
	}
	return sent * ratio(written, together)
}

// nodes returns a quantity of each node.
func (m *Run) nodes(of func(int) float64) []float64 {
	x := make([]float64, len(m.cl.Nodes))
	for i := range x {
		x[i] = of(i)
	}
	return x
}

func sum(x []float64) (sum float64) {
	for _, v := range x {
		sum += v
	}
	return sum
}

// mean, largest and smallest return 0 for an empty list.
func mean(x []float64) float64 { return ratio(sum(x), float64(len(x))) }

func largest(x []float64) float64 {
	if len(x) == 0 {
		return 0
	}
	return slices.Max(x)
}

func smallest(x []float64) float64 {
	if len(x) == 0 {
		return 0
	}
	return slices.Min(x)
}

// ratio returns a/b, or 0 if b is 0.
func ratio(a, b float64) float64 {
	if b == 0 {
		return 0
	}
	return a / b
}

// commandsOf returns how many commands a node executed.
func (m *Run) commandsOf(i int) float64 { return float64(m.usage(i).Commands) }

// nodeShare returns the share of a node's commands that are for its hottest key.
func (m *Run) nodeShare(i int) float64 {
	hot := &m.hot.onNode[i]
	// While its slot changes hands, some commands on a key are executed by the next owner already.
	return ratio(float64(hot.commands), max(float64(hot.commands), m.commandsOf(i)))
}

// fewCommands is the least number of commands among which a key can stand out. One of one is 100%.
const fewCommands = 100

// keyShare returns the largest ownerShare. Nodes with few commands count only if no node has more.
func (m *Run) keyShare() (most float64) {
	quiet := largest(m.nodes(m.commandsOf)) < fewCommands
	for i := range m.cl.Nodes {
		if quiet || m.commandsOf(i) >= fewCommands {
			most = max(most, m.ownerShare(i))
		}
	}
	return most
}

// ownerShare is nodeShare for the time in which the node owned the key's slot: a key that moves is as hot as before.
// So is the key of a replica that is promoted.
func (m *Run) ownerShare(i int) float64 {
	hot, share := &m.hot.onNode[i], m.nodeShare(i)
	if hot.among >= fewCommands {
		share = float64(hot.commands) / float64(hot.among)
	}
	return min(1, max(share, hot.asReplica))
}

// slotShare returns the largest share of a slot in the commands, or in their execution time.
func (m *Run) slotShare(of func(*meter.SlotUsage) float64) float64 {
	most, all, table := 0.0, m.totals(), m.cl.Meter.Slots
	for i := range table {
		most = max(most, of(&table[i]))
	}
	return ratio(most, of(&all))
}

// memory returns the size of a node's keys.
func (m *Run) memory(i int) float64 {
	_, bytes := m.cl.Nodes[i].DB().UsedMemory()
	if bytes > 0 {
		bytes += m.cl.Config.Node.Dataset
	}
	return float64(bytes)
}

// lookups returns how many keys commands looked up on a node to read them, whether they were there or not
// (keyspace_hits and keyspace_misses).
func (m *Run) lookups(i int) (keys float64) {
	for c := range wire.Commands {
		if c.Keyed() && !c.Publishes() && (!c.Writes() || c == wire.LPOP) {
			keys += float64(m.usage(i).Calls[c].AllKeys)
		}
	}
	return keys
}

// topologyUsage returns the topology requests that a node received, and the time that they took.
func (m *Run) topologyUsage(i int) (requests uint64, work time.Duration) {
	for c := range wire.Commands {
		if c.Surveys() {
			requests += m.usage(i).Calls[c].Count
			work += m.usage(i).Calls[c].Work
		}
	}
	return requests, work
}

func (m *Run) topologyRequests(i int) float64 {
	requests, _ := m.topologyUsage(i)
	return float64(requests) / m.duration()
}

func (m *Run) topologyCPU(i int) float64 {
	_, work := m.topologyUsage(i)
	return work.Seconds() / m.duration()
}
