package workloads

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// counterWrites is the [Source] of a counter's INCR commands. Each goes to a shard chosen
// uniformly at random.
type counterWrites struct {
	sourceBase
	shard sim.Stream
	op    wire.Op // template for all operations
}

func newCounterWrites(o sourceBase) *counterWrites {
	s := &counterWrites{sourceBase: o, shard: o.stream("workload/shard")}
	s.initOp(&s.op, 0, wire.INCR, 1)
	return s
}

func (s *counterWrites) Op(n uint64, op *wire.Op) {
	*op = s.op
	op.ID |= wire.OpID(n)
	s.setKey(op, s.shardAt(n))
}

// Ops fills ops with consecutive operations, starting with operation n.
//
//go:noinline
func (s *counterWrites) Ops(n uint64, ops []wire.Op) {
	first := s.op
	first.ID |= wire.OpID(n)
	s.setKey(&first, 0)
	for i := range ops {
		ops[i] = first
		ops[i].ID += wire.OpID(i)
	}
	if shards, draws := s.keys.Slots, s.shard; len(shards) > 1 {
		for i := range ops {
			shard := sim.Below(draws.At(n+uint64(i)), len(shards))
			ops[i].Key, ops[i].Slot = first.Key+wire.Key(shard), shards[shard]
		}
	}
}

func (s *counterWrites) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	return append(buf, s.keyRef(s.shardAt(opNumber(op.ID))))
}

// shardAt returns the shard that operation n increments.
func (s *counterWrites) shardAt(n uint64) int {
	if s.keys.Len() == 1 {
		return 0
	}
	return sim.Below(s.shard.At(n), s.keys.Len())
}

// counterReads is the [Source] of a counter's reads: a GET of its key or, if the counter is
// sharded, an MGET of all its shards.
type counterReads struct{ sourceBase }

func (s *counterReads) Op(n uint64, op *wire.Op) {
	if s.keys.Len() > 1 {
		s.initOp(op, n, wire.MGET, s.keys.Len())
		return
	}
	s.initOp(op, n, wire.GET, 1)
	s.setKey(op, 0)
}

func (s *counterReads) Keys(_ wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	for i := range s.keys.Slots {
		buf = append(buf, s.keyRef(i))
	}
	return buf
}
