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

// Options configure [Evidence.Draft].
type Options struct {
	Anonymous bool // replace the names of nodes and keys
}

// A Draft is an imported scenario whose costs can still be adjusted by
// [Draft.Calibrate].
type Draft struct {
	Evidence    *Evidence
	Workloads   []Workload
	Costs       Costs
	CostsFitted bool // whether Costs comes from CPU measurements; if not, the scenario uses a generic profile
	Options     Options
	HotSpot     HotSpot
	settings    map[string][]entry // server settings, by TOML table
	declared    map[string]string  // scenario names of the commands that are not built in
	extraData   int64              // bytes on each primary that the workloads' keys do not account for
	// simulated version to use instead of the nodes' own; "" if theirs has all the commands
	minVersion  string
	conflicts   []string         // where the sources contradict each other; see findConflicts
	differences []string         // how the scenario departs from the sources; see findDifferences
	fit         []result.NodeFit // from the last simulation; see compareNodes
	errorRate   float64          // share of the operations that failed in that simulation
	topology    assessment       // how well the primaries and their slots are known
	replicas    assessment       // how well the number of replicas is known
	load        assessment       // how well the rate of commands is known
}

// Draft estimates a scenario from the evidence, which must have been resolved. It
// may add to e.Notes.
func (e *Evidence) Draft(opts Options) *Draft {
	d := e.estimate(opts)
	if d.isLoadGuessed() {
		d.usePlaceholderLoad()
	}
	d.HotSpot = d.findHotSpot()
	d.chooseSettings()
	d.raiseVersion()
	if opts.Anonymous {
		d.anonymizeKeys()
	}
	d.differences = d.findDifferences()
	return d
}

// estimate returns a draft that has only the workloads and their costs.
func (e *Evidence) estimate(opts Options) *Draft {
	d := &Draft{Evidence: e, Workloads: e.Workloads(), Options: opts}
	d.declared, d.conflicts = e.declareCommands(d.Workloads), d.findConflicts()
	d.topology = d.assessTopology()
	d.replicas = d.assessReplicas()
	d.load = d.assessLoad()
	d.Costs, d.CostsFitted = d.estimateCosts()
	return d
}

// placeholderRate is the ops/s of a scenario whose real load is unknown.
const placeholderRate = 1000

// usePlaceholderLoad scales the workloads to placeholderRate, or to less if the commands
// are so slow that a node would be busy.
func (d *Draft) usePlaceholderLoad() {
	const maxBusyUsec = 300_000
	factor := min(placeholderRate/d.rate(), maxBusyUsec/max(d.executionUsec(), 1e-9))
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

// label returns the name of n for comments and reports: its host name, its
// address, or a pseudonym.
func (d *Draft) label(n *Node) string {
	switch {
	case d.Options.Anonymous || n.Port == 0 || n.Host == unknownHost:
		return "node-" + strconv.Itoa(1+slices.Index(slices.Concat(d.Evidence.Nodes, d.Evidence.failed), n))
	case n.Hostname == "" || n.Hostname == "?":
	case slices.ContainsFunc(d.Evidence.Nodes, func(o *Node) bool { return o != n && o.Hostname == n.Hostname }):
		return n.Hostname + ":" + strconv.Itoa(n.Port)
	default:
		return n.Hostname
	}
	return n.Address()
}

// simulatorName returns the simulator's name for node i, such as "primary 0" or
// "replica 0.1".
func (d *Draft) simulatorName(i int) string {
	nodes := d.Evidence.Nodes
	n, primaries := nodes[i], d.Evidence.Primaries()
	if !n.Replica {
		return fmt.Sprintf("primary %d", slices.Index(primaries, n))
	}
	primary, nth := slices.IndexFunc(primaries, func(p *Node) bool { return p.ID == n.PrimaryID }), 0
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
	if d.Evidence.cgroup.quotaUsec == 0 {
		p.WriteString("#  - If nodes have a CPU limit, import cpu.max and cpu.stat, or set node.cpu_limit.\n")
	}
	for _, difference := range d.differences {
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
	if d.isLoadGuessed() {
		load = "placeholder load"
	}
	parts := []string{text.Plural(len(d.Evidence.Primaries()), "primary"), load}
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
		if w.Burst == 0 && (!w.Periodic || w.Rate() < minSlowRate) {
			continue
		}
		seconds = max(seconds, w.period())
		if usec := w.Rate() * (1 + d.modeledUsec(&w, sortedByValue(w.Calls)[0])); usec > most {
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
	e := d.Evidence
	switch forCluster, against := e.clusterSigns(); {
	case len(e.Primaries()) > 1 || e.hasTopology():
		return scenario.KindCluster
	case e.layout.sentinels > 0:
		return scenario.KindSentinel
	case forCluster == "" && (against != "" || e.configLacksCluster()):
		return scenario.KindStandalone
	}
	return scenario.KindCluster
}

// writeCluster writes the topology and the server settings.
func (d *Draft) writeCluster(p *tomlWriter) {
	e := d.Evidence
	primaries := e.Primaries()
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
	if replicas := e.replicaCounts(); slices.Max(replicas) > 0 {
		p.set("replicas", formatCounts(replicas), "")
	}
	switch kind := d.kind(); kind {
	case scenario.KindSentinel:
		p.setString("kind", string(kind), "")
		p.set("sentinels", strconv.Itoa(e.layout.sentinels), "")
	case scenario.KindStandalone:
		_, why := e.clusterSigns()
		p.setString("kind", string(kind),
			cmp.Or(why, noClusterInConfig)+`; change it to "sentinel" if anything fails this server over`)
	default:
		p.set("primaries", strconv.Itoa(len(primaries)), d.topology.detail)
		p.set("slots", "[", "")
		for i, ranges := range d.slotRanges() {
			p.set("", "  "+quote.TOML(ranges)+",", fmt.Sprintf("primary %d: %s", i, d.label(primaries[i])))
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

// replicaCounts returns the number of replicas of each primary.
func (e *Evidence) replicaCounts() []int {
	primaries := e.Primaries()
	all := make([]int, len(primaries))
	for _, n := range e.Nodes {
		if i := slices.IndexFunc(primaries, func(p *Node) bool { return n.Replica && p.ID == n.PrimaryID }); i >= 0 {
			all[i] = min(all[i]+1, maxReplicas)
		}
	}
	return all
}

// slotRanges returns each primary's slots in scenario syntax. A scenario needs an
// owner for every slot. Slots with an unknown owner are divided among the primaries
// without slots, or else go to the owner of the preceding slot.
func (d *Draft) slotRanges() (all []string) {
	var empty []slots.Owner
	for i, n := range d.Evidence.Primaries() {
		if n.slotCount() == 0 {
			empty = append(empty, slots.Owner(i))
		}
	}
	table := d.Evidence.Owners()
	last := slots.Owner(0)
	unowned := d.Evidence.unownedSlots()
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
	for i := range d.Evidence.Primaries() {
		ranges := strings.Trim(fmt.Sprint(slots.Ranges(table, slots.Owner(i))), "[]")
		all = append(all, cmp.Or(strings.ReplaceAll(ranges, " ", ", "), "none"))
	}
	return all
}

// version returns the newest simulated version that is not newer than the nodes'
// version, or else the oldest one. It also returns the version that the nodes
// report.
func (d *Draft) version() (match, reported string) {
	for _, n := range d.Evidence.Nodes {
		product, version := n.version()
		if version == "" {
			continue
		}
		for _, v := range versions.Names() {
			if number, ok := strings.CutPrefix(v, product+"-"); ok && (match == "" || !isNewer(number, version)) {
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

// isNewer reports whether version a, such as "8.4", is newer than b, such as
// "8.2.1". It compares only the components that both have.
func isNewer(a, b string) bool {
	x, y := strings.Split(a, "."), strings.Split(b, ".")
	for i := range min(len(x), len(y)) {
		if c := cmp.Compare(parseCount(x[i]), parseCount(y[i])); c != 0 {
			return c > 0
		}
	}
	return false
}

// writeCosts writes the CPU cost model.
func (d *Draft) writeCosts(p *tomlWriter) {
	c := &d.Costs
	p.startTable("node.costs")
	switch speed, benchmark := d.Evidence.benchmarkSpeed(); {
	case d.CostsFitted:
		p.setString("profile", cost.Loopback, "for the costs that INFO does not show")
		p.setString("event_loop", formatMicros(c.busyRequest()*0.4),
			d.overheadSource()+": "+text.Digits(c.Request, 3)+" µs of overhead per socket read")
		p.mark(d.assessCosts().basis)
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
		p.mark(measured)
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
	switch e := d.Evidence; {
	case e.anyLoad(func(l *Load) bool { return l.unexplainedCPU > materialShare*l.CPU }):
		return "capped at a plausible value, which leaves some CPU usage unexplained"
	case e.anyLoad((*Load).isMostlyUnidentified):
		return "a guess at the part of the CPU usage that is not spent in commands"
	}
	fitted := "fitted to the CPU usage of " + text.Plural(d.Costs.FittedNodes, "node")
	return noteLimits(fitted, d.Costs.Request, minOverheadUsec, math.Inf(1))
}

// timeSource returns a comment that says where execution times come from.
func (d *Draft) timeSource() string {
	if len(d.Costs.scales) > 0 || d.Evidence.anyLoad(func(l *Load) bool { return l.wallTimeRatio > 0 }) {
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
		case !isBuiltIn(name) && writes(name):
			setting, usec = "custom_writes", cmp.Or(usec, defaultCommandUsec)
		case !isBuiltIn(name):
			setting, usec = "custom_reads", cmp.Or(usec, defaultCommandUsec)
		case usec == 0 || isScript(name) || isRange(name) && readsElements(d.Workloads, name):
			continue // the time is unknown, or given by script_time, or by the number of elements
		}
		inBatch := slices.ContainsFunc(d.Workloads, func(w Workload) bool { return w.Size > 1 && w.Calls[name] > 0 })
		if c.Commands[name] == 0 || isUnidentified(name) || inBatch || readsElements(d.Workloads, name) {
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
			comment += "; the base time of " + abbreviateList(names) + " is not measured"
		}
		p.set(setting, "{ "+strings.Join(times[setting], ", ")+" }", comment)
	}
}

// formatTime formats a measured execution time for node.costs. The speed from a benchmark
// divides every time there, so it is compensated for.
func (d *Draft) formatTime(usec float64) string {
	if speed, _ := d.Evidence.benchmarkSpeed(); speed > 0 && !d.CostsFitted {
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
	command := d.nameInScenario(w, sortedByValue(w.Calls)[0])
	switch {
	case w.Burst > 0:
		p.setString("kind", string(workloads.KindBurst), "")
		p.setString("command", command, "")
		p.set("size", strconv.Itoa(w.Burst), "MONITOR: commands per burst")
	case w.Size > 1:
		p.setString("kind", string(workloads.KindBatch), "")
		p.setString("command", command, "")
		p.set("size", strconv.Itoa(w.Size), noteLimits("keys per batch", w.Size, 0, maxBatchSize))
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
		p.mark(d.assessKeys().basis)
	}
	d.writeRate(p, w)
	if w.Size == 1 && w.Burst == 0 {
		p.set("mix", "{ "+d.formatMix(w)+" }", d.mixComment(w))
		p.mark(d.assessMix().basis)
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
		if slices.Contains(slices.Collect(maps.Values(d.Evidence.BigKeys)), BigKey{w.Type, w.Elements}) {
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
	p.setString("rate", formatRate(added, 4), d.load.detail)
	p.mark(d.load.basis)
	seconds, comment := min(0.001, busy*consumers/added), "a guess; the real consumers keep up"
	if span := d.Evidence.Recordings[0].span(); taken < behind*added && square(added-taken)*span > 9*added {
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
func (d *Draft) countSource(w *Workload) (string, basis) {
	switch known, _ := d.Evidence.keyspaceSize(); {
	case w.Source == sourceMonitor:
		return noteLimits("estimated from the recorded keys", w.Count, 0, maxKeys), estimated
	case known != w.Count:
		return "a guess", unknown
	case d.Evidence.extrapolatesKeys():
		return "an estimate, since INFO does not show every primary", estimated
	}
	return "total key count from INFO, MEMORY STATS or a key scan", measured
}

// mixComment lists the rate of each command in w, and says so if the rates are not measured.
func (d *Draft) mixComment(w *Workload) string {
	switch {
	case d.assessMix().basis == unknown:
		return "a guess: " + formatCalls(w)
	case d.isLoadGuessed():
		return "at the placeholder load: " + formatCalls(w)
	}
	return formatCalls(w)
}

// writeArguments writes the settings that describe the commands of w: the sizes of ranges,
// the TTL, and the script.
func (d *Draft) writeArguments(p *tomlWriter, w *Workload) {
	var counts []string
	var scripts Calls
	setsTTL := false
	readOnly := false
	shares := d.mixShares(w)
	for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
		as := d.nameInScenario(w, name)
		if shares[as] == 0 {
			continue
		}
		setsTTL = setsTTL || is(as, wire.Command.SetsTTL)
		switch {
		case isRange(name) && slices.Contains(w.FullReads, name) && w.Elements > 0:
			counts = append(counts, fmt.Sprintf("%s = %d", name, w.Elements))
		case isRange(name):
			counts = append(counts, fmt.Sprintf("%s = %d", name, max(1, w.Counts[name])))
		case isScript(name):
			scripts = scripts.plus(Calls{1, d.Costs.Commands[name]}.scaledBy(w.Calls[name]))
			readOnly = readOnly || !writes(name)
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
	calls := slices.DeleteFunc(d.Evidence.scriptCalls(), func(name string) bool { return readOnly && writes(name) })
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
	for _, name := range sortedByValue(w.Calls) {
		if w.Calls[name] > 0 {
			all = append(all, fmt.Sprintf("%s %s/s", strings.ToUpper(name), text.Digits(w.Calls[name], 3)))
		}
	}
	return strings.Join(all, ", ")
}

// writeRate writes when the commands of w arrive.
func (d *Draft) writeRate(p *tomlWriter, w *Workload) {
	source := d.load.detail
	if d.isLoadGuessed() {
		source = "a placeholder"
	}
	if w.Burst > 0 {
		// MONITOR shows when commands ran. If they kept the nodes busy, they may have arrived all at once.
		usec := float64(w.Burst) * (d.modeledUsec(w, sortedByValue(w.Calls)[0]) + d.Costs.busyRequest())
		if w.slot() < 0 {
			usec /= float64(len(d.Evidence.Primaries()))
		}
		p.setString("every", fmt.Sprint(w.period(), "s"), source)
		if w.Clump <= 1 && usec < w.BurstSeconds*1e6/2 {
			p.setString("over", formatMicros(min(w.BurstSeconds, w.period())*1e6), "MONITOR")
		}
		return
	}
	p.setString("rate", formatRate(w.Rate(), 4), source)
	p.mark(d.load.basis)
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
	names := sortedByValue(w.Calls)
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
