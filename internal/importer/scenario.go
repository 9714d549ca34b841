package importer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"hotslot/internal/quote"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Options say how a scenario is written.
type Options struct {
	Anonymous bool // nodes and keys have pseudonyms
}

// A Draft is a scenario that is not yet finished: its costs may still be corrected.
type Draft struct {
	Evidence  *Evidence
	Workloads []Workload
	Costs     Costs
	Measured  bool // Costs are fitted; else they are those of the default profile
	Options   Options
	Hot       Hot
	settings  map[string][]line // of the nodes, by table
}

// Draft returns the scenario that the evidence suggests.
func (e *Evidence) Draft(opts Options) *Draft {
	d := &Draft{Evidence: e, Workloads: e.Workloads(), Options: opts}
	d.Costs, d.Measured = e.Costs(d.Workloads)
	d.Hot = d.hottest()
	d.chooseSettings()
	if opts.Anonymous {
		d.disguiseKeys()
	}
	return d
}

// Label returns how a node is called in the scenario's comments: its host name or address, or a pseudonym.
func (d *Draft) Label(i int) string {
	n := d.Evidence.Nodes[i]
	switch {
	case d.Options.Anonymous || n.Port == 0:
		return "node-" + strconv.Itoa(i+1)
	case n.Name == "" || n.Name == "?":
	case slices.ContainsFunc(d.Evidence.Nodes, func(o *Node) bool { return o != n && o.Name == n.Name }):
		return n.Name + ":" + strconv.Itoa(n.Port)
	default:
		return n.Name
	}
	return n.Address()
}

// Role returns how the simulator calls a node: "primary 0" or "replica 0.1".
func (d *Draft) Role(i int) string {
	nodes := d.Evidence.Nodes
	n, primaries := nodes[i], d.Evidence.Primaries()
	if !n.Replica {
		return fmt.Sprintf("primary %d", slices.Index(primaries, n))
	}
	of, nth := slices.IndexFunc(primaries, func(p *Node) bool { return p.ID == n.Of }), 0
	for _, other := range nodes[:i] {
		if other.Replica && other.Of == n.Of {
			nth++
		}
	}
	return fmt.Sprintf("replica %d.%d", of, nth)
}

// String returns the scenario as TOML.
func (d *Draft) String() string {
	p := new(page)
	d.questions(p)
	d.cluster(p)
	d.costs(p)
	d.client(p)
	for i := range d.Workloads {
		d.workload(p, &d.Workloads[i])
	}
	d.open(p)
	d.strategies(p)
	p.table("")
	return p.Builder.String()
}

// questions writes the top of the file.
func (d *Draft) questions(p *page) {
	e, rate := d.Evidence, d.rate()
	p.WriteString("# Imported. Behind each value stands where it comes from. Only you know these; change them here:\n")
	n := 0
	ask := func(format string, args ...any) {
		n++
		fmt.Fprintf(p, "#  %d. %s\n", n, quote.Comment(fmt.Sprintf(format, args...)))
	}
	if e.Local() {
		ask("Clients run on the machines of the nodes. Will they? If not, change network.one_way")
	} else if len(e.Pings) == 0 {
		ask("How long is a round trip to a node? Half of what redis-cli --latency says on an application's machine: network.one_way")
	} else {
		ask("Was redis-cli --latency run on an application's machine? If not, change network.one_way")
	}
	if d.Guessed() {
		ask("How many commands a second do clients send, and for which keys? workload.%s", d.Workloads[0].Name)
	}
	if e.Day() == nil {
		ask("Is this the peak? If not, add a day of monitoring, or run with --load 1.5")
	}
	if known, _ := d.library(); known == "" {
		ask("Which client library? Set client.library, such as \"go-redis\", with its timeouts and retries")
	}
	if len(e.Clients) == 0 {
		ask("How many application processes are there? client.processes")
	}
	if d.Decodes() {
		ask("How fast do clients decode a big reply, and on how many cores? client.cpu_per_value and client.cores")
	}
	if len(d.Blocks()) > 0 {
		ask("Do the nodes have a CPU limit? If nr_throttled in cpu.stat grows, big reads block them for longer than simulated")
	}
	if e.shareMachines() {
		ask("Nodes share machines. How many cores have they for themselves? cluster.machines and cluster.cores")
	} else {
		ask("Do nodes share machines? If so, set cluster.machines and cluster.cores")
	}
	p.WriteByte('\n')
	busy := ""
	if d.Hot.Slot >= 0 {
		busy = ", " + d.Hot.String()
	}
	p.text("title", fmt.Sprintf("%s, %s commands a second%s", english.Plural(len(e.Primaries()), "primary", "primaries"),
		figure(rate, 4), busy), "")
	p.text("duration", duration(rate).String(), "")
	p.text("warmup", "1s", "")
	p.set("seeds", "3", "")
}

// rate returns how many commands clients send in a second.
func (d *Draft) rate() (all float64) {
	for _, w := range d.Workloads {
		all += w.Rate()
	}
	return all
}

// duration returns how long to simulate: 20,000 commands. A search for the capacity runs that with twenty times the
// load, a hundred times.
func duration(rate float64) time.Duration {
	return min(20*time.Second, max(2*time.Second, time.Duration(20_000/max(rate, 1))*time.Second))
}

// cluster writes the nodes and their settings.
func (d *Draft) cluster(p *page) {
	e := d.Evidence
	primaries := e.Primaries()
	p.table("cluster")
	if version, real := d.version(); version != "" {
		p.text("version", version, "INFO: "+real)
	}
	source := "as the nodes list each other"
	if !isID(primaries[0].ID) {
		source = "a guess, and so are their slots"
	}
	p.set("primaries", strconv.Itoa(len(primaries)), source)
	if replicas := e.replicas(); slices.Max(replicas) > 0 {
		p.set("replicas", list(replicas), "")
	}
	p.set("slots", "[", "")
	for i, ranges := range d.slots() {
		label := d.Label(slices.Index(e.Nodes, primaries[i]))
		p.set("", "  "+quote.TOML(ranges)+",", fmt.Sprintf("primary %d: %s", i, label))
	}
	p.set("", "]", "")
	p.lines = append(p.lines, d.settings["cluster"]...)
	p.table("node")
	p.lines = append(p.lines, d.settings["node"]...)
}

// replicas returns how many replicas each primary has.
func (e *Evidence) replicas() []int {
	primaries := e.Primaries()
	all := make([]int, len(primaries))
	for _, n := range e.Nodes {
		if i := slices.IndexFunc(primaries, func(p *Node) bool { return n.Replica && p.ID == n.Of }); i >= 0 {
			all[i]++
		}
	}
	return all
}

// slots returns the slots of each primary. Those of which nobody knows the owner go to the primary before them, since a
// scenario needs one for each.
func (d *Draft) slots() (all []string) {
	table, last := d.Evidence.Owners(), slots.Owner(0)
	for slot, owner := range table {
		if owner == slots.None {
			table[slot] = last
		}
		last = table[slot]
	}
	for i := range d.Evidence.Primaries() {
		text := strings.Trim(fmt.Sprint(slots.Ranges(table, slots.Owner(i))), "[]")
		all = append(all, cmp.Or(strings.ReplaceAll(text, " ", ", "), "none"))
	}
	return all
}

// version returns the newest version that the simulator knows and that is not newer than the nodes', and theirs.
func (d *Draft) version() (known, real string) {
	for _, n := range d.Evidence.Nodes {
		if n.Server == nil {
			continue
		}
		product, version := "redis", n.Words["redis_version"]
		if v := n.Words["valkey_version"]; v != "" {
			product, version = "valkey", v
		}
		if version == "" {
			continue
		}
		for _, v := range gossip.Versions() {
			if of, is := strings.CutPrefix(v, product+"-"); is && (known == "" || !newer(of, version)) {
				known = v
			}
		}
		return known, strings.ToUpper(product[:1]) + product[1:] + " " + version
	}
	return "", ""
}

// newer reports whether a version such as "8.4" is newer than one such as "8.2.1".
func newer(a, b string) bool {
	x, y := strings.Split(a, "."), strings.Split(b, ".")
	for i := range min(len(x), len(y)) {
		if c := cmp.Compare(number(x[i]), number(y[i])); c != 0 {
			return c > 0
		}
	}
	return false
}

// costs writes what commands cost. It continues the table of the nodes.
func (d *Draft) costs(p *page) {
	e, c := d.Evidence, &d.Costs
	if !d.Measured && len(e.Benchmarks) == 0 {
		p.text("costs", "round-100k", "no INFO says how much CPU a command takes, so this is a round figure")
		return
	}
	if !d.Measured {
		var times []string
		for _, command := range slices.Sorted(maps.Keys(e.Benchmarks)) {
			times = append(times, quote.TOMLf("%s = %q", strings.ToLower(command.String()), micros(1e6/e.Benchmarks[command])))
		}
		p.table("node.costs")
		p.text("profile", "round-100k", "what no benchmark tells is a round figure")
		p.set("commands", "{ "+strings.Join(times, ", ")+" }", "a benchmark served so many, or was itself the bottleneck")
		return
	}
	p.table("node.costs")
	p.text("turn", micros(c.Request*0.4), fmt.Sprintf("the CPU of %s: a command takes %s µs beside its execution, …", english.Plural(c.Fitted, "node", "nodes"), figure(c.Request, 3)))
	p.text("connection", micros(c.Request*0.6), "… divided between event loop and connection as on Redis 7.0.15")
	p.text("cron", micros(c.Idle*1e5), fmt.Sprintf("an idle node takes %s%% of a core", figure(100*c.Idle, 2)))
	if c.Key > 0 {
		p.text("key", micros(c.Key), "usec_per_call of batches, for each further key")
	}
	if c.Element > 0 {
		p.text("element", micros(c.Element), "usec_per_call of reads of whole collections, by their elements")
		p.text("far_element", micros(c.Element), "")
	}
	var times []string
	for _, as := range slices.Sorted(maps.Keys(c.Commands)) {
		if c.Commands[as] == 0 {
			continue // nobody knows how long it runs
		}
		times = append(times, quote.TOMLf("%s = %q", strings.ToLower(as.String()), micros(c.Commands[as])))
	}
	if len(times) > 0 {
		p.set("commands", "{ "+strings.Join(times, ", ")+" }", "usec_per_call of commandstats")
	}
}

// shareMachines reports whether several nodes have the same address.
func (e *Evidence) shareMachines() bool {
	seen := map[string]bool{}
	for _, n := range e.Nodes {
		if seen[n.Host] && n.Host != "unknown" {
			return true
		}
		seen[n.Host] = true
	}
	return false
}

func (d *Draft) workload(p *page, w *Workload) {
	p.table(quote.TOMLKey("workload", w.Name))
	rate := perSecond(w.operations(), 4)
	if w.isCounter() {
		p.text("kind", "counter", "")
		p.text("key", w.Keys[0], w.Source)
		p.text("rate", rate, d.rateSource())
		return
	}
	if size := max(w.Size, w.Pipeline); size > 1 {
		p.text("kind", "batch", "")
		for name := range w.Calls {
			p.text("command", strings.ToLower(d.runsAs(w, name).String()), strings.ToUpper(name))
		}
		if w.Pipeline > 1 {
			p.text("split", "per-node", "a pipeline: commands that came together from one client")
		}
		p.set("size", strconv.Itoa(size), "keys of each")
	} else {
		p.text("kind", "keys", "")
	}
	if len(w.Keys) > 1 || w.isNamed() && strings.Contains(w.Keys[0], "%") { // which begins a verb in a pattern
		p.set("keys", quote.TOML(w.Keys), w.Source)
	} else {
		p.text("keys", w.Keys[0], w.Source)
	}
	counted, sized := "by the numbers in the keys that were used", "mean of what was written, or else sent"
	if w.Elements > 0 {
		sized = "of each element: what was written, or else read"
	}
	if !strings.HasPrefix(w.Source, "MONITOR") {
		counted, sized = "a guess", "an estimate, by the memory of the nodes or by what they sent"
		if known, _ := d.Evidence.keys(); known == w.Count {
			counted = "all keys, by INFO or MEMORY STATS"
		}
	}
	if w.Count > 1 {
		p.set("count", strconv.Itoa(w.Count), counted)
	}
	if w.Tags > 0 {
		p.set("tags", strconv.Itoa(w.Tags), "those that were used")
	}
	if w.Fields > 0 {
		p.set("fields", numbers(w.Fields), "")
	}
	if w.Popularity != "" {
		p.text("popularity", w.Popularity, "how often a key was used again")
	}
	p.text("rate", rate, d.rateSource())
	mix := d.mix(w)
	if max(w.Size, w.Pipeline) == 1 {
		p.set("mix", "{ "+mix+" }", calls(w))
	}
	if w.Value > 0 {
		p.set("value_size", strconv.Itoa(w.Value), sized)
	}
	if w.TTL > 0 && (strings.Contains(mix, "setex =") || strings.Contains(mix, "expire =")) {
		p.text("ttl", w.TTL.String(), "mean of those that were set")
	}
	if w.Elements > 0 {
		p.set("elements", strconv.Itoa(w.Elements), "redis-cli --bigkeys")
		p.text("type", w.Type, "")
	}
}

// calls writes how often clients call each command, most often first.
func calls(w *Workload) string {
	names := slices.SortedFunc(maps.Keys(w.Calls), func(a, b string) int {
		return cmp.Or(cmp.Compare(w.Calls[b], w.Calls[a]), strings.Compare(a, b))
	})
	var all []string
	for _, name := range names {
		if w.Calls[name] > 0 {
			all = append(all, fmt.Sprintf("%s %s/s", strings.ToUpper(name), figure(w.Calls[name], 3)))
		}
	}
	return strings.Join(all, ", ")
}

// rateSource says where the rates are from, and how sure they are.
func (d *Draft) rateSource() string {
	e := d.Evidence
	i := slices.IndexFunc(e.Nodes, func(n *Node) bool { return n.Load != nil && !n.Load.Since })
	switch {
	case d.Guessed():
		return "a guess"
	case !e.Watched():
		return "measured at some primaries, and assumed for the others"
	case i >= 0:
		return fmt.Sprintf("by the counters of the nodes over %.0f s", e.Nodes[i].Load.Seconds)
	case len(e.Recordings) > 0:
		return fmt.Sprintf("counted in %.3g s of commands", e.Recordings[0].span())
	}
	return "INFO: the mean since the start, which may be far from the peak"
}

// runsAs returns the command of the simulator that stands for one of a workload.
func (d *Draft) runsAs(w *Workload, name string) wire.Command {
	as := runsAs(commandOf(name), d.Evidence.usec(name))
	switch {
	case slices.Contains(w.Whole, name):
		return wire.HGETALL
	case as == wire.HGETALL && wholes(d.Workloads, name) > 0: // the others of its name are the quick ones
		return wire.HGET
	case as == wire.SET && w.TTL > 0:
		return wire.SETEX
	}
	return as
}

// mix returns the shares of the simulator's commands, which add up to 1.
func (d *Draft) mix(w *Workload) string {
	shares, sum := map[wire.Command]int{}, 0
	const whole = 100_000
	var most wire.Command
	for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
		as := d.runsAs(w, name)
		n := int(math.Round(w.Calls[name] / w.Rate() * whole))
		shares[as] += n
		if sum += n; shares[as] > shares[most] {
			most = as
		}
	}
	shares[most] += whole - sum
	var all []string
	for _, as := range slices.Sorted(maps.Keys(shares)) {
		if shares[as] > 0 {
			all = append(all, fmt.Sprintf("%s = %v", strings.ToLower(as.String()), float64(shares[as])/whole))
		}
	}
	return strings.Join(all, ", ")
}
