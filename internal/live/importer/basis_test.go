package importer

import (
	"strings"
	"testing"

	"hotslot/internal/testutil/dumps"
)

// MONITOR made a SET of 10 KB up to 78 times slower, so the advice to run it must say when not to.
func TestRemediesWarnAboutMonitor(t *testing.T) {
	topology := dumps.Member("1", "", "0-8191") + dumps.Member("2", "", "8192-16383") + dumps.Member("3", "1", "")
	for name, tt := range map[string]struct {
		firstGets, replicaGets int // the second primary has 10,000
		isLive                 bool
	}{
		"busy node":     {firstGets: 90_000},
		"live":          {firstGets: 90_000, isLive: true},
		"replica reads": {firstGets: 10_000, replicaGets: 10_000},
	} {
		e, err := importTexts(t, topology,
			dumps.InfoPair("1", tt.firstGets), dumps.InfoPair("2", 10_000), dumps.InfoPair("3", tt.replicaGets))
		if err != nil {
			t.Fatal(err)
		}
		e.CanMonitor = tt.isLive
		got := NewDraft(e, Options{}).AssessKeys().Remedy
		if !strings.Contains(got, "at peak") || !strings.Contains(got, "large writes") {
			t.Errorf("%s: %q lacks a warning about peak hours and large writes", name, got)
		}
	}
}
