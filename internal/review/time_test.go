//go:build unix

package review

import (
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"hotslot/internal/cli/proclimit"
	"hotslot/internal/testutil/tier"
)

// usage returns the CPU time and the peak memory in bytes of the process so far.
func usage(t *testing.T) (cpu time.Duration, memory int64) {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		t.Fatal(err)
	}
	if memory = int64(u.Maxrss); runtime.GOOS != "darwin" {
		memory <<= 10
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()), memory
}

// Without plain runs, every question yields a document whose text follows from its numbers, within the time that two
// cores have in a minute. The test measures CPU time, which a busy machine distorts less.
func TestGeneratedQuestions(t *testing.T) {
	tier.Slow(t)
	proclimit.TuneRuntime()
	const maxMedian, maxCPU, maxMemory = 30 * time.Second, 120 * time.Second, 2e9
	var times []time.Duration
	for _, seed := range seeds(t, 2) {
		q := generate(seed, false)
		q.Operations = 1
		before, _ := usage(t)
		start := time.Now()
		r, err := Run(t.Context(), parse(t, q.text), q.Options)
		if err != nil {
			t.Errorf("seed %d: %v\n%s", seed, err, q.text)
			continue
		}
		after, memory := usage(t)
		times = append(times, after-before)
		t.Logf("seed %d: %.1f s of CPU in %.1f s, %d MB so far, %d runs, %s (%v)", seed, (after - before).Seconds(),
			time.Since(start).Seconds(), memory/1e6, r.Runs, r.Verdict, q)
		if recompute(t, r); after-before > maxCPU || memory > maxMemory {
			t.Errorf("seed %d is too slow or too large:\n%s", seed, q.text)
		}
	}
	if slices.Sort(times); len(times) >= 10 {
		median := times[len(times)/2]
		t.Logf("%d questions: the median is %v of CPU time, and the maximum %v", len(times), median, slices.Max(times))
		if median > maxMedian {
			t.Errorf("the median exceeds %v", maxMedian)
		}
	}
}
