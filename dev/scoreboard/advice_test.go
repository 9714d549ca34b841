package main

import (
	"runtime"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

func TestLosesWork(t *testing.T) {
	serving := func(rate float64) *result.Strategy {
		return &result.Strategy{Workloads: []result.Workload{{Name: "w", Offered: rate, Throughput: rate, Work: rate}}}
	}
	for rate, want := range map[float64]bool{1000: false, 10: true, 0: true} {
		if got := losesWork(serving(rate), serving(1000)); got != want {
			t.Errorf("losesWork with %v of 1000 ops/s = %v, want %v", rate, got, want)
		}
	}
}

// At least 98% of the fixes that are said to work still do when they are rerun, and a fix is found
// for at least 95% of the faults that have one.
func TestAdvice(t *testing.T) {
	tier.Slow(t)
	board, err := Score(t.Context(), Options{Seeds: 60, Jobs: runtime.GOMAXPROCS(0)}, CheckAdvice)
	if err != nil {
		t.Fatal(err)
	}
	var judged, refuted, unfixed float64
	for _, e := range board {
		switch {
		case e.Skipped:
			continue
		case e.Miss == NoFixFound:
			unfixed++
		case e.Miss != "":
			refuted++
		}
		judged++
	}
	if refuted > 0.02*judged || unfixed > 0.05*judged || judged < float64(len(board))/2 {
		t.Errorf("of %v cases, %v fixes do not hold and %v are not found:\n%v",
			judged, refuted, unfixed, board.Misses())
	}
}
