package importer

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

// Costs is the CPU cost model of a node's main thread, fitted to the measured nodes.
type Costs struct {
	Idle        float64                  // fraction of a core used when there are no commands
	Request     float64                  // microseconds of event loop and kernel overhead per request, at the measured load
	Commands    map[wire.Command]float64 // microseconds to execute each command with a single key
	Key         float64                  // microseconds per additional key; 0 if unknown
	Element     float64                  // microseconds per collection element read; 0 if unknown
	FittedNodes int                      // number of nodes that the fit is based on

	// WakeUp is the cost of waking from a long sleep, as a multiple of the overhead
	// of a request on a busy node (node.costs.wake_up).
	WakeUp float64

	coldness float64 // mean fraction of that cost that a request paid at the measured load
}

// busyRequest returns the microseconds of overhead per request on a node that never sleeps.
func (c *Costs) busyRequest() float64 { return c.Request / (1 + c.WakeUp*c.coldness) }

// typical is the cost model that the wake-up cost of an imported node is taken from.
var typical, _, _ = cost.Profile(cost.Network)

// coldness returns the fraction of the wake-up cost that a request pays on a node with
// the given CPU utilization and requests per second.
func coldness(cpu, requests float64) float64 {
	return typical.Coldness(time.Duration((1 - cpu) / max(1, requests) * float64(time.Second)))
}

// maxWakeUp returns the largest plausible wake-up cost: that of a typical node, or less
// if a busy node would otherwise have less overhead than a typical one.
func (c *Costs) maxWakeUp() float64 {
	floor := (typical.Cycle + typical.Read + typical.Write).Seconds() * 1e6
	if c.Request <= floor || c.coldness <= 0 {
		return 0
	}
	return min(typical.WakeUp, (c.Request/floor-1)/c.coldness)
}

// weighRequests scales each node's request rate by the overhead of its requests relative
// to c.Request. Requests cost more on nodes that sleep longer.
func (c *Costs) weighRequests(cpu, requests []float64) []float64 {
	weighted := make([]float64, len(requests))
	for i, rate := range requests {
		weighted[i] = rate * (1 + c.WakeUp*coldness(cpu[i], rate)) / (1 + c.WakeUp*c.coldness)
	}
	return weighted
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
	wakeUpSigma   = 2 // machines differ widely in what waking up costs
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
	var total, cpu, requests, weight []float64
	for _, n := range e.Primaries() {
		const minCalls = 100 // with fewer calls, the CPU time says nothing about the cost of a command
		l := n.Load
		if l == nil || l.CPU <= 0 || l.Rate()*l.Seconds < minCalls {
			continue
		}
		execution := l.usec() / 1e6
		total = append(total, l.CPU)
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
	inBursts := slices.ContainsFunc(work, func(w Workload) bool { return max(w.Size, w.Pipeline) > 1 })
	c.fitOverhead(total, cpu, requests, weight, inBursts)
	return c, true
}

// fitOverhead fits the idle and per-request costs. Each slice has one element per node:
// total is its CPU utilization, and overhead is the part that is not spent in commands.
// If requests arrive in bursts, their rate does not show how long a node sleeps, so the
// fit has no wake-up cost.
func (c *Costs) fitOverhead(total, overhead, requests, weight []float64, inBursts bool) {
	cold, all := 0.0, 0.0
	for i, rate := range requests {
		cold, all = cold+rate*coldness(total[i], rate), all+rate
	}
	c.coldness, c.FittedNodes = cold/max(1, all), len(total)
	fit := func(wakeUp float64) (squaredError float64) {
		c.WakeUp = wakeUp
		weighted := c.weighRequests(total, requests)
		idle, request := fitCosts(overhead, weighted, weight, idleCPU, idleSigma)
		c.Idle, c.Request = max(0, idle), max(0.5, request*1e6)
		squaredError = square((idle - idleCPU) / idleSigma)
		for i := range weighted {
			squaredError += square((overhead[i] - idle - request*weighted[i]) / weight[i])
		}
		return squaredError
	}
	if fit(0); inBursts {
		return
	}
	// Nodes with different loads show how much of the overhead is waking up. If the
	// loads are similar, the prior decides.
	limit, best, least := c.maxWakeUp(), 0.0, math.Inf(1)
	for tenths := range int(10*limit) + 1 {
		wakeUp := float64(tenths) / 10
		if e := fit(wakeUp) + square((limit-wakeUp)/wakeUpSigma); e < least {
			best, least = wakeUp, e
		}
	}
	fit(best)
}

func square(x float64) float64 { return x * x }

// executionTimes returns the execution time in microseconds of each simulator
// command, averaged over the usec_per_call of the real commands that it models. It
// also returns the time for each additional key of a batch.
func (e *Evidence) executionTimes(work []Workload) (usec map[wire.Command]float64, key float64) {
	all := map[wire.Command]Calls{}
	for _, name := range slices.Sorted(maps.Keys(e.calls)) {
		c := e.calls[name]
		modeled := modeledAs(name, c.Mean())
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
			modeled := modeledAs(name, 0)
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

// commandOf returns the basic command that the named Redis command most resembles, which
// is all that inferring a workload needs to know. It returns GET for an unknown name,
// which [Evidence.Draft] reports in a note.
func commandOf(name string) wire.Command {
	c, _ := wire.ParseCommand(name)
	switch multi := c.IsMultiKey() && !c.Blocks(); {
	case c.IsLua():
		return wire.EVAL
	case name == "incrby" || name == "incrbyfloat":
		return wire.INCR
	case c <= wire.ZINCRBY || c.Deletes():
		return c
	case c.Writes() && multi:
		return wire.MSET
	case c.Writes():
		return wire.HSET
	case multi:
		return wire.MGET
	case c.ReadsAll() || c.Complexity() == wire.Ranged && c.ReturnsValues() && c.ValueType() != "hash":
		return wire.HGETALL
	}
	return wire.HGET
}

// correct adjusts the costs to close the gap between measured and simulated CPU
// utilization. Each slice has one element per node, and requests is in requests per
// second.
func (c *Costs) correct(measured, simulated, requests []float64) {
	gap, weight := make([]float64, len(measured)), make([]float64, len(measured))
	for i := range measured {
		gap[i] = measured[i] - simulated[i]
		weight[i] = relativeNoise*measured[i] + 0.0005
	}
	idle, request := fitCosts(gap, c.weighRequests(measured, requests), weight, 0, idleSigma/2)
	c.Idle = max(0, c.Idle+idle)
	c.Request = max(0.5, c.Request+request*1e6)
}

// meanUsec returns the mean execution time of the named command across all nodes.
func (e *Evidence) meanUsec(name string) float64 {
	return cmp.Or(e.calls[name], e.Histogram[name]).Mean()
}
