package loadgen

import (
	"iter"
	"math/rand/v2"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/wire"
)

// Intercept applies the workloads' local caches and write buffers to the operations of a run of the given length.
// It marks the operations that a process answers itself, and inserts those that flush a buffer.
//
// It does not wait for replies, so a value counts as cached as soon as a read has missed it.
func Intercept(ops iter.Seq[*Operation], all []*Workload, seed uint64, length time.Duration) iter.Seq[*Operation] {
	return func(yield func(*Operation) bool) {
		random := rand.New(rand.NewPCG(seed, 0))
		var states []*localState
		for _, w := range all {
			if w.HasLocalState() {
				states = append(states, newLocalState(w, random))
			}
		}
		for op := range ops {
			if !flushUntil(states, op.Due, yield) {
				return
			}
			for _, s := range states {
				if s.workload != op.Workload {
					continue
				}
				if full := s.intercept(op); full != nil && !yield(full) {
					return
				}
			}
			if !yield(op) {
				return
			}
		}
		flushUntil(states, length, yield)
	}
}

// HasLocalState reports whether the client processes cache values or buffer increments for w.
func (w *Workload) HasLocalState() bool { return w.cache.Entries > 0 || w.Settings.FlushInterval > 0 }

// A localState holds the caches and buffers of one workload, by process.
type localState struct {
	workload *Workload
	random   *rand.Rand
	ttl      *sim.Quantiles
	caches   []*simplelru.LRU[cachedReply, time.Duration] // when each value expires
	buffers  []map[member]*Operation
	flushes  int // so far, by all processes
}

// A cachedReply identifies an entry of a local cache. All reads of a workload with one command have the same form.
type cachedReply struct {
	key     wire.Key
	command wire.Command
}

func replyTo(c wire.Command, key wire.Key) cachedReply {
	return cachedReply{key, cache.FormOf(&wire.Op{Command: c}).Command}
}

// A member is a string, or one element of a collection.
type member struct {
	key     wire.Key
	element int
}

func newLocalState(w *Workload, random *rand.Rand) *localState {
	s := &localState{workload: w, random: random, ttl: w.cache.TTL.Quantiles()}
	for range w.processes {
		values, _ := simplelru.NewLRU[cachedReply, time.Duration](max(1, w.cache.Entries), nil) // fails only for size 0
		s.caches = append(s.caches, values)
		s.buffers = append(s.buffers, map[member]*Operation{})
	}
	return s
}

// intercept runs op in a random process. If that fills a buffer, it returns the operation that flushes it.
func (s *localState) intercept(op *Operation) *Operation {
	w, process := s.workload, s.random.IntN(len(s.caches))
	values := s.caches[process]
	if op.Command.Writes() && w.cache.DropsOwnWrites() {
		for _, ref := range op.Refs {
			for _, c := range w.Sent {
				values.Remove(replyTo(c, ref.Key))
			}
		}
	}
	switch {
	case op.Pages > 1:
	case w.Settings.FlushInterval > 0 && op.Command.Accumulates() && op.Keys == 1:
		return s.buffer(op, s.buffers[process])
	case w.cache.Entries > 0 && op.Command.IsCacheable():
		var wanted []wire.KeyRef
		for _, ref := range op.Refs {
			reply := replyTo(op.Command, ref.Key)
			if expires, found := values.Get(reply); !found || op.Due >= expires && w.cache.TTL.Mean() > 0 {
				jitter := 1 + w.cache.Jitter*(2*s.random.Float64()-1)
				values.Add(reply, op.Due+time.Duration(jitter*float64(s.ttl.At(s.random.Uint64()))))
				wanted = append(wanted, ref)
			}
		}
		op.IsLocal = wanted == nil
		if !op.IsLocal {
			op.Refs = wanted
		}
	}
	return nil
}

// buffer adds op to the pending increments of the same member. It returns the combined operation once
// flush_count increments have accumulated.
func (s *localState) buffer(op *Operation, buffer map[member]*Operation) *Operation {
	settings := s.workload.Settings
	m := member{op.Key, s.random.IntN(max(1, settings.Elements))}
	if buffer[m] == nil {
		buffer[m] = new(*op)
	}
	flush := buffer[m]
	flush.Merged++
	op.IsLocal = true
	if flush.Merged != settings.FlushCount {
		return nil
	}
	delete(buffer, m)
	flush.Due = op.Due
	return flush
}

// nextFlush returns the time of the next flush. The processes take turns, evenly spaced.
func (s *localState) nextFlush() time.Duration {
	return s.workload.Settings.FlushInterval * time.Duration(s.flushes+1) / time.Duration(len(s.buffers))
}

// flushUntil yields the flushes that are due before end, in order of time. It returns false if yield does.
func flushUntil(states []*localState, end time.Duration, yield func(*Operation) bool) bool {
	for {
		var first *localState
		due := end
		for _, s := range states {
			if s.workload.Settings.FlushInterval > 0 && s.nextFlush() < due {
				first, due = s, s.nextFlush()
			}
		}
		if first == nil {
			return true
		}
		buffer := first.buffers[first.flushes%len(first.buffers)]
		for _, flush := range buffer {
			flush.Due = due
			if !yield(flush) {
				return false
			}
		}
		clear(buffer)
		first.flushes++
	}
}
