//go:build !js

package cli

import (
	"bytes"
	"compress/gzip"
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"hotslot/reports"
)

// engineFiles holds the simulator for web pages if this is a release build: see the README there.
//
//go:generate go run . engine engine
//go:embed engine
var engineFiles embed.FS

// The files of an engine: the command as WebAssembly, compressed, and Go's own script that starts it.
const (
	engineModule = "simulate.wasm.gz"
	engineLoader = "wasm_exec.js"
)

// errNoEngine tells how a command gets the simulator for web pages.
var errNoEngine = errors.New("this command was built without it. Run it in a clone of hotslot, which builds it, " +
	"or take a released one, as .ci/release makes them")

// findEngine returns the simulator for a web page: the embedded one, or one that the Go toolchain builds into the
// user's cache. The first time that takes about a minute.
func findEngine(notes io.Writer) (*reports.Engine, error) {
	embedded, _ := fs.Sub(engineFiles, "engine") // whose name is valid
	if e, err := readEngine(embedded); err == nil {
		return e, nil
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return nil, err
	}
	folder := filepath.Join(cache, "hotslot")
	if exec.Command("go", "list", "hotslot/cmd/simulate").Run() != nil { // without Go, or outside of a clone
		return nil, errNoEngine
	}
	if _, err := os.Stat(filepath.Join(folder, engineModule)); err != nil {
		fmt.Fprintln(notes, "building the simulator for web pages, once; --static makes a page without it")
	}
	if err := buildEngine(folder); err != nil {
		return nil, err
	}
	return readEngine(os.DirFS(folder))
}

func readEngine(folder fs.FS) (*reports.Engine, error) {
	module, err := fs.ReadFile(folder, engineModule)
	loader, noLoader := fs.ReadFile(folder, engineLoader)
	return &reports.Engine{Module: module, Loader: string(loader)}, errors.Join(err, noLoader)
}

// engineBuild inlines calls only where the simulator spends its time: that makes the module a tenth smaller, and
// browsers compile it sooner.
var engineBuild = []string{"build", "-trimpath", "-buildvcs=false", "-pgo=off", "-ldflags=-s -w", "-gcflags=all=-l", "-gcflags=hotslot/sim/...=",
	"-gcflags=hotslot/workloads/...=", "-gcflags=math/...=", "-gcflags=slices=", "-gcflags=cmp="}

// buildEngine builds the simulator for web pages into a folder, unless the one there is up to date.
func buildEngine(folder string) error {
	module := filepath.Join(folder, strings.TrimSuffix(engineModule, ".gz"))
	build := exec.Command("go", append(engineBuild, "-o", module, "hotslot/cmd/simulate")...)
	build.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	if said, err := build.CombinedOutput(); err != nil {
		reason, _, _ := strings.Cut(strings.TrimSpace(string(said)), "\n")
		return fmt.Errorf("go build: %w: %s", err, reason)
	}
	built, err := os.ReadFile(module)
	if err != nil || holds(filepath.Join(folder, engineModule), built) {
		return err
	}
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return err
	}
	loader, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", engineLoader))
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(filepath.Join(folder, engineLoader), loader, 0o644),
		compress(built, filepath.Join(folder, engineModule)))
}

// holds reports whether a compressed file has some content. Times of files do not tell: go build touches its output.
func holds(path string, content []byte) bool {
	packed, _ := os.ReadFile(path) // none is no gzip
	zip, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return false
	}
	plain, err := io.ReadAll(zip)
	return err == nil && bytes.Equal(plain, content)
}

// compress writes a compressed file. It appears as a whole, since another command may make a page meanwhile.
func compress(content []byte, path string) error {
	file, err := os.CreateTemp(filepath.Dir(path), ".engine-*")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	zip, _ := gzip.NewWriterLevel(file, gzip.BestCompression) // a level that there is
	_, err = zip.Write(content)
	if err := errors.Join(err, zip.Close(), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}

// serve reports whether a web page has loaded the command, which then serves that. Here it never has.
func serve(*Main) bool { return false }
