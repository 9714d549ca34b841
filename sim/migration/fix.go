package migration

import (
	"cmp"
	"slices"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Fixer closes slots that a migration has left open, and gives an owner to slots without one: redis-cli --cluster fix
// (clusterManagerFixOpenSlot, clusterManagerFixSlotsCoverage). It asks all primaries what they own and what is open,
// then takes one open slot after another, asks each how many keys of it there are, and decides by what they say. At the
// first that it cannot close it leaves the others as they are. Then it counts the keys of all slots without an owner,
// and gives those away that have none, those that one primary has keys of, and the others, in that order; here it ends
// with the first that fails. What is left may take another run.
//
// Of a key that is in two places the copy of the node that keeps the slot counts only if the tool does not replace
// keys; redis-cli compares the two, and gives up if they differ, unless it is told to replace.
type Fixer struct {
	Result
	Tool      Tool
	Primaries []slots.Owner // that can be reached

	views     []View // by primary
	counts    []int  // by primary: keys of the slot
	asked     int    // primaries that have been asked
	stage     stage
	open      []slots.Slot // that are to be closed, the present one first
	uncovered []uncovered  // slots without an owner
	place     int          // in uncovered: the one that is counted, or given away
	todo      []repairStep // for the present slot
	mover     Mover
	Fixed     int          // slots
	Unfixed   []slots.Slot // open ones that redis-cli does not know how to close
}

// An uncovered is a slot without an owner.
type uncovered struct {
	slot    slots.Slot
	counts  []int // by primary: keys of it
	holders int   // primaries that have any
}

type stage uint8

const (
	viewing  stage = iota // what do they own?
	counting              // how many keys of an open slot do they have?
	closing
	surveying // how many keys of slots without an owner?
	covering
	fixed
)

// A repairStep is a command, or keys that are to be moved.
type repairStep struct {
	order    Order
	moves    bool // from order.To to order.Node
	cold     bool
	optional bool // it does not matter whether it is refused
}

// NewFixer returns a Fixer of a cluster. Primaries are those that can be reached, at least one.
func NewFixer(tool Tool, primaries []slots.Owner) *Fixer {
	tool.Replace = true
	return &Fixer{Tool: tool, Primaries: primaries, views: make([]View, len(primaries)),
		counts: make([]int, len(primaries))}
}

// Next writes the next command on an Order. It returns false when there is none any more.
func (f *Fixer) Next(o *Order) bool {
	keys, answer := o.Keys[:0], o.Answer.Keys[:0]
	switch f.stage {
	case viewing:
		*o = Order{Command: wire.ClusterNodes, To: f.Primaries[f.asked]}
	case counting, surveying:
		*o = Order{Command: wire.COUNTKEYSINSLOT, To: f.Primaries[f.asked], Slot: f.present()}
	case closing, covering:
		if t := &f.todo[0]; t.moves {
			return f.mover.Next(o)
		} else {
			*o = t.order
		}
	default:
		return false
	}
	o.Keys, o.Answer.Keys = keys, answer
	return true
}

// present returns the slot that is being counted or fixed.
func (f *Fixer) present() slots.Slot {
	if f.stage == counting || f.stage == closing {
		return f.open[0]
	}
	return f.uncovered[f.place].slot
}

// Take takes the answer to the command.
func (f *Fixer) Take(o *Order) {
	a := &o.Answer
	switch {
	case a.Verdict == wire.Connection:
		f.giveUp(a)
		f.stage = fixed
	case f.stage == closing || f.stage == covering:
		f.took(o)
	case f.stage == viewing:
		f.views[f.asked] = a.View
		f.nextPrimary()
	default:
		f.counts[f.asked] = a.Count
		f.nextPrimary()
	}
}

// nextPrimary turns to the next primary or, when all have answered, to the next stage.
func (f *Fixer) nextPrimary() {
	if f.asked++; f.asked < len(f.Primaries) {
		return
	}
	f.asked = 0
	switch f.stage {
	case viewing:
		f.list()
		f.nextOpen()
	case counting:
		f.decide()
	case surveying:
		b := &f.uncovered[f.place]
		b.counts = slices.Clone(f.counts)
		for _, n := range b.counts {
			b.holders += min(n, 1)
		}
		if f.place++; f.place == len(f.uncovered) {
			slices.SortStableFunc(f.uncovered, func(a, b uncovered) int {
				return cmp.Compare(min(a.holders, 2), min(b.holders, 2))
			})
			f.place, f.stage = 0, covering
			f.cover()
		}
	}
}

// took takes the answer to what was to be done for a slot.
func (f *Fixer) took(o *Order) {
	t := &f.todo[0]
	if t.moves {
		keys, bytes := f.mover.Keys, f.mover.Bytes
		f.mover.Take(o)
		f.Keys += f.mover.Keys - keys
		f.Bytes += f.mover.Bytes - bytes
		if f.mover.Failed {
			f.giveUp(&f.mover.Failure)
		}
		if !f.mover.Over || f.mover.Failed {
			return
		}
	} else if o.Answer.Failed() && !t.optional {
		f.giveUp(&o.Answer)
		return
	}
	f.todo = f.todo[1:]
	f.begin()
}

// giveUp takes note that a slot cannot be fixed. The other open slots are left as they are,
// or all others that have no owner.
func (f *Fixer) giveUp(a *Answer) {
	if !f.Failed {
		f.fail(a)
		f.At = f.doing()
	}
	if f.stage == closing {
		f.survey()
		return
	}
	f.stage = fixed
}

// doing returns what is being done: from a node to itself if no keys are to be moved, and without a slot if it is about
// none.
func (f *Fixer) doing() Move {
	if f.stage != closing && f.stage != covering {
		return Move{slots.Range{First: 1, Last: 0}, f.Primaries[f.asked], f.Primaries[f.asked]}
	}
	t := &f.todo[0]
	m := moveOf(t.order.Slot, t.order.To, t.order.To)
	if t.moves {
		m.Target = t.order.Node
	}
	return m
}

// list finds the open slots, and those without an owner.
func (f *Fixer) list() {
	var covered, listed [slots.Count]bool
	for i := range f.views {
		for _, o := range f.views[i].Open {
			if !listed[o.Slot] {
				listed[o.Slot] = true
				f.open = append(f.open, o.Slot)
			}
		}
		for slot := range slots.In(f.views[i].Owned...) {
			covered[slot] = true
		}
	}
	slices.Sort(f.open)
	for slot := range covered {
		if !covered[slot] {
			f.uncovered = append(f.uncovered, uncovered{slot: slots.Slot(slot)})
		}
	}
}

// nextOpen goes on to the next open slot, or to those without an owner.
func (f *Fixer) nextOpen() {
	if f.stage = counting; len(f.open) == 0 {
		f.survey()
	}
}

// survey goes on to count the keys of slots without an owner.
func (f *Fixer) survey() {
	f.todo = nil
	if f.stage = surveying; len(f.uncovered) == 0 {
		f.stage = fixed
	}
}

// begin begins the next step for the slot.
func (f *Fixer) begin() {
	if len(f.todo) == 0 {
		f.done()
		return
	}
	t := &f.todo[0]
	if !t.moves {
		return
	}
	f.mover.Tool = f.Tool
	if t.cold {
		f.mover.Drain(t.order.Slot, t.order.To, t.order.Node)
		return
	}
	f.mover.Start(t.order.Slot, t.order.To, t.order.Node, f.others(t.order.To, t.order.Node))
}

// done goes on when a slot has been fixed.
func (f *Fixer) done() {
	f.Fixed++
	if f.stage == closing {
		slot := f.open[0]
		f.open = f.open[1:]
		f.uncovered = slices.DeleteFunc(f.uncovered,
			func(b uncovered) bool { return b.slot == slot }) // it has an owner now
		f.nextOpen()
		return
	}
	if f.place++; f.place == len(f.uncovered) {
		f.stage = fixed
		return
	}
	f.cover()
}

// others returns the primaries but two.
func (f *Fixer) others(a, b slots.Owner) []slots.Owner {
	return slices.DeleteFunc(slices.Clone(f.Primaries), func(n slots.Owner) bool { return n == a || n == b })
}

// A slotClaims is what primaries say of a slot, by their places among the primaries.
type slotClaims struct {
	owners, migrating, importing []int
	owner                        int // the only one; -1 if there is none
}

// claimsOf collects what primaries say of a slot (clusterManagerFixOpenSlot). A primary that has keys of it without
// owning it is suspected of importing it.
func (f *Fixer) claimsOf(slot slots.Slot) slotClaims {
	s := slotClaims{owner: -1}
	for i := range f.views {
		if f.views[i].owns(slot) || f.counts[i] > 0 {
			s.owners = append(s.owners, i)
		}
	}
	if len(s.owners) == 1 {
		s.owner = s.owners[0]
	}
	for i := range f.views {
		_, out := f.views[i].open(slot, false)
		_, in := f.views[i].open(slot, true)
		switch {
		case out:
			s.migrating = append(s.migrating, i)
		case in, i != s.owner && f.counts[i] > 0:
			s.importing = append(s.importing, i)
		}
	}
	return s
}

// decide plans what is to be done for an open slot.
func (f *Fixer) decide() {
	slot := f.open[0]
	f.todo, f.stage = f.todo[:0], closing
	if f.close(slot, f.claimsOf(slot)) {
		f.begin()
		return
	}
	f.Unfixed = append(f.Unfixed, slot)
	f.survey()
}

// most returns the primary with most keys of the slot; -1 if none has any.
func (f *Fixer) most() int {
	best := -1
	for i, n := range f.counts {
		if n > 0 && (best < 0 || n > f.counts[best]) {
			best = i
		}
	}
	return best
}

// do adds a command for a slot to what is to be done.
func (f *Fixer) do(command wire.Command, to int, slot slots.Slot, action wire.SlotAction, node int) *repairStep {
	t := repairStep{order: Order{Command: command, To: f.Primaries[to], Slot: slot, Action: action, Node: slots.None}}
	if node >= 0 {
		t.order.Node = f.Primaries[node]
	}
	f.todo = append(f.todo, t)
	return &f.todo[len(f.todo)-1]
}

// move adds a move of a slot, or of its keys alone.
func (f *Fixer) move(slot slots.Slot, from, to int, cold bool) {
	t := f.do(wire.MIGRATE, from, slot, 0, to)
	t.moves, t.cold = true, cold
}

// give makes a primary the owner of a slot that has none, or several
// (clusterManagerSetSlotOwner, and BUMPEPOCH so that it spreads).
func (f *Fixer) give(slot slots.Slot, to int) {
	f.do(wire.SETSLOT, to, slot, wire.Stable, -1)
	f.do(wire.DELSLOTS, to, slot, 0, -1).optional = true
	f.do(wire.ADDSLOTS, to, slot, 0, -1)
	f.do(wire.BUMPEPOCH, to, slot, 0, -1)
}

// close plans how an open slot is closed; false if redis-cli cannot.
func (f *Fixer) close(slot slots.Slot, s slotClaims) bool {
	drop := func(list []int, i int) []int { return slices.DeleteFunc(list, func(x int) bool { return x == i }) }
	if s.owner < 0 {
		if s.owner = f.most(); s.owner < 0 {
			return false
		}
		f.give(slot, s.owner)
		s.migrating, s.importing = drop(s.migrating, s.owner), drop(s.importing, s.owner)
	}
	if len(s.owners) > 1 {
		for _, i := range s.owners {
			if i != s.owner {
				f.do(wire.DELSLOTS, i, slot, 0, -1).optional = true
				f.do(wire.SETSLOT, i, slot, wire.ToNode, s.owner)
				f.do(wire.SETSLOT, i, slot, wire.Importing, s.owner)
				s.importing, s.migrating = append(drop(s.importing, i), i), drop(s.migrating, i)
			}
		}
	}
	switch {
	case len(s.migrating) == 1 && len(s.importing) == 1:
		f.move(slot, s.migrating[0], s.importing[0], false)
	case len(s.migrating) == 0 && len(s.importing) > 0:
		f.gather(slot, s)
	case len(s.migrating) == 1 && len(s.importing) > 1:
		return f.choose(slot, s)
	case len(s.importing) == 0 && len(s.migrating) == 1 &&
		(s.owner == s.migrating[0] || f.counts[s.migrating[0]] == 0):
		f.do(wire.SETSLOT, s.migrating[0], slot, wire.Stable, -1)
	default:
		return false
	}
	return true
}

// gather moves the keys of primaries that import a slot to its owner, because no primary sends it any more.
func (f *Fixer) gather(slot slots.Slot, s slotClaims) {
	for _, i := range s.importing {
		if i != s.owner {
			f.move(slot, i, s.owner, true)
			f.do(wire.SETSLOT, i, slot, wire.Stable, -1)
		}
	}
	for i := range f.Primaries {
		if i != s.owner {
			f.do(wire.SETSLOT, i, slot, wire.ToNode, s.owner).optional = true
		}
	}
}

// choose moves a slot that several import to the one that it migrates to, if none of the others has keys.
func (f *Fixer) choose(slot slots.Slot, s slotClaims) bool {
	source, target := s.migrating[0], -1
	wanted, _ := f.views[source].open(slot, false)
	for _, i := range s.importing {
		if f.counts[i] > 0 {
			return false
		}
		if f.Primaries[i] == wanted {
			target = i
		}
	}
	if target >= 0 {
		f.move(slot, source, target, false)
	} else {
		f.do(wire.SETSLOT, source, slot, wire.Stable, -1)
	}
	for _, i := range s.importing {
		if i != target {
			f.do(wire.SETSLOT, i, slot, wire.Stable, -1)
		}
	}
	return true
}

// cover plans which primary gets a slot without an owner: that with most of its keys, else the
// primaries in turn, where redis-cli draws one. What keys the others have move there.
func (f *Fixer) cover() {
	slot := f.uncovered[f.place].slot
	copy(f.counts, f.uncovered[f.place].counts)
	to := f.most()
	if to < 0 {
		to = int(slot) % len(f.Primaries)
	}
	f.todo = f.todo[:0]
	f.give(slot, to)
	for i, n := range f.counts {
		if i != to && n > 0 {
			f.do(wire.SETSLOT, i, slot, wire.ToNode, to)
			f.do(wire.SETSLOT, i, slot, wire.Importing, to)
			f.move(slot, i, to, true)
			f.do(wire.SETSLOT, i, slot, wire.Stable, -1)
		}
	}
	f.begin()
}
