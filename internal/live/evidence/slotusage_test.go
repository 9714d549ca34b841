package evidence_test

import (
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/testutil/dumps"
)

func TestSlotStatsFormats(t *testing.T) {
	for _, text := range []string{dumps.StatsRaw, dumps.StatsTTY, dumps.StatsMap} {
		e, err := evidence.ImportTexts(t, "f\x00"+text)
		if err != nil {
			t.Fatal(err)
		}
		if stats := e.SlotStats; stats[12182]["cpu-usec"] != 27 || stats[7]["cpu-usec"] != 2 || stats[0] != nil {
			t.Errorf("%q: got %v", text, stats)
		}
	}
}

func TestUnreliableSlotStats(t *testing.T) {
	e, err := evidence.ReadSources(t.Context(), []string{"../importer/testdata/real/valkey-scripts-slot-stats"}, nil,
		evidence.LiveOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if e.HasSlotLoad() {
		t.Errorf("CLUSTER SLOT-STATS is trusted, although it misses the time of scripts")
	}
}
