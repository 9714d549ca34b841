package gate

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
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

// parsed holds the scenarios of the variants by their file and their recording, because many tests share one.
var parsed = map[[2]string]*scenario.Scenario{}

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
		all := strings.ReplaceAll(strings.Join(rows, "; "), "#", strconv.Itoa(1000+n))
		for row := range strings.SplitSeq(strings.ReplaceAll(all, "@", strconv.Itoa(n%10)), "; ") {
			if row != "" && row != "none" {
				fields := strings.SplitN(row+",,,,,", ",", 7)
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
	key := [2]string{accept + file, recording.String()}
	if parsed[key] == nil {
		s, err := scenario.Parse("app.toml", []byte(key[0]),
			scenario.Options{Recordings: map[string][]byte{"traffic.csv": []byte(key[1])}})
		if err != nil {
			t.Fatal(err)
		}
		parsed[key] = s
	}
	return parsed[key]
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

// checkEffect checks that a change fails under the given name, or passes if that is empty, and that it meets want
// unless that is nil. If both are given, the change must also pass with the lines that are offered.
func checkEffect(t *testing.T, from source, before, after *scenario.Scenario, failure string, want expectation) {
	t.Helper()
	was, is := from(t, before, after)
	c := compareSaved(was, is, standard)
	names, lines := missing(c)
	isRight := c.Verdict == result.Pass
	if failure != "" {
		leadsCause := strings.Contains(lines, "; "+failure+" ") // The line of a setting names its first effect.
		isRight = c.Verdict == result.Fail && (slices.Contains(strings.Split(names, ";"), failure) || leadsCause)
	}
	if !isRight {
		t.Fatalf("got the failures %q, want %q, in %s", names, failure, describe(c))
	}
	if want != nil && !want(c) {
		t.Fatalf("the expected outcome is missing from %s", describe(c))
	}
	if failure != "" && want != nil {
		if names, _ := missing(compareSaved(was, accepting(t, is, lines), standard)); names != "" {
			t.Errorf("%s remain after accepting\n%s", names, lines)
		}
	}
}

type effectTest struct {
	name          string
	before, after variant
	failure       string
	want          expectation
}

// checkEffects checks the tests. Only the slow tier aligns and simulates their scenarios.
func checkEffects(t *testing.T, tests []effectTest) {
	from := tier.Pick[source](t, asWritten, simulated)
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			checkEffect(t, from, test.before.parse(t, ""), test.after.parse(t, ""), test.failure, test.want)
		})
	}
}

const (
	clustered  = "primaries = 3"
	standalone = `kind = "standalone"`
)

var base variant

func perRequest(n int) int { return 1 + n }

// perProcess divides the requests among eight processes that run one after another.
func perProcess(n int) int { return 1 + n/25 }

func flushes(perSecond float64) expectation {
	return shows(effect{Kind: result.NewFlush, After: perSecond})
}

func TestFlushes(t *testing.T) {
	once := func(rows string) variant { return variant{at: map[int]string{77: rows}} }
	checkEffects(t, []effectTest{
		{"some requests", base, variant{at: every(20, "flushdb")}, "flush FLUSHDB", flushes(250)},
		{"once", base, once("flushall"), "flush FLUSHALL", flushes(25)},
		{"own connection", base, once("flushall,,,,,9"), "flush FLUSHALL", flushes(25)},
		{"after a setup", variant{setup: "flushall"}, once("flushall"), "flush FLUSHALL", nil},
		{"more often", once("flushdb"), variant{at: every(20, "flushdb")}, "flush FLUSHDB", nil},
		{"between connections", variant{connection: perRequest},
			variant{connection: perRequest, at: every(-50, "flushdb")}, "flush FLUSHDB", nil},
		{"unchanged", once("flushdb"), once("flushdb"), "", unchanged},
		{"one more test", variant{at: every(-100, "flushdb")}, variant{at: every(-67, "flushdb")}, "", unchanged},
		{"setup of each node", base, variant{setup: "dbsize; flushall,,,,,7; flushall,,,,,8; flushall"}, "", nil},
		{"setup of each process", base, variant{connection: perProcess, at: every(-25, "flushall")}, "", nil},
		{"teardown of each process", variant{teardown: "flushall"},
			variant{connection: perProcess, at: map[int]string{24: "flushall", 199: "flushall"}}, "", unchanged},
		{"teardown", base, variant{teardown: "flushall"}, "",
			onlyWarns(effect{Kind: result.NewFinalFlush, Command: "FLUSHALL"})},
		{"other teardown", variant{teardown: "flushall"}, variant{teardown: "flushdb"}, "", unchanged},
	})
	_, lines := missing(judgeWith(t, asWritten, base.parse(t, ""), once("flushall").parse(t, "")))
	if want := `accept."flush FLUSHALL" = "25 calls per second"`; !strings.Contains(lines, want) {
		t.Errorf("got %s, want %s", lines, want)
	}
}

func TestFlushAtTheStartOfAProcess(t *testing.T) {
	of := func(command string) expectation {
		return onlyWarns(effect{Kind: result.NewStartFlush, Command: command})
	}
	flushed := variant{setup: "flushall"}
	seeded := func(rows string) variant {
		return variant{setup: "flushall,,,,,9; hset,redirects,40,,,9; " + rows, edits: startup(`"HSET redirects"`)}
	}
	workers := func(rows string) variant {
		return variant{setup: "flushall,,,,,9", connection: func(n int) int { return 1 + n/100 }, at: every(-100, rows)}
	}
	checkEffects(t, []effectTest{
		{"after seeding", seeded(""), seeded("flushdb"), "", of("FLUSHDB")},
		{"like the test's own", seeded(""), seeded("flushall"), "", of("FLUSHALL")},
		{"second worker", workers(""), workers("flushdb"), "", of("FLUSHDB")},
		{"unchanged", workers("flushdb"), workers("flushdb"), "", unchanged},
		{"switched", workers("flushdb"), workers("flushall"), "", unchanged},
		{"first one", base, flushed, "", of("FLUSHALL")},
		{"after the test's own", flushed, variant{setup: "flushall; flushdb"}, "", of("FLUSHDB")},
		{"before the test's own", flushed, variant{setup: "flushdb; flushall"}, "", of("FLUSHDB")},
		{"same command again", flushed, variant{setup: "flushall; flushall"}, "", of("FLUSHALL")},
		{"on its own connection", workers(""), variant{setup: "flushall,,,,,9; flushdb,,,,,8"}, "", of("FLUSHDB")},
		{"twice in each worker", workers("flushdb"), workers("flushdb; flushdb"), "", of("FLUSHDB")},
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
	twoKinds := func(n int) variant {
		v := variant{at: every(-n, "flushall")}
		maps.Copy(v.at, every(n, "flushdb"))
		return v
	}
	checkEffects(t, []effectTest{
		{"other command", suite, suiteWith(every(20, "flushdb")), "flush FLUSHDB", flushes(250)},
		{"other command once", suite, suiteWith(map[int]string{77: "flushdb"}), "flush FLUSHDB", nil},
		{"and one test less", suite, suiteWith(map[int]string{-21: "", 7: "flushdb", 77: "flushdb"}),
			"flush FLUSHDB", nil},
		{"same command", suite, suiteWith(every(20, "flushall")), "flush FLUSHALL", nil},
		{"only in total", twoKinds(40), twoKinds(23), "flush FLUSHALL", nil},
		{"switched", suite, variant{at: every(-20, "flushdb")}, "", unchanged},
		{"partly switched", suite, suiteWith(map[int]string{-21: "flushdb", -41: "flushdb"}), "", unchanged},
		{"switched with more tests", suite, variant{at: every(-17, "flushdb")}, "", unchanged},
		{"shorter tests", suite, variant{at: every(-15, "flushall")}, "", unchanged},
		{"more tests", variant{requests: 60, at: suite.at}, suite, "", nil},
		{"second test", variant{requests: 100, setup: "flushall"}, variant{at: every(-100, "flushall")}, "", nil},
		{"longer test", variant{requests: 100, setup: "flushall"},
			variant{setup: "flushall", at: map[int]string{77: "flushdb"}}, "flush FLUSHDB", nil},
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
			was, is := simulated(t, before, v.parse(t, ""))
			_, lines := missing(compareSaved(was, is, standard))
			c := compareSaved(was, accepting(t, is, lines), standard)
			if c.Verdict != result.Pass || strings.Count(lines, "\n") != 1 {
				t.Errorf("without more load, after accepting\n%s%s", lines, describe(c))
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
		{"SELECT", base, variant{setup: selects}, "rejected SELECT",
			shows(effect{Kind: result.NewRejection, Command: "SELECT", Subject: "redis-7.2 cluster"})},
		{"at start-up", base, variant{setup: sorts, edits: startup(`"SORT {a}list"`)},
			"rejected SORT with BY or GET", nil},
		{"MOVE", base, variant{teardown: "move"}, "rejected MOVE", nil},
		{"SWAPDB", base, variant{teardown: "swapdb"}, "rejected SWAPDB", nil},
		{"COPY", base, variant{teardown: "copy,{a}1 {a}2,,,other-database"}, "rejected COPY with DB", nil},
		{"WATCH", base, variant{each: "watch,,,,other-slots"}, "rejected WATCH across slots", nil},
		{"new cluster", variant{setup: selects, edits: single}, variant{setup: selects}, "rejected SELECT", nil},
		{"newer command", base, variant{setup: "hexpire,redirects", edits: startup(`"HEXPIRE redirects"`)},
			"rejected HEXPIRE", nil},
		{"database 0", base, variant{setup: "select"}, "", unchanged},
		{"standalone", variant{edits: single}, variant{setup: selects, edits: single}, "", unchanged},
		{"switching databases", variant{edits: single}, variant{each: strings.Repeat(selects+"; ", 4), edits: single},
			"round-trips app", nil},
		{"unchanged", variant{setup: selects}, variant{setup: selects}, "", unchanged},
		{"SORT in a slot", variant{edits: valkey}, variant{setup: sorts, edits: valkey}, "", nil},
		{"older recording", variant{isOld: true}, variant{setup: selects}, "",
			onlyWarns(effect{Kind: result.NewRejection, Command: "SELECT"})},
	})
}

func connects(perSecond float64) expectation {
	return shows(effect{Kind: result.MoreConnections, After: perSecond})
}

func TestConnections(t *testing.T) {
	someRequests := func(n int) int { return 1 + n*(n%2) }
	checkEffects(t, []effectTest{
		{"each request", base, variant{connection: perRequest}, "connections app", connects(5000)},
		{"some requests", base, variant{connection: someRequests}, "connections app", connects(2500)},
		{"unchanged", variant{connection: perRequest}, variant{connection: perRequest}, "", unchanged},
		{"large pool", base, variant{connection: func(n int) int { return 1 + n%100 }}, "", unchanged},
		{"processes", base, variant{connection: perProcess}, "", unchanged},
		{"older recording", variant{isOld: true}, variant{connection: perRequest}, "",
			onlyWarns(effect{Kind: result.MoreConnections})},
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
		{"health check", base, variant{each: connect}, "connections app", connects(5000)},
		{"some requests", base, variant{at: every(2, connect)}, "connections app", connects(2500)},
		{"DBSIZE", base, variant{at: every(2, "dbsize,,,,,#")}, "connections app", nil},
		{"unchanged", variant{each: connect}, variant{each: connect}, "", unchanged},
		{"rare", base, variant{at: every(20, connect)}, "", unchanged},
		{"pool", base, variant{setup: idle(1000, 100)}, "", unchanged},
		{"pool that fills slowly", base, variant{at: slowPool}, "", unchanged},
		{"pool of each process", base, variant{connection: perProcess, at: pools}, "", unchanged},
		{"setup of each test", variant{at: every(-4, "flushall")}, variant{at: every(-4, "flushall,,,,,#")},
			"", unchanged},
	})
}

// outgrows expects keys like k to need more than the memory of the cluster.
func outgrows(k result.Keyspace) expectation {
	return shows(effect{Kind: result.OutOfMemory, Level: result.ChangeFails, Keyspace: &k})
}

// holds expects a warning about a longer TTL, after which the keys are like k and cannot grow any further.
func holds(k result.Keyspace) expectation {
	return shows(effect{Kind: result.TTLChanged, Level: result.ChangeWarns, Keyspace: &k},
		func(e effect) bool { return e.Before > 0 && e.After > e.Before && e.Projected == 0 })
}

// mayGrow is the condition that keys would take more memory if their number grew with their TTL.
func mayGrow(e effect) bool { return e.After > e.Before && e.Projected > 0 }

func TestRecordedMemory(t *testing.T) {
	const hour, long = "set,nonce:#,200,3600", "set,nonce:#,200,60000"
	nonces := func(row string, edits ...string) variant { return variant{nonce: row, edits: edits} }
	asCache := []string{`"nonce:*" = {`, `"nonce:*" = { purpose = "cache",`}
	const fits = "set,nonce:#,200,1200" // 6M keys
	const month, huge = "2592000", "set,trace:#,2000,2592000"
	logins := func(n int, ttl, count string) variant {
		return variant{at: every(n, "set,login:#,2000,"+ttl),
			edits: []string{"patterns.redirects", `patterns."login:*".count = ` + count + "\npatterns.redirects"}}
	}
	type keys = result.Keyspace
	mayOutgrow := effect{Kind: result.OutOfMemory, Level: result.ChangeWarns}
	checkEffects(t, []effectTest{
		{"TTL", base, nonces(long), "memory nonce:*", outgrows(keys{NewKeys: 5000, TTL: 60_000})},
		{"size", nonces(fits), nonces("set,nonce:#,390,1200", "1GB", "900MB"), "memory nonce:*", nil},
		{"rate", nonces(fits), nonces(fits, "5k/s", "10k/s"), "memory nonce:*",
			shows(effect{Kind: result.OutOfMemory, Limit: 3e9})},
		{"less memory", nonces(fits), nonces(fits, "1GB", "500MB"), "memory nonce:*", nil},
		{"new pattern", base, variant{each: "hset,trace:#,50; expire,trace:#,,86400"}, "memory trace:*", nil},
		{"further", nonces(hour), nonces(long), "memory nonce:*", nil},
		{"policy", nonces(long, asCache...), nonces(long, append(asCache, "volatile-lru", "noeviction")...),
			"memory nonce:*", shows(effect{Kind: result.OutOfMemory, Subject: "noeviction"},
				func(e effect) bool { return e.Keyspace.IsCache && !e.Keyspace.IsEvictable })},
		{"fits", base, nonces("set,nonce:#,200,600"), "", both(changesTTL(60, 600), holds(keys{Keys: 3e6}))},
		{"cache", nonces("", asCache...), nonces(long, asCache...), "", nil},
		{"as before", nonces(long), nonces(long), "", unchanged},
		{"same users", variant{each: "set,user:@,200,60"}, variant{each: "set,user:@,200,6000000"}, "",
			shows(effect{Kind: result.TTLChanged, Keyspace: &keys{Keys: 1000}})},
		{"one login each", base, logins(20, month, "50_000"), "", unchanged},
		{"many logins", base, logins(8, month, "50_000"), "", unchanged},
		{"a key in every fourth request", base, logins(4, month, "50_000"), "memory login:*",
			outgrows(keys{NewKeys: 1250})},
		{"a key in every sixth request", base, logins(6, month, "50_000"), "memory login:*", nil},
		{"looked up first", base, variant{at: every(3, "get,once:#; set,once:#,200,"+month)}, "memory once:*", nil},
		{"read afterwards", base, variant{at: every(3, "set,once:#,200,"+month+"; get,once:#")}, "",
			shows(mayOutgrow)},
		{"not far over the limit", base, logins(4, "2000", "50_000"), "", onlyWarns(mayOutgrow)},
		{"next to another failure", base, variant{nonce: long, at: logins(4, month, "").at}, "memory login:*", nil},
		{"still in every fourth request", logins(4, month, "50_000"), logins(4, month, "50_000"), "", unchanged},
		{"a key in every other request", base, logins(2, month, "50_000"), "memory login:*",
			outgrows(keys{NewKeys: 2500})},
		{"longer sessions", logins(20, "2592", "50_000"), logins(20, month, "50_000"), "memory login:*",
			outgrows(keys{Keys: 50e6, Bytes: 50e6 * 2160})},
		{"slightly longer sessions", logins(20, "864000", "50_000"), logins(20, month, "50_000"), "",
			holds(keys{Keys: 150_000})},
		{"sessions declared anew", logins(20, "2592", "50_000"), logins(20, month, "90_000"), "",
			holds(keys{Keys: 90_000})},
		{"next to far more data", variant{each: huge}, variant{each: huge, nonce: long}, "memory nonce:*",
			outgrows(keys{Bytes: 300e6 * 336})},
		{"noise in far more data", variant{each: huge}, variant{each: "set,trace:#,2000,2700000"}, "", nil},
		{"noise across a size class", nonces("set,nonce:#,2030,260"), nonces("set,nonce:#,2060,260"), "", unchanged},
		{"the next size class", nonces("set,nonce:#,2030,260"), nonces("set,nonce:#,2400,260"), "memory nonce:*", nil},
		{"a little next to far more", variant{each: huge}, variant{each: huge, nonce: "set,nonce:#,200,90"}, "", nil},
		{"across the limit", nonces("set,nonce:#,200,1700"), nonces("set,nonce:#,200,1855"), "memory nonce:*", nil},
		{"noise across the limit", nonces("set,nonce:#,200,1770"), nonces("set,nonce:#,200,1800"), "",
			shows(mayOutgrow)},
		{"slightly further", nonces(hour), nonces("set,nonce:#,200,3900"), "", unchanged},
		{"deleted", nonces(hour + "; del,nonce:#"), nonces(long + "; del,nonce:#"), "", nil},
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
	longer := effect{Kind: result.TTLChanged, Level: result.ChangeWarns, Limit: 3e9}
	wouldOutgrow := func(e effect) bool { return e.Projected > 1e9 && e.Needed[1] > e.Limit }
	wouldFit := func(e effect) bool { return e.Projected > 1e6 && e.Projected < 1e9 && e.Needed[1] < e.Limit }
	checkEffects(t, []effectTest{
		{"far longer", before, sessions(long, nil), "", shows(longer, wouldOutgrow)},
		{"longer", before, sessions("7200", nil), "", shows(longer, wouldFit)},
		{"logins throughout", before, sessions(long, logins), "memory user:*",
			outgrows(result.Keyspace{NewKeys: 27.8})},
		{"logins that stop", before, sessions(long, early), "", shows(longer, mayGrow)},
		{"logins with logouts", before, sessions(long, every(10, logins[0]+"; del,user:#")), "",
			shows(longer, mayGrow)},
		{"only more logins", before, sessions(hour, every(10, "set,user:#,200,"+hour)), "", unchanged},
		{"shorter", before, sessions("3.6", nil), "", changesTTL(3600, 3.6)},
	})
}

// In the later test, each request has its own page.
func TestHitRatioWithMoreUsers(t *testing.T) {
	const user, once = "set,user:@,200,60", "get,page:#; set,page:#,900,600"
	const newUser, otherCache = "set,user:#,200,60", "get,user:#; set,user:#,200,60"
	before := variant{last: user}
	after := func(read, last string) variant { return variant{read: read, fill: "none", last: last} }
	longer := after(once, user)
	longer.requests = tier.Pick(t, 1000, 4000)
	checkEffects(t, []effectTest{
		{"more users", before, after(once, newUser), "", unchanged},
		{"same users", before, after(once, user), "hit-ratio page:*", nil},
		{"longer test", before, longer, "hit-ratio page:*", nil},
		{"not filled", before, after("get,page:#", newUser), "hit-ratio page:*", nil},
		{"new pattern", before, after(strings.ReplaceAll(once, "#", "@:#"), newUser), "hit-ratio page:*:*", nil},
		{"time in the key", before, after("get,page:#,,,clock-in-key; set,page:#,900,600", newUser),
			"hit-ratio page:*", nil},
		{"two caches", base, after(once, otherCache), "hit-ratio page:*", nil},
	})
}

func TestLoadOfLargerValues(t *testing.T) {
	busy := []string{"5k/s", "40k/s", "5ms", "20ms"}
	before, after := variant{edits: busy}, variant{fill: "set,page:@,90000,600", edits: busy}
	checkEffect(t, simulated, before.parse(t, ""), after.parse(t, ""), "load GET page:*",
		shows(effect{Kind: result.AddedLoad, Before: 1, After: 1}))
}

// The line that accepts the growth of one pattern does not cover another.
func TestMemoryOfEachPattern(t *testing.T) {
	const long = "set,nonce:#,200,60000"
	for each, want := range map[string]string{"set,trace:#,200,40000": "memory trace:*", "set,trace:#,200,5": ""} {
		after := variant{nonce: long, each: each}.parse(t, `accept."memory nonce:*" = "106GB"`)
		if names, _ := missing(judgeWith(t, asWritten, base.parse(t, ""), after)); names != want {
			t.Errorf("%s: got the failures %q, want %q", each, names, want)
		}
	}
}

// hits expects the hit ratio of a cache to fall from one percentage to another.
func hits(before, after float64) expectation {
	return shows(effect{Kind: result.LostHits}, func(e effect) bool {
		return math.Round(100*e.Before) == before && math.Round(100*e.After) == after
	})
}

func TestRecordedHitRatio(t *testing.T) {
	none := hits(95, 0)
	onlyHits := onlyWarns(effect{Kind: result.LostHits, Pattern: "page:*"})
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
			hits(95, 5),
		},
		{"no fill", base, variant{fill: "none"}, "hit-ratio page:*", none},
		{"fills another key", base, variant{fill: "none", each: "set,pages:@,900,600"}, "hit-ratio page:*", none},
		{"tiny TTL", base, variant{fill: "set,page:@,900,0.06"}, "hit-ratio page:*", hits(95, 13)},
		{"deleted", base, variant{fill: "none", each: "set,page:@,900,600; del,page:@"}, "hit-ratio page:*", none},
		{"reads another key", base, variant{read: "get,p:@"}, "hit-ratio p:*", none},
		{"more pages in the test", base, variant{read: "none", fill: "none", at: morePages}, "", unchanged},
		{"more pages of a large cache", edit(large...),
			variant{read: "none", fill: "none", at: morePages, edits: large}, "", unchanged},
		{"fewer hits", base, filling(8), "", both(onlyHits, hits(95, 76))},
		{"fewer hits in a large cache", edit(large...), unfilled, "", hits(95, 57)},
		{"as few hits as before", filling(8), filling(8), "", unchanged},
		{"often invalidated", base, variant{at: every(3, "del,page:@; get,page:@; set,page:@,900,600")}, "",
			onlyHits},
		{"rarely invalidated", base, variant{at: every(50, "del,page:@; get,page:@; set,page:@,900,600")}, "",
			unchanged},
		{"a large cache is not filled", edit(large...), variant{fill: "none", edits: large}, "hit-ratio page:*", none},
		{"a large cache grows", edit(large...), edit("2000", "25_000_000"), "", unchanged},
		{"deny list instead", base, variant{read: "exists,banned:@", fill: "none"}, "",
			shows(effect{Kind: result.PatternGone, Pattern: "page:*"})},
		{"deny list with GET", base, variant{read: "get,banned:@", fill: "none",
			edits: []string{`"page:*"`, `"banned:*"`, notCache[0], ""}}, "", nil},
		{"shorter TTL", base, variant{fill: "set,page:@,900,60"}, "",
			onlyWarns(effect{Kind: result.TTLChanged, Pattern: "page:*"})},
		{"new version", base, variant{read: "get,page:v2:@", fill: "set,page:v2:@,900,600"}, "", nil},
		{"warm server", base, variant{read: "get,page:@,,,existed", fill: "none"}, "", unchanged},
		{"local cache", base, variant{read: "none", fill: "get,page:@; set,page:@,900,600"}, "", unchanged},
		{"not a cache", variant{edits: notCache}, variant{fill: "none", edits: notCache}, "", nil},
	})
}

// offers expects a failure that comes with the startup setting that has the given entries.
func offers(entries string) expectation {
	return shows(effect{Level: result.ChangeFails, Startup: "startup = [" + entries + "]"})
}

// exempts expects a startup entry to have begun to keep some calls from being scaled to production.
func exempts(entry string, calls float64) expectation {
	return shows(effect{Kind: result.StartupApplied, Level: result.ChangeNoted, Subject: entry, After: calls})
}

// These are the expected changes when the gate ignores a startup entry.
var (
	recurs = shows(effect{Kind: result.StartupIgnored, Level: result.ChangeNoted},
		func(e effect) bool { return e.After > 0 })
	isLate = shows(effect{Kind: result.StartupLate, Level: result.ChangeNoted},
		func(e effect) bool { return e.After > 0 })
)

// mentionsStartup reports whether c offers a startup entry, or has a note about one.
func mentionsStartup(c *result.Changes) bool {
	kinds := []result.TrafficChangeKind{result.StartupIgnored, result.StartupLate, result.StartupApplied}
	return shows(effect{}, func(e effect) bool { return e.Startup != "" || slices.Contains(kinds, e.Kind) })(c)
}

func TestStartup(t *testing.T) {
	const load, entry = "hgetall,redirects", `"HGETALL redirects"`
	lookups := variant{each: "hget,redirects"}
	var seeds []string
	for i := range 300 {
		seeds = append(seeds, fmt.Sprintf("hset,item:%d,50; hget,item:%[1]d", i))
	}
	seeded := strings.Join(seeds, "; ")
	checkEffects(t, []effectTest{
		{"offered", lookups, variant{setup: load}, "bytes redirects", offers(entry)},
		{"offered for KEYS", base, variant{setup: "keys"}, "scan KEYS", offers(`"KEYS"`)},
		{"offered for many keys", base, variant{setup: seeded}, "no-ttl item:*",
			offers(`"HGET item:*", "HSET item:*"`)},
		{"declared", lookups, variant{setup: load, edits: startup(entry)}, "", unchanged},
		{"on first use", lookups, variant{at: map[int]string{0: load}, edits: startup(entry)}, "", unchanged},
		{"each process", lookups, variant{connection: perProcess, at: every(-25, load), edits: startup(entry)},
			"", nil},
		{"many keys", base, variant{setup: seeded, edits: startup(`"hset item:*", "hget item:*"`)}, "", nil},
		{"each request", lookups, variant{each: load, edits: startup(entry)}, "bytes redirects", recurs},
		{"some requests", lookups, variant{at: every(40, load), edits: startup(entry)}, "bytes redirects", recurs},
		{"own connection", lookups, variant{at: every(40, load+",,,,9"), edits: startup(entry)},
			"bytes redirects", nil},
		{"each connection", variant{each: lookups.each, connection: perRequest},
			variant{connection: perRequest, at: every(-1, load), edits: startup(entry)}, "bytes redirects", recurs},
		{"other keys each time", base, variant{nonce: "set,nonce:#,200", edits: startup(`"SET nonce:*"`)},
			"no-ttl nonce:*", recurs},
		{"no match", base, edit(startup(entry)...), "",
			shows(effect{Kind: result.StartupIgnored, Subject: "HGETALL redirects"},
				func(e effect) bool { return e.After == 0 })},
	})
	// A declaration for a command that both versions send makes neither look lighter.
	c := judge(t, variant{setup: load}.parse(t, ""), variant{setup: load, edits: startup(entry)}.parse(t, ""))
	if s := c.Strategies[0]; s.Offered[0] != s.Offered[1] || s.Before.Fingerprint != s.After.Fingerprint {
		t.Errorf("the runs differ:\n%s", describe(c))
	}
	if c := judge(t, lookups.parse(t, ""), variant{each: load}.parse(t, "")); mentionsStartup(c) {
		t.Errorf("a command of each request is offered:\n%s", describe(c))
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
			c := judge(t, before, test.v.parse(t, ""))
			isOffered := shows(effect{}, func(e effect) bool { return strings.Contains(e.Startup, `"KEYS"`) })
			if isOffered(c) != test.isStart {
				t.Errorf("wrong offer in %s", describe(c))
			}
			test.v.edits = startup(`"KEYS"`)
			c = judge(t, before, test.v.parse(t, ""))
			if shows(effect{Kind: result.MoreKeyless, Command: "KEYS"})(c) == test.isStart {
				t.Errorf("wrong effect in %s", describe(c))
			}
		})
	}
	applies := exempts("KEYS", 1)
	declared := startup(`"KEYS"`)
	boots := variant{setup: "keys", edits: declared}
	checkEffects(t, []effectTest{
		{"old entry", edit(declared...), variant{at: midway("keys"), edits: declared}, "scan KEYS", isLate},
		{"leak", base, variant{at: midway(repeat(120, "set,audit:%d,300")), edits: startup(`"SET audit:*"`)},
			"no-ttl audit:*", isLate},
		{"new entry and command", base, boots, "", applies},
		{"new entry", variant{setup: "keys"}, boots, "", applies},
		{"new command", edit(declared...), boots, "", applies},
	})
	if c := judge(t, boots.parse(t, ""), boots.parse(t, "")); mentionsStartup(c) {
		t.Errorf("an entry that had an effect before gets a note: %s", describe(c))
	}
}

// The pages of the test are not among those that warm up the cache, so they are still filled when they miss.
func TestWarmUp(t *testing.T) {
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
		{"offered", base, variant{setup: warm(400, 900)}, "bytes page:*", offers(`"SET page:*"`)},
		{"offered for memory", base, unread, "memory tile:*", offers(`"SET tile:*"`)},
		{"declared", base, variant{setup: warm(400, 900), edits: declared}, "", exempts("SET page:*", 400)},
		{"keys recur", edit(noEviction...), variant{setup: warm(200, 200), edits: noEviction}, "", nil},
		{"later calls count", base, variant{setup: warm(400, 900), each: "set,page:@,5000,600", edits: declared},
			"value-size page:*", nil},
		{"amid the traffic", base, variant{at: map[int]string{100: warm(400, 900)}, edits: declared},
			"bytes page:*", nil},
		{"later keys leak", base, variant{setup: "set,nonce:1,200", nonce: "set,nonce:#,200",
			edits: startup(`"SET nonce:*"`)}, "no-ttl nonce:*", recurs},
	})
	v := variant{setup: warm(400, 900), edits: declared}
	if c := judgeWith(t, aligned, v.parse(t, ""), v.parse(t, "")); mentionsStartup(c) {
		t.Errorf("a warm-up gets a note in every comparison: %s", describe(c))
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
	estimates := func(requests float64) expectation {
		return shows(effect{Kind: result.TestLength, Level: result.ChangeWarns, Workload: "app"},
			func(e effect) bool { return math.Round(e.After) == requests })
	}
	loop := variant{each: strings.Repeat("get,user:@; ", 6)}
	checkEffects(t, []effectTest{
		{"raised to hide a loop", base, declaring("600", loop), "round-trips user:*", estimates(200)},
		{"not raised with the test", base, declaring("200", variant{requests: 600}), "", estimates(600)},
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
		{"unused table", variant{each: "hget,fees"}, base, "",
			shows(effect{Kind: result.PatternGone, Pattern: "fees"})},
		{"two renames", base, renamed, "", both(
			shows(effect{Kind: result.PatternRenamed, Pattern: "member:*", Subject: "user:*"}),
			shows(effect{Kind: result.PatternRenamed, Pattern: "once:*", Subject: "nonce:*"}))},
	})
	// An accepted change stays among the changes, and its approval says so, to keep a report from listing it twice.
	after := variant{setup: "swapdb", fill: "set,page:@,900,60"}.parse(t, `accept."rejected SWAPDB" = "rejected"`)
	c := judgeWith(t, asWritten, base.parse(t, ""), after)
	isListed := func(a result.Approval) bool { return a.State == result.ApprovalGiven && a.IsListed }
	isAccepted := shows(effect{Level: result.ChangeAccepted, Command: "SWAPDB"})
	if !isAccepted(c) || !slices.ContainsFunc(c.Approvals, isListed) {
		t.Errorf("want an accepted change with a listed approval in %s", describe(c))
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
	unique := []string{"count = 5000", "count = 60_000\nprefill = 0\npopularity = \"sequential\"",
		"20MB", "3MB", "1m", "10s"}
	cache := []string{"session-store", "cache"}
	list := []string{
		"get = 0.5, setex = 0.5",
		"lpush = 0.5, ltrim = 0.5",
		noTTL,
		"type = 'list'\ngrows = false\nelements = 5",
	}
	ttl := effect{Kind: result.TTLChanged}
	isRemoved := func(e effect) bool { return e.After == 0 && e.Keyspace.TTL == 0 }
	isOverwritten := func(e effect) bool { return e.After == 0 && e.Keyspace.TTL > 0 }
	for _, test := range []struct {
		name         string
		both, change []string
		failure      string
		want         expectation
	}{
		{"TTL removed", nil, []string{noTTL, "", "setex", "set"}, "ttl token:*",
			shows(effect{Kind: result.TTLChanged, Pattern: "token:%d", Subject: "volatile-lru"}, isRemoved)},
		{"removed and renamed", nil, []string{noTTL, "", "setex", "set", "token", "t"}, "ttl t:*",
			shows(ttl, isRemoved)},
		{"TTL overwritten", nil, []string{"setex = 0.5", "setex = 0.1, set = 0.4"}, "ttl token:*",
			shows(ttl, isOverwritten)},
		{"set by EXPIRE", nil, []string{"setex = 0.5", "set = 0.25, expire = 0.25"}, "", nil},
		{"longer TTL", nil, []string{"1m", "1000h"}, "", shows(ttl, mayGrow)},
		{"longer TTL for new keys", unique, []string{"10s", "55s"}, "memory token:*",
			outgrows(result.Keyspace{NewKeys: 1000})},
		{"a little longer", unique, []string{"10s", "20s"}, "", holds(result.Keyspace{TTL: 20})},
		{"evictable", slices.Concat(unique, cache), []string{"10s", "55s"}, "", nil},
		{"first TTL", []string{noTTL, "#", "setex", "set"}, []string{"#", noTTL, "set =", "setex ="}, "",
			both(onlyWarns(effect{Pattern: "token:%d"}), changesTTL(0, 60))},
		{"tiny TTL", cache, []string{"1m", "200ms"}, "hit-ratio token:*", hits(96, 7)},
		{"no trim", list, []string{"lpush = 0.5, ltrim = 0.5", "lpush = 1"}, "trim token:*",
			shows(effect{Kind: result.LongerTrim}, func(e effect) bool { return e.After == 0 })},
		{"SCAN", nil, []string{"get = 0.5", "get = 0.4999, scan = 0.0001"}, "scan-rate SCAN",
			shows(effect{Kind: result.MoreScans, After: 0.2})},
	} {
		t.Run(test.name, func(t *testing.T) {
			before := strings.NewReplacer(test.both...).Replace(tokens)
			after := strings.NewReplacer(test.change...).Replace(before)
			from := tier.Pick[source](t, aligned, simulated)
			if test.failure == "" && slices.Contains(test.change, "10s") { // A run also shows the growth in memory.
				from = aligned
			}
			checkEffect(t, from, parse(t, before), parse(t, after), test.failure, test.want)
		})
	}
}

// sharing returns a scenario whose workloads have the given settings, and share 60,000 keys that start out missing.
func sharing(t *testing.T, workloads ...string) *scenario.Scenario {
	text := "duration = '50ms'\nwarmup = '0s'\nnode = { maxmemory = '20MB' }\n"
	for i, w := range workloads {
		text += fmt.Sprintf("workload.w%d = { kind = 'keys', keys = 's:%%d', count = 60_000, prefill = 0, %s }\n", i, w)
	}
	return parse(t, text)
}

func TestSharedKeys(t *testing.T) {
	const reader = "rate = '1k/s', mix = { get = 1 }"
	writer := func(rate, ttl, size string) string {
		return fmt.Sprintf("rate = '%s/s', ttl = '%s', value_size = '%s', mix = { setex = 1 }", rate, ttl, size)
	}
	brief, lasting := writer("1k", "1s", "5kB"), writer("1k", "1h", "5kB")
	rare, small := writer("10", "1s", "5kB"), writer("1k", "1h", "20B")
	for _, test := range []struct {
		name          string
		before, after []string
		failure       string
		want          expectation
	}{
		{"writer first", []string{brief, reader}, []string{lasting, reader}, "memory s:*", nil},
		{"reader first", []string{reader, brief}, []string{reader, lasting}, "memory s:*", nil},
		{"large values are rare", []string{rare, writer("1k", "1s", "20B")}, []string{rare, small}, "",
			onlyWarns(effect{Kind: result.TTLChanged})},
		{"TTL of the main writer", []string{writer("100", "1h", "20B"), small},
			[]string{writer("100", "1h", "20B"), writer("1k", "10m", "20B")}, "", changesTTL(3600, 600)},
		{"TTL of a minor writer", []string{writer("100", "1h", "20B"), small},
			[]string{writer("100", "10m", "20B"), small}, "", changesTTL(3600, 600)},
		{"rate of a writer", []string{writer("100", "10m", "20B"), small},
			[]string{writer("101", "10m", "20B"), small}, "", unchanged},
	} {
		t.Run(test.name, func(t *testing.T) {
			before, after := sharing(t, test.before...), sharing(t, test.after...)
			from := tier.Pick[source](t, aligned, simulated)
			if test.before[0] == rare { // In a run, shared keys have the largest size that a workload states.
				from = aligned
			}
			checkEffect(t, from, before, after, test.failure, test.want)
		})
	}
}

// A run forecasts that the memory will fill, which is the same fact as the change in the data.
func TestFullMemoryIsReportedOnce(t *testing.T) {
	tier.Slow(t)
	roomy := strings.NewReplacer("50ms", "300ms", "5000", "1_000_000\nprefill = 0\nvalue_size = 5000").Replace(tokens)
	c := judge(t, parse(t, strings.ReplaceAll(roomy, "1m", "1s")), parse(t, roomy))
	isForecast := func(d result.Diagnostic) bool { return d.Rule == rule.OutOfMemory }
	s := c.Strategies[0]
	if !slices.ContainsFunc(s.After.Diagnostics, isForecast) || slices.ContainsFunc(s.NewFindings, isForecast) ||
		!outgrows(result.Keyspace{Pattern: "token:%d"})(c) {
		t.Errorf("got the findings %+v in:\n%s", s.NewFindings, describe(c))
	}
}
