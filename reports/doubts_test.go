package reports

import (
	"testing"

	"hotslot/result"
)

func TestChartsMarkAPassInDoubt(t *testing.T) {
	for effect, want := range map[result.DoubtEffect]string{
		result.Marks:   "meets SLO, in doubt",
		result.Informs: "meets SLO",
	} {
		s := &result.Strategy{SLO: result.SLO{Verdict: result.Pass, Doubts: result.Doubts{{Effect: effect}}}}
		if got := VerdictNote(s, result.Quantity{}); got != want {
			t.Errorf("%s: got %q, want %q", effect, got, want)
		}
	}
}

func TestEstimatedSpeedsShareALine(t *testing.T) {
	on := func(name, nodeType, spread string) *result.Strategy {
		return &result.Strategy{Name: name, SLO: result.SLO{Doubts: result.Doubts{{
			Kind: result.EstimatedSpeed, Subjects: []result.Ref{{Name: nodeType}},
			Message: "the CPU speed of " + nodeType + " is off by " + spread,
		}}}}
	}
	got := doubtLines([]*result.Strategy{on("a", "s", "9%"), on("b", "m", "9%"), on("c", "l", "5%")})
	if len(got) != 2 || got[0].Text != "a and b: the CPU speed of s and m is off by 9%." {
		t.Errorf("got %q", got)
	}
}
