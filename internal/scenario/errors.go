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

// orNil returns the sorted errors, or nil if there are none.
func (e Errors) orNil() error {
	if len(e) == 0 {
		return nil
	}
	return e.sorted()
}

// sorted returns the errors ordered by file and line, without duplicates.
func (e Errors) sorted() Errors {
	var sorted Errors
	for _, err := range e {
		if !slices.Contains(sorted, err) {
			sorted = append(sorted, err)
		}
	}
	slices.SortStableFunc(sorted, func(a, b Error) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
	})
	return sorted
}
