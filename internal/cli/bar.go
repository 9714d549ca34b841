package cli

import (
	"fmt"
	"io"
	"strings"
)

// A bar shows how many runs are finished, in one line of a terminal.
type bar struct {
	terminal io.Writer // io.Discard: show nothing
	title    string
	runs     int
}

// set redraws the bar.
func (b *bar) set(done int) {
	const width = 30
	full := width * done / b.runs
	fmt.Fprintf(b.terminal, "\r%s [%s%s] %d/%d", b.title, strings.Repeat("=", full), strings.Repeat(" ", width-full),
		done, b.runs)
}

// clear removes the bar, so that notes stand in its line.
func (b *bar) clear() { fmt.Fprint(b.terminal, "\r\x1b[K") }
