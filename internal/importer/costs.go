package importer

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"hotslot/sim/cost"
)

// Costs is the CPU cost model of a node's main thread, fitted to the measured nodes.
type Costs struct {
	Idle float64 // fraction of a core used when there are no commands
	// microseconds of event loop and kernel overhead per socket read, at the measured load
	Request float64
	// microseconds to execute each command with a single key, by its name in the scenario
	Commands    map[string]float64
	Key         float64 // microseconds per additional key; 0 if unknown
	Element     float64 // microseconds per collection element read; 0 if unknown
	Byte        float64 // nanoseconds per byte of a value; 0 if values are too small to show it
	FittedNodes int     // number of nodes that the fit is based on

	// WakeUp is the cost of waking from a long sleep, as a multiple of the overhead
	// of a request on a busy node (node.costs.wake_up).
	WakeUp float64

	scales   map[string]*float64 // factor by which the fit has changed a command's measured time
	coldness float64             // mean fraction of that cost that a request paid at the measured load
}

// busyRequest returns the microseconds of overhead per request on a node that never sleeps.
func (c *Costs) busyRequest() float64 { return c.Request / (1 + c.WakeUp*c.coldness) }

// typical is the cost model that the wake-up cost of an imported node is taken from.
var typical, _, _ = cost.Profile(cost.Network)

// typicalOverhead returns the microseconds per request outside of its command on a
// typical node that never sleeps.
func typicalOverhead() float64 { return (typical.Cycle + typical.Read + typical.Write).Seconds() * 1e6 }

// coldness returns the fraction of the wake-up cost that a request pays on a node with
// the given CPU utilization and requests per second.
func coldness(cpu, requests float64) float64 {
	return typical.Coldness(time.Duration((1 - cpu) / max(1, requests) * float64(time.Second)))
}

// maxWakeUp returns the largest plausible wake-up cost: that of a typical node, or less
// if a busy node would otherwise have less overhead than a typical one.
func (c *Costs) maxWakeUp() float64 {
	floor := typicalOverhead()
	if c.Request <= floor || c.coldness <= 0 {
		return 0
	}
	return min(typical.WakeUp, (c.Request/floor-1)/c.coldness)
}

// Priors for the fit. An idle node's timers use 0.13% to 0.18% of a core (measured
// on Redis 7.0, Redis 8.8 and Valkey 9.1); the simulator adds the cluster bus on
// top. Lightly loaded nodes spend more per command, which an unconstrained fit would
// attribute to a larger idle cost. That would be wrong, because the simulator
// charges idle cost as ten blocking bursts per second.
const (
	idleCPU     = 0.0015
	idleSigma   = 0.0007
	wakeUpSigma = 2   // machines differ widely in what waking up costs
	timeSigma   = 0.3 // usec_per_call includes cold caches and time off the CPU
)

// overheadTerms returns the cost per socket read and the idle cost. A read costs more on a node that
// sleeps longer. If values are large, it also returns the cost per byte.
func (c *Costs) overheadTerms(loads []*Load) []term {
	const byteNanos = 0.25 // measured on Redis 7.0.15
	request := term{value: &c.Request, sigma: math.MaxInt32, floor: minOverheadUsec}
	perByte := term{value: &c.Byte, prior: byteNanos, floor: byteNanos / 2}
	for _, l := range loads {
		request.effect = append(request.effect,
			l.Requests/1e6*(1+c.WakeUp*coldness(l.CPU, l.Requests))/(1+c.WakeUp*c.coldness))
		perByte.effect = append(perByte.effect, l.bytes()/1e9)
		if l.bytes() > largeBytes*l.Rate() {
			perByte.sigma = max(perByte.sigma, 2*byteNanos*l.slowness())
		}
	}
	terms := []term{request, {&c.Idle, slices.Repeat([]float64{1}, len(loads)), idleCPU, idleSigma, 0}}
	if perByte.sigma > 0 {
		return append(terms, perByte)
	}
	return terms
}

// commandTerms returns a factor on the execution time of each command that takes much of a node's time.
func (d *Draft) commandTerms(loads []*Load) (all []term) {
	const minShare, minScale = 0.25, 0.3
	for _, name := range slices.Sorted(maps.Keys(d.Evidence.calls)) {
		t := term{value: cmp.Or(d.Costs.scales[name], new(1.0)), prior: 1, sigma: timeSigma, floor: minScale}
		matters := false
		for _, l := range loads {
			cpu := l.Calls[name].Calls * d.Evidence.meanUsec(name) / 1e6
			t.effect, matters = append(t.effect, cpu), matters || cpu > minShare*l.CPU
		}
		if matters {
			all, d.Costs.scales[name] = append(all, t), t.value
		}
	}
	return all
}

// scale returns the factor by which the fit has changed the time of the named command.
func (c *Costs) scale(name string) float64 { return *cmp.Or(c.scales[name], new(1.0)) }

// showsCosts reports whether n served enough client commands for its CPU time to show
// what they cost. A replica that only applies writes never sends a reply, so it does not.
func (n *Node) showsCosts() bool {
	l := n.Load
	return l != nil && l.CPU > 0 && l.Rate()*l.Seconds >= minCalls && l.Rate() >= minRate &&
		l.Rate() >= l.total(func(t treatment) bool { return t == replication }).Calls
}

// estimateCosts fits the cost model to the INFO counters of all nodes that serve
// clients. It returns false if none of them is busy enough to show its costs.
func (d *Draft) estimateCosts() (c Costs, ok bool) {
	var loads []*Load
	var overhead []float64
	cold, requests := 0.0, 0.0
	for _, n := range d.Evidence.Nodes {
		if l := n.Load; n.showsCosts() {
			loads, overhead = append(loads, l), append(overhead, max(0, l.simulatedCPU()-l.usec()/1e6)-idleCPU)
			cold = cold + l.Requests*coldness(l.CPU, l.Requests)
			requests = requests + l.Requests
			ok = ok || l.CPU >= minCPU
		}
	}
	d.setExecutionTimes(&c)
	if !ok {
		return c, false
	}
	c.coldness, c.FittedNodes, c.scales = cold/max(1, requests), len(loads), map[string]*float64{}
	fit := func(wakeUp float64) (squaredError float64) {
		c.WakeUp, c.Request, c.Byte, c.Idle = wakeUp, 0, 0, idleCPU
		return solve(loads, overhead, c.overheadTerms(loads))
	}
	// Nodes with different loads show how much of the overhead is waking up. If the
	// loads are similar, the prior decides.
	fit(0)
	if slices.ContainsFunc(d.Workloads, func(w Workload) bool { return w.Size > 1 }) {
		return c, true // The overhead includes parsing many keys, which does not get cheaper.
	}
	limit := c.maxWakeUp()
	best := 0.0
	least := math.Inf(1)
	for tenths := range int(10*limit) + 1 {
		wakeUp := float64(tenths) / 10
		if e := fit(wakeUp) + square((limit-wakeUp)/wakeUpSigma); e < least {
			best, least = wakeUp, e
		}
	}
	fit(best)
	return c, true
}

// setExecutionTimes sets the execution time of each command from its usec_per_call, and
// the times for each additional key of a batch and each element of a large collection.
func (d *Draft) setExecutionTimes(c *Costs) {
	e, all := d.Evidence, map[string]Calls{}
	var elements Calls // read in full, per second
	for _, w := range d.Workloads {
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			rate, usec := w.Calls[name], e.meanUsec(name)
			if usec > 0 && readsElements(d.Workloads, name) {
				slowRate := fullReadRate(d.Workloads, name)
				usec = 1
				if e.calls[name].Calls > 2*slowRate { // assume that the other calls take the median time
					usec = min(cmp.Or(e.medianUsec(name), e.meanUsec("get"), 1), e.meanUsec(name))
				}
				if slices.Contains(w.FullReads, name) {
					extra := max(0, e.calls[name].Usec-usec*e.calls[name].Calls) * rate / slowRate
					elements = elements.plus(Calls{rate * float64(w.Elements), extra * c.scale(name)})
				}
			}
			as := d.nameInScenario(&w, name)
			all[as] = all[as].plus(Calls{rate, rate * usec * c.scale(name)})
		}
	}
	c.Commands = map[string]float64{}
	for _, name := range e.scriptCalls() { // Replicas execute these one by one.
		c.Commands[name] = e.meanUsec(name)
	}
	for name, calls := range all {
		c.Commands[name] = calls.Mean()
	}
	c.Element, c.Key = elements.Mean(), extractPerKeyTime(c.Commands, d.Workloads)
}

// readsElements reports whether the named command reads a large collection of known size
// in any workload.
func readsElements(work []Workload, name string) bool {
	return slices.ContainsFunc(work, func(w Workload) bool {
		return w.Elements > 0 && slices.Contains(w.FullReads, name)
	})
}

// extractPerKeyTime subtracts the time for additional keys from the batch commands
// in usec, and returns the time per additional key. It assumes that the first key
// costs as much as a GET.
func extractPerKeyTime(usec map[string]float64, work []Workload) (key float64) {
	calls, extraKeys := map[string]float64{}, map[string]float64{} // per second
	for _, w := range work {
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			calls[name] += w.Calls[name]
			if w.Size > 1 && usec[name] > 0 {
				extraKeys[name] += w.Calls[name] * float64(w.Size-1)
			}
		}
	}
	keys, rest := 0.0, 0.0
	for _, name := range slices.Sorted(maps.Keys(extraKeys)) {
		first := min(usec[name], cmp.Or(usec["get"], usec[name]/(1+extraKeys[name]/calls[name])))
		keys += extraKeys[name]
		rest += (usec[name] - first) * calls[name]
	}
	for name := range extraKeys {
		key = rest / keys
		usec[name] = max(0.1, usec[name]-key*extraKeys[name]/calls[name])
	}
	return key
}

// modeledUsec returns the execution time in microseconds that the scenario gives to
// the named command of w.
func (d *Draft) modeledUsec(w *Workload, name string) float64 {
	usec := d.Costs.Commands[d.nameInScenario(w, name)] + d.Costs.Key*float64(w.Size-1)
	if slices.Contains(w.FullReads, name) {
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

// meanUsec returns the mean execution time of the named command across all nodes, or 0
// if it is unknown.
func (e *Evidence) meanUsec(name string) float64 {
	calls := cmp.Or(e.calls[name], e.Histogram[name])
	if calls.Calls > 0 {
		return calls.Mean()
	}
	for _, n := range e.measuredNodes() { // only replicas may have counted it
		for _, entry := range n.Load.others {
			if entry.name == name && entry.treatment == replication {
				calls = calls.plus(entry.Calls)
			}
		}
	}
	return calls.Mean()
}
