package checkout

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/scenario"
)

// A repo is a Git repository in the working directory of a test.
type repo struct{ t *testing.T }

// newRepo commits the files to the branch main, and checks out a new branch.
func newRepo(t *testing.T, files map[string]string) repo {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Chdir(t.TempDir())
	r := repo{t}
	r.git("init", "--initial-branch=main")
	r.commit(files)
	r.git("checkout", "-b", "change")
	return r
}

func (r repo) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r repo) git(args ...string) {
	r.t.Helper()
	identity := []string{"-c", "user.name=test", "-c", "user.email=test@example.com"}
	if out, err := exec.Command("git", append(identity, args...)...).CombinedOutput(); err != nil {
		r.t.Fatalf("git %s: %v\n%s", args, err, out)
	}
}

// write replaces files. An empty text deletes the file, and "-> TARGET" makes it a symbolic link.
func (r repo) write(files map[string]string) {
	for name, text := range files {
		r.check(os.RemoveAll(name))
		r.check(os.MkdirAll(filepath.Dir(name), 0o777))
		if target, isLink := strings.CutPrefix(text, "-> "); isLink {
			if err := os.Symlink(target, name); err != nil {
				r.t.Skip(err)
			}
		} else if text != "" {
			r.check(os.WriteFile(name, []byte(text), 0o666))
		}
	}
}

func (r repo) commit(files map[string]string) {
	r.write(files)
	r.git("add", "--all")
	r.git("commit", "--message=test")
}

func (r repo) open() *Tree {
	head, err := Open(r.t.Context())
	r.check(err)
	return head
}

// load compares the working tree with main.
func (r repo) load(patterns ...string) (pairs []Pair, deleted []string) {
	r.t.Helper()
	head := r.open()
	base, err := head.Base(r.t.Context(), "main", r.t.TempDir())
	r.check(err)
	change, err := Find(head, base, patterns)
	r.check(err)
	return change.Load(r.t.Context(), scenario.Options{})
}

// Two scenarios that have no setting in common.
const (
	carts = "duration = '3s'\ncluster.primaries = 4\n[workload.a]\nkind = 'keys'\nkeys = 'cart:%d'\nrate = '5k/s'\n"
	views = "warmup = '2s'\ncluster.replicas = 2\n[workload.b]\nkind = 'counter'\nkey = 'views'\nrate = '7k/s'\n"
)

func TestPairs(t *testing.T) {
	type files = map[string]string
	for _, tt := range []struct {
		name         string
		base, change files
		pattern      string
		want         files // the earlier name of each scenario, or "" if it is new
		deleted      []string
	}{
		{"added", files{"a.toml": carts}, files{"b.toml": carts}, "*.toml",
			files{"a.toml": "a.toml", "b.toml": ""}, nil},
		{"replaced by an unrelated one", files{"a.toml": carts}, files{"a.toml": "", "b.toml": views}, "*.toml",
			files{"b.toml": ""}, []string{"a.toml"}},
		{"renamed with its workload", files{"a.toml": carts, "b.toml": views},
			files{"a.toml": "", "b.toml": "", "c.toml": strings.Replace(views, "workload.b", "workload.c", 1)},
			"*.toml", files{"c.toml": "b.toml"}, []string{"a.toml"}},
		{"the closer copy inherits the history", files{"a.toml": carts},
			files{"a.toml": "", "b.toml": strings.Replace(carts, "5k", "6k", 1), "c.toml": carts},
			"*.toml", files{"b.toml": "", "c.toml": "a.toml"}, nil},
		{"moved along with the pattern", files{"old/a.toml": carts}, files{"old": "", "new/a.toml": carts},
			"new/*.toml", files{"new/a.toml": "old/a.toml"}, nil},
		{"dropped along with the pattern", files{"old/a.toml": carts}, files{"old": "", "new/a.toml": views},
			"new/*.toml", files{"new/a.toml": ""}, []string{"old/a.toml"}},
		{"deleted from another check", files{"ours/a.toml": carts, "theirs/b.toml": views}, files{"theirs": ""},
			"ours/*.toml", files{"ours/a.toml": "ours/a.toml"}, nil},
		{"hidden", files{"x/a.toml": carts}, files{".cache/b.toml": views}, "**/*.toml",
			files{"x/a.toml": "x/a.toml"}, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := newRepo(t, tt.base)
			r.write(tt.change)
			pairs, deleted := r.load(tt.pattern)
			got := files{}
			for _, p := range pairs {
				r.check(p.After.Err)
				got[p.After.File] = ""
				if p.Before != nil {
					got[p.After.File] = p.Before.File
				}
			}
			if !maps.Equal(got, tt.want) || !slices.Equal(deleted, tt.deleted) {
				t.Errorf("got %q and the deleted %q, want %q and %q", got, deleted, tt.want, tt.deleted)
			}
		})
	}
}

// The base had 4 primaries when the branch began. Its later change to 5 is not part of this change to 6.
func TestBaseIsWhereTheBranchBegan(t *testing.T) {
	with := func(primaries string) map[string]string {
		return map[string]string{"deploy/a.toml": strings.Replace(carts, "4", primaries, 1)}
	}
	r := newRepo(t, with("4"))
	r.git("checkout", "main")
	r.commit(with("5"))
	r.git("checkout", "change")
	r.commit(with("6"))
	t.Chdir("deploy")
	pairs, _ := r.load("a.toml")
	primaries := func(v *Version) int { return v.Scenario.Strategies[0].Settings.Cluster.Primaries }
	if before, after := primaries(pairs[0].Before), primaries(pairs[0].After); before != 4 || after != 6 {
		t.Errorf("the change is from %d to %d primaries, want from 4 to 6", before, after)
	}
}

// All the targets are valid scenarios, so an error can only come from refusing to read one.
func TestLinks(t *testing.T) {
	outside := filepath.Join(t.TempDir(), "a.toml")
	r := newRepo(t, map[string]string{"lib/tracked.toml": carts})
	r.write(map[string]string{outside: carts, "lib/untracked.toml": carts,
		"a.toml": "-> lib/tracked.toml", "b.toml": "-> lib/untracked.toml", "c.toml": "-> " + outside})
	pairs, _ := r.load("*.toml")
	var loaded []bool
	for _, p := range pairs {
		loaded = append(loaded, p.After.Err == nil)
	}
	if want := []bool{true, false, false}; !slices.Equal(loaded, want) {
		t.Errorf("the links are loaded: %v, want %v", loaded, want)
	}
	for _, pattern := range []string{"missing/*.toml", "../*", filepath.Dir(outside) + "/*.toml"} {
		if _, err := Find(r.open(), nil, []string{pattern}); err == nil {
			t.Errorf("%s: got no error", pattern)
		}
	}
}

func TestCheckOutput(t *testing.T) {
	head := newRepo(t, map[string]string{"docs/a.md": "text", "link": "-> docs"}).open()
	for name, want := range map[string]bool{
		"out": true, "docs/out": true, t.TempDir(): true, "docs": false, "DOCS": false, "link/out": false,
	} {
		if err := head.CheckOutput(t.Context(), name); (err == nil) != want {
			t.Errorf("%s: got the error %v, want it allowed: %v", name, err, want)
		}
	}
}
