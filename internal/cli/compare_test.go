package cli

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// wantChanges runs compare with args, split at spaces. It checks the outcome, and the exit status that goes with it.
// Package reports tests how each outcome is worded.
func wantChanges(t *testing.T, want result.Status, args string) *result.Changes {
	t.Helper()
	exits := map[result.Status]exitStatus{result.StatusFailed: exitFailed, result.StatusInconclusive: exitInconclusive}
	exit := exits[want]
	c := decode[result.Changes](t, wantStatus(t, exit, "compare --format json "+args))
	if c.Status() != want {
		t.Errorf("compare %s: status %d, want %d: %+v", args, c.Status(), want, c.Approvals)
	}
	return c
}

// compareTexts is like wantChanges for two scenarios, without the failover tests.
func compareTexts(t *testing.T, want result.Status, before, after, flags string) *result.Changes {
	t.Helper()
	dir := t.TempDir()
	files := write(t, dir, "before.toml", before) + " " + write(t, dir, "after.toml", after)
	return wantChanges(t, want, "--no-failures "+flags+" "+files)
}

// warningsOf returns the warnings about the scenario, followed by those about its first strategy.
func warningsOf(c *result.Changes) []result.ChangeWarning {
	return slices.Concat(c.Warnings, c.Strategies[0].Warnings)
}

// newlyFailing returns the thresholds that the change makes s miss.
func newlyFailing(s result.StrategyChanges) (all []*result.Threshold) {
	for _, m := range s.MissesWith(result.StatusFailed) {
		all = append(all, m.Threshold)
	}
	return all
}

// metricsThat returns the selected metrics of the first strategy, most serious first.
func metricsThat(c *result.Changes, selected func(*result.MetricChange) bool) (ids []metric.ID) {
	for _, m := range c.Strategies[0].Metrics {
		if selected(&m) {
			ids = append(ids, m.Metric)
		}
	}
	return ids
}

func regress(m *result.MetricChange) bool { return m.Fails() }
func differ(m *result.MetricChange) bool  { return !m.IsNoise() }

// changeOf returns the change in a metric of the first strategy.
func changeOf(t *testing.T, c *result.Changes, id metric.ID) result.MetricChange {
	t.Helper()
	all := c.Strategies[0].Metrics
	i := slices.IndexFunc(all, func(m result.MetricChange) bool { return m.Metric == id })
	if i < 0 {
		t.Fatalf("%s is not compared", id)
	}
	return all[i]
}

// wantSetting checks that exactly one setting has changed, and how.
func wantSetting(t *testing.T, c *result.Changes, path, before, after string) {
	t.Helper()
	if s := c.Settings; len(s) != 1 || s[0].Path != path || s[0].Before != before || s[0].After != after {
		t.Errorf("got the settings %+v, want %s to change from %q to %q", s, path, before, after)
	}
}

func TestCompareAndReport(t *testing.T) {
	dir := t.TempDir()
	file := write(t, dir, "tiny.toml", tiny)
	slower := write(t, dir, "slower.toml", strings.Replace(tiny, "[node]", "[network]\nlatency = \"130us\"\n[node]", 1))
	if got := call("run", file, "--out", dir, "--seeds", "3", "--seed", "5"); got.status != 0 {
		t.Fatal(got)
	}
	saved := filepath.Join(dir, "result.json")

	c := wantChanges(t, result.StatusPassed, dir+" "+file) // reads result.json in the directory
	for _, s := range c.Strategies {
		isShown := func(m result.MetricChange) bool { return !m.IsNoise() }
		if s.Question != result.SameQuestion || len(s.Recoveries) > 0 || slices.ContainsFunc(s.Metrics, isShown) {
			t.Errorf("equal inputs: got %+v, want no failover tests and no changes", s)
		}
	}
	c = wantChanges(t, result.StatusFailed, saved+" "+slower)
	if got := metricsThat(c, regress); !slices.Equal(got, []metric.ID{metric.P50}) {
		t.Errorf("a slower network: %v regressed, want the median latency", got)
	}
	wantSetting(t, c, "network.latency", "", `"130us"`)
	wantStatus(t, exitPassed, "compare "+saved+" "+slower+" --max-regression 40%")
	contains(t, "two results", wantStatus(t, exitUsage, "compare "+saved+" "+saved+" --load 2").err, "--load applies")
	contains(t, "other seeds", wantStatus(t, exitUsage, "compare "+saved+" "+file+" --seeds 2").err, "Omit --seed")
	if again, want := call("report", saved), call("run", file, "--seeds", "3", "--seed", "5"); again.out != want.out {
		t.Errorf("the report of a saved result is\n%s, that of the run\n%s", again.out, want.out)
	}
	if got := call("report", file); got.status != int(exitUsage) ||
		!strings.Contains(got.err, "run FILE --format json") {
		t.Errorf("report of a scenario: %+v", got)
	}
}

// A regression that the seeds cannot confirm is reported, but does not block.
func TestCompareSingleRunsWithOtherSeeds(t *testing.T) {
	dir := t.TempDir()
	run := "run " + write(t, dir, "base.toml", backend) + " --format json --seeds 1"
	before := write(t, dir, "before.json", wantStatus(t, exitPassed, run).out)
	after := write(t, dir, "after.json", wantStatus(t, exitPassed, run+" --seed 9 --set network.latency=1ms").out)
	if m := changeOf(t, wantChanges(t, result.StatusWarned, before+" "+after), metric.P99); !m.Suspected {
		t.Errorf("got %+v, want a suspected regression", m)
	}
}

func TestCompareWithoutRecovery(t *testing.T) {
	tier.Slow(t)
	dir, text := t.TempDir(), strings.Replace(zoned, "replicas = 1", "replicas = 0", 1)
	before := "--fail-on-warnings --load 0.25 " + write(t, dir, "a.toml", text) + " "
	same := wantChanges(t, result.StatusPassed, before+write(t, dir, "b.toml", "# Same."+text))
	if len(same.Strategies[0].Recoveries) > 0 {
		t.Error("the same system is tested through failures")
	}
	c := wantChanges(t, result.StatusPassed, before+write(t, dir, "c.toml", "node.maxclients = 9000"+text))
	if r := recoveryFrom(t, c, result.PrimaryLoss); !r.NeitherRecovers() {
		t.Errorf("got %+v, want no recovery in either version", r)
	}
}

func TestCompareWarnsOfNewQueue(t *testing.T) {
	const queue = ` = { preset = "sidekiq", rate = "100/s", consumers = 8, processing_time = "50ms" }`
	jobs, mail := "workload.jobs"+queue, "workload.mail"+strings.Replace(queue, "{", "{ keys = 'mail',", 1)
	dir := t.TempDir()
	before, after := write(t, dir, "a.toml", jobs), write(t, dir, "b.toml", jobs+"\n"+mail)
	got := warningsOf(decode[result.Changes](t, call("compare", "--no-failures", "--format", "json", before, after)))
	if !slices.ContainsFunc(got, func(w result.ChangeWarning) bool {
		return w.Kind == result.MetricAdded && w.Subject == "consumers.utilization{workload:mail}"
	}) {
		t.Errorf("got %+v, want a warning about the new consumers", got)
	}
}

func TestCompareReportsUnmatchedStrategies(t *testing.T) {
	renamed := edited(tiny, "strategy.sharded", "strategy.split", "shards = 4", "shards = 5")
	c := compareTexts(t, result.StatusWarned, tiny, renamed, "")
	want := []result.ChangeWarning{{Kind: result.StrategyRemoved, Subject: "sharded"}}
	if !slices.Equal(warningsOf(c), want) || c.Strategies[1].IsCompared {
		t.Errorf("one renamed: got the warnings %+v", warningsOf(c))
	}
	renamed = strings.Replace(renamed, "strategy.baseline", "strategy.today", 1)
	c = compareTexts(t, result.StatusWarned, tiny, renamed, "")
	if !slices.Equal(warningsOf(c), want) || !c.Strategies[0].IsCompared {
		t.Errorf("all renamed: got the warnings %+v", warningsOf(c))
	}
}

// A saved result cannot be run at the new load.
func TestCompareWithLowerLoad(t *testing.T) {
	dir := t.TempDir()
	saved := write(t, dir, "a.json", call("run", "--format", "json", write(t, dir, "a.toml", tiny)).out)
	lower := write(t, dir, "b.toml", strings.Replace(tiny, `"3k/s"`, `"2k/s"`, 1))
	c := wantChanges(t, result.StatusWarned, saved+" "+lower)
	if w := warningsOf(c); len(w) != 1 || w[0].Kind != result.LoadLowered {
		t.Errorf("got the warnings %+v, want one about the load", w)
	}
	if m := changeOf(t, c, metric.Throughput); m.Verdict != result.FollowsOfferedLoad || m.IsNoise() {
		t.Errorf("got %+v, want the throughput to follow the load", m)
	}
	for _, s := range c.Strategies {
		if s.Reason != "" || s.Offered[1] > 0.8*s.Offered[0] {
			t.Errorf("%s: got the reason %q and the loads %v, want none and a third less", s.Name, s.Reason, s.Offered)
		}
	}
}

const backend = `
duration = "200ms"
warmup = "100ms"
seeds = 3
cluster = { primaries = 3, replicas = 1, zones = 3 }
prices.machine = "$100/month"
slo = ["p99 < 20ms", "errors.rate == 0", "node.utilization.max < 30%"]
[workload.limits]
kind = "keys"
keys = "rl:%d"
count = 5_000
rate = "3k/s"
mix = { evalsha = 1 }
script_time = "30us"
`

// compareBackend compares backend with a copy in which old is replaced.
func compareBackend(t *testing.T, want result.Status, old, new string) *result.Changes {
	t.Helper()
	c := compareTexts(t, want, backend, strings.Replace(backend, old, new, 1), "")
	if slices.Contains(metricsThat(c, differ), metric.Throughput) {
		t.Errorf("%s to %s: the throughput has changed by more than noise", old, new)
	}
	return c
}

func TestCompareWarnings(t *testing.T) {
	tier.Slow(t)
	const loosened = result.ThresholdLoosened
	for _, test := range []struct {
		old, new string
		want     result.ChangeWarning
	}{
		{"replicas = 1", "replicas = 0", result.ChangeWarning{Kind: result.ReplicasDropped, Before: 1}},
		{"zones = 3", "zones = 2",
			result.ChangeWarning{Kind: result.ZonesDropped, Subject: "cluster.zones", Before: 3, After: 2}},
		{"zones = 3", "zones = 3, replica_no_failover = true",
			result.ChangeWarning{Kind: result.FailoverOff, Subject: "cluster.replica_no_failover", Before: 1}},
		{"20ms", "2s", result.ChangeWarning{Kind: loosened, Subject: "p99 < 20ms", Replacement: "p99 < 2s"}},
		{"p99 <", "p99 <=", result.ChangeWarning{Kind: loosened, Subject: "p99 < 20ms", Replacement: "p99 <= 20ms"}},
		{`"errors.rate == 0", `, "", result.ChangeWarning{Kind: loosened, Subject: "errors.rate == 0"}},
	} {
		c := compareBackend(t, result.StatusWarned, test.old, test.new)
		if got := warningsOf(c); len(got) != 1 || got[0] != test.want || len(c.Approvals) != 1 {
			t.Errorf("%s to %s: got %+v and %+v, want only %+v", test.old, test.new, got, c.Approvals, test.want)
		}
		if test.want.Kind == result.ReplicasDropped {
			wantSetting(t, c, "cluster.replicas", "1", "0")
		}
	}
	compareBackend(t, result.StatusPassed, "p99 < 20ms", "p99<10ms")
	compareBackend(t, result.StatusPassed, "seeds = 3", "seeds = 3\nseed = 77")
}

func TestCompareRegressions(t *testing.T) {
	c := compareBackend(t, result.StatusFailed, "rl:%d", "{rl}:%d")
	wantSetting(t, c, "workload.limits.keys", `"rl:%d"`, `"{rl}:%d"`)
	contains(t, "a hash tag", acceptLines(c), `accept."set workload.limits.keys" = "{rl}:%d; the hash tag {rl} puts`)
	if !slices.ContainsFunc(c.Strategies[0].NewFindings, func(d result.Diagnostic) bool {
		return d.Name(result.TagRef) == "rl" && d.Name(result.SlotRef) == "slot 785" && c.Strategies[0].IsHarmful(d)
	}) {
		t.Errorf("a hash tag: got the findings %+v", c.Strategies[0].NewFindings)
	}

	s := compareBackend(t, result.StatusFailed, `"30us"`, `"600us"`).Strategies[0]
	if got := newlyFailing(s); len(got) != 1 || got[0].Quantity.Metric != metric.NodeUtilizationMax {
		t.Errorf("a slower script: %+v have begun to fail, want the limit on CPU", got)
	}
	contains(t, "the reason", s.Reason, "EVALSHA")

	c = compareBackend(t, result.StatusFailed, "$100/", "$1000/")
	m := changeOf(t, c, metric.Cost)
	if !m.Fails() || m.Before.Mean != 600 || m.After.Mean != 6000 || m.Currency != "$" {
		t.Errorf("a higher price: got %+v, want $600 to become $6,000", m)
	}

	s = compareBackend(t, result.StatusFailed, "20ms", "20us").Strategies[0]
	if got := newlyFailing(s); len(got) != 1 || got[0].Expr != "p99 < 20us" {
		t.Errorf("a stricter limit: %+v have begun to fail", got)
	}
}

// The first line of a pull request comment says pass or fail, and why.
func TestPullRequestComment(t *testing.T) {
	dir := t.TempDir()
	base, failing := write(t, dir, "base.toml", healthy), write(t, dir, "failing.toml", missesSLO)
	for first, args := range map[string][]string{
		"## Still failing: p99":         {"compare", "--no-failures", failing, failing},
		"**Failed: baseline misses p99": {"run", failing},
		"**Passed**":                    {"run", base},
		"**Failed: in failing.toml, baseline misses p99 &lt; 1us": {"run", base, failing},
	} {
		if got := call(append(args, "--format", "markdown")...); !strings.HasPrefix(got.out, first) {
			t.Errorf("%v: want the prefix %q:\n%s", args, first, got.out)
		}
	}
}

func TestCompareConsequences(t *testing.T) {
	tier.Slow(t)
	const sessions = `
duration = "300ms"
warmup = "100ms"
cluster = { primaries = 3, replicas = 1, extra_data = "18GB" }
node = { type = "cache.r7g.xlarge" }
[workload.s]
kind = "keys"
keys = "s:%d"
count = 2000
rate = "2k/s"
mix = { get = 0.5, setex = 0.5 }
ttl = "1h"
`
	compare := func(want result.Status, old, new string) *result.Changes {
		t.Helper()
		return compareTexts(t, want, sessions, strings.Replace(sessions, old, new, 1), "")
	}
	got := warningsOf(compare(result.StatusFailed, "primaries = 3", "primaries = 2"))
	if !slices.Contains(got, result.ChangeWarning{Kind: result.QuorumLost, Before: 3, After: 2}) {
		t.Errorf("two primaries: got the warnings %+v", got)
	}
	m := changeOf(t, compare(result.StatusPassed, "count = 2000", "count = 500"), metric.StoredKeys)
	if m.Before.Mean != 2000 || m.After.Mean != 500 || m.Change != -0.75 || m.Verdict != result.IsLower {
		t.Errorf("fewer keys: got %+v", m)
	}
	wantTraffic(t, compare(result.StatusFailed, "setex = 0.5 }\nttl = \"1h\"", "set = 0.5 }"),
		result.TrafficChange{Kind: result.TTLChanged, Level: result.ChangeFails, Pattern: "s:%d", Before: 3600})
	wantTraffic(t, compare(result.StatusWarned, "1h", "5m"), result.TrafficChange{
		Kind: result.TTLChanged, Level: result.ChangeWarns, Pattern: "s:%d", Before: 3600, After: 300})
	regressed := metricsThat(compare(result.StatusFailed, "r7g.xlarge", "r7g.large"), regress)
	if !slices.Contains(regressed, metric.MemoryUtilizationMax) {
		t.Errorf("smaller nodes: %v regressed, want the memory in use", regressed)
	}

	compare(result.StatusPassed, "workload.s", "workload.t")
	unreplicated := strings.Replace(sessions, "replicas = 1", "replicas = 0", 1)
	fewer := strings.Replace(unreplicated, "primaries = 3", "primaries = 2", 1)
	if c := compareTexts(t, result.StatusFailed, unreplicated, fewer, ""); c.HasWarnings() {
		t.Errorf("two primaries without replicas: got the warnings %+v", warningsOf(c))
	}
}

func TestCompareDoesNotBlameCreditsBelowBaseline(t *testing.T) {
	tier.Slow(t)
	const carts = `
duration = "2s"
node.type = "cache.r7g.large"
workload.s = { kind = "keys", keys = "s:%d", count = 1000, rate = "30k/s", value_size = "1KB" }
workload.cart = { kind = "keys", keys = "c:%d", type = "hash", count = 1000, elements = 5000, rate = "200/s",
	mix = { hget = 1 } }
`
	dir := t.TempDir()
	got := call("compare", "--no-failures", write(t, dir, "before.toml", carts),
		write(t, dir, "after.toml", strings.Replace(carts, "hget", "hgetall", 1)))
	if got.status != int(exitFailed) || strings.Contains(got.out, "burst credits") {
		t.Errorf("exit status %d:\n%s", got.status, got.out)
	}
}

const zoned = "\n" + closeZones + `
duration = "200ms"
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
client = { processes = 2, timeout = "200ms", refresh_interval = "1s" }
slo = ["recovery_time < 8s"]
workload.w = { kind = "keys", keys = "product:%d", count = 1000, popularity = "zipf(1.2)", rate = "200/s" }
`

// recoveryFrom returns how the first strategy recovers from one kind of failure.
func recoveryFrom(t *testing.T, c *result.Changes, loss result.Loss) result.RecoveryChange {
	t.Helper()
	all := c.Strategies[0].Recoveries
	i := slices.IndexFunc(all, func(r result.RecoveryChange) bool { return r.Loss == loss })
	if i < 0 {
		t.Fatalf("the loss of a %s is not among %+v", loss, all)
	}
	return all[i]
}

// failedRecoveries returns the recoveries of the first strategy that fail the comparison.
func failedRecoveries(c *result.Changes) []result.RecoveryChange {
	passes := func(r result.RecoveryChange) bool { return !r.Fails }
	return slices.DeleteFunc(slices.Clone(c.Strategies[0].Recoveries), passes)
}

// firstOutage returns the first of the failedRecoveries in which the later version does not recover at all.
func firstOutage(t *testing.T, c *result.Changes) result.RecoveryChange {
	t.Helper()
	all := failedRecoveries(c)
	i := slices.IndexFunc(all, func(r result.RecoveryChange) bool { return !r.After.Recovered })
	if i < 0 {
		t.Fatalf("no failure has a lasting outage: %+v", c.Strategies[0].Recoveries)
	}
	return all[i]
}

func TestCompareFailures(t *testing.T) {
	tier.Slow(t)
	dir := t.TempDir()
	base := write(t, dir, "base.toml", zoned)
	cache := "--cache " + t.TempDir() + " " // Each version is simulated only once.
	compare := func(want result.Status, old, new string) *result.Changes {
		t.Helper()
		changed := write(t, dir, "changed.toml", strings.Replace(zoned, old, new, 1))
		// The reverse is no slower, although it may fail for needing more machines.
		undone := decode[result.Changes](t, call(strings.Fields("compare --format json "+cache+changed+" "+base)...))
		if got := failedRecoveries(undone); len(got) > 0 {
			t.Errorf("undoing %s fails: %+v", new, got)
		}
		return wantChanges(t, want, cache+base+" "+changed)
	}

	renamed := compare(result.StatusPassed, "product:", "item:")
	recoveryFrom(t, renamed, result.PrimaryLoss)
	recoveryFrom(t, renamed, result.ZoneLoss)
	if r := firstOutage(t, compare(result.StatusFailed, "replicas = 1", "replicas = 0")); r.Loss != result.PrimaryLoss {
		t.Errorf("no replicas: got %+v, want no recovery from the loss of a primary", r)
	}
	slower := failedRecoveries(compare(result.StatusFailed, `node_timeout = "1s"`, `node_timeout = "5s"`))
	if len(slower) == 0 || slower[0].Loss != result.PrimaryLoss ||
		slices.ContainsFunc(slower, func(r result.RecoveryChange) bool { return !r.After.Recovered }) {
		t.Errorf("a longer timeout: got %+v, want slower recoveries", slower)
	}
	const crowded = `zones = 3, placement = { "primaries 0 to 2" = "zone 2" }`
	if r := firstOutage(t, compare(result.StatusFailed, "zones = 3", crowded)); r.Loss != result.ZoneLoss ||
		r.After.OnlyZone {
		t.Errorf("all primaries in one zone: got %+v, want no recovery from its loss", r)
	}
	if r := firstOutage(t, compare(result.StatusFailed, "zones = 3", "zones = 1")); !r.After.OnlyZone {
		t.Errorf("one zone: got %+v, want no node to be left", r)
	}
	got := warningsOf(compare(result.StatusWarned, "zones = 3", "zones = 3, gossip = false"))
	if len(got) != 1 || got[0].Kind != result.GossipOff {
		t.Errorf("no gossip: got the warnings %+v", got)
	}
}

// A killed process refuses connections, but only a timeout reveals a silent host.
func TestCompareSilentHost(t *testing.T) {
	tier.Slow(t)
	const text = `
duration = "200ms"
cluster = { primaries = 3, replicas = 1, node_timeout = "1s" }
client = { processes = 2, timeout = "200ms", refresh_on_error = true }
slo = ["recovery_time < 8s"]
workload.w = { kind = "keys", keys = "product:%d", count = 1000, rate = "200/s" }`
	dir := t.TempDir()
	a, b := write(t, dir, "a.toml", text), write(t, dir, "b.toml", strings.Replace(text, `timeout = "200ms", `, "", 1))
	cache := "--cache " + t.TempDir() + " "
	c := wantChanges(t, result.StatusFailed, cache+a+" "+b)
	if r := firstOutage(t, c); r.Loss != result.HostLoss {
		t.Errorf("got %+v, want no recovery from the loss of a host", r)
	}
	contains(t, "the lines", acceptLines(c), "recovery from host loss")
	wantStatus(t, exitPassed, "compare "+cache+b+" "+a)
}

// A rename moves popular keys into or out of the zone that the scenario's own event hits.
func TestCompareRenameUnderFault(t *testing.T) {
	const failing = zoned + `event.az = { at = "100ms", do = "crash-host", node = "zone 0" }`
	dir := t.TempDir()
	a, b := write(t, dir, "a.toml", failing), write(t, dir, "b.toml", strings.Replace(failing, "product:", "item:", 1))
	wantStatus(t, exitPassed, "compare --no-failures --duration 5s "+a+" "+b)
	wantStatus(t, exitPassed, "compare --no-failures --duration 5s "+b+" "+a)
}

// Clients that never recover must not hide that the cluster no longer does.
func TestCompareZonesWithStuckClients(t *testing.T) {
	tier.Slow(t)
	dir := t.TempDir()
	stuck := strings.Replace(zoned, `, timeout = "200ms", refresh_interval = "1s"`, "", 1)
	base := "--cache " + t.TempDir() + " " + write(t, dir, "base.toml", stuck) + " "
	c := wantChanges(t, result.StatusPassed, base+write(t, dir, "same.toml", "node.maxclients = 9000"+stuck))
	all := c.Strategies[0].Recoveries
	if i := slices.IndexFunc(all, result.RecoveryChange.NeitherRecovers); c.HasWarnings() || all[i].After.Unserved {
		t.Errorf("unchanged: got %+v, want stuck clients but no unserved slots or warnings", c)
	}
	fewer := write(t, dir, "fewer.toml", strings.Replace(stuck, "zones = 3", "zones = 2", 1))
	r := firstOutage(t, wantChanges(t, result.StatusFailed, base+fewer))
	if r.Loss != result.ZoneLoss || r.Before.Recovered || r.Before.Unserved || !r.After.Unserved {
		t.Errorf("two zones: got %+v, want unserved slots in place of stuck clients", r)
	}
}

// Nor must they hide that a failover leaves too few replicas for writes.
func TestCompareMinReplicasWithStuckClients(t *testing.T) {
	tier.Slow(t)
	const stuck = `
duration = "200ms"
slo = ["recovery_time < 10s"]
cluster = { primaries = 3, replicas = 1, node_timeout = "1s" }
client.library = "go-redis"
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "500/s", mix = { get = 0.8, set = 0.2 } }
`
	dir := t.TempDir()
	files := write(t, dir, "a.toml", stuck) + " " + write(t, dir, "b.toml", stuck+"node.min_replicas_to_write = 1")
	r := firstOutage(t, wantChanges(t, result.StatusFailed, files))
	if r.Before.Recovered || r.Before.LacksReplicas || !r.After.LacksReplicas {
		t.Errorf("got %+v, want too few replicas in place of stuck clients", r)
	}
}

// If each version were fitted to the measured CPU, a change that doubles the cost of a command would not show.
func TestCompareRefusesMeasuredCPU(t *testing.T) {
	const text = `measured_cpu = "35%"
duration = "100ms"
workload.w = { kind = "counter", key = "k", rate = "10k/s" }`
	dir := t.TempDir()
	file := write(t, dir, "a.toml", text)
	saved := write(t, dir, "a.json", wantStatus(t, exitPassed, "run --format json "+file).out)
	wantStatus(t, exitUsage, "compare "+file+" "+file)
	wantStatus(t, exitUsage, "compare "+saved+" "+saved)
	enterBranch(t, files{"a.toml": text})
	checkBranch(t, "a.toml", int(exitUsage), "measured._cpu")
}
