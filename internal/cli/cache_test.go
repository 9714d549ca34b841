package cli

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"hotslot/internal/testutil/tier"
)

// The cache never changes the output, and only runs whose inputs changed are
// repeated.
func TestCache(t *testing.T) {
	tier.Slow(t)
	dir := t.TempDir()
	cache := filepath.Join(dir, "cache")
	file := write(t, dir, "tiny.toml", tiny+inconclusive)
	check := func(what, found string, args ...string) {
		t.Helper()
		args = append([]string{"run", file}, args...)
		want, got := call(args...), call(append(args, "--cache", cache)...)
		if got.out != want.out || got.status != want.status {
			t.Errorf("%s: the output differs:\n%s\nwant\n%s", what, got.out, want.out)
		}
		if found == "" {
			found = "operations in"
		}
		contains(t, what, got.err, found)
	}
	check("first", "")
	check("again", "4 of 4 runs came from the cache")
	check("as JSON", "4 of 4", "--format", "json")
	check("recorded", "", "--format", "html", "--static")
	check("recorded again", "4 of 4", "--format", "html", "--static")
	check("more seeds", "4 of 6", "--seeds", "3")

	write(t, dir, "tiny.toml", "# a comment\n"+strings.Replace(tiny+inconclusive, "shards = 4", "shards = 5", 1))
	check("one strategy changed", "2 of 4")
	all, err := filepath.Glob(filepath.Join(cache, "*.json"))
	if err != nil || len(all) != 4+4+2+2 {
		t.Fatalf("%d files: %v", len(all), err)
	}
	for i, path := range all {
		text, _ := os.ReadFile(path)
		spoiled := []string{
			"", string(text[:len(text)/2]), strings.Replace(string(text), `"mean":`, `"mean":1`, 1),
		}[i%3]
		if err := os.WriteFile(path, []byte(spoiled), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	check("broken files", "")
	check("repaired", "4 of 4")
	if got := call("run", file, "--cache", file); got.status != int(exitInternal) ||
		!strings.Contains(got.err, "the cache: ") {
		t.Errorf("a file as the cache: %+v", got)
	}
}

// Concurrent invocations can share a cache directory set by an environment variable.
func TestSharedCache(t *testing.T) {
	tier.Slow(t)
	dir := t.TempDir()
	file, want := write(t, dir, "tiny.toml", tiny), ""
	want = call("run", file, "--format", "json").out
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			m := newMain()
			m.Env = func(name string) string {
				return map[string]string{cacheEnv: filepath.Join(dir, "cache")}[name]
			}
			if got := m.call(context.Background(), "run", file, "--format", "json"); got.out != want {
				t.Errorf("got %s", got.out)
			}
		})
	}
	all.Wait()
	if left, _ := filepath.Glob(filepath.Join(dir, "cache", ".*")); left != nil {
		t.Errorf("left behind: %v", left)
	}
}
