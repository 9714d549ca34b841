package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/realserver"
)

// secret is a word in a file that no output may quote.
const secret = "correcthorsebattery"

// plant creates files and their directories below dir. A content that starts with "-> " makes a symbolic link, and
// an empty one removes the file.
func plant(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		path := filepath.Join(dir, name)
		if err := os.RemoveAll(path); err != nil {
			t.Fatal(err)
		}
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if target, isLink := strings.CutPrefix(content, "-> "); isLink {
			defer func() { // On Windows, a link to a directory works only if the directory exists first.
				if err := os.Symlink(target, path); err != nil {
					t.Skip(err)
				}
			}()
		} else if content != "" {
			write(t, dir, name, content)
		}
	}
}

func TestCommandsStayInTheirDirectory(t *testing.T) {
	const figure = "# T\n\n```toml figure\ntype = \"requests\"\nset = [\"calibration=../m.toml\"]\nfor = \"1ms\"\n```\n"
	const log = `{"file":"%s","scenario":"%sworkload.w = { kind = 'counter', key = 'k', rate = '1/s' }",` +
		`"options":{"set":[%s]}}` + "\n" + `{"end":"x"}`
	logOf := func(file, header, set string) map[string]string {
		return map[string]string{"log": fmt.Sprintf(log, file, header, set)}
	}
	for name, tt := range map[string]struct {
		files map[string]string
		args  string
	}{
		"flag in a lesson":   {map[string]string{"01-x.md": figure, "x.toml": tiny}, "learn . --out site"},
		"linked lesson":      {map[string]string{"01-x.md": "-> ../m.toml", "x.toml": tiny}, "learn . --out site"},
		"linked drill":       {map[string]string{"x.md": "-> ../m.toml", "x.toml": tiny}, "drill x.md"},
		"flag in a log":      {logOf("a.toml", "", `"calibration=../m.toml"`), "serve --replay log"},
		"directory of a log": {logOf("../a.toml", `calibration = 'm.toml'\n`, ""), "serve --replay log"},
		"linked dump":        {map[string]string{"info.txt": "-> ../m.toml"}, "import ."},
		"linked result":      {map[string]string{"result.json": "-> ../m.toml"}, "report ."},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write(t, dir, "m.toml", secret, " = 1")
			plant(t, filepath.Join(dir, "in"), tt.files)
			t.Chdir(filepath.Join(dir, "in"))
			got := call(strings.Fields(tt.args)...)
			isRefused := strings.Contains(got.err, "outside the") || strings.Contains(got.err, "out of the directory")
			if got.status == 0 || !isRefused || strings.Contains(got.out+got.err, secret) {
				t.Errorf("got %+v, want an error about the directory", got)
			}
		})
	}
}

func TestTitleIsNoQuickAction(t *testing.T) {
	t.Parallel()
	text := strings.Replace(tiny, "A tiny counter", "/approve now", 1)
	file := write(t, t.TempDir(), "a.toml", text)
	got := call("compare", file, file, "--no-failures", "--format", "markdown")
	if !strings.Contains(got.out, "/approve now") || strings.Contains(got.out, "\n/") {
		t.Errorf("want the title, but no line that starts with a slash:\n%s", got.out)
	}
}

func TestServerIsLeftUnchanged(t *testing.T) {
	realserver.Each(t, func(t *testing.T, p realserver.Program) {
		t.Run("standalone", func(t *testing.T) { wantUnchanged(t, p, p.Start(t)) })
		t.Run("cluster", func(t *testing.T) { wantUnchanged(t, p, p.StartCluster(t)...) })
	})
}

// wantUnchanged runs import and record on the first node, and checks the state of all.
func wantUnchanged(t *testing.T, p realserver.Program, nodes ...*realserver.Server) {
	first := nodes[0]
	first.Text("SET b 1 EX 1000") // Both keys are in the lower half of the slots.
	first.Text("RPUSH c 1 2")
	first.Text(fmt.Sprintf("WAIT %d 10000", len(nodes)/3))
	// These match the writes, the keys, and the roles and slots of a cluster.
	stable := regexp.MustCompile(`rdb_changes_since_last_save:\d+|db0:keys=\d+,expires=\d+|myself,\w+|connected \d.*`)
	state := func() (all []string) {
		for _, n := range nodes {
			all = append(all, stable.FindAllString(n.Text("INFO")+n.Text("CLUSTER NODES"), -1)...)
			all = append(all, n.Text("CONFIG GET *"), n.Text("ACL LIST"))
		}
		return all
	}
	before, url := state(), "redis://127.0.0.1:"+first.Port
	for _, args := range [][]string{
		{"import", url, "--interval", "100ms", "--monitor", "100ms"},
		{"record", filepath.Join(t.TempDir(), "traffic.csv"), url, "--", p.CLI, "-p", first.Port, "GET", "b"},
	} {
		if got := call(args...); got.status != 0 || !slices.Equal(state(), before) {
			t.Errorf("%s failed or changed the server: %+v", args[0], got)
		}
	}
}
