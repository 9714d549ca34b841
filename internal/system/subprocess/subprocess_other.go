//go:build !unix

package subprocess

import (
	"os/exec"
	"strconv"
)

// cancelWithChildren makes the cancellation of cmd kill its process tree, with the taskkill command of Windows.
// If that fails, cmd itself is still killed after the grace period.
func cancelWithChildren(cmd *exec.Cmd) (killRemaining func()) {
	cmd.Cancel = func() error {
		return exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(cmd.Process.Pid)).Run()
	}
	return func() {}
}
