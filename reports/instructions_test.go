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

func TestInstructionInSingular(t *testing.T) {
	with := func(n float64) *result.Strategy {
		knob := result.Knob{Path: "n", Instruction: "use %s primaries", Singular: "use one primary", Value: n}
		return &result.Strategy{Playback: &result.Playback{Knobs: []result.Knob{knob}}}
	}
	for n, want := range map[float64]string{1: "use one primary", 11: "use 11 primaries"} {
		if got := knobPhrase(with(n), with(3), "n"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
