package proxy

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A replyQueue lists the unanswered requests of a pipelined connection, linked by
// requestState.next. RESP has no request IDs, so replies must leave in this order,
// and one slow node delays the replies from all others (head-of-line blocking).
type replyQueue struct {
	first, last sim.Ref
	length      int
}

// pushUnanswered adds a request to its connection's queue, if the connection is pipelined.
func (p *Proxy) pushUnanswered(ref sim.Ref, m *wire.Message) {
	if !p.Applications.UsesSharedConn(m) {
		return
	}
	q := &p.conns[m.Conn].replies
	if q.length == 0 {
		q.first = ref
	} else {
		p.request(q.last).next = ref
	}
	q.last = ref
	q.length++
}

// popUnanswered removes and returns the oldest request in q.
func (p *Proxy) popUnanswered(q *replyQueue) sim.Ref {
	first := q.first
	q.first = p.request(first).next
	q.length--
	return first
}

// replyInOrder sends reply m as soon as all earlier replies on its connection have been sent.
func (pd *pod) replyInOrder(now sim.Time, ref sim.Ref, m *wire.Message) {
	p := pd.proxy
	if !p.Applications.UsesSharedConn(m) {
		pd.sendReply(now, ref, m)
		return
	}
	p.request(ref).replyReady = true
	for id := m.Conn; p.conns[id].replies.length > 0 && p.request(p.conns[id].replies.first).replyReady; {
		first := p.popUnanswered(&p.conns[id].replies)
		pd.sendReply(now, first, p.sched.At(first))
	}
}

// dropQueuedReplies empties the reply queues of a crashed pod. Replies that were
// waiting in them become connection errors.
func (pd *pod) dropQueuedReplies(now sim.Time) {
	p := pd.proxy
	for i := range p.conns {
		for int(p.conns[i].pod) == pd.index && p.conns[i].replies.length > 0 {
			if ref := p.popUnanswered(&p.conns[i].replies); p.request(ref).replyReady {
				pd.resetConn(now, ref, p.sched.At(ref))
			}
		}
	}
}

// eachQueuedReply calls f for every reply that is waiting behind an earlier request.
func (p *Proxy) eachQueuedReply(f func(sim.Ref)) {
	for _, c := range p.conns {
		ref := c.replies.first
		for range c.replies.length {
			if p.request(ref).replyReady {
				f(ref)
			}
			ref = p.request(ref).next
		}
	}
}
