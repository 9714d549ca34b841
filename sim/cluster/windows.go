package cluster

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
)

// sortedEnds returns the distinct times at which the windows end, in order.
func sortedEnds(windows []sim.Window) (ends []sim.Time) {
	for _, w := range windows {
		ends = append(ends, w.To)
	}
	slices.Sort(ends)
	return slices.Compact(ends)
}

// readWindowsUntil simulates up to the given time, and reads the memory of the primaries whenever a window ends.
func (cl *Cluster) readWindowsUntil(until sim.Time) {
	for len(cl.windowEnds) > 0 && cl.windowEnds[0] <= until {
		end := cl.windowEnds[0]
		cl.windowEnds = cl.windowEnds[1:]
		cl.dumpUntil(end)
		for i, n := range cl.Nodes {
			if n.Up() && n.PrimaryOf() == slots.Owner(i) {
				cl.PrimaryBytes[end] = append(cl.PrimaryBytes[end], cl.DataBytes(i))
			}
		}
	}
	cl.dumpUntil(until)
}
