package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"sync"

	"hotslot/internal/run/lab"
	"hotslot/internal/system/proclimit"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/page"
	"hotslot/reports/plots"
)

// Main is the simulate command. Its fields hold the command's external
// dependencies, so that tests can replace them.
type Main struct {
	Stdin            io.Reader
	Stdout, Stderr   io.Writer
	Env              func(name string) string // looks up an environment variable
	Width            int                      // width of Stdout in columns, or 0 if it is not a terminal
	StderrIsTerminal bool                     // whether Stderr is a terminal
	Simulate         lab.Simulator
	// RenderCharts draws the charts of an output directory, with the same contract as [plots.Render].
	RenderCharts func([]*plots.Chart) ([]plots.File, error)
	// CatchInterrupt returns a context that the first interrupt cancels, so that a partial
	// result can be reported. If CatchInterrupt is nil, an interrupt kills the process.
	CatchInterrupt func(context.Context) context.Context
	// IgnoreBrokenPipe makes a write to a closed Stdout or Stderr return an error instead of killing
	// the process. It may be nil.
	IgnoreBrokenPipe func()
	// Engine returns the simulator to include in HTML reports, and writes a message
	// to notes if preparing it takes a while. If Engine is nil, reports are static.
	Engine func(ctx context.Context, notes io.Writer) (*page.Engine, error)
	// EngineIsPrebuilt reports whether Engine has nothing to compile. Otherwise run calls Engine only
	// on request.
	EngineIsPrebuilt bool

	// Run filters Stderr, because messages quote file names and other outside
	// text. Progress bars need control characters, so they write to terminal,
	// which is the unfiltered Stderr.
	terminal io.Writer

	hidden map[string]string // arguments that may hold a password, by their stand-ins
	budget proclimit.Budget  // set by --max-time and --max-memory

	outageNotes *sync.Map // that have been printed, by title; see maxJobs
}

// interruptible returns a context that the first interrupt signal cancels.
func (m *Main) interruptible(ctx context.Context) context.Context {
	if m.CatchInterrupt == nil {
		return ctx
	}
	return m.CatchInterrupt(ctx)
}

// Run runs the command line args, which exclude the program name, and returns
// the exit status.
//
// A subcommand that returns an exitStatus has already reported the outcome. Any other
// error is printed as a usage error.
func (m *Main) Run(ctx context.Context, args []string) int {
	filtered := *m
	filtered.Stderr, filtered.terminal = text.DefusingWriter(redactingWriter{m.Stderr}), m.Stderr
	filtered.outageNotes = new(sync.Map)
	m = &filtered
	args = m.hidePasswords(args)

	cmd := m.rootCommand()
	cmd.SetArgs(args) // nil would make cobra read os.Args
	err := m.recoverPanic(commandLine(args...), func() (err error) {
		if len(args) > 0 && filepath.Ext(args[0]) == scenarioExt {
			return fmt.Errorf("%s is not a command. To run it: %s",
				args[0], commandLine(append([]string{"run"}, args...)...))
		}
		cmd, err = cmd.ExecuteContextC(ctx)
		return err
	})
	var status exitStatus
	switch {
	case err == nil:
		return int(exitPassed)
	case errors.As(err, &status):
		return int(status)
	case errors.As(err, new(panicError)):
		return int(m.fail(err))
	}
	m.warn("%v\nRun '%s --help' for usage.", err, cmd.CommandPath())
	return int(exitUsage)
}

// A panicError is a recovered panic.
type panicError struct {
	command string
	value   any
}

func (p panicError) Error() string {
	return fmt.Sprintf("internal error: %v. Please report this bug with the command: "+
		"%s (set HOTSLOT_DEBUG=1 for a stack trace)",
		p.value, p.command)
}

// recoverPanic calls do and converts a panic into an error that quotes command, because a
// stack trace is of no use to users. With HOTSLOT_DEBUG=1 the panic propagates.
func (m *Main) recoverPanic(command string, do func() error) (err error) {
	if m.Env("HOTSLOT_DEBUG") == "1" {
		return do()
	}
	defer func() {
		if value := recover(); value != nil {
			err = panicError{command, value}
		}
	}()
	return do()
}

// warn writes a message to standard error.
func (m *Main) warn(format string, args ...any) {
	fmt.Fprintf(m.Stderr, "simulate: "+format+"\n", args...)
}

// fail prints err and returns the matching exit status.
func (m *Main) fail(err error) exitStatus {
	m.warn("%s", strings.ReplaceAll(err.Error(), context.Canceled.Error(), "interrupted"))
	return statusForError(err)
}

// write renders to standard output. If render fails, nothing is written.
func (m *Main) write(render func(io.Writer) error) error {
	var all bytes.Buffer
	if err := render(&all); err != nil {
		return err
	}
	_, err := m.Stdout.Write(all.Bytes())
	return err
}

// style returns the width and color settings for standard output.
func (m *Main) style() reports.Style {
	return reports.Style{Color: m.Width > 0 && m.Env("NO_COLOR") == "" && m.Env("TERM") != "dumb", Width: m.Width}
}

// print sanitizes human-readable text and writes it to standard output.
func (m *Main) print(s string) error { return m.printData(text.Defuse(s)) }

// printData writes the content of a file to standard output, unchanged.
func (m *Main) printData(data string) error {
	if _, err := io.WriteString(m.Stdout, data); err != nil {
		return m.fail(err)
	}
	return nil
}
