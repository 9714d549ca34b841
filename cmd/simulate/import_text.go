package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/importer"
	"hotslot/internal/text"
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
	return table(r.findings(nodes)) + "\n" + table(nodeRows(nodes)) + "\n" + table(commandRows(r.CompareCommands(r.now))) +
		"\n" + table(r.next(busiestOf(nodes)))
}

// busiestOf returns the node with the highest CPU.
func busiestOf(nodes []importer.Comparison) importer.Comparison {
	return slices.MaxFunc(nodes, func(a, b importer.Comparison) int { return cmp.Compare(a.CPU(), b.CPU()) })
}

// findings says what matters most, a line each.
func (r imported) findings(nodes []importer.Comparison) [][]string {
	var rows [][]string
	busiest := busiestOf(nodes)
	rows = append(rows, r.hottest(nodes, busiest))
	measured := 0
	for _, c := range nodes {
		if c.Measured >= 0 {
			measured++
		}
	}
	const full = 0.9
	switch {
	case r.Idle():
		rows = append(rows, []string{"HEADROOM", "unknown: between the two INFOs no client sent a command. The load here is a guess"})
	case measured == 0:
		rows = append(rows, []string{"HEADROOM", "unknown: no INFO says how much CPU this load takes"})
	case busiest.CPU() > 0:
		rows = append(rows, []string{"HEADROOM", fmt.Sprintf("%s is busiest, at %s CPU: it carries at least %s times this load",
			busiest.Node, text.Percent(busiest.CPU()), text.Ratio(full/busiest.CPU()))})
	}
	latency := fmt.Sprintf("P50 %s, P99 %s, P99.9 %s, simulated", timeOf(r.now.Latency.P50), timeOf(r.now.Latency.P99.Mean),
		timeOf(r.now.Latency.P999))
	if r.Evidence.Local() {
		latency += ". With more load, do not rely on the P99: clients share cores with the nodes"
	}
	rows = append(rows, []string{"LATENCY", latency})
	for _, o := range r.Evidence.Open {
		rows = append(rows, []string{"OPEN SLOT", fmt.Sprintf("%d, whose migration has not ended: clients are redirected "+
			"(ASK). redis-cli --cluster fix ends it", o.Slot)})
	}
	const even = 1.05
	if day := r.Evidence.Day(); day != nil && slices.Max(day.Rates) > even*slices.Min(day.Rates) {
		busiest := slices.Index(day.Rates, slices.Max(day.Rates))
		rows = append(rows, []string{"DAY", fmt.Sprintf("%s to %s; the peak is at %s. See strategy the-day",
			text.Rate.Number(slices.Min(day.Rates)), text.Rate.Number(slices.Max(day.Rates)),
			day.From.Add(time.Duration(busiest)*day.Step).Format("2006-01-02 15:04 UTC"))})
	}
	var apart []string
	for _, c := range nodes {
		if !c.Close() {
			apart = append(apart, c.Node)
		}
	}
	switch {
	case r.Idle():
		rows = append(rows, []string{"FIT", "unknown. Import again while the application uses the cluster"})
	case measured == 0:
		rows = append(rows, []string{"FIT", "unknown: no source says how busy the nodes are. Add redis-cli info all, twice"})
	case len(apart) > 0:
		rows = append(rows, []string{"FIT", "the simulated CPU differs by more than a fifth at " + strings.Join(apart, ", ")})
	default:
		rows = append(rows, []string{"FIT", fmt.Sprintf("the simulated CPU of %s is within a fifth of the measured one",
			plural(measured, "node", "nodes"))})
	}
	return rows
}

// hottest names the hot key or slot.
func (r imported) hottest(nodes []importer.Comparison, busiest importer.Comparison) []string {
	hot := r.Hottest()
	owner := "of a primary that no source names"
	for _, c := range nodes {
		if hot.Slot >= 0 && c.Role == fmt.Sprintf("primary %d", r.Evidence.Owners()[hot.Slot]) {
			owner = "on " + c.Node
		}
	}
	switch {
	case hot.Key != "":
		return []string{"HOT KEY", fmt.Sprintf("%s (slot %d, %s): %.0f%% of all commands",
			printable(hot.Key), hot.Slot, owner, 100*hot.Share)}
	case hot.Slot >= 0 && len(r.Evidence.Recordings) == 0:
		return []string{"HOT SLOT", fmt.Sprintf("%d, %s: %.0f%% of all commands. To find its keys, save 10 seconds of "+
			"redis-cli monitor there", hot.Slot, owner, 100*hot.Share)}
	case hot.Slot >= 0:
		return []string{"HOT SLOT", fmt.Sprintf("%d, %s: %.0f%% of all commands, none of its keys has much of them",
			hot.Slot, owner, 100*hot.Share)}
	case !r.Evidence.Named():
		return []string{"HOT SLOT", "unknown. To find it, save 10 seconds of redis-cli monitor at " + busiest.Node}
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

// commandRows compares the commands.
func commandRows(commands []importer.CommandComparison) [][]string {
	rows := [][]string{{"COMMAND", "SHARE", "RATE", "TIME", "RUNS AS", "SIMULATED"}}
	for i, c := range commands {
		simulated := ""
		if i == 0 || commands[i-1].As != c.As {
			simulated = text.Rate.Number(c.Simulated)
		}
		rows = append(rows, []string{strings.ToUpper(c.Name), text.Percent(c.Share), text.Rate.Number(c.Rate), timeOf(c.Usec), c.As,
			simulated})
	}
	return rows
}

// next names three commands that one would run next. All work on the file as it is.
func (r imported) next(busiest importer.Comparison) [][]string {
	file := r.file
	if file == "" {
		file = "FILE.toml"
	}
	const full = 0.8
	cure, remedy := []string{"advise", file}, "the cheapest remedy"
	if cpu := busiest.CPU(); cpu > 0 && cpu < full && !r.Idle() { // nothing to cure before it has grown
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
