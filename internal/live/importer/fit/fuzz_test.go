package fit

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/live/evidence"
	"hotslot/internal/live/importer"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/dumps"
)

// FuzzImport checks that any input is either rejected or yields a valid scenario and a report.
func FuzzImport(f *testing.F) {
	dumps.Fuzz(f, func(t *testing.T, texts []string) {
		e := evidence.New()
		for i, text := range texts {
			if e.ReadFrom(fmt.Sprint("input", i), strings.NewReader(text)) != nil {
				return
			}
		}
		if e.Resolve() != nil {
			return
		}
		d := importer.NewDraft(e, importer.Options{})
		if _, err := scenario.Parse("draft.toml", []byte(d.String()), scenario.Options{}); err != nil {
			t.Fatalf("%v\n%s", err, d)
		}
		reportText(&Report{draft: d}, "")
	})
}
