package measurement

import (
	"math"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/meter"
	"hotslot/sim/slots"
)

// A slotWatch finds the hot slots of each part of a run.
type slotWatch struct {
	length time.Duration   // of a part
	until  sim.Time        // when the current part ends
	slots  []slotWork      // in it
	nodes  []time.Duration // the sums of their slots
	hot    [][]result.HotSlot
}

// A slotWork is the execution time of the commands for a slot. All of it counts for the node with the lowest number
// that executed some: the primary, if replicas serve reads.
type slotWork struct {
	took time.Duration
	node sim.ActorID
}

// A slot is hot if it has some share of its node's execution time, unless the node is as good as idle.
const (
	hotShare  = 0.02
	idleShare = 0.002 // of the time
)

func newSlotWatch(end sim.Time, nodes int) slotWatch {
	length := end/partsMost + 1
	return slotWatch{length: time.Duration(length), until: length, slots: make([]slotWork, slotCount),
		nodes: make([]time.Duration, nodes)}
}

// executed counts a command for its slot.
func (w *slotWatch) executed(by sim.ActorID, slot slots.Slot, d *meter.Activity) {
	for d.Until >= w.until && len(w.hot) < partsMost {
		w.endPart()
	}
	s := &w.slots[slot]
	if s.took == 0 || by < s.node {
		s.node = by
	}
	s.took += d.Took
}

func (w *slotWatch) endPart() {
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

// parts returns the hot slots by part, when the run is over.
func (w *slotWatch) parts() [][]result.HotSlot {
	for len(w.hot) < partsMost {
		w.endPart()
	}
	return w.hot
}

// slotLevels returns how much CPU the commands for each slot took, as levels: see result.SlotLevels.
func slotLevels(cl *cluster.Cluster) []byte {
	levels := make([]byte, slotCount)
	for slot := range levels {
		if work := cl.Meter.Slots()[slot].Work.Seconds() / measuredSeconds(cl); work > 0 {
			_, exponent := math.Frexp(work)
			levels[slot] = byte(max(1, result.SlotLevels+exponent))
		}
	}
	return levels
}
