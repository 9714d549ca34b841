package collect

import (
	"cmp"

	"hotslot/sim/checker"
	"hotslot/sim/cluster"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// hotspots identifies the keys and slots that received the most commands.
type hotspots struct {
	cl      *cluster.Cluster
	nodes   *nodeStats
	owners  *ownership
	periods []checker.OwnershipPeriod // nil if no slot changed owner
	inSlot  []wire.Key                // hottest key of each slot
	onNode  []hotKey                  // hottest key of each node
}

func newHotspots(cl *cluster.Cluster, nodes *nodeStats, owners *ownership, all []Workload) *hotspots {
	hs := &hotspots{cl: cl, nodes: nodes, owners: owners, periods: cl.OwnershipPeriods(),
		inSlot: make([]wire.Key, slotCount), onNode: make([]hotKey, len(cl.Nodes))}
	hs.findHotKeys(all)
	return hs
}

// slowestKey returns the key to blame for the slowest call of a command on node i, or ""
// if no key stands out. The slowest call's own key stands out if the call took much longer
// than average or most calls were for that key. Failing that, the node's hottest key is
// returned if it must account for most calls.
func (hs *hotspots) slowestKey(i int, usage *serverstats.CallUsage) string {
	const outlierFactor = 1.5
	calls, hot := float64(usage.Count), &hs.onNode[i]
	switch {
	case usage.Keys != 1 || int(usage.Key) >= hs.cl.Keys.Count: // The key is only counted.
	case usage.Longest.Seconds()*calls > outlierFactor*usage.Work.Seconds(),
		float64(hs.keyCommands(usage.Key)) > calls/2:
		return hs.cl.Config.Keys.Name(usage.Key)
	case float64(hot.commands) > hs.nodes.commands(i)-float64(calls/2):
		// the key must account for most of the calls, even if it also got all the node's other commands
		return hs.cl.Config.Keys.Name(hot.key)
	}
	return ""
}

// hottestSlot returns the slot that received the most commands while node owned it, and
// the number of those commands.
func (hs *hotspots) hottestSlot(node int) (hottest slots.Slot, commands float64) {
	for slot, usage := range hs.cl.Meter.Slots() {
		if owner, ok := hs.owners.soleOwner(slot); ok && owner == node && float64(usage.Commands) > commands {
			hottest, commands = slots.Slot(slot), float64(usage.Commands)
		}
	}
	perSlot := map[slots.Slot]float64{} // commands per slot, over all of node's ownership periods
	for _, t := range hs.periods {
		if int(t.Node) == node && !hs.owners.unmoved[t.Slot] {
			perSlot[t.Slot] += float64(t.Commands)
			if perSlot[t.Slot] > commands {
				hottest, commands = t.Slot, perSlot[t.Slot]
			}
		}
	}
	return hottest, commands
}

// usedSlots returns the number of slots that received a command.
func (hs *hotspots) usedSlots() (n int) {
	for _, slot := range hs.cl.Meter.Slots() {
		if slot.Commands > 0 {
			n++
		}
	}
	return n
}

// slotTotals returns the command count and execution time summed over all slots.
func (hs *hotspots) slotTotals() (t serverstats.SlotUsage) {
	for _, slot := range hs.cl.Meter.Slots() {
		t.Commands += slot.Commands
		t.Work += slot.Work
	}
	return t
}

// keyShare returns the fraction of node i's commands that were for its hottest key.
func (hs *hotspots) keyShare(i int) float64 {
	hot := &hs.onNode[i]
	// During a handover, the next owner executes some of the key's commands, so the key's
	// count can exceed the node's.
	return ratio(float64(hot.commands), max(float64(hot.commands), hs.nodes.commands(i)))
}

// minCommands is the smallest number of commands for which a key's share is meaningful.
const minCommands = 100

// maxKeyShare returns the largest keyShareWhileOwned of any node. It ignores nodes with
// very few commands, unless that is true of all nodes.
func (hs *hotspots) maxKeyShare() (peak float64) {
	quiet := largest(hs.nodes.each(hs.nodes.commands)) < minCommands
	for i := range hs.cl.Nodes {
		if quiet || hs.nodes.commands(i) >= minCommands {
			peak = max(peak, hs.keyShareWhileOwned(i))
		}
	}
	return peak
}

// keyShareWhileOwned is like keyShare, but considers only the time during which the node
// owned the key's slot. A migration or promotion therefore does not dilute a hot key's
// share.
func (hs *hotspots) keyShareWhileOwned(i int) float64 {
	hot, share := &hs.onNode[i], hs.keyShare(i)
	if hot.nodeCommands >= minCommands {
		share = float64(hot.commands) / float64(hot.nodeCommands)
	}
	return min(1, max(share, hot.replicaShare))
}

// maxSlotShare returns the largest share of any slot in the total of value.
func (hs *hotspots) maxSlotShare(value func(*serverstats.SlotUsage) float64) float64 {
	highest := 0.0
	all := hs.slotTotals()
	table := hs.cl.Meter.Slots()
	for i := range table {
		highest = max(highest, value(&table[i]))
	}
	return ratio(highest, value(&all))
}

// A hotKey describes a node's most frequently accessed key.
type hotKey struct {
	key          wire.Key
	commands     uint64 // commands for the key; 0 if there is no hot key
	nodeCommands uint64 // the node's commands while it owned the key's slot; 0 means all of the node's commands
	// replicaShare is the hottest key's share of the reads that the node served as a replica,
	// while its shard owned the key's slot.
	replicaShare float64
}

// keyCommands returns the number of commands that primaries executed for k.
func (hs *hotspots) keyCommands(k wire.Key) uint64 { return hs.cl.Meter.KeyCommands.Of(k) }

// findHotKeys finds the hottest key of each slot and node. Ties go to the lowest key ID.
func (hs *hotspots) findHotKeys(all []Workload) {
	counts := make([]uint64, slotCount) // command count of each slot's hottest key, plus 1
	for _, w := range all {
		for slot, in := range w.Keys().InSlot {
			if in.Count > 0 && counts[slot] == 0 {
				hs.inSlot[slot], counts[slot] = w.IDs.At(int(in.First)), 1
			}
		}
	}
	for k, n := range hs.cl.Meter.KeyCommands.NonZero() {
		if slot := hs.cl.Keys.SlotOf(k); n >= counts[slot] {
			hs.inSlot[slot], counts[slot] = k, n+1
		}
	}
	for slot, n := range counts {
		if node, ok := hs.owners.soleOwner(slot); ok && n > 1 && hs.periods == nil {
			hot := &hs.onNode[node]
			hot.add(hs.inSlot[slot], n-1)
			if hot.commands == n-1 {
				hot.key = min(hot.key, hs.inSlot[slot])
			}
		}
	}
	totals := make(periodTotals, len(hs.periods))
	for _, t := range hs.periods {
		totals.add(hs.onNode, t.Node, hotKey{key: t.HotKey, commands: t.KeyCommands, nodeCommands: t.NodeCommands})
	}
	hs.addReplicaReads(hs.onNode)
}

// addReplicaReads updates onNode for the nodes that served reads as replicas. Reads per
// key are counted only per shard, so each replica is assigned a share in proportion to its
// total reads.
func (hs *hotspots) addReplicaReads(onNode []hotKey) {
	if hs.cl.Meter.ReplicaReads == nil {
		return
	}
	// replica reads, by the shard's primary
	shards, all := make([]slots.Owner, len(onNode)), make([]uint64, len(onNode))
	for i := range shards {
		shards[i] = hs.owners.shardPrimary(i)
		if shards[i] != slots.None {
			all[shards[i]] += hs.nodes.usage(i).ReplicaCommands
		}
	}
	hot := hs.hottestReplicaKeys(shards)
	for i, primary := range shards {
		if primary == slots.None || hs.nodes.usage(i).ReplicaCommands == 0 {
			continue
		}
		h := &onNode[i]
		key := hot[primary].key
		among := cmp.Or(hot[primary].nodeCommands, all[primary])
		part := ratio(float64(hs.nodes.usage(i).ReplicaCommands), float64(all[primary]))
		commands := uint64(part * float64(hot[primary].commands))
		if h.key == key && h.nodeCommands > 0 {
			h.commands, h.nodeCommands = h.commands+commands, h.nodeCommands+uint64(part*float64(among))
		} else {
			h.add(key, commands)
		}
		if among >= minCommands {
			h.replicaShare = ratio(float64(hot[primary].commands), float64(among))
		}
	}
}

// hottestReplicaKeys returns the key that each shard's replicas read most often while the
// shard owned its slot. The result is indexed by the shard's final primary, and shards
// maps each node to that primary.
func (hs *hotspots) hottestReplicaKeys(shards []slots.Owner) []hotKey {
	hot := make([]hotKey, len(shards))
	if hs.periods == nil {
		for key, n := range hs.cl.Meter.ReplicaReads.NonZero() {
			if owner := hs.owners.final[hs.cl.Keys.SlotOf(key)]; owner != slots.None {
				hot[owner].add(key, n)
			}
		}
		return hot
	}
	totals := periodTotals{}
	for _, t := range hs.periods {
		if reads := t.Replicas; reads.KeyReads > 0 && t.Node != slots.None && shards[t.Node] != slots.None {
			totals.add(hot, shards[t.Node],
				hotKey{key: reads.HotKey, commands: reads.KeyReads, nodeCommands: reads.Total})
		}
	}
	return hot
}

// periodTotals sums ownership periods by node and key, since a node can own a slot more
// than once.
type periodTotals map[[2]uint32]hotKey

// add adds one period's counts and updates the node's hottest key.
func (s periodTotals) add(onNode []hotKey, node slots.Owner, period hotKey) {
	id := [2]uint32{uint32(node), uint32(period.key)}
	sum := s[id]
	sum.commands, sum.nodeCommands = sum.commands+period.commands, sum.nodeCommands+period.nodeCommands
	s[id] = sum
	hot := &onNode[node]
	hot.add(period.key, sum.commands)
	if hot.key == period.key {
		hot.nodeCommands = sum.nodeCommands
	}
}

// add replaces h if key has more commands.
func (h *hotKey) add(key wire.Key, commands uint64) {
	if commands > h.commands {
		*h = hotKey{key: key, commands: commands}
	}
}
