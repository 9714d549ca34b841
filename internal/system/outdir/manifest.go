package outdir

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
)

// ManifestName is the name of the file that lists what hotslot wrote in a directory.
const ManifestName = ".hotslot-manifest"

const manifestSchema = "hotslot.manifest/1"

type manifest struct {
	Schema string  `json:"schema"`
	Files  []entry `json:"files"`
}

type entry struct {
	Name   string `json:"name"`
	SHA256 string `json:"sha256"`
	Keep   bool   `json:"keep,omitzero"` // written by Add, so never stale
}

// readManifest returns a directory's manifest, which is empty if there is none.
func readManifest(root *os.Root) (manifest, error) {
	var m manifest
	info, err := root.Lstat(ManifestName)
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	var data []byte
	if err == nil && info.Mode().IsRegular() {
		data, err = root.ReadFile(ManifestName)
	}
	if err != nil {
		return m, fmt.Errorf("%s: %w", root.Name(), err)
	}
	invalid := func(e entry) bool { return !validName(e.Name) }
	if json.Unmarshal(data, &m) != nil || m.Schema != manifestSchema || slices.ContainsFunc(m.Files, invalid) {
		return m, conflict(root, ManifestName, "is damaged, so hotslot cannot tell which files it wrote")
	}
	return m, nil
}

func (m manifest) file() File {
	m.Schema = manifestSchema
	data, _ := json.MarshalIndent(m, "", "  ") // strings and booleans always encode
	return File{ManifestName, append(data, '\n')}
}

// matches reports whether the entry's file is a regular file with the recorded checksum.
func (e entry) matches(root *os.Root) bool {
	info, err := root.Lstat(e.Name)
	if err != nil || !info.Mode().IsRegular() || checkDirs(root, path.Dir(e.Name)) != nil {
		return false
	}
	data, err := root.ReadFile(e.Name)
	return err == nil && checksum(data) == e.SHA256
}

// validName reports whether name is a clean path inside the directory.
func validName(name string) bool {
	_, err := filepath.Localize(name)
	return err == nil && name != "." && name != ManifestName
}

func checksum(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// Modified reports whether hotslot wrote the named file in the directory and its
// content has changed since.
func (d Dir) Modified(name string) bool {
	root, err := d.open(false)
	if err != nil {
		return false
	}
	defer root.Close()
	defer lock(root)()
	m, _ := readManifest(root) // without a manifest, nothing is known
	entries := slices.DeleteFunc(m.Files, func(e entry) bool { return e.Name != name })
	return len(entries) > 0 && !slices.ContainsFunc(entries, func(e entry) bool { return e.matches(root) })
}

// Owns reports whether hotslot wrote the named file in the directory and it is
// unchanged, in which case the next [Dir.Write] may replace or remove it.
func (d Dir) Owns(name string) bool {
	root, err := d.open(false)
	if err != nil {
		return false
	}
	defer root.Close()
	defer lock(root)()
	m, _ := readManifest(root) // without a manifest, nothing is known
	return slices.ContainsFunc(m.Files, func(e entry) bool { return e.Name == name && e.matches(root) })
}
