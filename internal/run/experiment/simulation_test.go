package experiment

import (
	"context"
	"reflect"
	"testing"
	"time"

	"hotslot/internal/scenario"
)

// Stepping and observing a run does not change its outcome, and each event is observed
// once.
func TestSimulation(t *testing.T) {
	seeds := 1
	s, err := scenario.Read("../../../testdata/scenarios/failover-retry-policies.toml",
		scenario.Options{Seeds: &seeds, Strategies: []string{"no-retry-2s"}})
	if err != nil {
		t.Fatal(err)
	}
	full, err := Run(t.Context(), s, Options{Events: true})
	if err != nil {
		t.Fatal(err)
	}
	run, err := Start(s, "", s.Seed)
	if err != nil {
		t.Fatal(err)
	}
	events := 0
	for more := true; more; {
		if more, err = run.Step(run.Now() + 17*time.Second); err != nil {
			t.Fatal(err)
		}
		o := run.Observe()
		events += len(o.Events)
		if len(o.Nodes) != 6 || len(o.Nodes[0].CPU) != len(o.Series.Throughput) {
			t.Errorf("at %v: %d nodes, %d buckets of CPU, %d of throughput",
				o.Now, len(o.Nodes), len(o.Nodes[0].CPU), len(o.Series.Throughput))
		}
	}
	got, err := run.Result(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want := full.Strategies[0]
	if got.Fingerprint != want.Fingerprint || !reflect.DeepEqual(got.Latency, want.Latency) ||
		!reflect.DeepEqual(got.Timeline, want.Timeline) {
		t.Errorf("stepped: fingerprint %s, latency %+v; at one go: %s, %+v",
			got.Fingerprint, got.Latency, want.Fingerprint, want.Latency)
	}
	if events != len(full.Events) {
		t.Errorf("%d events were observed, %d happened", events, len(full.Events))
	}
	if _, err := Start(s, "nobody", 1); err == nil {
		t.Error("an unknown strategy is started")
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if again, _ := Start(s, "", 1); again != nil {
		if _, err := again.Result(ctx); err != context.Canceled {
			t.Errorf("canceled: %v", err)
		}
	}
}
