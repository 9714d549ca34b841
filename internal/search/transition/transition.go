// Package transition plans the way from today's cluster to another one.
//
// It divides the differences between the two into steps, and orders those so that today's data and today's load fit
// after each. The usual order adds resources before it takes any away, and a short run checks every state on the way.
// Where slots move in a way that the simulator models, plain runs give the time that this takes, and what clients
// notice. A provider's own procedures are not simulated.
package transition

import (
	"cmp"
	"context"
	"errors"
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
	// Today is the cluster before the transition, with the load and the data of that time. Its events must be off.
	Today scenario.Variant
	// Target is the cluster afterward, with the same data. Its load, duration and events matter only for the placement
	// of its slots.
	Target scenario.Variant
	// WithoutSample leaves out the run that moves slots.
	WithoutSample bool
	// Changes names parts of Target.Patch. One that has the name of the target's strategy stands for what that
	// strategy sets. The shards, replicas, zones, machines and engine need no entry.
	Changes []Change
	// Given holds the settings of Target.Patch that need no step, such as the amount of data.
	Given patch.Patch
	// Limits holds the share of each resource that a node may use on the way, unless it uses more at either end.
	// A resource without an entry may be used up.
	Limits map[result.NodeResource]float64
}

// A Change is a [result.Change] with the patch that applies it.
type Change struct {
	result.Change
	Set patch.Patch
}

// Plan returns the steps of a transition, or nil if there are none. It returns [scenario.Errors] if either end is
// invalid, and otherwise the errors of [lab.Lab.Run]. If only the sample of a resharding is too large, it is left out.
func Plan(ctx context.Context, l *lab.Lab, r Request) (*result.Transition, error) {
	p := &planner{Request: r, lab: l, withData: map[string]*state{}}
	var err error
	if p.today, err = p.end(r.Today); err != nil {
		return nil, err
	}
	if p.target, err = p.end(r.Target); err != nil {
		return nil, err
	}
	pending, err := p.steps()
	if err != nil || pending == nil {
		return nil, err
	}
	now, err := p.measure(ctx, nil)
	if err != nil {
		return nil, err
	}
	last, err := p.measure(ctx, pending)
	if err != nil {
		return nil, err
	}
	p.allowed = map[result.NodeResource]float64{}
	for _, resource := range result.NodeResources {
		p.allowed[resource] = max(cmp.Or(r.Limits[resource], lab.Saturated), now.use[resource], last.use[resource])
	}
	p.allowedInContainer = max(1, now.containerUse(), last.containerUse())
	out := &result.Transition{Provider: p.today.Settings().Provider(), Start: now.describe()}
	for len(pending) > 0 {
		i, next, err := p.choose(ctx, now, pending)
		if err != nil {
			return nil, err
		}
		described := p.describe(pending[i], next)
		if err := p.describeSlots(ctx, &described, now); err != nil {
			return nil, err
		}
		out.Steps = append(out.Steps, described)
		now, pending = next, slices.Delete(pending, i, i+1)
	}
	return out, nil
}

// A planner holds the state of one call to [Plan].
type planner struct {
	Request
	lab           *lab.Lab
	today, target *end
	layout        *layout                         // nil unless slots move between running nodes
	allowed       map[result.NodeResource]float64 // the most that a state may use
	withData      map[string]*state               // by a hash of what decides the contents of the slots

	allowedInContainer float64 // the highest [state.containerUse] that a state may have
}

// An end is today's cluster or the target.
type end struct {
	lab.Trial
	owners *slots.Table // nil if the cluster has no slots
}

func (p *planner) end(v scenario.Variant) (*end, error) {
	t, err := lab.NewTrial(p.Scenario, v)
	e := &end{Trial: t}
	if err == nil && e.cluster().HasSlots() {
		e.owners, err = p.lab.Owners(t)
	}
	return e, err
}

func (e *end) cluster() *scenario.Cluster { return &e.Settings().Cluster }

func (e *end) hasCustomSlots() bool {
	return e.owners != nil && *e.owners != *slots.Even(e.cluster().Primaries)
}

// choose returns the index of the step to take next, and the state after it. That is the first step after which the
// load fits or, if there is none, the one that exceeds the limits least.
func (p *planner) choose(ctx context.Context, now *state, pending []*step) (best int, after *state, err error) {
	var invalid error
	for i, candidate := range pending {
		if slices.ContainsFunc(pending[:i], candidate.needs) {
			continue
		}
		next, err := p.after(ctx, now, candidate)
		if errors.As(err, new(scenario.Errors)) { // It depends on another step, as a command does on a version.
			invalid = err
			continue
		} else if err != nil {
			return 0, nil, err
		}
		if after == nil || p.excess(next) < p.excess(after) {
			best, after = i, next
		}
		if p.exceeded(next) == "" {
			return i, next, nil
		}
	}
	if after == nil {
		return 0, nil, invalid
	}
	return best, after, nil
}

// excess returns the highest use of any resource in s, as a multiple of what is allowed.
func (p *planner) excess(s *state) (most float64) {
	for _, resource := range result.NodeResources {
		most = max(most, s.use[resource]/p.allowed[resource])
	}
	return max(most, s.containerUse()/p.allowedInContainer)
}

// exceeded returns a resource of which s uses more than is allowed, or "" if there is none.
func (p *planner) exceeded(s *state) result.NodeResource {
	for _, resource := range result.NodeResources {
		noise := 1.05 // of a short run
		if resource == result.MemoryResource {
			noise = 1.01
		}
		if allowed := p.allowed[resource]; s.use[resource] > min(noise*allowed, max(1, allowed)) {
			return resource
		}
	}
	if s.containerUse() > p.allowedInContainer {
		return result.MemoryResource
	}
	return ""
}

// describe converts a step that leads to the given state.
func (p *planner) describe(s *step, after *state) result.TransitionStep {
	target := p.target.Settings()
	permission := p.permission(s)
	out := result.TransitionStep{
		Kind:          s.kind,
		Changes:       s.changes,
		Settings:      s.set,
		After:         after.describe(),
		Exceeds:       p.exceeded(after),
		Procedure:     permission.Procedure,
		URL:           permission.Source.URL,
		NeedsDowntime: permission.Access == catalog.WithDowntime,
		IsRefused:     permission.Access == catalog.Never,
	}
	if s.kind != result.MachineStep || target.Provider() == "" { // A provider's memory limit comes with the node type.
		out.Directives = target.Directives(s.set)
	}
	out.Options, out.Lacking = target.LibraryOptions(s.set, nil)
	if out.Options != nil || out.Lacking != nil {
		out.Library = target.LibraryName()
	}
	return out
}
