package outdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"syscall"
)

// CheckFile verifies that [WriteFile] can write name, and changes nothing. It
// returns a [*ConflictError] if name is the same file as one of the inputs.
func CheckFile(name string, inputs ...string) error {
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return probe(filepath.Dir(name))
	case err != nil:
		return err
	case info.IsDir():
		return &ConflictError{name, "is a directory"}
	case !info.Mode().IsRegular():
		return nil
	case isOneOf(info, inputs):
		return &ConflictError{name, reasonInput}
	}
	f, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return f.Close()
}

// WriteFile writes a file that the user named. A regular file is replaced
// atomically. Anything else, such as /dev/stdout, a pipe or a symbolic link, is
// written in place, as a shell redirection would.
func WriteFile(name string, data []byte) error {
	probeErr := probe(filepath.Dir(name))
	isDirReadOnly := errors.Is(probeErr, fs.ErrPermission) || errors.Is(probeErr, syscall.EROFS)
	if info, err := os.Lstat(name); err == nil && (!info.Mode().IsRegular() || isDirReadOnly) {
		return os.WriteFile(name, data, 0o666)
	}
	return Replace(name, data)
}

// Replace atomically creates or replaces a file in an existing directory. If name
// is a symbolic link, the link is replaced and its target is left alone.
func Replace(name string, data []byte) error {
	root, err := os.OpenRoot(filepath.Dir(name))
	if err != nil {
		return err
	}
	defer root.Close()
	writing.RLock()
	defer writing.RUnlock()
	if err := replaceAll(root, []File{{filepath.Base(name), data}}); err != nil {
		return fmt.Errorf("writing %s: %w", name, err)
	}
	return nil
}

// A NewFile is a file for [Create].
type NewFile struct {
	Path string
	Data []byte
	Perm fs.FileMode // before the umask
}

// Create writes new files and their directories. It creates either all of the files or none, and never an incomplete
// one. If a file exists, it returns an [*fs.PathError] that wraps [fs.ErrExist].
func Create(files ...NewFile) error {
	writing.RLock()
	defer writing.RUnlock()
	for i, f := range files {
		if err := f.create(); err != nil {
			for _, created := range files[:i] {
				_ = os.Remove(created.Path) // The first error is the one to report.
			}
			return &fs.PathError{Op: "create", Path: f.Path, Err: withoutPath(err)}
		}
	}
	return nil
}

func (f NewFile) create() error {
	dir, name := filepath.Dir(f.Path), filepath.Base(f.Path)
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	removeAbandoned(root)
	t, err := writeTemp(root, f.Data, f.Perm)
	if err != nil {
		return err
	}
	defer t.remove()
	// Unlike a rename, a link cannot replace a file, but some file systems have no links.
	if root.Link(t.name, name) == nil {
		return nil
	}
	if _, err := root.Lstat(name); err == nil {
		return fs.ErrExist
	}
	return root.Rename(t.name, name)
}

// CheckWritable verifies that dir is a writable directory or can be created.
func CheckWritable(dir string) error {
	for {
		if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
			return probe(dir)
		}
		dir = filepath.Dir(dir)
	}
}

// probe creates and removes a temporary file in dir, after removing those of killed processes.
func probe(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return fmt.Errorf("cannot write to %s: %w", dir, withoutPath(err))
	}
	defer root.Close()
	removeAbandoned(root)
	writing.RLock()
	defer writing.RUnlock()
	t, err := newTemp(root, 0o600)
	if err != nil {
		return fmt.Errorf("cannot write to %s: %w", dir, err)
	}
	t.remove()
	return nil
}

// isOneOf reports whether info describes the same file as one of the paths.
func isOneOf(info fs.FileInfo, paths []string) bool {
	return slices.ContainsFunc(paths, func(path string) bool {
		other, err := os.Stat(path)
		return err == nil && os.SameFile(info, other)
	})
}

// replaceAll writes every file under a temporary name before it renames any of
// them, in order. A full disk therefore leaves the previous files intact. The
// caller must hold [writing].
func replaceAll(root *os.Root, files []File) error {
	var pending []*temp
	for _, f := range files {
		old, err := root.Lstat(f.Name)
		perm, keepsPerm := fs.FileMode(0o666), err == nil && old.Mode().IsRegular()
		if keepsPerm {
			perm = old.Mode().Perm()
		}
		t, err := writeTemp(root, f.Data, perm)
		if err != nil {
			return err
		}
		defer t.remove()
		if keepsPerm {
			_ = t.Chmod(perm) // This only undoes the umask, and some file systems refuse.
		}
		pending = append(pending, t)
	}
	for i, f := range files {
		if err := root.MkdirAll(path.Dir(f.Name), 0o777); err != nil {
			return err
		}
		if err := root.Rename(pending[i].name, f.Name); err != nil {
			return err
		}
	}
	return nil
}

// Find returns the paths of the files in dir and its direct subdirectories whose
// names match pattern, which has the syntax of [path.Match]. Unlike with
// [filepath.Glob], dir is taken literally.
func Find(dir, pattern string) ([]string, error) {
	if _, err := os.ReadDir(dir); err != nil { // fs.Glob ignores I/O errors
		return nil, err
	}
	var paths []string
	for _, pattern := range []string{pattern, "*/" + pattern} {
		names, err := fs.Glob(os.DirFS(dir), pattern)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			paths = append(paths, filepath.Join(dir, filepath.FromSlash(name)))
		}
	}
	return paths, nil
}
