package cli

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/importer"
	"hotslot/reports/text"
	"hotslot/result"
)

// imported is what import tells at the end: what was found, how well the scenario fits, and what to run next.
type imported struct {
	*importer.Draft
	now  *result.Strategy
	file string // of the scenario
}

// String returns the report.
func (r imported) String() string {
	nodes := r.Compare(r.now)
	byCPU := slices.SortedStableFunc(slices.Values(nodes), func(a, b importer.Comparison) int {
		return cmp.Compare(b.Measured, a.Measured)
	})
	tables := []string{table(r.findings(byCPU)), table(nodeRows(nodes))}
	if !r.Guessed() {
		tables = append(tables, table(r.commandRows(byCPU)))
	}
	return strings.Join(append(tables, table(r.next(byCPU[0]))), "\n")
}

// findings says what matters most, a line each. The busiest node comes first.
func (r imported) findings(nodes []importer.Comparison) [][]string {
	rows := [][]string{r.hottest(nodes), {"HEADROOM", r.headroom(nodes)}}
	if r.Measured {
		rows = append(rows, []string{"LATENCY", r.latency()})
	}
	if wait := r.now.Breakdown.Slowest.Client; r.Decodes() && wait > r.now.Latency.P99.Mean/2 {
		rows = append(rows, []string{"CLIENTS", fmt.Sprintf("the slowest 1%% spend %s in clients that decode big replies. "+
			"That is a guess: set client.cpu_per_value and client.cores", timeOf(wait))})
	}
	for _, b := range r.Blocks() {
		when := "they are the P99"
		if b.Waiting < 0.01 {
			when = fmt.Sprintf("they are the P99 at %.1f times this load, or sooner", 0.01/b.Waiting)
		}
		rows = append(rows, []string{"BIG KEY", fmt.Sprintf("%s %s (%s) blocks its node for %s. %s of all commands wait for it: %s",
			strings.ToUpper(b.Command), printable(cmp.Or(b.Key, "of a key that SLOWLOG may name")),
			text.Rate.Number(b.Rate), timeOf(b.Usec), text.Percent(b.Waiting), when)})
	}
	for _, o := range r.Evidence.Open {
		rows = append(rows, []string{"OPEN SLOT", fmt.Sprintf("%d, whose migration has not ended: clients are redirected "+
			"(ASK). redis-cli --cluster fix ends it", o.Slot)})
	}
	const even = 1.05
	if day := r.Evidence.Day(); day != nil && slices.Max(day.Rates) > even*slices.Min(day.Rates) {
		rows = append(rows, []string{"DAY", fmt.Sprintf("%s to %s; the peak is at %s. See strategy the-day",
			text.Rate.Number(slices.Min(day.Rates)), text.Rate.Number(slices.Max(day.Rates)), day.Peak.Format("2006-01-02 15:04 UTC"))})
	}
	return append(rows, []string{"FIT", r.fit(nodes)})
}

// headroom says how much more the busiest node carries.
func (r imported) headroom(nodes []importer.Comparison) string {
	const full = 0.9
	busiest, among := nodes[0], ""
	switch {
	case r.Idle():
		return "unknown: between the two INFOs no client sent a command. The load here is a guess"
	case busiest.Measured < 0:
		return "unknown: no INFO says how much CPU this load takes"
	case busiest.Measured >= full:
		return fmt.Sprintf("none: %s is at %s CPU. Clients may want more than it serves", busiest.Node, text.Percent(busiest.Measured))
	case nodes[len(nodes)-1].Measured < 0:
		among = " of those with an INFO"
	}
	return fmt.Sprintf("%s is busiest%s, at %s CPU: enough for %s times this load, but latency may give way sooner",
		busiest.Node, among, text.Percent(busiest.Measured), text.Ratio(full/busiest.Measured))
}

// latency says what clients see in the simulation, and how far that can be trusted.
func (r imported) latency() string {
	l, doubt := r.now.Latency, ""
	if r.Evidence.Local() {
		doubt = ". With more load, do not rely on the P99: clients share cores with the nodes"
	} else if len(r.Evidence.Pings) == 0 {
		doubt = " with a network that is a guess. Add redis-cli --latency"
	}
	return fmt.Sprintf("P50 %s, P99 %s, P99.9 %s, simulated%s", timeOf(l.P50), timeOf(l.P99.Mean), timeOf(l.P999), doubt)
}

// fit says whether the simulation agrees with what was measured.
func (r imported) fit(nodes []importer.Comparison) string {
	var apart []string
	measured, but := 0, ""
	for _, c := range nodes {
		if c.Measured >= 0 {
			measured++
		}
		if !c.Close() {
			apart = append(apart, c.Node)
		}
		if slices.ContainsFunc(c.Commands, func(c importer.CommandComparison) bool { return !c.Close() }) {
			but = ", but some commands differ"
		}
	}
	switch {
	case r.Idle():
		return "unknown. Import again while the application uses the cluster"
	case measured == 0:
		return "unknown: no source says how busy the nodes are. Add redis-cli info all, twice"
	case r.now.Errors.Rate > 0.001:
		return text.Percent(r.now.Errors.Rate) + " of the simulated operations fail. simulate run says why"
	case len(apart) > 0:
		return "the simulated CPU differs by more than a fifth, or 5 points, at " + strings.Join(apart, ", ")
	}
	return fmt.Sprintf("the simulated CPU of %s is within a fifth of the measured one%s", plural(measured, "node", "nodes"), but)
}

// hottest names the hot key or slot.
func (r imported) hottest(nodes []importer.Comparison) []string {
	hot, share, busiest := r.Hot, "its share is unknown without INFO, and not in the scenario", "each primary"
	if hot.Share > 0 {
		share = fmt.Sprintf("%.0f%% of all commands", 100*hot.Share)
	}
	if nodes[0].Measured >= 0 {
		busiest = nodes[0].Node
	}
	owner := "of a primary that no source names"
	for _, c := range nodes {
		if hot.Slot >= 0 && c.Role == fmt.Sprintf("primary %d", r.Evidence.Owners()[hot.Slot]) {
			owner = "on " + c.Node
		}
	}
	switch {
	case hot.Key != "":
		return []string{"HOT KEY", fmt.Sprintf("%s (slot %d, %s): %s", printable(hot.Key), hot.Slot, owner, share)}
	case hot.Slot >= 0 && len(r.Evidence.Recordings) == 0:
		return []string{"HOT SLOT", fmt.Sprintf("%d, %s: %s. To find its keys, save 10 seconds of redis-cli monitor there", hot.Slot, owner, share)}
	case hot.Slot >= 0:
		return []string{"HOT SLOT", fmt.Sprintf("%d, %s: %s, none of its keys has much of them", hot.Slot, owner, share)}
	case !r.Evidence.CountsSlots() || r.Guessed():
		return []string{"HOT SLOT", "unknown. To find it, save 10 seconds of redis-cli monitor at " + busiest}
	case !r.Evidence.Watched():
		return []string{"HOT SLOT", "none at the primaries that were watched. Save 10 seconds of redis-cli monitor at the others"}
	default:
		return []string{"HOT SLOT", "none: no slot has 6% of all commands"}
	}
}

// nodeRows compares each node as measured and as simulated.
func nodeRows(nodes []importer.Comparison) [][]string {
	rows := [][]string{{"NODE", "IN THE SCENARIO", "CPU", "SIMULATED", "COMMANDS", "SIMULATED"}}
	for _, c := range nodes {
		row := []string{c.Node, c.Role, "unknown", text.Percent(c.Simulated), "unknown", text.Rate.Number(c.SimulatedRate)}
		if c.Measured >= 0 {
			row[2], row[4] = text.Percent(c.Measured), text.Rate.Number(c.MeasuredRate)
		}
		if !c.Close() {
			row[3] += " differs"
		}
		if strings.HasPrefix(c.Role, "replica") && c.SimulatedRate == 0 {
			row[5] = "replicated"
		}
		rows = append(rows, row)
	}
	return rows
}

// commandRows compares the commands of the cluster, and of each node. Of a large cluster it shows the busiest nodes,
// and what differs at the others.
func (r imported) commandRows(nodes []importer.Comparison) [][]string {
	const most = 6
	rows := [][]string{{"NODE", "COMMAND", "SHARE", "SIMULATED", "RATE", "SIMULATED", "TIME", "SIMULATED", "RUNS AS"}}
	for i, n := range append([]importer.Comparison{{Node: "all", Commands: r.CompareCommands(r.now)}}, nodes...) {
		for _, c := range n.Commands {
			if !c.Close() {
				c.As += " differs"
			} else if i > most {
				continue
			}
			if !r.Measured {
				c.SimulatedUsec = 0
			}
			rows = append(rows, []string{n.Node, strings.ToUpper(c.Name), text.Percent(c.Share), text.Percent(c.SimulatedShare),
				text.Rate.Number(c.Rate), text.Rate.Number(c.SimulatedRate),
				timeOf(c.Usec), timeOf(c.SimulatedUsec), c.As})
			n.Node = ""
		}
	}
	return rows
}

// next names three commands that one would run next. All work on the file as it is.
func (r imported) next(busiest importer.Comparison) [][]string {
	file := cmp.Or(r.file, "FILE.toml")
	const full = 0.8
	cure, remedy := []string{"advise", file}, "the cheapest remedy"
	if cpu := busiest.Measured; cpu > 0 && cpu < full { // nothing to cure before it has grown
		times := math.Ceil(1.25 / cpu)
		cure, remedy = append(cure, "--load", strconv.Itoa(int(times))), fmt.Sprintf("what helps with %.0f times the load", times)
	}
	return [][]string{
		{"NEXT", commandLine("capacity", file, "--strategy", "now"), "how much it carries, and what gives way first"},
		{"NEXT", commandLine(cure...), remedy},
		{"NEXT", commandLine("run", file), "the strategies in the file side by side"},
	}
}

// timeOf writes microseconds; no command takes none.
func timeOf(usec float64) string {
	if usec == 0 {
		return "unknown"
	}
	return text.Micros.Short(usec)
}
