package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestCheck(t *testing.T) {
	repo := fstest.MapFS{
		"go.mod":                {Data: []byte("module example.com/m\n")},
		"root.go":               {Data: []byte(`package m; import "example.com/m/low"`)},
		"app/app_js.go":         {Data: []byte(`package app; import ("os"; "example.com/m"; "example.com/more")`)},
		"low/low.go":            {Data: []byte(`package low`)},
		"low/low_test.go":       {Data: []byte(`package low; import "example.com/m/app"`)},
		"low/testdata/input.go": {Data: []byte(`not Go`)},
	}
	for order, want := range map[string]string{
		"app . low":      "",
		"app low .":      "root.go:1:19: . imports low, which is listed above it",
		". app low":      "app/app_js.go:1:28: app imports ., which is listed above it",
		"app .":          "low has no row. Add one above the packages that it imports",
		"app . low gone": "gone has a row but is not a package. Remove the row",
		"app . low low":  "low has two rows. Remove one",
	} {
		page := "| Package | Purpose |\n"
		for dir := range strings.FieldsSeq(order) {
			page += "| `" + dir + "` | text |\n"
		}
		repo["map.md"] = &fstest.MapFile{Data: []byte(page)}
		problems, err := check(repo, "map.md")
		if got := strings.Join(problems, "\n"); err != nil || got != want {
			t.Errorf("order %s: got %q, %v; want %q", order, got, err, want)
		}
	}
}
