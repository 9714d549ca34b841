// Package proxy models a tier of cluster-aware proxies, such as Envoy, Twemproxy
// or predixy, between the applications and the cluster.
//
// A load balancer assigns each application connection to a pod, and the pod
// assigns it permanently to one of its worker threads. Each worker acts as one
// process of a [client.Client], with its own slot map and connections, so it
// follows redirects, splits multi-key requests and retries just as a client
// library does. Replies on a connection are returned in request order, as in
// Envoy's ProxyFilter::onResponse and Twemproxy's rsp_send_next.
//
// The package does not model batched reads, the cost of context switches, or
// limits on a pod's queues. A pod has separate network interfaces for the
// application side and the cluster side.
package proxy

import (
	"math"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/clientstats"
	"hotslot/sim/network"
	"hotslot/sim/wire"
)

// A Proxy simulates all pods and their load balancer.
type Proxy struct {
	Config
	// Applications is the client through which the applications reach the pods.
	Applications *client.Client
	// Recorders holds the recorders of the pods' cluster client, by workload
	// number. Entries for unused numbers are nil.
	Recorders []*clientstats.Recorder

	sched   *sim.Scheduler[wire.Message]
	backend *client.Client   // the pods' cluster client
	net     *network.Network // between the applications and the pods
	copies  CopyTracker
	span    clientstats.Span

	pods        []*pod
	conns       []conn         // by connection ID
	numAccepted int            // number of connections accepted so far
	requests    []requestState // by message handle

	serviceTime  *sim.Quantiles // tabulated Config.CPUPerRequest
	serviceDraws sim.Stream
	workerDraws  sim.Stream
}

// A CopyTracker tracks cached copies of values, in order to measure stale reads.
type CopyTracker interface {
	// CloneCopy returns a list of new copies of the values in the list copy, followed by the list rest.
	CloneCopy(copy, rest uint32) uint32
	// Forget releases the given copy.
	Forget(copy uint32)
}

// A conn is the proxy's end of an application's connection.
type conn struct {
	accepted    bool
	pod, worker uint16
	replies     replyQueue
}

// New returns a Proxy that forwards requests through backend. It also creates the
// applications' client from the apps configuration, and takes that client's
// bandwidth limit and the latencies of the zones from the links configuration.
func New(sched *sim.Scheduler[wire.Message], c Config, apps client.Config, links network.Config, backend *client.Client,
	copies CopyTracker, seed uint64, span clientstats.Span) *Proxy {

	p := &Proxy{Config: c, sched: sched, backend: backend, copies: copies, span: span,
		serviceTime: c.CPUPerRequest.Quantiles(), serviceDraws: sim.NewStream(seed, "proxy/time"),
		workerDraws: sim.NewStream(seed, "proxy/worker")}
	hop := network.Config{Latency: c.Latency, NodeBandwidth: c.Bandwidth, ClientBandwidth: links.ClientBandwidth}
	if c.UsesZoneLatency {
		hop.ZoneLatency = c.zoneLatencies(links.ZoneLatency)
	}
	p.net = network.New(sched, hop, sim.NewStream(seed, "proxy/hop").At(0), c.Pods, apps.Processes)
	p.placeHosts(&apps)
	p.net.Clients.Maxclients = math.MaxInt32 // pods never refuse a connection
	for i := range c.Pods {
		p.pods = append(p.pods, newPod(p, i))
		p.net.RouteVia(sim.ActorID(i), p.pods[i].id)
	}
	p.Applications = client.New(sched, p.net, appClientConfig(apps), client.Topology{Primaries: 1}, seed, nil)
	p.Applications.SetBalancer(p)
	return p
}

// placeHosts assigns the pods and the application processes to their zones.
func (p *Proxy) placeHosts(apps *client.Config) {
	pods, processes := make([]uint8, p.Pods), make([]uint8, apps.Processes)
	for i := range pods {
		pods[i] = uint8(p.zoneOf(i, apps))
	}
	for i := range processes {
		processes[i] = uint8(apps.Zone(i))
	}
	p.net.Hosts.SetZones(pods, processes)
}

// AttachWorkloads prepares the pods for the workloads that have been added to Applications.
// The batching function says how to split each workload's multi-key requests.
func (p *Proxy) AttachWorkloads(batching func(workload int) client.Batching) {
	p.Recorders = p.backend.RelayFor(p, p.Applications, batching)
}

// Node implements [client.Balancer]. It returns the pod that serves a connection.
// New connections are assigned to pods round-robin.
func (p *Proxy) Node(id uint32) sim.ActorID {
	for int(id) >= len(p.conns) {
		p.conns = append(p.conns, conn{})
	}
	c := &p.conns[id]
	if !c.accepted {
		worker := p.numAccepted / p.Pods % p.Workers
		if p.Assign == Uneven {
			worker = sim.Below(p.workerDraws.At(uint64(p.numAccepted)), p.Workers)
		}
		*c = conn{accepted: true, pod: uint16(p.numAccepted % p.Pods), worker: uint16(worker)}
		p.numAccepted++
	}
	return sim.ActorID(c.pod)
}

// reassignWorkers picks new random workers for a restarted pod's connections, if Assign is Uneven.
func (p *Proxy) reassignWorkers(now sim.Time, pod int) {
	for id := range p.conns {
		if c := &p.conns[id]; p.Assign == Uneven && c.accepted && int(c.pod) == pod {
			c.worker = uint16(sim.Below(p.workerDraws.Sub(id).At(uint64(now)), p.Workers))
		}
	}
}
