package lab

import (
	"math"
	"slices"
	"testing"
	"time"

	"hotslot/internal/scenario"
)

// The margin raises a rare command by two standard deviations, and leaves the others as they are.
func TestMoreRareCommands(t *testing.T) {
	s := parse(t, `
duration = "10s"
load     = 2
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "1000/s", mix = { get = 0.99, set = 0.01 } }
`)
	usual, err := NewTrial(s, scenario.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	unlucky, err := NewTrial(s, scenario.Variant{Patch: usual.moreRareCommands()})
	if err != nil {
		t.Fatal(err)
	}
	w := unlucky.Settings().Workloads[0]
	want := map[string]float64{"get": 1980, "set": 20 * 1.1414 / 1.05} // 200 calls vary by 7.07%.
	for _, c := range w.Mix {
		if got := c.Share * w.Rate; math.Abs(got-want[c.Command]) > 0.01 {
			t.Errorf("%s has %.2f calls per second, want %.2f", c.Command, got, want[c.Command])
		}
	}
}

func TestOnlyTheDefaultDurationIsCut(t *testing.T) {
	const large = `workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "500k/s", mix = { get = 1 } }
`
	for more, want := range map[string]time.Duration{
		"":                 800 * time.Millisecond,
		`duration = "10s"`: 10 * time.Second,
		`workload.rare = { kind = "counter", key = "c", rate = "5/s" }`: 10 * time.Second,
		`workload.b = { kind = "burst", keys = "b:%d", count = 9, size = 9, ` +
			`every = "1s", from = "8s" }`: 10 * time.Second,
	} {
		trial, err := NewTrial(parse(t, large+more), scenario.Variant{})
		if err != nil {
			t.Fatal(err)
		}
		if got := trial.Normal().forecast.Duration; got != want {
			t.Errorf("with %q, a plain run measures %v, want %v", more, got, want)
		}
	}
}

func TestRunIncludesBurstEveryMinute(t *testing.T) {
	trial, err := NewTrial(
		parse(t, `workload.b = { kind = "burst", keys = "b:%d", count = 9, size = 9, every = "60s" }`),
		scenario.Variant{},
	)
	if err != nil {
		t.Fatal(err)
	}
	if got := trial.Normal().forecast.Duration; got < time.Minute {
		t.Errorf("a plain run measures %v, and so misses the burst", got)
	}
}

// A run that is extended to cover a ramp is judged at the end of that ramp.
func TestPeakMovesWithTheDuration(t *testing.T) {
	run, err := NewTrial(parse(t, `
duration = "3s"
slo = "p99 < 5ms"
workload.w = { kind = "counter", key = "k", rate = "1k/s", ramp = { to = "5k/s", over = "10s" } }`), scenario.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	limits := run.withPlainDuration().Limits
	if i := slices.IndexFunc(limits, isAtPeak); i < 0 || limits[i].Quantity.Window.From.Seconds() < 9 {
		t.Errorf("got the limits %v, want one from about 9.4 s on", limits)
	}
}
