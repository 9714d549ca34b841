package review

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// This file judges reviews as a reader can, with nothing but plain runs.

func run(t *testing.T, text string, o scenario.Options) *result.Result {
	t.Helper()
	s, err := scenario.Parse("f.toml", []byte(text), o)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	r, err := experiment.Run(t.Context(), s, experiment.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// runLonger runs the file of a question with a seed that no review uses, and five times its duration.
func runLonger(t *testing.T, q *generatedQuestion, set []string, load float64) *result.Strategy {
	t.Helper()
	return &run(t, q.text, scenario.Options{
		Set:      append(slices.Clone(set), "hold_peak=true"),
		Load:     load,
		Seed:     new(uint64(1000)),
		Duration: new(5 * parse(t, q.text).Strategies[0].Settings.Duration),
	}).Strategies[0]
}

// missed returns the thresholds that do not pass.
func missed(s *result.Strategy) (exprs []string) {
	for _, th := range s.SLO.Thresholds {
		if th.Verdict != result.Pass {
			exprs = append(exprs, fmt.Sprintf("%s (%.4g)", th.Expr, th.Value))
		}
	}
	return exprs
}

// repeat checks that the saved scenario of a review passes, and gives exactly the numbers in the review.
func repeat(t *testing.T, r *result.Review) {
	t.Helper()
	saved := run(t, r.Text, scenario.Options{})
	if err := saved.Err(); err != nil {
		t.Errorf("the saved scenario does not pass: %v", err)
	}
	var checks result.Checks
	for _, c := range r.Cells() {
		checks = append(checks, c.Checks...)
	}
	for _, c := range checks {
		s := saved.Strategy(c.Run.Name)
		if c.Run.Seeds > 0 {
			own := scenario.Options{Strategies: []string{c.Run.Name}, Seed: &c.Run.Seed, Seeds: &c.Run.Seeds}
			s = &run(t, r.Text, own).Strategies[0]
		}
		got := []float64{s.Throughput.Mean, s.Errors.Rate, s.Cost.MemoryNeeded}
		want := []float64{c.Throughput, c.ErrorRate, c.Memory}
		if !math.IsNaN(float64(c.P99)) {
			got, want = append(got, s.Latency.P99.Mean), append(want, float64(c.P99))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: a plain run gives %v, but the review says %v", c.Run.Name, got, want)
		}
	}
}

// Each design of a plan that passes meets the SLO of the original file in a longer run with another seed, under the
// highest demand of its phases. The cheapest of them also survives its failure at the full rate.
func TestAnswersHoldInPlainRuns(t *testing.T) {
	tier.Slow(t)
	questions := generated(t, tier.Corpus(t, "208-208", "208-211"))
	if os.Getenv("HOTSLOT_SEEDS") == "" {
		questions = append(questions, imported(t), generate(firstBusySeed+2))
	}
	forQuestions(t, questions, func(t *testing.T, q *generatedQuestion, r *result.Review) {
		if r.Verdict != result.Pass && os.Getenv("HOTSLOT_SEEDS") == "" { // Other seeds may ask the impossible.
			t.Errorf("the verdict is %s, although servers can serve the demand", r.Verdict)
		}
		for i := range r.Plans {
			if p := &r.Plans[i]; p.Verdict == result.Pass {
				t.Run("tick", func(t *testing.T) { holdsInLongerRuns(t, q, r, p) })
			}
		}
		if r.Verdict == result.Pass && r.FailureTest.Text != "" {
			t.Run("full rate", func(t *testing.T) {
				own := scenario.Options{Strategies: failuresOf(t, r, r.Cheapest())}
				if err := run(t, r.FailureTest.Text, own).Err(); err != nil {
					t.Error(err)
				}
			})
		}
	})
}

// failuresOf returns the names of the strategies that the saved failure test has for p.
func failuresOf(t *testing.T, r *result.Review, p *result.Plan) (names []string) {
	for _, s := range parse(t, r.FailureTest.Text).Strategies {
		if slices.ContainsFunc(
			p.Stages,
			func(own result.Stage) bool { return strings.HasPrefix(s.Name, own.Cell.Name+"-") },
		) {
			names = append(names, s.Name)
		}
	}
	return names
}

func holdsInLongerRuns(t *testing.T, q *generatedQuestion, r *result.Review, p *result.Plan) {
	today := storedBytes(t, q, nil)
	for _, s := range p.Stages {
		set := slices.DeleteFunc(slices.Clone(s.Cell.Checks[0].Run.Set), func(c patch.Change) bool {
			return slices.Contains([]patch.Path{"load", "duration", "warmup"}, c.Path)
		}).Strings()
		phase := r.Phases[s.Last]
		if missed := missed(runLonger(t, q, set, phase.Load)); missed != nil {
			t.Errorf("%s misses %q", s.Cell.Name, missed)
		}
		// The small sets of keys do not grow.
		if ratio := storedBytes(t, q, set) / today / phase.Data; p.Changes() == nil && (ratio < 0.85 || ratio > 1.1) {
			t.Errorf("%s has %.2f times the data of its phase", s.Cell.Name, ratio)
		}
	}
}

// storedBytes returns the data of a cluster on all of its primaries, if memory is ample.
func storedBytes(t *testing.T, q *generatedQuestion, set []string) (sum float64) {
	set = append(slices.Clone(set), "node_types.huge.memory=1TB", "node.type=huge", "node.maxmemory=1TB")
	s := run(t, q.text, scenario.Options{Set: set}).Strategies[0]
	for _, n := range s.Nodes[:s.Cost.Primaries] {
		sum += n.Memory
	}
	return sum
}

// For a lasting load, a grid of plain runs finds no design that meets the SLO with headroom and is over 10% cheaper
// than the cheapest plan that passes.
func TestAgainstGrid(t *testing.T) {
	tier.Slow(t)
	questions := generated(t, tier.Corpus(t, "6-6", "6-7"))
	for _, q := range questions {
		q.Growth, q.set = 0, nil
	}
	forQuestions(t, questions, func(t *testing.T, q *generatedQuestion, r *result.Review) {
		const mostShards = 24
		limit, replicas := math.Inf(1), r.Today.Design.Replicas
		for _, p := range r.Plans {
			if d := &p.Peak().Design; p.Verdict == result.Pass && r.Closest == nil && !p.Is(result.SpreadPlan) &&
				0.9*d.MonthlyCost < limit {
				limit, replicas = 0.9*d.MonthlyCost, d.Replicas
			}
		}
		for _, nodeType := range []string{"small", "medium", "large"} {
			price := 730 * parse(t, q.text, "node.type="+nodeType).Strategies[0].Settings.Billing.Node.Amount
			for _, balance := range []string{"", "load", "memory"} {
				for shards := 3; shards <= mostShards; shards++ {
					cost := float64(shards*(1+replicas)) * price
					set := []string{
						"node.type=" + nodeType, fmt.Sprint("cluster.primaries=", shards),
						fmt.Sprint("cluster.replicas=", replicas),
					}
					if balance != "" {
						set = append(set, "cluster.balance="+balance)
					}
					if cost < limit && passesByHand(t, q, set) {
						t.Fatalf("%q passes, and costs %.0f against the plan's %.0f", set, cost, limit/0.9)
					}
				}
			}
		}
	})
}

// The grid would prove nothing if no cluster could pass it.
func TestGridAcceptsAmpleCluster(t *testing.T) {
	tier.Slow(t)
	if !passesByHand(t, generate(6), []string{"node.type=large", "cluster.primaries=6"}) {
		t.Error("six large shards do not pass")
	}
}

// passesByHand reports whether a cluster meets the SLO with headroom, also in a longer run, and meets it again
// soon after the loss of a zone.
func passesByHand(t *testing.T, q *generatedQuestion, set []string) bool {
	o := scenario.Options{
		Set:  append(slices.Clone(set), "hold_peak=true"),
		Load: q.Load,
		SLO:  []string{"node.utilization.max <= 70%"},
	}
	isOnlyCache := slices.Contains(q.features, "hit ratio") &&
		!slices.Contains(q.features, "bursts") && !slices.Contains(q.features, "rare slow command")
	if !isOnlyCache {
		o.SLO = append(o.SLO, "memory.needed <= 80%")
	}
	if !run(t, q.text, o).Strategies[0].SLO.IsMet() || !runLonger(t, q, set, q.Load).SLO.IsMet() {
		return false
	}
	o.Set = append(o.Set, "duration=15s", `event.loss={ at = "2s", do = "crash-host", node = "zone 0" }`)
	afterward := fmt.Sprintf("p99 from 12s to 16s < %dms", q.p99Limit)
	o.SLO = []string{afterward}
	s := run(t, q.text, o).Strategies[0]
	isFast := slices.ContainsFunc(s.SLO.With(result.Pass), func(l result.Threshold) bool { return l.Expr == afterward })
	return s.Accounting.Fault.Recovered && s.Accounting.Fault.RecoveryS < 10 && !s.Overloaded && isFast
}

// A lenient limit on one workload does not excuse another, all of whose operations fail.
func TestLimitOnOneWorkloadLoosensNoOther(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const bad = `workload.bad = { kind = "batch", keys = "b:%d", count = 999, size = 2, rate = "50/s", split = "none" }`
	r := reviewed(t, strings.Replace(small, "slo = [", `slo = ["errors.rate{workload: app} < 50%", `, 1)+bad, Options{})
	if r.Today.Checks.Passed() || r.Cheapest() != nil && r.Cheapest().Changes() == nil {
		t.Errorf("today's cluster passes, or the plan %q changes only servers", outline(r.Cheapest()))
	}
}
