package cluster

import (
	"math"
	"slices"
	"strings"

	"hotslot/sim/cache"
	"hotslot/sim/keyspace"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// This file projects the memory of the primaries and the local caches, which takes hours to fill or drain.

// A KeySet holds the keys that the same workloads use.
type KeySet struct {
	cache.KeyRange
	// Stated is the share of the keys that are known to exist today. No projection falls below it.
	Stated float64
	// Settles reports whether the run starts with only the keys that the writes keep alive, if anything writes them.
	Settles    bool
	Expires    bool    // a workload or the origin gives the keys a TTL
	MustBeKept bool    // their purpose does not allow eviction
	IsChannels bool    // they are names to which workloads only publish
	Grows      bool    // their values grow, and go on doing so after the run
	MaxBytes   float64 // mean size at which its collections stop growing, or 0
	// AddedBytes is the mean growth from a command that adds elements, less its share of what others remove. It is 0
	// unless both rates are known.
	AddedBytes float64
}

// An Outlook describes the data of one node at the end of the measured interval, and what becomes of it.
type Outlook struct {
	Used  float64 // bytes, as measured; see [Cluster.DataBytes]
	Table float64 // the part of them in spare buckets, which [Outlook.Needed] leaves out

	end      float64 // seconds since the start of the run
	extra    float64 // bytes of [node.Config.ExtraData]
	overhead float64 // other bytes that are in no key set
	sets     []setOutlook
}

// A setOutlook describes the keys of a [KeySet] in the slots of one primary. Its sizes are in bytes.
type setOutlook struct {
	today   float64 // what the primary holds, or the stated data if that is more
	classes []classOutlook
	kept    float64 // share that the policy cannot evict
	grown   float64 // by how much its collections have grown in the run
	added   float64 // by how much they grow per second according to [KeySet.AddedBytes]
	limit   float64 // to which they can grow

	neededKeys, keyBytes float64 // the most keys that must be kept, and their mean size at the start
}

// A classOutlook holds the size of a primary's keys in one class, and of those that exist at the start.
type classOutlook struct {
	*cache.WriteClass
	all, initial float64
}

// Needed returns the bytes that the data needs at the given seconds since the start of the run if nothing is evicted,
// and the part that cannot be evicted. After the run, the collections grow by the given bytes per second, or by what
// their writes add if that is more.
func (o *Outlook) Needed(seconds, growth float64) (all, kept float64) {
	all, kept = o.overhead+o.extra, o.extra
	for _, s := range o.sets {
		bytes := o.bytesOf(&s, seconds, growth)
		all += bytes
		kept += float64(s.kept * bytes)
	}
	// The overhead goes with the keys.
	return all, kept + float64(o.overhead*(kept-o.extra)/max(1, all-o.overhead-o.extra))
}

// bytesOf returns the part of [Outlook.Needed] that belongs to s.
func (o *Outlook) bytesOf(s *setOutlook, seconds, growth float64) (bytes float64) {
	for _, c := range s.classes {
		bytes += float64(c.all * c.Keys(c.initial/c.all, seconds))
	}
	if s.grown > 0 || s.added > 0 {
		grown := 0.0
		for _, other := range o.sets {
			grown += other.grown
		}
		rate := max(s.added, growth*s.grown/max(1, grown))
		bytes = max(bytes, min(s.limit, s.today+float64(rate*max(0, seconds-o.end))))
	}
	return max(s.today, bytes)
}

// KeysAtRisk returns how many different keys the policy can ever evict although they must be kept, and how many of them
// exceed a limit in bytes even if all others are evicted first. The other arguments are those of [Outlook.Needed].
func (o *Outlook) KeysAtRisk(seconds, growth, limit float64) (keys, displaced float64) {
	var bytes, live float64
	for _, s := range o.sets {
		evictable := float64((1 - s.kept) * o.bytesOf(&s, seconds, growth))
		if s.neededKeys > 0 && s.kept < 1 { // A queue is at risk even if it happens to be empty.
			bytes += evictable
			keys += s.neededKeys
			live += min(s.neededKeys, evictable/s.keyBytes)
		}
	}
	_, kept := o.Needed(seconds, growth)
	return keys, live * min(1, max(0, kept+bytes-limit)/max(1, bytes))
}

// DataBytes returns the memory that node i uses for data now, or 0 if memory is not limited.
func (cl *Cluster) DataBytes(i int) float64 {
	if !cl.Config.countsMemory() {
		return 0
	}
	db := cl.Nodes[i].DB()
	_, bytes := db.UsedMemory()
	return float64(bytes + int64(db.Unsimulated().Bytes))
}

// project sets cl.Outlooks and the size of the local caches. Call it at the end of the measured interval.
func (cl *Cluster) project() {
	c := &cl.Config
	cl.Cached, cl.SteadyCached = cl.Client.LocalCache.Sizes(c.SustainedRates, c.Reads, c.uncacheable(), c.cachedBytes)
	if !c.countsMemory() {
		return
	}
	owners := make([]int, slots.Count) // 1 + the running primary that claims each slot
	for i, n := range cl.Nodes {
		o, db := &cl.Outlooks[i], n.DB()
		o.Used, o.end = cl.DataBytes(i), cl.Span.To.Sub(0).Seconds()
		if !n.Up() || n.PrimaryOf() != slots.Owner(i) {
			continue
		}
		_, used := db.UsedMemory()
		o.Table = float64(db.TableBytes())
		o.extra = float64(c.Node.ExtraDataOf(n.SlotMap(), slots.Owner(i)))
		o.overhead = float64(used) - o.Table
		for slot, owner := range n.SlotMap() {
			if int(owner) == i {
				owners[slot] = 1 + i
			}
		}
	}
	var changing []*cache.KeyRange
	for i := range c.KeySets {
		if set := &c.KeySets[i]; c.needsRates(set) {
			changing = append(changing, &set.KeyRange)
		}
	}
	var turnover *cache.Turnover
	if changing != nil {
		turnover = c.turnover(c.SustainedRates, changing)
	}
	for i := range c.KeySets {
		if set := &c.KeySets[i]; c.needsRates(set) {
			cl.projectSet(set, turnover, owners)
		} else {
			cl.projectSet(set, nil, owners)
		}
	}
}

// cachedBytes returns the size of a reply in a local cache, or 0 if it is unknown.
func (c *Config) cachedBytes(key wire.Key, form cache.Form) int64 {
	if c.Keys.Values == nil {
		return 0
	}
	var elements uint32
	if c.Keys.Elements != nil {
		elements = c.Keys.Elements[key]
	}
	return form.Bytes(c.Keys.Values[key], elements) + c.Keys.NameBytes(key)
}

// needsRates reports whether the writes decide how many keys of set exist, or how many of them can be evicted.
func (c *Config) needsRates(set *KeySet) bool {
	evictsVolatile := strings.HasPrefix(c.Node.MaxmemoryPolicy, "volatile-")
	return (set.Settles || !set.Grows) && (set.Stated < 1 || set.Expires && evictsVolatile)
}

// keptShare returns the share of the keys of set that the policy cannot evict. The turnover may be nil.
func (c *Config) keptShare(set *KeySet, turnover *cache.Turnover) float64 {
	switch policy := c.Node.MaxmemoryPolicy; {
	case strings.HasPrefix(policy, "allkeys-"):
		return 0
	case !strings.HasPrefix(policy, "volatile-") || !set.Expires:
		return 1
	case turnover == nil || !c.Origin.TTL.IsZero():
		return 0
	}
	_, all, untimed := turnover.Alive(&set.KeyRange)
	return untimed / max(all, math.SmallestNonzeroFloat64)
}

// projectSet adds set to the outlook of each primary. The turnover is nil if its writes do not matter.
func (cl *Cluster) projectSet(set *KeySet, turnover *cache.Turnover, owners []int) {
	type totals struct {
		keys, all, grown, held, live, adds float64
		classes                            []classOutlook
	}
	byNode := make([]totals, len(cl.Nodes))
	start := keyspace.Keys{Dataset: cl.initialKeys, Overhead: cl.Nodes[0].DB().Overhead}
	var ttl int64
	if set.Expires {
		ttl = start.TTL
	}
	var adds []float64
	if set.AddedBytes > 0 {
		adds = cl.Config.SustainedRates(func(_ int, c wire.Command) bool { return c.Adds() || c.Appends() })
	}
	for key := set.First; key < set.End; key++ {
		node := owners[start.SlotOf(key)] - 1
		if node < 0 {
			continue
		}
		t, size := &byNode[node], float64(start.SizeOf(key)+ttl)
		initial := size
		if cl.Index.WasAbsent(key) || start.ExpireAt != nil && start.ExpireAt[key] == 0 {
			initial = 0
		}
		t.keys++
		t.all += size
		db := cl.Nodes[node].DB()
		held := float64(db.BytesOf(key))
		t.held += held
		if !db.KeyIsExpired(cl.Span.To, key) {
			t.live += held
		}
		resizes := set.Grows && start.Resizes(key)
		if resizes && initial > 0 {
			t.grown -= float64(start.TrendOf(key))
		}
		if resizes && held > 0 && !db.KeyIsExpired(cl.Span.To, key) {
			t.grown += float64(db.TrendOf(key))
		}
		if adds != nil {
			t.adds += adds[key]
		}
		if turnover != nil {
			if t.classes == nil {
				t.classes = make([]classOutlook, len(turnover.Classes))
			}
			i := turnover.ClassOf[key]
			t.classes[i] = classOutlook{&turnover.Classes[i], t.classes[i].all + size, t.classes[i].initial + initial}
		}
	}
	kept := cl.Config.keptShare(set, turnover)
	alive := set.Weight() // real keys that exist in the long run, for each simulated one
	if turnover != nil {
		_, all, _ := turnover.Alive(&set.KeyRange)
		alive = all / float64(set.End-set.First)
	}
	for node, t := range byNode {
		s := setOutlook{today: max(t.live, set.Stated*set.Weight()*t.all), kept: kept, limit: math.Inf(1)}
		s.classes = slices.DeleteFunc(t.classes, func(c classOutlook) bool { return c.all == 0 })
		if set.Grows {
			s.grown, s.added = max(0, t.grown), t.adds*set.AddedBytes
		}
		if set.MustBeKept && t.keys > 0 {
			s.neededKeys, s.keyBytes = t.keys*set.Weight(), max(1, t.all/t.keys)
		}
		if set.MaxBytes > 0 {
			s.limit = set.MaxBytes * alive * t.keys
		}
		o := &cl.Outlooks[node]
		o.overhead -= t.held
		o.sets = append(o.sets, s)
	}
}
