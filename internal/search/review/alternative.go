package review

import (
	"context"
	"errors"
	"math"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/search/capacity"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// An alternative is a plan that the review lists besides its own.
type alternative struct {
	kind result.AlternativeKind
	*plan
}

// findAlternatives sizes the plans that a reader is likely to ask about.
func (r *reviewer) findAlternatives(ctx context.Context) error {
	if r.plan == nil {
		return nil
	}
	r.addSmaller()
	chosen := r.plan.peak().family
	a := chosen.approach
	// like returns the chosen family under another approach, which may be nil, or with other replicas.
	like := func(other *approach, replicas ...int) (q question) {
		q = r.ask()
		for _, n := range replicas {
			f := chosen
			if f.approach, f.replicas = other, n; other != nil && r.node(other, f.machine) != nil {
				q.families = append(q.families, f)
			}
		}
		return q
	}
	anyChange := r.ask(r.families(a, catalog.Undocumented, chosen.replicas)...)
	anyChange.ignoresChanges = true
	onlyShards, sameReplicas := a.own(), r.ask()
	if slices.Contains(a.fewerReplicas(), chosen.replicas) {
		onlyShards.replicas, sameReplicas = chosen.replicas, like(a, 0)
	}
	fewer := like(a, a.fewerReplicas()...)
	sameZone := r.withSameZoneReads(a)
	type listing struct {
		kind     result.AlternativeKind
		question question
		below    float64 // it is of interest only if it costs less than this
	}
	const noticeable = 0.97 // A smaller saving may be noise in the cost of transfer.
	always, cheaper := math.Inf(1), noticeable*r.cost(r.plan)
	unchanged := r.cost(&plan{stages: []stage{{duty: duty{design: r.today}, last: len(r.phases) - 1}}})
	all := []listing{
		{result.MoreReplicasPlan, sameReplicas, always},
		{result.OnlyShardsPlan, r.ask(onlyShards), always},
		{result.FewerReplicasPlan, fewer, cheaper},
		{result.CheapestPlan, anyChange, cheaper},
		{result.DowntimePlan, r.ask(r.withDowntime(a)...), cheaper},
		{result.SingleShardPlan, r.onSingleShard(chosen), max(cheaper, noticeable*unchanged)},
		{result.ValkeyPlan, like(r.onValkey(a), chosen.replicas), cheaper},
		{result.SameZoneReadsPlan, like(sameZone, chosen.replicas, r.plan.peak().zones()-1), cheaper},
	}
	strategies, err := r.ownStrategies(ctx)
	if err != nil {
		return err
	}
	for _, own := range strategies {
		if own.strategy != a.strategy {
			q := r.ask(r.families(own, catalog.Undocumented, own.keptReplicas()...)...)
			all = append(all, listing{result.StrategyPlan, q, always})
		}
	}
	for _, l := range all {
		if !l.question.ignoresChanges && slices.Equal(l.question.families, []family{chosen}) {
			continue
		}
		isSameApproach := len(l.question.families) > 0 && l.question.families[0].approach == a
		l.question.postpones = isSameApproach && a != r.today.approach
		isWanted := func(p *plan) bool {
			isListed := func(a alternative) bool { return slices.Equal(a.stages, p.stages) }
			return p != nil && !isListed(alternative{plan: r.plan}) && !slices.ContainsFunc(r.alternatives, isListed) &&
				r.cost(p) < l.below
		}
		for _, f := range []capacity.Fidelity{capacity.Estimated, capacity.Plain} {
			p, err := r.search(ctx, l.question, f)
			if err != nil && !errors.Is(err, ErrLacksKeys) {
				return err
			} else if err != nil || !isWanted(p) {
				break
			}
			if f == capacity.Plain {
				r.alternatives = append(r.alternatives, alternative{l.kind, p})
			}
		}
	}
	return nil
}

// cost returns the expected cost of p, without the prices of its steps and changes.
func (r *reviewer) cost(p *plan) (sum float64) {
	for _, s := range p.stages {
		nodes, transfer := r.price(s.design), r.transferPerHour(s.design)
		for _, phase := range r.phases[s.first : s.last+1] {
			sum += float64(nodes*phase.Hours) + float64(transfer*phase.Load*phase.BusyHours)
		}
	}
	return sum
}

// addSmaller adds the plan that has the next smaller cluster at its peak, if that has been found to miss. The first
// page shows it already if it is today's.
func (r *reviewer) addSmaller() {
	p := &plan{stages: slices.Clone(r.plan.stages)}
	s := p.peak()
	d, ok := r.smaller(s)
	if c := r.find(d, s.Demand); ok && !d.isAsWritten && c != nil && c.isPlain() && c.hasMissed() {
		s.design = d
		r.alternatives = append(r.alternatives, alternative{result.SmallerPlan, p})
	}
}

// onSingleShard returns the question of which single shard could take the place of f. It has no families unless a
// provider would fail that shard over.
func (r *reviewer) onSingleShard(f family) question {
	q := r.ask()
	q.replacesToday, q.ignoresChanges = true, true
	if f.isSingle || f.settings.Provider() == "" || r.forecast.SaleHours > 0 {
		return q
	}
	for _, m := range r.machines(f.approach) {
		if r.node(f.approach, m) != nil {
			f.machine = m
			q.families = append(q.families, f.withSingleShard())
		}
	}
	return q
}

// onValkey returns a on Valkey, or nil if its provider offers no such upgrade.
func (r *reviewer) onValkey(a *approach) *approach {
	version, ok := a.settings.ValkeyUpgrade()
	if !ok {
		return nil
	}
	upgraded, _ := r.with(a, newChange("valkey", "upgrade to "+version, patch.Set("cluster.version", version)))
	return upgraded
}

// withSameZoneReads returns a with the reads that may be stale sent to the client's zone. It returns nil if there are
// none or they cost nothing, or if the client library has no such policy.
func (r *reviewer) withSameZoneReads(a *approach) *approach {
	s := a.settings
	policies := []client.ReadFrom{client.FromWholeZone, client.FromNearest}
	i := slices.IndexFunc(policies, func(policy client.ReadFrom) bool {
		changed := *s
		changed.Client.ReadFrom = policy
		_, ok := changed.LibraryOption("client.read_from")
		return ok || s.Client.Library == ""
	})
	if i < 0 || s.Proxy.Pods > 0 || !s.Billing.Transfer.Known() {
		return nil
	}
	mayBeStale := func(w *scenario.Workload) bool {
		return w.Purpose != "" && !slices.Contains(workloads.Needs[w.Purpose], workloads.FreshReads)
	}
	var names []string
	set := readFrom(s, policies[i], func(w *scenario.Workload) bool {
		reads := slices.ContainsFunc(w.Sent(), func(c wire.Command) bool { return !c.Writes() })
		if !reads || !mayBeStale(w) || s.ReadFromOf(w) == policies[i] {
			return false
		}
		names = append(names, w.Name)
		return true
	})
	if set == nil {
		return nil
	}
	// A tenant must not inherit the change.
	set = set.Merge(readFrom(s, client.FromPrimary, func(w *scenario.Workload) bool {
		return w.PartOf != "" && !mayBeStale(w) && !s.ReadFromOf(w).UsesReplicas()
	}))
	c := newChange("same-zone-reads", "read "+text.List(names)+" from a node in the client's zone", set)
	c.TradeOff = "reads can be stale"
	other, _ := r.with(a, c)
	return other
}
