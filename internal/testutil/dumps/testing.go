package dumps

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// WantContains checks that text contains each of wants, ignoring differences in
// white space.
func WantContains(t *testing.T, text string, wants ...string) {
	t.Helper()
	plain := strings.Join(strings.Fields(text), " ")
	for _, want := range wants {
		if !strings.Contains(plain, want) {
			t.Errorf("no %s in\n%s", want, text)
		}
	}
}

// WantMatches checks that text matches each pattern, ignoring differences in white space.
// A pattern that starts with "!" must not match.
func WantMatches(t *testing.T, text string, patterns ...string) {
	t.Helper()
	plain := strings.Join(strings.Fields(text), " ")
	for _, pattern := range patterns {
		if expr, negated := strings.CutPrefix(pattern, "!"); regexp.MustCompile(expr).MatchString(plain) == negated {
			t.Errorf("want %s", pattern)
		}
	}
	if t.Failed() {
		t.Log(text)
	}
}

// ReadFile returns the contents of a file, decompressing it if its name ends in
// .gz.
func ReadFile(t *testing.T, file string) string {
	t.Helper()
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var in io.Reader = f
	if strings.HasSuffix(file, ".gz") {
		if in, err = gzip.NewReader(f); err != nil {
			t.Fatal(err)
		}
	}
	text, err := io.ReadAll(in)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// WriteFiles writes each text to a file in a new temporary directory, and returns the directory. A
// text may start with a file name and "\x00".
func WriteFiles(t *testing.T, texts ...string) string {
	t.Helper()
	dir := t.TempDir()
	for i, text := range texts {
		name, content, named := strings.Cut(text, "\x00")
		if !named {
			name, content = fmt.Sprint(i), text
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
