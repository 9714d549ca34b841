package scenario

import (
	"strings"
	"testing"
)

func TestCommonGuessesGetSuggestions(t *testing.T) {
	for file, want := range map[string]string{
		"qps = 1":                                "workload.NAME.rate",
		"cluster.az = 3":                         "cluster.zones",
		"cluster.shards = 3":                     "cluster.primaries",
		"masters = 3":                            "cluster.primaries",
		"node.cpu = 2":                           "cluster.cores",
		"latency = 1":                            "network.latency",
		"node.instance_type = 'r7g'":             "node.type",
		"slo = ['p99 > 1ms']":                    "p99 takes only an upper limit",
		"assertions.baseline = 'cpu_usage < 1'":  `"cpu"`,
		"assertions.baseline = 'rps > 1'":        "throughput",
		"workload.w.think = '1s'":                "workload.w.think_time",
		"assertions.baseline = 'recovered < 1s'": "failover.recovered",
		"event.e.do = 'crash'":                   "crash-host",
		"event.e.do = 'lua'":                     "slow-command",
	} {
		if _, err := Parse("f.toml", []byte(file), Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error = %v, want it to suggest %s", file, err, want)
		}
	}
}
