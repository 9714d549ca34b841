package workloads

import (
	"errors"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// KindCounter increments [Spec.Key] or one of its shards, and reads the total at [Spec.ReadRate].
const KindCounter Kind = "counter"

var counterInfo = KindInfo{
	Name:        KindCounter,
	Description: "INCR on one key, or on a random shard of it, with optional reads of the total",
	Settings: settings(rateSettings, workerSettings, splitSettings, tenantSettings,
		"key slots read_rate shards spread independent_shards same_slot clump limit reject_locally"),
	Required: map[string]string{"key": `"page:view:count"`},
	behavior: counterKind{},
}

type counterKind struct{ defaults }

func (counterKind) validate(s *Spec) error {
	if s.Key == "" {
		return errors.New("a counter needs a key")
	}
	return errors.Join(checkAtMost("shards", s.shards(), maxKeysPerOp), s.checkRates())
}

func (counterKind) prepare(w *Workload, primaries int, cache *Cache) error {
	w.spec.Count, w.spec.Sample = 1, 0 // A preset may have brought more keys.
	return w.nameKeys(primaries, cache)
}

// loads returns the increments and the reads. The reads are always open loop with a fixed rate,
// regardless of how the increments are generated.
func (counterKind) loads(w *Workload, o sourceBase) []Load {
	loads := []Load{w.newLoad(o, newCounterOps(o, wire.INCR))}
	if w.spec.ReadRate > 0 {
		o.load++
		steady := Spec{Rate: w.spec.ReadRate, Arrivals: w.spec.Arrivals}
		var reads Source = &counterReads{o}
		if w.spec.IndependentShards {
			reads = newCounterOps(o, wire.GET)
		}
		loads = append(loads, w.scheduledLoad(o, reads, NewArrivals(steady, o.seed, o.load)))
	}
	return loads
}

func (counterKind) addKeyRates(w *Workload, rates []float64, opsPerSecond float64, match func(wire.Command) bool) {
	shards := w.keys.Len()
	read, reads := wire.GET, w.spec.ReadRate/float64(shards)
	if shards > 1 && !w.spec.IndependentShards {
		read, reads = wire.MGET, w.spec.ReadRate
	}
	for shard := range shards {
		if match(wire.INCR) {
			rates[shard] += opsPerSecond / float64(shards)
		}
		if match(read) {
			rates[shard] += reads
		}
	}
}

// counterOps is the [Source] of a counter's single-key commands. Each goes to a shard chosen
// uniformly at random.
type counterOps struct {
	sourceBase
	shard sim.Stream
	op    wire.Op // template for all operations
}

func newCounterOps(o sourceBase, command wire.Command) *counterOps {
	s := &counterOps{sourceBase: o, shard: o.stream("workload/shard")}
	s.initOp(&s.op, 0, command, 1)
	return s
}

func (s *counterOps) Op(n uint64, op *wire.Op) {
	*op = s.op
	op.ID |= wire.OpID(n)
	s.setKey(op, s.shardAt(n))
}

// Ops fills ops with consecutive operations, starting with operation n.
//
//go:noinline
func (s *counterOps) Ops(n uint64, ops []wire.Op) {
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

func (s *counterOps) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	return append(buf, s.keyRef(s.shardAt(op.ID.Number())))
}

// shardAt returns the shard that operation n uses.
func (s *counterOps) shardAt(n uint64) int {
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
