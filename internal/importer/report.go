package importer

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize/english"

	"hotslot/internal/quote"
	"hotslot/reports/text"
	"hotslot/result"
)

// A Report summarizes an import: what was found, how well the scenario fits the
// measurements, and which commands to run next.
type Report struct {
	draft     *Draft
	simulated *result.Strategy // result of the strategy "now"
}

// Text formats the report for a terminal. file is the name under which the
// scenario was saved, or "" if it was not saved.
func (r *Report) Text(file string) string {
	nodes := r.draft.compareNodes(r.simulated)
	byCPU := slices.SortedStableFunc(slices.Values(nodes), func(a, b nodeComparison) int {
		return cmp.Compare(b.Measured, a.Measured)
	})
	tables := []string{text.Columns(r.findings(byCPU)), text.Columns(nodeRows(nodes))}
	if !r.draft.isLoadGuessed() {
		tables = append(tables, text.Columns(r.commandRows(byCPU)))
	}
	return strings.Join(append(tables, text.Columns(nextSteps(file, byCPU[0]))), "\n")
}

// findings returns one labeled row per finding. Here and in the methods below,
// byCPU lists the nodes in order of decreasing measured CPU utilization.
func (r *Report) findings(byCPU []nodeComparison) (rows [][]string) {
	d := r.draft
	add := func(label, format string, args ...any) {
		rows = append(rows, []string{label, fmt.Sprintf(format, args...)})
	}
	rows = append(rows, r.hotSpotRow(byCPU))
	add("HEADROOM", "%s", r.headroom(byCPU))
	if c := &d.Costs; c.WakeUp > 0 {
		add("SCALING", "the scenario assumes that the overhead per request falls from %s µs to %s µs as nodes get busy and stop "+
			"sleeping. To check that, import again at a higher load", formatNumber(c.Request, 2), formatNumber(c.busyRequest(), 2))
	} else if d.CostsFitted && c.maxWakeUp() > 0 {
		add("SCALING", "the scenario may overstate CPU at higher loads, because requests get cheaper as nodes stop sleeping. "+
			"Import at peak load if you can")
	}
	if d.CostsFitted {
		add("LATENCY", "%s", r.latency())
	}
	if wait := r.simulated.Breakdown.Slowest.Client; d.readsCollections() && wait > r.simulated.Latency.P99.Mean/2 {
		add("CLIENTS", "the slowest 1%% of operations spend %s in clients that are decoding large replies. "+
			"This is a guess; set client.cpu_per_value and client.cores", formatDuration(wait))
	}
	for _, b := range d.blockingReads() {
		effect := "so it determines the P99"
		if b.Waiting < 0.01 {
			effect = fmt.Sprintf("so it will determine the P99 at %.1fx this load or less", 0.01/b.Waiting)
		}
		key := "on an unknown key (check SLOWLOG)"
		if b.Key != "" {
			key = text.Key(b.Key)
		}
		add("BIG KEY", "%s %s runs at %s and blocks its node for %s. %s of all commands wait for it, %s",
			strings.ToUpper(b.Command), key, text.Rate.Number(b.Rate), formatDuration(b.Usec), text.Percent(b.Waiting), effect)
	}
	for _, o := range d.Evidence.OpenSlots {
		add("OPEN SLOT", "%d has an unfinished migration, so clients get ASK redirects. "+
			"Finish it with redis-cli --cluster fix", o.Slot)
	}
	const flat = 1.05 // do not report a daily peak that is within 5% of the minimum
	if hist := d.Evidence.history(); hist != nil && slices.Max(hist.Rates) > flat*slices.Min(hist.Rates) {
		add("DAILY LOAD", "%s to %s, with the peak at %s. See the strategy daily-load", text.Rate.Number(slices.Min(hist.Rates)),
			text.Rate.Number(slices.Max(hist.Rates)), hist.Peak.Format("2006-01-02 15:04 UTC"))
	}
	add("FIT", "%s", r.fit(byCPU))
	return rows
}

// headroom describes how much more load the busiest node can take.
func (r *Report) headroom(byCPU []nodeComparison) string {
	const saturated = 0.9
	busiest, scope := byCPU[0], ""
	switch {
	case r.draft.isIdle():
		return "unknown: no client sent a command between the INFO samples, so the scenario's load is a guess"
	case busiest.Measured < 0:
		return "unknown: no INFO output shows how much CPU this load uses"
	case busiest.Measured >= saturated:
		return fmt.Sprintf("none: %s is at %s CPU. The offered load may be higher than the measured throughput",
			busiest.Node, text.Percent(busiest.Measured))
	case byCPU[len(byCPU)-1].Measured < 0:
		scope = " with INFO output"
	}
	return fmt.Sprintf("%s is the busiest node%s, at %s CPU. It reaches 90%% at %s times this load, but latency may degrade sooner",
		busiest.Node, scope, text.Percent(busiest.Measured), text.Ratio(saturated/busiest.Measured))
}

// latency describes the simulated client latency and how far to trust it.
func (r *Report) latency() string {
	l, caveat := r.simulated.Latency, ""
	if r.draft.Evidence.hasLocalClients() {
		caveat = ". Clients share cores with the nodes, so the P99 is unreliable at higher loads"
	} else if len(r.draft.Evidence.Pings) == 0 {
		caveat = ". The network latency is a guess; add the output of redis-cli --latency"
	}
	return fmt.Sprintf("P50 %s, P99 %s, P99.9 %s (simulated)%s",
		formatDuration(l.P50), formatDuration(l.P99.Mean), formatDuration(l.P999), caveat)
}

// fit describes whether the simulation agrees with the measurements.
func (r *Report) fit(nodes []nodeComparison) string {
	var mismatched []string
	measured, caveat := 0, ""
	for _, c := range nodes {
		if c.Measured >= 0 {
			measured++
		}
		if !c.agrees() {
			mismatched = append(mismatched, c.Node)
		}
		if slices.ContainsFunc(c.Commands, func(c commandComparison) bool { return !c.agrees() }) {
			caveat = ", but some commands differ"
		}
	}
	switch {
	case r.draft.isIdle():
		return "unknown: the cluster was idle. Import again while it is under load"
	case measured == 0:
		return "unknown: no source shows CPU usage. Add two samples of redis-cli info all from each node"
	case r.simulated.Errors.Rate > 0.001:
		return text.Percent(r.simulated.Errors.Rate) + " of the simulated operations fail. Use simulate run to see why"
	case len(mismatched) > 0:
		return "simulated and measured CPU differ by more than 20% or 5 percentage points on " + strings.Join(mismatched, ", ")
	}
	return fmt.Sprintf("simulated CPU is within 20%% of measured CPU on %s%s", english.Plural(measured, "node", "nodes"), caveat)
}

// hotSpotRow returns the finding about the hot key or slot.
func (r *Report) hotSpotRow(byCPU []nodeComparison) []string {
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
	finding := "none: no slot gets 6% or more of all commands"
	switch {
	case hot.Key != "":
		return []string{"HOT KEY", fmt.Sprintf("%s (slot %d, %s): %s", text.Key(hot.Key), hot.Slot, owner, share)}
	case hot.Slot >= 0 && len(e.Recordings) == 0:
		finding = fmt.Sprintf("%d, %s: %s. To find its keys, %sthat node", hot.Slot, owner, share, record)
	case hot.Slot >= 0:
		finding = fmt.Sprintf("%d, %s: %s, spread over several keys", hot.Slot, owner, share)
	case !e.HasSlotLoad() || r.draft.isLoadGuessed():
		finding = "unknown. To find out, " + record + busiest
	case !e.CoversAllPrimaries():
		finding = "none on the recorded primaries. To check the rest, " + record + "each of them"
	}
	return []string{"HOT SLOT", finding}
}

// nodeRows returns a table of each node's measured and simulated load.
func nodeRows(nodes []nodeComparison) [][]string {
	rows := [][]string{{"NODE", "SCENARIO NAME", "CPU", "SIMULATED", "THROUGHPUT", "SIMULATED"}}
	for _, c := range nodes {
		row := []string{c.Node, c.Role, "unknown", text.Percent(c.Simulated), "unknown", text.Rate.Number(c.SimulatedRate)}
		if c.Measured >= 0 {
			row[2], row[4] = text.Percent(c.Measured), text.Rate.Number(c.MeasuredRate)
		}
		if !c.agrees() {
			row[3] += " (differs)"
		}
		if strings.HasPrefix(c.Role, "replica") && c.SimulatedRate == 0 {
			row[5] = "replication only"
		}
		rows = append(rows, row)
	}
	return rows
}

// commandRows returns a table of measured and simulated commands, for the whole
// cluster and for each node. For all but the busiest nodes, it lists only
// mismatches.
func (r *Report) commandRows(byCPU []nodeComparison) [][]string {
	const maxNodes = 6
	rows := [][]string{{"NODE", "COMMAND", "SHARE", "SIMULATED", "RATE", "SIMULATED", "TIME", "SIMULATED", "MODELED AS"}}
	total := nodeComparison{Node: "all", Commands: r.draft.compareClusterCommands(r.simulated)}
	for i, n := range append([]nodeComparison{total}, byCPU...) {
		for _, c := range n.Commands {
			if !c.agrees() {
				c.ModeledAs += " (differs)"
			} else if i > maxNodes {
				continue
			}
			if !r.draft.CostsFitted {
				c.SimulatedUsec = 0
			}
			rows = append(rows, []string{n.Node, strings.ToUpper(c.Name), text.Percent(c.Share), text.Percent(c.SimulatedShare),
				text.Rate.Number(c.Rate), text.Rate.Number(c.SimulatedRate),
				formatDuration(c.Usec), formatDuration(c.SimulatedUsec), c.ModeledAs})
			n.Node = "" // name the node only in its first row
		}
	}
	return rows
}

// nextSteps suggests three commands that work on the scenario without editing it.
func nextSteps(file string, busiest nodeComparison) [][]string {
	file = quote.FileArg(cmp.Or(file, "FILE.toml"))
	const busy = 0.8
	advise, purpose := []string{"simulate", "advise", file}, "find the cheapest mitigation"
	if cpu := busiest.Measured; cpu > 0 && cpu < busy { // raise the load until there is a problem to solve
		factor := math.Ceil(1.25 / cpu)
		advise = append(advise, "--load", strconv.Itoa(int(factor)))
		purpose = fmt.Sprintf("find mitigations for %.0f times the load", factor)
	}
	return [][]string{
		{"NEXT", quote.Command("simulate", "capacity", file, "--strategy", "now"), "# find the maximum throughput and the first bottleneck"},
		{"NEXT", quote.Command(advise...), "# " + purpose},
		{"NEXT", quote.Command("simulate", "run", file), "# compare the strategies in the file"},
	}
}

// formatDuration formats a time in microseconds. Zero means that the time is unknown.
func formatDuration(usec float64) string {
	if usec == 0 {
		return "unknown"
	}
	return text.Micros.Short(usec)
}
