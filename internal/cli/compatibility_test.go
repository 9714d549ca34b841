package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/BurntSushi/toml"

	"hotslot/internal/scenario"
)

// forEachFrozenVersion runs test on the files that each release has left in testdata/compatibility.
// A failure breaks a promise of docs/reference/compatibility.md, so fix the code and not the files.
func forEachFrozenVersion(t *testing.T, test func(t *testing.T, dir string)) {
	t.Helper()
	dirs, _ := filepath.Glob("../../testdata/compatibility/1.*")
	if len(dirs) == 0 {
		t.Fatal("no frozen versions")
	}
	for _, dir := range dirs {
		t.Run(filepath.Base(dir), func(t *testing.T) { test(t, dir+"/") })
	}
}

func TestFrozenScenariosAndResults(t *testing.T) {
	forEachFrozenVersion(t, func(t *testing.T, dir string) {
		for _, tt := range []struct {
			args     []string
			statuses []int
			want     string
		}{
			{[]string{"run", dir + "hot-key.toml"}, []int{0}, "split"},
			{[]string{"run", dir + "hot-key.toml", "--load", "3"}, []int{3}, "split"},
			{[]string{"run", dir + "failover.toml"}, []int{0}, "A failover"},
			{[]string{"report", dir + "hot-key.json"}, []int{0}, "views"},
			{[]string{"report", dir + "hot-key.json", "--format", "markdown"}, []int{0}, "views"},
			{[]string{"report", dir + "overloaded.json", "--format", "junit"}, []int{3}, "<failure"},
			{[]string{"report", dir + "failover.json", "--details"}, []int{0}, "replica 0.0"},
			{[]string{"compare", dir + "failover.json", dir + "failover.json"}, []int{0}, ""},
			{[]string{"compare", dir + "hot-key.json", dir + "overloaded.json"}, []int{3}, "split"},
			// A corrected model may give worse numbers than the saved ones.
			{[]string{"compare", dir + "hot-key.json", dir + "hot-key.toml"}, []int{0, 3}, ""},
		} {
			got := call(tt.args...)
			if !slices.Contains(tt.statuses, got.status) || !strings.Contains(got.out, tt.want) {
				t.Errorf("%q: want a status in %v and %q in the output, got %+v", tt.args, tt.statuses, tt.want, got)
			}
		}
	})
}

// The reference pages are generated from the code, so they list every name that the promise covers. Advanced
// settings have a page of their own, which is not frozen. A setting that moves there fails this test.
func TestFrozenNames(t *testing.T) {
	forEachFrozenVersion(t, func(t *testing.T, dir string) {
		for _, page := range []string{"settings", "actions", "metrics"} {
			names, err := os.ReadFile(dir + page + ".txt")
			if err != nil || len(names) == 0 {
				t.Fatalf("no frozen %s: %v", page, err)
			}
			reference, err := os.ReadFile("../../docs/reference/" + page + ".md")
			if err != nil {
				t.Fatal(err)
			}
			rows := strings.ReplaceAll(string(reference), "**", "")
			for name := range strings.FieldsSeq(string(names)) {
				if !strings.Contains(rows, "\n| `"+name+"`") {
					t.Errorf("%s is no longer among the %s", name, page)
				}
			}
		}
	})
}

func TestFrozenChoices(t *testing.T) {
	choices := map[string][]string{}
	for _, s := range slices.Concat(scenario.AllSettings()...) {
		choices[s.Path] = s.Choices
	}
	forEachFrozenVersion(t, func(t *testing.T, dir string) {
		for line := range strings.SplitSeq(strings.TrimSpace(fileContent(t, dir+"choices.txt")), "\n") {
			if setting, choice, _ := strings.Cut(line, " "); !slices.Contains(choices[setting], choice) {
				t.Errorf("%s no longer takes %q", setting, choice)
			}
		}
	})
}

// A frozen scenario can never be edited, so an advanced setting in it would be frozen too.
func TestFrozenScenariosUseNoAdvancedSetting(t *testing.T) {
	forEachFrozenVersion(t, func(t *testing.T, dir string) {
		files, _ := filepath.Glob(dir + "*.toml")
		for _, file := range files {
			meta, err := toml.DecodeFile(file, new(map[string]any))
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range slices.Concat(scenario.AllSettings()...) {
				// A strategy or [vary] adds a prefix to the path.
				path := regexp.MustCompile(`(^|\.)` + strings.ReplaceAll(s.Path, "NAME", "[^.]+") + "$")
				isSetting := func(key toml.Key) bool { return path.MatchString(key.String()) }
				if s.Advanced && slices.ContainsFunc(meta.Keys(), isSetting) {
					t.Errorf("%s uses the advanced setting %s", file, s.Path)
				}
			}
		}
	})
}

func TestFrozenExitStatuses(t *testing.T) {
	got := []exitStatus{exitPassed, exitInternal, exitUsage, exitFailed, exitViolation, exitInconclusive,
		exitInterrupted}
	if want := []exitStatus{0, 1, 2, 3, 4, 6, 130}; !slices.Equal(got, want) {
		t.Errorf("got %d, want %d", got, want)
	}
}
