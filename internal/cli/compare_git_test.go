//go:build unix

package cli

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// failingGit stands in for Git. It logs each call, and runs $FAILURE in place of call number $FAILING_CALL.
const failingGit = `#!/bin/sh
PATH=${PATH#*:}
echo "$*" >>"$CALLS"
if [ $(wc -l <"$CALLS") -eq "$FAILING_CALL" ]; then eval "$FAILURE"; fi
exec git "$@"
`

// The clone is shallow and lacks the base, whose scenario is renamed and reads a file through a link. That takes
// every kind of call.
func TestEachFailureOfGitIsAnError(t *testing.T) {
	tier.Slow(t)
	const calibrated = "calibration = 'link'\n"
	enterBranch(t, files{"old/a.toml": calibrated + healthy, "old/link": "-> m", "old/m": "# Nothing."})
	commit(t, files{"old": "", "a.toml": calibrated + slower, "link": "-> m", "m": "# Nothing."})
	commit(t, nil)
	origin, _ := os.Getwd()
	bin := t.TempDir()
	if err := os.WriteFile(filepath.Join(bin, "git"), []byte(failingGit), 0o777); err != nil {
		t.Fatal(err)
	}
	prepare := func(t *testing.T, call int, failure string) (log string) {
		t.Chdir(t.TempDir())
		git(t, "clone", "--quiet", "--depth=1", "file://"+origin, ".")
		log = filepath.Join(t.TempDir(), "calls")
		t.Setenv("CALLS", log)
		t.Setenv("FAILING_CALL", fmt.Sprint(call))
		t.Setenv("FAILURE", failure)
		t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
		return log
	}
	const args = "a.toml --base origin/main --no-failures"
	var calls []string
	t.Run("none", func(t *testing.T) {
		log := prepare(t, 0, "")
		checkBranch(t, args, 3, `^## Failed: [^\n]*latency`)
		data, _ := os.ReadFile(log)
		calls = strings.Split(strings.TrimSpace(string(data)), "\n")
	})
	contains(t, "the calls", strings.Join(calls, "\n"),
		"ls-remote", "--deepen", "rev-list", "cat-file", "check-attr", "checkout-index", "--modified")
	failures := []string{`echo "error: no space left" >&2; exit 1`, `kill -9 $$`}
	for i, call := range calls {
		for _, failure := range failures {
			t.Run(fmt.Sprint(i+1), func(t *testing.T) {
				t.Log(call, failure)
				prepare(t, i+1, failure)
				checkBranch(t, args, 2, `^(## Failed|$)`)
			})
		}
		// Git also exits like this if a query has no result, so the check may go on and find the regression.
		t.Run(fmt.Sprint(i+1, " silently"), func(t *testing.T) {
			prepare(t, i+1, "exit 1")
			got := newMain().call(t.Context(), strings.Fields("compare "+args)...)
			if got.status != 2 && got.status != 3 {
				t.Errorf("%s: got %+v, want a failure", call, got)
			}
		})
	}
}

func TestMaxTimeCoversLoadingOfBase(t *testing.T) {
	tier.Slow(t)
	enterBranch(t, files{"a.toml": healthy, ".gitattributes": "a.toml filter=endless"})
	git(t, "config", "filter.endless.smudge", "sleep 600")
	checkBranch(t, "a.toml --max-time 1s", 130, `^## Failed: the check was stopped`)
}

func TestHostileTextIsDefusedInSummary(t *testing.T) {
	tier.Slow(t)
	const text = `\u001b[2J\u009b\u202e @bob ##[error]a <img src=x>\n::error::b`
	const name = "\x1b[2J @bob ##[error]c <img src=x>\n::error::d"
	titled := `title = "` + text + "\"\n"
	enterBranch(t, files{name + ".toml": titled + healthy, name + "deleted.toml": unrelated})
	commit(t, files{name + ".toml": titled + slower + `accept.p99 = "1ms; ` + text + `"`, name + "deleted.toml": "",
		name + "invalid.toml": `"` + text + `" = 1`})
	injected := regexp.MustCompile(`(?m)[\x00-\x08\x0b-\x1f\x7f-\x9f\x{202e}]|^\s*::error::[bd]|##\[error`)
	for _, format := range []string{"text", "github"} {
		got := call("compare", "--base", "main", "*.toml", "--no-failures", "--out", "out", "--format", format)
		markdown := fileContent(t, "out/summary.md")
		contains(t, "the summary", markdown, "bob", "latency", "deleted", "invalid")
		all := got.out + got.err + markdown + fileContent(t, "out/junit.xml")
		if found := injected.FindString(all); found != "" {
			t.Errorf("%s: %q is not escaped:\n%s", format, found, all)
		}
		prose := regexp.MustCompile("(?s)```.*?```").ReplaceAllString(markdown, "")
		if strings.Contains(prose, "@bob") || strings.Contains(prose+fileContent(t, "out/summary.html"), "<img src=x") {
			t.Errorf("a summary has a mention or markup:\n%s", markdown)
		}
	}
}

func TestCheckShowsNoPassword(t *testing.T) {
	enterBranch(t, files{"a.toml": healthy})
	git(t, "remote", "add", "origin", "http://ci:"+secret+"@127.0.0.1:1/a.git")
	for _, args := range []string{"--base origin/main", "--server redis://:" + secret + "@127.0.0.1:1 -- true"} {
		checkBranch(t, "a.toml --out out "+args, 2, `^## Failed`)
		err := filepath.WalkDir("out", func(path string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() && strings.Contains(fileContent(t, path), secret) {
				t.Errorf("the password is in %s", path)
			}
			return err
		})
		if err != nil {
			t.Error(err)
		}
	}
}

// A workspace that is reused has the summary of an earlier check.
func TestUnfinishedCheckReplacesSummary(t *testing.T) {
	tier.Slow(t)
	enterBranch(t, files{"a.toml": healthy, "cache/planted": "text"})
	const args = "a.toml --out out"
	wantFailed := func(t *testing.T) {
		t.Helper()
		summary, _ := os.ReadFile("out/summary.md")
		junit, _ := os.ReadFile("out/junit.xml")
		if !strings.HasPrefix(string(summary), "## Failed") || !strings.Contains(string(junit), "<failure") {
			t.Errorf("the earlier verdict remains:\n%s\n%s", summary, junit)
		}
	}
	for name, interrupt := range map[string]func(*testing.T){
		"time limit": func(t *testing.T) { checkEndlessBranch(t, args+" --max-time 200ms", 130, `stopped`) },
		"bad cache":  func(t *testing.T) { checkBranch(t, args+" --cache cache", 2, `^$`) },
		"no Git": func(t *testing.T) {
			t.Setenv("PATH", "")
			checkBranch(t, args, 2, `^$`)
		},
		"killed": func(t *testing.T) {
			m := newMain()
			m.Simulate = func(context.Context, *scenario.Scenario, experiment.Options) (*result.Result, error) {
				wantFailed(t) // A process that is killed now leaves these files.
				return nil, context.Canceled
			}
			m.call(t.Context(), strings.Fields("compare --base main "+args)...)
		},
	} {
		t.Run(name, func(t *testing.T) {
			checkBranch(t, args, 0, `^## Passed`)
			interrupt(t)
			wantFailed(t)
		})
	}
}
