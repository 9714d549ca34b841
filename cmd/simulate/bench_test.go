//go:build unix

package main

import (
	"context"
	"math"
	"os"
	"os/exec"
	"path"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"hotslot/internal/experiment"
	"hotslot/internal/limits"
	"hotslot/internal/scenario"
)

// BenchmarkThreePrimaries measures an operation of scenarios/bench, from the file to the result, with all statistics
// on. As a test of the command, it is built with the command's profile.
func BenchmarkThreePrimaries(b *testing.B) {
	const rate = 240_000
	benchmark(b, "bench/three-primaries.toml", time.Duration(b.N+rate/100)*time.Second/rate, scenario.Options{})
}

// BenchmarkTimers measures an operation where nodes have timers and replicas, and so little to do that most commands
// have a cycle of the event loop to themselves.
func BenchmarkTimers(b *testing.B) {
	const rate = 1000
	benchmark(b, "failover.toml", 100*time.Second+time.Duration(b.N)*time.Second/rate,
		scenario.Options{Strategies: []string{"gives-up-2s"}})
}

// BenchmarkHotCounter measures an operation of the README's scenario, over all of its strategies.
func BenchmarkHotCounter(b *testing.B) {
	const rate = 7 * 180_000
	benchmark(b, "hot-counter.toml", time.Duration(b.N+rate/100)*time.Second/rate, scenario.Options{})
}

// BenchmarkLibrary measures an operation of a client library, which has pools and timeouts.
func BenchmarkLibrary(b *testing.B) {
	const rate = 90_000
	benchmark(b, "bench/kinds.toml", time.Duration(b.N+rate/100)*time.Second/rate,
		scenario.Options{Strategies: []string{"library"}})
}

// BenchmarkKinds measures an operation of each kind of traffic of scenarios/bench, without what a run costs however
// short it is. With FLOOR, which names the compiled testdata/floor.cpp, it is also a multiple of what that takes,
// measured in turns with it. Both are the least processor time of some runs, which depends little on what else the
// machine does.
func BenchmarkKinds(b *testing.B) {
	limits.TuneRuntime()
	for _, name := range []string{"bench/three-primaries", "hot-counter", "bench/kinds"} {
		file := "../../scenarios/" + name + ".toml"
		s, err := scenario.Read(file, scenario.Options{})
		if err != nil {
			b.Fatal(err)
		}
		for i := range s.Strategies {
			name := s.Strategies[i].Name
			b.Run(path.Base(name)+"/"+name, func(b *testing.B) { measureKind(b, file, name) })
		}
	}
}

func measureKind(b *testing.B, file, strategy string) {
	const rate, turns = 90_000, 7 // operations per second of most of them
	const never = time.Duration(math.MaxInt64)
	least, short, long, few, many := never, never, never, 0, 0
	for range turns {
		least = min(least, floor(b))
		took, n := runKind(b, file, strategy, time.Second)
		short, few = min(short, took), n
		took, n = runKind(b, file, strategy, time.Second+time.Duration(b.N)*time.Second/rate)
		long, many = min(long, took), n
	}
	each := float64(long-short) / float64(max(1, many-few))
	b.ReportMetric(each, "ns/operation")
	if least > 0 {
		b.ReportMetric(each/float64(least), "floors")
	}
}

// runKind returns how long a run of a strategy takes, and how many operations there are in it.
func runKind(b *testing.B, file, strategy string, duration time.Duration) (time.Duration, int) {
	b.Helper()
	s, err := scenario.Read(file, scenario.Options{Strategies: []string{strategy}, Seeds: new(1),
		Duration: &duration})
	if err != nil {
		b.Fatal(err)
	}
	begun := processorTime(b)
	r, err := experiment.Run(context.Background(), s, experiment.Options{Jobs: 1})
	if err != nil {
		b.Fatal(err)
	}
	return processorTime(b) - begun, int(r.Simulated.Operations)
}

// processorTime returns for how long this process has had a processor.
func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// floor returns how long an operation takes the program FLOOR; 0 if there is none.
func floor(b *testing.B) time.Duration {
	b.Helper()
	program := os.Getenv("FLOOR")
	if program == "" {
		return 0
	}
	run := exec.Command(program, "2")
	out, err := run.Output()
	if err != nil {
		b.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(out), " n=")
	operations, _, _ := strings.Cut(rest, " ")
	n, err := strconv.Atoi(operations)
	if err != nil {
		b.Fatal(err)
	}
	return (run.ProcessState.UserTime() + run.ProcessState.SystemTime()) / time.Duration(n)
}

func benchmark(b *testing.B, file string, duration time.Duration, options scenario.Options) {
	seeds := 1
	options.Duration, options.Seeds = &duration, &seeds
	s, err := scenario.Read("../../scenarios/"+file, options)
	if err != nil {
		b.Fatal(err)
	}
	b.ResetTimer()
	r, err := experiment.Run(context.Background(), s, experiment.Options{Jobs: 1})
	if err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(r.Simulated.Operations), "ns/operation")
	b.ReportMetric(r.Strategies[0].Latency.Mean, "mean_µs")
	b.ReportMetric(r.Strategies[0].Latency.P99.Mean, "p99_µs")
}
