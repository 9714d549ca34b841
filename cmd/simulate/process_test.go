//go:build unix

package main

import (
	"context"
	"fmt"
	"maps"
	"math"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/search/advice"
	"hotslot/internal/search/review"
	"hotslot/result"
)

// These benchmarks run each iteration in a process of its own, so that its memory can be measured. They report the
// lowest of each of:
//
//   - cpu-s: the CPU time of the process, including loading the scenario.
//   - peak-MB: its largest resident set. This is reported only on Linux.

// BenchmarkProduction runs three common questions at the size and load of a large cluster.
func BenchmarkProduction(b *testing.B) {
	for _, name := range []string{"hot-key", "failover", "reshard"} {
		b.Run(name, func(b *testing.B) { measureProcess(b, "production-"+name) })
	}
}

// BenchmarkProductionLongWork reshards 60 GB, which should take at most 60 CPU-seconds and 1 GB. It then reshards ten
// times as much, which should take at most twice that.
func BenchmarkProductionLongWork(b *testing.B) {
	for _, size := range []string{"60GB", "600GB"} {
		b.Run(
			size,
			func(b *testing.B) { measureProcess(b, "six-to-eight-shards", "workload.sessions.total_size="+size) },
		)
	}
}

// BenchmarkProductionAdvice searches for the fixes of three problems whose runs are long or many.
func BenchmarkProductionAdvice(b *testing.B) {
	b.Setenv(childAdvises, "1")
	for _, name := range []string{"crash", "storm", "migration"} {
		b.Run(name, func(b *testing.B) { measureProcess(b, "advice-"+name) })
	}
}

// reviewQuestions holds the questions of [BenchmarkProductionReview], by the name of their scenario.
var reviewQuestions = map[string]review.Options{
	"review-growth": {Growth: 0.04},
	"review-sale":   {Load: 4, Data: 1.8},
	"review-large":  {Growth: 0.03},
}

// BenchmarkProductionReview writes three reviews, and makes only the estimate for each.
func BenchmarkProductionReview(b *testing.B) {
	for _, name := range slices.Sorted(maps.Keys(reviewQuestions)) {
		for _, part := range []string{"estimate", "page"} {
			b.Run(name+"/"+part, func(b *testing.B) {
				b.Setenv(childReviews, part)
				measureProcess(b, name)
			})
		}
	}
}

// BenchmarkKeyCount runs a few operations on many keys, and the same on a million. It also reports the cost of the
// former as multiples of the latter, x-time and x-memory, which should be at most 2.
func BenchmarkKeyCount(b *testing.B) {
	for _, test := range []struct{ name, workload string }{{"10-million", "sessions"}, {"25-million", "other"}} {
		var small processCost
		b.Run(test.name+"/reduced-to-1-million", func(b *testing.B) {
			small = measureProcess(b, "keys-"+test.name, "workload."+test.workload+".count=1000000")
		})
		b.Run(test.name+"/all", func(b *testing.B) {
			large := measureProcess(b, "keys-"+test.name)
			if small.seconds > 0 {
				b.ReportMetric(large.seconds/small.seconds, "x-time")
			}
			if small.megabytes > 0 {
				b.ReportMetric(large.megabytes/small.megabytes, "x-memory")
			}
		})
	}
}

// A processCost holds the CPU time and the peak memory of a process. The memory is 0 if it is unknown.
type processCost struct{ seconds, megabytes float64 }

// childScenario is the environment variable that makes the test binary call runChild with the file that it names.
const childScenario = "HOTSLOT_BENCH_SCENARIO"

// childAdvises is the environment variable that makes runChild search for advice.
const childAdvises = "HOTSLOT_BENCH_ADVISE"

// childReviews is the environment variable that makes runChild write a review: "page" for all of it, or "estimate".
const childReviews = "HOTSLOT_BENCH_REVIEW"

// runReview reviews s, which is one of the reviewQuestions, up to the part that childReviews names.
func runReview(s *scenario.Scenario, o lab.Options) error {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	s, _, err := lab.New(o).FitSpeed(ctx, s)
	if err != nil {
		return err
	}
	question := reviewQuestions[strings.TrimSuffix(path.Base(s.File), ".toml")]
	question.Options = o
	if os.Getenv(childReviews) == "estimate" {
		question.OnEstimate = func([]result.Design) { stop() }
	}
	if _, err := review.Run(ctx, s, question); ctx.Err() == nil {
		return err
	}
	return nil
}

// measureProcess runs a benchmark scenario with the given overrides, and reports and returns its lowest cost.
func measureProcess(b *testing.B, name string, set ...string) processCost {
	self, err := os.Executable()
	if err != nil {
		b.Fatal(err)
	}
	best := processCost{math.Inf(1), math.Inf(1)}
	for b.Loop() {
		cmd := exec.CommandContext(b.Context(), self, set...)
		cmd.Env = append(os.Environ(), childScenario+"="+path.Join("../../testdata/scenarios/bench", name+".toml"))
		cmd.Stderr = os.Stderr
		out, err := cmd.Output()
		if err != nil {
			b.Fatal(err)
		}
		var kibibytes float64
		_, peak, _ := strings.Cut(string(out), "VmHWM:")
		fmt.Sscan(peak, &kibibytes) // stays 0 without /proc
		best.seconds = min(best.seconds, (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds())
		best.megabytes = min(best.megabytes, kibibytes*1024/1e6)
	}
	b.ReportMetric(best.seconds, "cpu-s")
	if best.megabytes > 0 {
		b.ReportMetric(best.megabytes, "peak-MB")
	}
	return best
}

// runChild runs a scenario and prints the status of the process, which has its peak memory. The peak that getrusage
// returns would include the memory of the parent.
func runChild(file string, set []string) error {
	s, err := scenario.Read(file, scenario.Options{Set: set})
	if err != nil {
		return err
	}
	switch o := (experiment.Options{Jobs: 1}); {
	case os.Getenv(childAdvises) != "":
		_, err = advice.Find(context.Background(), lab.New(lab.Options{Options: o}), s, nil)
	case os.Getenv(childReviews) != "":
		err = runReview(s, lab.Options{Options: o})
	default:
		_, err = experiment.Run(context.Background(), s, o)
	}
	if err != nil {
		return err
	}
	status, _ := os.ReadFile("/proc/self/status") // exists only on Linux
	_, err = os.Stdout.Write(status)
	return err
}
