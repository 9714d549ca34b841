package schema

import (
	"testing"
	"time"

	"hotslot/sim"
)

// check verifies that parse accepts text and returns want or, if ok is false, that it
// rejects text.
func check[T comparable](t *testing.T, parse func(string) (T, error), text string, want T, ok bool) {
	t.Helper()
	got, err := parse(text)
	if (err == nil) != ok || ok && got != want {
		t.Errorf("%q: got %v, %v; want %v, ok %v", text, got, err, want, ok)
	}
}

func TestUnits(t *testing.T) {
	check(t, ParseDuration, "1.5ms", 1500*time.Microsecond, true)
	check(t, ParseDuration, "0s", 0, true)
	check(t, ParseDuration, "370 µs", 370*time.Microsecond, true) // as printed in reports
	for _, bad := range []string{"", "10", "-1s", "1e9h", "ten"} {
		check(t, ParseDuration, bad, 0, false)
	}

	check(t, ParseSize, "200B", 200, true)
	check(t, ParseSize, "64KiB", 65536, true)
	check(t, ParseSize, "64kB", 64000, true)
	check(t, ParseSize, "64_000B", 64000, true)
	check(t, ParseSize, "1.5 MB", 1_500_000, true)
	check(t, ParseSize, "0B", 0, true)
	for _, bad := range []string{"", "B", "64kb", "-1B", "99999999999GiB", "1..5B", "NaNB"} {
		check(t, ParseSize, bad, 0, false)
	}

	check(t, ParseBandwidth, "10Gbit/s", 1_250_000_000, true)
	check(t, ParseBandwidth, "400 MB/s", 400_000_000, true)
	check(t, ParseBandwidth, "1KiB/s", 1024, true)
	check(t, ParseBandwidth, "10Gbit", 0, false)

	check(t, ParseRate, "120k/s", 120_000, true)
	check(t, ParseRate, "1.2M/s", 1_200_000, true)
	check(t, ParseRate, "90/min", 1.5, true)
	check(t, ParseRate, "145 k/s", 145_000, true)
	check(t, ParseShare, "88%", 0.88, true)
	for _, bad := range []string{"", "120", "120/h", "-1/s", "9999M/s", "inf/s"} {
		check(t, ParseRate, bad, 0, false)
	}
}

func TestDistributions(t *testing.T) {
	ms := time.Millisecond
	check(t, ParseDistribution, "1ms", sim.Constant(ms), true)
	check(t, ParseDistribution, "exponential(1ms)", sim.Exponential(ms), true)
	uniform := sim.Distribution{Shape: sim.ShapeUniform, A: ms, B: 2 * ms}
	lognormal := sim.Distribution{Shape: sim.ShapeLognormal, A: ms, B: 2 * ms}
	shifted := sim.Distribution{Shape: sim.ShapeShifted, A: 2 * ms, B: ms}
	check(t, ParseDistribution, "uniform( 1ms , 2ms )", uniform, true)
	check(t, ParseDistribution, "lognormal(1ms, 2ms)", lognormal, true)
	check(t, ParseDistribution, "shifted(2ms, 1ms)", shifted, true)
	for _, bad := range []string{"", "100", "(1ms)", "normal(1ms, 2ms)", "exponential(1ms, 2ms)", "exponential()",
		"exponential(1ms", "uniform(2ms, 1ms)", "uniform(-1ms, 1ms)", "lognormal(0s, 1ms)", "exponential(1)"} {
		check(t, ParseDistribution, bad, sim.Distribution{}, false)
	}
}

func TestDistributionRoundTrip(t *testing.T) {
	for _, d := range []sim.Distribution{sim.Constant(time.Second), sim.Exponential(1500),
		{Shape: sim.ShapeUniform, A: 1, B: 2},
		{Shape: sim.ShapeLognormal, A: 1, B: 2}, {Shape: sim.ShapeShifted, A: 3, B: 2}} {
		check(t, ParseDistribution, d.String(), d, true)
	}
}
