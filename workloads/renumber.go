package workloads

import "hotslot/sim/wire"

// LoadsOn is like [Workload.Loads] for keys whose IDs need not be consecutive.
func (w *Workload) LoadsOn(seed uint64, first int, ids wire.KeyMap) []Load {
	if ids.IsConsecutive() {
		return w.Loads(seed, first, ids.At(0))
	}
	loads := w.Loads(seed, first, 0)
	for i, l := range loads {
		source := &renumbered{l.Source, ids}
		loads[i].Source = source
		if bulk, ok := l.Source.(bulkSource); ok {
			loads[i].Source = bulkRenumbered{source, bulk}
		}
		if l.Queue != nil {
			l.Queue.Keys = ids
		}
	}
	return loads
}

// AddKeyRatesOn is like [Workload.AddKeyRates], but rates is indexed by the given IDs.
func (w *Workload) AddKeyRatesOn(ids wire.KeyMap, rates []float64, perSecond float64, match func(wire.Command) bool) {
	if ids.IsConsecutive() {
		w.AddKeyRates(rates[ids.At(0):], perSecond, match)
		return
	}
	own := make([]float64, ids.Len())
	w.AddKeyRates(own, perSecond, match)
	for i, rate := range own {
		if rate > 0 {
			rates[ids.At(i)] += rate
		}
	}
}

// renumbered wraps a [Source] that identifies keys by their indexes, and gives them their IDs.
type renumbered struct {
	source Source
	ids    wire.KeyMap
}

func (s *renumbered) Op(n uint64, op *wire.Op) {
	s.source.Op(n, op)
	op.Key = s.ids.At(int(op.Key))
}

func (s *renumbered) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	all := s.source.Keys(op, buf)
	for i := len(buf); i < len(all); i++ {
		all[i].Key = s.ids.At(int(all[i].Key))
	}
	return all
}

// A bulkSource generates several operations at once.
type bulkSource interface {
	Ops(n uint64, ops []wire.Op)
}

// bulkRenumbered keeps the Ops method of the source that it wraps.
type bulkRenumbered struct {
	*renumbered
	bulk bulkSource
}

// Ops fills ops with consecutive operations, starting with operation n.
func (s bulkRenumbered) Ops(n uint64, ops []wire.Op) {
	s.bulk.Ops(n, ops)
	for i := range ops {
		ops[i].Key = s.ids.At(int(ops[i].Key))
	}
}
