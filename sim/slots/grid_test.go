package slots

import "testing"

// TestPartitionsMatchReference compares partitions with those computed by Hazelcast's Node.js
// client (version 5) and by Java's String.hashCode.
func TestPartitionsMatchReference(t *testing.T) {
	for _, tt := range []struct {
		key               string
		hazelcast, ignite Slot
	}{
		{"a", 73, 97}, {"page:view:count", 239, 971}, {"product:0", 223, 299}, {"product:1", 169, 296},
		{"user:1000", 243, 186}, {"naïve", 95, 886},
		{"user:0", 82, 618}, // from real members
	} {
		for by, want := range map[Distribution]Slot{Hazelcast: tt.hazelcast, Ignite: tt.ignite} {
			if got := (Division{Primaries: 1, By: by, Threads: 1}).Finder().Of(tt.key); got != want {
				t.Errorf("%q is in partition %d of distribution %d, want %d", tt.key, got, by, want)
			}
		}
	}
}

// TestPartitionsAreSpread checks that partitions are spread roughly evenly over all threads of
// all members.
func TestPartitionsAreSpread(t *testing.T) {
	const members, threads = 3, 4
	for by, g := range grids {
		table := Division{Primaries: members * threads, By: by, Threads: threads}.Table()
		counts := make([]int, members*threads)
		for partition, owner := range table[:g.partitions] {
			if int(owner)/members != partition%threads {
				t.Fatalf("distribution %d: partition %d is on the wrong thread %d", by, partition, int(owner)/members)
			}
			counts[owner]++
		}
		for owner, n := range counts {
			if mean := g.partitions / len(counts); n < mean/2 || n > 2*mean {
				t.Errorf("distribution %d: thread %d has %d partitions, want about %d", by, owner, n, mean)
			}
		}
	}
}
