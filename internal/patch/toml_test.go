package patch_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/BurntSushi/toml"

	"hotslot/internal/patch"
)

func TestTOMLIsPlainByDefault(t *testing.T) {
	got := patch.TOML(patch.Table{
		Path:     "strategy.a",
		Settings: patch.Set("load", 2).Set("cluster.replicas", slices.Repeat([]int{1}, 50)),
	})
	if want := "[strategy.a]\nload = 2\ncluster.replicas = [1" + strings.Repeat(", 1", 49) + "]\n"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestTOMLLayout(t *testing.T) {
	long := strings.Repeat("x", 60)
	got := patch.TOML(
		patch.Table{
			IsAligned: true,
			Comments:  []string{"about the file"},
			Settings:  patch.Set("title", long).Set("seeds", patch.Number(3)).Set("load", patch.Number(1.5)),
			Notes:     map[patch.Path]string{"title": "above", "seeds": "one", "load": "two"},
		},
		patch.Table{
			Path:         "cluster",
			IsAligned:    true,
			Settings:     patch.Set("slots", []string{"0-9", "10-99"}).Set("isolate", []string{long, "a", long}),
			ElementNotes: map[patch.Path][]string{"slots": {"first", "second"}},
		},
		patch.Table{Path: "basis.inputs", IsElement: true, Settings: patch.Set("name", "a")},
	)
	want := strings.ReplaceAll(`# about the file

# above
title = "LONG"
seeds = 3    # one
load  = 1.5  # two

[cluster]
slots   = [
  "0-9",    # first
  "10-99",  # second
]
isolate = [
  "LONG", "a",
  "LONG",
]

[[basis.inputs]]
name = "a"
`, "LONG", long)
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestNotesCannotEscape(t *testing.T) {
	const hostile = "x\nb = 1\r\x07"
	long := strings.Repeat("x", 99)
	text := patch.TOML(patch.Table{
		Settings:     patch.Set("a", []string{"1", "2"}).Set("c", long),
		Notes:        map[patch.Path]string{"a": hostile, "c": hostile},
		ElementNotes: map[patch.Path][]string{"a": {hostile}},
	})
	var got map[string]any
	_, err := toml.Decode(text, &got)
	if want := (map[string]any{"a": []any{"1", "2"}, "c": long}); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v from\n%s", got, err, text)
	}
}
