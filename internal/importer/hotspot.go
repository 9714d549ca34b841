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

// hotShare is the fraction of all commands at which a slot or key counts as hot.
const hotShare = 0.06

// dominantShare is the fraction of a hot slot's commands that one key must have to count
// as a hot key. With less, the problem is the hash tag that the keys share.
const dominantShare = 0.8

// findHotSpot finds the hot slot from the recordings and from the workloads derived
// from other sources.
func (d *Draft) findHotSpot() HotSpot {
	if d.IsLoadGuessed() && !d.HasSufficientRecording() {
		return d.reportedHotSpot()
	}
	rates, keys := d.SlotRates(), map[string]float64{}
	for _, t := range d.Recordings {
		for name, k := range t.Keys {
			if k.Count > t.Commands/100 {
				keys[name] += float64(k.Count-k.Shared) * t.MeanWeight()
			}
		}
	}
	for _, w := range d.Workloads {
		if w.Slot() >= 0 && !slices.Contains([]string{sourceMonitor, sourceInfo, sourceExcess}, w.Source) {
			rates[w.Slot()] += w.Rate()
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
func (d *Draft) reportedHotSpot() HotSpot {
	for _, n := range d.Primaries() {
		if k := d.hotKey(n); k.Tool != "" {
			if len(d.keysAround(k)) > 1 {
				return HotSpot{Slot: int(slots.Of(k.Name))}
			}
			return HotSpot{Slot: int(slots.Of(k.Name)), Key: k.Name}
		}
		if slot := d.hotSlot(n, 0.5); slot >= 0 {
			// be strict: without INFO, the listed slots may be a small part of the load
			return HotSpot{Slot: slot}
		}
	}
	return HotSpot{Slot: -1}
}
