package validation

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
)

// Command is the command line of Run, and returns an exit status of simulate. Without draw it has no -out: simulate
// does without the plotting library, which takes long to compile.
func Command(ctx context.Context, args []string, stdout, stderr io.Writer,
	draw func(*Report, string) ([]string, error)) int {

	fail := func(status int, err error) int {
		fmt.Fprintln(stderr, "validate:", err)
		return status
	}
	o := Options{Data: Shipped()}
	flags := flag.NewFlagSet("validate", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.IntVar(&o.Trials, "trials", 500, "least `number` of simulated trials of each configuration")
	flags.StringVar(&o.Only, "config", "", "the only `configuration`: "+strings.Join(o.Data.Sets(), ", "))
	out := new(string)
	if draw != nil {
		flags.StringVar(out, "out", "", "draw both distributions of each comparison into this `folder`")
	}
	data := flags.String("data", "", "`folder` of your own measurements (see cmd/measure), instead of the shipped ones")
	quiet := flags.Bool("quiet", false, "no progress on standard error")
	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		return 0
	case err != nil:
		return 2
	}
	if *data != "" {
		o.Data = Data{FS: os.DirFS(*data)}
	}
	sets := o.Data.Sets()
	switch {
	case flags.NArg() > 0 || o.Trials < 1:
		return fail(2, fmt.Errorf("-trials must be at least 1, and there are no arguments"))
	case len(sets) == 0:
		return fail(2, fmt.Errorf("-data %s: no files such as failover_3x1_2000.csv", *data))
	case o.Only != "" && !slices.Contains(sets, o.Only):
		return fail(2, fmt.Errorf("-config %s: unknown configuration. Available: %s", o.Only, strings.Join(sets, ", ")))
	}
	if *out != "" {
		if err := os.MkdirAll(*out, 0o755); err != nil {
			return fail(1, err)
		}
	}
	if !*quiet {
		o.Progress = func(what string) { fmt.Fprintf(stderr, "simulating %s\n", what) }
	}
	r, err := Run(ctx, o)
	switch {
	case ctx.Err() != nil:
		return 130
	case err != nil:
		return fail(1, err)
	}
	fmt.Fprint(stdout, r.Text())
	if *out != "" {
		if _, err := draw(r, *out); err != nil {
			return fail(1, err)
		}
	}
	if !r.Sound() {
		return 3
	}
	return 0
}
