package cli

import (
	"encoding/xml"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
)

// eventful is a scenario that migrates a busy slot and then kills the slot's new owner.
const eventful = `
duration = "7s"
warmup   = "0s"
[cluster]
node_timeout = "1s"
replicas     = 1
[client]
timeout = "500ms"
retries = 10
[workload.shop]
kind  = "keys"
keys  = "{cart}<b>:%d"
count = 400
rate  = "1k/s"
[event.move]
at         = "500ms"
do         = "move-slots"
node       = "primary 0"
slots      = "15997"
batch_size = 10
pause      = "10ms"
[event.kill]
at   = "3s"
do   = "kill"
node = "primary 0"
`

func TestTrace(t *testing.T) {
	file := write(t, t.TempDir(), "eventful.toml", eventful)
	traced := call("trace", file, "--slowest", "1")
	contains(t, "the trace", traced.out, "ASK: the key is no longer here. Slot 15997 is migrating to primary 0.",
		"sends ASKING and",
		"MOVED: primary 0 owns slot 15997.", "Failover of primary 0", "marks primary 0 as PFAIL",
		"as FAIL and broadcasts",
		"Replica 0.0 has a majority and is promoted.", "all slots are available again")

	var diagram struct {
		Labels []string `xml:"text"`
	}
	if err := xml.Unmarshal([]byte(call("trace", file, "--format", "svg").out), &diagram); err != nil {
		t.Fatal("the SVG is not valid XML: ", err)
	}
	contains(t, "the diagram", strings.Join(diagram.Labels, "\n"), "Failover of primary 0", "FAILOVER_AUTH_ACK")
}

// A trace shows how a failover affects operations, and shows the election even in a
// large cluster.
func TestTraceOfFailures(t *testing.T) {
	file := write(t, t.TempDir(), "eventful.toml", eventful)
	slowest, _, _ := strings.Cut(call("trace", file, "--set", "client.retries=60").out, "\n")
	contains(t, "the slowest operation", slowest, " s (CONNECTION")
	contains(t, "an operation that fails", call("trace", file, "--set", "client.retries=0", "--at", "3.5s").out,
		"never succeeds")
	contains(t, "a quiet moment", call("trace", file, "--load", "0.01", "--at", "200ms").out, "The reply arrives")
	t.Run("large cluster", func(t *testing.T) {
		tier.Slow(t)
		contains(t, "the trace", call("trace", file, "--set", "cluster.primaries=60", "--format", "json").out,
			"is promoted.", "FAILOVER_AUTH_ACK")
	})
}

// With --key, only operations on that key are traced.
func TestTraceFocus(t *testing.T) {
	file := write(t, t.TempDir(), "eventful.toml", eventful)
	got := call("trace", file, "--key", "{cart}<b>:7", "--set", "duration=400ms", "--slowest", "20").out
	traced, about := 0, 0
	for line := range strings.Lines(got) {
		if strings.HasPrefix(line, "GET ") || strings.HasPrefix(line, "SET ") {
			traced++
			about += strings.Count(line, " {cart}<b>:7: ")
		}
	}
	if traced == 0 || traced != about {
		t.Errorf("%d of %d operations are for the key:\n%s", about, traced, got)
	}
	for _, test := range []struct{ flag, value, want string }{
		{"--key", "nothing", `uses the key "nothing"`},
		{"--at", "9s", "the run ends at 400ms"},
	} {
		none := call("trace", file, test.flag, test.value, "--set", "duration=400ms")
		if none.status != int(exitUsage) || !strings.Contains(none.err, test.want) {
			t.Errorf("%s %s: %+v", test.flag, test.value, none)
		}
	}
}
