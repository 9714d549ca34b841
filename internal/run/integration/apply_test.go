package integration

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

const varied = `
cluster.primaries = 3
workload.w = { kind = "keys", keys = "k:%d", total_size = "10MB", rate = "1k/s", mix = { get = 0.5, del = 0.5 } }
[strategy.a]
[strategy.b]
cluster.primaries = 4
client.retries = 2
[assertions]
a = ["p99 < 1s"]
`

func load(t *testing.T, name, text string, set ...string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse(name, []byte(text), scenario.Options{Set: set})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func apply(t *testing.T, s *scenario.Scenario, v scenario.Variant) *scenario.Settings {
	t.Helper()
	changed, err := s.Apply(v)
	if err != nil {
		t.Fatal(err)
	}
	return &changed.Strategies[0].Settings
}

// From the weakest to the strongest, a value comes from the file, the shared patch, the strategy, a flag or the patch.
func TestPrecedence(t *testing.T) {
	primaries := func(n int) patch.Patch { return patch.Set("cluster.primaries", n) }
	for _, tt := range []struct {
		set  []string
		v    scenario.Variant
		want int
	}{
		{nil, scenario.Variant{}, 3},
		{nil, scenario.Variant{Shared: primaries(5), Base: "a"}, 5},
		{nil, scenario.Variant{Shared: primaries(5), Base: "b"}, 4},
		{nil, scenario.Variant{Name: "b"}, 3},
		{[]string{"cluster.primaries=6"}, scenario.Variant{Shared: primaries(5), Base: "b"}, 6},
		{[]string{"cluster.primaries=6"}, scenario.Variant{Base: "b", Patch: primaries(7)}, 7},
		{nil, scenario.Variant{Base: "b", Patch: patch.Set("cluster.primaries", patch.Default)}, 3},
	} {
		if got := apply(t, load(t, "a.toml", varied, tt.set...), tt.v).Cluster.Primaries; got != tt.want {
			t.Errorf("%+v with %q: got %d primaries, want %d", tt.v, tt.set, got, tt.want)
		}
	}
}

func TestLaterChangesSupersedeEarlierOnes(t *testing.T) {
	s := load(t, "a.toml", varied)
	p := patch.Set("rate", "5/s").Set("mix.get", 0.25).Set("mix.set", 0.75).Set("workers", 2).Under(patch.Workload("w"))
	w := apply(t, s, scenario.Variant{Base: "a", Patch: p}).Workloads[0]
	if w.Rate != 0 || w.Workers != 2 || len(w.Mix) != 2 || w.Mix[1].Command != "set" {
		t.Errorf("got a rate of %v, %d workers and the mix %v", w.Rate, w.Workers, w.Mix)
	}
	if got := scenario.WithoutSuperseded(p); !got.Equal(p[1:]) {
		t.Errorf("got %v, want the patch without its rate", got)
	}
	if s.Strategies[0].Settings.Workloads[0].Rate != 1000 || len(s.Strategies) != 2 || len(s.Assertions) != 1 {
		t.Error("the original has changed")
	}
}

func TestInvalidVariants(t *testing.T) {
	s := load(t, "a.toml", varied)
	for want, v := range map[string]scenario.Variant{
		"primaries":                {Base: "a", Patch: patch.Set("cluster.primarys", 4)},
		"unknown workload":         {Base: "a", Patch: patch.Set("workload.x.rate", "1/s")},
		"shared by all strategies": {Base: "a", Patch: patch.Set("seeds", 2)},
		"1 to 1000":                {Shared: patch.Set("cluster.primaries", 0)},
		"not valid TOML":           {Base: "a", Patch: patch.Patch{{Value: "cluster.primaries = 4"}}},
		`"c"`:                      {Base: "c"},
	} {
		if _, err := s.Apply(v); !errors.As(err, new(scenario.Errors)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want an error with %q", v, err, want)
		}
	}
}

// checkExport checks that the text from Export gives each strategy of s the settings that were simulated.
func checkExport(t *testing.T, name string, s *scenario.Scenario) {
	t.Helper()
	for _, strategy := range s.Strategies {
		longer := patch.Set("duration", strategy.Settings.Duration+time.Second).Set("load", 0.5)
		text, err := s.Export(result.PlainRun{Name: "again", Base: strategy.Name, Set: longer})
		if err != nil {
			t.Fatalf("%s: %v", strategy.Name, err)
		}
		simulated := apply(t, s, scenario.Variant{Base: strategy.Name, Patch: longer})
		hash := func(s scenario.Settings) string {
			s.Applications = nil // They describe the workloads, which are compared.
			return experiment.Hash(s)
		}
		if hash(*simulated) != hash(load(t, name, text).Strategies[0].Settings) {
			t.Errorf("%s has other settings in\n%s", strategy.Name, text)
		}
	}
}

func TestExportRepeatsWhatWasSimulated(t *testing.T) {
	for _, set := range [][]string{
		{"workload.w.value_size=1KB"}, // It changes the number of keys in a total size.
		{`workload.added={ kind = "counter", key = "c", rate = "1/s" }`},
		{"node.type=cache.r7g.large", "node.maxmemory=1GB"},
	} {
		checkExport(t, "a.toml", load(t, "a.toml", varied, set...))
	}
	const typed = "node = { type = 'cache.m7g.large', maxmemory = '1GB' }" + varied
	checkExport(t, "a.toml", load(t, "a.toml", typed, "node.type=cache.r7g.large"))
	dirs := []string{"../../../scenarios", "../../../scenarios/guides", "../../../testdata/scenarios"}
	for _, dir := range tier.Pick(t, dirs[:1], dirs) {
		tier.Files(t, dir, "*.toml", func(t *testing.T, file string) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			checkExport(t, file, load(t, file, string(text)))
		})
	}
}

func TestExportStartsFromSharedSettingsOrAKnownStrategy(t *testing.T) {
	s := load(t, "a.toml", varied, "node.io_threads=2")
	text, err := s.Export(result.PlainRun{Name: "new"})
	if err != nil || load(t, "a.toml", text).Strategies[0].Settings.Node.IOThreads != 2 {
		t.Errorf("got %v and\n%s", err, text)
	}
	if _, err := s.Export(result.PlainRun{Name: "new", Base: "c"}); err == nil {
		t.Error("an unknown strategy was accepted")
	}
}

// Settings that supersede others make the order of the layers matter.
func TestApplyMergesAsRunDoes(t *testing.T) {
	s := load(t, "a.toml", `
workload.w = { kind = "keys", keys = "k:%d", rate = "1k/s", steps = [{ at = "1s", rate = "20k/s" }] }
client.cache = { entries = 10, ttl = "5s" }
strategy.a = { workload.w.workers = 2, client.cache = "" }`, "workload.w.rate=500/s", "client.cache.entries=20")
	got, want := apply(t, s, scenario.Variant{Base: "a"}), &s.Strategies[0].Settings
	if experiment.Hash(got) != experiment.Hash(want) || got.Workloads[0].Steps != nil {
		t.Errorf("got the steps %v and the cache %+v", got.Workloads[0].Steps, got.Client.Cache)
	}
	checkExport(t, "a.toml", s)
}
