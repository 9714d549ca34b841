//go:build unix

// Realbench collects validation data from a real Redis Cluster on this machine.
//
// By default it repeatedly kills or pauses a primary and records the time of each
// failover phase from the servers' logs. The -data flag of dev/validate compares
// the simulator with the resulting files.
//
//	make realbench FLAGS='-config 4x2_3000 -trials 60 -out measured'
//
// It can also run the hot key and hot slot mitigation scenarios on real servers. These
// run in slow motion: DEBUG SLEEP blocks the main thread for as long as each command
// takes in the scenario.
//
//	make realbench FLAGS='-config mitigations -with "chrt -f 10"'
//
// With -config commands, it measures the CPU time of each command relative to GET on one
// server, which takes about half a minute, and prints lines for sim/wire/testdata/costs.csv.
// With -config commands/NAME, it measures one command and also prints the cost for its row.
//
//	make realbench FLAGS='-config commands -with "chrt -f 10"'
//
// With -config memory, it measures the memory of keys of each type and size on one server, which takes about a
// minute, and prints a file for sim/keyspace/testdata/memory.
//
//	make realbench FLAGS='-config memory -server valkey-server'
//
// With -config resharding, it times redis-cli --cluster reshard under a light load, and adds rows to resharding.csv.
//
//	chrt -f 10 make realbench FLAGS='-config resharding -server valkey-server'
//
// With -config advice, it applies the first suggestion of simulate advise for each scenario in
// the situations directory, and compares the change in the busiest node's CPU time with the
// prediction. It fails if they disagree. Here the load generator needs real-time priority too.
//
//	chrt -f 10 make advice-check FLAGS='-with "chrt -f 20"'
//
// With -config libraries, it sends load through real client libraries, imports the live cluster,
// and applies the first recommendation. It fails if that does not relieve the busiest node.
//
//	make import-check
//
// With -config LIBRARY/RELEASE/SETUP/EVENT, it disrupts a cluster under a Java application that uses
// Lettuce or Redisson. The names are those in the validation data, and each trial takes up to 90 s.
//
//	make java-check FLAGS='-config lettuce/7.7/defaults/killed -trials 3'
//
// Servers that have to wait for the CPU fire their timers late. Keep the machine idle
// while measuring and, as root, give the servers real-time priority with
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

	"hotslot/dev/internal/validation"
	"hotslot/testdata/scenarios/measured"
)

// options holds the parsed flags.
type options struct {
	design    validation.Design
	setups    []string      // mitigation scenarios to run instead of a design
	commands  bool          // measure the cost of commands instead
	command   string        // the only one to measure; "" for all
	memory    bool          // measure the memory of keys instead
	reshard   bool          // measure a resharding instead
	advice    adviceOptions // used if it has situations
	libraries []string      // whose load to import instead
	java      *javaCase     // to measure instead, if not nil
	trials    int
	out       string   // output directory
	port      int      // port of the first server
	server    []string // command that starts a server, before the Redis options
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	o, err := parse(os.Args[1:])
	switch {
	case errors.Is(err, flag.ErrHelp):
		return
	case err == nil && o.commands:
		err = measureCommands(ctx, o, o.command, os.Stdout)
	case err == nil && o.reshard:
		err = measureResharding(ctx, o)
	case err == nil && o.memory:
		err = measureMemory(ctx, o, os.Stdout)
	case err == nil && len(o.advice.situations) > 0:
		err = checkAdvice(ctx, o, os.Stdout)
	case err == nil && len(o.libraries) > 0:
		err = checkLibraries(ctx, o, os.Stdout)
	case err == nil && o.java != nil:
		err = measureJava(ctx, o)
	case err == nil:
		err = measure(ctx, o)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "realbench:", err)
		os.Exit(1)
	}
}

// parse parses and validates the command-line arguments.
func parse(args []string) (o options, err error) {
	flags := flag.NewFlagSet("realbench", flag.ContinueOnError)
	config := flags.String("config", "3x1_2000",
		"`NAME` of the experiment: PRIMARIESxREPLICAS_TIMEOUT, with the node\n"+
			"timeout in ms and an optional _stop suffix to pause instead of kill; or\n"+
			"a scenario in testdata/scenarios/measured, such as split-4; or mitigations for all of those;\n"+
			"or memory for the memory of keys of each type and size; or resharding for the time of one;\n"+
			"or commands for the CPU time of each command, or commands/NAME for one; or advice to check the advice\n"+
			"for all situations, or advice/PATTERNS for some, such as advice/hot-*,big-hash; or libraries to\n"+
			"check the advice on live imports, or libraries/NAME for one library; or\n"+
			"LIBRARY/RELEASE/SETUP/EVENT, such as lettuce/7.7/defaults/killed or redisson/4.7/write/frozen")
	flags.IntVar(&o.trials, "trials", 60, "run `N` failovers on one cluster")
	flags.IntVar(&o.advice.rounds, "rounds", 6,
		"advice: alternate `N` times between the clusters before and after a change")
	flags.Float64Var(&o.advice.cpu, "cpu", 0.3,
		"advice: reduce the load until the simulated nodes use at most this many `CORES` in total")
	flags.Float64Var(&o.advice.tolerance, "tolerance", 0.25,
		"advice: largest acceptable relative `ERROR` of a predicted ratio")
	flags.StringVar(&o.out, "out", "measured", "append the results to files in `DIR`")
	flags.IntVar(&o.port, "port", 7100, "`PORT` of the first server; the others use the following ports")
	server := flags.String("server", "redis-server", "server `PROGRAM` to measure")
	with := flags.String("with", "", "wrapper `COMMAND` for each server, such as \"chrt -f 10\"")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	o.setups, o.advice.situations, o.libraries = matchSetups(*config), matchSituations(*config), matchLibraries(*config)
	design, ok := validation.ParseDesign(*config)
	kind, command, _ := strings.Cut(*config, "/")
	o.commands, o.command = kind == "commands", command
	o.memory = *config == "memory"
	o.reshard = *config == "resharding"
	if o.commands || o.memory || o.reshard || len(o.setups)+len(o.advice.situations)+len(o.libraries) > 0 {
		// check the port range against the largest setup
		design, ok = validation.Design{Primaries: 12, Replicas: 1}, true
	}
	o.java = matchJava(*config)
	if o.java != nil {
		design, ok = javaDesign, true
	}
	last := o.port + design.Primaries*(1+design.Replicas) - 1
	switch {
	case flags.NArg() > 0:
		return o, fmt.Errorf("unexpected argument %q: measure takes only flags; see -help", flags.Arg(0))
	case !ok:
		return o, fmt.Errorf("-config %q: expected a name such as 3x1_2000, 5x1_2000_stop or split-4", *config)
	case design.Primaries < 3 || design.Replicas < 1:
		return o, fmt.Errorf("-config %q: a failover needs at least three primaries with a replica each", *config)
	case o.trials < 1:
		return o, fmt.Errorf("-trials %d: must be at least one", o.trials)
	case o.advice.rounds < 1 || o.advice.cpu <= 0 || o.advice.tolerance <= 0:
		return o, errors.New("-rounds, -cpu and -tolerance must be above 0")
	case o.port < 1024 || last > maxPort:
		return o, fmt.Errorf("-port %d: must be from 1024 to %d, because the cluster bus uses port + 10000", o.port,
			maxPort-(last-o.port))
	}
	o.design = design
	o.server = append(strings.Fields(*with), *server)
	return o, nil
}

// maxPort is the highest server port that leaves room for the cluster bus port.
const maxPort = 65535 - 10000

// matchSetups returns the scenarios in testdata/scenarios/measured that name selects, if any. Only
// those that give their commands a time can run in slow motion; the others were measured
// with real client libraries.
func matchSetups(name string) (all []string) {
	files, _ := measured.FS.ReadDir(".")
	for _, file := range files {
		setup := strings.TrimSuffix(file.Name(), ".toml")
		if setup != name && name != "mitigations" {
			continue
		}
		if s, err := measuredSettings(setup); err != nil || isSlowMotion(s) { // measureSetup reports err
			all = append(all, setup)
		}
	}
	return all
}
