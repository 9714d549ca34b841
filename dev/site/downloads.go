package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

const (
	// downloadsMarker marks where the table of downloads goes on the front page.
	downloadsMarker = "<!-- downloads -->"
	downloadsDir    = "download"
	checksumsFile   = "checksums.txt"
)

// checksumLine matches a line of checksumsFile, with the hash, the file name, the system, the processor
// and the extension.
var checksumLine = regexp.MustCompile(
	`^([0-9a-f]{64})  (hotslot_[\w.+-]+_(linux|darwin|windows)_(amd64|arm64)\.(tar\.gz|zip|image\.tar))$`)

var platformNames = map[string]string{
	"linux": "Linux", "darwin": "macOS", "windows": "Windows", "amd64": "x86-64", "arm64": "ARM64",
}

const downloadsText = `Download version %s, unpack it, and put ` + "`simulate`" + ` on your ` + "`PATH`" + `.
It needs nothing else. [Install hotslot](docs/guides/install.md) shows how to verify the [checksums](%s), and says
which systems have been tested.

| System | File | Size |
|---|---|--:|
`

// addDownloads adds the files that GoReleaser has written to dist, and lists them on the front page. It returns an
// error if a checksum is wrong, or if the release was not built from the given commit.
func (s site) addDownloads(dist fs.FS, commit string) error {
	version, err := releasedVersion(dist, commit)
	if err != nil {
		return err
	}
	checksums, err := fs.ReadFile(dist, checksumsFile)
	if err != nil {
		return err
	}
	s[path.Join(downloadsDir, checksumsFile)] = string(checksums)

	var section strings.Builder
	fmt.Fprintf(&section, downloadsText, version, path.Join(downloadsDir, checksumsFile))
	for line := range strings.SplitSeq(strings.TrimSpace(string(checksums)), "\n") {
		parts := checksumLine.FindStringSubmatch(line)
		if parts == nil {
			return fmt.Errorf("%s: %q is not the checksum of an archive or an image", checksumsFile, line)
		}
		hash, name, system, processor := parts[1], parts[2], platformNames[parts[3]], platformNames[parts[4]]
		if parts[5] == "image.tar" {
			system = "Container image"
		}
		data, err := fs.ReadFile(dist, name)
		if err != nil {
			return err
		}
		if fmt.Sprintf("%x", sha256.Sum256(data)) != hash {
			return fmt.Errorf("%s does not match its checksum; build the release again", name)
		}
		target := path.Join(downloadsDir, name)
		s[target] = string(data)
		fmt.Fprintf(&section, "| %s, %s | [%s](%s) | %.0f MB |\n",
			system, processor, parts[5], target, float64(len(data))/1e6)
	}
	s[frontPage] = strings.Replace(s[frontPage], downloadsMarker, section.String(), 1)
	return nil
}

// releasedVersion returns the version of the release in dist, which must have been built from commit.
func releasedVersion(dist fs.FS, commit string) (string, error) {
	data, err := fs.ReadFile(dist, "metadata.json")
	if err != nil {
		return "", err
	}
	var metadata struct{ Version, Commit string }
	if err := json.Unmarshal(data, &metadata); err != nil {
		return "", fmt.Errorf("metadata.json: %w", err)
	}
	if metadata.Commit != commit {
		return "", fmt.Errorf("it was built from commit %s, but HEAD is %s; build it again", metadata.Commit, commit)
	}
	return metadata.Version, nil
}
