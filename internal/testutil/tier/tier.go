// Package tier divides the tests into a quick tier and a slow tier.
//
// "go test ./..." runs the quick tier, whose tests should take about a minute on
// two cores. Setting HOTSLOT_SLOW=1, as "make test-slow" does, adds the slow tier.
// CI runs the quick tier, and then repeats with that setting each test that was
// skipped or has logged the words "in the slow tier".
package tier

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// Slow skips the test or subtest unless the slow tier is enabled.
func Slow(t testing.TB) {
	t.Helper()
	if !slowEnabled() {
		t.Skip("in the slow tier; run make test-slow, or set HOTSLOT_SLOW=1")
	}
}

// Pick returns slow if the slow tier is enabled, and quick otherwise. Use it to
// size a test, such as its number of seeds.
func Pick[T any](t testing.TB, quick, slow T) T {
	t.Helper()
	if slowEnabled() {
		return slow
	}
	t.Log("larger in the slow tier")
	return quick
}

// Files runs test as a subtest for each file in dir that matches pattern. The files in
// the subdirectory "slow" belong to the slow tier. It fails if dir has no such files.
func Files(t *testing.T, dir, pattern string, test func(t *testing.T, file string)) {
	t.Helper()
	quick, err := filepath.Glob(filepath.Join(dir, pattern))
	if len(quick) == 0 {
		t.Fatalf("no files in %s match %s (error: %v)", dir, pattern, err)
	}
	slow, _ := filepath.Glob(filepath.Join(dir, "slow", pattern)) // the pattern is valid
	for i, file := range slices.Concat(quick, slow) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if i >= len(quick) {
				Slow(t)
			}
			test(t, file)
		})
	}
}

func slowEnabled() bool { return os.Getenv("HOTSLOT_SLOW") == "1" }
