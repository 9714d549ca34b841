package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/diagnosis"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
	"hotslot/sim/slots"
)

// findings returns the lines at the top of the report.
func (r *Report) findings() (b doc.Block) {
	d := r.draft
	for _, conflict := range d.conflicts {
		b.Add("CONFLICT", conflict)
	}
	for _, o := range append(d.observe(), d.hotSpot()) {
		if o.Severity >= notReproduced {
			o.Message += ". The scenario does not reproduce this"
		}
		b.Add(strings.ToUpper(strings.ReplaceAll(string(o.Rule), "-", " ")), o.Message)
	}
	b.Add("LOAD", d.describeLoad())
	b.Add("HEADROOM", r.describeHeadroom())
	b.Lines = append(b.Lines, d.memory()...)
	const flat = 1.05 // do not report a peak that is within 5% of the minimum
	if hist := d.Evidence.history(); hist != nil && slices.Max(hist.Rates) > flat*slices.Min(hist.Rates) {
		b.Add("DAILY LOAD", fmt.Sprintf("%s to %s, with the peak at %s. See the strategy daily-load",
			text.Rate.Number(slices.Min(hist.Rates)),
			text.Rate.Number(slices.Max(hist.Rates)), hist.Peak.Format("2006-01-02 15:04 UTC")))
	}
	for _, difference := range d.differences {
		b.Add("DIFFERS", difference)
	}
	b.Add("FIT", d.describeFit())
	return b
}

// describeLoad describes the rate of client commands.
func (d *Draft) describeLoad() string {
	if d.isLoadGuessed() {
		return fmt.Sprintf("unknown: %s. The scenario has a placeholder of %s",
			d.load.detail, text.Rate.Number(d.rate()))
	}
	e, line := d.Evidence, text.Rate.Number(d.rate())+", "+d.load.detail
	inCluster := slices.ContainsFunc(e.Nodes, func(n *Node) bool { return n.mode() == "cluster" })
	if !e.hasTopology() && e.layout.source == "" && (inCluster || len(e.Primaries()) > 1) {
		line += "; " + d.topology.detail
	}
	for _, n := range d.Evidence.measuredNodes() {
		if ratio := n.Load.currentRatio(); ratio > 1.1 || ratio < 0.9 || n.Load.isUnsteady() {
			return fmt.Sprintf("%s. When INFO ran, %s was processing %s commands of all kinds per second, "+
				"against an average of %s", line, d.label(n),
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
	return l.period == interval && known && l.processed > 0 && max(current, l.processed) >= minCurrent &&
		isFarFrom(current, l.processed)
}

// headroomGap returns the reason why a capacity search would say nothing about the real cluster, or
// "" if there is none.
func (d *Draft) headroomGap() string {
	n := d.Evidence.busiestNode()
	l, usage := n.Load, fmt.Sprintf("%s is at %s CPU", d.label(n), text.Percent(n.cpu()))
	saturated := 0.9 * min(1, cmp.Or(d.Evidence.cgroup.limit(), 1))
	throttled, _ := d.Evidence.cgroup.throttling()
	switch {
	case n.cpu() == 0 || !d.isCurrent(l):
		return "unknown: no source shows how much CPU the load uses" + d.throughputBound()
	case l.period == sinceStartup && l.Seconds < minUptimeSeconds:
		return fmt.Sprintf("unknown: %s had been running for only %s", d.label(n), text.Span(l.Seconds))
	case l.last.Numbers["io_threads_active"] > 0 && l.CPU >= saturated/2:
		return "unknown: " + usage + ", but with I/O threads that includes busy waiting"
	case l.CPU >= saturated:
		return "none: " + usage + ". The offered load may be higher than the measured throughput"
	case l.CPU < minCPU:
		return "unknown: " + usage + ", which is too close to idle to extrapolate from" + d.throughputBound()
	case d.isLoadGuessed():
		return "unknown: " + usage + ", but the load is unknown" + d.throughputBound()
	case !d.CostsFitted:
		return "unknown: " + usage + ", but it mostly applies replicated writes or serves no clients"
	case l.wallTimeRatio > maxWallTimeRatio || throttled > materialShare && d.Evidence.cgroup.limit() == 0:
		return "unknown: " + usage + ", but it may not get a whole core"
	case d.omissions() != nil || len((&result.Evidence{Nodes: d.fit}).Misfits()) > 0:
		return "unknown: " + usage + ", but the fit fails"
	}
	return ""
}

// describeHeadroom describes how much more load the cluster can take.
func (r *Report) describeHeadroom() string {
	d, n := r.draft, r.draft.Evidence.busiestNode()
	line := cmp.Or(d.headroomGap(), fmt.Sprintf("%s is the busiest node, at %s CPU", d.label(n), text.Percent(n.cpu())))
	if limit := d.Evidence.cgroup.limit(); limit > 0 && limit < 1 && d.headroomGap() == "" {
		line += ", which is " + text.Percent(n.cpu()/limit) + " of its limit"
	}
	if r.capacity == nil {
		return line
	}
	limit := text.Ratio(float64(r.capacity.Factor[0])) + " times this load"
	switch {
	case r.capacity.NoLoadPasses():
		return line + ". The scenario misses its example SLO at any load"
	case d.assessKeys().basis == unknown:
		limit += ", if the keys are as it assumes"
	case n.Load.period == sinceStartup:
		limit += ", which is an average, so there is less headroom at the peak"
	}
	return line + ". The scenario meets its example SLO up to " + limit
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
		} else if share := numbers["used_memory"] /
			numbers["total_system_memory"]; numbers["total_system_memory"] > 0 && share > 0.5 {
			part += ", " + text.Percent(share) + " of the machine's memory"
			if n.latest().has("maxmemory") {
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

// describeFit describes whether the simulation agrees with the measurements.
func (d *Draft) describeFit() string {
	switch omissions, misfit := d.omissions(), reports.DescribeMisfit(&result.Evidence{Nodes: d.fit}); {
	case d.isLoadGuessed():
		return "unknown: the scenario's load is a placeholder"
	case len(omissions) > 0:
		return "fails: the scenario leaves out " + strings.Join(omissions, ". It also leaves out ")
	case d.errorRate > maxErrorRate:
		return "fails: " + text.Percent(d.errorRate) +
			" of the simulated operations return errors. Use simulate run to see why"
	case misfit != "":
		return "fails: " + misfit
	case !d.CostsFitted || !slices.ContainsFunc(d.fit, func(n result.NodeFit) bool { return n.CPU > 0 }):
		return "unknown: the scenario's CPU costs are not measured"
	}
	return "simulated CPU is within 20% of measured CPU on every busy node"
}

// hotSpot describes the hot key or slot.
func (d *Draft) hotSpot() result.Diagnostic {
	e, hot := d.Evidence, d.HotSpot
	share, owner := "its share of the load is unknown without INFO, so the scenario omits it", "owner unknown"
	if hot.Share > 0 {
		share = fmt.Sprintf("%.0f%% of all commands", 100*hot.Share)
	}
	if hot.Slot >= 0 && e.Owners()[hot.Slot] != slots.None {
		owner = "on " + d.label(e.Primaries()[e.Owners()[hot.Slot]])
	}
	line := "none: no slot gets 6% or more of all commands"
	switch keys := d.assessKeys(); {
	case hot.Key != "":
		return result.Diagnostic{
			Rule:    diagnosis.HotKey,
			Message: fmt.Sprintf("%s (slot %d, %s): %s", text.Key(hot.Key), hot.Slot, owner, share),
		}
	case hot.Slot >= 0 && len(e.Recordings) == 0:
		line = fmt.Sprintf("%d, %s: %s. To find its keys, %s", hot.Slot, owner, share, keys.remedy)
	case hot.Slot >= 0:
		line = fmt.Sprintf("%d, %s: %s, spread over several keys", hot.Slot, owner, share)
	case keys.basis == unknown:
		line = "unknown. To find out, " + keys.remedy
	case !e.CoversAllPrimaries():
		line = "none on the recorded primaries. To check the rest, " + collectMonitor
	}
	return result.Diagnostic{Rule: diagnosis.HotSlot, Message: line}
}
