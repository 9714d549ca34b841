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

	"hotslot/internal/live/evidence"
	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/cost"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// Options configure [NewDraft].
type Options struct {
	Anonymous bool     // also replace the names of nodes, and the constant words in keys
	Keep      []string // segments of keys to write as they are
}

// A Draft is an imported scenario that calibration can still adjust.
type Draft struct {
	*evidence.Evidence // what the draft is based on

	Options     Options
	Workloads   []Workload // the offered load; never empty
	Costs       Costs
	CostsFitted bool     // whether Costs comes from CPU measurements; if not, the scenario uses a generic profile
	Conflicts   []string // where the sources contradict each other

	// Calibration sets these from its last simulation.
	Fit         []result.NodeFit // in the order of Nodes; nil if the load is a placeholder
	Differences []string         // other measurements that the scenario does not reproduce

	lacksReplicaKeys bool // whether replicas serve reads that no recording shows
	hasNoCalls       bool // whether no source shows a client command, so that the mix is a placeholder
	omitsMaxmemory   bool // whether the simulated keys would not fit
	names            *namer
	busySlots        []busySlot        // busiest first
	settings         []setting         // of the servers
	declared         map[string]string // scenario names of the commands that are not built in
	extraData        int64             // bytes on all primaries that the workloads' keys do not account for
	fullestData      float64           // bytes on the fullest simulated node; 0 before [Draft.MatchMemory]
	// simulated version to use instead of the nodes' own; "" if theirs has all the commands
	minVersion string
	topology   Assessment // how well the primaries and their slots are known
	replicas   Assessment // how well the number of replicas is known
	load       Assessment // how well the rate of commands is known
}

// NewDraft estimates a scenario from the evidence, which must have been resolved. It
// may add to e.Notes.
func NewDraft(e *evidence.Evidence, opts Options) *Draft {
	d := estimate(e, opts)
	if d.IsLoadGuessed() {
		d.usePlaceholderLoad()
	}
	d.chooseSettings()
	d.raiseVersion()
	d.Differences = append(d.Differences, d.omissions()...)
	return d
}

// estimate returns a draft that has only the workloads and their costs.
func estimate(e *evidence.Evidence, opts Options) *Draft {
	d := &Draft{Evidence: e, Options: opts}
	d.buildWorkloads()
	d.Conflicts = d.findConflicts()
	d.topology = d.assessTopology()
	d.replicas = d.assessReplicas()
	d.load = d.assessLoad()
	d.Costs, d.CostsFitted = d.estimateCosts()
	return d
}

// usePlaceholderLoad scales the workloads to the placeholder rate, or to less if the commands
// are so slow that a node would be busy.
func (d *Draft) usePlaceholderLoad() {
	const maxBusyUsec = 300_000
	factor := min(evidence.PlaceholderRate/d.rate(), maxBusyUsec/max(d.executionUsec(), 1e-9))
	for _, w := range d.Workloads {
		w.Scale(factor)
	}
}

// executionUsec returns the microseconds per second that the scenario's commands take.
func (d *Draft) executionUsec() (usec float64) {
	for _, w := range d.Workloads {
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			usec += w.Calls[name] * d.modeledUsec(&w, name)
		}
	}
	return usec
}

// Label returns the name of n for comments and reports: its host name, its
// address, or a pseudonym.
func (d *Draft) Label(n *evidence.Node) string {
	switch {
	case d.Options.Anonymous || n.Port == 0 || n.Host == evidence.UnknownHost:
		return "node-" + strconv.Itoa(1+slices.Index(slices.Concat(d.Nodes, d.FailedNodes), n))
	case n.Hostname == "" || n.Hostname == "?":
	case slices.ContainsFunc(d.Nodes, func(o *evidence.Node) bool { return o != n && o.Hostname == n.Hostname }):
		return n.Hostname + ":" + strconv.Itoa(n.Port)
	default:
		return n.Hostname
	}
	return n.Address()
}

// SimulatorName returns the simulator's name for node i, such as "primary 0" or
// "replica 0.1".
func (d *Draft) SimulatorName(i int) string {
	n, primaries := d.Nodes[i], d.Primaries()
	if !n.Replica {
		return fmt.Sprintf("primary %d", slices.Index(primaries, n))
	}
	primary, nth := slices.IndexFunc(primaries, func(p *evidence.Node) bool { return p.ID == n.PrimaryID }), 0
	for _, other := range d.Nodes[:i] {
		if other.Replica && other.PrimaryID == n.PrimaryID {
			nth++
		}
	}
	return fmt.Sprintf("replica %d.%d", primary, nth)
}

// String returns the scenario as TOML.
func (d *Draft) String() string {
	p := new(document)
	d.writeHeader(p)
	d.writeCluster(p)
	d.writeCosts(p)
	d.writeClient(p)
	for _, w := range d.Workloads {
		d.writeWorkload(p, w)
	}
	p.startTable(patch.Key("strategy", "baseline"))
	p.writeBasis(d.summarize())
	return patch.TOML(p.tables...)
}

// writeHeader writes what users should check, and the top-level settings.
func (d *Draft) writeHeader(p *document) {
	t := p.startTable("")
	t.Comments = []string{
		"Generated by simulate import. The comments say where each value comes from, and [basis]",
		"lists what was not measured. No source shows the following, so please check it:",
		" - If this is not the peak load, import a day of monitoring data, or use --load.",
		` - Advice depends on what the keys are for. Give each workload a purpose, as in purpose = "lock".`,
		" - If nodes share machines, set cluster.machines and cluster.cores.",
	}
	if d.Cgroup.QuotaUsec == 0 {
		t.Comments = append(t.Comments,
			" - If nodes have a CPU limit, import cpu.max and cpu.stat, or set node.cpu_limit.")
	}
	p.set("title", d.title(), "")
	p.set("duration", d.runDuration(), "")
	p.set("warmup", time.Second, "")
	p.set("seeds", 3, "")
	p.set("slo", []string{"p99 < 5ms", "errors.rate == 0"}, "an example; replace it with your own")
}

// title returns the scenario's title.
func (d *Draft) title() string {
	load := text.Digits(d.rate(), 4) + " ops/s"
	if d.IsLoadGuessed() {
		load = "placeholder load"
	}
	parts := []string{text.Plural(len(d.Primaries()), "primary"), load}
	if hot := d.hotSlots(); len(hot) > 0 {
		parts = append(parts, fmt.Sprintf("%.0f%% in slot %d", 100*hot[0].share, hot[0].slot))
	}
	return strings.Join(parts, ", ")
}

// rate returns the total offered load in ops/s.
func (d *Draft) rate() (all float64) {
	for _, w := range d.Workloads {
		all += w.Rate()
	}
	return all
}

// runDuration returns a duration long enough for about 20,000 commands and 1,000 clumps, from 2 to 20
// seconds. It is kept short because a capacity search repeats the run many times at
// much higher loads. It includes every periodic command and burst, and a whole number of periods of
// the one that takes the most time.
func (d *Draft) runDuration() time.Duration {
	const maxSeconds = 20
	clump := slices.MaxFunc(d.Workloads, func(a, b Workload) int { return cmp.Compare(a.Clump, b.Clump) }).Clump
	seconds := min(maxSeconds, max(2, math.Floor(max(20_000, 1000*clump)/max(d.rate(), 1))))
	period, most := 0.0, 0.0
	for _, w := range d.Workloads {
		if w.Burst == 0 && (!w.IsPeriodic || w.Rate() < evidence.MinSlowRate) {
			continue
		}
		seconds = max(seconds, w.Period())
		if usec := w.Rate() * (1 + d.modeledUsec(&w, evidence.SortedByValue(w.Calls)[0])); usec > most {
			period, most = w.Period(), usec
		}
	}
	if period > 0 {
		seconds = period * math.Ceil(seconds/period-1e-6)
	}
	return time.Duration(math.Round(seconds*1000)) * time.Millisecond
}

// ShortRunFlags returns the flags that limit a run at the given multiple of the load to one seed and about a
// million commands, as far as its periodic commands and bursts allow.
func (d *Draft) ShortRunFlags(load float64) (flags []string) {
	const commands, minSeconds = 1e6, 0.2
	seconds := max(minSeconds, text.Round(commands/(load*d.rate()), 1))
	for _, w := range d.Workloads {
		if w.Burst > 0 { // The load multiplies the size of a burst, and not its frequency.
			seconds = max(seconds, w.Period())
		} else if w.IsPeriodic && w.Rate() >= evidence.MinSlowRate {
			seconds = max(seconds, w.Period()/load)
		}
	}
	short := patch.Set("seeds", 1)
	if seconds < d.runDuration().Seconds() {
		short = short.Set("duration", fmt.Sprint(text.Round(seconds, 3), "s")).Set("warmup", 200*time.Millisecond)
	}
	for _, change := range short.Strings() {
		flags = append(flags, "--set", change)
	}
	return flags
}

// kind returns the type of deployment. It is a cluster unless the sources show otherwise.
func (d *Draft) kind() scenario.Kind {
	switch forCluster, against := d.ClusterSigns(); {
	case len(d.Primaries()) > 1 || d.HasTopology():
		return scenario.KindCluster
	case d.Layout.Sentinels > 0:
		return scenario.KindSentinel
	case forCluster == "" && against != "":
		return scenario.KindStandalone
	}
	return scenario.KindCluster
}

// writeCluster writes the topology and the server settings.
func (d *Draft) writeCluster(p *document) {
	primaries := d.Primaries()
	if version, reported := d.version(); d.minVersion != "" {
		p.set("cluster.version", d.minVersion, "the first version that has all the commands")
	} else if version != "" {
		comment := "INFO: " + reported
		if !strings.HasPrefix(strings.ToLower(reported), strings.Replace(version, "-", " ", 1)) {
			comment += ", which is not simulated"
		}
		p.set("cluster.version", version, comment)
	}
	if replicas := d.ReplicaCounts(); slices.Min(replicas) < slices.Max(replicas) {
		p.set("cluster.replicas", replicas, "")
	} else if replicas[0] > 0 {
		p.set("cluster.replicas", replicas[0], "")
	}
	switch kind := d.kind(); kind {
	case scenario.KindSentinel:
		p.set("cluster.kind", string(kind), "")
		p.set("cluster.sentinels", d.Layout.Sentinels, "")
	case scenario.KindStandalone:
		_, why := d.ClusterSigns()
		p.set("cluster.kind", string(kind),
			why+`; change it to "sentinel" if anything fails this server over`)
	default:
		p.set("cluster.primaries", len(primaries), d.topology.Detail)
		var labels []string
		for i, n := range primaries {
			labels = append(labels, fmt.Sprintf("primary %d: %s", i, d.Label(n)))
		}
		const slots patch.Path = "cluster.slots"
		p.set(slots, d.slotRanges(), "")
		p.current().ElementNotes = map[patch.Path][]string{slots.Base(): labels}
	}
	d.writeSettings(p, "cluster")
	if d.extraData > 0 {
		p.set("cluster.extra_data", d.extraData,
			"INFO: memory of the fullest node that the workloads' keys do not account for, scaled to all slots")
		if _, bytes := d.DataSize(); bytes > 0 {
			p.set("cluster.extra_key_size", int64(min(max(bytes, minKeyBytes), maxValueBytes)),
				"INFO: mean memory of a key")
		}
	}
	d.writeSettings(p, "node")
	if excess := d.residentExcess(); excess > 0 {
		p.set("node.resident_excess", excess, "INFO: used_memory_rss beyond the data; it counts against memory_limit")
	}
}

// slotRanges returns each primary's slots in scenario syntax. A scenario needs an
// owner for every slot. Slots with an unknown owner are divided among the primaries
// without slots, or else go to the owner of the preceding slot.
func (d *Draft) slotRanges() (all []string) {
	var empty []slots.Owner
	for i, n := range d.Primaries() {
		if n.SlotCount() == 0 {
			empty = append(empty, slots.Owner(i))
		}
	}
	table := d.Owners()
	last := slots.Owner(0)
	unowned := d.UnownedSlots()
	assigned := 0
	for slot, owner := range table {
		if owner == slots.None && len(empty) > 0 {
			table[slot] = empty[assigned*len(empty)/unowned]
			assigned++
		} else if owner == slots.None {
			table[slot] = last
		}
		last = table[slot]
	}
	for i := range d.Primaries() {
		ranges := strings.Trim(fmt.Sprint(slots.Ranges(table, slots.Owner(i))), "[]")
		all = append(all, cmp.Or(strings.ReplaceAll(ranges, " ", ", "), "none"))
	}
	return all
}

// version returns the newest simulated version that is not newer than the nodes'
// version, or else the oldest one. It also returns the version that the nodes
// report.
func (d *Draft) version() (match, reported string) {
	for _, n := range d.Nodes {
		product, version := n.Version()
		if version == "" {
			continue
		}
		for _, v := range versions.Names() {
			number, ok := strings.CutPrefix(v, product+"-")
			if ok && (match == "" || !evidence.IsNewer(number, version)) {
				match = v
			}
		}
		return match, text.Capitalize(product) + " " + version
	}
	return "", ""
}

// raiseVersion chooses a later version if the nodes' version is unknown or lacks one of
// their commands, as happens with a vendor's backports.
func (d *Draft) raiseVersion() {
	if isValidScenario(d.String()) {
		return
	}
	const defaultVersion = "redis-7.2"
	own, _ := d.version()
	names := versions.Names()
	for _, d.minVersion = range names[slices.Index(names, cmp.Or(own, defaultVersion))+1:] {
		if isValidScenario(d.String()) {
			return
		}
	}
	d.minVersion = ""
}

// writeCosts writes the CPU cost model.
func (d *Draft) writeCosts(p *document) {
	c := &d.Costs
	switch speed, benchmark := d.BenchmarkSpeed(); {
	case d.CostsFitted:
		p.set("node.costs.profile", cost.Loopback, "for the costs that INFO does not show")
		p.set("node.costs.event_loop", micros(c.busyRequest()*0.4),
			text.Digits(c.Request, 3)+" µs of overhead per socket read; "+d.AssessCosts().Detail)
		p.mark(d.AssessCosts().Basis)
		d.writeConnectionCost(p, c.busyRequest()*0.6)
		if c.WakeUp > 0 {
			p.set("node.costs.wake_up", patch.Number(c.WakeUp),
				"an estimate: the rest of the overhead is waking from idle, which shrinks as the load rises")
		}
		p.set("node.costs.cron", micros(c.Idle*1e5),
			fmt.Sprintf("mostly a typical value: an idle node uses %s%% of a core", text.Digits(100*c.Idle, 2)))
	case speed > 0:
		p.set("node.costs.speed", number(speed, 3), benchmark)
		p.mark(Measured)
	default:
		p.set("node.costs.profile", cost.Network,
			"typical costs, because no source shows what a request costs on these nodes")
	}
	if nanos := c.Byte + c.copyNanos; nanos > 0 {
		p.set("node.costs.per_byte_ns", number(min(nanos, 1000), 3),
			"fitted to the CPU usage of the nodes with large values")
	}
	if c.Key > 0 {
		p.set("node.costs.extra_key", d.costOf(c.Key), "INFO commandstats: time per additional key of a batch")
	}
	if c.Element > 0 {
		p.set("node.costs.element", d.costOf(c.Element),
			"INFO commandstats: time per element when a whole collection is read")
		p.set("node.costs.uncached_element", d.costOf(c.Element), "")
	}
	d.writeCommandTimes(p)
}

// writeConnectionCost writes the microseconds that the main thread spends on a connection in each cycle.
func (d *Draft) writeConnectionCost(p *document, usec float64) {
	if !d.offloadsIO() {
		p.set("node.costs.connection", micros(usec),
			"the overhead is split 40:60 between event loop and connection, as on Redis 7.0.15")
		return
	}
	p.set("node.costs.io_thread_handoff", micros(usec/2),
		"the main thread's overhead is split 40:60 between event loop and two handoffs")
	if d.Costs.IOThread > 0 {
		p.set("node.costs.connection", micros(d.Costs.IOThread), "INFO: time of the I/O threads per socket read")
	} else if typical := evidence.TypicalCosts.Read + evidence.TypicalCosts.Write; usec > 1e6*typical.Seconds() {
		p.set("node.costs.connection", micros(usec), "a guess: I/O threads are no faster than the main thread")
	}
}

// timeSource says where execution times come from.
const timeSource = "based on INFO commandstats and the CPU time"

// writeCommandTimes writes the execution time of each command.
func (d *Draft) writeCommandTimes(p *document) {
	c := &d.Costs
	const (
		builtIn patch.Path = "node.costs.commands"
		reads   patch.Path = "node.costs.custom_reads"
		writes  patch.Path = "node.costs.custom_writes"
	)
	times := map[patch.Path]patch.Patch{}
	for _, name := range slices.Sorted(maps.Keys(c.Commands)) {
		usec, path := c.Commands[name], builtIn
		switch {
		case !evidence.IsBuiltIn(name) && evidence.Writes(name):
			path, usec = writes, cmp.Or(usec, evidence.DefaultCommandUsec)
		case !evidence.IsBuiltIn(name):
			path, usec = reads, cmp.Or(usec, evidence.DefaultCommandUsec)
		case usec == 0 || evidence.IsScript(name),
			wire.Is(name, wire.Command.IsRanged) && fullReadRate(d.Workloads, name) > 0:
			continue // the time is unknown, or given by script_time, or by the number of elements
		}
		times[path] = times[path].Set(patch.Key(name), d.costOf(usec))
	}
	for _, path := range slices.Sorted(maps.Keys(times)) {
		comment := timeSource
		if path != builtIn {
			comment = "not built in; whether they write is a guess, and so is the time of unknown ones"
		}
		p.set(path, times[path], comment)
	}
}

// costOf returns a measured execution time as a value in node.costs. The speed from a benchmark
// divides every time there, so it is compensated for.
func (d *Draft) costOf(usec float64) patch.Micros {
	if speed, _ := d.BenchmarkSpeed(); speed > 0 && !d.CostsFitted {
		usec *= speed
	}
	return micros(usec)
}

// Scenario loads the strategy "baseline". An error means that the importer has a bug.
func (d *Draft) Scenario() (*scenario.Scenario, error) {
	s, err := scenario.Parse("imported.toml", []byte(d.String()), scenario.Options{Strategies: []string{"baseline"}})
	if err != nil {
		return nil, fmt.Errorf("internal error: the generated scenario is invalid: %w", err)
	}
	return s, nil
}

// isValidScenario reports whether the scenario loader accepts text.
func isValidScenario(text string) bool {
	_, err := scenario.Parse("imported.toml", []byte(text), scenario.Options{})
	return err == nil
}

// IsCurrent reports whether l is the load that the scenario models. A long-term average is not, if
// there is a recording.
func (d *Draft) IsCurrent(l *evidence.Load) bool {
	return l != nil && (l.Period == evidence.Interval || l.Period != evidence.Untimed && !d.HasSufficientRecording())
}
