package playback

import (
	"cmp"
	"slices"
	"time"

	"hotslot/result"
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

// apply updates c for event e. An EventBlock with a negative duration marks the end of a block.
func (c *nodeCondition) apply(e *wire.Event) {
	switch e.Kind {
	case wire.EventKill, wire.EventHostCrash:
		c.down, c.paused, c.syncing = true, false, false
	case wire.EventRestart:
		c.absent, c.down = false, false
	case wire.EventPause, wire.EventResume:
		c.paused = e.Kind == wire.EventPause
	case wire.EventBlock:
		c.blocks += cmp.Compare(e.A, 0)
	case wire.EventPartition:
		c.partitions++
	case wire.EventHeal:
		c.partitions--
	case wire.EventFullResync, wire.EventPartialResync, wire.EventSynced:
		c.syncing = e.Kind == wire.EventFullResync
	case wire.EventBecamePrimary, wire.EventBecameReplica:
		c.replica, c.syncing = e.Kind == wire.EventBecameReplica, false
	}
}

// stateHistories returns each node's initial state followed by its changes.
func stateHistories(cl *cluster.Cluster) [][]result.StateChange {
	histories := make([][]result.StateChange, len(cl.Nodes))
	for id, events := range eventsByNode(cl) {
		_, replica := cl.Shape.ShardOf(id)
		c := nodeCondition{absent: id >= cl.Shape.InitialNodes(), replica: replica >= 0}
		history := []result.StateChange{{State: c.state()}}
		for i := range events {
			e := &events[i]
			c.apply(e)
			if i+1 < len(events) && events[i+1].At == e.At {
				continue // skip states that last no time
			}
			if state := c.state(); state != history[len(history)-1].State && e.At < cl.Span.To {
				history = append(history, result.StateChange{Seconds: e.At.Sub(0).Seconds(), State: state})
			}
		}
		histories[id] = history
	}
	return histories
}

// eventsByNode returns the events that concern each node, in order of time.
func eventsByNode(cl *cluster.Cluster) [][]wire.Event {
	all := make([][]wire.Event, len(cl.Nodes))
	add := func(node int, events ...wire.Event) {
		if node >= 0 && node < len(all) { // not a Sentinel
			all[node] = append(all[node], events...)
		}
	}
	for _, e := range cl.Timeline.Events {
		switch e.Kind {
		case wire.EventPartition, wire.EventHeal:
			if cl.Config.Events[e.A].Do == fault.DoPartition {
				for _, node := range cl.Timeline.Targets[e.A] {
					add(node, e)
				}
			}
		case wire.EventBlock:
			if float64(e.A) >= minVisibleBlock*float64(cl.Span.To) {
				add(int(e.Node), e, wire.Event{At: e.At.Add(time.Duration(e.A)), Kind: e.Kind, A: -e.A})
			}
		default:
			add(int(e.Node), e)
		}
	}
	for _, events := range all {
		slices.SortStableFunc(events, func(a, b wire.Event) int { return cmp.Compare(a.At, b.At) })
	}
	return all
}
