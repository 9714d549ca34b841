package measurement

import (
	"math"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// clientStats holds the client-side measurements of a run: operations, connection
// pools, local caches, the proxy and the origin database behind the cache.
type clientStats struct {
	cl        *cluster.Cluster
	workloads []Workload
	groups    []group // operations of each workload
	all       group   // operations of all workloads
}

func newClientStats(cl *cluster.Cluster, all []Workload, workloadOf []int) *clientStats {
	cs := &clientStats{cl: cl, workloads: all, groups: make([]group, len(all))}
	cs.all.latency = metrics.NewHistogram()
	for i := range cs.groups {
		cs.groups[i].latency = metrics.NewHistogram()
	}
	for i, r := range cl.Recorders {
		cs.groups[workloadOf[i]].add(r)
		cs.all.add(r)
	}
	cs.all.addUnanswered()
	for i := range cs.groups {
		cs.groups[i].addUnanswered()
	}
	return cs
}

// origin returns the measurements of the database behind the cache, which are empty without one.
func (cs *clientStats) origin() *metrics.Recorder {
	if r := cs.cl.Client.LocalCache.Origin(); r != nil {
		return r
	}
	return metrics.NewRecorder(cs.cl.Span)
}

// originBusySeconds returns for how long a server of the database behind the cache was busy in each bucket, on average.
func (cs *clientStats) originBusySeconds() (seconds []float64) {
	for _, busy := range cs.cl.Client.LocalCache.OriginBusy() {
		seconds = append(seconds, busy.Seconds()/float64(cs.cl.Config.Origin.Servers))
	}
	return seconds
}

// originPeak returns the utilization of the database in its busiest bucket.
func (cs *clientStats) originPeak() float64 {
	return largest(cs.originBusySeconds()) / cs.cl.Span.Bucket.Seconds()
}

// originRate returns the reads per second of the database behind the cache in a window.
func (cs *clientStats) originRate(from, to sim.Time) float64 {
	return perSecond(begun(cs.cl.Client.LocalCache.Origin(), from, to), from, to)
}

func (cs *clientStats) proxyUtilization() (all []float64) {
	if cs.cl.Proxy != nil {
		for _, busy := range cs.cl.Proxy.Busy() {
			all = append(all, busy.Seconds()/measuredSeconds(cs.cl))
		}
	}
	return all
}

// cachedBytes returns the size of all local caches.
func (cs *clientStats) cachedBytes() (sum float64) {
	keys := &cs.cl.Config.Keys
	cs.cl.Client.LocalCache.EachCached(func(_ int, key wire.Key) {
		sum += float64(int64(keys.Values[key]) + keys.NameBytes(key))
	})
	return sum
}

// lostWrites returns the acknowledged writes that the cluster lost, or clients that crashed.
func (cs *clientStats) lostWrites() float64 {
	_, lost := cs.cl.Client.LocalCache.Waited()
	return float64(cs.cl.History.LostWrites + lost)
}

// Samples compare what the samplers of the client processes report with the truth.
type samples struct{ share, off, found float64 }

func (cs *clientStats) samplerAccuracy() (s samples) {
	const most = 10 // keys that they are asked for
	called, tenth := cs.cl.Client.Samplers.Sampled(most)
	for _, key := range called {
		s.share, s.off = max(s.share, key.Seen), max(s.off, math.Abs(key.Seen-key.Truth))
		s.found += indicator(key.Truth >= tenth) / float64(len(called))
	}
	return s
}

// peakConnectRate returns the connection attempts in the worst second of the measured time.
func (cs *clientStats) peakConnectRate() float64 {
	r, _ := cs.cl.Caller.Connects()
	if r == nil {
		return 0
	}
	return busiest(r, r.From, max(1, time.Second/r.Bucket)*r.Bucket)
}

// p99 returns the 99th percentile of latency in a window.
func (cs *clientStats) p99(from, to sim.Time) result.Mean {
	w := cs.all.window(from, to)
	if w.Count() == 0 {
		return result.One(math.NaN())
	}
	return result.One(micros(w.Quantile(0.99)))
}

// offeredLoad returns the operations per second that open workloads send.
func (cs *clientStats) offeredLoad(g *group) float64 {
	n := 0.0
	for _, r := range g.recorders {
		if !r.Closed {
			n += float64(r.Measured.Begun)
		}
	}
	return n / measuredSeconds(cs.cl)
}

// staleReads counts the keys that reads returned with stale data: an MGET may return several.
func (cs *clientStats) staleReads() float64 { return float64(cs.cl.History.Stale + cs.all.Stale) }

func (cs *clientStats) meanStaleAge() float64 {
	return ratio(micros(cs.cl.History.StaleAge+cs.all.StaleAge), cs.staleReads())
}

func (cs *clientStats) utilization() float64 { return cs.cl.Client.Processors.Utilization() }

func (cs *clientStats) poolWaitRatio() float64 {
	return ratio(float64(cs.all.PoolWaits), float64(cs.all.Borrows))
}

// connectRate returns the connection attempts per second in a window.
func (cs *clientStats) connectRate(from, to sim.Time) float64 {
	attempts, _ := cs.cl.Caller.Connects()
	return perSecond(begun(attempts, from, to), from, to)
}

// lostIncrements returns the acknowledged increments that are missing from a counter, or from all if the name is empty.
func (cs *clientStats) lostIncrements(name string) float64 {
	lost := 0.0
	for i, w := range cs.workloads {
		if w.Spec.Kind != "counter" || name != "" && w.Spec.Name != name {
			continue
		}
		increments := cs.groups[i].recorders[0]
		executed := uint64(0)
		for j := range cs.workloads[i].Keys().Len() {
			key := cs.workloads[i].First + wire.Key(j)
			buffered, lostHere := cs.cl.Client.LocalCache.Delivered(key)
			executed += uint64(cs.cl.History.Writes[key]) - uint64(min(buffered, cs.cl.History.Writes[key]))
			lost += float64(lostHere)
		}
		acknowledged := increments.Done + increments.Late - cs.cl.Client.LocalCache.Buffered(i*workloads.LoadsMax)
		if acknowledged > executed {
			lost += float64(acknowledged - executed)
		}
	}
	return lost
}

func (cs *clientStats) series(buckets int) result.Series {
	span := cs.cl.Span
	s := result.Series{Bucket: span.Bucket.Seconds(),
		Measured: int((time.Duration(span.From) + span.Bucket - 1) / span.Bucket)}
	flows := make([]flow, len(cs.all.recorders))
	for i, r := range cs.all.recorders {
		flows[i] = newFlow(r, buckets)
	}
	for i := range buckets {
		from := sim.Time(i) * sim.Time(span.Bucket)
		to := min(from.Add(span.Bucket), span.To)
		var w metrics.Window
		answered := 0.0
		for _, f := range flows {
			w.Add(f.windows[f.tells[i]])
			answered += f.answered[i]
		}
		s.Throughput = append(s.Throughput, ratio(answered, to.Sub(from).Seconds()))
		cs.all.unanswered(from, to, w.Record)
		s.P99 = append(s.P99, micros(w.Quantile(0.99)))
		s.Errors = append(s.Errors, perSecond(cs.all.failedIn(from, to, ""), from, to))
		a := cs.all.redirects(from, to)
		s.Moved = append(s.Moved, perSecond(uint64(a.Moved), from, to))
		s.Ask = append(s.Ask, perSecond(uint64(a.Ask), from, to))
		s.TryAgain = append(s.TryAgain, perSecond(uint64(a.TryAgain), from, to))
	}
	return s
}
