package reviewdoc

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
)

// This file says how to carry out the plan.

// A move is a step of the plan, along with the cluster that it starts from.
type move struct {
	*result.TransitionStep
	before   *result.ClusterState
	provider string
	when     string
	isLast   bool // of the steps at that time
}

func (v *review) moves() (all []move) {
	for _, s := range cmp.Or(v.Plan(), new(result.Plan)).Stages {
		if s.Steps == nil {
			continue
		}
		before := &s.Steps.Start
		for i := range s.Steps.Steps {
			m := move{&s.Steps.Steps[i], before, v.Provider, v.when(&s), i == len(s.Steps.Steps)-1}
			all, before = append(all, m), &m.After
		}
	}
	return all
}

// stepsSection returns the dated steps, with the code and the slot ranges that they need.
func (v *review) stepsSection() []doc.Block {
	moves := v.moves()
	if moves == nil {
		return nil
	}
	list := doc.Block{Heading: "Steps", Numbered: true}
	var details []doc.Block
	var said []string
	once := func(s string) string { // Later steps of the same kind are carried out in the same way.
		if slices.Contains(said, s) {
			return ""
		}
		said = append(said, s)
		return s
	}
	for i, m := range moves {
		step := fmt.Sprint("step ", i+1)
		list.Items = append(list.Items, doc.Line{
			Label: sentence(m.when + ", " + m.action()),
			Text: joinSentences(once(m.instructions()), once(m.procedure()), m.zones(), m.volume(), m.warning(),
				v.costBetween(m)),
		})
		details = append(details, reports.Snippets(m.provider, result.Mitigation{
			Name: step, Library: m.Library, Options: m.Options, Directives: m.Directives,
		})...)
		if len(m.SlotRanges) > 0 {
			details = append(details, doc.Block{Table: m.rangesTable(step)})
		}
		if r := m.Resharding; r != nil && r.Sample != nil {
			missesAnyway := m.when == "now" && !v.Today.Checks.Passed()
			details = append(details, paragraph("During "+step, whileResharding(r, missesAnyway)...))
		}
	}
	return slices.Concat([]doc.Block{list}, details, []doc.Block{paragraph("Not simulated", v.notSimulated())})
}

// costBetween says what the cluster costs between a step and the next, if that is more than before it.
func (v *review) costBetween(m move) string {
	if m.isLast || m.After.MonthlyCost <= m.before.MonthlyCost {
		return ""
	}
	return "Until the next step, the nodes cost " + v.money(24*m.After.MonthlyCost/result.HoursPerMonth) + " per day."
}

// zones says where the primaries must be after a change of their number, so that no zone holds half of them.
func (m move) zones() string {
	if m.After.Shards == m.before.Shards || m.After.Zones == 1 {
		return ""
	}
	counts := make([]int, m.After.Zones)
	for _, zone := range m.After.PrimaryZones {
		counts[zone]++
	}
	if slices.Min(counts) == slices.Max(counts) {
		return "Leave " + text.Plural(counts[0], "primary") + " in each zone."
	}
	var words []string
	for _, n := range counts {
		words = append(words, fmt.Sprint(n))
	}
	return "Leave the zones with " + text.List(words) + " primaries."
}

// action returns what to do, as an imperative phrase.
func (m move) action() string {
	var actions []string
	for _, c := range m.Changes {
		if c.Action != "" {
			actions = append(actions, c.Action)
		}
	}
	named, from, to := strings.Join(actions, ", and "), m.before, &m.After
	switch m.Kind {
	case result.ReplicasStep:
		if to.Replicas == from.Replicas || from.Replicas == 0 {
			return "give each primary " + text.Plural(to.Replicas, "replica")
		}
		return fmt.Sprintf("go from %d to %s per shard", from.Replicas, text.Plural(to.Replicas, "replica"))
	case result.ZonesStep:
		return "spread the nodes across " + text.Plural(to.Zones, "availability zone")
	case result.ModeStep:
		if m.provider != "" && to.Kind == "sentinel" { // The simulated Sentinels stand for the provider's monitoring.
			return "turn on automatic failover"
		}
		return cmp.Or(named, "switch to "+to.Kind+" mode")
	case result.EngineStep:
		return "change the engine from " + from.Version + " to " + to.Version
	case result.MachineStep:
		if from.Machine() == "" {
			return "move the nodes to " + to.Machine()
		}
		return "change the nodes from " + from.Machine() + " to " + to.Machine()
	case result.ReshardingStep:
		if to.Shards == from.Shards {
			return cmp.Or(named, "rebalance the hash slots")
		}
		return fmt.Sprintf("go from %d to %s", from.Shards, text.Plural(to.Shards, "shard")) + ifSet(", and %s", named)
	case result.ClientStep:
		if m.Library != "" {
			return "change the options of " + m.Library
		}
	case result.ServerStep:
		if named == "" && m.Directives != nil && to.IOThreads == from.IOThreads {
			return "configure the servers"
		}
		if to.IOThreads != from.IOThreads {
			return "use " + text.Plural(to.IOThreads, "I/O thread")
		}
	case result.NewClusterStep:
		cluster := size(&to.Design)
		if to.Zones != from.Zones {
			cluster += ", in " + text.Plural(to.Zones, "zone")
		}
		if to.Version != from.Version {
			cluster += ", on " + to.Version
		}
		return "move to a new cluster of " + cluster
	}
	return cmp.Or(named, "set "+strings.Join(m.Settings.Strings(), ", "))
}

// instructions says how to carry out the step, apart from its code.
func (m move) instructions() string {
	var all []string
	if len(m.Lacking) > 0 {
		all = append(all, fmt.Sprintf("There is no option in %s for %s.", m.Library, text.List(m.Lacking)))
	}
	isSetting := slices.Contains(
		[]result.StepKind{result.ClientStep, result.ServerStep, result.ApplicationStep, result.ReadsStep}, m.Kind)
	if isSetting && len(m.Changes) > 0 && m.Library == "" && len(m.Directives) == 0 {
		all = append(all, "We simulated this as "+strings.Join(m.Settings.Strings(), ", ")+".")
	}
	if m.Kind == result.ReadsStep && len(m.Options) > 0 {
		all = append(all, "That applies to a whole client, so any other workloads need a separate one.")
	}
	switch kind := m.After.Kind; {
	case kind == m.before.Kind:
	case kind == "cluster":
		all = append(all, "Clients must connect in cluster mode.")
	case kind == "sentinel" && m.provider == "":
		all = append(all, "Clients must ask the Sentinels for the primary.")
	}
	if len(m.SlotRanges) > 0 {
		all = append(all, "Use the slot ranges below.")
	}
	if m.provider == "" {
		all = append(all, m.byHand())
	} else if m.Kind == result.MachineStep && m.when == "now" {
		all = append(all, "Check that your region offers that type, and that no reservation ties you to the old one.")
	}
	return joinSentences(all...)
}

// byHand says how to carry out the step on a self-hosted cluster.
func (m move) byHand() string {
	const rolling = "one replica at a time. Then fail over each primary, and do the same with it."
	canFailOver := m.before.Replicas > 0 && m.before.Kind != "standalone"
	switch {
	case m.Kind == result.NewClusterStep:
		return "Stop the writes, copy the data with a tool such as redis-cli --cluster import, and point the " +
			"clients at the new cluster. Writes are down for as long as the copy takes."
	case m.Kind == result.ReplicasStep && m.After.Kind == "sentinel" && m.After.Replicas < m.before.Replicas:
		return "Keep a Sentinel in each of three zones, and run SENTINEL RESET on them afterward."
	case m.Kind == result.MachineStep && canFailOver:
		return "Replace " + rolling
	case m.Kind == result.EngineStep && canFailOver:
		return "Upgrade " + rolling
	case m.Kind == result.ReshardingStep && m.Resharding == nil && m.After.Kind != "cluster":
		return "The keys that then hash to another server are not moved, so clients no longer find them."
	case m.Resharding == nil:
		return ""
	}
	r := m.Resharding
	command := "run redis-cli --cluster rebalance"
	switch {
	case r.Sample != nil && r.Sample.IsAtomic:
		command = "CLUSTER MIGRATION IMPORT"
		if strings.HasPrefix(m.After.Version, "valkey") {
			command = "CLUSTER MIGRATESLOTS"
		}
		command = "move the slots with " + command + ", at most " + text.Integer(r.Sample.BatchSize) + " at a time"
	case len(m.SlotRanges) > 0: // redis-cli cannot be told which slots to move.
		command = "move the slots with CLUSTER SETSLOT and MIGRATE"
		if r.Sample != nil {
			command += ", " + text.Plural(r.Sample.BatchSize, "key") + " at a time"
		}
	default:
		if m.After.Shards > m.before.Shards {
			command += " --cluster-use-empty-masters"
		}
		if r.Sample != nil && r.Sample.BatchSize == 1 {
			command += " --cluster-pipeline 1"
		}
		if m.After.Shards < m.before.Shards {
			command += " with --cluster-weight ID=0 for each primary that goes"
		}
	}
	if m.After.Shards > m.before.Shards {
		command = "add the new nodes, and " + command
	} else if m.After.Shards < m.before.Shards {
		command += ", and then remove the empty shards"
	}
	if r.Exchanges {
		command += ". Let each primary give slots away before it takes others"
	}
	return sentence(command)
}

// procedure says what the provider does or allows.
func (m move) procedure() string {
	on := "On " + m.provider + ", this "
	switch {
	case m.IsRefused:
		return m.provider + " does not allow this."
	case m.NeedsDowntime:
		return on + "needs downtime" + ifSet(": it %s", m.Procedure) + "."
	case m.Procedure != "":
		return on + m.Procedure + "."
	}
	return ""
}

// volume says how much a resharding moves, and how long that takes.
func (m move) volume() string {
	r := m.Resharding
	if r == nil {
		return ""
	}
	amount := fmt.Sprintf("%s with %s", text.Plural(r.Slots, "slot"), text.Bytes.Short(r.Bytes))
	moved, atLeast := "This moves "+amount, "This moves at least "+amount
	switch {
	case r.DependsOnLayout:
		return atLeast + ". The hot or large slots may end up on other shards than we simulated, " +
			"so check the busiest shard afterward."
	case m.provider != "":
		return atLeast + "."
	case r.Sample == nil:
		return moved + "."
	case r.Sample.Check.Load < 1:
		return moved + ", in an estimated " + estimatedTime(r.Sample) + " at " + sampleLoad(r.Sample) + "."
	}
	return moved + ", in an estimated " + estimatedTime(r.Sample) + "."
}

// sampleLoad returns the load of a sample, such as "50% of the peak load".
func sampleLoad(s *result.ReshardingSample) string {
	if s.Check.Load < 1 {
		return text.Share.Short(s.Check.Load) + " of the peak load"
	}
	return "the peak load"
}

// estimatedTime returns the time of a resharding, as a range if that is wide.
func estimatedTime(s *result.ReshardingSample) string {
	const narrow = 1.5
	low, high := s.Seconds[0], s.Seconds[1]
	if high <= narrow*low {
		return text.Span((low + high) / 2)
	}
	from, to := text.Span(low), text.Span(high)
	_, unit, _ := strings.Cut(to, " ")
	return strings.TrimSuffix(from, " "+unit) + " to " + to
}

// warning says which resource is over its limit after the step, if any.
func (m move) warning() string {
	return ifSet(
		"We found no order that keeps %s within its limit, so add temporary shards or use larger nodes until the "+
			"last step.",
		string(m.Exceeds),
	)
}

// rangesTable returns the slots of each primary after the step.
func (m move) rangesTable(step string) text.Table {
	t := text.Table{Headers: []string{"Primary", "Slots after " + step}}
	for i, ranges := range m.SlotRanges {
		name := fmt.Sprint(i)
		if m.Kind == result.ReshardingStep && i >= m.before.Shards {
			name += " (new)"
		}
		t.Add(name, cmp.Or(abridged(ranges), "none; remove it"))
	}
	return t
}

// abridged returns a list of slot ranges, or its start if it is too long to read.
func abridged(ranges string) string {
	const most = 12
	all := strings.Split(ranges, ", ")
	if len(all) <= most {
		return ranges
	}
	return fmt.Sprintf("%s, and %d more in review.json", strings.Join(all[:most-2], ", "), len(all)-(most-2))
}

// whileResharding says what clients notice in the sample of a resharding.
// The cluster before it may miss its limits anyway.
func whileResharding(r *result.Resharding, missesAnyway bool) []string {
	s, c := r.Sample, r.Sample.Check
	verdict := "The SLO holds at " + sampleLoad(s) + "."
	if !c.SLO.IsMet() && missesAnyway && c.Load == 1 {
		verdict = "Today's cluster is past its limits with or without the resharding."
	} else if c.SLO.CannotTell() {
		verdict = "We saw no miss at " + sampleLoad(s) + ", but " + c.SLO.Gaps()[0].Message + "."
	} else if !c.SLO.IsMet() {
		verdict = "At " + sampleLoad(s) + ", " + describeRun(c) + ", so reshard when traffic is low."
	}
	if c.Load < 1 {
		verdict = "The peak load saturates the cluster, and leaves no time to move slots. " + verdict
	}
	var seen []string
	if text.Finite(float64(c.P99)) && c.SLO.IsMet() {
		seen = append(seen, "P99 is "+text.Micros.Short(float64(c.P99)))
	}
	if c.ErrorRate > 0 {
		seen = append(seen, text.Share.Short(c.ErrorRate)+" of the requests fail")
	} else {
		seen = append(seen, "no requests fail")
	}
	if s.Redirects >= 1 {
		seen = append(seen, "about "+text.Count.Short(text.Round(s.Redirects, 2))+" per second are redirected")
	}
	const noticeable = 1000 // µs
	var stalls []string
	if s.Stall >= noticeable {
		stalls = append(stalls, "stalls for up to "+text.Micros.Short(s.Stall))
	}
	if s.Pause >= noticeable {
		stalls = append(stalls, "pauses writes for "+text.Micros.Short(s.Pause))
	}
	all := []string{verdict, sentence(text.List(seen)), ifSet("The source %s.", text.List(stalls))}
	if r.Largest != nil {
		all = append(all, fmt.Sprintf("Slot %d alone holds %s, and its clients may notice more.", r.Largest.Slot,
			text.Bytes.Short(r.Largest.Bytes)))
	}
	if r.ExtraKeyBytes > 0 {
		all = append(all, "We assumed values of "+text.Bytes.Short(float64(r.ExtraKeyBytes))+" in the other data.")
	}
	return all
}

// notSimulated names the steps whose duration and effect on clients are unknown.
func (v *review) notSimulated() string {
	var numbers []string
	for i, m := range v.moves() {
		copiesData := slices.Contains([]result.StepKind{
			result.ReplicasStep, result.ZonesStep, result.EngineStep, result.MachineStep, result.NewClusterStep,
			result.ReshardingStep,
		}, m.Kind)
		isRemoval := m.Kind == result.ReplicasStep && m.After.Replicas < m.before.Replicas
		if copiesData && !isRemoval && (m.Resharding == nil || m.Resharding.Sample == nil) {
			numbers = append(numbers, fmt.Sprint(i+1))
		}
	}
	if numbers == nil {
		return ""
	}
	which := "step " + text.List(numbers)
	if len(numbers) > 1 {
		which = "steps " + text.List(numbers)
	}
	return "We have no estimate of the time for " + which + ", or of what clients notice. Choose a quiet hour."
}
