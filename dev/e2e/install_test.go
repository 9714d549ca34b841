//go:build e2e

package e2e

import (
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

const jobUser, jobToken = "gitlab-ci-token", "example-job-token"

// noBuild makes any run of Go fail.
const noBuild = "-no-build-may-run"

// A gitServer serves the repositories in a directory over HTTP, only to jobUser.
type gitServer struct{ url, dir string }

func newGitServer(t *testing.T) gitServer {
	t.Setenv("GIT_TERMINAL_PROMPT", "0")
	git, err := exec.LookPath("git")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	backend := &cgi.Handler{Path: git, Args: []string{"http-backend"},
		Env: []string{"GIT_PROJECT_ROOT=" + dir, "GIT_HTTP_EXPORT_ALL=1"}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != jobUser || password != jobToken {
			w.Header().Set("WWW-Authenticate", `Basic realm="Git"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		backend.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return gitServer{server.URL, dir}
}

// cloneURL returns the URL of a project, with credentials.
func (s gitServer) cloneURL(project string) string {
	return strings.Replace(s.url, "://", "://"+jobUser+":"+jobToken+"@", 1) + "/" + project + ".git"
}

// commit commits files to the current branch of a project, which it creates if necessary, and returns the hash.
func (s gitServer) commit(t *testing.T, project string, files map[string]string) string {
	dir := filepath.Join(s.dir, project+".git")
	for name, text := range files {
		writeFile(t, dir, name, text)
	}
	return strings.TrimSpace(mustShell(t, dir, `[ -d .git ] || git init -q -b main; git add -A
		git -c user.name=test -c user.email=test@example.com commit -qm test; git rev-parse HEAD`))
}

// addSource makes the committed source of this repository the project acme/hotslot, and returns its hash.
func (s gitServer) addSource(t *testing.T) string {
	return strings.TrimSpace(mustShell(t, s.dir, `git init -q --bare -b main acme/hotslot.git; cd acme/hotslot.git
		git fetch -q --depth 1 "$ROOT" HEAD:refs/heads/main; git rev-parse main`, "ROOT="+root(t)))
}

// addStub commits a version of acme/hotslot that is quick to build and only prints a text, and returns its hash.
func (s gitServer) addStub(t *testing.T, text string) string {
	files := map[string]string{
		"go.mod": "module stub\n", "stub.go": "package stub\n",
		"cmd/simulate/main.go":      "package main\n\nfunc main() { println(`" + text + "`) }\n",
		"integrations/comment/post": "true\n",
	}
	for _, dir := range []string{"internal", "reports", "result", "scenarios", "sim", "workloads"} {
		files[dir+"/keep"] = ""
	}
	return s.commit(t, "acme/hotslot", files)
}

// recipes returns the fenced blocks in a section of the guide.
func recipes(t *testing.T, heading string) (blocks []string) {
	t.Helper()
	guide, err := os.ReadFile(filepath.Join(root(t), "docs/guides/ci.md"))
	_, section, _ := strings.Cut(string(guide), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, m := range regexp.MustCompile("(?s)```\\w+\n(.*?)```").FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, m[1])
	}
	if blocks == nil {
		t.Fatalf("the guide has no recipe for %s (error %v)", heading, err)
	}
	return blocks
}

// pin fills in the placeholders of a recipe, which must ask for the version only once.
func pin(t *testing.T, recipe, version string) string {
	t.Helper()
	placeholder := regexp.MustCompile(`\bVERSION\b`)
	if n := len(placeholder.FindAllString(recipe, -1)); n != 1 {
		t.Errorf("the recipe has the version %d times:\n%s", n, recipe)
	}
	return strings.ReplaceAll(placeholder.ReplaceAllString(recipe, version), "OWNER/", "acme/")
}

// gitLabRecipe returns the variables of a job in a project that follows the guide.
func (s gitServer) gitLabRecipe(t *testing.T, version string) []string {
	t.Helper()
	var pipeline struct {
		Variables map[string]string
		Include   []struct{ Project, Ref, File string }
		Workflow  struct{ Rules []struct{ If, When string } }
	}
	if err := yaml.Unmarshal([]byte(pin(t, recipes(t, "GitLab CI")[0], version)), &pipeline); err != nil {
		t.Fatal(err)
	}
	got := pipeline.Include[0]
	if got.Project != "acme/hotslot" || got.Ref != version || got.File != "integrations/hotslot.gitlab-ci.yml" {
		t.Errorf("the recipe includes %+v", got)
	}
	// Without these rules, the project's own jobs stay out of the pipeline that decides on a merge.
	rules := pipeline.Workflow.Rules
	if len(rules) == 0 || !strings.Contains(rules[0].If, "merge_request_event") || rules[len(rules)-1].If != "" {
		t.Errorf("the recipe has the workflow rules %+v, want merge request pipelines in addition to others", rules)
	}
	env := []string{"CI_SERVER_URL=" + s.url, "CI_JOB_TOKEN=" + jobToken, "CI_PROJECT_PATH=acme/shop"}
	for name, value := range pipeline.Variables {
		env = append(env, name+"="+value)
	}
	return env
}

// TestPinSelectsProgram follows each recipe with a commit and a tag, after main has moved on.
func TestPinSelectsProgram(t *testing.T) {
	server := newGitServer(t)
	commit := server.addStub(t, "the pinned commit")
	server.addStub(t, "the pinned tag")
	source := filepath.Join(server.dir, "acme/hotslot.git")
	mustShell(t, source, "git -c user.name=test -c user.email=test@example.com tag -m test v1")
	server.addStub(t, "main")

	// A job starts on a new machine, apart from the cache, and returns its log.
	for name, job := range map[string]func(t *testing.T, version, cache string) string{
		"GitHub": func(t *testing.T, version, cache string) string {
			var workflow struct {
				Jobs map[string]struct{ Steps []step }
			}
			if err := yaml.Unmarshal([]byte(pin(t, recipes(t, "GitHub Actions")[0], version)), &workflow); err != nil {
				t.Fatal(err)
			}
			action := workflow.Jobs["capacity"].Steps[1]
			r := newRunner(t, t.TempDir(), newGitHub(t))
			r.source, r.cache = t.TempDir(), cache
			mustShell(t, source, `git archive "${USES#acme/hotslot@}" | tar -xC "$TO"`,
				"USES="+action.Uses, "TO="+r.source)
			r.use(t, ".", action.With)
			return r.log
		},
		"GitLab": func(t *testing.T, version, cache string) string {
			g, dir, env := newGitLab(t), t.TempDir(), server.gitLabRecipe(t, version)
			mustShell(t, dir, "git init -q")
			_, buildLog := g.build(t, cache, dir, env...)
			_, log := g.run(t, "hotslot", dir, env...)
			return buildLog + log
		},
		"other": func(t *testing.T, version, cache string) string {
			steps := recipes(t, "Other CI systems")
			dir := t.TempDir()
			mustShell(t, dir, `git clone -q "$SOURCE" .`, "SOURCE="+source)
			_, log := shell(t, dir, `sh -c "$STEPS"`,
				append(server.otherCIVariables(t, cache), "STEPS="+pin(t, steps[0], version)+steps[1])...)
			return log
		},
	} {
		t.Run(name, func(t *testing.T) {
			cache, flags := t.TempDir(), os.Getenv("GOFLAGS")
			for version, want := range map[string]string{commit: "the pinned commit", "v1": "the pinned tag"} {
				for _, flags := range []string{flags, noBuild} {
					t.Setenv("GOFLAGS", flags)
					if log := job(t, version, cache); !strings.Contains(log, want) || strings.Contains(log, jobToken) {
						t.Errorf("with GOFLAGS=%s, want %s and no token in the log:\n%s", flags, want, log)
					}
				}
			}
		})
	}
}

// The application's test may need another version of Go than hotslot does.
func TestActionKeepsGoOfJob(t *testing.T) {
	server, broken := newGitServer(t), t.TempDir()
	server.addStub(t, "main")
	mustShell(t, broken, "ln -s $(type -P false) go")
	for path, want := range map[string]bool{os.Getenv("PATH"): false, broken + ":" + os.Getenv("PATH"): true} {
		t.Setenv("PATH", path)
		r := newRunner(t, t.TempDir(), newGitHub(t))
		r.source = filepath.Join(server.dir, "acme/hotslot.git")
		r.use(t, ".", map[string]string{"scenarios": "a.toml"})
		if r.hasReplacedGo != want {
			t.Errorf("with PATH=%s, setup-go has run: %v, want %v\n%s", path, r.hasReplacedGo, want, r.log)
		}
	}
}

func TestGitLabExplainsRefusedToken(t *testing.T) {
	server := newGitServer(t)
	env := append(server.gitLabRecipe(t, server.addStub(t, "main")), "CI_JOB_TOKEN=refused")
	status, log := newGitLab(t).build(t, t.TempDir(), t.TempDir(), env...)
	if status != 2 || !strings.Contains(log, "allowlist of that project must include acme/shop") {
		t.Errorf("exit status %d:\n%s", status, log)
	}
}

// otherCIVariables returns the variables of a job whose home directory is kept, and that still finds Go's caches.
func (s gitServer) otherCIVariables(t *testing.T, home string) []string {
	caches := mustShell(t, home, `for name in GOCACHE GOMODCACHE GOENV; do echo "$name=$(go env $name)"; done`,
		"GOFLAGS=")
	return append(strings.Split(strings.TrimSpace(caches), "\n"),
		"HOME="+home, "TMPDIR="+t.TempDir(), "HOTSLOT_URL="+s.cloneURL("acme/hotslot"))
}

// A commit that main already has would be its own base, so that a new miss would count as an old one.
func TestOtherCISystemOnMain(t *testing.T) {
	dir, step := t.TempDir(), recipes(t, "Other CI systems")[1]
	const commit = "git -c user.name=t -c user.email=t@example.com commit -q --allow-empty -m test"
	mustShell(t, dir, `mkdir -p .cache/hotslot-bin; ln -s "$(type -P echo)" .cache/hotslot-bin/simulate
		git init -q -b main origin; cd origin; `+commit+`; git clone -q . ../clone; `+commit)
	for _, want := range []string{"--base none ", "--base origin/main "} {
		log := mustShell(t, filepath.Join(dir, "clone"), step, "HOME="+dir, "TMPDIR="+dir)
		if !strings.Contains(log, want) {
			t.Errorf("got %q, want %q", log, want)
		}
		mustShell(t, filepath.Join(dir, "clone"), commit+"-on-branch")
	}
}

// TestOtherCISystem builds the committed source, and checks a shallow clone whose base needs credentials. The
// workspace is reused, so its origin/main is old. The change has planted a link to a secret where reports might go.
func TestOtherCISystem(t *testing.T) {
	server, dir, steps := newGitServer(t), t.TempDir(), recipes(t, "Other CI systems")
	temp := t.TempDir()
	env := append(server.otherCIVariables(t, t.TempDir()), "TMPDIR="+temp)
	mustShell(t, dir, pin(t, steps[0], server.addSource(t)), env...)
	if left, _ := os.ReadDir(temp); len(left) > 0 {
		t.Errorf("the installation has left %v behind", left)
	}

	changed := map[string]string{"capacity.toml": strings.Replace(sessions, changes[1].old, changes[1].new, 1)}
	server.commit(t, "acme/shop", changed)
	mustShell(t, dir, `git clone -q --depth 1 "$URL" .`, "URL="+server.cloneURL("acme/shop"))
	server.commit(t, "acme/shop", map[string]string{"capacity.toml": sessions})
	mustShell(t, server.dir, `cd acme/shop.git; git checkout -qb change
		for name in out reports; do mkdir $name; ln -s ../.git/config $name/summary.md; done`)
	server.commit(t, "acme/shop", changed)
	mustShell(t, dir, `git fetch -q origin change; git checkout -q FETCH_HEAD; git remote set-url origin "$BARE_URL"`,
		"BARE_URL="+server.url+"/acme/shop.git")

	// The recipe has a comment where a job posts the files.
	post := regexp.MustCompile(`(?m)^# Post (\S+) and collect (\S+) here.*`)
	script := post.ReplaceAllString(steps[1], `cp $1 $2 "$$POSTED" || true`)
	check := func(credentials ...string) (status int, log, posted string) {
		posted = t.TempDir()
		status, log = shell(t, dir, script, slices.Concat(credentials, env, []string{"POSTED=" + posted})...)
		wantNoSecrets(t, posted)
		return status, log, posted
	}
	if status, log, _ := check(); status == 0 {
		t.Errorf("the check passes without credentials:\n%s", log)
	}

	// Jenkins passes credentials this way.
	askpass := filepath.Join(t.TempDir(), "askpass")
	helper := "#!/bin/sh\ncase $1 in Username*) echo $GIT_USERNAME ;; *) echo $GIT_PASSWORD ;; esac\n"
	if err := os.WriteFile(askpass, []byte(helper), 0o755); err != nil {
		t.Fatal(err)
	}
	status, log, posted := check("GIT_ASKPASS="+askpass, "GIT_USERNAME="+jobUser, "GIT_PASSWORD="+jobToken)
	if status != changes[1].status {
		t.Errorf("exit status %d, want %d:\n%s", status, changes[1].status, log)
	}
	wantMatch(t, filepath.Join(posted, "summary.md"), changes[1].summary)
	wantMatch(t, filepath.Join(posted, "junit.xml"), "<failure")
}
