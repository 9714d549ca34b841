package cli

import (
	"hotslot/internal/quote"
)

// commandLine returns the line that calls this command with some arguments.
func commandLine(args ...string) string {
	return quote.Command(append([]string{"simulate"}, args...)...)
}
