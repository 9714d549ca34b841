package main

import (
	"slices"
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
		"app low .":      "root.go:1:19: . imports low, which is listed before it",
		". app low":      "app/app_js.go:1:28: app imports ., which is listed before it",
		"app .":          "low is not listed. Add it before the packages that it imports",
		"app . low gone": "gone is listed but is not a package. Remove it",
		"app . low low":  "low is listed twice. Remove one",
	} {
		page := "| Layer | Packages |\n"
		for layer := range slices.Chunk(strings.Fields(order), 2) {
			page += "| A layer | `" + strings.Join(layer, "`, `") + "` |\n"
		}
		repo["map.md"] = &fstest.MapFile{Data: []byte(page)}
		problems, err := check(repo, "map.md")
		if got := strings.Join(problems, "\n"); err != nil || got != want {
			t.Errorf("order %s: got %q, %v; want %q", order, got, err, want)
		}
	}
}
