// Package subprocess runs another program, such as an application's test, so that it cannot make hotslot hang.
package subprocess

import (
	"errors"
	"os/exec"
	"time"
)

// gracePeriod is how long a program may take to clean up after it was asked to end. It is also how long Run
// waits for the rest of the program's output.
const gracePeriod = time.Second

// Run is like cmd.Run for a command that was created with [exec.CommandContext], with two differences.
//
// It returns when the program ends, even if the program has left a daemon that holds its output open. The daemon
// keeps running.
//
// If the context is done first, Run ends the processes that the program has started as well. The exception is a
// program that reads from a terminal, whose children get the terminal's Ctrl-C instead.
func Run(cmd *exec.Cmd) error {
	cmd.WaitDelay = gracePeriod
	killRemaining := cancelWithChildren(cmd)
	defer killRemaining()
	if err := cmd.Run(); !errors.Is(err, exec.ErrWaitDelay) {
		return err
	}
	return nil
}
