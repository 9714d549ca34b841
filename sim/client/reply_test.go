package client

import (
	"testing"

	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

func TestLatencyBreakdown(t *testing.T) {
	var got metrics.End
	measureCommand(100, &wire.Message{Start: 1, First: 4, Sent: 30, Wait: 7, Work: 11, Hops: 2}, &got)
	want := metrics.End{At: 100, Commands: 3, RoundTrips: 3,
		Blame: metrics.Blame{Client: 3, Redirect: 26, Network: 52, ServerWait: 7, Execution: 11}}
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
