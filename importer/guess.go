package importer

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"hotslot/sim/slots"
)

// unknownLoad is the source of a workload that no source tells.
const unknownLoad = "a guess: no source says what clients do"

// guess returns the offered load by the commands of each primary alone. What a primary has more of than the others for
// each slot is for its hottest key or slot, where a tool names one, or else for some of its keys.
func (e *Evidence) guess() []Workload {
	background := Workload{Keys: []string{"key:%d"}, Count: 100_000, Calls: map[string]float64{}, Size: 1, Source: "INFO"}
	const enough = 1000 // keys: with fewer, what else is in memory counts more than they do
	if count, bytes := e.keys(); count >= enough {
		background.Count, background.Value = min(count, keysSimulated), min(bytes, valueMax)
	} else if count > 0 {
		background.Count = max(2, count)
	}
	least := map[string]float64{} // calls for each slot, at the primary that has the fewest
	names := slices.Sorted(maps.Keys(e.calls))
	for _, name := range names {
		fewest := math.Inf(1)
		for _, n := range e.Primaries() {
			if n.Load != nil && n.owned() > 0 {
				fewest = min(fewest, n.Load.Calls[name].Calls/float64(n.owned()))
			}
		}
		if !math.IsInf(fewest, 1) {
			least[name] = fewest
		}
	}
	var hot []Workload
	for _, n := range e.Primaries() {
		all, more := 0.0, Workload{Calls: map[string]float64{}, Count: 1, Size: 1}
		if n.Load != nil {
			all = n.Load.Rate()
		}
		for _, name := range names {
			even, over := least[name]*float64(n.owned()), 0.0 // of a primary that nobody asked, too
			if n.Load != nil {
				over = n.Load.Calls[name].Calls - even
			}
			if over > 0.03*all {
				more.Calls[name], over = over, 0
			}
			background.Calls[name] += even + over
		}
		if n.owned() > 0 && more.Rate() > 0.15*all { // what a primary without slots does is for keys of others
			more.Keys, more.Source = e.busyKeys(n)
			hot = append(hot, more)
			continue
		}
		for name, rate := range more.Calls {
			background.Calls[name] += rate
		}
	}
	for name, rate := range e.unseenReads() { // for all keys, as far as anybody knows
		background.Calls[name] += rate
	}
	all := append(hot, background)
	all = slices.DeleteFunc(all, func(w Workload) bool { return w.Rate() == 0 })
	if len(all) == 0 {
		background.Calls, background.Source = e.shares(1000), unknownLoad
		all = append(all, background)
	}
	name(all)
	return all
}

// keysSimulated and valueMax keep a guess from taking all memory: a cluster may have billions of keys.
const (
	keysSimulated = 10_000_000
	valueMax      = 1 << 20
)

// shares divides a rate over commands as LATENCY HISTOGRAM does, or else as caches often have it.
func (e *Evidence) shares(rate float64) map[string]float64 {
	of, all := map[string]float64{}, 0.0
	for name, c := range e.Histogram {
		if isAsked(name) { // calls are whole numbers, so that their order does not matter
			of[base(name)] += c.Calls
			all += c.Calls
		}
	}
	if all == 0 {
		return map[string]float64{"get": 0.9 * rate, "set": 0.1 * rate}
	}
	for name := range of {
		of[name] *= rate / all
	}
	return of
}

// slotStats is the source of a workload for a slot whose keys nobody names.
const slotStats = "CLUSTER SLOT-STATS"

// busyKeys returns the keys that make a primary busier than others, and who says so.
func (e *Evidence) busyKeys(n *Node) (keys []string, source string) {
	owns := func(slot int) bool {
		return slices.ContainsFunc(n.Slots, func(r slots.Range) bool {
			return int(r.First) <= slot && slot <= int(r.Last)
		})
	}
	for _, k := range e.HotKeys {
		if owns(int(k.Slot())) && (k.Share >= 0.1 || k.Share == 0) {
			return []string{k.Name}, k.Tool
		}
	}
	slot, share := e.busiestSlot(owns)
	if share >= 0.1 {
		return []string{keyIn(fmt.Sprintf("slot-%d", slot), func(s int) bool { return s == slot })}, slotStats
	}
	for i := range 16 {
		keys = append(keys, keyIn(fmt.Sprintf("busy-%d", i), owns))
	}
	return keys, "INFO; nobody says which keys"
}

// busiestSlot returns the slot with the most execution time among some, and its share of theirs.
func (e *Evidence) busiestSlot(among func(int) bool) (slot int, share float64) {
	sum, most := 0.0, 0.0
	for _, s := range slices.Sorted(maps.Keys(e.SlotStats)) {
		if !among(s) {
			continue
		}
		usec := e.SlotStats[s]["cpu-usec"]
		if sum += usec; usec > most {
			slot, most = s, usec
		}
	}
	return slot, most / max(sum, 1)
}

// keyIn returns a key with a slot that fits.
func keyIn(name string, fits func(slot int) bool) string {
	for i := 0; ; i++ {
		if key := name + "-" + strconv.Itoa(i); fits(int(slots.Of(key))) {
			return key
		}
	}
}
