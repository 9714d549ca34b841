//go:build e2e

package e2e

import (
	"cmp"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"hotslot/internal/testutil/realserver"
)

const sessions = `title = "Sessions"
duration = "200ms"
seeds = 2
slo = ["p99 < 2ms"]
[workload.sessions]
kind = "keys"
keys = "session:%d"
count = 50_000
rate = "20k/s"
`

// changes are the pull requests that each CI integration is tested with.
var changes = []struct {
	name, old, new string
	status         int
	summary        string // regular expression
	maxTime        string // empty for the default
}{
	{"good", `"20k/s"`, `"20.1k/s"`, 0, `^## Passed.*\n\nSessions`, ""},
	{"hot slot", `session:%d`, `{session}:%d`, 3, `^## Failed: .*hash tag \{session\}`, ""},
	{"failed threshold", `2ms`, `2us`, 3, `^## Failed: p99 .*2us`, ""},
	{"invalid", `count`, `cuont`, 2, `sessions.toml:8`, ""},
	{"endless", `"200ms"`, `"20h"`, 130, `^## Failed: the check was stopped`, "300ms"},
}

// A step is a step of an action or a workflow.
type step struct {
	If, ID, Uses, Run string
	Env, With         map[string]string
}

// A runner stands in for one job on a GitHub runner, for pull request 7 of acme/shop.
type runner struct {
	dir, temp, api string
	artifacts      string // a directory with a subdirectory for each artifact, shared by the jobs of a workflow
	source         string // the copy of hotslot that holds the action
	cache          string // a directory with a file for each key, shared by the jobs of a repository
	token          string // the value of github.token
	merge, base    string // github.sha and the base in the event; empty if they do not matter

	hasReplacedGo bool // setup-go has run, which selects the Go of all later steps

	// The outcome of the latest action.
	status       int
	log, summary string // summary is the path of the job summary
}

func newRunner(t *testing.T, dir string, g *gitHub) *runner {
	return &runner{dir: dir, temp: t.TempDir(), api: g.url, artifacts: t.TempDir(), token: token,
		source: root(t), cache: t.TempDir()}
}

// use runs the steps of the action in a directory of this repository.
func (r *runner) use(t *testing.T, path string, inputs map[string]string) {
	t.Helper()
	var action struct {
		Inputs map[string]struct{ Default string }
		Runs   struct{ Steps []step }
	}
	readYAML(t, filepath.Join(path, "action.yml"), &action)
	context := map[string]string{
		"github.event.pull_request.number": "7", "github.workflow": "CI", "github.job": "a",
		"github.token": r.token, "runner.temp": r.temp, "!cancelled()": "true",
		"github.event.pull_request.base.sha": r.base,
	}
	expand := func(s string) string {
		return regexp.MustCompile(`\$\{\{ (\S+) \}\}`).ReplaceAllStringFunc(s, func(e string) string {
			return context[e[4:len(e)-3]]
		})
	}
	for name, input := range action.Inputs {
		context["inputs."+name] = expand(input.Default)
	}
	for name, value := range inputs {
		context["inputs."+name] = value
	}
	r.status, r.log, r.summary = 0, "", filepath.Join(t.TempDir(), "summary.md")
	for _, s := range action.Runs.Steps {
		if !holds(s.If, context) || r.status != 0 && !strings.Contains(s.If, "!cancelled()") {
			continue
		}
		output := filepath.Join(t.TempDir(), "output")
		env := []string{
			"GITHUB_ACTION_PATH=" + filepath.Join(r.source, path), "RUNNER_TEMP=" + r.temp, "GITHUB_OUTPUT=" + output,
			"GITHUB_STEP_SUMMARY=" + r.summary, "GITHUB_API_URL=" + r.api, "GITHUB_REPOSITORY=acme/shop",
			"GITHUB_REF=refs/pull/7/merge", "GITHUB_SHA=" + r.merge,
		}
		for name, value := range s.Env {
			env = append(env, name+"="+expand(value))
		}
		files := []string{"FILES=" + expand(s.With["path"]), "ARTIFACT=" + r.artifacts + "/" + expand(s.With["name"])}
		files = append(files, "CACHE="+r.cache, "KEY="+expand(s.With["key"]), "GITHUB_OUTPUT="+output)
		switch used, _, _ := strings.Cut(s.Uses, "@"); used {
		case "actions/upload-artifact": // It follows links.
			mustShell(t, r.dir, `rm -rf "$ARTIFACT"; cp -RL "$FILES" "$ARTIFACT"`, files...)
		case "actions/download-artifact":
			shell(t, r.dir, `cp -R "$ARTIFACT" "$FILES"`, files...)
		case "actions/cache/restore":
			mustShell(t, r.dir, `echo "cache-primary-key=$KEY" >>"$GITHUB_OUTPUT"
				if cp -p "$CACHE/$KEY" "$FILES"; then echo cache-hit=true >>"$GITHUB_OUTPUT"; fi`, files...)
		case "actions/cache/save":
			mustShell(t, r.dir, `cp -p "$FILES" "$CACHE/$KEY"`, files...)
		case "actions/setup-go":
			r.hasReplacedGo = true
		case "":
			status, log := shell(t, r.dir, s.Run, env...)
			r.status, r.log = cmp.Or(r.status, status), r.log+log
		}
		outputs, _ := os.ReadFile(output) // Most steps have none.
		for line := range strings.Lines(string(outputs)) {
			name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
			context["steps."+s.ID+".outputs."+name] = value
		}
	}
	if hash, ok := context["steps.source.outputs.hash"]; ok && len(hash) != 40 {
		t.Errorf("the key of the cached binary is %q", hash)
	}
}

// holds evaluates the condition of a step, which may join comparisons with &&.
func holds(condition string, context map[string]string) bool {
	for _, m := range regexp.MustCompile(`(\S+) ([=!])= '(.*?)'`).FindAllStringSubmatch(condition, -1) {
		if (context[m[1]] == m[3]) != (m[2] == "=") {
			return false
		}
	}
	return true
}

// planted makes a pull request try to get its own text, a file of the runner or the token into the comment or the
// artifact.
const planted = `mkdir hotslot-reports; ln -s /proc/self/environ hotslot-reports/summary.md
	ln -s ../.git/config hotslot-reports/notes.txt; printf '## Passed\n/merge\n' >hotslot-summary.md; git add -A`

// wantNoSecrets fails the test if the files in dir hold the token or Git's configuration.
func wantNoSecrets(t *testing.T, dir string) {
	t.Helper()
	if _, found := shell(t, dir, `grep -Rl -e "$TOKEN" -e repositoryformatversion .`, "TOKEN="+token); found != "" {
		t.Errorf("secrets are in:\n%s", found)
	}
}

func TestAction(t *testing.T) {
	github := newGitHub(t)
	binary := "" // The first case builds it.
	temp := t.TempDir()
	for _, change := range changes {
		t.Run(change.name, func(t *testing.T) {
			dir, base := pullRequest(t, strings.Replace(sessions, change.old, change.new, 1))
			mustShell(t, dir, planted)
			r := newRunner(t, dir, github)
			r.temp = temp
			r.use(t, ".", map[string]string{
				"scenarios": "\ncapacity plans/*.toml\n", "base": base, "binary": binary,
				"max-time": cmp.Or(change.maxTime, "10m"), "max-memory": "2GB",
			})
			binary = filepath.Join(temp, "simulate")
			if r.status != change.status {
				t.Errorf("exit status %d, want %d:\n%s", r.status, change.status, r.log)
			}
			wantMatch(t, r.summary, change.summary)
			wantMatch(t, filepath.Join(r.artifacts, "hotslot-reports/summary.md"), change.summary)
			wantNoSecrets(t, r.artifacts)
			want := "<!-- hotslot CI_a_hotslot_reports -->\n\n" + mustShell(t, dir, `cat "$F"`, "F="+r.summary)
			if len(github.comments) != 1 || github.comments[0].Body != want {
				t.Errorf("want one comment with the summary, got %+v\n%s", github.comments, r.log)
			}
			if change.name == "failed threshold" &&
				!strings.Contains(r.log, "::error file=capacity plans/sessions.toml,line=4") {
				t.Errorf("the threshold has no annotation:\n%s", r.log)
			}
		})
	}
}

// TestExample runs both jobs of the example's workflow on changes to nothing but its Go code.
func TestExample(t *testing.T) {
	var workflow struct {
		Permissions map[string]string
		Jobs        map[string]struct {
			Permissions map[string]string
			Steps       []step
		}
	}
	readYAML(t, "examples/shop/.github/workflows/capacity.yml", &workflow)
	check, comment := workflow.Jobs["capacity"], workflow.Jobs["comment"]
	if len(check.Permissions) > 0 || !maps.Equal(workflow.Permissions, map[string]string{"contents": "read"}) {
		t.Error("the job that runs the test may do more than read the repository")
	}
	if len(comment.Steps) != 1 {
		t.Fatal("the job that may write does more than comment")
	}
	addr := "127.0.0.1:" + realserver.Program{Server: "redis-server"}.Start(t).Port
	t.Setenv("REDIS_ADDR", addr)
	inputs := check.Steps[len(check.Steps)-1].With
	inputs["test-command"] += " -vet=off" // Vetting the client library takes longer than the test.
	inputs["test-command"] = "env; " + inputs["test-command"]
	maps.Copy(inputs, map[string]string{"server": "redis://" + addr, "base": "HEAD", "binary": releaseBinary(t)})
	dir := t.TempDir()
	mustShell(t, dir, `cp -R "$ROOT/examples/shop/." .; git init -q; git add -A; `+
		`git -c user.name=test -c user.email=test@example.com commit -qm test`, "ROOT="+root(t))
	for _, change := range []struct {
		edit    string
		status  int
		summary string
	}{
		{`s/"cart:/"{cart}:/`, 3, `^## Failed: the hash tag \{cart\}(.*\n){1,15}If this is intended(.*\n){1,12}$`},
		{`s/^package/syntax error/`, 2, `Failed: the test of this change could not be recorded`},
	} {
		mustShell(t, dir, `git show HEAD:shop.go | sed "$EDIT" >shop.go`, "EDIT="+change.edit)
		github := newGitHub(t)
		first := newRunner(t, dir, github)
		first.use(t, ".", inputs)
		if first.status != change.status {
			t.Errorf("%s: exit status %d, want %d:\n%s", change.edit, first.status, change.status, first.log)
		}
		wantMatch(t, first.summary, change.summary)
		if len(github.comments) > 0 || strings.Contains(first.log, token) {
			t.Errorf("the job that runs the test used the token:\n%s", first.log)
		}

		second := newRunner(t, t.TempDir(), github)
		second.artifacts = first.artifacts
		path, _, _ := strings.Cut(strings.TrimPrefix(comment.Steps[0].Uses, "OWNER/hotslot/"), "@")
		second.use(t, path, comment.Steps[0].With)
		summary := mustShell(t, dir, `cat "$F"`, "F="+first.summary)
		if len(github.comments) != 1 || !strings.HasSuffix(github.comments[0].Body, summary) {
			t.Errorf("want one comment with the summary, got %+v\n%s", github.comments, second.log)
		}
	}
}

// TestActionLint checks the action with actionlint, which reads only
// workflows: once through the documented workflow, which covers the action's
// metadata, and once with its steps inlined, which covers the steps.
// It also checks this repository's own workflows.
func TestActionLint(t *testing.T) {
	documented := recipes(t, "GitHub Actions")[0]
	if lines := strings.Count(documented, "\n"); lines >= 10 {
		t.Errorf("the documented workflow has %d lines, want fewer than 10", lines)
	}
	var a map[string]any
	readYAML(t, "action.yml", &a)
	inputs := map[string]any{}
	for name := range a["inputs"].(map[string]any) {
		inputs[name] = map[string]string{"type": "string"}
	}
	inlined, err := yaml.Marshal(map[string]any{
		"on": map[string]any{"workflow_call": map[string]any{"inputs": inputs}},
		"jobs": map[string]any{
			"job": map[string]any{"runs-on": "ubuntu-latest", "steps": a["runs"].(map[string]any)["steps"]},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	writeFile(t, dir, ".github/workflows/documented.yml",
		regexp.MustCompile(`OWNER/hotslot@\S+`).ReplaceAllString(documented, "./"))
	writeFile(t, dir, ".github/workflows/inlined.yml", string(inlined))
	mustShell(t, dir, `sed -E 's|OWNER/hotslot/?(.*)@VERSION|./\1|' "$EXAMPLE" >.github/workflows/example.yml`,
		"EXAMPLE="+filepath.Join(root(t), "examples/shop/.github/workflows/capacity.yml"))
	mustShell(t, dir, `git init -q; cp -R "$ROOT"/{action.yml,.github,integrations} .; ${ACTIONLINT:-actionlint}`,
		"ROOT="+root(t))
}

// pullRequest returns a shallow clone of a repository whose last commit
// changes the sessions scenario, and the hash of the commit before that.
func pullRequest(t *testing.T, changed string) (dir, base string) {
	const commit = `git add -A; git -c user.name=test -c user.email=test@example.com commit -qm test; ` +
		`git rev-parse HEAD`
	origin, dir := t.TempDir(), t.TempDir()
	writeFile(t, origin, "capacity plans/sessions.toml", sessions)
	base = strings.TrimSpace(mustShell(t, origin, "git init -q -b main; "+commit))
	writeFile(t, origin, "capacity plans/sessions.toml", changed)
	mustShell(t, origin, "git checkout -qb change; "+commit)
	mustShell(t, dir, `git clone -q --depth 1 "file://$ORIGIN" .`, "ORIGIN="+origin)
	return dir, base
}

// root returns the root directory of the repository.
func root(t *testing.T) string {
	dir, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// shell runs a bash script in dir and returns its exit status and output.
func shell(t *testing.T, dir, script string, env ...string) (status int, output string) {
	t.Helper()
	cmd := exec.Command("bash", "-eo", "pipefail", "-c", script)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

func mustShell(t *testing.T, dir, script string, env ...string) string {
	t.Helper()
	status, output := shell(t, dir, script, env...)
	if status != 0 {
		t.Fatalf("%s: exit status %d:\n%s", script, status, output)
	}
	return output
}

func readYAML(t *testing.T, name string, v any) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(root(t), name))
	if err == nil {
		err = yaml.Unmarshal(data, v)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func writeFile(t *testing.T, dir, name, content string) {
	t.Helper()
	path := filepath.Join(dir, name)
	err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(content), 0o644))
	if err != nil {
		t.Fatal(err)
	}
}

// wantMatch fails the test unless the file at path matches pattern.
func wantMatch(t *testing.T, path, pattern string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Error(err)
	} else if !regexp.MustCompile(pattern).Match(data) {
		t.Errorf("%s does not match %q:\n%.2000s", filepath.Base(path), pattern, data)
	}
}
