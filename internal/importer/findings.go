package importer

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/sim/slots"
)

// A Hot is the slot that gets most commands, if it gets too many of them.
type Hot struct {
	Slot  int     // -1: no slot stands out
	Key   string  // the key that takes most of it; "": several share it
	Share float64 // of all commands of the cluster; 0: unknown
}

// String describes the slot in a few words.
func (h Hot) String() string {
	if h.Share == 0 {
		return fmt.Sprintf("slot %d is hot", h.Slot)
	}
	if h.Key != "" {
		return fmt.Sprintf("%.0f%% of them for %s (slot %d)", 100*h.Share, h.Key, h.Slot)
	}
	return fmt.Sprintf("%.0f%% of them in slot %d", 100*h.Share, h.Slot)
}

// CountsSlots reports whether a source counts the commands of slots. Tools for hot keys miss a slot with many keys.
func (e *Evidence) CountsSlots() bool {
	for _, stats := range e.SlotStats {
		if stats["cpu-usec"] > 0 {
			return true
		}
	}
	return len(e.Recordings) > 0
}

// Watched reports whether there are recordings of all primaries, as far as there are any.
func (e *Evidence) Watched() bool { return len(e.Recordings) == 0 || e.covered() > 0.99 }

// hotShare is the share of all commands from which on a slot or key is called hot.
const hotShare = 0.06

// hottest returns the hot slot, by the recordings and by the workloads that other sources suggest.
func (d *Draft) hottest() Hot {
	e := d.Evidence
	if d.Guessed() {
		return e.named()
	}
	rates, keys := e.slotRates(), map[string]float64{}
	for _, t := range e.Recordings {
		for name, k := range t.keys {
			if k.count > t.commands/100 {
				keys[name] += float64(k.count) * t.each()
			}
		}
	}
	for _, w := range d.Workloads {
		if w.slot() >= 0 && !strings.HasPrefix(w.Source, "MONITOR") {
			if rates[w.slot()] += w.Rate(); w.realKey() != "" {
				keys[w.Keys[0]] += w.Rate()
			}
		}
	}
	hot, most := Hot{Slot: -1}, d.rate()
	for slot, rate := range rates {
		if share := rate / most; share >= hotShare && share > hot.Share {
			hot.Slot, hot.Share = slot, share
		}
	}
	least := max(hotShare, hot.Share/2) * most
	for _, name := range slices.Sorted(maps.Keys(keys)) {
		if rate := keys[name]; int(slots.Of(name)) == hot.Slot && rate >= least && rate > keys[hot.Key] {
			hot.Key = name
		}
	}
	return hot
}

// named returns the first key or slot that a tool finds hot.
func (e *Evidence) named() Hot {
	for _, n := range e.Primaries() {
		if k := e.hotKey(n); k.Tool != "" {
			return Hot{Slot: int(slots.Of(k.Name)), Key: k.Name}
		}
		if slot := e.hotSlot(n, 0.5); slot >= 0 { // without INFO, the list may be a small part of the load
			return Hot{Slot: slot}
		}
	}
	return Hot{Slot: -1}
}

// slotRates returns the recorded commands a second of each slot.
func (e *Evidence) slotRates() []float64 {
	rates := make([]float64, slots.Count)
	for _, t := range e.Recordings {
		each := t.each()
		for slot, n := range t.slots {
			rates[slot] += float64(n) * each
		}
	}
	return rates
}

// A Block is a read of a large collection, which all other commands of its node wait for.
type Block struct {
	Command, Key string // Key is "" if it is unknown
	Rate, Usec   float64
	Waiting      float64 // share of all commands of the cluster that arrive meanwhile
}

// Blocks returns the reads that block a node for a millisecond or longer.
func (d *Draft) Blocks() (all []Block) {
	for _, w := range d.Workloads {
		for _, name := range w.Whole {
			usec := d.usec(&w, name)
			for _, n := range d.Evidence.Primaries() {
				if n.owns(w.slot()) && n.Load != nil && usec >= 1000 {
					waiting := w.Calls[name] * usec / 1e6 * n.Load.Rate() / d.rate()
					all = append(all, Block{name, w.realKey(), w.Calls[name], usec, waiting})
				}
			}
		}
	}
	return all
}
