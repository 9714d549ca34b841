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

// A slotRecorder finds the hot slots in each interval of a run.
type slotRecorder struct {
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

func newSlotRecorder(end sim.Time, nodes int) slotRecorder {
	length := end/numIntervals + 1
	return slotRecorder{length: time.Duration(length), until: length, slots: make([]slotWork, slots.Count),
		nodes: make([]time.Duration, nodes)}
}

// executed adds a command's execution time to its slot.
func (w *slotRecorder) executed(by sim.ActorID, slot slots.Slot, d *serverstats.Activity) {
	for d.End >= w.until && len(w.hot) < numIntervals {
		w.endInterval()
	}
	s := &w.slots[slot]
	if s.took == 0 || by < s.node {
		s.node = by
	}
	s.took += d.Took
}

func (w *slotRecorder) endInterval() {
	for _, s := range w.slots {
		w.nodes[s.node] += s.took
	}
	var hot []result.HotSlot
	for slot, s := range w.slots {
		all := w.nodes[s.node]
		if float64(s.took) > idleShare*float64(w.length) && float64(s.took) > hotShare*float64(all) {
			hot = append(hot, result.HotSlot{Slot: slot, Share: float64(1000*s.took/all) / 1000})
		}
	}
	clear(w.slots)
	clear(w.nodes)
	w.hot, w.until = append(w.hot, hot), w.until.Add(w.length)
}

// intervals returns the hot slots of each interval. Call it after the run has ended.
func (w *slotRecorder) intervals() [][]result.HotSlot {
	for len(w.hot) < numIntervals {
		w.endInterval()
	}
	return w.hot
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
