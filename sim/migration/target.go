package migration

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/replication"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An Import is the target's side of an atomic migration. Imported keys are invisible to
// clients until the target owns their slots.
type Import struct {
	task   *Task
	conn   uint32
	bytes  int64    // bytes received
	memory int64    // memory used by the imported keys
	heard  sim.Time // time of the last message from the source
}

// A pullRequest is a CLUSTER MIGRATION IMPORT that has not completed yet.
type want struct {
	task  *Task
	asked bool     // the request has been sent at least once
	next  sim.Time // earliest time of the next attempt
}

// pullRetryInterval is the minimum time between two requests for the same slots (asmCron).
const askPause = time.Second

// migrationImport executes CLUSTER MIGRATION IMPORT.
func (a *Atomic) wantSlots(o *Order) {
	t := &Task{Source: o.Node, Target: slots.Owner(a.ID), Ranges: slices.Clone(o.Ranges), Pull: true}
	a.newTask(t)
	a.wants = append(a.wants, &want{task: t})
	o.Answer.Task = *t
}

// Arriving returns the bytes received for imports in progress and the memory that their
// keys use.
func (a *Atomic) Arriving() (bytes, memory int64) {
	for _, i := range a.imports {
		bytes += i.bytes
		memory += i.memory
	}
	return bytes, memory
}

// Step handles a CLUSTER SYNCSLOTS message from another node (clusterCommandSyncSlots) and
// stores any error status in m. The primary argument gives this node's role.
func (a *Atomic) Step(now sim.Time, m *wire.Message, primary bool) sim.Time {
	t, what := a.Tasks[m.Call-1], Sync(m.Key)
	switch what {
	case Want:
		if !primary || len(a.exports) > 0 || !a.mayExport(t.Ranges) {
			m.Verdict = wire.TryAgain
			return now
		}
		return a.export(now, t)
	case Establish:
		if !primary || sim.ActorID(t.Target) != a.ID {
			m.Verdict = wire.ReadOnly
			return now
		}
		a.imports = append(a.imports, &Import{task: t, conn: m.Conn, heard: now})
		return now
	}
	k := slices.IndexFunc(a.imports, func(i *Import) bool { return i.conn == m.Conn })
	if k < 0 {
		if what != Abort {
			m.Verdict = wire.NoKey
		}
		return now
	}
	i := a.imports[k]
	i.heard = now
	switch {
	case what.HasData():
		if what == Piece {
			i.memory += replication.Share(t.Held, m.Value, t.Snapshot)
		}
		i.bytes += m.Value
		a.Out = append(a.Out, Action{Do: Replicate, At: now, Message: *m})
	case what == Paused && t.Pull, what == Granted:
		a.imports = slices.Delete(a.imports, k, k+1)
		a.wants = slices.DeleteFunc(a.wants, func(w *want) bool { return w.task == t })
		t.Keys, t.Bytes, t.Taken = 0, 0, true
		a.Out = append(a.Out, Action{Do: TakeSlots, At: now, Message: *m, Task: t})
	case what == Abort:
		a.imports = slices.Delete(a.imports, k, k+1)
	}
	return now
}

// ImportCron drops imports that have timed out or lost their connection, and advances the
// oldest pending CLUSTER MIGRATION IMPORT. Call it every 100 ms.
func (a *Atomic) ImportCron(now sim.Time) sim.Time {
	a.imports = slices.DeleteFunc(a.imports, func(i *Import) bool {
		return a.Refuses(a.ID, sim.ActorID(i.task.Source)) || now.Sub(i.heard) > a.Replication.ReplTimeout
	})
	if len(a.wants) > 0 {
		return a.ask(now, a.wants[0])
	}
	return now
}

// requestSlots asks the source to export the slots of pull, retrying if an earlier attempt
// failed. Later requests wait until this one is finished.
func (a *Atomic) ask(now sim.Time, w *want) sim.Time {
	t := w.task
	underWay := slices.ContainsFunc(a.imports, func(i *Import) bool { return i.task == t })
	switch {
	case t.State == Success:
		a.wants = a.wants[1:]
	case underWay, now < w.next:
	case w.asked && t.State > Queued && !t.State.Over():
		if a.Refuses(a.ID, sim.ActorID(t.Source)) {
			t.State = Queued
		}
	default:
		source := a.owner(t.Ranges)
		if source == slots.None || source == slots.Owner(a.ID) {
			a.wants = a.wants[1:]
			a.forget(w, wire.SlotsLost)
			return now
		}
		t.Source = source // the owner may have changed in a failover (asmStartImportTask)
		if w.asked {
			t.Retries++
		}
		w.asked, w.next = true, now.Add(askPause)
		now = now.Add(a.DialTime)
		a.send(now, source, t, a.NewConn(), Want, replication.Part{})
	}
	return now
}

// cancelPulls fails all pending pull requests. The sources are not notified, so they keep
// working on their own copies of the tasks until they detect the failure.
func (a *Atomic) forgetWants(reason wire.Reason) {
	for _, w := range a.wants {
		a.forget(w, reason)
	}
	a.wants = nil
}

func (a *Atomic) forget(w *want, reason wire.Reason) {
	failed := *w.task
	failed.State, failed.Reason = Failed, reason
	a.Tasks[failed.Number-1] = &failed
}
