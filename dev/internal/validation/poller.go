package validation

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/wire"
)

// A poller reproduces the traffic of the program that took the measurements. It sends
// CLUSTER INFO to each running node in turn, sleeps, and repeats.
//
// The polling affects the results. Each time a server wakes up, it recomputes the time
// until its next cron tick and rounds it up to a whole millisecond. Servers that are polled
// in quick succession round the same way, so their ticks stay aligned once they coincide.
type poller struct {
	cluster      *cluster.Cluster
	id           sim.ActorID
	random       sim.Stream
	nextNode     int    // index of the next node to poll
	round        uint64 // completed rounds
	requestsSent uint64 // number of requests sent, which is also the latest request's ID
}

// The poller's delay between a reply and the next request, its sleep between rounds, and
// its reply timeout.
const (
	pollGap     = 100 * time.Microsecond
	pollSleep   = 2 * time.Millisecond
	pollTimeout = 20 * time.Millisecond
)

// newPoller attaches a poller to cl in place of its clients.
func newPoller(cl *cluster.Cluster) *poller {
	p := &poller{cluster: cl, random: sim.NewStream(cl.Seed, "validation/poller")}
	p.id = cl.Sched.Register(p)
	cl.Net.SetClient(p.id, p)
	cl.Sched.SetAlarm(p.id, 0)
	return p
}

// Wake polls the next node.
func (p *poller) Wake(now sim.Time) {
	for _, m, _ := p.cluster.Sched.Take(p.id); m != nil; _, m, _ = p.cluster.Sched.Take(p.id) {
		panic("validation: the poller received a queued reply")
	}
	for p.nextNode < len(p.cluster.Nodes) && !p.cluster.Nodes[p.nextNode].Awake() {
		p.nextNode++
	}
	if p.nextNode == len(p.cluster.Nodes) {
		p.nextNode = 0
		p.round++
		// The real poller was a Python script, whose sleeps overshot by a varying amount.
		rest := pollSleep + time.Duration(sim.Below(p.random.At(p.round), int(time.Millisecond)))
		p.cluster.Sched.SetAlarm(p.id, now.Add(rest))
		return
	}
	p.requestsSent++
	ref, m := p.cluster.Sched.New()
	*m = wire.Message{ID: wire.NewOpID(0, p.requestsSent), Start: now, Command: wire.ClusterInfo}
	p.cluster.Net.ToNode(now, sim.ActorID(p.nextNode), ref, m)
	p.nextNode++
	p.cluster.Sched.SetAlarm(p.id, now.Add(pollTimeout))
}

// TryComplete handles a reply by scheduling the next request.
func (p *poller) TryComplete(at sim.Time, m *wire.Message) bool {
	if m.ID == wire.NewOpID(0, p.requestsSent) { // ignore replies that arrive after the timeout
		p.cluster.Sched.SetAlarm(p.id, at.Add(pollGap))
	}
	return true
}
