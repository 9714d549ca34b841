//go:build unix

package confine

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestOpen(t *testing.T) {
	top := t.TempDir()
	t.Chdir(top)
	err := errors.Join(os.MkdirAll("in/sub", 0o755),
		os.WriteFile("in/sub/file", nil, 0o644), os.WriteFile("secret", nil, 0o644),
		os.Symlink("sub", "in/inner"), os.Symlink("..", "in/up"), os.Symlink("../missing", "in/dangling"),
		os.Symlink(filepath.Join(top, "secret"), "in/absolute"), syscall.Mkfifo("in/pipe", 0o644))
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]error{
		"sub/file": nil, "inner/file": nil, "missing": fs.ErrNotExist, "pipe": ErrSpecial,
		"../secret": ErrOutside, "up/secret": ErrOutside, "absolute": ErrOutside, "dangling": ErrOutside,
	} {
		_, dirErr := fs.ReadFile(Dir("in"), name)
		_, relativeErr := fs.ReadFile(Below("in"), "in/"+name)
		_, absoluteErr := fs.ReadFile(Below("in"), top+"/in/"+name)
		for _, err := range []error{dirErr, relativeErr, absoluteErr} {
			if !errors.Is(err, want) {
				t.Errorf("%s: got %v, want %v", name, err, want)
			}
		}
	}
}
