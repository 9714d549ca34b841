package slots

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// drawRange generates a short or long range that starts near a word boundary of a Set.
func drawRange(t *rapid.T) Range {
	edge := rapid.Map(rapid.IntRange(0, Count/64), func(w int) int { return 64 * w })
	first := min(Count-1, max(0, edge.Draw(t, "word")+rapid.IntRange(-2, 2).Draw(t, "offset")))
	length := rapid.OneOf(rapid.IntRange(1, 130), rapid.IntRange(1, Count)).Draw(t, "length")
	return Range{Slot(first), Slot(min(Count, first+length) - 1)}
}

// TestSetRangeOperations checks that operations on ranges agree with the same operations on
// individual slots.
func TestSetRangeOperations(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var got, want Set
		for range rapid.IntRange(0, 8).Draw(t, "changes") {
			r, in := drawRange(t), rapid.Bool().Draw(t, "in")
			got.Put(r, in)
			for slot := range In(r) {
				if want.Remove(slot); in {
					want.Add(slot)
				}
			}
		}
		ranges := slices.Collect(got.Ranges)
		if got != want || !slices.Equal(slices.Collect(In(ranges...)), slices.Collect(want.All)) {
			t.Fatalf("Ranges = %v, which differs from the set built slot by slot", ranges)
		}
		if r := drawRange(t); got.HasAny(r) != slices.ContainsFunc(slices.Collect(In(r)), want.Has) {
			t.Fatalf("set %v: HasAny(%v) = %t, want the opposite", ranges, r, got.HasAny(r))
		}
		if joined := Join(slices.Clone(ranges)); len(joined) != len(ranges) {
			t.Fatalf("Ranges = %v, want merged ranges %v", ranges, joined)
		}
	})
}

func TestRunsIn(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		table := new(Table)
		for range rapid.IntRange(0, 8).Draw(t, "changes") {
			owner := rapid.SampledFrom([]Owner{0, 1, None}).Draw(t, "owner")
			for slot := range In(drawRange(t)) {
				table[slot] = owner
			}
		}
		part := drawRange(t)
		var got, want []Range
		for run, owner := range table.RunsIn(part) {
			if got = append(got, run); owner != table[run.First] {
				t.Fatalf("run %v has the wrong owner %d", run, owner)
			}
		}
		for slot := range In(part) {
			if slot == part.First || table[slot] != table[slot-1] {
				want = append(want, Range{First: slot})
			}
			want[len(want)-1].Last = slot
		}
		if !slices.Equal(got, want) {
			t.Fatalf("RunsIn(%v) = %v, want %v", part, got, want)
		}
	})
}
