// Package checkout finds the scenarios in a Git working tree, and their earlier versions in a base commit.
//
// The working tree may be someone else's pull request. Nothing here follows a link out of it. A scenario counts as
// new or invalid in the base only if everything that was asked of the base could be read.
package checkout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/bmatcuk/doublestar/v4"

	"hotslot/internal/system/confine"
)

// A Tree is one version of the files of a repository. Its methods take and return names that are relative to Dir.
type Tree struct {
	Dir    string // the working directory, or its counterpart in the directory that a commit is checked out to
	Commit string // hash of that commit; empty for the working tree
	IsHead bool   // that commit is HEAD

	top       string // the repository's top-level directory, relative to Dir
	prefix    string // Dir, relative to the top-level directory
	work      workDir
	git       git // uses the index and the directory of this tree
	tracked   index
	linked    []fs.FileInfo // the files that the tracked links of the working tree lead to
	recording string        // the test's; empty without a test

	// RecordingPath is where the test that runs in this tree is recorded, for the operating system.
	RecordingPath string

	// failure is the first error that came from Git or the disk, and not from what the files hold. It is kept here
	// because the loader of scenarios reports both kinds alike.
	failure atomic.Pointer[error]
}

// fail records that t could not be read, unless err is nil. It returns err.
func (t *Tree) fail(err error) error {
	if err != nil {
		t.failure.CompareAndSwap(nil, &err)
	}
	return err
}

// Open returns the working tree that contains the working directory. The tree works until ctx is done.
func Open(ctx context.Context) (*Tree, error) {
	git := newGit(ctx)
	prefix, err := git("rev-parse", "--show-prefix")
	if err != nil {
		return nil, err
	}
	top := strings.Repeat("../", strings.Count(prefix, "/"))
	t := &Tree{Dir: ".", top: path.Clean(top), prefix: path.Clean(prefix), git: git}
	if t.work, err = newWorkDir(t.top); err != nil {
		return nil, err
	}
	if t.tracked, err = readIndex(git); err != nil {
		return nil, err
	}
	for name, e := range t.tracked {
		if !isLink(e) {
			continue
		}
		if to, err := os.Stat(t.diskPath(name)); err == nil {
			t.linked = append(t.linked, to)
		}
	}
	return t, nil
}

// Base returns the version on which the working tree is based: the last commit that HEAD shares with revision.
// Otherwise, what others have merged since would look like a part of this change, in reverse.
//
// The names of its files come from Git. A file is checked out below scratch, an empty directory, when it is read.
// If t has a test, which may need any file, all are checked out at once.
func (t *Tree) Base(ctx context.Context, revision, scratch string) (*Tree, error) {
	commit, err := t.git.mergeBase(revision)
	if err != nil {
		return nil, err
	}
	head, err := t.git("rev-parse", "--verify", "HEAD")
	if err != nil {
		return nil, err
	}
	scratch, err = filepath.Abs(scratch)
	if err != nil {
		return nil, err
	}
	files := filepath.Join(scratch, "base")
	if err := os.Mkdir(files, 0o777); err != nil {
		return nil, err
	}
	// With a work tree of its own, the base is not subject to the .gitattributes of the change.
	git, err := newGit(ctx, "GIT_INDEX_FILE="+filepath.Join(scratch, "index"), "GIT_WORK_TREE="+files).
		withRequiredFilters()
	if err != nil {
		return nil, err
	}
	if _, err := git("read-tree", "--no-sparse-checkout", commit); err != nil {
		return nil, err
	}
	base := &Tree{Dir: filepath.Join(files, t.prefix), Commit: commit, IsHead: commit == head,
		top: t.top, prefix: t.prefix, work: t.work, git: git}
	if base.tracked, err = readIndex(git); err != nil {
		return nil, err
	}
	if t.recording != "" {
		base.AddTest(t.recording)
		if !t.contains(t.recording) { // Otherwise, both trees could share the file.
			base.RecordingPath = filepath.Join(scratch, "recording-"+path.Base(t.recording))
		}
		if _, err := git("checkout-index", "--all"); err != nil {
			return nil, err
		}
	}
	return base, nil
}

// AddTest declares that a test will run in t and in its base, and names its recording. Scenarios may name that file as
// if Git tracked it.
func (t *Tree) AddTest(recording string) {
	t.recording, _ = t.work.locate(recording)
	t.RecordingPath = t.recording
	if t.contains(t.recording) {
		t.RecordingPath = t.Path(t.recording)
		t.tracked.add(t.fromTop(t.recording), 0)
	}
}

// Path returns the path of a file for the operating system.
func (t *Tree) Path(name string) string { return filepath.Join(t.Dir, name) }

// fromTop returns the name of a file from the top-level directory. It starts with ".." if the file is outside.
func (t *Tree) fromTop(name string) string { return path.Join(t.prefix, filepath.ToSlash(name)) }

// find returns the file that a name leads to.
func (t *Tree) find(name string) (target, error) {
	found, err := t.resolve(".", t.fromTop(name))
	if errors.Is(err, confine.ErrOutside) {
		err = errOutside(name)
	}
	return found, err
}

// stat returns an error if the tree does not have the named file.
func (t *Tree) stat(name string) error {
	_, err := t.find(name)
	return err
}

// isSameFileAs returns a function that reports whether another name in the working tree leads to the named file,
// through a link or because the file system ignores case.
func (t *Tree) isSameFileAs(name string) func(other string) bool {
	describe := func(name string) fs.FileInfo {
		found, err := t.find(name)
		if err != nil {
			return nil
		}
		info, _ := t.lstat(found.name) // A missing file is the same as no other.
		return info
	}
	file := describe(name)
	return func(other string) bool { return os.SameFile(file, describe(other)) }
}

func errOutside(name string) error {
	return fmt.Errorf("%s leads outside the repository. Commit the file itself, or a relative link to a committed file",
		name)
}

// glob returns the names that match a pattern, in which ** stands for any number of directories. As in a shell,
// wildcards skip hidden files. A file that is named like the pattern matches too, but hides no other.
func (t *Tree) glob(pattern string) (names []string, err error) {
	if t.stat(pattern) == nil {
		names = append(names, pattern)
	}
	dir, rest := doublestar.SplitPattern(pattern)
	if err := t.stat(dir); errors.Is(err, fs.ErrNotExist) {
		return names, nil
	} else if err != nil {
		return nil, err
	}
	// Links to directories could form a loop, or make the tree exponentially large.
	matches, err := doublestar.Glob(listing{t, t.fromTop(dir)}, rest,
		doublestar.WithNoFollow(), doublestar.WithNoHidden(), doublestar.WithFailOnIOErrors())
	switch {
	case errors.Is(err, confine.ErrOutside):
		return nil, errOutside(pattern)
	case err != nil && names == nil:
		return nil, fmt.Errorf("%s: %w", pattern, err)
	}
	for _, match := range matches {
		names = append(names, path.Join(dir, match))
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// checkPresent returns an error if Git has left a file that matches a pattern out of the working tree.
func (t *Tree) checkPresent(pattern string) error {
	dir, rest := doublestar.SplitPattern(pattern)
	for _, name := range slices.Sorted(maps.Keys(t.tracked)) {
		below, err := filepath.Rel(t.fromTop(dir), name)
		if err != nil || !filepath.IsLocal(below) || !t.tracked[name].isSkipped {
			continue
		}
		if !doublestar.MatchUnvalidated(rest, filepath.ToSlash(below)) && name != t.fromTop(pattern) {
			continue
		}
		if _, err := t.lstat(name); errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s is not in the working tree. Add it with git sparse-checkout add", name)
		}
	}
	return nil
}

// firstLink returns the name from the top-level directory of a symbolic link in a path, or "" if the part of the
// path that is in the tree has none.
func (t *Tree) firstLink(name string) (link string) {
	for rest := t.fromTop(name); t.contains(name) && rest != "."; rest = path.Dir(rest) {
		if info, err := t.lstat(rest); err == nil && isLink(info) {
			link = rest
		}
	}
	return link
}

// CheckRecording returns an error if the path to the test's recording has a symbolic link in the tree, through which
// a write could end up anywhere.
func (t *Tree) CheckRecording() error { return checkNoLink(t.firstLink(t.recording)) }

func checkNoLink(link string) error {
	if link != "" {
		return fmt.Errorf("%s is a symbolic link in the repository. Remove it, or choose another path", link)
	}
	return nil
}

// CheckOutput returns an error if a commit could have planted something in a directory of the working tree, or could
// redirect what is written there. It takes a path from the command line.
func (t *Tree) CheckOutput(output string) error {
	// The system follows a link before it applies "..", but filepath.Join does not, and the path meets both.
	for _, spelling := range []string{output, filepath.Clean(output)} {
		name, link := t.work.locate(spelling)
		if err := cmp.Or(checkNoLink(link), t.checkUntracked(name)); err != nil {
			return err
		}
	}
	return nil
}

// checkUntracked returns an error if Git tracks something in a directory, or the directory is in a submodule.
func (t *Tree) checkUntracked(name string) error {
	if !t.contains(name) {
		return nil
	}
	dir := t.fromTop(name)
	isTracked := t.tracks(dir, func(*entry) bool { return true })
	for ; !isTracked && dir != "."; dir = path.Dir(dir) {
		isTracked = t.tracks(dir, (*entry).isSubmodule)
	}
	if isTracked {
		return fmt.Errorf("the repository has files in %s. Remove them from Git, or choose another directory", name)
	}
	return nil
}

// tracks reports whether a directory, named from the top-level one, is an entry of the index for which match is true.
// Some file systems ignore case, or how an accented letter is encoded.
func (t *Tree) tracks(dir string, match func(*entry) bool) bool {
	info, _ := t.lstat(dir) // A missing file is the same as no other.
	isSameDir := func(name string) bool {
		other, _ := t.lstat(name)
		return os.SameFile(info, other)
	}
	for name, e := range t.tracked {
		if match(e) && (strings.EqualFold(name, dir) || e.IsDir() && isSameDir(name)) {
			return true
		}
	}
	return false
}

// contains reports whether a name is in the tree, unless links lead elsewhere.
func (t *Tree) contains(name string) bool {
	return !filepath.IsAbs(name) && filepath.IsLocal(t.fromTop(name))
}
