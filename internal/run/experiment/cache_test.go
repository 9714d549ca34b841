package experiment

import (
	"bytes"
	"os"
	"reflect"
	"strings"
	"testing"
)

func TestCacheRejectsDamagedEntries(t *testing.T) {
	c, p := &Cache{Dir: t.TempDir()}, new(runSpec)
	c.save("a", &sample{operations: 4960})
	if s := c.load("a", p); s == nil || s.operations != 4960 {
		t.Fatalf("load returned %v for an intact entry", s)
	}
	intact, _ := os.ReadFile(c.path("a"))
	for _, test := range []struct {
		name, key string
		data      []byte
	}{
		{"edited", "a", bytes.Replace(intact, []byte(":4960"), []byte(":9960"), 1)},
		{"truncated", "a", intact[:len(intact)/2]},
		{"renamed", "b", intact},
	} {
		if err := os.WriteFile(c.path(test.key), test.data, 0o666); err != nil {
			t.Fatal(err)
		}
		if c.load(test.key, p) != nil {
			t.Errorf("load accepted the %s entry", test.name)
		}
	}
}

// A roundedSize formats every value as the same string.
type roundedSize int

func (roundedSize) String() string { return "1 kB" }

func TestCacheKeyDistinguishesSimilarValues(t *testing.T) {
	type constant struct{ n int }
	type exponential struct{ n int }
	seen := map[string]any{}
	for _, v := range []any{roundedSize(1000), roundedSize(1001), constant{1}, exponential{1}, 0.1, 0.1 + 1e-16} {
		var encoded strings.Builder
		hashValue(&encoded, reflect.ValueOf([]any{v}))
		if other, ok := seen[encoded.String()]; ok {
			t.Errorf("%#v and %#v have the same key", v, other)
		}
		seen[encoded.String()] = v
	}
}
