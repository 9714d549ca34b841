package plots

import (
	"math"
	"strings"
	"testing"

	"hotslot/internal/text"
)

func TestTicks(t *testing.T) {
	for _, test := range []struct {
		axis axis
		want string
	}{
		{linearAxis([]float64{180e3}, 4, text.Rate.Short), "0, 50k ops/s, 100k ops/s, 150k ops/s"},
		{linearAxis([]float64{2.4e6, math.Inf(1)}, 4, text.Compact.Short), "0, 500k, 1M, 1.5M, 2M"},
		{wholeNumberAxis([]float64{2}), "0, 1, 2"},
		{latencyAxis([]float64{310, 447e3}, 7), "100 µs, 1 ms, 10 ms, 100 ms"},
		{latencyAxis([]float64{1000, math.NaN(), 0}, 7), "500 µs, 1 ms, 2 ms"},
		{latencyAxis([]float64{200, 20e6}, 3), "100 µs, 10 ms, 1 s"},
	} {
		var labels []string
		for _, tick := range test.axis.ticks {
			labels = append(labels, tick.Label)
		}
		if got := strings.Join(labels, ", "); got != test.want {
			t.Errorf("got ticks %s, want %s", got, test.want)
		}
	}
}
