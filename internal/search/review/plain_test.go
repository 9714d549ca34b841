package review

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports/reviewdoc"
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
func runLonger(t *testing.T, q *question, strategy string, set []string, load float64) *result.Strategy {
	t.Helper()
	return &run(t, q.text, scenario.Options{
		Strategies: []string{strategy},
		Set:        append(slices.Clone(set), "hold_peak=true"),
		Load:       load,
		Seed:       new(uint64(1000)),
		Duration:   new(5 * parse(t, q.text).Strategies[0].Settings.Duration),
	}).Strategies[0]
}

// missed returns the thresholds that do not pass.
func missed(all []result.Threshold) (exprs []string) {
	for _, th := range all {
		if th.Verdict != result.Pass {
			exprs = append(exprs, fmt.Sprintf("%s: %s (%.4g)", th.Strategy, th.Expr, th.Value))
		}
	}
	return exprs
}

// audit returns the document of r, after checking the claims that do not need a run.
func audit(t *testing.T, r *result.Review) string {
	t.Helper()
	var markdown bytes.Buffer
	if err := errors.Join(
		reviewdoc.Document(r, true).WriteMarkdown(&markdown),
		reviewdoc.Document(r, false).WriteText(io.Discard, 120, false),
		result.Encode(io.Discard, r),
	); err != nil {
		t.Fatal(err)
	}
	if o := r.Find(result.SmallerRole); o != nil && o.Checks.Passed() {
		t.Error("a smaller cluster than the first option has missed nothing")
	}
	for i, o := range r.Options {
		hasCaveat := slices.ContainsFunc(o.Changes, func(c result.Change) bool { return c.Caveat != "" })
		changesQuestion := o.Is(result.NoHeadroomRole) || o.Is(result.ValkeyRole)
		if o.Verdict == result.Pass && !changesQuestion && !hasCaveat && 1.05*o.Cost() < r.Options[0].Cost() {
			t.Errorf("option %d passes and is cheaper than the first", i+1)
		}
		for _, kind := range []result.CheckKind{result.NormalRun, result.MarginRun, result.FailureRun} {
			if c := o.Checks.Find(kind); o.Verdict == result.Pass && (c == nil || missed(c.SLO.Thresholds) != nil) {
				t.Errorf("option %d meets the target, but has not passed a %s run", i+1, kind)
			}
		}
	}
	return strings.NewReplacer(`\`, "", "&lt;", "<", "&gt;", ">", "\u00a0", " ").Replace(markdown.String())
}

// repeat checks that the saved scenario of a review passes, and gives exactly the numbers in the review.
func repeat(t *testing.T, r *result.Review) {
	t.Helper()
	saved := run(t, r.Text, scenario.Options{})
	if err := saved.Err(); err != nil {
		t.Errorf("the saved scenario does not pass: %v", err)
	}
	for _, o := range append(slices.Clone(r.Options), r.Today) {
		for _, c := range o.Checks {
			s := saved.Strategy(c.Run.Name)
			if c.Failure != nil && c.SLO.IsMet() && !s.SLO.IsMet() {
				t.Errorf("%s passes in the review, but a plain run misses %q", c.Run.Name, missed(s.SLO.Thresholds))
			}
			if c.Run.Seeds > 0 {
				own := scenario.Options{Strategies: []string{c.Run.Name}, Seed: &c.Run.Seed, Seeds: &c.Run.Seeds}
				s = &run(t, r.Text, own).Strategies[0]
			}
			cost, _ := c.Monthly.Total()
			got := []float64{s.Throughput.Mean, s.Errors.Rate, s.Cost.MemoryNeeded, s.Cost.PricePerMonth}
			want := []float64{c.Throughput, c.ErrorRate, c.Memory, cost}
			if c.Failure != nil {
				got, want = append(got, s.Accounting.Fault.RecoveryS), append(want, c.Failure.Recovery)
			} else if !math.IsNaN(float64(c.P99)) {
				got, want = append(got, s.Latency.P99.Mean), append(want, float64(c.P99))
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s: a plain run gives %v, but the review says %v", c.Run.Name, got, want)
			}
		}
	}
}

// The first option and the lower end of each maximum load meet the SLO of the original file in a longer run with
// another seed. The options have today's data and load.
func TestAnswersHoldInPlainRuns(t *testing.T) {
	tier.Slow(t)
	questions := append(generated(t, "210-212"), imported(t))
	forQuestions(t, allExtras, questions, func(t *testing.T, q *question, r *result.Review) {
		audit(t, r)
		first := &r.Options[0]
		for name, o := range map[string]*result.Option{"today": &r.Today, "option 1": first} {
			if o.Capacity == nil || o.Capacity.NoLoadPasses() {
				continue
			}
			s := runLonger(t, q, o.Strategy, o.Settings.Strings(), float64(o.Capacity.Factor[0]))
			t.Logf("the maximum load of %s is %v", name, o.Capacity.Factor)
			if missed := missed(s.SLO.Thresholds); missed != nil {
				t.Errorf("at the lower end of its maximum load, %s misses %q", name, missed)
			}
		}
		if r.Verdict == result.Pass {
			if missed := missed(
				runLonger(t, q, first.Strategy, first.Settings.Strings(), q.Load).SLO.Thresholds,
			); missed != nil {
				t.Errorf("the first option misses %q", missed)
			}
		}
		checkDataAndLoad(t, q, r)
	})
}

// checkDataAndLoad checks that each option that changes no code stores as much as today's cluster would if memory
// were ample, and is offered the same load.
func checkDataAndLoad(t *testing.T, q *question, r *result.Review) {
	measure := func(o *result.Option) (bytes, offered float64) {
		s := run(t, q.text, scenario.Options{
			Strategies: []string{o.Strategy},
			Set: append(o.Settings.Strings(),
				"node_types.huge.memory=1TB", "node.type=huge", "node.maxmemory=1TB"),
			Load: q.Load,
		}).Strategies[0]
		for _, n := range s.Nodes[:o.Shards] {
			bytes += n.Memory
		}
		return bytes, s.Offered
	}
	wantBytes, wantLoad := measure(&r.Today)
	for i, o := range r.Options {
		if slices.ContainsFunc(o.Changes, func(c result.Change) bool { return c.ChangesApplication }) {
			continue
		}
		if bytes, load := measure(&o); !(math.Abs(bytes/wantBytes-1) < 0.1 && math.Abs(load/wantLoad-1) < 0.01) {
			t.Errorf("option %d has %.0f bytes at %.0f ops/s, want %.0f at %.0f", i+1, bytes, load, wantBytes, wantLoad)
		}
	}
}

// A grid of plain runs finds no cluster that meets the SLO with headroom, and is over 10% cheaper than
// the first option.
func TestAgainstGrid(t *testing.T) {
	tier.Slow(t)
	forQuestions(t, noExtras, generated(t, "6-7"), func(t *testing.T, q *question, r *result.Review) {
		const mostShards = 24
		limit := math.Inf(1)
		if r.Verdict == result.Pass {
			limit = 0.9 * r.Options[0].Cost()
		}
		layouts := [][]string{{}, {"cluster.balance=load"}}
		if slices.Contains(q.features, "hit ratio") {
			layouts = append(layouts, []string{"workload.app.read_from=any"})
		}
		for _, nodeType := range []string{"small", "medium", "large"} {
			price := 730 * parse(t, q.text, "node.type="+nodeType).Strategies[0].Settings.Billing.Node.Amount
			for shards := 3; shards <= mostShards && 2*float64(shards)*price < limit; shards++ {
				for _, layout := range layouts {
					set := append(
						[]string{
							"node.type=" + nodeType,
							fmt.Sprint("cluster.primaries=", shards),
							"cluster.replicas=1",
						},
						layout...)
					if passesByHand(t, q, set) {
						t.Fatalf(
							"%q passes for %.0f, but the first option costs %.0f",
							set,
							2*float64(shards)*price,
							r.Options[0].Cost(),
						)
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
func passesByHand(t *testing.T, q *question, set []string) bool {
	o := scenario.Options{
		Set:  append(slices.Clone(set), "hold_peak=true"),
		Load: q.Load,
		SLO:  []string{"node.utilization.max <= 70%", "replica.utilization.max <= 70%"},
	}
	isOnlyCache := slices.Contains(q.features, "hit ratio") &&
		!slices.Contains(q.features, "bursts") && !slices.Contains(q.features, "rare slow command")
	if !isOnlyCache {
		o.SLO = append(o.SLO, "memory.needed <= 80%")
	}
	if !run(t, q.text, o).Strategies[0].SLO.IsMet() || !runLonger(t, q, "baseline", set, q.Load).SLO.IsMet() {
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
	questions := generated(t, "202-202")
	for _, q := range questions {
		q.text = strings.Replace(q.text, "slo = [", `slo = ["errors.rate{workload: app} < 50%", `, 1) + `
workload.bad = { kind = "batch", keys = "b:%d", count = 1000, size = 2, rate = "50/s", split = "none" }`
	}
	forQuestions(t, maxLoads, questions, func(t *testing.T, q *question, r *result.Review) {
		if !r.Today.Capacity.NoLoadPasses() {
			t.Errorf("today's cluster passes at %v", r.Today.Capacity.Factor)
		}
		for i, o := range r.Options {
			if o.Checks.Passed() &&
				runLonger(t, q, o.Strategy, o.Settings.Strings(), q.Load).Workload("bad").Errors.Rate > 0.001 {
				t.Errorf("option %d passes although a workload fails", i+1)
			}
		}
	})
}
