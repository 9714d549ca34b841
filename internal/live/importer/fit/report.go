package fit

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/run/lab"
	"hotslot/internal/search/capacity"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
)

// A Report summarizes an import: what was found, how well the scenario fits the
// measurements, and which commands to run next.
type Report struct {
	draft    *importer.Draft
	capacity *result.StrategyCapacity // nil unless FindHeadroom has searched for it
}

// FindHeadroom runs a short capacity search, unless the evidence is too weak to extrapolate from. The
// report then states the headroom, and suggests a load at which to look for mitigations.
func (r *Report) FindHeadroom(ctx context.Context, l *lab.Lab) error {
	if headroomGap(r.draft) != "" {
		return nil
	}
	s, err := r.draft.Scenario()
	if err != nil {
		return err
	}
	searcher := capacity.NewSearcher(l, s)
	r.capacity, err = searcher.MaxThroughput(ctx, capacity.Query{Fidelity: capacity.Estimated})
	return err
}

// Document returns the report. file is the name under which the scenario was saved, or ""
// if it was not saved.
func (r *Report) Document(file string) *doc.Document {
	return &doc.Document{
		Blocks: []doc.Block{
			r.findings(), {Table: text.NewTable(r.draft.SlotRows())},
			{Table: text.NewTable(r.evidenceRows())}, {Table: reports.FitTable(r.draft.Fit)},
			{Table: text.NewTable(r.ledgerRows())}, {Code: text.Columns(r.nextSteps(file))},
		},
	}
}

// evidenceRows returns a table of the scenario's inputs and the evidence for each.
func (r *Report) evidenceRows() [][]string {
	rows := [][]string{{"INPUT", "BASIS", "SOURCE"}}
	for _, a := range r.draft.Inputs() {
		rows = append(rows, []string{a.Input, a.Basis.String(), a.Detail})
		if a.Basis != importer.Measured && a.Remedy != "" {
			rows = append(rows, []string{"", "", "→ " + a.Remedy})
		}
	}
	return rows
}

// ledgerRows returns a table of the counted calls and what the scenario does with them.
// It omits commands with less than 0.1% of the calls and of the time.
func (r *Report) ledgerRows() [][]string {
	d, entries := r.draft, r.draft.Evidence.Ledger()
	if len(entries) == 0 {
		return nil
	}
	const negligible = 0.001
	total, usec := evidence.ClientTotal(entries), evidence.MeasuredUsec(entries)
	timed := !d.AnyLoad(func(l *evidence.Load) bool { return l.Period == evidence.Untimed })
	rows := [][]string{{"COMMAND", "CALLS", "TIME", "PER CALL", "RATE", "TREATMENT"}}
	for _, entry := range entries {
		if entry.Significance(total) < negligible {
			continue
		}
		name, each := evidence.FormatCommand(entry.Name), importer.FormatDuration(entry.Mean())
		row := []string{name, "-", "-", each, "unknown", entry.Treatment.String()}
		if entry.IsClientLoad() {
			row[1] = text.Percent(entry.Calls.Calls / total.Calls)
		}
		if entry.IsClientLoad() && usec > 0 {
			row[2] = text.Percent(entry.Usec / usec)
		}
		if entry.Treatment == evidence.Simulated && evidence.IsUnidentified(entry.Name) {
			row[2], row[3], row[5] = "-", "unknown", "simulated; its share and cost are guesses"
		}
		if timed {
			row[4] = text.Rate.Number(entry.Calls.Calls)
		}
		rows = append(rows, row)
	}
	return rows
}

// nextSteps suggests commands that work on the scenario without editing it. It does not
// suggest extrapolating from a load or costs that are unknown.
func (r *Report) nextSteps(file string) [][]string {
	file = text.FileArg(cmp.Or(file, "FILE.toml"))
	if r.draft.IsLoadGuessed() || r.draft.AssessCosts().Basis == importer.Unknown {
		return [][]string{
			{"NEXT", "simulate import redis://HOST:PORT", "# or add the output that the table of inputs asks for"},
			{
				"NEXT",
				text.ShellCommand("simulate", "run", file),
				"# the results depend on guesses for the unknown inputs",
			},
		}
	}
	search := []string{"simulate", "capacity", file}
	advise, purpose := []string{"simulate", "advise", file}, "find mitigations"
	if c := r.capacity; c != nil && c.Factor[0] >= 1 && text.Finite(float64(c.Factor[1])) {
		const margin = 1.2 // enough for a problem to show in every run
		load := text.Round(margin*float64(c.Factor[1]), 2)
		factor := strconv.FormatFloat(load, 'f', -1, 64)
		short := r.draft.ShortRunFlags(load)
		search = append(search, short...)
		advise = slices.Concat(advise, []string{"--load", factor}, short)
		purpose += " for " + factor + " times the load"
	}
	return [][]string{
		{"NEXT", text.ShellCommand(search...) + "  # find the maximum throughput and the first bottleneck"},
		{"NEXT", text.ShellCommand(advise...) + "  # " + purpose},
	}
}
