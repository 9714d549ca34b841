package importer

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/scenario"
)

func (d *Draft) client(p *page) {
	e := d.Evidence
	p.table("network")
	sockets := 0.0 // microseconds of a process for each command
	if e.Local() && d.Measured {
		way := d.Costs.Request * otherEnd
		if d.chargesClients() {
			sockets, way = 2*way, 0
		}
		p.text("one_way", fmt.Sprintf("lognormal(%s, %s)", micros(wakeUp+way), micros(wakeUpTail+way)),
			"clients use loopback; as measured on other machines")
	} else if trip := e.roundTrip(); trip > 0 {
		way := max(1, (trip-d.Costs.Request)/2)
		p.text("one_way", fmt.Sprintf("lognormal(%s, %s)", micros(way*0.9), micros(way*2.5)),
			"redis-cli --latency: "+micros(trip)+" there and back; the P99 is a guess")
	} else {
		p.text("one_way", "100us", "a guess: one data centre")
	}
	p.table("client")
	if share := e.ReadsOfReplicas(); share > 0.02 {
		from := "any"
		if share > 0.9 {
			from = "replica"
		}
		p.text("read_from", from, fmt.Sprintf("INFO: replicas serve %.0f%% of the reads", 100*share))
	}
	if known, real := d.library(); known != "" {
		p.text("library", known, "CLIENT LIST: "+real)
	}
	if sockets > 0 {
		p.text("cpu_per_command", micros(sockets), "a guess: to write and read a socket, by what that takes the nodes on the same machine")
	}
	if d.Decodes() {
		p.text("cpu_per_value", "0.3us", "a guess: hiredis decodes a field of a hash in that time, ioredis in 2.4us, plain redis-py in 5us")
	}
	if n := e.pipelining(); n > pipelined && !pipelines(d.Workloads) {
		p.set("pipelined", "true", fmt.Sprintf("INFO: nodes read %s commands at a time", figure(n, 2)))
		if len(e.Clients) == 0 {
			p.set("connections", "1", "a guess: of each process to each node, as clients have that pipeline")
		}
	}
	if len(e.Clients) == 0 {
		return
	}
	connections := 0
	for _, n := range e.Clients {
		connections += n
	}
	p.set("processes", strconv.Itoa(min(len(e.Clients), 10_000)), "CLIENT LIST, by address and name")
	p.set("connections", strconv.Itoa(max(1, int(math.Round(float64(connections)/float64(len(e.Clients)*e.ClientsOf))))),
		fmt.Sprintf("CLIENT LIST: %d connections to %d nodes", connections, e.ClientsOf))
}

// Decodes reports whether clients read whole collections. No source tells how long they take to decode one.
func (d *Draft) Decodes() bool {
	return slices.ContainsFunc(d.Workloads, func(w Workload) bool { return w.Elements > 0 })
}

// library returns the profile of the client library that has most connections, and how it calls itself. Of its releases
// it is the newest that is not newer than theirs, or else the oldest.
func (d *Draft) library() (known, real string) {
	most := 0
	for _, library := range slices.Sorted(maps.Keys(d.Evidence.Libraries)) {
		if n := d.Evidence.Libraries[library]; n > most {
			real, most = library, n
		}
	}
	name, version, _ := strings.Cut(real, " ")
	name, _, _ = strings.Cut(strings.ToLower(name), "(") // go-redis(,go1.24): what follows is about the application
	if strings.HasPrefix(name, "glide") {                // GlideJava, GlidePy
		name = "valkey-glide"
	}
	for _, profile := range scenario.Libraries() {
		if of, release, is := strings.Cut(profile, "@"); is && of == name {
			if known = profile; !newer(release, version) {
				break
			}
		}
	}
	return known, real
}

// Over loopback, a packet takes the time to wake a thread, and the kernel's work for a socket at the other end: about a
// third of what a node spends on a command beside its execution. One thread in a hundred waits for a core, here of two
// that were a quarter busy. Measured on nine clusters with two different clients.
const (
	wakeUp     = 10.0 // microseconds
	wakeUpTail = 70.0 // P99
	otherEnd   = 1.0 / 3
)

// pipelined is the number of commands in a read from which on clients are taken to pipeline.
const pipelined = 1.3

// chargesClients reports whether the work for sockets takes the CPU of a process, so that commands which it sends at
// once leave one after the other. Else it is a mere delay: a pipeline is one write, and few processes would limit the
// capacity by their cores, which no dump tells.
func (d *Draft) chargesClients() bool {
	e := d.Evidence
	return len(e.Clients) >= 2*len(e.Primaries()) && e.pipelining() <= pipelined && !pipelines(d.Workloads)
}

// Local reports whether all clients are on the machines of the nodes, by their addresses or else the nodes'.
func (e *Evidence) Local() bool {
	addresses := slices.Collect(maps.Keys(e.Clients))
	for _, t := range e.Recordings {
		if _, address, is := strings.Cut(string(t.client), " "); is { // behind the database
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

// roundTrip returns the mean round trip of a PING in microseconds; 0: unknown.
func (e *Evidence) roundTrip() float64 {
	sum, n := 0.0, 0.0
	for _, p := range e.Pings {
		sum += p.MeanUsec * p.Count
		n += p.Count
	}
	return sum / max(n, 1)
}

// clientLine reads a line of CLIENT LIST.
func (r *reader) clientLine(line []byte) error {
	fields := map[string]string{}
	for _, word := range strings.Fields(string(line)) {
		name, value, _ := strings.Cut(word, "=")
		fields[name] = value
	}
	if flags := fields["flags"]; strings.ContainsAny(flags, "SMO") || fields["cmd"] == "client|list" || fields["addr"] == "" {
		return nil
	}
	host := fields["addr"][:max(0, strings.LastIndexByte(fields["addr"], ':'))]
	process := host + " " + fields["name"]
	ids, _ := r.state.(map[string]bool)
	if ids == nil || ids[fields["id"]] { // a repeated ID means that another list was appended
		ids = map[string]bool{}
		r.state = ids
		r.ClientsOf++
	}
	ids[fields["id"]] = true
	r.Clients[process]++
	if library := fields["lib-name"]; library != "" {
		r.Libraries[library+" "+fields["lib-ver"]]++
	}
	return nil
}

var latencies = regexp.MustCompile(`[\d.]+`)

// latencyLine reads what redis-cli --latency prints: the shortest, longest and mean round trip in milliseconds, and how
// many there were.
func (r *reader) latencyLine(line []byte) error {
	if n := latencies.FindAllString(string(line), 4); len(n) == 4 {
		r.Pings = append(r.Pings, Ping{MeanUsec: number(n[2]) * 1000, Count: number(n[3])})
	}
	return nil
}

// A Ping is what redis-cli --latency measured.
type Ping struct{ MeanUsec, Count float64 }

// ReadsOfReplicas returns the share of all reads that replicas serve.
func (e *Evidence) ReadsOfReplicas() float64 {
	all, replicas := 0.0, 0.0
	for _, n := range e.Nodes {
		if n.Load == nil {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(n.Load.Calls)) {
			if reads := n.Load.Calls[name].Calls; !commandOf(name).Writes() {
				if all += reads; n.Replica {
					replicas += reads
				}
			}
		}
	}
	return replicas / max(all, 1e-9)
}
