// Simulate runs scenarios of a simulated Redis Cluster and reports what came out: which strategy serves a load, at what
// cost, and whether the scenario's thresholds pass.
//
// The verbs are thin: they turn arguments into what package scenarios loads, package experiment runs and package
// reports renders, and the result into an exit status. Results go to standard output and are the same bytes for the
// same arguments; all that depends on the machine and the moment goes to standard error.
//
// It imports little, so that the first run from a clone begins soon.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"hotslot/experiment"
)

func main() {
	useHugePages()
	if os.Getenv("GOGC") == "" {
		paceCollector(nil)
	}
	m := Main{
		Stdin:    os.Stdin,
		Stdout:   os.Stdout,
		Stderr:   os.Stderr,
		Env:      os.Getenv,
		Width:    columns(os.Stdout),
		Live:     columns(os.Stderr) > 0,
		Simulate: experiment.Run,
		Catch:    catch,
		Engine:   findEngine,
	}
	if serve(&m) {
		return
	}
	os.Exit(m.Run(context.Background(), os.Args[1:]))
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
