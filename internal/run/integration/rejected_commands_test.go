package integration

import (
	"slices"
	"strings"
	"testing"

	"hotslot/sim/wire"
)

// Commands that a node rejects appear in the timeline with the error text of Redis
// 7.0.15.
func TestRejectedCommands(t *testing.T) {
	r := run(t, parse(t, `
title = "x"
duration = "12s"
warmup = "0s"
[cluster]
replicas = 1
[event.a]
at = "1s"
do = "replicate"
node = "primary 0"
to = "primary 1"
[event.b]
at = "2s"
do = "replicate"
node = "replica 0.0"
to = "replica 1.0"
[event.c]
at = "3s"
do = "replicate"
node = "replica 0.0"
to = "replica 0.0"
[event.d]
at = "4s"
do = "addslots"
node = "primary 1"
slots = "7-100"
[event.e]
at = "5s"
do = "delslots"
node = "primary 2"
slots = "16383"
[event.f]
at = "6s"
do = "delslots"
node = "primary 2"
slots = "16382-16383"
[event.g]
at = "7s"
do = "failover"
node = "primary 0"
[event.h]
at = "8s"
do = "kill"
node = "primary 0"
[event.i]
at = "9s"
do = "failover"
node = "replica 0.0"
[event.j]
at = "10s"
do = "takeover"
node = "primary 0"
`), Options{})
	var got []string
	for _, step := range r.Strategies[0].Timeline {
		if step.Kind == wire.EventRefused.String() {
			_, reply, _ := strings.Cut(step.Text, ": ")
			got = append(got, step.Node+": "+reply)
		}
	}
	want := []string{
		"primary 0: ERR To set a master the node must be empty and without assigned slots.",
		"replica 0.0: ERR I can only replicate a master, not a replica.",
		"replica 0.0: ERR Can't replicate myself",
		"primary 1: ERR Slot 7 is already busy",
		"primary 2: ERR Slot 16383 is already unassigned",
		"primary 0: ERR You should send CLUSTER FAILOVER to a replica",
		"replica 0.0: ERR Master is down or failed, please use CLUSTER FAILOVER FORCE",
		"primary 0: Could not connect to Redis",
	}
	if !slices.Equal(got, want) {
		t.Errorf("rejected commands are %q", got)
	}
}
