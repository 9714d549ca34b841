package doubt

import (
	"strings"
	"testing"

	"hotslot/result"
)

func TestDescribeStart(t *testing.T) {
	for want, u := range map[string]result.Unsettled{
		`the busiest CPU is at 80% until 2.2 s into the run, and 40% after that; to leave out the start, ` +
			`set warmup = "5s"`: {Effect: result.CPUShifts, UntilS: 2.2, Early: 0.8, Late: 0.4},

		"take 10 s to fill":       {Effect: result.BuffersFill, UntilS: 10},
		"longer in a longer run":  {Effect: result.QueuesFill, UntilS: 1500, IsEndless: true},
		"too large to start full": {Effect: result.CachesTooLarge},
	} {
		message, remedy := describeStart(&u)
		if got := message + "; " + remedy; !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}
