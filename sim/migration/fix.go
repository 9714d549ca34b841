package migration

import (
	"cmp"
	"slices"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Fixer models redis-cli --cluster fix (clusterManagerFixOpenSlot,
// clusterManagerFixSlotsCoverage). It closes slots that a migration left open and assigns
// owners to uncovered slots.
//
// It first asks every primary for its owned and open slots. For each open slot in turn, it
// counts the keys on every primary and chooses a repair. If a slot cannot be closed, it
// skips the remaining open slots. It then counts the keys in the uncovered slots and
// assigns those slots in three groups: empty slots, slots with keys on one primary, and
// slots with keys on several. It stops at the first failed assignment, so a full repair may
// take more than one run.
//
// If a key exists on both nodes of a move, the Fixer always overwrites the target's copy.
// The real redis-cli compares the two values and, unless --cluster-replace is set, gives up
// if they differ.
type Fixer struct {
	Result
	Tool      Tool
	Primaries []slots.Owner // reachable primaries

	views     []View // CLUSTER NODES reply of each primary
	counts    []int  // keys in the current slot on each primary
	asked     int    // primaries queried so far in this round
	stage     stage
	open      []slots.Slot // open slots left to close, current one first
	uncovered []uncovered  // slots with no owner
	place     int          // index of the current slot in uncovered
	todo      []repairStep // remaining steps for the current slot
	mover     Mover
	Fixed     int          // number of slots repaired
	Unfixed   []slots.Slot // open slots that redis-cli cannot repair
}

// An uncoveredSlot is a slot with no owner.
type uncovered struct {
	slot    slots.Slot
	counts  []int // key count on each primary
	holders int   // number of primaries with keys in the slot
}

type stage uint8

const (
	viewing  stage = iota // running CLUSTER NODES on every primary
	counting              // counting the keys in an open slot
	closing
	surveying // counting the keys in uncovered slots
	covering
	fixed
)

// A repairStep is either a single command or a migration of a slot's keys.
type repairStep struct {
	order    Order
	moves    bool // migrate keys from cmd.To to cmd.Node
	cold     bool // migrate the keys without changing the slot's state
	optional bool // ignore an error reply
}

// NewFixer returns a Fixer for the given reachable primaries. There must be at least one.
func NewFixer(tool Tool, primaries []slots.Owner) *Fixer {
	tool.Replace = true
	return &Fixer{Tool: tool, Primaries: primaries, views: make([]View, len(primaries)),
		counts: make([]int, len(primaries))}
}

// Next stores the next command in o. It returns false when the Fixer has finished.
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

// currentSlot returns the slot being counted or repaired.
func (f *Fixer) present() slots.Slot {
	if f.stage == counting || f.stage == closing {
		return f.open[0]
	}
	return f.uncovered[f.place].slot
}

// Take processes the reply stored in o.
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

// nextPrimary advances to the next primary, or acts on the replies once all primaries have
// answered.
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

// handleStepReply processes a reply for the current repair step.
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

// abort records that the current step failed. A failure while closing an open slot skips
// ahead to the uncovered slots; any other failure stops the Fixer.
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

// currentMove describes the current step for error reporting. Source and Target are equal
// unless the step migrates keys, and the slot range is empty during the query stages.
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

// findBrokenSlots collects the open and uncovered slots from the primaries' views.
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

// nextOpen advances to the next open slot, or to the uncovered slots if none remain.
func (f *Fixer) nextOpen() {
	if f.stage = counting; len(f.open) == 0 {
		f.survey()
	}
}

// startCoverage starts counting the keys in uncovered slots, or finishes if there are none.
func (f *Fixer) survey() {
	f.todo = nil
	if f.stage = surveying; len(f.uncovered) == 0 {
		f.stage = fixed
	}
}

// startStep starts the next repair step, or finishes the slot if no steps remain.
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

// finishSlot counts the current slot as repaired and advances to the next one.
func (f *Fixer) done() {
	f.Fixed++
	if f.stage == closing {
		slot := f.open[0]
		f.open = f.open[1:]
		f.uncovered = slices.DeleteFunc(f.uncovered,
			func(b uncovered) bool { return b.slot == slot }) // closing the slot gave it an owner
		f.nextOpen()
		return
	}
	if f.place++; f.place == len(f.uncovered) {
		f.stage = fixed
		return
	}
	f.cover()
}

// others returns all primaries except a and b.
func (f *Fixer) others(a, b slots.Owner) []slots.Owner {
	return slices.DeleteFunc(slices.Clone(f.Primaries), func(n slots.Owner) bool { return n == a || n == b })
}

// slotClaims summarizes the state of one slot across the primaries. Nodes are indexes into
// Fixer.Primaries.
type slotClaims struct {
	owners, migrating, importing []int
	owner                        int // the sole owner, or -1 if there are none or several
}

// claimsOf collects the state of slot on every primary (clusterManagerFixOpenSlot). A
// primary that holds keys in the slot counts as an owner, and also as importing unless it
// is the sole owner or is migrating the slot.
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

// repairOpenSlot plans and starts the repair of the current open slot.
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

// primaryWithMostKeys returns the index of the primary with the most keys in the current
// slot, or -1 if the slot is empty everywhere.
func (f *Fixer) most() int {
	best := -1
	for i, n := range f.counts {
		if n > 0 && (best < 0 || n > f.counts[best]) {
			best = i
		}
	}
	return best
}

// addStep queues a command for the primary at index to. The node argument is the index of
// the node that the command names, or -1 for none.
func (f *Fixer) do(command wire.Command, to int, slot slots.Slot, action wire.SlotAction, node int) *repairStep {
	t := repairStep{order: Order{Command: command, To: f.Primaries[to], Slot: slot, Action: action, Node: slots.None}}
	if node >= 0 {
		t.order.Node = f.Primaries[node]
	}
	f.todo = append(f.todo, t)
	return &f.todo[len(f.todo)-1]
}

// addMove queues a migration of slot. If cold is set, only its keys move.
func (f *Fixer) move(slot slots.Slot, from, to int, cold bool) {
	t := f.do(wire.MIGRATE, from, slot, 0, to)
	t.moves, t.cold = true, cold
}

// setOwner queues the commands that assign a slot with no sole owner to the primary at
// index to (clusterManagerSetSlotOwner). BUMPEPOCH makes the claim win over older ones.
func (f *Fixer) give(slot slots.Slot, to int) {
	f.do(wire.SETSLOT, to, slot, wire.Stable, -1)
	f.do(wire.DELSLOTS, to, slot, 0, -1).optional = true
	f.do(wire.ADDSLOTS, to, slot, 0, -1)
	f.do(wire.BUMPEPOCH, to, slot, 0, -1)
}

// planClose queues the steps that close an open slot. It returns false if redis-cli cannot
// repair the slot.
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

// returnKeysToOwner handles a slot that is importing on some primaries but migrating on
// none. It moves their keys to the owner.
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

// resolveImporters handles a slot that is migrating on one primary and importing on
// several. It completes the move if the source's target is among the importers, and closes
// the slot everywhere else. It returns false if any importer has keys.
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

// cover assigns the current uncovered slot to the primary with the most keys in it, and
// moves the other primaries' keys there. Empty slots are assigned round-robin by slot
// number, whereas redis-cli picks a random primary.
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
