// Package operator models a person running redis-cli against a live cluster.
//
// An [Operator] turns a [Task], such as a reshard or a rebalance, into a plan from package
// migration, and sends the commands that execute it over the simulated network. It can also
// repair an interrupted migration, like redis-cli --cluster fix. A [Pace] throttles the
// work, and the outcome of each task is recorded in a [Migration]. A [Monitor] shows the metrics
// that can trigger a task.
//
// The commands that redis-cli sends to discover the topology before it plans are not
// simulated.
package operator

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/deployment"
	"hotslot/sim/migration"
	"hotslot/sim/node"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// An Operator is the actor that runs redis-cli against the cluster. Each of its sessions
// sends one command at a time over the network, like any other client.
type Operator struct {
	*deployment.System
	Behavior versions.Behavior
	Version  string     // server version name, for error messages
	Pauses   sim.Stream // random stream for Pace.Pause
	Observer Observer
	// Plans holds, by the name of an event, the moves that its task makes in place of those that it would choose.
	Plans map[string]*migration.Plan

	// Stepwise makes the move of a slot wait for [Operator.Step] once the slot is open, and after each batch of keys.
	Stepwise bool

	id       sim.ActorID
	sessions []*session
	jobs     []*job
	finished []*Migration // see Finish
	seq      uint64
}

// An Observer is notified of what an Operator does.
type Observer interface {
	Happened(wire.Event)
	MoveStarted(migration.Move)
	MoveDone(migration.Move) // not called for a move that is interrupted, or fails before the handover
	// SlotsEdited is called for the slots that a repair may take from an unreachable primary, without their keys.
	SlotsEdited(ranges ...slots.Range)
}

// Register adds the operator to the scheduler. Call it after creating the clients, because
// the operator allocates connection IDs from the same sequence.
func (o *Operator) Register() {
	o.id = o.Sched.Register(o)
	o.Net.SetReplyTargets(o.id, node.NewSockets(o.Sched, o.Nodes).ID())
}

// A session is one redis-cli process. It has at most one command in flight.
type session struct {
	*migration.Result // result of the current worker
	job               *job
	moves             []migration.Move // what the worker is moving; empty for a repair
	worker            worker
	mover             migration.Mover
	atomic            migration.AtomicMover
	cmd               migration.AdminCommand
	conns             []uint32 // connection to each node, or 0 if not connected

	pauseSeq    uint64 // sequence number of the current pause, or 0
	inFlightSeq uint64 // sequence number of the command in flight, or 0
	isHeld      bool   // the session waits for Operator.Step
	canceled    *job   // job of the command in flight, if that job was canceled
}

// A worker generates a sequence of commands and consumes their replies.
type worker interface {
	Next(*migration.AdminCommand) bool // returns false when finished
	HandleReply(*migration.AdminCommand)
}

// toolPart is the reserved part number that identifies the operator's messages.
const toolPart = 3 << 10

// Command returns the full command for a message sent by the operator.
func (o *Operator) Command(m *wire.Message) *migration.AdminCommand {
	return &o.sessions[m.Handle-1].cmd
}

// NewConn allocates a connection ID.
func (o *Operator) NewConn() uint32 { return o.Caller.NewConn() }

// start creates a job that executes plan, using up to t.Pace.Parallel sessions.
func (o *Operator) start(now sim.Time, t *Task, plan *migration.Plan) {
	if t.Tool.Atomic && o.Behavior.Atomic == versions.NotAtomic {
		o.Refuse(now, t, o.Version+" does not support atomic slot migration")
		return
	}
	j := o.newJob(now, t)
	j.Plan, j.Slots = plan.Moves, plan.Len()
	j.moves = slices.Clone(plan.Moves)
	o.recordStart(now, j)
	for range max(1, j.pace.Parallel) {
		if len(j.moves) > 0 {
			o.startMove(now, j, o.freeSession())
		}
	}
	if j.sessions == 0 {
		o.finishJob(now, j)
	}
}

// fix starts a job that closes open slots and assigns uncovered ones (redis-cli --cluster
// fix --cluster-fix-with-unreachable-masters).
func (o *Operator) fix(now sim.Time, t *Task) {
	primaries := o.Primaries()
	if len(primaries) == 0 {
		o.Refuse(now, t, "no primary is reachable")
		return
	}
	view := o.Nodes[primaries[0]].SlotMap()
	for id := range o.Nodes {
		if owner := slots.Owner(id); !slices.Contains(primaries, owner) {
			o.Observer.SlotsEdited(slots.Ranges(view, owner)...)
		}
	}
	j := o.newJob(now, t)
	j.fixer = migration.NewFixer(j.tool, primaries)
	o.recordStart(now, j)
	index := o.freeSession()
	s := o.sessions[index]
	s.job = j
	s.worker, s.moves = j.fixer, nil
	s.Result = &j.fixer.Result
	j.sessions++
	o.send(now, index)
}

// Refuse records that t was rejected for the given reason without being started.
func (o *Operator) Refuse(now sim.Time, t *Task, reason string) {
	j := o.newJob(now, t)
	j.StopReason, j.Stopped = reason, true
	o.recordStart(now, j)
	o.finishJob(now, j)
}

// newJob creates and registers a job for t.
func (o *Operator) newJob(now sim.Time, t *Task) *job {
	j := &job{Migration: Migration{Event: t.Event, Started: now, Ended: sim.Never}, event: t.Number, tool: t.Tool,
		pace: t.Pace}
	if t.Method == Drain {
		j.Drained = t.Nodes
	}
	o.jobs = append(o.jobs, j)
	return j
}

// recordStart adds the start of j to the timeline.
func (o *Operator) recordStart(now sim.Time, j *job) {
	o.Observer.Happened(wire.Event{At: now, Kind: wire.EventMigrationStarted, Node: slots.None, About: slots.None,
		A: int64(j.Slots), B: int64(j.event)})
}

// freeSession returns the index of an idle session, creating one if necessary.
func (o *Operator) freeSession() int {
	for i := range o.sessions {
		if o.sessions[i].job == nil && o.sessions[i].canceled == nil {
			return i
		}
	}
	o.sessions = append(o.sessions, &session{conns: make([]uint32, len(o.Nodes))})
	return len(o.sessions) - 1
}

// startMove starts j's next move on the session with the given index. A move
// covers one slot or, with atomic migration, all slots going from one node to
// another.
func (o *Operator) startMove(now sim.Time, j *job, index int) {
	s, next := o.sessions[index], j.moves[0]
	if s.job == nil {
		s.job = j
		j.sessions++
	}
	s.moves = s.moves[:0]
	if j.tool.Atomic {
		var ranges []slots.Range
		j.moves = slices.DeleteFunc(j.moves, func(m migration.Move) bool {
			same := m.Source == next.Source && m.Target == next.Target
			if same {
				ranges = append(ranges, m.Range)
				s.moves = append(s.moves, m)
			}
			return same
		})
		s.worker, s.Result = &s.atomic, &s.atomic.Result
		s.atomic.Pull = o.Behavior.Atomic == versions.AtomicPull
		s.atomic.Start(ranges, next.Source, next.Target)
	} else {
		j.moves[0].First++
		if next.First == next.Last {
			j.moves = j.moves[1:]
		}
		s.worker = &s.mover
		s.Result = &s.mover.Result
		s.mover.Tool = j.tool
		s.mover.Start(next.First, next.Source, next.Target, o.others(next.Source, next.Target))
		s.moves = append(s.moves, s.At)
	}
	for _, m := range s.moves {
		o.Observer.MoveStarted(m)
	}
	o.send(now, index)
}

// others returns all primaries except a and b.
func (o *Operator) others(a, b slots.Owner) []slots.Owner {
	return slices.DeleteFunc(o.Primaries(), func(n slots.Owner) bool { return n == a || n == b })
}

// send sends the session's next command, or finishes its move if there is none.
func (o *Operator) send(now sim.Time, index int) {
	s := o.sessions[index]
	if !s.worker.Next(&s.cmd) {
		o.finishMove(now, index)
		return
	}
	if s.conns[s.cmd.To] == 0 {
		s.conns[s.cmd.To] = o.NewConn()
	}
	s.job.Commands[s.cmd.Command]++
	o.seq++
	ref, m := o.Sched.New()
	*m = wire.Message{ID: wire.NewOpID(wire.ControlWorkload, o.seq), Part: toolPart, Start: now, Command: s.cmd.Command,
		Slot: s.cmd.Slot, Keys: uint16(len(s.cmd.Keys)), Process: o.Net.Hosts.ToolProcess(), Handle: uint32(index) + 1,
		Conn: s.conns[s.cmd.To], Next: ref}
	if s.cmd.Command == wire.MIGRATE {
		m.Size = o.Nodes[s.cmd.To].DB().MeanValueSize(s.cmd.Slot, s.cmd.Keys)
	}
	s.inFlightSeq = o.seq
	if timeout := s.job.tool.ReplyTimeout; timeout > 0 {
		o.setTimer(now.Add(timeout), index, s.inFlightSeq)
	}
	o.Net.ToNode(now, sim.ActorID(s.cmd.To), ref, m)
}

// pause suspends the session until the given time.
func (o *Operator) pause(at sim.Time, index int) {
	o.seq++
	o.sessions[index].pauseSeq = o.seq
	o.setTimer(at, index, o.seq)
}

// IsHeld reports whether a move is waiting for [Operator.Step].
func (o *Operator) IsHeld() bool {
	return slices.ContainsFunc(o.sessions, func(s *session) bool { return s.isHeld })
}

// Step continues the moves that are waiting because of [Operator.Stepwise].
func (o *Operator) Step(now sim.Time) {
	for index, s := range o.sessions {
		if s.isHeld {
			s.isHeld = false
			o.pause(now, index)
		}
	}
}

// setTimer schedules a wakeup for the pause or command with sequence number seq.
func (o *Operator) setTimer(at sim.Time, index int, seq uint64) {
	ref, m := o.Sched.New()
	*m = wire.Message{Kind: wire.MsgNextStep, Handle: uint32(index) + 1, ID: wire.OpID(seq)}
	o.Sched.Post(at, o.id, ref)
}

// leave detaches s from its job and ends the job if s was its last session.
func (o *Operator) leave(now sim.Time, s *session) {
	j := s.job
	s.job = nil
	j.sessions--
	if j.sessions == 0 {
		o.finishJob(now, j)
	}
}

// Wake processes the replies and timers in the operator's inbox.
func (o *Operator) Wake(now sim.Time) {
	for {
		ref, m, _ := o.Sched.Take(o.id)
		if m == nil {
			return
		}
		if m.Kind == wire.MsgNextStep {
			o.handleTimer(now, int(m.Handle)-1, uint64(m.ID))
			o.Sched.Free(ref)
			continue
		}
		o.handleReply(now, m)
		o.Sched.Free(ref)
	}
}

// handleTimer resumes a paused session or times out its command. Stale timers are ignored.
func (o *Operator) handleTimer(now sim.Time, index int, seq uint64) {
	switch s := o.sessions[index]; {
	case s.pauseSeq == seq:
		s.pauseSeq = 0
		o.send(now, index)
	case s.job != nil && s.inFlightSeq == seq:
		o.timeOut(now, s)
	}
}

// handleReply passes a reply to the session's worker and schedules the next command.
func (o *Operator) handleReply(now sim.Time, m *wire.Message) {
	index := int(m.Handle) - 1
	s := o.sessions[index]
	s.inFlightSeq = 0
	if s.canceled != nil {
		s.canceled.recordExecTime(m)
		s.canceled.trackTask(&s.cmd)
		s.canceled, s.conns[s.cmd.To] = nil, 0
		return
	}
	if s.cmd.Reply.Status == wire.OK {
		s.cmd.Reply.Status = m.Status
	}
	if m.Status == wire.ConnectionError {
		s.conns[s.cmd.To] = 0
	}
	s.job.recordExecTime(m)
	s.job.trackTask(&s.cmd)
	keys, bytes := s.Keys, s.Bytes
	s.worker.HandleReply(&s.cmd)
	s.job.Keys += int64(s.Keys - keys)
	s.job.Bytes += s.Bytes - bytes
	s.job.Commands[wire.RESTORE] += uint64(s.Keys - keys)
	endsStep := m.Command == wire.MIGRATE || m.Command == wire.SETSLOT && s.cmd.Action == wire.Migrating
	if o.Stepwise && endsStep && s.worker == &s.mover && !s.Failed {
		s.isHeld = true
		return
	}
	pause := s.job.tool.CommandTime
	if m.Command == wire.GETKEYSINSLOT || m.Command == wire.MIGRATE {
		pause += time.Duration(m.Keys) * s.job.tool.KeyTime
	}
	switch m.Command {
	case wire.MIGRATE:
		pause += s.job.pace.Pause.At(o.Pauses.At(o.seq))
	case wire.MIGRATESLOTS, wire.MIGRATIONIMPORT, wire.GETSLOTMIGRATIONS:
		pause += migration.PollInterval
	}
	o.pause(now.Add(pause), index)
}

// finishMove records the result of the session's move and starts the next one. A failure
// stops the job.
func (o *Operator) finishMove(now sim.Time, index int) {
	s := o.sessions[index]
	j, moved := s.job, 1
	switch s.worker {
	case &s.mover:
		if s.Keys > 0 {
			o.Observer.Happened(wire.Event{At: now, Kind: wire.EventKeysMoved, Node: s.At.Source, About: s.At.Target,
				A: int64(s.Keys), B: s.Bytes, C: int64(s.At.First)})
		}
	case &s.atomic:
		t := &s.atomic.Status
		j.recordTask(t)
		j.Reason = t.Reason
		moved = 0
		if t.State.IsFinal() {
			j.Retries += t.Retries
			j.tasks = slices.DeleteFunc(j.tasks, func(number int) bool { return number == t.Number })
		}
	default:
		j.Moved = j.fixer.Fixed
		j.Unfixed = j.fixer.Unfixed
		moved = 0
	}
	if !s.Failed || s.worker == &s.mover && s.mover.HandedOver() {
		for _, m := range s.moves {
			o.Observer.MoveDone(m)
		}
	}
	if !s.Failed {
		j.Moved += moved
	} else {
		j.Failures++
		if j.Failures == 1 {
			j.FirstFailure = s.Failure
		}
		j.At = s.At
		j.Stopped, j.moves = true, nil
	}
	if len(j.moves) > 0 {
		o.startMove(now, j, index)
		return
	}
	o.leave(now, s)
}

// finishJob marks j as ended and adds the outcome to the timeline.
func (o *Operator) finishJob(now sim.Time, j *job) {
	j.Ended = now
	kind := wire.EventMigrationDone
	if j.Stopped {
		kind = wire.EventMigrationFailed
	}
	o.Observer.Happened(
		wire.Event{At: now, Kind: kind, Node: slots.None, About: slots.None, A: int64(j.Moved), B: j.Keys,
			C: int64(j.event)},
	)
}
