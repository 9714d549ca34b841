// Package transition says what it takes to go from one cluster to another: the settings that change, the kinds of
// disruption, and the slots that move. It leaves their order to the operator.
//
// Where slots move in a way that the simulator models, plain runs give the time that this takes, and what clients
// notice. A provider's own procedures are not simulated.
package transition

import (
	"context"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
	"hotslot/result"
	"hotslot/sim/slots"
)

// A Request names the two ends of a transition.
type Request struct {
	Scenario *scenario.Scenario
	// Today and Target are the clusters before and after the transition, with the load and the data of that time. Their
	// events must be off.
	Today, Target scenario.Variant
	// Given holds the settings that are no part of the transition, such as the amount of data.
	Given patch.Patch
	// Run gives the throughput, CPU and memory in normal operation at the time of the transition.
	Run *result.Check
	// WithoutSample leaves out the runs that move slots.
	WithoutSample bool
}

// Describe returns the transition that r asks about. It returns [scenario.Errors] if either end is invalid, and
// otherwise the errors of [lab.Lab.Run]. If only the runs of a resharding are too large, they are left out.
func Describe(ctx context.Context, l *lab.Lab, r Request) (*result.Transition, error) {
	p := &planner{Request: r, lab: l}
	var err error
	if p.today, err = p.end(r.Today); err != nil {
		return nil, err
	}
	if p.target, err = p.end(r.Target); err != nil {
		return nil, err
	}
	out := &result.Transition{Instructions: p.target.Settings().Instructions(p.differences())}
	switch {
	case !p.needsNewCluster(out.Settings) && p.changesSlots():
		if err := p.describeSlots(ctx, out); err != nil {
			return nil, err
		}
	case p.changesSlots() && p.target.hasCustomSlots():
		out.SlotRanges = scenario.SlotLists(p.target.owners, p.target.cluster().Primaries)
	}
	out.Disruptions = p.disruptions(out)
	return out, nil
}

// A planner holds the state of one call to [Describe].
type planner struct {
	Request
	lab           *lab.Lab
	today, target *end
}

// An end is today's cluster or the target.
type end struct {
	lab.Trial
	variant scenario.Variant
	owners  *slots.Table // nil if the cluster has no slots
}

func (p *planner) end(v scenario.Variant) (*end, error) {
	t, err := lab.NewTrial(p.Scenario, v)
	e := &end{Trial: t, variant: v}
	if err == nil && e.cluster().HasSlots() {
		e.owners, err = p.lab.Owners(t)
	}
	return e, err
}

func (e *end) cluster() *scenario.Cluster { return &e.Settings().Cluster }

func (e *end) hasCustomSlots() bool {
	return e.owners != nil && *e.owners != *slots.Even(e.cluster().Primaries)
}

func (e *end) fewestReplicas() int {
	r := e.cluster().Replicas
	return slices.Min(append([]int{r.Max()}, r...))
}

// changesSlots reports whether the target has slots, and places them differently from today's cluster.
func (p *planner) changesSlots() bool {
	return p.target.owners != nil && (p.today.owners == nil || *p.today.owners != *p.target.owners)
}

// ofTheRun lists the settings that describe a run, and not its cluster.
var ofTheRun = []patch.Path{"load", "hold_peak", "duration", "warmup", "event", "cluster.gossip"}

// differences returns the patch that turns today's cluster into the target.
func (p *planner) differences() patch.Patch {
	today, all := p.today.Written().Stated(p.today.Name), p.target.Written().Stated(p.target.Name)
	for _, c := range today {
		if !all.Touches(c.Path) {
			all = all.Set(c.Path, patch.Default)
		}
	}
	stated := today.Strings()
	return slices.DeleteFunc(all, func(c patch.Change) bool {
		isOfRun := slices.ContainsFunc(ofTheRun, func(table patch.Path) bool { return table.Contains(c.Path) })
		return isOfRun || p.Given.Touches(c.Path) || slices.Contains(stated, c.String())
	})
}

// needsNewCluster reports whether the changes take a copy of the data. Only Sentinels can be added to running servers,
// unless a provider has a procedure for more.
func (p *planner) needsNewCluster(changes patch.Patch) bool {
	today, kind := p.today.Settings(), p.target.cluster().Kind
	addsSentinels := today.Cluster.Kind == scenario.KindStandalone && kind == scenario.KindSentinel
	if kind != today.Cluster.Kind && !addsSentinels &&
		(today.PermissionFor(patch.Set("cluster.kind", kind)).Procedure == "" || today.Cluster.Primaries > 1) {
		return true
	}
	// The tables decide about the slots, since a rule that stays can still place them anew.
	changes = slices.DeleteFunc(slices.Clone(changes), func(c patch.Change) bool {
		return slices.Contains(slotSettings, c.Path)
	})
	if p.changesSlots() && p.target.hasCustomSlots() {
		changes = changes.Merge(scenario.SetSlots(p.target.owners, p.target.cluster().Primaries))
	}
	return slices.ContainsFunc(changes, func(c patch.Change) bool {
		return today.PermissionFor(patch.Patch{c}).Access == catalog.WithDowntime
	})
}

// slotSettings lists the settings that place the slots.
var slotSettings = []patch.Path{"cluster.slots", "cluster.balance", "cluster.isolate"}

// disruptions returns those of t, which has its settings and its resharding. One that replaces the servers covers their
// restart or relocation.
func (p *planner) disruptions(t *result.Transition) (all []result.Disruption) {
	add := func(applies bool, d result.Disruption) {
		if applies {
			all = append(all, d)
		}
	}
	changes := func(matches func(patch.Path) bool) bool {
		return slices.ContainsFunc(t.Settings, func(c patch.Change) bool { return matches(c.Path) })
	}
	takes := func(means ...result.Means) bool {
		return changes(func(path patch.Path) bool { return slices.Contains(means, scenario.Takes(path)) })
	}
	from, to := p.today.cluster(), p.target.cluster()
	isNew := p.needsNewCluster(t.Settings)
	keepsNodes := !isNew && !changes(scenario.IsServerHardware)
	movesNodes := t.Settings.Touches("cluster.zones") || t.Settings.Touches("cluster.placement") ||
		from.Machines != to.Machines && from.Primaries == to.Primaries
	keepsEndpoint := from.Kind == to.Kind || to.Kind == scenario.KindSentinel && p.today.Settings().Provider() != ""

	add(isNew, result.Downtime)
	add(takes(result.TakesApplication, result.TakesWorkers), result.ApplicationChange)
	add(to.Replicas.Max() < from.Replicas.Max() || p.target.fewestReplicas() < p.today.fewestReplicas(),
		result.LessRedundancy)
	add(!isNew && !keepsNodes, result.NodeReplacement)
	add(keepsNodes && movesNodes, result.NodeRelocation)
	add(keepsNodes && changes(p.today.Settings().NeedsRestart), result.RollingRestart)
	add(t.Resharding != nil, result.OnlineResharding)
	add(takes(result.TakesClient) || !keepsEndpoint, result.ClientChange)
	return all
}
