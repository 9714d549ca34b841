package review

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/search/capacity"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

func reviewerOf(t *testing.T, o Options, set ...string) *reviewer {
	t.Helper()
	if set == nil {
		o.Simulate = smallRuns.simulate
	}
	r, err := newReviewer(parse(t, small, set...), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.stopScouts)
	return r
}

// If short runs have overestimated the size, the smaller cluster becomes the answer.
func TestSmallerClusterThatPassesWins(t *testing.T) {
	r := reviewerOf(t, Options{})
	r.add(&option{design: design{strategy: r.Strategy, shards: 5}, stage: sized, isAdmitted: true})
	o, err := r.findCheapest(t.Context(), goal{stage: tested, isAnswer: true, isWanted: (*option).canBeAnswer})
	if err != nil || o == nil || o.shards != 3 || o.stage != tested {
		t.Errorf("got %+v, %v; want 3 tested shards", o, err)
	}
}

func TestApproachWithMoreThreadsThanCores(t *testing.T) {
	for _, set := range [][]string{
		{"cluster.cores=2"},
		{"node.cpu_limit=2", "node.type=cache.r7g.large", `prices={ machine = "" }`}, // limits every type
	} {
		r := reviewerOf(t, Options{}, set...)
		o, err := r.newOption(design{strategy: r.Strategy, shards: 3, set: patch.Set("node.io_threads", 4)})
		if err != nil {
			t.Fatal(err)
		}
		if got := r.machinesOf(o); len(got) != 1 || got[0] != o.machine {
			t.Errorf("with %q, the machines are %v, want only its own", set, got)
		}
	}
}

func TestResizeAboveLargestCluster(t *testing.T) {
	r := reviewerOf(t, Options{Options: lab.Options{Operations: 1}}, "cluster.primaries=501", "cluster.replicas=0")
	if err := r.resize(t.Context(), r.unchanged, capacity.Normal); !lab.IsTooLarge(err) {
		t.Errorf("error = %v, want an attempt that exceeds the budget", err)
	}
}

// A run that was skipped is reported, but leaves the verdict alone if no option depends on it.
func TestSkippedRunKeepsVerdict(t *testing.T) {
	r := reviewerOf(t, Options{}, "slo=p99 < 1us")
	if err := r.measureToday(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.options, r.lab.Budget = append(r.options, r.unchanged), 0
	if err := lab.UnlessTooLarge(r.findMaxLoads(t.Context())); err != nil {
		t.Fatal(err)
	}
	r.phase = len(phases())
	got, err := r.report()
	if err != nil {
		t.Fatal(err)
	}
	if got.Verdict != result.Fail || !got.IsOutOfOperations {
		t.Errorf("Verdict = %s and IsOutOfOperations = %t, want fail and true", got.Verdict, got.IsOutOfOperations)
	}
}

// The row of a strategy shows the failure that rules it out.
func TestRowOfStrategyShowsItsFailure(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const patient = `strategy = { today = {}, patient.cluster.node_timeout = "30s" }`
	_, _, rest := reviewed(t, noExtras, small+patient, Options{})
	if !regexp.MustCompile(`\| patient \|.*\| Service .* \(limit 12 s\) if`).MatchString(rest) {
		t.Errorf("no row says that patient recovers too late:\n%s", rest)
	}
}

// A local cache is enough, but only if reads may be stale. Removing the hash tag is safe, but needs more shards.
func TestRemediesWithoutCaveatComeFirst(t *testing.T) {
	r := reviewerOf(t, Options{}, "client.processes=1", "workload.app.keys={a}:%d", "workload.app.count=60",
		"workload.app.rate=2400/s")
	remedies, err := r.findRemedies(t.Context(), r.unchanged, check(capacity.Estimated))
	if err != nil {
		t.Fatal(err)
	}
	var caveats []bool
	for _, changes := range remedies {
		caveats = append(caveats, new(design{changes: changes}).hasCaveat())
	}
	if len(caveats) < 2 || caveats[0] || !caveats[len(caveats)-1] {
		t.Errorf("the remedies are %+v, want one without a caveat first and one with a caveat last", remedies)
	}
}

// Twice 90 MB fill three shards to 60%. Values of half the size halve that, whether or not the strategy also
// restates the total. Short and plain runs must agree, and 20% more data must come on top.
func TestDataGrowthKeepsSavingOfStrategy(t *testing.T) {
	r, err := newReviewer(parse(t, strings.Replace(carts, "228MB", "90MB", 1)+`[strategy]
baseline = {}
smaller.workload.carts.value_size = "8KB"
restated.workload.carts = { value_size = "8KB", total_size = "45MB" }`), Options{DataGrowth: 2})
	if err != nil {
		t.Fatal(err)
	}
	for strategy, want := range map[string]float64{"baseline": 0.6, "smaller": 0.3, "restated": 0.3} {
		s, err := r.load(strategy, nil)
		if err != nil {
			t.Fatal(err)
		}
		o, err := r.newOption(r.designOf(s))
		if err != nil {
			t.Fatal(err)
		}
		check := func(f capacity.Fidelity, want float64, set ...patch.Change) {
			q := r.query(o, f)
			q.Patch = slices.Concat(q.Patch, set)
			c, err := deciding(r.searcher.Check(t.Context(), q))
			if err != nil {
				t.Fatal(err)
			}
			if math.Abs(c.Memory-want) > 0.02 {
				t.Errorf("%s with %q: memory is at %.2f in a %s run, want %.2f", strategy, set, c.Memory, c.Kind, want)
			}
		}
		check(capacity.Estimated, want)
		check(capacity.Normal, want)
		check(capacity.Normal, 1.2*want, o.dataGrowth(&r.Options).set...)
	}
}
