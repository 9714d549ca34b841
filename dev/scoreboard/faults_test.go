package main

import (
	"context"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
)

func generate(t *testing.T, seed uint64, kind string) *Case {
	t.Helper()
	c, err := Generate(t.Context(), seed, kind)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// seedRange returns n consecutive seeds.
func seedRange(first uint64, n int) (seeds []uint64) {
	for i := range uint64(n) {
		seeds = append(seeds, first+i)
	}
	return seeds
}

// sharedCases holds the cases of [scoreShared], by seed.
var sharedCases = map[uint64]*Case{}

// sharedCorpus returns the number of cases for [scoreShared]. The sample has one cycle of all kinds.
func sharedCorpus(t *testing.T) int { return tier.Corpus(t, 1, 3) * len(cycle) }

// scoreShared is like [Score] for n consecutive seeds. Generating a case takes longer than most checks, so the tests
// share the cases. They must not change them, or run in parallel.
func scoreShared(t *testing.T, n int, check Check) (board Scoreboard) {
	t.Helper()
	for _, seed := range seedRange(1000, n) {
		if sharedCases[seed] == nil {
			sharedCases[seed] = generate(t, seed, KindOf(seed))
		}
		c := sharedCases[seed]
		g, err := check(t.Context(), c)
		if err != nil {
			t.Fatalf("seed %d, %s: %v", seed, c.Kind, err)
		}
		board = append(board, Entry{c, g})
	}
	return board
}

func TestSeedDeterminesCase(t *testing.T) {
	first, again, other := generate(t, 1, "hash-tag"), generate(t, 1, "hash-tag"), generate(t, 2, "hash-tag")
	if first.String() != again.String() || first.Text == other.Text {
		t.Errorf("seed 1 gave\n%v\nthen\n%v\nand seed 2 gave\n%v", first, again, other)
	}
	if _, err := Generate(t.Context(), 1, "gremlins"); err == nil {
		t.Error("an unknown kind was accepted")
	}
}

// A cure changes only what was planted, so a cure that works confirms the planted cause. A few
// leave the cluster just short of its SLO, but none in the sample does.
func TestCuresWork(t *testing.T) {
	tier.Slow(t)
	const sample = 20
	board := scoreShared(t, tier.Corpus(t, sample, len(cycle)), CheckCure)
	for _, e := range board[:sample].Misses() {
		t.Error(e)
	}
	if misses := board.Misses(); tier.IsFull() && len(misses) > len(board)/20 {
		t.Errorf("too many cures fail: %v", []Entry(misses))
	}
}

func TestShrinkKeepsFaultAndMiss(t *testing.T) {
	check := func(_ context.Context, c *Case) (Grade, error) {
		if strings.Contains(c.Text, "version = ") {
			return Grade{Miss: "names a version"}, nil
		}
		return Grade{}, nil
	}
	e, err := grade(t.Context(), 1, "cross-slot", check)
	if err != nil {
		t.Fatal(err)
	}
	small := e.Shrink(t.Context(), check).Text
	if !strings.Contains(small, "version = ") || !strings.Contains(small, `kind = "batch"`) ||
		strings.Count(small, "[workload.") != 1 {
		t.Errorf("want only the version and the batch of\n%s\ngot\n%s", e.Text, small)
	}
}
