package importer

import (
	"math"
	"slices"

	"hotslot/internal/live/evidence"
)

// Operators seldom record replicas. Without keys, the reads that a replica has counted would be spread
// over all shards, and a hot key would lose much of its load.

// isReplicaRead reports whether c is a read that a replica has counted, and whose key is unknown.
func isReplicaRead(c *call) bool {
	return c.Keys == nil && c.node != nil && c.node.Replica && !c.node.ChangedRole()
}

// inShard returns the calls on the primary with the given ID and on its replicas.
func (t traffic) inShard(id string) traffic {
	return t.where(func(c *call) bool { return c.node != nil && (c.node.ID == id || c.node.PrimaryID == id) })
}

// assignReplicaReads returns the traffic with each replica's reads assigned to keys of its own shard.
func (d *Draft) assignReplicaReads(all traffic) traffic {
	for _, same := range groupBy(all, byName) {
		for _, n := range d.Primaries() {
			shareKeys(same.inShard(n.ID))
		}
		if len(d.MeasuredNodes()) == len(d.Nodes) {
			all = append(all, d.splitOffExcess(same)...)
		}
	}
	return all.where(func(c *call) bool { return c.Rate > 0 })
}

// shareKeys distributes the rate of the replica reads in t over its other calls, unless those are too small a
// sample. All calls in t must have the same command and shard.
func shareKeys(t traffic) {
	const minShare = 0.1
	share := 1 - t.where(isReplicaRead).rate()/t.rate()
	if share < minShare {
		return
	}
	for _, c := range t {
		if isReplicaRead(c) {
			c.Rate = 0
		} else {
			c.Rate /= share
		}
	}
}

// splitOffExcess lowers the replica reads in t to the lowest rate per slot of any shard. It returns the excess as
// calls on one synthetic key per shard, like [Draft.assignKeys]. All calls in t must have the same command.
func (d *Draft) splitOffExcess(t traffic) (excess traffic) {
	owners := slices.DeleteFunc(slices.Clone(d.Primaries()), func(n *evidence.Node) bool { return n.SlotCount() == 0 })
	perSlot := func(n *evidence.Node) float64 { return t.inShard(n.ID).rate() / float64(n.SlotCount()) }
	baseline := math.Inf(1)
	for _, n := range owners {
		baseline = min(baseline, perSlot(n))
	}
	for _, n := range owners {
		share := 1 - baseline/perSlot(n)
		for _, c := range t.inShard(n.ID).where(isReplicaRead) {
			if share*c.Rate > minExcess*c.node.Load.Rate() {
				part := *c
				part.Keys = keysOn(n, 1)
				part.source = sourceExcess
				part.Rate *= share
				c.Rate -= part.Rate
				excess = append(excess, &part)
			}
		}
	}
	return excess
}
