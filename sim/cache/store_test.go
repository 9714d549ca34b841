package cache

import (
	"math"
	"slices"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/wire"
	"hotslot/workloads"

	"pgregory.net/rapid"
)

// trace returns the keys that a Zipf workload accesses.
func trace(t *testing.T, keys, length int, theta float64) []wire.Key {
	t.Helper()
	w, err := workloads.Build(workloads.Spec{Name: "w", Kind: "keys", KeyPattern: "k:%d", Count: keys,
		Popularity: workloads.Popularity{Kind: "zipf", Theta: theta}, Rate: 1,
		Mix: []workloads.Share{{Command: "get", Share: 1}}}, 3, workloads.NewCache())
	if err != nil {
		t.Fatal(err)
	}
	source := w.Loads(1, 0, 0)[0].Source
	accesses := make([]wire.Key, length)
	var op wire.Op
	for i := range accesses {
		source.Op(uint64(i), &op)
		accesses[i] = op.Key
	}
	return accesses
}

// hitRatio replays accesses against c and returns the hit ratio of the second half.
func hitRatio(c *store, accesses []wire.Key) float64 {
	hits := 0
	for i, key := range accesses {
		if e := c.get(key); e == nil {
			c.put(0, key, sim.Never, 0)
		} else if i >= len(accesses)/2 {
			hits++
		}
	}
	return float64(hits) / float64(len(accesses)-len(accesses)/2)
}

// che returns the hit ratio of an LRU cache according to Che's approximation (Che,
// Tung and Wang, "Hierarchical Web Caching Systems", 2002). A key is cached if it
// was accessed within the last T, where T is chosen so that the cache is just full.
func che(keys, entries int, theta float64) float64 {
	p, sum := make([]float64, keys), 0.0
	for i := range p {
		p[i] = math.Pow(float64(i+1), -theta)
		sum += p[i]
	}
	full := func(t float64) (n float64) {
		for i := range p {
			n += 1 - math.Exp(-p[i]/sum*t)
		}
		return n
	}
	low, high := 0.0, 1e9
	for range 200 {
		if mid := (low + high) / 2; full(mid) < float64(entries) {
			low = mid
		} else {
			high = mid
		}
	}
	hits := 0.0
	for i := range p {
		hits += p[i] / sum * (1 - math.Exp(-p[i]/sum*low))
	}
	return hits
}

func TestHitRatioUnderZipf(t *testing.T) {
	const keys = 20_000
	for _, theta := range tier.Pick(t, []float64{0.99}, []float64{0.8, 0.99, 1.2}) {
		accesses := trace(t, keys, 600_000, theta)
		for _, entries := range tier.Pick(t, []int{1000}, []int{100, 1000, 5000}) {
			want := che(keys, entries, theta)
			lru := hitRatio(newStore(&Config{Entries: entries}), accesses)
			if math.Abs(lru-want) > 0.01*want {
				t.Errorf("theta %v, %d entries: LRU hits %.4f, Che's approximation is %.4f", theta, entries, lru, want)
			}
			// No online eviction policy can beat a cache that always holds the hottest keys.
			best, sum := 0.0, 0.0
			for i := range keys {
				p := math.Pow(float64(i+1), -theta)
				if sum += p; i < entries {
					best += p
				}
			}
			best /= sum
			lfu := hitRatio(newStore(&Config{Entries: entries, Policy: TinyLFU}), accesses)
			if lfu < lru || lfu > best+0.01 {
				t.Errorf("theta %v, %d entries: TinyLFU hits %.4f, LRU %.4f, at best %.4f",
					theta, entries, lfu, lru, best)
			}
		}
	}
}

// The store behaves exactly like a naive LRU list.
func TestLRUExactly(t *testing.T) {
	accesses := trace(t, 500, 20_000, 0.9)
	c := newStore(&Config{Entries: 60})
	var list []wire.Key // most recently used last
	for i, key := range accesses {
		at := slices.Index(list, key)
		hit := c.get(key) != nil
		if hit != (at >= 0) {
			t.Fatalf("request %d for key %d: hit %v, in the list at %d", i, key, hit, at)
		}
		if hit {
			list = slices.Delete(list, at, at+1)
		} else {
			c.put(0, key, sim.Never, 0)
			if len(list) == 60 {
				list = list[1:]
			}
		}
		list = append(list, key)
		if c.oldest().id != list[0] || c.len() != len(list) {
			t.Fatalf("request %d: oldest %d of %d, want %d of %d", i, c.oldest().id, c.len(), list[0], len(list))
		}
	}
}

// Every copy that is put into a store is either still in it or was returned exactly once.
func TestStoreReturnsCopies(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		policy := rapid.SampledFrom([]Policy{LRU, TinyLFU}).Draw(t, "policy")
		c := newStore(&Config{Entries: rapid.IntRange(1, 8).Draw(t, "entries"), Policy: policy})
		held := map[uint32]bool{}
		release := func(n uint32) {
			if n != 0 && !held[n] {
				t.Fatalf("copy %d was returned twice or never stored", n)
			}
			delete(held, n)
		}
		for copy := uint32(1); copy < 200; copy++ {
			key := wire.Key(rapid.IntRange(0, 20).Draw(t, "key"))
			switch rapid.IntRange(0, 3).Draw(t, "what") {
			case 0:
				release(c.remove(key))
			case 1:
				if e := c.get(key); e != nil && (e.id != key || !held[e.copy]) {
					t.Fatalf("key %d has copy %d of key %d", key, e.copy, e.id)
				}
			default:
				held[copy] = true
				release(c.put(0, key, sim.Never, copy))
			}
			if c.len() != len(held) {
				t.Fatalf("%d entries, %d copies are held", c.len(), len(held))
			}
		}
	})
}

func TestJitteredTTL(t *testing.T) {
	draws := sim.NewStream(1, "test")
	least, most, sum := time.Hour, time.Duration(0), time.Duration(0)
	for i := range uint64(10_000) {
		d := jitteredTTL(sim.Constant(100*time.Second), 0.15, draws.At(i))
		least, most, sum = min(least, d), max(most, d), sum+d
	}
	if least.Round(100*time.Millisecond) != 85*time.Second || most.Round(100*time.Millisecond) != 115*time.Second {
		t.Errorf("lifetimes from %v to %v, want 85 s to 115 s", least, most)
	}
	if mean := sum / 10_000; mean < 99700*time.Millisecond || mean > 100300*time.Millisecond {
		t.Errorf("mean lifetime %v, want 100 s", mean)
	}
	if jitteredTTL(sim.Constant(time.Second), 0, 1<<63) != time.Second {
		t.Error("without jitter, lifetimes differ from the TTL")
	}
}

// The mean wait in a serverPool matches Erlang's C formula for an M/M/c queue.
func TestServerPoolIsMMc(t *testing.T) {
	const n, servers, rho = 4_000_000, 4, 0.8
	mean := float64(time.Millisecond)
	arrivals, works := sim.NewStream(2, "arrivals"), sim.NewStream(2, "works")
	exponential := sim.Exponential(time.Millisecond).Quantiles()
	s, now, waited := make(serverPool, servers), 0.0, 0.0
	for i := range uint64(n) {
		now += float64(exponential.At(arrivals.At(i))) / (servers * rho)
		from, _ := s.serve(sim.Time(now), exponential.At(works.At(i)))
		waited += float64(from) - math.Floor(now)
	}
	a, term, sum := servers*rho, 1.0, 0.0
	for k := range servers {
		sum += term
		term *= a / float64(k+1)
	}
	erlangC := term / (1 - rho) / (sum + term/(1-rho))
	want := erlangC * mean / (servers * (1 - rho))
	if got := waited / n; math.Abs(got-want) > 0.02*want {
		t.Errorf("mean wait %.0f ns, Erlang's C says %.0f ns", got, want)
	}
}

func BenchmarkHit(b *testing.B) {
	c := newStore(&Config{Entries: 10_000})
	for key := range wire.Key(10_000) {
		c.put(0, key, sim.Never, 0)
	}
	draws := sim.NewStream(1, "keys")
	b.ResetTimer()
	for i := range b.N {
		if c.get(wire.Key(sim.Below(draws.At(uint64(i)), 10_000))) == nil {
			b.Fatal("a miss")
		}
	}
}
