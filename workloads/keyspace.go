package workloads

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A keyspace is a [Source] that picks one key per operation by popularity, and a command
// from the mix. If the key has copies, a read picks one and a write goes to all. If it
// has shards, an operation picks one, unless its command needs the whole value.
//
// Bursts also use a keyspace, with a single command and sequential keys.
type keyspace struct {
	sourceBase
	numbers
	writeNumbers *numbers // key numbers for writes; nil if writes have the same popularity as reads
	sizes        *sizes   // nil if all values have the same size
	hotTags      *hotTags // replaces numbers if each burst uses one tag
	mix          []choice
	templates    []wire.Op // template operation for each entry of mix
	usesAll      []bool    // for each entry of mix, whether it uses all copies or shards of its key
	fields       int
	layout       layout
	command      sim.Stream
	field        sim.Stream
	copyDraws    sim.Stream
	bulkDraws    []uint64 // scratch space for Ops
}

// A choice is one command of a mix. A random draw selects the first choice whose bound
// exceeds it.
type choice struct {
	command wire.Command
	bound   uint64 // cumulative share, scaled to 2^64; ignored for the last choice
}

// newMix converts the shares of a valid spec to choices.
func newMix(spec *Spec) []choice {
	var mix []choice
	sum := 0.0
	for _, s := range spec.shares() {
		command, _ := spec.Lookup(s.Command)
		sum += s.Share
		mix = append(mix, choice{command, fixedPoint(sum)})
	}
	return mix
}

func newKeyspace(o sourceBase, w *Workload) *keyspace {
	spec, mix := w.spec, w.mix
	count := spec.count() * max(1, len(spec.Fields))
	k := &keyspace{
		sourceBase: o,
		numbers:    newNumbers(&o, w.popularity, count),
		sizes:      w.sizes,
		mix:        mix,
		fields:     max(1, len(spec.Fields)),
		layout:     spec.layout(),
		command:    o.stream("workload/mix"),
		field:      o.stream("workload/field"),
		copyDraws:  o.stream("workload/copy"),
	}
	for _, c := range mix {
		var op wire.Op
		k.initOp(&op, 0, c.command, 1)
		if pages := spec.PagesOf(c.command); pages > 1 {
			op.Pages = uint16(pages)
		}
		k.templates = append(k.templates, op)
		k.usesAll = append(k.usesAll, spec.usesAllCopies(c.command))
	}
	if spec.WritePopularity != nil {
		written := newNumbers(&o, w.writePopularity, count)
		k.writeNumbers = &written
	}
	return k
}

func (s *keyspace) Op(n uint64, op *wire.Op) { s.setKey(op, s.prepare(n, op)) }

// Ops fills ops with consecutive operations, starting with operation n. It looks up all the
// slots in a separate loop, so that the CPU can overlap the cache misses.
//
//go:noinline
func (s *keyspace) Ops(n uint64, ops []wire.Op) {
	popularity, _ := s.sampler.(*piecewise)
	ranks, _ := s.sampler.(bulkSampler)
	byNumber := s.writeNumbers == nil && s.sizes == nil && s.fields == 1 && s.layout.perKey == 1
	if byNumber && popularity != nil {
		for i := range ops { // inlined version of prepare for keys whose number equals their index
			op, n := &ops[i], n+uint64(i)
			*op = s.templates[s.chooseCommand(n)]
			op.ID, op.Key = op.ID|wire.OpID(n), wire.Key(popularity.number(s.draws.At(n)))
		}
	} else if byNumber && ranks != nil && len(ops) <= maxBulk {
		s.bulkDraws = s.bulkDraws[:0]
		for i := range ops {
			s.bulkDraws = append(s.bulkDraws, s.draws.At(n+uint64(i)))
		}
		ranks.fillKeys(s.bulkDraws, ops)
		for i := range ops {
			op, n, key := &ops[i], n+uint64(i), ops[i].Key
			*op = s.templates[s.chooseCommand(n)]
			op.ID, op.Key = op.ID|wire.OpID(n), key
		}
	} else {
		for i := range ops {
			ops[i].Key = wire.Key(s.prepare(n+uint64(i), &ops[i]))
		}
	}
	for i := range ops {
		s.setKey(&ops[i], int(ops[i].Key))
	}
}

// prepare fills in operation n except for its key, and returns the key's index.
func (s *keyspace) prepare(n uint64, op *wire.Op) int {
	command := s.chooseCommand(n)
	*op = s.templates[command]
	op.ID |= wire.OpID(n)
	sequence := &s.numbers
	if s.writeNumbers != nil && op.Kind == wire.WriteOp {
		sequence = s.writeNumbers
	}
	key := s.key(sequence, n)
	if s.sizes != nil {
		op.ValueBytes = s.spec.payload(op.Command, op.Count, s.sizes.valueSize(key))
	}
	index, copies := s.layout.indexRange(key)
	switch {
	case copies == 1:
	case s.usesAll[command]:
		op.Keys = uint16(copies)
	default:
		index += sim.Below(s.copyDraws.At(n), copies)
	}
	return index
}

func (s *keyspace) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	s.Op(op.ID.Number(), &op)
	for i := range int(op.Keys) {
		buf = append(buf, s.keyRef(int(op.Key-s.firstKey)+i))
	}
	return buf
}

// chooseCommand returns the index in s.mix of the command for operation n.
func (s *keyspace) chooseCommand(n uint64) int {
	last := len(s.mix) - 1
	if last > 0 {
		draw := s.command.At(n)
		for i, c := range s.mix[:last] {
			if draw < c.bound {
				return i
			}
		}
	}
	return last
}

// key returns the key for operation n. Sequential access visits every field of a key number
// before the next number. Otherwise the number is drawn by popularity and the field
// uniformly.
func (s *keyspace) key(sequence *numbers, n uint64) int {
	if s.hotTags != nil {
		return s.hotTags.key(n)
	}
	i := sequence.at(n)
	if s.fields > 1 && sequence.sampler != nil {
		i = i*s.fields + sim.Below(s.field.At(n), s.fields)
	}
	return i
}
