package collect

import (
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/cluster"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// growingWriteQueue returns the final number of writes in the clients' buffers if that
// number keeps growing, and 0 otherwise.
//
// The queue of a job fills and drains in each round, so its trend says nothing. It grows if the rounds come faster
// than they drain.
func (cs *clientStats) growingWriteQueue() (n int) {
	layer, taken := cs.cl.Client.LocalCache, uint64(0)
	for i := range cs.cl.Config.Workloads {
		w := &cs.cl.Config.Workloads[i]
		if w.Job == nil {
			taken += layer.BufferedWrites(w.Number)
			continue
		}
		spec := cs.workloads[w.Number/workloads.MaxLoads].Spec
		isQueued := w.Buffer.Rate > 0 && layer.BufferedWrites(w.Number) > 0
		if isQueued && spec.MeanBurstRate() > w.Buffer.Rate {
			n += max(1, layer.QueuedWrites(w.Number))
		}
	}
	return n + finalLengthIfGrowing(cs.cl, cs.cl.BufferedWrites, taken)
}

// BufferedWrites returns the number of writes of workload i that the clients have acknowledged from their buffers.
func (r *Run) BufferedWrites(i int) uint64 {
	return r.cl.Client.LocalCache.BufferedWrites(i * workloads.MaxLoads)
}

// afterWarmup returns the part of the evenly spaced samples of a run that covers the measured interval.
func afterWarmup(cl *cluster.Cluster, samples []int) []int {
	return samples[int64(len(samples))*int64(cl.Span.From)/int64(cl.Span.To):]
}

// finalLengthIfGrowing returns the last sample of a queue's length if the queue keeps
// growing, and 0 otherwise. A queue is growing if its increase from the second to the last
// quarter of the measured interval corresponds to a backlog of at least 0.5% of the added
// items.
func finalLengthIfGrowing(cl *cluster.Cluster, samples []int, added uint64) int {
	samples = afterWarmup(cl, samples)
	quarter := len(samples) / 4
	early, late := 0, 0
	for i := range quarter {
		early += samples[quarter+i]
		late += samples[len(samples)-quarter+i]
	}
	if quarter == 0 || late <= early || uint64(late-early)*400 < added*uint64(quarter) {
		return 0
	}
	return samples[len(samples)-1]
}

// overloaded reports whether the cluster fails to keep up with the load: latency or a
// backlog keeps growing until the end of the run, or would if clients did not give up.
func (r *Run) overloaded() bool {
	return r.FallsBehind() || r.clients.growingWriteQueue() > 0 || r.queues.growingJobs(r.cl) > 0 ||
		len(r.OverrunningJobs()) > 0 || len(r.LaggingReplicas()) > 0
}

// FallsBehind reports whether the latency of some workload, of all together, of the clients' background commands or
// of the origin keeps growing until the end of the run, or would if clients did not give up.
func (r *Run) FallsBehind() bool {
	fallsBehind := func(g group) bool { return r.backlogGrows(&g) || r.clientsGiveUp(&g) || r.poolsExhausted(&g) }
	origin := group{recorders: []*clientstats.Recorder{r.clients.origin()}, origin: &r.cl.Config.Origin}
	return fallsBehind(r.clients.all) || fallsBehind(r.clients.background) || r.backlogGrows(&origin) ||
		slices.ContainsFunc(r.clients.groups, fallsBehind)
}

// backlogGrows reports whether the open-loop operations of a group pile up, either in the measured interval or since
// the last step in the load or the last migration, which the time before it would dilute.
func (r *Run) backlogGrows(g *group) bool {
	lastStep, lastMove := r.cl.Span.From, r.cl.Span.From
	for _, w := range r.clients.workloads {
		for _, step := range w.Spec.Steps {
			if at := sim.Time(step.At); r.timeToObserve(at) == 0 {
				lastStep = max(lastStep, at)
			}
		}
	}
	for _, m := range r.cl.Operator.Migrations() {
		if m.Ended != sim.Never && r.timeToObserve(m.Ended) == 0 {
			lastMove = max(lastMove, m.Ended)
		}
	}
	starts := slices.Compact([]sim.Time{r.cl.Span.From, lastStep, lastMove})
	return slices.ContainsFunc(starts, func(from sim.Time) bool { return r.backlogGrowsSince(g, from) })
}

// backlogGrowsSince is like backlogGrows for the time from a given one on. Operations that wait for a failed node do
// not count, and neither does a backlog that has been cleared before, as that of a periodic burst has.
//
// The number in flight must grow by more than the standard deviation of a Poisson count, and by 5% of the operations
// that start. If their latency rises to match, 0.5% is enough.
func (r *Run) backlogGrowsSince(of *group, from sim.Time) bool {
	const slight, obvious = 0.005, 0.05
	span, g := &r.cl.Span, *of
	isClosedLoop := func(r *clientstats.Recorder) bool { return r.ClosedLoop }
	g.recorders = slices.DeleteFunc(slices.Clone(g.recorders), isClosedLoop)
	first, _ := span.Between(from, span.To)
	started, inFlight := float64(g.started(from, span.To)), g.inFlight(span)
	if g.servesAtOnce(inFlight[len(inFlight)-1], started/span.To.Sub(from).Seconds()) {
		return false
	}
	final := inFlight[len(inFlight)-1] - int64(g.stranded)
	growth := float64(final - inFlight[first])
	faults, _ := r.faults()
	endsDuringFailover := len(faults) > 0 && r.cl.Outage.Uncovered > 0
	if growth <= max(slight*started, math.Sqrt(started)) || endsDuringFailover {
		return false
	}
	// The last sample may catch a burst at a height that fell between the samples of all earlier ones. An earlier
	// backlog therefore only has to match the part of this one that has lasted for a whole bucket.
	lastBucket := inFlight[span.IntervalAt(max(from, span.To.Add(-span.Bucket))):]
	lasting := slices.Min(lastBucket) - int64(g.stranded)
	peak, outsideOutages := int64(0), g.without(gaps{outages: r.outages()})
	for i := span.IntervalAt(span.From); i < span.Intervals(); i++ {
		n := inFlight[i]
		if !outsideOutages.skips(g.recorders[0], i) {
			peak = max(peak, n)
		}
		if peak >= lasting && n < final/4 { // Under overload, each batch of replies lowers it by up to a half.
			return false
		}
	}
	length := span.To.Sub(from)
	early := g.window(quarter(from, length, 1), quarter(from, length, 2))
	late := g.window(quarter(from, length, 3), span.To)
	return growth > obvious*started || (late.Mean()-early.Mean()).Seconds() > slight*length.Seconds()/2
}

// servesAtOnce reports whether g is an origin that runs all of its queries in flight, so that none waits, and that can
// sustain the given rate per second.
func (g *group) servesAtOnce(inFlight int64, rate float64) bool {
	o := g.origin
	return o != nil && inFlight <= int64(o.Concurrency) && rate*o.QueryTime.Mean().Seconds() < float64(o.Concurrency)
}

// Backlog returns the number of operations that are in flight when the arrivals stop.
func (r *Run) Backlog() float64 {
	inFlight := r.clients.all.inFlight(&r.cl.Span)
	return float64(inFlight[len(inFlight)-1])
}

// clientsGiveUp reports whether at least 0.5% of the operations of g in the last quarter time out,
// exhaust their pool or are refused a connection, while some CPU or NIC is saturated.
func (r *Run) clientsGiveUp(g *group) bool {
	const full = 0.99
	last := quarter(r.cl.Span.From, r.cl.Span.To.Sub(r.cl.Span.From), 3)
	abandoned := g.failedIn(last, r.cl.Span.To, wire.Timeout.String()) +
		g.failedIn(last, r.cl.Span.To, wire.PoolExhausted.String())
	if largest(r.nodes.each(r.nodes.rejectedConns)) > 0 {
		abandoned += g.failedIn(last, r.cl.Span.To, wire.ConnectionError.String())
	}
	if abandoned == 0 || abandoned*200 < g.started(last, r.cl.Span.To) {
		return false
	}
	first := int(time.Duration(last) / r.cl.Span.Bucket)
	for i := range r.cl.Nodes {
		busy := bucketShares(r.cl, r.nodes.usage(i).Series)[first:]
		for _, c := range []serverstats.Category{
			serverstats.InjectedStalls, serverstats.Flushes, serverstats.Loading, serverstats.Forks,
		} {
			// they end by themselves
			if a := r.nodes.usage(i).Accounts()[c]; a != nil {
				for b, share := range bucketShares(r.cl, a.Series)[first:] {
					busy[b] -= share
				}
			}
		}
		if mean(busy) >= full || r.nodes.nicUtilization(i) >= full {
			return true
		}
	}
	return max(largest(r.clients.proxyUtilization()), r.clients.utilization(),
		largest(r.nodes.each(r.nodes.coreUtilization))) >= full
}

// poolsExhausted reports whether at least 0.5% of the operations of g fail to get a pooled
// connection in each of the last three quarters of a run that has no outage. CPU does not
// reveal this case, because a small pool leaves its node idle between requests.
func (r *Run) poolsExhausted(g *group) bool {
	from, length := r.cl.Span.From, r.cl.Span.To.Sub(r.cl.Span.From)
	for i := time.Duration(1); i < 4; i++ {
		begin, end := quarter(from, length, i), quarter(from, length, i+1)
		failed := g.failedIn(begin, end, wire.PoolExhausted.String())
		if failed == 0 || failed*200 < g.started(begin, end) {
			return false
		}
	}
	return r.cl.Outage.Slots == 0
}
