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
func (v *review) overused(c *result.Cell) []result.NodeResource {
	all := slices.DeleteFunc(slices.Clone(result.NodeResources), func(r result.NodeResource) bool {
		return v.Limits[r] == 0 || c.Use[r] <= v.Limits[r]
	})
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
	if c.HitRate > 0 {
		clauses = append(clauses, "evictions lower the hit ratio to "+text.Share.Short(c.HitRate))
	}
	return text.List(clauses) + condition(run)
}

// describeRun returns a clause that says why a run does not pass.
func describeRun(c *result.Check) string {
	t := c.Miss()
	var clause string
	switch {
	case t == nil || t.Verdict != result.Fail:
		return "it " + reports.DescribeCheck(c)
	case t.Caps(metric.Overloaded):
		clause = "the cluster cannot keep up"
	case t.Caps(metric.RecoveryTime) && c.Failure != nil:
		clause = "service does not recover within " + formatValue(t, t.Limit)
	case t.Never || t.AtLeast || t.Label == "" || !t.IsExceededBy(float64(t.Value)):
		return "it " + reports.DescribeCheck(c)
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

// misses reports whether a run exceeds a limit on the metric.
func misses(c *result.Check, id metric.ID) bool {
	return slices.ContainsFunc(c.SLO.With(result.Fail), func(t result.Threshold) bool { return t.Caps(id) })
}

// cause returns a sentence that names what makes a cell miss, such as one tenant's hash tag. It returns "" if the
// resource that runs out says it all.
func (v *review) cause(c *result.Cell) string {
	run, overused := c.Checks.Deciding(), v.overused(c)
	switch {
	case run.SLO.IsMet():
		return ""
	case len(overused) == 0:
		l := result.LimitOf(run)
		name := reports.NameBottleneck(&result.StrategyCapacity{Limit: l})
		if l.Cause() == nil || l.Unattainable() {
			return sentence(name)
		}
		return "The cause is " + text.Uncapitalize(name) + "."
	case overused[0] == result.MemoryResource:
		return unevenData(v.Today.Now)
	}
	return culprit(result.LimitOf(run))
}

// culprit returns a sentence that names the key, slot or command that keeps the busiest node busy, or "" if there is
// none.
func culprit(l result.CapacityLimit) string {
	if d := l.Cause(); d == nil || d.Rule == rule.Load || d.Area != result.MainThread {
		return ""
	}
	name := reports.NameBottleneck(&result.StrategyCapacity{Limit: l})
	return "The load is limited by " + text.Uncapitalize(name) + "."
}

// unevenData returns a sentence about the fullest shard of a cell, or "" if it has little more than the others.
func unevenData(c *result.Cell) string {
	const notable = 1.15 // times the mean
	s := c.Checks[0].Strategy
	if s == nil {
		return ""
	}
	var fullest, sum float64
	for _, n := range s.Nodes[:c.Design.Shards] {
		fullest, sum = max(fullest, n.Memory), sum+n.Memory
	}
	if fullest <= notable*sum/float64(c.Design.Shards) {
		return ""
	}
	return fmt.Sprintf("One of today's %d shards holds %s of the data.", c.Design.Shards, text.Percent(fullest/sum))
}

// explainFailure returns the sentences that say how and why a failure is not survived.
func (v *review) explainFailure(c *result.Check) string {
	d := new(result.LimitOf(c)).Cause()
	switch what := sentence(describeRun(c)); {
	case d == nil:
		return what
	case len(c.Strategy.Uncovered) == 0 || len(d.Settings) == 0:
		return joinSentences(what, sentence(d.Message))
	default:
		return joinSentences(what, sentence(strings.TrimSuffix(d.Settings[0].Message, ".")),
			ifSet("%s may step in later, which we cannot simulate.", v.Provider))
	}
}
