// Package diagnosis explains what is wrong with a simulated cluster.
//
// It is modeled on golang.org/x/tools/go/analysis. Each [Rule] owns its detection and its wording,
// and names the rules that are its symptoms. [Detect] applies all rules to one run, [Merge] combines
// the diagnostics of several seeds by rule, and [Conclude] relates them to a result's SLOs.
//
// Causes come from accounting rather than from symptoms. The simulator records why every operation
// failed and every read missed, where the slow operations waited, and what every main thread and network
// interface was used for. Each missed SLO has an account, in which a finding is credited with its measured share
// of the miss. The findings explain the SLO only if they together account for most of it. Otherwise the SLO goes
// to a finding of the rule "unknown", which says what was measured and where. Diagnostics that explain a missed
// SLO come first. The rest of the order is by severity and weight, with causes before their symptoms.
//
// For example, a run misses "p99 < 5ms" and "misses == 0":
//
//   - Its slowest 1% of the operations spend 90% of their time waiting for primary 0, in a busy period that a fork
//     fills. The rule "fork" is credited with 0.9 of the first SLO, and so explains it. If they had instead spent 70%
//     of their time in a network that no rule finds fault with, the fork would account for 0.3, and "unknown"
//     would lead: "the slowest 1% of the operations spend 70% of their time in the network, and the cause was
//     not found".
//   - Of its 1,000 misses, 950 are on replicas for keys that have moved, and 50 are for evicted keys. The rule
//     "replica-misses" explains the second SLO. The rule "eviction" still reports its finding, but without that SLO.
package diagnosis

import (
	"cmp"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim/checker"
	"hotslot/sim/cluster"
)

// A Rule finds and describes one kind of problem.
type Rule struct {
	Name  result.Rule
	Title string // a noun phrase, such as "a hot key"
	Doc   string // when the rule applies, as a clause
	Area  result.Area

	// Principle explains the problem to readers who are new to Redis Cluster. It is optional.
	Principle string

	// Explains lists the rules whose diagnostics are symptoms of this rule's, unless the two are
	// about different things. A cause takes on the severity, weight and SLOs of its symptoms.
	Explains []result.Rule

	// Metrics holds the metrics that measure the problem itself, and not those that it merely can make worse.
	// A finding accounts for a miss on them if it is about the place where that was measured; see [pass.site].
	// A rule that has only a part in a metric credits its findings with their share instead.
	Metrics []metric.ID

	// Indicator is the metric by which to rank the strategies if the problem leads the report. It is optional,
	// and replaces the usual one of the Area. It must be a compared metric, or one that package ranking measures.
	Indicator metric.ID

	// Failures lists the causes of failed operations that the rule reports; see [pass.failures].
	Failures []checker.Cause

	// Fallback makes the rule run after the others, so that it can describe what they leave unexplained.
	Fallback bool

	detect func(*pass)
}

// registry holds the rules in the order in which they run.
var registry []*Rule

// define registers a rule and returns its name.
func define(r Rule, detect func(*pass)) result.Rule {
	r.detect = detect
	registry = append(registry, &r)
	slices.SortFunc(registry, func(a, b *Rule) int {
		return cmp.Or(compareBools(a.Fallback, b.Fallback), cmp.Compare(a.Name, b.Name))
	})
	return r.Name
}

// All returns the rules, sorted by name.
func All() []*Rule {
	return slices.SortedFunc(slices.Values(registry), func(a, b *Rule) int { return cmp.Compare(a.Name, b.Name) })
}

// Indicator returns the [Rule.Indicator] of the named rule, and reports whether it has one.
func Indicator(name result.Rule) (id metric.ID, ok bool) {
	if i := slices.IndexFunc(registry, func(r *Rule) bool { return r.Name == name }); i >= 0 {
		id = registry[i].Indicator
	}
	return id, id != metric.ID{}
}

// Thresholds that several rules share.
const (
	saturated = result.HighUtilization
	loaded    = 0.5 // the utilization at which an M/M/1 queue's response time is twice its service time

	dominant    = 0.5     // the share outweighs all others together
	significant = 1.0 / 3 // removing this share gives a saturated resource enough headroom
	notable     = 0.2     // the share is worth naming
	slight      = 0.1     // a smaller share explains nothing

	maxErrorRate = 0.001 // highest share of failed operations that is not a problem
	minOutage    = 1.0   // shortest outage that is a problem, in seconds
)

// A pass holds one run, and what the rules have found in it so far. There is one pass for the whole run, and one for
// each window in which an SLO is missed. The latter leaves out what cannot have affected that window's operations.
type pass struct {
	*collect.Run
	cl *cluster.Cluster
	s  *result.Strategy

	scope       result.Quantity // covers the operations of all workloads in the window
	isDisrupted bool            // see [collect.Run.IsDisrupted]

	missed     []result.Condition // the SLOs with that window that the run violates
	fanOut     []float64          // by workload, the commands per operation
	promotions []promotion
	delay      delay
	pauses     pauses
	threads    []*thread // the main threads that matter, the most important one first

	rule  *Rule // the rule that is running
	found []*finding
}

// A finding is a diagnostic under construction.
type finding struct {
	result.Diagnostic
	rule *Rule

	// delay is the share of the slow operations' latency that the finding explains. If a rule's
	// findings explain more than a slight share, they get the severity and SLOs of that delay.
	delay float64

	// relief is the share of the delay that would go away without the finding, where that is more than its own
	// share: a queue vanishes when a part of the work does.
	relief float64

	// bottleneck is the share of a lack of throughput that it explains, as a resource that has no time to spare.
	bottleneck float64

	shares map[string]float64 // by expression, the share of each missed SLO that it accounts for

	interrupts reach // for a fault, the operations that start while it lasts

	// reach limits its share of each miss. It is nil if any operation can meet the finding.
	reach reach

	// These fields are set by [thread.blame].
	threads int     // number of threads that the finding is about
	blocks  bool    // it says how long the work blocks them, rather than its share of their time
	amount  float64 // that time, or else all the time that the work takes, in seconds

	independent bool // the evidence shows that it is not a symptom, whatever else is found

	// reverses makes symptoms of the rules that usually explain this one. Only an independent finding may
	// set it, which rules out cycles.
	reverses bool

	explains  []result.Rule // further symptoms, which the rule has only in this case
	symptomOf result.Rule   // a further cause, which the rule has only in this case

	pilesUpAt []result.Ref // the nodes at which a saturated resource is a further cause
}

// Detect applies all rules to one run, whose summary is s, and stores what they find in
// s.Diagnostics, s.Accounting and s.Culprits. Pass the diagnostics to [Merge] before using them, even if there is
// only one run. The slos argument lists the strategy's SLOs, which must be fixed limits.
func Detect(run *collect.Run, s *result.Strategy, slos []result.Condition) {
	scopes := []result.Quantity{{}} // the whole run, followed by the windows of the missed SLOs
	missed := [][]result.Condition{nil}
	for _, c := range slos {
		_, _, separate := run.NeedsSeparateRun(c.Quantity)
		if separate || c.Quantity.Metric == metric.Findings || !c.IsExceededBy(run.Value(c.Quantity)) {
			continue
		}
		scope := result.Quantity{Window: run.DecidingWindow(c.Quantity), OutsideOutages: c.Quantity.OutsideOutages}
		i := slices.IndexFunc(scopes, scope.Equal)
		if i < 0 {
			i = len(scopes)
			scopes, missed = append(scopes, scope), append(missed, nil)
		}
		missed[i] = append(missed[i], c)
	}
	whole := examine(run, s, slos, scopes[0], missed[0])
	s.Diagnostics = whole.diagnostics()
	profiled := whole
	for i := 1; i < len(scopes); i++ {
		p := examine(run, s, slos, scopes[i], missed[i])
		s.Diagnostics = AddExplanations(s.Diagnostics, p.diagnostics())
		if !profiled.delay.matters() {
			profiled = p
		}
	}
	sortDiagnostics(s.Diagnostics)
	run.Diagnostics = s.Diagnostics
	s.Accounting.Profile, s.Accounting.Failures = profiled.threads[0].profile(), whole.failureCounts()
	s.Culprits = whole.culprits()
}

// examine applies all rules to the part of a run that scope covers, in which it misses the given SLOs.
func examine(
	run *collect.Run, s *result.Strategy, slos []result.Condition, scope result.Quantity, missed []result.Condition,
) *pass {
	p := &pass{Run: run.Within(scope), cl: run.Cluster(), s: s, scope: scope, missed: missed}
	p.isDisrupted = p.IsDisrupted()
	for i := range run.Workloads() {
		p.fanOut = append(p.fanOut, run.FanOut(i))
	}
	p.promotions = p.findPromotions()
	p.delay = p.measureDelay(slos)
	p.pauses = p.measurePauses()
	p.threads = p.findThreads()
	for _, p.rule = range registry {
		first := len(p.found)
		p.rule.detect(p)
		p.attribute(p.found[first:])
	}
	p.attributeWaitsInFaults()
	unexplained := p.settle()
	p.linkSymptoms()
	p.reportUnexplained(unexplained)
	return p
}

// diagnostics returns the findings of p in order.
func (p *pass) diagnostics() (all []result.Diagnostic) {
	for _, f := range p.found {
		all = append(all, f.add(f.threads > 1, "%s", others(f.threads-1)).Diagnostic)
	}
	sortDiagnostics(all)
	return all
}

// report adds a finding of the running rule. The format and its arguments are as for [say].
func (p *pass) report(severity result.Severity, subjects []result.Ref, format string, args ...any) *finding {
	r := p.rule
	f := &finding{
		rule: r,
		Diagnostic: result.Diagnostic{Rule: r.Name, Title: r.Title, Area: r.Area, Principle: r.Principle,
			Strains: rule.Strains(r.Name), Severity: severity, Seeds: 1, Subjects: subjects,
			Draft: say(format, args...)},
	}
	p.found = append(p.found, f)
	return f
}

// add continues the message of f if cond is true.
func (f *finding) add(cond bool, format string, args ...any) *finding {
	if cond {
		f.Draft = append(f.Draft, say(format, args...)...)
	}
	return f
}

// setting names a setting that contributes to f, if cond is true.
func (f *finding) setting(cond bool, path patch.Path, format string, args ...any) *finding {
	if cond {
		f.Settings = append(f.Settings, result.Contributor{Path: path, Message: say(format, args...).String()})
	}
	return f
}

// also names a further setting that the message of the last one covers, if cond is true.
func (f *finding) also(cond bool, path patch.Path) *finding {
	if n := len(f.Settings); cond && n > 0 {
		f.Settings = append(f.Settings, result.Contributor{Path: path, Message: f.Settings[n-1].Message})
	}
	return f
}

// lookup returns the rule with the given name, which must exist.
func lookup(name result.Rule) *Rule {
	return registry[slices.IndexFunc(registry, func(r *Rule) bool { return r.Name == name })]
}

// linkSymptoms marks each finding that another one explains, and passes its harm on to that cause.
// A cause must do some harm of its own.
func (p *pass) linkSymptoms() {
	causeOf := map[*finding]*finding{}
	stemsFrom := func(f, origin *finding) bool {
		for f != nil && f != origin {
			f = causeOf[f]
		}
		return f != nil
	}
	for _, symptom := range p.found {
		for _, c := range p.found {
			harmful := c.Severity >= result.Minor || len(c.SLOs) > 0
			explains := slices.Contains(c.rule.Explains, symptom.Rule) || slices.Contains(c.explains, symptom.Rule) ||
				c.Rule == symptom.symptomOf || c.reverses && slices.Contains(symptom.rule.Explains, c.Rule)
			explains = explains && related(c, symptom) ||
				c.saturates(symptom.pilesUpAt) && !slices.Contains(symptom.rule.Explains, c.Rule)
			ranksFirst := causeOf[symptom] == nil || compareDiagnostics(c.Diagnostic, causeOf[symptom].Diagnostic) < 0
			if harmful && !symptom.independent && explains && ranksFirst && !stemsFrom(c, symptom) {
				causeOf[symptom] = c
			}
		}
	}
	for _, symptom := range p.found {
		for c := causeOf[symptom]; c != nil; c = causeOf[c] {
			symptom.CausedBy, c.SLOs = causeOf[symptom].Rule, union(c.SLOs, symptom.SLOs)
			// Diagnostics are sorted by their harm, so a cause must have at least that of its symptom to precede it.
			if symptom.Severity > c.Severity || symptom.Severity == c.Severity && symptom.Weight > c.Weight {
				c.Severity, c.Weight = symptom.Severity, symptom.Weight
			}
		}
	}
}

// saturates reports whether f is about a resource of one of the nodes that has no time to spare, or causes most of
// the delay.
func (f *finding) saturates(nodes []result.Ref) bool {
	isResource := f.Area == result.MainThread || f.Area == result.Network
	return isResource && (f.bottleneck > 0 || f.delay > dominant) &&
		slices.ContainsFunc(f.Subjects, func(r result.Ref) bool { return slices.Contains(nodes, r) })
}

// related reports whether a and b can be about the same thing. They cannot if both name keys, slots
// or hosts, and have none of those in common. Neither can the work of different workloads.
func related(a, b *finding) bool {
	compared := [][]result.RefKind{{result.KeyRef}, {result.SlotRef}, {result.NodeRef, result.ClientRef}}
	if a.Area == result.MainThread && b.Area == result.MainThread {
		compared = append(compared, []result.RefKind{result.WorkloadRef})
	}
	return !slices.ContainsFunc(compared, func(kinds []result.RefKind) bool {
		return areDisjoint(a.Subjects, b.Subjects, kinds...)
	})
}

// areDisjoint reports whether both a and b have subjects of the given kinds, but none of them in common.
func areDisjoint(a, b []result.Ref, kinds ...result.RefKind) bool {
	other := func(r result.Ref) bool { return !slices.Contains(kinds, r.Kind) }
	x, y := slices.DeleteFunc(slices.Clone(a), other), slices.DeleteFunc(slices.Clone(b), other)
	return len(x) > 0 && len(y) > 0 && !slices.ContainsFunc(x, func(r result.Ref) bool { return slices.Contains(y, r) })
}

// union returns the elements of a, followed by those of b that a lacks.
func union[T comparable](a, b []T) []T {
	a = slices.Clone(a)
	for _, x := range b {
		if !slices.Contains(a, x) {
			a = append(a, x)
		}
	}
	return a
}

// compareBools orders false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// fraction returns n/total, limited to the range from 0 to 1. It returns 0 if total is not positive.
func fraction(n, total float64) float64 {
	if !(total > 0) {
		return 0
	}
	return max(0, min(1, n/total))
}
