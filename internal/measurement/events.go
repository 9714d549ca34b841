package measurement

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// The values of what never happened, and of a window around it.
var never, unknowable = math.Inf(1), math.Inf(-1)

// eventTime returns when an event of the scenario happened, or the first timeline event of a kind.
func (tl *timeline) eventTime(name string) (sim.Time, bool) {
	for i := range tl.cl.Config.Events {
		if tl.cl.Config.Events[i].Name == name {
			at := tl.cl.Timeline.Began[i]
			return at, at != sim.Never
		}
	}
	if kind, is := wire.ParseEventKind(name); is {
		if e, ok := tl.cl.Timeline.First(kind, 0); ok {
			return e.At, true
		}
	}
	return 0, false
}

// referenceTime returns when an event happened; without a name, the first one of the scenario.
func (tl *timeline) referenceTime(name string) (sim.Time, bool) {
	if name != "" {
		return tl.eventTime(name)
	}
	first := sim.Never
	for _, at := range tl.cl.Timeline.Began {
		first = min(first, at)
	}
	return first, first != sim.Never
}

// since returns the time between two instants in microseconds, or never.
func since(from, at sim.Time, happened bool) float64 {
	if !happened {
		return never
	}
	return micros(at.Sub(from))
}

// Lines sum up the timeline events that a quantity selects.
type lines struct {
	count       int
	first, last sim.Time      // sim.Never without one
	gap         time.Duration // the longest between two at one node
}

func (q *query) lines() lines {
	all := lines{first: sim.Never, last: sim.Never}
	before := map[slots.Owner]sim.Time{}
	q.eachLine(func(e wire.Event) {
		all.count++
		all.first, all.last = min(all.first, e.At), e.At
		if at, known := before[e.Node]; known {
			all.gap = max(all.gap, e.At.Sub(at))
		}
		before[e.Node] = e.At
	})
	return all
}

// count returns the computation that counts the timeline events of a kind. Sentinels have kinds of their own.
func count(ofNodes, ofSentinels wire.EventKind) func(*query) float64 {
	return func(q *query) float64 {
		kind := ofNodes
		if isSlotless(q.cl) {
			kind = ofSentinels
		}
		q.Selector = map[string]string{"kind": kind.String(), "reason": q.Selector["reason"]}
		return float64(q.lines().count)
	}
}

// after returns the time from the selected event, or the first of the scenario, until an instant.
func (q *query) after(at sim.Time) float64 {
	from, ok := q.timeline.referenceTime(q.Selector["event"])
	return since(from, at, ok && at != sim.Never)
}

// eachLine calls f with each timeline event that a quantity selects.
func (q *query) eachLine(f func(wire.Event)) {
	from, to := sim.Time(0), sim.Never
	if event := q.Selector["event"]; event != "" {
		at, ok := q.timeline.referenceTime(event)
		if !ok {
			return
		}
		from = at
	}
	if q.Window != (Window{}) {
		from, to = max(from, q.from), q.to
	}
	kind, anyKind := wire.ParseEventKind(q.Selector["kind"])
	among := q.timeline.nodeFilter(q.Selector["node"])
	reason := q.Selector["reason"]
	for _, e := range q.cl.Timeline.Events {
		if e.At < from || e.At >= to || anyKind && e.Kind != kind || !among(e.Node) ||
			reason != "" && e.Reason.String() != reason {
			continue
		}
		f(e)
	}
}

// nodeFilter returns whether a node is selected: by name, or as one of the original primaries or replicas.
func (tl *timeline) nodeFilter(name string) func(slots.Owner) bool {
	primaries, original := slots.Owner(tl.cl.Shape.Primaries), slots.Owner(tl.cl.Shape.Original())
	switch name {
	case "":
		return func(slots.Owner) bool { return true }
	case AllPrimaries:
		return func(node slots.Owner) bool { return node < primaries }
	case AllReplicas:
		return func(node slots.Owner) bool { return node >= primaries && node < original }
	}
	one, known := nodeByName(tl.cl, name)
	return func(node slots.Owner) bool { return known && int(node) == one }
}

// longestOutage returns the longest outage of any slot.
func (tl *timeline) longestOutage() float64 {
	longest := 0.0
	for _, s := range tl.cl.Outage.Each {
		longest = max(longest, since(s.From, s.To, s.To != sim.Never))
	}
	return longest
}

// onBus returns for which part of the time each node was busy with the cluster bus. What the last packets take beyond
// the end does not count.
func (q *query) onBus() []float64 {
	return q.nodes.each(func(i int) float64 { return min(1, q.nodes.usage(i).Bus.Work.Seconds()/measuredSeconds(q.cl)) })
}

// whySkipped returns why an event did not happen; "" if it was not meant to.
func (tl *timeline) whySkipped(w *fault.When) string {
	const late = "it was due when the run was over"
	happened := func(name string) (is, did bool) {
		i := slices.IndexFunc(tl.cl.Config.Events, func(e fault.Event) bool { return e.Name == name })
		return i >= 0, i >= 0 && tl.cl.Timeline.Began[i] != sim.Never
	}
	switch {
	case w.Rule != nil && w.At == 0:
		return "its rule never held"
	case w.Rule != nil:
		return "its rule never held, or too late for its delay"
	case w.At == sim.Never:
		return ""
	case w.After == "":
		return late
	}
	if is, did := happened(w.After); did {
		return late
	} else if is {
		return ""
	}
	from := sim.Time(0)
	if w.AfterEvent != "" {
		if _, did := happened(w.AfterEvent); !did {
			return ""
		}
		from, _ = tl.eventTime(w.AfterEvent)
	}
	kind, _ := wire.ParseEventKind(w.After)
	if _, did := tl.cl.Timeline.First(kind, from); did {
		return late
	}
	return fmt.Sprintf("it waited for %q, which never came", w.After)
}

// servingTime returns when a promoted replica reports cluster_state:ok, and so serves its slots.
func (tl *timeline) servingTime(i int, promoted wire.Event) sim.Time {
	up := true
	for _, e := range tl.cl.Timeline.Events[:i] {
		if e.Node == promoted.Node && (e.Kind == wire.EventStateFail || e.Kind == wire.EventStateOK) {
			up = e.Kind == wire.EventStateOK
		}
	}
	if up {
		return promoted.At
	}
	for _, e := range tl.cl.Timeline.Events[i:] {
		if e.Node == promoted.Node && e.Kind == wire.EventStateOK {
			return e.At
		}
	}
	return promoted.At
}

// eventEnd returns when an event of the scenario, or the migration that it began, was over.
func (tl *timeline) eventEnd(name string) (sim.Time, bool) {
	for _, g := range tl.cl.Operator.Migrations() {
		if g.Event == name {
			return g.Ended, g.Ended != sim.Never
		}
	}
	at, began := tl.eventTime(name)
	lasts := lasting(&tl.cl.Config, name)
	return at.Add(lasts), began && lasts > 0
}

// windowBounds returns the beginning and end of a window in this run. It is false if its event has not happened.
func (tl *timeline) windowBounds(w Window) (from, to sim.Time, ok bool) {
	from, to, ok = edges(w, tl.eventTime)
	if w.ToEnd {
		at, over := tl.eventEnd(w.ToEvent)
		if to = tl.cl.Span.To; over {
			to = at
		}
	}
	return max(0, from), min(to, tl.cl.Span.To), ok
}

// marks returns when the events of the scenario happened, and when the first election was won.
func (tl *timeline) marks() []result.Mark {
	var marks []result.Mark
	for i, at := range tl.cl.Timeline.Began {
		if at != sim.Never && !tl.cl.Config.Events[i].Again {
			marks = append(marks, result.Mark{Name: tl.cl.Config.Events[i].Name, Seconds: seconds(at)})
		}
	}
	for _, kind := range []wire.EventKind{wire.EventElectionWon, wire.EventElectedLeader} {
		if e, ok := tl.cl.Timeline.First(kind, 0); ok {
			marks = append(marks, result.Mark{Name: e.Kind.String(), Seconds: seconds(e.At)})
		}
	}
	slices.SortStableFunc(marks, func(a, b result.Mark) int { return cmp.Compare(a.Seconds, b.Seconds) })
	return marks
}
