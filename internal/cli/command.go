package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"hotslot/internal/experiment"
	"hotslot/internal/importer"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/reports"
	"hotslot/result"
)

// Main is the command with all that it takes from its surroundings.
type Main struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Env            func(name string) string // the environment
	Width          int                      // columns of the terminal that Stdout is; 0: it is none
	Live           bool                     // Stderr is a terminal, on which a bar may move
	Simulate       simulator
	// Catch returns a context that the first interrupt cancels, so that a simulation
	// can report what is finished. Nil: interrupts end the command.
	Catch func(context.Context) context.Context
	// Engine returns the simulator for a web page, and tells if that takes time. Nil: pages have none.
	Engine func(notes io.Writer) (*reports.Engine, error)
	// Content writes what a web page shows, for a page that runs the command. Nil: pages are written whole.
	Content func(io.Writer, *result.Result) error
}

// interruptible returns the context of a simulation.
func (m *Main) interruptible(ctx context.Context) context.Context {
	if m.Catch == nil {
		return ctx
	}
	return m.Catch(ctx)
}

// A simulator runs a scenario. It is experiment.Run, except in tests of what should never happen.
type simulator func(context.Context, *scenario.Scenario, experiment.Options) (*result.Result, error)

// Run runs the command with its arguments and returns the exit status.
//
// A verb that returns an exit has told the user why. Any other error is about the arguments.
func (m *Main) Run(ctx context.Context, words []string) int {
	v, rest := m.root().find(words)
	err := m.guard(commandLine(withoutPasswords(words)...), func() error { return m.do(ctx, v, rest) })
	var status exit
	switch {
	case err == nil:
		return int(exitPassed)
	case errors.As(err, &status):
		return int(status)
	case errors.As(err, new(panicked)):
		return int(m.fail(err))
	}
	m.complain("%v\nRun '%s --help' for usage.", err, v.line)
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

// do runs a verb with the words behind it.
func (m *Main) do(ctx context.Context, v *verb, words []string) error {
	if slices.Equal(words, []string{"--version"}) {
		return m.print(version())
	}
	if v.instead != "" {
		return v.run(ctx, words) // with flags of its own
	}
	if v.line == "simulate" && len(words) > 0 && filepath.Ext(words[0]) == extension {
		return fmt.Errorf("%s is not a command. To run it: %s", words[0], commandLine(append([]string{"run"}, words...)...))
	}
	args, err := v.parse(words)
	switch {
	case errors.Is(err, errHelp):
		return m.print(v.help())
	case err != nil:
		return err
	case v.run != nil:
		return v.run(ctx, args)
	case len(args) > 0:
		var names []string
		for _, w := range v.verbs {
			if w.short != "" && w.instead == "" {
				names = append(names, w.name)
			}
		}
		return schema.Choose("command", args[0], names)
	}
	fmt.Fprint(m.Stderr, v.help())
	return exitUsage
}

// version returns what the command was built from.
func version() string {
	return fmt.Sprintf("%s, %s %s/%s\n", source(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// source returns what the command was built from. Builds of one source have the same results on all machines.
func source() string {
	commit := "unknown"
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			switch {
			case s.Key == "vcs.revision":
				commit = s.Value
			case s.Key == "vcs.modified" && s.Value == "true":
				commit += " with changes"
			}
		}
	}
	return fmt.Sprintf("hotslot %s, commit %s", experiment.Version(), commit)
}

// root returns the command with all its verbs.
func (m *Main) root() *verb {
	return &verb{
		name: "simulate", line: "simulate", most: unlimited, short: "Simulate a Redis Cluster and compare what helps it",
		long: `Simulate a Redis or Valkey Cluster with its clients and network: hot keys, hot
slots, slow failovers, and what fixes them. A scenario is a TOML file; the same
scenario and seed give the same result on every machine.

Results go to standard output, all else to standard error. Exit status:
    0  all thresholds passed
    1  internal error, too little memory, or a file cannot be read or written
    2  bad usage, or a scenario that is invalid or does not exist
    3  a threshold failed
    4  an invariant of the simulator was violated
    6  a threshold is inconclusive, and none failed
  130  interrupted, or --max-time is over; the partial result is marked as such`,
		example: `  simulate list scenarios
  simulate run scenarios/hot-counter.toml
  simulate run scenarios/*.toml --seeds 20 --out out
  simulate --version`,
		verbs: m.verbs(),
	}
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

// complain writes a message to standard error.
func (m *Main) complain(format string, args ...any) {
	fmt.Fprintf(m.Stderr, "simulate: "+format+"\n", args...)
}

// fail tells an error and returns how it ends the command.
func (m *Main) fail(err error) exit {
	m.complain("%s", strings.ReplaceAll(err.Error(), context.Canceled.Error(), "interrupted"))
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

// print writes a result to standard output.
func (m *Main) print(text string) error {
	if _, err := io.WriteString(m.Stdout, text); err != nil {
		return m.fail(err)
	}
	return nil
}
