// Package hotslot simulates a Redis or Valkey Cluster with its clients and network. It tells what fixes a hot key, a
// hot slot or a slow failover, and what each fix costs.
//
// Load reads a scenario, Run runs all of its strategies and seeds and compares them, and Start begins a single run
// that a program steps and watches. The same scenario and seed give the same result on every machine.
//
// The command is hotslot/cmd/simulate. Reports of a result are made by package reports.
package hotslot

import (
	"context"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// A Scenario is a cluster, its workloads, and the strategies to compare: what a TOML file says, checked and with all
// defaults.
type Scenario = scenario.Scenario

// A Simulation is one run, with one strategy and one seed. Step simulates until an instant, Observe returns what has
// happened so far, and Result simulates to the end.
type Simulation = experiment.Simulation

// An Observation is what monitoring shows of a run at an instant: time series, the CPU of each node, and events.
type Observation = experiment.Observation

// Load reads a scenario file. Each of set changes a setting, as "cluster.primaries=6". An error about the content has
// a line for each mistake, with the remedy.
func Load(path string, set ...string) (*Scenario, error) {
	return scenario.Read(path, scenario.Options{Set: set})
}

// Parse is Load for the content of a file. The name stands in errors.
func Parse(name string, toml []byte, set ...string) (*Scenario, error) {
	return scenario.Parse(name, toml, scenario.Options{Set: set})
}

// Run runs every strategy with every seed, on all cores, and compares them. If progress is not nil, it is called after
// each run with the number of finished runs and of all. If the context is done before the end, Run returns what is
// finished, marked as partial, and the context's error.
func Run(ctx context.Context, s *Scenario, progress func(finished, of int)) (*result.Result, error) {
	return experiment.Run(ctx, s, experiment.Options{Progress: progress})
}

// Start begins a single run of a strategy, by name; "" is the first one.
func Start(s *Scenario, strategy string, seed uint64) (*Simulation, error) {
	return experiment.Start(s, strategy, seed)
}
