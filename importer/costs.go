package importer

import (
	"cmp"
	"maps"
	"math"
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

// Priors of the fit. An idle Redis 7.0 takes 0.15 % of a core for its timers, and more with a cluster bus and
// monitoring. Nodes with few commands take more for each. That looks like a larger constant, but does not block clients
// for a millisecond ten times a second, as one would. Two measurements of one cluster differ by some hundredths of the
// value.
const (
	idleCPU   = 0.0025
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
		execution := l.sum(func(c Calls) float64 { return c.Usec / 1e6 })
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
	sizes := map[string]int{}
	for _, w := range work {
		for name := range w.Calls {
			sizes[name] = max(sizes[name], w.Size)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(e.calls)) {
		c := e.calls[name]
		as := runsAs(commandOf(name), c.Mean())
		if long := wholes(work, name); long > 0 { // of the others, the median is typical
			others := max(0, c.Calls-long)
			quick := Calls{others, min(others*cmp.Or(e.typical(name), e.usec("get")), c.Usec)}
			all[wire.HGET] = all[wire.HGET].plus(quick)
			c, as = Calls{long, c.Usec - quick.Usec}, wire.HGETALL
		}
		all[as] = all[as].plus(c)
	}
	of = map[wire.Command]float64{}
	for as, c := range all {
		of[as] = c.Mean()
	}
	// Of a batch, the first key takes what a single one does, and the others the rest.
	keys, rest := 0.0, 0.0
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		if size := float64(sizes[name]); size > 1 && e.calls[name].Calls > 0 {
			as := commandOf(name)
			first := min(of[as], cmp.Or(of[wire.GET], of[as]/size))
			keys += (size - 1) * e.calls[name].Calls
			rest += (of[as] - first) * e.calls[name].Calls
		}
	}
	if keys > 0 {
		key = rest / keys
		for _, name := range slices.Sorted(maps.Keys(sizes)) {
			size := sizes[name]
			if as := commandOf(name); size > 1 {
				of[as] = max(0.1, of[as]-key*float64(size-1))
			}
		}
	}
	return of, key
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
	c.Request = math.Max(0.5, c.Request+request*1e6)
}

// usec returns how long a command runs, on average over all nodes.
func (e *Evidence) usec(name string) float64 {
	return cmp.Or(e.calls[name], e.Histogram[name]).Mean()
}
