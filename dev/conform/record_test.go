package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/published"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

func mustRead(t *testing.T, name string) []record {
	t.Helper()
	records, err := readRecords("testdata/" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	return records
}

func mustCompare(t *testing.T, r record) comparison {
	t.Helper()
	c, err := compare(r)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Every written schedule has been recorded, and all its real outcomes occur in the simulator.
func TestWrittenSchedules(t *testing.T) {
	t.Parallel()
	for _, name := range tier.Pick(t, []string{"cases"}, []string{"cases", "upstream"}) {
		schedules, err := readSchedules("testdata/" + name + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		settled := map[string]bool{}
		for _, r := range mustRead(t, name) {
			if c := mustCompare(t, r); c.differs() {
				t.Error(c)
			}
			if !r.Unsettled {
				settled[r.Schedule.String()] = true
			}
		}
		for _, s := range schedules {
			if !settled[s.String()] {
				t.Errorf("%s.yaml has no settled outcome of %s", name, s)
			}
		}
	}
}

// At least 98% of each version's settled outcomes occur in the simulator, and the README has the counts.
// Each outcome of the sample occurs.
func TestRandomSchedules(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	byVersion := map[string][]record{}
	for _, r := range mustRead(t, "random") {
		byVersion[r.Version] = append(byVersion[r.Version], r)
	}
	for _, version := range []string{"redis-7.0", "redis-8.8", "valkey-9.1"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			var n tally
			for _, r := range tier.Sample(t, byVersion[version], 8) {
				c := mustCompare(t, r)
				n = n.add(c)
				if c.differs() {
					t.Log(c)
				}
			}
			if !tier.IsFull() {
				if n.different > 0 {
					t.Errorf("%d settled outcomes of the sample do not occur", n.different)
				}
				return
			}
			settled := n.same + n.different
			if 100*n.same < 98*settled {
				t.Errorf("%d of %d settled outcomes occur, want at least 98%%", n.same, settled)
			}
			published.Check(t, "README.md",
				fmt.Sprintf("| %s | %d | %d | %d | %d |", version, settled+n.unsettled, settled, n.same, n.delayed))
		})
	}
}

// The upstream situations that need load are scenarios, whose thresholds restate what the upstream test expects.
func TestUpstreamScenarios(t *testing.T) {
	t.Parallel()
	tier.Files(t, "testdata/upstream", "*.toml", func(t *testing.T, file string) {
		s, err := scenario.Read(file, scenario.Options{Seeds: new(tier.Pick(t, 1, 10))})
		if err != nil {
			t.Fatal(err)
		}
		r, err := experiment.Run(t.Context(), s, experiment.Options{})
		if err != nil {
			t.Fatal(err)
		}
		for _, threshold := range r.Assertions {
			if threshold.Verdict != result.Pass {
				t.Errorf("%s: %v %s", threshold.Expr, threshold.Value, threshold.Reason)
			}
		}
	})
}

// A write that only the minority side acknowledged is lost, so a record in which it survives must differ.
func TestCompareFindsSurvivingWrite(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	records := mustRead(t, "cases")
	r := records[slices.IndexFunc(records, func(r record) bool { return r.Schedule.name == "minority-write" })]
	r.Outcome = maps.Clone(r.Outcome)
	r.Outcome["keys 110"] = "0,3 1"
	if c := mustCompare(t, r); !slices.Equal(c.differences, []string{"keys 110"}) {
		t.Errorf("got %v, want a difference in keys 110", c)
	}
}

func TestShrink(t *testing.T) {
	s, err := parseSchedule("x | 1,1,1 | stop 1; add 6; kill 2; kill 6; cont 1")
	if err != nil {
		t.Fatal(err)
	}
	try := func(s schedule) (comparison, error) {
		question := "unrelated"
		if strings.Contains(s.String(), "kill 6") {
			question = "state"
		}
		return comparison{record: record{Schedule: s}, differences: []string{question}}, nil
	}
	whole, _ := try(s)
	if got, want := shrink(whole, try).Schedule.String(), "x | 1,1,1 | add 6; kill 6"; got != want {
		t.Errorf("shrunk to %q, want %q", got, want)
	}
}
