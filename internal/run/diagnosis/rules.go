// Package diagnosis explains what is wrong with a simulated cluster.
//
// It is modeled on golang.org/x/tools/go/analysis. Each [Rule] owns its detection and its wording,
// and names the rules that are its symptoms. [Detect] applies all rules to one run, [Merge] combines
// the diagnostics of several seeds by rule, and [Conclude] relates them to a result's SLOs.
//
// Causes come from accounting rather than from symptoms. The simulator records why every operation
// failed, where the slow ones waited, and what every main thread and network interface was used for.
// A diagnostic's weight is its measured share of that harm. Diagnostics are ordered by severity and
// weight, with causes before their symptoms, and those that explain a missed SLO before the others.
// If the evidence explains nothing, the diagnostic is [Unknown].
package diagnosis

import (
	"cmp"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/internal/text"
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

	// Metrics holds the metrics that the problem makes worse. A diagnostic explains
	// the missed SLOs on them. SLOs on latency and errors are attributed by [delay] and [tally] instead.
	Metrics []metric.ID

	// Indicator is the metric by which to rank the strategies if the problem leads the report. It is optional,
	// and replaces the usual one of the Area. It must be a compared metric, or one that package ranking measures.
	Indicator metric.ID

	// Setting, if it is set, determines those metrics even when nothing is wrong. A diagnostic that only reports a
	// missed SLO on them names it.
	Setting result.Contributor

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

	// reach limits that share and those SLOs. It is nil if any operation can meet the finding.
	reach reach

	// These fields are set by [thread.blame].
	threads int     // number of threads that the finding is about
	blocks  bool    // it says how long the work blocks them, rather than its share of their time
	amount  float64 // that time, or else all the time that the work takes, in seconds

	independent bool // the evidence shows that it is not a symptom, whatever else is found

	// reverses makes symptoms of the rules that usually explain this one. Only an independent finding may
	// set it, which rules out cycles.
	reverses bool

	explains []result.Rule // further symptoms, which the rule has only in this case
}

// Detect applies all rules to one run, whose summary is s, and stores what they find in
// s.Diagnostics and s.Accounting. Pass the diagnostics to [Merge] before using them, even if there is
// only one run. The slos argument lists the strategy's SLOs, which must be fixed limits.
func Detect(run *collect.Run, s *result.Strategy, slos []result.Condition) {
	scopes := []result.Quantity{{}} // the whole run, followed by the windows of the missed SLOs
	missed := [][]result.Condition{nil}
	for _, c := range slos {
		if _, _, separate := run.NeedsSeparateRun(c.Quantity); separate || !c.IsExceededBy(run.Value(c.Quantity)) {
			continue
		}
		scope := result.Quantity{Window: c.Quantity.Window, OutsideOutages: c.Quantity.OutsideOutages}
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
		s.Diagnostics = addExplanations(s.Diagnostics, p.diagnostics())
		if !profiled.delay.matters() {
			profiled = p
		}
	}
	sortDiagnostics(s.Diagnostics)
	run.Diagnostics = s.Diagnostics
	s.Accounting.Profile, s.Accounting.Failures = profiled.threads[0].profile(), whole.failureCounts()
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
	p.coverLoss()
	p.coverSLOs()
	p.linkSymptoms()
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
			Strains: rule.Strains(r.Name), Severity: severity, Seeds: 1, Subjects: subjects, Draft: say(format, args...)},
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

// attribute gives the findings of the running rule the SLOs that they explain, and their part of
// the harm that slow operations do. A finding without weight or effect explains no SLO.
func (p *pass) attribute(found []*finding) {
	p.limitToReach(found)
	total := 0.0
	for _, f := range found {
		total += f.delay
	}
	for _, f := range found {
		if f.Weight > 0 || f.Severity >= result.Minor {
			f.SLOs = union(f.SLOs, p.missedOn(p.rule.Metrics...))
		}
		// The test is on the sum, because a rule that finds the same fault on many nodes divides its share among them.
		if d := &p.delay; d.matters() && total >= slight && f.delay > 0 {
			switch weight := float64(min(1, f.delay) * d.scale); {
			case f.Severity == result.Failing && d.severity == result.Failing:
				// Both weights are shares of the operations that fail, so they add up.
				f.Weight = min(1, f.Weight+weight)
			case f.Severity < result.Failing && (d.severity >= f.Severity || len(d.slos) > 0):
				// The finding is now ranked by the delay. Its own weight, such as a utilization, is on another scale.
				f.Weight = weight
			}
			f.Severity, f.SLOs = max(f.Severity, d.severity), union(f.SLOs, p.movable(d.slos, f, found))
			d.explained += f.delay
		}
	}
}

// missedOn returns the missed SLOs on the given metrics.
func (p *pass) missedOn(metrics ...metric.ID) (exprs []string) {
	for _, c := range p.missed {
		if slices.Contains(metrics, c.Quantity.Metric) {
			exprs = append(exprs, c.Expr)
		}
	}
	return exprs
}

// wanted reports whether the run misses an SLO on one of the running rule's metrics. A rule then
// reports what it would otherwise consider harmless.
func (p *pass) wanted() bool { return len(p.missedOn(p.rule.Metrics...)) > 0 }

// coverLoss reports lost writes as having an unknown cause if no finding is severe enough to explain them.
func (p *pass) coverLoss() {
	if p.s.Cost.LostWrites > 0 &&
		!slices.ContainsFunc(p.found, func(f *finding) bool { return f.Severity >= result.Failing }) {
		p.rule = lookup(rule.Unknown)
		p.reportLoss(nil, "the cause of the lost writes is unknown")
	}
}

// coverSLOs reports each missed SLO that no finding explains. If its metric belongs to a single
// rule, the finding is that rule's, and otherwise the cause is unknown.
func (p *pass) coverSLOs() {
	for _, c := range p.missed {
		if slices.ContainsFunc(p.found, func(f *finding) bool { return slices.Contains(f.SLOs, c.Expr) }) {
			continue
		}
		owners := slices.DeleteFunc(slices.Clone(registry), func(r *Rule) bool {
			return !slices.Contains(p.missedOn(r.Metrics...), c.Expr)
		})
		p.rule = lookup(rule.Unknown)
		if len(owners) == 1 {
			p.rule = owners[0]
		} else if c.Quantity.Topic == metric.AboutThroughput {
			p.blameBottleneck(c) // That is a better explanation than the value.
			continue
		}
		info := c.Quantity.Metric.Info()
		value := "never reached"
		if v := p.Value(c.Quantity); text.Finite(v) {
			value = text.UnitOf(string(info.Unit)).Short(v)
		}
		f := p.report(result.Info, nil, "%s (%s) is %s", c.Quantity, info.Description, value)
		f.setting(p.rule.Setting.Path != "", p.rule.Setting.Path, "%s", p.rule.Setting.Message).SLOs = []string{c.Expr}
	}
}

// blameBottleneck makes the most harmful finding explain c, a limit on throughput, if clients can notice it and the
// offered load is not simply too low.
func (p *pass) blameBottleneck(c result.Condition) {
	load := c.Quantity // with its window and workload
	load.Metric = metric.OfferedLoad
	offered := p.Value(load) // 0 for a closed loop
	isOutOfReach := c.Quantity.Metric == metric.Throughput && !p.s.IsClosedLoop() &&
		offered > 0 && offered < float64(c.Low)
	if len(p.found) == 0 || isOutOfReach {
		return
	}
	f := slices.MinFunc(p.found, func(a, b *finding) int { return compareDiagnostics(a.Diagnostic, b.Diagnostic) })
	if f.Severity >= result.Minor {
		f.SLOs = append(f.SLOs, c.Expr)
	}
}

// lookup returns the rule with the given name, which must exist.
func lookup(name result.Rule) *Rule {
	return registry[slices.IndexFunc(registry, func(r *Rule) bool { return r.Name == name })]
}

// linkSymptoms marks each finding that another one explains, and passes its harm on to that cause.
// A cause must do some harm of its own.
func (p *pass) linkSymptoms() {
	causeOf := map[*finding]*finding{}
	for _, symptom := range p.found {
		for _, c := range p.found {
			harmful := c.Severity >= result.Minor || len(c.SLOs) > 0
			explains := slices.Contains(c.rule.Explains, symptom.Rule) || slices.Contains(c.explains, symptom.Rule) ||
				c.reverses && slices.Contains(symptom.rule.Explains, c.Rule)
			ranksFirst := causeOf[symptom] == nil || compareDiagnostics(c.Diagnostic, causeOf[symptom].Diagnostic) < 0
			if harmful && !symptom.independent && explains && related(c, symptom) && ranksFirst {
				causeOf[symptom] = c
			}
		}
	}
	for _, symptom := range p.found {
		for c := causeOf[symptom]; c != nil; c = causeOf[c] { // A test checks that Explains has no cycles.
			symptom.CausedBy, c.SLOs = causeOf[symptom].Rule, union(c.SLOs, symptom.SLOs)
			// Diagnostics are sorted by their harm, so a cause must have at least that of its symptom to precede it.
			if symptom.Severity > c.Severity || symptom.Severity == c.Severity && symptom.Weight > c.Weight {
				c.Severity, c.Weight = symptom.Severity, symptom.Weight
			}
		}
	}
}

// related reports whether a and b can be about the same thing. They cannot if both name keys, slots
// or hosts, and have none of those in common. Neither can the work of different workloads.
func related(a, b *finding) bool {
	compared := [][]result.RefKind{{result.KeyRef}, {result.SlotRef}, {result.NodeRef, result.ClientRef}}
	if a.Area == result.MainThread && b.Area == result.MainThread {
		compared = append(compared, []result.RefKind{result.WorkloadRef})
	}
	for _, kinds := range compared {
		other := func(r result.Ref) bool { return !slices.Contains(kinds, r.Kind) }
		x, y := slices.DeleteFunc(slices.Clone(a.Subjects), other), slices.DeleteFunc(slices.Clone(b.Subjects), other)
		if len(x) > 0 && len(y) > 0 &&
			!slices.ContainsFunc(x, func(r result.Ref) bool { return slices.Contains(y, r) }) {
			return false
		}
	}
	return true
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
