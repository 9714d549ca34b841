package advice

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/resource"
	"hotslot/internal/rule"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/result"
)

// A variation moves one setting in one direction.
type variation struct {
	path     patch.Path
	row      *diff.Adjustable // nil if nobody can change the setting
	from     any              // see [scenario.Settings.Value]
	values   []any            // the nearest first
	isHigher bool

	isStated  bool               // the scenario has changed the setting from its default
	namedBy   *result.Diagnostic // the finding that names the setting, or nil
	isRelated bool               // it affects a resource that some finding strains
}

// A relevance says how much reason there is to try a setting. A greater value means less.
type relevance int

const (
	nominated relevance = iota // the scenario states it, or a finding names it
	related                    // see [variation]
	unrelated
)

func (v variation) relevance() relevance {
	switch {
	case v.isNominated():
		return nominated
	case v.isRelated:
		return related
	}
	return unrelated
}

// variations returns the changes to the settings that apply to c. The most relevant come first.
// The patch holds the defaults of the stated settings.
func (c *Candidate) variations(defaults patch.Patch) (all []variation) {
	var paths []patch.Path
	for _, d := range defaults {
		paths = append(paths, d.Path)
	}
	for _, row := range diff.Adjustables {
		if !slices.Contains(paths, row.Path) && c.Settings.Applies(row.Path) {
			paths = append(paths, row.Path)
		}
	}
	findings := suspects(c.Result)
	for _, path := range paths {
		v := variation{
			path:    path,
			row:     diff.Lookup(path),
			from:    c.Settings.Value(path),
			namedBy: namedBy(c.Result, path),
		}
		v.isRelated = v.row != nil && slices.ContainsFunc(findings, func(d result.Diagnostic) bool {
			return resources(v.row.Relieves).helpWith(&d)
		})
		all = append(all, v.inEachDirection(defaults.Get(path))...)
	}
	all = append(all, newerLibrary(c.Settings)...)
	slices.SortStableFunc(all, func(a, b variation) int { return cmp.Compare(a.relevance(), b.relevance()) })
	return all
}

// newerLibrary returns the upgrade to the newest profile of the client library, unless s has that already.
func newerLibrary(s *scenario.Settings) []variation {
	releases := scenario.LibraryReleases(s.LibraryName())
	if len(releases) < 2 || !strings.Contains(s.Client.Library, "@") || releases[0] == s.Client.Library {
		return nil
	}
	upgrade := variation{
		path:      "client.library",
		from:      s.Client.Library,
		values:    []any{releases[0]},
		isHigher:  true,
		isRelated: true,
	}
	upgrade.row = &diff.Adjustable{Higher: diff.Price{Caveat: result.Caveat{
		Kind: result.SideEffect, Text: "the new release has other defaults, and may have another API",
	}}}
	return []variation{upgrade}
}

func (v variation) isNominated() bool { return v.isStated || v.namedBy != nil }

// mayBeMistake reports whether the scenario states the setting, and might as well have another value. Hardware,
// layout, security and the number of processes are as they are for a reason.
func (v variation) mayBeMistake() bool {
	isAboutClient := scenario.Takes(v.path) == result.TakesClient && v.path != "client.processes"
	return v.isStated && !v.isLastResort() && (v.row != nil || isAboutClient)
}

// isStatedLayout reports whether the setting is part of the cluster's layout, as the scenario states it. Having no
// replicas or no failover is not an alternative.
func (v variation) isStatedLayout() bool {
	isLayout := v.row == nil && v.path.Table() == "cluster" && scenario.Takes(v.path) == result.TakesDeployment
	return v.isStated && isLayout && !v.enablesFailover()
}

func (v variation) enablesFailover() bool {
	return v.path == "cluster.replicas" || v.path == "cluster.gossip"
}

// namedBy returns the first finding of s that clients can notice and that names the setting, or nil.
func namedBy(s *result.Strategy, path patch.Path) *result.Diagnostic {
	for i, d := range s.Diagnostics {
		if (d.Severity >= result.Minor || len(d.SLOs) > 0) && names(&d, path) {
			return &s.Diagnostics[i]
		}
	}
	return nil
}

// names reports whether d counts the setting among its contributors.
func names(d *result.Diagnostic, path patch.Path) bool {
	return slices.ContainsFunc(d.Settings, func(c result.Contributor) bool { return path.Contains(c.Path) })
}

// inEachDirection returns v with its lower values and with its higher ones, as far as it has any. The default is nil
// unless the scenario has changed the setting.
func (v variation) inEachDirection(standard any) (all []variation) {
	const distinct = 1.5 // A closer number is not worth a run.
	v.isStated = standard != nil
	values := slices.Clone(cmp.Or(v.row, new(diff.Adjustable)).Values)
	if v.row != nil && values == nil && scenario.Lookup(v.path).Type == "bool" {
		values = []any{false, true}
	}
	from := v.position(v.from)
	values = slices.DeleteFunc(values, func(to any) bool {
		isClose := isNumber(to) && max(from, v.position(to)) < distinct*min(from, v.position(to))
		return to == v.from || to == standard || isClose
	})
	// Unless it means no limit, a 0 that is not listed leaves the choice to the server or to the model.
	isAutomatic := v.row != nil && len(v.row.Values) > 0 && isNumber(standard) && v.position(standard) == 0 &&
		!slices.Contains(v.row.Values, standard)
	if v.isStated && !isAutomatic {
		values = append(values, standard)
	}
	slices.SortStableFunc(values, func(a, b any) int {
		return cmp.Compare(v.position(a), v.position(b))
	})
	for _, v.isHigher = range []bool{false, true} {
		isOpposite := func(to any) bool { return v.isHigher != (v.position(to) > from) }
		v.values = slices.DeleteFunc(slices.Clone(values), isOpposite)
		if !v.isHigher {
			slices.Reverse(v.values)
		}
		if len(v.values) > 0 {
			all = append(all, v)
		}
	}
	return all
}

func isNumber(value any) bool {
	switch value.(type) {
	case int, time.Duration, patch.Bytes:
		return true
	}
	return false
}

// position places a value of the setting on a scale from its lower values to its higher ones.
func (v variation) position(value any) float64 {
	return cmp.Or(v.row, new(diff.Adjustable)).Position(value)
}

// startingAt returns v without the values before the one at index i.
func (v variation) startingAt(i int) variation {
	v.values = v.values[i:]
	return v
}

// change returns the patch for the first value of v.
func (v variation) change() patch.Patch { return patch.Set(v.path, v.values[0]) }

func (v variation) price() diff.Price {
	switch {
	case v.row == nil:
		return diff.Price{}
	case v.isHigher:
		return v.row.Higher.At(v.values[0])
	}
	return v.row.Lower.At(v.values[0])
}

func (v variation) isLastResort() bool { return v.price().Kind == result.LastResort }

// name returns a name for a strategy, such as "shorter-node-timeout" or "appendfsync-everysec".
func (v variation) name() string {
	if own := v.ownAction(v.values[0]).name; own != "" {
		return own
	}
	setting := strings.NewReplacer("_", " ").Replace(strings.Join(v.path.Keys()[1:], " "))
	words := [2]string{"lower ", "higher "}
	switch to := v.values[0].(type) {
	case bool:
		words = [2]string{"no ", ""}
	case int:
		if v.row != nil && v.row.IsCount {
			words = [2]string{"fewer ", "more "}
		}
	case time.Duration:
		words = [2]string{"shorter ", "longer "}
	case patch.Bytes:
		words = [2]string{"smaller ", "larger "}
	case string:
		if to == patch.Default {
			return result.StrategyName("without " + setting)
		}
		return result.StrategyName(setting + " " + to)
	}
	if math.IsInf(v.position(v.values[0]), 1) {
		return result.StrategyName("unlimited " + setting)
	}
	if v.isHigher {
		return result.StrategyName(words[1] + setting)
	}
	return result.StrategyName(words[0] + setting)
}

// instruction returns [variation.action]. If that quotes the setting, it appends its description in parentheses.
func (v variation) instruction(to any) string {
	action, isInWords := v.action(to)
	if !isInWords {
		action += " (" + meaning(v.path) + ")"
	}
	return action
}

// ownAction returns the listed action that gives the setting a value, or the zero action.
func (v variation) ownAction(to any) action {
	return actions[fmt.Sprint(strings.TrimPrefix(string(v.path), "client."), "=", to)]
}

// action returns an imperative phrase for changing the setting to the given value. Unless it is in words, it quotes
// the setting's directive or path.
func (v variation) action(to any) (_ string, isInWords bool) {
	subject, directive := string(v.path), scenario.Tag(v.path, "directive")
	term, hasTerm := clientTerms[strings.TrimPrefix(subject, "client.")]
	if hasTerm {
		subject = "the " + term
	} else if len(strings.Fields(directive)) == 1 { // Those of Sentinel have arguments.
		subject = directive
	}
	switch own, whenOn := v.ownAction(to).text, v.ownAction(true).text; {
	case own != "":
		return own, true
	case whenOn != "":
		return "no longer " + whenOn, true
	case to == true:
		return "turn on " + subject, hasTerm
	case to == false:
		return "turn off " + subject, hasTerm
	case to == patch.Default:
		return "go back to the default for " + subject, hasTerm
	}
	return fmt.Sprintf("set %s to %s", subject, v.display(to)), hasTerm
}

// display formats the value of a setting for a sentence.
func (v variation) display(value any) string {
	if math.IsInf(v.position(value), 1) {
		return "0, for no limit"
	}
	if d, ok := value.(time.Duration); ok && d > 0 {
		return inWords(d)
	}
	return strings.Trim(patch.Literal(value), `"`)
}

// meaning returns the first clause of a setting's description.
func meaning(path patch.Path) string {
	about := strings.TrimPrefix(scenario.Lookup(path).Description, "sentinel: ")
	for _, end := range []string{";", ": ", " (", ", such as"} {
		about, _, _ = strings.Cut(about, end)
	}
	return about
}

// propose returns v as a mitigation for base. A larger amount of it is the next value.
func (v variation) propose(base *Candidate) (Proposal, bool) {
	m := &mitigation{
		name: v.name(), isVariation: true,
		apply: func(p *problem) edit {
			if p.strength >= len(v.values) || p.strength > 0 && !isNumber(v.values[p.strength]) {
				return edit{}
			}
			return set(v.path, v.values[p.strength]).describe("%s", v.instruction(v.values[p.strength]))
		},
	}
	cause := cmp.Or(v.namedBy, base.Result.Cause(), &result.Diagnostic{Rule: rule.Unknown})
	p, ok := m.adapt(problem{Settings: base.Settings, outcome: base.Result}.withCause(cause))
	p.Generic, p.Caveats = !v.isNominated(), p.Caveats.With(v.price().Caveat)
	return p, ok && v.row != nil
}

// namedSettings returns the variations of the settings that the findings of c name. With
// [Candidate.shorterWaits], it is the [sweeper] for searches that cannot afford to try the others.
func (c *Candidate) namedSettings() (all [][]Proposal) {
	for _, v := range c.variations(nil) {
		// Without a sweep to find the smallest change that is enough, start with the usual value.
		isDefault := func(to any) bool { return patch.Literal(to) == scenario.Lookup(v.path).Default }
		v = v.startingAt(max(0, slices.IndexFunc(v.values, isDefault)))
		if p, ok := v.propose(c); ok && v.namedBy != nil && !v.row.IsQuirk && !v.isLastResort() {
			all = append(all, []Proposal{p})
		}
	}
	return all
}

// shorterWaits returns the variations that shorten some timeout or interval, if the findings of c concern the time to
// recover and do not name that setting.
func (c *Candidate) shorterWaits() (all [][]Proposal) {
	for _, v := range c.variations(nil) {
		_, isDuration := v.values[0].(time.Duration)
		isRelevant := v.relevance() == related && v.row != nil && slices.Contains(v.row.Relieves, resource.RecoveryTime)
		if !isDuration || v.isHigher || !isRelevant {
			continue
		}
		if p, ok := v.propose(c); ok && !v.row.IsQuirk {
			all = append(all, []Proposal{p})
		}
	}
	return all
}

// isOff reports whether a value is empty or 0, which is what most settings are if they are left out.
func isOff(value any) bool { return reflect.ValueOf(value).IsZero() && value != false }
