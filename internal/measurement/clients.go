package measurement

import (
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// origin returns the measurements of the database behind the cache, which are empty without one.
func (m *Run) origin() *metrics.Recorder {
	if r := m.cl.Client.LocalCache.Origin(); r != nil {
		return r
	}
	return metrics.NewRecorder(m.cl.Span)
}

// originSeconds returns for how long a server of the database behind the cache was busy in each bucket, on average.
func (m *Run) originSeconds() (seconds []float64) {
	for _, busy := range m.cl.Client.LocalCache.OriginBusy() {
		seconds = append(seconds, busy.Seconds()/float64(m.cl.Config.Origin.Servers))
	}
	return seconds
}

// originPeak returns the utilization of the database in its busiest bucket.
func (m *Run) originPeak() float64 { return largest(m.originSeconds()) / m.cl.Span.Bucket.Seconds() }

// originRate returns the reads per second of the database behind the cache in a window.
func (m *Run) originRate(from, to sim.Time) float64 {
	return perSecond(begun(m.cl.Client.LocalCache.Origin(), from, to), from, to)
}

// proxyConnections returns the connections from the proxy to a node, and proxyWorkers the utilization of each worker.
func (m *Run) proxyConnections(i int) float64 {
	if m.cl.Proxy == nil {
		return 0
	}
	return float64(m.cl.Net.Clients.Used(m.cl.Nodes[i].ID()))
}

func (m *Run) proxyWorkers() (all []float64) {
	if m.cl.Proxy != nil {
		for _, busy := range m.cl.Proxy.Busy() {
			all = append(all, busy.Seconds()/m.duration())
		}
	}
	return all
}

// invalidations returns the invalidation messages per second of all nodes (CLIENT TRACKING).
func (m *Run) invalidations() float64 {
	pushed := sum(m.nodes(func(i int) float64 { return float64(m.cl.Nodes[i].Tracker().Invalidations()) }))
	return pushed / time.Duration(m.cl.Span.To).Seconds()
}

// cachedBytes returns the size of all local caches.
func (m *Run) cachedBytes() (sum float64) {
	keys := &m.cl.Config.Keys
	m.cl.Client.LocalCache.EachCached(func(_ int, key wire.Key) {
		sum += float64(int64(keys.Values[key]) + keys.NameBytes(key))
	})
	return sum
}

// lostWrites returns the acknowledged writes that the cluster lost, or clients that crashed.
func (m *Run) lostWrites() float64 {
	_, lost := m.cl.Client.LocalCache.Waited()
	return float64(m.cl.History.LostWrites + lost)
}

// Samples compare what the samplers of the client processes report with the truth.
type samples struct{ share, off, found float64 }

func (m *Run) sampled() (s samples) {
	const most = 10 // keys that they are asked for
	called, tenth := m.cl.Client.Samplers.Sampled(most)
	for _, key := range called {
		s.share, s.off = max(s.share, key.Seen), max(s.off, math.Abs(key.Seen-key.Truth))
		s.found += indicator(key.Truth >= tenth) / float64(len(called))
	}
	return s
}
