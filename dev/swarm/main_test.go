package main

import (
	"strings"
	"testing"
)

func TestSwarm(t *testing.T) {
	call := func(args ...string) (int, string) {
		var out strings.Builder
		return run(t.Context(), args, &out, &out), out.String()
	}
	status, out := call("-seeds", "6", "-duration", "5s")
	if status != 0 || !strings.Contains(out, "scenarios  ") || !strings.Contains(out, "rare: split vote") {
		t.Errorf("exit status %d:\n%s", status, out)
	}
	if status, out := call("-seeds", "6", "-match", "no such setting"); status != 0 ||
		!strings.Contains(out, "skipped scenarios") {
		t.Errorf("-match: exit status %d:\n%s", status, out)
	}
	parts := t.TempDir()
	for _, step := range []struct{ shard, seeds, want string }{
		{"3/3", "6", "some of the 3 parts are missing: 1, 2"},
		{"2/3", "1", "differ in flags"},
		{"2/3", "6", "missing: 1"},
	} {
		call("-seeds", step.seeds, "-duration", "5s", "-shard", step.shard, "-out", parts)
		if status, got := call("-merge", parts); status != 2 || !strings.Contains(got, step.want) {
			t.Errorf("%v: exit status %d: %s", step, status, got)
		}
	}
	call("-seeds", "6", "-duration", "5s", "-shard", "1/3", "-out", parts)
	if status, merged := call("-merge", parts); status != 0 || merged != out {
		t.Errorf("merged: exit status %d:\n%s", status, merged)
	}
	if status, out := call("--help"); status != 0 || !strings.Contains(out, "-twice") {
		t.Errorf("--help: exit status %d:\n%s", status, out)
	}
	for _, args := range [][]string{
		{"-seeds", "0"},
		{"-duration", "2h"},
		{"all"},
		{"-x"},
		{"-shard", "1/2"},
		{"-merge", "."},
	} {
		if status, out := call(args...); status != 2 {
			t.Errorf("%v: exit status %d:\n%s", args, status, out)
		}
	}
}

func TestDoubts(t *testing.T) {
	for args, want := range map[string]string{
		"-doubts -seed 3 -seeds 1": "without a doubt 1 0 (0.0%)",
		"-doubts -seed 3 -print":   `slo = ["p99`,
	} {
		var out strings.Builder
		status := run(t.Context(), strings.Fields(args), &out, &out)
		if status != 0 || !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("%s: exit status %d:\n%s", args, status, &out)
		}
	}
}
