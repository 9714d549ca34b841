package cli

import (
	"context"
	"errors"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/sim/cluster"
)

// runFlags holds the flags of the run command.
type runFlags struct {
	flagSet
	scenario.Options
	format      string
	out, events string
	dumps       []cluster.Dump
	jobs        int
	details     bool
	static      bool
	interactive bool
	shard       experiment.Shard
	quiet       bool
	cacheDir    string
	cache       *experiment.Cache // nil if caching is off
}

func (m *Main) runCommand() *cobra.Command {
	f := new(runFlags)
	f.cmd = &cobra.Command{
		Use:   "run SCENARIO...",
		Short: "Run scenarios and compare their strategies",
		Long: `Run every strategy of a scenario with every seed, compare the strategies, and
judge each by the SLO. A miss means exit status 3, unless the strategy has
expect = "miss". If you name several scenarios, they run one after another and
the worst result determines the exit status.

Press Ctrl-C once to stop and get a partial report of the finished seeds. Press
it again to quit immediately.`,
		Example: `  simulate run hot-counter --out out
  simulate run hot-counter --strategy baseline,split-counter --seeds 20
  simulate run hot-counter --set cluster.primaries=6 --format json
  simulate run failover --seeds 1 --events events.jsonl
  simulate run failover --dump 't=12s,node=primary 1,what=cluster nodes'`,
		Args:              argsBetween(1, noLimit),
		ValidArgsFunction: completeScenarios,
		RunE:              func(cmd *cobra.Command, files []string) error { return m.run(cmd.Context(), files, f) },
	}
	f.addScenarioOptions(&f.Options)
	f.addFormat(&f.format, formats)
	f.addBool("details", "print every limit, finding and table instead of a summary", &f.details)
	f.addOut(&f.out)
	f.addBool("interactive", "add what-if controls to the HTML report; the first use compiles them with Go",
		&f.interactive)
	f.addBool("static", "leave out the what-if controls, which a release build adds by default", &f.static)
	f.cmd.MarkFlagsMutuallyExclusive("interactive", "static")
	f.add("events", "write the timeline of every run to `FILE`, one JSON object per line", storeIn(&f.events))
	f.add("dump", "print a node's reply to a command during the first seed's run; `SPEC` looks like "+
		"'t=12s,node=primary 1,what=cluster nodes' (repeatable; with --quiet, only the replies are printed)", f.addDump)
	f.addShard(&f.shard, m.Env)
	f.addJobs(&f.jobs)
	f.addCache(&f.cacheDir)
	f.addBudget(&m.budget)
	f.addQuiet(&f.quiet)
	return f.cmd
}

// annotateErrors prints the errors from reading a scenario, if any, as GitHub Actions annotations.
func (m *Main) annotateErrors(file string, err error) {
	var all scenario.Errors
	if err != nil && !errors.As(err, &all) {
		all = scenario.Errors{{File: file, Msg: err.Error()}}
	}
	for _, e := range all {
		if filepath.Clean(e.File) != filepath.Clean(file) { // the error is in a flag or a recording
			e.Line = 0
		}
		err := reports.GitHubError(m.Stdout, file, e.Line, redactURLs(strings.TrimPrefix(e.Path+": "+e.Msg, ": ")))
		if err != nil {
			m.fail(err)
		}
	}
}

// runCommandLine returns the command line that runs files with flags.
func runCommandLine(files []string, flags ...string) string {
	words := []string{"run"}
	for _, file := range files {
		words = append(words, text.FileArg(file))
	}
	return commandLine(append(words, flags...)...)
}

func (m *Main) run(ctx context.Context, files []string, f *runFlags) error {
	if f.format == htmlFormat && len(files) > 1 {
		return errors.New("--format html supports only one scenario. For several, use --out DIR")
	}
	if f.has("shard") && (f.out == "" || f.events != "" || f.dumps != nil) {
		return errors.New("--shard requires --out DIR and cannot be combined with --events or --dump")
	}
	ctx, stop := m.enforceBudget(ctx, f.flagSet)
	defer stop()
	loaded, status := m.load(ctx, files, f.Options)
	if status == exitInterrupted {
		return m.reportStop(ctx, "loading")
	}
	if status != exitPassed {
		for i, file := range files {
			if f.format == githubFormat && loaded[i] == nil {
				_, err := readScenario(file, f.Options)
				m.annotateErrors(file, err)
			}
		}
		return status
	}
	for _, s := range loaded {
		if err := checkDumps(f.dumps, s); err != nil {
			return err
		}
	}
	var err error
	if f.cache, err = m.openCache(f.cacheDir); err != nil {
		return m.fail(err)
	}
	ctx = m.interruptible(ctx)
	b := &batch{Main: m, flags: f, files: files, scenarios: loaded}
	if f.out != "" {
		b.dirs = outputDirs(f.out, files, inputFiles(files, loaded...))
	}
	if err := b.checkOutputs(); err != nil {
		return m.fail(err)
	}
	if f.has("shard") {
		return b.runPart(ctx)
	}
	return b.run(ctx)
}
