package playback

import (
	"math"
	"time"

	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
)

// A hotSlotFinder finds the hot slots in each interval of a run.
type hotSlotFinder struct {
	length time.Duration   // length of an interval
	until  sim.Time        // end of the current interval
	slots  []slotWork      // work per slot in the current interval
	nodes  []time.Duration // work per node in the current interval
	hot    [][]result.HotSlot
}

// slotWork is the execution time of a slot's commands. All of it is attributed to the
// lowest-numbered node that executed any, which is normally the primary if replicas serve
// reads.
type slotWork struct {
	took time.Duration
	node sim.ActorID
}

// A slot is hot if it takes more than hotShare of its node's execution time and more than
// idleShare of the interval.
const (
	hotShare  = 0.02
	idleShare = 0.002
)

func newHotSlotFinder(end sim.Time, nodes int) hotSlotFinder {
	length := end/numIntervals + 1
	return hotSlotFinder{length: time.Duration(length), until: length, slots: make([]slotWork, slots.Count),
		nodes: make([]time.Duration, nodes)}
}

// executed adds a command's execution time to its slot.
func (f *hotSlotFinder) executed(by sim.ActorID, slot slots.Slot, d *serverstats.Activity) {
	for d.End >= f.until && len(f.hot) < numIntervals {
		f.endInterval()
	}
	s := &f.slots[slot]
	if s.took == 0 || by < s.node {
		s.node = by
	}
	s.took += d.Took
}

func (f *hotSlotFinder) endInterval() {
	for _, s := range f.slots {
		f.nodes[s.node] += s.took
	}
	var hot []result.HotSlot
	for slot, s := range f.slots {
		all := f.nodes[s.node]
		if float64(s.took) > idleShare*float64(f.length) && float64(s.took) > hotShare*float64(all) {
			hot = append(hot, result.HotSlot{Slot: slot, Share: float64(1000*s.took/all) / 1000})
		}
	}
	clear(f.slots)
	clear(f.nodes)
	f.hot, f.until = append(f.hot, hot), f.until.Add(f.length)
}

// intervals returns the hot slots of each interval. Call it after the run has ended.
func (f *hotSlotFinder) intervals() [][]result.HotSlot {
	for len(f.hot) < numIntervals {
		f.endInterval()
	}
	return f.hot
}

// slotLevels returns each slot's CPU usage on a logarithmic scale. See
// [result.SlotLevels].
func slotLevels(cl *cluster.Cluster) []byte {
	levels := make([]byte, slots.Count)
	for slot := range levels {
		if work := cl.Meter.Slots()[slot].Work.Seconds() / collect.MeasuredSeconds(cl); work > 0 {
			_, exponent := math.Frexp(work)
			levels[slot] = byte(max(1, result.SlotLevels+exponent))
		}
	}
	return levels
}
