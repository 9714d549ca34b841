// Package proxy models proxies between applications and a cluster, as Envoy and predixy are: pods with several threads,
// each of which receives requests, sends them on to the nodes that have their keys, and answers when the nodes have.
//
// A load balancer deals the applications' connections out to pods, and the pod to one of its workers, where a
// connection stays. Each worker is a process of a cluster client of its own, with a slot map and connections to all
// nodes. So what that client does, a proxy does: it follows redirections, splits requests with keys of several slots,
// tries again. Replies leave in the order in which their requests have come on a connection.
//
// What it leaves out: that a worker reads many requests at once; what switching between
// threads costs; limits to what waits in a pod. A pod has a card for each side.
package proxy

import (
	"math"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/metrics"
	"hotslot/sim/network"
	"hotslot/sim/wire"
)

// A Proxy is all pods, with the clients on both sides of them.
type Proxy struct {
	Config
	Applications *client.Client
	// Recorders are of what the pods' own client does, by the number of the load that it
	// does it for; nil if there is no such load.
	Recorders []*metrics.Recorder

	sched    *sim.Scheduler[wire.Message]
	nodes    *client.Client // stands between the pods and the nodes
	net      *network.Network
	truth    Truth
	span     metrics.Span
	pods     []*pod
	ends     []end // by connection; pod and worker of those that have been accepted
	accepted int
	stays    []stay // by message
	draws    sim.Stream
	time     *sim.Quantiles // of Config.Time
	times    sim.Stream
}

// A Truth knows of the copies that processes keep of what they have read. It is part of the measuring.
type Truth interface {
	// Again returns the number of another copy of the same value.
	Again(copy uint32) uint32
	// Forget tells that a copy is kept no more.
	Forget(copy uint32)
}

// An end is where a connection ends.
type end struct {
	accepted    bool
	pod, worker uint16
	replyQueue
}

// New returns pods that stand before a client of the cluster, and the applications' client before them.
func New(sched *sim.Scheduler[wire.Message], c Config, apps client.Config, links network.Config, nodes *client.Client,
	truth Truth, seed uint64, span metrics.Span) *Proxy {

	p := &Proxy{Config: c, sched: sched, nodes: nodes, truth: truth, span: span,
		draws: sim.NewStream(seed, "proxy/worker"),
		time:  c.Time.Quantiles(), times: sim.NewStream(seed, "proxy/time")}
	hop := network.Config{OneWay: c.Hop, NodeBandwidth: c.Bandwidth, ClientBandwidth: links.ClientBandwidth}
	p.net = network.New(sched, hop, sim.NewStream(seed, "proxy/hop").At(0), c.Pods, apps.Processes)
	p.net.Clients.Maxclients = math.MaxInt32 // pods refuse nobody
	for i := range c.Pods {
		p.pods = append(p.pods, newPod(p, i))
		p.net.RouteVia(sim.ActorID(i), p.pods[i].id)
	}
	p.Applications = client.New(sched, p.net, applications(apps), client.Shape{Primaries: 1}, seed, nil)
	p.Applications.Balance(p)
	return p
}

// Serve prepares the pods for all loads of the applications. Split says how requests of a load become commands.
func (p *Proxy) Serve(split func(load int) client.Batching) {
	p.Recorders = p.nodes.RelayFor(p, p.Applications, split)
}

// Node returns the pod at which a connection ends. The load balancer deals new ones out in turn.
func (p *Proxy) Node(conn uint32) sim.ActorID {
	for int(conn) >= len(p.ends) {
		p.ends = append(p.ends, end{})
	}
	e := &p.ends[conn]
	if !e.accepted {
		worker := p.accepted / p.Pods % p.Workers
		if p.Assign == Uneven {
			worker = sim.Below(p.draws.At(uint64(p.accepted)), p.Workers)
		}
		*e = end{accepted: true, pod: uint16(p.accepted % p.Pods), worker: uint16(worker)}
		p.accepted++
	}
	return sim.ActorID(e.pod)
}

// reaccept gives each connection of a pod that has restarted to any of its workers, if the kernel assigns them.
func (p *Proxy) reaccept(now sim.Time, pod int) {
	for conn := range p.ends {
		if e := &p.ends[conn]; p.Assign == Uneven && e.accepted && int(e.pod) == pod {
			e.worker = uint16(sim.Below(p.draws.Sub(conn).At(uint64(now)), p.Workers))
		}
	}
}
