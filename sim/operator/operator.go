// Package operator models redis-cli, and those who use it, at work on a cluster: it plans which slots move, sends the
// commands that move them at a given pace, repairs what an interrupted tool has left, and looks at monitoring
// meanwhile.
//
// Plans are those of package migration. What it leaves out: the commands by which redis-cli learns who owns what before
// it begins.
package operator

import (
	"fmt"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/migration"
	"hotslot/sim/node"
	"hotslot/sim/slots"
	"hotslot/sim/system"
	"hotslot/sim/wire"
)

// An Operator runs redis-cli against the cluster: it is an actor that moves slots, one command after another in each of
// its sessions, over the network like any client.
type Operator struct {
	*system.System
	Rules    gossip.Rules
	Version  string // that has these rules
	Monitor  *Monitor
	Pauses   sim.Stream       // of Pace.Pause
	Happened func(wire.Event) // is told when a job begins and ends

	id       sim.ActorID
	sessions []*session
	jobs     []*job
	sent     uint64
}

// Register makes the operator an actor. It comes after the clients, whose numbers of connections it shares.
func (o *Operator) Register() {
	o.id = o.Sched.Register(o)
	o.Net.SetReplyTargets(o.id, node.NewSockets(o.Sched, o.Nodes).ID())
}

// A session is one redis-cli at work: it has one command under way at most.
type session struct {
	*migration.Result // of its work
	job               *job
	work              worker
	mover             migration.Mover
	atomic            migration.AtomicMover
	order             migration.Order
	conns             []uint32 // by node; 0 for those that it has not talked to

	paused    uint64 // number of the present pause; 0: none
	sent      uint64 // number of the command that is not answered yet; 0: none
	cancelled *job   // the job of that command, if it has ended before the answer
}

// A worker says which command comes next, and takes its answer.
type worker interface {
	Next(*migration.Order) bool // false: there is none any more
	Take(*migration.Order)
}

// toolLoad takes the place of a load in the identity of what an operator sends, and toolPart that of a part.
const (
	toolLoad = 62
	toolPart = 3 << 10
)

// Order returns what a command of the tool says.
func (o *Operator) Order(m *wire.Message) *migration.Order { return &o.sessions[m.Call-1].order }

// NewConn returns a number for a connection.
func (o *Operator) NewConn() uint32 { return o.Caller.NewConn() }

// start begins a job. Its plan is carried out slot by slot, in as many sessions as its pace allows.
func (o *Operator) start(now sim.Time, t *Task, plan *migration.Plan) {
	if t.Tool.Atomic && o.Rules.Atomic == gossip.NotAtomic {
		o.Refuse(now, t, o.Version+" does not move slots atomically")
		return
	}
	j := o.open(now, t)
	j.Slots, j.moves = plan.Len(), slices.Clone(plan.Moves)
	o.opened(now, j)
	for range max(1, j.pace.Parallel) {
		if len(j.moves) > 0 {
			o.begin(now, j, o.freeSession())
		}
	}
	if j.sessions == 0 {
		o.end(now, j)
	}
}

// fix begins to close what is open, and to give away what nobody owns (redis-cli --cluster fix).
func (o *Operator) fix(now sim.Time, t *Task) {
	primaries := o.Primaries()
	if len(primaries) == 0 {
		o.Refuse(now, t, "no primary answers")
		return
	}
	j := o.open(now, t)
	j.fixer = migration.NewFixer(j.tool, primaries)
	o.opened(now, j)
	number := o.freeSession()
	s := o.sessions[number]
	s.job, s.work, s.Result = j, j.fixer, &j.fixer.Result
	j.sessions++
	o.send(now, number)
}

// Refuse records a job that redis-cli refuses to begin, and why.
func (o *Operator) Refuse(now sim.Time, t *Task, why string) {
	j := o.open(now, t)
	j.Refused, j.Stopped = why, true
	o.opened(now, j)
	o.end(now, j)
}

// open makes a job of an event.
func (o *Operator) open(now sim.Time, t *Task) *job {
	j := &job{Migration: Migration{Event: t.Event, Began: now, Ended: sim.Never}, event: t.Number, tool: t.Tool,
		pace: t.Pace}
	o.jobs = append(o.jobs, j)
	return j
}

// opened reports that a job has begun.
func (o *Operator) opened(now sim.Time, j *job) {
	o.Happened(wire.Event{At: now, Kind: wire.EventMigrationStarted, Node: slots.None, About: slots.None,
		A: int64(j.Slots), B: int64(j.event)})
}

// freeSession returns the number of a session without a job, a new one if all have one.
func (o *Operator) freeSession() int {
	for i := range o.sessions {
		if o.sessions[i].job == nil && o.sessions[i].cancelled == nil {
			return i
		}
	}
	o.sessions = append(o.sessions, &session{conns: make([]uint32, len(o.Nodes))})
	return len(o.sessions) - 1
}

// begin begins the next move of a job in a session: one slot or, by atomic migration, all slots that go from one node
// to another.
func (o *Operator) begin(now sim.Time, j *job, number int) {
	s, next := o.sessions[number], j.moves[0]
	if s.job == nil {
		s.job = j
		j.sessions++
	}
	if j.tool.Atomic {
		var ranges []slots.Range
		j.moves = slices.DeleteFunc(j.moves, func(m migration.Move) bool {
			same := m.Source == next.Source && m.Target == next.Target
			if same {
				ranges = append(ranges, m.Range)
			}
			return same
		})
		s.work, s.Result = &s.atomic, &s.atomic.Result
		s.atomic.Pull = o.Rules.Atomic == gossip.AtomicPull
		s.atomic.Start(ranges, next.Source, next.Target)
	} else {
		if j.moves[0].First++; next.First == next.Last {
			j.moves = j.moves[1:]
		}
		s.work, s.Result, s.mover.Tool = &s.mover, &s.mover.Result, j.tool
		s.mover.Start(next.First, next.Source, next.Target, o.others(next.Source, next.Target))
	}
	o.proceed(now, number)
}

// others returns all primaries but two.
func (o *Operator) others(a, b slots.Owner) []slots.Owner {
	return slices.DeleteFunc(o.Primaries(), func(n slots.Owner) bool { return n == a || n == b })
}

// proceed sends the next command of a session, unless the pace makes it wait or stop.
func (o *Operator) proceed(now sim.Time, number int) {
	s := o.sessions[number]
	if wait := o.throttle(now, s); wait > 0 {
		s.job.Waited += wait
		o.pause(now.Add(wait), number)
		return
	}
	o.send(now, number)
}

// throttle returns how long a session waits before its next batch of keys.
func (o *Operator) throttle(now sim.Time, s *session) time.Duration {
	pace := &s.job.pace
	between := s.work == &s.mover && s.mover.BetweenBatches() || s.work == &s.atomic && s.atomic.BetweenBatches()
	if !between || !pace.watches() {
		return 0
	}
	if pace.StopAt > 0 && o.Monitor.Look(now).P99 > pace.StopAt && !s.job.Stopped {
		s.job.Stopped, s.job.Refused = true, fmt.Sprintf("P99 is above %v", pace.StopAt)
		s.job.moves = nil // the slots that are on their way get there
	}
	if pace.allows(now, o.Monitor) || s.job.Stopped {
		return 0
	}
	return LookEvery
}

// send sends the next command of a session.
func (o *Operator) send(now sim.Time, number int) {
	s := o.sessions[number]
	if !s.work.Next(&s.order) {
		o.worked(now, number)
		return
	}
	if s.conns[s.order.To] == 0 {
		s.conns[s.order.To] = o.NewConn()
	}
	s.job.Commands[s.order.Command]++
	o.sent++
	ref, m := o.Sched.New()
	*m = wire.Message{ID: wire.NewOpID(toolLoad, o.sent), Part: toolPart, Start: now, Command: s.order.Command,
		Slot: s.order.Slot, Keys: uint16(len(s.order.Keys)), Process: o.Net.Hosts.ToolProcess(), Call: uint32(number) + 1,
		Conn: s.conns[s.order.To], Next: ref}
	if s.order.Command == wire.MIGRATE {
		m.Value = int64(o.Index.Mean(s.order.Keys))
	}
	s.sent = o.sent
	if timeout := s.job.tool.Answer; timeout > 0 {
		o.remind(now.Add(timeout), number, s.sent)
	}
	o.Net.ToNode(now, sim.ActorID(s.order.To), ref, m)
}

// pause continues a session at an instant.
func (o *Operator) pause(at sim.Time, number int) {
	o.sent++
	o.sessions[number].paused = o.sent
	o.remind(at, number, o.sent)
}

// remind wakes a session at an instant, because of its pause or its command with that number.
func (o *Operator) remind(at sim.Time, number int, of uint64) {
	ref, m := o.Sched.New()
	*m = wire.Message{Kind: wire.Next, Call: uint32(number) + 1, ID: wire.OpID(of)}
	o.Sched.Post(at, o.id, ref)
}

// leave takes a session off its job. The job ends with its last session.
func (o *Operator) leave(now sim.Time, s *session) {
	j := s.job
	s.job = nil
	if j.sessions--; j.sessions == 0 {
		o.end(now, j)
	}
}

// Wake reads answers, and continues sessions that have paused.
func (o *Operator) Wake(now sim.Time) {
	for {
		ref, m, _ := o.Sched.Take(o.id)
		if m == nil {
			return
		}
		if m.Kind == wire.Next {
			o.wake(now, int(m.Call)-1, uint64(m.ID))
			o.Sched.Free(ref)
			continue
		}
		o.take(now, m)
		o.Sched.Free(ref)
	}
}

// wake continues a session after a pause. If its command has not been answered in time, the session gives up.
func (o *Operator) wake(now sim.Time, number int, of uint64) {
	switch s := o.sessions[number]; {
	case s.paused == of:
		s.paused = 0
		o.proceed(now, number)
	case s.job != nil && s.sent == of:
		o.giveUp(now, s)
	}
}

// take reads the answer to a session's command.
func (o *Operator) take(now sim.Time, m *wire.Message) {
	number := int(m.Call) - 1
	s := o.sessions[number]
	if s.sent = 0; s.cancelled != nil {
		s.cancelled.count(m)
		s.cancelled, s.conns[s.order.To] = nil, 0
		return
	}
	if s.order.Answer.Verdict == wire.OK {
		s.order.Answer.Verdict = m.Verdict
	}
	if m.Verdict == wire.Connection {
		s.conns[s.order.To] = 0
	}
	s.job.count(m)
	keys, bytes := s.Keys, s.Bytes
	s.work.Take(&s.order)
	s.job.Keys += int64(s.Keys - keys)
	s.job.Bytes += s.Bytes - bytes
	s.job.Commands[wire.RESTORE] += uint64(s.Keys - keys)
	pause := s.job.tool.CommandTime
	if m.Command == wire.GETKEYSINSLOT || m.Command == wire.MIGRATE {
		pause += time.Duration(m.Keys) * s.job.tool.KeyTime
	}
	switch m.Command {
	case wire.MIGRATE:
		pause += s.job.pace.Pause.At(o.Pauses.At(o.sent))
	case wire.MIGRATESLOTS, wire.MIGRATIONIMPORT, wire.GETSLOTMIGRATIONS:
		pause += migration.PollEvery
	}
	o.pause(now.Add(pause), number)
}

// worked records what a session has done, and begins the next move. A failure ends the job, unless its pace skips what
// cannot be moved.
func (o *Operator) worked(now sim.Time, number int) {
	s := o.sessions[number]
	j, moved := s.job, 1
	switch s.work {
	case &s.mover:
		if s.Keys > 0 {
			o.Happened(wire.Event{At: now, Kind: wire.EventKeysMoved, Node: s.At.Source, About: s.At.Target,
				A: int64(s.Keys), B: s.Bytes, C: int64(s.At.First)})
		}
	case &s.atomic:
		t := &s.atomic.Status
		j.Peak, j.Fork, j.Pause = max(j.Peak, t.Peak), max(j.Fork, t.Fork), max(j.Pause, t.Pause)
		j.Retries, j.Reason, moved = j.Retries+t.Retries, t.Reason, s.atomic.Len()
	default:
		j.Moved, j.Unfixed, moved = j.fixer.Fixed, j.fixer.Unfixed, 0
	}
	if !s.Failed {
		j.Moved += moved
	} else {
		if j.Failures++; j.Failures == 1 {
			j.Failed = s.Failure
		}
		if j.At = s.At; !j.pace.Skip {
			j.Stopped, j.moves = true, nil
		}
	}
	if len(j.moves) > 0 {
		o.begin(now, j, number)
		return
	}
	o.leave(now, s)
}

// end ends a job.
func (o *Operator) end(now sim.Time, j *job) {
	j.Ended = now
	kind := wire.EventMigrationDone
	if j.Stopped {
		kind = wire.EventMigrationFailed
	}
	o.Happened(wire.Event{At: now, Kind: kind, Node: slots.None, About: slots.None, A: int64(j.Moved), B: j.Keys,
		C: int64(j.event)})
}
