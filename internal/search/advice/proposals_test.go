package advice

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// runAndPropose runs the last strategy of a scenario once, and returns the mitigations that apply to it by name.
func runAndPropose(t *testing.T, text string) (*result.Strategy, map[string]Proposal) {
	t.Helper()
	s, err := scenario.Parse("test.toml", []byte("seeds = 1\n"+text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	a := &advisor{ctx: t.Context(), lab: lab.New(lab.Options{}), scenario: s}
	if err := a.findProblem(s.Strategies[len(s.Strategies)-1].Name); err != nil && !errors.Is(err, ErrNoProblem) {
		t.Fatal(err)
	}
	c := a.original
	all := map[string]Proposal{}
	for _, p := range slices.Concat(append(c.namedSettings(), c.proposals(true))...) {
		if option := a.search.combine(nil, p); a.search.prepare(option) {
			all[p.Name] = *option.last()
		}
	}
	return c.Result, all
}

func TestProposalsInPlainRuns(t *testing.T) {
	tier.Slow(t)
	serves := func(before, after *result.Strategy) bool {
		return after.Errors.Rate == 0 && after.Throughput.Mean >= before.Throughput.Mean
	}
	recovers := func(before, after *result.Strategy) bool {
		return !before.Accounting.Fault.Recovered && after.Accounting.Fault.Recovered
	}
	for _, test := range []struct {
		file, mitigation string
		works            func(before, after *result.Strategy) bool
	}{
		{"long-pipeline", "smaller-batches", func(_, after *result.Strategy) bool {
			return after.Errors.Rate == 0 && after.Throughput.Mean > 2500
		}},
		{"long-pipeline-workers", "smaller-batches", serves},
		{"short-node-timeout", "longer-node-timeout", serves},
		{"no-failback", "fail-back", recovers},
		{"stale-map-long-timeout", "topology-refresh", recovers},
		{"accidental-hash-tag", "remove-hash-tag", func(_, after *result.Strategy) bool {
			return after.Cost.Evicted == 0
		}},
		{"burst-on-one-tag", "spread-burst", func(_, after *result.Strategy) bool {
			return after.Workload("shop").Latency.P99.Mean < 10_000
		}},
	} {
		t.Run(test.file, func(t *testing.T) {
			text, err := os.ReadFile("../../run/diagnosis/testdata/" + test.file + ".toml")
			if err != nil {
				t.Fatal(err)
			}
			before, all := runAndPropose(t, string(text))
			p, ok := all[test.mitigation]
			if !ok || p.Caveats.Catches() != nil {
				t.Fatalf("%s: proposed %t, on the condition %q", test.mitigation, ok, p.Caveats.Catches())
			}
			if balance, ok := all["balance-slots"]; ok && p.Name == "spread-burst" && balance.Caveats.Catches() == nil {
				t.Error("balance-slots takes it for granted that the next burst has the same tag")
			}
			strategy := patch.TOML(patch.Table{Path: "strategy.changed", Settings: p.Settings})
			if after, _ := runAndPropose(t, string(text)+strategy); !test.works(before, after) {
				t.Errorf("got %v ops/s and %+v with\n%s", after.Throughput.Mean, after.Cause(), strategy)
			}
		})
	}
}

func TestProposalsRestOnDeclaredFacts(t *testing.T) {
	tier.Slow(t)
	const (
		absent  = "(not proposed)"
		counter = "mix.incr = 1\n"
		limiter = "purpose = 'rate-limiter'\ntype = 'zset'\nelements = 1000\nmix.zadd = 1\n"
		script  = "mix.evalsha = 1\nscript = ['msetnx', 'getrange', 'pexpire']\nttl = '5s'\n"
	)
	for _, test := range []struct {
		workload   string
		conditions map[string]string // for some mitigations, a part of the condition, or "" if there is none
	}{
		{counter, map[string]string{"reject-locally": absent, "buffered-counter": "a limit", "split-key": "a lock"}},
		{counter + "purpose = 'counter'", map[string]string{"reject-locally": absent, "buffered-counter": ""}},
		{limiter, map[string]string{"reject-locally": absent, "split-quota": "", "split-key": absent}},
		{limiter + "limit = '50/s'", map[string]string{"reject-locally": ""}},
		{script, map[string]string{"split-key": absent, "slower-polling": absent}},
		{script + "purpose = 'lock'", map[string]string{"split-key": absent, "slower-polling": "find the lock taken"}},
	} {
		for _, key := range []string{"rate-limit:lock", "views"} { // The name must make no difference.
			_, all := runAndPropose(t, "duration = '500ms'\nwarmup = '0s'\nnode.costs.speed = 0.1\n"+
				"[workload.w]\nkind = 'keys'\nrate = '22k/s'\nkeys = '"+key+"'\n"+test.workload)
			for name, want := range test.conditions {
				got := absent
				if p, ok := all[name]; ok {
					got = strings.Join(p.Caveats.Catches(), "; ")
				}
				if !strings.Contains(got, want) || want == "" && got != "" {
					t.Errorf("%s on %s with %q: got %q, want %q", name, key, test.workload, got, want)
				}
			}
		}
	}
}

// The older cache.r5.xlarge is a little cheaper.
func TestLargerNodeStaysInItsFamily(t *testing.T) {
	_, all := runAndPropose(t, `duration = "1s"
cluster.kind = "standalone"
node.type = "cache.r7g.large"
slo = "memory.utilization.max < 90%"
workload.w = { kind = "keys", keys = "k:%d", total_size = "9.8GB", value_size = "1MB", rate = "20/s" }`)
	if got := all["larger-node"].Settings.Get("node.type"); got != "cache.r7g.xlarge" {
		t.Errorf("got the node type %v, want cache.r7g.xlarge", got)
	}
}
