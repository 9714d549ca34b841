package scenario

import (
	"math"
	"strings"
	"testing"
)

// outageScenario has 10,000 ops/s for each primary, and 60 s after its event. A failover takes 7 s.
func outageScenario(t *testing.T, client, event string) *Scenario {
	t.Helper()
	return parse(t, `
warmup   = "1s"
duration = "60s"
cluster  = { primaries = 6, replicas = 1, zones = 3, node_timeout = "4s" }
client   = { `+client+` }
workload.items = { kind = "keys", keys = "item:%d", count = 1000, rate = "60k/s" }
[event]
`+strings.ReplaceAll(event, "{", `{ at = "1s",`))
}

func TestHangingOperations(t *testing.T) {
	const (
		crash = `a = { do = "crash-host", node = "primary 0" }`
		kill  = `a = { do = "kill", node = "primary 0" }`
	)
	for _, test := range []struct {
		client, event string
		seconds       float64 // of one primary's operations
	}{
		{``, crash, 60}, // The clients never notice.
		{`deadline = "2s"`, crash, 2},
		{`deadline = "2s", connections = 1, pipelined = true`, crash, 60},
		{`refresh_interval = "5s"`, crash, 7 + 5},
		{`timeout = "1s", retries = 9`, crash, 7 + 1},
		{``, kill, 0},
		{`retries = 3, retry_backoff = "400ms"`, kill, 0.4 + 0.8 + 1},
		{`library = "lettuce"`, kill, 60},
		{``, `a = { do = "crash-host", node = "zone 1" }`, 2 * 60},
		{``, `a = { do = "crash-host", node = "replica 0.0" }`, 0},
		{``, `a = { do = "freeze", node = "primary of slot 5", for = "3s" }`, 3},
		{``, `a = { do = "stall", node = "primary 0", block_time = "500ms" }`, 0.5},
		{``, `a = { do = "partition", node = "primary 0" }`, 0},
		{``, `a = { do = "partition", node = "primary 0", from = "clients" }`, 60},
		{``, crash + "\n" + `b = { do = "crash-host", node = "primary 1" }`, 2 * 60},
	} {
		got := outageScenario(t, test.client, test.event).Strategies[0].Settings.hangingOperations()
		if want := 10_000 * test.seconds; math.Abs(got-want) > 1 {
			t.Errorf("client = { %s }, %s: got %.0f, want %.0f", test.client, test.event, got, want)
		}
	}
}

func TestOutageNote(t *testing.T) {
	for _, test := range []struct {
		nodes string
		limit int64
		want  string
	}{
		{"primary 0", 0, ""},
		{"primary 0", 1e9, ""},
		{"primary 0", 300e6, "may need 360 MB of memory, but the limit is 300 MB"},
		{"primaries 0 to 2", 0, "may need 1.1 GB of memory. To need less"},
	} {
		s := outageScenario(t, "", `a = { do = "crash-host", node = "`+test.nodes+`" }`)
		if got := s.OutageNote(test.limit); !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s with a limit of %d: got %q, want %q", test.nodes, test.limit, got, test.want)
		}
	}
}

// All 60k increments per second wait for one of 15 primaries, for the remaining 10 s.
func TestHangingOperationsOfHotKey(t *testing.T) {
	s, err := Parse("f", []byte(`duration = "10s"
		cluster.primaries = 15
		client.library = "lettuce"
		workload.w = { kind = "counter", key = "c", rate = "60k/s" }
		event.e = { at = "1s", do = "crash-host", node = "primary of key c" }`), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Strategies[0].Settings.hangingOperations(); got != 600_000 {
		t.Errorf("got %v operations, want 600,000", got)
	}
}
