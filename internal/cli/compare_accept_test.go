package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
)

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

var acceptLine = regexp.MustCompile(`(?m)^accept\..*\n`)

// acceptLines returns the lines that a report asks to paste.
func acceptLines(report string) string { return strings.Join(acceptLine.FindAllString(report, -1), "") }

// compareTexts compares two scenarios without the failover tests, and returns the report on one line per note.
func compareTexts(t *testing.T, want exitStatus, before, after, flags string) string {
	t.Helper()
	dir := t.TempDir()
	files := write(t, dir, "before.toml", before) + " " + write(t, dir, "after.toml", after)
	return wantStatus(t, want, "compare --no-failures --format markdown "+flags+" "+files).out
}

func TestAcceptLineHasASize(t *testing.T) {
	tagged := strings.Replace(tokens, "token:", "{token}:", 1)
	const line = `accept."wide-tag {token}:*" = "5k keys"` + "\n"
	if got := acceptLines(compareTexts(t, exitFailed, tokens, tagged, "")); got != line {
		t.Fatalf("the line is %q", got)
	}
	contains(t, "accepted", compareTexts(t, exitPassed, tokens, line+tagged, "--fail-on-warnings --seed 7"),
		"## Passed with 1 accepted change: wide-tag", "(5k keys)")
	compareTexts(t, exitPassed, tokens, line+strings.Replace(tagged, "5000", "5400", 1), "")
	contains(t, "grown", compareTexts(t, exitFailed, tokens, line+strings.Replace(tagged, "5000", "5600", 1), ""),
		"This exceeds", `"5.6k keys"`)
	for _, value := range []string{"5000", `"5000"`, `"5kB"`} {
		contains(t, value, compareTexts(t, exitFailed, tokens, `accept."wide-tag {token}:*" = `+value+tagged, ""),
			"needs a size with the right unit", line)
	}
	contains(t, "an older form",
		compareTexts(t, exitFailed, tokens, `accept."finding oversized-slot slot 2961" = 1`+tagged, ""),
		"matches no change", line)
}

// The size of a finding is that of its cause, whatever else the message counts or the run does to the keys.
func TestSizeOfAFinding(t *testing.T) {
	for want, oldnew := range map[string][]string{
		`accept."wide-tag {token}:*" = "5k keys"`: {"token:", "{token}:", `"1h"`, `"200ms"`},
		`accept."big-key token:0" = "2MB"`:        {"5000", "20\nvalue_size = '2MB'", "2k/s", "100/s"},
	} {
		changed := strings.NewReplacer(oldnew...).Replace(tokens)
		lines := acceptLines(compareTexts(t, exitFailed, tokens, changed, ""))
		contains(t, "the lines", lines, want)
		compareTexts(t, exitPassed, tokens, lines+changed, "")
	}
}

func TestStaleAcceptLine(t *testing.T) {
	const line = `accept."wide-tag {token}:*" = "5k keys"` + "\n"
	tagged, dir := strings.Replace(tokens, "token:", "{token}:", 1), t.TempDir()
	before := write(t, dir, "before.toml", line+tokens)
	saved := write(t, dir, "before.json", wantStatus(t, exitPassed, "run --format json "+before).out)
	for _, earlier := range []string{before, saved} {
		compare := "compare --no-failures --format markdown " + earlier + " "
		got := wantStatus(t, exitFailed, compare+write(t, dir, "after.toml", line+tagged))
		contains(t, "stale", got.out, "is left from an earlier change", "replace the line with")
		wantStatus(t, exitPassed, compare+write(t, dir, "again.toml", acceptLines(got.out)+tagged))
	}
}

func TestUnusedAcceptLineIsANote(t *testing.T) {
	const lines = `accept.errors.rate = "1%"` + "\n" + `accept."ttl x" = 60`
	contains(t, "new lines", compareTexts(t, exitPassed, tokens, lines+tokens, "--fail-on-warnings"),
		"## Passed: no regression", "the accept line for errors.rate matches no change", "ttl x matches no change")
	contains(t, "old lines", compareTexts(t, exitPassed, lines+tokens, lines+tokens, "--fail-on-warnings"),
		"## Passed: no regression", "2 accept lines from earlier changes can be deleted")
}

// Each warning passes with the line that is printed for it, and none of them outlives its change.
func TestEveryWarningCanBeAccepted(t *testing.T) {
	tier.Slow(t)
	const needsGossip = `node = { appendonly = true, min_replicas_to_write = 1 }
event.late = { at = "19ms", do = "stall", node = "primary 0", block_time = "1us" }`
	const base = `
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
		{" }\n" + needsGossip, ", gossip = false }", `accept."cluster.gossip" = "failures are not tested"`},
		{"zones = 3", "zones = 3, replica_no_failover = true", `"no automatic failover"`},
		{"appendonly = true", "appendonly = false", `accept.persistence = "off"`},
		{"to_write = 1", "to_write = 0", `accept."node.min_replicas_to_write" = "0 replicas"`},
		{"event.late", "#", `accept."event late" = "removed"`},
		{"p99 < 20ms", "p99 < 1s", `accept."threshold p99 < 20ms" = "p99 < 1s"`},
		{`, "errors.rate < 5%"`, "", `accept."threshold errors.rate < 5%" = "removed"`},
		{"strategy.b", "#", `accept."strategy b" = "removed"`},
		{"$100/", "100 EUR/", `accept.prices = "not comparable"`},
		{`"20ms"`, `"25ms"`, `accept.duration = "25ms"`},
		{`"0s"`, `"1ms"`, `accept.warmup = "1ms"`},
		{"strategy.a", `workload.q = { kind = "queue", keys = "q", rate = "200/s", processing_time = "1ms" }` +
			"\nstrategy.a", `accept."new consumers.utilization{workload:q}" = `},
	} {
		const flags = "--fail-on-warnings"
		changed := strings.Replace(base, test.old, test.new, 1)
		lines := acceptLines(compareTexts(t, exitFailed, base, changed, flags))
		contains(t, test.new, lines, test.line)
		contains(
			t,
			test.line,
			compareTexts(t, exitPassed, base, lines+changed, flags),
			"## Passed with",
			" accepted change",
		)
		contains(t, test.new, compareTexts(t, exitPassed, changed, changed, flags), "## Passed: no regression")
	}
	got := compareTexts(t, exitPassed, base, strings.Replace(base, "replicas = 2", "replicas = 1", 1), "")
	if acceptLines(got) != "" {
		t.Errorf("a warning that does not fail asks for a line:\n%s", got)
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
	base := writeApplication(t, request, 1, 2, 3, 4, 5)
	for changed, want := range map[string]string{
		strings.Replace(request, "600", "60000", 1):            `accept."ttl page:*" = "16.7h"`,
		strings.Replace(request, "600", "30", 1):               `accept."ttl page:*" = "30s"`,
		strings.Replace(request, "0,hget,cart:ID,,,\n", "", 1): `accept."pattern-gone cart:*" = "no longer used"`,
		request + "0,get,other:ID,,,\n":                        `accept."undeclared other:*" = "10k assumed keys"`,
		request + request + request:                            `accept."test-length app" = "15 requests"`,
	} {
		const compare = "compare --no-failures --fail-on-warnings "
		file := writeApplication(t, changed, 1, 2, 3, 4, 5)
		lines := acceptLines(wantStatus(t, exitFailed, compare+base+" "+file).out)
		contains(t, "the lines", lines, want)
		wantStatus(t, exitPassed, compare+base+" "+prepend(t, lines, file))
		contains(t, "merged", wantStatus(t, exitPassed, compare+file+" "+file).out, "Passed: no regression")
	}
}

// A line must survive the escaping of every format.
func TestPrintedLinesAreAccepted(t *testing.T) {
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
		compare := "compare --no-failures --fail-on-warnings --format " + format + " " + before + " "
		lines := acceptLines(wantStatus(t, exitFailed, compare+after).out)
		if got := wantStatus(t, exitPassed, compare+prepend(t, lines, after)); strings.Contains(got.out, "matches no") {
			t.Errorf("%s:\n%s", lines, got.out)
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
	lines := acceptLines(compareTexts(t, exitFailed, base, changed, "--fail-on-warnings"))
	contains(t, "the lines", lines, `accept."p99 with a" = "2.`, `accept.replicas = "0 replicas per primary"`,
		`accept.persistence = "off"`, `accept."persistence with b" = "appendfsync no"`)
	compareTexts(t, exitPassed, base, lines+changed, "--fail-on-warnings")
}

func TestToleratedChangeShowsItsLimit(t *testing.T) {
	got := compareTexts(t, exitPassed, tokens, strings.Replace(tokens, "5000", "7000", 1), "--seeds 3")
	contains(t, "the table", got, "| +40% | worse, allowed up to 7500 |")
}

func TestOutageComesBeforeCost(t *testing.T) {
	tier.Slow(t)
	dir := t.TempDir()
	base := `slo = ["recovery_time < 6s"]` + tokens
	compare := "compare --format markdown --cache " + t.TempDir() + " " + write(t, dir, "base.toml", base) + " "
	for _, test := range []struct{ old, new, reason string }{
		{"primaries = 3", "primaries = 4", "zone 0 holds 2 of the 4 primaries, and a failover needs a majority"},
		{"replicas = 1", "replicas = 0", "the primaries have no replicas"},
		{"zones = 3", `zones = 3, placement = { "replica 0.0" = "zone 0" }`, "shares zone 0 with all of its replicas"},
		{`"500ms"`, `"500ms", refresh_on_error = false`, "clients reload the slot map neither"},
	} {
		changed := strings.NewReplacer(test.old, test.new, "r6g.large", "r6g.2xlarge").Replace(base)
		got := wantStatus(t, exitFailed, compare+write(t, dir, "changed.toml", changed))
		heading, _, _ := strings.Cut(got.out, "\n")
		contains(t, test.new, heading, "## Failed: no recovery", test.reason)
		contains(t, test.new, got.out, "accept.cost = ")
		if test.old == "primaries = 3" {
			accepted := write(t, dir, "accepted.toml", acceptLines(got.out)+changed)
			wantStatus(t, exitPassed, compare+"--fail-on-warnings "+accepted)
		}
	}
}

func TestErrorsComeBeforeCost(t *testing.T) {
	base := `slo = ["cost < 1000", "errors.rate < 90%"]` + tokens +
		"[event.kill]\nat = '80ms'\ndo = 'kill'\nnode = 'primary 0'\n"
	changed := strings.NewReplacer("80ms", "20ms", "r6g.large", "r6g.xlarge").Replace(base)
	heading, _, _ := strings.Cut(compareTexts(t, exitFailed, base, changed, ""), "\n")
	contains(t, "the heading", heading, "## Failed: longest outage went from", "primary 0 is down")
}
