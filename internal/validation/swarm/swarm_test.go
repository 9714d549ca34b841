package swarm

import (
	"context"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim"
)

// TestRun runs some seeds, one of which tells more of what went wrong than a sentence.
func TestRun(t *testing.T) {
	seeds := 60
	if testing.Short() {
		seeds = 10
	}
	all, err := Run(t.Context(), Options{Seed: 1, Seeds: seeds, Twice: true}, experiment.Shard{}, func(*Failure) {})
	if err != nil {
		t.Fatal(err)
	}
	tally := all.Tally
	for _, f := range all.Failures {
		t.Errorf("%v\n%s", f, f.Scenario)
	}
	if tally["scenarios"] < seeds*9/10 || !testing.Short() && tally["event: election-won"] == 0 {
		t.Error(tally.Text())
	}
}

// A scenario says that it may be larger than its failure needs, if there was no time to shrink it.
func TestInterruptedShrink(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	stop()
	o := Options{folder: t.TempDir()}
	if file := o.shrink(ctx, &Failure{Seed: 2}); !strings.HasPrefix(file, "# Interrupted") {
		t.Error(file)
	}
}

// TestFound runs scenarios in which earlier searches have found a fault.
func TestFound(t *testing.T) {
	files, _ := filepath.Glob("testdata/found/*.toml")
	for _, file := range files {
		s, err := scenario.Read(file, scenario.Options{})
		if err == nil {
			_, _, err = new(Options).simulate(t.Context(), s)
		}
		if err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
	if len(files) == 0 {
		t.Error("there are none")
	}
}

func TestMergeKeepsTheFirstFailureOfEachKind(t *testing.T) {
	late, early, other := &Failure{Seed: 9, What: "node 1 lies"}, &Failure{Seed: 2, What: "node 7 lies"}, &Failure{Seed: 5, What: "panic"}
	got := Merge([]Outcome{{Tally{"a": 1}, []*Failure{other, late}}, {Tally{"a": 2}, []*Failure{early}}})
	if want := (Outcome{Tally{"a": 3}, []*Failure{early, other}}); !reflect.DeepEqual(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

// A new setting with a notation of its own needs examples.
func TestEverySettingIsDrawn(t *testing.T) {
	var all strings.Builder
	for seed := range uint64(500) {
		for _, s := range draw(seed) {
			all.WriteString(" " + s.key + ".")
		}
	}
	for _, s := range settingsOf("") {
		_, key, nested := strings.Cut(strings.Replace(s.Path, ".NAME", "", 1), ".")
		if nested && !slices.Contains([]string{"*", "slo", "tags.template"}, key) &&
			valueOf(new(dice), &s) == "" && !strings.Contains(all.String(), " "+key+".") {
			t.Errorf("%s is never drawn", s.Path)
		}
	}
}

// The swarm drops settings that are refused, so a recording that cannot be read would never run.
func TestRecordingsAndPresetsAreValid(t *testing.T) {
	var all strings.Builder
	for seed := range uint64(10) {
		d, _, _ := givenWorkload(&dice{Stream: sim.NewStream(seed, "swarm"), length: 1000}, "workload.w").repaired("testdata/found")
		all.WriteString(d.String())
	}
	if !strings.Contains(all.String(), recordingName) || !strings.Contains(all.String(), "preset") {
		t.Error(all.String())
	}
}

// What fails is left of a scenario, and nothing else.
func TestShrink(t *testing.T) {
	d, _, ok := draw(3).repaired("testdata/found")
	if !ok {
		t.Fatal("nothing is valid")
	}
	d = append(d, setting{"event.guilty", "do", `"kill"`}, setting{"event.guilty", "node", `"primary 0"`})
	small := shrink(d, func(d draft) bool { return strings.Contains(d.String(), "[event.guilty]\ndo = \"kill\"") })
	if small.String() != "\n[event.guilty]\ndo = \"kill\"\n" {
		t.Errorf("left:\n%s", small)
	}
}

func TestCheck(t *testing.T) {
	ok := result.Strategy{Name: "a", Seeds: 1}
	if what := check(&result.Result{Strategies: []result.Strategy{ok}}); what != "" {
		t.Error(what)
	}
	for want, change := range map[string]func(*result.Strategy){
		"stale reads: 20 is no share":  func(s *result.Strategy) { s.Cost.StaleRate = 20 },
		"percentiles go up and down":   func(s *result.Strategy) { s.Latency.P50 = 3 },
		"workloads serve 5/s":          func(s *result.Strategy) { s.Workloads = []result.Workload{{Throughput: 5}} },
		"fail, and that is no problem": func(s *result.Strategy) { s.Errors.Rate, s.Throughput.Mean = 0.5, 0 },
		"primary 0: 1.3 is no share":   func(s *result.Strategy) { s.Nodes = []result.Node{{ID: "primary 0", Utilization: 1.3}} },
		"hot-slot: 2 is no share":      func(s *result.Strategy) { s.Findings = []result.Finding{{Rule: "hot-slot", Value: 2}} },
	} {
		s := ok
		change(&s)
		if what := check(&result.Result{Strategies: []result.Strategy{s}}); !strings.Contains(what, want) {
			t.Errorf("%q, want %q", what, want)
		}
	}
}
