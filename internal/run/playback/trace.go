package playback

import (
	"cmp"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/cluster"
	"hotslot/sim/wire"
)

// maxTraced limits the number of requests in a trace.
const maxTraced = 5000

// A tracer follows every request that is in progress during a short period. See
// [result.Trace].
type tracer struct {
	cl       *cluster.Cluster
	from, to sim.Time // to is sim.Never until the period has begun
	length   time.Duration
	followed string // see Focus.TraceWorkload
	trace    result.Trace

	pending  map[attemptID]*tracedAttempt
	answered []*tracedAttempt
	executed []*tracedAttempt // the latest command on each node; nil if it is not traced
	count    int              // attempts seen so far
}

// An attemptID identifies one attempt to execute a command.
type attemptID struct {
	commandID
	sent sim.Time
}

func attemptOf(m *wire.Message) attemptID { return attemptID{commandID{m.ID, m.Part}, m.Sent} }

type tracedAttempt struct {
	result.TracedRequest
	serial int // breaks ties between requests sent at the same time
}

func (a *tracedAttempt) reached(times ...sim.Time) {
	for _, at := range times {
		a.Times = append(a.Times, timeMicros(at))
	}
}

// newTracer attaches a tracer to cl. The caller must pass network messages to onMessage.
func newTracer(cl *cluster.Cluster, f Focus) *tracer {
	t := &tracer{cl: cl, from: sim.Time(f.TraceFrom), to: sim.Never, length: f.TraceFor, followed: f.TraceWorkload,
		pending: map[attemptID]*tracedAttempt{}, executed: make([]*tracedAttempt, len(cl.Nodes))}
	cl.Meter.OnExecute = t.onExecute
	cl.Client.LocalCache.WatchOrigin(t.onQuery)
	if cl.History != nil {
		cl.History.OnStaleRead = func(node sim.ActorID) {
			if a := t.executed[node]; a != nil {
				a.Stale = true
			}
		}
	}
	return t
}

func (t *tracer) onMessage(depart, arrive sim.Time, to sim.ActorID, m *wire.Message) {
	hosts := &t.cl.Net.Hosts
	switch {
	case m.Kind == wire.MsgReply:
		t.onReply(depart, arrive, m)
	case int(to) >= len(t.cl.Nodes): // A trace shows only the traffic of the nodes.
	case m.Kind == wire.MsgReplicate && arrive >= t.from && depart < t.to:
		t.addTransfer(depart, arrive, m.From, to)
	case m.Kind != wire.MsgRequest:
	case depart >= t.to && (t.followed == "" || t.workloadOf(m) != t.followed):
	case m.Command.IsApplication() && m.Process < hosts.ToolProcess():
		if t.to == sim.Never && depart >= t.from {
			if len(t.pending)+len(t.answered) == 0 { // Nothing is in progress.
				t.from = depart
			}
			t.to = t.from.Add(t.length)
		}
		t.pending[attemptOf(m)] = t.newAttempt(result.TracedRequest{Node: t.cl.NodeName(int(to)),
			Command: t.cl.Config.Costs.CommandName(m.Command), Write: m.Command.Writes(),
			Workload: t.workloadOf(m), Resent: m.Hops > 0, Backlog: t.cl.Caller.Backlog(to)}, depart, arrive)
	}
}

// workloadOf returns the name of the workload that sent m, or "" if none did.
func (t *tracer) workloadOf(m *wire.Message) string {
	for i := range t.cl.Config.Workloads {
		if w := &t.cl.Config.Workloads[i]; w.Number == m.ID.Workload() {
			return w.Name
		}
	}
	return ""
}

func (t *tracer) newAttempt(r result.TracedRequest, times ...sim.Time) *tracedAttempt {
	t.count++
	a := &tracedAttempt{r, t.count}
	a.reached(times...)
	return a
}

func (t *tracer) addTransfer(depart, arrive sim.Time, from, to sim.ActorID) {
	if len(t.trace.Transfers) < maxTraced {
		t.trace.Transfers = append(t.trace.Transfers, result.Transfer{From: t.cl.NodeName(int(from)),
			To: t.cl.NodeName(int(to)), Sent: timeMicros(depart), Arrived: timeMicros(arrive)})
	}
}

func (t *tracer) onExecute(node sim.ActorID, end sim.Time, m *wire.Message) {
	a := t.pending[attemptOf(m)]
	t.executed[node] = a
	if a != nil {
		a.Times = a.Times[:2] // A blocked command is executed again when it is unblocked.
		a.reached(end.Add(-m.ExecTime), end)
	}
}

func (t *tracer) onReply(depart, arrive sim.Time, m *wire.Message) {
	a := t.pending[attemptOf(m)]
	if a == nil {
		return
	}
	delete(t.pending, attemptOf(m))
	if len(a.Times) == 2 { // The node rejected the command.
		a.reached(depart.Add(-m.ExecTime), depart)
	}
	a.reached(depart, arrive)
	a.Reply, a.Miss = m.Status.String(), !a.Write && m.Flags&wire.FlagNil != 0
	if arrive >= t.from {
		t.answered = append(t.answered, a)
	}
}

func (t *tracer) onQuery(q cache.Query) {
	if q.Sent < t.to && q.Received >= t.from {
		t.answered = append(t.answered,
			t.newAttempt(result.TracedRequest{Node: result.Database, Reply: wire.OK.String()},
				q.Sent, q.Arrived, q.Started, q.Finished, q.Finished, q.Received))
	}
}

// finish returns the trace after the run has ended.
func (t *tracer) finish() *result.Trace {
	if t.to == sim.Never { // No request began the period.
		return new(result.Trace)
	}
	all := t.answered
	for _, a := range t.pending {
		all = append(all, a)
	}
	slices.SortFunc(all, func(a, b *tracedAttempt) int {
		return cmp.Or(cmp.Compare(a.Times[0], b.Times[0]), cmp.Compare(a.serial, b.serial))
	})
	t.trace.From, t.trace.To = timeMicros(t.from), timeMicros(t.from.Add(t.length))
	t.trace.Truncated = len(all) > maxTraced || len(t.trace.Transfers) == maxTraced
	for _, a := range all[:min(len(all), maxTraced)] {
		t.trace.Requests = append(t.trace.Requests, a.TracedRequest)
	}
	return &t.trace
}
