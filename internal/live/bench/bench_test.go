package bench

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/live/bench/loadgen"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
	"hotslot/sim/clientstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

func TestPrefixKeepsSlots(t *testing.T) {
	for range tier.Pick(t, 2, 10) {
		prefix := newPrefix()
		if len(prefix) > 15 || !isBenchmarkKey(prefix+"a") {
			t.Errorf("%s is over 15 bytes long, or its keys would not be removed", prefix)
		}
		for _, key := range []string{"a", "page:view:count", "{user:1}:cart", "{}empty", strings.Repeat("long", 99)} {
			if slots.Of(prefix+key) != slots.Of(key) {
				t.Errorf("%s moves %s to another slot", prefix, key)
			}
		}
	}
}

// Every command is either rejected, or works on a key with the prefix, in the scenario's slot.
func TestCommandsUseOwnKeys(t *testing.T) {
	accepted, prefix := 0, newPrefix()
	for c := range wire.NumCommands {
		s := &scenario.Settings{Workloads: []scenario.Workload{{Spec: workloads.Spec{Kind: workloads.KindKeys,
			KeyPattern: "k:%d", Count: 1, Rate: 100, Mix: []workloads.Share{{Command: c.String(), Share: 1}}}}}}
		s.Cluster.Primaries = 1
		all, err := loadgen.Build(s, prefix, workloads.NewCache())
		if err != nil {
			continue
		}
		accepted++
		for op := range loadgen.Operations(all, 1, 100*time.Millisecond) {
			args := op.Commands()[0].Args
			if !strings.HasPrefix(args[1], prefix) || slots.Of(args[1]) != slots.Of("k:0") || c.Publishes() {
				t.Errorf("sends %q", args)
			}
		}
	}
	if accepted < 100 {
		t.Errorf("only %d commands are accepted", accepted)
	}
}

// An operation that was due a minute ago and is answered at once has a minute of latency. That is the generator's
// lag if the operation found a free connection.
func TestLatencyCountsFromDueTime(t *testing.T) {
	r := &run{start: time.Now().Add(-time.Minute), to: time.Hour,
		latency: clientstats.NewHistogram(), lag: clientstats.NewHistogram(), roundTrip: clientstats.NewHistogram()}
	inbox := make(chan *request, 1)
	op := &loadgen.Operation{Workload: &loadgen.Workload{Settings: new(scenario.Workload)}}
	r.begin(
		[]*request{{pool: &pool{idle: []chan *request{inbox}}, progress: &progress{first: op, ops: 1, unanswered: 1}}},
	)
	r.finish(<-inbox, time.Minute, inbox)
	if r.latency.Max() < time.Minute || r.lag.Max() != time.Minute || r.roundTrip.Max() != r.latency.Max()-time.Minute {
		t.Errorf("latency = %v, lag = %v, round trip = %v", r.latency.Max(), r.lag.Max(), r.roundTrip.Max())
	}
}

func TestSlowGeneratorIsLeftOutOfResult(t *testing.T) {
	simulated := result.BenchRuns{{P99: 10e3}}
	b := &result.Bench{Strategies: []result.BenchStrategy{{Loads: []result.BenchLoad{
		{Measured: result.BenchRuns{{P99: 25e3, Lag: 2e3, RoundTrip: 24e3}}, Simulated: simulated},
		{Measured: result.BenchRuns{{P99: 90e3, Lag: 80e3, RoundTrip: 4e3}}, Simulated: simulated},
	}}}}
	var out strings.Builder
	if err := reports.Bench(b).WriteText(&out, doc.Unwrapped, false); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"is 2.5 times the simulated one, in 1 of 2 rows", "did not keep up in 1 row", "80 ms !",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("missing %q in:\n%s", want, &out)
		}
	}
}

// The planted core is 1.6 times slower for 2 s after every 6 s, and pauses for 1 ms 10 times per second, on average.
func TestFitFindsPlantedVariability(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	o := observations{roundTime: 300 * time.Millisecond}
	isSlow := false
	for range 5000 {
		for range 300 {
			if isSlow && random.IntN(2000) == 0 || !isSlow && random.IntN(6000) == 0 {
				isSlow = !isSlow
			}
		}
		times := make([]float64, 100)
		for i := range times {
			times[i] = 100e-6 * (0.95 + random.Float64()/10)
			if isSlow {
				times[i] *= 1.6
			}
			if random.Float64() < 10*times[i] {
				times[i] += 1e-3
			}
		}
		o.work = append(o.work, times)
	}
	v := o.variability()
	for _, ratio := range []float64{
		v.SlowShare / 0.25, v.SlowFactor / 1.6, v.SlowTime.Seconds() / 2,
		v.PauseRate / 10, v.PauseTime.Mean().Seconds() / 1e-3,
	} {
		if math.Abs(ratio-1) > 0.2 {
			t.Errorf("got %+v, in which a value is %.2f times the planted one", v, ratio)
		}
	}
}

func TestNoiseWarning(t *testing.T) {
	steady, slow, paused := []float64{1e-3, 1e-3, 1e-3}, []float64{2e-3, 2e-3, 2e-3}, []float64{1e-3, 1e-3, 7e-3}
	for want, work := range map[string][][]float64{
		"":                        slices.Repeat([][]float64{steady}, 20),
		"too short":               {steady},
		"varied by a factor of 2": slices.Repeat([][]float64{steady, slow}, 10),
		"paused for 50%":          slices.Repeat([][]float64{steady, paused}, 10), // 6 of every 12 ms
	} {
		if got := (&observations{work: work}).noiseWarning(); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
