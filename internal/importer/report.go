package importer

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/quote"
	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

// A Report summarizes an import: what was found, how well the scenario fits the
// measurements, and which commands to run next.
type Report struct {
	draft     *Draft
	simulated *result.Strategy // result of the strategy "now"
}

// Document returns the report. file is the name under which the scenario was saved, or ""
// if it was not saved.
func (r *Report) Document(file string) *doc.Document {
	nodes := r.draft.compareNodes(r.simulated)
	byCPU := slices.SortedStableFunc(slices.Values(nodes), func(a, b nodeComparison) int {
		return cmp.Compare(b.Measured, a.Measured)
	})
	d := &doc.Document{Blocks: []doc.Block{{Lines: r.findings(byCPU)}}}
	for _, rows := range [][][]string{r.evidenceRows(), r.nodeRows(nodes), r.ledgerRows(), r.mismatchRows(byCPU)} {
		d.Add(doc.Block{Table: text.NewTable(rows)})
	}
	d.Add(doc.Block{Code: text.Columns(r.nextSteps(file, byCPU[0]))})
	return d
}

// evidenceRows returns a table of the scenario's inputs and the evidence for each.
func (r *Report) evidenceRows() [][]string {
	rows := [][]string{{"INPUT", "BASIS", "SOURCE"}}
	for _, a := range r.draft.assess() {
		rows = append(rows, []string{a.figure, a.basis.String(), a.detail})
		if a.remedy != "" {
			rows = append(rows, []string{"", "", "→ " + a.remedy})
		}
	}
	return rows
}

// nodeRows returns a table of each node's measured and simulated load.
func (r *Report) nodeRows(nodes []nodeComparison) [][]string {
	d := r.draft
	rows := [][]string{{"NODE", "SCENARIO NAME", "CPU", "SIMULATED", "THROUGHPUT", "SIMULATED"}}
	for _, c := range nodes {
		row := []string{c.Node, c.Role, "unknown", text.Percent(c.Simulated), "unknown", text.Rate.Number(c.SimulatedRate)}
		if c.Measured >= 0 {
			row[2] = text.Percent(c.Measured)
		}
		if c.MeasuredRate >= 0 {
			row[4] = formatOpsRate(c.MeasuredRate)
		}
		if !c.agrees() {
			row[3] += " (differs)"
		}
		if c.node.Replica && c.SimulatedRate == 0 {
			row[5] = "replication only"
		}
		if d.isLoadGuessed() {
			row[5] = "-"
		}
		if d.isLoadGuessed() || !d.CostsFitted {
			row[3] = "-"
		}
		rows = append(rows, row)
	}
	return rows
}

// ledgerRows returns a table of all counted calls and what the scenario does with them.
// Negligible entries are combined into one row for each treatment.
func (r *Report) ledgerRows() [][]string {
	d, entries := r.draft, r.draft.Evidence.ledger()
	if len(d.Evidence.measuredNodes()) == 0 && !d.isLoadGuessed() { // only recordings
		rates := d.offeredRates()
		for _, name := range sortedByValue(rates) {
			entries = append(entries, ledgerEntry{name, simulated, Calls{Calls: rates[name]}})
		}
	}
	if len(entries) == 0 {
		return nil
	}
	const negligible = 0.001
	total, usec, simulatedRates := clientTotal(entries), measuredUsec(entries), d.simulatedRates(r.countedNodes()...)
	timed := !d.Evidence.anyLoad(func(l *Load) bool { return l.period == untimed })
	rows := [][]string{{"COMMAND", "CALLS", "TIME", "PER CALL", "RATE", "SIMULATED", "TREATMENT"}}
	add := func(entry ledgerEntry, simulatedRate float64) {
		row := []string{entry.name, "-", "-", formatDuration(entry.Mean()), "unknown", "-", entry.treatment.String()}
		if entry.isClientLoad() {
			row[1] = text.Percent(entry.Calls.Calls / total.Calls)
		}
		if entry.isClientLoad() && usec > 0 {
			row[2] = text.Percent(entry.Usec / usec)
		}
		if entry.treatment == simulated && isUnidentified(strings.ToLower(entry.name)) {
			row[2], row[3], row[6] = "-", "unknown", "simulated; its share and cost are guesses"
		}
		if timed {
			row[4] = formatOpsRate(entry.Calls.Calls)
		}
		if entry.treatment == simulated && !d.isLoadGuessed() {
			row[5] = formatOpsRate(simulatedRate)
		}
		rows = append(rows, row)
	}
	var minor [len(treatmentNames)]struct {
		ledgerEntry
		count         int
		simulatedRate float64
	}
	for _, entry := range entries {
		rate := simulatedRates[entry.name]
		if entry.name = strings.ToUpper(entry.name); entry.significance(total) >= negligible {
			add(entry, rate)
			continue
		}
		m := &minor[entry.treatment]
		m.ledgerEntry, m.count, m.simulatedRate = ledgerEntry{entry.name, entry.treatment, m.plus(entry.Calls)}, m.count+1, m.simulatedRate+rate
	}
	for _, m := range minor {
		if m.count > 1 {
			m.name = fmt.Sprintf("%d others", m.count)
		}
		if m.count > 0 {
			add(m.ledgerEntry, m.simulatedRate)
		}
	}
	return rows
}

// countedNodes returns the simulated nodes whose real calls are in the table of commands.
func (r *Report) countedNodes() (all []result.Node) {
	for i, n := range r.draft.Evidence.Nodes {
		if at := slices.IndexFunc(r.simulated.Nodes, func(s result.Node) bool { return s.ID == r.draft.simulatorName(i) }); at >= 0 && n.Load != nil {
			all = append(all, r.simulated.Nodes[at])
		}
	}
	if all == nil { // only recordings
		return r.simulated.Nodes
	}
	return all
}

// mismatchRows returns a table of the commands whose simulated rate on a node differs from
// the measured one, or nil if there are none.
func (r *Report) mismatchRows(byCPU []nodeComparison) (rows [][]string) {
	const maxRows = 10
	for _, n := range byCPU {
		for _, c := range n.Commands {
			if !c.agrees() && len(rows) < maxRows && !r.draft.isLoadGuessed() {
				rows = append(rows, []string{n.Node, strings.ToUpper(c.Name), formatOpsRate(c.Rate), formatOpsRate(c.SimulatedRate)})
			}
		}
	}
	if rows == nil {
		return nil
	}
	return slices.Insert(rows, 0, []string{"NODE", "COMMAND THAT DIFFERS", "RATE", "SIMULATED"})
}

// formatOpsRate formats a rate in ops/s without meaningless digits.
func formatOpsRate(rate float64) string {
	if rate > 0 && rate < 0.01 {
		return "< 0.01 ops/s"
	}
	return text.Rate.Number(rate)
}

// nextSteps suggests commands that work on the scenario without editing it. It does not
// suggest extrapolating from a load or costs that are unknown.
func (r *Report) nextSteps(file string, busiest nodeComparison) [][]string {
	file = quote.FileArg(cmp.Or(file, "FILE.toml"))
	if r.draft.isLoadGuessed() || r.draft.assessCosts().basis == unknown {
		return [][]string{
			{"NEXT", "simulate import redis://HOST:PORT", "# or add the output that the table of inputs asks for"},
			{"NEXT", quote.Command("simulate", "run", file), "# the results depend on guesses for the unknown inputs"},
		}
	}
	const busy = 0.8
	advise, purpose := []string{"simulate", "advise", file}, "find the cheapest mitigation"
	if cpu := busiest.Measured; cpu >= minCPU && cpu < busy { // raise the load until there is a problem to solve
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
