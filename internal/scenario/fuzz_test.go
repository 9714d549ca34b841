package scenario

import (
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/BurntSushi/toml"

	"hotslot/internal/quote"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/testutil/tier"
	"hotslot/internal/tomlindex"
	"hotslot/scenarios"
)

type namedText struct{ name, text string }

// shippedFiles returns the built-in and regression scenarios that match the patterns.
func shippedFiles(t testing.TB, patterns ...string) []namedText {
	return append(globFiles(t, scenarios.FS, patterns...),
		globFiles(t, os.DirFS("../../testdata/scenarios"), patterns...)...)
}

func globFiles(t testing.TB, fsys fs.FS, patterns ...string) (files []namedText) {
	t.Helper()
	for _, pattern := range patterns {
		names, err := fs.Glob(fsys, pattern)
		if err != nil || len(names) == 0 {
			t.Fatalf("no files match %s: %v", pattern, err)
		}
		for _, name := range names {
			data, err := fs.ReadFile(fsys, name)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, namedText{name, string(data)})
		}
	}
	return files
}

// FuzzParse checks that any file and --set flag yield either a scenario or an error.
func FuzzParse(f *testing.F) {
	sets := []string{"", "cluster.primaries=5", "title=a\ab", `client={ timeout = "1s" }`}
	for i, file := range append(globFiles(f, os.DirFS("testdata"), "*/*.toml"), shippedFiles(f, "*.toml")...) {
		f.Add(file.text, sets[i%len(sets)])
	}
	f.Fuzz(func(t *testing.T, text, set string) {
		var opts Options
		if set != "" {
			opts.Set = []string{set}
		}
		s, err := Parse("fuzz.toml", []byte(text), opts)
		if (s == nil) == (err == nil) {
			t.Fatalf("got scenario %v and error %v, want exactly one", s, err)
		}
		if s != nil && len(s.Strategies) == 0 {
			t.Fatal("the scenario has no strategies")
		}
	})
}

// FuzzIndexLines checks that the line index accepts any text, and that it finds
// every top-level key of a document that the TOML decoder accepts.
func FuzzIndexLines(f *testing.F) {
	for _, seed := range []string{
		"a = 1\n[b.c]\nd = [1, { e = 'x' },\n  2] # f = 3\n",
		"[[a]]\nb = 1\n[[a]]\n[a.c]\n\"d.\\u0041\".'e f' = 1979-05-27 07:32:00Z\r\n",
		"a = \"\"\"\nb = \\\"\"\"\"\"\nc = '''\n[d]''''\n\"\\e\\x41\" = {\n f = 1, # g\n}\n",
		"a = " + strings.Repeat("[", 100),
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		index := tomlindex.Of(text)
		for path, offset := range index.Offsets {
			if line := index.Line(offset); line < 1 || line > 1+strings.Count(text, "\n") || offset > len(text) {
				t.Fatalf("%s is at offset %d, line %d", path, offset, line)
			}
		}
		root, err := parseValue("fuzz.toml", text)
		if err != nil || strings.HasPrefix(text, "\ufeff") { // parseValue strips the byte order mark before indexing
			return
		}
		var tables map[string]any
		if _, err := toml.Decode(text, &tables); err != nil {
			t.Fatalf("parseValue accepted invalid TOML as %v: %v", root, err)
		}
		for key := range tables {
			if _, ok := index.Offsets[tomlindex.Join("", key)]; !ok {
				t.Errorf("key %q is not in the index %v", key, index.Offsets)
			}
		}
	})
}

// FuzzThreshold checks that any threshold expression is accepted or rejected
// without a panic, in a scenario with strategies and an event to refer to.
func FuzzThreshold(f *testing.F) {
	seen := map[string]bool{}
	for _, file := range tier.Pick(f, globFiles(f, scenarios.FS, "*.toml"), shippedFiles(f, "*.toml")) {
		s, err := Parse(file.name, []byte(file.text), Options{})
		if err != nil {
			continue // it replays a recording that is not in this directory
		}
		for _, threshold := range s.Assertions {
			if !seen[threshold.Expr] {
				seen[threshold.Expr] = true
				f.Add(threshold.Expr)
			}
		}
	}
	f.Add("p99 < 2 * b")
	f.Add("errors.rate == 0 during crash")
	const file = `
workload.w = { kind = "counter", key = "k", rate = "1/s" }
event.crash = { at = "1s", do = "kill", node = "primary 0" }
strategy = { a = {}, b = { cluster.replicas = 1 } }
assertions.a = `
	if _, err := Parse("fuzz.toml", []byte(file+`"p99 < 1ms"`), Options{}); err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, expr string) {
		if _, err := threshold.Parse(expr, "a", []string{"a", "b"}); err != nil {
			return
		}
		if s, err := Parse("fuzz.toml", []byte(file+quote.TOML(expr)), Options{}); err == nil &&
			len(s.Assertions) != 1 {
			t.Errorf("%q yields %d thresholds", expr, len(s.Assertions))
		}
	})
}

func TestSetKeepsControlCharacters(t *testing.T) {
	file := []byte(`workload.w = { kind = "counter", key = "k", rate = "1/s" }`)
	s, err := Parse("x.toml", file, Options{Set: []string{"workload.w.key=a\ab"}})
	if err != nil || s.Strategies[0].Settings.Workloads[0].Key != "a\ab" {
		t.Errorf("got %v, %v", s, err)
	}
}
