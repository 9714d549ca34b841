// Package confine reads files whose names, or whose symbolic links, come from someone else.
//
// Its file systems use [os.Root], so nothing that they open is outside a given directory. They do not even reveal
// whether an outside file exists.
package confine

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Errors that a [*fs.PathError] from this package may wrap.
var (
	ErrOutside = errors.New("the path, or a symbolic link in it, leads outside the directory")
	ErrSpecial = errors.New("not a regular file") // A pipe or a device could block forever.
)

// A Dir is the tree of files in the directory that it names. It is like [os.DirFS], but follows only relative
// symbolic links that stay inside the directory, and opens only regular files and directories.
type Dir string

// Open implements [fs.FS].
func (d Dir) Open(name string) (fs.File, error) {
	return within(d, name, func(root *os.Root) (fs.File, error) {
		if info, err := root.Stat(name); err == nil && !info.Mode().IsRegular() && !info.IsDir() {
			return nil, ErrSpecial
		}
		return root.FS().Open(name)
	})
}

// Stat implements [fs.StatFS].
func (d Dir) Stat(name string) (fs.FileInfo, error) {
	return within(d, name, func(root *os.Root) (fs.FileInfo, error) { return root.Stat(name) })
}

// within calls do with the root of d, and reports an error as one about the named file.
func within[T any](d Dir, name string, do func(*os.Root) (T, error)) (result T, err error) {
	if !filepath.IsLocal(name) {
		return result, renamed(ErrOutside, name)
	}
	root, err := os.OpenRoot(string(d))
	if err != nil {
		return result, err
	}
	defer root.Close()
	if result, err = do(root); err == nil {
		return result, nil
	}
	// Package os does not export its error for a path that escapes, so provoke one to compare with.
	if _, escapes := root.Lstat(".."); errors.Is(err, errors.Unwrap(escapes)) {
		err = ErrOutside
	}
	return result, renamed(err, name)
}

// renamed returns err as a [*fs.PathError] about the named file.
func renamed(err error, name string) error {
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		err = pathErr.Err
	}
	return &fs.PathError{Op: "open", Path: name, Err: err}
}

// Below is like [Dir], but takes the paths of the operating system, which are absolute or relative to the
// working directory.
type Below string

// Open implements [fs.FS].
func (b Below) Open(path string) (fs.File, error) { return below(b, path, Dir.Open) }

// Stat implements [fs.StatFS].
func (b Below) Stat(path string) (fs.FileInfo, error) { return below(b, path, Dir.Stat) }

func below[T any](b Below, path string, do func(Dir, string) (T, error)) (result T, err error) {
	dir, dirErr := filepath.Abs(string(b))
	file, fileErr := filepath.Abs(path)
	if err := cmp.Or(dirErr, fileErr); err != nil {
		return result, err
	}
	name, err := filepath.Rel(dir, file)
	if err != nil { // The file is on another volume.
		return result, renamed(ErrOutside, path)
	}
	if result, err = do(Dir(b), filepath.ToSlash(name)); err != nil {
		return result, renamed(err, path)
	}
	return result, nil
}

// Anywhere takes the same paths as [Below], but opens any file. It is for paths that the user vouches for.
type Anywhere struct{}

// Open implements [fs.FS].
func (Anywhere) Open(path string) (fs.File, error) { return os.Open(path) }

// Stat implements [fs.StatFS].
func (Anywhere) Stat(path string) (fs.FileInfo, error) { return os.Stat(path) }
