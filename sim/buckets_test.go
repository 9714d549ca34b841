package sim

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestBucketsAgainstDivision(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		width := rapid.Int64Range(1, 50).Draw(t, "width")
		end := rapid.Int64Range(1, 200).Draw(t, "end")
		r := NewBuckets(EvenBounds(time.Duration(width), Time(end)))
		last := (end + width - 1) / width
		for _, at := range rapid.SliceOfN(rapid.Int64Range(0, 300), 20, 50).Draw(t, "times") {
			if got, want := r.Index(Time(at)), min(at/width, last); got != int(want) {
				t.Fatalf("Index(%d) = %d, want %d", at, got, want)
			}
		}
	})
}
