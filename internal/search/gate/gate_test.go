package gate

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

const application = `
duration = "100ms"
warmup = "0s"
client.split = "per-slot"
[workload.app]
kind = "application"
file = "traffic.csv"
requests = 40
request_rate = "2k/s"
patterns."user:*" = { count = 2000 }
patterns."seen:*" = { count = 100, elements = 2000 }
`

// recorded parses a scenario whose test repeats some rows. In those, # is the number of the request, ^ that of
// an earlier request, @ one of ten users, and ~ the time.
func recorded(t testing.TB, text, rows string, requests int) *scenario.Scenario {
	t.Helper()
	recording := "command,key,round_trips,size,ttl,elements,time\n"
	for i := range requests {
		ids := strings.NewReplacer("#", fmt.Sprint(100+i), "^", fmt.Sprint(95+i), "@", fmt.Sprint(i%10),
			"~", fmt.Sprint(1_800_000_000+i/10))
		for row := range strings.SplitSeq(ids.Replace(rows), "; ") {
			recording += row + strings.Repeat(",", 6-strings.Count(row, ",")) + "0\n"
		}
	}
	s, err := scenario.Parse("app.toml", []byte(text),
		scenario.Options{Recordings: map[string][]byte{"traffic.csv": []byte(recording)}})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func judge(t testing.TB, before, after *scenario.Scenario) *result.Changes {
	t.Helper()
	return judgeWith(t, simulated, before, after)
}

func judgeWith(t testing.TB, from source, before, after *scenario.Scenario) *result.Changes {
	t.Helper()
	was, is := from(t, before, after)
	return compareSaved(was, is, standard)
}

// A source returns the results to compare for two versions of a scenario.
type source func(t testing.TB, before, after *scenario.Scenario) (was, is *result.Result)

// simulated is the source that users get.
func simulated(t testing.TB, before, after *scenario.Scenario) (was, is *result.Result) {
	t.Helper()
	both := align(t, before, after)
	return run(t, both[0]), run(t, both[1])
}

// aligned is a source of results without metrics, which is enough for the rules about traffic and data.
func aligned(t testing.TB, before, after *scenario.Scenario) (was, is *result.Result) {
	t.Helper()
	both := align(t, before, after)
	return asWritten(t, both[0], both[1])
}

// asWritten is like aligned, for versions whose names, startup entries and test lengths need no aligning.
func asWritten(_ testing.TB, before, after *scenario.Scenario) (was, is *result.Result) {
	describe := func(s *scenario.Scenario) *result.Result {
		settings := &s.Strategies[0].Settings
		r := &result.Result{Strategies: []result.Strategy{{Traffic: settings.Traffic(), Data: settings.Data(),
			Question:   diff.Version{Scenario: s, Strategy: &s.Strategies[0]}.Summary(),
			Safeguards: settings.Safeguards()}}}
		r.Scenario, r.Model = experiment.Describe(s, settings)
		return r
	}
	return describe(before), describe(after)
}

func align(t testing.TB, before, after *scenario.Scenario) [2]*scenario.Scenario {
	t.Helper()
	both, err := Align([2]*scenario.Scenario{before, after}, [2]*result.Result{})
	if err != nil {
		t.Fatal(err)
	}
	return both
}

// accepting returns the result r as it would be if its scenario had the given accept lines.
func accepting(t testing.TB, r *result.Result, lines string) *result.Result {
	t.Helper()
	accepted := *r
	accepted.Scenario.Accept = parse(t, lines+sessions).Accept
	return &accepted
}

// missing returns the names of the failures that are not accepted, and the lines that would accept them.
func missing(c *result.Changes) (names, lines string) {
	for _, a := range c.Approvals {
		if a.State != result.ApprovalGiven && !a.IsWarning {
			names += a.Name + ";"
			lines += a.Line + "\n"
		}
	}
	return strings.TrimSuffix(names, ";"), lines
}

const (
	common = "get,user:@; hget,prefs:@; "
	loop   = "get,p:#1; get,p:#2; get,p:#3; get,p:#4"
	batch  = "mget,p:#1 p:#2 p:#3 p:#4"
	job    = "hset,job:#,,50"
)

// Each harmful change fails under its own name, passes with its approval, and can be undone.
func TestHarmfulTraffic(t *testing.T) {
	for i, test := range []struct{ want, before, after string }{
		{"round-trips p:*", batch, loop},
		{"no-pipeline p:*", "get,p:#1; get,p:#2,0; get,p:#3,0; get,p:#4,0", loop},
		{"hot-key INCR s:7:n", "incr,s:@0:n", "incr,s:@0:n; incr,s:7:n"},
		{"hot-key INCR rl", "get,a:@", "get,a:@; incr,rl; expire,rl,0,,60"},
		{"hot-key SET t:*", "get,a:@", "get,a:@; set,t:~,,1,60"},
		{"hot-tag GET {a}:*", "get,a:@", "get,{a}:@"},
		{"no-ttl job:*", job + "; del,job:#", job},
		{"no-ttl job:*", job + "; (state),job:#,,90,60,1", job + "; expire,job:#,,,60; (state),job:#,,90,,1"},
		{"no-trim z:*", "zadd,z:@,,9; zremrangebyscore,z:@", "zadd,z:@,,9"},
		{"no-trim {q}:b", "rpoplpush,{q}:a {q}:b; lrem,{q}:b", "rpoplpush,{q}:a {q}:b"},
		{"no-trim buf", "rpush,buf,,9; del,buf", "rpush,buf,,9"},
		{"no-ttl last:*", "set,last:@", "set,last:#"},
		{"hot-key INCR hits:*", "get,a:@", "get,a:@; incr,hits:2026-12-29"},
		{"bytes seen:*", "sismember,seen:@", "smembers,seen:@"},
		{"load ZUNIONSTORE seen:*", "zcard,seen:@", "zunionstore,seen:@ seen:@"},
		{"cross-slot XREAD {*}:a", "xread,{@}:a {@}:b", "xread,{@}:a {#}:b"},
	} {
		t.Run(test.want, func(t *testing.T) {
			if i%8 != 0 {
				tier.Slow(t)
			}
			text := strings.Replace(application, "[workload", "strategy.now.expect = 'any'\n[workload", 1)
			before, after := recorded(t, text, common+test.before, 40), recorded(t, text, common+test.after, 40)
			was, is := simulated(t, before, after)
			c := compareSaved(was, is, standard)
			names, lines := missing(c)
			if c.Verdict != result.Fail || names != test.want {
				t.Fatalf("%s with the failures %q", c.Verdict, names)
			}
			for _, m := range c.Strategies[0].Metrics {
				if m.Verdict == result.IsBetter {
					t.Errorf("%s is shown as better", m.Label)
				}
			}
			if c := compareSaved(was, accepting(t, is, lines), standard); c.Verdict != result.Pass {
				t.Errorf("accepted: %+v", c.Approvals)
			}
			if c := judge(t, after, before); c.Verdict != result.Pass {
				t.Errorf("undone: %+v", c.Approvals)
			}
		})
	}
}

func TestHarmlessTraffic(t *testing.T) {
	from := tier.Pick[source](t, aligned, simulated)
	for _, test := range []struct{ name, before, after string }{
		{"the last five jobs are kept", job + "; del,job:#", job + "; del,job:^"},
		{"the server has removed the keys", job + "; del,job:#", job + "; (state),job:#"},
		{"members repeat", "sadd,s:@,,9; srem,s:@", "sadd,s:@,,9; (state),s:@,,90,,1"},
		{"a hot tag is renamed", "get,{mail}:#; incr,{mail}:id", "get,{mail-eu1}:#; incr,{mail-eu1}:id"},
		{"a counter is split", "incr,views", "incr,views:@"},
		{"a new cache", "get,a:@", "get,a:@; set,b:#,,2000,60"},
	} {
		before := recorded(t, application, common+test.before, 40)
		after := recorded(t, application, common+test.after, 40)
		c := judgeWith(t, from, before, after)
		if c.Verdict != result.Pass {
			t.Errorf("%s: %+v", test.name, c.Approvals)
		}
	}
}

// An application with few commands has no others that show the length of its test.
func TestSmallApplications(t *testing.T) {
	for _, test := range []struct{ before, after, want string }{
		{loop + "; get,p:#5", batch + "; get,p:#5", ""},
		{"incr,rl:@", "incr,rl:@; expire,rl:@,,,60", ""},
		{"get,a:#; hget,b:#", strings.Repeat("get,a:#; hget,b:#; ", 9) + "get,a:#", "round-trips a:*"},
		{"get,{app}:c; get,user:@", "get,{app}:c; get,{app}:user:@", "wide-tag {app}:"},
	} {
		got, _ := missing(judge(t, recorded(t, application, test.before, 40), recorded(t, application, test.after, 40)))
		if !strings.HasPrefix(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%s: the failures are %q, want %q", test.after, got, test.want)
		}
	}
}

func TestLongerTest(t *testing.T) {
	before := recorded(t, application, common+batch, 40)
	c := judge(t, before, recorded(t, application, common+batch, 120))
	s := c.Strategies[0]
	if w := s.Traffic[0]; c.Verdict != result.Pass || w.Kind != result.TestLength || w.After != 120 ||
		s.Offered[0] != s.Offered[1] {
		t.Errorf("%s at %v ops/s: %+v", c.Verdict, s.Offered, s.Traffic)
	}
	names, _ := missing(judge(t, before, recorded(t, application, common+"incr,views; "+batch, 120)))
	if names != "hot-key INCR views" {
		t.Errorf("with a new counter, the failures are %q", names)
	}
}

func TestApprovalCoversNothingElse(t *testing.T) {
	tier.Slow(t)
	const base = common + loop + "; zcard,seen:@"
	before := recorded(t, application, base, 40)
	for added, want := range map[string]string{
		"incr,views": "hot-key INCR views",
		"zunionstore,seen:@ seen:@; zinterstore,seen:@ seen:@": "load ZINTERSTORE seen:*;load ZUNIONSTORE seen:*",
		"incr,likes":                "hot-key INCR likes",
		"zunionstore,seen:@ seen:@": "load ZUNIONSTORE seen:*",
	} {
		after := recorded(
			t,
			`accept."hot-key INCR views" = "1 command per request"`+application,
			base+"; incr,views; "+added,
			40,
		)
		if got, _ := missing(judge(t, before, after)); got != want {
			t.Errorf("%s: the failures are %q, want %q", added, got, want)
		}
	}
}

func TestApprovedSetting(t *testing.T) {
	tier.Slow(t)
	slower := func(latency, lines string) *result.Result {
		return run(t, parse(t, lines+"network.latency = '"+latency+"'"+sessions))
	}
	before := run(t, parse(t, sessions))
	_, lines := missing(compareSaved(before, slower("300us", ""), standard))
	for latency, want := range map[string]result.Verdict{"300us": result.Pass, "350us": result.Fail} {
		c := compareSaved(before, slower(latency, lines), standard)
		if c.Verdict != want || strings.Count(lines, "\n") != 1 {
			t.Errorf("%s with\n%s: %s", latency, lines, c.Verdict)
		}
	}
	// The line covers no effects once another setting may have a part in them.
	c := compareSaved(before, slower("300us", lines+"node.costs.speed = 0.1\n"), standard)
	if c.Verdict != result.Fail {
		t.Errorf("with another change: %s", c.Verdict)
	}
	byEffects := slower("300us", "accept = { p99 = '1ms', p50 = '1ms' }\n")
	if c := compareSaved(before, byEffects, standard); c.Verdict != result.Pass {
		t.Errorf("with a line for each effect: %+v", c.Approvals)
	}
}

// BenchmarkComparison compares two versions of the example shop, including failures. It must take under a minute.
func BenchmarkComparison(b *testing.B) {
	shop, err := os.ReadFile("../../../examples/shop/shop.toml")
	if err != nil {
		b.Fatal(err)
	}
	const rows = "set,session:@,,10,1800; get,product:#; hset,cart:@,,10"
	for name, setting := range map[string]string{"traffic": "", "setting": "network.latency = '90us'\n"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				before := recorded(b, string(shop), rows, 150)
				after := recorded(b, setting+string(shop), strings.Replace(rows, "1800", "2000", 1), 150)
				was, is := simulated(b, before, after)
				_, err := Judge(b.Context(), lab.New(lab.Options{}), align(b, before, after),
					[2]*result.Result{was, is}, standard)
				if err != nil {
					b.Fatal(err)
				}
			}
			if each := b.Elapsed() / time.Duration(b.N); each > time.Minute {
				b.Errorf("a comparison takes %v", each)
			}
		})
	}
}
