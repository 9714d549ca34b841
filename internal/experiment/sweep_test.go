package experiment

import (
	"context"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"hotslot/result"
	"hotslot/workloads"
)

var sweeps = flag.Int("sweeps", 1, "number of random scenarios in which to compare the capacity search with a full sweep")

// The capacity search finds the same limit as a sweep in steps of 1%, using at most 20%
// as many runs. The test allows a mismatch in one scenario out of twenty.
func TestCapacityAgainstSweeps(t *testing.T) {
	if testing.Short() {
		t.Skip("hundreds of runs")
	}
	missed, searched, swept := 0, 0, 0
	for i := range *sweeps {
		s := parse(t, randomScenario(rand.New(rand.NewPCG(uint64(i), 1))))
		c, err := Capacity(context.Background(), s, CapacityOptions{})
		if err != nil {
			t.Fatal(err)
		}
		var all []trial
		loads := []float64{0}
		strategy := &s.Strategies[0]
		for load := 0.5; load < 12; load *= 1.01 {
			at := *strategy
			at.Settings = at.Settings.ScaleLoad(load)
			all, loads = append(all, trial{at, limitsOf(s, strategy)}), append(loads, load)
		}
		sweep := &trialRunner{scenario: s, keyCache: workloads.NewCache()}
		outcomes, err := sweep.run(context.Background(), all, s.Seeds)
		if err != nil {
			t.Fatal(err)
		}
		held := 0
		for held < len(all) && outcomes[held].verdict == result.Pass {
			held++
		}
		low, high := loads[held], append(loads, math.Inf(1))[held+1]
		found := c.Strategies[0].Factor
		if within := float64(found[0]) <= high && float64(found[1]) >= low; !within {
			missed++
			t.Logf("scenario %d: the sweep holds %.3f and not %.3f, capacity found %.3f after %d runs", i, low, high, found, c.Runs)
		}
		if 5*c.Runs > sweep.runs {
			t.Errorf("scenario %d: %d runs, the sweep takes %d", i, c.Runs, sweep.runs)
		}
		searched, swept = searched+c.Runs, swept+sweep.runs
		t.Logf("%d of %d limits found in %d runs; the sweeps take %d", i+1-missed, i+1, searched, swept)
	}
	if missed > *sweeps/20 {
		t.Errorf("the search missed %d of %d limits", missed, *sweeps)
	}
}

// randomScenario returns a small scenario that is limited by a hot key, a hot primary
// or latency.
func randomScenario(r *rand.Rand) string {
	popularity := []string{"uniform", "zipf(0.8)", "zipf(1.1)", "zipf(1.4)"}[r.IntN(4)]
	keep := []string{"p99 < 400us", "p99 < 1ms", "mean < 300us", "node.utilization.max < 80%"}[r.IntN(4)]
	return fmt.Sprintf(`
duration = "50ms"
warmup   = "5ms"
[cluster]
primaries = %d
gossip    = false
[node]
costs = "round-100k"
[workload.w]
kind       = "keys"
keys       = "k%d:%%d"
count      = %d
popularity = %q
rate       = "%dk/s"
mix        = { get = 0.8, set = 0.2 }
[capacity]
slo = %q
`, 1+r.IntN(5), r.IntN(1000), 100+r.IntN(3000), popularity, 40+r.IntN(40), keep)
}
