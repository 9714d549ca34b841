package experiment

import (
	"context"
	"fmt"
	"time"

	"hotslot/internal/measurement"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/workloads"
)

// A Simulation is one run, with one strategy and one seed, that a program steps and watches. It takes the same course
// in whatever steps it is done. It is for one goroutine at a time.
type Simulation struct {
	plan    *plan
	file    scenario.Strategy
	cluster *cluster.Cluster
	demands []int // of each demand: its workload
	seen    int   // events that Observe has returned
}

// Start assembles a run of a strategy of the scenario, by name; "" is the first one.
func Start(s *scenario.Scenario, strategy string, seed uint64) (*Simulation, error) {
	for _, candidate := range s.Strategies {
		if strategy == "" || candidate.Name == strategy {
			p, err := planOfSeed(candidate, seed, nil, workloads.NewCache())
			if err != nil {
				return nil, err
			}
			run := &Simulation{plan: p, file: candidate}
			run.cluster, run.demands = p.assemble(seed, nil, nil)
			return run, nil
		}
	}
	return nil, fmt.Errorf("unknown strategy %q", strategy)
}

// Now returns the simulated time since the run began, warm-up included.
func (s *Simulation) Now() time.Duration { return time.Duration(s.cluster.Sched.Now()) }

// Step simulates until an instant, or to the end of the run. It returns false when the run is over.
func (s *Simulation) Step(until time.Duration) (more bool, err error) {
	err = s.cluster.RunUntil(sim.Time(until))
	return err == nil && s.cluster.Sched.Now() < s.cluster.Span.To, err
}

// An Observation is what monitoring shows of a run at an instant.
type Observation struct {
	Now    time.Duration
	Series result.Series // of the buckets that are over
	Nodes  []NodeCPU
	Events []result.Line // that the last observation did not have
}

// A NodeCPU is how busy the main thread of a node has been.
type NodeCPU struct {
	ID  string    // such as "primary 0" or "replica 0.1"
	CPU []float64 // 0 to 1, in each bucket of the series
}

// Observe returns what has happened so far. It does not change the run.
func (s *Simulation) Observe() Observation {
	run, now := s.measure(), s.cluster.Sched.Now()
	series, nodes := run.Series(now)
	o := Observation{Now: time.Duration(now), Series: series, Events: run.Lines()[s.seen:]}
	s.seen += len(o.Events)
	for i, cpu := range nodes {
		o.Nodes = append(o.Nodes, NodeCPU{s.cluster.NodeName(i), cpu})
	}
	return o
}

// Result simulates to the end and returns the outcome. It returns the context's error if that is done before, or an
// invariant that did not hold.
func (s *Simulation) Result(ctx context.Context) (*result.Strategy, error) {
	if err := s.cluster.Run(ctx); err != nil {
		return nil, err
	}
	run := s.measure()
	outcome := run.Strategy()
	outcome.Timeline = run.Timeline()
	inOrder(outcome.Workloads, &s.file.Settings)
	outcome.Fingerprint = fingerprintOf([]*sample{{fingerprint: run.Fingerprint()}})
	return outcome, nil
}

// Slower returns how many operations of a workload have succeeded so far, and taken longer than a limit.
func (s *Simulation) Slower(workload string, limit time.Duration) (n uint64) {
	for _, r := range s.cluster.Recorders {
		if r.Name == workload {
			n += r.Latency.Above(limit)
		}
	}
	return n
}

func (s *Simulation) measure() *measurement.Run {
	return measurement.New(s.plan.strategy.Name, s.cluster, s.plan.workloads, s.demands)
}
