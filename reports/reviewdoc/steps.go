package reviewdoc

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
)

// This file says how to get from today's cluster to the recommended one.

// A move is a step of the transition, along with the cluster that it starts from.
type move struct {
	*result.TransitionStep
	before   *result.ClusterState
	provider string
}

func (v *review) moves() (all []move) {
	t := v.Transition
	if t == nil {
		return nil
	}
	before := &t.Start
	for i := range t.Steps {
		all = append(all, move{&t.Steps[i], before, t.Provider})
		before = &t.Steps[i].After
	}
	return all
}

// transitionSection returns the steps in full, and the slot ranges that they need.
func (v *review) transitionSection() []doc.Block {
	moves := v.moves()
	if moves == nil {
		return nil
	}
	list, ranges := doc.Block{Heading: "How to get there", Numbered: true}, doc.Block{}
	var sample doc.Line
	for _, m := range moves {
		list.Items = append(list.Items, doc.Line{
			Label: sentence(m.action()),
			Text:  joinSentences(m.instructions(), m.procedure(), m.volume(), m.outcome()),
		})
		if len(m.SlotRanges) > 0 {
			ranges.Table = m.rangesTable()
		}
		if r := m.Resharding; r != nil && r.Sample != nil {
			sample = doc.Line{Label: "While the slots move", Text: v.whileResharding(r)}
		}
	}
	return slices.Concat([]doc.Block{list}, v.snippets(), []doc.Block{ranges}, paragraphs(sample, v.notSimulated()))
}

// snippets returns the library code and the directives of each step.
func (v *review) snippets() (all []doc.Block) {
	for i, m := range v.moves() {
		all = append(all, reports.Snippets(m.provider, result.Mitigation{
			Name: fmt.Sprint("step ", i+1), Library: m.Library, Options: m.Options, Directives: m.Directives,
		})...)
	}
	return all
}

// transitionLines returns one line for each step, for a terminal.
func (v *review) transitionLines() (b doc.Block) {
	label := "STEPS"
	for i, m := range v.moves() {
		var notes []string
		add := func(applies bool, note string) {
			if applies {
				notes = append(notes, note)
			}
		}
		add(m.NeedsDowntime || m.Kind == result.NewClusterStep, "needs downtime")
		add(m.IsRefused, "not possible on "+m.provider)
		add(len(m.Lacking) > 0, m.Library+" has no option for "+text.List(m.Lacking))
		if r := m.Resharding; r != nil && r.Sample != nil {
			add(true, "an estimated "+estimatedTime(r.Sample))
			add(r.Sample.Check.Load < 1, "at "+sampleLoad(r.Sample))
			add(!r.Sample.Check.SLO.IsMet() && v.Today.Checks.Passed(), "misses the SLO meanwhile")
		}
		for _, resource := range result.NodeResources {
			add(m.changes(resource) && (resource == result.MemoryResource || resource == m.Exceeds),
				fmt.Sprintf("%s then at %s", resource, text.Percent(m.After.Use[resource])))
		}
		add(m.Exceeds != "", "over its limit")
		b.Add(
			label,
			fmt.Sprintf("%d. %s%s.", i+1, text.Capitalize(m.action()), ifSet(" (%s)", strings.Join(notes, "; "))),
		)
		label = ""
	}
	return b
}

// action returns what to do, as an imperative phrase.
func (m move) action() string {
	var actions []string
	for _, c := range m.Changes {
		actions = append(actions, c.Action)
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
	case result.NewClusterStep:
		cluster := size(&result.Option{
			Shards: to.Shards, Replicas: to.Replicas, FewestReplicas: to.Replicas,
			NodeType: to.NodeType, Cores: to.Cores, PodMemory: to.PodMemory,
		})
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
	if m.Kind == result.ApplicationStep {
		for _, c := range m.Changes {
			all = append(all, sentence(c.TradeOff))
		}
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
	}
	return joinSentences(all...)
}

// byHand says how to carry out the step on a self-hosted cluster.
func (m move) byHand() string {
	const rolling = "one replica at a time. Then fail over each primary, and do the same with it."
	canFailOver := m.before.Replicas > 0 && m.before.Kind != "standalone"
	switch {
	case m.Kind == result.NewClusterStep:
		return "Stop the writes, copy the data, and point the clients at the new cluster."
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
	moved := fmt.Sprintf("%s with %s move", text.Plural(r.Slots, "slot"), text.Bytes.Short(r.Bytes))
	switch {
	case r.DependsOnLayout:
		return "At least " + moved + ". The hot or large slots may end up on other shards than we simulated, " +
			"so check the busiest shard afterward."
	case m.provider != "":
		return "At least " + moved + "."
	case r.Sample == nil:
		return moved + "."
	case r.Sample.Check.Load < 1:
		return moved + ", in an estimated " + estimatedTime(r.Sample) + " at " + sampleLoad(r.Sample) + "."
	}
	return moved + ", in an estimated " + estimatedTime(r.Sample) + "."
}

// sampleLoad returns the load of a sample, such as "50% of today's load".
func sampleLoad(s *result.ReshardingSample) string {
	if s.Check.Load < 1 {
		return text.Share.Short(s.Check.Load) + " of today's load"
	}
	return "today's load"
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

// changes reports whether the step changes the use of a resource by enough to mention it.
func (m move) changes(r result.NodeResource) bool {
	least := 0.1 // A short run is not precise.
	if r == result.MemoryResource {
		least = 0.01
	}
	return r == m.Exceeds || m.After.Use[r] > 0 && math.Abs(m.After.Use[r]-m.before.Use[r]) >= least
}

// outcome says how the step changes the use of the busiest node at today's load.
func (m move) outcome() string {
	var all []string
	for _, r := range []result.NodeResource{result.MemoryResource, result.CPUResource, result.BandwidthResource} {
		if m.changes(r) {
			all = append(all, fmt.Sprintf("%s goes from %s to %s", r, text.Percent(m.before.Use[r]),
				text.Percent(m.After.Use[r])))
		}
	}
	outcome := ifSet("On the busiest node, %s.", text.List(all))
	if m.Exceeds != "" {
		outcome += fmt.Sprintf(" We found no order that keeps %s within its limit, so add temporary shards or use "+
			"larger nodes until the last step.", m.Exceeds)
	}
	return outcome
}

// rangesTable returns the slots of each primary after the step.
func (m move) rangesTable() text.Table {
	t := text.Table{Headers: []string{"Primary", "Slots"}}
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
func (v *review) whileResharding(r *result.Resharding) string {
	s, c := r.Sample, r.Sample.Check
	verdict := "The SLO holds at " + sampleLoad(s) + "."
	today := v.Today.Checks
	if !c.SLO.IsMet() && c.Load == 1 && len(today) > 0 && !today.Passed() {
		verdict = "Today's cluster misses the SLO with or without the resharding."
	} else if !c.SLO.IsMet() {
		verdict = "At " + sampleLoad(s) + ", " + v.describeMiss(c) + ", so reshard when traffic is low."
	}
	if c.Load < 1 {
		verdict = "Today's load saturates the cluster, and leaves no time to move slots. " + verdict
	}
	var seen []string
	if text.Finite(float64(c.P99)) && len(today) > 0 {
		seen = append(seen, fmt.Sprintf("P99 is %s (today %s)", latency(c), latency(today[0])))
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
	basis := fmt.Sprintf("This comes from the run %s, which moves %s off the busiest primary.", c.Run.Name,
		text.Plural(max(1, s.Slots), "slot"))
	all := []string{verdict, sentence(text.List(seen)), ifSet("The source %s.", text.List(stalls)), basis}
	if r.Largest != nil {
		all = append(all, fmt.Sprintf("Slot %d alone holds %s, and its clients may notice more.", r.Largest.Slot,
			text.Bytes.Short(r.Largest.Bytes)))
	}
	if r.ExtraKeyBytes > 0 {
		all = append(all, "We assumed values of "+text.Bytes.Short(float64(r.ExtraKeyBytes))+" in the other data.")
	}
	return joinSentences(all...)
}

// notSimulated names the steps whose duration and effect on clients are unknown.
func (v *review) notSimulated() doc.Line {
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
	which := "step " + text.List(numbers)
	if len(numbers) > 1 {
		which = "steps " + text.List(numbers)
	}
	line := doc.Line{Label: "Not simulated"}
	switch provider := v.Transition.Provider; {
	case numbers == nil:
	case provider != "":
		line.Text = fmt.Sprintf("We have no model of how %s carries out %s, and so no estimate of the time or of "+
			"what clients notice. Rehearse on a copy, and choose a quiet hour.", provider, which)
	default:
		line.Text = "We did not estimate the time for " + which + ", or what clients notice meanwhile."
	}
	return line
}

// otherSlotRanges returns the slot ranges of the options that place their slots, unless the steps have shown them.
func (v *review) otherSlotRanges() (all []doc.Block) {
	isShown := slices.ContainsFunc(v.moves(), func(m move) bool { return len(m.SlotRanges) > 0 })
	for i := range v.Options {
		o := &v.Options[i]
		isOffered := o.Verdict != result.Fail && !slices.Equal(o.SlotRanges, v.Today.SlotRanges)
		if len(o.SlotRanges) == 0 || !isOffered || i == 0 && isShown {
			continue
		}
		var lists []string
		for _, ranges := range o.SlotRanges {
			lists = append(lists, abridged(ranges))
		}
		name := strings.ToLower(reports.OptionName(v.Review, o))
		all = append(all, doc.Paragraph("Slots of each shard, "+name+":", strings.Join(lists, "; ")+"."))
	}
	return all
}
