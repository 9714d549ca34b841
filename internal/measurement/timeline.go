package measurement

import (
	"slices"
	"strings"
	"time"

	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/sim/wire"
)

// numbersOf returns the numbers of an event.
func numbersOf(e wire.Event) []result.Count {
	names := strings.Fields(kinds[e.Kind].numbers)
	if len(names) == 0 {
		return nil
	}
	if e.Kind == wire.EventVoteRefused && e.Reason != wire.StaleSlots {
		names = names[:1] // the others were not looked at
	}
	numbers := make([]result.Count, 0, len(names))
	for i, name := range names {
		if name != "_" {
			numbers = append(numbers, result.Count{Name: name, Value: [...]int64{e.A, e.B, e.C}[i]})
		}
	}
	return numbers
}

// Lines returns the timeline of the run.
func (r *Run) Lines() []result.Line {
	lines := make([]result.Line, 0, len(r.cl.Timeline.Events))
	for _, e := range r.cl.Timeline.Events {
		l := result.Line{Seed: r.cl.Seed, Strategy: r.strategy, Micros: int64(e.At / 1000), Kind: e.Kind.String(),
			Node: nodeName(r.cl, e.Node), About: nodeName(r.cl, e.About), Event: r.timeline.scenarioEvent(e), Reason: e.Reason.String(),
			Numbers: numbersOf(e)}
		switch {
		case e.Kind == wire.EventRefused:
			l.Reason = refusalOf(e, l.About)
		case e.Kind == wire.EventBlock && e.B != wire.BlockedByScenario:
			l.Reason = blockedBy(r.cl, e.B, wire.Key(e.C))
		}
		lines = append(lines, l)
	}
	return lines
}

// scenarioEvent returns the event of the scenario that caused a partition, a blocked thread or a migration.
func (tl *timeline) scenarioEvent(e wire.Event) string {
	switch e.Kind {
	case wire.EventPartition, wire.EventHeal, wire.EventLinkChange:
		return tl.cl.Config.Events[e.A].Name
	case wire.EventBlock, wire.EventFork:
		if e.B != 0 {
			return "" // commands did it
		}
		for i, nodes := range tl.cl.Timeline.Targets {
			event := &tl.cl.Config.Events[i]
			if tl.cl.Timeline.Began[i] == e.At && event.Length == time.Duration(e.A) &&
				slices.Contains(nodes, int(e.Node)) {
				return event.Name
			}
		}
	case wire.EventMigrationStarted:
		return tl.cl.Config.Events[e.B].Name
	case wire.EventMigrationDone, wire.EventMigrationFailed:
		return tl.cl.Config.Events[e.C].Name
	}
	return ""
}

// A timeline answers questions about a run's events: when they happened, which
// failover they belong to, and how to describe them.
type timeline struct {
	cl *cluster.Cluster
}

// failureTimeout returns the silence after which a node counts as down (cluster-node-timeout, or down-after-
// milliseconds).
func failureTimeout(cl *cluster.Cluster) time.Duration {
	if len(cl.Sentinels) > 0 {
		return cl.Config.Sentinel.DownAfter
	}
	return cl.Config.Control.NodeTimeout
}
