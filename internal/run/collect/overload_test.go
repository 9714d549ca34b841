package collect

import "testing"

func TestFinalLengthIfGrowing(t *testing.T) {
	cl := runWithEvents().cl
	cl.Span.From = at(20) // The first of five samples is in the warm-up.
	for _, c := range []struct {
		name    string
		samples []int
		added   uint64
		want    int
	}{
		{"grows by 40, which is 0.5%", []int{0, 10, 20, 30, 40}, 8000, 40},
		{"grows by less", []int{0, 10, 20, 30, 40}, 8001, 0},
		{"levels off", []int{0, 10, 40, 40, 40}, 100, 0},
		{"drains", []int{0, 90, 60, 30, 10}, 100, 0},
		{"has too few samples", []int{0, 50}, 100, 0},
	} {
		if got := finalLengthIfGrowing(cl, c.samples, c.added); got != c.want {
			t.Errorf("a queue that %s: got %d, want %d", c.name, got, c.want)
		}
	}
}
