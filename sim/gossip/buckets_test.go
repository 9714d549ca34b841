package gossip

import (
	"math"
	"testing"

	"hotslot/sim"
)

// TestChains checks that pick chooses uniformly among non-empty buckets and then
// uniformly within the chosen bucket. Averaged over many processes, bucket occupancy must
// match a real hash table and all nodes must be equally likely.
func TestChains(t *testing.T) {
	const processes, draws = 4000, 1000
	for _, tt := range []struct{ nodes, buckets int }{{1, 4}, {3, 4}, {6, 8}, {8, 8}, {9, 16}, {12, 16}} {
		picked, full := make([]int, tt.nodes), 0
		for process := range processes {
			hash := sim.NewStream(1, "test").Sub(process)
			c := chains{newBucketTable(tt.nodes, hash), tt.nodes, sim.Below(hash.At(math.MaxUint64), tt.nodes)}
			full += len(c.buckets)
			own := make([]int, tt.nodes)
			for i := range uint64(draws) {
				own[c.pick(math.MaxUint64/draws*i)]++
			}
			for _, chain := range c.buckets {
				want := draws / len(c.buckets) / int(chain.length)
				for i := range chain.length {
					node := (c.offset + int(chain.first+i)) % tt.nodes
					if picked[node] += own[node]; own[node] < want-2 || own[node] > want+2 {
						t.Fatalf("%d nodes: node in a bucket of %d picked %d times, want %d",
							tt.nodes, chain.length, own[node], want)
					}
				}
			}
		}
		n, m := float64(tt.nodes), float64(tt.buckets)
		if mean, want := float64(full)/processes, m*(1-math.Pow(1-1/m, n)); math.Abs(mean-want) > 0.03*want {
			t.Errorf("%d nodes fill %.2f buckets on average, want %.2f", tt.nodes, mean, want)
		}
		for node, times := range picked {
			if share := float64(times) / processes / draws * n; math.Abs(share-1) > 0.05 {
				t.Errorf("node %d of %d picked %.2f times as often as the mean, want about 1", node, tt.nodes, share)
			}
		}
	}
}
