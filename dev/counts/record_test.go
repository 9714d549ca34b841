package main

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/testutil/golden"
	"hotslot/internal/testutil/published"
	"hotslot/internal/testutil/tier"
)

func mustRead(t *testing.T, name string) []record {
	t.Helper()
	records, err := readRecords("testdata/" + name + ".jsonl")
	if err != nil {
		t.Fatal(err)
	}
	return records
}

func mustCompare(t *testing.T, r record) *comparison {
	t.Helper()
	c, err := compare(r)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func differingKinds(c *comparison) string {
	var names []string
	for _, k := range c.differences() {
		names = append(names, k.name)
	}
	return strings.Join(names, " ")
}

// The sample has a case of each family. All its counts agree, apart from those in the file of known differences.
func TestSample(t *testing.T) {
	t.Parallel()
	var differences string
	seen := map[string]bool{}
	for _, r := range mustRead(t, "sample") {
		c := mustCompare(t, r)
		seen[c.family] = true
		if names := differingKinds(c); names != "" {
			differences += fmt.Sprintf("%s on %s, %s: %s\n", c.name, c.version, c.summary, names)
		}
	}
	golden.File(t, "testdata/sample-differences.txt", differences)
	for _, f := range families {
		if !seen[f.name] {
			t.Errorf("the sample has no case of the family %s", f.name)
		}
	}
}

// The held-out cases meet the targets, and the README has their rates.
func TestHeldOut(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	rates := tally{}
	for _, r := range tier.Sample(t, mustRead(t, "held-out"), 20) {
		c := mustCompare(t, r)
		rates.add(c)
	}
	if !tier.IsFull() { // The sample shows only that the records are not stale.
		return
	}
	targets := map[string]int{
		"commands": 95, "errors": 100, "request": 95, "reply": 95, "replication": 90, "hits": 90, "keys": 95,
		"memory": 90,
	}
	for _, k := range kinds {
		r, target := rates[k.name], targets[k.name]
		if 100*r.agreed < target*r.cases {
			t.Errorf("%s: %v agree, want at least %d%%", k.name, r, target)
		}
		published.Check(t, "README.md", fmt.Sprintf("| `%s` | %d%% | %v |", k.name, target, r))
	}
}

func TestStaleRecord(t *testing.T) {
	r := mustRead(t, "sample")[0]
	r.Case += "1"
	if _, err := compare(r); !errors.Is(err, errStale) {
		t.Errorf("got %v, want %v", err, errStale)
	}
}

func TestDifferences(t *testing.T) {
	type byClass = map[string][nodes]int64
	for _, test := range []struct {
		actual, simulated outcome
		want              string
	}{
		{outcome{Request: 100, Reply: 100}, outcome{Request: 115, Reply: 85}, ""},
		{outcome{Request: 100, Reply: 100}, outcome{Request: 116, Reply: 84}, "request reply"},
		{outcome{Hits: 1000, Misses: 10}, outcome{Hits: 990, Misses: 20}, "hits"},
		{outcome{}, outcome{Replication: 100, Keys: 1, Memory: 2000}, "replication keys memory"},
		{outcome{Commands: [nodes]int64{0: 9}}, outcome{Commands: [nodes]int64{3: 9}}, "commands"},
		{outcome{Errors: byClass{"CROSSSLOT": {1}}}, outcome{Errors: byClass{"MOVED": {1}}}, "errors"},
		{outcome{}, outcome{Errors: byClass{"MOVED": {1}}}, "errors"},
	} {
		if got := differingKinds(&comparison{nil, test.actual, test.simulated}); got != test.want {
			t.Errorf("%+v and %+v differ in %q, want %q", test.actual, test.simulated, got, test.want)
		}
	}
}
