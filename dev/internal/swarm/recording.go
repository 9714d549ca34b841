package swarm

import (
	_ "embed"
	"os"
	"path/filepath"
)

// recording is the file that recorded workloads replay.
//
//go:embed recording.csv
var recording []byte

const recordingName = "recording.csv"

// newScenarioDir returns a temporary directory that contains the recording, because
// scenarios refer to recordings by path.
func newScenarioDir() (string, error) {
	dir, err := os.MkdirTemp("", "swarm")
	if err != nil {
		return "", err
	}
	return dir, os.WriteFile(filepath.Join(dir, recordingName), recording, 0o644)
}
