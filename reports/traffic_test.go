package reports

import (
	"strings"
	"testing"

	"hotslot/result"
)

// commentOn returns the text of the report on a comparison with the given changes.
func commentOn(approvals []result.Approval, traffic ...result.TrafficChange) string {
	strategies := []result.StrategyChanges{{Traffic: traffic}}
	d := Changes(&result.Changes{Approvals: approvals, Strategies: strategies})
	all := d.Title
	for _, b := range d.Blocks {
		for _, l := range b.Lines {
			all += "\n" + l.Text
		}
		all += "\n" + b.Code
	}
	return all
}

func TestWordingOfTraffic(t *testing.T) {
	const fails, warns, noted = result.ChangeFails, result.ChangeWarns, result.ChangeNoted
	const ttl, memory = result.TTLChanged, result.OutOfMemory
	declared := &result.Keyspace{Keys: 1000, Bytes: 300e3, TTL: 600}
	growing := &result.Keyspace{Keys: 300e6, Bytes: 106e9, NewKeys: 5000, TTL: 60_000, IsEvictable: true}
	for want, c := range map[string]result.TrafficChange{
		"Failed: the application now sends KEYS (1 command per request)": {
			Kind: result.MoreKeyless, Level: fails, Command: "KEYS", After: 1},
		"sends FLUSHDB amid its traffic, which erases the data 250 times per second in production. If the test sends " +
			"it, flush only before the traffic": {Kind: result.NewFlush, Level: fails, Command: "FLUSHDB", After: 250},
		"Passed with 1 warning: a new FLUSHDB comes at the start": {
			Kind: result.NewStartFlush, Level: warns, Command: "FLUSHDB"},
		"the test now ends with FLUSHALL, which hides": {Kind: result.NewFinalFlush, Level: warns, Command: "FLUSHALL"},
		"the application sends SELECT of a database other than 0, which production (redis-7.2 cluster) rejects. If " +
			"only the test selects it, make it use database 0": {
			Kind: result.NewRejection, Level: fails, Command: "SELECT", Subject: "redis-7.2 cluster"},
		"5000 per second in production": {Kind: result.MoreConnections, Level: fails, After: 5000},
		"GET on k:* adds load, because each call handles more data": {
			Kind: result.AddedLoad, Level: fails, Command: "GET", Before: 1, After: 1},
		"k:* is no longer trimmed to 5 elements": {Kind: result.LongerTrim, Level: fails, Before: 5},
		"the rate of SCAN went from 0 to 0.2 per second": {
			Kind: result.MoreScans, Level: fails, Command: "SCAN", After: 0.2},
		"the hit ratio of the cache k:* went from 95% to 76%": {
			Kind: result.LostHits, Level: warns, Before: 0.95, After: 0.76},
		"the test no longer uses k:*": {Kind: result.PatternGone, Level: warns},
		"\nrequests = 600\n":          {Kind: result.TestLength, Level: warns, Before: 200, After: 600},

		"\nstartup = [\"KEYS\"]\n": {Kind: result.MoreKeyless, Level: fails, Startup: `startup = ["KEYS"]`},
		"no recorded command matches the startup entry KEYS": {
			Kind: result.StartupIgnored, Level: noted, Subject: "KEYS"},
		"KEYS is declared as startup, but recurs during the test": {
			Kind: result.StartupIgnored, Level: noted, Subject: "KEYS", After: 1},
		"KEYS is declared as startup, but comes amid the traffic": {
			Kind: result.StartupLate, Level: noted, Subject: "KEYS", After: 1},
		"the startup entry KEYS now keeps 400 calls": {
			Kind: result.StartupApplied, Level: noted, Subject: "KEYS", After: 400},

		"the TTL of k:* was removed, so its keys never expire, and volatile-lru can no longer evict them": {
			Kind: ttl, Level: fails, Before: 60, Subject: "volatile-lru", Keyspace: &result.Keyspace{}},
		"writes to k:* no longer set its TTL":   {Kind: ttl, Level: fails, Before: 60, Keyspace: declared},
		"the keys of k:* now expire after 60 s": {Kind: ttl, Level: warns, After: 60},
		"to 3.6 s, so its keys expire sooner\n": {Kind: ttl, Level: warns, Before: 3600, After: 3.6},
		"the TTL of k:* went from 60 s to 10 minutes, so it holds 300 kB (1000 keys × 300 B)": {
			Kind: ttl, Level: warns, Before: 60, After: 600, Keyspace: declared},
		"if its keys grow with the TTL, they take 3 MB. If so, update count, which still gives 300 kB": {
			Kind: ttl, Level: warns, Before: 60, After: 600, Keyspace: declared, Projected: 3e6},
		"they take 3 MB of the 3 GB of memory": {Kind: ttl, Level: warns, Before: 60, After: 600, Keyspace: declared,
			Projected: 3e6, Limit: 3e9, Needed: [2]float64{1e9, 1.003e9}},
		"they take 3 GB, and the data outgrows the 3 GB of memory": {Kind: ttl, Level: warns, Before: 60, After: 6e5,
			Keyspace: declared, Projected: 3e9, Limit: 3e9, Needed: [2]float64{1e9, 4e9}},

		"the data outgrows the 3 GB of memory in the cluster: it needs 107 GB instead of 1 GB, and k:* takes 106 GB " +
			"(5000 new keys per second × 17 hours × 353 B) and is not declared as a cache": {
			Kind: memory, Level: fails, Keyspace: growing, Limit: 3e9, Needed: [2]float64{1e9, 107e9}},
		"the data may outgrow": {Kind: memory, Level: warns, Keyspace: growing},
		"which noeviction does not evict": {
			Kind: memory, Level: fails, Subject: "noeviction", Keyspace: &result.Keyspace{IsCache: true}},
	} {
		c.Pattern = "k:*"
		if got := commentOn(nil, c); !strings.Contains(got, want) {
			t.Errorf("%q is missing from:\n%s", want, got)
		}
	}
}

func TestWordingWithoutChanges(t *testing.T) {
	if got := commentOn(nil); !strings.HasPrefix(got, "Passed: no regression") || strings.Contains(got, "startup") {
		t.Errorf("got:\n%s", got)
	}
}

func TestRenamesShareASentence(t *testing.T) {
	renamed := func(from, to string) result.TrafficChange {
		return result.TrafficChange{Kind: result.PatternRenamed, Level: result.ChangeNoted, Subject: from, Pattern: to}
	}
	got := commentOn(nil, renamed("user:*", "member:*"), renamed("nonce:*", "once:*"))
	if want := "earlier user:* and once:* is compared with the earlier nonce:*"; !strings.Contains(got, want) {
		t.Errorf("%q is missing from:\n%s", want, got)
	}
}

// The warning keeps the first line from listing what is accepted.
func TestAcceptedChangeIsNamedOnce(t *testing.T) {
	got := commentOn([]result.Approval{{Name: "rejected SWAPDB", State: result.ApprovalGiven, IsListed: true}},
		result.TrafficChange{Kind: result.NewRejection, Level: result.ChangeAccepted, Command: "SWAPDB"},
		result.TrafficChange{Kind: result.PatternGone, Level: result.ChangeWarns, Pattern: "k:*"})
	if strings.Count(got, "SWAPDB") != 1 {
		t.Errorf("want the accepted change once in:\n%s", got)
	}
}
