// Package outdir writes hotslot's output files without destroying anyone else's.
//
// A [Dir] is a directory given with --out. It holds a manifest with the checksum
// of every file that hotslot wrote there. A file is replaced or removed only if
// it still has that checksum, so files that the user created or edited are safe.
// Symbolic links inside the directory are never followed.
//
// [WriteFile] writes a single file that the user named. [Replace] writes a file
// whose name hotslot chose and whose content identifies it, such as a cache entry.
// [Create] writes files that must not exist yet.
//
// Files are written under a temporary name first. Those that a killed process leaves
// behind are removed by the next one that checks or writes the directory.
package outdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/gofrs/flock"
)

// A File is one output file.
type File struct {
	Name string // slash-separated and relative to the directory, such as "charts/p99.svg"
	Data []byte
}

// A Dir is an output directory. It is created when it is first written.
// Several processes may write to it at once; the last one's files remain.
type Dir struct {
	// Path is the directory that the user named. It may be a symbolic link.
	Path string

	// Subdir optionally selects a subdirectory of Path, which gets its own
	// manifest. Because hotslot chose its name, it must not be a symbolic link.
	Subdir string

	// Inputs lists the files that the command reads. They are never replaced or
	// removed, even if hotslot wrote them.
	Inputs []string
}

// String returns the path of the directory, including Subdir.
func (d Dir) String() string { return filepath.Join(d.Path, d.Subdir) }

// A ConflictError reports that writing would destroy a file that is not hotslot's.
type ConflictError struct {
	Path   string
	Reason string // completes a sentence that starts with Path
}

func (e *ConflictError) Error() string {
	return fmt.Sprintf("%s %s. Move it away or choose another output path", e.Path, e.Reason)
}

// Check verifies that files with the given names can be written, and changes
// nothing. Call it before any long computation, with every name that might be
// written. It returns a [*ConflictError] if one of the names is taken.
func (d Dir) Check(names ...string) error {
	root, err := d.open(false)
	if errors.Is(err, fs.ErrNotExist) {
		return CheckWritable(d.String())
	}
	if err != nil {
		return err
	}
	defer root.Close()
	defer lock(root)()
	if _, err := d.check(root, names); err != nil {
		return err
	}
	return CheckWritable(d.String())
}

// Write replaces the files of the previous Write with a new set, and returns
// their paths in the order given. Files of the previous set that are not in the
// new one are removed, unless they have been edited. If any name is taken, Write
// changes nothing and returns a [*ConflictError].
func (d Dir) Write(files []File) ([]string, error) { return d.write(files, false) }

// Add is like [Dir.Write] for files that are independent of each other, such as
// lessons. It removes nothing, and a later Write does not remove its files.
func (d Dir) Add(files []File) ([]string, error) { return d.write(files, true) }

func (d Dir) write(files []File, keep bool) ([]string, error) {
	root, err := d.open(true)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	defer lock(root)()
	removeAbandoned(root)
	writing.RLock()
	defer writing.RUnlock()

	var names, paths []string
	var next manifest
	for _, f := range files {
		names = append(names, f.Name)
		paths = append(paths, filepath.Join(d.String(), filepath.FromSlash(f.Name)))
		next.Files = append(next.Files, entry{Name: f.Name, SHA256: checksum(f.Data), Keep: keep})
	}
	old, err := d.check(root, names)
	if err != nil {
		return nil, err
	}

	// While files are being replaced, the manifest lists both the old and the new
	// checksums. If the process is killed, the next run still recognizes them all.
	both := manifest{Files: slices.Concat(old.Files, next.Files)}
	if err := replaceAll(root, append([]File{both.file()}, files...)); err != nil {
		return nil, fmt.Errorf("writing %s: %w", d, err)
	}
	for _, e := range old.Files {
		switch {
		case slices.Contains(names, e.Name) || !e.matches(root):
		case keep || e.Keep || d.isInput(root, e.Name):
			next.Files = append(next.Files, e)
		default:
			if err := remove(root, e.Name); err != nil {
				return nil, fmt.Errorf("writing %s: %w", d, err)
			}
		}
	}
	if err := replaceAll(root, []File{next.file()}); err != nil {
		return nil, fmt.Errorf("writing %s: %w", d, err)
	}
	return paths, nil
}

// open opens the directory so that no later operation can escape from it.
func (d Dir) open(create bool) (*os.Root, error) {
	if create {
		if err := os.MkdirAll(d.Path, 0o777); err != nil {
			return nil, err
		}
	}
	root, err := os.OpenRoot(d.Path)
	if err != nil || d.Subdir == "" {
		return root, err
	}
	defer root.Close()
	if err := checkDirs(root, filepath.ToSlash(d.Subdir)); err != nil {
		return nil, err
	}
	if create {
		if err := root.MkdirAll(d.Subdir, 0o777); err != nil {
			return nil, fmt.Errorf("writing %s: %w", d, err)
		}
	}
	return root.OpenRoot(d.Subdir)
}

// lock waits for exclusive access to a directory. Where directories cannot be
// locked, as on Windows and some network file systems, it continues unlocked.
func lock(root *os.Root) (unlock func()) {
	l := flock.New(root.Name(), flock.SetFlag(os.O_RDONLY))
	_ = l.Lock()
	return func() { _ = l.Unlock() }
}

// check returns the directory's manifest, or an error if a name cannot be written.
func (d Dir) check(root *os.Root, names []string) (manifest, error) {
	m, err := readManifest(root)
	if err != nil {
		return m, err
	}
	for _, name := range names {
		if !validName(name) {
			return m, fmt.Errorf("%q is not a valid name for an output file", name)
		}
		if err := checkDirs(root, path.Dir(name)); err != nil {
			return m, err
		}
		info, err := root.Lstat(name)
		listed := func(e entry) bool { return e.Name == name }
		unchanged := func(e entry) bool { return listed(e) && e.matches(root) }
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return m, fmt.Errorf("%s: %w", d, err)
		case d.isInput(root, name):
			return m, conflict(root, name, reasonInput)
		case info.Mode()&fs.ModeSymlink != 0:
			return m, conflict(root, name, reasonLink)
		case !slices.ContainsFunc(m.Files, listed):
			return m, conflict(root, name, reasonForeign)
		case !slices.ContainsFunc(m.Files, unchanged):
			return m, conflict(root, name, "has been changed since hotslot wrote it")
		}
	}
	return m, nil
}

const (
	reasonForeign = "already exists and was not written by hotslot"
	reasonInput   = "is an input of this command and would be overwritten"
	reasonLink    = "is a symbolic link, which hotslot does not write through"
)

func conflict(root *os.Root, name, reason string) error {
	return &ConflictError{filepath.Join(root.Name(), filepath.FromSlash(name)), reason}
}

// checkDirs verifies that dir and its parents are real directories or do not exist.
func checkDirs(root *os.Root, dir string) error {
	if dir == "." || dir == "/" {
		return nil
	}
	if err := checkDirs(root, path.Dir(dir)); err != nil {
		return err
	}
	switch info, err := root.Lstat(dir); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return fmt.Errorf("%s: %w", root.Name(), err)
	case info.Mode()&fs.ModeSymlink != 0:
		return conflict(root, dir, reasonLink)
	case !info.IsDir():
		return conflict(root, dir, "is not a directory")
	}
	return nil
}

func (d Dir) isInput(root *os.Root, name string) bool {
	info, err := root.Lstat(name)
	return err == nil && isOneOf(info, d.Inputs)
}

// remove deletes a file and any parent directories that this leaves empty.
func remove(root *os.Root, name string) error {
	if err := root.Remove(name); err != nil {
		return err
	}
	for dir := path.Dir(name); dir != "." && root.Remove(dir) == nil; {
		dir = path.Dir(dir)
	}
	return nil
}
