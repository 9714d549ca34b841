package scenario

import (
	"strings"
	"testing"
)

// A strategy can disable or replace any base setting, even though a patch cannot
// delete keys.
func TestStrategiesDisableFeatures(t *testing.T) {
	const (
		workload = "[workload.w]\nkind = \"keys\"\nkeys = \"k:%d\"\ncount = 10\n"
		open     = workload + "rate = \"1k/s\"\n"
		event    = open + "[event.e]\n"
	)
	for _, test := range []struct{ base, patch string }{
		{open + "[client.cache]\nentries = 10\nttl = \"1s\"\njitter = 0.1\nstale_for = \"1s\"\ncoalesce = \"stale\"\n" +
			"policy = \"tinylfu\"\nwarm = true\ninvalidate = \"tracking\"", "client.cache.entries = 0"},
		{open + "[client.cache]\nentries = 10\nttl = \"1s\"\njitter = 0.1\nstale_for = \"1s\"\ncoalesce = \"stale\"",
			"client.cache.ttl = \"0s\""},
		{open + "[origin]\nconcurrency = 2\nttl = \"1s\"\njitter = 0.1\nfill_time = \"1s\"", "origin.ttl = \"0s\""},
		{open + "[origin]\nconcurrency = 2\nttl = \"1s\"\nfill_time = \"1s\"", "origin.warm = false"},
		{open + "[origin]\nconcurrency = 2\nttl = \"1s\"\nlock_ttl = \"1s\"", "origin.concurrency = 0"},
		{"[workload.w]\nkind = \"counter\"\nkey = \"k\"\nrate = \"1/s\"\nflush_interval = \"1s\"\nflush_count = 5",
			"workload.w.flush_interval = \"0s\""},
		{open + "[cluster]\nzones = 2\n[network]\nlatency = { within = \"1us\", between = \"1ms\" }",
			"cluster.zones = 1"},
		{open + "[cluster]\nzones = 2\n[network]\nlatency = { within = \"1us\", between = \"1ms\" }",
			"network.zone_latency = [[\"1us\", \"2ms\"], [\"1ms\", \"1us\"]]"},
		{open + "[cluster]\nzones = 2\n[network]\nzone_latency = [[\"1us\", \"2ms\"], [\"1ms\", \"1us\"]]",
			"network.latency = { within = \"1us\", between = \"1ms\" }"},
		{open + "prefill = 0.5", "cluster.gossip = false\nworkload.w.prefill = 1"},
		{open + "prefill = 0.5", "cluster.kind = \"standalone\"\nworkload.w.prefill = 1"},

		{open + "arrivals = \"constant\"\non_off = { on = \"1s\", off = \"1s\" }", "workload.w.on_off.off = \"0s\""},
		{open + "arrivals = \"constant\"\nsteps = []\non_off = { on = \"1s\", off = \"1s\" }",
			"workload.w.workers = 5"},
		{workload + "workers = 5\nthink_time = \"1ms\"\npipeline = 2", "workload.w.rate = \"1k/s\""},
		{open + "value_size = \"1KB\"", "workload.w.value_sizes = [{ bytes = \"1B\" }]"},
		{open + "value_sizes = [{ bytes = \"1B\" }]", "workload.w.value_size = \"1KB\""},
		{open + "mix = { get = 1 }", "workload.w.kind = \"batch\"\nworkload.w.size = 5"},

		{event + "do = \"partition\"\nnode = \"primary 0\"\nfrom = \"primary 1\"\nbus_only = true\nat = \"1s\"",
			"event.e.do = \"kill\""},
		{event + "do = \"kill\"\nnode = \"primary 0\"\nat = \"1s\"",
			"event.e.after = \"state-fail\"\nevent.e.delay = \"1s\""},
		{event + "do = \"kill\"\nnode = \"primary 0\"\nafter = \"state-fail\"\ndelay = \"1s\"", "event.e.at = \"1s\""},
		{event + "do = \"kill\"\nnode = \"primary 0\"\nat = \"1s\"", "event.e.when = \"p99 > 1s\""},
		{event + "do = \"move-slots\"\nnode = \"primary 0\"\nat = \"1s\"\nslots = \"1\"", "event.e.key = \"k\""},
		{event + "do = \"move-slots\"\nnode = \"primary 0\"\nat = \"1s\"\nslots = \"1\"",
			"event.e.at = \"never\"\nnode.maxmemory = \"1MB\""},
		{event + "do = \"failover\"\nnode = \"replica 2.0\"\nat = \"1s\"\n[cluster]\nreplicas = 1",
			"event.e.at = \"never\"\ncluster.gossip = false\ncluster.replicas = 0"},
	} {
		text := test.base + "\n[strategy.as-it-is]\n[strategy.off]\n" + test.patch
		if _, err := Parse("f", []byte(text), Options{}); err != nil {
			t.Errorf("%s\nin\n%s\n%v", test.patch, test.base, err)
		}
	}
}

// Cache settings are rejected unless cache.entries is set.
func TestCacheSettingsRequireEntries(t *testing.T) {
	for _, setting := range []string{`ttl = "1s"`, "jitter = 0.1", `policy = "lru"`, "warm = true", `stale_for = "1s"`,
		`invalidate = "tracking"`} {
		const workload = "[workload.w]\nkind = \"counter\"\nkey = \"k\"\nrate = \"1/s\"\n"
		_, err := Parse("f", []byte(workload+"[client.cache]\n"+setting), Options{})
		if err == nil || !strings.Contains(err.Error(), "requires a cache size") {
			t.Errorf("%s: %v", setting, err)
		}
	}
}
