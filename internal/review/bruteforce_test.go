package review

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"hotslot/internal/capacity"
	"hotslot/internal/experiment"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A bruteForce judges clusters by full runs. It shares no search or estimate with the review.
type bruteForce struct {
	*testing.T
	*question
	review   *result.Review
	searcher *capacity.Searcher
}

// The recommended cluster meets the target in a full run and has the same survival verdicts there.
// No cluster that is more than 10% cheaper does, and the maximum throughput is within 5%.
func TestAgainstBruteForce(t *testing.T) {
	tier.Slow(t)
	for _, seed := range seeds(t, 11) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			q := generate(seed, true)
			q.Operations = 20e6
			r, err := Run(t.Context(), parse(t, q.text), q.Options)
			if err != nil {
				t.Fatalf("%v\n%s", err, q.text)
			}
			markdown := recompute(t, r)
			b := &bruteForce{t, q, r, capacity.NewSearcher(parse(t, q.text), experiment.Options{})}
			b.checkMaxThroughput()
			if p := r.Proposed; p != nil {
				t.Logf("%v: %s %q for %.0f", q, r.Verdict, p.Settings, p.Cost())
				b.checkProposed()
			} else {
				t.Logf("%v: %s", q, r.Verdict)
			}
			b.checkCheaper()
			if t.Failed() {
				t.Log(q.text, markdown)
			}
		})
	}
}

func (b *bruteForce) check(q capacity.Query) *capacity.Check {
	c, err := b.searcher.Check(b.Context(), q)
	if err != nil {
		b.Fatal(err)
	}
	return c
}

// servesPeak reports whether the cluster with the given overrides meets the target while nothing fails.
func (b *bruteForce) servesPeak(set []string) (*capacity.Check, bool) {
	target := b.review.Target
	c := b.check(capacity.Query{
		Set:        set,
		Load:       b.Load,
		Margin:     target.Margin,
		MaxCPU:     target.MaxCPU,
		MaxNetwork: target.MaxNetwork,
		Snapshot:   true,
	})
	return c, c.Passed && c.Strategy.Cost.MemoryNeeded <= target.MaxMemory
}

func (b *bruteForce) survives(set []string, nodes string) bool {
	f, err := b.searcher.CheckFailure(b.Context(), capacity.Query{
		Set:  set,
		Load: b.Load,
		Kill: nodes,
	})
	if err != nil {
		b.Fatal(err)
	}
	return f.Survives
}

func (b *bruteForce) checkMaxThroughput() {
	most := b.review.Current.MaxLoad
	if most > 0 && !b.check(capacity.Query{Load: most / 1.05}).Passed {
		b.Errorf("the maximum load of %g is more than 5%% too high", most)
	}
	if b.check(capacity.Query{Load: max(0.05, most/0.95)}).Passed {
		b.Errorf("the maximum load of %g is more than 5%% too low", most)
	}
}

func (b *bruteForce) checkProposed() {
	p := b.review.Proposed
	if c, ok := b.servesPeak(p.Settings); !ok {
		b.Errorf("a full run misses the target: %q, memory %.3f", c.Limit.SLO.Expr, c.Strategy.Cost.MemoryNeeded)
	} else if got, want := p.Monthly.TransferBytes, c.Strategy.Cost.Monthly.TransferBytes; math.Abs(got/want-1) > 0.1 {
		b.Errorf("the cross-zone transfer is %.3g bytes, but %.3g in a full run", got, want)
	}
	for _, f := range p.Failures {
		if got := b.survives(p.Settings, f.Outcome.Nodes); got != f.Survives() {
			b.Errorf("survives the loss of a %s: %v in a full run, but %v in the review", f.Kind, got, f.Survives())
		}
	}
}

// checkCheaper tries every machine and number of replicas, with every number of shards that would
// be more than 10% cheaper than the recommendation. It changes nothing in the application.
func (b *bruteForce) checkCheaper() {
	const mostShards = 40
	limit := math.Inf(1)
	if b.review.Verdict.MeetsTarget() {
		limit = b.review.Proposed.Cost() / 1.1
		if slices.ContainsFunc(b.review.Proposed.Changes, func(c result.Change) bool { return c.IsMitigation }) {
			limit *= 1.2
		}
	}
	machines := []string{"node.type=small", "node.type=medium", "node.type=large"}
	if b.review.Current.NodeType == "" {
		machines = []string{"node.cpu_limit=0.5", "node.cpu_limit=1", "node.cpu_limit=1.5", "node.cpu_limit=2"}
	}
	for _, machine := range machines {
		for replicas := 1; replicas <= b.review.Current.Replicas; replicas++ {
			for shards := mostShards; shards >= 3; shards-- {
				set := append(slices.Clone(b.review.Current.Settings), machine,
					fmt.Sprint("cluster.replicas=", replicas), fmt.Sprint("cluster.primaries=", shards))
				set, cost := b.withMemory(set, shards)
				if cost *= float64(shards * (1 + replicas)); cost > limit || set == nil {
					continue
				}
				c, ok := b.servesPeak(set)
				if ok && b.survives(set, capacity.BusiestPrimary) && b.survives(set, "zone 0") {
					b.Errorf("%q meets the target for %.0f", set, cost)
					return
				}
				if math.IsInf(limit, 1) ||
					!ok && c.Strategy != nil && (c.Limit.DuringSnapshot || meanCPU(c.Nodes) > b.review.Target.MaxCPU) {
					break // Fewer shards would be busier still.
				}
			}
		}
	}
}

// withMemory adds the least memory that a pod needs to set, and returns the monthly price of a node.
// It returns nil overrides if the data does not fit.
func (b *bruteForce) withMemory(set []string, shards int) ([]string, float64) {
	target, today := b.review.Target, b.review.Current
	s := parse(b.T, b.text, today.Settings...)
	needed := today.Peak.Memory * float64(s.Strategies[0].Settings.Node.Maxmemory) * float64(today.Shards) /
		float64(shards) / target.MaxMemory
	gib := math.Ceil(needed / 0.75 / (1 << 30))
	if today.NodeType == "" {
		set = append(set, fmt.Sprintf("node.memory_limit=%.0fGiB", gib))
	}
	s = parse(b.T, b.text, set...)
	settings := &s.Strategies[0].Settings
	if gib > 32 || needed > 1.02*float64(settings.Node.Maxmemory) {
		set = nil
	}
	return set, 730 * settings.Billing.Node.Amount
}

// meanCPU returns the mean utilization of the primaries.
func meanCPU(nodes []result.Node) float64 {
	sum, n := 0.0, 0.0
	for _, node := range nodes {
		if node.Role == "primary" {
			sum, n = sum+max(node.Utilization, node.Quota), n+1
		}
	}
	return sum / n
}
