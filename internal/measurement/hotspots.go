package measurement

import (
	"cmp"

	"hotslot/sim/checker"
	"hotslot/sim/cluster"
	"hotslot/sim/meter"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// hotspots identifies the keys and slots that received the most commands.
type hotspots struct {
	cl      *cluster.Cluster
	nodes   *nodeStats
	owners  *ownership
	tenures []checker.OwnershipPeriod // nil if no slot changed owner
	inSlot  []wire.Key                // hottest key of each slot
	onNode  []hotKey                  // hottest key of each node
}

func newHotspots(cl *cluster.Cluster, nodes *nodeStats, owners *ownership, all []Workload) *hotspots {
	hs := &hotspots{cl: cl, nodes: nodes, owners: owners, tenures: cl.OwnershipPeriods(),
		inSlot: make([]wire.Key, slotCount), onNode: make([]hotKey, len(cl.Nodes))}
	hs.findHotKeys(all)
	return hs
}

// slowestKey returns the key of a node's slowest call of a command if it stands out: the call took far longer than the
// mean call, or most calls were for the key. If all calls take equally long it may be the node's hottest key.
func (hs *hotspots) slowestKey(i int, l *meter.CallUsage) string {
	const far = 1.5
	calls, hot := float64(l.Count), &hs.onNode[i]
	switch {
	case l.Keys != 1:
	case l.Longest.Seconds()*calls > far*l.Work.Seconds(), float64(hs.keyCommands(l.Key)) > calls/2:
		return hs.cl.Config.Keys.Name(l.Key)
	case float64(hot.commands) > hs.nodes.commands(i)-float64(calls/2): // whatever the others are for
		return hs.cl.Config.Keys.Name(hot.key)
	}
	return ""
}

// hottestSlot returns the slot with the most commands while it was a node's, and how many that were.
func (hs *hotspots) hottestSlot(node int) (hottest slots.Slot, commands float64) {
	for slot, usage := range hs.cl.Meter.Slots() {
		if owner, is := hs.owners.of(slot); is && owner == node && float64(usage.Commands) > commands {
			hottest, commands = slots.Slot(slot), float64(usage.Commands)
		}
	}
	had := map[slots.Slot]float64{} // looked up, never walked
	for _, t := range hs.tenures {
		if int(t.Node) == node && !hs.owners.stayed[t.Slot] {
			if had[t.Slot] += float64(t.Commands); had[t.Slot] > commands {
				hottest, commands = t.Slot, had[t.Slot]
			}
		}
	}
	return hottest, commands
}

// usedSlots returns how many slots received commands.
func (hs *hotspots) usedSlots() (n int) {
	for _, slot := range hs.cl.Meter.Slots() {
		if slot.Commands > 0 {
			n++
		}
	}
	return n
}

// slotTotals returns the commands and the execution time of all slots.
func (hs *hotspots) slotTotals() (t meter.SlotUsage) {
	for _, slot := range hs.cl.Meter.Slots() {
		t.Commands += slot.Commands
		t.Work += slot.Work
	}
	return t
}

// keyShare returns the share of a node's commands that are for its hottest key.
func (hs *hotspots) keyShare(i int) float64 {
	hot := &hs.onNode[i]
	// While its slot changes hands, some commands on a key are executed by the next owner already.
	return ratio(float64(hot.commands), max(float64(hot.commands), hs.nodes.commands(i)))
}

// fewCommands is the least number of commands among which a key can stand out. One of one is 100%.
const fewCommands = 100

// maxKeyShare returns the largest ownerShare. Nodes with few commands count only if no node has more.
func (hs *hotspots) maxKeyShare() (most float64) {
	quiet := largest(hs.nodes.each(hs.nodes.commands)) < fewCommands
	for i := range hs.cl.Nodes {
		if quiet || hs.nodes.commands(i) >= fewCommands {
			most = max(most, hs.keyShareWhileOwned(i))
		}
	}
	return most
}

// keyShareWhileOwned is nodeShare for the time in which the node owned the key's slot: a key that moves is as hot as before.
// So is the key of a replica that is promoted.
func (hs *hotspots) keyShareWhileOwned(i int) float64 {
	hot, share := &hs.onNode[i], hs.keyShare(i)
	if hot.among >= fewCommands {
		share = float64(hot.commands) / float64(hot.among)
	}
	return min(1, max(share, hot.asReplica))
}

// maxSlotShare returns the largest share of a slot in the commands, or in their execution time.
func (hs *hotspots) maxSlotShare(of func(*meter.SlotUsage) float64) float64 {
	most, all, table := 0.0, hs.slotTotals(), hs.cl.Meter.Slots()
	for i := range table {
		most = max(most, of(&table[i]))
	}
	return ratio(most, of(&all))
}

// A hotKey is the hottest key of a node.
type hotKey struct {
	key      wire.Key
	commands uint64 // on it; 0: there is no such key
	among    uint64 // commands of the node while it owned the key's slot; 0: all
	// asReplica is the share of the hottest key in its reads as a replica, while its shard had the key's slot.
	asReplica float64
}

// keyCommands returns how many commands primaries executed for a key.
func (hs *hotspots) keyCommands(k wire.Key) uint64 { return hs.cl.Meter.KeyCommands.Of(k) }

// findHotKeys looks at each key that was used. Of keys with as many commands, the one with the smallest number counts.
func (hs *hotspots) findHotKeys(all []Workload) {
	most := make([]uint64, slotCount) // 1 more than the commands on inSlot
	for _, w := range all {
		for slot, in := range w.Keys().InSlot {
			if in.Count > 0 && most[slot] == 0 {
				hs.inSlot[slot], most[slot] = w.First+wire.Key(in.First), 1
			}
		}
	}
	for k, n := range hs.cl.Meter.KeyCommands.Used() {
		if slot := hs.cl.Keys.SlotOf(k); n >= most[slot] {
			hs.inSlot[slot], most[slot] = k, n+1
		}
	}
	for slot, n := range most {
		if node, is := hs.owners.of(slot); is && n > 1 && hs.tenures == nil {
			hot := &hs.onNode[node]
			if hot.add(hs.inSlot[slot], n-1); hot.commands == n-1 {
				hot.key = min(hot.key, hs.inSlot[slot])
			}
		}
	}
	had := make(tenureTotals, len(hs.tenures))
	for _, t := range hs.tenures {
		had.add(hs.onNode, t.Node, hotKey{key: t.HotKey, commands: t.KeyCommands, among: t.NodeCommands})
	}
	hs.addReplicaReads(hs.onNode)
}

// addReplicaReads finds the hottest key of each node that has served reads as a replica. They are counted for the
// replicas of a shard together, and each has its part.
func (hs *hotspots) addReplicaReads(onNode []hotKey) {
	if hs.cl.Meter.ReplicaReads == nil {
		return
	}
	shards, all := make([]slots.Owner, len(onNode)), make([]uint64, len(onNode)) // all: by the primary of the shard
	for i := range shards {
		if shards[i] = hs.owners.shardPrimary(i); shards[i] != slots.None {
			all[shards[i]] += hs.nodes.usage(i).AsReplica
		}
	}
	hot := hs.hottestReplicaKeys(shards)
	for i, of := range shards {
		if of == slots.None || hs.nodes.usage(i).AsReplica == 0 {
			continue
		}
		h, key, among := &onNode[i], hot[of].key, cmp.Or(hot[of].among, all[of])
		part := ratio(float64(hs.nodes.usage(i).AsReplica), float64(all[of]))
		commands := uint64(part * float64(hot[of].commands))
		if h.key == key && h.among > 0 {
			h.commands, h.among = h.commands+commands, h.among+uint64(part*float64(among))
		} else {
			h.add(key, commands)
		}
		if among >= fewCommands {
			h.asReplica = ratio(float64(hot[of].commands), float64(among))
		}
	}
}

// hottestReplicaKeys returns the key that the replicas of each shard read most while the shard had its slot, by the last
// primary of the shard. shards has that primary for each node.
func (hs *hotspots) hottestReplicaKeys(shards []slots.Owner) []hotKey {
	hot := make([]hotKey, len(shards))
	if hs.tenures == nil {
		for key, n := range hs.cl.Meter.ReplicaReads.Used() {
			if owner := hs.owners.last[hs.cl.Keys.SlotOf(key)]; owner != slots.None {
				hot[owner].add(key, n)
			}
		}
		return hot
	}
	had := tenureTotals{}
	for _, t := range hs.tenures {
		if reads := t.Replicas; reads.KeyReads > 0 && t.Node != slots.None && shards[t.Node] != slots.None {
			had.add(hot, shards[t.Node], hotKey{key: reads.HotKey, commands: reads.KeyReads, among: reads.Total})
		}
	}
	return hot
}

// tenureTotals add up tenures by node and key: a node may have had a slot several times.
type tenureTotals map[[2]uint32]hotKey

// add adds a tenure, and updates the hottest key of its node.
func (s tenureTotals) add(onNode []hotKey, node slots.Owner, more hotKey) {
	is := [2]uint32{uint32(node), uint32(more.key)}
	sum := s[is]
	sum.commands, sum.among = sum.commands+more.commands, sum.among+more.among
	s[is] = sum
	hot := &onNode[node]
	if hot.add(more.key, sum.commands); hot.key == more.key {
		hot.among = sum.among
	}
}

// add notes how many commands there were on a key.
func (h *hotKey) add(key wire.Key, commands uint64) {
	if commands > h.commands {
		*h = hotKey{key: key, commands: commands}
	}
}
