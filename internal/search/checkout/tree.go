// Package checkout finds the scenarios in a Git working tree, and their earlier versions in a base commit.
//
// The working tree may be someone else's pull request. Nothing here follows a link out of it.
package checkout

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"hotslot/internal/scenario"
	"hotslot/internal/system/confine"
	"hotslot/internal/system/subprocess"
)

// A Tree is one version of the files of a repository. Its methods take and return names that are relative to Dir.
type Tree struct {
	Dir    string // the working directory, or its counterpart in a copy of another version
	Commit string // hash of that version; empty for the working tree

	top    string // the repository's top-level directory, relative to Dir
	prefix string // Dir, relative to the top-level directory
}

// Open returns the working tree that contains the working directory.
func Open(ctx context.Context) (*Tree, error) {
	prefix, err := git(ctx, nil, "rev-parse", "--show-prefix")
	if err != nil {
		return nil, err
	}
	top := strings.Repeat("../", strings.Count(prefix, "/"))
	return &Tree{Dir: ".", top: path.Clean(top), prefix: path.Clean(prefix)}, nil
}

// Base copies the version on which the working tree is based into scratch, an empty directory. That is the last
// commit that HEAD shares with revision or, if the history does not show one, revision itself. A revision that
// the repository lacks is fetched from origin.
func (t *Tree) Base(ctx context.Context, revision, scratch string) (*Tree, error) {
	commit, err := resolve(ctx, revision)
	if err != nil {
		return nil, err
	}
	// Otherwise, what others have merged since would look like a part of this change, in reverse.
	if shared, err := git(ctx, nil, "merge-base", commit, "HEAD"); err == nil {
		commit = shared
	}
	scratch, err = filepath.Abs(scratch)
	if err != nil {
		return nil, err
	}
	// Every file is needed, because the application's test may run there.
	files := filepath.Join(scratch, "base")
	if err := os.Mkdir(files, 0o777); err != nil {
		return nil, err
	}
	// With a work tree of its own, the copy is not subject to the .gitattributes of the change.
	env := []string{"GIT_INDEX_FILE=" + filepath.Join(scratch, "index"), "GIT_WORK_TREE=" + files}
	if _, err := git(ctx, env, "read-tree", "--no-sparse-checkout", commit); err != nil {
		return nil, err
	}
	if _, err := git(ctx, env, "checkout-index", "--all"); err != nil {
		return nil, err
	}
	return &Tree{Dir: filepath.Join(files, t.prefix), Commit: commit, top: t.top, prefix: t.prefix}, nil
}

// resolve returns the hash of a commit, after fetching it if necessary.
func resolve(ctx context.Context, revision string) (string, error) {
	parse := func(revision string) (string, error) {
		return git(ctx, nil, "rev-parse", "--verify", "--end-of-options", revision+"^{commit}")
	}
	if commit, err := parse(revision); err == nil {
		return commit, nil
	}
	fetch := []string{"fetch", "--quiet", "--no-recurse-submodules"}
	// A depth would make a developer's complete clone shallow.
	if isShallow, _ := git(ctx, nil, "rev-parse", "--is-shallow-repository"); isShallow == "true" {
		fetch = append(fetch, "--depth=1")
	}
	if _, err := git(ctx, nil, append(fetch, "--", "origin", strings.TrimPrefix(revision, "origin/"))...); err != nil {
		return "", fmt.Errorf("%s is not a branch, tag or commit here, and fetching it failed: %w", revision, err)
	}
	return parse("FETCH_HEAD")
}

// git runs Git with additional environment variables, and returns its output without the final newline.
func git(ctx context.Context, env []string, args ...string) (string, error) {
	var out, messages bytes.Buffer
	// Otherwise, committed files could make the working directory pass for a repository, whose hooks Git would run.
	cmd := exec.CommandContext(ctx, "git", append([]string{"-c", "safe.bareRepository=explicit"}, args...)...)
	cmd.Env = slices.Concat(os.Environ(), env, []string{"GIT_TERMINAL_PROMPT=0"})
	cmd.Stdout, cmd.Stderr = &out, &messages
	if err := subprocess.Run(cmd); err != nil {
		first, _, _ := strings.Cut(strings.TrimSpace(messages.String()), "\n")
		return "", fmt.Errorf("git: %s", cmp.Or(strings.TrimPrefix(first, "fatal: "), err.Error()))
	}
	return strings.TrimSuffix(out.String(), "\n"), nil
}

// Path returns the path of a file for the operating system.
func (t *Tree) Path(name string) string { return filepath.Join(t.Dir, name) }

// files returns the files of the tree, by their names from the top-level directory.
func (t *Tree) files() confine.Dir { return confine.Dir(t.Path(t.top)) }

// fromTop returns the name of a file from the top-level directory. It starts with ".." if the file is outside.
func (t *Tree) fromTop(name string) string { return path.Join(t.prefix, filepath.ToSlash(name)) }

// Relative returns a path or a pattern from the command line as a clean name with slashes, relative to the working
// directory if possible.
func Relative(name string) string {
	if dir, err := os.Getwd(); err == nil && filepath.IsAbs(name) {
		if relative, err := filepath.Rel(dir, name); err == nil {
			name = relative
		}
	}
	return path.Clean(filepath.ToSlash(name))
}

// stat returns an error if the tree does not have the named file.
func (t *Tree) stat(name string) error {
	_, err := t.files().Stat(t.fromTop(name))
	if errors.Is(err, confine.ErrOutside) {
		return errOutside(name)
	}
	return err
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
	files, err := fs.Sub(t.files(), t.fromTop(dir))
	if err != nil {
		return nil, err
	}
	// Links to directories could form a loop, or make the tree exponentially large.
	matches, err := doublestar.Glob(files, rest,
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

// read loads a scenario, which can in turn read only the files in its own directory.
func (t *Tree) read(ctx context.Context, name string, opts scenario.Options) *Version {
	v := &Version{File: name, Err: t.stat(name)}
	if v.Err == nil && t.Commit == "" && t.firstLink(name) != "" {
		v.Err = t.checkTargetIsTracked(ctx, name)
	}
	if v.Err == nil {
		v.Scenario, v.Err = scenario.Read(t.Path(name), opts)
	}
	return v
}

// checkTargetIsTracked returns an error unless a path with links leads to a file that Git tracks. Any other could be a
// secret that an earlier step of the job has written, which an error would quote.
func (t *Tree) checkTargetIsTracked(ctx context.Context, name string) error {
	target, err := filepath.EvalSymlinks(t.Path(name))
	if err != nil {
		return err
	}
	if tracked, _ := git(ctx, nil, "ls-files", "--", ":(literal)"+target); tracked == "" {
		return fmt.Errorf("%s is a link to a file that Git does not track. Add that file, or remove the link", name)
	}
	return nil
}

// isInSubmodule reports whether a file that the copy of a commit lacks would be in one of its submodules. They are the
// only empty directories in the copy.
func (t *Tree) isInSubmodule(name string) bool {
	for dir := path.Dir(t.fromTop(name)); dir != "."; dir = path.Dir(dir) {
		if entries, err := fs.ReadDir(t.files(), dir); err == nil {
			return len(entries) == 0
		}
	}
	return false
}

// firstLink returns the name from the top-level directory of a symbolic link in a path, or "" if the part of the
// path that is in the tree has none.
func (t *Tree) firstLink(name string) (link string) {
	for rest := t.fromTop(name); t.contains(name) && rest != "."; rest = path.Dir(rest) {
		info, err := os.Lstat(filepath.Join(t.Path(t.top), rest))
		if err == nil && info.Mode()&(fs.ModeSymlink|fs.ModeIrregular) != 0 { // A junction of Windows is irregular.
			link = rest
		}
	}
	return link
}

// CheckNoLinks returns an error if the part of a path that is in the tree has a symbolic link, through which a write
// could end up anywhere.
func (t *Tree) CheckNoLinks(name string) error {
	if link := t.firstLink(name); link != "" {
		return fmt.Errorf("%s is a symbolic link in the repository. Remove it, or choose another path", link)
	}
	return nil
}

// CheckOutput returns an error if a commit could have planted something in a directory of the working tree, or could
// redirect what is written there.
func (t *Tree) CheckOutput(ctx context.Context, name string) error {
	if err := t.CheckNoLinks(name); err != nil || !t.contains(name) {
		return err
	}
	// Some file systems ignore case.
	tracked, err := git(ctx, nil, "ls-files", "--", ":(literal,icase)"+name)
	if tracked != "" {
		return fmt.Errorf("the repository has files in %s. Remove them from Git, or choose another directory", name)
	}
	return err
}

// contains reports whether a name is in the tree, unless links lead elsewhere.
func (t *Tree) contains(name string) bool {
	return !filepath.IsAbs(name) && filepath.IsLocal(t.fromTop(name))
}
