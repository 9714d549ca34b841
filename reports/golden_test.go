package reports

import (
	"bytes"
	"io"
	"os"
	"testing"

	"hotslot/internal/testutil/golden"
	"hotslot/result"
)

// TestGolden renders results from testdata and compares them with the reports next to
// them.
func TestGolden(t *testing.T) {
	text := func(w io.Writer, r *result.Result) error { return Text(w, r, Style{}) }
	details := func(w io.Writer, r *result.Result) error { return Text(w, r, Style{Details: true}) }
	junit := func(w io.Writer, r *result.Result) error { return JUnit(w, r) }
	for _, c := range []struct {
		result, suffix string
		render         func(io.Writer, *result.Result) error
	}{
		{"failover", ".txt", text},
		{"failover", "-details.txt", details},
		{"flash-sale", ".txt", text},
		{"flash-sale", ".md", Markdown},
		{"flash-sale", ".xml", junit},
		{"idle", ".txt", text},
		{"scale-out", ".txt", text},
	} {
		var got bytes.Buffer
		if err := c.render(&got, readResult(t, "testdata/"+c.result+".json")); err != nil {
			t.Fatal(err)
		}
		golden.File(t, "testdata/"+c.result+c.suffix, got.String())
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
