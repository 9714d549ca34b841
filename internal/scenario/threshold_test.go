package scenario

import (
	"reflect"
	"testing"
	"time"

	"hotslot/internal/measurement"
)

func TestParseThreshold(t *testing.T) {
	strategies := []string{"a", "b", "6-primaries", "10ms"}
	p99 := measurement.Quantity{Metric: "p99"}
	maximum := measurement.Quantity{Metric: "max"}
	window := measurement.Window{From: 5 * time.Second, To: 10 * time.Second}
	tests := []struct {
		expr string
		want Threshold
	}{
		{"p99 < 10ms", Threshold{Quantity: p99, Op: "<", Low: 10_000, Factor: 1}},
		{"p99<=1.5s", Threshold{Quantity: p99, Op: "<=", Low: 1_500_000, Factor: 1}},
		{"p99 != 0", Threshold{Quantity: p99, Op: "!=", Factor: 1}},
		{"p99.9 from 5s to 10s > 250us",
			Threshold{Quantity: measurement.Quantity{Metric: "p99.9", Window: window}, Op: ">", Low: 250, Factor: 1}},
		{"throughput >= 120k/s", Threshold{Quantity: measurement.Quantity{Metric: "throughput"}, Op: ">=", Low: 120_000,
			Factor: 1}},
		{"moved.count == 2k", Threshold{Quantity: measurement.Quantity{Metric: "moved.count"}, Op: "==", Low: 2000,
			Factor: 1}},
		{"errors.rate < 90%", Threshold{Quantity: measurement.Quantity{Metric: "errors.rate"}, Op: "<", Low: 0.9,
			Factor: 1}},
		{"bytes_per_op < 2KiB", Threshold{Quantity: measurement.Quantity{Metric: "bytes_per_op"}, Op: "<", Low: 2048,
			Factor: 1}},
		{"bytes.out < 8Mbit/s", Threshold{Quantity: measurement.Quantity{Metric: "bytes.out"}, Op: "<", Low: 1e6,
			Factor: 1}},
		{"p99 < 370 µs", Threshold{Quantity: p99, Op: "<", Low: 370, Factor: 1}}, // as printed in reports
		{"moved.count < 1,230,000", Threshold{Quantity: measurement.Quantity{Metric: "moved.count"}, Op: "<",
			Low:    1_230_000,
			Factor: 1}},
		{"p99 in [1 ms,100 ms]", Threshold{Quantity: p99, Op: "in", Low: 1000, High: 100_000}},
		{"p99 in [1ms, 2ms]", Threshold{Quantity: p99, Op: "in", Low: 1000, High: 2000}},
		{"p99 within 5% of 2ms", Threshold{Quantity: p99, Op: "within", Low: 2000, Factor: 1, Tolerance: 0.05}},
		{"p99 within 5% of 2 * b",
			Threshold{Quantity: p99, Op: "within", Factor: 2, Tolerance: 0.05, Reference: &Reference{"b", p99}}},
		{"p99 < b", Threshold{Quantity: p99, Op: "<", Factor: 1, Reference: &Reference{"b", p99}}},
		{"p99 < 1.2*6-primaries",
			Threshold{Quantity: p99, Op: "<", Factor: 1.2, Reference: &Reference{"6-primaries", p99}}},
		{"p99 < 10ms.max",
			Threshold{Quantity: p99, Op: "<", Factor: 1, Reference: &Reference{"10ms", maximum}}},
		{"p99{workload: w} < 2 * self.p99.9 from 5s to 10s", Threshold{
			Quantity: measurement.Quantity{Metric: "p99", Selector: map[string]string{"workload": "w"}}, Op: "<",
			Factor:    2,
			Reference: &Reference{"a", measurement.Quantity{Metric: "p99.9", Window: window}}}},
		{"errors.count{kind:MOVED, workload:w} == 0", Threshold{
			Quantity: measurement.Quantity{Metric: "errors.count", Selector: map[string]string{"kind": "MOVED",
				"workload": "w"}},
			Op: "==", Factor: 1}},
	}
	for _, test := range tests {
		names := strategies
		if test.expr == "p99 < 10ms" {
			names = strategies[:3] // otherwise "10ms" would be the name of a strategy
		}
		test.want.Strategy, test.want.Expr = "a", test.expr
		got, err := parseThreshold(test.expr, "a", names)
		if err != nil || !reflect.DeepEqual(got, test.want) {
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
	} {
		if _, err := parseThreshold(expr, "a", []string{"a", "b"}); err == nil {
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
		if _, err := parseThreshold(expr, "a", []string{"a"}); err == nil {
			t.Errorf("%q was accepted, want an error", expr)
		}
	}
	for _, expr := range []string{
		"p99 > 0", "p99 <= 0", "p99 in [0, 1ms]", "errors.rate < 100%", "errors.rate == 100%", "errors.rate >= 100%",
		"errors.rate after kill for 5s == never", "failover.recovered < never", "errors.rate >= 0 in 0% to 50% of seeds",
	} {
		if _, err := parseThreshold(expr, "a", []string{"a"}); err != nil {
			t.Errorf("%q: %v", expr, err)
		}
	}
}

func TestQuantityRoundTrip(t *testing.T) {
	for _, text := range []string{"p99", "p99{workload:w}", "errors.count{kind:ASK, workload:w}", "p99 from 5s to 9s"} {
		th, err := parseThreshold(text+" == 0", "a", []string{"a"})
		if got := th.Quantity.String(); err != nil || got != text {
			t.Errorf("got %q, %v; want %q", got, err, text)
		}
	}
}

// A "*" threshold is not applied to the strategy that it compares with.
func TestWildcardThresholds(t *testing.T) {
	s := load(t, Options{})
	var compared []string
	for _, th := range s.Thresholds {
		if th.Expr == "throughput >= 0.9 * baseline" {
			compared = append(compared, th.Strategy)
		}
	}
	if want := []string{"suffix-x16", "six-primaries", "closed"}; !reflect.DeepEqual(compared, want) {
		t.Errorf("got %v, want %v", compared, want)
	}
}

// NIC utilization is undefined without a bandwidth. Reporting 0 would make any limit
// pass.
func TestNICMetricRequiresBandwidth(t *testing.T) {
	var s Settings
	if missingSetting("nic.utilization.max", &s) == "" {
		t.Error("the NIC threshold was accepted without a bandwidth")
	}
	if s.Network.NodeBandwidth = 1e9; missingSetting("nic.utilization.max", &s) != "" {
		t.Error("the NIC threshold was rejected despite a bandwidth")
	}
}

func parseThreshold(expr, strategy string, strategies []string) (Threshold, error) {
	p := thresholdParser{strategies: strategies}
	return p.parse(expr, strategy)
}
