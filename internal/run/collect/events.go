package collect

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/operator"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Sentinel values for an event that never occurred, and for a window that is relative
// to such an event.
var never, unknownWindow = math.Inf(1), math.Inf(-1)

// eventTime returns the time of the named scenario event, or of the first timeline event
// of that kind.
func (tl *timeline) eventTime(name string) (sim.Time, bool) {
	for i := range tl.cl.Config.Events {
		if tl.cl.Config.Events[i].Name == name {
			at := tl.cl.Timeline.StartTimes[i]
			return at, at != sim.Never
		}
	}
	if kind, ok := wire.ParseEventKind(name); ok {
		if e, ok := tl.cl.Timeline.First(kind, 0); ok {
			return e.At, true
		}
	}
	return 0, false
}

// referenceTime returns the time of the named event, or of the earliest scenario event if
// name is empty.
func (tl *timeline) referenceTime(name string) (sim.Time, bool) {
	if name != "" {
		return tl.eventTime(name)
	}
	first := sim.Never
	for _, at := range tl.cl.Timeline.StartTimes {
		first = min(first, at)
	}
	return first, first != sim.Never
}

// microsBetween returns the time between from and at in microseconds, or never if the event did
// not happen.
func microsBetween(from, at sim.Time, happened bool) float64 {
	if !happened {
		return never
	}
	return micros(at.Sub(from))
}

// eventStats summarizes the timeline events that a query selects.
type eventStats struct {
	count       int
	first, last sim.Time      // sim.Never if there are no events
	maxGap      time.Duration // longest interval between consecutive events on one node; negative if none has two
}

func (q *query) eventStats() eventStats {
	all := eventStats{first: sim.Never, last: sim.Never, maxGap: -1}
	before := map[slots.Owner]sim.Time{}
	q.eachEvent(func(e wire.Event) {
		all.count++
		all.first, all.last = min(all.first, e.At), e.At
		if at, known := before[e.Node]; known {
			all.maxGap = max(all.maxGap, e.At.Sub(at))
		}
		before[e.Node] = e.At
	})
	return all
}

// countEvents returns a function that counts timeline events of clusterKind, or of sentinelKind
// if the servers are not in cluster mode.
func countEvents(clusterKind, sentinelKind wire.EventKind) func(*query) float64 {
	return func(q *query) float64 {
		kind := clusterKind
		if IsSlotless(q.cl) {
			kind = sentinelKind
		}
		q.Selector = map[string]string{"kind": kind.String(), "reason": q.Selector["reason"]}
		return float64(q.eventStats().count)
	}
}

// timeSinceEvent returns the microseconds from the selected event until at. The default is the
// earliest scenario event.
func (q *query) timeSinceEvent(at sim.Time) float64 {
	from, ok := q.timeline.referenceTime(q.Selector["event"])
	return microsBetween(from, at, ok && at != sim.Never)
}

// eachEvent calls f for each timeline event that q selects.
func (q *query) eachEvent(f func(wire.Event)) {
	from, to := sim.Time(0), sim.Never
	if event := q.Selector["event"]; event != "" {
		at, ok := q.timeline.referenceTime(event)
		if !ok {
			return
		}
		from = at
	}
	if q.HasWindow() {
		from, to = max(from, q.from), q.to
	}
	kind, anyKind := wire.ParseEventKind(q.Selector["kind"])
	matches := q.timeline.nodeFilter(q.Selector["node"])
	reason := q.Selector["reason"]
	for _, e := range q.cl.Timeline.Events {
		if e.At < from || e.At >= to || anyKind && e.Kind != kind || !matches(e.Node) ||
			reason != "" && e.Reason.String() != reason {
			continue
		}
		f(e)
	}
}

// nodeFilter returns a predicate for the node selector name, which is empty, a node name,
// metric.AllPrimaries or metric.AllReplicas.
func (tl *timeline) nodeFilter(name string) func(slots.Owner) bool {
	primaries, original := slots.Owner(tl.cl.Shape.Primaries), slots.Owner(tl.cl.Shape.InitialNodes())
	switch name {
	case "":
		return func(slots.Owner) bool { return true }
	case metric.AllPrimaries:
		return func(node slots.Owner) bool { return node < primaries }
	case metric.AllReplicas:
		return func(node slots.Owner) bool { return node >= primaries && node < original }
	}
	one, known := nodeByName(tl.cl, name)
	return func(node slots.Owner) bool { return known && int(node) == one }
}

// busUtilization returns the fraction of time that each node spent on the cluster bus. It
// is capped at 1, since the last packets can run past the end of the run.
func (q *query) busUtilization() []float64 {
	return q.nodes.each(func(i int) float64 {
		return min(1, q.nodes.usage(i).Work(serverstats.ClusterBus).Seconds()/MeasuredSeconds(q.cl))
	})
}

// whySkipped explains why scenario event i did not occur. It returns "" if the event was disabled or depends on
// another skipped event.
func (tl *timeline) whySkipped(i int) string {
	w := &tl.cl.Config.Events[i].When
	_, isTimelineKind := wire.ParseEventKind(w.After)
	isScenarioEvent := slices.ContainsFunc(tl.cl.Config.Events, func(e fault.Event) bool { return e.Name == w.After })
	_, mayHaveOccurred := tl.eventTime(w.AfterEvent)
	switch {
	case tl.cl.Faults.DueTimes[i] != sim.Never:
		return "it was scheduled after the end of the run"
	case w.Alert != nil:
		return "its condition was never met"
	case isTimelineKind && !isScenarioEvent && (w.AfterEvent == "" || mayHaveOccurred):
		return fmt.Sprintf("it was waiting for %q, which never occurred", w.After)
	}
	return ""
}

// migrationOf returns the migration that the named scenario event has started, or nil.
func (tl *timeline) migrationOf(event string) *operator.Migration {
	for _, g := range tl.cl.Operator.Migrations() {
		if g.Event == event {
			return g
		}
	}
	return nil
}

// activePeriod returns the time in which the named scenario event acts. For a migration, that excludes the wait
// for new nodes to join. The period ends at [sim.Never] if the event does not. ok is false if it has not begun.
func (tl *timeline) activePeriod(name string) (from, to sim.Time, ok bool) {
	if g := tl.migrationOf(name); g != nil {
		return g.Started, g.Ended, true
	}
	at, started := tl.eventTime(name)
	if lasts := eventDuration(&tl.cl.Config, name); lasts > 0 {
		return at, at.Add(lasts), started
	}
	return at, sim.Never, started
}

// windowBounds returns the start and end of w in this run. ok is false if w refers to an
// event that did not occur.
func (tl *timeline) windowBounds(w result.Window) (from, to sim.Time, ok bool) {
	if w.ToEnd {
		from, to, ok = tl.activePeriod(w.ToEvent)
	} else {
		from, to, ok = resolveWindow(w, tl.eventTime)
	}
	return max(0, from), min(to, tl.cl.Span.To), ok
}

// marks returns the times of the scenario's events and of the first election win.
func (tl *timeline) marks() []result.Mark {
	var marks []result.Mark
	for i, at := range tl.cl.Timeline.StartTimes {
		if at != sim.Never && !tl.cl.Config.Events[i].IsRepeat {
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
