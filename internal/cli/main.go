// Package cli implements the simulate command.
package cli

import (
	"context"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/term"

	"hotslot/internal/enginebuild"
	"hotslot/internal/experiment"
	"hotslot/internal/limits"
	"hotslot/reports/page"
)

// Execute runs the command with the arguments and standard streams of the
// process and returns its exit status. The simulator in HTML reports is built
// from engineSource; see package enginebuild.
func Execute(engineSource fs.FS) int {
	limits.TuneRuntime()
	m := Main{
		Stdin:    os.Stdin,
		Stdout:   os.Stdout,
		Stderr:   os.Stderr,
		Env:      os.Getenv,
		Width:    terminalWidth(os.Stdout),
		Live:     term.IsTerminal(int(os.Stderr.Fd())),
		Simulate: experiment.Run,
		Catch:    catch,
		Engine:   func(notes io.Writer) (*page.Engine, error) { return enginebuild.Load(engineSource, notes) },
	}
	return m.Run(context.Background(), os.Args[1:])
}

// catch returns a context that the first SIGINT or SIGTERM cancels, so that what is finished by then is reported. The
// second signal kills: unlike signal.NotifyContext, this stops catching signals before it cancels, so that the second
// one cannot come too early.
func catch(parent context.Context) context.Context {
	ctx, cancel := context.WithCancel(parent)
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		<-signals
		signal.Stop(signals)
		cancel()
	}()
	return ctx
}

// terminalWidth returns the number of columns of f, or 0 if it is not a terminal.
func terminalWidth(f *os.File) int {
	width, _, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0
	}
	return width
}
