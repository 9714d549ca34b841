// Package cli implements the simulate command.
package cli

import (
	"context"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"syscall"

	"hotslot/internal/enginebuild"
	"hotslot/internal/experiment"
	"hotslot/reports/page"
)

// Execute runs the command with the arguments and standard streams of the
// process and returns its exit status. The simulator in HTML reports is built
// from engineSource; see package enginebuild.
func Execute(engineSource fs.FS) int {
	TuneRuntime()
	m := Main{
		Stdin:    os.Stdin,
		Stdout:   os.Stdout,
		Stderr:   os.Stderr,
		Env:      os.Getenv,
		Width:    columns(os.Stdout),
		Live:     columns(os.Stderr) > 0,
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

// TuneRuntime configures huge pages and garbage collection for simulation.
func TuneRuntime() {
	useHugePages()
	if os.Getenv("GOGC") == "" {
		paceCollector(nil)
	}
}
