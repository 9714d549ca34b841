package scenario

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hotslot/result"
)

func TestDeclaredIncludesUnselectedStrategies(t *testing.T) {
	path := filepath.Join(t.TempDir(), "sweep.toml")
	const text = `
duration = "1s"
cluster.gossip = true
[strategy.swept]
[strategy.fixed.cluster]
primaries = 4
[vary]
cluster.primaries = [3, 6]
`
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	s, err := Read(path, Options{Strategies: []string{"fixed"}})
	if err != nil {
		t.Fatal(err)
	}
	want := []result.Declaration{
		{
			Name:      "swept-primaries-3",
			VariantOf: "swept",
			Varied:    []result.Setting{{Path: "cluster.primaries", Value: "3"}},
		},
		{
			Name:      "swept-primaries-6",
			VariantOf: "swept",
			Varied:    []result.Setting{{Path: "cluster.primaries", Value: "6"}},
		},
		{Name: "fixed", VariantOf: "fixed"},
	}
	if diff := cmp.Diff(want, s.Declared); diff != "" {
		t.Errorf("Declared (-want +got):\n%s", diff)
	}
}
