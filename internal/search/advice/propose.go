package advice

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/resource"
	"hotslot/internal/rule"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/text"
	"hotslot/result"
)

// This file is the second stage of the search: it proposes the mitigations that relieve what the findings strain.

// A mitigation is one row of the table of known fixes. The prose fields appear in reports
// and in docs/reference/mitigations.md.
type mitigation struct {
	name string

	relieves resources // it is tried for each finding that strains one of these

	isGeneric     bool // it does not remove a cause, but adds capacity or hides the symptom
	perProcess    bool // it saves less when the same load comes from more client processes
	addsCapacity  bool // it takes more or larger machines
	inApplication bool // it changes the application, although the scenario describes that part as an event
	isQuestion    bool // it changes what the application does, so a capacity review cannot count on it
	risksData     bool // its caveat is about losing data
	isVariation   bool // it is not in the table, but stands for a [variation]
	standsAlone   bool // it is never combined, because a larger amount of it can take the place of any other
	asksForLess   bool // it leaves out only the work that its caveat calls unnecessary

	when     string // preconditions, which apply checks
	change   string // what to do, as an instruction
	tradeOff string // what it always costs, beyond what a simulation measures
	caveat   string // when it is unsafe or does not work, in a few words

	// apply returns the settings that make the change, or the zero edit if p does not meet the
	// preconditions. Where the amount is a guess, it grows with p.strength.
	apply func(p *problem) edit
}

type resources []resource.Kind

// helpWith reports whether d strains one of the resources.
func (all resources) helpWith(d *result.Diagnostic) bool {
	return slices.ContainsFunc(all, func(r resource.Kind) bool { return slices.Contains(d.Strains, r) })
}

// removes reports whether m is aimed at the cause that d names. An even load has no other cure than capacity.
func (m *mitigation) removes(d *result.Diagnostic) bool {
	return m.relieves.helpWith(d) && (!m.isGeneric || d.Rule == rule.Load)
}

// finding returns a diagnostic that no rule has reported, for the search to act on.
func finding(name result.Rule, subjects ...result.Ref) result.Diagnostic {
	return result.Diagnostic{Rule: name, Strains: rule.Strains(name), Subjects: subjects}
}

// A topic is a section of the table.
type topic struct {
	title string
	rows  []mitigation
}

// table lists all mitigations. A row need not declare the guarantees that it gives up, because package diff finds
// them in its settings.
var table = []topic{
	{"Hot keys and hash tags", keyMitigations},
	{"Commands and values", commandMitigations},
	{"Topology refresh", topologyMitigations},
	{"Connections and timeouts", connectionMitigations},
	{"Caching", cacheMitigations},
	{"Memory", memoryMitigations},
	{"Persistence and replication", persistenceMitigations},
	{"Slot migration", migrationMitigations},
	{"Failover", failoverMitigations},
	{"Capacity", capacityMitigations},
}

// A Proposal is a mitigation that has been adapted to one scenario.
type Proposal struct {
	Name        string      // such as "remove-hash-tag"
	Description string      // an instruction, such as "remove the {acme} hash tag"
	Settings    patch.Patch // main setting first
	Caveats     result.Caveats
	IsQuestion  bool // it changes what the application does, as reading fewer fields does
	Generic     bool // it adds capacity or hides the symptom instead of removing a cause

	mitigation *mitigation
	problem    problem
	isOwn      bool // it is a strategy of the scenario, which may have the name of a mitigation
	permission catalog.Permission
}

// IsForHotKeys reports whether p is one of the mitigations for a hot key or hash tag.
func (p Proposal) IsForHotKeys() bool {
	return slices.ContainsFunc(keyMitigations, func(m mitigation) bool { return m.name == p.mitigation.name })
}

// main returns the setting that is the point of p. The others only support it.
func (p Proposal) main() patch.Path { return p.Settings[0].Path }

// proposals returns the mitigations that apply to c, which has been simulated, in the order of the table.
func (c *Candidate) proposals(isSized bool) (all []Proposal) {
	suspects := suspects(c.Result)
	if c.culprit != nil {
		cause := cmp.Or(c.Result.Cause(), &result.Diagnostic{Rule: rule.Unknown})
		isNamed := func(w result.Ref) bool { return slices.Contains(cause.Subjects, w) }
		if cause.Rule == rule.Unknown ||
			cause.Name(result.WorkloadRef) != "" && !slices.ContainsFunc(c.culprit, isNamed) {
			// The rules have missed how the culprit does its harm, so try the usual ways.
			suspects = slices.Insert(suspects, 0, finding(rule.SplitBatches))
		}
		for i, d := range suspects {
			if d.Name(result.WorkloadRef) == "" {
				suspects[i].Subjects = slices.Concat(d.Subjects, c.culprit)
				suspects = append(suspects, d) // in case a mitigation suits only the busiest workload
			}
		}
	}
	base := problem{Settings: c.Settings, outcome: c.Result, isSized: isSized}
	for _, t := range table {
		for i := range t.rows {
			if p, ok := t.rows[i].propose(base, suspects); ok {
				all = append(all, p)
			}
		}
	}
	return all
}

// suspects returns the diagnostics of s that are worth addressing, most important first. If none
// explains its problem, even harmless ones are suspects, and so is a considerable load unless an
// event may be to blame. A wrong suspect costs only time, because every mitigation is simulated.
func suspects(s *result.Strategy) []result.Diagnostic {
	least := result.Suspicious
	if cause := s.Cause(); cause != nil && cause.Rule != rule.Unknown {
		least = min(result.Warning, cause.Severity)
	}
	all := slices.DeleteFunc(slices.Clone(s.Diagnostics), func(d result.Diagnostic) bool {
		return d.Severity < least && d.Rule != rule.Unknown || isAftermath(s, &d) ||
			d.CausedBy == rule.Polling // Spreading wasted work over more nodes only makes room for more of it.
	})
	if least == result.Suspicious && s.Utilization() > targetUtilization/2 && len(s.Accounting.Events) == 0 {
		all = append(all, finding(rule.Load))
	}
	return all
}

// isAftermath reports whether d is only the brief backlog that follows a fault or a stall. Spreading that load
// over other nodes can seem to cure the fault, merely by moving the keys out of its way.
func isAftermath(s *result.Strategy, d *result.Diagnostic) bool {
	const second = 1e6
	brief := d.Period != result.Period{} && !d.Period.Ongoing
	interrupted := s.Accounting.Fault != nil && s.Control.LongestOutage() >= second || d.CausedBy == rule.Stall
	backlogs := []result.Rule{
		rule.Load, rule.Imbalance, rule.HotKey, rule.HotSlot, rule.HotNode, rule.CPUImbalance, rule.Burst,
		rule.RetryStorm, rule.UnevenTags,
	}
	return interrupted && (brief || d.Severity < result.Warning) && slices.Contains(backlogs, d.Rule)
}

// propose adapts m to the most important suspect for which its preconditions hold. Fixing a mere
// symptom counts as generic.
func (m *mitigation) propose(base problem, suspects []result.Diagnostic) (Proposal, bool) {
	for i := range suspects {
		if cause := &suspects[i]; m.relieves.helpWith(cause) {
			if p, ok := m.adapt(base.withCause(cause)); ok {
				p.Generic = isMereSymptom(base.outcome, cause) || !m.removes(cause)
				return p, true
			}
		}
	}
	return m.proposeForBusyNode(base)
}

// proposeForBusyNode adapts m to the first workload on the busy node that it can lighten, even if no diagnostic
// names that workload.
func (m *mitigation) proposeForBusyNode(base problem) (Proposal, bool) {
	busy := &base.outcome.Accounting.Profile
	isLoaded := busy.Utilization > targetUtilization && busy.Period == result.Period{}
	if !isLoaded || m.addsCapacity || !slices.Contains(m.relieves, resource.NodeCPU) {
		return Proposal{}, false
	}
	for _, w := range busy.Workloads {
		load := new(finding(rule.Load, result.Ref{Kind: result.WorkloadRef, Name: w}))
		if p, ok := m.adapt(base.withCause(load)); ok && !p.isDisallowed() {
			p.Generic = true
			return p, true
		}
	}
	return Proposal{}, false
}

// isMereSymptom reports whether d is a symptom of a cause that a mitigation could remove. It returns
// false if the cause is a failed node or link, or if the cause names the same key as d.
func isMereSymptom(s *result.Strategy, d *result.Diagnostic) bool {
	root, key := s.Diagnostic(result.Info, d.CausedBy), d.Name(result.KeyRef)
	return root != nil && root.Area != result.Topology && (key == "" || key != root.Name(result.KeyRef))
}

// adapt applies m to p, and reports whether its preconditions hold.
func (m *mitigation) adapt(p problem) (Proposal, bool) {
	e := m.apply(&p)
	if !e.applies() || !p.supports(e) {
		return Proposal{}, false
	}
	proposal := Proposal{
		Name:        m.name,
		Description: strings.Join(union([]string{cmp.Or(e.description, m.change)}, e.steps...), "; "),
		Settings:    e.patch,
		IsQuestion:  m.isQuestion || e.isQuestion,
		mitigation:  m,
		problem:     p,
	}
	catch := result.Caveat{Kind: m.caveatKind(), Text: cmp.Or(e.caveat, m.caveat)}
	proposal.Caveats = proposal.Caveats.With(catch, p.repeatedWrite(e))
	for _, tradeOff := range append([]string{m.tradeOff}, e.tradeOffs...) {
		proposal.Caveats = proposal.Caveats.With(result.Caveat{Kind: result.SideEffect, Text: tradeOff})
	}
	proposal.checkProvider()
	return proposal, true
}

func (m *mitigation) caveatKind() result.CaveatKind {
	if m.risksData {
		return result.DataRisk
	}
	return result.Conditional
}

// condition returns a caveat of the usual kind.
func condition(clause string) result.Caveat {
	return result.Caveat{Kind: result.Conditional, Text: clause}
}

// side returns where the change is made.
func (p Proposal) side() result.Side {
	inApplication := []result.Means{result.TakesApplication, result.TakesClient, result.TakesWorkers}
	isOnServers := !p.mitigation.inApplication && !slices.Contains(inApplication, scenario.Takes(p.main()))
	configuresClient := func(s patch.Change) bool { return scenario.Takes(s.Path) == result.TakesClient }
	switch {
	case isOnServers && !slices.ContainsFunc(p.Settings, configuresClient):
		return result.OnServers
	case isOnServers || p.Settings.Touches("cluster"):
		return result.BothSides
	}
	return result.InApplication
}

// instruction returns the description of p. If p changes only some of the workloads, it starts with their names.
func (p Proposal) instruction() string {
	names := p.workloads()
	isNamed := len(names) == 1 && slices.Contains(strings.Fields(p.Description), names[0])
	if len(names) == 0 || len(names) == len(p.problem.Workloads) || isNamed || p.side() != result.InApplication {
		return p.Description
	}
	return "for " + text.List(names) + ", " + p.Description
}

// workloads returns the names of the workloads whose settings p changes.
func (p Proposal) workloads() (names []string) {
	for _, w := range p.problem.Workloads {
		if p.Settings.Touches(patch.Workload(w.Name)) {
			names = append(names, w.Name)
		}
	}
	return names
}

// stronger returns p with a larger amount, and reports whether there is one.
func (p Proposal) stronger() (Proposal, bool) {
	for next := p.problem; next.strength < maxStrength; {
		next.strength++
		if q, ok := p.mitigation.adapt(next); ok && !q.isDisallowed() && !q.Settings.Equal(p.Settings) {
			q.Name, q.Generic = p.Name, p.Generic
			return q, true
		}
	}
	return Proposal{}, false
}
