package measurement

import (
	"time"

	"hotslot/sim/cluster"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// growingWriteQueue returns the buffered writes of the clients at the end of the run if they keep growing, else 0.
func (cs *clientStats) growingWriteQueue() int {
	taken := uint64(0)
	for i := range cs.workloads {
		taken += cs.cl.Client.LocalCache.Buffered(i * workloads.LoadsMax)
	}
	return finalLengthIfGrowing(cs.cl, cs.cl.Queued, taken)
}

// finalLengthIfGrowing returns the last of some samples of a queue if it keeps growing: from the second to the last quarter of the
// run by at least 0.5% of the operations that were added. Else it returns 0.
func finalLengthIfGrowing(cl *cluster.Cluster, looks []int, added uint64) int {
	looks = looks[int(int64(len(looks))*int64(cl.Span.From)/int64(cl.Span.To)):]
	quarter := len(looks) / 4
	early, late := 0, 0
	for i := range quarter {
		early += looks[quarter+i]
		late += looks[len(looks)-quarter+i]
	}
	if quarter == 0 || late <= early || uint64(late-early)*400 < added*uint64(quarter) {
		return 0
	}
	return looks[len(looks)-1]
}

// overloaded reports whether latency or a queue of writes keeps growing until the run ends, or would if clients did not
// give up.
func (r *Run) overloaded() bool {
	return r.clients.all.overloaded() || r.clients.growingWriteQueue() > 0 || r.clientsGiveUp() || r.clients.poolsExhausted() || r.clients.stalled()
}

// stalled reports whether the load is not carried where latencies cannot tell: in the last quarter of the run nothing
// succeeds though operations fail or wait, or 0.5% of all operations wait throughout it.
func (cs *clientStats) stalled() bool {
	from, to := cs.cl.Span.From, cs.cl.Span.To
	last := quarter(from, to.Sub(from), 3)
	waiting, served := cs.all.overdue(last), cs.all.window(last, to)
	return waiting*200 > cs.all.due(from, to) || served.Count() == 0 && cs.all.failedIn(last, to, "") > 0
}

// clientsGiveUp reports whether, in the last quarter of the run, at least 0.5% of the operations end because clients do
// not wait any longer or are refused, while something that they wait for is always in use.
func (r *Run) clientsGiveUp() bool {
	const always = 0.99
	last := quarter(r.cl.Span.From, r.cl.Span.To.Sub(r.cl.Span.From), 3)
	given := r.clients.all.failedIn(last, r.cl.Span.To, wire.Timeout.String()) +
		r.clients.all.failedIn(last, r.cl.Span.To, wire.Exhausted.String())
	if largest(r.nodes.each(r.nodes.rejectedConns)) > 0 {
		given += r.clients.all.failedIn(last, r.cl.Span.To, wire.Connection.String())
	}
	if given == 0 || given*200 < r.clients.all.due(last, r.cl.Span.To) {
		return false
	}
	background := r.background()
	first := int(time.Duration(last) / r.cl.Span.Bucket)
	for i := range r.cl.Nodes {
		busy := bucketShares(r.cl, r.nodes.usage(i).Series)[first:]
		for _, work := range background[i] {
			for b, share := range work.CPU[first:] {
				busy[b] -= share
			}
		}
		if mean(busy) >= always || r.nodes.nicUtilization(i) >= always {
			return true
		}
	}
	return max(largest(r.clients.proxyUtilization()), r.clients.utilization(), largest(r.nodes.coreUtilization())) >= always
}

// poolsExhausted reports whether at least 0.5% of the operations find no connection in each of the last three quarters
// of a run without an outage. A small pool leaves its node idle between requests.
func (cs *clientStats) poolsExhausted() bool {
	from, length := cs.cl.Span.From, cs.cl.Span.To.Sub(cs.cl.Span.From)
	for i := time.Duration(1); i < 4; i++ {
		begin, end := quarter(from, length, i), quarter(from, length, i+1)
		failed := cs.all.failedIn(begin, end, wire.Exhausted.String())
		if failed == 0 || failed*200 < cs.all.due(begin, end) {
			return false
		}
	}
	return cs.cl.Outage.Slots == 0
}
