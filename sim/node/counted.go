package node

import (
	"time"

	"hotslot/sim/keyspace"
	"hotslot/sim/replication"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Extra describes the data that belongs to no workload.
func (c *Config) Extra() keyspace.Extra {
	return keyspace.Extra{Bytes: c.ExtraData, KeyBytes: c.ExtraKeySize}
}

// ExtraDataOf returns the bytes of [Config.ExtraData] that are in the slots of a primary.
func (c *Config) ExtraDataOf(owners *slots.Table, primary slots.Owner) int64 {
	return c.Extra().Of(owners, primary).Bytes
}

// putCounted adds or removes counted keys, and records that in the replication stream.
func (db *database) putCounted(slot slots.Slot, s keyspace.Span, has bool) {
	db.keys.PutCounted(slot, s, has)
	db.propagateCounted(slot, s, has)
}

// propagateCounted is like propagateChange for counted keys.
func (db *database) propagateCounted(slot slots.Slot, s keyspace.Span, has bool) {
	e := replication.Effect{Kind: replication.CountedRemoved, Slot: slot, Key: s.First}
	e.Size[0] = uint32(s.Len())
	if has {
		e.Kind = replication.CountedAdded
	}
	db.repl.RecordEffect(e)
}

// dropCounted deletes the counted keys of a slot that has no simulated keys left, and returns their number.
func (db *database) dropCounted(slot slots.Slot) (dropped int64) {
	replicates := db.proc.env.Behavior.ReplicatesDroppedKeys
	db.keys.EachShapeIn(slot, func(_ wire.Key, shape keyspace.Shape, n, _ int64) {
		dropped += n
		if replicates {
			del := db.feedDel(shape.Name)
			db.repl.Feed((n-1)*del.Bytes, time.Duration(n-1)*del.Work)
		}
	})
	for _, s := range db.keys.CountedSpans(slot) {
		db.keys.RecordCountedLoss(slot, s, keyspace.Dropped)
		db.keys.PutCounted(slot, s, false)
		if replicates {
			db.propagateCounted(slot, s, false)
		}
	}
	return dropped
}
