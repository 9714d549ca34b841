package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/system/outdir"
	"hotslot/internal/teach/serve"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/plots"
	"hotslot/sim/gateway"
)

// sessionFlags holds the flags that serve and drill share.
type sessionFlags struct {
	flagSet
	serve.Session
	options  serve.Options
	log, out string
	details  bool
}

func newSessionFlags(cmd *cobra.Command) *sessionFlags {
	f := &sessionFlags{flagSet: flagSet{cmd}, options: serve.Options{Speed: 1}}
	f.Gateway = gateway.Config{Host: "127.0.0.1", Port: 7000}
	f.add("port", "listen on consecutive ports from `N`, one for each node (default 7000)",
		parseInto(&f.Gateway.Port, intBetween(1, 55_000)))
	f.add("host", "listen on `IP` instead of 127.0.0.1; there is no authentication, so anyone who can reach it can "+
		"control the simulation",
		func(s string) error {
			if ip := net.ParseIP(s); ip == nil || ip.IsUnspecified() {
				return fmt.Errorf("%q is not the IP address of a network interface, "+
					"which the nodes need for their redirects", s)
			}
			f.Gateway.Host = s
			return nil
		})
	f.add("speed", "run `FACTOR` times as fast as the wall clock", parseInto(&f.options.Speed, parseFactor))
	f.add("log", "write every outside command with its simulated time to `FILE`, which must not exist", storeIn(&f.log))
	f.addOut(&f.out)
	return f
}

func (m *Main) serveCommand() *cobra.Command {
	// No-break spaces keep a name such as CLIENT LIST on one line.
	commands := strings.NewReplacer(", ", ", ", " ", "\u00a0").Replace(strings.Join(gateway.Commands(), ", "))
	cmd := &cobra.Command{
		Use:   "serve SCENARIO",
		Short: "Run a scenario in real time, for redis-cli and dashboards",
		Long: `Run a scenario's baseline strategy at the speed of the wall clock, with each node
listening on a loopback port. Commands from real tools wait in the same queues as
the simulated load, cost CPU time, and change the simulated cluster. Press Ctrl-C
to stop and get the report; --details adds the timeline with your actions.

This is not a test server for applications. Values are filler, each slot has room
for ` + strconv.Itoa(gateway.SpareKeysPerSlot) + ` new keys, and there are no scripts, transactions or pub/sub.

Supported commands:
  ` + strings.Join(text.Wrap(commands, 78), "\n  "),
		Example: `  simulate serve hot-counter --load 0.5
  simulate serve failover --port 7100 --log session.jsonl
  simulate serve --replay session.jsonl --out out`,
		Args:              argsBetween(0, 1),
		ValidArgsFunction: completeScenarios,
	}
	f, replay := newSessionFlags(cmd), ""
	f.Options.Duration = new(time.Hour)
	f.addStrategy("serve the strategy with this `NAME`", appendList(&f.Options.Strategies))
	f.add("seed", "use seed `N` instead of the scenario's first seed", parseOptional(&f.Options.Seed, parseSeed))
	f.add("duration", "stop after this much simulated `TIME` (default 1h)",
		parseOptional(&f.Options.Duration, schema.ParseDuration))
	f.addLoad(&f.Options.Load)
	f.addSet(&f.Options.Set)
	f.addBool("details", "print the whole report, including the timeline with your actions", &f.details)
	f.add("replay", "instead of serving, repeat the session or drill in the log `FILE` and print its report",
		storeIn(&replay))
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if (replay == "") == (len(args) == 0) {
			return errors.New("give either a scenario or --replay FILE")
		} else if replay != "" {
			log, err := os.Open(replay)
			if err != nil {
				return inputError(err.Error())
			}
			defer log.Close()
			return m.replay(cmd.Context(), log, f, true)
		}
		return m.serve(cmd.Context(), args[0], f)
	}
	return cmd
}

func (m *Main) serve(ctx context.Context, file string, f *sessionFlags) error {
	loaded, status := m.load(ctx, []string{file}, f.Options)
	if status != exitPassed {
		return status
	}
	if err := checkOneStrategy(loaded[0], f.Options.Strategies); err != nil {
		return err
	}
	f.File, f.Text = file, loaded[0].Text
	s, err := f.Load()
	if err != nil {
		return err
	}
	f.options.OnSecond = func(s serve.Status) {
		if s.At%serve.StatusInterval == 0 {
			fmt.Fprintln(m.Stderr, s)
		}
	}
	return m.runSession(ctx, f, s, true, func(ctx context.Context, server *serve.Server) error {
		fmt.Fprintf(m.Stderr, "%s\nPress Ctrl-C to stop and get the report.\n", howToConnect(server, f))
		return server.Run(ctx)
	})
}

func howToConnect(server *serve.Server, f *sessionFlags) string {
	nodes, host := len(server.Addresses()), ""
	if f.has("host") {
		host = " -h " + f.Gateway.Host
	}
	return fmt.Sprintf("The cluster has %s on ports %d to %d. Connect from another terminal:\n\n"+
		"    redis-cli -c%s -p %[2]d\n",
		text.Plural(nodes, "node"), f.Gateway.Port, f.Gateway.Port+nodes-1, host)
}

// runSession starts a server and passes it to run. It then replays the session if that is needed to
// print its report or to write it to --out.
func (m *Main) runSession(ctx context.Context, f *sessionFlags, s *scenario.Scenario, printReport bool,
	run func(context.Context, *serve.Server) error) error {

	if f.out != "" {
		if err := (outdir.Dir{Path: f.out}).Check(outputNames(runOutputs(nil, nil), plots.ResultNames)...); err != nil {
			return m.fail(fmt.Errorf("--out: %w", err))
		}
	}
	var log *os.File
	var err error
	if f.log == "" {
		log, err = os.CreateTemp("", "hotslot-*.jsonl")
	} else {
		log, err = os.OpenFile(f.log, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o666)
	}
	if errors.Is(err, os.ErrExist) {
		return fmt.Errorf("--log: %s already exists. Choose another name", f.log)
	} else if err != nil {
		return m.fail(err)
	}
	// Where an open file can be removed, that leaves nothing behind even if a signal kills the process.
	isRemoved := f.log == "" && os.Remove(log.Name()) == nil
	keepLog := false
	defer func() {
		log.Close()
		if !keepLog && !isRemoved {
			os.Remove(log.Name())
		}
	}()
	f.Gateway.EpochMillis, f.options.Log = time.Now().Add(-s.Strategies[0].Settings.Warmup).UnixMilli(), log
	warnAt := time.Duration(0)
	f.options.OnLag = func(lost time.Duration) {
		if lost >= warnAt {
			warnAt = 2 * lost
			m.warn("warning: the simulation has fallen %.0f s behind the clock, so tools see lower rates than are "+
				"simulated. Lower the load or --speed", lost.Seconds())
		}
	}
	running := m.interruptible(ctx) // From here on, a signal leaves a log that is complete.
	server, err := serve.Start(&f.Session, s, f.options)
	if serve.IsPortInUse(err) {
		return m.fail(fmt.Errorf("%w. Choose other ports with --port", err))
	} else if err != nil {
		return m.fail(err)
	}
	err = run(running, server)
	keepLog = f.log != "" && !errors.Is(err, serve.ErrLogIncomplete)
	if errors.As(err, new(*serve.PortError)) || errors.Is(err, serve.ErrLogFull) { // The log is complete.
		m.warn("warning: the session has ended early: %v", err)
	} else if err != nil {
		return m.fail(err)
	}
	if !printReport && f.out == "" {
		return nil
	}
	fmt.Fprintln(m.Stderr, "replaying the session for its report; press Ctrl-C to skip that")
	return m.replay(ctx, log, f, printReport)
}

// replay repeats the session in a log. It writes the report to --out, if that is set.
func (m *Main) replay(ctx context.Context, log *os.File, f *sessionFlags, printReport bool) error {
	r, replayErr := serve.Replay(ctx, log)
	if errors.Is(replayErr, serve.ErrBadLog) {
		return inputError(log.Name() + ": " + replayErr.Error())
	} else if r == nil {
		return m.fail(replayErr)
	}
	var paths []string
	var err error
	if f.out != "" {
		paths, err = m.writeOutputs(outdir.Dir{Path: f.out, Inputs: []string{log.Name()}}, runOutputs(r, nil),
			plots.ForResult(r))
	}
	if printReport {
		style := m.style()
		style.Details, style.Page = f.details, pageIn(f.out, 1)
		err = cmp.Or(err, reports.Text(m.Stdout, r, style))
	}
	listFiles(m.Stderr, paths)
	if err := cmp.Or(err, replayErr); err != nil { // A violated invariant does not cost the report.
		return m.fail(err)
	}
	return nil
}
