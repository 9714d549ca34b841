package importer

import (
	"cmp"
	"maps"
	"slices"

	"hotslot/sim/wire"
	"hotslot/workloads/recording"
)

// Costs are what the main thread of a node spends, fitted to the measured nodes.
type Costs struct {
	Idle     float64                  // share of a core without any command
	Request  float64                  // microseconds for each command beside its execution: the event loop, the kernel
	Commands map[wire.Command]float64 // microseconds of execution, of a command with one key
	Key      float64                  // microseconds for each further key; 0: unknown
	Element  float64                  // microseconds for each element of a collection that is read; 0: unknown
	Fitted   int                      // nodes that say so
}

// Priors of the fit. The timers of an idle node take 0.13 to 0.18 % of a core (Redis 7.0 and 8.8, Valkey 9.1); the
// simulator adds the cluster bus. Nodes with few commands take more for each. That looks like a larger constant, but
// does not block clients for a millisecond ten times a second, as one would. Two measurements of one cluster differ by
// some hundredths of the value.
const (
	idleCPU   = 0.0015
	idleSigma = 0.0007
	noise     = 0.05
)

// fit returns the constant and the cost of a request that explain the CPU of nodes best: least squares, with the
// constant held near its prior where nodes with like loads say little.
func fit(cpu, requests, weight []float64, constant, sigma float64) (idle, request float64) {
	// Minimize the sum of ((cpu - idle - request*requests) / weight)² + ((idle - constant) / sigma)².
	aa, ab, bb, ac, bc := 1/sigma/sigma, 0.0, 0.0, constant/sigma/sigma, 0.0
	for i, x := range requests {
		w := 1 / weight[i] / weight[i]
		aa += w
		ab += w * x
		bb += w * x * x
		ac += w * cpu[i]
		bc += w * x * cpu[i]
	}
	determinant := aa*bb - ab*ab
	if bb == 0 || determinant <= 0 {
		return constant, 0
	}
	return (ac*bb - bc*ab) / determinant, (aa*bc - ab*ac) / determinant
}

// Costs fits the costs to what INFO says. It returns false if no node says how busy it was.
func (e *Evidence) Costs(work []Workload) (c Costs, ok bool) {
	var cpu, requests, weight []float64
	for _, n := range e.Primaries() {
		const least = 100 // calls: an idle node says nothing of what a command costs
		l := n.Load
		if l == nil || l.CPU <= 0 || l.Rate()*l.Seconds < least {
			continue
		}
		execution := l.usec() / 1e6
		cpu = append(cpu, l.CPU-min(execution, 0.9*l.CPU))
		requests = append(requests, l.arrivals(work))
		weight = append(weight, noise*l.CPU+0.0005)
	}
	c.Commands, c.Key = e.execution(work)
	reads, elements := 0.0, 0.0
	for _, w := range work {
		for _, name := range w.Whole {
			reads += w.Calls[name]
			elements += w.Calls[name] * float64(w.Elements)
		}
	}
	if all := c.Commands[wire.HGETALL]; elements > 0 && all > 1 {
		c.Element, c.Commands[wire.HGETALL] = (all-1)*reads/elements, 1
	}
	if _, known := c.Commands[wire.SETEX]; !known {
		c.Commands[wire.SETEX] = c.Commands[wire.SET] // as SET with EX runs
	}
	if len(cpu) == 0 {
		return c, false
	}
	idle, request := fit(cpu, requests, weight, idleCPU, idleSigma)
	c.Idle, c.Request = max(0, idle), max(0.5, request*1e6)
	c.Fitted = len(cpu)
	return c, true
}

// execution returns how long the simulator's commands run, by usec_per_call of those that run as them, and how long
// each further key of a batch takes.
func (e *Evidence) execution(work []Workload) (of map[wire.Command]float64, key float64) {
	all := map[wire.Command]Calls{}
	for _, name := range slices.Sorted(maps.Keys(e.calls)) {
		c := e.calls[name]
		as := runsAs(commandOf(name), c.Mean())
		if whole := wholes(work, name); whole > 0 { // of the others, the median is typical
			others := max(0, c.Calls-whole)
			quick := Calls{others, min(others*cmp.Or(e.typical(name), e.usec("get")), c.Usec)}
			all[wire.HGET] = all[wire.HGET].plus(quick)
			c, as = Calls{whole, c.Usec - quick.Usec}, wire.HGETALL
		}
		all[as] = all[as].plus(c)
	}
	of = map[wire.Command]float64{}
	for as, c := range all {
		of[as] = c.Mean()
	}
	return of, takeKeys(of, work)
}

// takeKeys takes the time for further keys out of that of batches, and returns it. The first key takes what a GET does.
func takeKeys(usec map[wire.Command]float64, work []Workload) (key float64) {
	calls, further := map[wire.Command]float64{}, map[wire.Command]float64{} // keys, a second
	for _, w := range work {
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			as := commandOf(name)
			if calls[as] += w.Calls[name]; w.Size > 1 && usec[as] > 0 {
				further[as] += w.Calls[name] * float64(w.Size-1)
			}
		}
	}
	keys, rest := 0.0, 0.0
	for _, as := range slices.Sorted(maps.Keys(further)) {
		first := min(usec[as], cmp.Or(usec[wire.GET], usec[as]/(1+further[as]/calls[as])))
		keys += further[as]
		rest += (usec[as] - first) * calls[as]
	}
	for as := range further {
		key = rest / keys
		usec[as] = max(0.1, usec[as]-key*further[as]/calls[as])
	}
	return key
}

// usec returns how long a command of a workload runs in the scenario.
func (d *Draft) usec(w *Workload, name string) float64 {
	as := d.runsAs(w, name)
	usec := d.Costs.Commands[as] + d.Costs.Key*float64(w.Size-1)
	if as == wire.HGETALL {
		usec += d.Costs.Element * float64(w.Elements)
	}
	return usec
}

// wholes returns how often in a second a command reads a large collection as a whole.
func wholes(work []Workload, name string) (calls float64) {
	for _, w := range work {
		if slices.Contains(w.Whole, name) {
			calls += w.Calls[name]
		}
	}
	return calls
}

// longest returns how many microseconds each of some calls of a command takes, a second so many, if all others take
// what is typical.
func (e *Evidence) longest(name string, calls float64) float64 {
	all := e.calls[name]
	return (all.Usec - max(0, all.Calls-calls)*e.typical(name)) / calls
}

// typical returns how long half of the calls of a command take at most, on average over the nodes that say so.
func (e *Evidence) typical(name string) float64 {
	sum, n := 0.0, 0.0
	for _, node := range e.Nodes {
		if node.Server == nil || len(node.Samples) == 0 {
			continue
		}
		if usec := node.Samples[len(node.Samples)-1].Typical[name]; usec > 0 {
			sum += usec
			n++
		}
	}
	return sum / max(n, 1)
}

// commandOf returns the command that a name runs as; GET if it is unknown.
func commandOf(name string) wire.Command { return runs[name] }

// runs are the commands of the simulator by the names of those that run as them.
var runs = func() map[string]wire.Command {
	like, _ := recording.Likes()
	all := map[string]wire.Command{}
	for as, names := range like {
		for _, name := range names {
			all[name] = wire.Command(as)
		}
	}
	return all
}()

// Correct changes the costs by what a simulation with them got wrong: of each measured node its CPU, as measured and as
// simulated, and its requests.
func (c *Costs) Correct(measured, simulated, requests []float64) {
	gap, weight := make([]float64, len(measured)), make([]float64, len(measured))
	for i := range measured {
		gap[i] = measured[i] - simulated[i]
		weight[i] = noise*measured[i] + 0.0005
	}
	idle, request := fit(gap, requests, weight, 0, idleSigma/2)
	c.Idle = max(0, c.Idle+idle)
	c.Request = max(0.5, c.Request+request*1e6)
}

// usec returns how long a command runs, on average over all nodes.
func (e *Evidence) usec(name string) float64 {
	return cmp.Or(e.calls[name], e.Histogram[name]).Mean()
}
