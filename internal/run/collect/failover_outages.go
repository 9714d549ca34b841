package collect

import (
	"cmp"
	"slices"

	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// recovered returns the end of the first outage after the fault, or the time of the fault if
// there was no outage.
func (f *failover) recovered() sim.Time {
	end, started := f.from, false
	for _, s := range f.outages() {
		switch {
		case s.To <= f.from:
		case !started:
			end, started = s.To, true
		case s.From > end:
			return end
		default:
			end = max(end, s.To)
		}
	}
	return end
}

// outages returns the periods in which a slot was unavailable or a running node reported
// cluster_state:fail. They are sorted by start time and may overlap.
func (f *failover) outages() []checker.Outage {
	outages := slices.Clone(f.cl.Outage.Each)
	down := map[slots.Owner]bool{} // nodes that report cluster_state:fail
	since := sim.Never
	for _, e := range f.cl.Timeline.Events {
		switch e.Kind {
		case wire.EventStateFail:
			down[e.Node] = true
			since = min(since, e.At)
		case wire.EventStateOK, wire.EventKill, wire.EventHostCrash:
			delete(down, e.Node)
		}
		if len(down) == 0 && since != sim.Never {
			outages = append(outages, checker.Outage{From: since, To: e.At})
			since = sim.Never
		}
	}
	if since != sim.Never {
		outages = append(outages, checker.Outage{From: since, To: sim.Never})
	}
	slices.SortStableFunc(outages, func(a, b checker.Outage) int { return cmp.Compare(a.From, b.From) })
	return outages
}
