package importer

import (
	"fmt"
	"math"
	"slices"
	"strconv"
)

// A HalfMoved slot is an open one that gets many commands, with some of its keys at the target.
type HalfMoved struct {
	Slot   int
	Target int     // number of the primary
	Moved  int     // keys
	Share  float64 // of the slot's commands that the target serves
}

// event returns the name of the event that opens the slot.
func (h HalfMoved) event() string { return "open-slot-" + strconv.Itoa(h.Slot) }

// halfMoved returns the open slots that matter. The source answers ASK for keys that it does not have, so the target's
// part of the commands tells how many have moved.
func (d *Draft) halfMoved() (all []HalfMoved) {
	e := d.Evidence
	for _, o := range e.Open {
		target := slices.IndexFunc(e.Primaries(), func(n *Node) bool { return n.ID == o.To })
		if target < 0 {
			continue
		}
		n, there, everywhere, keys := e.Primaries()[target], 0.0, 0.0, 0
		for _, t := range e.Recordings {
			if t.node == n {
				there += float64(t.slots[o.Slot]) * t.each()
			}
		}
		if there == 0 && n.Load != nil && len(e.Open) == 1 {
			there = n.Load.Asking
		}
		for _, w := range d.Workloads {
			if w.slot() == o.Slot {
				keys += w.Count
				everywhere += w.Rate()
			}
		}
		if everywhere < d.rate()/100 {
			continue
		}
		share := min(there/everywhere, 0.99) // with its last key, the migration would end
		if moved := int(math.Round(share * float64(keys))); moved > 0 {
			all = append(all, HalfMoved{o.Slot, target, moved, share})
		}
	}
	return all
}

// open writes the events that leave slots open: one MIGRATE moves the keys, and no other follows.
func (d *Draft) open(p *page) {
	const batchMax = 100_000
	for _, h := range d.halfMoved() {
		p.table("event." + h.event())
		p.text("at", "100ms", "")
		p.text("do", "move-slots", "CLUSTER NODES: the migration has not ended")
		p.text("node", fmt.Sprintf("primary %d", h.Target), "")
		p.text("slots", strconv.Itoa(h.Slot), "")
		p.set("batch", strconv.Itoa(min(h.Moved, batchMax)), fmt.Sprintf("the target serves %.0f%% of its commands", 100*h.Share))
		p.text("pause", "1h", "so that the other keys stay")
	}
}
