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

// A Comparison is a node as it was measured and as it is simulated.
type Comparison struct {
	Node, Role                  string
	Measured, Simulated         float64             // share of a core; Measured is -1 if nobody measured it
	MeasuredRate, SimulatedRate float64             // commands a second
	Commands                    []CommandComparison // of a primary that was measured
	requests                    float64
}

// Close reports whether the simulated CPU is within 5 points and a fifth of the measured one.
func (c Comparison) Close() bool {
	gap := math.Abs(c.Measured - c.Simulated)
	return c.Measured < 0 || gap <= 0.05 && gap <= c.Measured/5
}

// Idle reports whether INFO says that clients send no commands.
func (d *Draft) Idle() bool {
	said := func(n *Node) bool { return n.Load != nil }
	return d.Guessed() && slices.ContainsFunc(d.Evidence.Nodes, said)
}

// Compare returns each node as measured and as simulated.
func (d *Draft) Compare(now *result.Strategy) (all []Comparison) {
	for i, n := range d.Evidence.Nodes {
		l, c := n.Load, Comparison{Node: d.Label(i), Role: d.Role(i), Measured: -1}
		// A mean since the start is not of now, and what an idle node does is not of a load that was guessed.
		if l != nil && (!l.Since || len(d.Evidence.Recordings) == 0) && !d.Guessed() && l.CPU > 0 {
			c.Measured, c.MeasuredRate, c.requests = l.CPU, l.Rate(), l.arrivals(d.Workloads)
		}
		if at := slices.IndexFunc(now.Nodes, func(n result.Node) bool { return n.ID == c.Role }); at >= 0 {
			c.Simulated = now.Nodes[at].Utilization
			rates := simulatedRates(now.Nodes[at])
			if c.SimulatedRate = sum(rates); c.Measured >= 0 && !n.Replica {
				c.Commands = d.compareCommands(l.Calls, rates)
			}
		}
		all = append(all, c)
	}
	return all
}

// A CommandComparison is a command of clients as it was measured and as it is simulated.
type CommandComparison struct {
	Name, As              string  // As is the command of the simulator that stands for it
	Share, SimulatedShare float64 // of all commands
	Rate, SimulatedRate   float64 // a second
	Usec, SimulatedUsec   float64 // of execution; 0: unknown
}

// Close reports whether rate and time are within a fifth of the measured ones, or differ by too little to matter: a
// hundredth of all commands, or of a core.
func (c CommandComparison) Close() bool {
	rate, usec := math.Abs(c.Rate-c.SimulatedRate), math.Abs(c.Usec-c.SimulatedUsec)
	return (rate <= c.Rate/5 || rate*c.Share <= c.Rate/100) && (usec <= c.Usec/5 || usec*c.Rate <= 1e6/100)
}

// CompareCommands returns the commands at all nodes as measured and as simulated.
func (d *Draft) CompareCommands(now *result.Strategy) []CommandComparison {
	measured := map[string]Calls{}
	for _, w := range d.Workloads {
		for name, rate := range w.Calls {
			measured[name] = measured[name].plus(Calls{1, d.Evidence.usec(name)}.times(rate))
		}
	}
	return d.compareCommands(measured, simulatedRates(now.Nodes...))
}

// simulatedRates returns how often in a second clients call each command of the simulator.
func simulatedRates(nodes ...result.Node) map[string]float64 {
	rates := map[string]float64{}
	for _, n := range nodes {
		for _, call := range n.Calls {
			if command, known := wire.ParseCommand(call.Command); known && command.Aimed() {
				rates[command.String()] += call.Rate
			}
		}
	}
	return rates
}

// compareCommands compares measured commands with simulated ones, the most frequent first. Several that run as the
// same one share its rate as they share the measured one.
func (d *Draft) compareCommands(measured map[string]Calls, simulated map[string]float64) (all []CommandComparison) {
	type use struct{ name, as string }
	offered, rates, total := map[use]Calls{}, map[string]float64{}, 0.0
	for _, w := range d.Workloads {
		for name, rate := range w.Calls {
			u := use{name, d.runsAs(&w, name).String()}
			offered[u] = offered[u].plus(Calls{1, d.usec(&w, name)}.times(rate))
			rates[name] += rate
		}
	}
	names, commands := slices.Sorted(maps.Keys(measured)), slices.Sorted(maps.Keys(simulated))
	part := func(name, as string) float64 {
		return measured[name].Calls * offered[use{name, as}].Calls / max(rates[name], 1e-9)
	}
	parts := map[string]float64{}
	for _, name := range names {
		total += measured[name].Calls
		for _, as := range commands {
			parts[as] += part(name, as)
		}
	}
	for _, name := range names {
		m, s, runsAs := measured[name], Calls{}, []string(nil)
		for _, as := range commands {
			if p := part(name, as); p > 0 {
				s = s.plus(Calls{1, offered[use{name, as}].Mean()}.times(simulated[as] * p / parts[as]))
				runsAs = append(runsAs, as)
			}
		}
		all = append(all, CommandComparison{name, strings.Join(runsAs, ", "), m.Calls / total, s.Calls / max(sum(simulated), 1e-9),
			m.Calls, s.Calls, m.Mean(), s.Mean()})
	}
	slices.SortStableFunc(all, func(a, b CommandComparison) int { return cmp.Compare(b.Rate, a.Rate) })
	return all
}

// Correct changes the costs by what a simulation with them got wrong. It returns false if it has nothing to go by.
func (d *Draft) Correct(now *result.Strategy) bool {
	if !d.Measured {
		return false
	}
	var measured, simulated, requests []float64
	for i, c := range d.Compare(now) {
		if c.Measured > 0 && !d.Evidence.Nodes[i].Replica {
			measured, simulated = append(measured, c.Measured), append(simulated, c.Simulated)
			requests = append(requests, c.requests)
		}
	}
	d.Costs.Correct(measured, simulated, requests)
	return true
}
