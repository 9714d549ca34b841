package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// An Error is a mistake in a scenario.
type Error struct {
	File string // as it was asked for, or the flag that the value came from
	Line int    // from 1; 0: none
	Path string // of the setting, such as "workload.page-views.rate"
	Msg  string // what is wrong, and what to do
}

// Error returns the error as compilers print theirs.
func (e Error) Error() string {
	text := e.File
	if e.Line > 0 && !strings.HasPrefix(e.File, "--") {
		text = fmt.Sprintf("%s:%d", text, e.Line)
	}
	if e.Path != "" {
		text += ": " + e.Path
	}
	return text + ": " + e.Msg
}

// Errors is all mistakes in a scenario, in the order of its lines.
type Errors []Error

// Error returns the errors, one a line.
func (e Errors) Error() string {
	lines := make([]string, len(e))
	for i, one := range e {
		lines[i] = one.Error()
	}
	return strings.Join(lines, "\n")
}

// orNil returns the errors by line, each once; nil if there is none.
func (e Errors) orNil() error {
	var sorted Errors
	for _, one := range e {
		if !slices.Contains(sorted, one) {
			sorted = append(sorted, one)
		}
	}
	if sorted == nil {
		return nil
	}
	slices.SortStableFunc(sorted, func(a, b Error) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
	})
	return sorted
}
