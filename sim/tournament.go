package sim

// A tournament tracks the next wake-up of each actor and finds the earliest one.
//
// It is a tournament tree: a complete binary tree with one leaf per actor, in which each
// inner node holds the earlier of its two children. An update recomputes only the path
// from one leaf to the root. Unlike a heap update, this has no data-dependent branches,
// and its memory loads can run in parallel.
type tournament struct {
	tree   []event // the root is 1 and the children of i are 2i and 2i+1; unused leaves hold never
	leaves int     // a power of two
	actors int
}

// add adds a leaf for a new actor, which has no wake-up yet.
func (t *tournament) add() {
	t.actors++
	if t.actors <= t.leaves {
		return
	}
	old, leaves := t.tree, t.leaves
	t.leaves = max(2, 2*leaves)
	t.tree = make([]event, 2*t.leaves)
	for i := range t.tree {
		t.tree[i] = never
	}
	for i := range leaves {
		t.set(ActorID(i), old[leaves+i])
	}
}

// first returns the earliest wake-up.
func (t *tournament) first() event { return t.tree[1] }

// due returns the time of an actor's next wake-up.
func (t *tournament) due(id ActorID) Time { return t.tree[t.leaves+int(id)].Due }

// set changes an actor's next wake-up to e.
func (t *tournament) set(id ActorID, e event) {
	i := t.leaves + int(id)
	if t.tree[i] == e {
		return
	}
	t.tree[i] = e
	for i > 1 {
		other := t.tree[i^1]
		lost := -uint64(before(other, e)) // all bits set if the sibling's event is earlier
		e.Due ^= (e.Due ^ other.Due) & Time(lost)
		e.order ^= (e.order ^ other.order) & lost
		i /= 2
		t.tree[i] = e
	}
}
