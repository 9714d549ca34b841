package review

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

// recommendation is the page for a reader who decides, and who knows no setting by name.
func (v *review) recommendation() section {
	s := section{{Heading: "Recommendation"}}
	answer := doc.Block{Paragraph: doc.Line{Label: v.headline(), Text: v.outcome()}, Tone: doc.Warning}
	if v.Verdict.MeetsTarget() && v.Confirmed {
		answer.Tone = doc.Good
	}
	s.add(answer)
	s.addLabeled("Unfinished.", v.unfinished())
	if v.Proposed != nil {
		s.addLabeled("Cost.", joinSentences(v.costSummary(), v.scalingSummary()))
		s.addLabeled("Price of headroom.", v.headroomPrice())
		s.addLabeled("Your other options.", v.ownStrategies())
		s.addLabeled("Failures.", v.failureSummary())
		s.addLabeled("Growth.", v.growth())
		s.addLabeled("Confidence.", joinSentences(v.confirmation(), v.confidence()))
	}
	if v.Current.Normal != nil {
		s.add(doc.Block{Table: v.comparison()})
	}
	return s
}

func (v *review) reasons() section {
	s := section{{Heading: "Changes and reasons"}}
	if v.changed() {
		changes := doc.Block{Numbered: true}
		for _, c := range v.Proposed.Changes {
			item := doc.Line{Label: text.Capitalize(c.Action) + ".", Text: c.Reason}
			if c.TradeOff != "" {
				item.Text = joinSentences(c.Reason, "Trade-off: "+c.TradeOff+".")
			}
			changes.Items = append(changes.Items, item)
		}
		if !v.Verdict.MeetsTarget() {
			s.addText("That option is not recommended. It involves the following:")
		}
		s.add(changes)
	}
	if v.Proposed != nil {
		s.addLabeled("Size.", v.sizeSummary())
	}
	if v.Current.Normal == nil || len(v.Target.SLO) == 0 {
		return s
	}
	var limits []string
	if v.Target.MaxCPU > 0 && !v.WaivesCPU {
		limits = append(limits, text.Percent(v.Target.MaxCPU)+" of its CPU")
	}
	if v.Target.MaxMemory > 0 {
		limits = append(limits, text.Percent(v.Target.MaxMemory)+" of its memory")
	}
	if v.Target.MaxNetwork > 0 {
		limits = append(limits, text.Percent(v.Target.MaxNetwork)+" of its bandwidth")
	}
	target := fmt.Sprintf("At %s, the cluster must meet its service level objective (SLO): %s. It must also do so "+
		"with a margin of %s more load (wider for rare commands), and after the loss of a primary or of a zone.",
		v.targetLoad(), text.List(v.Target.SLO), text.Percent(v.Target.Margin-1))
	if limits != nil {
		target += " At the peak, each node may use at most " + text.List(limits) + "."
	}
	if len(v.Target.LeftOut) > 0 {
		target += " These thresholds were left out: " + text.List(v.Target.LeftOut) + "."
	}
	if v.Target.Budget > 0 {
		target += fmt.Sprintf(" The budget is %s per month.", v.money(v.Target.Budget))
	}
	s.add(doc.Paragraph("Target.", target))
	return s
}

// comparison returns the main metrics of today's cluster and of the proposed one.
func (v *review) comparison() text.Table {
	type column struct {
		*result.Configuration
		*result.OperatingPoint
	}
	t := text.Table{Headers: []string{"", "Today"}}
	columns := []column{{&v.Current, v.Current.Normal}}
	if v.grows() {
		t.Headers = append(t.Headers, "Unchanged, at the peak")
		columns = append(columns, column{&v.Current, v.Current.Peak})
	}
	if v.changed() {
		t.Headers = append(t.Headers, v.proposedHeader()+", at the peak")
		columns = append(columns, column{v.Proposed, v.Proposed.Peak})
	}
	add := func(name string, cell func(c column) string) {
		row := []string{name}
		for _, c := range columns {
			row = append(row, cell(c))
		}
		if slices.ContainsFunc(row[1:], func(s string) bool { return s != "" }) {
			t.Add(row...)
		}
	}
	add("Size of a node", func(c column) string { return c.Machine() })
	add("Replicas per shard", func(c column) string { return strconv.Itoa(c.Replicas) })
	add("Shards (nodes)", func(c column) string { return fmt.Sprintf("%d (%d)", c.Shards, c.Nodes) })
	add("Offered load", func(c column) string { return ifPositive(c.Offered, text.Rate.Short) })
	add("Throughput", func(c column) string { return text.Rate.Short(c.Throughput) })
	add("Errors", func(c column) string { return cmp.Or(ifPositive(c.ErrorRate, text.Percent), "none") })
	add("P99 latency", func(c column) string {
		if c.Overloaded {
			return "n/a (overload)"
		}
		return orUnknown(c.P99, text.Micros.Short)
	})
	add("P99 during a snapshot", func(c column) string {
		if c.Snapshot == nil || c.OperatingPoint != c.Peak && v.grows() {
			return ""
		}
		return orUnknown(c.Snapshot.P99, text.Micros.Short)
	})
	add("CPU, busiest node", func(c column) string { return text.Percent(c.CPU) })
	add("Memory, fullest node", func(c column) string { return ifPositive(c.Memory, text.Percent) })
	add("Network, busiest node", func(c column) string { return ifPositive(c.Network, text.Percent) })
	add("Consumers busy", func(c column) string { return ifPositive(c.Consumers, text.Percent) })
	add("P99 wait of a job", func(c column) string {
		if c.Consumers == 0 {
			return ""
		}
		return text.Micros.Short(c.QueueWait)
	})
	add("Meets the SLO", func(c column) string {
		if c.MeetsSLO && c.Snapshot != nil && !c.Snapshot.MeetsSLO && (c.OperatingPoint == c.Peak || !v.grows()) {
			return "not during a snapshot"
		}
		return yesNo(c.MeetsSLO)
	})
	add("Source", func(c column) string { return source(c.OperatingPoint) })
	return t
}

// source says where the metrics of p come from.
func source(p *result.OperatingPoint) string {
	if p.Run == "" {
		return "estimate"
	}
	return "run " + p.Run
}

func (v *review) today() section {
	s, c := section{{Heading: "Today's headroom"}}, &v.Current
	s.addText("Today's cluster has "+topology(c)+".", v.currentHeadroom())
	if c.Normal == nil {
		return s
	}
	if c.Normal.MeetsSLO && c.Normal.CPU*c.MaxLoad > 1.15 {
		s.addText("That is more than the CPU utilization suggests, because a busier node serves more "+
			"requests in each event loop",
			"iteration, and so spends less time on each.")
	}
	s.addLabeled("First bottleneck.", c.Bottleneck)
	if v.grows() {
		s.addLabeled("At "+v.targetLoad()+".", c.Peak.Problem)
	}
	if c.Snapshot != nil && !c.Snapshot.MeetsSLO {
		s.addLabeled("Snapshots at the peak.", c.Snapshot.Problem)
	}
	return s
}

func (v *review) alternatives() section {
	s, all := section{{Heading: "Options"}}, slices.Clone(v.Alternatives)
	if c := v.Counterpart; c != nil && v.Proposed != nil && actions(c) != actions(v.Proposed) {
		all = slices.DeleteFunc(all, func(other result.Configuration) bool { return actions(&other) == actions(c) })
		all = slices.Insert(all, 0, *c)
	}
	if v.Proposed != nil {
		all = slices.Insert(all, 0, *v.Proposed)
	}
	if len(all) == 0 {
		return s
	}
	s.addText("An estimate can be off by a few percent in transfer cost, and near a limit by several shards. "+
		"The cheapest one that survives the "+
		"failures is recommended,",
		"but it must save about 5% to justify any change, and 20% for each change to the application.",
		"The failures of the other options are untested unless the table says otherwise.",
		"To compare a change that carries a risk, such as replica reads, add it to the scenario as a strategy.")
	if v.Current.NodeType != "" {
		s.addText("A larger node has more memory and bandwidth, but it still executes commands on one core.",
			"Its other cores can take over only network I/O.")
	} else if !slices.ContainsFunc(all,
		func(c result.Configuration) bool { return c.Machine() != v.Current.Machine() }) {
		s.addText("Other sizes of node are compared only if the scenario sets node.type, or prices.core for pods.")
	}
	s.addChart(v.charts, "alternatives")
	t := text.Table{
		Headers:     []string{"Option", "Nodes", "Monthly cost", "CPU", "Memory", "Source", "Assessment"},
		KeepColumns: 1,
	}
	var dropped doc.Block
	for i := range all {
		c := &all[i]
		option, cost := text.Capitalize(cmp.Or(actions(c), "keep today's cluster")), ""
		if c.Peak == nil {
			dropped.Items = append(dropped.Items, doc.Line{Label: option + ".", Text: c.Rejected})
			continue
		}
		if text.Finite(c.Cost()) {
			cost = text.Cost(v.Currency, c.Cost(), c.ExcludesTransfer())
		}
		t.Add(option, strconv.Itoa(c.Nodes), cost, text.Percent(c.Peak.CPU), ifPositive(c.Peak.Memory, text.Percent),
			source(c.Peak), v.assessment(c, i == 0 && v.Proposed != nil))
	}
	t.DropEmpty()
	s.add(doc.Block{Table: t})
	if dropped.Items != nil {
		s.addText("These options missed the target in short runs:")
		s.add(dropped)
	}
	return s
}

// assessment says why an option was or was not recommended.
func (v *review) assessment(c *result.Configuration, proposed bool) string {
	switch {
	case c.Rejected != "":
		return c.Rejected
	case v.Target.Budget > 0 && c.Cost() > v.Target.Budget:
		return "Over budget."
	case proposed:
		return "Recommended."
	case !v.Verdict.MeetsTarget() || !text.Finite(c.Cost()-v.Proposed.Cost()):
		return "Serves the peak."
	case c.Cost() == v.Proposed.Cost():
		return "Costs the same as the recommendation."
	case c.Cost() < v.Proposed.Cost():
		reason := "is untested for failures, and may take more changes or give up consistency"
		if v.Counterpart != nil && c.Peak == v.Counterpart.Peak {
			reason = "is not sized for the limit on CPU"
		}
		return fmt.Sprintf("Costs %s less, but %s.", v.money(v.Proposed.Cost()-c.Cost()), reason)
	}
	return fmt.Sprintf("Costs %s more than the recommendation.", v.money(c.Cost()-v.Proposed.Cost()))
}

func (v *review) cost() section {
	s := section{{Heading: "Monthly cost"}}
	if v.Proposed == nil {
		return s
	}
	if !text.Finite(v.Proposed.Cost()) {
		s.addText(v.costSummary(),
			`To see costs, set node.type or a price such as prices.machine = "$0.20/h" in the scenario.`)
		return s
	}
	t, columns := text.Table{Headers: []string{"", "Today"}}, []*result.MonthlyCost{v.Current.Monthly}
	if v.changed() || v.grows() {
		t.Headers = append(t.Headers, v.proposedHeader(), "Change from today")
		columns = append(columns, v.Proposed.Monthly)
	}
	add := func(name string, amount func(*result.MonthlyCost) *float64) {
		row, amounts := []string{name}, []float64{}
		for _, m := range columns {
			amounts = append(amounts, *cmp.Or(amount(cmp.Or(m, new(result.MonthlyCost))), new(math.NaN())))
			row = append(row, v.money(amounts[len(amounts)-1]))
		}
		if change := amounts[len(amounts)-1] - amounts[0]; len(columns) > 1 {
			row = append(row, map[int]string{-1: "-", 1: "+"}[cmp.Compare(change, 0)]+v.money(math.Abs(change)))
			if !text.Finite(change) {
				row[len(row)-1] = v.money(change)
			}
		}
		t.Add(row...)
	}
	add("Nodes", func(m *result.MonthlyCost) *float64 { return m.Nodes })
	add("Cross-zone transfer", func(m *result.MonthlyCost) *float64 { return m.Transfer })
	add("Total", func(m *result.MonthlyCost) *float64 {
		if total, complete := m.Total(); complete {
			return &total
		}
		return nil
	})
	s.add(doc.Block{Table: t})
	m, prices := v.Proposed.Monthly, ""
	if m.PriceList != "" {
		prices = " (list price for " + m.PriceList + ")"
	}
	_, name := v.subject()
	s.addText(fmt.Sprintf("%s has %s at %s%s, running all month.",
		text.Capitalize(name), text.Plural(m.Machines, "node"), m.NodePrice, prices),
		v.transferNote(m))
	return s
}

// transferNote explains the cost of cross-zone transfer.
func (v *review) transferNote(m *result.MonthlyCost) string {
	if m.TransferBytes == 0 {
		return ""
	}
	volume := "Its cross-zone transfer is " + text.Bytes.Number(m.TransferBytes) + " per month"
	if m.TransferPrice != "" {
		volume += " at " + m.TransferPrice
	}
	const hoursPerMonth = 730
	if m.PeakHours >= hoursPerMonth {
		return volume + ", which assumes that this load, with any steps that it has, goes on all month. " +
			"If it does not, set prices.peak_hours."
	}
	return fmt.Sprintf("%s, which assumes %g hours at the peak and %s of today's load for the rest of the month.",
		volume, m.PeakHours, text.Percent(m.OffPeakLoad*v.Target.Load))
}

func (v *review) failures() section {
	s := section{{Heading: "Failures"}}
	c, name := v.subject()
	if len(c.Failures) == 0 {
		return s
	}
	if slices.ContainsFunc(c.Failures, isEstimate) {
		s.addText(v.failureSummary(), "Only plain runs show how long the recovery takes, and how many requests fail.")
		s.addText(fatalReasons(c))
		s.add(failureCaveats(c)...)
		return s
	}
	s.addText(fmt.Sprintf("Each failure strikes %s at %s. The failed nodes do not come back.", name, v.targetLoad()),
		"To survive, the cluster must serve every key again and meet the SLO with the nodes that are left.",
		"It has recovered once requests no longer fail or take over a second.")
	t := text.Table{Headers: []string{""}}
	columns := slices.Clone(c.Failures)
	for _, f := range c.Failures {
		for _, milder := range f.Milder {
			columns = append(columns, result.FailureTest{Kind: f.Kind, Outcome: milder})
		}
	}
	for _, f := range columns {
		t.Headers = append(t.Headers, "Loss of "+f.Name())
	}
	add := func(name, hopeless string, cell func(f *result.Failure) string) {
		row := []string{name}
		for _, f := range columns {
			if f.Outcome == nil {
				row = append(row, hopeless)
			} else {
				row = append(row, cell(f.Outcome))
			}
		}
		if slices.ContainsFunc(row[1:], func(s string) bool { return s != text.Unknown }) {
			t.Add(row...)
		}
	}
	afterRecovery := func(cell func(f *result.Failure) string) func(*result.Failure) string {
		return func(f *result.Failure) string {
			if !f.Recovers {
				return text.Unknown
			}
			return cell(f)
		}
	}
	add("Survives", "no", func(f *result.Failure) string { return yesNo(f.Survives) })
	add("Recovers", "no", func(f *result.Failure) string {
		if !f.Recovers {
			return "not within " + seconds(f.Observed)
		}
		return "after " + seconds(f.Recovery)
	})
	add("Longest outage of a shard", text.Unknown, afterRecovery(func(f *result.Failure) string {
		return seconds(f.Outage)
	}))
	add("Requests that fail or hang", text.Unknown, func(f *result.Failure) string {
		return approximately(f.FailedRequests)
	})
	add("Workload hit hardest", text.Unknown, func(f *result.Failure) string { return cmp.Or(f.WorstWorkload, "none") })
	add("Acknowledged writes lost", text.Unknown, func(f *result.Failure) string {
		return lostWrites(f, c.Peak.Writes)
	})
	add("SLO checked after", text.Unknown, func(f *result.Failure) string { return seconds(f.Observed) })
	add("CPU afterward, busiest node", text.Unknown, func(f *result.Failure) string { return text.Percent(f.CPU) })
	add("P99 latency afterward", text.Unknown, afterRecovery(func(f *result.Failure) string {
		return orUnknown(f.P99, text.Micros.Short)
	}))
	add("Source", text.Unknown, func(f *result.Failure) string { return "run " + f.Run.Name })
	s.add(doc.Block{Table: t})
	for _, f := range c.Failures {
		details := f.Reason
		if f.Outcome != nil {
			details = joinSentences(details, reports.DescribeBacklogs(f.Outcome))
		}
		s.addLabeled("Loss of "+f.Name()+".", details)
	}
	s.add(failureCaveats(c)...)
	s.addChart(v.charts, "failures")
	return s
}

func isEstimate(f result.FailureTest) bool { return f.Outcome != nil && !f.Outcome.Confirmed }

// zoneChoice says why the failures of c include the zone that they do.
func zoneChoice(c *result.Configuration) string {
	for _, f := range c.Failures {
		switch {
		case f.Kind != result.ZoneFailure || f.Outcome == nil || isEstimate(f):
		case len(f.Milder) > 0:
			return "Every zone was tested, and " + f.Name() + " was the worst by backlog, then by failed requests."
		default:
			return "Only " + f.Name() + " was tested, because it has the job queues or the most load."
		}
	}
	return ""
}

// failureCaveats describes the effects of a failover that the table of failures does not show.
func failureCaveats(c *result.Configuration) (all []doc.Block) {
	if !slices.ContainsFunc(c.Failures, func(f result.FailureTest) bool { return f.Outcome != nil }) {
		return nil
	}
	if c.RequiresFullCoverage {
		all = append(all, doc.Paragraph("Cluster-wide outage.",
			"From the moment that a primary is declared failed until a replica "+
				"takes over, the whole cluster rejects commands, even for healthy shards. To avoid this, "+
				"set cluster-require-full-coverage to no on the servers, and cluster.require_full_coverage = "+
				"false in the scenario."))
	}
	if c.Peak.Writes > 0 {
		all = append(all, doc.Paragraph("Lost writes.",
			fmt.Sprintf("Replication is asynchronous, so a failed primary loses the writes that "+
				"have not left its host. The simulation does not model that delay, and cannot say how many there "+
				"are. A primary executes up to %s writes per second at the peak, so multiply that by the replication "+
				"lag that you measure.",
				text.Count.Short(c.Peak.Writes))))
	}
	return all
}

// lostWrites describes the acknowledged writes that a failure loses, given the write rate of
// a primary. The simulated number is only a lower bound; see docs/design/trust.md.
func lostWrites(f *result.Failure, writes float64) string {
	switch {
	case f.LostWrites >= 0.5:
		return approximately(f.LostWrites) + " or more"
	case writes > 0:
		return "any not yet replicated"
	}
	return "none"
}

func (v *review) performance() section {
	s := section{{Heading: "Throughput and latency under load"}}
	s.addChart(v.charts, "throughput-vs-load")
	s.addChart(v.charts, "p99-vs-load")
	return s
}

func (v *review) assumptions() section {
	s := section{{Heading: "Assumptions"}}
	if len(v.Assumptions) == 0 {
		return s
	}
	s.addText("A value is stated if the scenario sets it, and measured only if the scenario also says so. "+
		"It is published if it",
		"comes from a vendor or a public benchmark, and guessed if it is a default or a forecast.",
		"The unfavorable end of each range was tested on its own in short runs, so its effect is an estimate.")
	t := text.Table{
		Headers:     []string{"Assumption", "Value", "Basis", "Range", "Estimated effect"},
		KeepColumns: 3,
	}
	for _, a := range v.Assumptions {
		t.Add(a.Name, a.Value, text.Capitalize(string(a.Basis))+": "+a.Source, a.Range, a.Effect)
	}
	s.add(doc.Block{Table: t})
	s.addLabeled("", reports.TailCaveat(&v.Model))
	return s
}

func (v *review) nextSteps() section {
	s := section{{Heading: "Next steps"}}
	if c, _ := v.subject(); len(v.Benchmark) > 0 && v.Proposed != nil {
		s.addLabeled("Narrow the answer.", joinSentences("The CPU speed is not measured. Start one spare node",
			strings.TrimPrefix("of the proposed kind ("+c.Machine()+")", "of the proposed kind ()"),
			"without cluster mode, and run this from another machine in the same zone. The benchmark writes keys."))
		s.add(doc.Block{Code: strings.Join(v.Benchmark, "\n")})
		s.addText("Then copy node.costs.speed from measured.toml into your scenario along with that kind of node, "+
			"list the setting in",
			"basis.measured, and run the review again.")
	}
	if r := v.Resharding; r != nil {
		s.addLabeled("Resharding.",
			fmt.Sprintf("Going from %d to %d shards moves at least %s, which hold %s of today's keys. With redis-cli, "+
				"which moves one slot at a time, that takes an estimated %s on an idle cluster, and longer under "+
				"load. Atomic slot migration and managed services work differently, and may be faster.",
				v.Current.Shards,
				v.Proposed.Shards, text.Plural(r.Slots, "slot"),
				approximately(r.Keys), text.Span(r.Seconds)))
	}
	return s
}

func (v *review) method() section {
	s := section{{Heading: "Method and limitations"}}
	if len(v.Notes) == 0 {
		return s
	}
	var notes doc.Block
	for _, note := range v.Notes {
		notes.Items = append(notes.Items, doc.Line{Text: note})
	}
	s.add(notes)
	if v.Command != "" {
		s.addText("Each source that starts with \"run\" is a strategy of an ordinary scenario, "+
			"which has the target as its",
			"thresholds. To repeat those runs, or to do the ones that were too large, use this command.",
			"With --shard, it spreads them over machines.")
		s.add(doc.Block{Code: v.Command})
	}
	return s
}

// approximately formats a count with two significant digits, as in "about 1,200,000".
func approximately(n float64) string {
	if n < 0.5 {
		return "none"
	}
	return "about " + text.Digits(math.Round(n), 2)
}

// ifPositive formats v, or returns "" if v is 0.
func ifPositive(v float64, format func(float64) string) string {
	if v <= 0 {
		return ""
	}
	return format(v)
}

func yesNo(ok bool) string {
	if ok {
		return "yes"
	}
	return "no"
}
