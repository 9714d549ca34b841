package proxy

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/host"
	"hotslot/sim/wire"
)

// A pod is one multithreaded proxy process.
//
// Each worker handles one message at a time. It prefers replies from nodes to new
// requests, because replies arrive on a few connections that it drains
// completely. If there are more runnable workers than cores, they take turns.
type pod struct {
	proxy     *Proxy
	id        sim.ActorID
	index     int
	startedAt sim.Time

	workers   []worker
	idleCores int
	runQueue  sim.Ring[uint16] // workers waiting for a core
	forwarded []sim.Ref        // requests waiting for the cluster, in no particular order
}

// A worker is one thread of a pod.
type worker struct {
	requests, replies wire.Queue

	runnable      bool // the worker has work, whether or not it has a core
	runnableSince sim.Time
	busyTime      time.Duration // time spent runnable within the measured span

	running    bool     // the worker has a core and is handling a message
	sliceStart sim.Time // when the worker got its core
	current    sim.Ref
}

// nextQueue returns the queue from which w takes its next message.
func (w *worker) nextQueue() *wire.Queue {
	if w.replies.Empty() {
		return &w.requests
	}
	return &w.replies
}

func newPod(p *Proxy, index int) *pod {
	pd := &pod{proxy: p, index: index, workers: make([]worker, p.Workers), idleCores: p.cores()}
	pd.id = p.sched.Register(pd)
	return pd
}

// Wake handles new requests, results from the cluster, and messages that a worker has finished processing.
func (pd *pod) Wake(now sim.Time) {
	p := pd.proxy
	for ref, m, _ := p.sched.Take(pd.id); m != nil; ref, m, _ = p.sched.Take(pd.id) {
		i := p.conns[m.Conn].worker
		switch w := &pd.workers[i]; {
		case m.Sent < pd.startedAt: // sent on a connection from before the crash
			pd.resetConn(now, ref, m)
		case m.Kind == wire.MsgReply && p.request(ref).cacheHit:
			pd.replyInOrder(now, ref, m)
		case w.running && ref == w.current:
			pd.finishMessage(now, i, ref, m)
		default:
			pd.enqueue(now, i, ref, m)
		}
	}
}

// enqueue gives a request or reply to worker i and wakes the worker.
func (pd *pod) enqueue(now sim.Time, i uint16, ref sim.Ref, m *wire.Message) {
	p, w := pd.proxy, &pd.workers[i]
	if m.Kind == wire.MsgRequest {
		*p.request(ref) = requestState{arrived: now}
		p.pushUnanswered(ref, m)
		w.requests.Push(p.sched, ref)
	} else {
		w.replies.Push(p.sched, ref)
	}
	if !w.runnable {
		w.runnable, w.runnableSince = true, now
		pd.runQueue.Push(i)
		pd.schedule(now)
	}
}

// schedule gives idle cores to the workers that have waited longest.
func (pd *pod) schedule(now sim.Time) {
	for ; pd.idleCores > 0 && pd.runQueue.Len() > 0; pd.runQueue.Drop() {
		pd.idleCores--
		w := &pd.workers[*pd.runQueue.First()]
		w.sliceStart = now
		pd.startMessage(now, w)
	}
}

// startMessage starts w on its next message, which is delivered to the pod again when the work is done.
func (pd *pod) startMessage(now sim.Time, w *worker) {
	p := pd.proxy
	w.running, w.current = true, w.nextQueue().Pop(p.sched)
	m := p.sched.At(w.current)
	cost := p.serviceTime.At(p.serviceDraws.At(uint64(m.ID))) / 2
	if m.Kind == wire.MsgReply {
		cost *= time.Duration(p.request(w.current).commands)
	}
	p.sched.Post(now.Add(cost), pd.id, w.current)
}

// finishMessage forwards the request or reply that worker i has processed. The
// worker then continues, yields its core or goes to sleep.
func (pd *pod) finishMessage(now sim.Time, i uint16, ref sim.Ref, m *wire.Message) {
	p, w := pd.proxy, &pd.workers[i]
	w.running = false
	if m.Kind == wire.MsgRequest {
		p.request(ref).forwardedIndex = len(pd.forwarded)
		pd.forwarded = append(pd.forwarded, ref)
		p.backend.Serve(now, ref, pd.process(int(i)))
		p.request(ref).cacheHit = m.Kind == wire.MsgReply // only a cache hit completes before Serve returns
	} else {
		pd.replyInOrder(now, ref, m)
	}
	switch {
	case w.nextQueue().Empty():
		pd.sleep(now, w)
	case pd.runQueue.Len() > 0 && now >= w.sliceStart.Add(host.TimeSlice):
		pd.runQueue.Push(i)
	default:
		pd.startMessage(now, w)
		return
	}
	pd.idleCores++
	pd.schedule(now)
}

// sleep marks w as having no work and updates its busy time.
func (pd *pod) sleep(now sim.Time, w *worker) {
	if w.runnable {
		w.busyTime += pd.proxy.span.Overlap(w.runnableSince, now)
	}
	w.runnable = false
}

// process returns a worker's process number in the cluster client.
func (pd *pod) process(worker int) int { return pd.index*len(pd.workers) + worker }

// removeForwarded deletes entry i of pd.forwarded.
func (pd *pod) removeForwarded(i int) {
	last := len(pd.forwarded) - 1
	pd.forwarded[i] = pd.forwarded[last]
	pd.proxy.request(pd.forwarded[i]).forwardedIndex = i
	pd.forwarded = pd.forwarded[:last]
}

// resetConn fails m with a connection error.
func (pd *pod) resetConn(now sim.Time, ref sim.Ref, m *wire.Message) {
	if m.Kind == wire.MsgReply && m.Status == wire.OK && m.Command.IsCacheable() && m.Flags&wire.FlagCached != 0 {
		pd.proxy.copies.Forget(m.CopyID)
	}
	m.Kind = wire.MsgReply
	m.Status = wire.ConnectionError
	m.QueueTime = 0
	m.ExecTime = 0
	*pd.proxy.request(ref) = requestState{arrived: now}
	pd.sendReply(now, ref, m)
}

// Crash kills the pod with the given index and restarts it immediately. Its
// application connections are reset, but the nodes still execute the commands
// that it had forwarded.
func (p *Proxy) Crash(now sim.Time, index int) {
	pd := p.pods[index]
	pd.startedAt = now
	pd.dropQueuedReplies(now)
	for i := range pd.workers {
		w := &pd.workers[i]
		for !w.nextQueue().Empty() {
			ref := w.nextQueue().Pop(p.sched)
			pd.resetConn(now, ref, p.sched.At(ref))
		}
		pd.sleep(now, w)
		w.running = false
		p.backend.Crash(now, pd.process(i))
	}
	pd.idleCores, pd.runQueue = p.cores(), sim.Ring[uint16]{}
	for _, ref := range pd.forwarded {
		if m := p.sched.At(ref); m.Kind != wire.MsgClosed {
			// The cluster client still refers to m, so the error goes out in a copy.
			errRef, errMsg := p.sched.New()
			*errMsg = *m
			m.Kind = wire.MsgClosed
			pd.resetConn(now, errRef, errMsg)
		}
	}
	p.reassignWorkers(now, index)
}

// WorkerBusyTimes returns the time for which each worker of each pod has been running or
// waiting for a core within the measured span.
func (p *Proxy) WorkerBusyTimes() (busy []time.Duration) {
	for _, pd := range p.pods {
		for _, w := range pd.workers {
			pd.sleep(p.sched.Now(), &w) // w is a copy, so this only adds in the current busy period
			busy = append(busy, w.busyTime)
		}
	}
	return busy
}

// EachHeld calls f for every message that a pod holds outside the scheduler's mailboxes.
func (p *Proxy) EachHeld(f func(*wire.Message)) {
	visit := func(ref sim.Ref) { f(p.sched.At(ref)) }
	for _, pd := range p.pods {
		for i := range pd.workers {
			pd.workers[i].requests.Each(p.sched, visit)
			pd.workers[i].replies.Each(p.sched, visit)
		}
		for _, ref := range pd.forwarded {
			visit(ref)
		}
	}
	p.eachQueuedReply(visit)
}
