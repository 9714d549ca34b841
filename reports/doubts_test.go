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
