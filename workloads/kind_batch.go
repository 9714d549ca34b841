package workloads

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// KindBatch sends [Spec.Command] with [Spec.Size] keys in each operation.
const KindBatch Kind = "batch"

var batchInfo = KindInfo{
	Name:        KindBatch,
	Description: "multi-key operations such as MGET",
	Settings: settings(patternSettings, rateSettings, workerSettings, commandSettings, blockingSettings,
		splitSettings, copySettings, tenantSettings,
		"command size order fields popularity tag_weights independent_shards then_expire clump total_size"),
	Required: map[string]string{"size": "50"},
	Batched:  true,
	behavior: batchKind{},
}

type batchKind struct{ defaults }

func (batchKind) validate(s *Spec) error {
	errs := []error{s.checkKeys(), s.checkCommands(), s.checkRates(), s.checkConsumers(), s.checkWeights(),
		checkAtMost("keys per batch", s.Size, maxKeysPerOp), s.checkArity("size")}
	fields := max(1, len(s.Fields))
	if s.Size < 0 || s.Size%fields != 0 {
		errs = append(errs, fmt.Errorf("batch size %d is not a multiple of the number of fields (%d)", s.Size, fields))
	}
	if l := s.layout(); s.Copies > 1 || s.Shards > 1 && slices.ContainsFunc(s.Sent(), s.usesAllCopies) {
		l.selection = selection{leading: l.before(math.MaxInt)} // A batch may pick all of the selected keys.
		copied := l.total(max(s.Size, fields))
		errs = append(errs, checkAtMost("keys per batch, including copies and shards", copied, maxKeysPerOp))
	}
	if available := product(s.count(), fields); s.Size > available {
		remedy := "Set count = 100_000, for example"
		if s.KeyList != nil {
			remedy = "Lower size, or add keys"
		}
		errs = append(errs, &SettingError{"size",
			fmt.Sprintf("each operation uses %d keys, but the workload has only %d. %s", s.Size, available, remedy)})
	}
	return errors.Join(errs...)
}

func (batchKind) shares(s *Spec) []Share { return []Share{{s.Command, 1}} }

func (batchKind) loads(w *Workload, o sourceBase) []Load {
	return []Load{w.newLoad(o, newBatch(o, w.spec, w.mix[0].command, w.popularity))}
}

// A batch is a [Source] of multi-key operations. Each operation picks distinct key numbers
// (values of %d in the key pattern) and accesses every field of each. If keys have copies,
// a read picks one copy of each key independently and a write goes to all copies. If
// they have shards, an operation uses the same shard of every key, unless its command needs the whole values.
type batch struct {
	sourceBase
	numbers
	command   wire.Command
	order     string
	groups    int // distinct values of %d per operation
	fields    int // keys for each value of %d
	layout    layout
	usesAll   bool // the command uses all copies or shards of its keys
	tags      int  // number of values of %t, if an operation stays within one of them; otherwise 0
	shuffle   sim.Stream
	copyDraws sim.Stream
	distinct  intSet
	list      []int // scratch buffer for the operation's keys, not counting copies
}

// Values of Spec.Order other than the default, which draws keys by popularity.
const (
	orderGiven    = "given"
	orderShuffled = "shuffled"
)

func newBatch(o sourceBase, spec Spec, command wire.Command, popularity sampler) *batch {
	fields := max(1, len(spec.Fields))
	groups := max(1, spec.Size/fields)
	tags := 0
	if spec.BatchesByTag() {
		tags = len(o.keys.names.tags)
	}
	return &batch{
		tags:       tags,
		sourceBase: o,
		numbers:    newNumbers(&o, popularity, spec.count()),
		command:    command,
		order:      spec.Order,
		groups:     groups,
		fields:     fields,
		layout:     spec.layout(),
		usesAll:    spec.usesAllCopies(command),
		shuffle:    o.stream("workload/batch"),
		copyDraws:  o.stream("workload/copy"),
		distinct:   newIntSet(groups),
		list:       make([]int, 0, groups*fields),
	}
}

func (s *batch) Op(n uint64, op *wire.Op) {
	keys := s.groups * s.fields
	if s.usesAll && s.layout.perKey > 1 {
		s.chooseKeys(n) // the count depends on the keys, because some may have no copies
		keys = 0
		for _, key := range s.list {
			_, copies := s.layout.indexRange(key)
			keys += copies
		}
	}
	s.initOp(op, n, s.command, keys)
	if keys == 1 {
		s.chooseKeys(n)
		s.setKey(op, s.pickCopy(s.list[0], n))
	}
}

func (s *batch) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	n := op.ID.Number()
	s.chooseKeys(n)
	for i, key := range s.list {
		switch {
		case s.usesAll:
			first, copies := s.layout.indexRange(key)
			for c := range copies {
				buf = append(buf, s.keyRef(first+c))
			}
		case s.layout.sharded:
			buf = append(buf, s.keyRef(s.pickCopy(key, n)))
		default:
			buf = append(buf, s.keyRef(s.pickCopy(key, n*uint64(len(s.list))+uint64(i))))
		}
	}
	return buf
}

// pickCopy chooses which copy of a key the ith read uses, and returns its index.
func (s *batch) pickCopy(key int, i uint64) int {
	first, copies := s.layout.indexRange(key)
	if copies == 1 {
		return first
	}
	return first + sim.Below(s.copyDraws.At(i), copies)
}

// chooseKeys fills s.list with the keys of operation n, in order.
func (s *batch) chooseKeys(n uint64) {
	s.list = s.list[:0]
	s.distinct.clear()
	for g := range uint64(s.groups) {
		var number int
		if i := n*uint64(s.groups) + g; g > 0 && s.tags > 0 {
			number = s.numberWithTag(i, s.list[0]/s.fields%s.tags)
		} else {
			number = s.numberAt(i)
		}
		for f := range s.fields {
			s.list = append(s.list, number*s.fields+f)
		}
	}
	if s.order != orderShuffled {
		return
	}
	first := n * uint64(len(s.list))
	for i := len(s.list) - 1; i > 0; i-- { // Fisher-Yates shuffle
		j := sim.Below(s.shuffle.At(first+uint64(i)), i+1)
		s.list[i], s.list[j] = s.list[j], s.list[i]
	}
}

// maxRedraws limits how often a duplicate key number within a batch is redrawn.
const maxRedraws = 64

// numberAt returns the ith key number of the load, counting across batches.
//
// In random order, duplicates within a batch are redrawn, because taking the next number
// would favor the neighbors of hot keys. Only after maxRedraws attempts, as when the batch
// covers most of the keyspace, does it fall back to the next unused number.
func (s *batch) numberAt(i uint64) int {
	if s.order == orderGiven || s.order == orderShuffled {
		s.distinct.add(int(i % s.count))
		return int(i % s.count)
	}
	number := s.at(i)
	for again := uint64(1); !s.distinct.add(number); again++ {
		if again <= maxRedraws && s.sampler != nil {
			number = s.sampler.number(s.draws.At(i | again<<52)) // i is below 2^52
			continue
		}
		number++
		if number == int(s.count) {
			number = 0
		}
	}
	return number
}

// numberWithTag is like numberAt, but returns a nearby unused number that has the given tag.
func (s *batch) numberWithTag(i uint64, tag int) int {
	number := int(i % s.count)
	if s.order != orderGiven && s.order != orderShuffled {
		number = s.at(i)
	}
	for number += tag - number%s.tags; ; number += s.tags {
		if number >= int(s.count) {
			number = tag
		}
		if s.distinct.add(number) {
			return number
		}
	}
}
