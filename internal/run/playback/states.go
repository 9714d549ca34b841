package playback

import (
	"cmp"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
)

// minVisibleBlock is the shortest blocking of a main thread that is recorded as a state, as a
// fraction of the run. It keeps frequent slow commands from flooding the history.
const minVisibleBlock = 0.005

// A nodeCondition tracks the facts that determine a node's [result.NodeState].
type nodeCondition struct {
	absent, down, paused, syncing, replica bool
	blocks, partitions                     int // numbers currently in effect
}

// state returns the most severe of the conditions, because the picture shows one per node.
func (c *nodeCondition) state() result.NodeState {
	switch {
	case c.absent:
		return result.StateAbsent
	case c.down:
		return result.StateDown
	case c.paused || c.blocks > 0:
		return result.StateStalled
	case c.partitions > 0:
		return result.StatePartitioned
	case c.replica && c.syncing:
		return result.StateSyncing
	case c.replica:
		return result.StateReplica
	}
	return result.StatePrimary
}

// A nodeEvent is something that happens to one node.
type nodeEvent struct {
	at        sim.Time
	kind      wire.EventKind
	endsBlock bool // with wire.EventBlock: the main thread is free again, which the timeline has no event for
}

// apply updates c for event e.
func (c *nodeCondition) apply(e nodeEvent) {
	switch e.kind {
	case wire.EventKill, wire.EventHostCrash:
		c.down, c.paused, c.syncing = true, false, false
	case wire.EventRestart:
		c.absent, c.down = false, false
	case wire.EventPause, wire.EventResume:
		c.paused = e.kind == wire.EventPause
	case wire.EventBlock:
		if e.endsBlock {
			c.blocks--
		} else {
			c.blocks++
		}
	case wire.EventPartition:
		c.partitions++
	case wire.EventHeal:
		c.partitions--
	case wire.EventFullResync, wire.EventPartialResync, wire.EventSynced:
		c.syncing = e.kind == wire.EventFullResync
	case wire.EventBecamePrimary, wire.EventBecameReplica:
		c.replica, c.syncing = e.kind == wire.EventBecameReplica, false
	}
}

// stateHistories returns each node's initial state followed by its changes.
func stateHistories(cl *cluster.Cluster) [][]result.StateChange {
	histories := make([][]result.StateChange, len(cl.Nodes))
	for id, events := range eventsByNode(cl) {
		_, replica := cl.Shape.ShardOf(id)
		c := nodeCondition{absent: !cl.IsInitial(id), replica: replica >= 0}
		history := []result.StateChange{{State: c.state()}}
		for i, e := range events {
			c.apply(e)
			if i+1 < len(events) && events[i+1].at == e.at {
				continue // skip states that last no time
			}
			if state := c.state(); state != history[len(history)-1].State && e.at < cl.Span.To {
				history = append(history, result.StateChange{Seconds: e.at.Sub(0).Seconds(), State: state})
			}
		}
		histories[id] = history
	}
	return histories
}

// eventsByNode returns the events that concern each node, in order of time.
func eventsByNode(cl *cluster.Cluster) [][]nodeEvent {
	all := make([][]nodeEvent, len(cl.Nodes))
	add := func(node int, events ...nodeEvent) {
		if node >= 0 && node < len(all) { // not a Sentinel
			all[node] = append(all[node], events...)
		}
	}
	for _, e := range cl.Timeline.Events {
		event := nodeEvent{at: e.At, kind: e.Kind}
		switch e.Kind {
		case wire.EventPartition, wire.EventHeal:
			// EventHeal also ends a degraded link, which never cut the node off.
			if index := e.A; cl.Config.Events[index].Do == fault.DoPartition {
				for _, node := range cl.Timeline.Targets[index] {
					add(node, event)
				}
			}
		case wire.EventBlock:
			if length := time.Duration(e.A); float64(length) >= minVisibleBlock*float64(cl.Span.To) {
				add(int(e.Node), event, nodeEvent{at: e.At.Add(length), kind: e.Kind, endsBlock: true})
			}
		default:
			add(int(e.Node), event)
		}
	}
	for _, events := range all {
		slices.SortStableFunc(events, func(a, b nodeEvent) int { return cmp.Compare(a.at, b.at) })
	}
	return all
}
