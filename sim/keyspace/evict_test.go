package keyspace

import (
	"container/list"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A cacheTrial is a cache that is read by a Zipf law, a fixed number of times a second; what it lacks is written to it.
type cacheTrial struct {
	keys, capacity, rate int
	warm, measured       int // seconds
}

// hitRate returns the share of the reads that find something.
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

// ofNode is the hit rate of a node with a policy.
func (c *cacheTrial) ofNode(policy string, samples int) float64 {
	m := schema.Default[Memory]()
	m.MaxmemoryPolicy, m.MaxmemorySamples = policy, samples
	m.Maxmemory = int64(c.capacity) * (inCluster.Key + stringBytes(100))
	db := New(&Keys{Dataset: Dataset{Count: c.keys, Values: slices.Repeat([]uint32{100}, c.keys)}, Costs: new(Costs), Overhead: inCluster,
		Memory: m}, 0, 0)
	drawn := uint64(0)
	return c.hitRate(func(at sim.Time, key wire.Key) bool {
		drawn++
		db.Touch(at, key, drawn, true)
		return db.used.all.Has(key)
	}, func(at sim.Time, key wire.Key) {
		db.PerformEvictions(at, m.Maxmemory)
		db.hold(at, key)
	})
}

// Hit rates of redis-server 7.0.15, of which the last third of the run was counted.
func TestHitRatesMeasured(t *testing.T) {
	policies, numbers := measured(t, "eviction")
	for i, x := range numbers {
		c := cacheTrial{keys: int(x[1]), capacity: int(x[2]), rate: int(x[3]), warm: int(x[4]), measured: int(x[5])}
		want := float64(x[6]) / float64(x[3]*x[5])
		if got := c.ofNode(policies[i], int(x[0])); math.Abs(got-want) > 0.01 {
			t.Errorf("%s with %d samples hits %.2f %%, Redis %.2f %%", policies[i], x[0], 100*got, 100*want)
		}
	}
}

// A pool of candidates makes a policy of least recent use out of a few samples that is nearly as
// good as an exact one, and better than the same samples without it.
func TestPoolIsNearlyExact(t *testing.T) {
	c := cacheTrial{keys: 100_000, capacity: 10_000, rate: 2000, warm: 60, measured: 120}
	exact, place := list.New(), map[wire.Key]*list.Element{}
	ofList := c.hitRate(func(_ sim.Time, key wire.Key) bool {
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
	five, ten, random := c.ofNode("allkeys-lru", 5), c.ofNode("allkeys-lru", 10), c.ofNode("allkeys-random", 5)
	sampled := c.ofSamples(5)
	if ofList-ten > 0.005 || ofList-five > 0.01 || five < sampled || sampled < random {
		t.Errorf("exact %.4f, ten samples %.4f, five %.4f, five without a pool %.4f, random %.4f", ofList, ten, five,
			sampled, random)
	}
}

// ofSamples is the hit rate of a cache that gives up the one of a few keys that was used longest
// ago, and remembers nothing.
func (c *cacheTrial) ofSamples(samples int) float64 {
	used, place, keys := make([]sim.Time, c.keys), map[wire.Key]int{}, []wire.Key(nil)
	draws := rand.New(rand.NewPCG(3, 4))
	return c.hitRate(func(at sim.Time, key wire.Key) bool {
		used[key] = at
		_, there := place[key]
		return there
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
