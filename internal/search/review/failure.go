package review

import (
	"cmp"
	"context"
	"slices"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/search/capacity"
	"hotslot/result"
)

// canSimulateFailover reports whether the outcome of a failure of d is one that the simulator knows. A managed service
// promotes the replica of a single shard by its own means, unless the shard lacks what any failover needs.
func (d design) canSimulateFailover() bool {
	c := &d.settings.Cluster
	canFailOver := c.Kind != scenario.KindStandalone && len(lab.Zones(c)) > 1 &&
		c.Replicas.Max() >= fewestReplicas(d.settings)
	return !d.isSingle || d.isAsWritten && !canFailOver
}

// failureQuery returns the query for the failures of d, with further settings. At a light load, they have only a sample
// of the keys, because storing all would take most of their time.
func (r *reviewer) failureQuery(d design, demand result.Demand, set patch.Patch) capacity.Query {
	q := r.query(d, demand, capacity.Estimated)
	q.AtWorstTime = true
	if needsIdealClient(d.settings) {
		ideal := patch.Set("client.timeout", idealTimeout)
		if d.settings.Cluster.Kind == scenario.KindCluster {
			ideal = ideal.Set("client.refresh_interval", time.Second)
		}
		q.Patch = ideal.Merge(q.Patch)
	}
	if d.settings.Node.Save != "" { // One fork would weigh far too much in the few seconds that are judged.
		q.Patch = q.Patch.Set("node.save", patch.Default)
	}
	if d.zones() == 1 { // The loss of a zone is tested even if there is only one.
		q.Patch = q.Patch.Set("cluster.zones", 1)
	}
	q.Patch = q.Patch.Merge(set)
	return q
}

const idealTimeout = 2 * time.Second

// needsIdealClient reports whether s does not say how clients notice a silent node. Their commands to it would
// then hang forever, so the failures assume clients that time out and reload the slot map.
func needsIdealClient(s *scenario.Settings) bool {
	c := &s.Client
	isDescribed := c.Library != "" || c.Timeout > 0 || c.RefreshInterval > 0
	return !isDescribed && s.Proxy.Pods == 0
}

// recoveries holds what the failure tests have found.
type recoveries struct {
	atLightLoad map[design]*result.Check // the worst loss of each design
	underLoad   map[duty]*result.Check   // the same loss in the scale model; nil if that does not apply
	missedOnce  map[design]bool          // see [result.Stage.HasMissedOnce]
	fix         *result.Fix              // nil if there is none
}

// worstLoss simulates the loss of the busiest primary and of each zone at a light load, and returns the worst.
func (r *reviewer) worstLoss(ctx context.Context, d duty) (*result.Check, error) {
	s, err := r.load(d.strategy, r.patch(d.design, d.Demand))
	if err != nil {
		return nil, err
	}
	zones := lab.Zones(&s.Strategies[0].Settings.Cluster)
	if zones == nil {
		zones = []string{"zone 0"}
	}
	q := r.failureQuery(d.design, d.Demand, nil)
	all, err := r.searcher.LoseAtLightLoad(ctx, q, append(zones, result.BusiestPrimary)...)
	if err != nil {
		return nil, err
	}
	for i := range all {
		all[i] = withDoubts(all[i])
	}
	slices.SortStableFunc(all, byVerdict)
	if i := slices.IndexFunc(all, lacksQuorum); i >= 0 {
		return all[i], nil
	}
	for i, c := range all {
		all[i], err = r.ruleOutChance(d.design, c, q, func(q capacity.Query) (*result.Check, error) {
			return r.loseAtLightLoad(ctx, q, c.Failure.Nodes)
		})
		if err != nil || isMiss(all[i]) {
			return all[i], err
		}
	}
	return slices.MinFunc(all, byVerdict), nil
}

func (r *reviewer) loseAtLightLoad(ctx context.Context, q capacity.Query, nodes string) (*result.Check, error) {
	all, err := r.searcher.LoseAtLightLoad(ctx, q, nodes)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

// isMiss reports whether a failure test has failed, or is a close call.
func isMiss(c *result.Check) bool {
	return c.SLO.Verdict == result.Fail || slices.ContainsFunc(c.SLO.Thresholds, isCloseCall)
}

// ruleOutChance returns c, the outcome of lose for q, unless that is a miss which no other seed repeats. It then
// returns the slowest of those. Any cluster has a split election now and then, and that must not decide between two.
func (r *reviewer) ruleOutChance(d design, c *result.Check, q capacity.Query,
	lose func(capacity.Query) (*result.Check, error),
) (*result.Check, error) {
	if !isMiss(c) {
		return c, nil
	}
	var slowest *result.Check
	for q.SeedOffset = 1; q.SeedOffset < result.FailureSeeds; q.SeedOffset++ {
		other, err := lose(q)
		if err != nil || isMiss(other) {
			return c, err
		}
		if slowest == nil || other.Failure.Recovery > slowest.Failure.Recovery {
			slowest = other
		}
	}
	r.missedOnce[d] = true
	return withDoubts(slowest), nil
}

// byVerdict orders failures from the worst verdict to the best.
func byVerdict(a, b *result.Check) int {
	return cmp.Or(
		ranking.TrueFirst(a.SLO.Verdict == result.Fail, b.SLO.Verdict == result.Fail),
		ranking.TrueFirst(!a.SLO.IsMet(), !b.SLO.IsMet()),
	)
}

// withDoubts returns a copy of c, a failure at a reduced load, in which the limits that such a run cannot show to be
// met are inconclusive.
func withDoubts(c *result.Check) *result.Check {
	c = new(*c)
	c.SLO.Thresholds = slices.Clone(c.SLO.Thresholds)
	for i, t := range c.SLO.Thresholds {
		growsWithLoad := !t.IsDefault && lab.CountsLosses(t.Quantity)
		if c.SLO.Verdict != result.Fail && t.Verdict == result.Pass && (growsWithLoad || isCloseCall(t)) {
			c.SLO.Verdict, c.SLO.Thresholds[i].Verdict = result.Inconclusive, result.Inconclusive
		}
	}
	return c
}

// isCloseCall reports whether t limits the duration of a failure, and has less than [result.RecoveryMargin] to spare.
func isCloseCall(t result.Threshold) bool {
	return lab.TimesFailure(t.Quantity) && t.IsExceededBy(float64(t.Value)/(1-result.RecoveryMargin))
}

// worstFailure returns the worse of the failure tests of d, or nil if it has had none.
func (r *reviewer) worstFailure(d duty) *result.Check {
	light, loaded := r.atLightLoad[d.design], r.underLoad[d]
	if light == nil || loaded == nil {
		return light
	}
	if cmp.Or(byVerdict(loaded, light), cmp.Compare(light.Failure.Recovery, loaded.Failure.Recovery)) < 0 {
		return loaded
	}
	return light
}

// testToday gives today's cluster its failure test, and seeks a fix for its clients if they need one. A cluster that
// cannot fail over hides that need, so the clients are then tested with the replicas, zones and shards that it lacks.
func (r *reviewer) testToday(ctx context.Context) error {
	d := duty{r.today, now}
	if !d.canSimulateFailover() {
		r.mustRebuild = false
		return nil
	}
	if err := r.testFailure(ctx, d); err != nil {
		return err
	}
	counts := d.shardCounts(d.shards + quorum)
	if i, _ := slices.BinarySearch(counts, d.shards); i < len(counts) && lacksQuorum(r.atLightLoad[d.design]) {
		d.design = r.design(d.family, counts[i])
		if err := r.testFailure(ctx, d); err != nil {
			return err
		}
	}
	if c := r.atLightLoad[d.design]; c != nil && isMiss(c) && !lacksQuorum(c) && !needsIdealClient(d.settings) {
		if err := r.findFix(ctx, d, c); err != nil {
			return err
		}
	}
	if d.design == r.today { // Otherwise the fix may not even be valid for it.
		r.today = r.withFix(r.today)
	}
	if err := r.testFailure(ctx, duty{r.today, now}); err != nil {
		return err
	}
	r.mustRebuild = r.atLightLoad[r.today].SLO.Verdict == result.Fail
	return nil
}

// lacksQuorum reports whether a failure leaves no replica to promote, or no majority to do so. No setting cures that.
func lacksQuorum(c *result.Check) bool {
	return !c.SLO.IsMet() && c.Strategy.Diagnostic(result.Minor, rule.NoQuorum, rule.NoReplica) != nil
}

// testFailure records the worst loss of d at a light load, unless its design has had one.
func (r *reviewer) testFailure(ctx context.Context, d duty) error {
	if !d.canSimulateFailover() || r.atLightLoad[d.design] != nil {
		return nil
	}
	c, err := r.worstLoss(ctx, d)
	if err == nil {
		r.atLightLoad[d.design] = c
	}
	return err
}

// lacksTestUnderLoad reports whether d has yet to be given to [reviewer.testUnderLoad].
func (r *reviewer) lacksTestUnderLoad(d duty) bool {
	_, isTested := r.underLoad[d]
	return d.canSimulateFailover() && !isTested
}

// testUnderLoad repeats the worst loss of each stage of p in the scale model, for as long as p may pass.
func (r *reviewer) testUnderLoad(ctx context.Context, p *plan) error {
	for _, s := range slices.Backward(p.stages) {
		if verdict, _ := r.judge(p); verdict == result.Fail || !r.lacksTestUnderLoad(s.duty) {
			continue
		}
		q, lost := r.failureQuery(s.design, s.Demand, nil), r.atLightLoad[s.design].Failure.Nodes
		lose := func(q capacity.Query) (*result.Check, error) { return r.searcher.LoseInScaleModel(ctx, q, lost) }
		c, err := lose(q)
		if c != nil {
			c, err = r.ruleOutChance(s.design, withDoubts(c), q, lose)
		}
		if err != nil {
			return err
		}
		r.underLoad[s.duty] = c
	}
	return nil
}

// exportFailures returns a scenario with the worst loss of the tightest stages of each option that may pass, at the
// full rate. Each run is named after its cell. It returns "" if none can be simulated.
func (d describer) exportFailures(options []*option) (string, error) {
	var runs []result.PlainRun
	for _, c := range options {
		verdict, _ := d.judge(c.plan)
		for _, s := range d.tightestStages(c.plan) {
			light := d.atLightLoad[s.design]
			if light == nil || verdict == result.Fail {
				continue
			}
			all, err := d.searcher.FullRateFailures(d.failureQuery(s.design, s.Demand, nil), light.Failure.Nodes)
			if err != nil {
				return "", err
			}
			for _, run := range all {
				run.Name = result.StrategyName(d.described[d.find(s.design, s.Demand)].Name + " " + run.Name)
				runs = append(runs, run)
			}
		}
	}
	if runs == nil {
		return "", nil
	}
	return d.scenario.Export(distinct(runs)...)
}
