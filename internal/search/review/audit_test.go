package review

import (
	"bytes"
	"errors"
	"io"
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/reports/page"
	"hotslot/reports/plots"
	"hotslot/reports/reviewdoc"
	"hotslot/result"
)

// This file checks that the figures of a finished review agree with each other. It reads nothing else.

// markdown returns the document of r, after writing it in every format.
func markdown(t *testing.T, r *result.Review) string {
	t.Helper()
	var md, html bytes.Buffer
	if err := errors.Join(
		reviewdoc.Document(r, true).WriteMarkdown(&md),
		reviewdoc.Document(r, false).WriteText(io.Discard, 120, false),
		page.Document(&html, reviewdoc.Document(r, true)),
		result.Encode(io.Discard, r),
	); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(html.String(), "<script>") {
		t.Error("the title is not escaped")
	}
	return md.String()
}

func audit(t *testing.T, r *result.Review) {
	t.Helper()
	if text := markdown(t, r); strings.Contains(text, "NaN") || strings.Contains(text, "%!") {
		t.Error("the document has a value that was not formatted")
	}
	for _, c := range r.Cells() {
		auditCell(t, r, c)
	}
	for i := range r.Plans {
		p := &r.Plans[i]
		auditCosts(t, r, p)
		auditDeadline(t, r, p)
		if p.Verdict == result.Pass {
			auditTests(t, r, p)
		}
	}
	if b := r.Breakdown; b != nil && (b.Month < r.Plans[0].Limit.Month || b.At != nil && b.At.Checks.Passed()) {
		t.Errorf("today's cluster breaks down in month %d, but has the limit %+v", b.Month, r.Plans[0].Limit)
	}
	passes := func(p result.Plan) bool { return p.Verdict == result.Pass }
	if (r.Verdict == result.Pass) != slices.ContainsFunc(r.Plans, passes) {
		t.Error("the review and its plans disagree on whether they pass")
	}
	if len(r.Plans) > 0 {
		if _, err := plots.ForReview(r)[0].SVG(); err != nil {
			t.Error(err)
		}
	}
}

// auditCell checks that a cell was judged by the review's limits, and that its verdict follows from its figures.
func auditCell(t *testing.T, r *result.Review, c *result.Cell) {
	t.Helper()
	for resource, use := range c.Use {
		limit := r.Limits[resource]
		isApplied := slices.ContainsFunc(c.Checks[0].SLO.Thresholds, func(th result.Threshold) bool {
			return th.Resource() == resource && math.Abs(float64(th.Limit)-limit) < 1e-6
		})
		if limit > 0 && (!isApplied || use > limit+1e-4 && c.Checks.Passed()) {
			t.Errorf("%s uses %.3f of its %s, and was not judged by the limit of %.3f", c.Name, use, resource, limit)
		}
	}
	if run := c.Checks[0]; run.Kind != result.NormalRun || run.Load != c.Load || run.Machines != c.Design.Machines {
		t.Errorf(
			"%s is for %d machines at the load %g, but has the run %+v",
			c.Name,
			c.Design.Machines,
			c.Load,
			run.Run,
		)
	}
	if m := c.Checks[0].Monthly; m != nil && m.Nodes != nil && math.Abs(*m.Nodes-c.Design.MonthlyCost) > 0.5 {
		t.Errorf("the nodes of %s cost %.0f, but %.0f in its run", c.Name, c.Design.MonthlyCost, *m.Nodes)
	}
}

// demandIn returns the lasting demand at the end of a month.
func demandIn(f result.Forecast, month int) result.Demand {
	if month == 0 {
		return result.Demand{Load: 1, Data: 1}
	}
	return result.Demand{
		Load: f.Start.Load * math.Pow(1+f.LoadGrowth, float64(month)),
		Data: f.Start.Data * math.Pow(1+f.DataGrowth, float64(month)),
	}
}

// isNear allows for rounding to three digits.
func isNear(a, b result.Demand) bool {
	return math.Abs(a.Load/b.Load-1) < 0.006 && math.Abs(a.Data/b.Data-1) < 0.006
}

// auditDeadline checks that a measured date lies between a cell that passes and one that does not, and that only a plan
// which does not pass has a date within the review.
func auditDeadline(t *testing.T, r *result.Review, p *result.Plan) {
	t.Helper()
	d := p.Limit
	if d == nil || !r.Forecast.Grows() {
		return
	}
	isMeasured := d.At != nil
	if isMeasured != (d.Month <= r.Forecast.Months) || isMeasured && p.Verdict == result.Pass {
		t.Errorf("%s has the verdict %s, and the limit %+v", outline(p), p.Verdict, d)
	}
	if d.At != nil && (d.At.Checks.Passed() || !isNear(d.At.Demand, demandIn(r.Forecast, d.Month))) {
		t.Errorf("%s misses in month %d, but its cell passes or has %+v", outline(p), d.Month, d.At.Demand)
	}
	if d.Before != nil && (!d.Before.Checks.Passed() || !isNear(d.Before.Demand, demandIn(r.Forecast, d.Month-1))) {
		t.Errorf("no cell of %s passes in the month before month %d", outline(p), d.Month)
	}
}

// auditCosts checks that the stages of a plan cover each phase once, and that its costs add up.
func auditCosts(t *testing.T, r *result.Review, p *result.Plan) {
	t.Helper()
	next, nodes, transfer := 0, 0.0, 0.0
	for _, s := range p.Stages {
		if s.First != next {
			t.Fatalf("a stage starts with phase %d, want %d", s.First, next)
		}
		next = s.Last + 1
		for _, phase := range r.Phases[s.First:next] {
			if phase.Load > s.Cell.Load || phase.Data > s.Cell.Data {
				t.Errorf("%s has %+v, but serves the phase %+v", s.Cell.Name, s.Cell.Demand, phase)
			}
			if phase.Month <= r.Forecast.Months && !isNear(phase.Demand, demandIn(r.Forecast, phase.Month)) {
				t.Errorf("month %d has %+v", phase.Month, phase.Demand)
			}
			nodes += s.Cell.Design.MonthlyCost * phase.Hours / 730
		}
		transfer += s.Cost.Transfer
	}
	if next != len(r.Phases) || math.Abs(nodes-p.Cost.Nodes) > 0.01 || math.Abs(transfer-p.Cost.Transfer) > 0.01 {
		t.Errorf(
			"%d of %d phases cost %.2f and %.2f, but the plan says %+v",
			next,
			len(r.Phases),
			nodes,
			transfer,
			p.Cost,
		)
	}
}

// auditTests checks that a plan which passes has had every test, and that the review has kept to its own rule.
func auditTests(t *testing.T, r *result.Review, p *result.Plan) {
	t.Helper()
	for i, s := range p.Stages {
		if !s.Cell.Checks.Passed() || s.Cell.Checks.Find(result.MarginRun) == nil {
			t.Errorf("%s has not passed with other seeds", s.Cell.Name)
		}
		if s.Start != nil && !s.Start.Checks.Passed() || s.Start == nil && r.Phases[s.First].Demand != s.Cell.Demand {
			t.Errorf("%s has not passed under the demand with which it begins", s.Cell.Name)
		}
		isBetweenChanges := i > 0 && s.Last+1 < r.Forecast.Months
		if isBetweenChanges && !p.Is(result.StrategyPlan) && s.Last-s.First+1 < 6 {
			t.Errorf("%s lasts only from month %d to %d", s.Cell.Name, s.First+1, s.Last+1)
		}
		if s.Design.Shards == 1 && r.Provider != "" && s.Failure == nil {
			continue
		}
		if s.Failure == nil || !s.Failure.SLO.IsMet() {
			t.Fatalf("%s has not passed a failure", s.Cell.Name)
		}
		for _, l := range s.Failure.SLO.Thresholds {
			if strings.HasPrefix(l.Expr, "recovery_time") && l.Value > 0.75*l.Limit {
				t.Errorf("%s passes, although its recovery is within 25%% of the limit", s.Cell.Name)
			}
		}
	}
	peak := "[strategy." + p.Peak().Cell.Name
	if !strings.Contains(r.Text, peak+"]") || p.Peak().Failure != nil && !strings.Contains(r.FailureTest.Text, peak) {
		t.Errorf("a saved scenario lacks %s", outline(p))
	}
	if r.Budget > 0 && p.HighestMonth > r.Budget {
		t.Errorf("a month costs %.0f, but the budget is %.0f", p.HighestMonth, r.Budget)
	}
}
