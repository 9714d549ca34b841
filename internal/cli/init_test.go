package cli

import (
	"path/filepath"
	"testing"
)

// Each template is a scenario that runs, with thresholds that pass.
func TestInit(t *testing.T) {
	folder := t.TempDir()
	for _, name := range templateNames {
		file := filepath.Join(folder, name+".toml")
		if got := call("init", file, "--from", name); got.status != 0 || got.err != "" {
			t.Fatalf("%s: %+v", name, got)
		}
		contains(t, name, call("check", file).out, "valid: ")
		args := []string{"run", file, "--seeds", "1", "--quiet"}
		if name != "failover" {
			args = append(args, "--duration", "500ms")
		}
		if got := call(args...); got.status != 0 && got.status != int(exitFailed) || name != "capacity" && got.status != 0 {
			t.Errorf("%s: exit status %d:\n%s%s", name, got.status, got.out, got.err)
		}
	}
	if got := call("init", filepath.Join(folder, "capacity.toml")); got.status != int(exitUsage) {
		t.Errorf("a file that exists: %+v", got)
	}
}
