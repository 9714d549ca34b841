//go:build e2e

package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestSite builds a site from one lesson and one scenario. Every link must be relative and lead to a file, every
// file must be linked to, and every page must lead back to the landing page.
func TestSite(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, dir, "lessons/sessions.toml", `description = "Is P99 < 2 ms?"`+"\n"+sessions)
	writeFile(t, dir, "lessons/1-sessions.md", "# Sessions\n\nP99 is {{p99}}.\n")
	mustShell(t, root(t), `go build -C dev -o "$DIR/build" ./site
		"$DIR/build" -simulate "$SIMULATE" -out "$DIR/site" -lessons "$DIR/lessons" "$DIR/lessons/sessions.toml"`,
		"DIR="+dir, "SIMULATE="+releaseBinary(t))
	site := filepath.Join(dir, "site")
	wantMatch(t, filepath.Join(site, "index.html"), `(?s)href="sessions.html">Sessions<.*Is P99 &lt; 2 ms\?`)

	entries, err := os.ReadDir(site)
	if err != nil {
		t.Fatal(err)
	}
	var files, targets []string
	for _, entry := range entries {
		files = append(files, entry.Name())
		if filepath.Ext(entry.Name()) != ".html" {
			continue
		}
		links := linksOf(t, filepath.Join(site, entry.Name()))
		if entry.Name() != "index.html" && !slices.Contains(links, "index.html") {
			t.Errorf("%s does not link to the landing page", entry.Name())
		}
		targets = append(targets, links...)
	}
	slices.Sort(targets)
	if targets = slices.Compact(targets); !slices.Equal(targets, files) {
		t.Errorf("the pages link to %q, but the site has %q", targets, files)
	}
}

// linksOf returns the other files that the markup of a page refers to.
func linksOf(t *testing.T, path string) (links []string) {
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	markup, _, _ := strings.Cut(string(page), "<script")
	for _, m := range regexp.MustCompile(`(?:href|src)="([^"#]+)`).FindAllStringSubmatch(markup, -1) {
		if !strings.HasPrefix(m[1], "data:") {
			links = append(links, m[1])
		}
	}
	return links
}
