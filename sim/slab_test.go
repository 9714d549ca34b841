package sim

import "testing"

// A slab must hold the same values as a map and grow no larger than its peak occupancy.
func TestSlabAgainstMap(t *testing.T) {
	var s Slab[uint64]
	want, peak := map[uint32]uint64{}, 0
	for i := range uint64(2000) {
		if n := uint32(Mix(i) % 50); want[n] != 0 {
			s.Free(n)
			delete(want, n)
		} else {
			want[s.Add(i+1)] = i + 1
		}
		if peak = max(peak, len(want)); s.Len() != len(want) || len(s.All) != peak {
			t.Fatalf("step %d: %d of %d in use, want %d of %d", i, s.Len(), len(s.All), len(want), peak)
		}
	}
	for n, value := range want {
		if s.All[n] != value {
			t.Errorf("handle %d holds %d, want %d", n, s.All[n], value)
		}
	}
}
