package importer

import (
	"strings"
	"testing"

	"hotslot/result"
)

// If a guess about client decoding time dominates the P99, the report says so.
func TestReportFlagsGuessedDecodingTime(t *testing.T) {
	r := &Report{draftOf(t, member("1", "", "0-16383")), new(result.Strategy)}
	r.draft.Workloads[0].Elements, r.simulated.Latency.P99 = 12_000, result.One(1500)
	wantContains(t, r.draft.String(), "How fast do clients decode")
	for wait, want := range map[float64]bool{20: false, 2000: true} {
		r.simulated.Breakdown.Slowest.Client = wait
		if got := reportText(r, ""); strings.Contains(got, "client.cpu_per_value") != want {
			t.Errorf("with %v µs in the client:\n%s", wait, got)
		}
	}
}

func TestReportQuotesFileName(t *testing.T) {
	r := &Report{draftOf(t, member("1", "", "0-16383")), new(result.Strategy)}
	wantContains(t, reportText(r, "--set=$(x).toml"), "simulate run './--set=$(x).toml'")
}
