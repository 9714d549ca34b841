package experiment

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/run/collect"
	"hotslot/internal/run/compare"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// small has a counter that overloads one node, and strategies that change the workload
// and the client.
const small = `
title    = "small"
seeds    = 3
duration = "500ms"
warmup   = "50ms"
[cluster]
primaries = 3
replicas  = 1
[node]
costs = { profile = "round-100k", speed = 0.1 } # 10k ops/s
[workload.page-views]
kind      = "counter"
key       = "page:view:count"
rate      = "12k/s"
read_rate = "40/s"
[workload.catalogue]
kind       = "keys"
keys       = "product:%d"
count      = 10_000
popularity = "zipf(0.99)"
rate       = "4k/s"
mix        = { get = 0.9, set = 0.1 }
[strategy.baseline]
[strategy.same]
[strategy.split.workload.page-views]
shards = 16
[strategy.any.client]
read_from = "any"
[assertions]
"*"   = ["errors.rate == 0", "counter.lost == 0", "p99{workload:catalogue} from 100ms to 200ms > 0"]
split = ["throughput > 1.05 * baseline", "commands_per_read{workload:page-views} == 16"]
same  = ["throughput within 0% of baseline", "p99.9 == baseline"]
any   = ["stale.rate > 0", "throughput > 100 * baseline"]
`

// light is for tests that do not look at the measurements.
const light = "load = 0.2" + small

func parse(t *testing.T, text string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("small.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func run(t *testing.T, s *scenario.Scenario, opts Options) *result.Result {
	t.Helper()
	r, err := Run(context.Background(), s, opts)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestRun(t *testing.T) {
	r := run(t, parse(t, small), Options{})
	for _, th := range r.Assertions {
		want := result.Pass
		if th.Expr == "throughput > 100 * baseline" {
			want = result.Fail
		}
		if th.Verdict != want {
			t.Errorf("%s: %s is %v: %+v, %s", th.Strategy, th.Expr, th.Verdict, th.Value, th.Reason)
		}
	}
	baseline, same, split := &r.Strategies[0], &r.Strategies[1], &r.Strategies[2]
	if baseline.Fingerprint != same.Fingerprint {
		t.Error("a strategy without changes has a different fingerprint")
	}
	if !reflect.DeepEqual(baseline.Latency, same.Latency) || same.Comparison.Throughput.Mean != 1 {
		t.Error("a strategy that changes nothing came out differently")
	}
	if baseline.OverloadedSeeds == 0 || split.OverloadedSeeds > 0 {
		t.Errorf("overloaded: baseline %v, split %v", baseline.OverloadedSeeds, split.OverloadedSeeds)
	}
	if hot := baseline.Slots.Hottest[0]; hot.Slot != 12699 || hot.Key != "page:view:count" || hot.Node != "primary 2" {
		t.Errorf("hottest slot: %+v", hot)
	}
	if len(r.Seeds) != 3 || r.Partial || baseline.Throughput.N != 3 {
		t.Errorf("seeds %v, partial %v, n %d", r.Seeds, r.Partial, baseline.Throughput.N)
	}
}

// The parts of the latency breakdown add up to the mean latency.
func TestLatencyBreakdown(t *testing.T) {
	oneSeed := parse(t, small)
	oneSeed.Seeds = 1
	for _, s := range run(t, oneSeed, Options{}).Strategies {
		b := s.Breakdown.All
		sum := b.Client + b.Network + b.Queue + b.Execution + b.Redirect
		if math.Abs(sum/s.Latency.Mean-1) > 1e-9 {
			t.Errorf("%s: blame adds up to %g of %g µs", s.Name, sum, s.Latency.Mean)
		}
	}
}

// The result depends neither on the number of jobs nor on the number of cores.
func TestDeterminism(t *testing.T) {
	bytes := func(jobs, cores int) string {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cores))
		data, err := json.Marshal(run(t, parse(t, tier.Pick(t, light, small)), Options{Jobs: jobs}))
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	want := bytes(1, 1)
	for _, n := range tier.Pick(t, []int{8}, []int{2, 8}) {
		if bytes(n, n) != want {
			t.Errorf("the result differs with %d jobs on %d cores", n, n)
		}
	}
}

// An interrupted experiment returns a partial result with only the complete seeds.
func TestInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	const strategies = 4
	r, err := Run(ctx, parse(t, light), Options{Jobs: 1, Progress: func(done, of int) {
		if of != 3*strategies {
			t.Errorf("%d runs in all", of)
		}
		if done == 2*strategies+1 {
			cancel()
		}
	}})
	if !errors.Is(err, context.Canceled) || !r.Partial || len(r.Seeds) != 2 {
		t.Fatalf("error %v, partial %v, seeds %v", err, r.Partial, r.Seeds)
	}
	for _, s := range r.Strategies {
		if s.Seeds != 2 {
			t.Errorf("%s has %d seeds", s.Name, s.Seeds)
		}
	}
}

// An experiment that is interrupted before any run finishes still returns a result.
func TestInterruptedAtOnce(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	r, err := Run(ctx, parse(t, small), Options{})
	if !errors.Is(err, context.Canceled) || !r.Partial || len(r.Seeds) != 0 {
		t.Fatalf("error %v, result %+v", err, r)
	}
	for _, th := range r.Assertions {
		if th.Verdict != result.Inconclusive {
			t.Errorf("%s is %s without a run", th.Expr, th.Verdict)
		}
	}
}

func TestJudge(t *testing.T) {
	quantity := result.Quantity{Metric: metric.Throughput}
	reference := &result.Reference{Strategy: "other", Quantity: quantity}
	for _, tt := range []struct {
		name      string
		threshold result.Condition
		values    []float64
		reference []float64
		want      result.Verdict
	}{
		{"below", result.Condition{Op: "<", Low: 10}, []float64{8, 9, 8.5}, nil, result.Pass},
		{"above", result.Condition{Op: "<", Low: 10}, []float64{11, 11.1, 11}, nil, result.Fail},
		{"astride", result.Condition{Op: "<", Low: 10}, []float64{8, 11, 9}, nil, result.Inconclusive},
		{"at least", result.Condition{Op: ">=", Low: 10}, []float64{11, 11.1, 11}, nil, result.Pass},
		{"at least on average", result.Condition{Op: ">=", Low: 10}, []float64{9, 12, 11}, nil, result.Inconclusive},
		{"above on average", result.Condition{Op: ">", Low: 10}, []float64{9, 12, 11}, nil, result.Inconclusive},
		{"at most on average", result.Condition{Op: "<=", Low: 10}, []float64{8, 11, 9}, nil, result.Inconclusive},
		{"one seed is a verdict", result.Condition{Op: "<", Low: 10}, []float64{9.99}, nil, result.Pass},
		{"equal", result.Condition{Op: "==", Low: 0}, []float64{0, 0}, nil, result.Pass},
		{"one is not equal", result.Condition{Op: "==", Low: 0}, []float64{0, 1}, nil, result.Fail},
		{"equal on average", result.Condition{Op: "==", Low: 10}, []float64{9.9, 10.3, 10.1}, nil, result.Inconclusive},
		{"surely not equal", result.Condition{Op: "==", Low: 10}, []float64{11, 11.1, 11}, nil, result.Fail},
		{"different on average", result.Condition{Op: "!=", Low: 10}, []float64{9.9, 10.3, 10.1}, nil,
			result.Inconclusive},
		{"equal to another", result.Condition{Op: "==", Factor: 1, Reference: reference},
			[]float64{10, 12, 11}, []float64{11, 11, 11}, result.Inconclusive},
		{"not equal", result.Condition{Op: "!=", Low: 0}, []float64{1, 2}, nil, result.Pass},
		{"in", result.Condition{Op: "in", Low: 1, High: 2}, []float64{1.4, 1.5}, nil, result.Inconclusive},
		{"well in", result.Condition{Op: "in", Low: 1, High: 2}, []float64{1.49, 1.5}, nil, result.Pass},
		{"out", result.Condition{Op: "in", Low: 1, High: 2}, []float64{3, 3.1}, nil, result.Fail},
		{"within", result.Condition{Op: "within", Low: 100, Tolerance: 0.05}, []float64{104, 104.1}, nil, result.Pass},
		{"not within", result.Condition{Op: "within", Low: 100, Tolerance: 0.05}, []float64{106, 106.1}, nil,
			result.Fail},
		// The paired differences are consistent, although the seeds vary widely.
		{"paired", result.Condition{Op: ">", Factor: 1, Reference: reference},
			[]float64{11, 101, 1001}, []float64{10, 100, 1000}, result.Pass},
		{"within of another", result.Condition{Op: "within", Factor: 2, Tolerance: 0.01, Reference: reference},
			[]float64{20.1, 200.1}, []float64{10, 100}, result.Inconclusive},
		{"nothing ended", result.Condition{Op: "<", Low: 1}, []float64{0.5, math.NaN()}, nil, result.Inconclusive},
		{"nothing finished", result.Condition{Op: "<", Low: 1}, nil, nil, result.Inconclusive},
	} {
		tt.threshold.Quantity = quantity
		got := judge(compare.StudentMean, threshold.Threshold{Condition: tt.threshold}, tt.values, tt.reference)
		if got.Verdict != tt.want {
			t.Errorf("%s: %s (%s)", tt.name, got.Verdict, got.Reason)
		}
	}
}

// An event that never happened counts as infinitely late, and the verdict explains
// that.
func TestNever(t *testing.T) {
	window := result.Window{FromEvent: "kill-a", ToEvent: "kill-a", To: time.Second}
	at := result.Quantity{Metric: metric.FailoverFail}
	around := result.Quantity{Metric: metric.P99, Window: window}
	const inSome, inAll = "never in 1 of 3 seeds", "never: the window depends on event kill-a"
	reference := &result.Reference{Strategy: "other", Quantity: at}
	for _, tt := range []struct {
		threshold result.Condition
		values    []float64
		reference []float64
		want      result.Verdict
		why       string
		value     float64
	}{
		{result.Condition{Quantity: at, Op: "<", Low: 10}, []float64{5, never, 7}, nil, result.Fail, inSome, 6},
		{result.Condition{Quantity: at, Op: "<", Low: 10}, []float64{never, never}, nil, result.Fail, "", never},
		{result.Condition{Quantity: at, Op: ">", Low: 10}, []float64{never, 11, 12}, nil, result.Pass, inSome, 11.5},
		{
			result.Condition{Quantity: at, Op: "==", Low: result.Number(never)},
			[]float64{never, never},
			nil,
			result.Pass,
			"",
			never,
		},
		{
			result.Condition{Quantity: at, Op: "==", Low: result.Number(never)},
			[]float64{never, 5, never},
			nil,
			result.Fail,
			"never in 2 of 3 seeds",
			5,
		},
		{
			result.Condition{Quantity: at, Op: "!=", Low: result.Number(never)},
			[]float64{5, 6},
			nil,
			result.Pass,
			"",
			5.5,
		},
		{
			result.Condition{Quantity: at, Op: "!=", Low: result.Number(never)},
			[]float64{5, never, 7},
			nil,
			result.Fail,
			inSome,
			6,
		},
		{result.Condition{Quantity: at, Op: "<", Low: 10, EachSeed: true, SeedsLow: 0.6, SeedsHigh: 1},
			[]float64{5, never, 7}, nil, result.Pass, inSome, 6},
		{
			result.Condition{Quantity: around, Op: "<", Low: 10},
			[]float64{unknowable, unknowable},
			nil,
			result.Fail,
			inAll,
			never,
		},
		{
			result.Condition{Quantity: around, Op: ">", Low: 10},
			[]float64{unknowable, unknowable},
			nil,
			result.Fail,
			inAll,
			never,
		},
		{
			result.Condition{Quantity: around, Op: "==", Low: result.Number(never)},
			[]float64{unknowable, unknowable},
			nil,
			result.Pass,
			inAll,
			never,
		},
		{
			result.Condition{Quantity: around, Op: "!=", Low: result.Number(never)},
			[]float64{unknowable, unknowable},
			nil,
			result.Fail,
			inAll,
			never,
		},
		{result.Condition{Quantity: at, Op: "<", Factor: 1, Reference: reference}, []float64{5, 6, 7},
			[]float64{never, never, never}, result.Pass, "", 6},
		{result.Condition{Quantity: at, Op: "<", Factor: 1, Reference: reference}, []float64{never, 6, 7},
			[]float64{5, 7, 8}, result.Fail, inSome, 6.5},
		{result.Condition{Quantity: at, Op: "==", Factor: 1, Reference: reference}, []float64{never, never},
			[]float64{never, never}, result.Pass, "", never},
	} {
		got := judge(compare.StudentMean, threshold.Threshold{Condition: tt.threshold}, tt.values, tt.reference)
		if got.Verdict != tt.want || got.Reason != tt.why || float64(got.Value) != tt.value {
			t.Errorf("%s %s of %v against %v: %s, %v (%q)", tt.threshold.Quantity, tt.threshold.Op, tt.values,
				tt.reference, got.Verdict, float64(got.Value), got.Reason)
		}
	}
}

// Every metric has a valid value, even in a run without operations.
func TestValues(t *testing.T) {
	for _, text := range []string{small, `
duration = "1ms"
warmup   = "0s"
[workload.w]
kind = "keys"
keys = "k"
rate = "1/s"
`} {
		s := parse(t, text)
		var wanted []result.Quantity
		for _, id := range metric.All() {
			m := id.Info()
			q := result.Quantity{Metric: id, Selector: map[string]string{}}
			if m.RequiredSelector == "node" {
				q.Selector["node"] = "primary 0"
			}
			wanted = append(wanted, q)
			if m.AcceptsWindow() {
				q.Window = result.Window{From: 0, To: time.Millisecond}
				wanted = append(wanted, q)
			}
		}
		e := &experiment{scenario: s}
		if err := e.prepare(t.Context()); err != nil {
			t.Fatal(err)
		}
		p, err := e.specs[0].build()
		if err != nil {
			t.Fatal(err)
		}
		p.quantities = wanted
		sample, err := p.run(context.Background(), 1, nil, leaveUnfinished, Options{}, true)
		if err != nil {
			t.Fatal(err)
		}
		for i, v := range sample.values {
			m := wanted[i].Metric.Info()
			ofOperations := m.AcceptsWindow() && m.Unit == metric.Micros || wanted[i].Metric == metric.ErrorsRate
			if math.IsInf(v, 0) && !canBeNever(m.Name) || v < 0 ||
				math.IsNaN(v) && !ofOperations && !collect.IsRatio(wanted[i].Metric) {
				t.Errorf("%v is %g", wanted[i], v)
			}
		}
	}
}

// canBeNever reports whether a metric is a time that is infinite if its event never
// happens.
func canBeNever(metric string) bool {
	return strings.HasPrefix(metric, "failover.") || metric == "migration.duration" ||
		metric == "memory.time_to_full" ||
		slices.Contains([]string{"timeline.first", "timeline.last", "timeline.gap.max", "recovery_time"}, metric)
}

// A panic ends the experiment with an error that identifies the run.
func TestPanic(t *testing.T) {
	e := &experiment{scenario: parse(t, light)}
	if err := e.prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	broken, err := e.specs[2].build()
	if err != nil {
		t.Fatal(err)
	}
	broken.quantities = []result.Quantity{{}} // no metric
	var run *RunError
	var fault *Panic
	err = e.runAll(context.Background(), 0)
	if !errors.As(err, &run) || run.Strategy != "split" || !errors.As(err, &fault) || len(fault.Stack) == 0 {
		t.Errorf("error %v", err)
	}
}

// Workloads with the same key names share keys, so one can read stale copies of what
// the other has just written.
func TestSharedKeys(t *testing.T) {
	r := run(t, parse(t, `
duration = "100ms"
[cluster]
replicas = 1
[node]
replication_lag = "10ms"
[client]
read_from = "replica"
[workload.writer]
kind  = "keys"
keys  = "item:{%d}"
count = 10
mix   = { set = 1 }
rate  = "10k/s"
[workload.reader]
kind  = "keys"
keys  = "item:{%d}"
count = 10
rate  = "10k/s"
[assertions]
baseline = ["stored_keys == 10", "stale.rate > 90%", "findings{rule:hot-key, subject:key item:{3}} == 0"]
`), Options{})
	for _, th := range r.Assertions {
		if th.Verdict != result.Pass {
			t.Errorf("%s: %+v", th.Expr, th.Value)
		}
	}
}

// Bytes that are queued but not yet sent do not count toward NIC utilization.
func TestNICUtilizationIsAtMostOne(t *testing.T) {
	r := run(t, parse(t, `
duration = "200ms"
[cluster]
primaries = 1
[network]
node_bandwidth = "125MB/s"
[workload.big]
kind       = "keys"
keys       = "page:%d"
count      = 100
value_size = "100KB"
rate       = "3k/s"
[assertions]
baseline = ["nic.utilization.max in [99%, 100%]", "bytes.out within 1% of 125MB/s", "overloaded == 1"]
`), Options{})
	for _, th := range r.Assertions {
		if th.Verdict != result.Pass {
			t.Errorf("%s: %+v", th.Expr, th.Value)
		}
	}
}
