package importer

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/slots"
)

// calibrationKeys limits the keys of a workload during calibration. More keys do not
// change the CPU time, but take seconds to set up.
const calibrationKeys = 500_000

// Calibrate simulates the draft and adjusts it until the nodes have their measured commands per
// socket read, CPU time and memory. It returns a report on the last simulation, or the first error
// from simulate.
//
// Pipelining is fitted first, because most of a request's cost is per read and not per command.
func (d *Draft) Calibrate(ctx context.Context,
	simulate func(context.Context, *scenario.Scenario) (*result.Result, error)) (*Report, error) {

	const clumpRounds, maxRounds = 2, 5
	for round := 0; ; round++ {
		s, err := d.parse(calibrationKeys)
		if err != nil {
			return nil, err
		}
		s.Seeds = 1
		s.Strategies[0].Settings.Node.Save = "" // a snapshot would distort the CPU usage of so short a run
		r, err := simulate(ctx, s)
		if err != nil {
			return nil, err
		}
		sim := &r.Strategies[0]
		d.fit, d.errorRate = d.compareNodes(sim), sim.Errors.Rate
		if round == maxRounds || !(round < clumpRounds && d.correctClumps() || d.correctCosts()) {
			d.correctMemory(sim)
			d.differences = d.findDifferences()
			return &Report{draft: d}, nil
		}
	}
}

// parse loads the strategy "now", with at most the given number of keys in each workload.
func (d *Draft) parse(keyLimit int) (*scenario.Scenario, error) {
	s, err := scenario.Parse("imported.toml", []byte(d.format(keyLimit)), scenario.Options{Strategies: []string{"now"}})
	if err != nil {
		return nil, fmt.Errorf("internal error: the generated scenario is invalid: %w", err)
	}
	return s, nil
}

// isValidScenario reports whether the scenario loader accepts text.
func isValidScenario(text string) bool {
	_, err := scenario.Parse("imported.toml", []byte(text), scenario.Options{})
	return err == nil
}

// compareNodes returns the measured and simulated load of each node, in the order of
// [Evidence.Nodes]. It returns nil if the load is a placeholder.
func (d *Draft) compareNodes(sim *result.Strategy) (all []result.NodeFit) {
	if d.isLoadGuessed() {
		return nil
	}
	for i, n := range d.Evidence.Nodes {
		fit := result.NodeFit{Node: d.simulatorName(i), Address: d.label(n)}
		if l := n.Load; d.isCurrent(l) {
			fit.CPU, fit.Ops = l.CPU, l.Rate()
			if l.countsReads && l.Requests > 0 && !n.Replica {
				fit.PerRead = l.Rate() / l.Requests
			}
		}
		if at := slices.IndexFunc(sim.Nodes, func(s result.Node) bool { return s.ID == fit.Node }); at >= 0 {
			s := &sim.Nodes[at]
			for _, call := range s.Calls {
				if !call.Internal {
					fit.SimulatedOps += call.Rate
				}
			}
			// Utilization includes the time for which a CPU limit stops the node, but INFO does not.
			fit.SimulatedCPU = cmp.Or(s.Quota*d.Evidence.cgroup.limit()*(1-s.OtherThreads), s.Utilization)
			fit.SimulatedPerRead = fit.SimulatedOps / max(s.SocketReads, minRate)
		}
		all = append(all, fit)
	}
	return all
}

// isCurrent reports whether l is the load that the scenario models. A long-term average is not, if
// there is a recording.
func (d *Draft) isCurrent(l *Load) bool {
	return l != nil && (l.period == interval || l.period != untimed && !d.Evidence.hasSufficientRecording())
}

// correctCosts adjusts the costs to close the gap between the last simulation and the CPU time of
// the calls that it includes. It returns false if there is no gap, or nothing to match.
func (d *Draft) correctCosts() bool {
	var loads []*Load
	var gaps []float64
	isOff := false
	for i, fit := range d.fit {
		if n := d.Evidence.Nodes[i]; d.CostsFitted && fit.CPU > 0 && n.showsCosts() {
			cpu := fit.SimulatedCPU
			if fit.OpsFit() || cpu > 0.9 {
				// Leave out sampling noise, and count the demand that a saturated node drops.
				cpu *= fit.Ops / max(fit.SimulatedOps, minRate)
			}
			gap := n.Load.simulatedCPU() - cpu
			loads, gaps, isOff = append(loads, n.Load), append(gaps, gap), isOff || math.Abs(gap) > n.Load.noise()/2
		}
	}
	if isOff {
		c := &d.Costs
		solve(loads, gaps, append(c.overheadTerms(loads), d.commandTerms(loads)...))
		d.setExecutionTimes(c)
	}
	return isOff
}

// A term is a parameter on which the CPU time of the nodes depends linearly.
type term struct {
	value        *float64
	effect       []float64 // CPU utilization that one unit adds to each node
	prior, sigma float64   // mean and standard deviation of the plausible values
	floor        float64
}

// solve changes the terms so that they add gaps[i] to the CPU utilization of loads[i], as far as their
// priors allow. It minimizes the weighted squared error by coordinate descent, and returns that error.
func solve(loads []*Load, gaps []float64, terms []term) (squaredError float64) {
	const sweeps = 200
	gaps = slices.Clone(gaps)
	for range sweeps {
		for _, t := range terms {
			slope, curvature := (t.prior-*t.value)/square(t.sigma), 1/square(t.sigma)
			for i, l := range loads {
				slope += t.effect[i] * gaps[i] / square(l.noise())
				curvature += square(t.effect[i] / l.noise())
			}
			step := max(t.floor-*t.value, slope/curvature)
			*t.value += step
			for i := range gaps {
				gaps[i] -= step * t.effect[i]
			}
		}
	}
	for _, t := range terms {
		squaredError += square((*t.value - t.prior) / t.sigma)
	}
	for i, l := range loads {
		squaredError += square(gaps[i] / l.noise())
	}
	return squaredError
}

func square(x float64) float64 { return x * x }

// noise returns the standard deviation of the CPU utilization in repeated measurements.
func (l *Load) noise() float64 { return 0.05*l.CPU + 0.0005 }

// pipeliningThreshold is the mean number of commands per socket read above which clients are
// assumed to pipeline.
const pipeliningThreshold = 1.15

// correctClumps adjusts how many commands of each workload arrive together, so that the nodes get
// their measured commands per read. It returns false if they already do.
func (d *Draft) correctClumps() bool {
	e := d.Evidence
	targets := map[*Node]float64{}
	isOff := false
	for i, fit := range d.fit {
		if n := e.Nodes[i]; fit.PerRead > 0 && fit.SimulatedPerRead > 0 && n.showsCosts() {
			ratio := fit.SimulatedPerRead / max(1, fit.PerRead)
			targets[n], isOff = d.expectedReads(n)*ratio, isOff || math.Abs(ratio-1) > 0.1
		}
	}
	if !isOff || !d.isPipelined() {
		return false
	}
	const sweeps, maxSeconds, maxSkew = 50, 0.1, 4 // A longer clump would be a burst, which only a recording can show.
	limit := maxSkew * float64(len(e.Primaries())) * e.commandsPerRead()
	for range sweeps {
		excess := map[*Node]float64{}
		for n, target := range targets {
			excess[n] = math.Log(d.expectedReads(n) / target)
		}
		for i := range d.Workloads {
			w := &d.Workloads[i]
			change := 0.0
			all := 1e-9
			for _, n := range e.Primaries() {
				reads := w.expectedReads(n)
				change, all = change+reads*excess[n], all+reads
			}
			if w.Burst == 0 && !w.Periodic {
				w.Clump = max(1, min(max(1, w.Clump)*math.Exp(change/all), max(w.Clump, limit), maxSeconds*w.Rate(),
					maxBatchSize))
			}
		}
	}
	return true
}

// expectedReads returns the socket reads per second that all workloads cause on primary n.
func (d *Draft) expectedReads(n *Node) (reads float64) {
	for i := range d.Workloads {
		reads += d.Workloads[i].expectedReads(n)
	}
	return max(reads, minRate)
}

// expectedReads returns how many clumps of w per second have a command for primary n.
func (w *Workload) expectedReads(n *Node) float64 {
	share, clump := float64(n.slotCount())/slots.Count, max(1, w.Clump)
	if slot := w.slot(); slot >= 0 && n.owns(slot) {
		share = 1
	} else if slot >= 0 {
		return 0
	}
	return w.Rate() / clump * (1 - math.Pow(1-share, clump))
}

// isPipelined reports whether clients send commands without waiting for earlier replies.
func (d *Draft) isPipelined() bool {
	return !d.isLoadGuessed() && d.Evidence.commandsPerRead() > pipeliningThreshold ||
		slices.ContainsFunc(d.Workloads, func(w Workload) bool { return w.Clump > 1 })
}
