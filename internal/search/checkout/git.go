package checkout

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"hotslot/internal/system/subprocess"
)

// A git runs Git with the given arguments, and returns its output without the final newline.
type git func(args ...string) (string, error)

// newGit returns a git that works until ctx is done, with additional environment variables.
func newGit(ctx context.Context, env ...string) git {
	return func(args ...string) (string, error) {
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
}

// mergeBase returns the hash of the last commit that HEAD shares with revision or, if the history does not show one,
// that of revision. It fetches what the repository lacks from origin.
func (git git) mergeBase(revision string) (string, error) {
	fetch := []string{"fetch", "--quiet", "--no-recurse-submodules"}
	isShallow, _ := git("rev-parse", "--is-shallow-repository")
	commit, err := git.hash(revision)
	if err != nil {
		first := fetch
		if isShallow == "true" { // A depth would make a developer's complete clone shallow.
			first = append(first, "--depth=1")
		}
		if _, err := git(append(first, "--", "origin", strings.TrimPrefix(revision, "origin/"))...); err != nil {
			return "", fmt.Errorf("%s is not a branch, tag or commit here, and fetching it failed: %w", revision, err)
		}
		if commit, err = git.hash("FETCH_HEAD"); err != nil {
			return "", err
		}
	}
	shared, err := git("merge-base", commit, "HEAD")
	if err != nil && isShallow == "true" && !git.isParent(commit) {
		_, _ = git(append(fetch, "--deepen=500", "--", "origin", commit)...) // The job may have no credentials.
		shared, _ = git("merge-base", commit, "HEAD")
	}
	return cmp.Or(shared, commit), nil
}

// hash returns the hash of a commit that the repository has.
func (git git) hash(revision string) (string, error) {
	return git("rev-parse", "--verify", "--end-of-options", revision+"^{commit}")
}

// isParent reports whether commit is a parent of HEAD. Unlike HEAD^, this works in a clone of depth 1.
func (git git) isParent(commit string) bool {
	object, _ := git("cat-file", "commit", "HEAD")
	header, _, _ := strings.Cut(object, "\n\n")
	return strings.Contains(header, "\nparent "+commit)
}
