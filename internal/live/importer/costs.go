package importer

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"hotslot/internal/live/evidence"
	"hotslot/sim/wire"
)

// Costs is the CPU cost model of a node's main thread, fitted to the measured nodes.
type Costs struct {
	Idle float64 // fraction of a core used when there are no commands
	// microseconds of event loop and kernel overhead per socket read, at the measured load
	Request float64
	// microseconds to execute each command with a single key, by its name in the scenario
	Commands map[string]float64
	Key      float64 // microseconds per additional key; 0 if unknown
	Element  float64 // microseconds per collection element read; 0 if unknown
	Byte     float64 // nanoseconds per byte of a value; 0 if values are too small to show it
	// microseconds that I/O threads spend on each socket read and its replies; 0 if unknown
	IOThread    float64
	FittedNodes int // number of nodes that the fit is based on

	// WakeUp is the cost of waking from a long sleep, as a multiple of the overhead
	// of a request on a busy node (node.costs.wake_up).
	WakeUp float64

	scales     map[string]*float64 // factor by which the fit has changed a command's measured time
	onReplicas float64             // relative change in the time of a script's commands when a replica applies them
	copyNanos  float64             // part of the execution time that is due to each byte of a big value
	coldness   float64             // mean fraction of that cost that a request paid at the measured load
}

// busyRequest returns the microseconds of overhead per request on a node that never sleeps.
func (c *Costs) busyRequest() float64 { return c.Request / (1 + c.WakeUp*c.coldness) }

// maxWakeUp returns the largest plausible wake-up cost: that of a typical node, or less
// if a busy node would otherwise have less overhead than a typical one.
func (c *Costs) maxWakeUp() float64 {
	const maxWakeUpUsec = 100 // more than we have measured; a node with more overhead is slow, not cold
	floor := max(evidence.TypicalOverhead(), c.Request-maxWakeUpUsec)
	if c.Request <= floor || c.coldness <= 0 {
		return 0
	}
	return min(evidence.TypicalCosts.WakeUp, (c.Request/floor-1)/c.coldness)
}

// Priors for the fit. Lightly loaded nodes spend more per command, which an unconstrained fit would
// attribute to a larger idle cost. That would be wrong, because the simulator
// charges idle cost as ten blocking bursts per second.
const (
	idleSigma   = 0.0007
	wakeUpSigma = 2   // machines differ widely in what waking up costs
	timeSigma   = 0.3 // usec_per_call includes cold caches and time off the CPU
)

// overheadTerms returns the cost per socket read and the idle cost. A read costs more on a node that
// sleeps longer. If values are large, it also returns the cost per byte.
func (c *Costs) overheadTerms(loads []*evidence.Load) []term {
	const byteNanos = 0.25        // measured on Redis 7.0.15
	const noPrior = math.MaxInt32 // a sigma so large that the measurements alone decide
	request := term{value: &c.Request, sigma: noPrior, floor: evidence.MinOverheadUsec}
	perByte := term{value: &c.Byte, prior: byteNanos, floor: byteNanos / 2}
	for _, l := range loads {
		request.effect = append(request.effect,
			l.Requests/1e6*(1+c.WakeUp*evidence.Coldness(l.CPU, l.Requests))/(1+c.WakeUp*c.coldness))
		perByte.effect = append(perByte.effect, l.Bytes()/1e9)
		// With small values, bytes rise in step with requests, and the fit could not tell their costs apart.
		if l.Bytes() > largeBytes*l.Rate() {
			perByte.sigma = max(perByte.sigma, 2*byteNanos*l.Slowness())
		}
	}
	terms := []term{request, {&c.Idle, slices.Repeat([]float64{1}, len(loads)), evidence.IdleCPU, idleSigma, 0}}
	if perByte.sigma > 0 {
		return append(terms, perByte)
	}
	return terms
}

// commandTerms returns a factor on the execution time of each command that takes much of a node's time.
func (d *Draft) commandTerms(loads []*evidence.Load) (all []term) {
	const minShare, minScale = 0.25, 0.3
	for _, name := range slices.Sorted(maps.Keys(d.Calls)) {
		t := term{value: cmp.Or(d.Costs.scales[name], new(1.0)), prior: 1, sigma: timeSigma, floor: minScale}
		matters := false
		for _, l := range loads {
			cpu := l.Calls[name].Calls * d.meanUsec(name) / 1e6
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

// estimateCosts fits the cost model to the INFO counters of all nodes that serve
// clients. It returns false if none of them is busy enough to show its costs.
func (d *Draft) estimateCosts() (c Costs, ok bool) {
	var loads []*evidence.Load
	var overhead []float64
	cold, requests := 0.0, 0.0
	for _, n := range d.Nodes {
		if l := n.Load; n.ShowsCosts() {
			loads, overhead = append(loads, l), append(overhead, max(0, l.SimulatedCPU()-l.Usec()/1e6)-evidence.IdleCPU)
			cold += l.Requests * evidence.Coldness(l.CPU, l.Requests)
			requests += l.Requests
			ok = ok || l.CPU >= evidence.MinCPU
		}
	}
	d.setExecutionTimes(&c)
	if !ok {
		return c, false
	}
	c.coldness, c.FittedNodes, c.scales = cold/max(1, requests), len(loads), map[string]*float64{}
	fit := func(wakeUp float64) (squaredError float64) {
		c.WakeUp = wakeUp
		c.Request = 0
		c.Byte = 0
		c.Idle = evidence.IdleCPU
		return solve(loads, overhead, c.overheadTerms(loads))
	}
	// Nodes with different loads show how much of the overhead is waking up. If the
	// loads are similar, the prior decides.
	fit(0)
	limit := c.maxWakeUp()
	if d.offloadsIO() {
		c.IOThread = d.ioThreadUsec(loads)
		limit = 0 // The simulator derives that cost from the socket calls, which the main thread does not make.
	}
	prior := limit
	if slices.ContainsFunc(d.Workloads, func(w Workload) bool {
		return w.Size > 1 && w.ScriptUsec == 0 && w.isSpread()
	}) {
		prior = 0 // Every node gets batches, so the overhead may be the parsing of keys, which does not get cheaper.
	}
	best := 0.0
	least := math.Inf(1)
	// The wake-up cost multiplies the cost of a request, and solve handles only linear terms, so try each value in
	// turn.
	for tenths := range int(10*limit) + 1 {
		wakeUp := float64(tenths) / 10
		if e := fit(wakeUp) + square((prior-wakeUp)/wakeUpSigma); e < least {
			best, least = wakeUp, e
		}
	}
	fit(best)
	return c, true
}

// setExecutionTimes sets the execution time of each command from its usec_per_call, and
// the times for each additional key of a batch and each element of a large collection.
func (d *Draft) setExecutionTimes(c *Costs) {
	all := map[string]evidence.Calls{}
	var elements evidence.Calls // read in full, per second
	for _, w := range d.Workloads {
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			rate, usec := w.Calls[name], d.meanUsec(name)
			// The scenario charges a read of a big collection by its elements, so that time must not be in the
			// command's too.
			if slowRate := fullReadRate(d.Workloads, name); usec > 0 && slowRate > 0 {
				usec = 1
				if d.Calls[name].Calls > 2*slowRate { // assume that the other calls take the median time
					usec = min(cmp.Or(d.medianUsec(name), d.meanUsec("get"), 1), d.meanUsec(name))
				}
				if slices.Contains(w.FullReads, name) {
					extra := max(0, d.Calls[name].Usec-usec*d.Calls[name].Calls) * rate / slowRate
					elements = elements.Plus(evidence.Calls{
						Calls: rate * float64(w.Elements),
						Usec:  extra * c.scale(name),
					})
				}
			}
			if bytes := bigBytes(d.Workloads, name); bytes > 0 && usec > 0 {
				// The mean includes the copying of big values, which the other calls must not pay for.
				_, slowness := d.WorstLoad((*evidence.Load).Slowness)
				small := min(usec, slowness*evidence.UsualUsec)
				c.copyNanos = max(c.copyNanos, 1000*(usec-small)*d.Calls[name].Calls/bytes)
				usec = small
			}
			for as, share := range w.SimulatedAs[name] {
				all[as] = all[as].Plus(evidence.Calls{Calls: rate * share, Usec: rate * share * usec * c.scale(name)})
			}
		}
	}
	c.Commands = map[string]float64{}
	for _, w := range d.Workloads {
		for _, step := range w.Script { // Replicas execute these one by one.
			c.Commands[step.Name] = d.meanUsec(step.Name) * (1 + c.onReplicas)
		}
	}
	for name, calls := range all {
		c.Commands[name] = calls.Mean()
	}
	c.Element, c.Key = elements.Mean(), extractPerKeyTime(c.Commands, d.Workloads)
}

// extractPerKeyTime subtracts the time for additional keys from the batch commands
// in usec, and returns the time per additional key. It assumes that the first key
// costs as much as a GET.
func extractPerKeyTime(usec map[string]float64, work []Workload) (key float64) {
	calls, extraKeys := map[string]float64{}, map[string]float64{} // per second
	for _, w := range work {
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			calls[name] += w.Calls[name]
			if w.Size > 1 && usec[name] > 0 && !evidence.IsScript(name) {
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
	usec := d.Costs.Commands[evidence.SortedByValue(w.SimulatedAs[name])[0]] + d.Costs.Key*float64(w.Size-1)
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

// bigBytes returns the bytes per second of the big values that the named command reads.
func bigBytes(work []Workload, name string) (bytes float64) {
	for _, w := range work {
		if w.ValueSize >= bigValueBytes && wire.Is(name, wire.Command.ReturnsValues) {
			bytes += w.Calls[name] * w.ValueSize * float64(w.Size)
		}
	}
	return bytes
}

// outlierUsec returns the microseconds per call for a slow subset of the named
// command, given the subset's rate and assuming that all other calls take the median
// time.
func (d *Draft) outlierUsec(name string, calls float64) float64 {
	all := d.Calls[name]
	return (all.Usec - max(0, all.Calls-calls)*d.medianUsec(name)) / calls
}

// medianUsec returns the median execution time of the named command, averaged over
// the nodes that report it, or 0 if none does.
func (d *Draft) medianUsec(name string) float64 {
	var medians evidence.Calls
	for _, n := range d.Nodes {
		if usec := n.Latest().MedianUsec[name]; usec > 0 {
			medians.Calls++
			medians.Usec += usec
		}
	}
	return medians.Mean()
}

// meanUsec returns the mean execution time of the named command across all nodes, or 0
// if it is unknown.
func (d *Draft) meanUsec(name string) float64 {
	calls := d.Calls[name]
	if calls.Calls > 0 {
		return calls.Mean()
	}
	for _, n := range d.MeasuredNodes() { // only replicas may have counted it
		for _, entry := range n.Load.Others {
			if entry.Name == name && entry.Treatment == evidence.Replication {
				calls = calls.Plus(entry.Calls)
			}
		}
	}
	return calls.Mean()
}

// AdjustCosts changes d.Costs so that they add gaps[i], a fraction of a core, to the CPU utilization
// of the node with loads[i], as far as that is plausible. d.CostsFitted must be true.
func (d *Draft) AdjustCosts(loads []*evidence.Load, gaps []float64) {
	solve(loads, gaps, append(d.Costs.overheadTerms(loads), d.commandTerms(loads)...))
	d.setExecutionTimes(&d.Costs)
}

// AdjustReplicas changes the time of the commands that scripts call, if the busiest replica does not fit
// in d.Fit. Only replicas pay that time, since the scripts' own is measured. It reports whether it changed.
func (d *Draft) AdjustReplicas() bool {
	const least, most = -0.9, 3
	n, usec := d.WorstLoad(func(l *evidence.Load) float64 { return l.Replicated().Usec })
	if n == nil || !d.sends(wire.Command.IsLua) {
		return false
	}
	fit, before := d.Fit[slices.Index(d.Nodes, n)], d.Costs.onReplicas
	if !fit.CPUFits() {
		d.Costs.onReplicas = min(max(before+(fit.CPU-fit.SimulatedCPU)*1e6/usec, least), most)
		d.setExecutionTimes(&d.Costs)
	}
	return d.Costs.onReplicas != before
}
