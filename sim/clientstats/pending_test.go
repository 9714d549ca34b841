package clientstats

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A pending operation counts as unanswered if it has waited longer than the slowest
// finished one, whether that one succeeded or failed.
func TestUnanswered(t *testing.T) {
	at := func(ms int) sim.Time { return sim.Time(ms) * sim.Time(time.Millisecond) }
	for _, test := range []struct {
		name   string
		status wire.Status
		took   int // latency in ms of the one operation that finishes
		want   uint64
	}{
		{"all others were fast", wire.OK, 1, 2},
		{"one was slow", wire.OK, 500, 1},
		{"one failed slowly", wire.Timeout, 500, 1},
		{"one was slower than all pending ones", wire.OK, 950, 0},
	} {
		r := NewRecorder(NewSpan(0, at(1000)))
		for _, begin := range []int{0, 100, 600, 950, 999} {
			r.Begin(at(begin))
		}
		r.End(&Outcome{Start: 0, At: at(test.took), Verdict: test.status})
		r.RecordPending(at(100))
		r.RecordPending(at(600))
		r.End(&Outcome{Start: at(950), At: at(1100)}) // ends after the run, but is not overdue
		r.CountUnanswered(MaxLatency([]*Recorder{r}))
		if got := r.Failed[wire.Unanswered]; got != test.want || r.Measured.Failed[wire.Unanswered] != got {
			t.Errorf("%s: %d are unanswered, want %d", test.name, got, test.want)
		}
		if r.InFlight() != 4 {
			t.Errorf("%s: %d are in flight, want 4", test.name, r.InFlight())
		}
	}
}
