package review

import (
	"context"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/lab"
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

// failureQuery returns the query for the failures of d, with further settings.
func (r *reviewer) failureQuery(d design, demand result.Demand, set patch.Patch) capacity.Query {
	q := r.query(d, demand, capacity.Plain)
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

// worstLoss simulates the loss of the busiest primary and of each zone of d at a light load, and returns the nodes
// whose loss is the worst.
func (r *reviewer) worstLoss(ctx context.Context, d design, demand result.Demand) (string, error) {
	s, err := r.load(d.strategy, r.patch(d, demand))
	if err != nil {
		return "", err
	}
	zones := lab.Zones(&s.Strategies[0].Settings.Cluster)
	if zones == nil {
		zones = []string{"zone 0"}
	}
	q := r.failureQuery(d, demand, nil)
	q.Fidelity = capacity.Estimated
	all, err := r.searcher.LoseAtLightLoad(ctx, q, append(zones, result.BusiestPrimary)...)
	if err != nil {
		return "", err
	}
	return all[0].Failure.Nodes, nil
}

// maxOverwhelmed limits the designs that recover at a light load but not at their peak. Those runs are the longest.
const maxOverwhelmed = 2

// testFailure gives d its worst failure, at a light load or else at the peak of the given demand, and records the
// outcome. If d does not recover, testFailure looks for a fix. It reports whether it has found one, or another design
// may do better.
func (r *reviewer) testFailure(ctx context.Context, d design, demand result.Demand, isLight bool) (bool, error) {
	if !d.canSimulateFailover() {
		return false, nil
	}
	nodes, err := r.worstLoss(ctx, d, demand)
	if err != nil {
		return false, err
	}
	lose := func(set patch.Patch) (*result.Check, error) {
		q := r.failureQuery(d, demand, set)
		if !isLight {
			return r.searcher.Lose(ctx, q, nodes)
		}
		all, err := r.searcher.LoseAtLightLoad(ctx, q, nodes)
		if err != nil {
			return nil, err
		}
		return all[0], nil
	}
	c, err := lose(nil)
	if err != nil {
		return false, err
	}
	if known := r.failures[duty{d, demand}]; known == nil || !isLight {
		r.failures[duty{d, demand}] = c
	}
	if c.SLO.IsMet() {
		return false, nil
	}
	var fixes [][]change
	lacksQuorum := c.Strategy.Diagnostic(result.Minor, rule.NoQuorum, rule.NoReplica) != nil // No setting gives it one.
	if !lacksQuorum {
		if fixes, err = r.askAdvice(d, demand, lose, false); err != nil {
			return false, err
		}
	}
	switch {
	case fixes != nil:
		err := r.addFixes(duty{d, demand}, fixes[0], c)
		return err == nil, err
	case isLight && d.isAsWritten && !r.mustRebuild:
		r.mustRebuild = true
	case !isLight && len(r.overwhelmed) < maxOverwhelmed:
		r.overwhelmed = append(r.overwhelmed, duty{d, demand})
	default:
		r.out.Verdict = result.Fail
		return false, nil
	}
	return true, nil
}

// addFixes gives all later designs the changes without which d has had the given failure.
func (r *reviewer) addFixes(d duty, fixes []change, without *result.Check) error {
	fixed, err := r.load(d.strategy, r.patch(d.design, d.Demand).Merge(patchOf(fixes)))
	if err != nil {
		return err
	}
	s := &fixed.Strategies[0].Settings
	for _, c := range fixes {
		fix := result.Fix{Change: c.Change, Directives: s.Directives(c.Set), Without: named(without, "without "+c.Name)}
		fix.Options, _ = s.LibraryOptions(c.Set, nil)
		if scenario.Takes(c.Set[0].Path) == result.TakesClient {
			fix.Library = s.LibraryName()
		}
		r.fixes, r.out.Fixes = append(r.fixes, c), append(r.out.Fixes, fix)
	}
	return nil
}

// failAtLightLoad tests how each design of the plan fails over.
func (r *reviewer) failAtLightLoad(ctx context.Context) (isOutdated bool, err error) {
	return r.testFailures(ctx, r.plan.stages, true)
}

// failAtPeak repeats the worst failure of the plan's tightest stages under their highest demand.
func (r *reviewer) failAtPeak(ctx context.Context) (isOutdated bool, err error) {
	return r.testFailures(ctx, r.tightestStages(r.phases), false)
}

// testFailures calls testFailure for each stage, until one does not recover.
func (r *reviewer) testFailures(ctx context.Context, stages []stage, isLight bool) (isOutdated bool, err error) {
	for _, s := range stages {
		isOutdated, err = r.testFailure(ctx, s.design, s.Demand, isLight)
		if isOutdated || err != nil || r.out.Verdict == result.Fail {
			break
		}
	}
	return isOutdated, err
}
