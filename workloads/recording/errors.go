package recording

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
)

// An Error describes a problem in a recording file.
type Error struct {
	File string
	Line int // 1-based; 0 if the error applies to the whole file
	Msg  string

	unknown string // name of the unknown command, if that is the problem
}

// Error formats the error as "file:line: message".
func (e *Error) Error() string {
	if e.Line == 0 {
		return e.File + ": " + e.Msg
	}
	return fmt.Sprintf("%s:%d: %s", e.File, e.Line, e.Msg)
}

// Errors is a list of problems in one file.
type Errors []*Error

// Error returns the errors, one per line.
func (e Errors) Error() string {
	lines := make([]string, len(e))
	for i, one := range e {
		lines[i] = one.Error()
	}
	return strings.Join(lines, "\n")
}

// An unknownCommand is an error that holds the name of an unrecognized command.
type unknownCommand string

func (name unknownCommand) Error() string { return fmt.Sprintf("unknown command %.64q", string(name)) }

// withPosition converts err to an *Error. It includes the current line number unless the
// error applies to the whole file.
func (r *reader) withPosition(err error) *Error {
	if errors.Is(err, errChanged) || errors.As(err, new(*fs.PathError)) {
		return &Error{File: r.path, Msg: err.Error()}
	}
	e := &Error{File: r.path, Line: r.number, Msg: err.Error()}
	if name, ok := err.(unknownCommand); ok {
		e.unknown = string(name)
	}
	return e
}

// Limits on the number of problems reported at once.
const (
	maxLineErrors      = 10
	maxUnknownCommands = 20
)

// An errorList collects the malformed lines and unknown commands in a file.
type errorList struct {
	lines   Errors
	unknown Errors // first occurrence of each unknown command
	counts  map[string]int
}

// add records e and reports whether checking should continue.
func (f *errorList) add(e *Error) bool {
	if e.unknown == "" {
		f.lines = append(f.lines, e)
		return e.Line > 0 && len(f.lines) < maxLineErrors
	}
	f.counts[e.unknown]++
	if f.counts[e.unknown] == 1 {
		f.unknown = append(f.unknown, e)
	}
	return true
}

// errors returns the collected errors, with all unknown commands merged into the first.
func (f *errorList) errors() Errors {
	if len(f.unknown) == 0 {
		return f.lines
	}
	var names, skip []string
	for i, e := range f.unknown {
		if i == maxUnknownCommands {
			names = append(names, fmt.Sprintf("and %d more", len(f.unknown)-i))
			break
		}
		names = append(names, fmt.Sprintf("%.64q (%dx)", e.unknown, f.counts[e.unknown]))
		skip = append(skip, fmt.Sprintf("%.64q = \"skip\"", e.unknown))
	}
	first := *f.unknown[0]
	first.Msg = fmt.Sprintf("unknown commands: %s; write commands = { %s } in the workload, or replace "+
		`"skip" with a similar command, such as "get"`, strings.Join(names, ", "), strings.Join(skip, ", "))
	return append(Errors{&first}, f.lines...)
}
