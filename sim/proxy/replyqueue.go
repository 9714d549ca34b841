package proxy

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A replyQueue is the unanswered requests of a shared connection, linked through their stays. RESP does not number
// requests, so replies leave in this order. One slow reply delays all later ones, whatever their node (Envoy's
// ProxyFilter::onResponse, Twemproxy's rsp_send_next).
type replyQueue struct {
	first, last sim.Ref
	length      int
}

// enqueue appends a request to the queue of its connection.
func (p *Proxy) enqueue(request sim.Ref, m *wire.Message) {
	if !p.Applications.Shares(m) {
		return
	}
	l := &p.ends[m.Conn].replyQueue
	if l.length == 0 {
		l.first = request
	} else {
		p.stay(l.last).next = request
	}
	l.last = request
	l.length++
}

// dequeue takes the first request out of the queue of a connection.
func (p *Proxy) dequeue(conn uint32) sim.Ref {
	l := &p.ends[conn].replyQueue
	first := l.first
	l.first = p.stay(first).next
	l.length--
	return first
}

// answer sends a reply to its application, after all earlier ones of the connection.
func (d *pod) answer(now sim.Time, request sim.Ref, m *wire.Message) {
	if !d.Applications.Shares(m) {
		d.reply(now, request, m)
		return
	}
	d.stay(request).answered = true
	for conn := m.Conn; d.ends[conn].length > 0 && d.stay(d.ends[conn].first).answered; {
		first := d.dequeue(conn)
		d.reply(now, first, d.sched.At(first))
	}
}

// dropReplies empties the queues of a pod's connections, which break. Replies that waited there are lost.
func (d *pod) dropReplies(now sim.Time) {
	for conn := range d.ends {
		for int(d.ends[conn].pod) == d.number && d.ends[conn].length > 0 {
			if ref := d.dequeue(uint32(conn)); d.stay(ref).answered {
				d.refuse(now, ref, d.sched.At(ref))
			}
		}
	}
}

// eachQueued calls f with every reply that waits for one before it.
func (p *Proxy) eachQueued(f func(*wire.Message)) {
	for _, e := range p.ends {
		ref := e.first
		for range e.length {
			if p.stay(ref).answered {
				f(p.sched.At(ref))
			}
			ref = p.stay(ref).next
		}
	}
}
