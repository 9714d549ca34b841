package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// An Error describes one problem in a scenario.
type Error struct {
	File string // file name as given, or the flag that supplied the value
	Line int    // 1-based line number, or 0 if unknown
	Path string // setting path, such as "workload.page-views.rate"
	Msg  string // what is wrong and how to fix it

	// IsConflict reports whether the setting is valid in itself, but another workload that uses its keys cannot follow.
	IsConflict bool

	isMalformed bool // the value could not be decoded, whatever the other settings are
}

// Error formats e as "file:line: path: message", omitting the parts that are unknown.
func (e Error) Error() string {
	text := e.File
	if e.Line > 0 && !strings.HasPrefix(e.File, "--") {
		text = fmt.Sprintf("%s:%d", text, e.Line)
	}
	return strings.Join(slices.DeleteFunc([]string{text, e.Path, e.Msg}, func(s string) bool { return s == "" }), ": ")
}

// Errors lists the problems in a scenario, ordered by file and line.
type Errors []Error

// Error returns one line per error.
func (e Errors) Error() string {
	lines := make([]string, len(e))
	for i, one := range e {
		lines[i] = one.Error()
	}
	return strings.Join(lines, "\n")
}

// maxErrors is the number of errors after which loading stops.
const maxErrors = 100

// orNil returns the sorted errors, up to [maxErrors] of them, or nil if there are none.
//
// If any value is malformed, it returns only the errors about such values. The other checks have seen a placeholder
// for it, so they may object to something that the file does not say.
func (e Errors) orNil() error {
	if len(e) == 0 {
		return nil
	}
	sorted := e.sorted()
	if slices.ContainsFunc(sorted, func(e Error) bool { return e.isMalformed }) {
		sorted = slices.DeleteFunc(sorted, func(e Error) bool { return !e.isMalformed })
	}
	if len(sorted) > maxErrors {
		return append(sorted[:maxErrors], Error{File: sorted[maxErrors].File, Msg: "too many errors"})
	}
	return sorted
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
