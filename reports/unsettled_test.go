package reports

import (
	"strings"
	"testing"

	"hotslot/result"
)

func TestUnsettledLines(t *testing.T) {
	for want, u := range map[string]result.Unsettled{
		`a: the busiest CPU is at 80% until 2.2 s into the run, and 40% after that. To leave out the start, ` +
			`set warmup = "5s".`: {Effect: result.CPUShifts, UntilS: 2.2, Early: 0.8, Late: 0.4},

		"take 10 s to fill":       {Effect: result.BuffersFill, UntilS: 10},
		"longer in a longer run.": {Effect: result.QueuesFill, UntilS: 1500, IsEndless: true},
		"too large to start full": {Effect: result.CachesTooLarge},
	} {
		lines := caveats(&result.Result{Strategies: []result.Strategy{{Name: "a", Unsettled: &u}}})
		if len(lines) != 1 || lines[0].Label != "UNSETTLED" || !strings.Contains(lines[0].Text, want) {
			t.Errorf("got %q, want a line with %q", lines, want)
		}
	}
}
