package lab

import (
	"errors"
	"math"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
)

const (
	measured = `measured_cpu = "35%"
warmup = "100ms"
duration = "1s"
cluster = { primaries = 1, replicas = 0 }
`
	steady = `workload.w = { kind = "counter", key = "k", rate = "10k/s" }
`
)

func fitSpeed(t *testing.T, text string, opts scenario.Options) (*scenario.Scenario, *SpeedFit, error) {
	t.Helper()
	s, err := scenario.Parse("a.toml", []byte(text), opts)
	if err != nil {
		t.Fatal(err)
	}
	return New(Options{}).FitSpeed(t.Context(), s)
}

func TestFitSpeedGivesTheMeasuredCPU(t *testing.T) {
	tier.Slow(t)
	for name, tt := range map[string]struct {
		opts      scenario.Options
		low, high float64
	}{
		"as written":     {scenario.Options{}, 0.335, 0.365},
		"another CPU":    {scenario.Options{Set: []string{"measured_cpu=90%"}}, 0.88, 0.92},
		"twice the load": {scenario.Options{Load: 2}, 0.5, 0.72},
		"twice the rate": {scenario.Options{Set: []string{"workload.w.rate=20k/s"}}, 0.5, 0.72},
	} {
		s, _, err := fitSpeed(t, measured+steady, tt.opts)
		if err != nil {
			t.Fatal(name, err)
		}
		r, err := experiment.Run(t.Context(), s, experiment.Options{})
		if err != nil {
			t.Fatal(name, err)
		}
		if cpu := r.Strategies[0].Nodes[0].Utilization; cpu < tt.low || cpu > tt.high {
			t.Errorf("%s: CPU = %.3f, want %v to %v", name, cpu, tt.low, tt.high)
		}
	}
}

// Each scenario has the same traffic at its busiest time, on the same hardware.
func TestFitSpeedIsForTheBusiestTime(t *testing.T) {
	tier.Slow(t)
	_, want, err := fitSpeed(t, measured+steady, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		text string
		opts scenario.Options
	}{
		"peaks at different times": {text: `
workload.a = { kind = "counter", key = "k", rate = "1k/s", steps = [{ at = "800ms", rate = "9k/s" }] }
workload.b = { kind = "counter", key = "k", rate = "6k/s", steps = [{ at = "400ms", rate = "1k/s" }] }`},
		"rare job": {text: steady + `
workload.job = { kind = "burst", keys = "j:%d", count = 100, size = 10_000, every = "1h", from = "200ms" }`},
		"event": {text: steady + `event.e = { at = "200ms", do = "kill", node = "primary 0" }`},
		"another strategy": {steady + "[strategy.baseline]\n[strategy.tls]\nnode.tls = true",
			scenario.Options{Strategies: []string{"tls"}}},
	} {
		_, got, err := fitSpeed(t, measured+tt.text, tt.opts)
		if err != nil || math.Abs(got.Speed/want.Speed-1) > 0.05 {
			t.Errorf("%s: got %+v and error %v, want %+v", name, got, err, want)
		}
	}
}

// A dashboard shows CPU time, which leaves out the time in which a container is throttled.
func TestFitSpeedUnderACPULimit(t *testing.T) {
	s, _, err := fitSpeed(t, measured+steady+`node = { cpu_limit = 0.36, cpu_period = "3ms" }`, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := experiment.Run(t.Context(), s, experiment.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if cores := r.Strategies[0].Nodes[0].Quota * 0.36; math.Abs(cores-0.35) > 0.007 {
		t.Errorf("the node uses %.3f cores, want 0.35", cores)
	}
}

func TestFitSpeedWithoutEnoughLoad(t *testing.T) {
	_, _, err := fitSpeed(t, measured+`workload.w = { kind = "counter", key = "k", rate = "5/s" }`, scenario.Options{})
	if all, _ := errors.AsType[scenario.Errors](err); len(all) != 1 || all[0].Line != 1 {
		t.Errorf("got %v, want an error in line 1", err)
	}
}

func TestUnfittedScenarioDoesNotRun(t *testing.T) {
	s := parse(t, measured+steady)
	_, runErr := experiment.Run(t.Context(), s, experiment.Options{})
	_, startErr := experiment.Start(s, "", 1)
	for _, err := range []error{runErr, startErr} {
		if !errors.As(err, new(scenario.Errors)) {
			t.Errorf("got %v, want an error in the scenario", err)
		}
	}
}
