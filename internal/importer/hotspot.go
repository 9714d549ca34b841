package importer

import (
	"fmt"
	"maps"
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

// HasSlotLoad reports whether a source measures the load on each slot. Hot-key tools
// do not count, since they miss a hot slot with many keys.
func (e *Evidence) HasSlotLoad() bool {
	for _, stats := range e.SlotStats {
		if stats["cpu-usec"] > 0 {
			return true
		}
	}
	return e.hasSufficientRecording()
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
		if w.slot() >= 0 && w.Source != sourceMonitor {
			if rates[w.slot()] += w.Rate(); w.realKey() != "" {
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
		if slot := e.hotSlot(n, 0.5); slot >= 0 { // be strict: without INFO, the listed slots may be a small part of the load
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

// A blockingRead is a read of a large collection that makes all other commands on
// its node wait.
type blockingRead struct {
	Command, Key string  // Key is "" if unknown
	Rate, Usec   float64 // calls per second, and microseconds per call
	Waiting      float64 // fraction of the cluster's commands that arrive while such a read is running
}

// blockingReads returns the reads that block a node for a millisecond or more.
func (d *Draft) blockingReads() (all []blockingRead) {
	for _, w := range d.Workloads {
		for _, name := range w.FullReads {
			usec := d.modeledUsec(&w, name)
			for _, n := range d.Evidence.Primaries() {
				if n.owns(w.slot()) && n.Load != nil && usec >= blockingUsec && !d.isLoadGuessed() {
					waiting := w.Calls[name] * usec / 1e6 * n.Load.Rate() / d.rate()
					all = append(all, blockingRead{name, w.realKey(), w.Calls[name], usec, waiting})
				}
			}
		}
	}
	return all
}
