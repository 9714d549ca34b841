// Package fit simulates an imported scenario and compares it with the real cluster.
//
// [Calibrate] adjusts the pipelining, costs and memory of an [importer.Draft] to match the
// measured socket reads, CPU time and memory. It returns a [Report], which says what the
// sources show, how well the scenario fits, and how much headroom the cluster has.
package fit

import (
	"context"
	"math"
	"slices"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/compiler"
	"hotslot/result"
)

// Calibrate simulates the draft and adjusts it until the nodes have their measured commands per
// socket read, CPU time and memory. It returns a report on the last simulation, or the first error
// from the lab.
//
// Pipelining is fitted first, because most of a request's cost is per read and not per command.
func Calibrate(ctx context.Context, l *lab.Lab, d *importer.Draft) (*Report, error) {
	const clumpRounds, maxRounds = 2, 5
	for round := 0; ; round++ {
		s, err := d.Scenario()
		if err != nil {
			return nil, err
		}
		t, err := lab.NewTrial(s, scenario.Variant{
			// A snapshot would distort the CPU usage of so short a run.
			Patch: patch.Set("node.save", patch.Default).
				Set("node.maxmemory", ampleMemory).Set("node.memory_limit", patch.Default),
			// More keys do not change the CPU time, but take seconds to set up.
			Abridgment: scenario.Abridgment{KeysAbove: importer.SampleKeys},
		})
		if err != nil {
			return nil, err
		}
		t.Seeds = 1
		r, err := l.RunOne(ctx, t)
		if err != nil {
			return nil, err
		}
		sim := &r.Strategies[0]
		d.Fit = compareNodes(d, sim)
		changed := false
		if round < clumpRounds {
			changed = correctClumps(d)
		}
		if !changed && round < maxRounds { // The CPU time of a run with the wrong pipelining would mislead.
			changed = correctCosts(d)
			changed = d.AdjustReplicas() || changed
		}
		if !changed {
			used := 0.0
			for _, n := range sim.Nodes { // What is needed includes growth that the real nodes have not seen yet.
				used = max(used, min(n.Memory, sim.Cost.MemoryNeeded*ampleMemory))
			}
			d.MatchMemory(used, t.Settings().Cluster.LargestSlotShare())
			d.CompareTraffic(sim)
			return &Report{draft: d}, nil
		}
	}
}

// ampleMemory is a maxmemory that no data reaches. The simulator measures memory only if it is limited.
const ampleMemory = 1 << 50

// compareNodes returns the measured and simulated load of each node, in the order of
// d.Nodes. It returns nil if the load is a placeholder.
func compareNodes(d *importer.Draft, sim *result.Strategy) (all []result.NodeFit) {
	if d.IsLoadGuessed() {
		return nil
	}
	for i, n := range d.Nodes {
		fit := result.NodeFit{Node: d.SimulatorName(i), Address: d.Label(n)}
		if l := n.Load; d.IsCurrent(l) {
			fit.CPU, fit.Ops = l.CPU, l.Rate()
			if l.CountsReads && l.Requests > 0 && !n.Replica {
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
			fit.SimulatedCPU = s.CPUTime(d.Cgroup.Limit())
			fit.SimulatedPerRead = fit.SimulatedOps / max(s.SocketReads, evidence.MinRate)
		}
		all = append(all, fit)
	}
	return all
}

// correctCosts adjusts the costs to close the gap between the last simulation and the CPU time of
// the calls that it includes. It returns false if there is no gap, or nothing to match.
func correctCosts(d *importer.Draft) bool {
	const full = 0.99
	var loads []*evidence.Load
	var gaps []float64
	isOff := false
	for i, fit := range d.Fit {
		n := d.Nodes[i]
		if !d.CostsFitted || fit.CPU <= 0 || !n.ShowsCosts() {
			continue
		}
		cpu := fit.SimulatedCPU
		if fit.OpsFit() || cpu > result.HighUtilization {
			// Leave out sampling noise, and count the demand that a saturated node drops.
			cpu *= fit.Ops / max(fit.SimulatedOps, evidence.MinRate)
		}
		gap := n.Load.SimulatedCPU() - cpu
		if fit.SimulatedCPU > full {
			gap = min(gap, 0) // Higher costs would not show on a saturated node.
		}
		loads = append(loads, n.Load)
		gaps = append(gaps, gap)
		isOff = isOff || math.Abs(gap) > n.Load.Noise()/2
	}
	if isOff {
		d.AdjustCosts(loads, gaps)
	}
	return isOff
}

// correctClumps adjusts how many commands of each workload arrive together, so that the nodes get
// their measured commands per read. It returns false if they already do.
func correctClumps(d *importer.Draft) bool {
	const tolerance = 0.1
	targets := map[*evidence.Node]float64{}
	isOff := false
	for i, fit := range d.Fit {
		if n := d.Nodes[i]; fit.PerRead > 0 && fit.SimulatedPerRead > 0 && n.ShowsCosts() {
			ratio := fit.SimulatedPerRead / max(1, fit.PerRead)
			// The formula ignores that a busy node also reads separate clumps together, so aim at a relative change in
			// its value and not at the measured number.
			targets[n] = expectedReads(d, n) * ratio
			isOff = isOff || math.Abs(ratio-1) > tolerance
		}
	}
	if !isOff || !d.IsPipelined() {
		return false
	}
	const sweeps, maxSkew = 50, 4
	const maxSeconds = 0.1 // A longer clump would be a burst, which only a recording can show.
	// A clump is divided among the primaries, so it must be that many times larger than what one of them reads.
	limit := maxSkew * float64(len(d.Primaries())) * d.CommandsPerRead()
	for range sweeps {
		excess := map[*evidence.Node]float64{}
		for n, target := range targets {
			excess[n] = math.Log(expectedReads(d, n) / target)
		}
		for i := range d.Workloads {
			w := &d.Workloads[i]
			if w.Burst != 0 || w.IsPeriodic {
				continue
			}
			// A workload has one clump size for all nodes, so it follows the errors of the nodes that get most of its
			// reads.
			change, all := 0.0, 1e-9
			for _, n := range d.Primaries() {
				reads := workloadReads(w, n)
				change += reads * excess[n]
				all += reads
			}
			ceiling := min(max(w.Clump, limit), maxSeconds*w.Rate(), compiler.MaxClump)
			w.Clump = max(1, min(max(1, w.Clump)*math.Exp(change/all), ceiling))
		}
	}
	return true
}

// expectedReads returns the socket reads per second that all workloads cause on primary n.
func expectedReads(d *importer.Draft, n *evidence.Node) (reads float64) {
	for i := range d.Workloads {
		reads += workloadReads(&d.Workloads[i], n)
	}
	return max(reads, evidence.MinRate)
}

// workloadReads returns how many clumps of w per second have a command for primary n.
func workloadReads(w *importer.Workload, n *evidence.Node) float64 {
	share, clump := w.ShareOf(n), max(1, w.Clump)
	return w.Rate() / clump * (1 - math.Pow(1-share, clump))
}
