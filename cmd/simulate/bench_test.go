//go:build unix

package main

import (
	"log"
	"math"
	"os"
	"os/exec"
	"path"
	"regexp"
	"strconv"
	"syscall"
	"testing"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/system/proclimit"
)

// These benchmarks produce the profile for optimized builds,
// release.pgo. Each iteration is a complete run of one strategy with one seed, including
// setup, warm-up and building the result. They report:
//
//   - ns/operation: the CPU time per simulated operation, in the fastest iteration. Unlike
//     wall-clock time, this depends little on what else the machine is doing.
//   - floors: that CPU time as a multiple of the cost of testdata/floor.cpp, a minimal
//     simulator in C++. It is reported if the environment variable FLOOR names the compiled
//     program, which then runs before each iteration.
//
// For example:
//
//	g++ -O3 -march=native -std=c++20 -o /tmp/floor cmd/simulate/testdata/floor.cpp
//	FLOOR=/tmp/floor go test -run=- -bench=. -benchtime=3x ./cmd/simulate

// BenchmarkThreePrimaries runs the same model as the C++ floor.
func BenchmarkThreePrimaries(b *testing.B) { benchmark(b, "bench/three-primaries", 0) }

// BenchmarkHotCounter runs a scenario in which one node is saturated.
func BenchmarkHotCounter(b *testing.B) { benchmark(b, "page-view-counter", 0) }

// BenchmarkKinds runs common kinds of traffic for long enough that setup time is negligible.
func BenchmarkKinds(b *testing.B) { benchmark(b, "bench/kinds", 10*time.Second) }

// BenchmarkFailover runs a lightly loaded cluster, in which timers and the cluster bus
// take much of the time.
func BenchmarkFailover(b *testing.B) { benchmark(b, "failover-retry-policies", 0) }

// BenchmarkReview runs the two kinds of run that a capacity review consists of: a short one with
// millions of keys, and a long one through a failover.
func BenchmarkReview(b *testing.B) {
	for _, name := range []string{"peak", "failover"} {
		b.Run(name, func(b *testing.B) { benchmark(b, "bench/review-"+name, 0) })
	}
}

// BenchmarkScale runs the same load per shard on clusters of different sizes.
func BenchmarkScale(b *testing.B) {
	for _, name := range []string{"shards-3", "shards-30", "shards-90", "shards-250"} {
		b.Run(name, func(b *testing.B) { benchmark(b, "bench/"+name, 0) })
	}
}

func TestMain(m *testing.M) {
	proclimit.TuneRuntime()
	if file := os.Getenv(childScenario); file != "" {
		if err := runChild(file, os.Args[1:]); err != nil {
			log.Fatal(err)
		}
		return
	}
	m.Run()
}

// benchmark measures each strategy of a shipped scenario. A nonzero duration overrides
// the scenario's own.
func benchmark(b *testing.B, name string, duration time.Duration) {
	read := func(b *testing.B, strategies ...string) *scenario.Scenario {
		options := scenario.Options{Strategies: strategies, Seeds: new(1)}
		if duration > 0 {
			options.Duration = &duration
		}
		s, err := scenario.Read(path.Join("../../testdata/scenarios", name+".toml"), options)
		if err != nil {
			b.Fatal(err)
		}
		return s
	}
	s := read(b)
	if len(s.Strategies) == 1 {
		measure(b, s)
		return
	}
	for i := range s.Strategies {
		strategy := s.Strategies[i].Name
		b.Run(strategy, func(b *testing.B) { measure(b, read(b, strategy)) })
	}
}

func measure(b *testing.B, s *scenario.Scenario) {
	floor := os.Getenv("FLOOR")
	best, bestFloor := math.Inf(1), math.Inf(1)
	for b.Loop() {
		if floor != "" {
			b.StopTimer()
			bestFloor = min(bestFloor, runFloor(b, floor))
			b.StartTimer()
		}
		start := cpuTime(b)
		r, err := experiment.Run(b.Context(), s, experiment.Options{Jobs: 1})
		if err != nil {
			b.Fatal(err)
		}
		best = min(best, float64(cpuTime(b)-start)/float64(r.Simulated.Operations))
	}
	b.ReportMetric(best, "ns/operation")
	if floor != "" {
		b.ReportMetric(best/bestFloor, "floors")
	}
}

// cpuTime returns the user and system time that this process has used.
func cpuTime(b *testing.B) time.Duration {
	b.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// runFloor runs the compiled floor.cpp and returns its CPU time per operation in nanoseconds.
func runFloor(b *testing.B, program string) float64 {
	b.Helper()
	cmd := exec.Command(program, "4") // simulated seconds
	out, err := cmd.Output()
	if err != nil {
		b.Fatal(err)
	}
	match := regexp.MustCompile(`\bn=(\d+)`).FindSubmatch(out)
	if match == nil {
		b.Fatalf("%s printed no operation count: %q", program, out)
	}
	operations, err := strconv.ParseFloat(string(match[1]), 64)
	if err != nil {
		b.Fatal(err)
	}
	return float64(cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime()) / operations
}
