package collect

import (
	"math"
	"slices"

	"hotslot/result"
	"hotslot/sim/checker"
	"hotslot/sim/cluster"
	"hotslot/sim/keyspace"
	"hotslot/sim/node"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// keyStats describes the keys that exist at the end of a run.
type keyStats struct {
	cl      *cluster.Cluster
	owners  *ownership
	inSlot  []int                 // keys per slot, on its owner or its migration target
	stored  int                   // sum of inSlot
	located *checker.KeyPlacement // cached result of locations
}

func newKeyStats(cl *cluster.Cluster, owners *ownership) *keyStats {
	ks := &keyStats{cl: cl, owners: owners, inSlot: make([]int, slotCount)}
	ks.count()
	ks.extrapolateSamples()
	return ks
}

// count counts the keys in each slot. If no key was ever absent or removed, it uses the
// workloads' initial counts.
func (ks *keyStats) count() {
	if !ks.cl.Index.Sparse() {
		copy(ks.inSlot, ks.cl.Keys.SlotKeys)
		ks.stored = len(ks.cl.Keys.Slots)
		return
	}
	for slot, owner := range ks.owners.final {
		if owner == slots.None {
			continue
		}
		ks.inSlot[slot] = ks.cl.Nodes[owner].DB().CountKeysInSlot(slots.Slot(slot))
		if state := ks.cl.Nodes[owner].GossipState(); state != nil {
			if target, migrating := state.MigratingTo(slots.Slot(slot)); migrating {
				// the target has the remaining keys
				ks.inSlot[slot] += ks.cl.Nodes[target].DB().CountKeysInSlot(slots.Slot(slot))
			}
		}
		ks.stored += ks.inSlot[slot]
	}
}

// extrapolateSamples scales up the counts of sampled key spaces to their full size. Keys
// that clients created during the run are not scaled.
func (ks *keyStats) extrapolateSamples() {
	for _, s := range ks.cl.Keys.Samples {
		perSlot := make([]float64, slotCount)
		for key := s.First; key < s.End; key++ {
			perSlot[ks.cl.Keys.Slots[key]] += indicator(ks.standsForOthers(key))
		}
		for _, key := range ks.cl.Keys.Missing {
			if s.First <= key && key < s.End {
				perSlot[ks.cl.Keys.Slots[key]] -= indicator(ks.standsForOthers(key))
			}
		}
		exact, added := 0.0, 0
		for slot, keys := range withoutNoise(perSlot) {
			exact += float64(keys*s.Weight) - perSlot[slot]
			all := int(math.Round(exact))
			ks.inSlot[slot] += all - added
			added = all
		}
		ks.stored += added
	}
}

// standsForOthers reports whether a sampled key exists, on a node that has not lost the keys that it represents.
func (ks *keyStats) standsForOthers(key wire.Key) bool {
	owner := ks.owners.final[ks.cl.Keys.Slots[key]]
	return ks.exists(key) && (owner == slots.None || ks.cl.Nodes[owner].DB().Unsimulated().Keys > 0)
}

// InitialKeysInSlot returns the number of keys that a slot holds at the start of the run, at the full size of any
// sampled key space. It takes time in proportion to the number of all keys.
func (r *Run) InitialKeysInSlot(slot slots.Slot) int {
	keys := &r.keys.cl.Keys
	weight := func(key wire.Key) float64 {
		if keys.Slots[key] != slot {
			return 0
		}
		return keys.WeightOf(key)
	}
	n := 0.0
	for key := range keys.Slots {
		n += weight(wire.Key(key))
	}
	for _, key := range keys.Missing {
		n -= weight(key)
	}
	return int(math.Round(n))
}

// withoutNoise removes the sampling error from a sample's key counts per slot. Poisson
// noise has a variance equal to the mean, and would mostly vanish in the full key space.
// Only the variance in excess of that is kept.
func withoutNoise(counts []float64) []float64 {
	used := slices.DeleteFunc(slices.Clone(counts), func(n float64) bool { return n == 0 })
	average, squares := mean(used), 0.0
	for _, n := range used {
		squares += float64((n - average) * (n - average))
	}
	kept := ratio(max(0, squares-sum(used)), squares)
	smoothed := make([]float64, len(counts))
	for slot, n := range counts {
		if n > 0 {
			smoothed[slot] = average + float64(kept*(n-average))
		}
	}
	return smoothed
}

// exists reports whether key is present on the final owner of its slot.
func (ks *keyStats) exists(key wire.Key) bool {
	slot := ks.cl.Keys.Slots[key]
	owner := ks.owners.final[slot]
	return !ks.cl.Index.Sparse() || owner != slots.None && ks.cl.Nodes[owner].DB().Has(slot, key)
}

// misplaced returns the numbers of duplicated, stranded and missing keys, with their
// causes.
func (ks *keyStats) misplaced() []result.MisplacedKeys {
	p := ks.locations()
	all := []result.MisplacedKeys{
		{Kind: result.Duplicated, Keys: p.Duplicated,
			Reason: "the source copy was not deleted during migration, or the key was written again"},
		{Kind: result.Stranded, Keys: p.Stranded, Reason: "the keys and their slot were not migrated together"},
	}
	for f, n := range p.Losses {
		all = append(all, result.MisplacedKeys{Kind: result.Missing, Keys: n, Reason: keyspace.LossCause(f).Reason()})
	}
	return all
}

// missing returns the number of keys that were lost for the given reason, or for any
// reason if it is empty.
func (ks *keyStats) missing(reason string) float64 {
	for f, n := range ks.locations().Losses {
		if keyspace.LossCause(f).String() == reason {
			return float64(n)
		}
	}
	return float64(ks.locations().Missing)
}

// wiped returns the number of wiped keys that must be kept, at the full size of any sampled key space, and how many
// of them FLUSHALL has deleted.
func (ks *keyStats) wiped() (keys, flushed float64) {
	for _, set := range ks.cl.Config.KeySets {
		for key := set.First; set.MustBeKept && key < set.End; key++ {
			if ks.isWiped(key) || ks.cl.Index.WasAbandoned(key) {
				keys += ks.cl.Keys.WeightOf(key)
				if ks.cl.Index.WasFlushed(key) {
					flushed += ks.cl.Keys.WeightOf(key)
				}
			}
		}
	}
	return math.Round(keys), math.Round(flushed)
}

// WipesKeySet reports whether keys.wiped would count some key of key set i, if its purpose required that it is kept.
func (r *Run) WipesKeySet(i int) bool {
	set := &r.cl.Config.KeySets[i]
	for key := set.First; key < set.End; key++ {
		if r.keys.isWiped(key) || r.cl.Index.WasAbandoned(key) {
			return true
		}
	}
	return false
}

// FlushesKeySet reports whether FLUSHALL has deleted some key of key set i.
func (r *Run) FlushesKeySet(i int) bool {
	set := &r.cl.Config.KeySets[i]
	for key := set.First; key < set.End; key++ {
		if r.cl.Index.WasFlushed(key) {
			return true
		}
	}
	return false
}

// isWiped reports whether a restart or FLUSHALL has erased key from the data that the cluster ends up serving, or
// whether its slot is served by a node that never had it. That leaves out the last writes, which any failover loses.
// A copy on a replica lasts only until the next resync.
func (ks *keyStats) isWiped(key wire.Key) bool {
	slot := ks.cl.Keys.Slots[key]
	owner := ks.owners.final[slot]
	if owner == slots.None || !ks.cl.Nodes[owner].Serving() {
		return false
	}
	erasedIt := func(n *node.Node) bool {
		return n.Serving() && n.DB().WasErased(key) && slices.Contains(ks.owners.final[:], slots.Owner(n.ID()))
	}
	// While a slot migrates, its keys are on two shards.
	if ks.cl.Nodes[owner].DB().WasErased(key) || ks.cl.Index.Moved(slot) && slices.ContainsFunc(ks.cl.Nodes, erasedIt) {
		return true
	}
	servesKey := func(n *node.Node) bool { return n.Serving() && n.DB().Has(slot, key) } // as a migration's target
	// A node that owns any slot may be unavailable only for now.
	keepsKey := func(n *node.Node) bool {
		return n.DB().Has(slot, key) && slices.Contains(ks.owners.final[:], slots.Owner(n.ID()))
	}
	if ks.exists(key) || ks.cl.Index.WasEverGone(key) || slices.ContainsFunc(ks.cl.Nodes, servesKey) {
		return false
	}
	return ks.cl.Index.Loss(key) > keyspace.Migrated ||
		ks.cl.Index.Moved(slot) && !slices.ContainsFunc(ks.cl.Nodes, keepsKey)
}

// locations locates all keys, and caches the result.
func (ks *keyStats) locations() checker.KeyPlacement {
	if ks.located == nil {
		ks.located = new(ks.cl.LocateKeys())
	}
	return *ks.located
}

// nonEmptySlots returns the key count of each non-empty slot.
func (ks *keyStats) nonEmptySlots() []int {
	return slices.DeleteFunc(slices.Clone(ks.inSlot), func(n int) bool { return n == 0 })
}

// medianPerSlot returns the median key count of the non-empty slots.
func (ks *keyStats) medianPerSlot() int {
	used := ks.nonEmptySlots()
	if len(used) == 0 {
		return 0
	}
	slices.Sort(used)
	return used[(len(used)-1)/2]
}
