// Package doubt finds the reasons why a verdict may not hold on a real cluster, and applies them to it.
//
// Each kind of [result.Doubt] is one [Rule] in the table in rules.go, from which those in the reference are generated.
// A rule's detector reads the settings, a finished run, or the outcome of all seeds. [Detect] calls those that need a
// run while it is still in memory. [Judge] calls the others, and is the only function that applies doubts to an SLO.
// Package experiment then settles those about time and chance.
//
// To add a rule, add a row, its detector, and testdata/KIND.toml with a strategy that raises it and one that does not.
package doubt

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/run/collect"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
)

// A Rule raises one kind of doubt.
type Rule struct {
	Kind   result.DoubtKind
	Root   result.Root
	Effect result.DoubtEffect // the strongest that it can have
	Title  string             // see [result.Doubt]
	When   string             // for the reference page, in sentences
	Limits Class              // the objectives that it can affect; the zero value stands for the SLO as a whole

	// In the message and the remedy, {subjects} and {details} stand for lists of those in the findings.
	message, remedy string
	concernsMiss    bool // it questions a miss as well as a pass
	reads           source
	// detect is called for each objective in Limits, or once with nil if that is zero.
	detect func(*Evidence, *Limit) []Finding
}

// A source is the part of the [Evidence] that a detector needs besides the settings.
type source int

const (
	onlySettings source = iota
	eachRun
	outcome
)

// A Class is a set of objectives.
type Class struct {
	Name string
	has  func(result.Condition) bool
}

// Evidence is what the detectors know about one strategy.
type Evidence struct {
	Settings *scenario.Settings
	Limits   []Limit
	Invented []string // inputs of an import; see [result.Invented]
	// IsExcerpt means that the runs need not reach every step, event and job; see [scenario.Abridgment].
	IsExcerpt bool
	// Outcome is that of one run for [Detect], and that of all seeds for [Judge].
	Outcome *result.Strategy

	// These are only for [Detect].
	Run         *collect.Run
	HasFlushed  bool // another run has measured the write buffers once they are full
	Projections []Projection

	// These are only for [Judge].
	Findings []Finding        // from Detect, for all seeds
	Baseline *result.Strategy // with its verdict; nil for the baseline itself
}

// A Projection is the range of a value that is projected from stretches of long work.
type Projection struct {
	Quantity  result.Quantity
	Low, High float64
}

// A Limit is an objective. For [Judge], it has the verdict that its measured values give.
type Limit struct {
	result.Threshold
	Settled     result.Threshold // the same without the part of the runs that their start affects
	UntilS      float64          // time since the start that the runs need to decide it, if that is known
	AwaitsEvent bool             // its window depends on an event that some run has not reached
}

// A Finding is one subject of a doubt, for one objective. The parts of a job array and the cache store it as JSON.
type Finding struct {
	Kind    result.DoubtKind   `json:"kind"`           // set from the rule
	Limit   string             `json:"limit,omitzero"` // likewise from the objective, if there is one
	Effect  result.DoubtEffect `json:"effect"`         // that of the rule, unless the detector chooses a weaker one
	Subject result.Ref         `json:"subject,omitzero"`
	Detail  string             `json:"detail,omitzero"`
	Remedy  string             `json:"remedy,omitzero"` // replaces that of the rule
	UntilS  float64            `json:"until_s,omitzero"`
	Harm    result.Harm        `json:"harm,omitzero"`
	// FirstS is a time before UntilS by which the harm may already show. Such a run must have the finding too.
	FirstS float64 `json:"first_s,omitzero"`
}

// Rules returns the table, in the order in which it is applied.
func Rules() []Rule { return slices.Clone(rules) }

// Detect appends the objectives to e.Limits, and returns the findings of the rules that read a single run.
func Detect(e *Evidence, objectives []result.Condition) (all []Finding) {
	for _, c := range objectives {
		e.Limits = append(e.Limits, Limit{Threshold: result.Threshold{Condition: c}})
	}
	for i := range rules {
		if r := &rules[i]; r.reads == eachRun {
			all = append(all, r.find(e)...)
		}
	}
	return all
}

// Judge returns the SLO of a strategy, with its doubts applied to the limits in e. Its Distance, and what its doubts
// need, are left to the caller. Without an outcome, only the rules that read the settings apply.
func Judge(e *Evidence) (slo result.SLO) {
	var questioned [][]Finding // for each doubt, the findings that also question a miss
	for i := range rules {
		r := &rules[i]
		found := slices.DeleteFunc(slices.Clone(e.Findings), func(f Finding) bool { return f.Kind != r.Kind })
		if r.reads == onlySettings || r.reads == outcome && e.Outcome != nil {
			found = r.find(e)
		}
		found = slices.DeleteFunc(found, func(f Finding) bool { return !r.matters(e, &f) })
		if len(found) == 0 {
			continue
		}
		d := r.merge(found)
		e.apply(&d)
		if !r.concernsMiss {
			found = nil
		}
		slo.Doubts, questioned = append(slo.Doubts, d), append(questioned, found)
	}
	for _, l := range e.Limits {
		slo.Thresholds = append(slo.Thresholds, l.Threshold)
	}
	slo.Decide()
	for i, found := range questioned {
		slo.Doubts[i].IsMoot = slices.ContainsFunc(slo.With(result.Fail), func(miss result.Threshold) bool {
			return !slices.ContainsFunc(found, func(f Finding) bool { return f.Limit == "" || f.Limit == miss.Expr })
		})
	}
	return slo
}

// Foresee returns the SLO that a strategy of s would have if it met every limit. Its doubts follow from the settings
// alone, so nothing is simulated.
func Foresee(s *scenario.Scenario, st *scenario.Strategy) result.SLO {
	e := &Evidence{Settings: &st.Settings, Invented: s.Basis.Invented()}
	for _, t := range s.SLOOf(st.Name) {
		e.Limits = append(e.Limits, Limit{Threshold: result.Threshold{Condition: t.Condition, Verdict: result.Pass}})
	}
	return Judge(e)
}

// find calls the detector of r, and completes its findings.
func (r *Rule) find(e *Evidence) (all []Finding) {
	add := func(limit string, found []Finding) {
		for _, f := range found {
			f.Kind, f.Limit, f.Effect = r.Kind, limit, cmp.Or(f.Effect, r.Effect)
			all = append(all, f)
		}
	}
	if r.Limits.has == nil {
		add("", r.detect(e, nil))
		return all
	}
	for i := range e.Limits {
		if l := &e.Limits[i]; r.Limits.has(l.Condition) {
			add(l.Expr, r.detect(e, l))
		}
	}
	return all
}

// matters reports whether f, a finding of r, bears on what the SLO asks.
func (r *Rule) matters(e *Evidence, f *Finding) bool {
	i := slices.IndexFunc(e.Limits, func(l Limit) bool { return l.Expr == f.Limit })
	switch {
	case i < 0 && f.Limit != "": // The objective had nothing to measure.
		return false
	case r.Kind.IsInValue():
		return true
	case r.Root != result.TimeRoot:
		return i < 0 || r.concernsMiss || e.Limits[i].Verdict == result.Pass
	case f.Effect == result.Voids:
		return !e.IsExcerpt
	}
	return !e.asksAboutWindows() && (i < 0 || !e.Limits[i].Quantity.HasWindow())
}

// asksAboutWindows reports whether the scenario states objectives, and restricts each to a window. It then does not
// ask about later periods, and so neither do the defaults.
func (e *Evidence) asksAboutWindows() bool {
	isStated := func(l Limit) bool { return !l.IsDefault }
	isOpenEnded := func(l Limit) bool { return isStated(l) && !l.Quantity.HasWindow() }
	return slices.ContainsFunc(e.Limits, isStated) && !slices.ContainsFunc(e.Limits, isOpenEnded)
}

// merge returns the doubt for those findings of r that have the strongest effect.
func (r *Rule) merge(found []Finding) result.Doubt {
	effects := []result.DoubtEffect{result.Voids, result.Marks, result.Informs}
	strongest := slices.MinFunc(found, func(a, b Finding) int {
		return slices.Index(effects, a.Effect) - slices.Index(effects, b.Effect)
	})
	d := result.Doubt{Kind: r.Kind, Root: r.Root, Effect: strongest.Effect, Title: r.Title}
	remedy := r.remedy
	var details []string
	for _, f := range found {
		if f.Effect != d.Effect {
			continue
		}
		d.Subjects = appendNew(d.Subjects, f.Subject)
		d.Limits = appendNew(d.Limits, f.Limit)
		details = appendNew(details, f.Detail)
		remedy = cmp.Or(f.Remedy, remedy)
		d.UntilS = max(d.UntilS, f.UntilS)
		d.Harm = result.Harm{CostUs: max(d.Harm.CostUs, f.Harm.CostUs),
			Share: max(d.Harm.Share, f.Harm.Share), AgeUs: max(d.Harm.AgeUs, f.Harm.AgeUs)}
	}
	fill := strings.NewReplacer("{subjects}", text.FirstFew(result.Names(d.Subjects)), "{details}", text.List(details))
	d.Message, d.Remedy = fill.Replace(r.message), fill.Replace(remedy)
	return d
}

// appendNew appends v, unless it is zero or in the list already.
func appendNew[T comparable](list []T, v T) []T {
	if v == *new(T) || slices.Contains(list, v) {
		return list
	}
	return append(list, v)
}

// apply makes the limits that d voids inconclusive. If the run is only too short, they keep their verdicts on the time
// that it has measured, and d voids the SLO as a whole.
func (e *Evidence) apply(d *result.Doubt) {
	if d.Effect != result.Voids {
		return
	}
	for i := range e.Limits {
		l := &e.Limits[i]
		isVoid := d.Limits == nil || slices.Contains(d.Limits, l.Expr)
		if d.Root == result.TimeRoot && !d.Kind.IsInValue() {
			isVoid = l.AwaitsEvent
		}
		if isVoid && l.VoidedBy == "" {
			l.Verdict, l.VoidedBy, l.Reason = result.Inconclusive, d.Kind, d.Message
		}
	}
}

// findIf returns f if a condition holds.
func findIf(holds bool, f Finding) []Finding {
	if holds {
		return []Finding{f}
	}
	return nil
}

func nodeRef(name string) result.Ref     { return result.Ref{Kind: result.NodeRef, Name: name} }
func eventRef(name string) result.Ref    { return result.Ref{Kind: result.EventRef, Name: name} }
func workloadRef(name string) result.Ref { return result.Ref{Kind: result.WorkloadRef, Name: name} }
func settingRef(name string) result.Ref  { return result.Ref{Kind: result.SettingRef, Name: name} }

// eachWorkload returns the findings of find for all workloads, each of which is their subject unless they have one.
func (e *Evidence) eachWorkload(find func(i int, w *scenario.Workload) []Finding) (all []Finding) {
	for i := range e.Settings.Workloads {
		w := &e.Settings.Workloads[i]
		for _, f := range find(i, w) {
			f.Subject = cmp.Or(f.Subject, workloadRef(w.Name))
			all = append(all, f)
		}
	}
	return all
}

// workloadsWhere returns a finding for each workload that matches.
func (e *Evidence) workloadsWhere(matches func(*scenario.Workload) bool) []Finding {
	return e.eachWorkload(func(_ int, w *scenario.Workload) []Finding { return findIf(matches(w), Finding{}) })
}
