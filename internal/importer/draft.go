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

	"hotslot/internal/importer/evidence"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/reports/text"
	"hotslot/result"
	"hotslot/sim/cost"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// Options configure [NewDraft].
type Options struct {
	Anonymous bool // replace the names of nodes and keys
}

// A Draft is an imported scenario that calibration can still adjust.
type Draft struct {
	*evidence.Evidence // what the draft is based on

	Options     Options
	Workloads   []Workload // the offered load; never empty
	Costs       Costs
	CostsFitted bool // whether Costs comes from CPU measurements; if not, the scenario uses a generic profile
	HotSpot     HotSpot
	Conflicts   []string // where the sources contradict each other
	Differences []string // how the scenario departs from the sources; see [Draft.FindDifferences]

	// Calibration sets these from its last simulation.
	Fit       []result.NodeFit // in the order of Nodes; nil if the load is a placeholder
	ErrorRate float64          // share of the operations that failed

	settings  map[string][]entry // server settings, by TOML table
	declared  map[string]string  // scenario names of the commands that are not built in
	extraData int64              // bytes on each primary that the workloads' keys do not account for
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
	d.HotSpot = d.findHotSpot()
	d.chooseSettings()
	d.raiseVersion()
	if opts.Anonymous {
		d.anonymizeKeys()
	}
	d.FindDifferences()
	return d
}

// estimate returns a draft that has only the workloads and their costs.
func estimate(e *evidence.Evidence, opts Options) *Draft {
	d := &Draft{Evidence: e, Options: opts}
	d.Workloads = d.estimateWorkloads()
	d.declared = d.declareCommands(d.Workloads)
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
	for i, w := range d.Workloads {
		d.Workloads[i] = w.scaled(factor)
	}
}

// executionUsec returns the microseconds per second that the scenario's commands take,
// apart from the given ones.
func (d *Draft) executionUsec(except ...string) (usec float64) {
	for _, w := range d.Workloads {
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			if !slices.Contains(except, name) {
				usec += w.Calls[name] * d.modeledUsec(&w, name)
			}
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
	nodes := d.Nodes
	n, primaries := nodes[i], d.Primaries()
	if !n.Replica {
		return fmt.Sprintf("primary %d", slices.Index(primaries, n))
	}
	primary, nth := slices.IndexFunc(primaries, func(p *evidence.Node) bool { return p.ID == n.PrimaryID }), 0
	for _, other := range nodes[:i] {
		if other.Replica && other.PrimaryID == n.PrimaryID {
			nth++
		}
	}
	return fmt.Sprintf("replica %d.%d", primary, nth)
}

// String returns the scenario as TOML.
func (d *Draft) String() string { return d.format(maxStoredKeys) }

// format returns the scenario as TOML, with at most the given number of keys in each
// workload.
func (d *Draft) format(keyLimit int) string {
	p := new(tomlWriter)
	d.writeHeader(p)
	d.writeCluster(p)
	d.writeCosts(p)
	d.writeClient(p)
	for _, w := range d.Workloads {
		w.Count = min(w.Count, keyLimit)
		d.writeWorkload(p, &w)
	}
	d.writeOpenSlots(p)
	d.writeStrategies(p)
	p.writeBasis(d.summarize())
	p.startTable("")
	return p.Builder.String()
}

// writeHeader writes what users should check, and the top-level settings.
func (d *Draft) writeHeader(p *tomlWriter) {
	p.WriteString(`# Generated by simulate import. The comments say where each value comes from, and [basis]
# lists what was not measured. No source shows the following, so please check it:
#  - If this is not the peak load, import a day of monitoring data, or use --load.
#  - If nodes share machines, set cluster.machines and cluster.cores.
`)
	if d.Cgroup.QuotaUsec == 0 {
		p.WriteString("#  - If nodes have a CPU limit, import cpu.max and cpu.stat, or set node.cpu_limit.\n")
	}
	for _, difference := range d.Differences {
		fmt.Fprintf(p, "# %s\n", quote.Comment("Differs: "+difference+"."))
	}
	p.WriteByte('\n')
	p.setString("title", d.title(), "")
	p.setString("duration", d.runDuration().String(), "")
	p.setString("warmup", "1s", "")
	p.set("seeds", "3", "")
}

// title returns the scenario's title.
func (d *Draft) title() string {
	load := text.Digits(d.rate(), 4) + " ops/s"
	if d.IsLoadGuessed() {
		load = "placeholder load"
	}
	parts := []string{text.Plural(len(d.Primaries()), "primary"), load}
	if d.HotSpot.Slot >= 0 {
		parts = append(parts, d.HotSpot.String())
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
		if w.Burst == 0 && (!w.Periodic || w.Rate() < evidence.MinSlowRate) {
			continue
		}
		seconds = max(seconds, w.period())
		if usec := w.Rate() * (1 + d.modeledUsec(&w, evidence.SortedByValue(w.Calls)[0])); usec > most {
			period, most = w.period(), usec
		}
	}
	if period > 0 {
		seconds = period * math.Ceil(seconds/period-1e-6)
	}
	return time.Duration(math.Round(seconds*1000)) * time.Millisecond
}

// kind returns the type of deployment. It is a cluster unless the sources show otherwise.
func (d *Draft) kind() scenario.Kind {
	switch forCluster, against := d.ClusterSigns(); {
	case len(d.Primaries()) > 1 || d.HasTopology():
		return scenario.KindCluster
	case d.Layout.Sentinels > 0:
		return scenario.KindSentinel
	case forCluster == "" && (against != "" || d.ConfigLacksCluster()):
		return scenario.KindStandalone
	}
	return scenario.KindCluster
}

// writeCluster writes the topology and the server settings.
func (d *Draft) writeCluster(p *tomlWriter) {
	primaries := d.Primaries()
	p.startTable("cluster")
	if version, reported := d.version(); d.minVersion != "" {
		p.setString("version", d.minVersion, "the first version that has all the commands")
	} else if version != "" {
		comment := "INFO: " + reported
		if !strings.HasPrefix(strings.ToLower(reported), strings.Replace(version, "-", " ", 1)) {
			comment += ", which is not simulated"
		}
		p.setString("version", version, comment)
	}
	if replicas := d.ReplicaCounts(); slices.Max(replicas) > 0 {
		p.set("replicas", formatCounts(replicas), "")
	}
	switch kind := d.kind(); kind {
	case scenario.KindSentinel:
		p.setString("kind", string(kind), "")
		p.set("sentinels", strconv.Itoa(d.Layout.Sentinels), "")
	case scenario.KindStandalone:
		_, why := d.ClusterSigns()
		p.setString("kind", string(kind),
			cmp.Or(why, noClusterInConfig)+`; change it to "sentinel" if anything fails this server over`)
	default:
		p.set("primaries", strconv.Itoa(len(primaries)), d.topology.Detail)
		p.set("slots", "[", "")
		for i, ranges := range d.slotRanges() {
			p.set("", "  "+quote.TOML(ranges)+",", fmt.Sprintf("primary %d: %s", i, d.Label(primaries[i])))
		}
		p.set("", "]", "")
	}
	p.entries = append(p.entries, d.settings["cluster"]...)
	p.startTable("node")
	p.entries = append(p.entries, d.settings["node"]...)
	if d.extraData > 0 {
		p.set("extra_data", strconv.FormatInt(d.extraData, 10),
			"INFO: memory in use that the workloads' keys do not account for")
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
func (d *Draft) writeCosts(p *tomlWriter) {
	c := &d.Costs
	p.startTable("node.costs")
	switch speed, benchmark := d.BenchmarkSpeed(); {
	case d.CostsFitted:
		p.setString("profile", cost.Loopback, "for the costs that INFO does not show")
		p.setString("event_loop", formatMicros(c.busyRequest()*0.4),
			d.overheadSource()+": "+text.Digits(c.Request, 3)+" µs of overhead per socket read")
		p.mark(d.AssessCosts().Basis)
		p.setString("connection", formatMicros(c.busyRequest()*0.6),
			"the overhead is split 40:60 between event loop and connection, as on Redis 7.0.15")
		if c.WakeUp > 0 {
			p.set("wake_up", strconv.FormatFloat(c.WakeUp, 'f', -1, 64),
				"an estimate: the rest of the overhead is waking from idle, which shrinks as the load rises")
		}
		p.setString("cron", formatMicros(c.Idle*1e5),
			fmt.Sprintf("mostly a typical value: an idle node uses %s%% of a core", text.Digits(100*c.Idle, 2)))
	case speed > 0:
		p.set("speed", formatNumber(speed, 3), benchmark)
		p.mark(Measured)
	default:
		p.setString("profile", cost.Network,
			"typical costs, because no source shows what a request costs on these nodes")
	}
	if c.Byte > 0 {
		p.set("per_byte_ns", formatNumber(min(c.Byte, 1000), 3),
			"fitted to the CPU usage of the nodes with large values")
	}
	if c.Key > 0 {
		p.setString("extra_key", d.formatTime(c.Key), "INFO commandstats: time per additional key of a batch")
	}
	if c.Element > 0 {
		p.setString("element", d.formatTime(c.Element),
			"INFO commandstats: time per element when a whole collection is read")
		p.setString("uncached_element", d.formatTime(c.Element), "")
	}
	d.writeCommandTimes(p)
}

// overheadSource returns a comment that says where the overhead per request comes from.
func (d *Draft) overheadSource() string {
	switch {
	case d.AnyLoad(func(l *evidence.Load) bool { return l.UnexplainedCPU > evidence.MaterialShare*l.CPU }):
		return "capped at a plausible value, which leaves some CPU usage unexplained"
	case d.AnyLoad((*evidence.Load).IsMostlyUnidentified):
		return "a guess at the part of the CPU usage that is not spent in commands"
	}
	fitted := "fitted to the CPU usage of " + text.Plural(d.Costs.FittedNodes, "node")
	return noteLimits(fitted, d.Costs.Request, evidence.MinOverheadUsec, math.Inf(1))
}

// timeSource returns a comment that says where execution times come from.
func (d *Draft) timeSource() string {
	if len(d.Costs.scales) > 0 || d.AnyLoad(func(l *evidence.Load) bool { return l.WallTimeRatio > 0 }) {
		return "INFO commandstats: usec_per_call, adjusted to the CPU time"
	}
	return "INFO commandstats: usec_per_call"
}

// writeCommandTimes writes the execution time of each command.
func (d *Draft) writeCommandTimes(p *tomlWriter) {
	c := &d.Costs
	times := map[string][]string{}
	guessed := map[string][]string{} // by setting
	for _, name := range slices.Sorted(maps.Keys(c.Commands)) {
		usec, setting := c.Commands[name], "commands"
		switch {
		case !evidence.IsBuiltIn(name) && evidence.Writes(name):
			setting, usec = "custom_writes", cmp.Or(usec, evidence.DefaultCommandUsec)
		case !evidence.IsBuiltIn(name):
			setting, usec = "custom_reads", cmp.Or(usec, evidence.DefaultCommandUsec)
		case usec == 0 || evidence.IsScript(name) || isRange(name) && readsElements(d.Workloads, name):
			continue // the time is unknown, or given by script_time, or by the number of elements
		}
		inBatch := slices.ContainsFunc(d.Workloads, func(w Workload) bool { return w.Size > 1 && w.Calls[name] > 0 })
		if c.Commands[name] == 0 || evidence.IsUnidentified(name) || inBatch || readsElements(d.Workloads, name) {
			guessed[setting] = append(guessed[setting], name)
		}
		times[setting] = append(times[setting], quote.TOMLKey(name)+" = "+quote.TOML(d.formatTime(usec)))
	}
	for _, setting := range slices.Sorted(maps.Keys(times)) {
		comment := d.timeSource()
		if setting != "commands" {
			comment = "commands that are not built in or not identified; whether they write is a guess"
		}
		if names := guessed[setting]; names != nil {
			comment += "; the base time of " + evidence.AbbreviateList(names) + " is not measured"
		}
		p.set(setting, "{ "+strings.Join(times[setting], ", ")+" }", comment)
	}
}

// formatTime formats a measured execution time for node.costs. The speed from a benchmark
// divides every time there, so it is compensated for.
func (d *Draft) formatTime(usec float64) string {
	if speed, _ := d.BenchmarkSpeed(); speed > 0 && !d.CostsFitted {
		usec *= speed
	}
	return formatMicros(usec)
}

func (d *Draft) writeWorkload(p *tomlWriter, w *Workload) {
	p.startTable(quote.TOMLKey("workload", w.Name))
	if w.isCounter() {
		p.setString("kind", string(workloads.KindCounter), "")
		p.setString("key", w.Keys[0], w.keyComment())
		d.writeRate(p, w)
		return
	}
	if protocol, added, taken := w.queueProtocol(); protocol != "" {
		d.writeQueue(p, w, protocol, added, taken)
		return
	}
	command := d.nameInScenario(w, evidence.SortedByValue(w.Calls)[0])
	switch {
	case w.Burst > 0:
		p.setString("kind", string(workloads.KindBurst), "")
		p.setString("command", command, "")
		p.set("size", strconv.Itoa(w.Burst), "MONITOR: commands per burst")
	case w.Size > 1:
		p.setString("kind", string(workloads.KindBatch), "")
		p.setString("command", command, "")
		p.set("size", strconv.Itoa(w.Size), noteLimits("keys per batch", w.Size, 0, MaxBatchSize))
	default:
		p.setString("kind", string(workloads.KindKeys), "")
	}
	if len(w.Keys) > 1 || w.hasLiteralKeys() && strings.Contains(w.Keys[0], "%") {
		// in a key pattern, % would start a placeholder
		p.set("keys", quote.TOML(w.Keys), w.keyComment())
	} else {
		p.setString("keys", w.Keys[0], w.keyComment())
	}
	if w.Count > 1 {
		source, basis := d.countSource(w)
		p.set("count", strconv.Itoa(w.Count), source)
		p.mark(basis)
	}
	if w.Tags > 0 {
		p.set("tags", strconv.Itoa(w.Tags), "distinct tags in the recording")
	}
	if w.Fields > 0 {
		p.set("fields", formatFieldNames(w.Fields), "")
	}
	if w.Popularity != "" {
		p.setString("popularity", w.Popularity, "fitted to how often keys repeat")
		p.mark(d.AssessKeys().Basis)
	}
	d.writeRate(p, w)
	if w.Size == 1 && w.Burst == 0 {
		p.set("mix", "{ "+d.formatMix(w)+" }", d.mixComment(w))
		p.mark(d.assessMix().Basis)
	}
	d.writeArguments(p, w)
	if w.ValueSize > 0 {
		comment := cmp.Or(w.sizeSource, "mean size of recorded writes")
		if w.Elements > 0 {
			comment = "per element; " + comment
		}
		p.set("value_size", strconv.Itoa(w.ValueSize), comment)
		p.mark(w.sizeOrigin.basis())
	}
	if w.Elements > 0 {
		comment := noteLimits("estimated from the execution time", w.Elements, minElements, maxElements)
		if slices.Contains(slices.Collect(maps.Values(d.BigKeys)), evidence.BigKey{Type: w.Type, Size: w.Elements}) {
			comment = "redis-cli --bigkeys"
		}
		p.set("elements", strconv.Itoa(w.Elements), comment)
		p.setString("type", w.Type, "")
	} else if w.StoredSize > w.ValueSize {
		p.set("stored_size", strconv.Itoa(w.StoredSize),
			noteLimits("from the nodes' memory usage", w.StoredSize, 0, largestValue(maxStoredSize)))
	}
}

// writeQueue writes w as a queue workload. Servers do not report the number of consumers, so it
// assumes a fixed number and derives their speed: fast enough to keep up or, if the real consumers
// fell behind, to take jobs at the measured rate.
func (d *Draft) writeQueue(p *tomlWriter, w *Workload, protocol string, added, taken float64) {
	const consumers, behind, busy = 10, 0.8, 0.1
	p.setString("kind", string(workloads.KindQueue), "")
	p.set("keys", quote.TOML(w.Keys), w.keyComment())
	p.setString("protocol", protocol, "")
	p.setString("rate", formatRate(added, 4), d.load.Detail)
	p.mark(d.load.Basis)
	seconds, comment := min(0.001, busy*consumers/added), "a guess; the real consumers keep up"
	if span := d.Recordings[0].Span(); taken < behind*added && square(added-taken)*span > 9*added {
		// more than chance explains
		seconds, comment = consumers/taken, "a guess, with which they take the measured "+text.Digits(taken, 3)+
			" jobs per second"
	}
	p.set("consumers", strconv.Itoa(consumers), "a guess")
	p.setString("processing_time", formatMicros(seconds*1e6), comment)
	if w.ValueSize > 0 {
		p.set("value_size", strconv.Itoa(w.ValueSize), "mean size of recorded jobs")
	}
}

// countSource returns a comment that says where the number of keys of w comes from, and its basis.
func (d *Draft) countSource(w *Workload) (string, Basis) {
	switch known, _ := d.keyspaceSize(); {
	case w.Source == sourceMonitor:
		return noteLimits("estimated from the recorded keys", w.Count, 0, maxKeys), Estimated
	case known != w.Count:
		return "a guess", Unknown
	case d.ExtrapolatesKeys():
		return "an estimate, since INFO does not show every primary", Estimated
	}
	return "total key count from INFO, MEMORY STATS or a key scan", Measured
}

// mixComment lists the rate of each command in w, and says so if the rates are not measured.
func (d *Draft) mixComment(w *Workload) string {
	switch {
	case d.assessMix().Basis == Unknown:
		return "a guess: " + formatCalls(w)
	case d.IsLoadGuessed():
		return "at the placeholder load: " + formatCalls(w)
	}
	return formatCalls(w)
}

// writeArguments writes the settings that describe the commands of w: the sizes of ranges,
// the TTL, and the script.
func (d *Draft) writeArguments(p *tomlWriter, w *Workload) {
	var counts []string
	var scripts evidence.Calls
	setsTTL := false
	readOnly := false
	shares := d.mixShares(w)
	for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
		as := d.nameInScenario(w, name)
		if shares[as] == 0 {
			continue
		}
		setsTTL = setsTTL || evidence.CommandIs(as, wire.Command.SetsTTL)
		switch {
		case isRange(name) && slices.Contains(w.FullReads, name) && w.Elements > 0:
			counts = append(counts, fmt.Sprintf("%s = %d", name, w.Elements))
		case isRange(name):
			counts = append(counts, fmt.Sprintf("%s = %d", name, max(1, w.Counts[name])))
		case evidence.IsScript(name):
			scripts = scripts.Plus(evidence.Calls{Calls: 1, Usec: d.Costs.Commands[name]}.ScaledBy(w.Calls[name]))
			readOnly = readOnly || !evidence.Writes(name)
		}
	}
	if len(counts) > 0 {
		p.set("counts", "{ "+strings.Join(counts, ", ")+" }", "elements per call, or 1 if unknown")
	}
	if w.TTL > 0 && setsTTL {
		p.setString("ttl", w.TTL.String(), "mean of the recorded TTLs")
	}
	if scripts.Calls == 0 {
		return
	}
	calls := slices.DeleteFunc(d.scriptCalls(), func(name string) bool { return readOnly && evidence.Writes(name) })
	if len(calls) > 0 {
		p.set("script", quote.TOML(calls), fmt.Sprintf(
			"an approximation: what an average script calls, rounded to whole calls and up to %d of each", maxRepeats))
	}
	if scripts.Usec > 0 {
		p.setString("script_time", formatMicros(scripts.Mean()), d.timeSource())
	}
}

// formatCalls lists the rate of each command in w, most frequent first.
func formatCalls(w *Workload) string {
	var all []string
	for _, name := range evidence.SortedByValue(w.Calls) {
		if w.Calls[name] > 0 {
			all = append(all, fmt.Sprintf("%s %s/s", strings.ToUpper(name), text.Digits(w.Calls[name], 3)))
		}
	}
	return strings.Join(all, ", ")
}

// writeRate writes when the commands of w arrive.
func (d *Draft) writeRate(p *tomlWriter, w *Workload) {
	source := d.load.Detail
	if d.IsLoadGuessed() {
		source = "a placeholder"
	}
	if w.Burst > 0 {
		// MONITOR shows when commands ran. If they kept the nodes busy, they may have arrived all at once.
		usec := float64(w.Burst) * (d.modeledUsec(w, evidence.SortedByValue(w.Calls)[0]) + d.Costs.busyRequest())
		if w.Slot() < 0 {
			usec /= float64(len(d.Primaries()))
		}
		p.setString("every", fmt.Sprint(w.period(), "s"), source)
		if w.Clump <= 1 && usec < w.BurstSeconds*1e6/2 {
			p.setString("over", formatMicros(min(w.BurstSeconds, w.period())*1e6), "MONITOR")
		}
		return
	}
	p.setString("rate", formatRate(w.Rate(), 4), source)
	p.mark(d.load.Basis)
	if w.Periodic {
		p.setString("arrivals", "constant", "a guess; it gives every run the measured number of these slow calls")
	} else if w.Clump > 1 {
		p.set("clump", formatNumber(w.Clump, 3),
			"commands that are sent together; fitted to the commands per socket read")
	}
}

// mixUnits is the precision of the shares in a command mix.
const mixUnits = 1_000_000

// mixShares returns the share of each command of w in units of 1/mixUnits, by its name in
// the scenario. The shares add up to mixUnits.
func (d *Draft) mixShares(w *Workload) map[string]int {
	names := evidence.SortedByValue(w.Calls)
	shares := map[string]int{}
	left := mixUnits
	rate := w.Rate()
	for _, name := range names {
		n := int(math.Round(w.Calls[name] / rate * mixUnits))
		shares[d.nameInScenario(w, name)] += n
		left -= n
	}
	shares[d.nameInScenario(w, names[0])] += left
	return shares
}

// formatMix returns the contents of the inline table for w's command mix.
func (d *Draft) formatMix(w *Workload) string {
	var all []string
	shares := d.mixShares(w)
	for _, name := range slices.Sorted(maps.Keys(shares)) {
		if shares[name] > 0 {
			all = append(all, quote.TOMLKey(name)+" = "+
				strconv.FormatFloat(float64(shares[name])/mixUnits, 'f', -1, 64))
		}
	}
	return strings.Join(all, ", ")
}

// Scenario loads the strategy "now", with at most the given number of keys in each workload.
// An error means that the importer has a bug.
func (d *Draft) Scenario(keyLimit int) (*scenario.Scenario, error) {
	s, err := scenario.Parse("imported.toml", []byte(d.format(keyLimit)), scenario.Options{Strategies: []string{"now"}})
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
