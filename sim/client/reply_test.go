package client

import (
	"testing"

	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

func TestLatencyBreakdown(t *testing.T) {
	var got clientstats.Outcome
	measureCommand(100, &wire.Message{Start: 1, FirstSent: 4, Sent: 30, QueueTime: 7, ExecTime: 11, Hops: 2}, &got)
	want := clientstats.Outcome{At: 100, Commands: 3, RoundTrips: 3,
		Breakdown: clientstats.Breakdown{Client: 3, Redirect: 26, Network: 52, ServerWait: 7, Execution: 11}}
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
