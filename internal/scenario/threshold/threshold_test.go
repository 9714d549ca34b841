package threshold

import (
	"encoding/json"
	"errors"
	"reflect"
	"testing"
	"time"

	"hotslot/internal/metric"
	"hotslot/result"
)

func TestParseThreshold(t *testing.T) {
	strategies := []string{"a", "b", "6-primaries", "10ms"}
	p99 := result.Quantity{Metric: metric.P99, Topic: metric.AboutLatency}
	maximum := result.Quantity{Metric: metric.MaxLatency, Topic: metric.AboutLatency}
	window := result.Window{From: 5 * time.Second, To: 10 * time.Second}
	tests := []struct {
		expr string
		want result.Condition
	}{
		{"p99 < 10ms", result.Condition{Quantity: p99, Op: "<", Low: 10_000, Factor: 1}},
		{"p99<=1.5s", result.Condition{Quantity: p99, Op: "<=", Low: 1_500_000, Factor: 1}},
		{"p99 != 0", result.Condition{Quantity: p99, Op: "!=", Factor: 1}},
		{"p99.9 from 5s to 10s > 250us",
			result.Condition{
				Quantity: result.Quantity{Metric: metric.P999, Topic: metric.AboutLatency, Window: window},
				Op:       ">",
				Low:      250,
				Factor:   1,
			}},
		{"throughput >= 120k/s",
			result.Condition{
				Quantity: result.Quantity{Metric: metric.Throughput, Topic: metric.AboutThroughput},
				Op:       ">=",
				Low:      120_000,
				Factor:   1,
			}},
		{"moved.count == 2k", result.Condition{
			Quantity: result.Quantity{Metric: metric.MovedCount, Topic: metric.AboutRedirects},
			Op:       "==",
			Low:      2000,
			Factor:   1,
		}},
		{"errors.rate < 90%", result.Condition{
			Quantity: result.Quantity{Metric: metric.ErrorsRate, Topic: metric.AboutErrors},
			Op:       "<",
			Low:      0.9,
			Factor:   1,
		}},
		{"bytes_per_op < 2KiB", result.Condition{
			Quantity: result.Quantity{Metric: metric.BytesPerOp, Topic: metric.AboutOverhead},
			Op:       "<",
			Low:      2048,
			Factor:   1,
		}},
		{"bytes.out < 8Mbit/s", result.Condition{
			Quantity: result.Quantity{Metric: metric.BytesOut, Topic: metric.AboutTraffic},
			Op:       "<",
			Low:      1e6,
			Factor:   1,
		}},
		{"p99 < 370 µs", result.Condition{Quantity: p99, Op: "<", Low: 370, Factor: 1}}, // as printed in reports
		{
			"moved.count < 1,230,000",
			result.Condition{
				Quantity: result.Quantity{Metric: metric.MovedCount, Topic: metric.AboutRedirects},
				Op:       "<",
				Low:      1_230_000,
				Factor:   1,
			},
		},
		{"p99 in [1 ms,100 ms]", result.Condition{Quantity: p99, Op: "in", Low: 1000, High: 100_000}},
		{"p99 in [1ms, 2ms]", result.Condition{Quantity: p99, Op: "in", Low: 1000, High: 2000}},
		{"p99 within 5% of 2ms", result.Condition{Quantity: p99, Op: "within", Low: 2000, Factor: 1, Tolerance: 0.05}},
		{"p99 within 5% of 2 * b",
			result.Condition{
				Quantity:  p99,
				Op:        "within",
				Factor:    2,
				Tolerance: 0.05,
				Reference: &result.Reference{Strategy: "b", Quantity: p99},
			}},
		{"p99 < b", result.Condition{
			Quantity:  p99,
			Op:        "<",
			Factor:    1,
			Reference: &result.Reference{Strategy: "b", Quantity: p99},
		}},
		{"p99 < 1.2*6-primaries",
			result.Condition{
				Quantity:  p99,
				Op:        "<",
				Factor:    1.2,
				Reference: &result.Reference{Strategy: "6-primaries", Quantity: p99},
			}},
		{"p99 < 10ms.max",
			result.Condition{
				Quantity:  p99,
				Op:        "<",
				Factor:    1,
				Reference: &result.Reference{Strategy: "10ms", Quantity: maximum},
			}},
		{"p99{workload: w} < 2 * self.p99.9 from 5s to 10s", result.Condition{
			Quantity: result.Quantity{
				Metric:   metric.P99,
				Topic:    metric.AboutLatency,
				Selector: map[string]string{"workload": "w"},
			},
			Op:     "<",
			Factor: 2,
			Reference: &result.Reference{
				Strategy: "a",
				Quantity: result.Quantity{Metric: metric.P999, Topic: metric.AboutLatency, Window: window},
			},
		}},
		{"errors.count{kind:MOVED, workload:w} == 0", result.Condition{
			Quantity: result.Quantity{
				Metric: metric.ErrorsCount,
				Topic:  metric.AboutErrors,
				Selector: map[string]string{"kind": "MOVED",
					"workload": "w"},
			},
			Op:     "==",
			Factor: 1,
		}},
	}
	for _, test := range tests {
		names := strategies
		if test.expr == "p99 < 10ms" {
			names = strategies[:3] // otherwise "10ms" would be the name of a strategy
		}
		test.want.Expr = test.expr
		got, err := Parse(test.expr, "a", names)
		if err != nil || !reflect.DeepEqual(got, Threshold{Strategy: "a", Condition: test.want}) {
			t.Errorf("%s:\ngot  %+v, %v\nwant %+v", test.expr, got, err, test.want)
		}
	}
}

// These cases supplement testdata/bad/thresholds.toml.
func TestParseBadThreshold(t *testing.T) {
	for _, expr := range []string{
		"{", "p99{", "p99{}", "p99{workload}", "p99{workload:}", "p99 from", "p99 from 5s", "p99 from 5s until 6s",
		"p99 in", "p99 in [", "p99 in [1ms", "p99 in [1ms,", "p99 in [1ms, 2ms", "p99 within", "p99 within 5%",
		"p99 within 200% of b", "p99 < *", "p99 < 2 *", "p99 < 0 * b", "p99 < NaN * b", "p99 < b.", "p99 < b.p98",
		"p99 < self.p99{node:x}", "p99 < 1e9ms", "p99 < -", "p99 = 1ms", "p99 ! 1ms", "p99 < [", "throughput < 5%",
		"p99 when", "p99 when job < 1ms", "throughput when job starts > 1/s",
	} {
		if _, err := Parse(expr, "a", []string{"a", "b"}); err == nil {
			t.Errorf("%q was accepted, want an error", expr)
		}
	}
}

// A threshold that always passes or always fails is rejected.
func TestTrivialThresholds(t *testing.T) {
	for _, expr := range []string{
		"p99 < -1ms", "p99 < 0", "p99 <= -1ms", "p99 >= 0", "p99 > -1ms", "p99 == -1ms", "p99 in [-2ms, -1ms]",
		"throughput > -1/s", "errors.rate < 200%", "errors.rate <= 100%", "errors.rate > 100%", "errors.rate >= 101%",
		"errors.rate == 101%", "errors.rate in [0, 100%]", "errors.rate in [101%, 102%]", "p99 after kill for 0s < 1ms",
		"p99 < -1ms in every seed",
	} {
		if _, err := Parse(expr, "a", []string{"a"}); err == nil {
			t.Errorf("%q was accepted, want an error", expr)
		}
	}
	for _, expr := range []string{
		"p99 > 0", "p99 <= 0", "p99 in [0, 1ms]", "errors.rate < 100%", "errors.rate == 100%", "errors.rate >= 100%",
		"errors.rate after kill for 5s == never", "failover.recovered < never",
		"errors.rate >= 0 in 0% to 50% of seeds",
	} {
		if _, err := Parse(expr, "a", []string{"a"}); err != nil {
			t.Errorf("%q: %v", expr, err)
		}
	}
}

func TestQuantityRoundTrip(t *testing.T) {
	for _, text := range []string{
		"p99", "p99{workload:w}", "errors.count{kind:ASK, workload:w}", "p99 from 5s to 9s", "p99 when job starts",
	} {
		th, err := Parse(text+" == 0", "a", []string{"a"})
		if got := th.Quantity.String(); err != nil || got != text {
			t.Errorf("got %q, %v; want %q", got, err, text)
		}
	}
}

func TestConditionImplies(t *testing.T) {
	tests := []struct {
		a, b           string
		forth, andBack bool
	}{
		{"lost_writes < 1", "lost_writes <= 1", true, false},
		{"lost_writes == 0", "lost_writes < 1", true, false},
		{"lost_writes == 0", "lost_writes <= 0", true, true},
		{"lost_writes != 0", "lost_writes != 1", false, false},
		{"lost_writes != 1", "lost_writes == 1", false, false},
		{"throughput > 1k/s", "throughput >= 1000", true, false},
		{"p99 < 1ms", "p99<1000us", true, true},
		{"p99 < 1ms", "p50 < 1ms", false, false},
		{"p99 < 1ms", "p99{workload: w} < 1ms", false, false},
		{"p99 < 1ms", "p99 from 1s to 2s < 1ms", false, false},
		{"errors.count{kind: MOVED, workload: w} < 5", "errors.count{workload: w, kind: MOVED} < 5", true, true},
		{"p99 in [2ms, 3ms]", "p99 in [1ms, 3ms]", true, false},
		{"p99 within 5% of 2ms", "p99 within 10% of 2ms", true, false},
		{"p99 within 5% of 2ms", "p99 < 3ms", true, false},
		{"p99 < 1.1 * b", "p99 < 1.2 * b", true, false},
		{"p99 < 2 * b", "p99 < 2 * c", false, false},
		{"p99 < b", "p99 < 1ms", false, false},
		{"p99 < 1ms in every seed", "p99 < 1ms", true, false},
		{"p99 < 1ms in 90% of seeds", "p99 < 2ms in 80% of seeds", true, false},
		{"p99 < 1ms in 90% of seeds", "p99 < 1ms", false, false},
		{"p99 < 1ms in 20% to 40% of seeds", "p99 < 2ms in 20% to 40% of seeds", false, false},
		{"recovery_time < 5s", "recovery_time < never", true, false},
		{"recovery_time == never", "recovery_time > 5s", true, false},
	}
	// The conditions are compared as compare sees them, after they were saved.
	saved := func(expr string) (c result.Condition) {
		parsed, err := Parse(expr, "a", []string{"a", "b", "c"})
		data, encodeErr := json.Marshal(parsed.Condition)
		if err := errors.Join(err, encodeErr, json.Unmarshal(data, &c)); err != nil {
			t.Fatalf("%s: %v", expr, err)
		}
		return c
	}
	for _, test := range tests {
		a, b := saved(test.a), saved(test.b)
		if a.Implies(b) != test.forth || b.Implies(a) != test.andBack {
			t.Errorf("%q implies %q: %v, and conversely: %v; want %v and %v",
				test.a, test.b, a.Implies(b), b.Implies(a), test.forth, test.andBack)
		}
		if !a.Implies(a) || !b.Implies(b) {
			t.Errorf("%q or %q does not imply itself", test.a, test.b)
		}
	}
}

// The expression of a peak can be stated as an objective, and then means the same.
func TestPeakOutsideOutages(t *testing.T) {
	whole, err := Parse("p99 outside outages < 5ms", "a", nil)
	if err != nil {
		t.Fatal(err)
	}
	for want, window := range map[string]result.Window{
		"p99 from 5s to 6s outside outages < 5ms":      {From: 5 * time.Second, To: 6 * time.Second},
		"p99 when import starts outside outages < 5ms": {Job: "import"},
	} {
		peak := whole.ForPeak(window)
		stated, err := Parse(want, "a", nil)
		if err != nil || peak.Expr != want || !peak.Quantity.OutsideOutages || !stated.Quantity.Equal(peak.Quantity) {
			t.Errorf("got %+v and %+v (error: %v), want %q", peak, stated, err, want)
		}
	}
}
