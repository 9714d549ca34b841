package review

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/search/capacity"
	"hotslot/internal/search/transition"
	"hotslot/result"
)

// describeTransitions finds what it takes to reach each stage of each option, under the demand at that time.
func (r *reviewer) describeTransitions(ctx context.Context) error {
	for _, c := range r.distinctOptions() {
		c.transitions = map[int]*result.Transition{}
		verdict, _ := r.judge(c.plan)
		needsSample, before, at := verdict != result.Fail, r.today, r.baseline
		for i, s := range c.stages {
			own := r.find(s.design, s.Demand)
			if r.waits(s) || i > 0 && !covers(s.Demand, at.Demand) { // A smaller cluster waits until demand has fallen.
				at = own
			}
			if s.design != before {
				t, err := r.transition(ctx, before, s.design, at, needsSample)
				if err != nil {
					return err
				}
				c.transitions[i] = t
				needsSample = needsSample && t.Resharding == nil // Clients notice much the same in each.
			}
			before, at = s.design, own
		}
	}
	return nil
}

// transition returns the way from one design to another, under the demand of a cell.
func (r *reviewer) transition(ctx context.Context, from, to design, at *cell, withSample bool,
) (*result.Transition, error) {
	variant := func(d design) scenario.Variant {
		return scenario.Variant{Base: d.strategy, Patch: r.patch(d, at.Demand).Set("load", d.settings.Load*at.Load)}
	}
	return transition.Describe(ctx, r.lab, transition.Request{
		Scenario:      r.scenario,
		Today:         variant(from),
		Target:        variant(to),
		Given:         to.scaled(at.Demand).Merge(r.fixOf(from)).Merge(r.fixOf(to)),
		Run:           at.checks[0],
		WithoutSample: !withSample,
	})
}

// isForLessDemand reports whether s takes the place of today's cluster, but is sized for less load or less data.
func (r *reviewer) isForLessDemand(s stage) bool {
	return s.first == 0 && s.design != r.today && !covers(s.Demand, now)
}

// mayStartEarly reports whether there is a reason to begin s before demand has fallen, and predictions allow that.
func (r *reviewer) mayStartEarly(s stage) bool {
	canWait := !r.mustRebuild && !r.baseline.hasMissed() && r.mayServe(r.today, s.Demand)
	return !canWait && r.isNoWorseThanToday(r.predict(s.design, now))
}

// isNoWorseThanToday reports whether each resource is within its limit, or is used no more than in today's cluster.
func (r *reviewer) isNoWorseThanToday(use usage) bool {
	for i := range use {
		if use[i] > max(r.allowance(i), r.baseline.use[i]) {
			return false
		}
	}
	return true
}

// measureEarlyStarts runs the plans that may start before demand has fallen under today's demand. Even more shards can
// be worse, if two hot slots come to share one.
func (r *reviewer) measureEarlyStarts(ctx context.Context) error {
	for _, c := range r.options {
		if s := c.stages[0]; r.isForLessDemand(s) && r.mayStartEarly(s) {
			_, err := r.measure(ctx, s.design, now, capacity.Plain)
			if err != nil && !errors.Is(err, ErrLacksKeys) {
				return err
			}
		}
	}
	return nil
}

// waits returns [result.Stage.Waits]. Only a plain run under today's demand lets a stage start early.
func (r *reviewer) waits(s stage) bool {
	if !r.isForLessDemand(s) {
		return false
	}
	c := r.find(s.design, now)
	if c == nil || !c.isPlain() || !r.mayStartEarly(s) {
		return true
	}
	// The runs of a cell stop at the first miss, so they cannot show that other nodes are no worse in a snapshot.
	isMoreOfTheSame := s.approach == r.today.approach && s.layout == nil && s.machine == r.today.machine &&
		s.shards > r.today.shards && s.replicaCount() >= r.today.replicaCount()
	isNoWorse := r.baseline.hasMissed() && r.isNoWorseThanToday(c.use) && c.missesNoMoreThan(r.baseline)
	return c.verdict() != result.Pass && (!isMoreOfTheSame || !isNoWorse)
}

// byName returns the amounts in u that are not 0.
func (u usage) byName() map[result.NodeResource]float64 {
	all := map[result.NodeResource]float64{}
	for i, resource := range result.NodeResources {
		if u[i] > 0 {
			all[resource] = u[i]
		}
	}
	return all
}

// A describer converts cells for the report. Each is converted once, and is named after its first role.
type describer struct {
	*reviewer
	described map[*cell]*result.Cell
}

// finishReport completes r.out with the results so far.
func (r *reviewer) finishReport() error {
	out, d := r.out, describer{r, map[*cell]*result.Cell{}}
	q := r.query(r.today, now, capacity.Confirmed)
	q.Kill = result.BusiestPrimary
	target, err := r.searcher.Target(q)
	if err != nil {
		return err
	}
	out.Schema, out.Target, out.Limits = result.ReviewSchema, target, r.limits.byName()
	out.Scenario, out.Model = experiment.Describe(r.scenario, r.settings)
	out.Provider, out.Currency = r.settings.Provider(), r.settings.Billing.Currency()
	out.Forecast, out.Phases, out.Budget, out.Runs = r.forecast, r.phases, r.Budget, r.lab.Runs
	out.Headroom, out.CanEvict = r.Headroom, r.settings.CanEvict()
	if r.Headroom > 0 {
		out.UsualLimits = r.usualLimits.byName()
	}
	if len(r.scenario.Declared) > 1 {
		out.Strategy = r.Strategy
	}
	out.IsOutOfOperations = out.IsOutOfOperations || r.lab.Skipped > 0
	out.Verdict = r.verdict()
	if r.baseline == nil {
		return nil
	}
	out.Today, out.Gauge, out.IsAboutSavings = d.cell(r.baseline, "today"), r.gauge(), r.isAboutSavings()
	out.IsCPUMeasured, out.Fix = r.scenario.MeasuredCPU > 0, r.fix
	if len(r.options) > 0 && r.options[0].kind == result.UnchangedPlan {
		shown := r.distinctOptions()
		d.describePlans(shown)
		out.Deadlines = d.resourceDeadlines()
		if out.FailureTest.Text, err = d.exportFailures(shown); err != nil {
			return err
		}
	}
	out.Breakdown, out.Closest = d.deadline(r.breakdown, r.course, "no change"), d.cell(r.closest, "closest")
	for _, a := range r.assumptions {
		name := "worse " + a.Name
		out.Assumptions = append(out.Assumptions, result.Sensitivity{
			Assumption: a.Assumption,
			Phase:      a.phase,
			Cell:       d.cell(a.cell, name),
			Needed:     d.cell(a.needed, name+" resized"),
			LacksKeys:  a.lacksKeys,
		})
	}
	if t := r.settings.Node.Hardware; t != nil {
		out.Retirement = t.Retirement
	}
	out.Text, err = r.scenario.Export(plainRuns(out)...)
	return err
}

// verdict returns [result.Review.Verdict].
func (r *reviewer) verdict() result.Verdict {
	if c := r.cheapest(); c != nil {
		verdict, _ := r.judge(c.plan)
		return verdict
	}
	if r.out.Partial || r.out.IsOutOfOperations {
		return result.Inconclusive
	}
	return result.Fail
}

// distinctOptions returns the first option of each group that has the same settings in every phase.
func (r *reviewer) distinctOptions() (all []*option) {
	isKnown := map[string]bool{}
	for _, c := range r.options {
		if key := r.key(c); !isKnown[key] {
			all, isKnown[key] = append(all, c), true
		}
	}
	return all
}

// describePlans adds the given options to the report, and lists the strategies that were left out.
func (d describer) describePlans(shown []*option) {
	out, cheapest := d.out, d.cheapest()
	hasCeiling := slices.ContainsFunc(shown, func(c *option) bool { return d.isNear(d.ceilingOf(c.peak().design)) })
	for _, first := range shown {
		p, key := d.plan(first), d.key(first)
		for _, c := range d.options {
			if d.key(c) != key {
				continue
			}
			if !p.Is(c.kind) {
				p.Kinds = append(p.Kinds, c.kind)
			}
			if c.kind == result.StrategyPlan {
				p.Strategies = append(p.Strategies, c.strategy())
			}
			p.IsCheapest = p.IsCheapest || c == cheapest
		}
		if c := d.ceilingOf(first.peak().design); c != nil && hasCeiling {
			p.Ceiling = &result.Ceiling{Culprit: c.culprit, Deadline: *d.deadline(c.deadline, d.course, "")}
		}
		out.Plans = append(out.Plans, p)
	}
	for _, s := range d.strategies {
		shows := func(p result.Plan) bool { return slices.Contains(p.Strategies, s.Name) }
		lists := func(l result.LeftOut) bool { return l.Strategy == s.Name }
		if !slices.ContainsFunc(out.Plans, shows) && !slices.ContainsFunc(out.LeftOut, lists) {
			reason := cmp.Or(s.reason, result.IsUnfinished)
			out.LeftOut = append(out.LeftOut, result.LeftOut{Strategy: s.Name, Reason: reason})
		}
	}
}

// resourceDeadlines returns [result.Review.Deadlines].
func (d describer) resourceDeadlines() map[result.NodeResource]*result.Deadline {
	first := d.options[0].limit
	if !d.forecast.Grows() || first == nil {
		return nil
	}
	all := map[result.NodeResource]*result.Deadline{}
	for i, resource := range result.NodeResources {
		limit := estimateDeadline(d.today, d.course, first.step, func(demand result.Demand) (int, bool) {
			use, _ := d.interpolate(duty{d.today, demand}, i)
			return i, use > d.limits[i]
		})
		if limit.step == first.step || first.at == nil && first.resource == i {
			limit = first
		}
		if d.limits[i] > 0 {
			all[resource] = d.deadline(limit, d.course, "")
		}
	}
	return all
}

// strategy returns the name of the strategy that c carries out.
func (c *option) strategy() string {
	for _, s := range c.stages {
		if s.changes != nil {
			return s.strategy
		}
	}
	return c.last().strategy
}

// key returns a string that is the same for options that have the same settings in every phase.
func (r *reviewer) key(c *option) string {
	var parts []any
	for _, s := range c.stages {
		settings, _ := r.settingsOf(s.duty, nil) // Its runs have loaded it.
		parts = append(parts, s.first, settings)
	}
	return experiment.Hash(parts...)
}

// plan converts c, apart from its kinds and its strategies.
func (d describer) plan(c *option) result.Plan {
	name := string(c.kind)
	if c.kind == result.StrategyPlan {
		name = "with " + c.strategy()
	}
	out := result.Plan{UnsafeShards: d.unsafeShards(c)}
	out.Verdict, out.Flaw = d.judge(c.plan)
	for i, s := range c.stages {
		stageName := name
		if len(c.stages) > 1 {
			stageName = fmt.Sprint(name, " ", i+1)
		}
		described := d.stage(s, stageName)
		described.Changes = slices.DeleteFunc(described.Changes, func(change result.Change) bool {
			return slices.ContainsFunc(out.Changes(), func(old result.Change) bool { return old.Name == change.Name })
		})
		described.Transition = c.transitions[i]
		if run := described.ReshardingRun(); run != nil {
			run.Run.Name = result.StrategyName(stageName + " resharding")
		}
		out.Stages, out.Cost = append(out.Stages, described), out.Cost.Plus(described.Cost)
		isOtherType := described.Design.NodeType != d.settings.Node.Type
		out.HasEstimatedSpeed = out.HasEstimatedSpeed || isOtherType && d.node(s.approach, s.machine).hasEstimatedSpeed
		out.LacksFix = out.LacksFix || s.hasFix && len(d.fixOf(s.design)) < len(d.fix.Settings)
	}
	if d.isPriced(c.peak().design) {
		month := result.Phase{Demand: c.last().Demand, Hours: result.HoursPerMonth}
		month.BusyHours = d.meanLoad() * month.Hours
		out.HighestMonth, out.LastMonth = d.highestMonth(c.plan), d.bill(c.last().design, month).Total()
	}
	faster, fasterCourse := d.withFasterGrowth(c.limit)
	out.Limit, out.FasterLimit = d.deadline(c.limit, d.course, name), d.deadline(faster, fasterCourse, name)
	out.Trend, out.TradeOffs = d.trend(c.plan), d.tradeOffs(c.peak().approach)
	return out
}

func (d describer) stage(s stage, name string) result.Stage {
	out := result.Stage{First: s.first, Last: s.last, Waits: d.waits(s), Cell: d.cell(d.find(s.design, s.Demand), name)}
	if s.start != s.Demand {
		out.Start = d.cell(d.find(s.design, s.start), name+" start")
	}
	out.Design, out.Failure = out.Cell.Design, d.worstFailure(s.duty)
	out.HasMissedOnce = d.missedOnce[s.design]
	for _, phase := range d.phases[s.first : s.last+1] {
		if d.isPriced(s.design) {
			out.Cost = out.Cost.Plus(d.bill(s.design, phase))
		}
	}
	for _, c := range slices.Concat(s.changes, s.layoutChanges()) {
		if c.Name != "" {
			out.Changes = append(out.Changes, c.Change)
		}
	}
	return out
}

// deadline converts a deadline on the given course, which may be nil. Its cells get names that start with some words.
func (d describer) deadline(limit *deadline, on course, name string) *result.Deadline {
	if limit == nil {
		return nil
	}
	out := &result.Deadline{IsLater: limit.isLater, Resource: result.NodeResources[limit.resource]}
	unit := " step "
	if d.forecast.Grows() {
		out.Month, unit = limit.step, " month "
	}
	if limit.step > 0 {
		out.Holds = on.at(limit.step - 1)
	}
	out.Before = d.cell(limit.before, fmt.Sprint(name, unit, limit.step-1))
	out.At = d.cell(limit.at, fmt.Sprint(name, unit, limit.step))
	return out
}

// cell converts c. It returns nil if c is nil or has no plain run.
func (d describer) cell(c *cell, name string) *result.Cell {
	if c != nil && c.isPlain() && d.described[c] == nil {
		d.described[c] = d.convert(c, name)
	}
	return d.described[c]
}

// convert returns c, which must have a plain run, with the given name.
func (r *reviewer) convert(c *cell, name string) *result.Cell {
	s, _ := r.settingsOf(c.duty, nil) // Its runs have loaded it.
	run := c.checks[0]
	out := &result.Cell{
		Design:        s.Design(),
		Demand:        c.Demand,
		Use:           c.meaningfulUse().byName(),
		RejectsWrites: c.rejectsWrites(),
		Throttles:     run.Strategy.Throttles(),
		Checks:        c.checks.Named(name),
	}
	out.Name = out.Checks[0].Run.Name
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.IsClosedLoop() {
			out.Rate = run.Throughput
			break
		} else if w.Every.IsZero() {
			out.Rate += float64((s.PeakRate(w) + w.ReadRate) * c.Load)
		}
	}
	for _, n := range run.Strategy.Nodes[:min(c.shards, len(run.Strategy.Nodes))] {
		out.Bytes += n.Memory
	}
	hitRate := ranking.Measure(run.Strategy, result.MetricKey{ID: metric.HitRate})
	if (c.use[memory] > 1 || r.out.MayStayFull) && !out.RejectsWrites && hitRate > 0 {
		out.HitRate = hitRate
	}
	return out
}

// describeDesigns returns the servers of each stage of p.
func (r *reviewer) describeDesigns(p *plan) (all []result.Design) {
	for _, s := range p.stages {
		all = append(all, r.describeDesign(s.design))
	}
	return all
}

// describeDesign returns the servers of d, which may not have been run yet.
func (r *reviewer) describeDesign(d design) result.Design {
	s, err := r.settingsOf(duty{d, now}, nil)
	if err != nil { // The first run will rule it out.
		return result.Design{Shards: d.shards, Replicas: d.replicaCount(), IOThreads: 1, NodeType: d.machine.nodeType}
	}
	return s.Design()
}

// tradeOffs returns what a gives up against today's cluster under today's demand, apart from its servers.
func (r *reviewer) tradeOffs(a *approach) []result.TradeOff {
	i := slices.IndexFunc(r.cells, func(c *cell) bool { return c.approach == a && c.Demand == now && c.checks != nil })
	if a == r.today.approach || i < 0 {
		return nil
	}
	ofServers := []result.TradeOffKind{result.Machines, result.Memory, result.MoreHardware, result.IOThreads,
		result.FewerReplicas, result.LessHardware, result.OtherVersion}
	return slices.DeleteFunc(assess(r.cells[i], r.baseline).TradeOffs, func(t result.TradeOff) bool {
		return slices.Contains(ofServers, t.Kind)
	})
}

// assess returns the outcome of c in normal operation, with its trade-offs against a baseline.
func assess(c, baseline *cell) *result.Strategy {
	assessed := *c.checks[0].Strategy
	ranking.NewBaseline(new(*baseline.checks[0].Strategy)).Assess(&assessed)
	return &assessed
}

// plainRuns returns the runs behind the numbers of a review, each once. Its failures are not plain runs.
func plainRuns(r *result.Review) []result.PlainRun {
	var all []result.PlainRun
	for _, c := range r.Cells() {
		all = append(all, c.Checks.Runs()...)
	}
	for _, p := range r.Plans {
		for _, s := range p.Stages {
			if c := s.ReshardingRun(); c != nil {
				all = append(all, c.Run)
			}
		}
	}
	return distinct(all)
}

// distinct returns the first run with each name.
func distinct(all []result.PlainRun) (runs []result.PlainRun) {
	for _, run := range all {
		if !slices.ContainsFunc(runs, func(other result.PlainRun) bool { return other.Name == run.Name }) {
			runs = append(runs, run)
		}
	}
	return runs
}
