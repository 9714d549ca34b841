// Package hotslot is a deterministic simulator of Redis and Valkey Cluster,
// including the clients and the network. Use it to compare mitigations for hot
// keys, hot slots and slow failovers, and to see what each one costs.
//
// Read a scenario with [Load] or [Parse]. Then call [Run] to simulate and
// compare all of its strategies, or [Start] to step through a single run. The
// same scenario and seed give the same result on every machine.
//
// In a test, supply the application's operations with [Recordings], and check the
// SLO with [result.Result.Err].
//
// Package [hotslot/result] defines the results. The command-line tool is
// [hotslot/cmd/simulate].
//
// # Stability
//
// This package is stable from version 1.0.0 on, except for [Start] and [Simulation].
// So is the small part of package result that docs/reference/compatibility.md lists.
// All other packages may change in any release.
package hotslot

import (
	"context"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// A Scenario is a validated scenario file: a cluster, its workloads, and the
// strategies to compare. Create one with [Load] or [Parse].
type Scenario struct {
	parsed *scenario.Scenario
}

// Load reads and validates the scenario file at path. Each override replaces
// one setting and has the form "cluster.primaries=6". If the scenario is
// invalid, the error lists each problem and how to fix it.
//
// If the scenario has measured_cpu, Load fits the speed of its nodes with a few
// short runs. A test for regressions should set node.costs.speed instead.
func Load(path string, overrides ...string) (*Scenario, error) {
	return Recordings{}.Load(path, overrides...)
}

// Parse is like [Load] but takes the contents of the file. The name identifies
// the scenario in errors and results.
func Parse(name string, toml []byte, overrides ...string) (*Scenario, error) {
	return Recordings{}.Parse(name, toml, overrides...)
}

// Title returns the scenario's title.
func (s *Scenario) Title() string { return s.parsed.Title }

// Strategies returns the names of the scenario's strategies, in file order.
// There is always at least one.
func (s *Scenario) Strategies() []string {
	names := make([]string, len(s.parsed.Strategies))
	for i := range names {
		names[i] = s.parsed.Strategies[i].Name
	}
	return names
}

// RunOptions control how [Run] does its work. They never change the result. The
// zero value uses all CPU cores and reports no progress.
type RunOptions struct {
	// Jobs is the number of runs to simulate at a time. If it is 0 or less, there
	// is one per core.
	Jobs int
	// Progress, if not nil, is called after each run with the number of finished
	// runs and the total. It is called by one goroutine at a time.
	Progress func(finished, total int)
}

// Run simulates every strategy with every seed, and compares the strategies.
// A missed SLO is not an error of Run; see [result.Result.Err].
//
// If ctx is canceled, Run returns the context's error together with the results
// of the finished runs, marked as partial.
func Run(ctx context.Context, s *Scenario, opts RunOptions) (*result.Result, error) {
	return experiment.Run(ctx, s.parsed, experiment.Options{Jobs: opts.Jobs, Progress: opts.Progress})
}

// A Simulation is a single run of one strategy with one seed, which the caller
// advances step by step. Its result does not depend on the step sizes or on
// how often it is observed. A Simulation is not safe for concurrent use.
type Simulation struct {
	run *experiment.Simulation
}

// Start prepares a run of the named strategy, positioned at time zero. An empty
// name selects the first strategy. Start returns an error if there is no such
// strategy or its workloads cannot be built.
//
// Start and [Simulation] are experimental, and may change in any release.
func Start(s *Scenario, strategy string, seed uint64) (*Simulation, error) {
	run, err := experiment.Start(s.parsed, strategy, seed)
	if err != nil {
		return nil, err
	}
	return &Simulation{run}, nil
}

// Now returns the simulated time since the start of the run, including the
// warm-up.
func (s *Simulation) Now() time.Duration { return s.run.Now() }

// Step advances the run until [Simulation.Now] equals until, or to the end of
// the run if that is sooner. It reports whether the run can continue, and
// returns an error if the run exceeds the simulator's limits.
func (s *Simulation) Step(until time.Duration) (more bool, err error) { return s.run.Step(until) }

// Observe returns the metrics so far and the events since the previous call.
func (s *Simulation) Observe() result.Observation { return s.run.Observe() }

// Result simulates the rest of the run and returns its outcome. It returns an
// error if ctx is canceled or the run fails, for example because it exceeds the
// simulator's limits.
func (s *Simulation) Result(ctx context.Context) (*result.Strategy, error) { return s.run.Result(ctx) }
