package scenario

import (
	"os"
	"path/filepath"
	"testing"

	"pgregory.net/rapid"

	"hotslot/internal/testutil/mutate"
)

// Whatever a file holds, it loads or is an error, with a setting of the command line and without.
func TestSpoiledFiles(t *testing.T) {
	var texts []string
	for _, pattern := range []string{"testdata/*/*.toml", "*.toml"} {
		files, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			texts = append(texts, string(data))
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		data := []byte(mutate.Text(t, rapid.SampledFrom(texts).Draw(t, "text")))
		set := mutate.Text(t, "cluster.primaries=5")
		for _, opts := range []Options{{}, {Set: []string{set}}} {
			s, err := Parse("spoiled.toml", data, opts)
			if (s == nil) == (err == nil) {
				t.Fatalf("got scenario %v and error %v, want either", s, err)
			}
			if s != nil && len(s.Strategies) == 0 {
				t.Fatal("a scenario without strategies")
			}
		}
	})
}
