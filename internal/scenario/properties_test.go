package scenario

import (
	"slices"
	"strings"
	"testing"

	"hotslot/internal/patch"
	"hotslot/internal/run/ranking"
	"hotslot/result"
)

// Every setting that a strategy can change says what that takes.
func TestEverySettingHasProperties(t *testing.T) {
	valid := map[string][]string{
		"class": {"system", "assumption", "question/purpose",
			"question/period", "question/rate", "question/schedule", "question/popularity", "question/occasion"},
		"fixed": {"", "by price"},
		"grid":  {"", "true", "false"},
	}
	for _, means := range []result.Means{
		result.TakesHardware, result.TakesDeployment, result.TakesClient, result.TakesApplication,
		result.TakesWorkers, result.TakesEnvironment, result.TakesEvent, result.TakesMeasurement,
	} {
		valid["takes"] = append(valid["takes"], string(means))
	}
	for _, s := range slices.Concat(AllSettings()...) {
		if table, _, _ := strings.Cut(s.Path, "."); !isSetting(table) {
			continue
		}
		for tag, values := range valid {
			if got := Tag(patch.Path(s.Path), tag); !slices.Contains(values, got) {
				t.Errorf("the %s tag of %s is %q, want one of %q", tag, s.Path, got, values)
			}
		}
	}
}

func TestTakes(t *testing.T) {
	for path, want := range map[string]result.Means{
		"warmup":                     result.TakesMeasurement,
		"node.maxmemory":             result.TakesHardware,
		"node.maxmemory_policy":      result.TakesDeployment,
		"node.costs.speed":           result.TakesHardware,
		"node.costs.commands.get":    result.TakesEnvironment,
		"network.zone_latency[0][1]": result.TakesEnvironment,
		"client.timeout":             result.TakesClient,
		"client.cache.entries":       result.TakesApplication,
		"proxy.cache.entries":        result.TakesDeployment,
		"workload.cart.workers":      result.TakesWorkers,
		"workload.workers.rate":      result.TakesApplication,
		"workload.cart.steps":        result.TakesApplication,
		"event.kill.at":              result.TakesEvent,
		"unknown":                    "",
	} {
		if got := Takes(patch.Path(path)); got != want {
			t.Errorf("%s takes %q, want %q", path, got, want)
		}
	}
}

// Every hardware setting is recorded, and only better hardware exceeds the original.
func TestHardware(t *testing.T) {
	steps := map[string][]string{ // from worst to best
		"cluster.cores":            {"2", "4", "0"},
		"node.maxmemory":           {`"1GB"`, `"2GB"`, "0"},
		"node.memory_limit":        {`"1GB"`, `"2GB"`, "0"},
		"node.cpu_limit":           {`"500m"`, "2", "0"},
		"node.costs.speed":         {"0.5", "1", "2"},
		"node.fsync_latency":       {`"10ms"`, `"1ms"`, `"0s"`},
		"node.type":                {`"cache.r7g.large"`, `"cache.r7g.xlarge"`},
		"network.node_bandwidth":   {`"1Gbit/s"`, `"10Gbit/s"`, "0"},
		"network.client_bandwidth": {`"1Gbit/s"`, `"10Gbit/s"`, "0"},
		"client.cores":             {"1", "2"},
		"proxy.cores":              {"1", "2", "0"},
		"proxy.bandwidth":          {`"1Gbit/s"`, `"10Gbit/s"`, "0"},
		"origin.concurrency":       {"10", "20"},
	}
	for _, s := range slices.Concat(AllSettings()...) {
		if Takes(patch.Path(s.Path)) == result.TakesHardware && steps[s.Path] == nil {
			t.Errorf("%s has no test case", s.Path)
		}
	}
	const workload = "\nworkload.w = { kind = \"keys\", keys = \"k:%d\", count = 10, rate = \"1k/s\" }"
	for path, values := range steps {
		var all []result.Hardware
		for _, value := range values {
			s, err := Parse("x.toml", []byte(path+" = "+value+workload), Options{})
			if err != nil {
				t.Fatal(err)
			}
			var recorded result.Strategy
			s.Strategies[0].Settings.RecordChanges(&recorded, nil)
			all = append(all, recorded.Hardware)
		}
		for i := range all {
			for j := range all {
				if got := exceeds(all[i], all[j]); got != (i > j) {
					t.Errorf("%s: %s exceeds %s is %v", path, values[i], values[j], got)
				}
			}
		}
	}
}

// exceeds reports whether a strategy with the hardware h has a trade-off compared with one that has other.
func exceeds(h, other result.Hardware) bool {
	s := &result.Strategy{Hardware: h}
	ranking.NewBaseline(&result.Strategy{Hardware: other}).Assess(s)
	return slices.ContainsFunc(s.TradeOffs, func(t result.TradeOff) bool { return t.Kind != result.LessHardware })
}
