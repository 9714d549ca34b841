package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"hotslot/internal/testutil/tier"
)

func TestMergeMatchesUnshardedRun(t *testing.T) {
	dir := t.TempDir()
	file, parts := write(t, dir, "tiny.toml", tiny+inconclusive), filepath.Join(dir, "parts")
	args := []string{"run", file, "--seeds", "3", "--seed", "7"}
	for k := range 4 {
		if got := call(append(args, "--out", parts, "--shard", fmt.Sprintf("%d/4", k+1))...); got.status != 0 {
			t.Fatalf("part %d: %+v", k+1, got)
		}
	}
	for _, format := range []string{"json", "text"} {
		want, got := call(append(args, "--format", format)...), call("merge", parts, "--format", format)
		if got.out != want.out || got.status != want.status {
			t.Errorf("%s: merged %d bytes with exit status %d, want %d with %d", format, len(got.out), got.status,
				len(want.out), want.status)
		}
	}
	if got := call("merge", parts, "--format", "html"); got.status != int(exitUsage) {
		t.Errorf("a page without the playback, which no part has: exit status %d", got.status)
	}
	contains(t, "doubled", call("merge", parts, parts).err, "duplicate parts: 1, 2, 3, 4")
	if err := os.Remove(filepath.Join(parts, "part-3-of-4.json")); err != nil {
		t.Fatal(err)
	}
	contains(t, "missing", call("merge", parts).err, "some of the 4 parts are missing: 3")
	write(t, dir, "tiny.toml", tiny)
	contains(t, "changed", call("merge", parts).err, "a different version of tiny.toml")
}

func TestMergeShardedCommands(t *testing.T) {
	dir := t.TempDir()
	file, other := write(t, dir, "tiny.toml", tiny), write(t, dir, "other.toml", tiny)
	t.Run("two files", func(t *testing.T) { checkMerge(t, "run", file, other) })
	t.Run("others", func(t *testing.T) {
		tier.Slow(t)
		checkMerge(t, "run", file, "--seeds", "auto", "--duration", "5ms", "--strategy", "baseline")
		const slower = "--set=node.costs.speed=0.1"
		checkMerge(t, "capacity", file, slower)
		checkMerge(t, "capacity", file, slower, "--load", "3", "--vary", "cluster.primaries=1..3")
	})
}

// checkMerge checks that three parts of a command merge to its result, and that fewer or different ones do not.
func checkMerge(t *testing.T, args ...string) {
	parts := t.TempDir()
	shard := func(k string, more ...string) {
		call(slices.Concat(args, more, []string{"--out", parts, "--shard", k})...)
	}
	shard("1/3")
	shard("3/3")
	contains(t, "missing", call("merge", parts).err, "missing: 2. Run each of them, for example with --shard 2/3")
	shard("2/3", "--set", "client.processes=3")
	contains(t, "other flags", call("merge", parts).err, "different files or flags")
	// A part with other flags is never replaced, so it has to be deleted first.
	for _, pattern := range []string{"part-2-of-3.json", "*/part-2-of-3.json"} {
		paths, _ := filepath.Glob(filepath.Join(parts, pattern))
		for _, path := range paths {
			if err := os.Remove(path); err != nil {
				t.Fatal(err)
			}
		}
	}
	shard("2/3")
	want, got := call(append(args, "--format", "json")...), call("merge", parts, "--format", "json")
	if got.out != want.out || got.status != want.status || got.out == "" {
		t.Errorf("%v: merged %d bytes, want %d: %s", args, len(got.out), len(want.out), got.err)
	}
}
