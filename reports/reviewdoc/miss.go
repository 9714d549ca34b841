package reviewdoc

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// overused returns the resources that exceed their limits in a cell, the worst first.
func (v *review) overused(c *result.Cell) (all []result.NodeResource) {
	for _, r := range result.NodeResources {
		if v.Limits[r] > 0 && c.Use[r] > v.Limits[r] {
			all = append(all, r)
		}
	}
	slices.SortStableFunc(all, func(a, b result.NodeResource) int {
		return cmp.Compare(c.Use[b]/v.Limits[b], c.Use[a]/v.Limits[a])
	})
	return all
}

// formatUse formats the use of a resource, with a decimal if it would otherwise look like its limit.
func (v *review) formatUse(c *result.Cell, r result.NodeResource) string {
	if text.Percent(c.Use[r]) == text.Percent(v.Limits[r]) {
		return text.Share.Short(c.Use[r])
	}
	return text.Percent(c.Use[r])
}

// describeMiss returns a clause that says why a cell does not pass, such as "memory is at 88% (limit 80%)".
func (v *review) describeMiss(c *result.Cell) string {
	if c.RejectsWrites {
		return "memory is full and writes fail"
	}
	var clauses []string
	for _, r := range v.overused(c) {
		clauses = append(clauses,
			fmt.Sprintf("%s is at %s (limit %s)", r, v.formatUse(c, r), text.Share.Short(v.Limits[r])))
	}
	run := c.Checks.Deciding()
	if clauses == nil {
		return describeRun(run)
	}
	if c.HitRate > 0 && c.Use[result.MemoryResource] > 1 {
		clauses = append(clauses, "evictions lower the hit ratio to "+text.Share.Short(c.HitRate))
	}
	if !c.IsServing() {
		clauses = append(clauses, "requests queue up")
	}
	return text.List(clauses) + condition(run)
}

// describeRun returns a clause that says why a run does not pass.
func describeRun(c *result.Check) string {
	t := c.Miss()
	var clause string
	switch {
	case t != nil && t.Verdict != result.Fail && t.Label != "" && t.N > 1 && t.Reason == "":
		clause = fmt.Sprintf("%s is too close to its limit of %s", t.Label, formatValue(t, t.Limit))
	case t != nil && t.Verdict != result.Fail && t.Label != "":
		return fmt.Sprintf("the runs do not show that %s meets its limit of %s", t.Label, formatValue(t, t.Limit)) +
			condition(c) + ifSet(" (%s)", t.Reason)
	case t == nil || t.Verdict != result.Fail:
		return "the cluster " + reports.DescribeCheck(c)
	case t.Caps(metric.Overloaded):
		clause = "the cluster cannot keep up"
	case t.Caps(metric.RecoveryTime) && c.Failure != nil:
		clause = "service does not recover within " + formatValue(t, t.Limit)
	case t.Never || t.AtLeast || t.Label == "" || !t.IsExceededBy(float64(t.Value)):
		return "the cluster " + reports.DescribeCheck(c)
	case t.Op.IsGreater():
		clause = fmt.Sprintf("%s is %s (minimum %s)", t.Label, formatValue(t, t.Value), formatValue(t, t.Limit))
	default:
		clause = fmt.Sprintf("%s is %s (limit %s)", t.Label, formatValue(t, t.Value), formatValue(t, t.Limit))
	}
	if c.Failure != nil {
		return clause + " if " + c.Failure.Name() + " fails"
	}
	return clause + condition(c)
}

// condition returns a phrase for a run that is not a normal one, with a leading space.
func condition(c *result.Check) string {
	switch c.Kind {
	case result.MarginRun:
		return " with a safety margin"
	case result.SnapshotRun:
		return " during a snapshot or AOF rewrite"
	}
	return ifSet(" %s", reports.RunConditions[c.Kind])
}

// formatValue formats a value in the unit of t.
func formatValue(t *result.Threshold, value result.Number) string {
	if !text.Finite(float64(value)) {
		return text.Unknown
	}
	return text.MetricUnit(t.Quantity.Metric, t.Unit).Short(float64(value))
}

// cause returns a sentence that names what makes a cell miss, such as one tenant's hash tag. It returns "" if the cell
// does not fail, or if a resource runs out and nothing stands out.
func (v *review) cause(c *result.Cell) string {
	run, overused := c.Checks.Deciding(), v.overused(c)
	if run.SLO.Verdict != result.Fail {
		return ""
	}
	if overused != nil {
		return sentence(reports.DescribeCulprit(run, overused[0]))
	}
	l := result.LimitOf(run)
	name := reports.NameBottleneck(&result.StrategyCapacity{Limit: l})
	switch {
	case l.Cause() == nil || l.Unattainable():
		return sentence(name)
	case l.Cause().Rule == rule.Unknown:
		return "We have not found the cause."
	}
	return "The cause is " + text.Uncapitalize(name) + "."
}

// explainFailure returns the sentences that say how and why a failure is not survived, or may not be.
func (v *review) explainFailure(c *result.Check) string {
	if t := c.Miss(); t != nil && t.Verdict == result.Inconclusive && !t.IsExceededBy(float64(t.Value)) {
		return fmt.Sprintf("If %s fails, %s is %s at a reduced load, which does not show that it stays within %s.",
			c.Failure.Name(), cmp.Or(t.Label, t.Expr), formatValue(t, t.Value), formatValue(t, t.Limit)) +
			ifSet(" %s", sentence(t.Reason))
	}
	what := describeRun(c)
	if c.Kind != result.LightFailureRun {
		what += " under load"
	}
	why := ""
	if d := c.Strategy.Diagnostic(result.Minor, rule.NoQuorum, rule.NoReplica); d != nil && len(d.Settings) > 0 {
		why = d.Settings[0].Message // It names the layout, whereas the finding only describes the outage.
	} else if d := new(result.LimitOf(c)).Cause(); d != nil {
		why = d.Message
	}
	return joinSentences(sentence(what), sentence(strings.TrimSuffix(why, ".")))
}
