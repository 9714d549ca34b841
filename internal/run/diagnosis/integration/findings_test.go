package diagnosis_test

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// variant runs a file in ../testdata after replacing each old string with a new one.
func variant(t *testing.T, name string, oldNew ...string) *result.Strategy {
	t.Helper()
	text, err := os.ReadFile("../testdata/" + name + ".toml")
	if err != nil {
		t.Fatal(err)
	}
	for pair := range slices.Chunk(oldNew, 2) {
		if !strings.Contains(string(text), pair[0]) {
			t.Fatalf("%s does not contain %s", name, pair[0])
		}
	}
	r := run(t, name+".toml", []byte(strings.NewReplacer(oldNew...).Replace(string(text))))
	return &r.Strategies[0]
}

func TestLeadingFindingOfVariants(t *testing.T) {
	tier.Slow(t)
	for _, test := range []struct {
		file   string
		oldNew []string
		want   result.Rule
	}{
		{"stale-map-long-timeout", []string{`"90s"`, `"35s"`}, "stale-slot-map"},
		{"stale-map-long-timeout", []string{`"90s"`, `"70s"`}, "stale-slot-map"},
		{"stale-map-long-timeout", []string{`"90s"`, `"300s"`}, "stale-slot-map"},
		{"long-pipeline", []string{"3000", "300", "400us", "4ms", "3k/s", "300/s"}, "long-pipeline"},
		{"long-pipeline", []string{"3k/s", "12k/s", "3000", "500"}, "slow-command"}, // too much work in any case
		{"burst-on-one-tag", []string{"5000", "2", "15_000", "2", "= 100", "= 200_000"}, "slow-command"},
		{"idle-hot-tag", []string{"count = 50", "count = 1"}, "hot-key"},
		{"redirects-after-handover", []string{"p99 < 1.2ms", "p90 < 1.2ms"}, "redirects"},
		{"slowest-of-many-nodes", []string{"size    = 150", "size = 8", "450us", "330us", "500ms", "2s", "200ms", "1s"},
			"split-batches"},
		{"refresh-lock", []string{"pool = {", "pool = { blocking = true,"}, "topology-queries"},
		{"one-busy-primary", []string{"40_000", "1"}, "hot-key"},
		{"short-node-timeout", []string{`"500ms"`, `"15s"`}, "fork"},
	} {
		if got := variant(t, test.file, test.oldNew...).Cause(); got == nil || got.Rule != test.want {
			t.Errorf("%s with %q: got %+v, want %s", test.file, test.oldNew, got, test.want)
		}
	}
}

// With a node timeout of 5 s and a client timeout of 1 s, each outage takes 6 to 11 s.
func TestSeparateOutages(t *testing.T) {
	s := variant(t, "two-outages")
	f := s.Accounting.Fault
	if len(f.Outages) != 2 || !f.Recovered {
		t.Fatalf("got %+v, want two outages and a recovery", f)
	}
	longest := 0.0
	for i, start := range []float64{2, 30} {
		o := f.Outages[i]
		if o.FromS != start || o.ToS < start+6 || o.ToS > start+11 {
			t.Errorf("the outage from %v s is %+v", start, o.Period)
		}
		longest = max(longest, o.ToS-o.FromS)
	}
	if metric := s.Control.Recovery.Mean / 1e6; math.Abs(metric-longest)+math.Abs(f.RecoveryS-longest) > 1e-6 {
		t.Errorf("recovery_time is %v s and the story says %v s, want %v s", metric, f.RecoveryS, longest)
	}
}

func TestRecoveryIncludesTheClients(t *testing.T) {
	s := variant(t, "stale-map-long-timeout")
	f := s.Accounting.Fault
	if s.Control.Uncovered > 0 || f.Recovered || math.Abs(f.FinalErrorRate-1.0/3) > 0.05 {
		t.Errorf("got %+v, want every slot served and a third of the operations failing", f)
	}
}

func TestTimeToFullMatchesALongRun(t *testing.T) {
	tier.Slow(t)
	predicted := variant(t, "growing-hash").FirstToFill().MemoryFullS
	actual := variant(t, "growing-hash", `"5s"`, `"600s"`).Cause().Period.FromS
	if math.Abs(predicted-actual) > 0.2*actual {
		t.Errorf("the short run extrapolates %.0f s, but writes fail from %.0f s", predicted, actual)
	}
}

func TestFindingExplainsOnlyTheObjectivesThatItTouches(t *testing.T) {
	const carts, before = "p99{workload: carts} < 5ms", "p99 from 0s to 1500ms < 100us"
	for name, oldNew := range map[string][]string{
		"another workload": nil,
		"another time":     {"p99{workload: logins} < 100us", before},
	} {
		if got := variant(t, "stall-on-another-shard", oldNew...).Cause(); !slices.Equal(got.SLOs, []string{carts}) {
			t.Errorf("%s: %q explains %q, want only %q", name, got.Message, got.SLOs, carts)
		}
	}
}

func TestLightLoadOnOnePrimaryIsNoFinding(t *testing.T) {
	if got := variant(t, "one-busy-primary", "105k/s", "10k/s").Cause(); got != nil {
		t.Errorf("got %q, want no finding", got.Message)
	}
}

func TestLazyFlushDoesNotBlockTheReplica(t *testing.T) {
	tier.Slow(t)
	s := variant(t, "slow/replica-frees-old-data", "[node]", "[node]\nreplica_lazy_flush = true")
	if got := s.Cause(); got != nil {
		t.Errorf("got %q, want no finding", got.Message)
	}
}

func TestUnfinishedOutage(t *testing.T) {
	tier.Slow(t)
	const slo = `["recovery_time < 10s", "p99 outside outages < 5ms"]`
	s := variant(t, "another-reason-to-miss", slo, `["errors.rate outside outages == 0", "p99 outside outages < 5ms"]`)
	for _, stated := range s.SLO.Thresholds[:2] {
		if stated.Verdict != result.Pass {
			t.Errorf("%s is %v, although no operation is slow or fails before the crash", stated.Expr, stated.Value)
		}
	}
	// The run ends long before the default limit on recovery_time, which a longer one may meet.
	if got := variant(t, "another-reason-to-miss", slo, "[]").SLO.Verdict; got != result.Inconclusive {
		t.Errorf("the verdict of the defaults is %v, want %v", got, result.Inconclusive)
	}
}

func TestBigKeyStartsAtOneMiB(t *testing.T) {
	for size, want := range map[string]bool{"1048575B": false, "1MiB": true} {
		s := variant(t, "big-string", `"20MB"`, `"`+size+`"`, `"3s"`, `"200ms"`, "5k/s", "100/s")
		got := slices.ContainsFunc(s.Diagnostics, func(d result.Diagnostic) bool { return d.Rule == "big-key" })
		if got != want {
			t.Errorf("a value of %s is reported as a big key: %t, want %t", size, got, want)
		}
	}
}

// With 24 batches per second, the consumers can take 20% more than arrives. With 6, they take 30% of it.
func TestListGrowsOnlyIfItsConsumersFallBehind(t *testing.T) {
	for seed := range tier.Pick(t, 3, 12) {
		for rate, want := range map[string]bool{`"24/s"`: false, `"6/s"`: true} {
			s := variant(t, "drained-list", "seed     = 2", fmt.Sprint("seed = ", seed), `"24/s"`, rate,
				"20k/s", "2k/s", "1000", "100")
			if got := s.Diagnostic(result.Info, "growing-collection") != nil; got != want {
				t.Errorf("seed %d, %s batches: the list grows: %t, want %t", seed, rate, got, want)
			}
		}
	}
}

func TestShorterOfTimeoutAndDeadlineIsNamed(t *testing.T) {
	s := variant(t, "storm-after-stall", "\ntimeout = \"1s\"", "\ntimeout = \"5s\"\ndeadline = \"100ms\"",
		`"20s"`, `"6s"`)
	if got := s.Cause().Settings; len(got) == 0 || got[0].Path != "client.deadline" {
		t.Errorf("%q names the settings %v, want client.deadline first", s.Cause().Message, got)
	}
}

func TestMaxClientsIsASymptomOnlyIfConnectionsPileUp(t *testing.T) {
	for name, test := range map[string]struct {
		oldNew    []string
		isSymptom bool
	}{
		"one link":           {nil, true},
		"all links":          {[]string{`"profile"`, "'k:%d'\ncount = 1000", "3k/s", "9k/s"}, true},
		"main thread":        {[]string{"20KB", "20B", "node.max", "node.costs.speed = 0.01\nnode.max"}, true},
		"pools too large":    {[]string{"processes = 10", "processes = 10, connections = 100"}, false},
		"too many processes": {[]string{"processes = 10", "processes = 1000"}, false},
		"too many workers":   {[]string{`rate = "3k/s"`, "workers = 1000\nthink_time = '100ms'"}, false},
		"no saturation":      {[]string{"20KB", "20B", "node.max", "network.latency = '150ms'\nnode.max"}, false},
	} {
		s := variant(t, "link-fills-maxclients", test.oldNew...)
		d := s.Diagnostic(result.Info, "maxclients")
		if d == nil || (d.CausedBy != "") != test.isSymptom || test.isSymptom && s.Cause().Rule != d.CausedBy {
			t.Errorf("%s: got %+v, and the cause %+v", name, d, s.Cause())
		}
	}
}
