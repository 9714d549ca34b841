package clientstats

import (
	"slices"
	"time"

	"hotslot/sim"
)

// HangTime is the wait from which an operation counts as hanging.
const HangTime = time.Second

// A Hang is a period in which some operation had been waiting for more than [HangTime].
type Hang struct{ From, To sim.Time }

// Hangs is a set of separate periods, in no particular order.
type Hangs []Hang

// Add adds an operation that waited from start to end, if it hung. It merges periods
// that are less than HangTime apart, which limits their number.
func (all *Hangs) Add(start, end sim.Time) {
	h := Hang{From: start.Add(HangTime), To: end}
	if h.From >= h.To {
		return
	}
	*all = slices.DeleteFunc(*all, func(old Hang) bool {
		isNear := old.From <= h.To.Add(HangTime) && h.From <= old.To.Add(HangTime)
		if isNear {
			h = Hang{From: min(h.From, old.From), To: max(h.To, old.To)}
		}
		return isNear
	})
	*all = append(*all, h)
}
