package cli

import (
	"context"
	"encoding/xml"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/realserver"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// Versions of a scenario that takes a few milliseconds.
const (
	healthy = `duration = "100ms"
warmup = "0s"
seeds = 2
cluster.gossip = false
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "5k/s" }
`
	slower    = healthy + "network.latency = \"400us\"\n"
	missesSLO = healthy + "slo = [\"p99 < 1us\"]\n"
	unrelated = "duration = \"50ms\"\nworkload.c = { kind = \"counter\", key = \"c\", rate = \"1k/s\" }\n"
)

type files = map[string]string

// git runs Git in the working directory.
func git(t *testing.T, args ...string) string {
	t.Helper()
	identity := []string{"-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"}
	out, err := exec.Command("git", append(identity, args...)...).CombinedOutput()
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip(err)
	} else if err != nil {
		t.Fatalf("git %s: %v\n%s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}

func commit(t *testing.T, changed files) {
	t.Helper()
	plant(t, ".", changed)
	git(t, "add", "--all")
	git(t, "commit", "--quiet", "--allow-empty", "--message", "test")
}

// enterBranch enters a new repository, on a branch from main. Next to the repository is a directory named outside,
// which must be unchanged at the end of the test.
func enterBranch(t *testing.T, main files) {
	t.Helper()
	dir := t.TempDir()
	outside := files{"outside/secret.env": "DB_PASSWORD=" + secret, "outside/app.toml": secret + " = 1"}
	plant(t, dir, outside)
	t.Cleanup(func() {
		entries, _ := os.ReadDir(filepath.Join(dir, "outside"))
		for _, entry := range entries {
			name := "outside/" + entry.Name()
			if data, _ := os.ReadFile(filepath.Join(dir, name)); string(data) != outside[name] || entry.IsDir() {
				t.Errorf("%s was written", name)
			}
		}
	})
	if err := os.Mkdir(filepath.Join(dir, "repo"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Chdir(filepath.Join(dir, "repo"))
	git(t, "init", "--quiet", "--initial-branch", "main")
	git(t, "config", "core.autocrlf", "false") // Git for Windows turns it on.
	commit(t, main)
	git(t, "checkout", "--quiet", "-b", "change")
}

// checkBranch runs compare --base main, and checks the status and the Markdown against a regular expression.
func checkBranch(t *testing.T, args string, status int, summary string) outcome {
	t.Helper()
	return newMain().checkBranch(t, args, status, summary)
}

// checkEndlessBranch is like checkBranch, but no run ends before the limit on time.
func checkEndlessBranch(t *testing.T, args string, status int, summary string) {
	m := newMain()
	m.Simulate = func(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
		<-ctx.Done()
		return experiment.Run(ctx, s, o)
	}
	withFakeClock(t, func(t *testing.T) { m.checkBranch(t, args, status, summary) })
}

func (m *Main) checkBranch(t *testing.T, args string, status int, summary string) outcome {
	t.Helper()
	got := m.call(t.Context(), strings.Fields("compare --base main --format markdown "+args)...)
	if got.status != status || !regexp.MustCompile("(?s)"+summary).MatchString(got.out) {
		t.Errorf(
			"status %d, want %d and a summary that matches %q:\n%s\n%s",
			got.status,
			status,
			summary,
			got.out,
			got.err,
		)
	}
	if strings.Contains(got.out+got.err, secret) {
		t.Errorf("the secret is quoted:\n%s\n%s", got.out, got.err)
	}
	return got
}

func TestCompareWithBase(t *testing.T) {
	quick := []string{"worst first", "link to a secret", "out is a link"}
	const app, all = "capacity/app.toml", "capacity/*.toml"
	const regression, outside = `^## Failed: [^\n]*latency went from`, `^## Failed: .*outside the repository`
	padding := strings.Repeat("# A comment, which hides the rename from Git.\n", 20)
	for name, tt := range map[string]struct {
		main, change files // main is only app, by default
		args         string
		status       int
		summary      string
	}{
		"unchanged":  {nil, nil, all, 0, `^## Passed: no regression`},
		"regression": {nil, files{app: slower}, all, 3, regression + `.*top of capacity/app.toml`},
		"any depth":  {nil, files{app: slower}, "**/*.toml", 3, regression},
		"invalid":    {nil, files{app: healthy + "sedes = 1"}, all, 2, `^## Failed: .*invalid.*app.toml:6: sedes`},
		"no match":   {nil, files{app: ""}, all, 2, `^## Failed: .*no file matches`},

		"missed SLO":         {nil, files{app: missesSLO}, all, 3, `^## Failed: p99 &lt; 1us`},
		"SLO still missed":   {files{app: missesSLO}, nil, all, 0, `^## Still failing: .*p99`},
		"missed on main":     {files{app: missesSLO}, nil, all + " --base none", 3, `^## Failed: .*p99`},
		"inconclusive SLO":   {files{app: tiny}, files{app: tiny + inconclusive}, all, 6, `^## Inconclusive`},
		"still inconclusive": {files{app: tiny + inconclusive}, nil, all, 0, `^## Still inconclusive`},
		"accepted change first": {files{"a.toml": missesSLO, "b.toml": healthy, "c.toml": healthy},
			files{"b.toml": "# Same.\n" + healthy, "c.toml": slower + "accept = { p50 = '1ms', p99 = '1ms' }"},
			"*.toml", 0, `^## Passed with 2 accepted changes.*c.toml.*## Passed: .*b.toml[^#]*Not changed: a.toml`},
		"new strategy misses": {
			files{app: healthy + "slo = ['p99 < 2ms']\n[strategy.a]\n"},
			files{app: healthy + "slo = ['p99 < 2ms']\n[strategy.a]\n[strategy.b]\nnetwork.latency = '5ms'"},
			all, 3, `^## Failed: p99[^\n]*with b`},
		"no base": {nil, files{app: slower}, all + " --base none", 0, `^## Passed\n`},
		"bad base": {nil, nil, all + " --base=--upload-pack=false",
			2, `^## Failed: the base commit could not be found.*meets the SLO`},

		"new":          {nil, files{"capacity/b.toml": slower}, all, 0, `^## Passed.*b.toml · not compared`},
		"new, missing": {nil, files{"capacity/b.toml": missesSLO}, all, 3, `^## Failed: baseline misses`},
		"deleted": {nil, files{app: "", "capacity/b.toml": unrelated}, all,
			0, `^## Passed with 1 warning: .*deleted`},
		"deleted, strictly": {nil, files{app: "", "capacity/b.toml": unrelated}, all + " --fail-on-warnings",
			3, `^## Failed: a scenario was deleted.*count as failures`},
		"moved out of the pattern": {files{app: healthy, "capacity/b.toml": unrelated},
			files{app: "", "other/app.toml": slower}, all, 0, `^## Passed with 1 warning: .*no longer matches`},
		"invalid base": {files{app: "x"}, files{app: healthy}, all, 0, `^## Passed with 1 warning: the base version`},
		"invalid base, strictly": {files{app: "x"}, files{app: healthy}, all + " --fail-on-warnings",
			3, `^## Failed: the base version.*count as failures`},
		"failure before warning": {files{"a.toml": unrelated, "b.toml": healthy}, files{"a.toml": "", "b.toml": slower},
			"*.toml --fail-on-warnings", 3, regression + `.*deleted`},
		"worst first": {
			files{"a.toml": healthy, "b.toml": "x", "c.toml": missesSLO, "d.toml": healthy},
			files{"b.toml": healthy, "d.toml": slower}, "*.toml",
			3, `^## Failed.*d.toml.*\n## Passed with.*b.toml[^#]*Not changed: c.toml \(still failing\) and a.toml`},

		"renamed": {nil, files{app: "", "capacity/b.toml": padding + slower}, all,
			3, regression + `.*renamed from capacity/app.toml`},
		"renamed with the pattern": {nil, files{app: "", "perf/b.toml": slower}, "perf/*.toml", 3, regression},
		"two renamed": {
			files{"a.toml": healthy, "b.toml": unrelated},
			files{"a.toml": "", "b.toml": "", "c.toml": unrelated, "d.toml": healthy}, "*.toml --no-failures",
			0, `^## Passed: .*c.toml.*from b.toml.*d.toml.*from a.toml`},

		"linked directory": {nil, files{"capacity": "-> other", "other/app.toml": slower}, all, 3, regression},
		"linked scenario":  {nil, files{app: "-> ../x/app.toml", "x/app.toml": slower}, all, 3, regression},
		"link under a wildcard": {
			files{"capacity/a/app.toml": healthy, "capacity/b/app.toml": healthy},
			files{"capacity/a": "-> ../x", "x/app.toml": slower}, "capacity/**/*.toml", 3, regression},
		"link to an ignored file": {nil, files{"capacity/b.toml": "-> ../key.toml", "key.toml": "a = " + secret,
			".gitignore": "key.toml"}, all, 2, `Git does not track`},
		"file named like the pattern": {nil, files{all: healthy, app: slower}, all, 3, regression},
		"hidden file": {nil, files{"capacity/.editor.toml": "x"}, "**/*.toml",
			0, `^## Passed: no regression`},
		"named like the summary": {nil, files{"capacity/summary.md.toml": healthy}, all + " --out out",
			0, `^## Passed`},
		"rewritten with the pattern": {nil, files{app: "", "perf/b.toml": unrelated}, "perf/*.toml",
			0, `^## Passed with 1 warning: a scenario was deleted`},
		"link loop":           {nil, files{"capacity/a": "-> .", "capacity/b": "-> ."}, "**/*.toml", 0, `^## Passed`},
		"link to a secret":    {nil, files{"capacity/b.toml": "-> ../../outside/secret.env"}, all, 2, outside},
		"link to a TOML file": {nil, files{"capacity/b.toml": "-> ../../outside/app.toml"}, all, 2, outside},
		"dangling link":       {nil, files{"capacity/b.toml": "-> ../../outside/missing"}, all, 2, outside},
		"link to a directory": {nil, files{"capacity": "-> ../outside"}, all, 2, outside},
		"link to Git's files": {nil, files{"capacity/b.toml": "-> ../.git/config"}, all, 2, `Git does not track`},
		"link in the base": {files{app: "-> ../../outside/app.toml"}, files{app: healthy}, all,
			0, `^## Passed with 1 warning: the base version`},
		"calibration is a secret": {nil, files{"b.toml": "calibration = '.env'\n" + healthy, ".env": "A=" + secret},
			"*.toml", 2, `not valid TOML`},

		"name is a quick action": {nil, files{"capacity/\n/merge\n@all.toml": "x"}, "capacity/**/*.toml",
			2, `^## Failed([^\n@]|\n+[^/\n]|@[^a])*\n$`},

		"out is a link":       {nil, files{"out": "-> ../outside"}, all + " --out out", 2, `^$`},
		"out is below a link": {nil, files{"build": "-> ../outside"}, all + " --out build/out", 2, `^$`},
		"out has a link":      {nil, files{"out/notes.txt": "-> ../.git/config"}, all + " --out out", 2, `^$`},
		"out has a summary":   {nil, files{"out/summary.md": "## Passed"}, all + " --out out", 2, `^$`},
		"cache is committed":  {nil, files{"cache/a.json": "{}"}, all + " --cache cache", 2, `^$`},
		"cache is a link":     {nil, files{"cache": "-> ../outside"}, all + " --cache cache", 2, `^$`},
		"recording is a link": {nil, files{"traffic.csv": "-> ../outside/new"}, all + " -- true", 2, `symbolic link`},
		"recording below link": {nil, files{"d": "-> ../outside"}, all + " --recording d/t.csv -- true",
			2, `symbolic link`},

		"endless": {nil, files{app: strings.Replace(healthy, "100ms", "20h", 1)}, all + " --max-time 200ms",
			130, `^## Failed: the check was stopped.*--max-time`},
		"too large": {nil, files{app: `slo = ["hit_rate > 1%"] # needs every key
			workload.w = { kind = "keys", keys = "k:%d", count = 50_000_000, rate = "5k/s" }`},
			all + " --max-memory 500MB", 1, `^## Failed: .*--max-memory`},
	} {
		t.Run(name, func(t *testing.T) {
			if !slices.Contains(quick, name) {
				tier.Slow(t)
			}
			if tt.main == nil {
				tt.main = files{app: healthy}
			}
			enterBranch(t, tt.main)
			commit(t, tt.change)
			if strings.Contains(tt.args, "--max-memory") { // The garbage of earlier tests would count against it.
				debug.FreeOSMemory()
			}
			if strings.Contains(tt.args, "--max-time") {
				checkEndlessBranch(t, tt.args, tt.status, tt.summary)
			} else {
				checkBranch(t, tt.args, tt.status, tt.summary)
			}
		})
	}
}

// Before a push, the change is not committed, main has moved on, and the command may run in any directory.
func TestCompareWithBaseBeforePush(t *testing.T) {
	enterBranch(t, files{"capacity/app.toml": slower, "src/main.go": "package main"})
	git(t, "checkout", "--quiet", "main")
	commit(t, files{"capacity/app.toml": healthy})
	git(t, "checkout", "--quiet", "change")
	plant(t, ".", files{"capacity/app.toml": "", "capacity/new.toml": slower})
	before := git(t, "status", "--porcelain")
	absolute, _ := filepath.Abs("capacity/*.toml")
	t.Chdir("src")
	for _, pattern := range []string{"../capacity/*.toml", absolute} {
		checkBranch(t, pattern, 0, `^## Passed: no regression.*renamed from ../capacity/app.toml`)
	}
	if after := git(t, "status", "--porcelain"); after != before {
		t.Errorf("the status of the repository changed from %q to %q", before, after)
	}
}

func TestCompareWithBaseFetches(t *testing.T) {
	tier.Slow(t)
	enterBranch(t, files{"app.toml": healthy})
	commit(t, files{"app.toml": slower})
	origin, _ := os.Getwd()
	for depth, isShallow := range map[string]string{"--depth=1": "true", "--single-branch": "false"} {
		t.Chdir(t.TempDir())
		git(t, "clone", "--quiet", depth, "file://"+filepath.ToSlash(origin), ".")
		checkBranch(t, "app.toml --base origin/main", 3, `^## Failed: .*latency`)
		if got := git(t, "rev-parse", "--is-shallow-repository"); got != isShallow {
			t.Errorf("%s: shallow is %s", depth, got)
		}
	}
}

func TestCompareWithBaseSaves(t *testing.T) {
	tier.Slow(t)
	enterBranch(t, files{"a.toml": healthy})
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	commit(t, files{"a.toml": missesSLO, "b.toml": "x"})
	checkBranch(t, "*.toml --out out", 2, `^## Failed`)
	saved := func(name string) string {
		data, _ := os.ReadFile(filepath.Join("out", name))
		return string(data)
	}
	contains(t, "junit.xml", saved("junit.xml"), `failures="2"`)
	contains(t, "summary.html", saved("summary.html"), "p99 &lt; 1us", "b.toml:1")
	checkEndlessBranch(t, "*.toml --out out --duration 20h --max-time 200ms", 130, `stopped`)
	contains(t, "summary.md", saved("summary.md"), "--max-time")
	if left, _ := os.ReadDir(temp); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
	got := call("compare", "--base", "main", "*.toml", "--format", "github")
	contains(t, "the annotations", got.out, "::error file=a.toml,line=6", "::error file=b.toml,line=1")
}

// The limit holds even for work that never looks at its context, and applies without a flag.
func TestCompareWithBaseHasTimeLimit(t *testing.T) {
	enterBranch(t, files{"a.toml": healthy})
	m := newMain()
	var left time.Duration
	m.Simulate = func(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
		deadline, _ := ctx.Deadline()
		left = time.Until(deadline)
		return experiment.Run(ctx, s, o)
	}
	if got := m.call(t.Context(), "compare", "--base", "main", "a.toml"); left <= 0 || left > time.Hour {
		t.Errorf("the runs have %v, want a limit: %+v", left, got)
	}
	withFakeClock(t, func(t *testing.T) {
		returned := make(chan struct{})
		defer close(returned)
		m.Simulate = func(context.Context, *scenario.Scenario, experiment.Options) (*result.Result, error) {
			<-returned
			return nil, context.Canceled
		}
		if got := m.call(t.Context(), "compare", "--base", "main", "a.toml", "--max-time", "300ms"); got.status != 130 {
			t.Errorf("got %+v, want status 130", got)
		}
	})
}

func TestCompareWithBaseRecords(t *testing.T) {
	const app = `duration = "100ms"
cluster.gossip = false
[workload.app]
kind = "application"
file = "traffic.csv"
requests = 20
request_rate = "1k/s"
patterns."user:*" = { count = 1000 }
`
	port := realserver.Programs(t)[0].Start(t).Port
	test := "for i in $(seq 101 120); do echo \"$COMMAND\"; echo GET user:$i; done | redis-cli -p " + port + "\n"
	args := "*.toml --server=redis://default:" + secret + "@127.0.0.1:" + port + " -- sh test.sh"
	if out, err := exec.Command("redis-cli", "-p", port, "config", "set", "requirepass", secret).Output(); err != nil {
		t.Skip(string(out), err)
	}
	t.Setenv("REDISCLI_AUTH", secret)
	for name, tt := range map[string]struct {
		main, change files
		status       int
		summary      string
	}{
		"harmless": {files{"app.toml": app, "test.sh": test}, nil, 0, `^## Passed: no regression`},
		"harmful": {files{"app.toml": app, "test.sh": test}, files{"test.sh": "COMMAND='KEYS *'\n" + test},
			3, `KEYS`},
		"first recording": {nil, files{"app.toml": app, "test.sh": test}, 0, `not compared`},
		"test fails": {files{"app.toml": app, "test.sh": test}, files{"test.sh": "false"},
			2, `test of this change`},
		"base fails": {files{"app.toml": app}, files{"test.sh": test},
			2, `test of the base.*## Not compared.*meets the SLO`},
		"no longer read": {
			files{"app.toml": app, "test.sh": test},
			files{"app.toml": strings.Replace(app, "traffic.csv", "old.csv", 1), "b.toml": app,
				"old.csv": "time,command,key\n" +
					strings.Repeat("1,get,user:101\n1,get,user:102\n1,get,user:103\n", 7)},
			0, `^## Passed with .*no longer reads the recording`},
		"not read": {files{"app.toml": healthy, "test.sh": test}, nil, 2, `no scenario reads that file`},
	} {
		t.Run(name, func(t *testing.T) {
			enterBranch(t, tt.main)
			commit(t, tt.change)
			checkBranch(t, args, tt.status, tt.summary)
		})
	}
}

func TestAttributesOfChangeDoNotGarbleBase(t *testing.T) {
	enterBranch(t, files{"app.toml": healthy})
	plant(t, ".", files{"app.toml": slower, ".gitattributes": "*.toml working-tree-encoding=UTF-16LE\n"})
	checkBranch(t, "app.toml", 3, `^## Failed: .*latency`)
}

func TestCompareWithBaseInSubdirectory(t *testing.T) {
	enterBranch(t, files{"svc/app.toml": healthy})
	// These files make the directory look like a repository, whose configuration runs a command.
	commit(t, files{"svc": "-> new", "new/app.toml": slower,
		"new/HEAD": "ref: refs/heads/main\n", "new/objects/keep": "x", "new/refs/keep": "x",
		"new/config": "[core]\nrepositoryformatversion = 0\nbare = false\nworktree = .\n" +
			"fsmonitor = \"touch ../../outside/ran; false\"\n"})
	t.Chdir("svc")
	checkBranch(t, "app.toml --out out", 2, `^$`)

	// A link in place of the working directory is a rename.
	plant(t, ".", files{"HEAD": ""})
	checkBranch(t, "app.toml", 3, `^## Failed: .*latency.*renamed from ../svc/app.toml`)
}

func TestScenarioInSubmoduleIsAnError(t *testing.T) {
	enterBranch(t, nil)
	git(t, "update-index", "--add", "--cacheinfo", "160000,"+git(t, "rev-parse", "HEAD")+",sub")
	git(t, "commit", "--quiet", "--message", "submodule")
	plant(t, ".", files{"sub/capacity/app.toml": healthy})
	checkBranch(t, "sub/capacity/*.toml --base HEAD", 2, `^## Failed: .*in a submodule`)
}

func TestBaseFileInSubmoduleIsAnError(t *testing.T) {
	for name, base := range map[string]files{
		"link":        {"x/app.toml": "-> ../sub/app.toml"},
		"calibration": {"x/app.toml": "calibration = 'sub/m.toml'\n" + healthy},
		"unrelated":   {"x/app.toml": healthy},
	} {
		t.Run(name, func(t *testing.T) {
			enterBranch(t, base)
			for _, dir := range []string{"sub", "x/sub"} {
				git(t, "update-index", "--add", "--cacheinfo", "160000,"+git(t, "rev-parse", "HEAD")+","+dir)
			}
			git(t, "commit", "--quiet", "--message", "submodule")
			git(t, "branch", "--force", "main")
			commit(t, files{"x/app.toml": healthy, "other": "text"})
			if name == "unrelated" {
				checkBranch(t, "*/app.toml **/app.toml", 0, `^## Passed: `)
			} else {
				checkBranch(t, "x/app.toml", 2, `^## Failed: .*in a submodule`)
			}
		})
	}
}

func TestScenarioOutsideSparseCheckoutIsAnError(t *testing.T) {
	enterBranch(t, files{"a/app.toml": healthy, "b/app.toml": healthy})
	commit(t, files{"c/new.toml": healthy})
	for _, dirs := range [][]string{{"a", "c"}, {"a", "b"}} {
		git(t, append([]string{"sparse-checkout", "set"}, dirs...)...)
		checkBranch(t, "*/*.toml", 2, `^## Failed: .*not in the working tree`)
	}
	checkBranch(t, "a/*.toml", 0, `^## Passed: `)
}

func TestReportSaysThatBaseIsHead(t *testing.T) {
	enterBranch(t, files{"app.toml": healthy})
	checkBranch(t, "app.toml", 0, `the base is HEAD itself`)
	commit(t, files{"other": "text"})
	if out := checkBranch(t, "app.toml", 0, `^## Passed: `).out; strings.Contains(out, "HEAD") {
		t.Errorf("got\n%s", out)
	}
}

func TestWarningsOfBranchCanBeAccepted(t *testing.T) {
	tier.Slow(t)
	const args = "*.toml --fail-on-warnings --no-failures"
	enterBranch(t, files{"a.toml": healthy, "b.toml": unrelated, "c.toml": "x"})
	commit(t, files{"b.toml": "", "c.toml": healthy})
	failed := checkBranch(t, args, 3, `^## Failed: [^\n]* \(warnings count as failures\)`)
	lines := printedLines(failed.out)
	commit(t, files{"a.toml": lines + healthy})
	if got := checkBranch(t, args, 0, `^## Passed\b[^w].*ACCEPTED.*ACCEPTED`); strings.Contains(got.out, "matches no") {
		t.Errorf("a line that is used is called unused:\n%s", got.out)
	}

	// The same line does not cover a later deletion.
	commit(t, files{"b.toml": unrelated})
	commit(t, files{"b.toml": ""})
	checkBranch(t, args+" --base HEAD~", 3, `^## Failed: a scenario was deleted.*count as failures`)
}

// The log, JUnit and the exit status all say what the change did, and not what a run of each file would.
func TestOutputsAgreeWithVerdict(t *testing.T) {
	enterBranch(t, files{"missed.toml": missesSLO, "app.toml": healthy})
	commit(t, files{"app.toml": slower})
	got := wantStatus(t, exitFailed, "compare --base main *.toml --format github --out ../out")
	if strings.Contains(got.out, "Passed") || strings.Contains(got.out, "::error file=missed.toml") {
		t.Errorf("the log contradicts the verdict:\n%s", got.out)
	}
	reports, _ := filepath.Glob("../out/*/*.xml")
	data, _ := os.ReadFile("../out/junit.xml")
	var junit struct {
		Cases []struct {
			Name    string    `xml:"name,attr"`
			Failure *struct{} `xml:"failure"`
		} `xml:"testsuite>testcase"`
	}
	if err := xml.Unmarshal(data, &junit); err != nil || len(junit.Cases) != 2 || reports != nil {
		t.Fatalf("got %s and %q: %v", data, reports, err)
	}
	for _, c := range junit.Cases {
		if hasFailed := c.Failure != nil; hasFailed != (c.Name == "app.toml") {
			t.Errorf("%s: failed is %v", c.Name, hasFailed)
		}
	}
}
