package measurement

import (
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Rules about failures.
const (
	ruleFailover      = "failover"
	ruleFalseFailover = "false-failover"
	ruleManual        = "manual-failover"
	ruleDown          = "cluster-down"
	ruleLost          = "lost-writes"
	ruleSnapshots     = "resync-loop"
)

// findingsMost limits the findings of one rule.
const findingsMost = 4

// A health is the state of a node's process at one point of the timeline.
type health struct {
	since sim.Time // of its present state
	what  wire.EventKind
	down  bool     // no process, or a paused one
	busy  sim.Time // until when it does not look at its connections
	order bool     // a manual failover is under way
}

// findFailures finds failovers, outages, lost writes and repeated full resyncs, in the order of the timeline.
func findFailures(r *Run) []result.Finding {
	var found []result.Finding
	nodes := make([]health, r.cl.Shape.Hosts())
	snapshots, broken := make([]int, len(r.cl.Nodes)), make([]wire.Reason, len(r.cl.Nodes))
	cuts := 0
	for i, e := range r.cl.Timeline.Events {
		switch e.Kind {
		case wire.EventPartition:
			cuts++
		case wire.EventHeal:
			cuts--
		case wire.EventBecamePrimary:
			if f, ok := describeFailover(r, i, e, nodes, cuts > 0); ok {
				found = append(found, f)
			}
		case wire.EventFullResync:
			snapshots[e.Node]++
		case wire.EventReplicationLost:
			broken[e.Node] = e.Reason
		}
		if e.Node != slots.None {
			nodes[e.Node].note(e)
		}
	}
	found = fewOfEach(found)
	found = append(found, findUnavailableSlots(r, nodes)...)
	if lost := r.cl.History.LostWrites; lost > 0 {
		found = append(found, finding(ruleLost, "cluster", float64(lost),
			"the cluster lost %s to %s", english.Plural(int(lost), "acknowledged write", ""), english.Plural(r.cl.History.LostKeys, "key", "")))
	}
	const loop = 3
	for i, n := range snapshots {
		if n >= loop {
			found = append(found, finding(ruleSnapshots, r.cl.NodeName(i), float64(n),
				"%s needed %d full resyncs%s", r.cl.NodeName(i), n, because(broken[i])))
		}
	}
	return found
}

// findEmptyRestart finds the first primary that came back without its keys while they were still its own. Its replicas
// then drop theirs.
func findEmptyRestart(r *Run) []result.Finding {
	primary := make([]bool, r.cl.Shape.Hosts())
	for i := range r.cl.Shape.Original() {
		_, replica := r.cl.Shape.Place(i)
		primary[i] = replica < 0
	}
	for _, e := range r.cl.Timeline.Events {
		switch {
		case e.Kind == wire.EventBecamePrimary && e.About != slots.None:
			primary[e.About], primary[e.Node] = false, true
		case e.Kind == wire.EventRestart && e.A == 0 && e.B == 0 && primary[e.Node] && r.keys.locations().Missing > 0:
			who, lost := nodeName(r.cl, e.Node), r.keys.locations().Missing
			return []result.Finding{finding("empty-restart", who, float64(lost),
				"%s restarted empty at %s, and no replica had taken over: %s lost. "+
					"With node.appendonly = true a restart loads data from disk",
				who, clock(e.At), pluralIs(lost, "key"))}
		}
	}
	return nil
}

// note updates the state with an event.
func (h *health) note(e wire.Event) {
	switch e.Kind {
	case wire.EventKill, wire.EventLose, wire.EventPause:
		h.since, h.what, h.down = e.At, e.Kind, true
	case wire.EventRestart, wire.EventResume:
		h.since, h.what, h.down = e.At, e.Kind, false
	case wire.EventBlock, wire.EventFork:
		h.since, h.what, h.busy = e.At, e.Kind, e.At.Add(time.Duration(e.A))
	case wire.EventManualFailover:
		h.order = true
	case wire.EventManualFailoverEnd, wire.EventBecamePrimary:
		h.order = false
	}
}

// describeFailover describes a failover: manual, after a fault, or of a primary that was alive.
func describeFailover(r *Run, i int, e wire.Event, nodes []health, cut bool) (result.Finding, bool) {
	if e.About == slots.None || e.About == e.Node {
		return result.Finding{}, false
	}
	old, replica, was := nodeName(r.cl, e.About), nodeName(r.cl, e.Node), &nodes[e.About]
	at := seconds(e.At)
	if nodes[e.Node].order {
		return finding(ruleManual, old, at, "manual failover from %s to %s at %s", old, replica, clock(e.At)), true
	}
	if was.down {
		done := map[wire.EventKind]string{wire.EventKill: "was killed", wire.EventLose: "was lost with its host",
			wire.EventPause: "was paused"}[was.what]
		took := r.timeline.servingTime(i, e).Sub(was.since)
		return finding(ruleFailover, old, took.Seconds(), "%s %s at %s; %s took over %s later", old,
			done, clock(was.since), replica, length(took)), true
	}
	why := ""
	switch {
	case was.busy > was.since && was.busy.Add(failureTimeout(r.cl)) > e.At:
		why = fmt.Sprintf(": it was blocked from %s to %s", clock(was.since), clock(was.busy))
	case cut:
		why = ": it was partitioned"
	}
	return finding(ruleFalseFailover, old, at, "%s replaced %s at %s although its process was alive%s", replica,
		old, clock(e.At), why), true
}

// fewOfEach keeps the first findings of each rule.
func fewOfEach(all []result.Finding) []result.Finding {
	n := map[string]int{}
	return slices.DeleteFunc(all, func(f result.Finding) bool {
		n[f.Rule]++
		return n[f.Rule] > findingsMost
	})
}

// findUnavailableSlots finds the owners of slots that are unavailable at the end of the run, and why no replica took over.
func findUnavailableSlots(r *Run, nodes []health) []result.Finding {
	if n := len(r.cl.Outage.Each); n == 0 || r.cl.Outage.Each[n-1].To != sim.Never {
		return nil
	}
	var found []result.Finding
	if isSlotless(r.cl) {
		return findDownServers(r, nodes)
	}
	owned := make([]int, len(r.cl.Nodes))
	for _, owner := range r.owners.last {
		if owner != slots.None {
			owned[owner]++
		}
	}
	for i, n := range owned {
		if n > 0 && nodes[i].down && len(found) < findingsMost {
			found = append(found, finding(ruleDown, r.cl.NodeName(i), float64(n),
				"%s is down and its %s unavailable when the run ends: %s", r.cl.NodeName(i), pluralIs(n, "slot"),
				whyNoFailover(r, i, nodes, owned)))
		}
	}
	if len(found) > 0 {
		return found
	}
	for i, n := range r.cl.Nodes {
		if n.ServesAgain() != sim.Never {
			return []result.Finding{finding(ruleDown, r.cl.NodeName(i), float64(owned[i]),
				"%s is blocked until %s, after the end of the run", r.cl.NodeName(i),
				clock(n.ServesAgain()))}
		}
	}
	states, nobody := r.nodes.clusterDownCount(), r.owners.last.Owned(slots.None).Len()
	switch {
	case nobody > 0 && states == 0:
		return []result.Finding{finding(ruleDown, "cluster", float64(nobody), "no node owns %s when the run ends",
			english.Plural(nobody, "slot", ""))}
	case states == 0:
		return []result.Finding{finding(ruleDown, "cluster", float64(r.cl.Outage.Uncovered),
			"%s not served when the run ends, though the owner is up", pluralIs(r.cl.Outage.Uncovered, "slot"))}
	}
	return []result.Finding{finding(ruleDown, "cluster", float64(states),
		"slots are unavailable when the run ends although no owner is down: cluster_state is fail on %s",
		english.Plural(states, "node", ""))}
}

// findDownServers finds servers that are down at the end of the run. Without a cluster no other server takes over their
// keys.
func findDownServers(r *Run, nodes []health) (found []result.Finding) {
	for i := range r.cl.Nodes {
		if nodes[i].down && role(r.cl, i) == "primary" && len(found) < findingsMost {
			found = append(found, finding(ruleDown, r.cl.NodeName(i), 1,
				"%s is down and its keys are unavailable when the run ends", r.cl.NodeName(i)))
		}
	}
	return found
}

// whyNoFailover returns the first condition of a failover that is not met.
func whyNoFailover(r *Run, node int, nodes []health, owned []int) string {
	voters, present, failed := 0, 0, false
	var refused wire.Reason
	for i := range r.cl.Nodes {
		if owned[i] > 0 {
			voters++
			if !nodes[i].down {
				present++
			}
		}
	}
	for _, e := range r.cl.Timeline.Events {
		switch {
		case e.Kind == wire.EventFAIL && int(e.About) == node:
			failed = true
		case e.Kind == wire.EventNoElection && r.nodes.isReplicaOf(int(e.Node), node):
			refused = e.Reason
		}
	}
	replica := false
	for i := range r.cl.Nodes {
		replica = replica || !nodes[i].down && r.nodes.isReplicaOf(i, node)
	}
	switch {
	case !replica:
		return "no replica of it is up"
	case 2*present <= voters:
		return fmt.Sprintf("no quorum, %d of %d primaries are up", present, voters)
	case refused == wire.DataAge:
		return "its replica's data is too old"
	case refused == wire.NoFailover:
		return "cluster-replica-no-failover is set"
	case !failed:
		return "no majority of the primaries reports PFAIL"
	}
	return "no replica has won an election yet"
}

// clock formats an instant in seconds, and length a duration.
func clock(at sim.Time) string { return fmt.Sprintf("%.2f s", seconds(at)) }

func length(d time.Duration) string {
	if d < time.Second {
		return d.Round(time.Millisecond).String()
	}
	return fmt.Sprintf("%.2f s", d.Seconds())
}
