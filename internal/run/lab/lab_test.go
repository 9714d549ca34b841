package lab

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
	"hotslot/sim/cluster"
)

func parse(t *testing.T, text string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("a.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// trialsAt returns a trial of 1 s for each rate, in ops/s.
func trialsAt(t *testing.T, rates ...float64) (all []Trial) {
	t.Helper()
	plain, err := NewTrial(parse(t, `duration = "1s"
warmup = "0s"
cluster = { primaries = 1, gossip = false }
workload.w = { kind = "counter", key = "k", rate = "1/s" }`), scenario.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	for _, rate := range rates {
		all = append(all, plain.Scaled(rate))
	}
	return all
}

// A fake stands in for the simulator, and notes the rates that it is asked for.
type fake struct {
	mu     sync.Mutex
	rates  []float64
	errors map[float64]error // by rate
}

func (f *fake) simulate(_ context.Context, s *scenario.Scenario, _ experiment.Options) (*result.Result, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	rate := s.Strategies[0].Settings.Workloads[0].Rate
	f.rates = append(f.rates, rate)
	if err := f.errors[rate]; err != nil {
		return nil, err
	}
	return &result.Result{Strategies: []result.Strategy{{Offered: rate}}}, nil
}

func (f *fake) lab(operations float64) *Lab {
	return New(Options{Options: experiment.Options{Jobs: 1}, Operations: operations, Simulate: f.simulate})
}

func TestLongestFirstAndNeverTwice(t *testing.T) {
	var f fake
	l, trials := f.lab(0), trialsAt(t, 100, 300, 100, 200)
	for range 2 {
		results, err := l.Run(t.Context(), trials...)
		if err != nil {
			t.Fatal(err)
		}
		for i, want := range []float64{100, 300, 100, 200} {
			if got := results[i].Strategies[0].Offered; got != want {
				t.Errorf("result %d is that of %v ops/s, want %v", i, got, want)
			}
		}
	}
	if want := []float64{300, 200, 100}; !slices.Equal(f.rates, want) || l.Runs != 3 {
		t.Errorf("simulated %v in %d runs, want %v", f.rates, l.Runs, want)
	}
}

func TestOtherSeedsAndLimitsAreOtherTrials(t *testing.T) {
	var f fake
	first := trialsAt(t, 100)[0]
	reseeded := first
	reseeded.Seed++
	unlimited := first.WithoutLimits(func(threshold.Threshold) bool { return true })
	patched := first.With(patch.Set("client.retries", 1))
	if _, err := f.lab(0).Run(t.Context(), first, reseeded, unlimited, patched); err != nil || len(f.rates) != 4 {
		t.Errorf("got %d runs and %v, want 4", len(f.rates), err)
	}
}

func TestBatchRunsWhollyOrNotAtAll(t *testing.T) {
	var f fake
	l, trials := f.lab(1000), trialsAt(t, 600, 500, 300)
	if _, err := l.Run(t.Context(), trials[:2]...); !errors.Is(err, ErrOverBudget) || f.rates != nil || l.Skipped != 2 {
		t.Errorf("1,100 operations: got %v after %v, with %d skipped", err, f.rates, l.Skipped)
	}
	if _, err := l.Run(t.Context(), trials[0], trials[2]); err != nil || math.Abs(l.Budget-100) > 1 {
		t.Errorf("900 operations: got %v, with %v left", err, l.Budget)
	}
	if _, err := l.Run(t.Context(), trials[0]); err != nil {
		t.Errorf("a finished trial should be free, but got %v", err)
	}
}

func TestOversizedTrialDoesNotStopTheOthers(t *testing.T) {
	f := fake{errors: map[float64]error{300: cluster.ErrTooLarge}}
	results, err := f.lab(0).Run(t.Context(), trialsAt(t, 100, 300)...)
	if !IsTooLarge(err) || results[0] == nil || results[1] != nil {
		t.Errorf("got %v and %v", results, err)
	}
}

func TestBugOutranksSize(t *testing.T) {
	bug := errors.New("bug")
	f := fake{errors: map[float64]error{300: cluster.ErrTooLarge, 100: bug}}
	if _, err := f.lab(0).Run(t.Context(), trialsAt(t, 300, 100)...); !errors.Is(err, bug) {
		t.Errorf("got %v", err)
	}
}

// Every way to change a trial goes through the loader.
func TestInvalidTrialIsNotSimulated(t *testing.T) {
	valid := trialsAt(t, 100)[0]
	for name, trial := range map[string]Trial{
		"setting":  valid.With(patch.Set(patch.Key("cluster", "primarys"), 3)),
		"value":    valid.With(patch.Set("cluster.primaries", 0)),
		"duration": valid.Lasting(-time.Second),
		"load":     valid.Scaled(1e9),
	} {
		var f fake
		if _, err := f.lab(0).Run(t.Context(), valid, trial); !errors.As(err, new(scenario.Errors)) || f.rates != nil {
			t.Errorf("%s: got %v after %v", name, err, f.rates)
		}
	}
}

func TestSplitDividesTheBudget(t *testing.T) {
	var f fake
	l, trials := f.lab(1000), trialsAt(t, 400, 600)
	errs := make([]error, 2)
	err := l.Split(t.Context(), 2, func(ctx context.Context, i int, part *Lab) error {
		_, errs[i] = part.RunOne(ctx, trials[i])
		return nil
	})
	if err != nil || errs[0] != nil || !errors.Is(errs[1], ErrOverBudget) || math.Abs(l.Budget-600) > 1 || l.Runs != 1 {
		t.Errorf("got %v and %v, with %v left after %d runs", err, errs, l.Budget, l.Runs)
	}
}

func TestDeterminism(t *testing.T) {
	trials := trialsAt(t, 1000, 3000, 2000, 500)
	for i := range trials {
		trials[i].Seeds = 1 + i
	}
	var saved []string
	for _, jobs := range []int{1, 2, 7} {
		results, err := New(Options{Options: experiment.Options{Jobs: jobs}}).Run(t.Context(), trials...)
		if err != nil {
			t.Fatal(err)
		}
		var b strings.Builder
		for _, r := range results {
			if err := result.Write(&b, r); err != nil {
				t.Fatal(err)
			}
		}
		saved = append(saved, b.String())
	}
	if len(slices.Compact(saved)) != 1 {
		t.Error("the results depend on the number of jobs")
	}
}

func TestCompareAddsSeedsWhileItIsUnclear(t *testing.T) {
	s, err := scenario.Parse("f.toml", []byte("seeds = 2\ncluster.gossip = true"), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	control, err := NewTrial(s, scenario.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	l := New(
		Options{Simulate: func(_ context.Context, s *scenario.Scenario, _ experiment.Options) (*result.Result, error) {
			cost := result.Cost{Primaries: s.Strategies[0].Settings.Cluster.Primaries}
			return &result.Result{Strategies: []result.Strategy{{Seeds: s.Seeds, Cost: cost}}}, nil
		}},
	)
	// A change to n primaries is clear from n seeds up.
	compare := func(before, after *result.Strategy) result.Difference {
		if min(before.Seeds, after.Seeds) < after.Cost.Primaries {
			return result.IsUnclear
		}
		return result.IsBetter
	}
	for needed, want := range map[int]string{2: "better with 2", 4: "better with 4", 9: "unclear with 8"} {
		all, err := l.Compare(t.Context(), control, []patch.Patch{patch.Set("cluster.primaries", needed)}, compare)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(all[0].Difference, " with ", all[0].After.Seeds); got != want {
			t.Errorf("got %s seeds, want %s", got, want)
		}
	}
}
