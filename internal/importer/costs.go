package importer

import (
	"cmp"
	"maps"
	"slices"

	"hotslot/sim/wire"
	"hotslot/workloads/recording"
)

// Costs is the CPU cost model of a node's main thread, fitted to the measured nodes.
type Costs struct {
	Idle        float64                  // fraction of a core used when there are no commands
	Request     float64                  // microseconds of event loop and kernel overhead per request
	Commands    map[wire.Command]float64 // microseconds to execute each command with a single key
	Key         float64                  // microseconds per additional key; 0 if unknown
	Element     float64                  // microseconds per collection element read; 0 if unknown
	FittedNodes int                      // number of nodes that the fit is based on
}

// Priors for the fit. An idle node's timers use 0.13% to 0.18% of a core (measured
// on Redis 7.0, Redis 8.8 and Valkey 9.1); the simulator adds the cluster bus on
// top. Lightly loaded nodes spend more per command, which an unconstrained fit would
// attribute to a larger idle cost. That would be wrong, because the simulator
// charges idle cost as ten blocking bursts per second. Repeated measurements of one
// cluster differ by a few percent.
const (
	idleCPU       = 0.0015
	idleSigma     = 0.0007
	relativeNoise = 0.05
)

// fitCosts fits cpu = idle + request*requests by weighted least squares, with one
// data point per node and weight as its standard deviation. A Gaussian prior with
// mean constant and standard deviation sigma keeps idle plausible when all nodes
// have similar loads.
func fitCosts(cpu, requests, weight []float64, constant, sigma float64) (idle, request float64) {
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

// estimateCosts fits the cost model to the INFO counters. It returns false if no
// node reports its CPU usage under load.
func (e *Evidence) estimateCosts(work []Workload) (c Costs, ok bool) {
	var cpu, requests, weight []float64
	for _, n := range e.Primaries() {
		const minCalls = 100 // with fewer calls, the CPU time says nothing about the cost of a command
		l := n.Load
		if l == nil || l.CPU <= 0 || l.Rate()*l.Seconds < minCalls {
			continue
		}
		execution := l.usec() / 1e6
		cpu = append(cpu, l.CPU-min(execution, 0.9*l.CPU))
		requests = append(requests, l.simulatedReads(work))
		weight = append(weight, relativeNoise*l.CPU+0.0005)
	}
	c.Commands, c.Key = e.executionTimes(work)
	reads, elements := 0.0, 0.0
	for _, w := range work {
		for _, name := range w.FullReads {
			reads += w.Calls[name]
			elements += w.Calls[name] * float64(w.Elements)
		}
	}
	if all := c.Commands[wire.HGETALL]; elements > 0 && all > 1 {
		c.Element, c.Commands[wire.HGETALL] = (all-1)*reads/elements, 1
	}
	if _, known := c.Commands[wire.SETEX]; !known {
		c.Commands[wire.SETEX] = c.Commands[wire.SET] // INFO counts SET with EX as SET
	}
	if len(cpu) == 0 {
		return c, false
	}
	idle, request := fitCosts(cpu, requests, weight, idleCPU, idleSigma)
	c.Idle, c.Request = max(0, idle), max(0.5, request*1e6)
	c.FittedNodes = len(cpu)
	return c, true
}

// executionTimes returns the execution time in microseconds of each simulator
// command, averaged over the usec_per_call of the real commands that it models. It
// also returns the time for each additional key of a batch.
func (e *Evidence) executionTimes(work []Workload) (usec map[wire.Command]float64, key float64) {
	all := map[wire.Command]Calls{}
	for _, name := range slices.Sorted(maps.Keys(e.calls)) {
		c := e.calls[name]
		modeled := modeledAs(commandOf(name), c.Mean())
		if whole := fullReadRate(work, name); whole > 0 { // assume that the remaining calls take the median time
			others := max(0, c.Calls-whole)
			quick := Calls{others, min(others*cmp.Or(e.medianUsec(name), e.meanUsec("get")), c.Usec)}
			all[wire.HGET] = all[wire.HGET].plus(quick)
			c, modeled = Calls{whole, c.Usec - quick.Usec}, wire.HGETALL
		}
		all[modeled] = all[modeled].plus(c)
	}
	usec = map[wire.Command]float64{}
	for modeled, c := range all {
		usec[modeled] = c.Mean()
	}
	return usec, extractPerKeyTime(usec, work)
}

// extractPerKeyTime subtracts the time for additional keys from the batch commands
// in usec, and returns the time per additional key. It assumes that the first key
// costs as much as a GET.
func extractPerKeyTime(usec map[wire.Command]float64, work []Workload) (key float64) {
	calls, extraKeys := map[wire.Command]float64{}, map[wire.Command]float64{} // per second
	for _, w := range work {
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			modeled := commandOf(name)
			if calls[modeled] += w.Calls[name]; w.Size > 1 && usec[modeled] > 0 {
				extraKeys[modeled] += w.Calls[name] * float64(w.Size-1)
			}
		}
	}
	keys, rest := 0.0, 0.0
	for _, modeled := range slices.Sorted(maps.Keys(extraKeys)) {
		first := min(usec[modeled], cmp.Or(usec[wire.GET], usec[modeled]/(1+extraKeys[modeled]/calls[modeled])))
		keys += extraKeys[modeled]
		rest += (usec[modeled] - first) * calls[modeled]
	}
	for modeled := range extraKeys {
		key = rest / keys
		usec[modeled] = max(0.1, usec[modeled]-key*extraKeys[modeled]/calls[modeled])
	}
	return key
}

// modeledUsec returns the execution time in microseconds that the scenario gives to
// the named command of w.
func (d *Draft) modeledUsec(w *Workload, name string) float64 {
	modeled := d.modeledAs(w, name)
	usec := d.Costs.Commands[modeled] + d.Costs.Key*float64(w.Size-1)
	if modeled == wire.HGETALL {
		usec += d.Costs.Element * float64(w.Elements)
	}
	return usec
}

// fullReadRate returns how many calls per second of the named command read a large
// collection in full.
func fullReadRate(work []Workload, name string) (calls float64) {
	for _, w := range work {
		if slices.Contains(w.FullReads, name) {
			calls += w.Calls[name]
		}
	}
	return calls
}

// outlierUsec returns the microseconds per call for a slow subset of the named
// command, given the subset's rate and assuming that all other calls take the median
// time.
func (e *Evidence) outlierUsec(name string, calls float64) float64 {
	all := e.calls[name]
	return (all.Usec - max(0, all.Calls-calls)*e.medianUsec(name)) / calls
}

// medianUsec returns the median execution time of the named command, averaged over
// the nodes that report it, or 0 if none does.
func (e *Evidence) medianUsec(name string) float64 {
	sum, n := 0.0, 0.0
	for _, node := range e.Nodes {
		if node.Server == nil || len(node.Samples) == 0 {
			continue
		}
		if usec := node.Samples[len(node.Samples)-1].MedianUsec[name]; usec > 0 {
			sum += usec
			n++
		}
	}
	return sum / max(n, 1)
}

// commandOf returns the simulator command that models the named Redis command. It
// returns GET for an unknown name.
func commandOf(name string) wire.Command { return commandByName[name] }

// commandByName maps lowercase Redis command names to the simulator commands that
// model them.
var commandByName = func() map[string]wire.Command {
	like, _ := recording.CommandNames()
	all := map[string]wire.Command{}
	for modeled, names := range like {
		for _, name := range names {
			all[name] = wire.Command(modeled)
		}
	}
	return all
}()

// correct adjusts the costs to close the gap between measured and simulated CPU
// utilization. Each slice has one element per node, and requests is in requests per
// second.
func (c *Costs) correct(measured, simulated, requests []float64) {
	gap, weight := make([]float64, len(measured)), make([]float64, len(measured))
	for i := range measured {
		gap[i] = measured[i] - simulated[i]
		weight[i] = relativeNoise*measured[i] + 0.0005
	}
	idle, request := fitCosts(gap, requests, weight, 0, idleSigma/2)
	c.Idle = max(0, c.Idle+idle)
	c.Request = max(0.5, c.Request+request*1e6)
}

// meanUsec returns the mean execution time of the named command across all nodes.
func (e *Evidence) meanUsec(name string) float64 {
	return cmp.Or(e.calls[name], e.Histogram[name]).Mean()
}
