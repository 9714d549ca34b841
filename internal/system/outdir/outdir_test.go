package outdir

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func put(t *testing.T, path, content string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o777))
	must(t, os.WriteFile(path, []byte(content), 0o666))
}

func symlink(t *testing.T, target, name string) {
	t.Helper()
	if err := os.Symlink(target, name); err != nil {
		t.Skip(err)
	}
}

// filesWith returns files that all have the same content.
func filesWith(content string, names ...string) (files []File) {
	for _, name := range names {
		files = append(files, File{name, []byte(content)})
	}
	return files
}

func write(t *testing.T, d Dir, content string, names ...string) []string {
	t.Helper()
	paths, err := d.Write(filesWith(content, names...))
	must(t, err)
	return paths
}

// contents returns the regular files under dir, except manifests.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || e.Name() == ManifestName {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(data)
		return err
	}))
	return files
}

func wantContents(t *testing.T, dir string, want map[string]string) {
	t.Helper()
	if got := contents(t, dir); !maps.Equal(got, want) {
		t.Errorf("directory holds %v, want %v", got, want)
	}
}

func TestWriteRemovesOnlyItsOwnStaleFiles(t *testing.T) {
	d := Dir{Path: filepath.Join(t.TempDir(), "new", "out[1]")}
	write(t, d, "old", "report", "charts/stale", "edited", "input")
	_, err := d.Add(filesWith("added", "lesson"))
	must(t, err)
	put(t, filepath.Join(d.Path, "edited"), "mine")
	put(t, filepath.Join(d.Path, "foreign"), "mine")
	d.Inputs = []string{filepath.Join(d.Path, "input")}

	for range 2 {
		paths := write(t, d, "new", "report")
		if want := []string{filepath.Join(d.Path, "report")}; !slices.Equal(paths, want) {
			t.Errorf("Write returned %q, want %q", paths, want)
		}
		wantContents(t, d.Path, map[string]string{"report": "new", "edited": "mine", "foreign": "mine",
			"input": "old", "lesson": "added"})
	}
	if _, err := os.Stat(filepath.Join(d.Path, "charts")); err == nil {
		t.Error("the empty subdirectory was not removed")
	}
}

func TestConflicts(t *testing.T) {
	for _, test := range []struct {
		name, want string
		setup      func(t *testing.T, d *Dir, outside string)
	}{
		{"foreign file", "not written by hotslot", func(t *testing.T, d *Dir, _ string) {
			put(t, filepath.Join(d.Path, "sub/b"), "mine")
		}},
		{"edited file", "has been changed", func(t *testing.T, d *Dir, _ string) {
			put(t, filepath.Join(d.Path, "a"), "mine")
		}},
		{"input", "is an input", func(_ *testing.T, d *Dir, _ string) {
			d.Inputs = []string{filepath.Join(d.Path, "a")}
		}},
		{"file in place of a directory", "not a directory", func(t *testing.T, d *Dir, _ string) {
			put(t, filepath.Join(d.Path, "sub"), "mine")
		}},
		{"dangling link", "symbolic link", func(t *testing.T, d *Dir, outside string) {
			must(t, os.Remove(filepath.Join(d.Path, "a")))
			symlink(t, filepath.Join(outside, "victim"), filepath.Join(d.Path, "a"))
		}},
		{"linked directory", "symbolic link", func(t *testing.T, d *Dir, outside string) {
			symlink(t, outside, filepath.Join(d.Path, "sub"))
		}},
		{"linked Sub", "symbolic link", func(t *testing.T, d *Dir, outside string) {
			d.Subdir = "scenario"
			symlink(t, outside, d.String())
		}},
		{"truncated manifest", "is damaged", func(t *testing.T, d *Dir, _ string) {
			must(t, os.Truncate(filepath.Join(d.Path, ManifestName), 20))
		}},
		{"manifest that points outside", "is damaged", func(t *testing.T, d *Dir, outside string) {
			put(t, filepath.Join(outside, "victim"), "mine")
			m := manifest{Files: []entry{{Name: "../victim", SHA256: checksum([]byte("mine"))}}}
			put(t, filepath.Join(d.Path, ManifestName), string(m.file().Data))
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			outside := t.TempDir()
			d := Dir{Path: filepath.Join(outside, "out")}
			write(t, d, "old", "a", "stale")
			test.setup(t, &d, outside)
			before := contents(t, outside)
			_, writeErr := d.Write(filesWith("new", "a", "sub/b"))
			for _, err := range []error{d.Check("a", "sub/b"), writeErr} {
				if _, ok := errors.AsType[*ConflictError](err); !ok || !strings.Contains(err.Error(), test.want) {
					t.Errorf("got %v, want a conflict containing %q", err, test.want)
				}
			}
			wantContents(t, outside, before)
		})
	}
}

func TestInvalidNames(t *testing.T) {
	for _, name := range []string{"", ".", "../a", "/a", "a/../b", ManifestName} {
		if _, err := (Dir{Path: t.TempDir()}).Write(filesWith("x", name)); err == nil {
			t.Errorf("Write accepted the name %q", name)
		}
	}
}

func TestCheckCreatesNothing(t *testing.T) {
	parent := t.TempDir()
	must(t, Dir{Path: filepath.Join(parent, "a", "b"), Subdir: "c"}.Check("report"))
	must(t, CheckFile(filepath.Join(parent, "events")))
	if entries, _ := os.ReadDir(parent); len(entries) > 0 {
		t.Errorf("Check left %v behind", entries)
	}
	put(t, filepath.Join(parent, "file"), "")
	if (Dir{Path: filepath.Join(parent, "file", "below")}).Check("report") == nil {
		t.Error("Check accepted a directory below a regular file")
	}
}

func TestConcurrentWritesDoNotMix(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("directories cannot be locked")
	}
	d := Dir{Path: t.TempDir(), Subdir: "scenario"}
	var wg sync.WaitGroup
	for i := range 6 {
		wg.Go(func() {
			if _, err := d.Write(filesWith(strconv.Itoa(i), "a", "b", strconv.Itoa(i))); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	last := contents(t, d.String())["a"]
	wantContents(t, d.String(), map[string]string{"a": last, "b": last, last: last})
}

func TestSingleFiles(t *testing.T) {
	dir := t.TempDir()
	target, link := filepath.Join(dir, "target"), filepath.Join(dir, "link")
	must(t, WriteFile(target, []byte("first")))
	symlink(t, target, link)
	if _, ok := errors.AsType[*ConflictError](CheckFile(link, target)); !ok {
		t.Error("CheckFile accepted a link to an input")
	}
	must(t, WriteFile(link, []byte("named by the user")))
	must(t, Replace(link, []byte("named by hotslot")))
	wantContents(t, dir, map[string]string{"target": "named by the user", "link": "named by hotslot"})
}
