package swarm

import (
	"slices"
	"testing"
)

func TestClearMisses(t *testing.T) {
	stall := inTable("event.stall", "at", "9200ms", "do", "stall", "node", "primary 0", "block_time", "100ms")
	for _, tt := range []struct {
		name, objective string
		changes         draft
		want            []string
	}{
		{"steady", "p99 < 5ms", nil, nil},
		{"late stall", "max < 20ms", stall, []string{missesOverall}},
		{"near miss", "max < 70ms", stall, nil},
		{"diluted stall", "p99 < 5ms", stall, []string{missesInPeriod}},
		{"late flush", "hit_rate > 90%", inTable("event.flush", "at", "9s", "do", "flushall", "node", "primary 0"),
			[]string{missesOverall}},
		{"always slow", "p99 < 5ms", inTable("network", "latency", "5ms"), []string{missesOverall, missesByChance}},
	} {
		d := slices.Concat(inTable("", "slo", literal(`["`+tt.objective+`"]`)), tt.changes,
			inTable("workload.w", "kind", "keys", "keys", "k:%d", "count", 100, "rate", "500/s"))
		misses, err := d.clearMisses(t.Context(), 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		for _, column := range []string{missesOverall, missesInPeriod, missesByChance} {
			if (misses[column] != "") != slices.Contains(tt.want, column) {
				t.Errorf("%s: got %q, want misses in %q", tt.name, misses, tt.want)
			}
		}
	}
}

func TestPlausibleDraftsAreValid(t *testing.T) {
	for seed := range uint64(100) {
		d, _ := plausibleDraft(seed)
		if _, err := d.parse(""); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}
