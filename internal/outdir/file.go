package outdir

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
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
	if info, err := os.Lstat(name); err == nil && (!info.Mode().IsRegular() || probe(filepath.Dir(name)) != nil) {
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
	if err := replaceAll(root, []File{{filepath.Base(name), data}}); err != nil {
		return fmt.Errorf("writing %s: %w", name, err)
	}
	return nil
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

// probe creates and removes a temporary file in dir.
func probe(dir string) error {
	f, err := os.CreateTemp(dir, ".hotslot-probe-*")
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		return fmt.Errorf("cannot write to %s: %w", dir, pathErr.Err)
	}
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// isOneOf reports whether info describes the same file as one of the paths.
func isOneOf(info fs.FileInfo, paths []string) bool {
	return slices.ContainsFunc(paths, func(path string) bool {
		other, err := os.Stat(path)
		return err == nil && os.SameFile(info, other)
	})
}

// A pendingFile is a temporary file that either replaces its destination or is removed.
type pendingFile interface {
	io.Writer
	CloseAtomicallyReplace() error
	Cleanup() error
}

// replaceAll writes every file under a temporary name before it renames any of
// them, in order. A full disk therefore leaves the previous files intact.
func replaceAll(root *os.Root, files []File) error {
	var pending []pendingFile
	for _, f := range files {
		if err := root.MkdirAll(path.Dir(f.Name), 0o777); err != nil {
			return err
		}
		p, err := newPendingFile(root, f.Name)
		if err != nil {
			return err
		}
		defer p.Cleanup()
		if _, err := p.Write(f.Data); err != nil {
			return err
		}
		pending = append(pending, p)
	}
	for _, p := range pending {
		if err := p.CloseAtomicallyReplace(); err != nil {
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
