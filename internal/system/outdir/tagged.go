package outdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// CheckTagged verifies that [Dir.WriteTagged] can write name, and changes nothing.
func (d Dir) CheckTagged(name, tag string) error {
	root, err := d.open(false)
	if err == nil {
		defer root.Close()
		err = checkTag(root, name, tag)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return CheckWritable(d.String())
}

// WriteTagged writes a file that is recognized as hotslot's by its first bytes, the
// tag, instead of by the manifest, and returns its path. This suits files that
// several machines write and that are then copied into one directory. It returns a
// [*ConflictError] if a file of that name exists and does not start with the tag.
func (d Dir) WriteTagged(f File, tag string) (string, error) {
	root, err := d.open(true)
	if err != nil {
		return "", err
	}
	defer root.Close()
	if err := checkTag(root, f.Name, tag); err != nil {
		return "", err
	}
	writing.RLock()
	defer writing.RUnlock()
	if err := replaceAll(root, []File{f}); err != nil {
		return "", fmt.Errorf("writing %s: %w", d, err)
	}
	return filepath.Join(d.String(), f.Name), nil
}

func checkTag(root *os.Root, name, tag string) error {
	info, err := root.Lstat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.Mode()&fs.ModeSymlink != 0:
		return conflict(root, name, reasonLink)
	case !info.Mode().IsRegular():
		return conflict(root, name, reasonForeign)
	}
	data, err := root.ReadFile(name)
	// A copy that was cut short within the tag is still hotslot's.
	if err == nil && !strings.HasPrefix(tag, string(data[:min(len(data), len(tag))])) {
		return conflict(root, name, reasonForeign)
	}
	return err
}
