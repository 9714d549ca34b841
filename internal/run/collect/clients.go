package collect

import (
	"math"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/cluster"
	"hotslot/sim/queue"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// clientStats holds the client-side measurements of a run: operations, connection
// pools, local caches, the proxy and the origin database behind the cache.
type clientStats struct {
	cl         *cluster.Cluster
	workloads  []Workload
	window     sim.Window // that the counters of the groups cover
	workloadOf []int      // by load in cl.Config.Workloads, the index of its workload
	groups     []group    // operations of each workload
	all        group      // operations of all workloads
	background group      // flushes of buffered writes and refills of caches, for which no caller waits
}

func newClientStats(cl *cluster.Cluster, all []Workload, workloadOf []int) *clientStats {
	cs := &clientStats{cl: cl, workloads: all, window: cl.Span.Window(), groups: make([]group, len(all)),
		workloadOf: workloadOf}
	cs.all.latency = clientstats.NewHistogram()
	for i := range cs.groups {
		cs.groups[i].latency = clientstats.NewHistogram()
	}
	for i, r := range cl.Recorders {
		if g := cl.Config.Workloads[i].Queue; g != nil && g.Producer != queue.NoProducer {
			continue // The operations of a queue workload are its jobs; see queueStats for the rest.
		}
		cs.groups[workloadOf[i]].add(r)
		cs.groups[workloadOf[i]].job = r.Job
		cs.all.add(r)
		if !r.ClosedLoop {
			stranded := cl.Stranded[cl.Config.Workloads[i].Number]
			cs.groups[workloadOf[i]].stranded += stranded
			cs.all.stranded += stranded
		}
	}
	cs.background = group{latency: clientstats.NewHistogram(), stranded: cl.Stranded[wire.CacheWorkload]}
	for _, r := range cl.Client.LocalCache.BackgroundRecorders() {
		cs.background.add(r)
	}
	cs.addBackgroundRetries()
	return cs
}

// in returns cs with the [clientstats.Counters] of w. The outcomes of operations still cover the measured interval.
func (cs clientStats) in(w sim.Window) *clientStats {
	cs.window, cs.groups = w, slices.Clone(cs.groups)
	for i := range cs.groups {
		cs.groups[i].useCountersOf(w)
	}
	cs.all.useCountersOf(w)
	cs.addBackgroundRetries()
	return &cs
}

// addBackgroundRetries counts the retries of flushes and fills, which are not operations.
func (cs *clientStats) addBackgroundRetries() {
	for _, r := range cs.cl.Client.LocalCache.BackgroundRecorders() {
		cs.all.Retries += r.Tallies.In(cs.window).Retries
	}
}

// of returns the operations of the named workload, or of all workloads if there is no such workload.
func (cs *clientStats) of(name string) *group {
	for i, w := range cs.workloads {
		if w.Spec.Name == name {
			return &cs.groups[i]
		}
	}
	return &cs.all
}

// origin returns the recorder of the origin database, or an empty one if there is no
// origin.
func (cs *clientStats) origin() *clientstats.Recorder {
	if r := cs.cl.Client.LocalCache.OriginRecorder(); r != nil {
		return r
	}
	return clientstats.NewRecorder(cs.cl.Span)
}

// originBusySeconds returns the mean busy time per origin server in each bucket.
func (cs *clientStats) originBusySeconds() (seconds []float64) {
	for _, busy := range cs.cl.Client.LocalCache.OriginBusy() {
		seconds = append(seconds, busy.Seconds()/float64(cs.cl.Config.Origin.Concurrency))
	}
	return seconds
}

// originPeak returns the origin's utilization in its busiest bucket.
func (cs *clientStats) originPeak() float64 {
	return largest(cs.originBusySeconds()) / cs.cl.Span.Bucket.Seconds()
}

// originRate returns the origin's reads per second in [from, to).
func (cs *clientStats) originRate(from, to sim.Time) float64 {
	return perSecond(startedIn(cs.cl.Client.LocalCache.OriginRecorder(), from, to), from, to)
}

func (cs *clientStats) proxyUtilization() (all []float64) {
	if cs.cl.Proxy != nil {
		for _, busy := range cs.cl.Proxy.WorkerBusyTimes() {
			all = append(all, busy.Seconds()/MeasuredSeconds(cs.cl))
		}
	}
	return all
}

// samplerStats compares the clients' hot-key samplers with the actual traffic.
type samplerStats struct{ share, maxError, recall float64 }

func (cs *clientStats) samplerAccuracy() (s samplerStats) {
	const topN = 10 // number of hot keys to compare
	hottest, tenth := cs.cl.Client.Samplers.Hottest(topN)
	for _, key := range hottest {
		s.share, s.maxError = max(s.share, key.Estimated), max(s.maxError, math.Abs(key.Estimated-key.Actual))
		s.recall += indicator(key.Actual >= tenth) / float64(len(hottest))
	}
	return s
}

// peakConnectRate returns the connection attempts per second in the busiest second of the
// measured interval.
func (cs *clientStats) peakConnectRate() float64 {
	r, _ := cs.cl.Caller.DialStats()
	if r == nil {
		return 0
	}
	return peakRate(r, r.From, max(1, time.Second/r.Bucket)*r.Bucket)
}

// p99 returns the P99 latency of the successful operations that started in [from, to), in
// microseconds.
func (cs *clientStats) p99(from, to sim.Time) result.Mean {
	w := cs.all.window(from, to)
	if w.Count() == 0 {
		return result.One(math.NaN())
	}
	return result.One(micros(w.Quantile(0.99)))
}

// offeredLoad returns the rate at which g's open-loop workloads and jobs started operations, in
// ops/s.
func (cs *clientStats) offeredLoad(g *group) float64 {
	n := 0.0
	for _, r := range g.recorders {
		if !r.ClosedLoop || r.Job != nil {
			n += float64(r.Measured.Started)
		}
	}
	return n / MeasuredSeconds(cs.cl)
}

// loadsOf returns the range of workload numbers that the named workload uses in its operation IDs.
// If there is no such workload, it returns the whole range.
func (cs *clientStats) loadsOf(name string) (first, end int) {
	if i := slices.IndexFunc(cs.workloads, func(w Workload) bool { return w.Spec.Name == name }); i >= 0 {
		return i * workloads.MaxLoads, (i + 1) * workloads.MaxLoads
	}
	return 0, wire.MaxWorkloads
}

// staleReads returns the number of stale values that the named workload or all have read, and their total age in
// microseconds. One MGET can return several.
func (cs *clientStats) staleReads(name string) (count, age float64) {
	g := cs.of(name)
	first, end := cs.loadsOf(name)
	n, atNodes := g.Stale, time.Duration(0)
	for _, c := range cs.cl.History.StaleWindows.In(cs.window)[first:end] {
		n += c.Stale
		atNodes += c.StaleAge
	}
	return float64(n), micros(atNodes) + float64(1e6*g.StaleSeconds)
}

// stalestRead returns the highest age of the values that [clientStats.staleReads] counts, in microseconds.
func (cs *clientStats) stalestRead(name string) float64 {
	first, end := cs.loadsOf(name)
	age := cs.of(name).StaleMax
	for _, c := range cs.cl.History.StaleWindows.In(cs.window)[first:end] {
		age = max(age, c.StaleMax)
	}
	return micros(age)
}

func (cs *clientStats) utilization() float64 {
	processes, _ := cs.busiestProcesses()
	return cs.cl.Client.Processors.Utilization(processes)
}

func (cs *clientStats) poolWaitRatio() float64 {
	return ratio(float64(cs.all.PoolWaits), float64(cs.all.Borrows))
}

// connectRate returns the connection attempts per second in [from, to).
func (cs *clientStats) connectRate(from, to sim.Time) float64 {
	attempts, _ := cs.cl.Caller.DialStats()
	return perSecond(startedIn(attempts, from, to), from, to)
}

// sumOverCounters adds up f for the named counter workload, or for all of them if name is empty. The argument
// of f is the index of a workload.
func (cs *clientStats) sumOverCounters(name string, f func(int) uint64) (sum float64) {
	for i, w := range cs.workloads {
		if w.Spec.Kind == workloads.KindCounter && (name == "" || w.Spec.Name == name) {
			sum += float64(f(i))
		}
	}
	return sum
}

// lostIncrements returns the number of acknowledged increments that are missing from counter workload i.
func (cs *clientStats) lostIncrements(i int) (lost uint64) {
	for _, key := range cs.workloads[i].IDs.All {
		lost += cs.cl.LostWritesOf(key)
	}
	return lost
}

// repeatedIncrements returns how often an increment of counter workload i was executed again.
func (cs *clientStats) repeatedIncrements(i int) uint64 {
	return cs.cl.RepeatedIncrements(i * workloads.MaxLoads)
}

func (cs *clientStats) series(g *group, buckets int) result.Series {
	span := cs.cl.Span
	s := result.Series{Bucket: span.Bucket.Seconds(),
		FirstMeasured: int((time.Duration(span.From) + span.Bucket - 1) / span.Bucket)}
	replies := make([]replySeries, len(g.recorders))
	for i, r := range g.recorders {
		replies[i] = newReplySeries(r, buckets)
	}
	for i := range buckets {
		from := sim.Time(i) * sim.Time(span.Bucket)
		to := min(from.Add(span.Bucket), span.To)
		answered := 0.0
		for _, f := range replies {
			answered += f.replies[i]
		}
		s.Throughput = append(s.Throughput, ratio(answered, to.Sub(from).Seconds()))
		s.Offered = append(s.Offered, perSecond(g.started(from, to), from, to))
		w := g.window(from, to)
		s.P99 = append(s.P99, micros(w.Quantile(0.99)))
		s.Errors = append(s.Errors, perSecond(g.failedIn(from, to, ""), from, to))
		a := g.redirects(from, to)
		s.Moved = append(s.Moved, perSecond(uint64(a.Moved), from, to))
		s.Ask = append(s.Ask, perSecond(uint64(a.Ask), from, to))
		s.TryAgain = append(s.TryAgain, perSecond(uint64(a.TryAgain), from, to))
	}
	return s
}

// failingWorkloads returns the number of workloads in which most operations fail.
func (cs *clientStats) failingWorkloads() (n float64) {
	for i := range cs.groups {
		n += indicator(cs.groups[i].failed("") > cs.groups[i].latency.Count())
	}
	return n
}
