//go:build unix

// Measure kills or pauses primaries of a real Redis Cluster on this machine, many
// times, and writes down when each phase of the failover happened, from the logs of
// the servers. simulate validate --data compares the simulator with these files.
//
//	go run ./internal/cmd/measure -config 4x2_3000 -trials 60 -out measured
//
// Or it plays the scenarios of mitigations against hot keys and slots with real servers and clients, in slow motion:
// DEBUG SLEEP holds the main thread for as long as a command takes in the scenario.
//
//	go run ./internal/cmd/measure -config mitigations -with "chrt -f 10"
//
// The servers should not wait for the processor, or their timers are late:
// leave the machine alone meanwhile, and as root give them priority with
// -with "chrt -f 10".
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"hotslot/internal/validation"
	"hotslot/scenarios"
)

// options are what the flags say.
type options struct {
	design validation.Design
	setups []string // in place of a design
	trials int
	out    string   // folder of the files
	port   int      // of the first server
	server []string // command that starts one, without its arguments
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	o, err := parse(os.Args[1:])
	switch {
	case errors.Is(err, flag.ErrHelp):
		return
	case err == nil:
		err = measure(ctx, o)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "measure:", err)
		os.Exit(1)
	}
}

// parse returns what the arguments ask for.
func parse(args []string) (o options, err error) {
	flags := flag.NewFlagSet("measure", flag.ContinueOnError)
	config := flags.String("config", "3x1_2000", "`NAME` of the configuration: primaries x replicas of each _ node\n"+
		"timeout in ms, and _stop if primaries are paused instead of killed; or\n"+
		"a set-up of scenarios/measured, such as split-4, or mitigations: all of them")
	flags.IntVar(&o.trials, "trials", 60, "`N` failovers of one cluster: a session")
	flags.StringVar(&o.out, "out", "measured", "folder `DIR` of the files; a session is added to what is there")
	flags.IntVar(&o.port, "port", 7100, "`PORT` of the first server; the others have those after it")
	server := flags.String("server", "redis-server", "`PROGRAM` that is measured")
	with := flags.String("with", "", "`COMMAND` that starts each server, such as \"chrt -f 10\"")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	o.setups = setupsOf(*config)
	design, ok := validation.ParseDesign(*config)
	if len(o.setups) > 0 {
		design, ok = validation.Design{Primaries: 12, Replicas: 1}, true // the largest of them
	}
	last := o.port + design.Primaries*(1+design.Replicas) - 1
	switch {
	case flags.NArg() > 0:
		return o, fmt.Errorf("%q: there are only flags; see -help", flags.Arg(0))
	case !ok:
		return o, fmt.Errorf("-config %q: write such as 3x1_2000, 5x1_2000_stop or split-4", *config)
	case design.Primaries < 3 || design.Replicas < 1:
		return o, fmt.Errorf("-config %q: a failover takes three primaries with a replica each, at least", *config)
	case o.trials < 1:
		return o, fmt.Errorf("-trials %d: at least one", o.trials)
	case o.port < 1024 || last > maxPort:
		return o, fmt.Errorf("-port %d: from 1024 to %d; the cluster bus has the ports 10000 above", o.port,
			maxPort-(last-o.port))
	}
	o.design = design
	o.server = append(strings.Fields(*with), *server)
	return o, nil
}

// maxPort is the last port that a server may have, whose bus port is 10000 higher.
const maxPort = 65535 - 10000

// setupsOf returns the scenarios of package measured that a name means; none if it is another.
func setupsOf(name string) (all []string) {
	files, _ := scenarios.FS.ReadDir("measured")
	for _, file := range files {
		setup := strings.TrimSuffix(file.Name(), ".toml")
		if setup == name || name == "mitigations" && !strings.HasPrefix(setup, "libraries-") {
			all = append(all, setup)
		}
	}
	return all
}
