package node

import (
	"math"

	"hotslot/sim/keyspace"
	"hotslot/sim/slots"
)

// ExtraDataOf returns the bytes of [Config.ExtraData] that are in the slots of a primary.
func (c *Config) ExtraDataOf(owners *slots.Table, primary slots.Owner) int64 {
	if c.ExtraData == 0 || primary == slots.None {
		return 0
	}
	share := float64(owners.Owned(primary).Len()) / slots.Count
	return int64(share * float64(c.ExtraData))
}

// unsimulatedDataOf returns the data in the slots of a primary that is not simulated key by key: the extra data, and
// the keys that a sample leaves out.
func (s *Shared) unsimulatedDataOf(owners *slots.Table, primary slots.Owner) keyspace.Amount {
	bytes := float64(s.ExtraDataOf(owners, primary))
	extra := keyspace.Amount{Bytes: bytes, SnapshotBytes: bytes}
	if s.Keys.Samples == nil {
		return extra
	}
	room := math.Inf(1)
	if s.Maxmemory > 0 {
		room = float64(s.Maxmemory) - extra.Bytes
	}
	return extra.Plus(1, s.Keys.UnsampledThatFit(s.Needs.Of(owners, primary), room))
}

// followSlots gives the node the unsimulated data of the slots that shard has gained, and takes away that of the
// slots that it has lost. Such data takes no time to migrate. Otherwise it shares the fate of the simulated keys:
// a full resync copies it, and a flush or a restart without persistence deletes it.
func (db *database) followSlots(view *slots.Table, shard slots.Owner) {
	now := db.proc.env.unsimulatedDataOf(view, shard)
	if now != db.inSlots {
		db.keys.SetUnsimulated(db.keys.Unsimulated().Plus(1, now).Plus(-1, db.inSlots))
		db.inSlots = now
	}
}
