package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// details returns the sections that follow the summary. Any of them may be empty.
func details(r *result.Result) []doc.Block {
	return []doc.Block{
		objectives(r), breakdown(r), diagnostics(r), failovers(r), migrations(r), slotProblems(r), timeline(r),
		workloads(r), queues(r), subscribers(r), commands(r), cpuBreakdown(r), errorCounts(r), failureBreakdown(r),
		monthlyCosts(r), changedSettings(r), passedAssertions(r),
	}
}

func newDetail(name string, heads ...string) doc.Block {
	return doc.Block{Name: name, Table: text.Table{Headers: heads}}
}

// breakdown splits the mean latency into its components, for all successful operations
// and for the slowest 1%.
func breakdown(r *result.Result) doc.Block {
	s := newDetail("latency breakdown", "LATENCY BREAKDOWN", "OPERATIONS", "MEAN", "CLIENT WAIT", "NETWORK",
		"SERVER QUEUE",
		"EXECUTION", "REDIRECT", "PROXY")
	for _, st := range r.Ordered() {
		name := st.Name
		for _, x := range []struct {
			label     string
			breakdown result.Breakdown
		}{{"successful", st.Breakdown.All}, {"slowest 1%", st.Breakdown.Slowest}} {
			b := x.breakdown
			parts := []float64{b.Client, b.Network, b.Queue, b.Execution, b.Redirect, b.Proxy}
			whole := 0.0
			for _, p := range parts {
				whole += p
			}
			if whole == 0 {
				continue
			}
			row := []string{name, x.label, text.Micros.Number(whole)}
			for _, p := range parts {
				share := "0"
				if p/whole >= 0.005 {
					share = fmt.Sprintf("%.0f%%", 100*p/whole)
				}
				row = append(row, share)
			}
			s.Table.Add(row...)
			name = ""
		}
	}
	return s
}

// slotProblems lists unfinished migrations, unavailable slots, and keys that were lost,
// duplicated or left on the wrong node.
func slotProblems(r *result.Result) doc.Block {
	var all messageGroups
	for _, s := range r.Ordered() {
		for _, m := range s.Migrations {
			if m.FailureReason != "" {
				all.add(s.Name, fmt.Sprintf("%s did not finish: %s", m.Event, m.FailureReason))
			}
		}
		for _, u := range s.Uncovered {
			which := "slots " + u.Slots + " are"
			if u.Count == 1 {
				which = "slot " + u.Slots + " is"
			}
			all.add(s.Name, fmt.Sprintf("%s unavailable from %s until the end of the run",
				which, text.Seconds(u.Since)))
		}
		for _, a := range s.MisplacedKeys {
			where := map[result.Misplacement]string{
				result.Missing:    "lost",
				result.Duplicated: "on two primaries",
			}[a.Kind]
			all.add(s.Name, fmt.Sprintf("%s %s: %s", text.Plural(a.Keys, "key"),
				cmp.Or(where, "on a primary that does not own the slot"), a.Reason))
		}
	}
	return all.section("slots and keys", r)
}

// messageGroups collects distinct messages, in order of first appearance, along with the
// strategies that each one applies to.
type messageGroups struct {
	messages   []string
	strategies map[string][]string
}

func (n *messageGroups) add(strategy, text string) {
	if n.strategies == nil {
		n.strategies = map[string][]string{}
	}
	if n.strategies[text] == nil {
		n.messages = append(n.messages, text)
	}
	if !slices.Contains(n.strategies[text], strategy) {
		n.strategies[text] = append(n.strategies[text], strategy)
	}
}

func (n *messageGroups) section(name string, r *result.Result) doc.Block {
	s := newDetail(name, strings.ToUpper(name), "STRATEGIES")
	for _, t := range n.messages {
		s.Table.Add(t, strategyList(r, n.strategies[t]))
	}
	return s
}

// failovers shows the time from the fault to each failover step, the outage, and the
// lost writes. It skips strategies in which no node was suspected or promoted. The steps are those of the nodes:
// clients may recover much later, or never.
func failovers(r *result.Result) doc.Block {
	s := newDetail("failover steps", "FAILOVER", "PFAIL", "FAIL", "ELECTION", "PROMOTED", "CONVERGED", "CLUSTER OK",
		"OUTAGE",
		"SLOT-SECONDS", "LOST WRITES")
	for _, st := range r.Ordered() {
		c := st.Control
		if c == nil || c.PFAIL.N == 0 && c.Promotions.Mean == 0 {
			continue
		}
		row := []string{st.Name}
		for _, m := range []result.Mean{c.PFAIL, c.FAIL, c.Election, c.Promoted, c.Converged, c.Recovered} {
			switch m.N {
			case 0:
				row = append(row, "never")
			case st.Seeds:
				row = append(row, text.Micros.Mean(m))
			default:
				row = append(row, fmt.Sprintf("%s (%d of %d seeds)", text.Micros.Mean(m), m.N, st.Seeds))
			}
		}
		s.Table.Add(append(row, text.Micros.Mean(c.Longest), text.Count.Mean(c.SlotSeconds),
			text.Exact(c.LostWrites))...)
	}
	return s
}

// migrations shows the size, duration and impact of each slot migration.
func migrations(r *result.Result) doc.Block {
	s := newDetail("migrations", "MIGRATION", "EVENT", "DURATION", "SLOTS", "KEYS", "BYTES", "ROUND TRIPS",
		"SOURCE BLOCKED",
		"TARGET BLOCKED", "WRITES PAUSED", "P99 BEFORE", "P99 DURING")
	known := func(m result.Mean) string {
		if m.N == 0 {
			return ""
		}
		return text.Micros.Mean(m)
	}
	for _, st := range r.Ordered() {
		for _, m := range st.Migrations {
			slots := text.Exact(m.Slots)
			if m.Slots.Mean < m.SlotsPlanned.Mean {
				slots += " of " + text.Exact(m.SlotsPlanned)
			}
			s.Table.Add(st.Name, m.Event, migrationDuration(m), slots, text.Exact(m.Keys), text.Bytes.Mean(m.Bytes),
				text.Exact(m.RoundTrips), text.Micros.Mean(m.BlockSource), text.Micros.Mean(m.BlockTarget),
				text.Micros.Mean(m.Pause),
				known(m.P99Before), known(m.P99During))
		}
	}
	return s
}

// maxTimelineSteps limits the number of rows in the timeline.
const maxTimelineSteps = 25

// timeline shows the events in the first seed's run of the first strategy that has any.
func timeline(r *result.Result) doc.Block {
	s := newDetail("timeline", "TIME", "ELAPSED", "NODE", "EVENT")
	i := slices.IndexFunc(r.Strategies, func(s result.Strategy) bool { return s.Control != nil && len(s.Timeline) > 0 })
	if i < 0 {
		return s
	}
	s.Lines = []doc.Line{line("TIMELINE", fmt.Sprintf("%s, seed %d", r.Strategies[i].Name, r.Seeds[0]))}
	steps := r.Strategies[i].Timeline
	for _, step := range steps[:min(maxTimelineSteps, len(steps))] {
		after, node := "", r.Strategies[i].Label(step.Node)
		if step.Since > 0 {
			after = fmt.Sprintf("+%.3f s", step.Since)
		}
		if node == "" && step.Nodes > 0 {
			node = fmt.Sprintf("%d nodes", step.Nodes)
		}
		s.Table.Add(fmt.Sprintf("%.3f s", step.Seconds), after, node, step.Text+repeatSuffix(step))
	}
	if left := len(steps) - maxTimelineSteps; left > 0 {
		s.Table.Add("", "", "", fmt.Sprintf("%d more; use --events FILE to save them all", left))
	}
	return s
}

// repeatSuffix returns a parenthesized note on how often a step was repeated and over
// what period, or "" if there is nothing to note.
func repeatSuffix(s result.Step) string {
	var notes []string
	switch {
	case s.Omitted > 0:
		notes = append(notes, fmt.Sprintf("and %d similar", s.Omitted))
	case s.Times > max(1, s.Nodes) && s.Kind != "slot-owner":
		notes = append(notes, fmt.Sprintf("%d times", s.Times))
	}
	if d := s.Until - s.Seconds; d >= 0.0005 {
		notes = append(notes, "within "+text.Seconds(d))
	}
	if len(notes) == 0 {
		return ""
	}
	return " (" + strings.Join(notes, ", ") + ")"
}

// workloads compares the strategies for each workload. It is empty unless there are at
// least two workloads.
func workloads(r *result.Result) doc.Block {
	s := newDetail("workloads", "WORKLOAD", "STRATEGY", "THROUGHPUT", "P50", "P99", "ERRORS")
	var names []string
	for _, st := range r.Ordered() {
		for _, w := range st.Workloads {
			if !slices.Contains(names, w.Name) {
				names = append(names, w.Name)
			}
		}
	}
	if len(names) < 2 {
		return s
	}
	for _, name := range names {
		head := name
		for _, st := range r.Ordered() {
			for _, w := range st.Workloads {
				if w.Name == name {
					s.Table.Add(head, st.Name, text.Rate.Number(w.Throughput), latencyCell(w.Errors, w.Latency.P50),
						latencyCell(w.Errors, w.Latency.P99.Mean), text.Percent(w.Errors.Rate))
					head = ""
				}
			}
		}
	}
	return s
}

const (
	maxCommands     = 3    // commands listed per node
	minCommandShare = 0.01 // commands with a smaller share of the node's CPU time are omitted
)

// commands lists the most expensive commands on each strategy's busiest node. CPU is
// given as a share of one core.
func commands(r *result.Result) doc.Block {
	s := newDetail("commands", "COMMANDS", "BUSIEST NODE", "COMMAND", "CPU", "RATE", "SLOWEST", "KEY")
	for i := range r.Strategies {
		n := r.Strategies[i].BusiestNode()
		name, node := r.Strategies[i].Name, r.Strategies[i].Label(n.ID)
		for _, c := range n.Calls[:min(maxCommands, len(n.Calls))] {
			if c.CPU >= minCommandShare*n.Utilization {
				s.Table.Add(name, node, c.Command, text.Percent(c.CPU), text.Rate.Number(c.Rate),
					text.Micros.Number(c.Longest), keyName(c.LongestKey))
				name, node = "", ""
			}
		}
	}
	return s
}

// errorCounts shows each strategy's error counts by type.
func errorCounts(r *result.Result) doc.Block {
	s := newDetail("errors", "ERRORS", "COUNT BY TYPE")
	for _, st := range r.Ordered() {
		var items []string
		for _, kind := range errorKinds(st.Errors) {
			items = append(items, kind+" "+text.Exact(result.One(st.Errors.Kinds[kind])))
		}
		if len(items) > 0 {
			s.Table.Add(st.Name, strings.Join(items, ", "))
		}
	}
	return s
}

// changedSettings lists the settings that each strategy overrides.
func changedSettings(r *result.Result) doc.Block {
	s := newDetail("settings", "SETTINGS", "SETTING", "VALUE")
	for _, st := range r.Ordered() {
		name := st.Name
		for _, path := range slices.Sorted(maps.Keys(st.Changes)) {
			s.Table.Add(name, path, strings.Trim(formatSetting(st.Changes[path]), `"`))
			name = ""
		}
	}
	return s
}

// lines returns a line for each message, after the names of its strategies. Only the first has the label.
func (n *messageGroups) lines(label string) (lines []doc.Line) {
	for _, msg := range n.messages {
		lines = append(lines, line(label, text.List(n.strategies[msg])+": "+strings.TrimSuffix(msg, ".")+"."))
		label = ""
	}
	return lines
}
