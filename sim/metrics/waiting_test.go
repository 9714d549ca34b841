package metrics

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// Of the operations that wait when the run is over those are unanswered that have waited for longer
// than any other took, even if that one failed.
func TestUnanswered(t *testing.T) {
	at := func(ms int) sim.Time { return sim.Time(ms) * sim.Time(time.Millisecond) }
	for _, test := range []struct {
		name    string
		verdict wire.Verdict
		took    int // ms, of the operation that ends
		want    uint64
	}{
		{"all others were fast", wire.OK, 1, 2},
		{"one was slow", wire.OK, 500, 1},
		{"one failed slowly", wire.Timeout, 500, 1},
		{"one was slower than all that wait", wire.OK, 950, 0},
	} {
		r := NewRecorder(NewSpan(0, at(1000)))
		for _, begin := range []int{0, 100, 600, 950, 999} {
			r.Begin(at(begin))
		}
		r.End(&End{Start: 0, At: at(test.took), Verdict: test.verdict})
		r.Waits(at(100))
		r.Waits(at(600))
		r.End(&End{Start: at(950), At: at(1100)}) // late, and no wonder
		r.Settle(Longest([]*Recorder{r}))
		if got := r.Failed[wire.Unanswered]; got != test.want || r.Measured.Failed[wire.Unanswered] != got {
			t.Errorf("%s: %d are unanswered, want %d", test.name, got, test.want)
		}
		if r.InFlight() != 4 {
			t.Errorf("%s: %d are under way, want 4", test.name, r.InFlight())
		}
	}
}
