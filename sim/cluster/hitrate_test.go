package cluster

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/recording"
)

// driftingKeys returns a sequence of keys whose popular set shifts over time, so that no
// fixed popularity distribution describes it.
func driftingKeys(reads int) []int {
	draws, keys := sim.NewStream(1, "test"), make([]int, reads)
	for i := range keys {
		u := float64(draws.At(uint64(i))>>11) / (1 << 53)
		keys[i] = (i/20 + int(5000*u*u*u*u)) % 20_000
	}
	return keys
}

// stackDistanceHits returns the number of LRU hits for each cache size, without
// simulating a cache. A read hits if the number of distinct keys read since the previous
// read of its key is less than the cache size (Mattson, Gecsei, Slutz and Traiger,
// "Evaluation techniques for storage hierarchies", IBM Systems Journal, 1970). A Fenwick
// tree over the latest read of each key provides that number.
func stackDistanceHits(keys []int, sizes []int) []int {
	tree := make([]int, len(keys)+1)
	add := func(at, n int) {
		for at++; at < len(tree); at += at & -at {
			tree[at] += n
		}
	}
	before := func(at int) (n int) {
		for ; at > 0; at -= at & -at {
			n += tree[at]
		}
		return n
	}
	last, hits := map[int]int{}, make([]int, len(sizes))
	for i, key := range keys {
		if at, seen := last[key]; seen {
			distance := before(i) - before(at+1)
			for s, size := range sizes {
				if distance < size {
					hits[s]++
				}
			}
			add(at, -1)
		}
		last[key] = i
		add(i, 1)
	}
	return hits
}

// When a recording is replayed and each read completes before the next starts, the local
// cache must hit exactly as often as the stack distances predict.
func TestHitsMatchStackDistances(t *testing.T) {
	tier.Slow(t)
	keys, sizes := driftingKeys(60_000), []int{100, 1000, 4000}
	var b strings.Builder
	b.WriteString("time,command,key\n")
	for i, key := range keys {
		fmt.Fprintf(&b, "%d.%03d,get,article:%d\n", i/500, i%500*2, key) // one read every 2ms
	}
	path := filepath.Join(t.TempDir(), "reads.csv")
	if err := os.WriteFile(path, []byte(b.String()), 0o666); err != nil {
		t.Fatal(err)
	}
	recorded, err := recording.Read(path, "", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range stackDistanceHits(keys, sizes) {
		cl := newCacheCluster(t, workloads.Spec{Kind: "recorded", Recording: recorded}, 1, 121*time.Second,
			func(c *Config) { c.Client.Processes, c.Client.Cache.Entries = 1, sizes[i] })
		run(t, cl)
		m := &cl.Recorders[0].Measured
		if m.Hits != uint64(want) || m.Ops[wire.ReadOp] != uint64(len(keys)) {
			t.Errorf("%d entries: %d of %d reads hit, want %d of %d", sizes[i], m.Hits,
				m.Ops[wire.ReadOp], want, len(keys))
		}
	}
}

// This test checks the hit ratios of a hierarchy of local caches, the cluster and an
// origin database. By Che's approximation, each process's LRU cache holds the keys read
// within some characteristic time T (Che, Tung and Wang, "Hierarchical Web Caching
// Systems", 2002). Local misses go to the cluster, where a value expires one TTL after it
// was loaded. If a key's reads reach the cluster at rate m, a fraction 1/(1 + m·TTL) of
// them miss.
func TestTwoLevelHitsMatchCheApproximation(t *testing.T) {
	tier.Slow(t)
	const keys, processes, entries, rate, theta = 5000, 20, 300, 200_000.0, 0.9
	const ttl = 500 * time.Millisecond
	cl := newCacheCluster(t, workloads.Spec{Count: keys, Rate: rate, Mix: gets,
		Popularity: workloads.Popularity{Kind: "zipf", Theta: theta}}, 1, 3*time.Second, func(c *Config) {
		c.Warmup = time.Second
		c.Client.Processes, c.Client.Cache.Entries = processes, entries
		c.Network.Latency = sim.Constant(10 * time.Microsecond)
		c.Origin = cache.Origin{
			Concurrency: 100,
			QueryTime:   sim.Constant(10 * time.Microsecond),
			TTL:         sim.Constant(ttl),
			Warm:        new(true),
		}
	})
	run(t, cl)

	p, sum := make([]float64, keys), 0.0 // reads per second of each key, per process
	for i := range p {
		p[i] = math.Pow(float64(i+1), -theta)
		sum += p[i]
	}
	for i := range p {
		p[i] *= rate / processes / sum
	}
	window, step := 0.0, 1.0 // find T by bisection
	for ; step > 1e-9; step /= 2 {
		full := 0.0
		for _, r := range p {
			full += 1 - math.Exp(-r*(window+step))
		}
		if full < entries {
			window += step
		}
	}
	missed, loaded := 0.0, 0.0
	for _, r := range p {
		m := processes * r * math.Exp(-r*window)
		missed += m
		loaded += m / (1 + m*ttl.Seconds())
	}
	m, origin := &cl.Recorders[0].Measured, &cl.Client.LocalCache.OriginRecorder().Measured
	reads := float64(m.Ops[wire.ReadOp])
	for _, tt := range []struct {
		what      string
		got, want float64
	}{
		{"answered by the local caches", float64(m.Hits) / reads, 1 - missed/rate},
		{"answered by the cluster", 1 - (float64(m.Hits)+float64(origin.Ops[wire.ReadOp]))/reads,
			(missed - loaded) / rate},
		{"answered by the origin", float64(origin.Ops[wire.ReadOp]) / reads, loaded / rate},
	} {
		t.Logf("%.4f of reads were %s, want %.4f", tt.got, tt.what, tt.want)
		if math.Abs(tt.got-tt.want) > 0.01*tt.want {
			t.Errorf("%.4f of reads were %s, want %.4f", tt.got, tt.what, tt.want)
		}
	}
}
