package experiment

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"hotslot/internal/run/compare"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// When there is no true difference, repeated testing must find one in at most 5% of
// experiments. Fixed-sample intervals would find one far more often.
func TestAnytimeMeanFalsePositiveRate(t *testing.T) {
	tier.Slow(t)
	const experiments = 4000
	false95 := func(mean compare.Estimator) float64 {
		random, found := rand.New(rand.NewPCG(1, 2)), 0
		for range experiments {
			var x []float64
			for n := scenario.MinAutoSeeds; len(x) < scenario.MaxAutoSeeds; n += max(2, n/4) {
				for len(x) < min(n, scenario.MaxAutoSeeds) {
					x = append(x, random.NormFloat64())
				}
				if m := mean(x); m.Low > 0 || m.High < 0 {
					found++
					break
				}
			}
		}
		return float64(found) / experiments
	}
	if share := false95(compare.AnytimeMean); share > 0.05 || share < 0.005 {
		t.Errorf("%.1f%% of the experiments find a difference", 100*share)
	}
	if share := false95(compare.StudentMean); share < 0.1 {
		t.Errorf("intervals for a fixed number find one in %.1f%%", 100*share)
	}
}

const shop = `
seeds    = "auto"
duration = "20ms"
warmup   = "5ms"
node.costs.pause_rate = "0/s" # One pause would decide the P99 of so short a run.
[cluster]
primaries = 1
gossip    = false
[workload.w]
kind  = "keys"
keys  = "k:%d"
rate  = "20k/s"
mix   = { get = 1.0 }
[strategy.baseline]
[strategy.again]
[strategy.more.workload.w]
rate = "30k/s"
[assertions]
baseline = "throughput > LIMIT"
`

// runShop runs the shop scenario with the given limit on its throughput.
func runShop(t *testing.T, limit string, jobs int) *result.Result {
	t.Helper()
	return run(t, parse(t, strings.Replace(shop, "LIMIT", limit, 1)), Options{Jobs: jobs})
}

// With seeds = "auto", the number of seeds depends only on the results, not on parallelism.
func TestAutoSeeds(t *testing.T) {
	tier.Slow(t)
	easy, hard := runShop(t, "10k/s", 1), runShop(t, "19k/s", 1)
	if len(easy.Seeds) >= len(hard.Seeds) || len(hard.Auto.Undecided) > 0 ||
		!reflect.DeepEqual(hard.Auto.LastUndecided, []string{"throughput > 19k/s for baseline"}) {
		t.Errorf("a clear threshold takes %d seeds, a close one %d: %+v", len(easy.Seeds), len(hard.Seeds), hard.Auto)
	}
	if again := runShop(t, "19k/s", 5); !reflect.DeepEqual(result.Rounded(again), result.Rounded(hard)) {
		t.Errorf("the result differs with five jobs: %+v, %d seeds", again.Auto, len(again.Seeds))
	}
}

func TestAutoSeedsGiveUp(t *testing.T) {
	tier.Slow(t)
	none := runShop(t, "20k/s", 3)
	if len(none.Seeds) != scenario.MaxAutoSeeds || len(none.Auto.Undecided) != 1 ||
		none.Assertions[0].Verdict != result.Inconclusive {
		t.Errorf("a value equal to the limit must stay undecided; got %d seeds: %+v", len(none.Seeds), none.Auto)
	}
}
