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

	views      []View // CLUSTER NODES reply of each primary
	counts     []int  // number of keys in the current slot on each primary
	numQueried int    // primaries queried so far in this round
	stage      stage
	openSlots  []slots.Slot    // open slots left to close, current one first
	uncovered  []uncoveredSlot // slots with no owner
	current    int             // index of the current slot in Fixer.uncovered
	steps      []repairStep    // remaining steps for the current slot
	mover      Mover
	Fixed      int          // number of slots repaired
	Unfixed    []slots.Slot // open slots that redis-cli cannot repair
}

// An uncoveredSlot is a slot with no owner.
type uncoveredSlot struct {
	slot    slots.Slot
	counts  []int // key count on each primary
	holders int   // number of primaries with keys in the slot
}

type stage uint8

const (
	listingSlots stage = iota // running CLUSTER NODES on every primary
	countingOpen              // counting the keys in an open slot
	closing
	countingUncovered // counting the keys in uncovered slots
	covering
	finished
)

// A repairStep is either a single command or a migration of a slot's keys.
type repairStep struct {
	cmd      AdminCommand
	migrate  bool // migrate keys from cmd.To to cmd.Node
	keysOnly bool // migrate the keys without changing the slot's state
	optional bool // ignore an error reply
}

// NewFixer returns a Fixer for the given reachable primaries. There must be at least one.
func NewFixer(tool Tool, primaries []slots.Owner) *Fixer {
	tool.Replace = true
	return &Fixer{Tool: tool, Primaries: primaries, views: make([]View, len(primaries)),
		counts: make([]int, len(primaries))}
}

// Next stores the next command in cmd. It returns false when the Fixer has finished.
func (f *Fixer) Next(cmd *AdminCommand) bool {
	keys, replyKeys := cmd.Keys[:0], cmd.Reply.Keys[:0]
	switch f.stage {
	case listingSlots:
		*cmd = AdminCommand{Command: wire.ClusterNodes, To: f.Primaries[f.numQueried]}
	case countingOpen, countingUncovered:
		*cmd = AdminCommand{Command: wire.COUNTKEYSINSLOT, To: f.Primaries[f.numQueried], Slot: f.currentSlot()}
	case closing, covering:
		if t := &f.steps[0]; t.migrate {
			return f.mover.Next(cmd)
		} else {
			*cmd = t.cmd
		}
	default:
		return false
	}
	cmd.Keys, cmd.Reply.Keys = keys, replyKeys
	return true
}

// currentSlot returns the slot being counted or repaired.
func (f *Fixer) currentSlot() slots.Slot {
	if f.stage == countingOpen || f.stage == closing {
		return f.openSlots[0]
	}
	return f.uncovered[f.current].slot
}

// HandleReply processes the reply stored in cmd.
func (f *Fixer) HandleReply(cmd *AdminCommand) {
	reply := &cmd.Reply
	switch {
	case reply.Status == wire.ConnectionError:
		f.abort(reply)
		f.stage = finished
	case f.stage == closing || f.stage == covering:
		f.handleStepReply(cmd)
	case f.stage == listingSlots:
		f.views[f.numQueried] = reply.View
		f.nextPrimary()
	default:
		f.counts[f.numQueried] = reply.Count
		f.nextPrimary()
	}
}

// nextPrimary advances to the next primary, or acts on the replies once all primaries have
// answered.
func (f *Fixer) nextPrimary() {
	f.numQueried++
	if f.numQueried < len(f.Primaries) {
		return
	}
	f.numQueried = 0
	switch f.stage {
	case listingSlots:
		f.findBrokenSlots()
		f.nextOpen()
	case countingOpen:
		f.repairOpenSlot()
	case countingUncovered:
		b := &f.uncovered[f.current]
		b.counts = slices.Clone(f.counts)
		for _, n := range b.counts {
			b.holders += min(n, 1)
		}
		f.current++
		if f.current == len(f.uncovered) {
			slices.SortStableFunc(f.uncovered, func(a, b uncoveredSlot) int {
				return cmp.Compare(min(a.holders, 2), min(b.holders, 2))
			})
			f.current, f.stage = 0, covering
			f.cover()
		}
	}
}

// handleStepReply processes a reply for the current repair step.
func (f *Fixer) handleStepReply(cmd *AdminCommand) {
	t := &f.steps[0]
	if t.migrate {
		keys, bytes := f.mover.Keys, f.mover.Bytes
		f.mover.HandleReply(cmd)
		f.Keys += f.mover.Keys - keys
		f.Bytes += f.mover.Bytes - bytes
		if f.mover.Failed {
			f.abort(&f.mover.Failure)
		}
		if !f.mover.Done || f.mover.Failed {
			return
		}
	} else if cmd.Reply.Failed() && !t.optional {
		f.abort(&cmd.Reply)
		return
	}
	f.steps = f.steps[1:]
	f.startStep()
}

// abort records that the current step failed. A failure while closing an open slot skips
// ahead to the uncovered slots; any other failure stops the Fixer.
func (f *Fixer) abort(reply *AdminReply) {
	if !f.Failed {
		f.fail(reply)
		f.At = f.currentMove()
	}
	if f.stage == closing {
		f.startCoverage()
		return
	}
	f.stage = finished
}

// currentMove describes the current step for error reporting. Source and Target are equal
// unless the step migrates keys, and the slot range is empty during the query stages.
func (f *Fixer) currentMove() Move {
	if f.stage != closing && f.stage != covering {
		return Move{slots.Range{First: 1, Last: 0}, f.Primaries[f.numQueried], f.Primaries[f.numQueried]}
	}
	t := &f.steps[0]
	m := slotMove(t.cmd.Slot, t.cmd.To, t.cmd.To)
	if t.migrate {
		m.Target = t.cmd.Node
	}
	return m
}

// findBrokenSlots collects the open and uncovered slots from the primaries' views.
func (f *Fixer) findBrokenSlots() {
	var covered, listed [slots.Count]bool
	for i := range f.views {
		for _, open := range f.views[i].Open {
			if !listed[open.Slot] {
				listed[open.Slot] = true
				f.openSlots = append(f.openSlots, open.Slot)
			}
		}
		for slot := range slots.In(f.views[i].Owned...) {
			covered[slot] = true
		}
	}
	slices.Sort(f.openSlots)
	for slot := range covered {
		if !covered[slot] {
			f.uncovered = append(f.uncovered, uncoveredSlot{slot: slots.Slot(slot)})
		}
	}
}

// nextOpen advances to the next open slot, or to the uncovered slots if none remain.
func (f *Fixer) nextOpen() {
	f.stage = countingOpen
	if len(f.openSlots) == 0 {
		f.startCoverage()
	}
}

// startCoverage starts counting the keys in uncovered slots, or finishes if there are none.
func (f *Fixer) startCoverage() {
	f.steps = nil
	f.stage = countingUncovered
	if len(f.uncovered) == 0 {
		f.stage = finished
	}
}

// startStep starts the next repair step, or finishes the slot if no steps remain.
func (f *Fixer) startStep() {
	if len(f.steps) == 0 {
		f.finishSlot()
		return
	}
	t := &f.steps[0]
	if !t.migrate {
		return
	}
	f.mover.Tool = f.Tool
	if t.keysOnly {
		f.mover.StartKeysOnly(t.cmd.Slot, t.cmd.To, t.cmd.Node)
		return
	}
	f.mover.Start(t.cmd.Slot, t.cmd.To, t.cmd.Node, f.others(t.cmd.To, t.cmd.Node))
}

// markCovered records that closing an open slot gives it an owner. That is not always so: redis-cli takes the only
// primary with keys for the owner even if it is just importing the slot, and assigns the slot in the coverage step.
func (f *Fixer) markCovered(slot slots.Slot) {
	f.uncovered = slices.DeleteFunc(f.uncovered, func(b uncoveredSlot) bool { return b.slot == slot })
}

// finishSlot counts the current slot as repaired, unless it still needs an owner, and advances to the next one.
func (f *Fixer) finishSlot() {
	if f.stage == closing {
		slot := f.openSlots[0]
		f.openSlots = f.openSlots[1:]
		if !slices.ContainsFunc(f.uncovered, func(b uncoveredSlot) bool { return b.slot == slot }) {
			f.Fixed++
		}
		f.nextOpen()
		return
	}
	f.Fixed++
	f.current++
	if f.current == len(f.uncovered) {
		f.stage = finished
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
		_, out := f.views[i].openPeer(slot, false)
		_, in := f.views[i].openPeer(slot, true)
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
func (f *Fixer) repairOpenSlot() {
	slot := f.openSlots[0]
	f.steps, f.stage = f.steps[:0], closing
	if f.planClose(slot, f.claimsOf(slot)) {
		f.startStep()
		return
	}
	f.Unfixed = append(f.Unfixed, slot)
	f.startCoverage()
}

// primaryWithMostKeys returns the index of the primary with the most keys in the current
// slot, or -1 if the slot is empty everywhere.
func (f *Fixer) primaryWithMostKeys() int {
	best := -1
	for i, n := range f.counts {
		if n > 0 && (best < 0 || n > f.counts[best]) {
			best = i
		}
	}
	return best
}

// addStep queues a command. The primary that receives it and the node that it names are
// indexes into f.Primaries; node is -1 if the command names none.
func (f *Fixer) addStep(
	command wire.Command, primary int, slot slots.Slot, action wire.SlotAction, node int,
) *repairStep {
	t := repairStep{
		cmd: AdminCommand{Command: command, To: f.Primaries[primary], Slot: slot, Action: action, Node: slots.None},
	}
	if node >= 0 {
		t.cmd.Node = f.Primaries[node]
	}
	f.steps = append(f.steps, t)
	return &f.steps[len(f.steps)-1]
}

// addMove queues a migration of slot. If cold is set, only its keys move.
func (f *Fixer) addMove(slot slots.Slot, from, to int, cold bool) {
	t := f.addStep(wire.MIGRATE, from, slot, 0, to)
	t.migrate, t.keysOnly = true, cold
}

// setOwner queues the commands that assign a slot with no sole owner to f.Primaries[owner]
// (clusterManagerSetSlotOwner). BUMPEPOCH makes the claim win over older ones.
func (f *Fixer) setOwner(slot slots.Slot, owner int) {
	f.addStep(wire.SETSLOT, owner, slot, wire.Stable, -1)
	f.addStep(wire.DELSLOTS, owner, slot, 0, -1).optional = true
	f.addStep(wire.ADDSLOTS, owner, slot, 0, -1)
	f.addStep(wire.BUMPEPOCH, owner, slot, 0, -1)
}

// planClose queues the steps that close an open slot. It returns false if redis-cli cannot
// repair the slot.
func (f *Fixer) planClose(slot slots.Slot, s slotClaims) bool {
	drop := func(ranges []int, i int) []int { return slices.DeleteFunc(ranges, func(x int) bool { return x == i }) }
	if s.owner < 0 {
		s.owner = f.primaryWithMostKeys()
		if s.owner < 0 {
			return false
		}
		f.setOwner(slot, s.owner)
		f.markCovered(slot)
		s.migrating, s.importing = drop(s.migrating, s.owner), drop(s.importing, s.owner)
	}
	if len(s.owners) > 1 {
		for _, i := range s.owners {
			if i != s.owner {
				f.addStep(wire.DELSLOTS, i, slot, 0, -1).optional = true
				f.addStep(wire.SETSLOT, i, slot, wire.AssignToNode, s.owner)
				f.addStep(wire.SETSLOT, i, slot, wire.Importing, s.owner)
				s.importing, s.migrating = append(drop(s.importing, i), i), drop(s.migrating, i)
			}
		}
	}
	switch {
	case len(s.migrating) == 1 && len(s.importing) == 1:
		f.addMove(slot, s.migrating[0], s.importing[0], false)
		f.markCovered(slot)
	case len(s.migrating) == 0 && len(s.importing) > 0:
		f.returnKeysToOwner(slot, s)
	case len(s.migrating) == 1 && len(s.importing) > 1:
		return f.resolveImporters(slot, s)
	case len(s.importing) == 0 && len(s.migrating) == 1 &&
		(s.owner == s.migrating[0] || f.counts[s.migrating[0]] == 0):
		f.addStep(wire.SETSLOT, s.migrating[0], slot, wire.Stable, -1)
	default:
		return false
	}
	return true
}

// returnKeysToOwner handles a slot that is importing on some primaries but migrating on
// none. It moves their keys to the owner.
func (f *Fixer) returnKeysToOwner(slot slots.Slot, s slotClaims) {
	for _, i := range s.importing {
		if i != s.owner {
			f.addMove(slot, i, s.owner, true)
			f.addStep(wire.SETSLOT, i, slot, wire.Stable, -1)
		}
	}
	for i := range f.Primaries {
		if i != s.owner {
			f.addStep(wire.SETSLOT, i, slot, wire.AssignToNode, s.owner).optional = true
		}
	}
}

// resolveImporters handles a slot that is migrating on one primary and importing on
// several. It completes the move if the source's target is among the importers, and closes
// the slot everywhere else. It returns false if any importer has keys.
func (f *Fixer) resolveImporters(slot slots.Slot, s slotClaims) bool {
	source, target := s.migrating[0], -1
	peer, _ := f.views[source].openPeer(slot, false)
	for _, i := range s.importing {
		if f.counts[i] > 0 {
			return false
		}
		if f.Primaries[i] == peer {
			target = i
		}
	}
	if target >= 0 {
		f.addMove(slot, source, target, false)
		f.markCovered(slot)
	} else {
		f.addStep(wire.SETSLOT, source, slot, wire.Stable, -1)
	}
	for _, i := range s.importing {
		if i != target {
			f.addStep(wire.SETSLOT, i, slot, wire.Stable, -1)
		}
	}
	return true
}

// cover assigns the current uncovered slot to the primary with the most keys in it, and
// moves the other primaries' keys there. Empty slots are assigned round-robin by slot
// number, whereas redis-cli picks a random primary.
func (f *Fixer) cover() {
	slot := f.uncovered[f.current].slot
	copy(f.counts, f.uncovered[f.current].counts)
	to := f.primaryWithMostKeys()
	if to < 0 {
		to = int(slot) % len(f.Primaries)
	}
	f.steps = f.steps[:0]
	f.setOwner(slot, to)
	for i, n := range f.counts {
		if i != to && n > 0 {
			f.addStep(wire.SETSLOT, i, slot, wire.AssignToNode, to)
			f.addStep(wire.SETSLOT, i, slot, wire.Importing, to)
			f.addMove(slot, i, to, true)
			f.addStep(wire.SETSLOT, i, slot, wire.Stable, -1)
		}
	}
	f.startStep()
}
