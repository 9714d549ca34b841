package workloads

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// keyspace asks for one key at a time, by popularity, with one command of a
// mix. Of several copies of a key a read picks one, and a write goes to all.
//
// A burst is a keyspace of one command whose keys come one after another.
type keyspace struct {
	origin
	numbers
	written *numbers // of writes, where they go to other keys; else nil
	sizes   *sizes   // nil: all values are alike
	mix     []choice
	ops     []wire.Op // by choice: what its operations have in common
	fields  int
	copies  copies
	command sim.Stream
	field   sim.Stream
	replica sim.Stream
}

// A choice is a command of a mix, for the draws below a bound that those before it in the mix have left.
type choice struct {
	command wire.Command
	below   uint64 // the last choice takes all that is left
}

// newMix returns the choices of checked shares.
func newMix(shares []Share) []choice {
	var mix []choice
	sum := 0.0
	for _, s := range shares {
		command, _ := wire.ParseCommand(s.Command)
		sum += s.Share
		mix = append(mix, choice{command, fixed(sum)})
	}
	return mix
}

func newKeyspace(o origin, w *Workload) *keyspace {
	spec, mix := w.spec, w.mix
	count := spec.count() * max(1, len(spec.Fields))
	k := &keyspace{
		origin:  o,
		numbers: newNumbers(&o, spec.popularity(), w.popular, count),
		sizes:   w.sizes,
		mix:     mix,
		fields:  max(1, len(spec.Fields)),
		copies:  spec.copies(),
		command: o.stream("workload/mix"),
		field:   o.stream("workload/field"),
		replica: o.stream("workload/copy"),
	}
	for _, c := range mix {
		var op wire.Op
		k.begin(&op, 0, c.command, 1)
		k.ops = append(k.ops, op)
	}
	if spec.WritePopularity != nil {
		written := newNumbers(&o, *spec.WritePopularity, w.written, count)
		k.written = &written
	}
	return k
}

func (s *keyspace) Op(n uint64, op *wire.Op) { s.aim(op, s.make(n, op)) }

// Ops fills a list with operation n and those that follow it. Their keys' slots are far apart in memory, and many
// loads from there at once take no longer than one.
//
//go:noinline
func (s *keyspace) Ops(n uint64, ops []wire.Op) {
	popular, _ := s.sampler.(*pieces)
	ranks, _ := s.sampler.(*zipf)
	byNumber := s.written == nil && s.sizes == nil && s.fields == 1 && s.copies.each == 1
	if byNumber && popular != nil {
		for i := range ops { // as make does, where the number of a key is its index
			op, n := &ops[i], n+uint64(i)
			*op = s.ops[s.choose(n)]
			op.ID, op.Key = op.ID|wire.OpID(n), wire.Key(popular.number(s.draws.At(n)))
		}
	} else if byNumber && ranks != nil {
		ranks.numbers(s.draws, n, ops)
		for i := range ops {
			op, n, key := &ops[i], n+uint64(i), ops[i].Key
			*op = s.ops[s.choose(n)]
			op.ID, op.Key = op.ID|wire.OpID(n), key
		}
	} else {
		for i := range ops {
			ops[i].Key = wire.Key(s.make(n+uint64(i), &ops[i]))
		}
	}
	for i := range ops {
		s.aim(&ops[i], int(ops[i].Key))
	}
}

// make fills in operation n but for its key, and returns the index of that.
func (s *keyspace) make(n uint64, op *wire.Op) int {
	*op = s.ops[s.choose(n)]
	op.ID |= wire.OpID(n)
	asked := &s.numbers
	if s.written != nil && op.Kind == wire.WriteOp {
		asked = s.written
	}
	key := s.key(asked, n)
	if s.sizes != nil && !op.Command.Whole() {
		op.ValueBytes = s.sizes.of(key)
	}
	index, copies := s.copies.of(key)
	switch {
	case copies == 1:
	case op.Kind == wire.WriteOp:
		op.Keys = uint16(copies)
	default:
		index += sim.Below(s.replica.At(n), copies)
	}
	return index
}

func (s *keyspace) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	s.Op(ordinal(op.ID), &op)
	for i := range int(op.Keys) {
		buf = append(buf, s.ref(int(op.Key-s.base)+i))
	}
	return buf
}

// choose returns which command of the mix operation n is.
func (s *keyspace) choose(n uint64) int {
	last := len(s.mix) - 1
	if last > 0 {
		draw := s.command.At(n)
		for i, c := range s.mix[:last] {
			if draw < c.below {
				return i
			}
		}
	}
	return last
}

// key returns the key of operation n. One after another means every field of a
// number before the next; by popularity it means a number, and any of its fields.
func (s *keyspace) key(asked *numbers, n uint64) int {
	i := asked.at(n)
	if s.fields > 1 && asked.sampler != nil {
		i = i*s.fields + sim.Below(s.field.At(n), s.fields)
	}
	return i
}
