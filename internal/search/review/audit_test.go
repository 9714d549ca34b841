package review

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/reports/page"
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
	auditDeadline(t, r, r.Today.Limit)
	if b := r.Today.Breakdown; b != nil &&
		(r.Today.Limit == nil || b.Month < r.Today.Limit.Month || b.At.Checks.Passed()) {
		t.Errorf("today's cluster breaks down in month %d, but has the limit %+v", b.Month, r.Today.Limit)
	}
	if r.Plan == nil {
		if r.Verdict == result.Pass {
			t.Error("the review passes without a plan")
		}
		return
	}
	auditCosts(t, r, r.Plan)
	for i := range r.Alternatives {
		auditCosts(t, r, &r.Alternatives[i].Plan)
	}
	if r.Verdict == result.Pass {
		auditTests(t, r)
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

// auditDeadline checks that a date lies between a cell that passes and one that does not, and that the plan acts by
// then.
func auditDeadline(t *testing.T, r *result.Review, d *result.Deadline) {
	t.Helper()
	if d == nil {
		if peak := r.Today.AtPeak; r.Forecast.Grows() && r.Forecast.SaleHours == 0 && !r.Partial &&
			!peak.Checks.Passed() {
			t.Error("today's cluster misses in the last month, but has no deadline")
		}
		return
	}
	if d.At.Checks.Passed() || !isNear(d.At.Demand, demandIn(r.Forecast, d.Month)) {
		t.Errorf(
			"the deadline is month %d, but its cell has %+v and passes: %t",
			d.Month,
			d.At.Demand,
			d.At.Checks.Passed(),
		)
	}
	if d.Month > 0 && (!d.Before.Checks.Passed() || !isNear(d.Before.Demand, demandIn(r.Forecast, d.Month-1))) {
		t.Errorf("no cell passes in the month before month %d", d.Month)
	}
	for _, s := range cmp.Or(r.Plan, new(result.Plan)).Stages {
		if s.Steps != nil || r.Partial {
			break
		} else if p := r.Phases[s.Last]; p.Month >= d.Month && p.Month <= r.Forecast.Months {
			t.Errorf("the plan keeps today's cluster until month %d, but that misses in month %d", p.Month, d.Month)
		}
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

// auditTests checks that a plan which passes has had every test.
func auditTests(t *testing.T, r *result.Review) {
	t.Helper()
	for i := range r.Plan.Stages {
		s := &r.Plan.Stages[i]
		if !s.Cell.Checks.Passed() || s.Cell.Checks.Find(result.MarginRun) == nil {
			t.Errorf("%s has not passed with other seeds", s.Cell.Name)
		}
		if s.Cell.Design.Shards == 1 && r.Provider != "" && s.Failure == nil {
			continue
		}
		if s.Failure == nil || !s.Failure.SLO.IsMet() {
			t.Fatalf("%s has not passed a failure", s.Cell.Name)
		}
		if s == r.Plan.Peak() && (s.Failure.Kind != result.FailureRun || s.Failure.Load != s.Cell.Load) {
			t.Errorf("%s has not had a failure at its peak", s.Cell.Name)
		}
	}
	if r.Budget > 0 && r.Plan.HighestMonth > r.Budget {
		t.Errorf("a month costs %.0f, but the budget is %.0f", r.Plan.HighestMonth, r.Budget)
	}
}
