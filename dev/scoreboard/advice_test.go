package main

import (
	"fmt"
	"slices"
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
// for at least 95% of the faults that have one. Each case of the sample has a fix that holds.
func TestAdvice(t *testing.T) {
	tier.Slow(t)
	sample := []uint64{2, 11, 13, 24, 35, 46, 57}
	seeds := tier.Corpus(t, sample, seedRange(0, 60))
	board := make(Scoreboard, len(seeds))
	t.Run("seed", func(t *testing.T) {
		for i, seed := range seeds {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				e, err := grade(t.Context(), seed, KindOf(seed), CheckAdvice)
				if err != nil {
					t.Fatal(err)
				}
				if slices.Contains(sample, seed) && (e.Miss != "" || e.Skipped) {
					t.Errorf("want a fix that holds, got %v (skipped: %t)", e, e.Skipped)
				}
				board[i] = e
			})
		}
	})
	if !tier.IsFull() || t.Failed() {
		return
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
