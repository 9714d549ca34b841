package plots

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/internal/validation"
)

// There is a page for each set, twice, and a panel may lack one of the samples.
func TestWrite(t *testing.T) {
	r := &validation.Report{Comparisons: []validation.Comparison{
		{Set: "made-up", What: "same", Unit: "ms", Measured: []float64{1, 2, 3}, Simulated: []float64{1, 2, 3}},
		{Set: "made-up", What: "missing", Measured: []float64{1, 2, 3}},
		{Set: "more", What: "far", Unit: "ms", Measured: []float64{1, 2, 3}, Simulated: []float64{11, 12}},
	}}
	dir := t.TempDir()
	paths, err := Write(r, dir)
	if err != nil || len(paths) != 4 {
		t.Fatalf("%v, %v", paths, err)
	}
	for path, start := range map[string]string{"made-up.svg": "<?xml", "made-up.png": "\x89PNG"} {
		if text, err := os.ReadFile(filepath.Join(dir, path)); err != nil || !strings.HasPrefix(string(text), start) {
			t.Errorf("%s begins with %.10q, %v", path, text, err)
		}
	}
}
