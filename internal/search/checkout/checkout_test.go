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
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1") // The system's configuration may convert line endings, or set up Git LFS.
	t.Setenv("GIT_CONFIG_GLOBAL", filepath.Join(t.TempDir(), "config"))
	t.Chdir(t.TempDir())
	r := repo{t}
	r.git("config", "--global", "core.symlinks", "true") // The default is false on Windows.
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
			defer func() { // On Windows, a link to a directory works only if the directory exists first.
				if err := os.Symlink(target, name); err != nil {
					r.t.Skip(err)
				}
			}()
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
	pairs, deleted, err = change.Load(scenario.Options{})
	r.check(err)
	return pairs, deleted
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
		{"reached by another name", files{"x/a.toml": carts}, files{"y": "-> x"}, "y/*.toml",
			files{"y/a.toml": "x/a.toml"}, nil},
		{"moved out of a hidden directory", files{".ci/a.toml": carts}, files{".ci": "", "a.toml": carts}, "*.toml",
			files{"a.toml": ".ci/a.toml"}, nil},
		{"hidden directory replaced by a link", files{".ci/a.toml": carts, "x/b.toml": carts},
			files{".ci": "-> x", "x/a.toml": views}, "x/*.toml",
			files{"x/a.toml": ".ci/a.toml", "x/b.toml": "x/b.toml"}, nil},
		{"moved with another extension", files{"x/a.conf": carts}, files{"x": "", "a.conf": carts}, "a.conf",
			files{"a.conf": "x/a.conf"}, nil},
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
	r := newRepo(t, map[string]string{"docs/a.md": "text", "link": "-> docs"})
	r.git("update-index", "--add", "--cacheinfo", "160000,"+strings.Repeat("1", 40)+",lib/module")
	head := r.open()
	for name, want := range map[string]bool{
		"out": true, "docs/out": true, t.TempDir(): true, "docs": false, "DOCS": false, "link/out": false,
		"lib/out": true, "lib/module": false, "lib/module/cache": false, "lib/MODULE/a/cache": false, ".": false,
	} {
		if err := head.CheckOutput(name); (err == nil) != want {
			t.Errorf("%s: got the error %v, want it allowed: %v", name, err, want)
		}
	}
}

// The link stands in for a file system that gives a directory several names, as macOS does with accented letters.
func TestCheckOutputUnderAnotherName(t *testing.T) {
	r := newRepo(t, map[string]string{"a/cache/planted": "text", "a/module/.keep": "text"})
	r.git("rm", "--cached", "a/module/.keep")
	r.git("update-index", "--add", "--cacheinfo", "160000,"+strings.Repeat("1", 40)+",a/module")
	r.check(os.Rename("a", "b"))
	r.write(map[string]string{"a": "-> b"})
	for name, want := range map[string]bool{"b/cache": false, "b/module/cache": false, "b/cache/new": true} {
		if err := r.open().CheckOutput(name); (err == nil) != want {
			t.Errorf("%s: got the error %v, want it allowed: %v", name, err, want)
		}
	}
}

// At depth 1, the history does not show where the branch began. It has merged main once, and main has moved on since.
func TestBaseOfShallowClone(t *testing.T) {
	r := newRepo(t, map[string]string{"a.toml": carts})
	r.commit(map[string]string{"notes": "a change"})
	r.git("checkout", "main")
	r.commit(map[string]string{"a.toml": views})
	r.git("checkout", "change")
	r.git("merge", "main")
	r.git("checkout", "main")
	r.commit(map[string]string{"a.toml": carts})
	origin, err := os.Getwd()
	r.check(err)
	t.Chdir(t.TempDir())
	r.git("clone", "--depth=1", "--branch=change", "file://"+filepath.ToSlash(origin), ".")
	if pairs, _ := r.load("a.toml"); pairs[0].Before.Scenario.Text != views {
		t.Errorf("the base is not the commit that the branch has merged:\n%s", pairs[0].Before.Scenario.Text)
	}
}

// calibrated returns the text of a scenario that reads the named calibration file.
func calibrated(name string) string { return "calibration = '" + name + "'\n" + carts }

// latency is the content of a valid calibration file.
const latency = "network.latency = '70us'\n"

// A filter stands in for Git LFS, which would download each file.
func TestBaseCopiesOnlyWhatIsRead(t *testing.T) {
	r := newRepo(t, map[string]string{".gitattributes": "* filter=lfs", "a.toml": calibrated("lib/measured"),
		"lib/measured": latency, "lib/video.mp4": "large", "other.toml": views, "deleted.toml": "size = 'large'"})
	r.write(map[string]string{"deleted.toml": ""})
	log := filepath.Join(t.TempDir(), "log")
	r.git("config", "filter.lfs.smudge", "echo %f >>'"+filepath.ToSlash(log)+"'; sed s/70us/80us/")
	pairs, _ := r.load("a.toml")
	r.check(pairs[0].Before.Err)
	if got, _ := os.ReadFile(log); string(got) != "a.toml\nlib/measured\n" {
		t.Errorf("the filter ran for:\n%s", got)
	}
	if got := pairs[0].Before.Scenario.Calibration.Text; !strings.Contains(got, "80us") {
		t.Errorf("the base's calibration is %q, want the output of the filter", got)
	}
}

// A deleted file that cannot be read without running a filter is reported as a deleted scenario.
func TestFilteredFileDroppedWithThePattern(t *testing.T) {
	r := newRepo(t, map[string]string{".gitattributes": "* filter=lfs", "old/a.toml": carts})
	r.write(map[string]string{"old": "", "new/a.toml": carts})
	if _, deleted := r.load("new/*.toml"); !slices.Equal(deleted, []string{"old/a.toml"}) {
		t.Errorf("got the deleted %q, want old/a.toml", deleted)
	}
}

func TestNamesNeedNotBeUTF8(t *testing.T) {
	if err := os.Mkdir(filepath.Join(t.TempDir(), "caf\xe9"), 0o777); err != nil {
		t.Skip(err)
	}
	r := newRepo(t, map[string]string{"a.toml": carts, "caf\xe9/menu/b.toml": views})
	for pattern, want := range map[string]int{"a.toml": 1, "**/*.toml": 2} {
		pairs, _ := r.load(pattern)
		isCompared := func(p Pair) bool { return p.Before != nil && p.Before.Err == nil && p.After.Err == nil }
		if len(pairs) != want || !isCompared(pairs[0]) || !isCompared(pairs[want-1]) {
			t.Errorf("%s: got %+v, want %d that are compared", pattern, pairs, want)
		}
	}
}

// A version that is valid only in the working tree would turn the comparison off once it is merged.
func TestBothTreesReadTheSame(t *testing.T) {
	type files = map[string]string
	r := newRepo(t, files{".gitignore": "ignored", "lib/m": latency, "lib/a.toml": carts})
	dir, err := os.Getwd()
	r.check(err)
	isValid := map[string]bool{"plain.toml": true, "linked.toml": true, "absolute.toml": true, "link.toml": true}
	r.commit(files{
		"plain.toml": calibrated("lib/m"), "absolute.toml": calibrated(filepath.Join(dir, "lib/m")),
		"linked.toml": calibrated("dir/m"), "dir": "-> lib/../lib", "link.toml": "-> dir/a.toml",

		"untracked.toml": calibrated("ignored"), "ignored": latency,
		"git.toml": calibrated(".git/m"), ".git/m": latency,
		"detour.toml": calibrated("detour"), "detour": "-> .git/../lib/m",
		"link-with-detour.toml": "-> .git/../lib/a.toml",
		"loop.toml":             calibrated("loop"), "loop": "-> loop",
		"sub/parent.toml": calibrated("../lib/m"),
		"sub/escape.toml": calibrated("m"), "sub/m": "-> ../lib/m",
		"disguised.toml": "-> lib/text", "lib/text": carts,
	})
	r.git("branch", "--force", "main")
	pairs, _ := r.load("*.toml", "sub/*.toml")
	for _, p := range pairs {
		before, after := p.Before != nil && p.Before.Err == nil, p.After.Err == nil
		if want := isValid[p.After.File]; before != want || after != want {
			t.Errorf("%s is valid before: %v, and after: %v, want %v", p.After.File, before, after, want)
		}
	}
}

// An earlier step of the job writes a secret to a path at which the change has committed a link. The secret ends up in
// a comment of a valid file, whose text a report would hold.
func TestWritesThroughLinksAreNotRead(t *testing.T) {
	type files = map[string]string
	for name, change := range map[string]files{
		"scenario":    {"c/a.toml": carts + "# ", "config/a.toml": "-> ../c/a.toml"},
		"calibration": {"c/a.toml": calibrated("m"), "c/m": "# ", "config/a.toml": "-> ../c/m"},
		"directory":   {"c/a.toml": carts + "# ", "config": "-> c"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepo(t, change)
			pairs, _ := r.load("c/a.toml")
			r.check(pairs[0].After.Err)
			file, err := os.OpenFile("config/a.toml", os.O_WRONLY|os.O_APPEND, 0)
			r.check(err)
			defer file.Close()
			_, err = file.WriteString("PASSWORD=secret\n")
			r.check(err)
			if pairs, _ = r.load("c/a.toml"); pairs[0].After.Err == nil {
				t.Error("the file was read")
			}
		})
	}
}

// The scenario's text does not have the name of the recording, which Git does not track.
func TestRecordingBehindLink(t *testing.T) {
	const app = "[workload.app]\nkind = 'application'\nfile = 'link'\nrequests = 1\nrequest_rate = '1k/s'\n"
	r := newRepo(t, map[string]string{"a.toml": app, "link": "-> build/traffic.csv", "test.sh": "true"})
	head := r.open()
	head.AddTest("build/traffic.csv")
	base, err := head.Base(t.Context(), "main", t.TempDir())
	r.check(err)
	_, err = os.Stat(base.Path("test.sh"))
	r.check(err)
	change, err := Find(head, base, []string{"a.toml"})
	r.check(err)
	if !change.BaseReadsRecording(scenario.Options{}) {
		t.Error("the test would not be recorded in the base")
	}
	for _, tree := range []*Tree{head, base} {
		r.write(map[string]string{tree.Path("build/traffic.csv"): "time,command,key\n1,get,a\n"})
	}
	pairs, _, err := change.Load(scenario.Options{})
	r.check(err)
	for _, v := range []*Version{pairs[0].Before, pairs[0].After} {
		if v.Err != nil || !v.ReadsRecording {
			t.Errorf("got %+v, want a scenario that reads the recording", v)
		}
	}
}

func TestFilesThatTheUserAllows(t *testing.T) {
	outside := filepath.Join(t.TempDir(), "m")
	r := newRepo(t, map[string]string{"c/a.toml": calibrated("../m"), "c/b.toml": calibrated(outside), "m": latency})
	r.write(map[string]string{outside: latency, "m": "# changed"})
	head := r.open()
	base, err := head.Base(t.Context(), "main", t.TempDir())
	r.check(err)
	for _, opts := range []scenario.Options{{AllowExternalFiles: true}, {Set: []string{"calibration=" + outside}}} {
		for _, name := range []string{"c/a.toml", "c/b.toml"} {
			if v := base.read(name, opts); v.Err != nil || v.Scenario.Calibration.Text != latency {
				t.Errorf("%s with %+v: the base does not have its calibration: %v", name, opts, v.Err)
			}
		}
	}
}
