// Package enginebuild provides the WebAssembly build of the simulator that HTML
// reports include (see internal/engine).
//
// An engine must match the program that writes the report, or the report and
// its what-if controls would disagree. A release therefore embeds an engine that
// was built together with it. Any other program embeds its own source code, from
// which it builds an engine with the Go toolchain on first use. That engine is
// cached under a hash of the source.
package enginebuild

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"hotslot/internal/system/outdir"
	"hotslot/internal/system/subprocess"
	"hotslot/reports/page"
)

// An engine is stored as a zip archive of these two files. The archive's comment
// is the source hash, and its checksums detect corruption.
const (
	moduleFile = "engine.wasm.gz"
	loaderFile = "wasm_exec.js"
)

// cacheLifetime is how long an engine built from other source stays in the cache.
const cacheLifetime = 7 * 24 * time.Hour

// buildFlags disable inlining outside the simulation's hot path, which makes the
// module about 10% smaller and faster for browsers to compile.
var buildFlags = []string{
	"-trimpath", "-buildvcs=false", "-pgo=off", "-ldflags=-s -w", "-gcflags=all=-l",
	"-gcflags=./sim/...=", "-gcflags=./workloads=", "-gcflags=math=", "-gcflags=math/bits=", "-gcflags=slices=",
	"-gcflags=cmp=",
	// These packages of the simulator do little for each request.
	"-gcflags=./sim/cluster=-l", "-gcflags=./sim/fault=-l", "-gcflags=./sim/gossip=-l", "-gcflags=./sim/migration=-l",
	"-gcflags=./sim/operator=-l", "-gcflags=./sim/resp=-l", "-gcflags=./sim/sentinel=-l", "-gcflags=./sim/versions=-l",
	"-gcflags=./sim/checker=-l", "-gcflags=./sim/pubsub=-l", "-gcflags=./sim/queue=-l",
	"-gcflags=./sim/deployment=-l", "-gcflags=./sim/proxy=-l", "-gcflags=./sim/replication=-l",
}

// ErrNoToolchain is returned if the engine must be built but Go is not installed.
var ErrNoToolchain = errors.New("building it requires Go, which is not in PATH. Install it from https://go.dev/dl")

// Embedded is the form in which a program includes its engine. Exactly one field is set.
type Embedded struct {
	Archive []byte // a result of [Build]
	Source  fs.FS  // source code, laid out like the root of this module
}

// IsPrebuilt reports whether the engine is already compiled, as in a release.
func (e Embedded) IsPrebuilt() bool { return e.Archive != nil }

// Load returns the engine. Unless it is prebuilt or in the user's cache directory, Load builds it,
// after writing a note about the delay to notes.
func (e Embedded) Load(ctx context.Context, notes io.Writer) (*page.Engine, error) {
	if e.IsPrebuilt() {
		engine, _, err := unpack(e.Archive)
		return engine, err
	}
	var cacheDir string
	if dir, err := os.UserCacheDir(); err == nil {
		cacheDir = filepath.Join(dir, "hotslot", "engines")
	}
	return load(ctx, e.Source, cacheDir, notes)
}

// load returns the engine for source. If cacheDir is empty, nothing is cached.
func load(ctx context.Context, source fs.FS, cacheDir string, notes io.Writer) (*page.Engine, error) {
	hash, err := hashSource(source)
	if err != nil {
		return nil, err
	}
	cacheFile := filepath.Join(cacheDir, hash+".zip")
	if cacheDir != "" {
		cached, _ := os.ReadFile(cacheFile) // a missing entry fails to unpack, like a corrupt one
		if engine, builtFrom, err := unpack(cached); err == nil && builtFrom == hash {
			return engine, nil
		}
	}

	if _, err := exec.LookPath("go"); err != nil {
		return nil, ErrNoToolchain
	}
	fmt.Fprintln(notes, "Building the interactive simulator for HTML reports. This happens once and can take a minute.")
	archive, err := Build(ctx, source)
	if err != nil {
		return nil, err
	}
	if cacheDir != "" {
		pruneCache(cacheDir)
		if err := errors.Join(os.MkdirAll(cacheDir, 0o755), outdir.WriteFile(cacheFile, archive)); err != nil {
			fmt.Fprintln(notes, "The interactive simulator could not be cached:", err)
		}
	}
	engine, _, err := unpack(archive)
	return engine, err
}

// pruneCache deletes expired engines. Errors are ignored, since a leftover file
// only wastes space.
func pruneCache(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		hash, err := hex.DecodeString(strings.TrimSuffix(entry.Name(), ".zip"))
		if err != nil || len(hash) != sha256.Size {
			continue
		}
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > cacheLifetime {
			os.Remove(filepath.Join(dir, entry.Name()))
		}
	}
}

// Build compiles the engine from source, which must be laid out like the root of
// this module, and returns it as an archive. It stops when ctx is done.
func Build(ctx context.Context, source fs.FS) ([]byte, error) {
	hash, err := hashSource(source)
	if err != nil {
		return nil, err
	}
	dir, remove, err := outdir.TempDir()
	if err != nil {
		return nil, err
	}
	defer remove()
	if err := os.CopyFS(dir, source); err != nil {
		return nil, err
	}
	// The -gcflags patterns are matched against real paths.
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return nil, err
	}

	args := append(append([]string{"build"}, buildFlags...), "-o", "engine.wasm", "./internal/engine")
	if _, err := runGo(ctx, dir, args...); err != nil {
		return nil, err
	}
	module, err := os.ReadFile(filepath.Join(dir, "engine.wasm"))
	if err != nil {
		return nil, err
	}
	goroot, err := runGo(ctx, dir, "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	loader, err := os.ReadFile(filepath.Join(goroot, "lib", "wasm", loaderFile))
	if err != nil {
		return nil, err
	}
	return pack(mergeSegments(module), loader, hash)
}

// runGo runs the go command for WebAssembly in dir and returns its output. It
// overrides the user's workspace and build flags, which could substitute other code.
func runGo(ctx context.Context, dir string, args ...string) (string, error) {
	var stdout, stderr strings.Builder
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &stdout, &stderr
	cmd.Env = append(cmd.Environ(), "GOOS=js", "GOARCH=wasm", "GOWORK=off", "GOFLAGS=-mod=readonly",
		"GOTMPDIR="+dir) // An interrupted go command does not remove its own temporary files.
	switch err := subprocess.Run(cmd); {
	case ctx.Err() != nil:
		return "", ctx.Err()
	case err != nil:
		return "", fmt.Errorf("go %s: %w: %s", args[0], err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(stdout.String()), nil
}

// hashSource returns a hash of the names and contents of the files in source,
// excluding tests.
func hashSource(source fs.FS) (string, error) {
	h := sha256.New()
	err := fs.WalkDir(source, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasSuffix(name, "_test.go") {
			return err
		}
		data, err := fs.ReadFile(source, name)
		fmt.Fprintf(h, "%q %d\n", name, len(data))
		h.Write(data)
		return err
	})
	return hex.EncodeToString(h.Sum(nil)), err
}

// pack returns an archive of an uncompressed module and its loader.
func pack(module, loader []byte, hash string) ([]byte, error) {
	var archive bytes.Buffer
	zw := zip.NewWriter(&archive)
	w, err := zw.CreateHeader(&zip.FileHeader{Name: moduleFile, Method: zip.Store})
	if err != nil {
		return nil, err
	}
	gz, _ := gzip.NewWriterLevel(w, gzip.BestCompression) // fails only for an invalid level
	_, err = gz.Write(module)
	if err := errors.Join(err, gz.Close()); err != nil {
		return nil, err
	}
	if w, err = zw.Create(loaderFile); err != nil {
		return nil, err
	}
	_, err = w.Write(loader)
	err = errors.Join(err, zw.SetComment(hash), zw.Close())
	return archive.Bytes(), err
}

// unpack returns the engine in an archive, and the hash of its source. It returns an error if the archive is corrupt.
func unpack(archive []byte) (engine *page.Engine, hash string, err error) {
	zr, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return nil, "", err
	}
	module, moduleErr := fs.ReadFile(zr, moduleFile)
	loader, loaderErr := fs.ReadFile(zr, loaderFile)
	if err := errors.Join(moduleErr, loaderErr); err != nil {
		return nil, "", err
	}
	return &page.Engine{Module: module, Loader: string(loader)}, zr.Comment, nil
}
