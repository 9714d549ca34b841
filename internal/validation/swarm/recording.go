package swarm

import (
	_ "embed"
	"os"
	"path/filepath"
)

// recording is what workloads replay. A scenario that was found runs beside it, in testdata/found.
//
//go:embed testdata/found/recording.csv
var recording []byte

const recordingName = "recording.csv"

// newFolder returns a temporary folder with the recording, which scenarios can only read from a file.
func newFolder() (string, error) {
	folder, err := os.MkdirTemp("", "swarm")
	if err != nil {
		return "", err
	}
	return folder, os.WriteFile(filepath.Join(folder, recordingName), recording, 0o644)
}
