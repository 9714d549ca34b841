package collect

import (
	"time"

	"hotslot/sim/cluster"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// growingWriteQueue returns the final number of writes in the clients' buffers if that
// number keeps growing, and 0 otherwise.
func (cs *clientStats) growingWriteQueue() int {
	taken := uint64(0)
	for i := range cs.workloads {
		taken += cs.cl.Client.LocalCache.BufferedWrites(i * workloads.MaxLoads)
	}
	return finalLengthIfGrowing(cs.cl, cs.cl.BufferedWrites, taken)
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
		len(r.OverrunningJobs()) > 0
}

// FallsBehind reports whether the latency of operations keeps growing until the end of the run, or would
// if clients did not give up.
func (r *Run) FallsBehind() bool {
	return r.clients.all.overloaded() || r.clientsGiveUp() || r.clients.poolsExhausted() || r.clients.stalled() ||
		r.clients.leavesUnserved(r.strandedByOutages())
}

// leavesUnserved reports whether more than 5% of the offered operations neither succeed nor fail in the
// measured interval, apart from those excused. A few may always be in flight, however small the run is.
func (cs *clientStats) leavesUnserved(excused uint64) bool {
	const tolerance, inFlight = 0.05, 10
	offered := float64(cs.offeredLoad(&cs.all) * MeasuredSeconds(cs.cl))
	ended := float64(cs.all.latency.Count() + cs.all.failed("") + excused)
	for _, r := range cs.all.recorders {
		if hasJobWorkers(r) {
			offered -= float64(r.InFlight())
		}
	}
	return offered-ended > max(tolerance*offered, inFlight)
}

// stalled detects overload that latencies do not reveal. It reports whether, in the last
// quarter of the measured interval, operations fail but none succeeds, or more than 0.5%
// of all operations wait the whole time.
func (cs *clientStats) stalled() bool {
	from, to := cs.cl.Span.From, cs.cl.Span.To
	last := quarter(from, to.Sub(from), 3)
	waiting, served := cs.all.overdue(last), cs.all.window(last, to)
	// CROSSSLOT errors occur at any load.
	failed := cs.all.failedIn(last, to, "") - cs.all.failedIn(last, to, wire.CrossSlot.String())
	return waiting*200 > cs.all.started(from, to) || served.Count() == 0 && failed > 0
}

// clientsGiveUp reports whether at least 0.5% of the last quarter's operations time out,
// exhaust their pool or are refused a connection, while some CPU or NIC is saturated.
func (r *Run) clientsGiveUp() bool {
	const full = 0.99
	last := quarter(r.cl.Span.From, r.cl.Span.To.Sub(r.cl.Span.From), 3)
	abandoned := r.clients.all.failedIn(last, r.cl.Span.To, wire.Timeout.String()) +
		r.clients.all.failedIn(last, r.cl.Span.To, wire.PoolExhausted.String())
	if largest(r.nodes.each(r.nodes.rejectedConns)) > 0 {
		abandoned += r.clients.all.failedIn(last, r.cl.Span.To, wire.ConnectionError.String())
	}
	if abandoned == 0 || abandoned*200 < r.clients.all.started(last, r.cl.Span.To) {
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

// poolsExhausted reports whether at least 0.5% of the operations fail to get a pooled
// connection in each of the last three quarters of a run that has no outage. CPU does not
// reveal this case, because a small pool leaves its node idle between requests.
func (cs *clientStats) poolsExhausted() bool {
	from, length := cs.cl.Span.From, cs.cl.Span.To.Sub(cs.cl.Span.From)
	for i := time.Duration(1); i < 4; i++ {
		begin, end := quarter(from, length, i), quarter(from, length, i+1)
		failed := cs.all.failedIn(begin, end, wire.PoolExhausted.String())
		if failed == 0 || failed*200 < cs.all.started(begin, end) {
			return false
		}
	}
	return cs.cl.Outage.Slots == 0
}
