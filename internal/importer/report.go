package importer

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"hotslot/internal/capacity"
	"hotslot/internal/experiment"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

// A Report summarizes an import: what was found, how well the scenario fits the
// measurements, and which commands to run next.
type Report struct {
	draft    *Draft
	capacity *result.StrategyCapacity // nil unless FindHeadroom has searched for it
}

// FindHeadroom runs a short capacity search, unless the evidence is too weak to extrapolate from. The
// report then states the headroom, and suggests a load at which to look for mitigations.
func (r *Report) FindHeadroom(ctx context.Context, opts experiment.Options) error {
	if r.draft.headroomGap() != "" {
		return nil
	}
	s, err := r.draft.parse(maxStoredKeys)
	if err != nil {
		return err
	}
	searcher := capacity.NewSearcher(func(string, ...string) (*scenario.Scenario, error) { return s, nil }, opts)
	r.capacity, err = searcher.MaxThroughput(ctx, capacity.Query{
		Fidelity:  capacity.Estimated,
		Coarse:    true,
		SkipCosts: true,
	})
	return err
}

// Document returns the report. file is the name under which the scenario was saved, or ""
// if it was not saved.
func (r *Report) Document(file string) *doc.Document {
	return &doc.Document{
		Blocks: []doc.Block{
			r.findings(), {Table: text.NewTable(r.evidenceRows())}, {Table: reports.FitTable(r.draft.fit)},
			{Table: text.NewTable(r.ledgerRows())}, {Code: text.Columns(r.nextSteps(file))},
		},
	}
}

// evidenceRows returns a table of the scenario's inputs and the evidence for each.
func (r *Report) evidenceRows() [][]string {
	rows := [][]string{{"INPUT", "BASIS", "SOURCE"}}
	for _, a := range append(r.draft.assess(), r.draft.assessOthers()...) {
		rows = append(rows, []string{a.figure, a.basis.String(), a.detail})
		if a.remedy != "" {
			rows = append(rows, []string{"", "", "→ " + a.remedy})
		}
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
	total, usec := clientTotal(entries), measuredUsec(entries)
	timed := !d.Evidence.anyLoad(func(l *Load) bool { return l.period == untimed })
	rows := [][]string{{"COMMAND", "CALLS", "TIME", "PER CALL", "RATE", "TREATMENT"}}
	add := func(entry ledgerEntry) {
		row := []string{entry.name, "-", "-", formatDuration(entry.Mean()), "unknown", entry.treatment.String()}
		if entry.isClientLoad() {
			row[1] = text.Percent(entry.Calls.Calls / total.Calls)
		}
		if entry.isClientLoad() && usec > 0 {
			row[2] = text.Percent(entry.Usec / usec)
		}
		if entry.treatment == simulated && isUnidentified(strings.ToLower(entry.name)) {
			row[2], row[3], row[5] = "-", "unknown", "simulated; its share and cost are guesses"
		}
		if timed {
			row[4] = formatOpsRate(entry.Calls.Calls)
		}
		rows = append(rows, row)
	}
	var minor [len(treatmentNames)]ledgerEntry
	var counts [len(treatmentNames)]int
	for _, entry := range entries {
		t := entry.treatment
		entry.name = strings.ToUpper(entry.name)
		if entry.significance(total) >= negligible {
			add(entry)
		} else if counts[t]++; counts[t] == 1 {
			minor[t] = entry
		} else {
			minor[t] = ledgerEntry{fmt.Sprintf("%d others", counts[t]), t, minor[t].plus(entry.Calls)}
		}
	}
	for _, entry := range minor {
		if entry.name != "" {
			add(entry)
		}
	}
	return rows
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
func (r *Report) nextSteps(file string) [][]string {
	file = quote.FileArg(cmp.Or(file, "FILE.toml"))
	if r.draft.isLoadGuessed() || r.draft.assessCosts().basis == unknown {
		return [][]string{
			{"NEXT", "simulate import redis://HOST:PORT", "# or add the output that the table of inputs asks for"},
			{"NEXT", quote.Command("simulate", "run", file), "# the results depend on guesses for the unknown inputs"},
		}
	}
	advise, purpose := []string{"simulate", "advise", file}, "find the cheapest mitigation"
	if c := r.capacity; c != nil && c.Factor[0] >= 1 && text.Finite(float64(c.Factor[1])) {
		const margin = 1.2 // enough for a problem to show in every run
		factor := formatNumber(margin*float64(c.Factor[1]), 2)
		advise, purpose = append(advise, "--load", factor), "find mitigations for "+factor+" times the load"
	}
	return [][]string{
		{"NEXT", quote.Command("simulate", "capacity", file, "--strategy", "now"),
			"# find the maximum throughput and the first bottleneck"},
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
