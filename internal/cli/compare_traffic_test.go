package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

const application = `
duration = "50ms"
warmup = "0s"
[workload.app]
kind = "application"
file = "traffic.csv"
requests = 5
request_rate = "2k/s"
patterns."cart:*" = { count = 5000, elements = 20 }
patterns."page:*" = { count = 2000, popularity = "zipf(1.2)" }
patterns."limit:*" = { count = 3000 }
`

// request holds the rows that a test records for the user ID.
const request = `0,evalsha,limit:ID,,,
0,incr,limit:ID,,,true
0,expire,limit:ID,,60,true
0,get,flags,,,
0,set,page:ID,500,600,
0,hget,cart:ID,,,
`

// writeApplication writes the scenario, and a recording with one request for each user.
func writeApplication(t *testing.T, request string, users ...int) string {
	dir, recording := t.TempDir(), "time,command,key,size,ttl,in_script\n"
	for _, user := range users {
		recording += strings.ReplaceAll(request, "ID", fmt.Sprint(user))
	}
	write(t, dir, "traffic.csv", recording)
	return write(t, dir, "app.toml", application)
}

type effect = result.TrafficChange

// wantTraffic checks the first change in traffic that has the level of want, which is the one that a report leads with,
// and returns it. It ignores the command, the pattern and the subject if want has none, and likewise the two numbers.
func wantTraffic(t *testing.T, c *result.Changes, want effect) effect {
	t.Helper()
	all := c.Strategies[0].Traffic
	i := slices.IndexFunc(all, func(e effect) bool { return e.Level == want.Level })
	if i < 0 {
		t.Fatalf("no %s in %+v", want.Level, all)
	}
	got := all[i]
	matches := func(got, want string) bool { return want == "" || got == want }
	hasNames := matches(got.Command, want.Command) && matches(got.Pattern, want.Pattern) &&
		matches(got.Subject, want.Subject)
	hasNumbers := want.Before == 0 && want.After == 0 || got.Before == want.Before && got.After == want.After
	if got.Kind != want.Kind || !hasNames || !hasNumbers {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
	return got
}

const (
	getFlags = "0,get,flags,,,\n"
	getCart  = "0,hget,cart:ID,,,\n"
)

// compareRequest compares request with a copy in which old is replaced, and which other users send.
func compareRequest(t *testing.T, want result.Status, old, new string) *result.Changes {
	t.Helper()
	changed := writeApplication(t, strings.ReplaceAll(request, old, new), 907, 33, 512, 48, 6)
	return wantChanges(t, want, "--no-failures "+writeApplication(t, request, 1, 2, 3, 4, 5)+" "+changed)
}

func TestCompareHarmlessTraffic(t *testing.T) {
	tier.Slow(t)
	const noted, renamed = result.ChangeNoted, result.PatternRenamed
	for _, test := range []struct {
		name, old, new string
		status         result.Status
		want           effect
	}{
		{"other IDs", "", "", result.StatusPassed, effect{}},
		{"another order", request, getCart + strings.TrimSuffix(request, getCart), result.StatusPassed, effect{}},
		{"transaction in one slot", getCart, getCart + "0,exec,cart:ID,,,\n", result.StatusPassed, effect{}},
		{"renamed prefix", "page:", "a:v2:", result.StatusWarned, effect{Kind: result.Undeclared,
			Level: result.ChangeWarns, Subject: `patterns."a:v2:*" = { count = 2000, popularity = "zipf(1.2)" }`}},
		{"renamed hot key", "flags", "features", result.StatusPassed,
			effect{Kind: renamed, Level: noted, Pattern: "features", Subject: "flags"}},
		{"longer TTL", "600", "6000", result.StatusWarned,
			effect{Kind: result.TTLChanged, Level: result.ChangeWarns, Pattern: "page:*", Before: 600, After: 6000}},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := compareRequest(t, test.status, test.old, test.new)
			if test.want.Kind != "" {
				wantTraffic(t, c, test.want)
			}
			if got := metricsThat(c, differ); got != nil {
				t.Errorf("%v changed", got)
			}
		})
	}
}

func TestCompareHarmfulTraffic(t *testing.T) {
	tier.Slow(t)
	leak := effect{Kind: result.KeysLeak, Command: "SET", Pattern: "page:*"}
	for _, test := range []struct {
		name, old, new string
		want           effect
	}{
		{"wide tag", "cart:", "{cart}:", effect{Kind: result.WideTag, Subject: "cart", After: 5000}},
		{"counter", getFlags, getFlags + "0,incr,page:views,,,\n",
			effect{Kind: result.HotKey, Command: "INCR", Pattern: "page:views"}},
		{"lost ID", "cart:ID", "cart:0", effect{Kind: result.HotKey, Command: "HGET", Pattern: "cart:*"}},
		{"N+1", getCart, strings.Repeat(getCart, 9),
			effect{Kind: result.RoundTrips, Command: "HGET", Pattern: "cart:*", Before: 4, After: 12}},
		{"loop in a script", getFlags, strings.Repeat("0,get,limit:ID,,,true\n", 200) + getFlags,
			effect{Kind: result.MoreBytes, Command: "GET", Pattern: "limit:*"}},
		{"lost TTL", "600", "", leak},
		{"renamed without TTL", "page:ID,500,600", "html:ID,500,",
			effect{Kind: result.KeysLeak, Command: "SET", Pattern: "html:*"}},
		{"overwritten TTL", getCart, getCart + "0,set,page:ID,500,,\n", leak},
		{"TTL in a script", "0,expire,limit:ID,,60,true\n", "",
			effect{Kind: result.KeysLeak, Command: "INCR", Pattern: "limit:*"}},
		{"KEYS", getFlags, getFlags + "0,keys,,,,\n", effect{Kind: result.MoreKeyless, Command: "KEYS", After: 1}},
		{"SCAN", getFlags, getFlags + "0,scan,,,,\n", effect{Kind: result.MoreKeyless, Command: "SCAN"}},
		{"cross-slot", "get,flags", "mget,flags page:ID",
			effect{Kind: result.NewCrossSlot, Command: "MGET", Pattern: "flags"}},
		{"cross-slot transaction", getCart, getCart + "0,exec,page:ID cart:ID,,,\n",
			effect{Kind: result.NewCrossSlot, Command: "EXEC", Pattern: "page:*"}},
		{"undeclared key in a script", getFlags, "0,get,flags,,,true\n",
			effect{Kind: result.NewCrossSlot, Command: "EVALSHA", Pattern: "limit:*"}},
		{"GETEX PERSIST", getCart, getCart + "0,getex,page:ID,,persist,\n", leak},
		{"FLUSHALL", getCart, getCart + "0,flushall,,,,\n", effect{Kind: result.NewFlush, Command: "FLUSHALL"}},
		{"large values", "500", "5000",
			effect{Kind: result.LargerValues, Command: "SET", Pattern: "page:*", Before: 500, After: 5000}},
	} {
		t.Run(test.name, func(t *testing.T) {
			test.want.Level = result.ChangeFails
			wantTraffic(t, compareRequest(t, result.StatusFailed, test.old, test.new), test.want)
		})
	}
}

// One of five keys loses its TTL, so 400 values of 500 bytes leak per second.
func TestCompareLeakOfSomeKeys(t *testing.T) {
	const expires = "0,set,page:ID,500,600,\n"
	before := writeApplication(t, expires+"0,set,page:1,500,600,\n", 1, 2, 3, 4, 5)
	after := writeApplication(t, expires+"0,set,page:1,500,,\n", 1, 2, 3, 4, 5)
	traffic := wantChanges(t, result.StatusFailed, "--no-failures --fail-on-warnings "+before+" "+after).
		Strategies[0].Traffic
	i := slices.IndexFunc(traffic, func(c effect) bool { return c.Kind == result.KeysLeak })
	if i < 0 || traffic[i].ByteRate < 400*500 || traffic[i].ByteRate > 400*700 {
		t.Errorf("got %+v, want a leak of 200 kB per second plus overhead", traffic)
	}
}

func TestCompareTrafficByDegree(t *testing.T) {
	tier.Slow(t)
	const scan, keys, fails, warns = "0,scan,,,,\n", "0,keys,,,,\n", result.ChangeFails, result.ChangeWarns
	compare := func(want result.Status, before, after string) *result.Changes {
		t.Helper()
		return wantChanges(t, want, "--no-failures --fail-on-warnings "+
			writeApplication(t, before, 1, 2, 3, 4, 5)+" "+writeApplication(t, after, 1, 2, 3, 4, 5))
	}
	for _, test := range []struct {
		before, after string
		want          effect
	}{
		{request + scan, request + scan + scan,
			effect{Kind: result.MoreKeyless, Level: fails, Command: "SCAN", Before: 1, After: 2}},
		{request + keys, request + keys + scan, effect{Kind: result.MoreKeyless, Level: fails, Command: "SCAN"}},
		{"0,set,page:ID,9,60,\n0,set,page:0,9,,\n", "0,set,page:ID,9,,\n0,set,page:0,9,60,\n",
			effect{Kind: result.KeysLeak, Level: fails, Command: "SET", Pattern: "page:*"}},
		{request, request + "0,set,note:ID,9,,\n",
			effect{Kind: result.KeysLeak, Level: fails, Command: "SET", Pattern: "note:*"}},
		{"0,set,page:ID,10,60,\n", "0,set,page:ID,100,60,\n",
			effect{Kind: result.LargerValues, Level: warns, Before: 10, After: 100}},
		{request, strings.TrimSuffix(request, getCart),
			effect{Kind: result.PatternGone, Level: warns, Pattern: "cart:*"}},
		{request + request + request, request, // A third of the commands are left.
			effect{Kind: result.TestLength, Level: warns, Before: 5, After: 1.66666667}},
	} {
		wantTraffic(t, compare(result.StatusFailed, test.before, test.after), test.want)
	}
	pushed := compare(result.StatusFailed, getCart, getCart+"0,rpush,log,9,,\n").Strategies[0].Traffic
	if !slices.ContainsFunc(pushed, func(e effect) bool {
		return e.Kind == result.ElementsLeak && e.Level == fails && e.Command == "RPUSH" && e.Pattern == "log"
	}) {
		t.Errorf("got %+v, want a list that grows forever", pushed)
	}
	compare(result.StatusPassed, request+scan, request+scan)
}

func TestUndeclaredPattern(t *testing.T) {
	file := writeApplication(t, strings.ReplaceAll(request, "cart:", "basket:"), 1, 2, 3, 4, 5)
	contains(
		t,
		"check",
		wantStatus(t, exitPassed, "check "+file).out,
		`patterns."basket:*" = { count = 10000 }`,
		"no recorded key matches cart:*",
		"20 commands and 20 round trips for 5 requests",
		"[workload.app-basket]",
	)
	const flags = "--no-failures --fail-on-warnings "
	c := wantChanges(t, result.StatusFailed, flags+writeApplication(t, request, 1, 2, 3, 4, 5)+" "+file)
	wantTraffic(t, c, effect{Kind: result.Undeclared, Level: result.ChangeWarns, Pattern: "basket:*"})
	if c.Strategies[0].Fails() {
		t.Errorf("got %+v, want only a warning", c.Approvals)
	}
	c = wantChanges(t, result.StatusPassed, flags+file+" "+file)
	wantTraffic(t, c, effect{Kind: result.Undeclared, Level: result.ChangeNoted, Pattern: "basket:*"})
}

// A capped list does not grow in the simulation, so only the recording shows that it loses its cap.
func TestCappedList(t *testing.T) {
	const push, trim = "0,lpush,feed,10,,\n", "0,ltrim,feed,,,\n"
	capped := writeApplication(t, push+trim, 1, 2, 3, 4, 5)
	if got := wantStatus(t, exitPassed, "run --duration 400ms "+capped); strings.Contains(got.out, "grow") {
		t.Error(got.out)
	}
	c := wantChanges(t, result.StatusFailed, capped+" "+writeApplication(t, push, 1, 2, 3, 4, 5))
	got := wantTraffic(t, c,
		effect{Kind: result.ElementsLeak, Level: result.ChangeFails, Command: "LPUSH", Pattern: "feed"})
	if got.Rate != 2000 || got.ByteRate != 10*2000 || c.Strategies[0].Recoveries != nil {
		t.Errorf("got %+v and %+v, want 2000 elements of 10 bytes per second, and no failover tests",
			got, c.Strategies[0].Recoveries)
	}
	contains(t, "the lines", acceptLines(c), `accept."no-trim feed" = "1 element per request"`)
}

func TestLongerTrim(t *testing.T) {
	trimmedTo := func(length string) string {
		dir := t.TempDir()
		write(t, dir, "traffic.csv", "time,command,key,elements\n0,lpush,feed,1\n0,ltrim,feed,"+length+"\n")
		return write(t, dir, "app.toml", application)
	}
	base := "--no-failures " + trimmedTo("50") + " "
	wantTraffic(t, wantChanges(t, result.StatusWarned, base+trimmedTo("5000")),
		effect{Kind: result.LongerTrim, Level: result.ChangeWarns, Pattern: "feed", Before: 50, After: 5000})
	wantTraffic(t, wantChanges(t, result.StatusFailed, base+trimmedTo("4294967295")), // LTRIM feed 0 -1
		effect{Kind: result.LongerTrim, Level: result.ChangeFails, Pattern: "feed", Before: 50})
}
