//go:build unix

package subprocess

import (
	"os"
	"os/exec"
	"syscall"

	"golang.org/x/term"
)

// cancelWithChildren makes the cancellation of cmd send SIGTERM to its process group. It returns a function to
// call after cmd has ended, which kills the processes that have ignored the signal.
func cancelWithChildren(cmd *exec.Cmd) (killRemaining func()) {
	// In a group of its own, the program would be stopped when it reads from the terminal, as a debugger does.
	stdin, isFile := cmd.Stdin.(*os.File)
	ownGroup := !isFile || !term.IsTerminal(int(stdin.Fd()))
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: ownGroup}
	canceled := false // Wait synchronizes with Cancel.
	cmd.Cancel = func() error {
		canceled = true
		if !ownGroup {
			return cmd.Process.Signal(syscall.SIGTERM)
		}
		return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM)
	}
	return func() {
		if canceled && ownGroup {
			_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // The group is usually gone.
		}
	}
}
