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
// highest mean of one main thread, over the run or over the settled period: the later half of the time after the last
// change. The earlier half lets backlogs drain and clients find the new owners.

// cpuStats knows which buckets of a run count toward [metric.CPU].
type cpuStats struct {
	*Run
	disrupted Window   // the outages; never nil
	down      []Window // by node
	changed   sim.Time // see lastChange
}

// A cpuReading is the utilization of one main thread.
type cpuReading struct {
	overall float64 // mean outside the outages
	settled float64 // mean in the settled period, or 0 if there is none
	lasting float64 // the part of settled that is not down to chance, a burst or a backlog
}

func (c cpuReading) value() float64       { return max(c.overall, c.lasting) }
func (c cpuReading) settledMean() float64 { return c.settled }

// cpu returns the statistics behind [metric.CPU].
func (r *Run) cpu() *cpuStats {
	if r.cpuStats == nil {
		outages := r.outagesWithout(func(o outage) bool { return o.isLatent })
		r.cpuStats = &cpuStats{Run: r, disrupted: Window{}, changed: r.lastChange(outages)}
		for _, o := range outages {
			r.cpuStats.disrupted = append(r.cpuStats.disrupted, Interval{o.from, o.to})
		}
		for i := range r.cl.Nodes {
			r.cpuStats.down = append(r.cpuStats.down, r.nodes.downtime(i))
		}
	}
	return r.cpuStats
}

// lastChange returns the last time in the run at which a step, a ramp or an event begins or ends, a node comes, goes
// or is promoted, or service recovers. An outage that lasts, such as the overload of a survivor, is the final state.
func (r *Run) lastChange(outages []outage) (last sim.Time) {
	add := func(at sim.Time) {
		if at < r.cl.Span.To {
			last = max(last, at)
		}
	}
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
			add(at.Add(e.For))
			if e.Do.Has(fault.Blocks) {
				add(at.Add(e.Duration))
			}
		}
	}
	for _, e := range r.cl.Timeline.Events {
		switch e.Kind {
		case wire.EventKill, wire.EventRestart, wire.EventBecamePrimary, wire.EventLoaded, wire.EventSynced,
			wire.EventMigrationStarted, wire.EventMigrationDone, wire.EventMigrationFailed:
			add(e.At)
		}
	}
	for _, o := range outages {
		add(o.to)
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

// settledIn returns the buckets of the settled period of w. There are none unless the last change is in w.
func (c *cpuStats) settledIn(w sim.Window) []int {
	if c.changed <= w.From {
		return nil
	}
	after := c.bucketsIn(sim.Window{From: c.changed, To: w.To})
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

func (c *cpuStats) touches(w Window, bucket int) bool {
	return w.Overlaps(c.startOfBucket(bucket), c.startOfBucket(bucket+1)-1)
}

// read returns the reading of each node in w.
func (c *cpuStats) read(w sim.Window) []cpuReading {
	buckets, settled := c.bucketsIn(w), c.settledIn(w)
	if buckets == nil {
		buckets = []int{int(time.Duration(w.From+w.To) / 2 / c.cl.Span.Bucket)}
	}
	served := slices.DeleteFunc(slices.Clone(buckets), func(b int) bool { return c.touches(c.disrupted, b) })
	if len(served) == 0 { // The question is about the outage itself.
		served = buckets
	}
	hasSettled := c.hasSettled(settled)
	all := make([]cpuReading, len(c.cl.Nodes))
	for i := range all {
		overall, late := c.sharesOf(i, served), c.sharesOf(i, settled)
		all[i] = cpuReading{overall: mean(overall), settled: mean(late)}
		if hasSettled {
			all[i].lasting = lastingLevel(late)
		}
		if w == c.cl.Span.Window() && len(overall) == len(buckets) { // Unlike buckets, the counters have exact ends.
			all[i].overall = c.nodes.utilization(i)
		}
	}
	return all
}

// hasSettled reports whether the given consecutive buckets can stand for the time after the run. They cannot if the
// run ends right after the last change, or if the nodes are still working off a backlog.
func (c *cpuStats) hasSettled(buckets []int) bool {
	const backlog = 0.1 // as a share of the operations of one shard
	if len(buckets) == 0 || c.timeToObserve(c.changed) > 0 {
		return false
	}
	from, to := c.startOfBucket(buckets[0]), c.startOfBucket(buckets[0]+len(buckets))
	started, completed := float64(c.clients.all.started(from, to)), float64(c.clients.all.completed(from, to))
	return completed-started <= backlog*started/float64(c.cl.Shape.Primaries)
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

// FinalCPU returns the highest mean of a node in the settled period. The utilization is 0 if there is no such period.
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
	if c.read(w)[node].overall == most {
		return q.Window
	}
	return result.Window{From: time.Duration(r.startOfBucket(c.settledIn(w)[0])), To: time.Duration(w.To)}
}
