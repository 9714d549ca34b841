package experiment

import (
	"slices"
	"strings"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/run/collect"
	"hotslot/internal/run/stretch"
	"hotslot/result"
)

func TestCausesAtTheStartOfLongWork(t *testing.T) {
	cause := func(r result.Rule, node, slo string) result.Diagnostic {
		return result.Diagnostic{Rule: r, Severity: result.Degraded, SLOs: []string{slo},
			Subjects: []result.Ref{{Kind: result.NodeRef, Name: node}}, Draft: []result.Span{{Text: node}}}
	}
	first := &collect.Run{Diagnostics: []result.Diagnostic{
		cause(rule.Unknown, "a", "max"), cause(rule.Fork, "a", "p99"), cause(rule.Fork, "b", "p50"),
	}}
	p := projector{first: measured{Run: first, spec: new(runSpec)}, works: make([]stretch.Work, 1),
		worst: reading{Stretch: new(stretch.Stretch)}}
	out := new(sample)
	out.Diagnostics = []result.Diagnostic{cause(rule.Fork, "a", "max")}
	p.apply(out)
	var got []string
	for _, d := range out.Diagnostics {
		got = append(got, strings.Join(d.SLOs, " ")+": "+d.Draft[0].Text)
	}
	if want := []string{"max p99: a", "p50: at the start of the run, "}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
