package gate

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// Parts of the setups in harms.
const (
	withJobs = `workload.jobs.kind=queue workload.jobs.keys=jobs workload.jobs.rate=500/s workload.jobs.consumers=40
		workload.jobs.processing_time=exponential(20ms) `
	withChat = `workload.chat.kind=keys workload.chat.keys=room workload.chat.rate=500/s workload.chat.mix={publish=1}
		workload.chat.subscribers=3 `
	withKill = `cluster.replicas=1 cluster.node_timeout=300ms duration=3s load=0.2 event.e.at=200ms event.e.do=kill
		event.e.node=primary~0 `
	withMove   = `event.e.at=60ms event.e.do=move-slots event.e.slots="0-9" event.e.node=primary~1 `
	withMemory = `node.maxmemory=20MB node.maxmemory_policy=allkeys-lru `
	withCache  = `client.processes=2 client.cache.entries=5000 client.cache.ttl=1m client.cache.warm=true `
	slowerCPU  = `node.costs.speed=0.02`
)

// harms gives, for each compared metric, settings under which it is measured, and a change that makes
// it much worse. Settings are separated by spaces, and a tilde stands for a space in a value.
var harms = map[string]struct{ setup, change string }{
	"lost_writes": {withKill, `event.e.do=partition event.e.for=2s`},
	"buffer.lost": {`workload.c.kind=counter workload.c.key=c workload.c.rate=2k/s client.processes=1
		event.e.at=200ms event.e.do=crash-client event.e.node=client~0`, `workload.c.flush_interval=10s`},
	"counter.repeated": {`workload.c.kind=counter workload.c.key=c workload.c.rate=2k/s client.timeout=20ms
		event.e.at=200ms event.e.do=stall event.e.node=primary~of~key~c event.e.block_time=60ms`,
		`client.retries=5 client.retry_on=["TIMEOUT"]`},
	"queue.dropped": {withJobs + `workload.jobs.protocol=stream workload.jobs.consumers=5`,
		`workload.jobs.max_length=5`},
	"pubsub.loss_rate": {withChat + `workload.chat.value_size=100KB node.client_output_buffer_limit_pubsub=1MB`,
		`workload.chat.slow_subscribers=1 workload.chat.slow_subscriber_rate=1KB/s`},
	"outage.longest":            {withKill, `cluster.node_timeout=1500ms`},
	"migration.failed":          {withMove, `event.k.at=61ms event.k.do=kill event.k.node=primary~1`},
	"errors.rate":               {``, `client.timeout=150us`},
	"rate_limited.rate":         {``, `workload.w.rate_limit=100/s`},
	"throughput":                {``, `node.costs.command=5ms`},
	"stale.rate":                {`cluster.replicas=1 client.read_from=replica`, `node.replication_lag=200ms`},
	"p99":                       {slowerCPU, `node.costs.speed=0.01`},
	"cost":                      {`node.type=cache.r7g.large cluster.zones=3`, `node.type=cache.r7g.8xlarge`},
	"memory.utilization.max":    {withMemory, `workload.w.count=40000`},
	"consumers.utilization":     {withJobs, `workload.jobs.consumers=12`},
	"queue.wait.p99":            {withJobs + `workload.jobs.consumers=14`, `workload.jobs.consumers=4`},
	"node.utilization.max":      {``, slowerCPU},
	"replica.utilization.max":   {`cluster.replicas=1 ` + slowerCPU, `client.read_from=replica`},
	"io_threads.utilization":    {`cluster.version=redis-8 node.io_threads=2`, slowerCPU},
	"cores.utilization.max":     {`cluster.cores=8 ` + slowerCPU, `cluster.cores=1`},
	"cpu_limit.utilization.max": {`node.cpu_limit=1`, `node.cpu_limit=20m`},
	"client.utilization":        {``, `client.cpu_per_command=1ms`},
	"proxy.utilization.max":     {`proxy.pods=1`, `proxy.cpu_per_request=100us`},
	"nic.baseline_load.max":     {`network.node_bandwidth=1Gbit/s`, `workload.w.value_size=50KB`},
	"connections.max":           {`client.connections=2`, `client.processes=2000`},
	"client.pool_waits": {
		`client.processes=2 client.connections=8`,
		`client.connections=1 network.latency=500us`,
	},
	"hit_rate":           {`workload.w.prefill=0.9`, `workload.w.prefill=0.3`},
	"cache.hit_rate":     {withCache, `client.cache.entries=5`},
	"origin.utilization": {`origin.concurrency=200 origin.query_time=5ms origin.ttl=1s`, `origin.concurrency=8`},
	"p50":                {``, `network.latency=1ms`},
	"p99.9":              {``, `event.e.at=200ms event.e.do=stall event.e.node=primary~0 event.e.block_time=10ms`},
	"pubsub.p99": {
		withChat,
		`workload.chat.slow_subscribers=1 workload.chat.slow_subscriber_rate=10KB/s`,
	},
	"job.duration": {`workload.b.kind=burst workload.b.keys=b workload.b.size=500 workload.b.every=1h
		workload.b.workers=10`, `workload.b.workers=1`},
	"migration.duration":  {withMove, `event.e.slots="0-79"`},
	"evicted_keys":        {withMemory + `workload.w.mix={set=1}`, `workload.w.value_size=200KB`},
	"stored_keys":         {``, `workload.w.count=40000`},
	"bytes_per_op":        {``, `workload.w.value_size=10KB`},
	"replication.lag.max": {`cluster.replicas=1 workload.w.value_size=50KB`, `node.replication_lag=200ms`},
	"output_buffers.max": {
		`workload.w.mix={get=1} network.node_bandwidth=1Gbit/s load=0.1`,
		`workload.w.value_size=20MB`,
	},
	"memory.cow.max": {`cluster.extra_data=3GB workload.w.value_size=20KB duration=1500ms`, `node.save=1~1`},
	"cache.bytes":    {withCache, `workload.w.value_size=10KB`},
	"machines":       {``, `cluster.primaries=12`},
}

// generatedScenario returns a small, healthy scenario with the given settings. The variant determines
// its size, traffic and seeds.
func generatedScenario(t *testing.T, variant uint64, settings string) *scenario.Scenario {
	t.Helper()
	r := rand.New(rand.NewPCG(variant, 0))
	text := fmt.Sprintf(`
seed     = %d
seeds    = %d
duration = "400ms"
warmup   = "50ms"
cluster.primaries = %d
[workload.w]
kind       = "keys"
keys       = "k:%%d"
count      = %d
rate       = "%d/s"
value_size = "%dB"
mix        = { get = 0.7, set = 0.3 }
`, r.IntN(1e6), 1+variant%3, 3+r.IntN(2), 1000+r.IntN(2000), 3000+r.IntN(2000), 300+r.IntN(700))
	var options scenario.Options
	for setting := range strings.FieldsSeq(settings) {
		options.Set = append(options.Set, strings.ReplaceAll(setting, "~", " "))
		if workload, _, isNew := strings.Cut(setting, ".kind="); isNew {
			text += "[" + workload + "]\n"
		}
	}
	s, err := scenario.Parse("generated.toml", []byte(text), options)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestCompareSeesEveryHarm(t *testing.T) {
	for _, c := range result.ComparedQuantities(make([]result.Workload, 1)) {
		t.Run(c.Metric.String(), func(t *testing.T) {
			harm, ok := harms[c.Metric.String()]
			if !ok {
				t.Fatal("add a change that makes this metric worse to harms")
			}
			for variant := range tier.Corpus[uint64](t, 1, 3) {
				good := run(t, generatedScenario(t, variant, harm.setup))
				bad := run(t, generatedScenario(t, variant, harm.setup+" "+harm.change))
				changes := compareSaved(good, bad, standard)
				if got := changeIn(changes, c.Metric.String()); got.WithinTolerance || changes.Verdict != result.Fail {
					t.Errorf("variant %d: the harm is not reported: %+v", variant, got)
				}
				if got := changeIn(compareSaved(bad, good, standard), c.Metric.String()); !got.WithinTolerance {
					t.Errorf("variant %d: undoing the harm is a regression: %+v", variant, got)
				}
			}
		})
	}
}

// Results that differ only in their seeds must fail less than 1% of comparisons, whether the cluster
// is healthy or not. No scenario of the sample may have more false alarms than it is known to have.
func TestCompareFalseAlarms(t *testing.T) {
	tier.Slow(t)
	const resultsPerScenario = 4
	alarms, comparisons := 0, 0
	const stride = 5
	known := map[string]int{"lost_writes with the harm": 1, "replica.utilization.max with the harm": 3}
	step := tier.Corpus(t, stride, 1)
	for i, c := range result.ComparedQuantities(make([]result.Workload, 1)) {
		if i%step != 0 {
			continue
		}
		harm := harms[c.Metric.String()]
		for j, settings := range []string{harm.setup, harm.setup + " " + harm.change} {
			s := generatedScenario(t, uint64(2*i+j), settings)
			var results []*result.Result
			for range resultsPerScenario {
				s.Seed += uint64(s.Seeds)
				results = append(results, run(t, s))
			}
			earlier := alarms
			for k, before := range results {
				for _, after := range slices.Concat(results[:k], results[k+1:]) {
					comparisons++
					if got := compareSaved(before, after, standard); got.Verdict == result.Fail {
						alarms++
						t.Logf("false alarm between seeds %v and %v with %s", before.Seeds, after.Seeds, settings)
					}
				}
			}
			name := c.Metric.String() + []string{"", " with the harm"}[j]
			if got := alarms - earlier; i%stride == 0 && got > known[name] {
				t.Errorf("%s: %d false alarms, want at most %d", name, got, known[name])
			}
		}
	}
	t.Logf("%d false alarms in %d comparisons", alarms, comparisons)
	if tier.IsFull() && 100*alarms >= comparisons {
		t.Error("want less than 1%")
	}
}
