package cli

import (
	"hotslot/internal/quote"
)

// commandLine returns the shell command that runs simulate with args.
func commandLine(args ...string) string {
	return quote.Command(append([]string{"simulate"}, args...)...)
}
