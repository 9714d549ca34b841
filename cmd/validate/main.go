// Validate compares the simulator with measurements of real servers: clusters of redis-server 7.0.15 in which a primary
// was killed, paused or partitioned many times. It repeats that in simulated clusters and compares the distribution of
// each time, with a two-sample Kolmogorov-Smirnov test at 1%.
//
//	go run ./cmd/validate -trials 2000 -out out/validation
//
// One of a hundred correct distributions is rejected, too. The exit status is 3 if more are than that explains.
package main

import (
	"context"
	"io"
	"os"
	"os/signal"
	"syscall"

	"hotslot/internal/validation"
	"hotslot/internal/validation/plots"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	status := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(status)
}

func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	return validation.Command(ctx, args, stdout, stderr, plots.Write)
}
