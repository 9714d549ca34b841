package cli

import "hotslot/internal/text"

// commandLine returns the shell command that runs simulate with args.
func commandLine(args ...string) string {
	return text.ShellCommand(append([]string{"simulate"}, args...)...)
}
