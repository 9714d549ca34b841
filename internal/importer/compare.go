package importer

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"hotslot/result"
	"hotslot/sim/wire"
)

// A nodeComparison holds the measured and simulated load of one node.
type nodeComparison struct {
	Node, Role                  string              // label of the real node, and its name in the simulator
	Measured, Simulated         float64             // CPU as a fraction of a core; Measured is -1 if unknown
	MeasuredRate, SimulatedRate float64             // ops/s
	Commands                    []commandComparison // set only for primaries with measurements
	requests                    float64
}

// agrees reports whether the simulated CPU is within both 5 percentage points and
// 20% of the measured CPU. It returns true if there is no measurement.
func (c nodeComparison) agrees() bool {
	gap := math.Abs(c.Measured - c.Simulated)
	return c.Measured < 0 || gap <= 0.05 && gap <= c.Measured/5
}

// isIdle reports whether INFO shows that clients sent no commands.
func (d *Draft) isIdle() bool {
	hasLoad := func(n *Node) bool { return n.Load != nil }
	return d.isLoadGuessed() && slices.ContainsFunc(d.Evidence.Nodes, hasLoad)
}

// compareNodes returns the measured and simulated load of each node.
func (d *Draft) compareNodes(sim *result.Strategy) (all []nodeComparison) {
	for i, n := range d.Evidence.Nodes {
		l, c := n.Load, nodeComparison{Node: d.label(i), Role: d.simulatorName(i), Measured: -1}
		// Do not compare a since-startup average with a recording of the current load,
		// or an idle node with a guessed load.
		if l != nil && (!l.SinceStartup || len(d.Evidence.Recordings) == 0) && !d.isLoadGuessed() && l.CPU > 0 {
			c.Measured, c.MeasuredRate, c.requests = l.CPU, l.Rate(), l.simulatedReads(d.Workloads)
		}
		if at := slices.IndexFunc(sim.Nodes, func(n result.Node) bool { return n.ID == c.Role }); at >= 0 {
			c.Simulated = sim.Nodes[at].Utilization
			rates := simulatedRates(sim.Nodes[at])
			if c.SimulatedRate = sum(rates); c.Measured >= 0 && !n.Replica {
				c.Commands = d.compareCommands(l.Calls, rates)
			}
		}
		all = append(all, c)
	}
	return all
}

// A commandComparison holds the measured and simulated figures for one command.
type commandComparison struct {
	Name, ModeledAs       string  // the Redis command, and the simulator commands that model it
	Share, SimulatedShare float64 // fraction of all commands
	Rate, SimulatedRate   float64 // ops/s
	Usec, SimulatedUsec   float64 // execution time; 0 if unknown
}

// agrees reports whether the simulated rate and execution time are within 20% of the
// measured ones. It also accepts a difference of up to 1% of all commands or 1% of a
// core.
func (c commandComparison) agrees() bool {
	rate, usec := math.Abs(c.Rate-c.SimulatedRate), math.Abs(c.Usec-c.SimulatedUsec)
	return (rate <= c.Rate/5 || rate*c.Share <= c.Rate/100) && (usec <= c.Usec/5 || usec*c.Rate <= 1e6/100)
}

// compareClusterCommands compares measured and simulated commands across the whole
// cluster.
func (d *Draft) compareClusterCommands(sim *result.Strategy) []commandComparison {
	measured := map[string]Calls{}
	for _, w := range d.Workloads {
		for name, rate := range w.Calls {
			measured[name] = measured[name].plus(Calls{1, d.Evidence.meanUsec(name)}.scaledBy(rate))
		}
	}
	return d.compareCommands(measured, simulatedRates(sim.Nodes...))
}

// simulatedRates returns the total ops/s of each simulated client command on the
// given nodes.
func simulatedRates(nodes ...result.Node) map[string]float64 {
	rates := map[string]float64{}
	for _, n := range nodes {
		for _, call := range n.Calls {
			if command, known := wire.ParseCommand(call.Command); known && command.RoutedBySlot() {
				rates[command.String()] += call.Rate
			}
		}
	}
	return rates
}

// compareCommands compares measured and simulated commands, most frequent first. If
// one simulator command models several real ones, its rate is divided among them in
// the measured proportions.
func (d *Draft) compareCommands(measured map[string]Calls, simulated map[string]float64) (all []commandComparison) {
	type use struct{ name, as string }
	offered, rates, total := map[use]Calls{}, map[string]float64{}, 0.0
	for _, w := range d.Workloads {
		for name, rate := range w.Calls {
			u := use{name, d.modeledAs(&w, name).String()}
			offered[u] = offered[u].plus(Calls{1, d.modeledUsec(&w, name)}.scaledBy(rate))
			rates[name] += rate
		}
	}
	names, commands := slices.Sorted(maps.Keys(measured)), slices.Sorted(maps.Keys(simulated))
	part := func(name, modeled string) float64 {
		return measured[name].Calls * offered[use{name, modeled}].Calls / max(rates[name], 1e-9)
	}
	parts := map[string]float64{}
	for _, name := range names {
		total += measured[name].Calls
		for _, modeled := range commands {
			parts[modeled] += part(name, modeled)
		}
	}
	for _, name := range names {
		m, s, runsAs := measured[name], Calls{}, []string(nil)
		for _, modeled := range commands {
			if p := part(name, modeled); p > 0 {
				s = s.plus(Calls{1, offered[use{name, modeled}].Mean()}.scaledBy(simulated[modeled] * p / parts[modeled]))
				runsAs = append(runsAs, modeled)
			}
		}
		all = append(all, commandComparison{name, strings.Join(runsAs, ", "), m.Calls / total, s.Calls / max(sum(simulated), 1e-9),
			m.Calls, s.Calls, m.Mean(), s.Mean()})
	}
	slices.SortStableFunc(all, func(a, b commandComparison) int { return cmp.Compare(b.Rate, a.Rate) })
	return all
}

// correctCosts adjusts the costs to close the gap between the simulation and the
// measurements. It returns false if there are no CPU measurements.
func (d *Draft) correctCosts(sim *result.Strategy) bool {
	if !d.CostsFitted {
		return false
	}
	var measured, simulated, requests []float64
	for i, c := range d.compareNodes(sim) {
		if c.Measured > 0 && !d.Evidence.Nodes[i].Replica {
			measured, simulated = append(measured, c.Measured), append(simulated, c.Simulated)
			requests = append(requests, c.requests)
		}
	}
	d.Costs.correct(measured, simulated, requests)
	return true
}
