package queue

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Store is the keyspace of the node that executes a command on a queue.
//
// Only a queue's own key is simulated in the Store. The state that Redis keeps elsewhere, such as a
// marker or a consumer group's position in a stream, is in the [Backlog]. Changes to other keys,
// such as the list of jobs in progress, are replicated but not stored.
type Store interface {
	// Length returns the number of elements at k, and whether the node has that key.
	Length(at sim.Time, k wire.KeyRef) (n int, found bool)
	// Keys returns the keys of m. The result is valid until the Store is used again.
	Keys(m *wire.Message) []wire.KeyRef
	// Calls returns the commands of script or transaction m, or nil if they are unknown.
	Calls(m *wire.Message) []wire.Call
	// Write executes and replicates write m, and reports whether it changed anything.
	Write(at sim.Time, m *wire.Message) bool
	// Propagate only replicates m, which has made the given calls if it is a script. It sets m.Offset.
	Propagate(m *wire.Message, calls []wire.Call)
	// Apply only makes the changes of write m, which has already been replicated.
	Apply(at sim.Time, m *wire.Message)
}

// Has reports whether key is a queue. It returns false if r is nil.
func (r *Registry) Has(key wire.Key) bool {
	return r != nil && slices.ContainsFunc(r.Backlogs, func(b *Backlog) bool { return b.Has(key) })
}

// Source returns the backlog from which operation id takes its jobs. It returns nil if r is nil or the
// operation does not belong to a queue.
func (r *Registry) Source(id wire.OpID) *Backlog {
	if r == nil || r.groups[id.Workload()] == nil {
		return nil
	}
	return r.BacklogOf(r.groups[id.Workload()])
}

// Available returns the number of elements that blocking operation id can take from k. That is the
// length of the key, unless the operation reads a stream or waits for a marker. The Registry may be nil.
func (r *Registry) Available(at sim.Time, id wire.OpID, k wire.KeyRef, s Store) int {
	b := r.Source(id)
	length, found := s.Length(at, k)
	switch {
	case b != nil && r.groups[id.Workload()].Protocol.UsesMarker():
		b.Sync(at, k.Key, length)
		if b.queue(k.Key).marker {
			return 1
		}
	case b != nil:
		return b.waiting(at, id, k, s)
	case found:
		return length
	}
	return 0
}

// waiting returns the number of jobs that s holds for operation id in queue k.
func (b *Backlog) waiting(at sim.Time, id wire.OpID, k wire.KeyRef, s Store) int {
	length, found := s.Length(at, k)
	if !found {
		return 0
	}
	b.Sync(at, k.Key, length)
	return b.Len(id, k.Key)
}

// takesJob reports whether m, a step of group g, takes a job from s.
func (r *Registry) takesJob(at sim.Time, m *wire.Message, g *Group, step Step, s Store) bool {
	return g.Protocol.TakesJob(step) && r.BacklogOf(g).waiting(at, m.ID, keyOf(m), s) > 0
}

func keyOf(m *wire.Message) wire.KeyRef { return wire.KeyRef{Key: m.Key, Slot: m.Slot} }

// ScriptTime reports whether m is a step whose cost does not depend on the length of its queue,
// because it runs one of the library's scripts or touches only the jobs in progress. If so, it returns
// the measured time of the script, or 0 if there is none.
func (r *Registry) ScriptTime(at sim.Time, m *wire.Message, s Store) (measured time.Duration, fixed bool) {
	g, step := r.StepOf(m.ID)
	if g == nil || !m.Command.IsLua() && (step != Finish || !m.Command.HasKeys()) {
		return 0, false
	}
	measured = g.Protocol.Requests[step].Script.Time
	if r.takesJob(at, m, g, step, s) {
		measured += g.Protocol.Fetch.Time
	}
	return measured, true
}

// Write is like [Store.Write] for a write to a queue, but also keeps the backlogs up to date. A stream
// has a backlog for each consumer group.
func (r *Registry) Write(at sim.Time, m *wire.Message, s Store) (wrote bool) {
	group, step := r.StepOf(m.ID)
	keys := []wire.KeyRef{keyOf(m)}
	if group == nil && m.Keys > 1 && len(s.Calls(m)) > 0 { // The script runs for each key.
		keys = slices.Clone(s.Keys(m))
	}
	before, existed := make([]int, 0, 1), make([]bool, 0, 1)
	for _, k := range keys {
		length, found := s.Length(at, k)
		before, existed = append(before, length), append(existed, found)
		for _, b := range r.Backlogs {
			if b.Has(k.Key) {
				b.Sync(at, k.Key, length)
			}
		}
	}
	if group != nil {
		wrote = r.writeStep(at, m, group, step, s)
	} else {
		wrote = s.Write(at, m)
	}
	for i, k := range keys {
		after, exists := s.Length(at, k)
		for _, b := range r.Backlogs {
			if !b.Has(k.Key) {
				continue
			}
			growth := after - before[i]
			if group != nil && !b.Stream && exists && !existed[i] { // Any earlier jobs were lost with their key.
				b.Sync(at, k.Key, 0)
				growth = after
			}
			if b.Stream { // XADD may have trimmed other entries, so the length does not show what was added.
				growth = max(growth, countCalls(m, s, i == 0, addsToStream))
			}
			for range growth {
				b.Add(at, k.Key)
				b.queue(k.Key).marker = true
			}
			if growth < 0 && !b.Stream && (group != nil || countCalls(m, s, i == 0, takesElements) > 0) {
				for range -growth {
					b.Take(at, m.ID, k.Key)
				}
			}
			b.Drop(at, k.Key, after)
		}
	}
	return wrote
}

func addsToStream(c wire.Command) bool { return c.Adds() && c.AppliesTo("stream") }

// takesElements is false for commands that discard jobs, such as LTRIM and DEL.
func takesElements(c wire.Command) bool { return c.Removes() || c.Moves() }

// countCalls returns the number of matching commands that m runs on one of its keys, itself or in its script.
func countCalls(m *wire.Message, s Store, isFirstKey bool, match func(wire.Command) bool) (n int) {
	if match(m.Command) {
		return 1
	}
	for _, call := range s.Calls(m) {
		if match(call.Command) && (isFirstKey || !call.Once) {
			n++
		}
	}
	return n
}

// writeStep executes m, a step of group g, and reports whether it changed anything.
func (r *Registry) writeStep(at sim.Time, m *wire.Message, g *Group, step Step, s Store) bool {
	p, q := g.Protocol, r.BacklogOf(g).queueFor(m.ID, m.Key)
	effect, calls := *m, p.Requests[step].Script.Calls
	takes := r.takesJob(at, m, g, step, s)
	switch {
	case step == Add && m.Command.IsLua():
		effect.Command = wire.LPUSH
	case takes:
		r.Deliver(at, m)
		if m.Command.IsLua() || m.Command.Moves() {
			m.Arg, effect.Command = 0, wire.LPOP
		}
		q.marker = true
		calls = slices.Concat(calls, p.Fetch.Calls)
	case p.TakesJob(step):
		m.Flags |= wire.FlagNil
		if step == Claim {
			return false
		}
	case step == Wait:
		q.marker = false
	}
	s.Propagate(m, calls)
	if step == Add || takes {
		effect.Offset = m.Offset
		s.Apply(at, &effect)
	} else {
		m.Flags |= wire.FlagRefill // Losing this write loses no job.
	}
	return true
}

// Deliver sets m.Arg to the number of jobs that a consumer's command m takes. It takes the entries of a
// stream itself, because their delivery does not change the length of the key. It does nothing if r is
// nil or m does not come from a consumer.
func (r *Registry) Deliver(at sim.Time, m *wire.Message) {
	b := r.Source(m.ID)
	if b == nil {
		return
	}
	m.Arg = min(m.Command.Count(m.Arg), uint32(b.Len(m.ID, m.Key)))
	for i := uint32(0); b.Stream && i < m.Arg; i++ {
		b.Take(at, m.ID, m.Key)
	}
}
