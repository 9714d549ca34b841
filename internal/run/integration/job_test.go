package integration

import (
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/rule"
	"hotslot/result"
)

// runJob runs a job of 1,000 keys in one slot with further settings, which are separated by semicolons. A round trip
// takes 10 ms, which dwarfs the node's time.
func runJob(t *testing.T, settings string) *result.Strategy {
	t.Helper()
	return &run(t, parse(t, `
duration = "2s"
warmup = "100ms"
network.latency = "5ms"
workload.job = { kind = "burst", keys = "{j}:%d", count = 1000, size = 1000, every = "24h" }
[strategy.only.workload.job]
`+strings.ReplaceAll(settings, "; ", "\n")), Options{}).Strategies[0]
}

func TestJobDuration(t *testing.T) {
	for _, test := range []struct {
		settings string
		millis   float64 // without the node's time
		ops      float64
	}{
		{`workers = 10`, 1000, 1000},
		{`workers = 2; pipeline = 50`, 100, 1000},
		{`workers = 3; pipeline = 70`, 50, 1000},   // 15 pipelines, the last of 20 commands
		{`workers = 50; pipeline = 400`, 10, 1000}, // most workers have nothing to do
		{`workers = 1; pipeline = 100; think_time = "20ms"`, 280, 1000},
		{`workers = 2; pipeline = 50; rate_limit = "1k/s"`, 960, 1000},
		{`workers = 2; pipeline = 50; rate_limit = "1M/s"`, 100, 1000},
		{`workers = 2; pipeline = 50; over = "500ms"`, 485, 1000},
		{`workers = 2; pipeline = 50; every = "700ms"; from = "100ms"`, 100, 3000},
		{`workers = 1; command = "mset"; keys_per_command = 300`, 40, 4},
		{`workers = 2; pipeline = 5; command = "mget"; keys_per_command = 10`, 100, 100},
		{`over = "500ms"`, 509, 1000},
	} {
		s := runJob(t, test.settings)
		w := s.Workloads[0]
		if got := w.Job.Duration / 1000; got < test.millis || got > 1.01*test.millis+3 {
			t.Errorf("%s: the job takes %v ms, want %v", test.settings, got, test.millis)
		}
		if ops := 2 * w.Throughput; ops != test.ops || !s.SLO.IsMet() || s.IsClosedLoop() {
			t.Errorf("%s: %v operations, want %v; SLO %+v", test.settings, ops, test.ops, s.SLO)
		}
	}
}

// These jobs show no steady pace. Package stretch tests those that do.
func TestUnfinishedJobDoesNotPass(t *testing.T) {
	for _, settings := range []string{
		`over = "60s"`,
		`workers = 1; pipeline = 500; think_time = "1m"`, `workers = 2; pipeline = 400; from = "2095ms"`,
	} {
		if slo := runJob(
			t,
			settings,
		).SLO; slo.IsMet() || len(slo.Gaps()) != 1 ||
			slo.Gaps()[0].Subjects[0].Name != "job" {
			t.Errorf("%s: got %+v, want an unfinished job", settings, slo)
		}
	}
	if s := runJob(t, `workers = 2; pipeline = 400; every = "1s"; from = "1095ms"`); !s.SLO.IsMet() {
		t.Errorf("the run ends during the second burst: got %+v, want the first one to decide", s.SLO)
	}
}

func TestJobLongerThanItsInterval(t *testing.T) {
	s := runJob(t, `workers = 2; pipeline = 10; every = "400ms"`)
	if s.SLO.Verdict != result.Fail || s.Cause() == nil || s.Cause().Rule != rule.SlowJob {
		t.Errorf("got %s because of %+v, want a miss because of a slow job", s.SLO.Verdict, s.Cause())
	}
	if s := runJob(t, `workers = 4; pipeline = 20; every = "400ms"; over = "400ms"`); !s.SLO.IsMet() {
		t.Errorf("a job that is spread over its whole interval: got %+v, want a pass", s.SLO)
	}
}

// The job writes 12 MB a day. Two thirds of its requests cross zones, and so does all of the replication.
func TestDailyJobIsBilledByItsInterval(t *testing.T) {
	const cluster = `
cluster = { primaries = 3, replicas = 1, zones = 3, gossip = false }
client.zones = [0, 1, 2]
`
	const job = `workload.warm = { kind = "burst", keys = "item:%d", count = 3000, value_size = "4KB", size = 3000,
	from = "1500ms", over = "1s", every = "24h" }
`
	const steady = `workload.app = { kind = "keys", keys = "a:%d", count = 999, value_size = "4KB", rate = "300/s",
	mix = { set = 1 } }
`
	cost := func(text string) result.Cost { return run(t, parse(t, cluster+text), Options{}).Strategies[0].Cost }
	isNear := func(got, want float64) bool { return math.Abs(got/want-1) < 0.05 }
	for _, duration := range []string{"1s", "2s", "20s"} {
		c := cost(job + `duration = "` + duration + `"`)
		if !isNear(c.ClientZoneBytes*86400, 8e6) || !isNear(c.ZoneBytes*86400, 20e6) {
			t.Errorf("%s: %v bytes a day, %v with replication", duration, c.ClientZoneBytes*86400, c.ZoneBytes*86400)
		}
	}
	if with, without := cost(steady+job).ZoneBytes, cost(steady).ZoneBytes; !isNear(with, without) {
		t.Errorf("steady traffic is %v bytes/s with the job, and %v without", with, without)
	}
}

// The job sends about twice the baseline bandwidth for 500 ms.
func TestBurstCreditCoversAJob(t *testing.T) {
	for every, isSustainable := range map[string]bool{"24h": true, "2s": true, "500ms": false} {
		s := run(t, parse(t, `
duration = "600ms"
cluster = { primaries = 3, replicas = 1 }
node.type = "cache.r7g.large"
workload.warm = { kind = "burst", keys = "item:%d", count = 3500, value_size = "100KB", size = 3500, from = "1s",
	over = "500ms", every = "`+every+`" }`), Options{}).Strategies[0]
		blamesCredit := slices.ContainsFunc(s.Diagnostics, func(d result.Diagnostic) bool {
			return d.Rule == rule.BandwidthCredits
		})
		if s.SLO.IsMet() != isSustainable || blamesCredit == isSustainable ||
			isSustainable && s.Latency.P99.Mean > 2000 {
			t.Errorf(
				"every %s: %s with a P99 of %v µs and %+v",
				every,
				s.SLO.Verdict,
				s.Latency.P99.Mean,
				s.Diagnostics,
			)
		}
	}
}
