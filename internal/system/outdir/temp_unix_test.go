//go:build unix

package outdir

import (
	"os"
	"path/filepath"
	"testing"
)

func TestNextRunRemovesTemporaryFilesOfKilledProcess(t *testing.T) {
	files := []File{{"a", nil}}
	for name, next := range map[string]func(dir string) error{
		"Check":         func(dir string) error { return Dir{Path: dir}.Check("a") },
		"Write":         func(dir string) error { _, err := Dir{Path: dir}.Write(files); return err },
		"CheckTagged":   func(dir string) error { return Dir{Path: dir}.CheckTagged("a", "tag") },
		"CheckWritable": CheckWritable,
		"WriteFile":     func(dir string) error { return WriteFile(filepath.Join(dir, "a"), nil) },
		"Create":        func(dir string) error { return Create(NewFile{filepath.Join(dir, "a"), nil, 0o666}) },
		"TempDir":       func(string) error { _, _, err := TempDir(); return err },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			t.Setenv("TMPDIR", dir)
			root, err := os.OpenRoot(dir)
			if err != nil {
				t.Fatal(err)
			}
			defer root.Close()
			var temps []*temp
			for _, mode := range []os.FileMode{0o600, os.ModeDir | 0o700, 0o600, os.ModeDir | 0o700} {
				made, err := newTemp(root, mode)
				if err != nil {
					t.Fatal(err)
				}
				defer made.Close()
				temps = append(temps, made)
			}
			temps[0].Close() // All that happens to the files of a killed process is that they are closed.
			temps[1].Close()
			if err := next(dir); err != nil {
				t.Fatal(err)
			}
			for i, made := range temps {
				if _, err := root.Lstat(made.name); (err == nil) != (i >= 2) {
					t.Errorf("file %d, which is in use: %v, remains: %v", i, i >= 2, err == nil)
				}
			}
		})
	}
}
