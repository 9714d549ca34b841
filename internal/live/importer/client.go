package importer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/live/evidence"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/sim/client"
)

func (d *Draft) writeClient(p *document) {
	socketUsec := 0.0 // client CPU time per command
	if d.usesLoopbackLatency() {
		oneWay := d.Costs.Request / max(1, d.CommandsPerRead()) * clientSocketShare
		if d.socketsUseClientCPU() {
			socketUsec, oneWay = 2*oneWay, 0
		}
		p.set("network.latency",
			fmt.Sprintf("lognormal(%s, %s)", micros(wakeupUsec+oneWay), micros(wakeupP99Usec+oneWay)),
			"clients connect over loopback; these are typical values, not measured on this cluster")
	} else if trip := d.Pings.Mean(); trip > 0 {
		oneWay := max(1, (trip-d.Costs.Request)/2)
		p.set("network.latency", fmt.Sprintf("lognormal(%s, %s)", micros(oneWay*0.9), micros(oneWay*2.5)),
			"redis-cli --latency: a round trip of "+micros(trip).String()+"; the P99 is a guess")
	} else {
		p.set("network.latency", "100us", "a guess, typical of a single data center")
	}
	p.mark(Estimated)
	if d.LinkSpeed > 0 {
		speed := strconv.FormatFloat(text.Round(d.LinkSpeed/8, 6), 'f', -1, 64) + "MB/s"
		p.set("network.node_bandwidth", speed, "ethtool; a cloud provider may allow less")
	}
	if share := d.replicaReadShare(); share > minReplicaShare {
		from := "any"
		if share > 0.9 {
			from = "replica"
		}
		comment := fmt.Sprintf("INFO: replicas serve %.0f%% of the reads", 100*share)
		if _, measured := d.countNodes(false); measured == 0 {
			comment = "a guess: replicas serve reads, and no source shows whether primaries do too"
		}
		p.set("client.read_from", from, comment)
	}
	if profile := d.clientLibrary(); profile != "" {
		p.set("client.library", profile, "CLIENT LIST")
	}
	if socketUsec > 0 {
		p.set("client.cpu_per_command", micros(socketUsec),
			"a guess: socket I/O time, estimated from the nodes on the same machine")
	}
	if d.IsPipelined() {
		p.set("client.pipelined", true, "nodes get several commands per socket read")
		p.set("client.connections", 1, "a guess: pipelining clients usually open one connection per node")
	}
	// The pool size is left unset: pools grow on demand, so open connections do not show their limit.
	if len(d.Clients) > 0 {
		p.set("client.processes", min(len(d.Clients), maxProcesses),
			"CLIENT LIST: distinct client addresses and names, up to 10,000")
	} else {
		p.set("client.processes", schema.Default[client.Config]().Processes, "a guess")
	}
	p.mark(Estimated) // Processes on one host look alike, and a higher load usually comes from more of them.
}

// usesLoopbackLatency reports whether the network latency is derived from the nodes' own costs.
func (d *Draft) usesLoopbackLatency() bool { return d.HasLocalClients() && d.CostsFitted }

// maxProcesses is the most client processes that an imported scenario has.
const maxProcesses = 10_000

// clientLibrary returns the simulator's profile for the client library with the most
// commands or connections, or "". It picks the
// newest profile that is not newer than the library's version, or else the oldest one.
func (d *Draft) clientLibrary() (match string) {
	if len(d.Libraries) == 0 {
		return ""
	}
	name, version, _ := strings.Cut(evidence.SortedByValue(d.Libraries)[0], " ")
	for _, profile := range scenario.LibraryReleases(name) {
		match = profile
		if _, release, _ := strings.Cut(profile, "@"); !evidence.IsNewer(release, version) {
			break
		}
	}
	return match
}

// Over loopback, the one-way latency is the time to wake a thread plus the kernel's
// socket work on the client side. The socket work is about a third of a node's
// per-command overhead. The P99 includes waiting for a core, on a two-core machine
// at 25% utilization. These values were measured on nine clusters with two different
// clients.
const (
	wakeupUsec        = 10.0
	wakeupP99Usec     = 70.0
	clientSocketShare = 1.0 / 3
)

// socketsUseClientCPU reports whether to model socket work as client CPU time, which
// serializes the commands that one process sends at once. Otherwise it is modeled as
// plain delay. Delay is the better model for pipelines, which need only one write,
// and for a small number of processes, whose unknown core count would otherwise
// limit throughput.
func (d *Draft) socketsUseClientCPU() bool {
	return len(d.Clients) >= 2*len(d.Primaries()) && !d.IsPipelined()
}

// minReplicaShare is the share of reads that replicas must serve for the scenario to use replica
// reads.
const minReplicaShare = 0.02

// replicaReadShare returns the fraction of all reads that replicas serve.
func (d *Draft) replicaReadShare() float64 {
	reads := map[bool]float64{} // by whether the node is a replica
	for _, n := range d.MeasuredNodes() {
		for _, name := range n.Load.Names() {
			if !evidence.Writes(name) && !n.ChangedRole() {
				reads[n.Replica] += n.Load.Calls[name].Calls
			}
		}
	}
	replicas, primaries := float64(reads[true]*d.extrapolation(true)), float64(reads[false]*d.extrapolation(false))
	return replicas / max(replicas+primaries, 1e-9)
}

// pipeliningThreshold is the mean number of commands per socket read above which clients are
// assumed to pipeline.
const pipeliningThreshold = 1.15

// IsPipelined reports whether clients send commands without waiting for earlier replies.
func (d *Draft) IsPipelined() bool {
	return !d.IsLoadGuessed() && d.CommandsPerRead() > pipeliningThreshold ||
		slices.ContainsFunc(d.Workloads, func(w Workload) bool { return w.Clump > 1 })
}
