package workloads

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A ttlSource wraps a [Source] and adds a random TTL to the commands that can set one.
type ttlSource struct {
	Source
	ttl   *sim.Quantiles
	draws sim.Stream
}

// withTTL wraps source in a ttlSource if the workload has a TTL.
func (w *Workload) withTTL(o sourceBase, source Source) Source {
	if w.ttl == nil {
		return source
	}
	s := &ttlSource{Source: source, ttl: w.ttl, draws: o.stream("workload/lifetime")}
	if keys, ok := source.(*keyspace); ok {
		return bulkTTLSource{s, keys}
	}
	return s
}

func (s *ttlSource) Op(n uint64, op *wire.Op) {
	s.Source.Op(n, op)
	s.addTTL(n, op)
}

// addTTL sets the TTL of operation n. MSET gets a TTL for the EXPIRE that may follow it. A recorded
// TTL takes precedence.
func (s *ttlSource) addTTL(n uint64, op *wire.Op) {
	if op.TTL == 0 && (op.Command.SetsTTL() || op.Command == wire.MSET) {
		op.TTL = max(1, s.ttl.At(s.draws.At(n)))
	}
}

// A bulkTTLSource is a ttlSource that keeps the Ops method of the keyspace that it wraps.
type bulkTTLSource struct {
	*ttlSource
	keys *keyspace
}

// Ops fills ops with consecutive operations, starting with operation n.
func (s bulkTTLSource) Ops(n uint64, ops []wire.Op) {
	s.keys.Ops(n, ops)
	for i := range ops {
		s.addTTL(n+uint64(i), &ops[i])
	}
}

// HasTTL reports whether the workload has a TTL, either configured or in its recording.
func (w *Workload) HasTTL() bool { return w.spec.HasTTL() }

// HasTTL is like [Workload.HasTTL].
func (s *Spec) HasTTL() bool {
	return s.TTL != (sim.Distribution{}) || s.Recording != nil && s.Recording.HasTTL
}

// InitialExpiry returns a function that gives the time at which a key expires, if it exists at the
// start of a run. It assumes a steady state, in which each key is at a uniformly random
// point in its lifetime. It returns nil if the spec has no TTL, even for a replay, since a
// recording does not show the TTLs of existing keys.
func (w *Workload) InitialExpiry(seed uint64, load int) func(key int) sim.Time {
	if w.ttl == nil {
		return nil
	}
	ttl := sim.NewStream(seed, "workload/lifetime-before").Sub(load)
	remaining := sim.NewStream(seed, "workload/left").Sub(load)
	lengthBiased := w.spec.TTL.LengthBiased()
	return func(key int) sim.Time {
		lifetime := int(max(1, lengthBiased(ttl.At(uint64(key)))))
		return sim.Time(1 + sim.Below(remaining.At(uint64(key)), lifetime))
	}
}
