package outdir

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// tempPrefix starts the name of every temporary file and directory. Their owner keeps them open and locked, so that
// other processes can tell them from the ones that a killed process has left behind.
const tempPrefix = ".hotslot-temp-"

// writing is held for reading while a temporary file exists.
var writing sync.RWMutex

// Shutdown waits for the writes in progress, and blocks all later ones. A process that exits after it leaves
// neither temporary files nor a mixture of old and new results.
func Shutdown() { writing.Lock() }

// A temp is a temporary file or directory.
type temp struct {
	*os.File
	root *os.Root
	name string
}

// newTemp creates a temporary file in root, or a directory if mode says so.
func newTemp(root *os.Root, mode fs.FileMode) (*temp, error) {
	for {
		t := &temp{root: root, name: tempPrefix + rand.Text()}
		var err error
		if !mode.IsDir() {
			t.File, err = root.OpenFile(t.name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
		} else if err = root.Mkdir(t.name, mode.Perm()); err == nil {
			t.File, err = root.Open(t.name)
			if errors.Is(err, fs.ErrNotExist) {
				continue
			}
		}
		if err != nil {
			return nil, withoutPath(err)
		}
		markInUse(t.File)
		if _, err := root.Lstat(t.name); !errors.Is(err, fs.ErrNotExist) {
			return t, nil
		}
		t.Close() // Another process has removed it before it was locked.
	}
}

// writeTemp creates a temporary file in root whose data has reached the disk.
func writeTemp(root *os.Root, data []byte, perm fs.FileMode) (*temp, error) {
	t, err := newTemp(root, perm)
	if err != nil {
		return nil, err
	}
	if _, err = t.Write(data); err == nil {
		err = t.Sync()
	}
	if err != nil {
		t.remove()
		return nil, withoutPath(err)
	}
	return t, nil
}

// remove closes t, and removes it unless it has been renamed. Whatever remains is left to [removeAbandoned].
func (t *temp) remove() {
	t.Close()
	_ = t.root.RemoveAll(t.name)
}

// withoutPath removes the name of a temporary file from an error, because it means nothing to the user.
func withoutPath(err error) error {
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		return pathErr.Err
	}
	return err
}

// removeAbandoned removes the temporary files and directories that killed processes have left in root. It ignores
// errors, because such a file only wastes space.
func removeAbandoned(root *os.Root) {
	entries, _ := fs.ReadDir(root.FS(), ".")
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), tempPrefix) || !entry.Type().IsRegular() && !entry.IsDir() {
			continue
		}
		if f, err := root.Open(entry.Name()); err == nil {
			if isAbandoned(f) {
				_ = root.RemoveAll(entry.Name())
			}
			f.Close()
		}
	}
}

// TempDir creates a private directory in [os.TempDir], and returns its path and a function that removes it. If the
// process is killed first, a later call removes it.
func TempDir() (dir string, remove func(), err error) {
	root, err := os.OpenRoot(os.TempDir())
	if err != nil {
		return "", nil, err
	}
	removeAbandoned(root)
	t, err := newTemp(root, fs.ModeDir|0o700)
	if err != nil {
		root.Close()
		return "", nil, &fs.PathError{Op: "create a directory in", Path: os.TempDir(), Err: err}
	}
	return filepath.Join(os.TempDir(), t.name), func() {
		t.remove()
		root.Close()
	}, nil
}
