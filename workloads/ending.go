package workloads

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// An ending is a source whose commands say for how long their keys live, where they can.
type ending struct {
	Source
	life      *sim.Quantiles
	lifetimes sim.Stream
}

// ending adds the TTL of a workload, if it has one, to the commands of a source.
func (w *Workload) ending(o origin, source Source) Source {
	if w.life == nil {
		return source
	}
	return &ending{Source: source, life: w.life, lifetimes: o.stream("workload/lifetime")}
}

// Op fills in operation n. MSET has a life for the EXPIRE that may come after it. What a recording tells goes first.
func (s *ending) Op(n uint64, op *wire.Op) {
	s.Source.Op(n, op)
	if op.Life == 0 && (op.Command.Ends() || op.Command == wire.MSET) {
		op.Life = max(1, s.life.At(s.lifetimes.At(n)))
	}
}

// Ends reports whether a command of the workload says when its keys end.
func (w *Workload) Ends() bool {
	return w.life != nil || w.spec.Recording != nil && w.spec.Recording.Ends
}

// Left fills in when the workload's keys end that are there when a run begins: where TTL says how long they live, as if
// each had been written at any time in its life before. A recording does not tell; those stay until it does.
func (w *Workload) Left(seed uint64, load int, ends []sim.Time) {
	if w.life == nil {
		return
	}
	life := sim.NewStream(seed, "workload/lifetime-before").Sub(load)
	left := sim.NewStream(seed, "workload/left").Sub(load)
	underway := w.spec.TTL.LengthBiased()
	for key := range w.keys.Len() {
		whole := int(max(1, underway(life.At(uint64(key)))))
		ends[key] = sim.Time(1 + sim.Below(left.At(uint64(key)), whole))
	}
}
