package gate

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/result"
)

// pageCache has 3 GB of memory. Its page cache hits 95% of the time, and its nonces take about 100 MB.
const pageCache = `
duration = "5ms"
warmup = "0s"
cluster = { primaries = 3 }
node = { maxmemory = "1GB", maxmemory_policy = "volatile-lru" }
[workload.app]
kind = "application"
file = "traffic.csv"
requests = 200
request_rate = "5k/s"
patterns."page:*" = { count = 2000, purpose = "cache" }
patterns."nonce:*" = { count = 1000 }
patterns."user:*" = { count = 1000 }
patterns.redirects = { elements = 200_000, value_size = 40 }
`

// A variant is a version of the application of pageCache, which makes 200 requests. Its rows have the columns command,
// key, size, ttl, facts and connection. In them, # is the number of the request, and @ one of ten pages or users.
type variant struct {
	setup, teardown string
	read, fill      string         // replace the rows of the page cache; a fill follows the first read of each page
	nonce           string         // replaces the row of the nonce
	last            string         // replaces the read of the user
	each            string         // added to each request
	at              map[int]string // added to some requests
	connection      func(request int) int
	requests        int      // if not 200
	isOld           bool     // the recorder did not name connections
	edits           []string // pairs of old and new text in the scenario
}

func (v variant) parse(t *testing.T, accept string) *scenario.Scenario {
	t.Helper()
	var recording strings.Builder
	recording.WriteString("time,command,key,size,ttl,facts,connection\n")
	add := func(n int, rows ...string) {
		connection := "1"
		if v.isOld {
			connection = ""
		} else if v.connection != nil {
			connection = fmt.Sprint(v.connection(n))
		}
		ids := strings.NewReplacer("#", fmt.Sprint(1000+n), "@", fmt.Sprint(n%10))
		for row := range strings.SplitSeq(ids.Replace(strings.Join(rows, "; ")), "; ") {
			if fields := append(strings.Split(row, ","), "", "", "", "", ""); row != "" && row != "none" {
				fmt.Fprintf(&recording, "0,%s,%s\n", strings.Join(fields[:5], ","), cmp.Or(fields[5], connection))
			}
		}
	}
	add(0, v.setup)
	requests := cmp.Or(v.requests, 200)
	for n := range requests {
		add(n, v.at[-n-1], cmp.Or(v.read, "get,page:@"))
		if n < 10 {
			add(n, cmp.Or(v.fill, "set,page:@,900,600"))
		}
		add(n, cmp.Or(v.nonce, "set,nonce:#,200,60"), cmp.Or(v.last, "get,user:@"), v.each, v.at[n])
	}
	add(requests-1, v.teardown)
	file := strings.NewReplacer(v.edits...).Replace(pageCache)
	file = strings.Replace(file, "requests = 200", fmt.Sprint("requests = ", requests), 1)
	s, err := scenario.Parse("app.toml", []byte(accept+file),
		scenario.Options{Recordings: map[string][]byte{"traffic.csv": []byte(recording.String())}})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// every returns rows for the end of every nth request or, if n is negative, for its start.
func every(n int, rows string) map[int]string {
	at := map[int]string{}
	for i := 0; i < 200; i += max(n, -n) {
		if n < 0 {
			at[-i-1] = rows
		} else {
			at[i] = rows
		}
	}
	return at
}

func edit(pairs ...string) variant { return variant{edits: pairs} }

func startup(entries string) []string {
	return []string{"requests = 200", "requests = 200\nstartup = [" + entries + "]"}
}

// comment returns the text of the report on c.
func comment(c *result.Changes) string {
	d := reports.Changes(c)
	all := d.Title
	for _, b := range d.Blocks {
		for _, l := range b.Lines {
			all += "\n" + l.Text
		}
		all += "\n" + b.Code
	}
	return all
}

// checkEffect checks that a change fails under the given name, or passes if that is empty, and that its comment says
// want. If both are given, the change must also pass with the lines that are offered.
func checkEffect(t *testing.T, before *scenario.Scenario, after func(accept string) *scenario.Scenario,
	failure, want string,
) {
	t.Helper()
	c := judge(t, before, after(""))
	names, lines := missing(c)
	isRight := c.Verdict == result.Pass
	if failure != "" {
		isRight = c.Verdict == result.Fail && slices.Contains(strings.Split(names, ";"), failure)
	}
	if !isRight || !strings.Contains(comment(c), want) {
		t.Fatalf("got the failures %q, want %q and %q in:\n%s", names, failure, want, comment(c))
	}
	if failure != "" && want != "" {
		if names, _ := missing(judge(t, before, after(lines))); names != "" {
			t.Errorf("%s remain after accepting\n%s", names, lines)
		}
	}
}

type effectTest struct {
	name          string
	before, after variant
	failure, want string
}

func checkEffects(t *testing.T, tests []effectTest) {
	first := base.parse(t, "")
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			before := first
			if !reflect.ValueOf(test.before).IsZero() {
				before = test.before.parse(t, "")
			}
			after := func(accept string) *scenario.Scenario { return test.after.parse(t, accept) }
			checkEffect(t, before, after, test.failure, test.want)
		})
	}
}

const (
	unchanged  = "Passed: no regression"
	clustered  = "primaries = 3"
	standalone = `kind = "standalone"`
)

var base variant

func perRequest(n int) int { return 1 + n }

// perProcess divides the requests among eight processes that run one after another.
func perProcess(n int) int { return 1 + n/25 }

func TestFlushes(t *testing.T) {
	tier.Slow(t)
	once := func(rows string) variant { return variant{at: map[int]string{77: rows}} }
	checkEffects(t, []effectTest{
		{"some requests", base, variant{at: every(20, "flushdb")}, "flush FLUSHDB", "250 times per second"},
		{"once", base, once("flushall"), "flush FLUSHALL", "amid its traffic"},
		{"own connection", base, once("flushall,,,,,9"), "flush FLUSHALL", "flush only before the traffic"},
		{"after a setup", variant{setup: "flushall"}, once("flushall"), "flush FLUSHALL", ""},
		{"more often", once("flushdb"), variant{at: every(20, "flushdb")}, "flush FLUSHDB", ""},
		{"between connections", variant{connection: perRequest},
			variant{connection: perRequest, at: every(-50, "flushdb")}, "flush FLUSHDB", ""},
		{"unchanged", once("flushdb"), once("flushdb"), "", unchanged},
		{"one more test", variant{at: every(-100, "flushdb")}, variant{at: every(-67, "flushdb")}, "", unchanged},
		{"setup of each node", base, variant{setup: "dbsize; flushall,,,,,7; flushall,,,,,8; flushall"}, "", ""},
		{"setup of each process", base, variant{connection: perProcess, at: every(-25, "flushall")}, "", ""},
		{"teardown of each process", variant{teardown: "flushall"},
			variant{connection: perProcess, at: map[int]string{24: "flushall", 199: "flushall"}}, "", unchanged},
		{"teardown", base, variant{teardown: "flushall"}, "", "warning: the test now ends with FLUSHALL, which hides"},
		{"other teardown", variant{teardown: "flushall"}, variant{teardown: "flushdb"}, "", unchanged},
	})
	_, lines := missing(judge(t, base.parse(t, ""), once("flushall").parse(t, "")))
	if want := `accept."flush FLUSHALL" = "25 calls per second"`; !strings.Contains(lines, want) {
		t.Errorf("got %s, want %s", lines, want)
	}
}

func TestFlushAtTheStartOfAProcess(t *testing.T) {
	const warning = "warning: a new FLUSH"
	flushed := variant{setup: "flushall"}
	seeded := func(rows string) variant {
		return variant{setup: "flushall,,,,,9; hset,redirects,40,,,9; " + rows, edits: startup(`"HSET redirects"`)}
	}
	workers := func(rows string) variant {
		return variant{setup: "flushall,,,,,9", connection: func(n int) int { return 1 + n/100 }, at: every(-100, rows)}
	}
	checkEffects(t, []effectTest{
		{"after seeding", seeded(""), seeded("flushdb"), "", warning},
		{"like the test's own", seeded(""), seeded("flushall"), "", warning},
		{"second worker", workers(""), workers("flushdb"), "", warning},
		{"unchanged", workers("flushdb"), workers("flushdb"), "", unchanged},
		{"switched", workers("flushdb"), workers("flushall"), "", unchanged},
		{"first one", base, flushed, "", warning + "ALL"},
		{"after the test's own", flushed, variant{setup: "flushall; flushdb"}, "", warning + "DB"},
		{"before the test's own", flushed, variant{setup: "flushdb; flushall"}, "", warning + "DB"},
		{"same command again", flushed, variant{setup: "flushall; flushall"}, "", warning + "ALL"},
		{"on its own connection", workers(""), variant{setup: "flushall,,,,,9; flushdb,,,,,8"}, "", warning + "DB"},
		{"twice in each worker", workers("flushdb"), workers("flushdb; flushdb"), "", warning + "DB"},
		{"twice by the harness", workers(""), variant{setup: "flushall,,,,,9; flushdb,,,,,9"}, "", unchanged},
		{"other command", flushed, variant{setup: "flushdb"}, "", unchanged},
		{"second test", variant{requests: 100, setup: "flushall"},
			variant{connection: workers("").connection, at: every(-100, "flushall")}, "", unchanged},
	})
}

// The suite flushes before each of its ten tests.
func TestFlushesInASuite(t *testing.T) {
	suite := variant{at: every(-20, "flushall")}
	suiteWith := func(at map[int]string) variant {
		v := variant{at: every(-20, "flushall")}
		maps.Copy(v.at, at)
		return v
	}
	both := func(n int) variant {
		v := variant{at: every(-n, "flushall")}
		maps.Copy(v.at, every(n, "flushdb"))
		return v
	}
	checkEffects(t, []effectTest{
		{"other command", suite, suiteWith(every(20, "flushdb")), "flush FLUSHDB", "amid its traffic"},
		{"other command once", suite, suiteWith(map[int]string{77: "flushdb"}), "flush FLUSHDB", ""},
		{"and one test less", suite, suiteWith(map[int]string{-21: "", 7: "flushdb", 77: "flushdb"}),
			"flush FLUSHDB", ""},
		{"same command", suite, suiteWith(every(20, "flushall")), "flush FLUSHALL", ""},
		{"only in total", both(40), both(23), "flush FLUSHALL", ""},
		{"switched", suite, variant{at: every(-20, "flushdb")}, "", unchanged},
		{"partly switched", suite, suiteWith(map[int]string{-21: "flushdb", -41: "flushdb"}), "", unchanged},
		{"switched with more tests", suite, variant{at: every(-17, "flushdb")}, "", unchanged},
		{"shorter tests", suite, variant{at: every(-15, "flushall")}, "", unchanged},
		{"more tests", variant{requests: 60, at: suite.at}, suite, "", ""},
		{"second test", variant{requests: 100, setup: "flushall"}, variant{at: every(-100, "flushall")}, "", ""},
		{"longer test", variant{requests: 100, setup: "flushall"},
			variant{setup: "flushall", at: map[int]string{77: "flushdb"}}, "flush FLUSHDB", ""},
	})
}

// A failure that no run can show says nothing about the load, so its accept line must not excuse that.
func TestAcceptedFailureExcusesNoLoad(t *testing.T) {
	tier.Slow(t)
	const reads = "get,user:@; get,user:@; get,user:@; get,user:@; get,user:@"
	busy := []string{"5k/s", "40k/s", "5ms", "20ms"}
	before := variant{each: reads, edits: busy}.parse(t, "")
	for name, v := range map[string]variant{
		"rejected":    {setup: "select,,,,other-database"},
		"flush":       {at: map[int]string{77: "flushdb"}},
		"connections": {connection: perRequest},
		"leak":        {nonce: "set,nonce:#,200"},
	} {
		t.Run(name, func(t *testing.T) {
			v.each, v.edits = reads, busy
			_, lines := missing(judge(t, before, v.parse(t, "")))
			if c := judge(t, before, v.parse(t, lines)); c.Verdict != result.Pass || strings.Count(lines, "\n") != 1 {
				t.Errorf("without more load, after accepting\n%s%s", lines, comment(c))
			}
			v.each += "; strlen,user:@"
			if names, _ := missing(judge(t, before, v.parse(t, lines))); names != "load STRLEN user:*" {
				t.Errorf("with more load, got the failures %q", names)
			}
		})
	}
}

func TestRejectedCommands(t *testing.T) {
	const selects, sorts = "select,,,,other-database", "sort,{a}list,,,same-slot"
	single, valkey := []string{clustered, standalone}, []string{clustered, `version = "valkey-9"`}
	checkEffects(t, []effectTest{
		{"SELECT", base, variant{setup: selects}, "rejected SELECT", "production (redis-7.2 cluster) rejects"},
		{"at start-up", base, variant{setup: sorts, edits: startup(`"SORT {a}list"`)},
			"rejected SORT with BY or GET", ""},
		{"SELECT by the test", base, variant{setup: selects}, "rejected SELECT", "make it use database 0"},
		{"MOVE", base, variant{teardown: "move"}, "rejected MOVE", ""},
		{"SWAPDB", base, variant{teardown: "swapdb"}, "rejected SWAPDB", ""},
		{"COPY", base, variant{teardown: "copy,{a}1 {a}2,,,other-database"}, "rejected COPY with DB", ""},
		{"WATCH", base, variant{each: "watch,,,,other-slots"}, "rejected WATCH across slots", ""},
		{"new cluster", variant{setup: selects, edits: single}, variant{setup: selects}, "rejected SELECT", ""},
		{"newer command", base, variant{setup: "hexpire,redirects", edits: startup(`"HEXPIRE redirects"`)},
			"rejected HEXPIRE", ""},
		{"database 0", base, variant{setup: "select"}, "", unchanged},
		{"standalone", variant{edits: single}, variant{setup: selects, edits: single}, "", unchanged},
		{"switching databases", variant{edits: single}, variant{each: strings.Repeat(selects+"; ", 4), edits: single},
			"round-trips app", ""},
		{"unchanged", variant{setup: selects}, variant{setup: selects}, "", unchanged},
		{"SORT in a slot", variant{edits: valkey}, variant{setup: sorts, edits: valkey}, "", ""},
		{"older recording", variant{isOld: true}, variant{setup: selects}, "", "warning: the application sends SELECT"},
	})
}

func TestConnections(t *testing.T) {
	someRequests := func(n int) int { return 1 + n*(n%2) }
	checkEffects(t, []effectTest{
		{"each request", base, variant{connection: perRequest}, "connections app", "5000 per second in production"},
		{"some requests", base, variant{connection: someRequests}, "connections app", "2500 per second"},
		{"unchanged", variant{connection: perRequest}, variant{connection: perRequest}, "", unchanged},
		{"large pool", base, variant{connection: func(n int) int { return 1 + n%100 }}, "", unchanged},
		{"processes", base, variant{connection: perProcess}, "", unchanged},
		{"older recording", variant{isOld: true}, variant{connection: perRequest}, "", "warning"},
	})
}

func TestConnectionsWithoutKeys(t *testing.T) {
	const connect = "(connect),,,,,#"
	idle := func(first, n int) (rows string) {
		for i := range n {
			rows += fmt.Sprintf("(connect),,,,,%d; ", first+i)
		}
		return rows
	}
	slowPool, pools := map[int]string{}, map[int]string{}
	for n := range 80 {
		slowPool[n] = connect
	}
	for n := 0; n < 200; n += 25 {
		pools[-n-1], pools[n] = idle(1000+n, 10), idle(1010+n, 10)
	}
	checkEffects(t, []effectTest{
		{"health check", base, variant{each: connect}, "connections app", "5000 per second in production"},
		{"some requests", base, variant{at: every(2, connect)}, "connections app", "2500 per second"},
		{"DBSIZE", base, variant{at: every(2, "dbsize,,,,,#")}, "connections app", ""},
		{"unchanged", variant{each: connect}, variant{each: connect}, "", unchanged},
		{"rare", base, variant{at: every(20, connect)}, "", unchanged},
		{"pool", base, variant{setup: idle(1000, 100)}, "", unchanged},
		{"pool that fills slowly", base, variant{at: slowPool}, "", unchanged},
		{"pool of each process", base, variant{connection: perProcess, at: pools}, "", unchanged},
		{"setup of each test", variant{at: every(-4, "flushall")}, variant{at: every(-4, "flushall,,,,,#")},
			"", unchanged},
	})
}

func TestRecordedMemory(t *testing.T) {
	tier.Slow(t)
	const hour, long = "set,nonce:#,200,3600", "set,nonce:#,200,60000"
	nonces := func(row string, edits ...string) variant { return variant{nonce: row, edits: edits} }
	asCache := []string{`"nonce:*" = {`, `"nonce:*" = { purpose = "cache",`}
	const fits = "set,nonce:#,200,1200" // 6M keys
	const month, huge = "2592000", "set,trace:#,2000,2592000"
	logins := func(n int, ttl, count string) variant {
		return variant{at: every(n, "set,login:#,2000,"+ttl),
			edits: []string{"patterns.redirects", `patterns."login:*".count = ` + count + "\npatterns.redirects"}}
	}
	checkEffects(t, []effectTest{
		{"TTL", base, nonces(long), "memory nonce:*", "5000 new keys per second × 17 hours"},
		{"size", nonces(fits), nonces("set,nonce:#,390,1200", "1GB", "900MB"), "memory nonce:*", ""},
		{"rate", nonces(fits), nonces(fits, "5k/s", "10k/s"), "memory nonce:*", "outgrows the 3 GB"},
		{"less memory", nonces(fits), nonces(fits, "1GB", "500MB"), "memory nonce:*", ""},
		{"new pattern", base, variant{each: "hset,trace:#,50; expire,trace:#,,86400"}, "memory trace:*", ""},
		{"further", nonces(hour), nonces(long), "memory nonce:*", ""},
		{"policy", nonces(long, asCache...), nonces(long, append(asCache, "volatile-lru", "noeviction")...),
			"memory nonce:*", "which noeviction does not evict"},
		{"fits", base, nonces("set,nonce:#,200,600"), "", "from 60 s to 10 minutes, so it holds"},
		{"cache", nonces("", asCache...), nonces(long, asCache...), "", ""},
		{"as before", nonces(long), nonces(long), "", unchanged},
		{"same users", variant{each: "set,user:@,200,60"}, variant{each: "set,user:@,200,6000000"}, "", "1000 keys"},
		{"one login each", base, logins(20, month, "50_000"), "", unchanged},
		{"many logins", base, logins(8, month, "50_000"), "", unchanged},
		{"a key in every fourth request", base, logins(4, month, "50_000"), "memory login:*", "1250 new keys"},
		{"a key in every sixth request", base, logins(6, month, "50_000"), "memory login:*", ""},
		{"looked up first", base, variant{at: every(3, "get,once:#; set,once:#,200,"+month)}, "memory once:*", ""},
		{"read afterwards", base, variant{at: every(3, "set,once:#,200,"+month+"; get,once:#")}, "", "may outgrow"},
		{"not far over the limit", base, logins(4, "2000", "50_000"), "", "warning: the data may outgrow"},
		{"next to another failure", base, variant{nonce: long, at: logins(4, month, "").at}, "memory login:*", ""},
		{"still in every fourth request", logins(4, month, "50_000"), logins(4, month, "50_000"), "", unchanged},
		{"a key in every other request", base, logins(2, month, "50_000"), "memory login:*", "2500 new keys"},
		{"longer sessions", logins(20, "2592", "50_000"), logins(20, month, "50_000"), "memory login:*", "109 GB"},
		{"slightly longer sessions", logins(20, "864000", "50_000"), logins(20, month, "50_000"), "", "holds 32"},
		{"sessions declared anew", logins(20, "2592", "50_000"), logins(20, month, "90_000"), "", "90,000 keys"},
		{"next to far more data", variant{each: huge}, variant{each: huge, nonce: long}, "memory nonce:*", "106 GB"},
		{"noise in far more data", variant{each: huge}, variant{each: "set,trace:#,2000,2700000"}, "", ""},
		{"noise across a size class", nonces("set,nonce:#,2030,260"), nonces("set,nonce:#,2060,260"), "", unchanged},
		{"the next size class", nonces("set,nonce:#,2030,260"), nonces("set,nonce:#,2400,260"), "memory nonce:*", ""},
		{"a little next to far more", variant{each: huge}, variant{each: huge, nonce: "set,nonce:#,200,90"}, "", ""},
		{"across the limit", nonces("set,nonce:#,200,1620"), nonces("set,nonce:#,200,1770"), "memory nonce:*", ""},
		{"noise across the limit", nonces("set,nonce:#,200,1690"), nonces("set,nonce:#,200,1720"), "", "may outgrow"},
		{"slightly further", nonces(hour), nonces("set,nonce:#,200,3900"), "", unchanged},
		{"deleted", nonces(hour + "; del,nonce:#"), nonces(long + "; del,nonce:#"), "", ""},
	})
}

// Ten users log in at the start, and their sessions are read throughout the test.
func TestTTLOfSessions(t *testing.T) {
	sessions := func(ttl string, later map[int]string) variant {
		v := variant{at: later, edits: []string{`"user:*" = { count = 1000`, `"user:*" = { count = 100_000`}}
		for n := range 10 {
			v.setup += fmt.Sprintf("set,user:%d,200,%s; ", n, ttl)
		}
		return v
	}
	const hour, long = "3600", "3600000"
	before, logins := sessions(hour, nil), every(10, "set,user:#,200,"+long)
	early := maps.Clone(logins)
	maps.DeleteFunc(early, func(n int, _ string) bool { return n > 100 })
	checkEffects(t, []effectTest{
		{"far longer", before, sessions(long, nil), "", "GB, and the data outgrows the 3 GB of memory"},
		{"longer", before, sessions("7200", nil), "", "MB of the 3 GB of memory"},
		{"logins throughout", before, sessions(long, logins), "memory user:*", "27.8 new keys per second"},
		{"logins that stop", before, sessions(long, early), "", "if its keys grow with the TTL"},
		{"logins with logouts", before, sessions(long, every(10, logins[0]+"; del,user:#")), "", "if its keys grow"},
		{"only more logins", before, sessions(hour, every(10, "set,user:#,200,"+hour)), "", unchanged},
		{"shorter", before, sessions("3.6", nil), "", "to 3.6 s, so its keys expire sooner\n"},
	})
}

// In the later test, each request has its own page.
func TestHitRatioWithMoreUsers(t *testing.T) {
	const user, once = "set,user:@,200,60", "get,page:#; set,page:#,900,600"
	const newUser, otherCache = "set,user:#,200,60", "get,user:#; set,user:#,200,60"
	before := variant{last: user}
	after := func(read, last string) variant { return variant{read: read, fill: "none", last: last} }
	longer := after(once, user)
	longer.requests = 4000
	checkEffects(t, []effectTest{
		{"more users", before, after(once, newUser), "", unchanged},
		{"same users", before, after(once, user), "hit-ratio page:*", ""},
		{"longer test", before, longer, "hit-ratio page:*", ""},
		{"not filled", before, after("get,page:#", newUser), "hit-ratio page:*", ""},
		{"new pattern", before, after(strings.ReplaceAll(once, "#", "@:#"), newUser), "hit-ratio page:*:*", ""},
		{"time in the key", before, after("get,page:#,,,clock-in-key; set,page:#,900,600", newUser),
			"hit-ratio page:*", ""},
		{"two caches", base, after(once, otherCache), "hit-ratio page:*", ""},
	})
}

func TestLoadOfLargerValues(t *testing.T) {
	busy := []string{"5k/s", "40k/s", "5ms", "20ms"}
	checkEffects(t, []effectTest{{"reads", variant{edits: busy}, variant{fill: "set,page:@,90000,600", edits: busy},
		"load GET page:*", "GET on page:* adds load, because each call handles more data"}})
}

// The line that accepts the growth of one pattern does not cover another.
func TestMemoryOfEachPattern(t *testing.T) {
	const long = "set,nonce:#,200,60000"
	for each, want := range map[string]string{"set,trace:#,200,40000": "memory trace:*", "set,trace:#,200,5": ""} {
		after := variant{nonce: long, each: each}.parse(t, `accept."memory nonce:*" = "106GB"`)
		if names, _ := missing(judge(t, base.parse(t, ""), after)); names != want {
			t.Errorf("%s: got the failures %q, want %q", each, names, want)
		}
	}
}

func TestRecordedHitRatio(t *testing.T) {
	tier.Slow(t)
	const none = "from 95% to 0%"
	unique := variant{read: "get,page:@:#; set,page:@:#,900,600", fill: "none"}
	notCache := []string{`, purpose = "cache"`, ""}
	large := []string{"2000", "20_000_000"}
	morePages := map[int]string{} // 120 pages, of which 80 are read again
	for n := range 200 {
		morePages[n] = fmt.Sprintf("get,page:%d", n%120)
		if n < 120 {
			morePages[n] += fmt.Sprintf("; set,page:%d,900,600", n)
		}
	}
	filling := func(pages int) variant { // Only some of the ten pages are filled.
		v := variant{fill: "none", at: map[int]string{}}
		for n := range pages {
			v.at[n] = "set,page:@,900,600"
		}
		return v
	}
	unfilled := filling(6)
	unfilled.edits = large
	checkEffects(t, []effectTest{
		{"number in the key", base, unique, "hit-ratio page:*:*", none},
		{"unlike its earlier version", base,
			variant{read: "hgetall,p:@:#; hset,p:@:#,900; expire,p:@:#,,600", fill: "none"}, "hit-ratio p:*:*", none},
		{
			"time in the key",
			variant{edits: []string{"2000", "100_000"}},
			variant{
				read:  "get,page:@,,,clock-in-key",
				edits: []string{"2000", "100_000"},
			},
			"hit-ratio page:*",
			"to 5%",
		},
		{"no fill", base, variant{fill: "none"}, "hit-ratio page:*", none},
		{"fills another key", base, variant{fill: "none", each: "set,pages:@,900,600"}, "hit-ratio page:*", none},
		{"tiny TTL", base, variant{fill: "set,page:@,900,0.06"}, "hit-ratio page:*", "to 13%"},
		{"deleted", base, variant{fill: "none", each: "set,page:@,900,600; del,page:@"}, "hit-ratio page:*", none},
		{"reads another key", base, variant{read: "get,p:@"}, "hit-ratio p:*", none},
		{"more pages in the test", base, variant{read: "none", fill: "none", at: morePages}, "", unchanged},
		{"more pages of a large cache", edit(large...),
			variant{read: "none", fill: "none", at: morePages, edits: large}, "", unchanged},
		{"fewer hits", base, filling(8), "", "warning: the hit ratio of the cache page:* went from 95% to 76%"},
		{"fewer hits in a large cache", edit(large...), unfilled, "", "from 95% to 57%"},
		{"as few hits as before", filling(8), filling(8), "", unchanged},
		{"often invalidated", base, variant{at: every(3, "del,page:@; get,page:@; set,page:@,900,600")}, "",
			"warning: the hit ratio"},
		{"rarely invalidated", base, variant{at: every(50, "del,page:@; get,page:@; set,page:@,900,600")}, "",
			unchanged},
		{"a large cache is not filled", edit(large...), variant{fill: "none", edits: large}, "hit-ratio page:*", none},
		{"a large cache grows", edit(large...), edit("2000", "25_000_000"), "", unchanged},
		{"deny list instead", base, variant{read: "exists,banned:@", fill: "none"}, "", "no longer uses page:*"},
		{"deny list with GET", base, variant{read: "get,banned:@", fill: "none",
			edits: []string{`"page:*"`, `"banned:*"`, notCache[0], ""}}, "", ""},
		{"shorter TTL", base, variant{fill: "set,page:@,900,60"}, "", "warning: the TTL of page:*"},
		{"new version", base, variant{read: "get,page:v2:@", fill: "set,page:v2:@,900,600"}, "", ""},
		{"warm server", base, variant{read: "get,page:@,,,existed", fill: "none"}, "", unchanged},
		{"local cache", base, variant{read: "none", fill: "get,page:@; set,page:@,900,600"}, "", unchanged},
		{"not a cache", variant{edits: notCache}, variant{fill: "none", edits: notCache}, "", ""},
	})
}

func TestStartup(t *testing.T) {
	tier.Slow(t)
	const load, entry, line = "hgetall,redirects", `"HGETALL redirects"`, `startup = ["HGETALL redirects"]`
	lookups := variant{each: "hget,redirects"}
	var seeds []string
	for i := range 300 {
		seeds = append(seeds, fmt.Sprintf("hset,item:%d,50; hget,item:%[1]d", i))
	}
	seeded := strings.Join(seeds, "; ")
	checkEffects(t, []effectTest{
		{"offered", lookups, variant{setup: load}, "bytes redirects", line},
		{"offered for KEYS", base, variant{setup: "keys"}, "scan KEYS", `startup = ["KEYS"]`},
		{"offered for many keys", base, variant{setup: seeded}, "no-ttl item:*", `["HGET item:*", "HSET item:*"]`},
		{"declared", lookups, variant{setup: load, edits: startup(entry)}, "", unchanged},
		{"on first use", lookups, variant{at: map[int]string{0: load}, edits: startup(entry)}, "", unchanged},
		{"each process", lookups, variant{connection: perProcess, at: every(-25, load), edits: startup(entry)}, "", ""},
		{"many keys", base, variant{setup: seeded, edits: startup(`"hset item:*", "hget item:*"`)}, "", ""},
		{"each request", lookups, variant{each: load, edits: startup(entry)}, "bytes redirects", "recurs during"},
		{"some requests", lookups, variant{at: every(40, load), edits: startup(entry)}, "bytes redirects", "recurs"},
		{"own connection", lookups, variant{at: every(40, load+",,,,9"), edits: startup(entry)}, "bytes redirects", ""},
		{"each connection", variant{each: lookups.each, connection: perRequest},
			variant{connection: perRequest, at: every(-1, load), edits: startup(entry)}, "bytes redirects", "recurs"},
		{"other keys each time", base, variant{nonce: "set,nonce:#,200", edits: startup(`"SET nonce:*"`)},
			"no-ttl nonce:*", "recurs"},
		{"no match", base, edit(startup(entry)...), "", "no recorded command matches the startup entry"},
	})
	// A declaration for a command that both versions send makes neither look lighter.
	c := judge(t, variant{setup: load}.parse(t, ""), variant{setup: load, edits: startup(entry)}.parse(t, ""))
	if s := c.Strategies[0]; s.Offered[0] != s.Offered[1] || s.Before.Fingerprint != s.After.Fingerprint {
		t.Errorf("the runs differ:\n%s", comment(c))
	}
	if c := judge(t, lookups.parse(t, ""), variant{each: load}.parse(t, "")); strings.Contains(comment(c), "startup") {
		t.Errorf("a command of each request is offered:\n%s", comment(c))
	}
}

// An entry is honored, and offered, only for a command at the start of a process.
func TestStartupAmidTraffic(t *testing.T) {
	tier.Slow(t)
	repeat := func(n int, row string) (rows string) {
		for i := range n {
			rows += fmt.Sprintf(row+"; ", i)
		}
		return rows
	}
	midway := func(rows string) map[int]string { return map[int]string{-101: rows} }
	twoAtOnce := func(n int) int { return 1 + n/100*(1-n%2) } // The second process joins midway.
	for _, test := range []struct {
		name    string
		v       variant
		isStart bool
	}{
		{"midway", variant{at: midway("keys")}, false},
		{"at the end", variant{teardown: "keys"}, false},
		{"own connection", variant{at: midway("keys,,,,,9")}, false},
		{"the harness's connection", variant{setup: "flushall,,,,,9", at: midway("keys,,,,,9")}, false},
		{"a request's connection", variant{connection: perRequest, at: midway("keys")}, false},
		{"amid a process", variant{connection: perProcess, at: map[int]string{110: "keys"}}, false},
		{"only writes", variant{read: "set,page:@,900,600", last: "none", at: midway("keys")}, false},
		{"after a flush", variant{setup: "flushall; dbsize; keys"}, true},
		{"after seeding", variant{setup: repeat(100, "set,page:%d,900,600") + "keys"}, true},
		{"after loading", variant{setup: repeat(100, "get,flag:%d") + "keys"}, true},
		{"later process", variant{connection: perProcess, at: midway("keys")}, true},
		{"later process that seeds",
			variant{connection: perProcess, at: midway(repeat(50, "set,page:%d,900,600") + "keys")}, true},
		{"concurrent process", variant{connection: twoAtOnce, at: midway("keys")}, true},
		{"its second connection", variant{connection: twoAtOnce, at: midway("keys,,,,,9")}, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			before := variant{read: test.v.read, last: test.v.last, connection: test.v.connection}.parse(t, "")
			got := comment(judge(t, before, test.v.parse(t, "")))
			if strings.Contains(got, `"KEYS"]`) != test.isStart {
				t.Errorf("wrong offer in:\n%s", got)
			}
			test.v.edits = startup(`"KEYS"`)
			got = comment(judge(t, before, test.v.parse(t, "")))
			if strings.Contains(got, "now sends KEYS") == test.isStart {
				t.Errorf("wrong effect in:\n%s", got)
			}
		})
	}
	const applies = "startup entry KEYS now keeps 1 call"
	declared := startup(`"KEYS"`)
	boots := variant{setup: "keys", edits: declared}
	checkEffects(t, []effectTest{
		{"old entry", edit(declared...), variant{at: midway("keys"), edits: declared}, "scan KEYS", "comes amid"},
		{"leak", base, variant{at: midway(repeat(120, "set,audit:%d,300")), edits: startup(`"SET audit:*"`)},
			"no-ttl audit:*", "comes amid"},
		{"new entry and command", base, boots, "", applies},
		{"new entry", variant{setup: "keys"}, boots, "", applies},
		{"new command", edit(declared...), boots, "", applies},
	})
	if got := comment(judge(t, boots.parse(t, ""), boots.parse(t, ""))); strings.Contains(got, "startup") {
		t.Errorf("an entry that had an effect before gets a note:\n%s", got)
	}
}

// The pages of the test are not among those that warm up the cache, so they are still filled when they miss.
func TestWarmUp(t *testing.T) {
	const line = `startup = ["SET page:*"]`
	warm := func(keys, size int) (rows string) {
		for i := range keys {
			rows += fmt.Sprintf("set,page:%d,%d,6000; ", 100+i, size)
		}
		return rows
	}
	declared := startup(`"SET page:*"`)
	noEviction := []string{"volatile-lru", "noeviction"}
	unread := variant{setup: strings.ReplaceAll(warm(400, 200), "page", "tile")}
	checkEffects(t, []effectTest{
		{"offered", base, variant{setup: warm(400, 900)}, "bytes page:*", line},
		{"offered for memory", base, unread, "memory tile:*", `startup = ["SET tile:*"]`},
		{"declared", base, variant{setup: warm(400, 900), edits: declared}, "", "now keeps 400 calls"},
		{"keys recur", edit(noEviction...), variant{setup: warm(200, 200), edits: noEviction}, "", ""},
		{"later calls count", base, variant{setup: warm(400, 900), each: "set,page:@,5000,600", edits: declared},
			"value-size page:*", ""},
		{"amid the traffic", base, variant{at: map[int]string{100: warm(400, 900)}, edits: declared},
			"bytes page:*", ""},
		{"later keys leak", base, variant{setup: "set,nonce:1,200", nonce: "set,nonce:#,200",
			edits: startup(`"SET nonce:*"`)}, "no-ttl nonce:*", "recurs"},
	})
	v := variant{setup: warm(400, 900), edits: declared}
	if got := comment(judge(t, v.parse(t, ""), v.parse(t, ""))); strings.Contains(got, "startup") {
		t.Errorf("a warm-up gets a note in every comparison:\n%s", got)
	}
}

func TestDeclaredRequests(t *testing.T) {
	declaring := func(n string, v variant) variant {
		v.edits = []string{"requests = 200", "requests =  " + n}
		return v
	}
	more := func(rows string) variant { // 200 further requests, which send only these rows
		return declaring("400", variant{each: rows})
	}
	loop := variant{each: strings.Repeat("get,user:@; ", 6)}
	checkEffects(t, []effectTest{
		{"raised to hide a loop", base, declaring("600", loop), "round-trips user:*", "\nrequests = 200\n"},
		{"not raised with the test", base, declaring("200", variant{requests: 600}), "", "\nrequests = 600\n"},
		{"raised with the test", base, variant{requests: 600}, "", unchanged},
		{"requests with a new command", base, more("strlen,user:@"), "", unchanged},
		{"requests with a common command", base, more("get,user:@"), "", unchanged},
	})
}

func TestNotes(t *testing.T) {
	table := func(name string) variant {
		return variant{setup: "hgetall," + name, edits: startup(`"HGETALL ` + name + `"`)}
	}
	renamed := variant{nonce: "set,once:#,200,60", last: "get,member:@",
		edits: []string{"nonce:", "once:", "user:", "member:"}}
	checkEffects(t, []effectTest{
		{"renamed start-up table", table("fees"), table("prices"), "", unchanged},
		{"unused table", variant{each: "hget,fees"}, base, "", "no longer uses fees"},
		{"two renames", base, renamed, "", "earlier user:* and once:* is compared with the earlier nonce:*"},
	})
	// The warning about the TTL keeps the first line from listing what is accepted.
	after := variant{setup: "swapdb", fill: "set,page:@,900,60"}.parse(t, `accept."rejected SWAPDB" = "rejected"`)
	if got := comment(judge(t, base.parse(t, ""), after)); strings.Count(got, "SWAPDB") != 1 {
		t.Errorf("want the accepted change once in:\n%s", got)
	}
}

func TestCulpritOfRoundTrips(t *testing.T) {
	pipeline := func(trips int) result.Traffic {
		return result.Traffic{Requests: 100, Commands: 1000, RoundTrips: trips, Patterns: []result.KeyPattern{
			{Name: "a:*", Commands: map[string]result.Usage{"GET": {Calls: 1000, RoundTrips: float64(trips)}}}}}
	}
	for trips, want := range map[int]string{115: "", 1000: "GET"} {
		if got := newPair(pipeline(100), pipeline(trips)).roundTrips()[0].Command; got != want {
			t.Errorf("%d round trips: got the culprit %q, want %q", trips, got, want)
		}
	}
}

const tokens = `
duration = "50ms"
warmup = "0s"
node = { maxmemory = "20MB", maxmemory_policy = "volatile-lru" }
[workload.tokens]
kind = "keys"
purpose = "session-store"
keys = "token:%d"
count = 5000
ttl = "1m"
rate = "2k/s"
mix = { get = 0.5, setex = 0.5 }
`

// What fails in a recording also fails in the settings of an ordinary workload.
func TestEffectsOfSettings(t *testing.T) {
	const noTTL = `ttl = "1m"`
	unique := []string{"count = 5000", "count = 60_000\nprefill = 0", "20MB", "3MB", "1m", "10s"}
	cache := []string{"session-store", "cache"}
	list := []string{
		"get = 0.5, setex = 0.5",
		"lpush = 0.5, ltrim = 0.5",
		noTTL,
		"type = 'list'\ngrows = false\nelements = 5",
	}
	for _, test := range []struct {
		name          string
		both, change  []string
		failure, want string
	}{
		{"TTL removed", nil, []string{noTTL, "", "setex", "set"}, "ttl token:*",
			"the TTL of token:%d was removed, so its keys never expire, and volatile-lru can no longer evict them"},
		{"removed and renamed", nil, []string{noTTL, "", "setex", "set", "token", "t"}, "ttl t:*", "was removed"},
		{"TTL overwritten", nil, []string{"setex = 0.5", "setex = 0.1, set = 0.4"}, "ttl token:*", "no longer set"},
		{"set by EXPIRE", nil, []string{"setex = 0.5", "set = 0.25, expire = 0.25"}, "", ""},
		{"longer TTL", nil, []string{"1m", "1000h"}, "", "update count, which still gives"},
		{"longer TTL for new keys", unique, []string{"10s", "55s"}, "memory token:*", "1000 new keys per second"},
		{"a little longer", unique, []string{"10s", "20s"}, "", "so it holds"},
		{"evictable", slices.Concat(unique, cache), []string{"10s", "55s"}, "", ""},
		{"first TTL", []string{noTTL, "#", "setex", "set"}, []string{"#", noTTL, "set =", "setex ="}, "",
			"warning: the keys of token:%d now expire after 60 s"},
		{"tiny TTL", cache, []string{"1m", "200ms"}, "hit-ratio token:*", "from 96% to 7%"},
		{"no trim", list, []string{"lpush = 0.5, ltrim = 0.5", "lpush = 1"}, "trim token:*", "no longer trimmed"},
		{"SCAN", nil, []string{"get = 0.5", "get = 0.4999, scan = 0.0001"}, "scan-rate SCAN", "0.2 per second"},
	} {
		t.Run(test.name, func(t *testing.T) {
			before := strings.NewReplacer(test.both...).Replace(tokens)
			after := func(accept string) *scenario.Scenario {
				return parse(t, accept+strings.NewReplacer(test.change...).Replace(before))
			}
			checkEffect(t, parse(t, before), after, test.failure, test.want)
		})
	}
}

// sharing returns a scenario whose workloads have the given settings, and share 60,000 keys that start out missing.
func sharing(t *testing.T, accept string, workloads ...string) *scenario.Scenario {
	text := accept + "duration = '50ms'\nwarmup = '0s'\nnode = { maxmemory = '20MB' }\n"
	for i, w := range workloads {
		text += fmt.Sprintf("workload.w%d = { kind = 'keys', keys = 's:%%d', count = 60_000, prefill = 0, %s }\n", i, w)
	}
	return parse(t, text)
}

func TestSharedKeys(t *testing.T) {
	tier.Slow(t)
	const reader = "rate = '1k/s', mix = { get = 1 }"
	writer := func(rate, ttl, size string) string {
		return fmt.Sprintf("rate = '%s/s', ttl = '%s', value_size = '%s', mix = { setex = 1 }", rate, ttl, size)
	}
	brief, lasting := writer("1k", "1s", "5kB"), writer("1k", "1h", "5kB")
	rare, small := writer("10", "1s", "5kB"), writer("1k", "1h", "20B")
	for _, test := range []struct {
		name          string
		before, after []string
		failure, want string
	}{
		{"writer first", []string{brief, reader}, []string{lasting, reader}, "memory s:*", ""},
		{"reader first", []string{reader, brief}, []string{reader, lasting}, "memory s:*", ""},
		{"large values are rare", []string{rare, writer("1k", "1s", "20B")}, []string{rare, small}, "", "warning"},
		{"TTL of the main writer", []string{writer("100", "1h", "20B"), small},
			[]string{writer("100", "1h", "20B"), writer("1k", "10m", "20B")}, "", "from 60 minutes to 10 minutes"},
		{"TTL of a minor writer", []string{writer("100", "1h", "20B"), small},
			[]string{writer("100", "10m", "20B"), small}, "", "from 60 minutes to 10 minutes"},
		{"rate of a writer", []string{writer("100", "10m", "20B"), small},
			[]string{writer("101", "10m", "20B"), small}, "", unchanged},
	} {
		t.Run(test.name, func(t *testing.T) {
			after := func(accept string) *scenario.Scenario { return sharing(t, accept, test.after...) }
			checkEffect(t, sharing(t, "", test.before...), after, test.failure, test.want)
		})
	}
	// A run forecasts that the memory will fill, which is the same fact.
	roomy := strings.NewReplacer("50ms", "300ms", "5000", "1_000_000\nprefill = 0\nvalue_size = 5000").Replace(tokens)
	c := judge(t, parse(t, strings.ReplaceAll(roomy, "1m", "1s")), parse(t, roomy))
	isForecast := func(d result.Diagnostic) bool { return d.Rule == "out-of-memory" }
	if names, _ := missing(c); !slices.ContainsFunc(c.Strategies[0].After.Diagnostics, isForecast) ||
		!strings.Contains(names, "memory token:*") || strings.Contains(names, "out-of-memory") {
		t.Errorf("got the failures %q in:\n%s", names, comment(c))
	}
}
