package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/search/capacity"
	"hotslot/result"
)

// leader returns the answer or, if there is none, the cheapest of those that have come furthest. It returns
// nil if no option has a run.
func (r *reviewer) leader() *option {
	all := r.simulated()
	if r.answer != nil || len(all) == 0 {
		return r.answer
	}
	return slices.MinFunc(all, func(a, b *option) int {
		isAtWork := func(o *option) bool { return o.isAdmitted && !o.hasMissed() }
		return cmp.Or(ranking.TrueFirst(isAtWork(a), isAtWork(b)),
			ranking.TrueFirst(!a.isFixed, !b.isFixed), cmp.Compare(b.stage, a.stage))
	})
}

// simulated returns the possible answers that have a run at the peak, in their order.
func (r *reviewer) simulated() []*option {
	all := slices.DeleteFunc(
		slices.Clone(r.options),
		func(o *option) bool { return o.healthy == nil || !o.canBeAnswer() || o.dropsWork },
	)
	slices.SortStableFunc(all, r.compare)
	return all
}

// listed returns the options that the report shows, with a role each, starting with the leader. An option is repeated
// for each further role.
func (r *reviewer) listed() []alternative {
	leader := r.leader()
	all := []alternative{{leader, result.AnswerRole}, {r.unchanged, result.UnchangedRole}}
	if r.answer != nil && leader.smaller != nil && leader.smaller.hasMissed() {
		all = append(all, alternative{leader.smaller, result.SmallerRole})
	}
	if r.answer != nil && leader.parent != nil && len(leader.parent.allChanges()) < len(leader.allChanges()) {
		all = append(all, alternative{leader.parent, result.ParentRole})
	}
	if r.answer != nil {
		all = append(all, alternative{r.nearMiss(), result.NearMissRole})
	}
	return slices.DeleteFunc(append(all, r.alternatives...), func(a alternative) bool {
		return a.option == nil || a.healthy == nil
	})
}

// nearMiss returns an option that shows why the answer needs its machine, or nil. Of the options with the same approach
// on cheaper machines that pass in normal operation but miss a later test, it is the one with the highest node price.
func (r *reviewer) nearMiss() (best *option) {
	a := r.answer
	price := func(o *option) float64 { return o.settings.Billing.Node.Amount }
	for _, o := range r.simulated() {
		isAlike := o.isSameApproach(a) && !o.isPinned && !o.isFixed && price(o) < price(a)
		if !isAlike || !o.hasMissed() || !o.healthy[0].SLO.IsMet() {
			continue
		}
		lacksFix := o.checks().Deciding().Failure != nil && len(o.fixes) < len(a.fixes)
		if !lacksFix && (best == nil || price(o) > price(best)) {
			best = o
		}
	}
	return best
}

// report returns the results so far.
func (r *reviewer) report() (*result.Review, error) {
	leader := cmp.Or(r.leader(), r.unchanged)
	q := r.query(leader, capacity.Confirmed)
	q.Kill = result.BusiestPrimary
	target, err := r.searcher.Target(q)
	if err != nil {
		return nil, err
	}
	out := &result.Review{
		Schema:      result.ReviewSchema,
		Provider:    r.settings.Provider(),
		Currency:    r.settings.Billing.Currency(),
		Workloads:   describeWorkloads(r.settings),
		ExtraData:   r.settings.Cluster.ExtraData,
		Today:       r.describe(r.today, "today"),
		Situations:  r.situations,
		TodayAtBest: r.todayAtBest,
		Transition:  r.transition,
		IdealClient: needsIdealClient(leader.settings),
		EventsOff:   lab.EventsOff(r.settings) != nil,
		Runs:        r.lab.Runs,
		Target: result.ReviewTarget{
			Target:     target,
			Load:       r.Load,
			DataGrowth: r.DataGrowth,
			MaxCPU:     r.headroom.CPU,
			Margin:     lab.Margin,
			Growth:     r.Growth,
			Months:     r.Months,
			Budget:     r.Budget,
		},
	}
	if version, ok := r.scenario.Written(r.Strategy, "cluster.version"); ok {
		out.Release = version.Value
	}
	if timeout, path := leader.settings.FailureTimeout(); path != "" {
		if _, isStated := leader.scenario.Written(leader.strategy, path); !isStated {
			out.AssumedDetection = timeout.Seconds()
		}
	}
	if b := &r.settings.Billing; b.SurgeHours > 0 {
		out.Target.UsualLoad = b.UsualLoad
	}
	out.Scenario, out.Model = experiment.Describe(r.scenario, r.settings)
	if t := leader.settings.Node.Hardware; t != nil {
		out.Retirement = t.Retirement
	}
	for _, p := range phases()[r.phase:] {
		out.Unfinished = append(out.Unfinished, p.name)
	}
	for _, a := range r.assumptions() {
		a.Check = r.varied[a.Name]
		out.Assumptions = append(out.Assumptions, a.Assumption)
	}
	r.addOptions(out)
	out.Verdict = verdictOf(out)
	if r.lab.Skipped > 0 { // Runs that could not have changed the verdict are reported too.
		out.IsOutOfOperations = true
	}
	if runs := plainRuns(out); runs != nil {
		if out.Text, err = r.scenario.Export(runs...); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// addOptions adds the listed options to out, and those for which the budget was too small.
func (r *reviewer) addOptions(out *result.Review) {
	var rows []*option
	roles := map[*option][]result.OptionRole{}
	for _, a := range r.listed() {
		i := slices.IndexFunc(
			rows,
			func(row *option) bool { return a.isSame(row) && a.ignoresMaxCPU == row.ignoresMaxCPU },
		)
		if i < 0 {
			i, rows = len(rows), append(rows, a.option)
		}
		if a.role != "" {
			roles[rows[i]] = append(roles[rows[i]], a.role)
		}
	}
	slices.SortStableFunc(rows[min(1, len(rows)):], func(a, b *option) int { return cmp.Compare(a.cost(), b.cost()) })
	explanations := []result.OptionRole{
		result.AnswerRole, result.UnchangedRole, result.SmallerRole, result.ParentRole,
		result.NearMissRole,
	}
	alternatives := 0
	for _, o := range rows {
		name, number := "", 0
		if own := roles[o]; own != nil && slices.Contains(explanations, own[0]) {
			name = string(own[0])
		} else {
			alternatives++
			name, number = fmt.Sprint("option-", alternatives), alternatives
		}
		described := r.describe(o, name)
		described.Roles, described.Number = roles[o], number
		out.Options = append(out.Options, described)
	}
	for _, o := range slices.SortedStableFunc(slices.Values(r.options), r.compare) {
		if len(o.checks()) > 0 {
			out.Tried++
		}
		mayBeBetter := o.canBeAnswer() && !o.dropsWork && (r.answer == nil || r.compare(o, r.answer) < 0)
		if mayBeBetter && !o.hasMissed() && !r.isThrottled(o) && !slices.Contains(rows, o) {
			skipped := r.describe(o, "")
			skipped.Checks = nil
			out.NotTested = append(out.NotTested, skipped)
		}
		out.IsOutOfOperations = out.IsOutOfOperations || o.isTooLarge && (mayBeBetter || o == r.answer)
	}
}

// verdictOf returns the verdict of a review whose options are known.
func verdictOf(r *result.Review) result.Verdict {
	switch {
	case len(r.Options) == 0:
		return result.Inconclusive
	case r.Options[0].Verdict == result.Pass && !r.IsOverBudget():
		return result.Pass
	case r.Unfinished != nil || r.IsOutOfOperations || len(r.NotTested) > 0:
		return result.Inconclusive
	}
	return result.Fail
}

// describe converts an option for the report. The names of its runs start with the given one.
func (r *reviewer) describe(o *option, name string) result.Option {
	cluster, node := &o.settings.Cluster, &o.settings.Node
	out := result.Option{
		Name:           name,
		Strategy:       o.strategy,
		Settings:       o.overrides,
		NodeType:       node.Type,
		Shards:         cluster.Primaries,
		Replicas:       cluster.Replicas.Max(),
		FewestReplicas: slices.Min(append([]int{cluster.Replicas.Max()}, cluster.Replicas...)),
		NeedsQuorum:    cluster.Kind == scenario.KindCluster,
		Checks:         o.checks().Named(name),
		TradeOffs:      r.tradeOffs(o),
		SlotRanges:     o.slotRanges,
	}
	if node.Type == "" {
		out.Cores, out.PodMemory = node.CPULimit, node.MemoryLimit
	}
	for _, c := range slices.Concat(o.allChanges(), o.layout) {
		if c.Name != addSentinel || cluster.Kind == scenario.KindSentinel { // A move to a cluster replaces it.
			out.Changes = append(out.Changes, c.Change)
		}
	}
	if o.hasMissed() || o.stage == tested {
		out.Verdict = o.checks().Deciding().SLO.Verdict
	}
	if o.capacity != nil {
		out.Capacity, out.EstimatedMaxLoad = new(*o.capacity), o.estimatedLoad
		out.Capacity.Runs = result.Prefixed(name, o.capacity.Runs)
		out.Capacity.LimitRuns = result.Prefixed(name, o.capacity.LimitRuns)
		out.Bottleneck = bottleneck(o.capacity.Limit.Strategy)
	}
	return out
}

// bottleneck returns the resource that the traffic exhausts in a run, or "" if there is none or s is nil.
func bottleneck(s *result.Strategy) result.NodeResource {
	const exhausted = 0.9
	if s == nil {
		return ""
	}
	var cpu, bandwidth float64
	for _, n := range s.Nodes {
		cpu = max(cpu, n.Utilization, n.Quota, n.Cores)
		bandwidth = max(bandwidth, n.NIC, n.BaselineLoad)
	}
	switch {
	case max(cpu, bandwidth) < exhausted:
		return ""
	case bandwidth > cpu:
		return result.BandwidthResource
	}
	return result.CPUResource
}

// describeWorkloads converts the workloads of s for the report.
func describeWorkloads(s *scenario.Settings) (all []result.ReviewWorkload) {
	for _, w := range s.Workloads {
		out := result.ReviewWorkload{
			Name:     w.Name,
			Kind:     string(w.Kind),
			Purpose:  string(w.Purpose),
			PartOf:   w.PartOf,
			Workers:  w.Workers,
			Mix:      map[string]float64{},
			DataSize: s.DataSize(&w),
		}
		out.Keys, _ = stored(w)
		if !w.IsClosedLoop() {
			out.Rate = s.PeakRate(&w) + w.ReadRate
		}
		if len(w.ValueSizes) == 0 && w.Recording == nil && w.Kind.Accepts("value_size") {
			out.ValueSize = w.ValueSize
		}
		for _, c := range w.Mix {
			out.Mix[c.Command] = c.Share
		}
		if sent := w.Sent(); len(sent) == 1 {
			out.Mix = map[string]float64{strings.ToLower(sent[0].String()): 1}
		}
		all = append(all, out)
	}
	return all
}

// tradeOffs returns what the plain run of o shows it to give up, apart from its size and the length of its run.
func (r *reviewer) tradeOffs(o *option) []result.TradeOff {
	run, baseline := o.healthy.Find(result.NormalRun), r.unchanged.healthy.Find(result.NormalRun)
	if run == nil || baseline == nil || o == r.today {
		return nil
	}
	assessed := *run.Strategy
	ranking.NewBaseline(new(*baseline.Strategy)).Assess(&assessed)
	shownElsewhere := []result.TradeOffKind{
		result.Machines, result.Memory, result.MoreHardware, result.IOThreads,
	}
	if o.has(toValkey) {
		shownElsewhere = append(shownElsewhere, result.OtherVersion)
	}
	return slices.DeleteFunc(
		assessed.TradeOffs,
		func(t result.TradeOff) bool { return slices.Contains(shownElsewhere, t.Kind) },
	)
}

// plainRuns returns the runs behind the numbers of a review.
func plainRuns(r *result.Review) (runs []result.PlainRun) {
	for _, o := range append([]result.Option{r.Today}, r.Options...) {
		runs = append(runs, o.Checks.Runs()...)
		if c := o.Capacity; c != nil {
			runs = slices.Concat(runs, c.Runs, c.LimitRuns)
		}
	}
	for _, a := range r.Assumptions {
		if a.Check != nil {
			runs = append(runs, a.Check.Run)
		}
	}
	if r.TodayAtBest != nil {
		runs = append(runs, r.TodayAtBest.Run)
	}
	return append(runs, r.Transition.Runs()...)
}
