package scenario

import (
	"slices"
	"testing"
)

func TestLibraryReleases(t *testing.T) {
	for libName, want := range map[string][]string{
		"go-redis(,go1.24.0)": {"go-redis@9.23", "go-redis@9.7"},
		"Jedis":               {"jedis@8.0"},
		"GlideJava":           {"valkey-glide@2.5"},
		"redis-py-cluster":    nil,
		"":                    nil,
	} {
		if got := LibraryReleases(libName); !slices.Equal(got, want) {
			t.Errorf("%q has the profiles %q, want %q", libName, got, want)
		}
	}
}
