package operator

import (
	"cmp"
	"time"

	"hotslot/sim"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A job is one operator task in progress: a set of slot moves or a repair.
type job struct {
	Migration
	event    int
	tool     migration.Tool
	pace     Pace
	moves    []migration.Move // moves not yet started
	fixer    *migration.Fixer // nil unless the job is a repair
	sessions int              // sessions working on the job
	tasks    []int            // numbers of the atomic tasks whose end the tool has not seen
}

// A Migration records the progress and outcome of an operator task.
type Migration struct {
	Event          string           // name of the scenario event that started the task
	Started, Ended sim.Time         // Ended is sim.Never while the task is running
	Plan           []migration.Move // nil for a repair
	Drained        []slots.Owner    // the primaries that a drain empties
	Slots          int              // slots in the plan
	Moved          int              // slots moved, or repaired in the case of a fix
	Keys           int64
	Bytes          int64                    // total size of the moved values
	Commands       [wire.NumCommands]uint64 // commands sent by the tool, plus one RESTORE per moved key
	// ExecTime is the total server execution time of each command, as in INFO commandstats.
	ExecTime [wire.NumCommands]time.Duration
	// MaxExecTime is the longest execution time of each command. A node is blocked
	// while it executes a command.
	MaxExecTime [wire.NumCommands]time.Duration

	FirstFailure migration.AdminReply // first reply that caused a move to fail
	Failures     int                  // number of failed moves
	At           migration.Move       // last failed move; only the first range for an atomic move
	Stopped      bool                 // the task ended early
	StopReason   string               // why the task was rejected or interrupted

	// Statistics for atomic slot migration.
	PeakBuffered int64         // peak bytes of writes buffered for the target
	Fork, Pause  time.Duration // longest fork stall and longest write pause on a source
	Retries      int           // number of times a target requested the slots again
	Reason       wire.Reason   // failure reason reported by the most recent task

	Unfixed []slots.Slot // open slots that redis-cli --cluster fix cannot repair

	// Projected, if not 0, is the time of the whole task, of which the run has had only a stretch. The totals are then
	// those of the whole task too. It is set after the run.
	Projected time.Duration
}

// Duration returns the projected time of m, or else the time that it has taken by the given end of the run.
func (m *Migration) Duration(end sim.Time) time.Duration {
	return cmp.Or(m.Projected, max(0, min(m.Ended, end).Sub(m.Started)))
}

// IsUnfinished reports whether m has neither ended nor been projected to its end.
func (m *Migration) IsUnfinished() bool { return m.Ended == sim.Never && m.Projected == 0 }

// recordExecTime adds the execution time reported in reply to the totals.
func (m *Migration) recordExecTime(reply *wire.Message) {
	m.ExecTime[reply.Command] += reply.ExecTime
	m.MaxExecTime[reply.Command] = max(m.MaxExecTime[reply.Command], reply.ExecTime)
}

// recordTask adds the statistics of an atomic task and, if it has succeeded, its slots and keys.
func (m *Migration) recordTask(t *migration.Task) {
	m.PeakBuffered = max(m.PeakBuffered, t.PeakBuffered)
	m.Fork = max(m.Fork, t.Fork)
	m.Pause = max(m.Pause, t.Pause)
	if t.State == migration.Success {
		m.Moved += t.Len()
		m.Keys += int64(t.Keys)
		m.Bytes += t.Bytes
		m.Commands[wire.RESTORE] += uint64(t.Keys)
	}
}

// trackTask adds to j.tasks if cmd has started an atomic task.
func (j *job) trackTask(cmd *migration.AdminCommand) {
	if number := cmd.Reply.Task.Number; number > 0 && cmd.Command != wire.GETSLOTMIGRATIONS {
		j.tasks = append(j.tasks, number)
	}
}

// Finish fixes the result of [Operator.Migrations], since later progress would be without load. It counts the atomic
// tasks that are still running, or that ended after their tool had stopped polling, because the servers carry on
// without it. Call it once, at the end of the measurement window.
func (o *Operator) Finish() {
	o.finished = []*Migration{}
	for _, j := range o.jobs {
		m := j.Migration
		for _, number := range j.tasks {
			t := o.Nodes[0].Shared().AtomicTask(number)
			m.recordTask(&t)
			m.Retries += t.Retries
		}
		o.finished = append(o.finished, &m)
	}
}

// RoundTrips returns the number of network round trips: one for each command that the tool
// sent, plus one between source and target for each MIGRATE.
func (m *Migration) RoundTrips() (n uint64) {
	for c, sent := range m.Commands {
		if wire.Command(c) != wire.RESTORE {
			n += sent
		}
	}
	return n + m.Commands[wire.MIGRATE]
}

// Pace controls how aggressively an operator runs a migration. The zero value moves one
// slot at a time without throttling, like redis-cli.
type Pace struct {
	Parallel int              // number of concurrent sessions; 0 means 1
	Pause    sim.Distribution // delay after each batch of keys
}

// Migrations returns a record of every task, in start order. It returns nil if o is nil.
func (o *Operator) Migrations() (all []*Migration) {
	if o == nil {
		return nil
	}
	if o.finished != nil {
		return o.finished
	}
	for _, j := range o.jobs {
		all = append(all, &j.Migration)
	}
	return all
}
