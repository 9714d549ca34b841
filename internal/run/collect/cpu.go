package collect

import (
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// This file defines the metric cpu, which the reports show as the busiest CPU and which decides headroom. It is the
// highest mean of one main thread, over the run or over a settled period: the later half of the time from the last
// change to the end of the run or of a fault. The earlier half lets backlogs drain and clients find the new owners.

// cpuStats knows which buckets of a run count toward [metric.CPU].
type cpuStats struct {
	*Run
	disrupted Window     // the outages; never nil
	down      []Window   // by node
	changes   []sim.Time // see findChanges
	repairs   []sim.Time // those changes that end a fault
}

// A cpuReading is the utilization of one main thread.
type cpuReading struct {
	overall float64 // mean outside the outages
	settled float64 // mean in the last settled period, or 0 if there is none
	lasting float64 // highest level in a settled period that is not down to chance, a burst or a backlog
	period  []int   // the buckets of that period
}

func (c cpuReading) value() float64       { return max(c.overall, c.lasting) }
func (c cpuReading) settledMean() float64 { return c.settled }

// cpu returns the statistics behind [metric.CPU].
func (r *Run) cpu() *cpuStats {
	if r.cpuStats == nil {
		outages := r.outagesWithout(func(o outage) bool { return o.isLatent })
		r.cpuStats = &cpuStats{Run: r, disrupted: Window{}}
		r.cpuStats.changes, r.cpuStats.repairs = r.findChanges(outages)
		for _, o := range outages {
			r.cpuStats.disrupted = append(r.cpuStats.disrupted, Interval{o.from, o.to})
		}
		for i := range r.cl.Nodes {
			r.cpuStats.down = append(r.cpuStats.down, r.nodes.downtime(i))
		}
	}
	return r.cpuStats
}

// findChanges returns the times in the run at which a step, a ramp or an event begins or ends, a node comes, goes
// or is promoted, or service recovers. An outage that lasts, such as the overload of a survivor, is the final state.
func (r *Run) findChanges(outages []outage) (all, repairs []sim.Time) {
	add := func(at sim.Time) { all = append(all, at) }
	for _, w := range r.clients.workloads {
		for _, step := range w.Spec.Steps {
			add(sim.Time(step.At))
		}
		if ramp := w.Spec.Ramp; ramp != nil {
			add(sim.Time(ramp.From))
			add(sim.Time(ramp.From).Add(ramp.Over.Mean()))
		}
	}
	for i, at := range r.cl.Timeline.StartTimes {
		if e := &r.cl.Config.Events[i]; at != sim.Never && !e.IsRepeat {
			add(at)
			if e.For > 0 {
				repairs = append(repairs, at.Add(e.For))
			}
			if e.Do.Has(fault.Blocks) {
				add(at.Add(e.Duration))
			}
		}
	}
	for _, e := range r.cl.Timeline.Events {
		switch e.Kind {
		case wire.EventRestart:
			repairs = append(repairs, e.At)
		case wire.EventKill, wire.EventBecamePrimary, wire.EventLoaded, wire.EventSynced,
			wire.EventMigrationStarted, wire.EventMigrationDone, wire.EventMigrationFailed:
			add(e.At)
		}
	}
	for _, o := range outages {
		add(o.to)
	}
	return append(all, repairs...), repairs
}

// lastChange returns the time of the last change before end, or 0 if there is none.
func (c *cpuStats) lastChange(end sim.Time) (last sim.Time) {
	for _, at := range c.changes {
		if at < end {
			last = max(last, at)
		}
	}
	return last
}

// bucketsIn returns the buckets that lie entirely in w.
func (c *cpuStats) bucketsIn(w sim.Window) (all []int) {
	for b := range c.cl.Span.Buckets() {
		if w.From <= c.startOfBucket(b) && c.startOfBucket(b+1) <= w.To {
			all = append(all, b)
		}
	}
	return all
}

// settledIn returns the buckets of the settled period of w before end. There are none unless its change is in w.
func (c *cpuStats) settledIn(w sim.Window, end sim.Time) []int {
	changed := c.lastChange(end)
	if changed <= w.From {
		return nil
	}
	after := c.bucketsIn(sim.Window{From: changed, To: min(w.To, end)})
	return after[len(after)/2:]
}

// sharesOf returns the utilization of node i in those of the buckets in which it is neither dead nor loading its data.
func (c *cpuStats) sharesOf(i int, buckets []int) (all []float64) {
	shares := bucketShares(c.cl, c.nodes.usage(i).Series)
	for _, b := range buckets {
		if !c.isAbsent(i, b) {
			all = append(all, min(1, shares[b]))
		}
	}
	return all
}

func (c *cpuStats) isAbsent(i, bucket int) bool {
	loading := c.nodes.usage(i).Accounts()[serverstats.Loading]
	return c.touches(c.down[i], bucket) || loading != nil && loading.Series[bucket] > 0
}

// IsAbsent reports whether node i is dead or loading its data at about the given time.
func (r *Run) IsAbsent(i int, at sim.Time) bool {
	return r.cpu().isAbsent(i, min(int(time.Duration(at)/r.cl.Span.Bucket), r.cl.Span.Buckets()-1))
}

// HasBeenAbsent is like IsAbsent, but also holds if node i has been dead before the given time.
func (r *Run) HasBeenAbsent(i int, at sim.Time) bool {
	return r.IsAbsent(i, at) || r.cpu().down[i].Overlaps(0, at)
}

func (c *cpuStats) touches(w Window, bucket int) bool {
	return w.Overlaps(c.startOfBucket(bucket), c.startOfBucket(bucket+1)-1)
}

// read returns the reading of each node in w.
func (c *cpuStats) read(w sim.Window) []cpuReading {
	buckets, settled := c.bucketsIn(w), c.settledIn(w, c.cl.Span.To)
	if buckets == nil {
		buckets = []int{int(time.Duration(w.From+w.To) / 2 / c.cl.Span.Bucket)}
	}
	served := slices.DeleteFunc(slices.Clone(buckets), func(b int) bool { return c.touches(c.disrupted, b) })
	if len(served) == 0 { // The question is about the outage itself.
		served = buckets
	}
	periods := c.lastingPeriods(w)
	all := make([]cpuReading, len(c.cl.Nodes))
	for i := range all {
		overall, late := c.sharesOf(i, served), c.sharesOf(i, settled)
		all[i] = cpuReading{overall: mean(overall), settled: mean(late)}
		for _, period := range periods {
			if level := lastingLevel(c.sharesOf(i, period)); level > all[i].lasting {
				all[i].lasting, all[i].period = level, period
			}
		}
		if w == c.cl.Span.Window() && len(overall) == len(buckets) { // Unlike buckets, the counters have exact ends.
			all[i].overall = c.nodes.utilization(i)
		}
	}
	return all
}

// lastingPeriods returns the results of lastingPeriod for the end of the run and of each fault.
func (c *cpuStats) lastingPeriods(w sim.Window) (all [][]int) {
	for _, end := range append([]sim.Time{c.cl.Span.To}, c.repairs...) {
		if buckets := c.lastingPeriod(w, end); buckets != nil {
			all = append(all, buckets)
		}
	}
	return all
}

// lastingPeriod returns the settled period of w before end, or nil if that cannot stand for a longer time. It cannot if
// the run ends right after its change, or if the nodes are still working off a backlog.
func (c *cpuStats) lastingPeriod(w sim.Window, end sim.Time) []int {
	buckets := c.settledIn(w, end)
	if len(buckets) == 0 || c.timeToObserve(c.lastChange(end)) != 0 || c.drainsBacklog(buckets) {
		return nil
	}
	return buckets
}

// drainsBacklog reports whether notably more operations complete than start in the given consecutive buckets.
func (c *cpuStats) drainsBacklog(buckets []int) bool {
	const backlog = 0.1 // as a share of the operations of one shard
	from, to := c.startOfBucket(buckets[0]), c.startOfBucket(buckets[0]+len(buckets))
	started, completed := float64(c.clients.all.started(from, to)), float64(c.clients.all.completed(from, to))
	return completed-started > backlog*started/float64(c.cl.Shape.Primaries)
}

// lastingLevel returns the mean of a series of utilizations, as far as each quarter of the series bears it out. It
// returns 0 if the series is too short to tell.
func lastingLevel(shares []float64) float64 {
	const fewest, tolerance = 3, 0.02
	if len(shares) < fewest {
		return 0
	}
	level, parts := mean(shares), min(4, len(shares))
	for k := range parts {
		level = min(level, mean(shares[k*len(shares)/parts:(k+1)*len(shares)/parts])+tolerance)
	}
	return level
}

// busiest returns the first node whose reading in w has the highest value, and that value.
func (c *cpuStats) busiest(w sim.Window, value func(cpuReading) float64) (node int, most float64) {
	for i, reading := range c.read(w) {
		if v := value(reading); v > most {
			node, most = i, v
		}
	}
	return node, most
}

// highestCPU returns a function that evaluates the highest value of any node.
func highestCPU(value func(cpuReading) float64) func(*query) float64 {
	return func(q *query) float64 {
		_, most := q.run.cpu().busiest(sim.Window(q.run.boundsOf(q.Quantity)), value)
		return most
	}
}

// BusiestCPU returns [metric.CPU] for the measured interval.
func (r *Run) BusiestCPU() result.CPUUse {
	node, most := r.cpu().busiest(r.cl.Span.Window(), cpuReading.value)
	return result.CPUUse{Node: r.cl.NodeName(node), Utilization: most}
}

// FinalCPU returns the highest mean of a node in the last settled period. The utilization is 0 if there is none.
func (r *Run) FinalCPU() (node int, utilization float64) {
	return r.cpu().busiest(sim.Window{To: r.cl.Span.To}, cpuReading.settledMean)
}

// CPUByNode returns the value that each node has for q, whose metric is [metric.CPU].
func (r *Run) CPUByNode(q result.Quantity) (all []float64) {
	for _, reading := range r.cpu().read(sim.Window(r.boundsOf(q))) {
		all = append(all, reading.value())
	}
	return all
}

// DecidingWindow returns the window of q, or the settled period if the value of q comes from that.
func (r *Run) DecidingWindow(q result.Quantity) result.Window {
	if q.Metric != metric.CPU {
		return q.Window
	}
	c, w := r.cpu(), sim.Window(r.boundsOf(q))
	node, most := c.busiest(w, cpuReading.value)
	reading := c.read(w)[node]
	if reading.overall == most {
		return q.Window
	}
	from, to := r.startOfBucket(reading.period[0]), r.startOfBucket(reading.period[0]+len(reading.period))
	return result.Window{From: time.Duration(from), To: time.Duration(to)}
}
