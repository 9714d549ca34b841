package scenario

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// ReadFromOf returns the read policy that applies to w. If there is a proxy, that is the proxy's.
func (s *Settings) ReadFromOf(w *Workload) client.ReadFrom {
	if s.Proxy.Pods > 0 {
		return s.Proxy.ReadFrom
	}
	return cmp.Or(w.ReadFrom, s.Client.ReadFrom)
}

// ReadShare returns the share of w's operations that a replica could serve.
func (w *Workload) ReadShare() float64 {
	switch w.Kind {
	case workloads.KindCounter:
		if w.Workers > 0 || w.ReadRate == 0 {
			return 0
		}
		return w.ReadRate / (w.ReadRate + w.Rate)
	case workloads.KindRecorded:
		return 1 // unknown, so any of them might
	}
	return w.ShareOf(func(c wire.Command) bool { return !c.NeedsPrimary() && !c.Publishes() && !c.Blocks() })
}

// ShareOf returns the share of w's operations whose command satisfies f.
func (w *Workload) ShareOf(f func(wire.Command) bool) (share float64) {
	for _, s := range w.NamedCommands() {
		if c, ok := w.Lookup(s.Command); ok && f(c) {
			share += s.Share
		}
	}
	return share
}

// ReadsFromReplicas reports whether the reads of any workload may go to replicas.
func (s *Settings) ReadsFromReplicas() bool {
	return slices.ContainsFunc(s.Workloads, func(w Workload) bool { return s.ReadFromOf(&w).UsesReplicas() })
}

// CacheOf returns the settings of the local cache that w reads through, which may be disabled.
func (s *Settings) CacheOf(w *Workload) *cache.Config { return cmp.Or(w.Cache, &s.Client.Cache) }

// UnseenWriter returns a workload whose writes should make the reads of w stale, but cannot, or nil if there is none.
func (s *Settings) UnseenWriter(w *Workload) *Workload {
	mayBeStale := s.ReadFromOf(w).UsesReplicas() || s.CacheOf(w).Entries > 0 || s.Proxy.Cache.Enabled()
	if !mayBeStale || w.ReadShare() == 0 {
		return nil
	}
	for i := range s.Workloads {
		other := &s.Workloads[i]
		if other.MaySend(wire.Command.Writes) && w.IsKeptApartFrom(other) {
			return other
		}
	}
	return nil
}

// StaleTime returns how long the caches that w reads through can keep a value after it was overwritten, at most.
// Caches that are invalidated do not count.
func (s *Settings) StaleTime(w *Workload) (total time.Duration) {
	for _, c := range []*cache.Config{s.CacheOf(w), &s.Proxy.Cache} {
		if c.Entries > 0 && !c.Tracks() && w.ReadShare() > 0 {
			ttl := min(cmp.Or(c.TTL.At(math.MaxUint64), maxRunTime), maxRunTime)
			total += time.Duration(float64(ttl)*(1+c.Jitter)) + min(c.StaleFor, maxRunTime)
		}
	}
	return total
}

// OverwriteRate returns the writes per second to the keys of w, from all workloads except jobs.
func (s *Settings) OverwriteRate(w *Workload) (rate float64) {
	for i := range s.Workloads {
		writer := &s.Workloads[i]
		share := writer.ShareOf(wire.Command.Writes)
		if writer.Kind == workloads.KindCounter { // Its rate is that of its increments.
			share = 1
		}
		if share > 0 && !writer.Kind.Info().Periodic && w.Overlaps(&writer.Spec) {
			rate += float64(share * writer.Admitted(s.PeakRate(writer)))
		}
	}
	return rate
}

// AnyCache reports whether f is true of the local cache of some workload.
func (s *Settings) AnyCache(f func(*cache.Config) bool) bool {
	return slices.ContainsFunc(s.Workloads, func(w Workload) bool { return f(s.CacheOf(&w)) })
}

// WithSettledCaches returns a copy of s in which the caches that are stated to start full hold only what they would
// after a long time. That includes a cluster in front of an origin. It reports whether there are any.
func (s Settings) WithSettledCaches() (settled Settings, isChanged bool) {
	settle := func(c cache.Config) cache.Config {
		if c.Entries > 0 && c.Warm != nil && *c.Warm {
			c.Warm, isChanged = nil, true
		}
		return c
	}
	s.Client.Cache, s.Proxy.Cache = settle(s.Client.Cache), settle(s.Proxy.Cache)
	s.Workloads = slices.Clone(s.Workloads)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		if w.Cache != nil {
			w.Cache = new(settle(*w.Cache))
		}
		expires := s.isLoadedFromOrigin(w) && !s.Origin.TTL.IsZero() && !w.Resizes()
		if expires && w.Prefill != nil && *w.Prefill > 0 && !s.Origin.StartsEmpty() {
			w.Prefill, isChanged = nil, true
		}
	}
	if o := &s.Origin; o.Enabled() && !o.StartsEmpty() && (o.Warm != nil || o.FillTime > 0) {
		o.Warm, o.FillTime, isChanged = nil, 0, true
	}
	if isChanged { // Otherwise, the local caches would start empty.
		s.Client.ColdStart, s.Proxy.ColdStart = false, false
	}
	return s, isChanged
}

// StatesStart reports whether s asks for a start that differs from a system that has been up for a while.
func (s *Settings) StatesStart() bool {
	statesCache := func(c *cache.Config) bool { return c.Entries > 0 && c.Warm != nil }
	isCold := func(c *client.Config) bool { return c.ColdStart || c.InitialSlotMap != client.SlotMapCurrent }
	return isCold(&s.Client) || s.AnyCache(statesCache) ||
		s.Proxy.Pods > 0 && (isCold(&s.Proxy.Config) || statesCache(&s.Proxy.Cache)) ||
		s.Origin.Enabled() && (s.Origin.Warm != nil || s.Origin.FillTime > 0) ||
		slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.Prefill != nil && !w.Polls() })
}

// CachesValues reports whether any workload has a local cache that holds values.
func (s *Settings) CachesValues() bool {
	return s.AnyCache(func(c *cache.Config) bool { return c.Entries > 0 })
}

// Errors about CLIENT TRACKING.
const (
	tracksReplicas    = `invalidation messages from replicas are not simulated. Set read_from = "primary"`
	tracksBehindProxy = `nodes cannot track clients behind a proxy. ` +
		`Set invalidate in [proxy.cache] instead, or use "none"`
)

// checkReadFrom rejects a read policy that the cluster cannot provide.
func (b *binder) checkReadFrom(v *value, policy client.ReadFrom, c *Cluster) {
	b.failIf(policy.Zonal() && c.Zones < 2, v, "%q requires multiple zones. Set cluster.zones = 2 or more", policy)
	needsReplica := policy == client.FromReplica || policy == client.FromNearestReplica
	b.failIf(needsReplica && c.Replicas.Max() == 0 && c.HasSlots(), v,
		"%q requires replicas. Set cluster.replicas = 1 or more", policy)
}

// checkReads validates the read policy and the local cache that w sets in its table t.
func (b *binder) checkReads(t *value, w *Workload, s *Settings) {
	b.checkReadFrom(t.at("read_from"), w.ReadFrom, &s.Cluster)
	own := w.Cache
	if own == nil {
		b.failIf(s.Client.Cache.Tracks() && w.ReadFrom.UsesReplicas(), t.at("read_from"),
			tracksReplicas+", or cache.entries = 0 for this workload")
		return
	}
	b.checkCache(t.at("cache"), own, cmp.Or(w.ReadFrom, s.Client.ReadFrom))
	b.failIf(s.Client.Cache.Enabled() && !own.Enabled() && !t.at("cache").has("entries"), t.at("cache"),
		"replaces all of client.cache, so it needs its own size. Set entries = 10_000, for example, or 0 for no cache")
	if !own.Tracks() {
		return
	}
	v := t.at("cache.invalidate")
	b.failIf(s.Proxy.Pods > 0, v, tracksBehindProxy)
	differs := func(c *cache.Config) bool {
		return c.Tracks() && (c.Invalidate != own.Invalidate || c.TrackingKeysMax != own.TrackingKeysMax)
	}
	b.failIf(s.AnyCache(differs), v, "a process has one tracking connection to each node. "+
		"Use the same invalidate and tracking_table_max_keys in all caches that are invalidated")
}
