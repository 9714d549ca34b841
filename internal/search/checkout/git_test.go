package checkout

import (
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"hotslot/internal/scenario"
)

// clone enters a clone of the repository.
func (r repo) clone(options ...string) {
	origin, err := os.Getwd()
	r.check(err)
	r.git("config", "uploadpack.allowFilter", "true")
	r.t.Chdir(r.t.TempDir())
	r.git(append([]string{"clone", "file://" + filepath.ToSlash(origin), "."}, options...)...)
}

// before returns the version of a.toml in a base.
func (r repo) before(revision string) (*Version, error) {
	head := r.open()
	base, err := head.Base(r.t.Context(), revision, r.t.TempDir())
	if err != nil {
		return nil, err
	}
	change, err := Find(head, base, []string{"a.toml"})
	if err != nil {
		return nil, err
	}
	pairs, _, err := change.Load(scenario.Options{})
	if err != nil {
		return nil, err
	}
	return pairs[0].Before, nil
}

// wantBefore checks that a base has a valid a.toml with the given text.
func (r repo) wantBefore(revision, text string) {
	r.t.Helper()
	if v, err := r.before(revision); err != nil || v == nil || v.Err != nil || v.Scenario.Text != text {
		r.t.Errorf("got %+v and the error %v, want the version of the base", v, err)
	}
}

func TestUnreadableBaseIsAnError(t *testing.T) {
	const unreadable, ambiguous = "cannot read the base", "several branches or tags"
	loseOrigin := func(r repo) { r.git("remote", "set-url", "origin", "file:///gone") }
	failFilter := func(r repo, file string) {
		r.write(map[string]string{".git/info/attributes": file + " filter=lfs"})
		r.git("config", "filter.lfs.smudge", "false")
	}
	for name, tt := range map[string]struct {
		prepare    func(repo)
		base, want string
	}{
		"partial clone": {func(r repo) {
			r.clone("--filter=blob:none")
			loseOrigin(r)
		}, "origin/main", unreadable},
		"filter of the scenario":    {func(r repo) { failFilter(r, "a.toml") }, "main", unreadable},
		"filter of its calibration": {func(r repo) { failFilter(r, "m") }, "main", unreadable},
		"shallow clone": {func(r repo) {
			r.commit(map[string]string{"notes": "a second commit"})
			r.clone("--depth=1", "--no-single-branch")
			loseOrigin(r)
		}, "origin/main", "does not show where"},
		"branch named like the base": {func(r repo) {
			r.git("branch", "--move", "origin/main")
			r.clone("--config=core.warnAmbiguousRefs=false")
		}, "origin/main", ambiguous},
		"tag named like the base": {func(r repo) { r.git("tag", "main") }, "main~0", ambiguous},
		"tag in origin": {func(r repo) {
			r.git("tag", "main")
			r.clone("--single-branch", "--no-tags")
		}, "origin/main", ambiguous},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepo(t, map[string]string{"a.toml": calibrated("m"), "m": latency})
			r.commit(map[string]string{"a.toml": views})
			tt.prepare(r)
			if v, err := r.before(tt.base); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %+v and the error %v, want %q", v, err, tt.want)
			}
		})
	}
}

// A test may need any file of the base.
func TestBaseOfTestMustBeWhole(t *testing.T) {
	r := newRepo(t, map[string]string{"a.toml": carts, "fixture": "text", ".gitattributes": "fixture filter=lfs"})
	r.git("config", "filter.lfs.smudge", "false")
	head := r.open()
	head.AddTest("traffic.csv")
	if _, err := head.Base(t.Context(), "main", t.TempDir()); err == nil {
		t.Error("got no error")
	}
}

// Both branches have merged an older one that lacks the scenario. A clone of depth 3 shows only that shared commit.
func TestSeveralMergeBasesAreAnError(t *testing.T) {
	r := newRepo(t, map[string]string{"notes": "start"})
	r.git("checkout", "-b", "docs")
	r.commit(map[string]string{"docs": "text"})
	r.git("checkout", "main")
	r.commit(map[string]string{"a.toml": carts})
	r.git("branch", "--force", "change")
	r.git("merge", "docs")
	r.git("checkout", "change")
	for _, text := range []string{"1", "2", "3"} {
		r.commit(map[string]string{"a.toml": views, "notes": text})
	}
	r.git("merge", "docs")
	for _, depth := range []string{"--no-single-branch", "--depth=3"} {
		t.Run(depth, func(t *testing.T) {
			r := repo{t}
			r.clone(depth, "--no-single-branch")
			if v, err := r.before("origin/main"); err == nil || !strings.Contains(err.Error(), "Merge origin/main") {
				t.Errorf("got %+v and the error %v, want the advice to merge", v, err)
			}
			r.git("merge", "--strategy=ours", "origin/main")
			r.wantBefore("origin/main", carts)
		})
	}
}

func TestShallowCloneWithEnoughHistoryNeedsNoOrigin(t *testing.T) {
	r := newRepo(t, map[string]string{"a.toml": views})
	r.git("checkout", "main")
	r.commit(map[string]string{"a.toml": carts})
	r.git("branch", "--force", "change")
	r.commit(map[string]string{"notes": "main moves on"})
	r.git("checkout", "change")
	r.commit(map[string]string{"a.toml": views})
	r.clone("--depth=2", "--no-single-branch")
	r.git("remote", "set-url", "origin", "file:///gone")
	r.wantBefore("origin/main", carts)
}

const pointer = "version https://git-lfs.github.com/spec/v1\noid sha256:4d7a\nsize 12345\n"

// Git LFS reports success if it is told to skip a file, which the .lfsconfig of a change can do.
func TestPointerInBaseIsAnError(t *testing.T) {
	for _, file := range []string{"a.toml", "m"} {
		base := map[string]string{"a.toml": calibrated("m"), "m": latency, ".gitattributes": file + " filter=lfs"}
		base[file] = pointer
		r := newRepo(t, base)
		r.commit(map[string]string{"a.toml": views, ".gitattributes": ""})
		if v, err := r.before("main"); err == nil || !strings.Contains(err.Error(), "Git LFS") {
			t.Errorf("%s: got %+v and the error %v, want one about Git LFS", file, v, err)
		}
	}
}

// Closing the file stands in for a failing disk.
func TestReadErrorInBaseIsAnError(t *testing.T) {
	r := newRepo(t, map[string]string{"a.toml": carts, "m": latency})
	for name, read := range map[string]func(fs.File) error{
		"Stat":   func(f fs.File) error { _, err := f.Stat(); return err },
		"Read":   func(f fs.File) error { _, err := io.ReadAll(f); return err },
		"ReadAt": func(f fs.File) error { _, err := f.(io.ReaderAt).ReadAt(make([]byte, 1), 0); return err },
	} {
		head := r.open()
		base, err := head.Base(t.Context(), "main", t.TempDir())
		r.check(err)
		change, err := Find(head, base, []string{"a.toml"})
		r.check(err)
		file, err := (&namedFiles{tree: base, dir: ".", opened: map[string]string{}}).Open("m")
		r.check(err)
		r.check(read(file))
		_, _, err = change.Load(scenario.Options{})
		r.check(err)
		r.check(file.Close())
		readErr := read(file)
		if _, _, err := change.Load(scenario.Options{}); err == nil {
			t.Errorf("%s: the base counts as read after the error %v", name, readErr)
		}
	}
}

// On a starved machine, Git may have ended long before its output is read.
func TestLateOutputOfGitIsRead(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil || runtime.GOOS == "windows" {
		t.Skip("needs Git and Unix")
	}
	got, err := newGit(t.Context())("-c", "alias.late=!(sleep 1.5; echo listing) & true", "late")
	if got != "listing" || err != nil {
		t.Errorf("got %q and the error %v, want the whole output", got, err)
	}
}

// If these were errors, no change could repair the scenario.
func TestInvalidBaseIsNoError(t *testing.T) {
	for _, base := range []map[string]string{
		{"a.toml": calibrated("missing")}, {"a.toml": calibrated("dir"), "dir/m": latency}, {"a.toml/b": "text"},
		{"a.toml": pointer}, // No filter would ever replace it.
	} {
		r := newRepo(t, base)
		r.commit(map[string]string{"a.toml": carts})
		if v, err := r.before("main"); err != nil || v == nil || v.Err == nil {
			t.Errorf("%q: got %+v and the error %v, want an invalid version", base, v, err)
		}
	}
}

// The clone has no other ref of that name.
func TestLocalBranchDoesNotStandInForOrigin(t *testing.T) {
	r := newRepo(t, map[string]string{"a.toml": carts})
	r.commit(map[string]string{"a.toml": views})
	r.git("branch", "--move", "origin/main")
	r.clone("--single-branch")
	r.wantBefore("origin/main", carts)
}

func TestEnvironmentDoesNotChangeBase(t *testing.T) {
	r := newRepo(t, map[string]string{"a.toml": carts})
	r.commit(map[string]string{"a.toml": views})
	r.git("replace", "main", "change")
	for _, name := range []string{
		"GIT_LITERAL_PATHSPECS", "GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_OBJECT_DIRECTORY", "GIT_COMMON_DIR",
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, "1")
			repo{t}.wantBefore("main", carts)
		})
	}
}

func TestGraftsDoNotChangeBase(t *testing.T) {
	r := newRepo(t, map[string]string{"a.toml": carts})
	r.commit(map[string]string{"a.toml": views})
	hashes, err := newGit(t.Context())("rev-parse", "main", "change")
	r.check(err)
	main, change, _ := strings.Cut(hashes, "\n")
	r.write(map[string]string{".git/info/grafts": main + " " + change + "\n" + change + "\n"})
	r.wantBefore("main", carts)
}

func TestEnvironmentStillConfiguresGit(t *testing.T) {
	r := newRepo(t, map[string]string{"a.toml": carts})
	for name, value := range map[string]string{
		"GIT_TEST_ASSUME_DIFFERENT_OWNER": "1", "GIT_PASSWORD": "secret",
		"GIT_CONFIG_GLOBAL": filepath.Join(t.TempDir(), "config"), "GIT_CONFIG_NOSYSTEM": "1",
		"GIT_CONFIG_COUNT": "1", "GIT_CONFIG_KEY_0": "alias.password", "GIT_CONFIG_VALUE_0": "!echo $GIT_PASSWORD",
	} {
		t.Setenv(name, value)
	}
	if _, err := Open(t.Context()); err == nil {
		t.Error("another user's repository was opened")
	}
	r.git("config", "--global", "safe.directory", "*")
	r.wantBefore("main", carts)
	if got, err := newGit(t.Context())("password"); got != "secret" {
		t.Errorf("a helper gets the password %q: %v", got, err)
	}
}

// Teams share their hooks by committing them.
func TestCommittedHooksDoNotRun(t *testing.T) {
	r := newRepo(t, map[string]string{"a.toml": carts})
	r.commit(map[string]string{"a.toml": views})
	r.clone("--single-branch")
	hooks, err := filepath.Abs(".githooks")
	r.check(err)
	r.check(os.Mkdir(hooks, 0o777))
	log := filepath.Join(t.TempDir(), "log")
	script := "#!/bin/sh\necho $0 >>'" + filepath.ToSlash(log) + "'\n"
	for _, name := range []string{"post-index-change", "reference-transaction", "fsmonitor"} {
		r.check(os.WriteFile(filepath.Join(hooks, name), []byte(script), 0o777))
	}
	r.git("config", "core.hooksPath", hooks)
	r.git("config", "core.fsmonitor", filepath.Join(hooks, "fsmonitor"))
	r.wantBefore("origin/main", carts)
	if ran, err := os.ReadFile(log); err == nil {
		t.Errorf("these hooks ran:\n%s", ran)
	}
}
