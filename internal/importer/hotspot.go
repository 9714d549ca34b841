package importer

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"hotslot/sim/slots"
)

// A HotSpot describes the busiest slot, if that slot gets a disproportionate share
// of the commands.
type HotSpot struct {
	Slot  int     // -1 if no slot stands out
	Key   string  // key with at least 80% of the slot's commands; "" if there is none or it is unknown
	Share float64 // the slot's fraction of all commands; 0 if unknown
}

// String returns a short description for the scenario's title.
func (h HotSpot) String() string {
	if h.Share == 0 {
		return fmt.Sprintf("slot %d is hot", h.Slot)
	}
	if h.Key != "" {
		return fmt.Sprintf("%.0f%% on key %s (slot %d)", 100*h.Share, h.Key, h.Slot)
	}
	return fmt.Sprintf("%.0f%% in slot %d", 100*h.Share, h.Slot)
}

// HasSlotLoad reports whether a source reliably measures the load on each slot. Hot-key tools
// do not count, since they miss a hot slot with many keys.
func (e *Evidence) HasSlotLoad() bool {
	for _, stats := range e.SlotStats {
		if stats["cpu-usec"] > 0 && !slices.ContainsFunc(e.Primaries(), e.undercountsSlots) {
			return true
		}
	}
	return e.hasSufficientRecording()
}

// undercountsSlots reports whether the cpu-usec in CLUSTER SLOT-STATS explains less than half of the
// time in n's commandstats, even if every slot that is not listed has as much as the lowest one that
// is. Valkey 9.1 leaves out the time of scripts.
func (e *Evidence) undercountsSlots(n *Node) bool {
	usec := 0.0
	lowest := math.Inf(1)
	listed := 0
	for slot, stats := range e.SlotStats { // the times are integers, so map order cannot affect the sum
		if t, found := stats["cpu-usec"]; found && n.owns(slot) {
			usec, lowest, listed = usec+t, min(lowest, t), listed+1
		}
	}
	return listed > 0 && usec+lowest*float64(n.slotCount()-listed) < n.latest().clientTotal().Usec/2
}

// CoversAllPrimaries reports whether the recordings cover all primaries. It returns
// true if there are no recordings.
func (e *Evidence) CoversAllPrimaries() bool { return len(e.Recordings) == 0 || e.coverage() > 0.99 }

// hotShare is the fraction of all commands at which a slot or key counts as hot.
const hotShare = 0.06

// dominantShare is the fraction of a hot slot's commands that one key must have to count
// as a hot key. With less, the problem is the hash tag that the keys share.
const dominantShare = 0.8

// findHotSpot finds the hot slot from the recordings and from the workloads derived
// from other sources.
func (d *Draft) findHotSpot() HotSpot {
	e := d.Evidence
	if d.isLoadGuessed() && !e.hasSufficientRecording() {
		return e.reportedHotSpot()
	}
	rates, keys := e.slotRates(), map[string]float64{}
	for _, t := range e.Recordings {
		for name, k := range t.keys {
			if k.count > t.commands/100 {
				keys[name] += float64(k.count-k.shared) * t.meanWeight()
			}
		}
	}
	for _, w := range d.Workloads {
		if w.slot() >= 0 && !slices.Contains([]string{sourceMonitor, sourceInfo, sourceExcess}, w.Source) {
			rates[w.slot()] += w.Rate()
			if w.realKey() != "" {
				keys[w.Keys[0]] += w.Rate()
			}
		}
	}
	hot, totalRate := HotSpot{Slot: -1}, d.rate()
	for slot, rate := range rates {
		if share := rate / totalRate; share >= hotShare && share > hot.Share {
			hot.Slot, hot.Share = slot, share
		}
	}
	minKeyRate := max(hotShare, dominantShare*hot.Share) * totalRate
	for _, name := range slices.Sorted(maps.Keys(keys)) {
		if rate := keys[name]; int(slots.Of(name)) == hot.Slot && rate >= minKeyRate && rate > keys[hot.Key] {
			hot.Key = name
		}
	}
	return hot
}

// reportedHotSpot returns the first key or slot that HOTKEYS, redis-cli --hotkeys or
// CLUSTER SLOT-STATS shows to be hot.
func (e *Evidence) reportedHotSpot() HotSpot {
	for _, n := range e.Primaries() {
		if k := e.hotKey(n); k.Tool != "" {
			if len(e.keysAround(k)) > 1 {
				return HotSpot{Slot: int(slots.Of(k.Name))}
			}
			return HotSpot{Slot: int(slots.Of(k.Name)), Key: k.Name}
		}
		if slot := e.hotSlot(n, 0.5); slot >= 0 {
			// be strict: without INFO, the listed slots may be a small part of the load
			return HotSpot{Slot: slot}
		}
	}
	return HotSpot{Slot: -1}
}

// slotRates returns the recorded ops/s of each slot.
func (e *Evidence) slotRates() []float64 {
	rates := make([]float64, slots.Count)
	for _, t := range e.Recordings {
		each := t.meanWeight()
		for slot, n := range t.slots {
			rates[slot] += float64(n) * each
		}
	}
	return rates
}
