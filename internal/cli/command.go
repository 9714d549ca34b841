package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"hotslot/internal/importer"
	"hotslot/internal/request"
	"hotslot/reports"
	"hotslot/reports/page"
	"hotslot/reports/text"
)

// Main is the command with all that it takes from its surroundings.
type Main struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Env            func(name string) string // the environment
	Width          int                      // columns of the terminal that Stdout is; 0: it is none
	Live           bool                     // Stderr is a terminal, on which a bar may move
	Simulate       request.Simulator
	// Catch returns a context that the first interrupt cancels, so that a simulation
	// can report what is finished. Nil: interrupts end the command.
	Catch func(context.Context) context.Context
	// Engine returns the simulator to include in HTML reports, writing a note if
	// that takes a while. If Engine is nil, reports are static.
	Engine func(notes io.Writer) (*page.Engine, error)

	// Run filters Stderr, because messages quote file names and other outside
	// text. Progress bars need control characters, so they write to terminal,
	// which is the unfiltered Stderr.
	terminal io.Writer
}

// interruptible returns the context of a simulation.
func (m *Main) interruptible(ctx context.Context) context.Context {
	if m.Catch == nil {
		return ctx
	}
	return m.Catch(ctx)
}

// Run runs the command line args, which exclude the program name, and returns
// the exit status.
//
// A subcommand that returns an exit has already reported the outcome. Any other
// error is printed as a usage error.
func (m *Main) Run(ctx context.Context, args []string) int {
	filtered := *m
	filtered.Stderr, filtered.terminal = text.DefusingWriter(m.Stderr), m.Stderr
	m = &filtered

	cmd := m.rootCommand()
	cmd.SetArgs(append([]string{}, args...)) // given nil, cobra would read os.Args
	err := m.guard(commandLine(withoutPasswords(args)...), func() (err error) {
		if len(args) > 0 && filepath.Ext(args[0]) == extension {
			return fmt.Errorf("%s is not a command. To run it: %s", args[0], commandLine(append([]string{"run"}, args...)...))
		}
		cmd, err = cmd.ExecuteContextC(ctx)
		return err
	})
	var status exit
	switch {
	case err == nil:
		return int(exitPassed)
	case errors.As(err, &status):
		return int(status)
	case errors.As(err, new(panicked)):
		return int(m.fail(err))
	}
	m.warn("%v\nRun '%s --help' for usage.", err, cmd.CommandPath())
	return int(exitUsage)
}

// withoutPasswords returns arguments as they may be shown.
func withoutPasswords(words []string) []string {
	shown := slices.Clone(words)
	for i := range shown {
		shown[i] = importer.WithoutPassword(shown[i])
	}
	return shown
}

// A panicked is the error that guard makes of a panic.
type panicked struct {
	during string
	value  any
}

// Error implements error.
func (p panicked) Error() string {
	return fmt.Sprintf("internal error: %v; please report this line: %s (HOTSLOT_DEBUG=1 shows where)",
		p.value, p.during)
}

// guard calls do and turns a panic into an error, since a stack trace tells users
// nothing. HOTSLOT_DEBUG=1 lets it pass.
func (m *Main) guard(during string, do func() error) (err error) {
	if m.Env("HOTSLOT_DEBUG") == "1" {
		return do()
	}
	defer func() {
		if value := recover(); value != nil {
			err = panicked{during, value}
		}
	}()
	return do()
}

// warn writes a message to standard error.
func (m *Main) warn(format string, args ...any) {
	fmt.Fprintf(m.Stderr, "simulate: "+format+"\n", args...)
}

// fail tells an error and returns how it ends the command.
func (m *Main) fail(err error) exit {
	m.warn("%s", strings.ReplaceAll(err.Error(), context.Canceled.Error(), "interrupted"))
	return exitOf(err)
}

// write renders a result and writes it to standard output.
func (m *Main) write(render func(io.Writer) error) error {
	var all bytes.Buffer
	if err := render(&all); err != nil {
		return err
	}
	_, err := m.Stdout.Write(all.Bytes())
	return err
}

// style returns how texts are laid out on standard output.
func (m *Main) style() reports.Style {
	return reports.Style{Color: m.Width > 0 && m.Env("NO_COLOR") == "" && m.Env("TERM") != "dumb", Width: m.Width}
}

// print writes text for people to standard output, after making it safe to print.
func (m *Main) print(s string) error { return m.printData(text.Defuse(s)) }

// printData writes the content of a file to standard output, unchanged.
func (m *Main) printData(data string) error {
	if _, err := io.WriteString(m.Stdout, data); err != nil {
		return m.fail(err)
	}
	return nil
}
