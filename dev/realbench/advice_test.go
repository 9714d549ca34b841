//go:build unix

package main

import (
	"strings"
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
)

// Every strategy of every situation can be sent to real servers.
func TestSituations(t *testing.T) {
	files := matchSituations("advice")
	if len(files) < 8 {
		t.Fatalf("situations %v, want at least 8", files)
	}
	for _, file := range files {
		text, _ := situations.ReadFile(file)
		s, err := scenario.Parse(file, text, scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		for _, strategy := range s.Strategies {
			if _, err := newSetup(&strategy.Settings, 1); err != nil || checkPlayable(strategy) != nil {
				t.Errorf("%s: %v, %v", file, err, checkPlayable(strategy))
			}
		}
	}
}

func TestCheckPlayable(t *testing.T) {
	for path, want := range map[string]bool{"workload.a.mix.hscan": true, "cluster.slots[0]": true,
		"node.io_threads": false, "client.cache.coalesce": false, "workload.a.chunk_size": false} {
		if err := checkPlayable(
			scenario.Strategy{Changes: patch.Patch{{Path: patch.Path(path)}}},
		); (err == nil) != want {
			t.Errorf("%s: got error %v", path, err)
		}
	}
}

func TestVerdict(t *testing.T) {
	for _, test := range []struct {
		predicted, measured cpuChange
		want                string
	}{
		{cpuChange{0.1, 0.06}, cpuChange{0.4, 0.2}, "ok"},
		{cpuChange{0.1, 0.07}, cpuChange{0.4, 0.2}, "out of tolerance"},
		{cpuChange{0.1, 0.03}, cpuChange{0.4, 0.2}, "out of tolerance"},
		{cpuChange{0.1, 0.095}, cpuChange{0.4, 0.42}, "wrong direction"},
		{cpuChange{0.1, 0.2}, cpuChange{}, "out of tolerance"},
	} {
		c := change{predicted: test.predicted, measured: test.measured}
		if got := c.verdict(0.25); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

// An iteration continues until the server returns cursor 0.
func TestNextPage(t *testing.T) {
	m := command{args: strings.Fields("HSCAN key 0 COUNT 100")}
	if next, more := m.nextPage("384 field value"); !more || next.args[2] != "384" || m.args[2] != "0" {
		t.Errorf("after cursor 384: %v, %v", next, more)
	}
	if _, more := m.nextPage("0 field value"); more {
		t.Error("the iteration continues after cursor 0")
	}
}
