// Validate compares the simulator with measurements of real Redis servers, such as clusters in
// which a primary was killed, paused or partitioned many times.
//
//	make validate
//	make validate FLAGS='-experiment 3x1_2000 -trials 2000 -out validation'
//
// Each experiment is repeated in simulation, and the two distributions are compared with a
// two-sample Kolmogorov-Smirnov test at the 1% level. At that level, 1% of comparisons are rejected
// even if the simulator is correct. The exit status is 3 if more are rejected than chance explains.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"

	"hotslot/dev/internal/validation"
	"hotslot/internal/scenario/schema"
)

func main() { os.Exit(run(context.Background(), os.Args[1:], os.Stdout, os.Stderr)) }

// run runs the command and returns its exit status, using the same codes as simulate.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	fail := func(status int, what any) int {
		fmt.Fprintln(stderr, "validate:", what)
		return status
	}
	o := validation.Options{Data: validation.Shipped()}
	flags := flag.NewFlagSet("validate", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.IntVar(&o.Trials, "trials", 500, "simulate at least this `number` of trials of each experiment")
	flags.StringVar(&o.Only, "experiment", "", "run only the experiment with this `name`")
	data := flags.String("data", "", "compare with your own measurements in this `directory`")
	out := flags.String("out", "", "write plots of the measured and simulated distributions to this `directory`")
	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		return 0
	case err != nil:
		return 2
	case o.Trials < 1 || flags.NArg() > 0:
		return fail(2, "-trials must be at least 1, and arguments are not allowed")
	}
	if *data != "" {
		o.Data = validation.Data{FS: os.DirFS(*data)}
	}
	if len(o.Data.Sets()) == 0 {
		return fail(2, *data+" has no measurements. Expected files such as failover_3x1_2000.csv")
	}
	if o.Only != "" {
		if err := schema.CheckChoice("experiment", o.Only, o.Data.Sets()); err != nil {
			return fail(2, err)
		}
	}

	report, err := validation.Run(ctx, o)
	if err != nil {
		return fail(1, err)
	}
	fmt.Fprint(stdout, report.Text())
	if *out != "" {
		if _, err := writePlots(report, *out); err != nil {
			return fail(1, err)
		}
	}
	if !report.Passed() {
		return 3
	}
	return 0
}
