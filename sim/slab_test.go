package sim

import "testing"

// A slab holds what a map holds, and is no larger than the most values at a time.
func TestSlabAgainstMap(t *testing.T) {
	var s Slab[uint64]
	want, most := map[uint32]uint64{}, 0
	for i := range uint64(2000) {
		if n := uint32(Mix(i) % 50); want[n] != 0 {
			s.Free(n)
			delete(want, n)
		} else {
			want[s.Add(i+1)] = i + 1
		}
		if most = max(most, len(want)); s.Len() != len(want) || len(s.All) != most {
			t.Fatalf("step %d: %d of %d in use, want %d of %d", i, s.Len(), len(s.All), len(want), most)
		}
	}
	for n, value := range want {
		if s.All[n] != value {
			t.Errorf("number %d has %d, want %d", n, s.All[n], value)
		}
	}
}
