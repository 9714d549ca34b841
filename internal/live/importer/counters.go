package importer

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"

	"hotslot/internal/live/evidence"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Values of call.source. A tool that reports keys is also a source.
const (
	sourceMonitor   = "MONITOR"
	sourceSlow      = "a made-up key on the node that runs this slow command"
	sourceExcess    = "a made-up key for the load that only this primary has; see [basis] for other explanations"
	sourceSlotStats = "a made-up key for each busy slot in CLUSTER SLOT-STATS"
)

// realKey returns the first key of c, or "" if it is unknown or made up.
func (c *call) realKey() string {
	if c.Keys == nil || c.source == sourceSlow || c.source == sourceExcess || c.source == sourceSlotStats {
		return ""
	}
	return c.Keys[0]
}

// countedCalls returns the current calls in the counters of n. For a primary without counters, it returns
// the writes that a replica received.
func (d *Draft) countedCalls(n *evidence.Node) (all traffic) {
	for _, from := range d.MeasuredNodes() {
		if all != nil || from != n && from.PrimaryID != n.ID || d.HasSufficientRecording() && !d.IsCurrent(from.Load) {
			continue
		}
		for _, e := range from.Load.Entries() {
			replicated := n.Load == nil && e.Treatment == evidence.Replication && evidence.IsApplicationCommand(e.Name)
			if from == n && e.Treatment == evidence.Simulated || replicated {
				all = append(all,
					&call{Call: evidence.Call{Name: e.Name, Rate: e.Calls.Calls}, node: n, usec: e.Mean()})
			}
		}
		scripts := all.where(isScript)
		for _, e := range from.Load.Others {
			for _, c := range scripts {
				if e.Treatment == evidence.InScript {
					c.Script = append(c.Script, evidence.Call{Name: e.Name, Rate: e.Calls.Calls / scripts.rate()})
				}
			}
		}
	}
	return all
}

func isScript(c *call) bool { return evidence.IsScript(c.Name) }

// countedTraffic returns the calls that nodes counted and no recording shows, with their keys as far as
// other sources show them.
func (d *Draft) countedTraffic() (all traffic) {
	const minSpread = 2 // ratio of the highest to the lowest rate from which a command is uneven
	// Each command has a baseline, its lowest rate per slot on any primary.
	baseline, isUneven := map[string]float64{}, map[string]bool{}
	for name := range d.Calls {
		lowest, highest := math.Inf(1), 0.0
		for _, n := range d.Primaries() {
			if n.Load != nil && n.SlotCount() > 0 {
				rate := n.Load.Calls[name].Calls / float64(n.SlotCount())
				lowest, highest = min(lowest, rate), max(highest, rate)
			}
		}
		baseline[name], isUneven[name] = lowest, highest > minSpread*lowest
	}
	for _, n := range d.Nodes {
		// A recording of the same command has these calls already, along with their keys.
		own := d.countedCalls(n).where(func(c *call) bool {
			return !slices.ContainsFunc(d.Recordings, func(t *evidence.Recording) bool {
				return t.Counts[c.Name] > 0 && (t.Node == n || t.Node == nil || n.ChangedRole())
			})
		})
		if n.Load != nil && n.SlotCount() > 0 {
			own = d.assignKeys(n, own, baseline, isUneven)
		}
		all = append(all, own...)
	}
	return all.where(func(c *call) bool { return c.Rate > 1e-12 })
}

// minExcess is the share of a node's commands from which load that other nodes lack gets a key of its own.
const minExcess = 0.15

// assignKeys divides the calls of primary n among the keys and slots that tools report. What n then still
// has above the baseline goes to the keys with high LFU counters, or else to one made-up key. The other
// calls remain without keys.
func (d *Draft) assignKeys(
	n *evidence.Node,
	all traffic,
	baseline map[string]float64,
	isUneven map[string]bool,
) traffic {
	reports := d.reportedKeys(n)
	for _, c := range all {
		if c.Rate < hotShare*n.Load.Rate() && (c.usec >= evidence.BlockingUsec || isLargeRead(c.Name, c.usec)) {
			d.assignSlowKey(c, reports)
			reports = slices.DeleteFunc(reports,
				func(k evidence.HotKey) bool { return int(slots.Of(k.Name)) == c.Slot() })
		}
	}
	rest := all.where(func(c *call) bool { return c.Keys == nil })
	// divide gives each key its share of the available rate of each call.
	divide := func(
		from traffic, available func(*call) float64, keys []evidence.HotKey, share func(evidence.HotKey) float64,
	) {
		total := max(1, sumOf(keys, share))
		for _, c := range from {
			rate := available(c)
			for _, k := range keys {
				part := *c
				part.Keys, part.source, part.Rate = []string{k.Name}, k.Tool, rate*share(k)/total
				c.Rate -= part.Rate
				all = append(all, &part)
			}
		}
	}

	// The tools do not name commands. Busy keys get those that are uneven, if that is enough.
	from := rest.where(func(c *call) bool { return isUneven[c.Name] })
	share := func(k evidence.HotKey) float64 {
		return k.Rate/max(from.rate(), 1e-9) + k.Share*n.Load.Usec()/max(from.perSecond(usecOf), 1e-9)
	}
	const tooMuch = 1.5 // The reported load is then well above all that the uneven commands have.
	if sumOf(reports, share) > tooMuch {
		from = rest
	}
	for i, k := range reports {
		reports[i].Share = share(k)
	}
	divide(from, func(c *call) float64 { return c.Rate }, reports, func(k evidence.HotKey) float64 { return k.Share })

	excess := func(c *call) float64 { return max(0, c.Rate-baseline[c.Name]*float64(n.SlotCount())) }
	rest = rest.where(func(c *call) bool { return excess(c) > minExcess*c.Rate })
	if sumOf(rest, excess) > minExcess*n.Load.Rate() {
		keys := slices.DeleteFunc(slices.Clone(d.HotKeys), func(k evidence.HotKey) bool {
			return k.Counter < minHotCounter || !n.Owns(int(slots.Of(k.Name)))
		})
		if len(keys) == 0 {
			keys = []evidence.HotKey{{Name: keysOn(n, 1)[0], Tool: sourceExcess, Counter: 1}}
		}
		// An LFU counter is incremented ever more rarely, and grows with the square root of the accesses (LFULogIncr).
		divide(rest, excess, keys, func(k evidence.HotKey) float64 { return square(k.Counter) })
	}
	return all
}

func sumOf[S ~[]E, E any](all S, value func(E) float64) (sum float64) {
	for _, e := range all {
		sum += value(e)
	}
	return sum
}

// minHotCounter is the LFU counter of a key with some 10,000 recent accesses, given the
// default lfu-log-factor. A new key starts at 5.
const minHotCounter = 50

// reportedKeys returns the keys of primary n whose load HOTKEYS has measured, and a made-up key for
// the further load that CLUSTER SLOT-STATS shows in each slot.
func (d *Draft) reportedKeys(n *evidence.Node) (all []evidence.HotKey) {
	if d.IsRecorded(n) {
		return nil
	}
	named := map[int]float64{} // share of the node's load, by slot
	for _, k := range d.HotKeys {
		if slot := int(slots.Of(k.Name)); n.Owns(slot) && k.Counter == 0 {
			all = append(all, k)
			named[slot] += k.Share + k.Rate/n.Load.Rate()
		}
	}
	usec := n.Load.Last.ClientTotal().Usec // since startup, like one sample of CLUSTER SLOT-STATS
	if d.EarlierSlotStats != nil {
		usec -= n.Load.First.ClientTotal().Usec
	}
	if usec == 0 || d.UndercountsSlots(n) {
		return all
	}
	for _, slot := range slices.Sorted(maps.Keys(d.SlotStats)) {
		share := d.slotStat(slot, "cpu-usec")/usec - named[slot]
		// The two tools measure different periods, so a small remainder next to named keys is no evidence of a further
		// key.
		if n.Owns(slot) && share >= max(minSlotShare, named[slot]/2) {
			all = append(all,
				evidence.HotKey{Name: inSlot("unknown-*", slots.Slot(slot)), Share: share, Tool: sourceSlotStats})
		}
	}
	return all
}

// slotStat returns the increase of a counter in CLUSTER SLOT-STATS since the earlier sample, or else since
// startup. It returns 0 for a slot that the earlier sample does not list, whose increase is unknown.
func (d *Draft) slotStat(slot int, field string) float64 {
	earlier, isListed := d.EarlierSlotStats[slot]
	if d.EarlierSlotStats != nil && !isListed {
		return 0
	}
	return max(0, d.SlotStats[slot][field]-earlier[field])
}

// assignSlowKey gives a key to a rare, slow command, so that it stays on its node.
func (d *Draft) assignSlowKey(c *call, reports []evidence.HotKey) {
	offer := func(key, source string, fits bool) { // A later offer is more reliable.
		if fits && c.node.Owns(int(slots.Of(key))) {
			c.Keys, c.source = []string{key}, source
		}
	}
	offer(keysOn(c.node, 2)[1], sourceSlow, true)
	share := c.Rate * c.usec / c.node.Load.Usec()
	for _, k := range reports {
		offer(k.Name, k.Tool, math.Abs(k.Share-share) < share/4)
	}
	command, _ := wire.ParseCommand(c.Name)
	example, _ := command.Example()
	valueType := cmp.Or(example.Data, command.ValueType()) // The simulator lets HGETALL read any type.
	for _, key := range slices.Sorted(maps.Keys(d.BigKeys)) {
		offer(key, "redis-cli --bigkeys", d.isBig(key) && d.BigKeys[key].Type == valueType)
	}
	key := d.SlowLog[c.Name].Key
	offer(key, "SLOWLOG", key != "")
}

// keysOn returns made-up keys that belong to n, which must own a slot.
func keysOn(n *evidence.Node, count int) (keys []string) {
	for i := 0; len(keys) < count; i++ {
		if key := unknownKey + "-" + strconv.Itoa(i); n.Owns(int(slots.Of(key))) {
			keys = append(keys, key)
		}
	}
	return keys
}

// extrapolate scales the calls that are spread over all slots to the nodes that no source covers.
func (d *Draft) extrapolate(all traffic) {
	owned, covered := 1e-9, 1e-9
	for _, n := range d.Primaries() {
		owned += float64(n.SlotCount())
		if d.IsRecorded(n) || d.IsCurrent(n.Load) || d.countedCalls(n) != nil {
			covered += float64(n.SlotCount())
		}
	}
	replicas := 1.0
	if d.extrapolatesReplicas() {
		replicas = d.extrapolation(true)
	}
	// Other nodes are assumed to have as many warm keys, but no hot ones.
	isSpread := func(c *call) bool { return c.placement == spread }
	warmRatio := min(2, all.where(func(c *call) bool { return !c.isHot }).rate()/max(all.where(isSpread).rate(), 1e-9))
	for _, c := range all.where(isSpread) {
		switch {
		case c.node == nil:
		case c.node.Replica:
			c.Rate *= replicas
		case covered >= 1:
			c.Rate *= 1 + (owned/covered-1)*max(1, warmRatio)
		}
	}
}
