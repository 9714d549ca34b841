package importer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Sources of workloads whose keys are made up.
const (
	unknownLoad = "a guess: no source says what clients do"
	unknownKeys = "INFO; nobody says which keys"
	slotStats   = "CLUSTER SLOT-STATS, which names no keys"
)

// Guessed reports whether no source tells the load.
func (d *Draft) Guessed() bool { return d.Workloads[0].Source == unknownLoad }

// anyKeys returns a workload for all keys, without calls.
func (e *Evidence) anyKeys() Workload {
	w := Workload{Keys: []string{"other:%d"}, Count: 100_000, Calls: map[string]float64{}, Size: 1,
		Source: "these stand for all keys that are rare or unknown"}
	const enough = 1000 // keys: with fewer, what else is in memory counts more than they do
	switch count, bytes := e.keys(); {
	case len(e.Recordings) > 0: // which tell of most keys
		w.Count = 10 * enough
	case count >= enough:
		w.Count, w.Value = min(count, keysSimulated), min(bytes, valueMax)
	case count > 0:
		w.Count = enough // so that all primaries have their share
	}
	return w
}

// excess is the share of a primary's commands from which on they make it busier than others.
const excess = 0.15

// guess returns the workloads that stand out in the commands of each primary, and adds all other calls to rest. What a
// primary has more of than the others for each slot is for its hottest key or slot, or else for some of its keys.
func (e *Evidence) guess(rest *Workload) (all []Workload) {
	left := map[*Node]*Workload{}
	for _, n := range e.Primaries() {
		if w := e.unrecorded(n); n.Load != nil {
			all, left[n] = append(all, e.takeSlow(n, &w)...), &w
		}
	}
	least := map[string]float64{} // calls for each slot, at the primary that has the fewest
	for n, w := range left {
		for name := range e.calls {
			if fewest, known := least[name]; n.owned() > 0 && (!known || w.Calls[name]/float64(n.owned()) < fewest) {
				least[name] = w.Calls[name] / float64(n.owned())
			}
		}
	}
	all = append(all, e.takeOpen(left, least)...)
	for _, n := range e.Primaries() {
		w := left[n]
		if w == nil {
			rest.add(least, float64(n.owned()))
			continue
		}
		if n.owned() > 0 { // what a primary without slots does is for keys of others
			all = append(all, e.takeHot(n, w, least)...)
		}
		rest.add(w.Calls, 1)
	}
	return all
}

// above returns the calls of a primary that are clearly more than those usual for its slots.
func (w *Workload) above(usual map[string]float64, n *Node) Workload {
	more, all := w.part(1), w.Rate()
	more.add(usual, -float64(n.owned()))
	maps.DeleteFunc(more.Calls, func(_ string, rate float64) bool { return rate < 0.03*all })
	return more
}

// takeHot takes the calls for its hot keys out of those of a primary. usual are the calls for a slot without any.
func (e *Evidence) takeHot(n *Node, from *Workload, usual map[string]float64) []Workload {
	keys, source, share := e.busyKeys(n)
	hot, all := from.above(usual, n), from.Rate()
	if hot.Rate() <= excess*all { // the other primaries may have hot keys, too, or nobody asked them
		hot = from.part(min(share, 1))
	}
	if hot.Rate() <= excess*all {
		return nil
	}
	hot.Keys, hot.Source = keys, source
	from.add(hot.Calls, -1)
	return []Workload{hot}
}

// takeSlow takes rare and long reads out of the calls of a primary. They are for a large collection that it has.
func (e *Evidence) takeSlow(n *Node, from *Workload) (all []Workload) {
	for _, name := range slices.Sorted(maps.Keys(from.Calls)) {
		if !n.Load.slow(name) || n.owned() == 0 {
			continue
		}
		w := Workload{Keys: []string{keyIn("large", n.owns)}, Source: unknownKeys, Count: 1, Size: 1,
			Calls: map[string]float64{name: from.Calls[name]}, Whole: []string{name}}
		for _, k := range e.HotKeys {
			if n.owns(int(slots.Of(k.Name))) && n.Load.isSlowKey(k) {
				w.Keys[0], w.Source = k.Name, k.Tool
				break
			}
		}
		for _, key := range slices.Sorted(maps.Keys(e.BigKeys)) { // a command begins with the letter of its type
			if big := e.BigKeys[key]; big.isLarge() && big.Type[0] == name[0] && n.owns(int(slots.Of(key))) {
				w.Keys[0], w.Source = key, "redis-cli --bigkeys"
			}
		}
		for _, key := range slices.Sorted(maps.Keys(e.SlowKeys)) {
			if e.SlowKeys[key] == name && n.owns(int(slots.Of(key))) && !e.BigKeys[w.Keys[0]].isLarge() {
				w.Keys[0], w.Source = key, "SLOWLOG"
			}
		}
		all = append(all, w)
		delete(from.Calls, name)
	}
	return all
}

// slow reports whether a command is a rare and long read of a collection.
func (l *Load) slow(name string) bool {
	c := l.Calls[name]
	return runsAs(commandOf(name), c.Mean()) == wire.HGETALL && c.Calls < hotShare*l.Rate()
}

// slowShare returns the highest share of the execution time that such a command has.
func (l *Load) slowShare() (share float64) {
	for name, c := range l.Calls {
		if l.slow(name) {
			share = max(share, c.Usec/l.usec())
		}
	}
	return share
}

// isSlowKey reports whether a key takes the time of such a command. It is large then, and not hot.
func (l *Load) isSlowKey(k HotKey) bool {
	slow := l.slowShare()
	return slow >= standsOut && math.Abs(k.Share-slow) < slow/4
}

// shareOfCalls returns the share of the commands that a share of the execution time stands for; 0 if a few commands may
// have taken that time. Servers count it on the wall clock, so one interruption adds milliseconds.
func (l *Load) shareOfCalls(share float64) float64 {
	const interruption = 100_000 // microseconds, at most
	if l.slowShare() >= standsOut || share*l.usec()*l.Seconds < interruption {
		return 0
	}
	return share
}

// takeOpen takes the calls for an open slot out of those of its two primaries. The target counts an ASKING for each of
// its own, and the source has more of the same commands than usual.
func (e *Evidence) takeOpen(left map[*Node]*Workload, usual map[string]float64) []Workload {
	if len(e.Open) != 1 { // ASKING does not tell the slot
		return nil
	}
	o := e.Open[0]
	source, target := e.byID(o.From), e.byID(o.To)
	if left[target] == nil || left[target].Rate() == 0 || target.Load.Asking < left[target].Rate()/100 {
		return nil
	}
	w := left[target].above(usual, target)
	if w.Rate() < 0.8*target.Load.Asking {
		w = *left[target]
	}
	w = w.part(min(1, target.Load.Asking/w.Rate()))
	left[target].add(w.Calls, -1)
	if from := left[source]; from != nil && e.hotKey(source).Tool == "" {
		more := from.above(usual, source).Calls
		maps.DeleteFunc(more, func(name string, _ float64) bool { return w.Calls[name] == 0 })
		w.add(more, 1)
		from.add(more, -1)
	}
	w.Keys, w.Count, w.Source = []string{"{" + keyOf(o.Slot) + "}:%d"}, 1000, "INFO: the target of the open slot counts ASKING"
	return []Workload{w}
}

// keysSimulated and valueMax keep a guess from taking all memory: a cluster may have billions of keys.
const (
	keysSimulated = 10_000_000
	valueMax      = 1 << 20
)

// shares divides a rate over commands as INFO commandstats or LATENCY HISTOGRAM do, or else as caches often have it.
func (e *Evidence) shares(rate float64) map[string]float64 {
	of, all := map[string]float64{}, 0.0
	counted := e.Histogram
	for _, i := range e.infos {
		if i.sample.asked() > 0 {
			counted = i.sample.Commands
		}
	}
	for name, c := range counted {
		if isAsked(name) && c.Calls > 0 { // calls are whole numbers, so that their order does not matter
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

// busyKeys returns the keys that make a primary busier than others, who says so, and their share of its commands; 0:
// that is unknown.
func (e *Evidence) busyKeys(n *Node) (keys []string, source string, share float64) {
	if k := e.hotKey(n); k.Rate > 0 {
		return []string{k.Name}, k.Tool, k.Share
	} else if k.Tool != "" {
		return []string{k.Name}, k.Tool, n.Load.shareOfCalls(k.Share)
	}
	if slot := e.hotSlot(n, standsOut); slot >= 0 {
		return []string{keyOf(slot)}, slotStats, n.Load.shareOfCalls(e.slotShare(n, slot))
	}
	for i := range 16 {
		keys = append(keys, keyIn(fmt.Sprintf("busy-%d", i), n.owns))
	}
	return keys, unknownKeys, 0
}

// standsOut is the share of its primary from which on a key or slot explains why that is busy.
const standsOut = 0.1

// hotKey returns the key of a primary that stands out among those that tools list. Some key always comes first.
func (e *Evidence) hotKey(n *Node) HotKey {
	own := slices.DeleteFunc(slices.Clone(e.HotKeys), func(k HotKey) bool { return !n.owns(int(slots.Of(k.Name))) })
	rates := 0.0
	for _, k := range own {
		rates += k.Rate
	}
	if n.Load != nil {
		rates = n.Load.Rate()
		own = slices.DeleteFunc(own, n.Load.isSlowKey)
	}
	for _, k := range own {
		if k.Share = cmp.Or(k.Share, k.Rate/max(rates, 1)); k.Share >= standsOut {
			return k
		}
	}
	for _, k := range own {
		near := func(o HotKey) bool { return o.Name != k.Name && 1.5*o.Counter > k.Counter }
		if k.Counter > 0 && !slices.ContainsFunc(own, near) {
			return k
		}
	}
	return HotKey{}
}

// hotSlot returns the slot of a primary that has more than a share of those in CLUSTER SLOT-STATS; -1 if none has.
func (e *Evidence) hotSlot(n *Node, least float64) int {
	own := slices.DeleteFunc(slices.Sorted(maps.Keys(e.SlotStats)), func(slot int) bool { return !n.owns(slot) })
	hot, most, usec, bytes := -1, least, 0.0, 0.0
	for _, slot := range own {
		usec += e.SlotStats[slot]["cpu-usec"]
		bytes += e.SlotStats[slot]["network-bytes-in"]
	}
	for _, slot := range own {
		if share := e.shareOf(slot, usec, bytes); share > most {
			hot, most = slot, share
		}
	}
	return hot
}

// slotShare returns a slot's share of the commands of its primary. CLUSTER SLOT-STATS and INFO count since the start.
func (e *Evidence) slotShare(n *Node, slot int) float64 {
	all := change(newSample(), n.Load.last, 1)
	return e.shareOf(slot, all.usec(), n.Load.last.Numbers["total_net_input_bytes"])
}

// shareOf returns a slot's share of commands that took some time and bytes of requests. It is the lower of the two
// shares: few commands take much time if their key is large, and many bytes if their value is.
func (e *Evidence) shareOf(slot int, usec, bytes float64) float64 {
	stats := e.SlotStats[slot]
	switch {
	case usec == 0:
		return 0
	case bytes == 0:
		return stats["cpu-usec"] / usec
	}
	return min(stats["cpu-usec"]/usec, stats["network-bytes-in"]/bytes)
}

// keyOf returns a key that stands for those of a slot.
func keyOf(slot int) string {
	return keyIn(fmt.Sprintf("slot-%d", slot), func(s int) bool { return s == slot })
}

// keyIn returns a key with a slot that fits.
func keyIn(name string, fits func(slot int) bool) string {
	for i := 0; ; i++ {
		if key := name + "-" + strconv.Itoa(i); fits(int(slots.Of(key))) {
			return key
		}
	}
}
