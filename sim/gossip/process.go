package gossip

import (
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A process is the Redis process that a State belongs to, and the current call.
type process struct {
	env   *Env
	self  slots.Owner
	draws draws
	todo  todo

	// Of the current call.
	now sim.Time
	t   millis
	f   *Facts
	out *Out
}

// A millis is an instant in milliseconds since the cluster was quiet, as precise as mstime().
type millis = int32

// never is no instant at all: before all others.
const never = millis(math.MinInt32)

// always is after all instants.
const always = millis(math.MaxInt32)

// longAgo is an instant before the run.
const longAgo = millis(-1 << 30)

// draws are the random streams of a State, one for each sort of decision, and how many draws were taken of each.
type draws struct {
	pings, sections, elections, hash sim.Stream
	ticks, section, attempts         uint64
}

// todo is what BeforeSleep has to do (CLUSTER_TODO_*).
type todo uint8

const (
	todoFailover todo = 1 << iota
	todoManualFailover
	todoUpdateState
	todoSave
	todoSync // with fsync
	todoBroadcast

	todoSaveSync = todoSave | todoSync
)

// enter begins a call at an instant.
func (pr *process) enter(now sim.Time, f *Facts, out *Out) {
	pr.now, pr.f, pr.out = now, f, out
	pr.t = millis(now.Sub(pr.env.quiet) / time.Millisecond)
}

// happened adds an event to the timeline.
func (pr *process) happened(e wire.Event) {
	e.At, e.Node = pr.now, pr.self
	pr.out.Events = append(pr.out.Events, e)
}

// queueAction asks the node to do something, after what was asked before.
func (pr *process) queueAction(a Action) { pr.out.Actions = append(pr.out.Actions, a) }

// timeout returns cluster-node-timeout.
func (pr *process) timeout() millis { return inMillis(pr.env.NodeTimeout) }

// pingInterval returns the age of the last pong at which a node is pinged.
func (pr *process) pingInterval() millis { return pr.env.pingInterval() }

func (e *Env) pingInterval() millis {
	if e.PingInterval > 0 {
		return inMillis(e.PingInterval)
	}
	return inMillis(e.NodeTimeout) / 2
}

func inMillis(d time.Duration) millis { return millis(d / time.Millisecond) }

// handshakeTimeout returns how long a node may stay in handshake (clusterCron).
func (pr *process) handshakeTimeout() millis { return max(pr.timeout(), 1000) }

// refuse records that a command is refused, and which node or slot it was about.
func (pr *process) refuse(why wire.Refusal, about slots.Owner, slot slots.Slot) {
	pr.happened(wire.Event{Kind: wire.EventRefused, About: about, A: int64(why), B: int64(slot)})
}
