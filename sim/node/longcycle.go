package node

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A cycle of a saturated node has thousands of commands, and lasts longer than until the next timer, so it is not
// plain. The plain commands that follow each other in it are still executed in batches. Those of the inbox stay there
// meanwhile: one entry of the cycle stands for a run of them.

// A runState says what an entry is a run of.
type runState uint8

const (
	noRun    runState = iota
	requests          // which have not been executed
	replies           // which have not been written
)

// runsLeast is how many requests of the inbox a cycle must have for runs to be worth it.
const runsLeast = 16

// listsRuns reports whether the cycle that begins now has runs, instead of a message for each request of the inbox.
// Runs stop once the process closes connections, since receive may then answer a request for the kernel.
func (s *server) listsRuns(now sim.Time) bool {
	b := s.inbox
	b.Wanted = b.Wanted && s.servesPlainly()
	return b.Len() >= runsLeast && b.At(runsLeast-1).Due <= now && b.Wanted && s.repl.Primary &&
		s.stream.Len() == 0 && s.process.severed == 0
}

// listRun adds the first requests of the inbox to the cycle: at most so many, that have come by now and before the
// messages of a list. It returns how many.
func (s *server) listRun(now sim.Time, taken []sim.Delivery, most int) int {
	first := s.inbox.Listed()
	n := sort.Search(min(most, s.inbox.Len()), func(i int) bool {
		p := s.inbox.At(first + i)
		return p.Due > now || len(taken) > 0 && taken[0].Before(p.Delivery)
	})
	if n > 0 {
		s.ready = append(s.ready, entry{run: requests, first: uint32(first), last: uint32(first + n)})
		s.Net.List(s.id, n)
	}
	return n
}

// unfold returns an entry with a message for a request of a run.
func (s *server) unfold(run *entry, place uint32) entry {
	ref, m := s.Net.Message(s.inbox.At(int(place)))
	if run.run == replies {
		m.Kind, m.Owner = wire.Reply, s.shard
	}
	return entry{m: m, ref: ref}
}

// split cuts the i-th entry, a run, in three: what is before one of its requests, a message with that, and the rest.
func (s *server) split(i int, place uint32) {
	run := s.ready[i]
	s.ready[i].last, run.first = place, place+1
	s.ready = slices.Insert(s.ready, i+1, s.unfold(&run, place), run)
}

// unfoldAll makes messages of all that the process has polled without one.
func (s *server) unfoldAll() {
	var all []entry
	for _, e := range s.ready {
		if e.run == noRun {
			all = append(all, e)
		}
		for place := e.first; e.run != noRun && place < e.last; place++ {
			all = append(all, s.unfold(&e, place))
		}
	}
	s.ready = all
	s.Net.Drop(s.id, s.inbox.Listed())
	s.aeApiPoll(s.polledUntil)
}

// Plain calls f with every request for the node that has no message, and has not been answered.
func (n *Node) Plain(f func(*wire.Plain)) {
	each := func(from, to int) {
		for place := from; place < to; place++ {
			f(n.inbox.At(place))
		}
	}
	for _, e := range n.ready {
		if e.run != noRun {
			each(int(e.first), int(e.last))
		}
	}
	each(n.inbox.Listed(), n.inbox.Listed()+n.inbox.Len())
}

// executeSome executes the first of some jobs from an instant on: those that are plain, and do not halt the cycle. It
// returns their number, and when they are done.
func (s *server) executeSome(jobs []job, at sim.Time) (int, sim.Time) {
	jobs = s.priceJobs(jobs)
	limit, measured, n := min(s.cycle.limit, s.Meter.steadyUntil(at)), s.Meter.measuring(at), 0
	for ; n < len(jobs) && at.Add(s.Costs.Read+jobs[n].work) <= limit; n++ {
		at = at.Add(s.Costs.Read + jobs[n].work)
		jobs[n].cycle, jobs[n].executed = 0, at
	}
	if n > 0 {
		s.common.batch.cycles[0].began = 0 // the cycle is not ahead of the clock
		s.executeJobs(jobs[:n], measured)
	}
	return n, at
}

// readRun does what readQueries does for the next entry, a run. A request that needs more is split off, and is next.
func (s *server) readRun(at sim.Time) sim.Time {
	c := &s.cycle
	place, end := int(s.ready[c.next].first), int(s.ready[c.next].last)
	for most := batchLeast; place < end && s.repl.Primary && s.servesPlainly(); most = min(4*most, batchTarget) {
		var n int
		n, at = s.executeSome(s.listInbox(place, min(end, place+most), sim.Never), at)
		if place += n; n < most {
			break
		}
	}
	if place < end {
		s.split(c.next, uint32(place))
	}
	s.ready[c.next].run = replies
	c.next++
	return at
}

// readPlain does the same for connections that follow each other and have sent one plain command each, as a message.
func (s *server) readPlain(at sim.Time) sim.Time {
	c := &s.cycle
	if c.whileBlocked || !s.repl.Primary || s.onlyRequest(&s.ready[c.next]) == nil || !s.servesPlainly() {
		return at
	}
	for most := batchLeast; ; most = min(4*most, batchTarget) { // so that little is in vain where few are plain
		ready, n := s.ready[c.next:min(len(s.ready), c.next+most)], 0
		for ; n < len(ready); n++ {
			if m := s.onlyRequest(&ready[n]); m == nil || !s.listMessage(n, m) {
				break
			}
		}
		n, at = s.executeSome(s.common.batch.jobs[:n], at)
		for i := range ready[:n] {
			if ready[i].m == nil {
				s.takeOnly(&ready[i])
			}
		}
		if c.next += n; n < most {
			return at
		}
	}
}

// onlyRequest returns the request of a connection that has sent just one, which one read takes; else nil.
func (nw *networking) onlyRequest(e *entry) *wire.Message {
	if e.m != nil {
		if e.m.Kind != wire.Request {
			return nil
		}
		return e.m
	}
	if e.run != noRun {
		return nil
	}
	c := &nw.conns[e.conn]
	if c.in.Length != 1 || c.read > 0 {
		return nil
	}
	if m := nw.Sched.At(c.in.First); m.RequestBytes() <= readBytesMax {
		return m
	}
	return nil
}

// takeOnly reads that request from a connection that others may share.
func (nw *networking) takeOnly(e *entry) {
	c := &nw.conns[e.conn]
	e.first = uint32(len(nw.replies))
	nw.replies = append(nw.replies, c.in.Pop(nw.Sched))
	e.last, c.ready, c.resumed = e.first+1, false, false
}

// firstWrite returns the place of the first write of a run, and whether there is one.
func (s *server) firstWrite(run *entry) (uint32, bool) {
	for place := run.first; place < run.last; place++ {
		if s.inbox.At(int(place)).Command.Writes() {
			return place, true
		}
	}
	return 0, false
}

// writeRun does what writeReplies does for a run, from its end. It leaves the replies from the first that would halt
// the cycle, or that takes more than a latency to reach its client.
//
//go:noinline
func (s *server) writeRun(at sim.Time, run *entry) sim.Time {
	limit, most := min(s.cycle.limit, s.process.killAt), cmp.Or(s.WriteBytesMax, math.MaxInt64)
	for answers := s.common.batch.answers[:batchTarget]; run.first < run.last && s.Net.Indifferent(); {
		n := 0
		for ; n < min(len(answers), int(run.last-run.first)); n++ {
			p := s.inbox.At(int(run.last) - 1 - n)
			bytes := p.ReplyBytes()
			written := at.Add(s.Costs.writing(bytes))
			if bytes > most || written > limit {
				break
			}
			if at, answers[n].Plain, answers[n].Left = written, p, written; s.Meter.measuring(at) {
				s.usage.answered(p.Command, bytes, at.Sub(p.Due))
			}
		}
		s.Net.ToClients(answers[:n])
		if run.last -= uint32(n); n < len(answers) {
			break
		}
	}
	return at
}
