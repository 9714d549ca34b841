package published

import (
	"os"
	"path/filepath"
	"testing"
)

// errorCounter is a testing.TB that counts errors instead of failing.
type errorCounter struct {
	testing.TB
	errors int
}

func (c *errorCounter) Errorf(string, ...any) { c.errors++ }

func TestCheck(t *testing.T) {
	path := filepath.Join(t.TempDir(), "page.md")
	if err := os.WriteFile(path, []byte("It is within\n  12% in 48 cases.\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for passage, want := range map[string]int{"within 12% in 48 cases": 0, "within 13% in 48 cases": 1} {
		counter := &errorCounter{TB: t}
		Check(counter, path, passage)
		if counter.errors != want {
			t.Errorf("Check(%q) reported %d errors, want %d", passage, counter.errors, want)
		}
	}
}
