package keyspace

import (
	"container/list"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A cacheTrial reads Zipf-distributed keys from a cache at a fixed rate and writes each key
// that misses.
type cacheTrial struct {
	keys, capacity, rate int
	warm, measured       int // warm-up and measurement durations in seconds
}

// hitRate returns the fraction of reads that hit after the warm-up.
func (c *cacheTrial) hitRate(has func(at sim.Time, key wire.Key) bool, put func(at sim.Time, key wire.Key)) float64 {
	cumulative, sum := make([]float64, c.keys), 0.0
	for k := range cumulative {
		sum += math.Pow(float64(k+1), -0.99)
		cumulative[k] = sum
	}
	draws, hits := rand.New(rand.NewPCG(1, 2)), 0
	for i := range c.rate * (c.warm + c.measured) {
		at := sim.Time(i) * sim.Time(time.Second) / sim.Time(c.rate)
		k, _ := slices.BinarySearch(cumulative, draws.Float64()*sum)
		if has(at, wire.Key(k)) {
			if i >= c.rate*c.warm {
				hits++
			}
		} else {
			put(at, wire.Key(k))
		}
	}
	return float64(hits) / float64(c.rate*c.measured)
}

// dbHitRate returns the hit rate of a DB with the given eviction policy.
func (c *cacheTrial) dbHitRate(policy string, samples int) float64 {
	m := schema.Default[Memory]()
	m.MaxmemoryPolicy, m.MaxmemorySamples = policy, samples
	m.Maxmemory = int64(c.capacity) * clusterOverhead.EntryBytes(16, Hash, 0, 100)
	db := New(&Keys{
		Dataset:  Dataset{Count: c.keys, Values: slices.Repeat([]uint32{100}, c.keys)},
		Costs:    new(Costs),
		Overhead: clusterOverhead,
		Memory:   m,
	}, 0, 0)
	drawn := uint64(0)
	return c.hitRate(func(at sim.Time, key wire.Key) bool {
		drawn++
		db.Touch(at, key, drawn, true)
		return db.used.all.Has(key)
	}, func(at sim.Time, key wire.Key) {
		db.PerformEvictions(at, m.Maxmemory)
		db.track(at, key)
	})
}

// Hit rates must match those measured on redis-server 7.0.15 during the last third of each
// run.
func TestHitRatesMatchRedis(t *testing.T) {
	policies, numbers := readMeasurements(t, "eviction")
	for i, x := range numbers {
		t.Run(fmt.Sprintf("%s,samples=%d", policies[i], x[0]), func(t *testing.T) {
			if x[0] != 5 { // the default of maxmemory-samples
				tier.Slow(t)
			}
			c := cacheTrial{keys: int(x[1]), capacity: int(x[2]), rate: int(x[3]), warm: int(x[4]), measured: int(x[5])}
			want := float64(x[6]) / float64(x[3]*x[5])
			if got := c.dbHitRate(policies[i], int(x[0])); math.Abs(got-want) > 0.01 {
				t.Errorf("hit rate %.2f%%, want %.2f%% as in Redis", 100*got, 100*want)
			}
		})
	}
}

// volatile-ttl evicts the keys that expire soonest first, and never a key without a TTL.
func TestVolatileTTLEvictsInOrderOfExpiry(t *testing.T) {
	const hour = sim.Time(time.Hour)
	expiries := []sim.Time{2 * hour, sim.Never, 4 * hour, hour, 3 * hour}
	m := schema.Default[Memory]()
	m.Maxmemory, m.MaxmemoryPolicy = 1<<20, "volatile-ttl"
	m.MaxmemorySamples = 64 // enough to sample every key
	db := New(&Keys{
		Dataset:  Dataset{Count: 5, Values: slices.Repeat([]uint32{100}, 5), ExpireAt: expiries},
		Costs:    new(Costs),
		Overhead: clusterOverhead,
		Memory:   m,
	}, 0, 0)
	for key := range wire.Key(len(expiries)) {
		db.track(0, key)
	}
	deleted, _, full := db.PerformEvictions(0, 0)
	var got []wire.Key
	for _, d := range deleted {
		got = append(got, d.Key)
	}
	if want := []wire.Key{3, 0, 4, 2}; !slices.Equal(got, want) || !full {
		t.Errorf("evicted keys %v, still full: %t; want %v, true", got, full, want)
	}
}

// With the eviction pool, sampled LRU comes close to exact LRU and beats sampling without a
// pool.
func TestPoolIsNearlyExact(t *testing.T) {
	c := cacheTrial{keys: 20_000, capacity: 2000, rate: 400, warm: 60, measured: 120}
	exact, place := list.New(), map[wire.Key]*list.Element{}
	exactRate := c.hitRate(func(_ sim.Time, key wire.Key) bool {
		if e := place[key]; e != nil {
			exact.MoveToFront(e)
			return true
		}
		return false
	}, func(_ sim.Time, key wire.Key) {
		if place[key] = exact.PushFront(key); exact.Len() > c.capacity {
			delete(place, exact.Remove(exact.Back()).(wire.Key))
		}
	})
	five, ten, random := c.dbHitRate("allkeys-lru", 5), c.dbHitRate("allkeys-lru", 10), c.dbHitRate("allkeys-random", 5)
	sampled := c.noPoolHitRate(5)
	if exactRate-ten > 0.005 || exactRate-five > 0.01 || five < sampled || sampled < random {
		t.Errorf("exact %.4f, ten samples %.4f, five %.4f, five without a pool %.4f, random %.4f", exactRate, ten, five,
			sampled, random)
	}
}

// noPoolHitRate returns the hit rate of a cache that evicts the least recently used of a
// few sampled keys and keeps no pool.
func (c *cacheTrial) noPoolHitRate(samples int) float64 {
	used, place, keys := make([]sim.Time, c.keys), map[wire.Key]int{}, []wire.Key(nil)
	draws := rand.New(rand.NewPCG(3, 4))
	return c.hitRate(func(at sim.Time, key wire.Key) bool {
		used[key] = at
		_, exists := place[key]
		return exists
	}, func(_ sim.Time, key wire.Key) {
		if len(keys) < c.capacity {
			place[key] = len(keys)
			keys = append(keys, key)
			return
		}
		oldest := draws.IntN(len(keys))
		for range samples - 1 {
			if i := draws.IntN(len(keys)); used[keys[i]] < used[keys[oldest]] {
				oldest = i
			}
		}
		delete(place, keys[oldest])
		keys[oldest], place[key] = key, oldest
	})
}
