package enginebuild

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	_ "hotslot" // provides the engine's source code
	"hotslot/internal/engine/enginesource"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/runner"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports/page"
)

func sourceWith(code string) fstest.MapFS {
	return fstest.MapFS{"main.go": {Data: []byte(code)}}
}

// archiveFor returns a fake engine that is labeled as built from source.
func archiveFor(t *testing.T, source fstest.MapFS) (archive []byte, hash string) {
	t.Helper()
	hash, err := hashSource(source)
	if err != nil {
		t.Fatal(err)
	}
	if archive, err = pack([]byte("module"), []byte("loader"), hash); err != nil {
		t.Fatal(err)
	}
	return archive, hash
}

func writeFile(t *testing.T, name string, data []byte) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, data, 0o644)); err != nil {
		t.Fatal(err)
	}
}

func TestLoadWithoutGo(t *testing.T) {
	t.Setenv("PATH", "")
	source := sourceWith("current")
	matching, hash := archiveFor(t, source)
	outdated, _ := archiveFor(t, sourceWith("previous"))
	corrupt := bytes.Clone(matching)
	corrupt[60] ^= 1 // inside the module

	for _, test := range []struct {
		name    string
		cached  []byte
		wantErr error
	}{
		{"cached", matching, nil},
		{"not cached", nil, ErrNoToolchain},
		{"outdated cache entry", outdated, ErrNoToolchain},
		{"corrupt cache entry", corrupt, ErrNoToolchain},
		{"truncated cache entry", matching[:len(matching)/2], ErrNoToolchain},
	} {
		dir := t.TempDir()
		if test.cached != nil {
			writeFile(t, filepath.Join(dir, hash+".zip"), test.cached)
		}
		engine, err := load(t.Context(), source, dir, io.Discard)
		if !errors.Is(err, test.wantErr) || err == nil && engine.Loader != "loader" {
			t.Errorf("%s: load() = %v, %v; want error %v", test.name, engine, err, test.wantErr)
		}
	}
}

func TestPrebuiltNeedsNeitherGoNorSource(t *testing.T) {
	t.Setenv("PATH", "")
	archive, _ := archiveFor(t, sourceWith("current"))
	engine, err := Embedded{Archive: archive}.Load(t.Context(), io.Discard)
	if err != nil || engine.Loader != "loader" {
		t.Errorf("Load() = %v, %v", engine, err)
	}
}

func TestPruneCache(t *testing.T) {
	dir := t.TempDir()
	recent, expired := strings.Repeat("a", 64)+".zip", strings.Repeat("b", 64)+".zip"
	for name, age := range map[string]time.Duration{
		recent:      0,
		expired:     2 * cacheLifetime,
		"notes.zip": 2 * cacheLifetime,
	} {
		writeFile(t, filepath.Join(dir, name), nil)
		if err := os.Chtimes(filepath.Join(dir, name), time.Time{}, time.Now().Add(-age)); err != nil {
			t.Fatal(err)
		}
	}
	pruneCache(dir)
	if left, _ := os.ReadDir(dir); len(left) != 2 || left[0].Name() != recent || left[1].Name() != "notes.zip" {
		t.Errorf("files after pruning = %v, want only the expired engine removed", left)
	}
}

func TestBuild(t *testing.T) {
	tier.Slow(t)
	s, err := scenario.Read("../../../testdata/scenarios/page-view-counter.toml", scenario.Options{Seeds: new(1)})
	if err != nil {
		t.Fatal(err)
	}

	// A module in the current directory must not affect the build.
	t.Chdir(t.TempDir())
	goMod, _ := fs.ReadFile(enginesource.Provider.EngineSource(), "go.mod")
	writeFile(t, "go.mod", goMod)
	writeFile(t, "internal/engine/main.go", []byte("does not compile"))
	cacheDir := t.TempDir()
	engine, err := load(t.Context(), enginesource.Provider.EngineSource(), cacheDir, io.Discard)
	if err != nil {
		t.Fatal(err)
	}

	t.Setenv("PATH", "")
	cached, err := load(t.Context(), enginesource.Provider.EngineSource(), cacheDir, io.Discard)
	if err != nil || !bytes.Equal(cached.Module, engine.Module) {
		t.Errorf("the second load did not use the cache (error: %v)", err)
	}

	req := &runner.Request{File: s.File, Record: true}
	r, err := req.Run(t.Context(), s, lab.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var report bytes.Buffer
	if err := page.Report(&report, r, engine); err != nil {
		t.Fatal(err)
	}
	const maxSize = 6_900_000
	t.Logf("the report is %d bytes", report.Len())
	if report.Len() >= maxSize {
		t.Errorf("the report is %d bytes, want less than %d", report.Len(), maxSize)
	}
}
