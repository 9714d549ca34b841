package experiment

import (
	"context"
	"fmt"
	"slices"
	"time"

	"hotslot/internal/run/collect"
	"hotslot/internal/run/diagnosis"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/workloads"
)

// A Simulation is a single run that the caller advances and observes step by step. The
// outcome does not depend on the step sizes. A Simulation is not safe for concurrent
// use.
type Simulation struct {
	runSpec    *runSpec
	strategy   scenario.Strategy // the strategy as written, with its workloads in file order
	slos       []result.Condition
	cluster    *cluster.Cluster
	workloadOf []int // workload index of each client demand
	seen       int   // number of events that Observe has returned
}

// Start prepares a run of the named strategy. An empty name selects the first strategy.
func Start(s *scenario.Scenario, strategy string, seed uint64) (*Simulation, error) {
	if err := s.CheckFitted(); err != nil {
		return nil, err
	}
	for _, st := range s.Strategies {
		if strategy == "" || st.Name == strategy {
			p, err := newRunSpecForSeed(st, seed, nil, workloads.NewCache())
			if err != nil {
				return nil, err
			}
			// The default objectives, such as the time to recover, are about a finished run.
			stated := slices.DeleteFunc(objectivesOf(s, st.Name), func(c result.Condition) bool { return c.IsDefault })
			run := &Simulation{runSpec: p, strategy: st, slos: stated}
			run.cluster, run.workloadOf = p.assemble(seed, nil, nil)
			return run, nil
		}
	}
	return nil, fmt.Errorf("unknown strategy %q", strategy)
}

// Now returns the simulated time since the start of the run, including the warm-up.
func (s *Simulation) Now() time.Duration { return time.Duration(s.cluster.Sched.Now()) }

// Step advances the run to the given time since its start, or to its end if that is
// sooner. It reports whether the run can continue.
func (s *Simulation) Step(until time.Duration) (more bool, err error) {
	err = s.cluster.RunUntil(sim.Time(until))
	return err == nil && s.cluster.Sched.Now() < s.cluster.Span.To, err
}

// Observe returns the metrics so far and any new events. It does not affect the run.
func (s *Simulation) Observe() result.Observation {
	run, now := s.measure(), s.cluster.Sched.Now()
	series, nodes := run.Series(now)
	o := result.Observation{Now: time.Duration(now), Series: series, Events: run.Lines()[s.seen:]}
	s.seen += len(o.Events)
	for i, cpu := range nodes {
		o.Nodes = append(o.Nodes, result.NodeCPU{ID: s.cluster.NodeName(i), CPU: cpu})
	}
	return o
}

// Result finishes the run and returns its outcome. It returns an error if ctx is
// canceled or the run fails, for example because an invariant is violated.
func (s *Simulation) Result(ctx context.Context) (*result.Strategy, error) {
	if err := s.cluster.Run(ctx); err != nil {
		return nil, err
	}
	run := s.measure()
	outcome := run.Strategy()
	diagnosis.Detect(run, outcome, s.slos)
	outcome.Diagnostics = diagnosis.Merge([][]result.Diagnostic{outcome.Diagnostics})
	outcome.Timeline = run.Timeline()
	sortInFileOrder(outcome.Workloads, &s.strategy.Settings)
	outcome.Fingerprint = combineFingerprints([]*sample{{fingerprint: run.Fingerprint()}})
	return outcome, nil
}

// CountSlowerThan returns the number of a workload's successful operations so far that took
// longer than limit.
func (s *Simulation) CountSlowerThan(workload string, limit time.Duration) (n uint64) {
	for _, r := range s.cluster.Recorders {
		if r.Name == workload {
			n += r.Latency.CountAbove(limit)
		}
	}
	return n
}

// SlowestOperation returns the longest time that an operation has taken so far to succeed or fail.
func (s *Simulation) SlowestOperation() (longest time.Duration) {
	for _, r := range s.cluster.Recorders {
		longest = max(longest, r.Latency.Max(), r.SlowestFailure)
	}
	return longest
}

func (s *Simulation) measure() *collect.Run {
	return s.runSpec.collect(s.cluster, s.workloadOf)
}
