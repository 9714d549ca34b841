package cost

import (
	"math"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

func TestSampleExponential(t *testing.T) {
	const n, want = 100_000, 10_000
	c, random := Model{Shape: sim.ShapeExponential}, sim.NewStream(1, "cost")
	sum, squares := 0.0, 0.0
	for i := range uint64(n) {
		x := float64(c.Sample(wire.GET, want, random, i))
		sum += x
		squares += x * x
	}
	mean := sum / n
	if stddev := math.Sqrt(squares/n - mean*mean); math.Abs(mean-want) > 100 || math.Abs(stddev-want) > 200 {
		t.Errorf("mean = %.0f ns, standard deviation = %.0f ns; want %d for both", mean, stddev, want)
	}
}

func TestSampleReplacesOnlyBaseCost(t *testing.T) {
	var c Model
	c.Commands[wire.GET].Base = 100
	c.BaseDistribution[wire.GET] = sim.Constant(700).Quantiles()
	if got := c.Sample(wire.GET, 130, sim.NewStream(1, "cost"), 0); got != 730 {
		t.Errorf("Sample = %v, want 730ns", got)
	}
}

func TestExponentialDoesNotOverflow(t *testing.T) {
	for _, mean := range []time.Duration{0, 1, 999, time.Microsecond, time.Second, time.Hour} {
		for _, uniform := range []uint64{0, 1 << 63, 3 << 62, math.MaxUint64} {
			got, want := exponential(mean, uniform), float64(mean)*float64(unitExponential.At(uniform))/unitMean
			if math.Abs(float64(got)-want) > 2+1e-9*want {
				t.Errorf("exponential(%v, %#x) = %v, want %.0f ns", mean, uniform, got, want)
			}
		}
	}
}

func TestDump(t *testing.T) {
	c := Model{DumpElement: 6}
	for elements, want := range map[uint32]time.Duration{512: 0, 513: 513, 1<<15 + 10: 1<<15 + 60} {
		if got := c.Dump(elements); got != want {
			t.Errorf("Dump(%d) = %v, want %v", elements, got, want)
		}
	}
}
