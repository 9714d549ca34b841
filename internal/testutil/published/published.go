// Package published keeps the numbers in handwritten documentation up to date. A test
// computes a number, formats the passage that should contain it, and passes that to [Check].
package published

import (
	"os"
	"strings"
	"testing"
)

// Check fails the test unless the file at path contains each passage. Line breaks and
// other runs of white space count as one space.
func Check(t testing.TB, path string, passages ...string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text := unwrap(string(data))
	for _, passage := range passages {
		if !strings.Contains(text, unwrap(passage)) {
			t.Errorf("%s is out of date; it should say:\n%s", path, passage)
		}
	}
}

func unwrap(text string) string { return strings.Join(strings.Fields(text), " ") }
