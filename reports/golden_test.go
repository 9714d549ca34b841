package reports

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hotslot/internal/testutil/golden"
	"hotslot/result"
)

// TestGolden renders each result in testdata and compares it with the reports next to
// it.
func TestGolden(t *testing.T) {
	files, err := filepath.Glob("testdata/*.json")
	if err != nil || len(files) == 0 {
		t.Fatal("no results in testdata", err)
	}
	for _, file := range files {
		r := readResult(t, file)
		for _, report := range []struct {
			suffix string
			render func(io.Writer) error
		}{
			{".txt", func(w io.Writer) error { return Text(w, r, Style{}) }},
			{"-details.txt", func(w io.Writer) error { return Text(w, r, Style{Details: true}) }},
			{".md", func(w io.Writer) error { return Markdown(w, r) }},
			{".xml", func(w io.Writer) error { return JUnit(w, r) }},
		} {
			path := strings.TrimSuffix(file, ".json") + report.suffix
			if _, err := os.Stat(path); os.IsNotExist(err) {
				continue // not every result has every report
			}
			var got bytes.Buffer
			if err := report.render(&got); err != nil {
				t.Fatal(err)
			}
			golden.File(t, path, got.String())
		}
	}
}

func readResult(t *testing.T, path string) *result.Result {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r, err := result.Read(f)
	if err != nil {
		t.Fatal(err)
	}
	return r
}
