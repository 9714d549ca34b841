package importer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/scenario"
)

func (d *Draft) writeClient(p *tomlWriter) {
	e := d.Evidence
	p.startTable("network")
	socketUsec := 0.0 // client CPU time per command
	if e.hasLocalClients() && d.CostsFitted {
		oneWay := d.Costs.Request / max(1, e.commandsPerRead()) * clientSocketShare
		if d.socketsUseClientCPU() {
			socketUsec, oneWay = 2*oneWay, 0
		}
		p.setString("latency",
			fmt.Sprintf("lognormal(%s, %s)", formatMicros(wakeupUsec+oneWay), formatMicros(wakeupP99Usec+oneWay)),
			"clients connect over loopback; these are typical values, not measured on this cluster")
	} else if trip := e.roundTrip(); trip > 0 {
		oneWay := max(1, (trip-d.Costs.Request)/2)
		p.setString("latency", fmt.Sprintf("lognormal(%s, %s)", formatMicros(oneWay*0.9), formatMicros(oneWay*2.5)),
			noteLimits("from a PING round trip of "+formatMicros(trip), oneWay, 1, math.Inf(1))+"; the P99 is a guess")
	} else {
		p.setString("latency", "100us", "a guess, typical of a single data center")
	}
	p.mark(estimated)
	if e.linkSpeed > 0 {
		p.setString("node_bandwidth", formatNumber(e.linkSpeed/8, 6)+"MB/s", "ethtool; a cloud provider may allow less")
	}
	p.startTable("client")
	if share := e.replicaReadShare(); share > minReplicaShare {
		from := "any"
		if share > 0.9 {
			from = "replica"
		}
		comment := fmt.Sprintf("INFO: replicas serve %.0f%% of the reads", 100*share)
		if _, measured := e.countNodes(false); measured == 0 {
			comment = "a guess: replicas serve reads, and no source shows whether primaries do too"
		}
		p.setString("read_from", from, comment)
	}
	if profile, reported := d.clientLibrary(); profile != "" {
		p.setString("library", profile, "CLIENT LIST: "+reported)
	}
	if socketUsec > 0 {
		p.setString("cpu_per_command", formatMicros(socketUsec),
			"a guess: socket I/O time, estimated from the nodes on the same machine")
	}
	if d.isPipelined() {
		p.set("pipelined", "true", "nodes get several commands per socket read")
		p.set("connections", "1", "a guess: pipelining clients usually open one connection per node")
	}
	// The pool size is left unset: pools grow on demand, so open connections do not show their limit.
	if len(e.Clients) > 0 {
		p.set("processes", strconv.Itoa(min(len(e.Clients), maxProcesses)),
			noteLimits("CLIENT LIST: distinct client addresses and names", len(e.Clients), 0, maxProcesses))
	}
}

// maxProcesses is the most client processes that an imported scenario has.
const maxProcesses = 10_000

// clientLibrary returns the simulator's profile for the client library with the most
// connections, and the name and version that the library reports. It picks the
// newest profile that is not newer than that version, or else the oldest one.
func (d *Draft) clientLibrary() (match, reported string) {
	maxConnections := 0
	for _, library := range slices.Sorted(maps.Keys(d.Evidence.Libraries)) {
		if n := d.Evidence.Libraries[library]; n > maxConnections {
			reported, maxConnections = library, n
		}
	}
	name, version, _ := strings.Cut(reported, " ")
	name, _, _ = strings.Cut(strings.ToLower(name), "(") // drop a suffix, as in "go-redis(,go1.24)"
	if strings.HasPrefix(name, "glide") {                // GlideJava, GlidePy
		name = "valkey-glide"
	}
	for _, profile := range scenario.Libraries() {
		if library, release, ok := strings.Cut(profile, "@"); ok && library == name {
			match = profile
			if !isNewer(release, version) {
				break
			}
		}
	}
	return match, reported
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
	e := d.Evidence
	return len(e.Clients) >= 2*len(e.Primaries()) && !d.isPipelined()
}

// hasLocalClients reports whether all clients connect over loopback. If no client
// address is known, it checks the nodes' addresses instead.
func (e *Evidence) hasLocalClients() bool {
	addresses := slices.Collect(maps.Keys(e.Clients))
	for _, t := range e.Recordings {
		if _, address, ok := strings.Cut(string(t.lastClient), " "); ok { // the address follows the database number
			addresses = append(addresses, address)
		}
	}
	if len(addresses) == 0 && len(e.Nodes) > 1 {
		for _, n := range e.Nodes {
			addresses = append(addresses, n.Host)
		}
	}
	return len(addresses) > 0 && !slices.ContainsFunc(addresses, func(a string) bool {
		return !strings.HasPrefix(a, "127.") && !strings.HasPrefix(a, "[::1]") && a != "::1"
	})
}

// roundTrip returns the mean PING round-trip time in microseconds, or 0 if it is
// unknown.
func (e *Evidence) roundTrip() float64 {
	sum, n := 0.0, 0.0
	for _, p := range e.Pings {
		sum += p.MeanUsec * p.Count
		n += p.Count
	}
	return sum / max(n, 1)
}

// parseClientLine parses a line of CLIENT LIST output.
func (r *reader) parseClientLine(line []byte) error {
	fields := map[string]string{}
	for _, word := range strings.Fields(string(line)) {
		name, value, _ := strings.Cut(word, "=")
		fields[name] = value
	}
	for _, name := range []string{"name", "lib-name", "lib-ver"} { // clients choose these
		fields[name] = r.evidence.ids.mask(fields[name])
	}
	flags := fields["flags"]
	if strings.ContainsAny(flags, "SMO") || fields["cmd"] == "client|list" || fields["addr"] == "" {
		return nil
	}
	host := fields["addr"][:max(0, strings.LastIndexByte(fields["addr"], ':'))]
	r.evidence.Clients[host+" "+fields["name"]] = true
	if library := fields["lib-name"]; library != "" {
		r.evidence.Libraries[library+" "+fields["lib-ver"]]++
	}
	return nil
}

var decimalNumber = regexp.MustCompile(`[\d.]+`)

// parseLatencyLine parses the output of redis-cli --latency: the minimum, maximum
// and mean round-trip times in milliseconds, then the number of samples.
func (r *reader) parseLatencyLine(line []byte) error {
	if n := decimalNumber.FindAllString(string(line), 4); len(n) == 4 {
		const maxMillis = 60_000
		if parseCount(n[2]) > maxMillis {
			return fmt.Errorf("%v: a mean round trip of %s ms is not plausible. Run redis-cli --latency again",
				r.position, excerpt(n[2]))
		}
		r.evidence.Pings = append(r.evidence.Pings, Ping{MeanUsec: parseCount(n[2]) * 1000, Count: parseCount(n[3])})
	}
	return nil
}

var linkSpeedLine = regexp.MustCompile(`^\s*Speed: (\d{1,7})Mb/s$`)

// parseLinkSpeed parses the speed of a network interface in the output of ethtool. The slowest one counts.
func (r *reader) parseLinkSpeed(line []byte) error {
	speed := parseCount(string(linkSpeedLine.FindSubmatch(line)[1]))
	r.evidence.linkSpeed = min(speed, cmp.Or(r.evidence.linkSpeed, speed))
	return nil
}

// A Ping is a round-trip measurement: the mean in microseconds of Count samples.
type Ping struct{ MeanUsec, Count float64 }

// minReplicaShare is the share of reads that replicas must serve for the scenario to use replica
// reads.
const minReplicaShare = 0.02

// replicaReadShare returns the fraction of all reads that replicas serve.
func (e *Evidence) replicaReadShare() float64 {
	reads := map[bool]float64{} // by whether the node is a replica
	for _, n := range e.measuredNodes() {
		for _, name := range n.Load.names() {
			if !writes(name) {
				reads[n.Replica] += n.Load.Calls[name].Calls
			}
		}
	}
	replicas, primaries := float64(reads[true]*e.extrapolation(true)), float64(reads[false]*e.extrapolation(false))
	return replicas / max(replicas+primaries, 1e-9)
}
