// Package tier divides the tests into three tiers, each of which includes the one before.
//
//   - "go test ./..." runs the quick tier.
//   - HOTSLOT_SLOW=1 adds the slow tier, which has the remaining tests, but only a fixed
//     sample of each corpus. ".ci/run" and "make test-slow" run it.
//   - HOTSLOT_FULL=1 adds the full tier, which has the rest of each corpus.
//     ".ci/run --full" and "make test-full" run it.
//
// A corpus is a set of generated or measured cases, such as a range of seeds or the recorded
// trials of an experiment. Regression tests are never sampled.
//
// A sample is too small for a rate of success, so a test judges rates and totals only if [IsFull]
// is true. In the sample, each case must have its own expected result.
//
// CI runs the quick tier, and then repeats in a higher tier each test that was skipped or
// has logged the words "in the slow tier". With --full, it also looks for "in the full tier".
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
// the subdirectory "slow" belong to the slow tier, and those in "full" to the full tier. The latter
// are for costly originals of cases that a cheaper test covers. It fails if dir has no such files.
func Files(t *testing.T, dir, pattern string, test func(t *testing.T, file string)) {
	t.Helper()
	quick, err := filepath.Glob(filepath.Join(dir, pattern))
	if len(quick) == 0 {
		t.Fatalf("no files in %s match %s (error: %v)", dir, pattern, err)
	}
	slow, _ := filepath.Glob(filepath.Join(dir, "slow", pattern)) // the pattern is valid
	if full, _ := filepath.Glob(filepath.Join(dir, "full", pattern)); full != nil {
		slow = Corpus(t, slow, slices.Concat(slow, full))
	}
	for i, file := range slices.Concat(quick, slow) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if i >= len(quick) {
				Slow(t)
			}
			test(t, file)
		})
	}
}

// Corpus returns whole in the full tier, and sample otherwise. Use it to size a corpus,
// such as its number of seeds, or to name the cases of its sample. For a smaller sample in
// the quick tier, pass the result to [Pick].
func Corpus[T any](t testing.TB, sample, whole T) T {
	t.Helper()
	if IsFull() {
		return whole
	}
	t.Log("larger in the full tier")
	return sample
}

// Sample returns all cases in the full tier, and otherwise every nth case, starting with the first.
func Sample[T any](t testing.TB, cases []T, n int) []T {
	t.Helper()
	var sample []T
	for i := 0; i < len(cases); i += n {
		sample = append(sample, cases[i])
	}
	return Corpus(t, sample, cases)
}

// IsFull reports whether the full tier is enabled, so that [Corpus] and [Sample] return whole corpora.
func IsFull() bool { return os.Getenv("HOTSLOT_FULL") == "1" }

func slowEnabled() bool { return os.Getenv("HOTSLOT_SLOW") == "1" || IsFull() }
