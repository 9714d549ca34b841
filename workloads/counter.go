package workloads

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// increments are the writes of a counter: each goes to any one of the shards, all of them alike.
type increments struct {
	origin
	shard sim.Stream
	op    wire.Op // what all have in common
}

func newIncrements(o origin) *increments {
	s := &increments{origin: o, shard: o.stream("workload/shard")}
	s.begin(&s.op, 0, wire.INCR, 1)
	return s
}

func (s *increments) Op(n uint64, op *wire.Op) {
	*op = s.op
	op.ID |= wire.OpID(n)
	s.aim(op, s.at(n))
}

// Ops fills a list with increment n and those that follow it.
//
//go:noinline
func (s *increments) Ops(n uint64, ops []wire.Op) {
	first := s.op
	first.ID |= wire.OpID(n)
	s.aim(&first, 0)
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

func (s *increments) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	return append(buf, s.ref(s.at(ordinal(op.ID))))
}

// at returns the shard of increment n.
func (s *increments) at(n uint64) int {
	if s.keys.Len() == 1 {
		return 0
	}
	return sim.Below(s.shard.At(n), s.keys.Len())
}

// total reads a counter: a GET of its one key, or an MGET of all its shards, which the application adds up.
type total struct{ origin }

func (s *total) Op(n uint64, op *wire.Op) {
	if s.keys.Len() > 1 {
		s.begin(op, n, wire.MGET, s.keys.Len())
		return
	}
	s.begin(op, n, wire.GET, 1)
	s.aim(op, 0)
}

func (s *total) Keys(_ wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	for i := range s.keys.Slots {
		buf = append(buf, s.ref(i))
	}
	return buf
}
