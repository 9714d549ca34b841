package measurement

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A step is a result.Step that may still grow.
type step struct {
	first wire.Event
	last  sim.Time
	fault sim.Time // the latest one before it; negative if there was none
	nodes []slots.Owner
	there map[slots.Owner]bool // the same; looked up, never walked
	times int
	alike int
	owned []slots.Range // of slot-owner, and of slots that are opened or closed
	keys  int64         // of keys-moved
}

// A folder combines timeline events that several nodes report of the same thing.
type folder struct {
	steps []*step
	open  map[wire.Event]*step // by what the events of a step have in common; looked up, never walked
	fault sim.Time
	soon  time.Duration // within which the next node follows
}

// Timeline returns the timeline in steps. Nodes flag a failed node within half the node timeout of each other, so
// events of one step may be as far apart.
func (r *Run) Timeline() []result.Step {
	f := folder{open: map[wire.Event]*step{}, fault: -1,
		soon: failureTimeout(r.cl)/2 + time.Second}
	for _, e := range r.cl.Timeline.Events {
		f.add(e)
	}
	f.crowd()
	told := make([]result.Step, len(f.steps))
	for i, s := range f.steps {
		told[i] = r.timeline.resultStep(s)
	}
	return told
}

// few limits the steps of one kind at the same time, as when a machine with many nodes fails.
const few = 4

// crowd keeps the first step of each crowd: more than a few steps of one kind, each soon after the one before.
func (f *folder) crowd() {
	var crowds [wire.EventKinds][]*step
	disperse := func(kind wire.EventKind) {
		if all := crowds[kind]; len(all) > few {
			for _, s := range all[1:] {
				all[0].join(s)
			}
		}
		crowds[kind] = nil
	}
	for _, s := range f.steps {
		kind := s.first.Kind
		if kind == wire.EventRefused {
			continue // each is the answer to another order
		}
		if all := crowds[kind]; len(all) > 0 && s.first.At.Sub(all[len(all)-1].first.At) > f.soon {
			disperse(kind)
		}
		crowds[kind] = append(crowds[kind], s)
	}
	for kind := range wire.EventKinds {
		disperse(kind)
	}
	f.steps = slices.DeleteFunc(f.steps, func(s *step) bool { return s.times == 0 })
}

// join adds another step to this one.
func (s *step) join(other *step) {
	s.alike++
	s.times += other.times
	s.last = max(s.last, other.last)
	for _, node := range other.nodes {
		s.at(node)
	}
	other.times = 0
}

// at adds a node.
func (s *step) at(node slots.Owner) {
	if node != slots.None && !s.there[node] {
		s.there[node] = true
		s.nodes = append(s.nodes, node)
	}
}

// add adds an event to an open step, or begins a step.
func (f *folder) add(e wire.Event) {
	if isFault(e.Kind) {
		f.fault = e.At
	}
	key := commonOf(e)
	s := f.open[key]
	switch {
	case s == nil, isFault(e.Kind) && e.At != s.last, e.At.Sub(s.last) > f.soon,
		toggles(e.Kind) && s.there[e.Node]: // it has gone the other way meanwhile
		s = &step{first: e, fault: f.fault, there: map[slots.Owner]bool{}}
		f.open[key] = s
		f.steps = append(f.steps, s)
	}
	s.last = e.At
	s.times++
	s.at(e.Node)
	switch e.Kind {
	case wire.EventKeysMoved:
		s.keys += e.A
	case wire.EventSlotOwner, wire.EventSlotMigrating, wire.EventSlotImporting, wire.EventSlotStable:
		s.owned = append(s.owned, slots.Range{First: slots.Slot(e.A), Last: slots.Slot(e.B)})
	}
}

// commonOf returns the fields that the events of one step have in common.
func commonOf(e wire.Event) wire.Event {
	key := wire.Event{Kind: e.Kind, About: e.About, Reason: e.Reason}
	switch e.Kind {
	case wire.EventFAIL:
		key.A = min(e.A, 1) // whether it was decided or told
	case wire.EventSlotOwner:
		key.A = e.C
	case wire.EventVoteGranted, wire.EventVoteRefused, wire.EventPartition, wire.EventHeal, wire.EventLinkChange,
		wire.EventBlock, wire.EventFork, wire.EventRestart:
		key.A = e.A
		if e.Kind == wire.EventBlock {
			key.B = e.B
		}
	case wire.EventElectionScheduled, wire.EventElectionDelayed, wire.EventElectionStarted, wire.EventElectionExpired,
		wire.EventElectionWon, wire.EventBecamePrimary, wire.EventFullResync, wire.EventPartialResync,
		wire.EventAtomicStarted, wire.EventAtomicSnapshot, wire.EventAtomicStreaming, wire.EventAtomicPaused,
		wire.EventAtomicDone, wire.EventAtomicFailed,
		wire.EventSynced, wire.EventEpochCollision, wire.EventWriteLost, wire.EventKeysDropped:
		key.Node, key.A = e.Node, e.A
	case wire.EventMigrationStarted, wire.EventMigrationDone, wire.EventMigrationFailed:
		key.A, key.B, key.C = e.A, e.B, e.C // the text names the scenario's event
	case wire.EventRefused:
		key.A, key.B = e.A, e.B
	case wire.EventNewEpoch, wire.EventVoteForLeader, wire.EventSwitchPrimary:
		key.A = e.A
	case wire.EventSlotMigrating, wire.EventSlotImporting, wire.EventSlotStable, wire.EventKeysMoved:
		key.Node = e.Node
	}
	return key
}

// isFault reports whether an event is done to the cluster.
func isFault(k wire.EventKind) bool { return k <= wire.EventFork }

// toggles reports whether the opposite event must come before a node repeats this one.
func toggles(k wire.EventKind) bool {
	switch k {
	case wire.EventPFAIL, wire.EventPFAILCleared, wire.EventFAIL, wire.EventFAILCleared, wire.EventStateFail,
		wire.EventStateOK, wire.EventBecamePrimary, wire.EventBecameReplica, wire.EventSDown, wire.EventSUp,
		wire.EventODown, wire.EventOUp:
		return true
	}
	return false
}

// resultStep returns a finished step as a result has it.
func (tl *timeline) resultStep(s *step) result.Step {
	out := result.Step{Seconds: seconds(s.first.At), Until: seconds(s.last), Since: result.Number(math.NaN()),
		Kind:  s.first.Kind.String(),
		Nodes: len(s.nodes), Times: s.times, Alike: s.alike, Text: tl.text(s.first)}
	if s.fault >= 0 {
		out.Since = result.Number(s.first.At.Sub(s.fault).Seconds())
	}
	if n := len(s.nodes); n == 1 || isFault(s.first.Kind) && n <= namesMost {
		var names []string
		for _, node := range s.nodes {
			names = append(names, nodeName(tl.cl, node))
		}
		out.Node = strings.Join(names, ", ")
	}
	switch s.first.Kind {
	case wire.EventSlotOwner:
		out.Text = tl.ownersText(s)
	case wire.EventSlotMigrating, wire.EventSlotImporting, wire.EventSlotStable, wire.EventKeysMoved:
		out.Text, out.Times = tl.slotsText(s), 1
	}
	return out
}

// rangesMost limits the slot ranges that a step names, and namesMost the nodes.
const rangesMost, namesMost = 3, 3

// rangesOf formats slots as ranges.
func rangesOf(list []slots.Range) string {
	var words []string
	ranges := slots.Join(list)
	for _, r := range ranges[:min(rangesMost, len(ranges))] {
		words = append(words, r.String())
	}
	text := strings.Join(words, ", ")
	if more := len(ranges) - len(words); more > 0 {
		text += fmt.Sprintf(" and %d more ranges", more)
	}
	return text
}

// ownersText names the owner of slots.
func (tl *timeline) ownersText(s *step) string {
	text := rangesOf(s.owned)
	if s.first.About == slots.None {
		return fmt.Sprintf("slots %s have no owner", text)
	}
	return fmt.Sprintf("slots %s belong to %s, configEpoch %d", text, nodeName(tl.cl, s.first.About), s.first.C)
}
