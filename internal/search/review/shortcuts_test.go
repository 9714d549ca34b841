package review

import (
	"context"
	"sync"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// extras is a set of the phases that describe the answer of a review, and cannot change it. They take half of the time.
type extras int

const (
	maxLoads extras = 1 << iota
	assumptions
	steps

	noExtras  extras = 0
	allExtras        = maxLoads | assumptions | steps
)

// runWith is like [Run], but has only the given extras.
func runWith(t *testing.T, wanted extras, s *scenario.Scenario, o Options) (*result.Review, error) {
	if wanted == allExtras {
		return Run(t.Context(), s, o)
	}
	r, err := newReviewer(s, o)
	if err != nil {
		return nil, err
	}
	defer r.stopScouts()
	byName := map[string]extras{
		"finding the maximum loads": maxLoads,
		"varying the assumptions":   assumptions,
		"planning the steps":        steps,
	}
	r.OnStage = func(string, int, int) {
		for byName[phases()[r.phase].name]&^wanted != 0 {
			r.phase++
		}
	}
	if err := r.run(t.Context()); err != nil {
		return nil, err
	}
	return r.report()
}

// A recorder simulates each run only once, however many reviews ask for it.
type recorder struct{ results sync.Map }

// smallRuns has the runs of the reviews that start from the unchanged settings of small.
var smallRuns recorder

func (r *recorder) simulate(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
	key := experiment.Hash(s.Strategies, s.SLO, s.Seed, s.Seeds, o.MaxEvents)
	if known, ok := r.results.Load(key); ok && ctx.Err() == nil {
		for seed := range s.Seeds {
			o.Progress(seed+1, s.Seeds)
		}
		return known.(*result.Result), nil
	}
	out, err := experiment.Run(ctx, s, o)
	if err == nil {
		r.results.Store(key, out)
	}
	return out, err
}
