package collect

import (
	"hotslot/result"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// calls returns per-command statistics for node i, with evictions as an extra entry.
func (r *Run) calls(i int) (all []result.Call) {
	// Execution time is recorded in advance, so it includes work that a killed process never did.
	usage := r.nodes.usage(i)
	recorded := usage.Evictions.Work
	for _, call := range usage.Calls {
		recorded += call.Work
	}
	done := 1.0
	if recorded > usage.Busy {
		done = float64(usage.Busy) / float64(recorded)
	}
	add := func(name string, usage *serverstats.CallUsage, keyed, internal bool) {
		if usage.Count == 0 {
			return
		}
		work := float64(done*usage.Work.Seconds()) + float64(usage.ReplyBytes*r.cl.Config.Costs.WriteByte)/1e12
		call := result.Call{Command: name, Internal: internal, Rate: float64(usage.Count) / MeasuredSeconds(r.cl),
			CPU: min(1, work/MeasuredSeconds(r.cl)), Longest: micros(usage.Longest)}
		if keyed {
			call.LongestKey = r.hot.slowestKey(i, usage)
		}
		all = append(all, call)
	}
	for c := range usage.Calls {
		add(r.cl.Config.Costs.CommandName(wire.Command(c)), &usage.Calls[c], wire.Command(c).HasKeys(), false)
	}
	add("eviction", &usage.Evictions, true, true)
	return all
}
