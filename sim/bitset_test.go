package sim

import "testing"

func TestBitsetAgainstMap(t *testing.T) {
	var b Bitset[uint32]
	want := map[uint32]bool{}
	for i := range uint64(2000) {
		n, in := uint32(Mix(i)%300), i%3 > 0
		if had, changed := b.Has(n), b.Put(n, in); had != want[n] || changed != (had != in) {
			t.Fatalf("step %d: Put(%d, %v) with Has = %v returned %v", i, n, in, had, changed)
		}
		want[n] = in
	}
}
