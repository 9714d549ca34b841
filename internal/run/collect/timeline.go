package collect

import (
	"slices"
	"strings"
	"time"

	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/sim/wire"
)

// eventArguments returns the named numeric arguments of e.
func eventArguments(e wire.Event) []result.EventValue {
	names := strings.Fields(e.Kind.Format().Arguments)
	if len(names) == 0 {
		return nil
	}
	if e.Kind == wire.EventVoteRefused && e.Reason != wire.StaleSlots {
		names = names[:1] // the other arguments apply only to this reason
	}
	numbers := make([]result.EventValue, 0, len(names))
	for i, name := range names {
		if name != "_" {
			numbers = append(numbers, result.EventValue{Name: name, Value: [...]int64{e.A, e.B, e.C}[i]})
		}
	}
	return numbers
}

// Lines returns every timeline event in structured form.
func (r *Run) Lines() []result.RunEvent {
	lines := make([]result.RunEvent, 0, len(r.cl.Timeline.Events))
	for _, e := range r.cl.Timeline.Events {
		usage := result.RunEvent{
			Seed:     r.cl.Seed,
			Strategy: r.strategy,
			Micros:   int64(e.At / 1000),
			Kind:     e.Kind.String(),
			Node:     NodeName(r.cl, e.Node),
			Peer:     NodeName(r.cl, e.About),
			Event:    r.timeline.scenarioEvent(e),
			Reason:   e.Reason.String(),
			Numbers:  eventArguments(e),
		}
		switch {
		case e.Kind == wire.EventRefused:
			usage.Reason = refusalText(e, usage.Peer)
		case e.Kind == wire.EventBlock && e.B != wire.BlockedByScenario:
			usage.Reason = BlockedBy(r.cl, e.B, wire.Key(e.C))
		}
		lines = append(lines, usage)
	}
	return lines
}

// scenarioEvent returns the name of the scenario event that caused e, if e is a network
// fault, a blocked thread, a flush or a migration. Otherwise it returns "".
func (tl *timeline) scenarioEvent(e wire.Event) string {
	switch e.Kind {
	case wire.EventPartition, wire.EventHeal, wire.EventLinkChange:
		return tl.cl.Config.Events[e.A].Name
	case wire.EventBlock, wire.EventFork:
		if e.B != 0 {
			return "" // not injected by the scenario
		}
		for i, nodes := range tl.cl.Timeline.Targets {
			event := &tl.cl.Config.Events[i]
			if tl.cl.Timeline.StartTimes[i] == e.At && event.Duration == time.Duration(e.A) &&
				slices.Contains(nodes, int(e.Node)) {
				return event.Name
			}
		}
	case wire.EventMigrationStarted:
		return tl.cl.Config.Events[e.B].Name
	case wire.EventMigrationDone, wire.EventMigrationFailed, wire.EventFlush:
		return tl.cl.Config.Events[e.C].Name
	}
	return ""
}

// A timeline answers questions about a run's events: when they happened, which
// failover they belong to, and how to describe them.
type timeline struct {
	cl *cluster.Cluster
}

// FailureTimeout returns how long a node must be unreachable to be considered down
// (cluster-node-timeout, or down-after-milliseconds with Sentinels).
func FailureTimeout(cl *cluster.Cluster) time.Duration {
	if len(cl.Sentinels) > 0 {
		return cl.Config.Sentinel.DownAfter
	}
	return cl.Config.Control.NodeTimeout
}
