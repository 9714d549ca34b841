package checkout

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"hotslot/internal/scenario"
	"hotslot/internal/system/confine"
)

// The names in this file start at the top-level directory, unless a comment says otherwise.

// disk returns the directory that holds the files of t. For a commit, it has only the files checked out so far.
func (t *Tree) disk() confine.Dir { return confine.Dir(t.Path(t.top)) }

// diskPath returns the path of a file for the operating system.
func (t *Tree) diskPath(name string) string { return filepath.Join(string(t.disk()), name) }

// checkOut makes sure that a file of a commit is on disk. Git's filters run only then, and only for that file, which
// with Git LFS is a download.
func (t *Tree) checkOut(name string) error {
	if t.Commit == "" || t.isRecording(name) {
		return nil
	}
	if t.tracked[name].IsDir() {
		return fmt.Errorf("%s is a directory", name)
	}
	if _, err := os.Lstat(t.diskPath(name)); err == nil {
		return nil
	}
	_, err := t.git("checkout-index", "--", name)
	return t.fail(err)
}

// lfsPointer is the start of what Git LFS commits in place of a file.
const lfsPointer = "version https://git-lfs.github.com/spec/"

// checkDownloaded returns an error if a file of a commit was checked out as a pointer. Git LFS reports success for
// the files that it skips, and the .lfsconfig of a change can make it skip those of the base.
func (t *Tree) checkDownloaded(name string) error {
	if t.Commit == "" || t.isRecording(name) {
		return nil
	}
	file, err := os.Open(t.diskPath(name))
	if err != nil {
		return t.fail(err)
	}
	defer file.Close()
	start, err := io.ReadAll(io.LimitReader(file, int64(len(lfsPointer))))
	if string(start) == lfsPointer && t.hasFilter(name) {
		err = fmt.Errorf("%s was not downloaded from Git LFS. Run git lfs install, and remove any setting that "+
			"skips the file, such as lfs.fetchexclude", name)
	}
	return t.fail(err)
}

// leadsToFilter is like hasFilter for a name that is relative to t.Dir, and may have links.
func (t *Tree) leadsToFilter(name string) bool {
	found, err := t.find(name)
	return err == nil && t.hasFilter(found.name)
}

// hasFilter reports whether checking out a file could run a filter.
func (t *Tree) hasFilter(name string) bool {
	answer, err := t.git("check-attr", "--cached", "filter", "--", name)
	return t.fail(err) != nil || !strings.HasSuffix(answer, ": unspecified") && !strings.HasSuffix(answer, ": unset")
}

// lstat describes a file, without following it if it is a link.
func (t *Tree) lstat(name string) (fs.FileInfo, error) {
	if t.Commit == "" {
		return os.Lstat(t.diskPath(name))
	}
	if e := t.tracked[name]; e != nil {
		return e, nil
	}
	if dir := path.Dir(name); t.tracked[dir].isSubmodule() { // The commit does not show whether the file exists.
		return nil, t.fail(fmt.Errorf("%s is in a submodule. Run the check there, or copy the file", name))
	}
	return nil, &fs.PathError{Op: "lstat", Path: name, Err: fs.ErrNotExist}
}

// isLink reports whether a file is a symbolic link, or a junction of Windows, which is irregular.
func isLink(info fs.FileInfo) bool { return info.Mode()&(fs.ModeSymlink|fs.ModeIrregular) != 0 }

// A target is the file that a path leads to.
type target struct {
	name      string // has no links
	isTracked bool   // Git tracks the file and every directory on the way, so the path works in a commit too
}

// resolve follows the links in a path that starts at dir. It returns [confine.ErrOutside] if the path leaves dir.
func (t *Tree) resolve(dir, name string) (target, error) {
	found, links := target{name: dir, isTracked: true}, 0
	for rest := strings.Split(name, "/"); len(rest) > 0; {
		if rest[0] == ".." && found.name == dir {
			return target{}, confine.ErrOutside
		}
		next := path.Join(found.name, rest[0])
		rest = rest[1:]
		info, err := t.lstat(next)
		if err != nil {
			return target{}, err
		}
		if !isLink(info) {
			found = target{name: next, isTracked: found.isTracked && t.tracked[next] != nil}
			continue
		}
		if links++; links > maxLinks {
			return target{}, fmt.Errorf("%s: too many levels of symbolic links", name)
		}
		link, err := t.readLink(next)
		if err != nil {
			return target{}, err
		}
		rest = append(strings.Split(link, "/"), rest...)
	}
	return found, nil
}

// readLink returns the relative path that a link holds.
func (t *Tree) readLink(name string) (string, error) {
	if err := t.checkOut(name); err != nil {
		return "", err
	}
	link, err := os.Readlink(t.diskPath(name))
	if link = filepath.ToSlash(link); path.IsAbs(link) || filepath.VolumeName(link) != "" {
		return "", confine.ErrOutside
	}
	return link, t.fail(err)
}

// A listing is a directory of a tree, as a file system in which to match patterns. It opens no file, and unlike the
// result of [fs.Sub], it takes names that are not UTF-8.
type listing struct {
	tree *Tree
	dir  string
}

// Open implements [fs.FS].
func (listing) Open(string) (fs.File, error) { return nil, errors.ErrUnsupported }

// Stat implements [fs.StatFS].
func (l listing) Stat(name string) (fs.FileInfo, error) {
	found, err := l.tree.resolve(".", path.Join(l.dir, name))
	if err != nil {
		return nil, err
	}
	return l.tree.lstat(found.name)
}

// ReadDir implements [fs.ReadDirFS].
func (l listing) ReadDir(name string) ([]fs.DirEntry, error) {
	found, err := l.tree.resolve(".", path.Join(l.dir, name))
	if err != nil {
		return nil, err
	}
	if l.tree.Commit == "" {
		return os.ReadDir(l.tree.diskPath(found.name))
	}
	// A wildcard must not lead into a submodule, which may have nothing to do with scenarios.
	return slices.DeleteFunc(slices.Clone(l.tree.tracked[found.name].children), func(e fs.DirEntry) bool {
		return l.tree.tracked[path.Join(found.name, e.Name())].isSubmodule()
	}), nil
}

// read loads a scenario, whose name is relative to t.Dir.
func (t *Tree) read(name string, opts scenario.Options) *Version {
	found, err := t.find(name)
	if err == nil {
		err = t.prepare(found, t.firstLink(name) != "")
	}
	if err != nil {
		return &Version{File: name, Err: err}
	}
	files := &namedFiles{tree: t, dir: path.Dir(t.fromTop(name)), mustBeTracked: found.isTracked,
		allowsExternal: opts.AllowExternalFiles, opened: map[string]string{}}
	opts.NamedFiles = files
	s, err := scenario.ReadAs(name, t.diskPath(found.name), opts)
	if _, isUnread := errors.AsType[*fs.PathError](err); isUnread {
		err = t.fail(err)
	}
	return &Version{File: name, Scenario: s, Err: err, ReadsRecording: files.readsRecording}
}

// prepare puts a file on disk to be read. It returns an error if the file could hold a secret that an earlier step of
// the job has written, or if it must be tracked and is not.
func (t *Tree) prepare(file target, mustBeTracked bool) error {
	if mustBeTracked && !file.isTracked {
		return fmt.Errorf("the path to %s has a file or directory that Git does not track. Add it with git add",
			file.name)
	}
	if !t.isRecording(file.name) && t.isLinkedTo(file.name) {
		modified, err := t.git("ls-files", "--modified", "--", ":(top,literal)"+file.name)
		if err != nil {
			return t.fail(err)
		}
		if modified != "" || !file.isTracked {
			return fmt.Errorf("%s has changes that may have been written through a symbolic link in the repository. "+
				"If they are yours, add them with git add", file.name)
		}
	}
	if err := t.checkOut(file.name); err != nil {
		return err
	}
	return t.checkDownloaded(file.name)
}

// isRecording reports whether a file is the test's recording.
func (t *Tree) isRecording(name string) bool {
	return t.recording != "" && name == t.fromTop(t.recording)
}

// isLinkedTo reports whether a link in the working tree leads to a file, or to one of its directories.
func (t *Tree) isLinkedTo(name string) bool {
	info, err := os.Stat(t.diskPath(name))
	if err == nil && slices.ContainsFunc(t.linked, func(to fs.FileInfo) bool { return os.SameFile(to, info) }) {
		return true
	}
	return name != "." && t.isLinkedTo(path.Dir(name))
}

// namedFiles holds the recordings and the calibration that one scenario may name. It takes paths that are absolute or
// relative to the working directory.
type namedFiles struct {
	tree           *Tree
	dir            string // the scenario's
	mustBeTracked  bool   // otherwise, the scenario would be invalid once it is the base, and never be compared
	allowsExternal bool   // see [scenario.Options.AllowExternalFiles]

	mu             sync.Mutex
	opened         map[string]string // the target of each path, because every run opens a recording many times
	readsRecording bool              // the scenario has asked for the test's recording
}

// Open implements [fs.FS].
func (f *namedFiles) Open(file string) (fs.File, error) {
	opened, err := f.open(file)
	if err != nil {
		return nil, err
	}
	return watchedFile{opened, f.tree}, nil
}

func (f *namedFiles) open(file string) (fs.File, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	t, name := f.tree, f.name(file)
	if f.allowsExternal && !t.contains(name) {
		if t.isRecording(t.fromTop(name)) {
			f.readsRecording = true
			return os.Open(t.RecordingPath)
		}
		opened, err := os.Open(file)
		return opened, t.fail(err)
	}
	if f.opened[name] == "" {
		found, err := f.resolve(name)
		if err != nil {
			return nil, err
		}
		f.readsRecording = f.readsRecording || t.isRecording(found.name)
		if err := t.prepare(found, f.mustBeTracked); err != nil {
			return nil, err
		}
		f.opened[name] = found.name
	}
	opened, err := t.disk().Open(f.opened[name])
	if t.isRecording(f.opened[name]) { // The test may not have run yet.
		return opened, err
	}
	return opened, t.fail(err)
}

// name returns a path as a name that is relative to the working directory. It looks at nothing outside the checkout,
// unless the scenario may.
func (f *namedFiles) name(file string) string {
	if f.allowsExternal {
		name, _ := f.tree.work.locate(file)
		return name
	}
	dir, _ := os.Getwd() // Without it, an absolute path counts as outside.
	return relativeTo(dir, file)
}

// resolve returns the target of a name that is relative to the working directory.
func (f *namedFiles) resolve(name string) (target, error) {
	t := f.tree
	if f.allowsExternal {
		return t.find(name)
	}
	below, err := filepath.Rel(f.dir, t.fromTop(name))
	if err != nil || !t.contains(name) {
		return target{}, confine.ErrOutside
	}
	dir, err := t.resolve(".", f.dir)
	if err != nil {
		return target{}, err
	}
	return t.resolve(dir.name, filepath.ToSlash(below))
}

// A watchedFile records each error in reading a file as a failure of its tree.
type watchedFile struct {
	fs.File
	tree *Tree
}

// Stat implements [fs.File].
func (f watchedFile) Stat() (fs.FileInfo, error) {
	info, err := f.File.Stat()
	return info, f.watch(err)
}

// Read implements [io.Reader].
func (f watchedFile) Read(p []byte) (int, error) {
	n, err := f.File.Read(p)
	return n, f.watch(err)
}

// ReadAt implements [io.ReaderAt].
func (f watchedFile) ReadAt(p []byte, offset int64) (int, error) {
	at, ok := f.File.(io.ReaderAt)
	if !ok {
		return 0, f.watch(errors.ErrUnsupported)
	}
	n, err := at.ReadAt(p, offset)
	return n, f.watch(err)
}

func (f watchedFile) watch(err error) error {
	if errors.Is(err, io.EOF) {
		return err
	}
	return f.tree.fail(err)
}
