package cli

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
)

func TestCompareAndReport(t *testing.T) {
	dir := t.TempDir()
	file := write(t, dir, "tiny.toml", tiny)
	slower := write(t, dir, "slower.toml", strings.Replace(tiny, "[node]", "[network]\nlatency = \"130us\"\n[node]", 1))
	if got := call("run", file, "--out", dir, "--seeds", "3", "--seed", "5"); got.status != 0 {
		t.Fatal(got)
	}
	saved := filepath.Join(dir, "result.json")

	got := call("compare", dir, file) // reads result.json in the directory
	contains(t, "equal", got.out, "Passed: no regression", "no failover tests added")
	if got.status != 0 || strings.Contains(got.out, "METRIC") {
		t.Errorf("equal inputs: exit status %d, printed %s", got.status, got.out)
	}
	got = call("compare", saved, slower, "--format", "markdown")
	contains(t, "a slower network", got.out, "## Failed: median latency", "| baseline | median latency |",
		`| network.latency | not set | "130us" |`)
	if got.status != int(exitFailed) {
		t.Errorf("a slower network: exit status %d", got.status)
	}
	if got := call("compare", saved, slower, "--max-regression", "40%"); got.status != 0 {
		t.Errorf("a slower network is allowed: exit status %d, %s", got.status, got.out)
	}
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

// A regression that the seeds cannot confirm neither fails nor passes.
func TestCompareSingleRunsWithOtherSeeds(t *testing.T) {
	dir := t.TempDir()
	run := "run " + write(t, dir, "base.toml", backend) + " --format json --seeds 1"
	before := write(t, dir, "before.json", wantStatus(t, exitPassed, run).out)
	after := write(t, dir, "after.json", wantStatus(t, exitPassed, run+" --seed 9 --set network.latency=1ms").out)
	got := wantStatus(t, exitPassed, "compare "+before+" "+after)
	contains(t, "the report", got.out, "Inconclusive: P99 latency went from")
}

func TestCompareWithoutRecovery(t *testing.T) {
	file := write(t, t.TempDir(), "a.toml", strings.Replace(zoned, "replicas = 1", "replicas = 0", 1))
	got := wantStatus(t, exitPassed, "compare --fail-on-warnings --format markdown "+file+" "+file)
	contains(t, "the headline", got.out, "neither version recovers from the loss of a primary")
}

func TestCompareWarnsOfNewQueue(t *testing.T) {
	const queue = ` = { preset = "sidekiq", rate = "100/s", consumers = 8, processing_time = "50ms" }`
	dir := t.TempDir()
	jobs, mail := "workload.jobs"+queue, "workload.mail"+strings.Replace(queue, "{", "{ keys = 'mail',", 1)
	got := call("compare", "--no-failures", write(t, dir, "a.toml", jobs), write(t, dir, "b.toml", jobs+"\n"+mail))
	contains(t, "a new queue", got.out, "consumer utilization (mail) is ", "no earlier value")
}

func TestCompareReportsUnmatchedStrategies(t *testing.T) {
	dir := t.TempDir()
	file := write(t, dir, "tiny.toml", tiny)
	renamed := strings.Replace(tiny, "strategy.sharded", "strategy.split", 1)
	got := call("compare", "--no-failures", file, write(t, dir, "renamed.toml", renamed))
	contains(t, "one renamed", got.out, "Passed with 1 warning", "split: only in the second result",
		"sharded: only in the first result")
	if got.status != 0 {
		t.Errorf("one renamed: exit status %d", got.status)
	}
	renamed = strings.Replace(renamed, "strategy.baseline", "strategy.today", 1)
	got = call("compare", "--no-failures", file, write(t, dir, "others.toml", renamed))
	contains(t, "all renamed", got.err, "(baseline, sharded)", "(today, split) have no strategy in common")
	if got.status != int(exitUsage) || got.out != "" {
		t.Errorf("all renamed: exit status %d, printed %q", got.status, got.out)
	}
	less := strings.Replace(tiny, `"3k/s"`, `"2k/s"`, 1)
	got = call("compare", "--no-failures", file, write(t, dir, "less.toml", less))
	contains(t, "a lower load", got.out, "Passed: no regression", "the offered load changed",
		"follows offered load")
	if got.status != 0 || strings.Contains(got.out, "FINDING") {
		t.Errorf("a lower load: exit status %d, printed %s", got.status, got.out)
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
rate = "9k/s"
mix = { evalsha = 1 }
script_time = "10us"
`

// The first line of a pull request comment says pass or fail, and why.
func TestPullRequestComment(t *testing.T) {
	dir := t.TempDir()
	base := write(t, dir, "base.toml", backend)
	for _, test := range []struct {
		old, new string
		status   exitStatus
		first    string
		rest     []string
	}{
		{"rl:%d", "{rl}:%d", exitFailed, "Failed: the hash tag {rl} puts 5000 keys in slot 785",
			[]string{`| workload.limits.keys | "rl:%d" | "{rl}:%d" |`}},
		{`"10us"`, `"200us"`, exitFailed, "Failed: node.utilization.max &lt; 30% is not met", []string{"EVALSHA"}},
		{"replicas = 1", "replicas = 0", exitPassed, "Passed with 1 warning: a primary no longer has a replica",
			[]string{"| cluster.replicas | 1 | 0 |"}},
		{"zones = 3", "zones = 2", exitPassed, "Passed with 1 warning: availability zones drop from 3 to 2", nil},
		{"zones = 3", "zones = 3, replica_no_failover = true", exitPassed,
			"Passed with 1 warning: replicas no longer fail over", nil},
		{"20ms", "2s", exitPassed,
			"Passed with 1 warning: the threshold p99 &lt; 20ms was loosened to p99 &lt; 2s", nil},
		{"p99 < 20ms", "p99 <= 20ms", exitPassed,
			"Passed with 1 warning: the threshold p99 &lt; 20ms was loosened to p99 &lt;= 20ms", nil},
		{`"errors.rate == 0", `, "", exitPassed,
			"Passed with 1 warning: the threshold errors.rate == 0 was removed", nil},
		{"p99 < 20ms", "p99<10ms", exitPassed, "Passed: no regression", nil},
		{"seeds = 3", "seeds = 2\nseed = 77", exitPassed, "Passed: no regression", nil},
		{"$100/", "$1000/", exitFailed, `Failed: monthly cost went from $600 to $6,000`, nil},
		{"20ms", "20us", exitFailed, "Failed: p99 &lt; 20us is not met", nil},
	} {
		changed := write(t, dir, "changed.toml", strings.Replace(backend, test.old, test.new, 1))
		got := call("compare", "--no-failures", base, changed, "--format", "markdown")
		if got.status != int(test.status) || !strings.HasPrefix(got.out, "## "+test.first) {
			t.Errorf("%s to %s: exit status %d, want %d and %q:\n%s%s",
				test.old, test.new, got.status, test.status, test.first, got.out, got.err)
		}
		contains(t, test.new, got.out, test.rest...)
		if strings.Contains(got.out, "| throughput |") {
			t.Errorf("%s to %s: the table has a noise row:\n%s", test.old, test.new, got.out)
		}
	}

	failing := write(t, dir, "failing.toml", strings.Replace(backend, "20ms", "20us", 1))
	for first, args := range map[string][]string{
		"## Still failing: p99":         {"compare", "--no-failures", failing, failing},
		"**Failed: baseline misses p99": {"run", failing},
		"**Passed**":                    {"run", base},
		"**Failed: in failing.toml, baseline misses p99 &lt; 20us": {"run", base, failing},
	} {
		if got := call(append(args, "--format", "markdown")...); !strings.HasPrefix(got.out, first) {
			t.Errorf("%v: want the prefix %q:\n%s", args, first, got.out)
		}
	}
}

func TestCompareConsequences(t *testing.T) {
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
	dir := t.TempDir()
	base := write(t, dir, "base.toml", sessions)
	for _, test := range []struct{ old, new, want string }{
		{"primaries = 3", "primaries = 2", "cannot fail over with fewer than three primaries"},
		{"count = 2000", "count = 500", "| stored keys | 2000 | 500 | -75% | lower |"},
		{"setex = 0.5 }\nttl = \"1h\"", "set = 0.5 }", "Failed: the TTL of s:%d was removed"},
		{"1h", "5m", "warning: the TTL of s:%d went from 60 minutes to 5 minutes"},
		{"r7g.xlarge", "r7g.large", "memory in use went from"},
	} {
		changed := write(t, dir, "changed.toml", strings.Replace(sessions, test.old, test.new, 1))
		got := call("compare", "--no-failures", base, changed, "--format", "markdown")
		contains(t, test.new, got.out+got.err, test.want)
	}
	for name, pair := range map[string][2]string{
		"renamed workload": {sessions, strings.Replace(sessions, "workload.s", "workload.t", 1)},
		"no replicas": {strings.Replace(sessions, "replicas = 1", "replicas = 0", 1),
			strings.Replace(sessions, "3, replicas = 1", "2, replicas = 0", 1)},
	} {
		got := call("compare", "--no-failures", write(t, dir, "a.toml", pair[0]), write(t, dir, "b.toml", pair[1]))
		if got.out == "" || strings.Contains(strings.ToLower(got.out), "warning") {
			t.Errorf("%s: want no warning, got %s%s", name, got.out, got.err)
		}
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

const zoned = `
duration = "200ms"
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
client = { processes = 2, timeout = "200ms", refresh_interval = "1s" }
slo = ["recovery_time < 8s"]
workload.w = { kind = "keys", keys = "product:%d", count = 1000, popularity = "zipf(1.2)", rate = "200/s" }
`

func TestCompareFailures(t *testing.T) {
	tier.Slow(t)
	dir := t.TempDir()
	base := write(t, dir, "base.toml", zoned)
	compare := "compare --cache " + t.TempDir() + " " // Each version is simulated only once.
	slower := regexp.MustCompile(`"fails": *true`)
	for _, test := range []struct {
		old, new string
		status   exitStatus
		first    string // regular expression
	}{
		{"product:", "item:", exitPassed, "Passed: .* the loss of a primary or a zone"},
		{"replicas = 1", "replicas = 0", exitFailed, "Failed: no recovery .* the busiest primary"},
		{`node_timeout = "1s"`, `node_timeout = "5s"`, exitFailed, "Failed: recovery in .* the busiest primary"},
		{"zones = 3", `zones = 3, placement = { "primaries 0 to 2" = "zone 2" }`, exitFailed,
			"Failed: no recovery .* the worst zone"},
		{"zones = 3", "zones = 1", exitFailed, "Failed: no node left"},
		{"zones = 3", "zones = 3, gossip = false", exitPassed, "Passed with 1 warning: .* no longer tested"},
	} {
		changed := write(t, dir, "changed.toml", strings.Replace(zoned, test.old, test.new, 1))
		got := wantStatus(t, test.status, compare+"--format markdown "+base+" "+changed)
		if !regexp.MustCompile("^## " + test.first).MatchString(got.out) {
			t.Errorf("%s: want %q, got:\n%s", test.new, test.first, got.out)
		}
		// The reverse is no slower, although it may fail for needing more machines.
		out := call(strings.Fields(compare + "--format json " + changed + " " + base)...).out
		if out == "" || slower.MatchString(out) {
			t.Errorf("undoing %s:\n%s", test.new, out)
		}
	}
}

// A killed process refuses connections, but only a timeout reveals a silent host.
func TestCompareSilentHost(t *testing.T) {
	const text = `
duration = "200ms"
cluster = { primaries = 3, replicas = 1, node_timeout = "1s" }
client = { processes = 2, timeout = "200ms", refresh_on_error = true }
slo = ["recovery_time < 8s"]
workload.w = { kind = "keys", keys = "product:%d", count = 1000, rate = "200/s" }`
	dir := t.TempDir()
	a, b := write(t, dir, "a.toml", text), write(t, dir, "b.toml", strings.Replace(text, `timeout = "200ms", `, "", 1))
	got := wantStatus(t, exitFailed, "compare --format markdown "+a+" "+b)
	contains(t, "the report", got.out, "Failed: no recovery", "the busiest primary's host", "recovery from host loss")
	wantStatus(t, exitPassed, "compare "+b+" "+a)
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
	compare := "compare --format markdown --cache " + t.TempDir() + " " + write(t, dir, "base.toml", stuck) + " "
	got := wantStatus(t, exitPassed, compare+write(t, dir, "same.toml", stuck))
	contains(t, "unchanged", got.out, "Passed, but neither version recovers", "client.timeout")
	fewer := write(t, dir, "fewer.toml", strings.Replace(stuck, "zones = 3", "zones = 2", 1))
	got = wantStatus(t, exitFailed, compare+fewer)
	contains(t, "two zones", got.out, "Failed: no recovery", "before: all slots served")
}
