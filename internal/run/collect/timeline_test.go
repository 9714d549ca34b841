package collect

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/metric"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/deployment"
	"hotslot/sim/fault"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// runWithEvents returns a run of three primaries with one replica each, and the given timeline.
func runWithEvents(events ...wire.Event) *Run {
	m := &Run{cl: &cluster.Cluster{Checker: &checker.Checker{System: new(deployment.System)}}}
	m.cl.Client = new(client.Client)
	m.cl.Config.Control.NodeTimeout = 2 * time.Second
	m.cl.Shape = client.Topology{Primaries: 3, Replicas: 1}
	m.cl.Config.Events = []fault.Event{{Name: "kill-a"}, {Name: "late"}}
	m.cl.Timeline = checker.Timeline{Events: events, StartTimes: []sim.Time{at(5), sim.Never}}
	m.cl.Span.To = at(100)
	m.clients, m.timeline = newClientStats(m.cl, nil, nil), &timeline{m.cl}
	return m
}

func at(seconds float64) sim.Time { return sim.Time(seconds * 1e9) }

// newEvent returns an event. numbers holds its arguments A, B and C.
func newEvent(seconds float64, kind wire.EventKind, node, about slots.Owner, numbers ...int64) wire.Event {
	e := wire.Event{At: at(seconds), Kind: kind, Node: node, About: about}
	for i, n := range numbers {
		*[]*int64{&e.A, &e.B, &e.C}[i] = n
	}
	return e
}

const none = slots.None

// failoverEvents returns the timeline of a failover after primary 0 is killed.
func failoverEvents() []wire.Event {
	return []wire.Event{
		newEvent(5, wire.EventKill, 0, none),
		newEvent(7.1, wire.EventPFAIL, 1, 0), newEvent(7.2, wire.EventPFAIL, 4, 0), newEvent(7.4, wire.EventPFAIL, 2,
			0),
		newEvent(7.5, wire.EventFAIL, 2, 0, 2), newEvent(7.501, wire.EventFAIL, 1, 0),
		newEvent(7.501, wire.EventStateFail, 1, none), newEvent(7.502, wire.EventStateFail, 3, none),
		newEvent(7.6, wire.EventElectionScheduled, 3, 0, 612, 0, 7308), newEvent(8.3, wire.EventElectionStarted, 3, 0,
			4),
		newEvent(8.301, wire.EventVoteGranted, 1, 3, 4), newEvent(8.301, wire.EventVoteGranted, 2, 3, 4),
		newEvent(8.302, wire.EventElectionWon, 3, 0, 4), newEvent(8.302, wire.EventBecamePrimary, 3, 0, 4),
		newEvent(8.302, wire.EventSlotOwner, 3, 3, 0, 99, 4), newEvent(8.302, wire.EventSlotOwner, 3, 3, 100, 5460, 4),
		newEvent(8.302, wire.EventStateOK, 3, none),
		newEvent(8.303, wire.EventSlotOwner, 1, 3, 0, 5460, 4), newEvent(8.303, wire.EventSlotOwner, 2, 3, 0, 5460, 4),
		newEvent(8.304, wire.EventSlotOwner, 4, 3, 0, 5460, 4), newEvent(8.305, wire.EventSlotOwner, 5, 3, 0, 5460, 4),
		newEvent(8.305, wire.EventStateOK, 1, none),
	}
}

func TestTimelineMergesRelatedEvents(t *testing.T) {
	events := append(failoverEvents(),
		newEvent(9, wire.EventPFAIL, 1, 2), newEvent(9.1, wire.EventPFAILCleared, 1, 2),
		newEvent(9.2, wire.EventPFAIL, 1, 2), newEvent(9.3, wire.EventPFAIL, 4, 2),
		newEvent(10, wire.EventSlotOwner, 1, none, 7, 7), newEvent(10, wire.EventSlotOwner, 1, none, 9, 10),
		newEvent(10, wire.EventSlotOwner, 1, none, 12, 13), newEvent(10, wire.EventSlotOwner, 1, none, 20, 20),
		newEvent(10, wire.EventSlotOwner, 1, none, 30, 30),
		newEvent(20, wire.EventKill, 1, none), newEvent(20, wire.EventKill, 4, none),
		newEvent(21, wire.EventKill, 2, none))
	var got []string
	for _, s := range runWithEvents(events...).Timeline() {
		got = append(got, fmt.Sprintf("%.3f-%.3f %+.3f %d %d %s|%s", s.Seconds, s.Until, s.Since, s.Nodes, s.Times,
			s.Node, s.Text))
	}
	want := []string{
		"5.000-5.000 +0.000 1 1 primary 0|is killed",
		"7.100-7.400 +2.100 3 3 |*** NODE primary 0 possibly failing",
		"7.500-7.500 +2.500 1 1 primary 2|Marking node primary 0 as failing (quorum reached).",
		"7.501-7.501 +2.501 1 1 primary 1|FAIL message received about primary 0",
		"7.501-7.502 +2.501 2 2 |Cluster state changed: fail",
		"7.600-7.600 +2.600 1 1 replica 0.0|Start of election delayed for 612 milliseconds (rank #0, offset 7308).",
		"8.300-8.300 +3.300 1 1 replica 0.0|Starting a failover election for epoch 4.",
		"8.301-8.301 +3.301 2 2 |Failover auth granted to replica 0.0 for epoch 4",
		"8.302-8.302 +3.302 1 1 replica 0.0|Failover election won: I'm the new master.",
		"8.302-8.302 +3.302 1 1 replica 0.0|configEpoch set to 4; serves the slots of primary 0",
		"8.302-8.305 +3.302 5 6 |slots 0-5460 belong to replica 0.0, configEpoch 4",
		"8.302-8.305 +3.302 2 2 |Cluster state changed: ok",
		"9.000-9.000 +4.000 1 1 primary 1|*** NODE primary 2 possibly failing",
		"9.100-9.100 +4.100 1 1 primary 1|primary 2 is reachable again",
		"9.200-9.300 +4.200 2 2 |*** NODE primary 2 possibly failing",
		"10.000-10.000 +5.000 1 5 primary 1|slots 7, 9-10, 12-13 and 2 more ranges have no owner",
		"20.000-20.000 +0.000 2 2 primary 1, replica 1.0|is killed",
		"21.000-21.000 +0.000 1 1 primary 2|is killed",
	}
	for i := range max(len(got), len(want)) {
		g, w := "", ""
		if i < len(got) {
			g = got[i]
		}
		if i < len(want) {
			w = want[i]
		}
		if g != w {
			t.Errorf("step %d:\ngot  %s\nwant %s", i, g, w)
		}
	}
}

// Many similar events in quick succession collapse into one step. A few events, or widely
// spaced ones, stay separate.
func TestTimelineCollapsesBursts(t *testing.T) {
	var events []wire.Event
	for i := range maxSimilarSteps {
		events = append(events, newEvent(float64(i), wire.EventPFAIL, 1, slots.Owner(i+2)))
	}
	if got := runWithEvents(events...).Timeline(); len(got) != maxSimilarSteps {
		t.Errorf("got %d steps, want %d", len(got), maxSimilarSteps)
	}
	events = append(events, newEvent(3, wire.EventPFAIL, 2, 1), newEvent(30, wire.EventPFAIL, 2, 3))
	got := runWithEvents(events...).Timeline()
	if len(got) != 2 || got[0].Omitted != maxSimilarSteps || got[0].Nodes != 2 || got[0].Times != maxSimilarSteps+1 ||
		got[0].Until != 3 {
		t.Errorf("got %+v, want one collapsed step and one separate step", got)
	}
}

// Migrations started by different scenario events are separate steps.
func TestTimelineSeparatesMigrations(t *testing.T) {
	got := runWithEvents(
		newEvent(1, wire.EventMigrationStarted, none, none, 1, 0),
		newEvent(1.1, wire.EventMigrationDone, none, none, 1, 5, 0),
		newEvent(2, wire.EventMigrationStarted, none, none, 1, 1),
		newEvent(2.1, wire.EventMigrationDone, none, none, 1, 5, 1),
	).Timeline()
	if len(got) != 4 || !strings.HasPrefix(got[2].Text, "late ") || !strings.HasPrefix(got[3].Text, "late ") {
		t.Errorf("got %+v, want four steps, the last two for the second event", got)
	}
}

// Every event kind has its own, well-formed text.
func TestEventTextsAreDistinct(t *testing.T) {
	seen := map[string]wire.EventKind{}
	for kind := range wire.NumEventKinds {
		m := runWithEvents()
		text := m.timeline.text(newEvent(1, kind, 1, 3, 1, 1, 1))
		if other, ok := seen[text]; ok || text == "" || strings.Contains(text, "%!") {
			t.Errorf("%v has text %q, which is malformed or also used by %v", kind, text, other)
		}
		seen[text] = kind
	}
	m := runWithEvents()
	for reason := wire.NotVoting; reason <= wire.StaleSlots; reason++ {
		e := newEvent(1, wire.EventVoteRefused, 1, 3, 7)
		e.Reason = reason
		if text := m.timeline.text(e); !strings.HasPrefix(text, "Failover auth denied to replica 0.0: ") ||
			len(text) < 40 {
			t.Errorf("vote denied for %v has text %q, want a denial with a reason", reason, text)
		}
	}
}

func TestEventTextSpecialCases(t *testing.T) {
	m := runWithEvents()
	for _, tt := range []struct {
		event wire.Event
		want  string
	}{
		{wire.Event{Kind: wire.EventRestart, B: 1}, "is started for the first time"},
		{wire.Event{Kind: wire.EventRestart}, "is restarted without its data"},
		{wire.Event{Kind: wire.EventMigrationDone}, "finished: nothing to do"},
	} {
		if got := m.timeline.text(tt.event); !strings.HasSuffix(got, tt.want) {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}

// Failover times are measured from the selected event or, by default, from the fault.
func TestFailoverTimes(t *testing.T) {
	m := runWithEvents(failoverEvents()...)
	for name, want := range map[metric.ID]float64{
		metric.FailoverPFail: 2.1, metric.FailoverQuorum: 2.4, metric.FailoverFail: 2.5,
		metric.FailoverScheduled: 2.6, metric.FailoverElection: 3.3, metric.FailoverPromoted: 3.302,
		metric.FailoverConverged: 3.305, metric.FailoverRecovered: 3.305,
	} {
		for _, selector := range []map[string]string{nil, {"event": "kill-a"}} {
			got := m.Value(result.Quantity{Metric: name, Selector: selector})
			if math.Abs(got-want*1e6) > 0.5 {
				t.Errorf("%s%v = %v µs, want %v s", name, selector, got, want)
			}
		}
		got := m.Value(result.Quantity{Metric: name, Selector: map[string]string{"event": "late"}})
		if got != never {
			t.Errorf("%s for a skipped event = %v, want never", name, got)
		}
	}
}

// Unrelated faults and cleared suspicions do not affect the failover times.
func TestFailoverTimesIgnoreUnrelatedEvents(t *testing.T) {
	for name, before := range map[string][]wire.Event{
		"slow command on another node": {newEvent(1, wire.EventBlock, 2, none)},
		"slow command after the kill":  {newEvent(6, wire.EventBlock, 2, none)},
		"earlier pause of the same node": {newEvent(1, wire.EventPause, 0, none), newEvent(3.1, wire.EventPFAIL, 1, 0),
			newEvent(3.2, wire.EventResume, 0, none), newEvent(3.3, wire.EventPFAILCleared, 1, 0)},
		"earlier replica failure": {newEvent(1, wire.EventKill, 4, none), newEvent(3.1, wire.EventPFAIL, 1, 4),
			newEvent(3.2, wire.EventFAIL, 1, 4)},
		"client partition": {newEvent(6, wire.EventPartition, none, none)},
		"unrelated PFAIL":  {newEvent(6, wire.EventPFAIL, 0, 1)},
	} {
		events := append(before, failoverEvents()...)
		slices.SortStableFunc(events, func(a, b wire.Event) int { return int(a.At - b.At) })
		m := runWithEvents(events...)
		m.cl.Timeline.StartTimes = []sim.Time{at(1), at(5)}
		for id, want := range map[metric.ID]float64{
			metric.FailoverPFail:     2.1,
			metric.FailoverQuorum:    2.4,
			metric.FailoverFail:      2.5,
			metric.FailoverElection:  3.3,
			metric.FailoverPromoted:  3.302,
			metric.FailoverRecovered: 3.305,
		} {
			if got := m.Value(result.Quantity{Metric: id}); math.Abs(got-want*1e6) > 0.5 {
				t.Errorf("%s: %s = %v µs, want %v s", name, id, got, want)
			}
		}
	}
}

// Without a fault on the failed node, times are measured from the last preceding scenario
// event, or else from the start of the run.
func TestFailoverTimesWithoutFault(t *testing.T) {
	m := runWithEvents(failoverEvents()[1:]...)
	for scripted, want := range map[sim.Time]float64{at(4): 3.1, at(8): 7.1, sim.Never: 7.1} {
		m.cl.Timeline.StartTimes = []sim.Time{scripted}
		if got := m.Value(result.Quantity{Metric: metric.FailoverPFail}); math.Abs(got-want*1e6) > 0.5 {
			t.Errorf("scenario event at %v: PFAIL after %v µs, want %v s", scripted, got, want)
		}
	}
}

// The cluster has not converged while a running node is unaware of the new owner. Dead
// nodes do not count.
func TestConvergenceWaitsForRunningNodes(t *testing.T) {
	uninformed := slices.DeleteFunc(failoverEvents(), func(e wire.Event) bool {
		return e.Kind == wire.EventSlotOwner && e.Node == 5
	})
	owner := func(events []wire.Event) float64 {
		got := runWithEvents(events...).Value(result.Quantity{Metric: metric.FailoverConverged})
		return got / 1e6
	}
	if got := owner(uninformed); !math.IsInf(got, 1) {
		t.Errorf("with an uninformed replica: converged after %v s, want never", got)
	}
	if got := owner(append(uninformed, newEvent(9, wire.EventKill, 5, none))); got != 4 {
		t.Errorf("replica dies after 4 s: converged after %v s, want 4", got)
	}
	dead := slices.Insert(slices.Clone(uninformed), 1, newEvent(6, wire.EventHostCrash, 5, none))
	if got := owner(dead); math.Abs(got-3.304) > 1e-9 {
		t.Errorf("replica already down: converged after %v s, want 3.304", got)
	}
	back := slices.Insert(slices.Clone(dead), 2, newEvent(6.5, wire.EventRestart, 5, none))
	if got := owner(back); !math.IsInf(got, 1) {
		t.Errorf("replica restarted before the election: converged after %v s, want never", got)
	}
}

func TestTimelineMetrics(t *testing.T) {
	m := runWithEvents(failoverEvents()...)
	kind := func(k string) map[string]string { return map[string]string{"kind": k} }
	sec := func(s float64) time.Duration { return time.Duration(s * 1e9) }
	around := func(event string, from, to float64) result.Window {
		return result.Window{From: sec(from), To: sec(to), FromEvent: event, ToEvent: event}
	}
	for _, test := range []struct {
		of   result.Quantity
		want float64
	}{
		{result.Quantity{Metric: metric.TimelineCount}, 22},
		{result.Quantity{Metric: metric.TimelineCount, Selector: kind("pfail")}, 3},
		{
			result.Quantity{
				Metric:   metric.TimelineCount,
				Selector: map[string]string{"kind": "pfail", "node": "primary 2"},
			},
			1,
		},
		{
			result.Quantity{
				Metric:   metric.TimelineCount,
				Selector: map[string]string{"kind": "pfail", "node": "replica 2.0"},
			},
			0,
		},
		{result.Quantity{Metric: metric.TimelineCount, Selector: kind("pfail"), Window: around("", 7.15, 7.3)}, 1},
		{result.Quantity{Metric: metric.TimelineCount, Selector: kind("pfail"), Window: around("kill-a", 0, 2.15)}, 1},
		{result.Quantity{Metric: metric.TimelineCount, Window: around("kill-a", -5, 0)}, 0},
		{
			result.Quantity{
				Metric: metric.TimelineCount,
				Window: result.Window{FromEvent: "kill-a", ToEvent: "election-won"},
			},
			12,
		},
		{
			result.Quantity{Metric: metric.TimelineCount, Selector: kind("pfail"), Window: around("late", 0, 1)},
			unknownWindow,
		},
		{result.Quantity{Metric: metric.TimelineFirst, Selector: kind("vote-granted")}, 3.301e6},
		{result.Quantity{Metric: metric.TimelineLast, Selector: kind("state-ok")}, 3.305e6},
		{result.Quantity{Metric: metric.TimelineFirst, Selector: kind("epoch-collision")}, never},
		{result.Quantity{Metric: metric.TimelineGapMax, Selector: kind("slot-owner")}, 0}, // two at the same time
		{result.Quantity{Metric: metric.TimelineGapMax, Selector: kind("election-won")}, never},
		{result.Quantity{Metric: metric.Elections}, 1}, {result.Quantity{Metric: metric.ElectionsWon}, 1},
		{result.Quantity{Metric: metric.Promotions}, 1},
		{result.Quantity{Metric: metric.VotesDenied}, 0},
	} {
		if got := m.Value(test.of); got != test.want && math.Abs(got-test.want) > 0.5 {
			t.Errorf("%s = %v, want %v", test.of, got, test.want)
		}
	}
}
