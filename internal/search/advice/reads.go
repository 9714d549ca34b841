package advice

import (
	"math"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/cache"
	"hotslot/workloads"
)

// onReaders applies f, which gives up fresh reads, to the workloads that the cause names, or to all if it names
// none. It spares those whose purpose needs fresh reads. If no other is left, it changes them after all, so that
// the proposal is reported as a conflict.
func (p *problem) onReaders(f func(*scenario.Workload) edit) edit {
	ifConcerned := func(w *scenario.Workload) edit {
		return f(w).onlyIf(len(p.cause.Refs(result.WorkloadRef)) == 0 || slices.Contains(p.culprits(), w))
	}
	allowed := p.eachWorkload(func(w *scenario.Workload) edit {
		return ifConcerned(w).onlyIf(!slices.Contains(workloads.Needs[w.Purpose], workloads.FreshReads))
	})
	if allowed.applies() {
		return allowed
	}
	return p.eachWorkload(ifConcerned)
}

// setInCaches changes a setting, such as "cache.jitter", in every local cache for which cond is true.
func (p *problem) setInCaches(key patch.Path, value any, cond func(*cache.Config) bool) edit {
	return set(key, value).under("client").onlyIf(cond(&p.Client.Cache)).
		plus(p.eachWorkload(func(w *scenario.Workload) edit {
			return set(key, value).onlyIf(w.Cache != nil && cond(w.Cache))
		}))
}

// freshTTL returns a TTL that keeps the cached reads of w within the SLO's limits on their age. It is half of
// the lowest, which leaves room for jitter. Without such a limit, it is the longest duration.
func (p *problem) freshTTL(w *scenario.Workload) time.Duration {
	ttl := time.Duration(math.MaxInt64)
	for _, t := range p.outcome.SLO.Thresholds {
		if t.Caps(metric.StaleAge, metric.StaleAgeMax) && t.Quantity.CountsStaleReadsOf(w.Name) && t.Limit > 0 {
			ttl = min(ttl, time.Duration(t.Limit)*time.Microsecond/2)
		}
	}
	return ttl
}

// shortenCacheTTL applies freshTTL to the local caches that rely on expiry.
func (p *problem) shortenCacheTTL() edit {
	shared := time.Duration(math.MaxInt64)
	own := p.eachWorkload(func(w *scenario.Workload) edit {
		ttl := p.freshTTL(w)
		isTooLong := p.CacheOf(w).Entries > 0 && p.StaleTime(w) > ttl
		if isTooLong && w.Cache == nil {
			shared = min(shared, ttl)
		}
		return set("cache.ttl", ttl).onlyIf(isTooLong && w.Cache != nil)
	})
	return set("client.cache.ttl", shared).onlyIf(shared < math.MaxInt64).plus(own)
}

// coalesceReads turns on request coalescing for the culprit. That affects other workloads only if
// it shares a local cache with them.
func (p *problem) coalesceReads() edit {
	if p.culprit.Cache == nil && p.Client.Cache.Entries > 0 {
		return set("client.cache.coalesce", "wait")
	}
	return p.onReaders(func(w *scenario.Workload) edit {
		return set("cache.coalesce", "wait").onlyIf(isCacheable(w) && (w.Cache != nil || p.Client.Cache.Entries == 0))
	})
}

// readFromPrimaries undoes every setting of the application that sends reads to replicas.
func (p *problem) readFromPrimaries() edit {
	return set("client.read_from", "primary").onlyIf(p.Client.ReadFrom.UsesReplicas()).
		plus(p.eachWorkload(func(w *scenario.Workload) edit {
			return set("read_from", "primary").onlyIf(w.ReadFrom.UsesReplicas())
		}))
}
