package reports

import (
	"errors"
	"io"
	"strings"
	"testing"

	"hotslot/result"
)

// An empty bucket has no latency row, and a name that contains a comma is quoted.
func TestCSV(t *testing.T) {
	r := &result.Result{Partial: true, Scenario: result.Scenario{File: "a,b.toml"}, Strategies: []result.Strategy{{
		Name: "one", Series: result.Series{Bucket: 0.1, Throughput: []float64{0, 10}, P99: []float64{0, 210.5}},
		Nodes: []result.Node{{ID: "primary 0", CPU: []float64{0.5}}}}}}
	const want = `scenario,strategy,metric,subject,time_s,value
"a,b.toml",,partial,,,1
"a,b.toml",one,throughput_per_s,,0,0
"a,b.toml",one,throughput_per_s,,0.1,10
"a,b.toml",one,p99_us,,0.1,210.5
"a,b.toml",one,utilization,primary 0,0,0.5
`
	var b strings.Builder
	if err := CSV(&b, r); err != nil || b.String() != want {
		t.Errorf("%v, wrote\n%s\nwant\n%s", err, &b, want)
	}
}

func TestEvents(t *testing.T) {
	r := &result.Result{Scenario: result.Scenario{File: "a.toml"}, Events: []result.RunEvent{{
		Seed:     1,
		Strategy: "one",
		Micros:   5,
		Node:     "primary 0",
		Kind:     "kill",
		Event:    "k",
		Numbers:  []result.EventValue{{Name: "epoch", Value: 4}},
	}}}
	const line = `"seed":1,"strategy":"one","t_us":5,"node":"primary 0","kind":"kill","peer":"","event":"k",` +
		`"epoch":4}` + "\n"
	var alone, several strings.Builder
	if err := errors.Join(Events(&alone, r), Events(&several, r, &result.Result{})); err != nil {
		t.Fatal(err)
	}
	if want := "{" + line; alone.String() != want {
		t.Errorf("wrote %s, want %s", &alone, want)
	}
	if want := `{"file":"a.toml",` + line; several.String() != want {
		t.Errorf("wrote %s, want %s", &several, want)
	}
}

// Names from a scenario file must not be able to send terminal escape sequences.
func TestNamesAreSanitized(t *testing.T) {
	r := &result.Result{Scenario: result.Scenario{Title: "a\x1b[2J"}, Strategies: []result.Strategy{{Name: "b\rc"}}}
	var b strings.Builder
	if err := Text(&b, r, Style{Details: true}); err != nil || strings.ContainsAny(b.String(), "\x1b\r") {
		t.Errorf("%v, wrote %q", err, b.String())
	}
}

func TestWriteErrorsAreReturned(t *testing.T) {
	r := readResult(t, "testdata/idle.json")
	for name, write := range map[string]func(io.Writer) error{
		"text":     func(w io.Writer) error { return Text(w, r, Style{}) },
		"markdown": func(w io.Writer) error { return Markdown(w, r) },
		"junit":    func(w io.Writer) error { return JUnit(w, r) },
		"csv":      func(w io.Writer) error { return CSV(w, r) },
	} {
		if err := write(failingWriter{}); !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("%s: got error %v, want io.ErrClosedPipe", name, err)
		}
	}
}

// failingWriter fails every write.
type failingWriter struct{}

func (failingWriter) Write([]byte) (int, error) { return 0, io.ErrClosedPipe }

// The verdict must be sanitized because it contains key and strategy names, and CI
// systems print it.
func TestJUnitIsSanitized(t *testing.T) {
	r := &result.Result{Strategies: []result.Strategy{{Name: "b\u202ec", Seeds: 1}}}
	if msg := newSuite(r).Output; msg == "" || strings.Contains(msg, "\u202e") {
		t.Errorf("got %q", msg)
	}
}

func TestSingleUnavailableSlot(t *testing.T) {
	r := &result.Result{
		Strategies: []result.Strategy{{Name: "a", Uncovered: []result.Uncovered{{Slots: "7", Count: 1}}}},
	}
	var b strings.Builder
	if err := Text(&b, r, Style{Details: true}); err != nil || !strings.Contains(b.String(), "slot 7 is unavailable") {
		t.Errorf("%v, wrote %q", err, b.String())
	}
}
