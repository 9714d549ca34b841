package slots

import (
	"slices"
	"testing"
)

func TestSet(t *testing.T) {
	table, want := SingleOwner(0), []Slot{0, 63, 64, Count - 1}
	for _, slot := range want {
		table[slot] = 1
	}
	s := table.Owned(1)
	if got := slices.Collect(s.All); !slices.Equal(got, want) || s.Len() != len(want) {
		t.Errorf("%d slots: %v, want %v", s.Len(), got, want)
	}
	if *SingleOwner(0).Owned(0).Without(s) != *table.Owned(0) {
		t.Error("all slots minus node 1's slots do not equal node 0's slots")
	}
	if s.Remove(63); s.Has(63) || !s.Has(64) {
		t.Errorf("after Remove(63): got %v, want 64 but not 63", slices.Collect(s.All))
	}
}

func TestJoin(t *testing.T) {
	got := Join([]Range{{20, 20}, {5, 9}, {0, 4}, {6, 7}, {11, 19}})
	if want := []Range{{0, 9}, {11, 20}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
