//go:build e2e

package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// history creates this repository. The author has merged "old" into the branch, and the platform has merged the branch
// into "new". A merge train that only fast-forwards rebases the branch instead.
//
//	start - old - new ------- merge
//	     \     \     \       /
//	      \     \     train /
//	       work - head -----
const history = `git init -q -b main; git config user.name test; git config user.email test@example.com
	commit() { echo "$1" >"$1"; git add -A; git commit -qm "$1"; git tag "$1"; }
	merge() { git merge -q --no-ff -m "$1" "$2"; git tag "$1"; }
	commit start; commit old; commit new
	git checkout -q start; commit work; merge head old
	git checkout -q new; merge merge refs/tags/head
	git checkout -q new; commit rebased; commit train`

// TestBase checks which commit each integration compares with, in a checkout of depth 1.
func TestBase(t *testing.T) {
	origin, binary := t.TempDir(), filepath.Join(t.TempDir(), "simulate")
	mustShell(t, root(t), `go build -o "$BINARY" ./cmd/simulate`, "BINARY="+binary)
	writeFile(t, origin, "a.toml", "invalid") // The summary names the base all the same, and nothing is simulated.
	mustShell(t, origin, history)
	hash := func(tag string) string {
		return strings.TrimSpace(mustShell(t, origin, "git rev-parse refs/tags/"+tag))
	}
	clone := func(tag string) string {
		dir := t.TempDir()
		mustShell(t, dir, `git clone -q --depth 1 --branch "$TAG" "file://$ORIGIN" .`, "TAG="+tag, "ORIGIN="+origin)
		return dir
	}
	wantBase := func(t *testing.T, reports, tag, log string) {
		t.Helper()
		var found struct{ Base string }
		data, _ := os.ReadFile(filepath.Join(reports, "summary.json"))
		if err := json.Unmarshal(data, &found); err != nil || found.Base != hash(tag) {
			t.Errorf("the base is %q, want %s, which is %q: %v\n%s", found.Base, hash(tag), tag, err, log)
		}
		wantMatch(t, filepath.Join(reports, "summary.md"), hash(tag)[:7])
	}

	for name, tt := range map[string]struct{ checkout, event, input, want string }{
		"GitHub's merge":              {"merge", "old", "", "new"},
		"the author's merge":          {"head", "new", "", "old"},
		"a base that the user states": {"merge", "old", "start", "start"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRunner(t, clone(tt.checkout), newGitHub(t))
			r.merge, r.base = hash("merge"), hash(tt.event)
			inputs := map[string]string{"scenarios": "*.toml", "binary": binary}
			if tt.input != "" {
				inputs["base"] = hash(tt.input)
			}
			r.use(t, ".", inputs)
			wantBase(t, filepath.Join(r.artifacts, "hotslot-reports"), tt.want, r.log)
		})
	}

	for name, tt := range map[string]struct{ checkout, target, project, diffBase, want string }{
		"merged results": {"merge", hash("new"), "3", "old", "new"},
		"merge train":    {"train", hash("new"), "3", "old", "new"},
		// GitLab names one merge base even if there are several, so the check must look for itself.
		"merge request":      {"head", "", "3", "start", "old"},
		"pipeline in a fork": {"head", "", "4", "start", "start"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := clone(tt.checkout)
			mustShell(t, dir, "git update-ref refs/remotes/origin/main HEAD") // from an earlier job
			script := newGitLab(t).jobs["hotslot"].Script
			mustShell(t, dir, `mkdir -p .hotslot/bin; ln -s "$BINARY" .hotslot/bin`, "BINARY="+binary)
			_, log := shell(t, dir, strings.Join(script, "\n"), "HOTSLOT_SCENARIOS=*.toml", "CI_PROJECT_ID="+tt.project,
				"CI_MERGE_REQUEST_PROJECT_ID=3", "CI_MERGE_REQUEST_TARGET_BRANCH_NAME=main",
				"CI_MERGE_REQUEST_DIFF_BASE_SHA="+hash(tt.diffBase), "CI_MERGE_REQUEST_TARGET_BRANCH_SHA="+tt.target)
			wantBase(t, filepath.Join(dir, "hotslot-reports"), tt.want, log)
		})
	}
}
