package advice

import (
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/result"
)

// Mitigations that leave the problem in place, or only postpone it, are not reported as working.
func TestFalseFixes(t *testing.T) {
	const standalone = "cluster = { kind = 'standalone', primaries = 1 }\n"
	type outcomes map[string]result.Outcome // "" if the mitigation must not be tried
	for name, test := range map[string]struct {
		scenario, first string
		want            outcomes
	}{
		"resync loop": {`duration = "100s"
cluster = { kind = "sentinel", primaries = 1, replicas = 1, version = "redis-6.0" }
node = { extra_data = "2GiB", client_output_buffer_limit_replica = "128MiB" }
workload.w = { kind = "keys", keys = "k:%d", count = 50, value_size = "500KB", rate = "20/s", mix = { set = 1 } }
event.e = { at = "3s", do = "restart", node = "replica 0.0" }`,
			"larger-replica-buffer", outcomes{"diskless-sync": result.NoHelp, "upgrade": result.NoHelp}},
		"keys without a TTL": {standalone + `node.maxmemory = "10MB"
workload.w = { kind = "keys", keys = "k:%d", count = 50_000, prefill = 0.01, value_size = "10KB", rate = "100/s", mix = { set = 1 } }`,
			"expire-keys", outcomes{"eviction": result.Works, "more-memory": result.Postpones, "compact-values": result.Postpones}},
		"new keys that fit in more memory": {standalone + `node.maxmemory = "7MB"
workload.w = { kind = "keys", keys = "k:%d", count = 1200, prefill = 0.3, value_size = "10KB", rate = "100/s", mix = { set = 1 } }`,
			"expire-keys", outcomes{"more-memory": result.Works}},
		"untrimmed stream": {standalone + `node.maxmemory = "3MB"
workload.w = { kind = "queue", protocol = "stream", keys = "s", value_size = "4KB", rate = "100/s" }`,
			"trim-streams", outcomes{"more-memory": result.Postpones}},
		"stream with a backlog": {standalone + `node.maxmemory = "3MB"
workload.w = { kind = "queue", protocol = "stream", keys = "s", value_size = "4KB", rate = "100/s", consumers = 1, processing_time = "1s" }`,
			"", outcomes{"trim-streams": "", "eviction": ""}},
		"subscriber that never catches up": {standalone + `[workload.w]
kind = "keys"
keys = "news"
mix = { publish = 1 }
rate = "10/s"
value_size = "1MB"
subscribers = 1
slow_subscribers = 1
slow_subscriber_rate = "1MB/s"`, "", outcomes{"larger-output-buffers": result.Postpones}},
		"buffer larger than the node": {standalone + `node.maxmemory = "50MB"
workload.w = { kind = "keys", keys = "c", mix = { publish = 1 }, rate = "10/s", value_size = "1MB", subscribers = 1, slow_subscribers = 1 }`,
			"", outcomes{"larger-output-buffers": ""}},
		"workers blocked in the pool": {`cluster = { replicas = 1, node_timeout = "1m" }
client = { processes = 1, connections = 2, timeout = "500ms" }
workload.w = { kind = "keys", keys = "k:%d", count = 1000, workers = 40, think_time = "50ms" }
event.e = { at = "2s", do = "freeze", node = "primary 0", for = "7s" }`, "", outcomes{"retries": result.NoHelp}},
		"far too little bandwidth": {standalone + `duration = "2s"
network = { node_bandwidth = "10Mbit/s", node_burst = { bandwidth = "15Mbit/s", credit = "100GB" } }
client = { processes = 2, connections = 2, pool.wait_timeout = "50ms" }
workload.w = { kind = "keys", keys = "k:%d", count = 5000, value_size = "10KB", rate = "800/s", mix = { set = 1 } }`,
			"", outcomes{"more-bandwidth": result.Works}},
		"needless replica": {standalone + `workload.w = { kind = "keys", keys = "k:%d", count = 200, rate = "50/s", mix = { set = 1 } }
event.e = { at = "3s", do = "kill", node = "primary 0", for = "2s" }`,
			"persistence-and-retries", outcomes{"persistence-and-more-replicas-and-retries": ""}},
		"long cleanup script": {standalone + `workload.w = { kind = "keys", keys = "k:%d", count = 200, rate = "100/s" }
thresholds."*" = ["p99 < 50ms"]
[workload.clean]
kind = "burst"
command = "evalsha"
keys = "done"
type = "zset"
elements = 1_000_000
script = ["zrange 1000000", "zrem 1000000"]
script_time = "1s"
size = 1
from = "2s"
every = "1h"`, "bounded-scripts", outcomes{"bounded-scripts": result.Works}},
		"workers that must not block": {`cluster = { replicas = 1, node_timeout = "4s" }
client = { timeout = "1s", retries = 2, retry_on = ["TIMEOUT"] }
workload.w = { kind = "keys", keys = "k:%d", count = 200, workers = 10, think_time = "100ms" }
event.e = { at = "2s", do = "crash-host", node = "primary 0" }
thresholds."*" = ["max < 500ms"]`, "fail-fast", outcomes{"retries": result.Worse}},
		"nothing left to migrate": {`duration = "2s"
cluster = { primaries = 3, slots = ["0-8191", "8192-16383", "none"] }
workload.w = { kind = "keys", keys = "k:%d", count = 200, rate = "1k/s" }
event.e = { at = "1s", do = "rebalance", use_empty_primaries = true }
thresholds."*" = ["p99 < 100us"]`, "", outcomes{"more-primaries": ""}},
		"UNLINK before Redis 6": {`duration = "3s"
cluster = { kind = "standalone", primaries = 1, version = "redis-4.0" }
workload.w = { kind = "keys", keys = "k:%d", count = 200, rate = "500/s" }
workload.del = { kind = "keys", keys = "s:%d", count = 40, type = "set", elements = 300_000, value_size = "24B", rate = "2/s", mix = { del = 1 } }
thresholds."*" = ["p99 < 5ms"]`, "lazy-free", outcomes{"lazy-free": result.Works}},
		"MGET across slots": {`duration = "1s"
network.latency = "lognormal(200us, 1ms)"
workload.w = { kind = "batch", keys = "k:%d", count = 5000, command = "mget", size = 40, rate = "200/s" }
thresholds."*" = ["p50 < 700us"]`, "", outcomes{"grouped-hash-tags": result.Works}},
		"MGET of a key that is also listed": {`duration = "1s"
network.latency = "lognormal(200us, 1ms)"
workload.w = { kind = "batch", keys = "k:%d", count = 5000, command = "mget", size = 40, rate = "50/s" }
workload.first = { kind = "keys", keys = ["k:1"], rate = "10/s" }
thresholds."*" = ["p50 < 700us"]`, "", outcomes{"grouped-hash-tags": ""}},
		"SCAN loop that starts later": {standalone + `duration = "1s"
workload.w = { kind = "keys", keys = "k:%d", count = 50_000, rate = "1k/s" }
workload.scan = { kind = "keys", keys = "k:%d", count = 50_000, rate = "0/s", steps = [{ at = "100ms", rate = "500/s" }], mix.scan = 1, counts.scan = 2000 }
thresholds."*" = ["p90{workload: w} < 400us"]`, "", outcomes{"index-instead-of-scan": result.Better}},
		"SCAN loop": {standalone + `duration = "1s"
workload.w = { kind = "keys", keys = "k:%d", count = 50_000, rate = "1k/s" }
workload.scan = { kind = "keys", keys = "k:%d", count = 50_000, workers = 4, mix = { scan = 1 }, counts = { scan = 2000 } }
thresholds."*" = ["p90{workload: w} < 400us"]`, "index-instead-of-scan", outcomes{"index-instead-of-scan": result.Works}},
		"dead replica": {`cluster.replicas = 1
client = { read_from = "replica", refresh_interval = "1m", refresh_on_error = false }
workload.w = { kind = "keys", keys = "k:%d", count = 200, rate = "100/s" }
event.e = { at = "2s", do = "kill", node = "replica 1.0" }`, "primary-reads", outcomes{"primary-reads": result.Works}},
		"one growing hash": {`node = { maxmemory = "5MB", maxmemory_policy = "volatile-lru" }
workload.w = { kind = "keys", keys = ["map"], type = "hash", elements = 2000, grows = true, value_size = "2KB", rate = "100/s", mix = { hset = 1 } }`,
			"split-key", outcomes{"eviction": ""}},
		"KEYS": {standalone + `duration = "2s"
workload.w = { kind = "keys", keys = "k:%d", count = 150_000, rate = "250/s" }
workload.scan = { kind = "keys", keys = "j", rate = "4/s", mix = { keys = 1 } }`,
			"scan-instead-of-keys", outcomes{"cluster": ""}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if !strings.Contains(test.scenario, "duration") {
				test.scenario = "duration = '10s'\n" + test.scenario
			}
			a, err := find(test.scenario)
			if err != nil {
				t.Fatal(err)
			}
			if test.first != "" && (len(a.Mitigations) == 0 || a.Mitigations[0].Name != test.first || !a.Mitigations[0].Recommended) {
				t.Errorf("got %s, want %s first", summary(a.Mitigations), test.first)
			}
			got := outcomes{}
			for _, m := range a.Mitigations {
				got[m.Name] = m.Outcome
			}
			for name, want := range test.want {
				if got[name] != want {
					t.Errorf("got %s, want %s to be %q", summary(a.Mitigations), name, want)
				}
			}
		})
	}
}

// A mitigation that divides a command or a key keeps all of the data and all of the work.
func TestProposalsKeepTheWork(t *testing.T) {
	const hash = `kind = "keys", keys = "h", elements = 32_000, rate = "100/s", `
	for _, test := range []struct {
		workload   string
		cause      result.CauseKind
		mitigation string
		want       []string // nil if the mitigation must not be proposed
	}{
		{`kind = "keys", keys = "k", rate = "2/s", mix = { keys = 1 }, steps = [{ at = "1s", rate = "3/s" }]`, slowCommand,
			"scan-instead-of-keys", []string{`rate = "100/s"`, `rate = "150/s"`, "counts.scan = 1000"}},
		{hash + `mix = { hgetall = 0.2, hset = 0.8 }`, slowCommand,
			"smaller-collections", []string{"shards = 16", "elements = 2000", "hgetall = 0.8", `rate = "400/s"`}},
		{hash + `type = "zset", mix = { zrevrange = 0.2, zadd = 0.8 }`, hotKey, "split-key", []string{"shards = 16", `rate = "400/s"`}},
		{`kind = "burst", keys = "h", elements = 32_000, command = "del", size = 1, every = "4s"`, slowCommand,
			"smaller-collections", []string{"shards = 16", "size = 16"}},
		{hash + `mix = { eval = 1 }, script = ["hgetall"]`, slowCommand, "smaller-collections", nil},
		{`kind = "keys", keys = "lock", rate = "1k/s", mix = { setnx = 0.5, del = 0.5 }`, hotKey, "split-key", nil},
		{`kind = "keys", keys = "k", rate = "1k/s", value_sizes = [{ bytes = "2KB", bytes_max = "8KB" }]`, bandwidth,
			"compact-values", []string{"bytes = 1000, bytes_max = 4000"}},
	} {
		read := func(o scenario.Options) (*scenario.Scenario, error) {
			return scenario.Parse("f.toml", []byte("workload.w = { "+test.workload+" }"), o)
		}
		s, err := read(scenario.Options{})
		if err != nil {
			t.Errorf("%s: %v", test.workload, err)
			continue
		}
		outcome := &result.Strategy{Cost: result.Cost{StoredKeys: 150_000}}
		outcome.Diagnosis.Causes = []result.Cause{{Kind: test.cause, Workload: "w"}}
		all := Applicable(&s.Strategies[0].Settings, outcome)
		i := slices.IndexFunc(all, func(p Proposal) bool { return p.Name == test.mitigation })
		if i < 0 || test.want == nil {
			if i >= 0 || test.want != nil {
				t.Errorf("%s: proposing %s is %t", test.workload, test.mitigation, i >= 0)
			}
			continue
		}
		for _, want := range test.want {
			if !strings.Contains(strings.Join(all[i].Settings, "\n"), want) {
				t.Errorf("%s: got %q, want %s", test.workload, all[i].Settings, want)
			}
		}
		if _, err := read(optionsFor("baseline", &candidate{name: "fix", lines: all[i].Settings})); err != nil {
			t.Errorf("%s: %s is invalid: %v", test.workload, test.mitigation, err)
		}
	}
}

// Failing fast never lengthens a timeout.
func TestFailFastKeepsShorterTimeouts(t *testing.T) {
	for wait, want := range map[string]bool{"0s": true, "20ms": false, "1s": true} {
		s, err := scenario.Parse("f.toml", []byte(`client = { timeout = "1s", connections = 2, pool.wait_timeout = "`+wait+`" }
workload.w = { kind = "keys", keys = "k", rate = "1/s" }`), scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		outcome := &result.Strategy{}
		outcome.Errors.Kinds = map[string]float64{"TIMEOUT": 1}
		outcome.Diagnosis = result.Diagnosis{Causes: []result.Cause{{Kind: poolExhausted}}, Fault: &result.Fault{}, MissedSLOs: []result.Condition{{Quantity: result.Quantity{Metric: "p99"}, Op: result.Less, Low: 1000}}}
		all := Applicable(&s.Strategies[0].Settings, outcome)
		i := slices.IndexFunc(all, func(p Proposal) bool { return p.Name == "fail-fast" })
		if i < 0 {
			t.Fatal("fail-fast is not proposed")
		}
		if got := slices.Contains(all[i].Settings, `client.pool.wait_timeout = "100ms"`); got != want {
			t.Errorf("wait_timeout %s: got %q", wait, all[i].Settings)
		}
	}
}

// A takeover promotes a replica for every dead primary, however many nodes a fault kills.
func TestTakeoverAfterLargeFault(t *testing.T) {
	a, err := find(`duration = "10s"
cluster = { primaries = 7, replicas = 1, node_timeout = "1s" }
workload.w = { kind = "keys", keys = "k:%d", count = 500, rate = "50/s" }
event.e = { at = "1s", do = "kill", nodes = ["primary 0", "primary 1", "primary 2", "primary 3"] }`)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(a.Mitigations[0].Settings, `["replica 0.0", "replica 1.0", "replica 2.0", "replica 3.0"]`) {
		t.Errorf("got %s with\n%s", summary(a.Mitigations), a.Mitigations[0].Settings)
	}
}
