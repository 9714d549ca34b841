package gossip

import (
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A process holds a State's identity, its settings, and the arguments of the current call.
type process struct {
	env   *Env
	self  slots.Owner
	draws draws
	todo  todo

	// Arguments of the current call, set by enter.
	now   sim.Time
	nowMs millis
	facts *ReplStatus
	out   *Out
}

// A millis is a duration or timestamp in milliseconds, the resolution of mstime(). Timestamps
// are relative to the end of the quiet period, or to the start of the run if there is none.
type millis = int32

// never marks an unset timestamp. It is earlier than any other time.
const never = millis(math.MinInt32)

// farFuture is later than any other time.
const farFuture = millis(math.MaxInt32)

// longAgo is a time long before the start of the run.
const longAgo = millis(-1 << 30)

// draws holds a State's random streams, one per kind of decision, and the counters that index
// them.
type draws struct {
	pings, sections, elections, hash sim.Stream
	ticks, section, attempts         uint64
}

// todo is a bit set of work deferred to BeforeSleep (CLUSTER_TODO_*).
type todo uint8

const (
	todoFailover todo = 1 << iota
	todoManualFailover
	todoUpdateState
	todoSave
	todoSync // fsync after saving
	todoBroadcast

	todoSaveSync = todoSave | todoSync
)

// enter stores the arguments of the current call.
func (pr *process) enter(now sim.Time, f *ReplStatus, out *Out) {
	pr.now, pr.facts, pr.out = now, f, out
	pr.nowMs = millis(now.Sub(pr.env.quietUntil) / time.Millisecond)
}

// logEvent stamps e with the current time and node and adds it to the timeline.
func (pr *process) logEvent(e wire.Event) {
	e.At, e.Node = pr.now, pr.self
	pr.out.Events = append(pr.out.Events, e)
}

// queueAction appends a to the actions that the caller must perform.
func (pr *process) queueAction(a Action) { pr.out.Actions = append(pr.out.Actions, a) }

// timeout returns cluster-node-timeout.
func (pr *process) timeout() millis { return inMillis(pr.env.NodeTimeout) }

// pingInterval returns how old a node's last pong may get before the node is pinged.
func (pr *process) pingInterval() millis { return pr.env.pingInterval() }

func (e *Env) pingInterval() millis { return inMillis(e.NodeTimeout) / 2 }

// timeOf converts a timestamp to simulated time.
func (pr *process) timeOf(t millis) sim.Time {
	return pr.env.quietUntil.Add(time.Duration(t) * time.Millisecond)
}

func inMillis(d time.Duration) millis { return millis(d / time.Millisecond) }

// handshakeTimeout returns how long a node may stay in handshake (clusterCron).
func (pr *process) handshakeTimeout() millis { return max(pr.timeout(), 1000) }

// refuse logs that a command was refused, along with the node or slot it referred to.
func (pr *process) refuse(reason wire.Refusal, about slots.Owner, slot slots.Slot) {
	pr.logEvent(wire.Event{Kind: wire.EventRefused, About: about, A: int64(reason), B: int64(slot)})
}
