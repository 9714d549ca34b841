package checkout

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/system/subprocess"
)

// A git runs Git with the given arguments, and returns its output without the final newline.
type git func(args ...string) (string, error)

// errNone is returned when a Git query succeeds but has no result. Any other error means that the query failed.
var errNone = errors.New("git: exit status 1")

// gitOptions keep committed files from running as commands, and the configuration from changing what a name means.
var gitOptions = []string{
	"-c", "safe.bareRepository=explicit", // Committed files could make the working directory pass for a repository.
	"-c", "core.hooksPath=" + os.DevNull,
	"-c", "core.fsmonitor=false",
	"-c", "core.warnAmbiguousRefs=true",
	"--no-replace-objects",
}

// misleadingVariable matches the environment variables that select another repository, index or history, or that
// change what a path matches or a file holds. Git sets some of them for its hooks. The others must stay, because a
// credential helper can read any name, such as GIT_PASSWORD.
var misleadingVariable = regexp.MustCompile(`^GIT_(DIR|COMMON_DIR|(IMPLICIT_)?WORK_TREE|PREFIX|NAMESPACE|INDEX_FILE|` +
	`(ALTERNATE_)?OBJECT_DIRECTOR(Y|IES)|SHALLOW_FILE|[A-Z]+_PATHSPECS|ATTR_SOURCE|CONFIG|` +
	`LFS_SKIP_[A-Z_]+|REDIRECT_STD[A-Z]+)=`)

// Messages of Git.
var (
	gitProblem   = regexp.MustCompile(`(?m)^(?:fatal|error): (.+)`)
	ambiguousRef = regexp.MustCompile(`(?m)^warning: refname '(.+)' is ambiguous`)
)

// newGit returns a git that works until ctx is done, with additional environment variables. Nothing else runs Git.
func newGit(ctx context.Context, env ...string) git {
	inherited := slices.DeleteFunc(os.Environ(), misleadingVariable.MatchString)
	env = slices.Concat(inherited, env, []string{"GIT_TERMINAL_PROMPT=0", "GIT_GRAFT_FILE=", "LANGUAGE=C"})
	return func(args ...string) (string, error) {
		var messages bytes.Buffer
		cmd := exec.CommandContext(ctx, "git", slices.Concat(gitOptions, args)...)
		cmd.Env, cmd.Stderr = env, &messages
		out, err := wholeOutput(ctx, cmd)
		if m := ambiguousRef.FindStringSubmatch(messages.String()); m != nil {
			return "", errAmbiguous(m[1])
		}
		if err == nil {
			return strings.TrimSuffix(string(out), "\n"), nil
		}
		if m := gitProblem.FindStringSubmatch(messages.String()); m != nil {
			return "", fmt.Errorf("git: %s", m[1])
		}
		if cmd.ProcessState.ExitCode() == 1 && ctx.Err() == nil {
			return "", errNone
		}
		first, _, _ := strings.Cut(strings.TrimSpace(messages.String()), "\n")
		return "", fmt.Errorf("git: %s", cmp.Or(first, err.Error()))
	}
}

// wholeOutput runs cmd, and reads its standard output to the end unless ctx is done first. [subprocess.Run] alone
// would stop reading soon after cmd ends, and a listing that is cut short makes files look new.
func wholeOutput(ctx context.Context, cmd *exec.Cmd) ([]byte, error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	stop := context.AfterFunc(ctx, func() { r.Close() })
	defer stop()
	cmd.Stdout = w
	ended := make(chan error, 1)
	go func() {
		defer w.Close()
		ended <- subprocess.Run(cmd)
	}()
	out, err := io.ReadAll(r)
	return out, cmp.Or(<-ended, err)
}

func errAmbiguous(name string) error {
	return fmt.Errorf("several branches or tags are named %s. Give the hash of a commit, or a full name such as "+
		"refs/heads/main", name)
}

// withRequiredFilters returns a git that fails if a filter does. By default, Git would write the unfiltered file.
func (git git) withRequiredFilters() (git, error) {
	keys, err := git("config", "--null", "--name-only", "--get-regexp", `^filter\..*\.(smudge|process)$`)
	if err != nil && !errors.Is(err, errNone) {
		return nil, err
	}
	var options []string
	for key := range strings.SplitSeq(keys, "\x00") {
		if i := strings.LastIndex(key, "."); i >= 0 {
			options = append(options, "-c", key[:i]+".required=true")
		}
	}
	return func(args ...string) (string, error) { return git(slices.Concat(options, args)...) }, nil
}

// mergeBase returns the hash of the last commit that HEAD shares with revision, or that of revision if their
// histories are unrelated. It fetches what the repository lacks from origin. It returns an error if there are several
// such commits, because any one of them may lack a scenario that another has.
func (git git) mergeBase(revision string) (string, error) {
	commit, err := git.findCommit(revision)
	if err != nil {
		return "", err
	}
	const depth = "500"
	for isDeepened := false; ; isDeepened = true {
		list, err := git("merge-base", "--all", commit, "HEAD")
		if err != nil && !errors.Is(err, errNone) {
			return "", err
		}
		shared := strings.Fields(list)
		isCut, err := git.isHistoryCut(commit, shared)
		switch {
		case err != nil:
			return "", err
		case !isCut && len(shared) > 1:
			return "", fmt.Errorf("this branch and %s have %d merge bases, so it is unclear what the branch changes. "+
				"Merge %[1]s into the branch, or rebase it", revision, len(shared))
		case !isCut:
			return cmp.Or(list, commit), nil
		}
		isParent, err := git.isParent(commit)
		if err != nil || isParent {
			return commit, err
		}
		unknown := "this shallow clone does not show where HEAD left " + revision + ". Check out more history"
		if isDeepened {
			return "", errors.New(unknown + " than " + depth + " commits")
		}
		if err := git.fetch(commit, "--deepen="+depth); err != nil {
			return "", fmt.Errorf("%s, because fetching it failed: %w", unknown, err)
		}
	}
}

// isHistoryCut reports whether a shallow clone may hide a commit that HEAD shares with commit, and that is not an
// ancestor of the shared commits that it shows.
func (git git) isHistoryCut(commit string, shared []string) (bool, error) {
	if slices.Contains(shared, commit) {
		return false, nil
	}
	isShallow, err := git.isShallow()
	if err != nil || !isShallow {
		return false, err
	}
	// The oldest commits of a shallow clone seem to have no parents.
	oldest, err := git(slices.Concat([]string{"rev-list", "--max-parents=0", commit, "HEAD", "--not"}, shared,
		[]string{"--"})...)
	return oldest != "", err
}

// findCommit returns the hash of revision, which it fetches from origin if necessary.
func (git git) findCommit(revision string) (string, error) {
	remoteName, isRemote := strings.CutPrefix(revision, "origin/")
	localName := revision
	if isRemote { // The author of a change can name a branch origin/main.
		localName = "refs/remotes/" + revision
	}
	_, err := git("rev-parse", "--verify", "--quiet", "--end-of-options", localName+"^{commit}")
	if errors.Is(err, errNone) {
		if err := git.fetchCommit(remoteName); err != nil {
			return "", fmt.Errorf("%s is not a branch, tag or commit here, and fetching it failed: %w", revision, err)
		}
		revision = "FETCH_HEAD"
	} else if err != nil {
		return "", err
	}
	// With --quiet, Git would not mention that a name is ambiguous.
	return git("rev-parse", "--verify", "--end-of-options", revision+"^{commit}")
}

// fetchCommit makes FETCH_HEAD the commit that origin has under a name or a hash.
func (git git) fetchCommit(name string) error {
	refs, err := git("ls-remote", "--", "origin", name)
	if err != nil {
		return err
	}
	// Git would silently prefer a tag to a branch.
	matches := 0
	for _, prefix := range []string{"", "refs/", "refs/tags/", "refs/heads/"} {
		matches += strings.Count(refs+"\n", "\t"+prefix+name+"\n")
	}
	if matches > 1 {
		return errAmbiguous(name)
	}
	isShallow, err := git.isShallow()
	if err != nil {
		return err
	}
	if isShallow {
		return git.fetch(name, "--depth=1")
	}
	return git.fetch(name) // A depth would make a developer's complete clone shallow.
}

// fetch fetches a ref or a commit from origin.
func (git git) fetch(name string, options ...string) error {
	fetch := []string{"fetch", "--quiet", "--no-tags", "--no-recurse-submodules"}
	_, err := git(slices.Concat(fetch, options, []string{"--", "origin", name})...)
	return err
}

// isShallow reports whether the repository lacks some of its history.
func (git git) isShallow() (bool, error) {
	answer, err := git("rev-parse", "--is-shallow-repository")
	return answer == "true", err
}

// isParent reports whether commit is a parent of HEAD. Unlike HEAD^, this works in a clone of depth 1.
func (git git) isParent(commit string) (bool, error) {
	object, err := git("cat-file", "commit", "HEAD")
	header, _, _ := strings.Cut(object, "\n\n")
	return strings.Contains(header, "\nparent "+commit), err
}
