package importer

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/reports/doc"
	"hotslot/reports/text"
)

// newFinding returns a labeled line for the top of the report.
func newFinding(label, format string, args ...any) doc.Line {
	return doc.Line{Label: label, Text: fmt.Sprintf(format, args...)}
}

func labeled(label string, lines []string) (all []doc.Line) {
	for _, line := range lines {
		all = append(all, doc.Line{Label: label, Text: line})
	}
	return all
}

// findings returns what the import found, with acute problems first. Here and in the
// methods below, byCPU lists the nodes in order of decreasing measured CPU utilization.
func (r *Report) findings(byCPU []nodeComparison) []doc.Line {
	d := r.draft
	return slices.Concat(labeled("CONFLICT", d.conflicts), d.failures(), d.throttling(), d.blockingCommands(), d.bigKeys(), d.symptoms(),
		[]doc.Line{r.hotSpot(byCPU), {Label: "LOAD", Text: d.describeLoad()}, {Label: "HEADROOM", Text: r.headroom(byCPU)}},
		d.memory(), r.simulationFindings(byCPU), labeled("DIFFERS", d.differences), []doc.Line{{Label: "FIT", Text: r.fit(byCPU)}})
}

// failures describes failed nodes, unserved slots and unfinished migrations.
func (d *Draft) failures() (all []doc.Line) {
	e := d.Evidence
	var problems []string
	for _, n := range e.failed {
		state := "has failed"
		if !n.Failed {
			state = "is suspected to have failed"
		}
		problem := fmt.Sprintf("%s %s %s", roleName(n.Replica), d.label(n), state)
		if n.Failed && len(n.Slots) > 0 {
			problem += ", so slots " + abbreviateList(strings.Fields(strings.Trim(fmt.Sprint(n.Slots), "[]"))) + " are not served"
		}
		problems = append(problems, problem)
	}
	for _, n := range e.Nodes {
		if n.Server != nil && n.Fields["master_link_status"] == "down" {
			problems = append(problems, "replica "+d.label(n)+" has lost the link to its primary")
		}
	}
	if slices.ContainsFunc(e.infos, func(i *infoReply) bool { return i.server.Fields["cluster_state"] == "fail" }) {
		problems = append(problems, "CLUSTER INFO reports cluster_state:fail")
	} else if slices.ContainsFunc(e.infos, func(i *infoReply) bool { return i.sample.Numbers["cluster_slots_fail"] > 0 }) {
		problems = append(problems, "CLUSTER INFO reports slots whose primary has failed")
	}
	if e.layout.down {
		problems = append(problems, "Sentinel considers the primary down")
	}
	if len(problems) > 0 {
		const maxListed = 6
		if more := len(problems) - maxListed; more > 0 {
			problems = append(problems[:maxListed], fmt.Sprintf("and %d more", more))
		}
		all = append(all, newFinding("FAILED", "%s. The scenario starts with every primary healthy and omits failed nodes without slots",
			strings.Join(problems, "; ")))
	}
	for _, o := range e.OpenSlots {
		all = append(all, newFinding("OPEN SLOT", "%d has an unfinished migration, so clients get ASK redirects. "+
			"Finish it with redis-cli --cluster fix", o.Slot))
	}
	return all
}

// throttling describes the CPU limit, and signs that nodes had to wait for a core.
func (d *Draft) throttling() (all []doc.Line) {
	c := &d.Evidence.cgroup
	limit := "the limit is unknown, so the scenario has none. Add the contents of cpu.max or cpu.cfs_quota_us"
	if c.limit() > 0 {
		limit = "the limit is " + text.Digits(c.limit(), 3) + " cores" + c.periodCaveat()
	} else if c.quotaUsec < 0 {
		limit = "there is no limit now"
	}
	switch share, pause := c.throttling(); {
	case share > 0:
		all = append(all, newFinding("CPU LIMIT", "throttled in %s of the periods in which it ran, for %s on average; %s",
			text.Percent(share), formatDuration(pause), limit))
	case len(c.stats) > 0:
		all = append(all, newFinding("CPU LIMIT", "never throttled; %s", limit))
	case c.quotaUsec != 0:
		all = append(all, newFinding("CPU LIMIT", "%s. To see whether it is reached, add the contents of cpu.stat", limit))
	}
	for _, n := range d.Evidence.measuredNodes() {
		if l := n.Load; l.wallTimeRatio > maxWallTimeRatio {
			return append(all, newFinding("WALL TIME", "commands on %s took %s times as long as its thread ran, so usec_per_call includes "+
				"time off the CPU or in other threads. The scenario scales it down to the CPU time",
				d.label(n), text.Ratio(l.wallTimeRatio)))
		}
	}
	return all
}

// blockingCommands describes the commands that stall a node for long, whether or not the
// scenario includes them.
func (d *Draft) blockingCommands() (all []doc.Line) {
	const (
		maxListed    = 3
		minBusyUsec  = 1000    // per second
		minStallUsec = 100_000 // a stall this long matters however rare it is
	)
	type stall struct {
		ledgerEntry
		node *Node
	}
	var stalls []stall
	for _, n := range d.Evidence.measuredNodes() {
		minUsec := float64(minBusyUsec)
		if n.Load.period == untimed { // without rates, go by the share of the execution time
			minUsec = n.Load.usec() / 100
		}
		for _, entry := range n.Load.entries() {
			matters := entry.Usec >= minUsec || entry.Mean() >= minStallUsec
			if matters && entry.Mean() >= blockingUsec && (entry.isClientLoad() || entry.treatment == inTransaction) {
				stalls = append(stalls, stall{entry, n})
			}
		}
	}
	slices.SortStableFunc(stalls, func(a, b stall) int { return cmp.Compare(b.Usec, a.Usec) })
	listed := map[string]bool{}
	for _, b := range d.blockingReads() {
		listed[b.Command] = true
	}
	for _, s := range stalls {
		if listed[s.name] || len(all) == maxListed {
			continue
		}
		listed[s.name] = true
		line := fmt.Sprintf("%s blocks %s for %s per call", strings.ToUpper(s.name), d.label(s.node), formatDuration(s.Mean()))
		untimed := s.node.Load.period == untimed
		if untimed {
			line += " (" + text.Plural(int64(math.Round(s.Calls.Calls*s.node.Load.Seconds)), "call") + ")"
		} else {
			line += fmt.Sprintf(", %s, which is %s of the time", formatFrequency(s.Calls.Calls), text.Percent(min(1, s.Usec/1e6)))
			if s.Usec > 1e6/100 {
				line += ", so it determines that node's P99"
			}
		}
		if s.isLeftOut() {
			line += ". The scenario leaves it out"
		} else if s.treatment == inTransaction {
			line += ". The scenario sends its commands separately, so it understates that wait"
		} else if untimed && s.Calls.Calls < minSlowRate {
			line += ". At the placeholder load, it is too rare to show up in every run"
		}
		all = append(all, doc.Line{Label: "BLOCKING", Text: line})
	}
	return append(all, d.slowLog(listed)...)
}

// slowLog describes the slowest commands in SLOWLOG that are not already listed.
func (d *Draft) slowLog(listed map[string]bool) []doc.Line {
	const minUsec = 10_000 // the default of slowlog-log-slower-than
	longest := map[string]float64{}
	for name, calls := range d.Evidence.slowLog {
		if !listed[name] && calls.longestUsec >= minUsec {
			longest[name] = calls.longestUsec
		}
	}
	var parts []string
	for _, name := range sortedByValue(longest) {
		parts = append(parts, fmt.Sprintf("%s took up to %s (%s)", strings.ToUpper(name), formatDuration(longest[name]),
			text.Plural(d.Evidence.slowLog[name].count, "entry")))
	}
	if parts == nil {
		return nil
	}
	return []doc.Line{{Label: "SLOWLOG", Text: abbreviateList(parts) + ". The scenario uses only mean times from INFO"}}
}

// bigKeys describes the reads of large collections, or else the largest keys if no
// source shows them being read.
func (d *Draft) bigKeys() (all []doc.Line) {
	for _, b := range d.blockingReads() {
		effect := "so it determines the P99"
		if b.Waiting < 0.01 {
			effect = fmt.Sprintf("so it will determine the P99 at %.1fx this load or less", 0.01/b.Waiting)
		}
		key := "on an unknown key (check SLOWLOG)"
		if b.Key != "" {
			key = text.Key(b.Key)
		}
		all = append(all, newFinding("BIG KEY", "%s %s runs at %s and blocks its node for %s. %s of all commands wait for it, %s",
			strings.ToUpper(b.Command), key, text.Rate.Number(b.Rate), formatDuration(b.Usec), text.Percent(b.Waiting), effect))
	}
	if all != nil {
		return all
	}
	const minListedElements, stringBytesPerElement, maxListed = 10_000, 100, 3
	sizes := map[string]float64{}
	for name, k := range d.Evidence.BigKeys {
		if sizes[name] = float64(k.Size); k.Type == "string" {
			sizes[name] /= stringBytesPerElement
		}
	}
	for _, key := range sortedByValue(sizes) {
		if sizes[key] < minListedElements || len(all) == maxListed {
			break
		}
		k, name := d.Evidence.BigKeys[key], text.Key(key)
		if d.Options.Anonymous {
			name = "one key"
		}
		size := text.Integer(float64(k.Size)) + " elements"
		if k.Type == "string" {
			size = text.Bytes.Short(float64(k.Size))
		}
		all = append(all, newFinding("BIG KEY", "%s is a %s of %s. Reading it whole or moving it blocks its node", name, k.Type, size))
	}
	return all
}

// describeLoad describes the rate of client commands.
func (d *Draft) describeLoad() string {
	if d.isLoadGuessed() {
		return fmt.Sprintf("unknown: %s. The scenario has a placeholder of %s", d.load.detail, text.Rate.Number(d.rate()))
	}
	e, line := d.Evidence, text.Rate.Number(d.rate())+", "+d.load.detail
	inCluster := slices.ContainsFunc(e.Nodes, func(n *Node) bool { return n.mode() == "cluster" })
	if !e.hasTopology() && e.layout.source == "" && (inCluster || len(e.Primaries()) > 1) {
		line += "; " + d.topology.detail
	}
	for _, n := range d.Evidence.measuredNodes() {
		if ratio := n.Load.currentRatio(); ratio > 1.1 || ratio < 0.9 || n.Load.isUnsteady() {
			return fmt.Sprintf("%s. When INFO ran, %s was processing %s commands of all kinds per second, against an average of %s", line, d.label(n),
				text.Digits(n.Load.last.Numbers["instantaneous_ops_per_sec"], 3), text.Digits(n.Load.processed, 3))
		}
	}
	return line
}

// currentRatio returns the ratio of the instantaneous rate to the average since startup.
// It returns 1 for any other load, or if the ratio is unknown.
func (l *Load) currentRatio() float64 {
	current, known := l.last.Numbers["instantaneous_ops_per_sec"]
	if l.period != sinceStartup || !known || l.last.processed() == 0 {
		return 1
	}
	return current * l.Seconds / l.last.processed()
}

// isUnsteady reports whether the rate at the end of an interval is far from its average.
// Either the load comes in bursts, or the samples do not belong together.
func (l *Load) isUnsteady() bool {
	const minCurrent = 100 // INFO samples this rate over only 1.6 seconds
	current, known := l.last.Numbers["instantaneous_ops_per_sec"]
	return l.period == interval && known && l.processed > 0 && max(current, l.processed) >= minCurrent && isFarFrom(current, l.processed)
}

// headroom describes how much more load the busiest node can take.
func (r *Report) headroom(byCPU []nodeComparison) string {
	d, busiest := r.draft, byCPU[0]
	l, limit := busiest.node.Load, min(1, cmp.Or(d.Evidence.cgroup.limit(), 1))
	saturated, ceiling := 0.9*limit, "90%"
	if limit < 1 {
		ceiling = "90% of its CPU limit"
	}
	usage := fmt.Sprintf("%s is at %s CPU", busiest.Node, text.Percent(busiest.Measured))
	throttled, _ := d.Evidence.cgroup.throttling()
	switch {
	case busiest.Measured < 0:
		return "unknown: no source shows how much CPU the load uses" + d.throughputBound()
	case l.period == sinceStartup && l.Seconds < minUptimeSeconds:
		return fmt.Sprintf("unknown: %s had been running for only %s", busiest.Node, text.Span(l.Seconds))
	case l.last.Numbers["io_threads_active"] > 0 && busiest.Measured >= saturated/2:
		return "unknown: " + usage + ", but with I/O threads that includes busy waiting"
	case busiest.Measured >= saturated:
		return "none: " + usage + ". The offered load may be higher than the measured throughput"
	case d.isLoadGuessed() && busiest.Measured >= minCPU:
		return "unknown: " + usage + ", but the load is unknown" + d.throughputBound()
	case busiest.Measured < minCPU:
		return "unknown: " + usage + ", which is too close to idle to extrapolate from" + d.throughputBound()
	case !d.CostsFitted:
		return "unknown: " + usage + ", but it mostly applies replicated writes or serves no clients"
	case l.wallTimeRatio > maxWallTimeRatio || throttled > materialShare && d.Evidence.cgroup.limit() == 0:
		return "unknown: " + usage + ", but it may not get a whole core"
	case l.isMostlyUnexplained():
		return "unknown: " + usage + ", and commands explain less than half of that"
	}
	scope := ""
	if byCPU[len(byCPU)-1].Measured < 0 {
		scope = " with INFO output"
	}
	line := fmt.Sprintf("%s is the busiest node%s, at %s CPU. At a constant cost per command, it reaches %s at %s times this load",
		busiest.Node, scope, text.Percent(busiest.Measured), ceiling, text.Digits(saturated/busiest.Measured, 2))
	if ratio := l.currentRatio(); ratio > 1.1 {
		line += fmt.Sprintf(" (%s times the load when INFO ran)", text.Digits(saturated/busiest.Measured/ratio, 2))
	}
	if l.period == sinceStartup {
		return line + ". That is relative to the average, so there is less headroom at the peak"
	}
	return line + ", but latency may degrade sooner"
}

// throughputBound returns a sentence with the limit that execution times alone put on a
// node's throughput, or "" if that limit is too high to matter.
func (d *Draft) throughputBound() string {
	usec := d.executionUsec(unknownRead, unknownWrite) / d.rate() // the cost of unidentified calls is a guess
	if usec < typicalOverhead() || d.assessMix().basis == unknown {
		return ""
	}
	return fmt.Sprintf(". The listed commands take %s on average, and at that cost a node serves at most %s",
		formatDuration(usec), text.Rate.Number(1e6/usec))
}

// memory describes the number of keys and the memory of the fullest node.
func (d *Draft) memory() []doc.Line {
	e := d.Evidence
	var parts []string
	if keys, _ := e.keyspaceSize(); keys > 0 {
		parts = append(parts, text.Plural(keys, "key"))
		if e.extrapolatesKeys() {
			parts[0] += " (an estimate, since INFO does not show every primary)"
		}
	}
	if n := e.fullestNode(); n != nil {
		numbers := n.latest().Numbers
		part := d.label(n) + " uses " + text.Bytes.Short(numbers["used_memory"])
		if numbers["maxmemory"] > 0 {
			part += ", " + text.Percent(numbers["used_memory"]/numbers["maxmemory"]) + " of maxmemory"
		} else if share := numbers["used_memory"] / numbers["total_system_memory"]; numbers["total_system_memory"] > 0 && share > 0.5 {
			if part += ", " + text.Percent(share) + " of the machine's memory"; n.latest().has("maxmemory") {
				part += ", with no maxmemory"
			}
		}
		parts = append(parts, part+describeResident(numbers))
	}
	if n, evicted := e.worstNode("evicted_keys"); evicted > 0 {
		parts = append(parts, d.label(n)+" has evicted "+text.Plural(int64(evicted), "key")+" since startup")
	}
	if parts == nil {
		return nil
	}
	return []doc.Line{{Label: "MEMORY", Text: strings.Join(parts, "; ")}}
}

// describeResident returns a clause about resident memory that far exceeds used_memory, or ""
// if there is none. It names a cause only if INFO attributes most of the excess to it.
func describeResident(numbers map[string]float64) string {
	const maxRatio = 1.5
	used, rss := numbers["used_memory"], numbers["used_memory_rss"]
	if rss <= max(maxRatio*used, used+significantBytes) {
		return ""
	}
	clause := ", but " + text.Bytes.Short(rss) + " is resident"
	for _, c := range []struct{ field, cause string }{
		{"allocator_frag_bytes", "fragmentation"},
		{"allocator_rss_bytes", "free pages that the allocator holds"},
		{"rss_overhead_bytes", "outside the allocator"},
	} {
		if bytes := numbers[c.field]; bytes > (rss-used)/2 {
			return fmt.Sprintf("%s, of which %s is %s (%s)", clause, text.Bytes.Short(bytes), c.cause, c.field)
		}
	}
	if peak := numbers["used_memory_peak"]; peak-used > (rss-used)/2 {
		return clause + ", after a peak of " + text.Bytes.Short(peak)
	}
	return clause
}

// simulationFindings describes what the simulation predicts, if the evidence supports it.
func (r *Report) simulationFindings(byCPU []nodeComparison) (all []doc.Line) {
	d := r.draft
	if d.CostsFitted && !d.isLoadGuessed() {
		switch c := &d.Costs; {
		case d.assessCosts().basis == unknown:
		case c.WakeUp > 0:
			all = append(all, newFinding("SCALING", "the scenario assumes that the overhead per request falls from %s µs to %s µs as nodes get busy "+
				"and stop sleeping. To check that, import again at a higher load", text.Digits(c.Request, 2), text.Digits(c.busyRequest(), 2)))
		case c.maxWakeUp() > 0:
			all = append(all, doc.Line{Label: "SCALING", Text: "the scenario may overstate CPU at higher loads, because requests get cheaper as nodes " +
				"stop sleeping. Import at peak load if you can"})
		}
		all = append(all, doc.Line{Label: "LATENCY", Text: r.latency(byCPU)})
	}
	if wait := r.simulated.Breakdown.Slowest.Client; d.readsCollections() && wait > r.simulated.Latency.P99.Mean/2 {
		all = append(all, newFinding("CLIENTS", "the slowest 1%% of operations spend %s in clients that are decoding large replies. "+
			"This is a guess; set client.cpu_per_value and client.cores", formatDuration(wait)))
	}
	rates := d.offeredRates()
	if share := (rates["publish"] + rates["spublish"]) / d.rate(); share > materialShare {
		all = append(all, newFinding("PUB/SUB", "%s of the commands publish messages. The scenario has no subscribers; "+
			"the measured costs include delivery to the current ones", text.Percent(share)))
	}
	const flat = 1.05 // do not report a daily peak that is within 5% of the minimum
	if hist := d.Evidence.history(); hist != nil && slices.Max(hist.Rates) > flat*slices.Min(hist.Rates) {
		all = append(all, newFinding("DAILY LOAD", "%s to %s, with the peak at %s. See the strategy daily-load", text.Rate.Number(slices.Min(hist.Rates)),
			text.Rate.Number(slices.Max(hist.Rates)), hist.Peak.Format("2006-01-02 15:04 UTC")))
	}
	return all
}

// latency describes the simulated client latency and how far to trust it.
func (r *Report) latency(byCPU []nodeComparison) string {
	d, l, caveat := r.draft, r.simulated.Latency, ""
	switch {
	case byCPU[0].Measured >= 0.9:
		return "unknown: at this utilization, it depends on how many requests the clients keep in flight"
	case len(d.omissions()) > 0 || d.assessMix().basis == unknown:
		return "unknown: the scenario omits or cannot identify much of the nodes' work"
	case slices.ContainsFunc(byCPU, func(c nodeComparison) bool { return !c.agrees() }):
		return "unknown: the simulated CPU usage does not match the measured one"
	case d.Evidence.hasLocalClients():
		caveat = ". Clients share cores with the nodes, so the P99 is unreliable at higher loads"
	case len(d.Evidence.Pings) == 0:
		caveat = ". The network latency is a guess; add the output of redis-cli --latency"
	}
	return fmt.Sprintf("P50 %s, P99 %s, P99.9 %s (simulated)%s",
		formatDuration(l.P50), formatDuration(l.P99.Mean), formatDuration(l.P999), caveat)
}

// fit describes whether the simulation agrees with the measurements.
func (r *Report) fit(nodes []nodeComparison) string {
	var mismatched, misrouted []string
	compared, caveat := 0, ""
	for _, c := range nodes {
		if c.Measured >= 0 {
			compared++
		}
		if !c.agrees() {
			mismatched = append(mismatched, c.Node)
		}
		total := commandComparison{Share: 1, Rate: c.MeasuredRate, SimulatedRate: c.SimulatedRate, seconds: r.draft.runDuration().Seconds()}
		if len(c.Commands) > 0 && !total.agrees() && math.Abs(total.Rate-total.SimulatedRate) > r.draft.rate()/100 {
			misrouted = append(misrouted, c.Node)
		}
		if slices.ContainsFunc(c.Commands, func(c commandComparison) bool { return !c.agrees() }) {
			caveat = ", but some commands differ"
		}
	}
	switch omissions := r.draft.omissions(); {
	case r.draft.isLoadGuessed():
		return "unknown: the scenario's load is a placeholder"
	case len(omissions) > 0:
		return "fails: the scenario leaves out " + strings.Join(omissions, ". It also leaves out ")
	case r.simulated.Errors.Rate > 0.001:
		return "fails: " + text.Percent(r.simulated.Errors.Rate) + " of the simulated operations return errors. Use simulate run to see why"
	case len(misrouted) > 0:
		return "fails: simulated and measured throughput differ by more than 20% on " + abbreviateList(misrouted)
	case compared == 0 || !r.draft.CostsFitted:
		return "unknown: the scenario's CPU costs are not measured"
	case len(mismatched) > 0:
		return "fails: simulated and measured CPU differ by more than 20% or 5 percentage points on " + abbreviateList(mismatched)
	}
	return fmt.Sprintf("simulated CPU is within 20%% of measured CPU on %s%s", text.Plural(compared, "node"), caveat)
}

// hotSpot returns the finding about the hot key or slot.
func (r *Report) hotSpot(byCPU []nodeComparison) doc.Line {
	e, hot := r.draft.Evidence, r.draft.HotSpot
	share := "its share of the load is unknown without INFO, so the scenario omits it"
	if hot.Share > 0 {
		share = fmt.Sprintf("%.0f%% of all commands", 100*hot.Share)
	}
	busiest := "each primary"
	if byCPU[0].Measured >= 0 {
		busiest = byCPU[0].Node
	}
	owner := "owner unknown"
	for _, c := range byCPU {
		if hot.Slot >= 0 && c.Role == fmt.Sprintf("primary %d", e.Owners()[hot.Slot]) {
			owner = "on " + c.Node
		}
	}
	const record = "record 10 seconds of redis-cli monitor on "
	line := "none: no slot gets 6% or more of all commands"
	switch {
	case hot.Key != "":
		return doc.Line{Label: "HOT KEY", Text: fmt.Sprintf("%s (slot %d, %s): %s", text.Key(hot.Key), hot.Slot, owner, share)}
	case hot.Slot >= 0 && len(e.Recordings) == 0:
		line = fmt.Sprintf("%d, %s: %s. To find its keys, %sthat node", hot.Slot, owner, share, record)
	case hot.Slot >= 0:
		line = fmt.Sprintf("%d, %s: %s, spread over several keys", hot.Slot, owner, share)
	case !e.HasSlotLoad() || r.draft.isLoadGuessed() && len(e.SlotStats) > 0:
		line = "unknown. To find out, " + record + busiest
	case !e.CoversAllPrimaries():
		line = "none on the recorded primaries. To check the rest, " + record + "each of them"
	}
	return doc.Line{Label: "HOT SLOT", Text: line}
}

// formatFrequency formats a rate per second, or its inverse if it is below one.
func formatFrequency(rate float64) string {
	if rate < 1 {
		return "once every " + text.Span(1/rate)
	}
	return text.Digits(rate, 3) + " times per second"
}
