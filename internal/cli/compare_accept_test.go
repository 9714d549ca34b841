package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// closeZones makes all round trips equally long. Otherwise the percentiles of a run with few operations depend on how
// many of them happen to cross zones.
const closeZones = `network.latency = { within = "100us", between = "100us" }`

const tokens = `
duration = "100ms"
warmup   = "0s"
cluster  = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
node     = { type = "cache.r6g.large", maxmemory_policy = "volatile-lru" }
client   = { timeout = "500ms" }

[workload.tokens]
kind    = "keys"
purpose = "session-store"
keys    = "token:%d"
count   = 5000
ttl     = "1h"
rate    = "2k/s"
mix     = { get = 0.5, setex = 0.5 }
`

// acceptLines returns the lines that accept the changes that fail a comparison.
func acceptLines(c *result.Changes) (lines string) {
	for _, a := range c.Approvals {
		if a.State != result.ApprovalGiven && (!a.IsWarning || c.WarningsFail) {
			lines += a.Line + "\n"
		}
	}
	return lines
}

// wantApproval checks that a comparison has exactly one change that needs a line.
func wantApproval(t *testing.T, c *result.Changes, state result.ApprovalState, size string) {
	t.Helper()
	if a := c.Approvals; len(a) != 1 || a[0].State != state || a[0].Size != size {
		t.Errorf("got %+v, want one change of %s whose line is %s", a, size, state)
	}
}

func TestAcceptLineHasASize(t *testing.T) {
	tier.Slow(t)
	tagged := strings.Replace(tokens, "token:", "{token}:", 1)
	const line = `accept."wide-tag {token}:*" = "5k keys"` + "\n"
	if got := acceptLines(compareTexts(t, result.StatusFailed, tokens, tagged, "")); got != line {
		t.Fatalf("the line is %q", got)
	}
	c := compareTexts(t, result.StatusPassed, tokens, line+tagged, "--fail-on-warnings --seed 7")
	wantApproval(t, c, result.ApprovalGiven, "5k keys")
	compareTexts(t, result.StatusPassed, tokens, line+strings.Replace(tagged, "5000", "5400", 1), "")
	c = compareTexts(t, result.StatusFailed, tokens, line+strings.Replace(tagged, "5000", "5600", 1), "")
	wantApproval(t, c, result.ApprovalExceeded, "5.6k keys")
	for _, value := range []string{"5000", `"5000"`, `"5kB"`} {
		c := compareTexts(t, result.StatusFailed, tokens, `accept."wide-tag {token}:*" = `+value+tagged, "")
		wantApproval(t, c, result.ApprovalBadUnit, "5k keys")
	}
	const older = "finding oversized-slot slot 2961"
	c = compareTexts(t, result.StatusFailed, tokens, `accept."`+older+`" = 1`+tagged, "")
	wantApproval(t, c, result.ApprovalMissing, "5k keys")
	if !slices.Equal(c.UnusedApprovals, []string{older}) {
		t.Errorf("the unused lines are %q, want the older form", c.UnusedApprovals)
	}
}

// The size of a finding is that of its cause, whatever else the message counts or the run does to the keys.
func TestSizeOfAFinding(t *testing.T) {
	for name, test := range map[string]struct {
		size   string
		oldnew []string
	}{
		"wide-tag {token}:*": {"5k keys", []string{"token:", "{token}:", `"1h"`, "'200ms'\nprefill = 1"}},
		"big-key token:0":    {"2MB", []string{"5000", "20\nvalue_size = '2MB'", "2k/s", "100/s"}},
	} {
		// A line with the wrong size is corrected, and not replaced with those of the settings.
		changed := fmt.Sprintf("accept.%q = 0", name) + strings.NewReplacer(test.oldnew...).Replace(tokens)
		c := compareTexts(t, result.StatusFailed, tokens, changed, "")
		contains(t, "the lines", acceptLines(c), fmt.Sprintf("accept.%q = %q", name, test.size))
	}
}

func TestStaleAcceptLine(t *testing.T) {
	const line = `accept."wide-tag {token}:*" = "5k keys"` + "\n"
	const untagged = closeZones + tokens
	tagged, dir := strings.Replace(untagged, "token:", "{token}:", 1), t.TempDir()
	before := write(t, dir, "before.toml", line+untagged)
	saved := write(t, dir, "before.json", wantStatus(t, exitPassed, "run --format json "+before).out)
	for _, earlier := range []string{before, saved} {
		args := "--no-failures " + earlier + " "
		c := wantChanges(t, result.StatusFailed, args+write(t, dir, "after.toml", line+tagged))
		wantApproval(t, c, result.ApprovalStale, "5k keys")
		wantChanges(t, result.StatusPassed, args+write(t, dir, "again.toml", acceptLines(c)+tagged))
	}
}

func TestUnusedAcceptLineIsANote(t *testing.T) {
	const lines = `accept.errors.rate = "1%"` + "\n" + `accept."ttl x" = 60`
	names := []string{"errors.rate", "ttl x"}
	c := compareTexts(t, result.StatusPassed, tokens, lines+tokens, "--fail-on-warnings")
	if !slices.Equal(c.UnusedApprovals, names) || c.OldApprovals != nil || c.Approvals != nil {
		t.Errorf("new lines: %q are unused, %q old and %+v used", c.UnusedApprovals, c.OldApprovals, c.Approvals)
	}
	c = compareTexts(t, result.StatusPassed, lines+tokens, lines+tokens, "--fail-on-warnings")
	if !slices.Equal(c.OldApprovals, names) || c.UnusedApprovals != nil || c.Approvals != nil {
		t.Errorf("old lines: %q are unused, %q old and %+v used", c.UnusedApprovals, c.OldApprovals, c.Approvals)
	}
}

// Each warning passes with the line that is printed for it, and none of them outlives its change.
func TestEveryWarningCanBeAccepted(t *testing.T) {
	tier.Slow(t)
	const needsGossip = `node = { appendonly = true, min_replicas_to_write = 1 }
event.late = { at = "1ms", do = "stall", node = "primary 0", block_time = "1us" }`
	const base = closeZones + `
duration = "20ms"
warmup = "0s"
slo = ["p99 < 20ms", "errors.rate < 5%"]
prices.machine = "$100/month"
cluster = { primaries = 3, replicas = 2, zones = 3 }
` + needsGossip + `
workload.w = { kind = "keys", keys = "k:%d", count = 10, rate = "500/s" }
strategy.a = {}
strategy.b = {}
`
	for _, test := range []struct{ old, new, line string }{
		{"replicas = 2", "replicas = 1", `accept.replicas = "1 replica per primary"`},
		{"primaries = 3", "primaries = 2", `accept.quorum = "too few primaries to fail over"`},
		{"zones = 3", "zones = 2", `accept."cluster.zones" = "2 zones"`},
		{"zones = 3", "zones = 3, machines = 6", `accept."cluster.machines" = "6 shared machines"`},
		{"zones = 3", "zones = 3, gossip = false", `accept."cluster.gossip" = "failures are not tested"`},
		{"zones = 3", "zones = 3, replica_no_failover = true", `"no automatic failover"`},
		{"appendonly = true", "appendonly = false", `accept.persistence = "off"`},
		{"to_write = 1", "to_write = 0", `accept."node.min_replicas_to_write" = "0 replicas"`},
		{"event.late", "#", `accept."event late" = "removed"`},
		{"p99 < 20ms", "p99 < 1s", `accept."threshold p99 < 20ms" = "p99 < 1s"`},
		{`"p99 < 20ms", `, "", `accept."threshold p99 < 20ms" = "removed"`},
		{"strategy.b", "#", `accept."strategy b" = "removed"`},
		{"$100/", "100 EUR/", `accept.prices = "not comparable"`},
		{`"20ms"`, `"19ms"`, `accept.duration = "19ms"`},
		{"500/s", "250/s", `accept."less-load w" = "50%"`},
		{"strategy.a", `workload.q = { kind = "queue", keys = "q", rate = "200/s", processing_time = "1ms" }` +
			"\nstrategy.a", `accept."new consumers.utilization{workload:q}" = `},
	} {
		const flags = "--fail-on-warnings"
		base := base
		if strings.Contains(test.new, "gossip") {
			base = strings.Replace(base, needsGossip, "", 1)
		}
		changed := strings.Replace(base, test.old, test.new, 1)
		lines := acceptLines(compareTexts(t, result.StatusFailed, base, changed, flags))
		contains(t, test.new, lines, test.line)
		if c := compareTexts(t, result.StatusPassed, base, lines+changed, flags); c.Approvals == nil {
			t.Errorf("%s: no change is accepted", test.line)
		}
		if c := compareTexts(t, result.StatusPassed, changed, changed, flags); c.Approvals != nil {
			t.Errorf("%s: %+v has outlived the change", test.new, c.Approvals)
		}
	}
	c := compareTexts(t, result.StatusWarned, base, strings.Replace(base, "replicas = 2", "replicas = 1", 1), "")
	if lines := acceptLines(c); lines != "" {
		t.Errorf("a warning that does not fail asks for a line:\n%s", lines)
	}
}

// prepend writes a copy of a scenario with lines at the top.
func prepend(t *testing.T, lines, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return write(t, filepath.Dir(file), "accepted.toml", lines+string(text))
}

func TestWarningsAboutTrafficCanBeAccepted(t *testing.T) {
	tier.Slow(t)
	base := writeApplication(t, request, 1, 2, 3, 4, 5)
	for changed, want := range map[string]string{
		strings.Replace(request, "600", "60000", 1):            `accept."ttl page:*" = "16.7h"`,
		strings.Replace(request, "600", "30", 1):               `accept."ttl page:*" = "30s"`,
		strings.Replace(request, "0,hget,cart:ID,,,\n", "", 1): `accept."pattern-gone cart:*" = "no longer used"`,
		request + "0,get,other:ID,,,\n":                        `accept."undeclared other:*" = "10k assumed keys"`,
		request + request + request:                            `accept."test-length app" = "15 requests"`,
	} {
		const flags = "--no-failures --fail-on-warnings "
		file := writeApplication(t, changed, 1, 2, 3, 4, 5)
		lines := acceptLines(wantChanges(t, result.StatusFailed, flags+base+" "+file))
		contains(t, "the lines", lines, want)
		wantStatus(t, exitPassed, "compare "+flags+base+" "+prepend(t, lines, file))
		if c := wantChanges(t, result.StatusPassed, flags+file+" "+file); c.Approvals != nil {
			t.Errorf("%+v has outlived the change", c.Approvals)
		}
	}
}

// printedLines returns the lines that a report asks to paste.
func printedLines(report string) string {
	return strings.Join(regexp.MustCompile(`(?m)^accept\..*\n`).FindAllString(report, -1), "")
}

// A line must survive the escaping of every format.
func TestPrintedLinesAreAccepted(t *testing.T) {
	tier.Slow(t)
	recording := ""
	for _, key := range []string{"a'b", `a\"b`, `a\\b`, "a.b=c#d", "```", "##[error]x", "<b>&amp;_*", "größe", `a\nb`,
		`a\x1b[2J`, `\xff\xfe`, "a\u202eb", "a  b ", "::x", "day:2026-12-29", "day:2026-12-30",
		strings.Repeat("long ", 40)} {
		recording += fmt.Sprintf(`1.0 [0 127.0.0.1:1] "incr" "%s"`+"\n", key)
	}
	const get = `1.0 [0 127.0.0.1:1] "get" "flags"` + "\n"
	scenario := strings.NewReplacer("traffic.csv", "traffic.txt", "2k/s", "100/s").Replace(application) +
		"[strategy.a]\n[strategy.b]\ncluster.primaries = 4\n"
	version := func(rows string) string {
		dir := t.TempDir()
		write(t, dir, "traffic.txt", strings.Repeat(rows, 5))
		return write(t, dir, "app.toml", scenario)
	}
	before, after := version(get), version(get+recording)
	for _, format := range []string{"text", "markdown"} {
		args := "--no-failures --fail-on-warnings " + before + " "
		lines := printedLines(wantStatus(t, exitFailed, "compare --format "+format+" "+args+after).out)
		if c := wantChanges(t, result.StatusPassed, args+prepend(t, lines, after)); c.UnusedApprovals != nil {
			t.Errorf("%q are unused in:\n%s", c.UnusedApprovals, lines)
		}
	}
}

// Strategies share a line if one size covers them all, and otherwise each has its own.
func TestLinesForSeveralStrategies(t *testing.T) {
	const aof = "node.appendonly = true\ncluster.replicas = 2\n"
	base := strings.Replace(tokens, "node     =", "#", 1) + "[strategy.a]\n" + aof + "[strategy.b]\n" + aof
	changed := strings.Replace(base, aof, "cluster.replicas = 1\nnetwork.latency = '1ms'\n", 1)
	changed = strings.Replace(
		changed,
		aof,
		"cluster.replicas = 0\nnode.appendonly = true\nnode.appendfsync = 'no'\n",
		1,
	)
	lines := acceptLines(compareTexts(t, result.StatusFailed, base, changed, "--fail-on-warnings"))
	contains(t, "the lines", lines, `accept."p99 with a" = "2.`, `accept.replicas = "0 replicas per primary"`,
		`accept.persistence = "off"`, `accept."persistence with b" = "appendfsync no"`)
	compareTexts(t, result.StatusPassed, base, lines+changed, "--fail-on-warnings")
}

func TestToleratedChangeHasALimit(t *testing.T) {
	c := compareTexts(t, result.StatusPassed, tokens, strings.Replace(tokens, "5000", "7000", 1), "--seeds 3")
	m := changeOf(t, c, metric.StoredKeys)
	if m.Change != 0.4 || m.Verdict != result.IsWorse || !m.WithinTolerance || m.Limit != 7500 {
		t.Errorf("got %+v, want 40%% more keys, and a limit of 7500", m)
	}
}

func TestOutageHasACause(t *testing.T) {
	tier.Slow(t)
	dir := t.TempDir()
	base := `slo = ["recovery_time < 6s"]` + strings.Replace(tokens, "2k/s", "200/s", 1)
	args := "--cache " + t.TempDir() + " " + write(t, dir, "base.toml", base) + " "
	for _, test := range []struct {
		old, new string
		setting  patch.Path
		reason   string
	}{
		{"primaries = 3", "primaries = 4", "cluster.placement",
			"zone 0 holds 2 of the 4 primaries, and a failover needs a majority"},
		{"replicas = 1", "replicas = 0", "cluster.replicas", "the primaries have no replicas"},
		{"zones = 3", `zones = 3, placement = { "replica 0.0" = "zone 0" }`, "cluster.placement",
			"shares zone 0 with all of its replicas"},
		{`"500ms"`, `"500ms", refresh_on_error = false`, "client.refresh_on_error",
			"clients reload the slot map neither"},
	} {
		changed := strings.NewReplacer(test.old, test.new, "r6g.large", "r6g.2xlarge").Replace(base)
		c := wantChanges(t, result.StatusFailed, args+write(t, dir, "changed.toml", changed))
		cause := firstOutage(t, c).After.Cause
		if cause == nil || !slices.ContainsFunc(cause.Settings, func(s result.Contributor) bool {
			return s.Path == test.setting && strings.Contains(s.Message, test.reason)
		}) {
			t.Errorf("%s: got the cause %+v, want %s: %s", test.new, cause, test.setting, test.reason)
		}
		if !slices.Contains(metricsThat(c, regress), metric.Cost) {
			t.Errorf("%s: the cost has not regressed", test.new)
		}
		if test.old == "primaries = 3" {
			accepted := write(t, dir, "accepted.toml", acceptLines(c)+changed)
			wantStatus(t, exitPassed, "compare --fail-on-warnings "+args+accepted)
		}
	}
}

func TestLongerOutageFails(t *testing.T) {
	base := `slo = ["cost < 1000", "errors.rate < 90%"]` + tokens +
		"[event.kill]\nat = '80ms'\ndo = 'kill'\nnode = 'primary 0'\n"
	changed := strings.NewReplacer("80ms", "20ms", "r6g.large", "r6g.xlarge").Replace(base)
	dir := t.TempDir() // A saved result cannot be given the earlier crash.
	saved := write(t, dir, "base.json", call("run", "--format", "json", write(t, dir, "base.toml", base)).out)
	c := wantChanges(t, result.StatusFailed, saved+" "+write(t, dir, "changed.toml", changed))
	if got := metricsThat(c, regress); len(got) == 0 || got[0] != metric.OutageLongest {
		t.Errorf("%v regressed, want the longest outage first", got)
	}
	if got := newlyFailing(c.Strategies[0]); len(got) != 1 || got[0].Quantity.Metric != metric.Cost {
		t.Errorf("%+v have begun to fail, want the limit on cost", got)
	}
}

func TestNewWorkloadNeedsOneLine(t *testing.T) {
	const job = `workload.job = { kind = "burst", keys = "e:%d", count = 2000, value_size = "4KB", command = "set", ` +
		`size = 2000, every = "5m", workers = 16, pipeline = 100 }`
	base := edited(lookups, "0.05", "1")
	lines := acceptLines(compareTexts(t, result.StatusFailed, base, base+job, ""))
	if !strings.HasPrefix(lines, `accept."set workload.job" = `) || strings.Count(lines, "\n") != 1 {
		t.Fatalf("got the lines\n%s", lines)
	}
	contains(t, "the line", lines, "; P99 latency rises to ")
	compareTexts(t, result.StatusPassed, base, lines+base+job, "")
	compareTexts(t, result.StatusFailed, base, lines+base+edited(job, "4KB", "8KB"), "")
}

// A change that misses a limit gets its answer at once, and no line that would accept what the skipped tests find.
func TestMissSkipsFailureTests(t *testing.T) {
	tier.Slow(t)
	dir := t.TempDir()
	base := edited(crashing, "errors.rate < 30%", "cost < 1000", "event.crash", "#") + "prices.machine = '$100/month'\n"
	before := write(t, dir, "base.toml", base) + " "
	changed := edited(base, `primaries = 3, replicas = 1`, `primaries = 12, replicas = 0`)
	files := before + write(t, dir, "changed.toml", changed)
	c := wantChanges(t, result.StatusFailed, files)
	if !c.FailuresSkipped || len(c.Strategies[0].Recoveries) > 0 || c.Seeds != 1 {
		t.Errorf("got %d seeds and the recoveries %+v", c.Seeds, c.Strategies[0].Recoveries)
	}
	if out := wantStatus(t, exitFailed, "compare "+files).out; strings.Contains(out, "accept.") {
		t.Errorf("a line is offered:\n%s", out)
	}

	allowed := edited(changed, "cost < 1000", "cost < 2000")
	c = wantChanges(t, result.StatusFailed, before+write(t, dir, "allowed.toml", allowed))
	lines := acceptLines(c)
	contains(t, "the line", lines,
		`accept."set cluster" = "primaries = 12, replicas = 0; no recovery from the loss of a primary, and `)
	c = wantChanges(t, result.StatusWarned, before+write(t, dir, "accepted.toml", lines+allowed))
	if r := recoveryFrom(t, c, result.PrimaryLoss); !r.Accepted {
		t.Errorf("got %+v, want an accepted outage", r)
	}
}

// Harmful traffic postpones the failover tests only until it is accepted.
func TestAcceptedTrafficGetsFailureTests(t *testing.T) {
	tier.Slow(t)
	dir := t.TempDir()
	base := edited(crashing, `"15s"`, `"1s"`, "event.crash", "#")
	const scans = `workload.admin = { kind = "keys", keys = "k:%d", count = 1000, rate = "5/s", mix.scan = 1 }` + "\n"
	before, changed := write(t, dir, "base.toml", base)+" ", edited(base, `"2s"`, `"15s"`)+scans
	files := before + write(t, dir, "changed.toml", changed)
	out := wantStatus(t, exitFailed, "compare "+files).out
	contains(t, "the report", out, "failover tests skipped until the traffic is", `accept."scan-rate SCAN"`)

	lines := acceptLines(wantChanges(t, result.StatusFailed, files))
	c := wantChanges(t, result.StatusFailed, before+write(t, dir, "accepted.toml", lines+changed))
	if r := recoveryFrom(t, c, result.PrimaryLoss); !r.Fails || c.FailuresSkipped {
		t.Errorf("with the lines\n%sgot %+v, want a slower recovery", lines, r)
	}

	// Without replicas, there is no recovery to compare.
	alone := edited(base, "replicas = 1", "replicas = 0")
	accepted := `accept."scan-rate SCAN" = "5 calls per second"` + "\n" + alone + scans
	out = call("compare", write(t, dir, "alone.toml", alone), write(t, dir, "scans.toml", accepted)).out
	contains(t, "the report", out, "the loss of a primary cannot be compared")
}

// The line for a table would also accept whatever the postponed tests find.
func TestPostponedTestsAreNotAcceptedInAdvance(t *testing.T) {
	tier.Slow(t)
	const base = `duration = "1s"
warmup = "0s"
cluster = { primaries = 3, replicas = 1, node_timeout = "2s" }
client = { timeout = "500ms", refresh_interval = "1s" }
workload.app = { kind = "keys", keys = "k:%d", count = 1000, rate = "500/s", mix = { get = 0.5, set = 0.5 } }
`
	dir := t.TempDir()
	before := write(t, dir, "base.toml", base) + " "
	changed := edited(base, "get = 0.5, set = 0.5 }", "get = 0.48, set = 0.5, scan = 0.02 }, wait_replicas = 1")
	lines := acceptLines(wantChanges(t, result.StatusFailed, before+write(t, dir, "changed.toml", changed)))
	c := wantChanges(t, result.StatusFailed, before+write(t, dir, "accepted.toml", lines+changed))
	if r := recoveryFrom(t, c, result.PrimaryLoss); !r.Fails {
		t.Errorf("with the lines\n%sgot %+v, want a lost recovery", lines, r)
	}
}

// No line accepts a limit that is left undecided, so the report must say what else it takes.
func TestUndecidedDefaultIsExplained(t *testing.T) {
	tier.Slow(t)
	dir := t.TempDir()
	before := write(t, dir, "before.toml", edited(crashing, "errors.rate < 30%", "errors.rate < 90%"))
	after := write(t, dir, "after.toml", edited(crashing, "errors.rate < 30%", "errors.rate < 90%", `"2s"`, `"20s"`))
	out := strings.Join(strings.Fields(wantStatus(t, exitFailed, "compare --no-failures "+before+" "+after).out), " ")
	contains(t, "the report", out, "the default limit recovery_time < 60s is undecided", "try --duration ",
		"resolve what is inconclusive")
}

func TestIgnoredSettingIsAWarning(t *testing.T) {
	const base = `duration = "100ms"
warmup = "0s"
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "1k/s", mix.evalsha = 1, script = ["incr"] }
`
	for path, value := range map[string]string{"node.costs.commands.eval": `"300us"`, "node.cpu_period": `"50ms"`} {
		changed := base + path + " = " + value
		w := warningsOf(compareTexts(t, result.StatusWarned, base, changed, ""))
		if len(w) != 1 || w[0].Kind != result.SettingIgnored || w[0].Subject != path {
			t.Errorf("%s: got the warnings %+v", path, w)
		}
		compareTexts(t, result.StatusPassed, changed, changed, "")
		compareTexts(t, result.StatusPassed, changed, base, "")
	}
}
