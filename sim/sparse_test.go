package sim

import (
	"maps"
	"testing"
)

// A SparseMap must keep every active value, and its size must not depend on the number of
// idle keys that have passed through it.
func TestSparseMapKeepsOnlyActiveValues(t *testing.T) {
	const maxActive = 50
	var m SparseMap[uint64]
	idle := func(v *uint64) bool { return *v == 0 }
	want := map[uint64]uint64{}
	var keys [maxActive]uint64
	for i := range uint64(20_000) {
		slot := &keys[Mix(i)%maxActive]
		if *slot != 0 {
			v := m.Get(*slot)
			if v == nil || *v != want[*slot] {
				t.Fatalf("step %d: key %d lost its value", i, *slot)
			}
			*v = 0
			delete(want, *slot)
		}
		*slot = i + 1
		*m.Insert(*slot, idle) = i + 7
		want[*slot] = i + 7
	}
	got := map[uint64]uint64{}
	for key, v := range m.All() {
		if !idle(v) {
			got[key] = *v
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("active entries = %v, want %v", got, want)
	}
	if len(m.entries) > 8*maxActive {
		t.Errorf("table has %d entries for at most %d active values", len(m.entries), maxActive)
	}
	if m.Get(1<<40) != nil || new(SparseMap[int]).Get(1) != nil {
		t.Error("Get found a key that was never inserted")
	}
}
