package reports

import (
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/reports/doc"
	"hotslot/result"
)

// wantText checks that the text of d has each of the parts or, for one that starts with "!", that it does not.
// Any white space matches a single space.
func wantText(t *testing.T, d *doc.Document, parts ...string) {
	t.Helper()
	var b strings.Builder
	if err := d.WriteText(&b, doc.Unwrapped, false); err != nil {
		t.Fatal(err)
	}
	got := strings.Join(strings.Fields(b.String()), " ")
	for _, part := range parts {
		if part, isBanned := strings.CutPrefix(part, "!"); strings.Contains(got, part) == isBanned {
			t.Errorf("contains %q = %v, want %v:\n%s", part, isBanned, !isBanned, &b)
		}
	}
}

func wantTitle(t *testing.T, c *result.Changes, prefix string) {
	t.Helper()
	if got := Changes(c).Title; !strings.HasPrefix(got, prefix) {
		t.Errorf("got the title %q, want %q", got, prefix)
	}
}

// comparison returns a comparison of app.toml with a single strategy.
func comparison(s result.StrategyChanges) *result.Changes {
	s.IsCompared = true
	return &result.Changes{After: result.Scenario{File: "app.toml"}, Strategies: []result.StrategyChanges{s}}
}

// regression returns a metric that got worse by more than the tolerance.
func regression(id metric.ID, unit string, before, after float64) result.MetricChange {
	return result.MetricChange{Metric: id, Label: id.Info().Label, Topic: id.Info().Topic, Unit: unit,
		Before: result.One(before), After: result.One(after), Change: result.Number(after/before - 1),
		Verdict: result.IsWorse}
}

func missedLimit(id metric.ID, expr string) result.Threshold {
	return result.Threshold{Condition: result.Condition{Expr: expr, Quantity: result.QuantityOf(id)},
		Verdict: result.Fail, N: 1}
}

func TestChangesWithoutRegression(t *testing.T) {
	noise := regression(metric.Throughput, "/s", 1000, 999)
	noise.WithinTolerance = true
	c := comparison(result.StrategyChanges{Metrics: []result.MetricChange{noise}, Offered: [2]float64{1000, 999}})
	wantTitle(t, c, "Passed: no regression")
	wantText(t, Changes(c), "no failover tests added", "!METRIC", "!offered load")

	skipped := *c
	skipped.FailuresSkipped, skipped.Seeds = true, 4
	wantText(t, Changes(&skipped), "4 seeds · failover tests skipped", "!no failover tests added")

	c.Strategies[0].Offered = [2]float64{3000, 2000}
	c.Strategies = append(c.Strategies, result.StrategyChanges{Name: "split"})
	wantText(t, Changes(c), "are not compared: split", "the offered load changed")

	recovered := result.Recovery{Recovered: true, Seconds: 2}
	for _, loss := range []result.Loss{result.PrimaryLoss, result.ZoneLoss} {
		c.Strategies[0].Recoveries = append(c.Strategies[0].Recoveries,
			result.RecoveryChange{Loss: loss, Before: recovered, After: recovered})
	}
	wantText(t, Changes(c), "the loss of a primary or a zone", "!no failover tests added")
}

func TestChangesTables(t *testing.T) {
	fewer := regression(metric.StoredKeys, "", 2000, 500)
	fewer.Verdict, fewer.WithinTolerance = result.IsLower, true
	more := regression(metric.StoredKeys, "", 5000, 7000)
	more.Limit, more.WithinTolerance = 7500, true
	lighter := regression(metric.Throughput, "/s", 3000, 2000)
	lighter.Verdict, lighter.WithinTolerance = result.FollowsOfferedLoad, true
	c := comparison(result.StrategyChanges{Name: "baseline", Metrics: []result.MetricChange{fewer, more, lighter}})
	c.Settings = []result.SettingChange{{Path: "network.latency", After: `"130us"`}}
	wantText(t, Changes(c), `network.latency not set "130us"`, "stored keys 2000 500 -75% lower",
		"+40% worse, allowed up to 7500", "follows offered load", "!baseline")
	c.Strategies = append(c.Strategies, result.StrategyChanges{Name: "other"})
	wantText(t, Changes(c), "baseline stored keys 2000")
}

func TestUnconfirmedExpectation(t *testing.T) {
	bound := result.Doubt{Kind: result.LowerBound, Effect: result.Voids, Needs: result.Extent{DurationS: 52, CPUS: 19}}
	miss := result.Miss{Verdict: result.Inconclusive, Doubts: result.Doubts{bound}, IsNew: true}
	wantTitle(t, comparison(result.StrategyChanges{Misses: []result.Miss{miss}}),
		`Inconclusive: the run does not confirm the miss that expect = "miss" declares; `+
			"try --duration 52s (about 20 s of CPU time)")
}

func TestOverloadIsPutInWords(t *testing.T) {
	overload := missedLimit(metric.Overloaded, "overloaded == 0")
	overload.Op = result.Equal
	miss := result.Miss{Verdict: result.Fail, Threshold: &overload, IsNew: true}
	wantTitle(t, comparison(result.StrategyChanges{Misses: []result.Miss{miss}}), "Failed: the system cannot keep up")
}

func TestExtremeChanges(t *testing.T) {
	full := regression(metric.MemoryUtilizationMax, "%", 0.5, 0.99999982)
	full.IsResource = true
	c := comparison(result.StrategyChanges{Metrics: []result.MetricChange{full, regression(metric.P99, "us", 5, 7e5)}})
	wantText(t, Changes(c), "50.0% 100%", "over 1000x")
}

func TestMoreErrorsComeWithTheirOwnCause(t *testing.T) {
	hot := result.Diagnostic{Severity: result.Degraded, Message: "a key is hot", SLOs: []string{"p99 < 1ms"}}
	down := result.Diagnostic{Severity: result.Failing, Message: "primary 0 is down"}
	errors := []result.MetricChange{regression(metric.ErrorsRate, "%", 0.01, 0.02)}
	after := &result.Strategy{Diagnostics: []result.Diagnostic{hot, down}}
	c := comparison(result.StrategyChanges{Metrics: errors, After: after})
	wantText(t, Changes(c), ": primary 0 is down", "!: a key is hot")
	after.Diagnostics = after.Diagnostics[:1]
	wantText(t, Changes(c), "!: a key is hot")
}

// The first line names the most important failure.
func TestOrderOfFailures(t *testing.T) {
	cost := regression(metric.Cost, "", 600, 6000)
	cost.Currency = "$"
	slower := result.RecoveryChange{Loss: result.PrimaryLoss, Fails: true,
		Before: result.Recovery{Recovered: true, Seconds: 2}, After: result.Recovery{Recovered: true, Seconds: 7}}
	finding := func(kind result.RefKind, message string) result.Diagnostic {
		return result.Diagnostic{Subjects: []result.Ref{{Kind: kind, Name: "a"}}, Message: message}
	}
	down := result.Diagnostic{Severity: result.Failing, Message: "primary 0 is down"}
	c := comparison(result.StrategyChanges{After: &result.Strategy{Diagnostics: []result.Diagnostic{down}}})
	s := &c.Strategies[0]
	for _, step := range []struct { // Each step adds a failure that outranks all earlier ones.
		failure any
		want    string
	}{
		{cost, "monthly cost went from $600 to $6,000"},
		{missedLimit(metric.Cost, "cost < 1000"), "cost < 1000 is not met"},
		{regression(metric.P50, "us", 100, 200), "median latency went from 100 µs to 200 µs"},
		{slower, "recovery in 7 s after the loss of the busiest primary (before: recovery in 2 s)"},
		{regression(metric.OutageLongest, "us", 20e3, 80e3), "longest outage went from 20.0 ms to 80.0 ms: primary 0"},
		{finding(result.NodeRef, "a node is full"), "a node is full"},
		{missedLimit(metric.P99, "p99 < 20us"), "p99 < 20us is not met"},
		{missedLimit(metric.ErrorsRate, "errors.rate == 0"), "errors.rate == 0 is not met"},
		{finding(result.KeyRef, "a key is hot"), "a key is hot"},
		{finding(result.TagRef, "a tag is wide"), "a tag is wide"},
		{result.RecoveryChange{Loss: result.ZoneLoss, Fails: true}, "no recovery"},
		{result.TrafficChange{Kind: result.NewCrossSlot, Level: result.ChangeFails}, "a cluster rejects"},
	} {
		switch failure := step.failure.(type) {
		case result.MetricChange:
			s.Metrics = append(s.Metrics, failure)
		case result.Threshold:
			s.Misses = append(s.Misses, result.Miss{Verdict: result.Fail, Threshold: &failure, IsNew: true})
		case result.RecoveryChange:
			s.Recoveries = append(s.Recoveries, failure)
		case result.Diagnostic:
			s.NewFindings = append(s.NewFindings, failure)
		case result.TrafficChange:
			s.Traffic = append(s.Traffic, failure)
		}
		wantTitle(t, c, "Failed: "+step.want)
	}
	s.Reason = "EVALSHA takes most of the time."
	wantText(t, Changes(c), "FINDING EVALSHA takes most of the time.")
}

func TestSuspectedRegression(t *testing.T) {
	m := regression(metric.P99, "us", 200, 2000)
	m.Verdict, m.Suspected, m.WithinTolerance = result.IsUnclear, true, true
	c := comparison(result.StrategyChanges{Metrics: []result.MetricChange{m}})
	wantTitle(t, c, "Passed, but P99 latency went from")
	c = comparison(result.StrategyChanges{NewFindings: []result.Diagnostic{{Message: "k is big", IsSuspected: true}}})
	wantTitle(t, c, "Passed, but k is big, which may be chance")
}

func TestWarningSentences(t *testing.T) {
	const loosened = result.ThresholdLoosened
	added := regression(metric.ConsumersUtilization, "%", 0, 0.5)
	added.Quantity, added.Label, added.WithinTolerance = "q", "consumer utilization (mail)", true
	for want, w := range map[string]result.ChangeWarning{
		"a primary no longer has a replica":        {Kind: result.ReplicasDropped, Before: 1},
		"replicas per primary drop from 2 to 1":    {Kind: result.ReplicasDropped, Before: 2, After: 1},
		"availability zones drop from 3 to 2":      {Kind: result.ZonesDropped, Before: 3, After: 2},
		"p99 < 2ms is missed by more than before":  {Kind: result.AllowedMissWorse, Subject: "p99 < 2ms"},
		"replicas no longer fail over":             {Kind: result.FailoverOff},
		"the strategy sharded is no longer tested": {Kind: result.StrategyRemoved, Subject: "sharded"},
		"the threshold p99 < 2ms was removed":      {Kind: loosened, Subject: "p99 < 2ms"},

		"the threshold p99 < 2ms was loosened to p99 < 2s": {
			Kind: loosened, Subject: "p99 < 2ms", Replacement: "p99 < 2s"},
		"Redis Cluster cannot fail over with fewer than three primaries":  {Kind: result.QuorumLost},
		"the cluster bus is turned off, so failures are no longer tested": {Kind: result.GossipOff},
		"consumer utilization (mail) is 50.0%, with no earlier value":     {Kind: result.MetricAdded, Subject: "q"},
	} {
		c := comparison(result.StrategyChanges{Metrics: []result.MetricChange{added},
			Warnings: []result.ChangeWarning{w, {Kind: result.CostUnknown, Accepted: true}}})
		wantTitle(t, c, "Passed with 1 warning: "+want)
	}

	undeclared := result.TrafficChange{Kind: result.Undeclared, Level: result.ChangeWarns, Pattern: "basket:*",
		Subject: `patterns."basket:*" = { count = 2000 }`}
	c := comparison(result.StrategyChanges{Traffic: []result.TrafficChange{undeclared}})
	c.WarningsFail = true
	wantTitle(t, c, "Failed: no size is declared for basket:* (warnings count as failures)")
	wantText(t, Changes(c), undeclared.Subject)
	c.Strategies[0].Traffic[0].Level = result.ChangeNoted
	wantText(t, Changes(c), "Passed: no regression", "no size is declared for basket:*")
}

func TestTrafficSentences(t *testing.T) {
	for want, change := range map[string]result.TrafficChange{
		"the hash tag {cart} puts 5000 keys in one slot":  {Kind: result.WideTag, Subject: "cart", After: 5000},
		"SET on k:* makes a hot key":                      {Kind: result.HotKey, After: 1},
		"SET on k:* makes each request transfer 30 kB":    {Kind: result.MoreBytes, Before: 100, After: 30e3},
		"SET on k:* leaves keys that never expire":        {Kind: result.KeysLeak},
		"a cluster rejects the new cross-slot SET on k:*": {Kind: result.NewCrossSlot},

		"SET on k:* raises the round trips per request from 4 to 12": {Kind: result.RoundTrips, Before: 4, After: 12},

		"SET on k:* transfers 5 kB per key instead of 500 B": {Kind: result.LargerValues, Before: 500, After: 5000},
		"k:* is now trimmed to 5000 elements instead of 50":  {Kind: result.LongerTrim, Before: 50, After: 5000},
		"requests = 5 looks out of date":                     {Kind: result.TestLength, Before: 5, After: 2},

		"the TTL of k:* went from 60 minutes to 5 minutes": {Kind: result.TTLChanged, Before: 3600, After: 300},
		"the application now sends SET (2 commands per request instead of 1)": {
			Kind: result.MoreKeyless, Before: 1, After: 2},
		"SET on k:* adds elements that nothing removes: 2000 per second in production, or 1.73 GB per day if each " +
			"takes 10 B": {Kind: result.ElementsLeak, Rate: 2000, ByteRate: 20e3},
	} {
		change.Level, change.Command, change.Pattern = result.ChangeFails, "SET", "k:*"
		wantTitle(t, comparison(result.StrategyChanges{Traffic: []result.TrafficChange{change}}), "Failed: "+want)
	}
}

func TestRecoverySentences(t *testing.T) {
	recovered, stuck := result.Recovery{Recovered: true, Seconds: 2}, result.Recovery{Seconds: 16, OutageSeconds: 3}
	unserved := result.Recovery{Seconds: 16, Unserved: true}
	const primary, host, zone = result.PrimaryLoss, result.HostLoss, result.ZoneLoss
	for want, r := range map[string]result.RecoveryChange{
		"Failed: no recovery within 16 s after the loss of the busiest primary (before: recovery in 2 s)": {
			Loss: primary, Before: recovered, After: unserved, Fails: true},
		"Failed: no recovery within 16 s after the loss of the busiest primary's host": {
			Loss: host, Before: recovered, After: stuck, Fails: true},
		"Failed: no recovery within 16 s after the loss of the worst zone (before: all slots served": {
			Loss: zone, Before: stuck, After: unserved, Fails: true},
		"Failed: no node left": {Loss: zone, Before: recovered, After: result.Recovery{OnlyZone: true}, Fails: true},
		"Failed: slots unserved for 9 s after the loss of the worst zone (before: slots unserved for 3 s)": {
			Loss: zone, Before: stuck, After: result.Recovery{Seconds: 16, OutageSeconds: 9}, Fails: true},
	} {
		wantTitle(t, comparison(result.StrategyChanges{Recoveries: []result.RecoveryChange{r}}), want)
	}

	// What the change did not cause is only a note, and the first line claims no comparison that was not possible.
	c := comparison(result.StrategyChanges{Recoveries: []result.RecoveryChange{
		{Loss: primary, Before: stuck, After: stuck}, {Loss: zone, Before: unserved, After: unserved}}})
	wantTitle(t, c, "Passed: no regression")
	wantText(t, Changes(c), "!in the recovery from", "!no recovery within",
		"after the loss of a primary, neither version recovers within 16 s: every slot is served",
		"after the loss of a zone, neither version recovers within 16 s: slots stay unserved")
	c.Strategies[0].Recoveries[0] = result.RecoveryChange{Loss: primary, Before: recovered, After: recovered}
	wantText(t, Changes(c), "in the recovery from the loss of a primary", "!or a zone")
	c.Strategies[0].Misses = []result.Miss{{Verdict: result.Fail, Threshold: new(missedLimit(metric.P99, "p99 < 1ms"))}}
	wantTitle(t, c, "Still failing: p99 < 1ms")
}

// A setting explains a failed recovery only if it has changed or places the nodes.
func TestReasonForRecovery(t *testing.T) {
	for _, test := range []struct {
		setting patch.Path
		changed []result.SettingChange
		want    string
	}{
		{"cluster.replicas", []result.SettingChange{{Path: "a"}, {Path: "cluster.replicas"}}, ": the setting"},
		{"cluster.placement", []result.SettingChange{{Path: "a"}}, ": the setting"},
		{"client.refresh_on_error", []result.SettingChange{{Path: "a"}}, ": a has changed, and the cause"},
		{"client.refresh_on_error", []result.SettingChange{{Path: "a"}, {Path: "b"}}, ": the cause"},
	} {
		cause := &result.Diagnostic{Message: "the cause",
			Settings: []result.Contributor{{Path: test.setting, Message: "the setting"}}}
		c := comparison(result.StrategyChanges{Causes: test.changed, Recoveries: []result.RecoveryChange{
			{Fails: true, Before: result.Recovery{Recovered: true}, After: result.Recovery{Cause: cause}}}})
		c.Settings = test.changed
		if got := Changes(c).Title; !strings.HasSuffix(got, test.want) {
			t.Errorf("%+v: got the title %q", test, got)
		}
	}
}

func TestAcceptLineInstructions(t *testing.T) {
	const line = `accept."wide-tag {a}:*" = "5k keys"`
	approval := result.Approval{Name: "wide-tag {a}:*", Size: "5k keys", Line: line}
	c := comparison(result.StrategyChanges{})
	for state, want := range map[result.ApprovalState][]string{
		result.ApprovalMissing:  {"add to the top of app.toml: " + line},
		result.ApprovalStale:    {"is left from an earlier change", "replace the line with: " + line},
		result.ApprovalBadUnit:  {"needs a size with the right unit", line},
		result.ApprovalExceeded: {"This exceeds", line},
		result.ApprovalGiven:    {"Passed with 1 accepted change: wide-tag {a}:* (5k keys)", "!" + line},
	} {
		approval.State = state
		c.Approvals = []result.Approval{approval}
		wantText(t, Changes(c), want...)
	}

	// A warning needs a line only if it fails.
	approval.State, approval.IsWarning = result.ApprovalMissing, true
	c.Approvals = []result.Approval{approval}
	wantText(t, Changes(c), "!"+line)
	c.WarningsFail = true
	wantText(t, Changes(c), line)

	c.UnusedApprovals, c.OldApprovals = []string{"errors.rate", "ttl x"}, []string{"p50", "p99"}
	wantText(t, Changes(c), "the accept line for errors.rate matches no change", "ttl x matches no change",
		"2 accept lines from earlier changes can be deleted")
}
