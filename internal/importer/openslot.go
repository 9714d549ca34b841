package importer

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"hotslot/internal/importer/evidence"
)

// A partialMigration is a busy open slot that has some of its keys on the target.
type partialMigration struct {
	Slot   int
	Target int     // index of the target primary
	Moved  int     // number of keys on the target
	Share  float64 // fraction of the slot's commands that the target serves
}

// eventName returns the name of the scenario event that starts the migration.
func (h partialMigration) eventName() string { return "open-slot-" + strconv.Itoa(h.Slot) }

// partialMigrations returns the open slots that get at least 1% of the load. The
// source redirects commands for keys it no longer has, so the target's share of the
// commands estimates the share of keys that have moved.
func (d *Draft) partialMigrations() (all []partialMigration) {
	for _, o := range d.OpenSlots {
		target := slices.IndexFunc(d.Primaries(), func(n *evidence.Node) bool { return n.ID == o.To })
		if target < 0 {
			continue
		}
		n := d.Primaries()[target]
		targetRate := 0.0
		slotRate := 0.0
		keys := 0
		for _, t := range d.Recordings {
			if t.Node == n {
				targetRate += float64(t.Slots[o.Slot]) * t.MeanWeight()
			}
		}
		if targetRate == 0 && n.Load != nil && len(d.OpenSlots) == 1 {
			targetRate = n.Load.Asking
		}
		for _, w := range d.Workloads {
			if w.Slot() == o.Slot {
				keys += w.Count
				slotRate += w.Rate()
			}
		}
		if slotRate < d.rate()/100 {
			continue
		}
		share := min(targetRate/slotRate, 0.99) // moving the last key would complete the migration
		if moved := int(math.Round(share * float64(keys))); moved > 0 {
			all = append(all, partialMigration{o.Slot, target, moved, share})
		}
	}
	return all
}

// writeOpenSlots writes an event for each partial migration. The event moves one
// batch of keys and then pauses beyond the end of the run.
func (d *Draft) writeOpenSlots(p *tomlWriter) {
	const batchMax = 100_000
	for _, h := range d.partialMigrations() {
		p.startTable("event." + h.eventName())
		p.setString("at", "100ms", "")
		p.setString("do", "move-slots", "CLUSTER NODES: this slot has an unfinished migration")
		p.setString("node", fmt.Sprintf("primary %d", h.Target), "")
		p.setString("slots", strconv.Itoa(h.Slot), "")
		p.set("batch_size", strconv.Itoa(min(h.Moved, batchMax)),
			fmt.Sprintf("the target serves %.0f%% of the slot's commands", 100*h.Share))
		p.setString("pause", "1h", "keeps the remaining keys on the source")
	}
}
