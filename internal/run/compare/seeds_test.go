package compare

import (
	"errors"
	"slices"
	"testing"

	"hotslot/internal/metric"
	"hotslot/result"
)

func TestAddSeeds(t *testing.T) {
	for _, test := range []struct {
		first, most, enough int
		want                []int
	}{
		{1, 32, 1, []int{1}},
		{1, 32, 5, []int{1, 4, 8}},
		{3, 20, 99, []int{3, 6, 12, 20}},
		{50, 32, 99, []int{50}},
	} {
		var got []int
		err := AddSeeds(test.first, test.most, func(seeds int) (bool, error) {
			got = append(got, seeds)
			return seeds < test.enough, nil
		})
		if err != nil || !slices.Equal(got, test.want) {
			t.Errorf("%+v: got %v, %v", test, got, err)
		}
	}
	calls := 0
	err := AddSeeds(1, 32, func(int) (bool, error) {
		calls++
		return true, errors.ErrUnsupported
	})
	if calls != 1 || !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("after an error: %d calls, and %v", calls, err)
	}
}

func TestProvisional(t *testing.T) {
	m := Method{Mean: StudentMean, Tolerance: 0.05, Paired: true}
	for _, test := range []struct {
		name  string
		after []float64 // each was 100 before
		want  result.Difference
	}{
		{"one seed", []float64{300}, result.IsUnclear},
		{"too few seeds to know their variation", []float64{300, 300}, result.IsUnclear},
		{"all seeds rise, by very different amounts", []float64{110, 300, 120, 180}, result.IsUnclear},
		{"all seeds rise alike", []float64{130, 131, 129, 132}, result.IsWorse},
	} {
		seeds := len(test.after)
		before := slices.Repeat([]float64{100}, seeds)
		if got := m.Provisional(seeds).
			Values(metric.Comparison{}, false, before, test.after); got.Verdict != test.want {
			t.Errorf("%s: got %s, want %s", test.name, got.Verdict, test.want)
		}
		if got := m.Values(metric.Comparison{}, false, before, test.after); got.Verdict != result.IsWorse {
			t.Errorf("%s: got %s if no seeds can be added", test.name, got.Verdict)
		}
	}
}
