package importer

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"

	"hotslot/internal/importer/evidence"
	"hotslot/sim/slots"
)

// Values of Workload.Source that affect the scenario.
const (
	sourceMonitor   = "MONITOR"
	sourceInfo      = "synthetic keys: INFO shows the load but not the keys"
	sourceExcess    = "a synthetic key for the load that only this primary has; see [basis] for other explanations"
	sourceSlotStats = "synthetic key in the slot that CLUSTER SLOT-STATS shows to be hot"
)

// catchAllWorkload returns a workload, with no calls yet, that stands for all keys
// not modeled individually.
func (d *Draft) catchAllWorkload() Workload {
	w := Workload{Keys: []string{"other:%d"}, Count: 100_000, Calls: map[string]float64{}, Size: 1,
		Source: "represents all rare or unknown keys"}
	const minKeys = 1000 // enough to spread evenly over several primaries
	switch count, bytes := d.keyspaceSize(); {
	case len(d.Recordings) > 0: // the recorded workloads already cover most keys
		w.Count = 10 * minKeys
	case count > 0:
		w.Count = max(count, 2)
		if len(d.Primaries()) > 1 {
			w.Count = max(count, minKeys)
		}
		if count >= minKeys || float64(count)*float64(bytes) >= significantBytes {
			// With less data than this, fixed overhead would distort the memory per key.
			w.StoredSize = int(int64(bytes) * int64(count) / int64(w.Count))
		}
	}
	return w
}

// minExcess is the fraction of a primary's commands that its extra load must exceed
// to get a workload of its own.
const minExcess = 0.15

// inferWorkloads derives workloads from the calls in the command counters that no
// recording shows. If a primary has more calls per slot than the others, the excess is
// attributed to its hot key or slot, or else to synthetic keys on that primary. All
// remaining calls are added to rest.
func (d *Draft) inferWorkloads(rest *Workload) (all []Workload) {
	remaining := map[*evidence.Node]*Workload{}
	for _, n := range d.Primaries() {
		if len(d.Recordings) > 0 && (n.Load == nil || n.Load.Period != evidence.Interval) {
			// the counters are not of the recorded load
			continue
		}
		if w := d.unrecordedCalls(n); n.Load != nil || len(w.Calls) > 0 {
			all, remaining[n] = append(all, d.extractSlowCommands(n, &w)...), &w
		}
	}
	baseline := map[string]float64{} // lowest ops/s per slot on any primary, by command
	names := map[string]float64{}
	for _, w := range remaining {
		maps.Copy(names, w.Calls)
	}
	for n, w := range remaining {
		for name := range names {
			lowest, known := baseline[name]
			if n.SlotCount() > 0 && (!known || w.Calls[name]/float64(n.SlotCount()) < lowest) {
				baseline[name] = w.Calls[name] / float64(n.SlotCount())
			}
		}
	}
	all = append(all, d.extractOpenSlot(remaining, baseline)...)
	for _, n := range d.Primaries() {
		w := remaining[n]
		if w == nil {
			rest.add(baseline, float64(n.SlotCount()))
			continue
		}
		if n.SlotCount() > 0 && n.Load != nil { // a primary without slots has no keys to attribute load to
			all = append(all, d.extractHotKeys(n, w, baseline)...)
		}
		rest.add(w.Calls, 1)
	}
	return all
}

// excessOver returns the calls of w that clearly exceed what n would get from the
// per-slot baseline.
func (w *Workload) excessOver(baseline map[string]float64, n *evidence.Node) Workload {
	more, all := w.scaled(1), w.Rate()
	more.add(baseline, -float64(n.SlotCount()))
	maps.DeleteFunc(more.Calls, func(_ string, rate float64) bool { return rate < 0.03*all })
	return more
}

// extractHotKeys moves the calls for n's hot keys out of from and returns them as a
// workload. baseline is the ops/s of an ordinary slot, by command.
func (d *Draft) extractHotKeys(n *evidence.Node, from *Workload, baseline map[string]float64) []Workload {
	keys, source, share := d.busyKeys(n)
	hot, all := from.excessOver(baseline, n), n.Load.Rate()
	if hot.Rate() <= minExcess*all && len(d.Recordings) == 0 {
		// the baseline may itself include hot keys, or be from this node alone
		hot = from.scaled(min(share, 1))
	}
	if hot.Rate() <= minExcess*all {
		return nil
	}
	hot.Keys, hot.Source = keys, source
	from.add(hot.Calls, -1)
	return []Workload{hot}
}

// extractSlowCommands moves rare, slow commands out of from, so that they stay rare and
// slow on the node that runs them. It returns one workload per command, each for a
// single key in n's shard.
func (d *Draft) extractSlowCommands(n *evidence.Node, from *Workload) (all []Workload) {
	owner := n
	if n.Replica {
		owner = cmp.Or(d.NodeByID(n.PrimaryID), n)
	}
	for _, name := range slices.Sorted(maps.Keys(from.Calls)) {
		if n.Load == nil || !isSlow(n.Load, name) || owner.SlotCount() == 0 {
			continue
		}
		w := Workload{
			Keys:     []string{findKey(unknownKey+"-of-"+name, owner.Owns)},
			Source:   sourceInfo,
			Count:    1,
			Size:     1,
			Calls:    map[string]float64{name: from.Calls[name]},
			Periodic: n.Load.Calls[name].Mean() >= evidence.BlockingUsec,
		}
		delete(from.Calls, name)
		if name == evidence.UnknownWork {
			w.Source = sourceExcess
		}
		if !evidence.ReadsCollection(name) {
			all = append(all, w)
			continue
		}
		w.FullReads = []string{name}
		for _, k := range d.HotKeys {
			if owner.Owns(int(slots.Of(k.Name))) && isSlowKey(n.Load, k) {
				w.Keys[0], w.Source = k.Name, k.Tool
				break
			}
		}
		for _, key := range slices.Sorted(maps.Keys(d.BigKeys)) {
			// assume that a command starts with its type's letter, like HGETALL for a hash
			if big := d.BigKeys[key]; isLargeKey(big) && big.Type[0] == name[0] && owner.Owns(int(slots.Of(key))) {
				w.Keys[0], w.Source = key, "redis-cli --bigkeys"
			}
		}
		for _, key := range slices.Sorted(maps.Keys(d.SlowKeys)) {
			if d.SlowKeys[key] == name && owner.Owns(int(slots.Of(key))) && !isLargeKey(d.BigKeys[w.Keys[0]]) {
				w.Keys[0], w.Source = key, "SLOWLOG"
			}
		}
		all = append(all, w)
	}
	return all
}

// isSlow reports whether the named command is rare, and either blocks its node or reads
// a large collection.
func isSlow(l *evidence.Load, name string) bool {
	c := l.Calls[name]
	return c.Calls < hotShare*l.Rate() &&
		(name == evidence.UnknownWork || c.Mean() >= evidence.BlockingUsec || isLargeRead(name, c.Mean()))
}

// mergeSlowCommands combines the workloads of a slow command that runs on many nodes.
func mergeSlowCommands(all []Workload) (merged []Workload) {
	const maxSeparate = 4
	command := func(w Workload) string { // "" unless w is from extractSlowCommands
		if name := evidence.SortedByValue(w.Calls); w.Source == sourceInfo && (w.Periodic || len(w.FullReads) > 0) {
			return name[0]
		}
		return ""
	}
	nodes := map[string]int{}
	for _, w := range all {
		nodes[command(w)]++
	}
	for _, w := range all {
		name := command(w)
		i := slices.IndexFunc(merged, func(o Workload) bool { return command(o) == name })
		if name == "" || nodes[name] <= maxSeparate || i < 0 {
			merged = append(merged, w)
			continue
		}
		merged[i].Keys = append(merged[i].Keys, w.Keys...)
		merged[i].add(w.Calls, 1)
	}
	return merged
}

// slowShare returns the largest fraction of the execution time taken by any one
// slow command.
func slowShare(l *evidence.Load) (share float64) {
	for name, c := range l.Calls {
		if isSlow(l, name) {
			share = max(share, c.Usec/l.Usec())
		}
	}
	return share
}

// isSlowKey reports whether k's share of the execution time matches that of a slow
// read command. If so, k is a big key rather than a hot one.
func isSlowKey(l *evidence.Load, k evidence.HotKey) bool {
	slow := slowShare(l)
	return slow >= significantShare && math.Abs(k.Share-slow) < slow/4
}

// shareOfCalls converts a share of the execution time to a share of the calls. It
// returns 0 if a few calls could account for the time. Servers measure wall-clock
// time, so a single preemption can add milliseconds.
func shareOfCalls(l *evidence.Load, share float64) float64 {
	const maxPreemption = 100_000 // longest plausible preemption, in microseconds
	if slowShare(l) >= significantShare || share*l.Usec()*l.Seconds < maxPreemption {
		return 0
	}
	return share
}

// extractOpenSlot moves the calls for a migrating slot out of the remaining calls of
// its source and target. The target counts one ASKING per such call, and the source
// shows an excess of the same commands.
func (d *Draft) extractOpenSlot(remaining map[*evidence.Node]*Workload, baseline map[string]float64) []Workload {
	if len(d.OpenSlots) != 1 || len(d.Recordings) > 0 { // ASKING does not identify the slot
		return nil
	}
	o := d.OpenSlots[0]
	source, target := d.NodeByID(o.From), d.NodeByID(o.To)
	if remaining[target] == nil || target.Load == nil || remaining[target].Rate() == 0 ||
		target.Load.Asking < remaining[target].Rate()/100 {
		return nil
	}
	w := remaining[target].excessOver(baseline, target)
	if w.Rate() < 0.8*target.Load.Asking {
		w = *remaining[target]
	}
	w = w.scaled(min(1, target.Load.Asking/w.Rate()))
	remaining[target].add(w.Calls, -1)
	if from := remaining[source]; from != nil && d.hotKey(source).Tool == "" {
		more := from.excessOver(baseline, source).Calls
		maps.DeleteFunc(more, func(name string, _ float64) bool { return w.Calls[name] == 0 })
		w.add(more, 1)
		from.add(more, -1)
	}
	w.Keys = []string{"{" + keyInSlot(o.Slot) + "}:%d"}
	w.Count = 1000
	w.Source = "synthetic keys in the migrating slot; the rate is estimated from ASKING calls in INFO"
	return []Workload{w}
}

// Limits that keep an estimate from exhausting the simulator's memory. A real
// cluster may have billions of keys.
const (
	maxKeys       = 10_000_000      // per pattern in a recording
	maxStoredKeys = 100_000_000_000 // the simulator samples large keyspaces
	maxStoredSize = 1 << 30
	minElements   = 1000 // of a collection that counts as large
	maxElements   = 10_000_000
)

// commandMix divides rate among commands in the proportions of LATENCY HISTOGRAM.
// Without it, it assumes 90% GET and 10% SET.
func (d *Draft) commandMix(rate float64) map[string]float64 {
	mix := map[string]float64{}
	for name, c := range d.Histogram {
		if evidence.IsApplicationCommand(name) && c.Calls > 0 {
			// the counts are integers, so map order cannot affect the sums
			mix[evidence.ParentCommand(name)] += c.Calls
		}
	}
	all := evidence.Sum(mix)
	if all == 0 {
		return map[string]float64{"get": 0.9 * rate, "set": 0.1 * rate}
	}
	for name := range mix {
		mix[name] *= rate / all
	}
	return mix
}

// busyKeys returns keys to attribute n's extra load to, the source of that
// information, and the keys' share of n's commands, or 0 if that is unknown.
func (d *Draft) busyKeys(n *evidence.Node) (keys []string, source string, share float64) {
	if k := d.hotKey(n); k.Rate > 0 {
		return d.keysAround(k), k.Tool, k.Share
	} else if k.Tool != "" {
		return d.keysAround(k), k.Tool, shareOfCalls(n.Load, k.Share)
	}
	if slot := d.hotSlot(n, significantShare); slot >= 0 {
		return []string{keyInSlot(slot)}, sourceSlotStats, shareOfCalls(n.Load, d.slotShare(n, slot))
	}
	return []string{findKey(unknownKey, n.Owns)}, sourceExcess, 0
}

// keysAround returns the name of k, followed by the other reported keys in its slot
// unless k dominates them.
func (d *Draft) keysAround(k evidence.HotKey) []string {
	names, others := []string{k.Name}, 0.0
	for _, o := range d.HotKeys {
		if slots.Of(o.Name) == slots.Of(k.Name) && !slices.Contains(names, o.Name) {
			names, others = append(names, o.Name), others+cmp.Or(o.Rate, o.Share)
		}
	}
	if own := cmp.Or(k.Rate, k.Share); own >= dominantShare*(own+others) {
		return names[:1]
	}
	return names
}

// minHotCounter is the LFU counter of a key with some 10,000 recent accesses, given the
// default lfu-log-factor. A new key starts at 5.
const minHotCounter = 50

// significantShare is the fraction of a primary's load at which a key or slot
// explains why the primary is busy.
const significantShare = 0.1

// hotKey returns the reported key that stands out on n, or the zero HotKey if none
// does. Being listed first is not enough, since the tools always list some keys.
func (d *Draft) hotKey(n *evidence.Node) evidence.HotKey {
	own := slices.DeleteFunc(slices.Clone(d.HotKeys), func(k evidence.HotKey) bool {
		return !n.Owns(int(slots.Of(k.Name)))
	})
	rates := 0.0
	for _, k := range own {
		rates += k.Rate
	}
	if n.Load != nil {
		rates = n.Load.Rate()
		own = slices.DeleteFunc(own, func(k evidence.HotKey) bool { return isSlowKey(n.Load, k) })
	}
	for _, k := range own {
		k.Share = cmp.Or(k.Share, k.Rate/max(rates, 1))
		if k.Share >= significantShare {
			return k
		}
	}
	for _, k := range own {
		near := func(o evidence.HotKey) bool { return o.Name != k.Name && 1.5*o.Counter > k.Counter }
		if k.Counter >= minHotCounter && !slices.ContainsFunc(own, near) {
			return k
		}
	}
	return evidence.HotKey{}
}

// hotSlot returns n's busiest slot if its share of the load in CLUSTER SLOT-STATS
// exceeds minShare. It returns -1 otherwise, or if that output is unreliable.
func (d *Draft) hotSlot(n *evidence.Node, minShare float64) int {
	if d.UndercountsSlots(n) {
		return -1
	}
	own := slices.DeleteFunc(slices.Sorted(maps.Keys(d.SlotStats)), func(slot int) bool { return !n.Owns(slot) })
	hot, maxShare, usec, bytes := -1, minShare, 0.0, 0.0
	for _, slot := range own {
		usec += d.SlotStats[slot]["cpu-usec"]
		bytes += d.SlotStats[slot]["network-bytes-in"]
	}
	for _, slot := range own {
		if share := d.shareOfTotals(slot, usec, bytes); share > maxShare {
			hot, maxShare = slot, share
		}
	}
	return hot
}

// slotShare returns the slot's share of n's commands. It uses INFO totals since
// startup, because CLUSTER SLOT-STATS is cumulative too.
func (d *Draft) slotShare(n *evidence.Node, slot int) float64 {
	return d.shareOfTotals(slot, n.Load.Last.ClientTotal().Usec, n.Load.Last.Numbers["total_net_input_bytes"])
}

// shareOfTotals estimates the slot's share of the commands from its shares of usec,
// the total execution time, and bytes, the total request size. It returns the lower
// of the two, since a big key inflates the time and big values inflate the bytes.
func (d *Draft) shareOfTotals(slot int, usec, bytes float64) float64 {
	stats := d.SlotStats[slot]
	switch {
	case usec == 0:
		return 0
	case bytes == 0:
		return stats["cpu-usec"] / usec
	}
	return min(stats["cpu-usec"]/usec, stats["network-bytes-in"]/bytes)
}

// keyInSlot returns a synthetic key that hashes to slot.
func keyInSlot(slot int) string {
	return findKey(unknownKey, func(s int) bool { return s == slot })
}

// findKey returns the first key of the form name-N whose slot satisfies fits.
func findKey(name string, fits func(slot int) bool) string {
	for i := 0; ; i++ {
		if key := name + "-" + strconv.Itoa(i); fits(int(slots.Of(key))) {
			return key
		}
	}
}
