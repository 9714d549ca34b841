package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// details returns the sections behind the summary. Any may be empty.
func details(r *result.Result) []section {
	return []section{
		breakdown(r), findings(r), failovers(r), migrations(r), misplaced(r), timeline(r), workloads(r), commands(r),
		errorCounts(r),
		changes(r),
	}
}

// detailNames lists the details that a result has.
func detailNames(r *result.Result) string {
	var names []string
	for _, s := range details(r) {
		if len(s.table.Rows) > 0 {
			names = append(names, s.name)
		}
	}
	return strings.Join(names, ", ")
}

func detail(name string, heads ...string) section {
	return section{name: name, table: text.Table{Heads: heads}}
}

// breakdown splits up the mean latency, and that of the slowest 1%.
func breakdown(r *result.Result) section {
	s := detail("latency breakdown", "LATENCY BREAKDOWN", "OPERATIONS", "MEAN", "CLIENT WAIT", "NETWORK", "SERVER QUEUE",
		"EXECUTION", "REDIRECT", "PROXY")
	for _, st := range r.Strategies {
		name := st.Name
		for _, x := range []struct {
			of    string
			blame result.Breakdown
		}{{"successful", st.Breakdown.All}, {"slowest 1%", st.Breakdown.Slowest}} {
			b := x.blame
			parts := []float64{b.Client, b.Network, b.ServerWait, b.Execution, b.Redirect, b.Proxy}
			whole := 0.0
			for _, p := range parts {
				whole += p
			}
			if whole == 0 {
				continue
			}
			row := []string{name, x.of, text.Micros.Number(whole)}
			for _, p := range parts {
				share := "0"
				if p/whole >= 0.005 {
					share = fmt.Sprintf("%.0f%%", 100*p/whole)
				}
				row = append(row, share)
			}
			s.table.Add(row...)
			name = ""
		}
	}
	return s
}

// findings lists what was found and is no part of the diagnosis, each with the strategies that it is true of.
func findings(r *result.Result) section {
	var all noted
	for _, s := range baselineFirst(r) {
		b := &s.Diagnosis.Bottleneck
		for _, f := range s.Findings {
			if f.Rule != missedEvent && f.Rule != longCycle && f.Text != b.Text && f.Subject != "key "+b.Key &&
				f.Subject != fmt.Sprint("slot ", b.Slot) {
				all.add(s.Name, spoken(s, f.Text))
			}
		}
	}
	return all.section("findings", r)
}

// misplaced says which slots were not migrated or are not served, and which keys are not where they belong.
func misplaced(r *result.Result) section {
	var all noted
	for _, s := range r.Strategies {
		for _, m := range s.Migrations {
			if m.Why != "" {
				all.add(s.Name, fmt.Sprintf("%s did not finish: %s", m.Event, m.Why))
			}
		}
		for _, u := range s.Uncovered {
			which := "slots " + u.Slots + " are"
			if u.Count == 1 {
				which = "slot " + u.Slots + " is"
			}
			all.add(s.Name, fmt.Sprintf("%s unavailable from %s until the end of the run", which, text.Micros.Short(u.Since*1e6)))
		}
		for _, a := range s.MisplacedKeys {
			where := map[string]string{"missing": "lost", "doubled": "on two primaries"}[string(a.Where)]
			all.add(s.Name, fmt.Sprintf("%s %s: %s", text.Plural(float64(a.Keys), "key"),
				cmp.Or(where, "on a primary that does not own the slot"), a.Why))
		}
	}
	return all.section("slots and keys", r)
}

// noted are texts with the strategies that they are true of.
type noted struct {
	texts []string
	names map[string][]string
}

func (n *noted) add(strategy, text string) {
	if n.names == nil {
		n.names = map[string][]string{}
	}
	if n.names[text] == nil {
		n.texts = append(n.texts, text)
	}
	if !slices.Contains(n.names[text], strategy) {
		n.names[text] = append(n.names[text], strategy)
	}
}

func (n *noted) section(name string, r *result.Result) section {
	s := detail(name, strings.ToUpper(name), "STRATEGIES")
	for _, t := range n.texts {
		s.table.Add(t, strategyList(r, n.names[t]))
	}
	return s
}

// failovers tells when each step of a failover came after the fault, how long slots were unavailable, and what was
// lost. A node that was only blocked for a while has none.
func failovers(r *result.Result) section {
	s := detail("failover steps", "FAILOVER", "PFAIL", "FAIL", "ELECTION", "PROMOTED", "CONVERGED", "RECOVERED",
		"OUTAGE",
		"SLOT-SECONDS", "LOST WRITES")
	for _, st := range r.Strategies {
		c := st.Control
		if c == nil || c.PFAIL.N == 0 && c.Promotions.Mean == 0 {
			continue
		}
		row := []string{st.Name}
		for _, m := range []result.Mean{c.PFAIL, c.FAIL, c.Election, c.Won, c.Owner, c.OK} {
			switch m.N {
			case 0:
				row = append(row, "never")
			case st.Seeds:
				row = append(row, text.Micros.Mean(m))
			default:
				row = append(row, fmt.Sprintf("%s (%d of %d seeds)", text.Micros.Mean(m), m.N, st.Seeds))
			}
		}
		s.table.Add(append(row, text.Micros.Mean(c.Longest), text.Count.Mean(c.SlotSeconds),
			text.Exactly(c.LostWrites))...)
	}
	return s
}

// migrations tells what became of the slots that each event moved.
func migrations(r *result.Result) section {
	s := detail("migrations", "MIGRATION", "EVENT", "DURATION", "SLOTS", "KEYS", "BYTES", "ROUND TRIPS", "SOURCE BLOCKED",
		"TARGET BLOCKED", "WRITES PAUSED", "P99 BEFORE", "P99 DURING")
	known := func(m result.Mean) string {
		if m.N == 0 {
			return ""
		}
		return text.Micros.Mean(m)
	}
	for _, st := range r.Strategies {
		for _, m := range st.Migrations {
			slots := text.Exactly(m.Slots)
			if m.Slots.Mean < m.SlotsWanted.Mean {
				slots += " of " + text.Exactly(m.SlotsWanted)
			}
			s.table.Add(st.Name, m.Event, duration(m), slots, text.Exactly(m.Keys), text.Bytes.Mean(m.Bytes),
				text.Exactly(m.RoundTrips), text.Micros.Mean(m.BlockSource), text.Micros.Mean(m.BlockTarget),
				text.Micros.Mean(m.Pause),
				known(m.P99Before), known(m.P99During))
		}
	}
	return s
}

// stepsMost is how many steps of a timeline are told.
const stepsMost = 25

// timeline tells what happened in the first run of the first strategy in which anything did.
func timeline(r *result.Result) section {
	s := detail("timeline", "TIME", "ELAPSED", "NODE", "EVENT")
	i := slices.IndexFunc(r.Strategies, func(s result.Strategy) bool { return s.Control != nil && len(s.Timeline) > 0 })
	if i < 0 {
		return s
	}
	s.lines = []line{{"TIMELINE", fmt.Sprintf("%s, seed %d", r.Strategies[i].Name, r.Seeds[0])}}
	steps := r.Strategies[i].Timeline
	for _, step := range steps[:min(stepsMost, len(steps))] {
		after, node := "", spoken(&r.Strategies[i], step.Node)
		if step.Since > 0 {
			after = fmt.Sprintf("+%.3f s", step.Since)
		}
		if node == "" && step.Nodes > 0 {
			node = fmt.Sprintf("%d nodes", step.Nodes)
		}
		s.table.Add(fmt.Sprintf("%.3f s", step.Seconds), after, node, step.Text+repeated(step))
	}
	if left := len(steps) - stepsMost; left > 0 {
		s.table.Add("", "", "", fmt.Sprintf("%d more; use --events FILE to save them all", left))
	}
	return s
}

// repeated tells for how long a step goes on, and how often a node repeats it.
func repeated(s result.Step) string {
	var more []string
	switch {
	case s.Alike > 0:
		more = append(more, fmt.Sprintf("and %d similar", s.Alike))
	case s.Times > max(1, s.Nodes) && s.Kind != "slot-owner":
		more = append(more, fmt.Sprintf("%d times", s.Times))
	}
	if d := s.Until - s.Seconds; d >= 0.0005 {
		more = append(more, "within "+text.Micros.Short(d*1e6))
	}
	if len(more) == 0 {
		return ""
	}
	return " (" + strings.Join(more, ", ") + ")"
}

// workloads compares the strategies workload by workload, if there are several.
func workloads(r *result.Result) section {
	s := detail("workloads", "WORKLOAD", "STRATEGY", "THROUGHPUT", "P50", "P99", "ERRORS")
	var names []string
	for _, st := range r.Strategies {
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
		for _, st := range r.Strategies {
			for _, w := range st.Workloads {
				if w.Name == name {
					s.table.Add(head, st.Name, text.Rate.Number(w.Throughput), latencyOf(w.Errors, w.Latency.P50),
						latencyOf(w.Errors, w.Latency.P99.Mean), text.Percent(w.Errors.Rate))
					head = ""
				}
			}
		}
	}
	return s
}

const (
	commandsMost  = 3    // that are told of a node
	commandsLeast = 0.01 // share of its CPU time from which on a command is told
)

// commands tells which commands take the CPU time of each strategy's busiest node, in shares of a core.
func commands(r *result.Result) section {
	s := detail("commands", "COMMANDS", "BUSIEST NODE", "COMMAND", "CPU", "RATE", "SLOWEST", "KEY")
	for i := range r.Strategies {
		n := busiestNode(&r.Strategies[i])
		name, node := r.Strategies[i].Name, spoken(&r.Strategies[i], n.ID)
		hot := "" // what the first command is for, if all calls take equally long
		if b := &r.Strategies[i].Diagnosis.Bottleneck; b.Kind == result.ByKey && b.Node == n.ID {
			hot = b.Key
		}
		for _, c := range n.Calls[:min(commandsMost, len(n.Calls))] {
			if c.CPU >= commandsLeast*n.Utilization {
				s.table.Add(name, node, c.Command, text.Percent(c.CPU), text.Rate.Number(c.Rate),
					text.Micros.Number(c.Longest), cmp.Or(c.LongestKey, hot))
				name, node, hot = "", "", ""
			}
		}
	}
	return s
}

// errorCounts counts the errors of each strategy by kind.
func errorCounts(r *result.Result) section {
	s := detail("errors", "ERRORS", "COUNT BY TYPE")
	for _, st := range r.Strategies {
		var items []string
		for _, kind := range errorKinds(st.Errors) {
			items = append(items, kind+" "+text.Exactly(result.One(st.Errors.Kinds[kind])))
		}
		if len(items) > 0 {
			s.table.Add(st.Name, strings.Join(items, ", "))
		}
	}
	return s
}

// changes lists the settings that each strategy changes.
func changes(r *result.Result) section {
	s := detail("settings", "SETTINGS", "SETTING", "VALUE")
	for _, st := range r.Strategies {
		name := st.Name
		for _, path := range slices.Sorted(maps.Keys(st.Changes)) {
			s.table.Add(name, path, fmt.Sprint(st.Changes[path]))
			name = ""
		}
	}
	return s
}
