package stable

import (
	"slices"
	"testing"
)

func TestAgainstSlices(t *testing.T) {
	byLength := func(a, b string) int { return len(a) - len(b) }
	want := slices.Repeat([]string{"get", "incr", "set", "mget", "del"}, 9)
	a, b := slices.Clone(want), slices.Clone(want)
	slices.SortStableFunc(want, byLength)
	Sort(a, byLength)
	SortBy(b, func(s string) int { return len(s) })
	if !slices.Equal(a, want) || !slices.Equal(b, want) {
		t.Errorf("got %v and %v, want %v", a, b, want)
	}
}
