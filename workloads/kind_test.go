package workloads

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Every kind_NAME.go is in the list of kinds, and every kind is complete.
func TestKinds(t *testing.T) {
	unlisted, err := filepath.Glob("kind_*.go")
	if err != nil {
		t.Fatal(err)
	}
	unlisted = slices.DeleteFunc(unlisted, func(file string) bool { return strings.HasSuffix(file, "_test.go") })
	for _, k := range Kinds() {
		file := "kind_" + strings.ReplaceAll(string(k.Name), "-", "_") + ".go"
		if i := slices.Index(unlisted, file); i >= 0 {
			unlisted = slices.Delete(unlisted, i, i+1)
		} else {
			t.Errorf("kind %q is listed twice, or is not defined in %s", k.Name, file)
		}
		if k.Description == "" || !k.Name.Accepts("kind") || k.behavior == nil {
			t.Fatalf("kind %q needs a description, settings and a behavior", k.Name)
		}
		if err := (Spec{Kind: k.Name}).Validate(); err == nil || strings.Contains(err.Error(), "unknown workload") {
			t.Errorf("kind %q does not validate its settings: an empty spec gives error %v", k.Name, err)
		}
		if _, isPreset := LookupPreset(string(k.Name)); isPreset {
			t.Errorf("kind %q has the name of a preset", k.Name)
		}
	}
	for _, file := range unlisted {
		t.Errorf("the kind in %s is missing from the list in kind.go", file)
	}
}

// The compiler accepts any string as a Kind or as the argument of Accepts, so a misspelled name
// would silently never match.
func TestKindsAreNotComparedWithLiterals(t *testing.T) {
	var names, known []string
	for _, k := range Kinds() {
		names = append(names, regexp.QuoteMeta(string(k.Name)))
		known = append(known, k.Settings...)
	}
	comparison := regexp.MustCompile(`\b(w|[sS]pec)\.Kind [=!]= "[^"]+"|\.Kind [=!]= "(` +
		strings.Join(names, "|") + `)"`)
	accepts := regexp.MustCompile(`[kK]ind\.Accepts\("([^"]*)"\)`)
	files := 0
	err := filepath.WalkDir("..", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && (entry.Name() == "node_modules" || entry.Name() == ".git") {
			return filepath.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		files++
		text, err := os.ReadFile(path)
		for line := range strings.Lines(string(text)) {
			if !strings.Contains(line, "Kind") && !strings.Contains(line, "kind") {
				continue // the regular expressions are slow
			}
			if match := comparison.FindString(line); match != "" {
				t.Errorf("%s: %s: ask for a property of the kind, or use its constant", path, match)
			}
			for _, match := range accepts.FindAllStringSubmatch(line, -1) {
				if !slices.Contains(known, match[1]) {
					t.Errorf("%s: %s: no kind accepts this setting", path, match[0])
				}
			}
		}
		return err
	})
	if err != nil || files == 0 {
		t.Errorf("checked %d files: %v", files, err)
	}
}
