// Package cli implements the simulate command.
//
// Each subcommand has a file of the same name that defines its flags and help and
// calls the package that does the work. [Execute] is the entry point. Tests use
// [Main] instead, which lets them replace the standard streams, the environment
// and the simulator.
package cli

import (
	"context"
	"os"

	"golang.org/x/term"

	"hotslot/internal/engine/enginebuild"
	"hotslot/internal/run/experiment"
	"hotslot/internal/system/outdir"
	"hotslot/internal/system/proclimit"
	"hotslot/reports/plots"
)

// Execute runs the command with the arguments and standard streams of the
// process and returns its exit status. Interactive HTML reports include engine.
func Execute(engine enginebuild.Embedded) int {
	proclimit.TuneRuntime()
	m := Main{
		Stdin:            os.Stdin,
		Stdout:           os.Stdout,
		Stderr:           os.Stderr,
		Env:              os.Getenv,
		Width:            terminalWidth(os.Stdout),
		StderrIsTerminal: term.IsTerminal(int(os.Stderr.Fd())),
		Simulate:         experiment.Run,
		RenderCharts:     plots.Render,
		CatchInterrupt:   handleSignals().catchInterrupt,
		IgnoreBrokenPipe: ignoreBrokenPipe,
		EngineIsPrebuilt: engine.IsPrebuilt(),
		Engine:           engine.Load,
	}
	defer outdir.Shutdown()
	return m.Run(context.Background(), os.Args[1:])
}

// terminalWidth returns the number of columns of f, or 0 if it is not a terminal.
func terminalWidth(f *os.File) int {
	width, _, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0
	}
	return width
}
