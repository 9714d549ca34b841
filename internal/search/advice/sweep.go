package advice

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/fault"
)

const (
	sweepBudget = 6e6 // operations for the settings that nothing has nominated, or about 20 CPU-seconds
	overdraft   = 4   // how many times that budget the stated settings may take
	maxHits     = 6   // most settings that go on to the tests for luck, and then become options
)

// A sweep tries other values of many settings on the screen, to find the few that are worth becoming options.
type sweep struct {
	*advisor
	spent    float64     // operations
	defaults patch.Patch // of the settings that the original strategy states

	tests    []test // those on the original strategy, the best first
	notTried []patch.Path
}

// A test is a run that varies one setting, or several together.
type test struct {
	changes []variation
	outcome *result.Strategy
	isHit   bool   // it helps, and not by luck
	lacking string // the client library or the managed service, if it has no option for one of the changes
}

func (t test) patch() (p patch.Patch) {
	for _, v := range t.changes {
		p = p.Merge(v.change())
	}
	return p
}

// statedDefaults returns the default of each setting of the deployment or its clients that the original strategy has
// changed. The default of a client setting is that of the library.
func (a *advisor) statedDefaults() (defaults patch.Patch) {
	o := a.original
	for _, stated := range o.trial.Written().Stated(o.Name) {
		setting := scenario.Lookup(stated.Path)
		if setting == nil ||
			slices.ContainsFunc(definesTheCase, func(p patch.Path) bool { return p.Contains(stated.Path) }) {
			continue
		}
		path := patch.Path(setting.Path)
		without, err := a.load(o, patch.Set(path, patch.Default))
		if err != nil || defaults.Touches(path) || !o.Settings.Applies(path) {
			continue
		}
		if standard := without.Value(path); standard == nil || standard != o.Settings.Value(path) {
			defaults = defaults.Set(path, cmp.Or[any](standard, patch.Default))
		}
	}
	return defaults
}

// definesTheCase lists the settings whose default would be another system, and not this one without a suspect.
var definesTheCase = []patch.Path{"cluster.kind", "client.library", "node.type", "node.costs", "node.memory_limit"}

// findHits is the [sweeper] of [Find].
func (s *sweep) findHits(base *Candidate, upTo relevance) (fixes [][]Proposal, err error) {
	round, err := s.newRound(base)
	if round == nil {
		return nil, err
	}
	variations := round.affordable(upTo)
	tests, err := round.tryEach(variations)
	if err != nil {
		return nil, err
	}
	if base == s.original && !slices.ContainsFunc(tests, round.endsTheMiss) {
		together, err := round.tryTogether(variations)
		if err != nil {
			return nil, err
		}
		tests = append(tests, together...)
	}
	slices.SortStableFunc(tests, compareTests)
	if err := round.rejectLuck(tests); err != nil {
		return nil, err
	}
	if base == s.original {
		s.tests = tests
	}
	for _, t := range tests {
		// Removing one of two causes is a step forward, even if the other keeps the metrics as bad as they were.
		d := t.changes[0].namedBy
		isStep := d != nil && isOvertaken(d, round.before, t.outcome) &&
			round.progress(round.before, t.outcome) == result.IsSame
		if fix := round.propose(t); (t.isHit || isStep) && fix != nil && !round.outlastsPartition(t) {
			fixes = append(fixes, fix)
		}
	}
	return fixes, nil
}

// A round is the sweep of the settings of one candidate.
type round struct {
	*sweep
	base    *Candidate
	control *control         // the run of base on the screen
	before  *result.Strategy // its outcome
}

// newRound runs the control for base. It returns nil if that cannot run.
func (s *sweep) newRound(base *Candidate) (*round, error) {
	t := s.screen.trial.With(base.changes())
	r, err := s.run(t)
	if lab.CannotRun(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return &round{s, base, newControl(t, r, s.screen.objective), &r.Strategies[0]}, nil
}

// affordable returns the variations that a finding names, and as many others as the budget allows, up to the given
// relevance. The settings that the scenario states may overdraw the budget.
func (r *round) affordable(upTo relevance) (all []variation) {
	cost, isFirst := r.control.cost(), r.base == r.original
	for _, v := range r.base.variations(r.defaults) {
		isStated := v.isStated && isFirst && r.spent+cost <= overdraft*r.budget
		isRelevant := upTo > nominated && v.relevance() <= upTo
		switch {
		case r.base.changes().Touches(v.path):
		case !r.base.Settings.Allows(v.change()) && !(isFirst && v.isNominated()): // It is neither a fix nor a suspect.
		case v.namedBy != nil, isStated, isRelevant && r.spent+cost <= r.budget:
			r.spent += cost
			all = append(all, v)
		case isFirst:
			r.notTried = append(r.notTried, v.path)
		}
	}
	return all
}

// tryEach returns the best test of each variation. It starts with the most distant number, because if that makes no
// difference, neither would the others.
func (r *round) tryEach(all []variation) ([]test, error) {
	var extremes, others []test
	for _, v := range all {
		extremes = append(extremes, test{changes: []variation{v.startingAt(len(v.values) - 1)}})
	}
	if err := r.simulate(extremes); err != nil {
		return nil, err
	}
	for i, v := range all {
		isInert := r.progress(r.before, extremes[i].outcome) == result.IsSame
		for j, to := range v.values[:len(v.values)-1] {
			if !isInert || !isNumber(to) || to == r.defaults.Get(v.path) {
				others = append(others, test{changes: []variation{v.startingAt(j)}})
			}
		}
	}
	if err := r.simulate(others); err != nil {
		return nil, err
	}
	var best []test
	for _, v := range all {
		tests := slices.DeleteFunc(slices.Concat(others, extremes), func(t test) bool {
			return t.outcome == nil || t.changes[0].path != v.path || t.changes[0].isHigher != v.isHigher
		})
		if len(tests) > 0 {
			best = append(best, slices.MinFunc(tests, isEnoughFirst))
		}
	}
	return best, nil
}

// tryTogether returns the stated settings to their defaults all at once, in case each hides the effect of another.
// If that ends the miss, it puts back those that make no difference. It returns at most one test.
func (r *round) tryTogether(variations []variation) ([]test, error) {
	var all []variation
	for _, v := range variations {
		i := slices.Index(v.values, r.defaults.Get(v.path))
		if i >= 0 && v.row != nil && !v.isLastResort() {
			all = append(all, v.startingAt(i))
		}
	}
	var found []test
	_, err := fewest(all, func(changes []variation) (bool, error) {
		tests := []test{{changes: changes}}
		err := r.simulate(tests)
		if r.endsTheMiss(tests[0]) {
			found = tests
		}
		return r.endsTheMiss(tests[0]), err
	})
	return found, err
}

// endsTheMiss reports whether t meets the SLO, or at least the objective that the original strategy misses the most.
func (r *round) endsTheMiss(t test) bool {
	return t.isEnough() || t.isHit && !r.plain.isMissedBy(t.outcome)
}

// fewest returns the parts that are needed for isEnough to hold, or nil if all of them together are not enough. It is
// for parts of which none is enough alone.
func fewest[T any](parts []T, isEnough func([]T) (bool, error)) ([]T, error) {
	if len(parts) < 2 {
		return nil, nil
	}
	if ok, err := isEnough(parts); !ok || err != nil {
		return nil, err
	}
	for i := len(parts) - 1; i >= 0 && len(parts) > 2; i-- {
		fewer := slices.Delete(slices.Clone(parts), i, i+1)
		ok, err := isEnough(fewer)
		if err != nil {
			return nil, err
		} else if ok {
			parts = fewer
		}
	}
	return parts, nil
}

// simulate runs the tests whose settings are valid.
func (r *round) simulate(tests []test) error {
	var valid []*test
	var trials []lab.Trial
	for i := range tests {
		t := &tests[i]
		if settings, err := r.load(r.base, t.patch()); err == nil {
			if _, lacking := settings.LibraryOptions(t.patch(), r.defaults); lacking != nil {
				t.lacking = settings.LibraryName()
			} else if !settings.Allows(t.patch()) {
				t.lacking = settings.Provider()
			}
			valid, trials = append(valid, t), append(trials, r.control.trial.With(t.patch()))
		}
	}
	outcomes, err := r.runAll(r.control, trials...)
	for i, outcome := range outcomes {
		valid[i].outcome, valid[i].isHit = outcome, r.progress(r.before, outcome) == result.IsBetter
	}
	return err
}

// progress compares the outcomes before and after a change. A nil now means that the run failed, which is worse.
func (r *round) progress(before, now *result.Strategy) result.Difference {
	if now == nil {
		return result.IsWorse
	}
	return r.search.baseline.Progress(before, now)
}

// isEnoughFirst orders the tests that meet the SLO before the other hits, and those before the rest. The nearest value
// comes first among equals, so a drastic one is chosen only if it is needed and enough.
func isEnoughFirst(a, b test) int {
	return cmp.Or(ranking.TrueFirst(a.isHit, b.isHit), ranking.TrueFirst(a.isEnough(), b.isEnough()))
}

func (t test) isEnough() bool { return t.isHit && t.outcome.SLO.IsMet() }

// compareTests orders the tests of different settings from best to worst.
func compareTests(a, b test) int {
	doublings := func(t test) float64 { return math.Ceil(math.Log2(max(1, t.outcome.SLO.Distance))) }
	return cmp.Or(
		ranking.TrueFirst(a.isHit, b.isHit),
		cmp.Compare(doublings(a), doublings(b)),
		ranking.TrueFirst(a.changes[0].isStated, b.changes[0].isStated),
		ranking.TrueFirst(a.lacking == "", b.lacking == ""),
	)
}

// rejectLuck keeps only the first hits, and only those that also help with other seeds, and when the faults strike
// other shards. A run that lacks the problem says nothing. Neither does a victim for which no hit helps, such as
// the only node that matters.
func (r *round) rejectLuck(tests []test) error {
	const fewestSeeds = 2
	var hits []*test
	for i := range tests {
		if v := tests[i].changes[0]; tests[i].isHit && len(hits) >= maxHits && !v.isNominated() {
			tests[i].isHit = false
			r.notTried = append(r.notTried, v.path)
		}
		if tests[i].isHit {
			hits = append(hits, &tests[i])
		}
	}
	if hits == nil {
		return nil
	}
	usual := r.control.limited(r.control.trial)
	controls := []lab.Trial{withFreshSeeds(usual, max(fewestSeeds, usual.Seeds))}
	for _, victims := range r.otherVictims() {
		controls = append(controls, usual.With(victims))
	}
	for i, control := range controls {
		var changes []patch.Patch
		for _, t := range hits {
			changes = append(changes, t.patch())
		}
		all, err := r.lab.Compare(r.ctx, control, changes, r.search.baseline.Progress)
		if err := cmp.Or(context.Cause(r.ctx), err); err != nil {
			return err
		}
		helps := func(c lab.Comparison) bool { return c.Difference == result.IsBetter }
		mustHelp := i == 0 || slices.ContainsFunc(all, helps)
		for j, c := range all {
			doesHarm := c.After == nil || c.Before.SLO.IsMet() && c.After.SLO.Verdict == result.Fail
			hits[j].isHit = !doesHarm && (helps(c) || !mustHelp || !r.plain.isMissedBy(c.Before))
		}
		hits = slices.DeleteFunc(hits, func(t *test) bool { return !t.isHit })
	}
	return nil
}

// outlastsPartition reports whether t helps by not noticing the scenario's partition before it heals. That is no fix,
// because the next one may take longer. No rerun shows this reliably, since writes are lost only after the healing.
func (r *round) outlastsPartition(t test) bool {
	_, failureTimeout := r.base.Settings.FailureTimeout()
	isPartition := func(e fault.Event) bool { return e.Do == fault.DoPartition && !e.When.Never() }
	return t.changes[0].path == failureTimeout && t.changes[0].isHigher &&
		slices.ContainsFunc(r.base.Settings.Events, isPartition) &&
		r.before.Diagnostic(result.Minor, rule.FalseFailover) == nil
}

// otherVictims returns up to two patches that move all events to other shards. One of them moves the first event to
// shard 0, which clients may prefer. It returns nil unless every event strikes one node that is given by its number.
func (r *round) otherVictims() (all []patch.Patch) {
	s := r.base.Settings
	events := slices.DeleteFunc(slices.Clone(s.Events), func(e fault.Event) bool { return e.When.Never() })
	if len(events) == 0 || slices.ContainsFunc(events, func(e fault.Event) bool {
		return len(e.Nodes) != 1 || e.Others != nil || e.MovesSlots() ||
			e.Nodes[0].Kind != fault.AtPrimary && e.Nodes[0].Kind != fault.AtReplica
	}) {
		return nil
	}
	shards := s.Cluster.Primaries
	for _, shift := range slices.Compact([]int{1 % shards, (shards - events[0].Nodes[0].I) % shards}) {
		var moved patch.Patch
		for _, e := range events {
			at := e.Nodes[0]
			victim := fmt.Sprintf("primary %d", (at.I+shift)%shards)
			if at.Kind == fault.AtReplica {
				victim = fmt.Sprintf("replica %d.%d", (at.I+shift)%shards, at.J)
			}
			moved = moved.Set(patch.Event(e.Name).Join("node"), victim)
		}
		if _, err := r.load(r.base, moved); err == nil && shift != 0 {
			all = append(all, moved)
		}
	}
	return all
}

// propose returns the changes of t as mitigations, or nil if users could not make one of them.
func (r *round) propose(t test) (all []Proposal) {
	for _, v := range t.changes {
		p, ok := v.propose(r.base)
		isUndone := v.values[0] == r.defaults.Get(v.path)
		if !ok || t.lacking != "" || v.row.IsQuirk && !isUndone && r.base.Settings.Client.Library == "" {
			return nil
		}
		all = append(all, p)
	}
	return all
}
