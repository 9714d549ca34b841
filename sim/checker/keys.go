package checker

import (
	"math"
	"slices"

	"hotslot/sim/keyspace"
	"hotslot/sim/node"
	"hotslot/sim/slots"
)

// KeyPlacement counts the keys that are misplaced or missing at the end of a run.
type KeyPlacement struct {
	Duplicated int // keys of migrated slots that are on more than one primary
	// keys in migrated slots that exist only on a primary that does not own the slot
	Stranded int
	Missing  int                         // keys that no running node has, excluding deleted, evicted and expired keys
	Losses   [keyspace.NumLossCauses]int // missing keys, broken down by how the last copy was lost

	weight     float64 // Missing before it is rounded; a key of a sample counts for all that it represents
	maybeStale int     // dropped keys that a restart had erased before, so that only a replica's old copy may have gone
}

// LocateKeys counts the keys that are duplicated, stranded or missing.
func (c *Checker) LocateKeys() KeyPlacement {
	if c.finalKeys != nil {
		return *c.finalKeys
	}
	return c.locateKeys(new(slots.Set))
}

// locateKeys is like LocateKeys, but leaves out some slots.
func (c *Checker) locateKeys(except *slots.Set) (p KeyPlacement) {
	down := slices.ContainsFunc(c.Nodes, func(n *node.Node) bool { return !n.Up() })
	if c.Index == nil || !c.Index.Sparse() && !down {
		return p // keys are not tracked, or none was ever removed
	}
	var safe slots.Set // slots whose keys are all on one running node; usually nearly every slot
	for _, n := range c.Nodes {
		if !n.Up() {
			continue
		}
		for r := range n.DB().CompleteSlots().Ranges {
			safe.Put(r, true)
		}
	}
	var holders []int
	for slot := range slots.Slot(slots.Count) {
		if except.Has(slot) || (len(c.Index.KeysIn(slot)) == 0 || safe.Has(slot)) && !c.Index.Moved(slot) {
			continue
		}
		holders = holders[:0]
		for id, n := range c.Nodes {
			if n.DB().HasKeysIn(slot) {
				holders = append(holders, id)
			}
		}
		hasAll := func(id int) bool {
			return c.Nodes[id].Up() && c.Nodes[id].DB().CountKeysInSlot(slot) == len(c.Index.KeysIn(slot))
		}
		if !c.Index.Moved(slot) && slices.ContainsFunc(holders, hasAll) {
			continue
		}
		c.locateSlot(&p, holders, slot)
	}
	return p
}

// A cohort is a simulated key, or some counted keys that have shared their fate.
type cohort struct {
	keys      int
	weight    float64 // the number of real keys that are missing if these are
	loss      keyspace.LossCause
	isGone    bool // they were deleted or evicted, or have expired
	isOn      func(*keyspace.DB) bool
	wasErased func() bool // by a restart
}

// locateSlot adds the keys of slot to p. The holders argument lists the nodes that have any key in the slot.
//
// A migration separates the keys of a sample from those that they represent, so those are then located too.
func (c *Checker) locateSlot(p *KeyPlacement, holders []int, slot slots.Slot) {
	owner := c.OwnerOf(slot)
	db := c.Nodes[min(int(owner), len(c.Nodes)-1)].DB()
	var fates []keyspace.Fate
	if c.Index.Moved(slot) {
		var dbs []*keyspace.DB
		for _, id := range holders {
			dbs = append(dbs, c.Nodes[id].DB())
		}
		fates = db.Fates(slot, dbs)
	}
	for rank, key := range c.Index.KeysIn(slot) {
		k := cohort{keys: 1, weight: 1, loss: c.Index.Loss(key),
			isGone:    c.Index.Gone(key) || db.Expires != nil && db.Expires.At[key] <= c.Sched.Now(),
			isOn:      func(db *keyspace.DB) bool { return db.HasNth(slot, rank) },
			wasErased: func() bool { return db.WasErased(key) && !c.Index.WasFlushed(key) },
		}
		if fates == nil {
			k.weight = c.Keys.WeightOf(key)
		}
		c.locate(p, holders, slot, owner, k)
	}
	for _, f := range fates {
		c.locate(p, holders, slot, owner, cohort{keys: f.Len(), weight: float64(f.Len()), loss: f.Loss,
			isGone:    f.IsGone,
			isOn:      func(db *keyspace.DB) bool { return db.Holds(slot, f.First) },
			wasErased: func() bool { return f.WasErased },
		})
	}
}

// locate classifies some keys of slot, and adds them to p.
func (c *Checker) locate(p *KeyPlacement, holders []int, slot slots.Slot, owner slots.Owner, k cohort) {
	// A replica may keep a key that its primary has dropped, but that copy does not save the key.
	leftOnReplicas := !c.Behavior.ReplicatesDroppedKeys && k.loss == keyspace.Dropped
	primaries, anywhere, atOwner, down := 0, false, false, false
	for _, id := range holders {
		n := c.Nodes[id]
		if !k.isOn(n.DB()) || leftOnReplicas && n.PrimaryOf() != slots.Owner(id) {
			continue
		}
		if !n.Up() {
			down = true
			continue
		}
		anywhere = true
		if n.PrimaryOf() == slots.Owner(id) {
			primaries++
			atOwner = atOwner || slots.Owner(id) == owner
		}
	}
	switch moved := c.Index.Moved(slot); {
	case moved && primaries > 1:
		p.Duplicated += k.keys
	case moved && primaries == 1 && !atOwner:
		p.Stranded += k.keys
	case !anywhere && !k.isGone:
		loss := k.loss
		if down {
			loss = keyspace.Down
		}
		p.weight += k.weight
		keys := int(math.Round(p.weight)) - p.Missing
		p.Missing += keys
		p.Losses[loss] += keys
		if loss == keyspace.Dropped && k.wasErased() {
			p.maybeStale += keys
		}
	}
}

// OpenSlots returns the number of slots that are migrating or importing on a running
// primary.
func (c *Checker) OpenSlots() int { return c.openSlots().Len() }

func (c *Checker) openSlots() *slots.Set {
	var open slots.Set
	for _, node := range c.Nodes {
		if !node.Up() || node.GossipState() == nil || !node.GossipState().IsPrimary() {
			continue
		}
		for _, o := range node.GossipState().OpenSlots() {
			open.Add(o.Slot)
		}
	}
	return &open
}
