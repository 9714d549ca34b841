package measurement

import (
	"hotslot/result"
	"hotslot/sim/meter"
	"hotslot/sim/wire"
)

// calls sums up the commands that a node executed, and its evictions.
func (r *Run) calls(i int) (all []result.Call) {
	add := func(name string, l *meter.CallUsage, keyed, unasked bool) {
		if l.Count == 0 {
			return
		}
		work := l.Work.Seconds() + float64(l.Written*r.cl.Config.Costs.WriteByte)/1e12
		call := result.Call{Command: name, Internal: unasked, Rate: float64(l.Count) / measuredSeconds(r.cl),
			CPU: min(1, work/measuredSeconds(r.cl)), Longest: micros(l.Longest)}
		if keyed {
			call.LongestKey = r.hot.slowestKey(i, l)
		}
		all = append(all, call)
	}
	l := r.nodes.usage(i)
	for c := range l.Calls {
		add(wire.Command(c).String(), &l.Calls[c], wire.Command(c).Keyed(), false)
	}
	add("eviction", &l.Evictions, true, true)
	return all
}
