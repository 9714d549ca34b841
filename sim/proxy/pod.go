package proxy

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A pod is one process of the proxy, with several threads. It is an actor.
//
// A worker does one thing after another, and sleeps if there is nothing to do. What nodes have answered goes before new
// requests: it comes on few connections, each of which is read to its end when its turn has come. If there are more
// workers than cores, those that have something to do take turns.
type pod struct {
	*Proxy
	id      sim.ActorID
	number  int
	born    sim.Time // when its process was started
	workers []worker
	idle    int              // cores that no worker has
	ready   sim.Ring[uint16] // workers that wait for one
	sent    []sim.Ref        // requests that nodes are asked about
}

// timeSlice is for how long a thread keeps its core while others wait for one: base_slice_ns of
// Linux's scheduler, on eight cores and more.
const timeSlice = 3 * time.Millisecond

// A worker is a thread.
type worker struct {
	requests, answers wire.Queue

	awake   bool // it has something to do
	running bool // it has a core, …
	current sim.Ref
	since   sim.Time // … since then
	woken   sim.Time
	busy    time.Duration // for how long it was awake, in the measured time
}

func newPod(p *Proxy, number int) *pod {
	d := &pod{Proxy: p, number: number, workers: make([]worker, p.Workers), idle: p.cores()}
	d.id = p.sched.Register(d)
	return d
}

// cores returns how many cores a pod has that its workers can use.
func (c *Config) cores() int {
	if c.CPUs == 0 {
		return c.Workers
	}
	return min(c.CPUs, c.Workers)
}

// Wake takes requests, the answers of nodes, and what a worker is done with.
func (d *pod) Wake(now sim.Time) {
	for {
		ref, m, _ := d.sched.Take(d.id)
		if m == nil {
			return
		}
		number := d.ends[m.Conn].worker
		w := &d.workers[number]
		switch {
		case m.Sent < d.born: // its connection was to the process before
			d.refuse(now, ref, m)
		case m.Kind == wire.Reply && d.stay(ref).own:
			d.answer(now, ref, m)
		case w.running && ref == w.current:
			d.worked(now, number, ref, m)
		default:
			d.take(now, number, ref, m)
		}
	}
}

// take queues a request or an answer for a worker, and wakes it.
func (d *pod) take(now sim.Time, number uint16, ref sim.Ref, m *wire.Message) {
	w := &d.workers[number]
	if m.Kind == wire.Request {
		*d.stay(ref) = stay{from: now}
		d.enqueue(ref, m)
		w.requests.Push(d.sched, ref)
	} else {
		w.answers.Push(d.sched, ref)
	}
	if !w.awake {
		w.awake, w.woken = true, now
		d.ready.Push(number)
		d.schedule(now)
	}
}

// next returns what a worker does next.
func (w *worker) next() *wire.Queue {
	if w.answers.Empty() {
		return &w.requests
	}
	return &w.answers
}

// schedule gives cores that are idle to the workers that have waited longest.
func (d *pod) schedule(now sim.Time) {
	for ; d.idle > 0 && d.ready.Len() > 0; d.ready.Drop() {
		d.idle--
		w := &d.workers[*d.ready.First()]
		w.running, w.since = true, now
		d.work(now, w)
	}
}

// work starts a worker on its next message.
func (d *pod) work(now sim.Time, w *worker) {
	w.current = w.next().Pop(d.sched)
	half := d.time.At(d.times.At(uint64(d.sched.At(w.current).ID))) / 2
	if d.sched.At(w.current).Kind == wire.Reply {
		half *= time.Duration(d.stay(w.current).commands)
	}
	d.sched.Post(now.Add(half), d.id, w.current)
}

// worked does what a worker has worked for: it sends a request on, or an answer back.
func (d *pod) worked(now sim.Time, number uint16, ref sim.Ref, m *wire.Message) {
	w := &d.workers[number]
	w.running = false
	if m.Kind == wire.Request {
		d.stay(ref).place = len(d.sent)
		d.sent = append(d.sent, ref)
		d.nodes.Serve(now, ref, d.process(number))
		d.stay(ref).own = m.Kind == wire.Reply
	} else {
		d.answer(now, ref, m)
	}
	switch {
	case w.next().Empty():
		w.sleep(d, now)
	case d.ready.Len() > 0 && now >= w.since.Add(timeSlice):
		d.ready.Push(number)
	default:
		w.running = true
		d.work(now, w)
		return
	}
	d.idle++
	d.schedule(now)
}

// sleep ends the time in which a worker has had something to do.
func (w *worker) sleep(d *pod, now sim.Time) {
	if w.awake {
		w.busy += d.span.Overlap(w.woken, now)
	}
	w.awake = false
}

// process returns which process of the pods' client a worker is.
func (d *pod) process(worker uint16) int { return d.number*d.Workers + int(worker) }

// back takes a request off the list of those that nodes are asked about.
func (d *pod) back(place int) {
	last := len(d.sent) - 1
	d.sent[place] = d.sent[last]
	d.stay(d.sent[place]).place = place
	d.sent = d.sent[:last]
}

// refuse tells an application that its connection is closed.
func (d *pod) refuse(now sim.Time, ref sim.Ref, m *wire.Message) {
	if m.Kind == wire.Reply && m.Verdict == wire.OK && m.Command == wire.GET && m.Flags&wire.Copied != 0 {
		d.truth.Forget(m.Copy)
	}
	m.Kind, m.Verdict, m.Wait, m.Work = wire.Reply, wire.Connection, 0, 0
	*d.stay(ref) = stay{from: now}
	d.reply(now, ref, m)
}

// Crash ends a pod's process, which is started again at once. Its applications' connections
// break; nodes carry out what they have been sent.
func (p *Proxy) Crash(now sim.Time, number int) {
	d := p.pods[number]
	d.born = now
	d.dropReplies(now)
	for i := range d.workers {
		w := &d.workers[i]
		for !w.next().Empty() {
			ref := w.next().Pop(p.sched)
			d.refuse(now, ref, p.sched.At(ref))
		}
		w.sleep(d, now)
		w.running = false
		p.nodes.Crash(now, d.process(uint16(i)))
	}
	d.idle, d.ready = p.cores(), sim.Ring[uint16]{}
	for _, ref := range d.sent {
		if m := p.sched.At(ref); m.Kind != wire.Closed {
			news, n := p.sched.New()
			*n = *m
			m.Kind = wire.Closed // the message stays until the nodes have answered
			d.refuse(now, news, n)
		}
	}
	p.reaccept(now, number)
}

// Busy returns for how long each worker has had something to do, in the measured time.
func (p *Proxy) Busy() (all []time.Duration) {
	for _, d := range p.pods {
		for i := range d.workers {
			w := d.workers[i]
			w.sleep(d, p.sched.Now())
			all = append(all, w.busy)
		}
	}
	return all
}

// Held calls f with every request that is in a pod and not on its way.
func (p *Proxy) Held(f func(*wire.Message)) {
	held := func(ref sim.Ref) { f(p.sched.At(ref)) }
	for _, d := range p.pods {
		for i := range d.workers {
			d.workers[i].requests.Each(p.sched, held)
			d.workers[i].answers.Each(p.sched, held)
		}
		for _, ref := range d.sent {
			held(ref)
		}
	}
	p.eachQueued(f)
}
