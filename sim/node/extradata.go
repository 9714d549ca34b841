package node

import "hotslot/sim/slots"

// ExtraDataOf returns the bytes of [Config.ExtraData] that are in the slots of a primary.
func (c *Config) ExtraDataOf(owners *slots.Table, primary slots.Owner) int64 {
	if c.ExtraData == 0 || primary == slots.None {
		return 0
	}
	share := float64(owners.Owned(primary).Len()) / slots.Count
	return int64(share * float64(c.ExtraData))
}

// UnsimulatedBytes returns the memory that the node sets aside for data that is not simulated key by key.
func (n *Node) UnsimulatedBytes() int64 { return n.db.unsimulatedBytes }

// unsimulatedDataOf returns the bytes in the slots of a primary that are extra data, or stand for the keys left out
// of a sample. If only a fraction of all keys fits in memory, the same fraction of the sampled keys fits.
func (s *Shared) unsimulatedDataOf(owners *slots.Table, primary slots.Owner) int64 {
	extra := s.ExtraDataOf(owners, primary)
	if s.Keys.Samples == nil {
		return extra
	}
	need := s.Needs.Of(owners, primary)
	unsampled := float64(need.All - need.Simulated)
	if s.Maxmemory > 0 && unsampled > 0 {
		unsampled *= min(1, float64(max(0, s.Maxmemory-extra))/float64(need.All))
	}
	return extra + int64(unsampled)
}

// reserveUnsimulated sets memory aside for the unsampled keys and for the extra data in the slots of shard. Both
// change nodes along with their slot, and take no time to migrate.
func (db *database) reserveUnsimulated(view *slots.Table, shard slots.Owner) {
	env := db.proc.env
	bytes := env.unsimulatedDataOf(view, shard)
	wasErased := db.otherBytes == 0 && db.unsimulatedBytes > 0
	if !wasErased {
		db.otherBytes = max(0, db.otherBytes+bytes-db.unsimulatedBytes)
	}
	if limit := &db.keys.Memory.Maxmemory; *limit > 0 && bytes != db.unsimulatedBytes {
		*limit = max(1, env.Maxmemory-bytes)
	}
	db.unsimulatedBytes = bytes
}
