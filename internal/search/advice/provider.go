package advice

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/catalog"
	"hotslot/result"
	"hotslot/sim/versions"
)

// checkProvider looks up whether the managed service allows p, and adds a caveat if that takes downtime or is unknown.
func (p *Proposal) checkProvider() {
	provider := p.problem.Provider()
	p.permission = p.problem.PermissionFor(p.Settings)
	switch p.permission.Access {
	case catalog.WithDowntime:
		caveat := "needs downtime on " + provider + ", where it " + p.permission.Procedure
		p.Caveats = p.Caveats.With(result.Caveat{Kind: result.LastResort, Text: caveat})
	case catalog.Undocumented:
		p.Caveats = p.Caveats.With(condition("only if " + provider + " allows it on an existing cluster"))
	}
}

// isDisallowed reports whether the managed service offers no way to make the change.
func (p Proposal) isDisallowed() bool { return p.permission.Access == catalog.Never }

// procedure returns how the managed service makes the change online. It returns "" if naming a parameter says as much.
func (c *Candidate) procedure(p Proposal) string {
	if p.permission.Access != catalog.Online || c.Settings.Directives(p.Settings) != nil {
		return ""
	}
	return p.permission.Procedure
}

// disallowed returns the changes that a reader would miss among the options, because the managed service does not
// allow them. These are the scenario's own strategies and, unless the servers have another fix that is free, the usual
// fixes for the leading finding and the settings that helped in the sweep. It omits a setting that is reported as a
// cause.
func (a *advisor) disallowed(suspects []result.Suspect) (all []string) {
	var covered patch.Patch
	for _, s := range suspects {
		for _, setting := range s.Settings {
			if s.Role == result.IsCause {
				covered = covered.Set(setting.Path, patch.Default)
			}
		}
	}
	add := func(instruction string, changes patch.Patch) {
		if !covered.Touches(changes[0].Path) {
			all, covered = union(all, instruction), covered.Merge(changes)
		}
	}
	for _, c := range a.ownStrategies() {
		if p := c.last(); p.isDisallowed() {
			i := slices.IndexFunc(p.Settings, func(s patch.Change) bool { return !p.problem.Allows(patch.Patch{s}) })
			add("change "+string(p.Settings[i].Path)+", as the strategy "+p.Name+" does", p.Settings[i:])
		}
	}
	isFree := func(c *Candidate) bool { return c.isSolution() && !c.addsCapacity() && c.side() == result.OnServers }
	if slices.ContainsFunc(a.confirmed.leaders(), isFree) {
		return all
	}
	cause := cmp.Or(a.original.Result.Cause(), new(result.Diagnostic))
	for _, p := range a.original.proposals(true) {
		isUsual := !p.Generic && p.problem.cause.Rule == cause.Rule
		if p.isDisallowed() && isUsual && a.search.prepare(a.search.combine(nil, p)) {
			add(p.mitigation.change, p.Settings)
		}
	}
	for _, t := range cmp.Or(a.sweep, new(sweep)).tests {
		if v := t.changes[0]; t.isHit && v.row != nil && !a.original.Settings.Allows(v.change()) {
			action, _ := v.action(v.values[0])
			add(action, v.change())
		}
	}
	return all
}

// newestVersion returns the newest cluster.version of an engine that the cluster can get, or "" if there is none.
func (p *problem) newestVersion(e catalog.Engine) string {
	if offered := catalog.ServiceOf(p.Provider()).Newest; offered != nil {
		return offered[e]
	}
	names := slices.DeleteFunc(versions.Names(), func(v string) bool { return catalog.EngineOf(v) != e })
	return names[len(names)-1]
}

// upgradeFor returns e with an upgrade to Redis 7, which has the commands that the instruction needs.
func (p *problem) upgradeFor(e edit, instruction string) edit {
	version := "redis-7.2"
	if newest := p.newestVersion(catalog.Redis); versions.AtLeast(newest, "7.0") && !versions.AtLeast(newest, "7.2") {
		version = newest
	}
	return e.and("cluster.version", version).
		describe("upgrade to Redis %s, and %s", strings.TrimPrefix(version, "redis-"), instruction)
}
