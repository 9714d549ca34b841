package collect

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

// A step is a group of related events that becomes one result.Step.
type step struct {
	first   wire.Event
	last    sim.Time
	fault   sim.Time // time of the latest preceding fault; negative if there was none
	nodes   []slots.Owner
	nodeSet map[slots.Owner]bool // the step's nodes, as a set
	times   int
	merged  int
	slots   []slots.Range // affected slots, for slot events
	keys    int64         // total keys, for keys-moved events
}

// A stepBuilder merges the events in which several nodes report the same thing.
type stepBuilder struct {
	steps  []*step
	open   map[wire.Event]*step // latest step for each stepKey
	fault  sim.Time
	maxGap time.Duration // longest gap between events of one step
}

// Timeline returns a readable timeline in which related events are merged into steps.
// Nodes flag a failed node within half the node timeout of each other, so consecutive
// events of a step may be that far apart, plus one second.
func (r *Run) Timeline() []result.Step {
	f := stepBuilder{open: map[wire.Event]*step{}, fault: -1,
		maxGap: FailureTimeout(r.cl)/2 + time.Second}
	for _, e := range r.cl.Timeline.Events {
		f.add(e)
	}
	f.collapseBursts()
	steps := make([]result.Step, len(f.steps))
	for i, s := range f.steps {
		steps[i] = r.timeline.resultStep(s)
	}
	return steps
}

// maxSimilarSteps is the number of similar steps in quick succession that are still listed
// separately. There can be many more, for example when a host with many nodes fails.
const maxSimilarSteps = 4

// collapseBursts collapses each run of more than maxSimilarSteps closely spaced steps of
// one kind into its first step.
func (f *stepBuilder) collapseBursts() {
	var bursts [wire.NumEventKinds][]*step
	flush := func(kind wire.EventKind) {
		if all := bursts[kind]; len(all) > maxSimilarSteps {
			for _, s := range all[1:] {
				all[0].merge(s)
			}
		}
		bursts[kind] = nil
	}
	for _, s := range f.steps {
		kind := s.first.Kind
		if kind == wire.EventRefused {
			continue // keep these separate, because each is the reply to a different command
		}
		if all := bursts[kind]; len(all) > 0 && s.first.At.Sub(all[len(all)-1].first.At) > f.maxGap {
			flush(kind)
		}
		bursts[kind] = append(bursts[kind], s)
	}
	for kind := range wire.NumEventKinds {
		flush(kind)
	}
	f.steps = slices.DeleteFunc(f.steps, func(s *step) bool { return s.times == 0 })
}

// merge merges other into s.
func (s *step) merge(other *step) {
	s.merged++
	s.times += other.times
	s.last = max(s.last, other.last)
	for _, node := range other.nodes {
		s.addNode(node)
	}
	other.times = 0
}

// addNode adds node to the step, unless it is already included.
func (s *step) addNode(node slots.Owner) {
	if node != slots.None && !s.nodeSet[node] {
		s.nodeSet[node] = true
		s.nodes = append(s.nodes, node)
	}
}

// add appends e to a matching step, or starts a new one.
func (f *stepBuilder) add(e wire.Event) {
	if e.Kind.IsInjected() {
		f.fault = e.At
	}
	key := stepKey(e)
	s := f.open[key]
	switch {
	case s == nil, e.Kind.IsInjected() && e.At != s.last, e.At.Sub(s.last) > f.maxGap,
		toggles(e.Kind) && s.nodeSet[e.Node]: // the node has changed state in between
		s = &step{first: e, fault: f.fault, nodeSet: map[slots.Owner]bool{}}
		f.open[key] = s
		f.steps = append(f.steps, s)
	}
	s.last = e.At
	s.times++
	s.addNode(e.Node)
	switch e.Kind {
	case wire.EventKeysMoved:
		s.keys += e.A
	case wire.EventSlotOwner, wire.EventSlotMigrating, wire.EventSlotImporting, wire.EventSlotStable:
		s.slots = append(s.slots, slots.Range{First: slots.Slot(e.A), Last: slots.Slot(e.B)})
	}
}

// stepKey returns e with only the fields that all events of one step must share.
func stepKey(e wire.Event) wire.Event {
	key := wire.Event{Kind: e.Kind, About: e.About, Reason: e.Reason}
	switch e.Kind {
	case wire.EventFAIL:
		key.A = min(e.A, 1) // distinguish reaching the quorum from receiving a FAIL message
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
		key.A, key.B, key.C = e.A, e.B, e.C // the text names the scenario event
	case wire.EventRefused:
		key.A, key.B = e.A, e.B
	case wire.EventNewEpoch, wire.EventVoteForLeader, wire.EventSwitchPrimary:
		key.A = e.A
	case wire.EventSlotMigrating, wire.EventSlotImporting, wire.EventSlotStable, wire.EventKeysMoved:
		key.Node = e.Node
	}
	return key
}

// toggles reports whether a node can repeat an event of kind k only after the opposite
// event.
func toggles(k wire.EventKind) bool {
	switch k {
	case wire.EventPFAIL, wire.EventPFAILCleared, wire.EventFAIL, wire.EventFAILCleared, wire.EventStateFail,
		wire.EventStateOK, wire.EventBecamePrimary, wire.EventBecameReplica, wire.EventSDown, wire.EventSDownCleared,
		wire.EventODown, wire.EventODownCleared:
		return true
	}
	return false
}

// resultStep converts a completed step to its result form.
func (tl *timeline) resultStep(s *step) result.Step {
	out := result.Step{Seconds: seconds(s.first.At), Until: seconds(s.last), Since: result.Number(math.NaN()),
		Kind:  s.first.Kind.String(),
		Nodes: len(s.nodes), Times: s.times, Omitted: s.merged, Text: tl.text(s.first)}
	if s.fault >= 0 {
		out.Since = result.Number(s.first.At.Sub(s.fault).Seconds())
	}
	if n := len(s.nodes); n == 1 || s.first.Kind.IsInjected() {
		var names []string
		for _, node := range s.nodes {
			names = append(names, NodeName(tl.cl, node))
		}
		if n > maxListedNodes {
			out.AllNodes, names = names, nil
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

// Limits on the slot ranges and node names that one step lists.
const maxListedRanges, maxListedNodes = 3, 3

// formatRanges formats a list of slot ranges, merging adjacent ones and abbreviating long
// lists.
func formatRanges(list []slots.Range) string {
	var words []string
	ranges := slots.Join(list)
	for _, r := range ranges[:min(maxListedRanges, len(ranges))] {
		words = append(words, r.String())
	}
	text := strings.Join(words, ", ")
	if more := len(ranges) - len(words); more > 0 {
		text += fmt.Sprintf(" and %d more ranges", more)
	}
	return text
}

// ownersText describes a step that changes the owner of slots.
func (tl *timeline) ownersText(s *step) string {
	text := formatRanges(s.slots)
	if s.first.About == slots.None {
		return fmt.Sprintf("slots %s have no owner", text)
	}
	return fmt.Sprintf("slots %s belong to %s, configEpoch %d", text, NodeName(tl.cl, s.first.About), s.first.C)
}
