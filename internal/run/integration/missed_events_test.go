package integration

import (
	"slices"
	"testing"

	"hotslot/internal/rule"
	"hotslot/result"
)

// An event that was expected but never happened is reported with the reason. Events that
// are disabled, or that wait for an event that never happened, are not reported.
func TestMissedEvents(t *testing.T) {
	r := run(t, parse(t, `
duration = "3s"
warmup   = "0s"
[workload.w]
kind = "counter"
key  = "k"
rate = "1k/s"
[event.grow]
when = "node.utilization.max > 80%"
do   = "scale-out"
node = "added 0"
[event.kill]
at   = "1s"
do   = "kill"
node = "replica 0.0"
[event.back]
after = "kill"
delay = "5s"
do    = "restart"
node  = "replica 0.0"
[event.then]
after = "back"
do    = "kill"
node  = "replica 0.0"
[event.repair]
after = "migration-failed"
do    = "cluster-fix"
[event.spare]
at   = "never"
do   = "kill"
node = "all"
[event.after-spare]
after = "spare"
do    = "restart"
node  = "all"
[cluster]
replicas = 1
[strategy.waits]
[strategy.grows.event.grow]
when = "node.utilization.max > 0.1%"
[assertions]
waits = ["machines == 6", "findings{rule: missed-event} == 3"]
grows = ["machines == 7", "findings{rule: missed-event} == 3"] # grow begins, but does not finish
`), Options{})
	for _, th := range r.Assertions {
		if th.Verdict != result.Pass {
			t.Errorf("%s: %s: %+v", th.Strategy, th.Expr, th.Value)
		}
	}
	// Only the message has the reason.
	for i, reasons := range []map[string]string{
		{"grow": "never happened: its condition", "back": "after the end", "repair": `"migration-failed"`},
		{"grow": "did not finish"},
	} {
		s := &r.Strategies[i]
		for event, reason := range reasons {
			want := wantedFinding{rule: rule.MissedEvent, event: event, detail: reason}
			if !slices.ContainsFunc(s.Diagnostics, want.matches) {
				t.Errorf("%s: got %+v, want %+v among them", s.Name, s.Diagnostics, want)
			}
		}
	}
}
