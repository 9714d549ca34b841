package reports

import (
	"strings"
	"testing"

	"hotslot/result"
)

func TestEveryChangeIsListed(t *testing.T) {
	from := &result.Strategy{
		Changes:  map[string]any{"cluster.primaries": 6.0, "node.io_threads": 4.0, "client.timeout": "1s"},
		Replaced: map[string]any{"client.timeout": "5s"},
	}
	to := &result.Strategy{
		Changes: map[string]any{
			"cluster.primaries": 18.0,
			"workload.a.keys":   "acme:a:%d",
			"workload.b.keys":   "acme:b:%d",
		},
		Replaced: map[string]any{"workload.a.keys": "{acme}:a:%d", "workload.b.keys": "{acme}:b:%d"},
	}
	const want = `client.timeout = "5s", cluster.primaries = 18, node.io_threads to its default, ` +
		`workload.a.keys = "acme:a:%d", workload.b.keys = "acme:b:%d"`
	_, settings := describeChanges(to, from)
	if got := strings.Join(settings, ", "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
