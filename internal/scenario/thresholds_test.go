package scenario

import (
	"reflect"
	"testing"

	"hotslot/internal/metric"
	"hotslot/result"
)

// A "*" threshold is not applied to the strategy that it compares with.
func TestWildcardThresholds(t *testing.T) {
	s := load(t, Options{})
	var compared []string
	for _, th := range s.Assertions {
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
	topic := result.QuantityOf(metric.NICUtilizationMax).Topic
	var s Settings
	if MissingSetting(topic, &s) == "" {
		t.Error("the NIC threshold was accepted without a bandwidth")
	}
	if s.Network.NodeBandwidth = 1e9; MissingSetting(topic, &s) != "" {
		t.Error("the NIC threshold was rejected despite a bandwidth")
	}
}
