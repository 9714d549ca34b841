package workloads

import (
	"math"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Source generates the operations of a load. Operation n is a function of the seed and n
// alone, so it depends neither on earlier operations nor on their outcome. Renaming,
// sharding, copying or tagging keys changes where an operation is routed, but not its key
// number or command.
//
// The exception is a recording, which is streamed during the run. Its operations must be
// requested in order, once each.
//
// A Source may reuse memory between calls and must not be shared between runs.
type Source interface {
	// Op fills in op as operation n. Operations are numbered from 0, and n must be below
	// 2^40.
	Op(n uint64, op *wire.Op)
	// Keys appends the keys of op, which must come from this source, to buf.
	Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef
}

// sourceBase holds the state common to all sources.
type sourceBase struct {
	seed       uint64
	load       int
	firstKey   wire.Key // run-wide ID of the workload's first key
	keys       *Keys
	valueBytes uint32
	spec       *Spec
	calls      []wire.Call // of the spec's script
}

// stream returns this load's random stream with the given name.
func (o *sourceBase) stream(name string) sim.Stream { return sim.NewStream(o.seed, name).Sub(o.load) }

// initOp fills in operation n except for its key.
func (o *sourceBase) initOp(op *wire.Op, n uint64, command wire.Command, keys int) {
	op.ID = wire.NewOpID(o.load, n)
	op.Command, op.Kind = command, command.Kind()
	op.Keys = uint16(keys)
	op.Key = 0
	op.Slot = 0
	op.Pages = 0
	op.Length, op.ExtraBytes = 0, 0
	op.ValueBytes, op.Count, op.TTL = o.valueBytes, 0, 0
	op.WithScores = o.spec.WithScores
	if command.Complexity() == wire.Constant {
		return
	}
	if command.Complexity() == wire.Scripted && o.spec.HasScript() {
		op.Count = uint32(o.load/MaxLoads + 1)
	} else if len(o.spec.Counts) > 0 || o.spec.MaxLength > 0 {
		op.Count = o.spec.CountOf(command)
	}
	op.ValueBytes = o.spec.payload(command, op.Count, o.valueBytes)
	if command.Complexity() == wire.Scripted && len(o.calls) > 0 {
		op.ValueBytes = uint32(min(command.ScriptBytes(o.calls, o.spec.BatchSize(), o.keys.NameBytes), math.MaxUint32))
	}
}

// keyRef returns the key ID and slot for a key index.
func (o *sourceBase) keyRef(index int) wire.KeyRef {
	return wire.KeyRef{Key: o.firstKey + wire.Key(index), Slot: o.keys.slotOf(index)}
}

// setKey sets the key and slot of a single-key operation.
func (o *sourceBase) setKey(op *wire.Op, index int) {
	op.Key, op.Slot = o.firstKey+wire.Key(index), o.keys.slotOf(index)
}
