package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
)

// helpWidth is the column at which flag descriptions wrap.
const helpWidth = 100

// commandChoices pairs each of the main commands with the question that it answers.
var commandChoices = [][]string{
	{"  run", "What happens in this setup, and which of my strategies work?"},
	{"  advise", "What should I change to fix this problem?"},
	{"  capacity", "How much load can it take, or how many nodes do I need?"},
	{"  review", "How long will it last, what do we need when, and at what cost?"},
}

// savingFlags are the flags with which a command saves its result. Such a command finishes even if nobody reads
// its output any longer.
var savingFlags = []string{"out", "events", "log"}

func init() {
	cobra.EnableCommandSorting = false // list the most useful commands first
}

// rootCommand returns the simulate command with all its subcommands.
func (m *Main) rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "simulate",
		Short: "Simulate a Redis or Valkey Cluster and compare mitigations",
		Long: `Simulate a Redis or Valkey Cluster, with its clients and network, to study hot
keys, hot slots and failovers and to compare mitigations. A scenario is a TOML
file, or the name of a built-in scenario. The same scenario and seed give the
same result on every machine.

Which command to use:
` + text.Columns(commandChoices) + `
Results go to standard output. Progress, notes and errors go to standard error.

Exit status:
    0  every strategy meets the SLO, or misses it as the scenario expects
    1  internal error, out of memory, or a file could not be read or written
    2  usage error, or an invalid or missing scenario
    3  a verdict on the SLO is not as expected, or an assertion failed
    4  a simulator invariant was violated
    6  nothing failed, but a verdict is inconclusive
  130  interrupted or stopped by --max-time; any result is marked as partial`,
		Example: `  simulate list scenarios
  simulate run hot-counter --out out
  simulate init my-cluster.toml`,
		Version:           version(),
		SilenceErrors:     true,
		SilenceUsage:      true,
		DisableAutoGenTag: true,
	}
	root.PersistentPreRun = func(cmd *cobra.Command, _ []string) {
		if slices.ContainsFunc(savingFlags, cmd.Flags().Changed) {
			m.outliveReader()
			m.Stdout = pipeWriter{m.Stdout}
		}
	}
	root.SetIn(m.Stdin)
	root.SetOut(m.Stdout)
	root.SetErr(m.Stderr)
	root.SetVersionTemplate("{{.Version}}\n")
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages",
		fmt.Sprint(".FlagUsagesWrapped ", helpWidth)))
	root.SetFlagErrorFunc(explainFlagError)
	root.Flags().Bool("version", false, "print the version")

	addGroup := func(title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
		for _, cmd := range commands {
			cmd.GroupID = title
			root.AddCommand(cmd)
		}
	}
	addGroup("Run simulations", m.withGlobs(m.runCommand()), m.capacityCommand(), m.adviseCommand(),
		m.reviewCommand(), m.traceCommand())
	addGroup("Write scenarios", m.initCommand(), m.withGlobs(m.importCommand()), m.recordCommand(),
		m.benchCommand(), m.withGlobs(m.checkCommand()), m.listCommand(), m.slotCommand())
	addGroup("Work with results", m.compareCommand(), m.withGlobs(m.reportCommand()), m.withGlobs(m.mergeCommand()))
	addGroup("Learn and teach", m.learnCommand(), m.drillCommand(), m.serveCommand())
	root.AddCommand(m.versionCommand())
	root.InitDefaultCompletionCmd()
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"})
	help.Args = func(_ *cobra.Command, args []string) error {
		if cmd, rest, _ := root.Find(args); len(rest) > 0 && cmd.HasSubCommands() {
			return unknownCommand(cmd, rest[0])
		}
		return nil
	}
	m.configure(root)
	return root
}

// configure applies the conventions that all commands share to cmd and its
// descendants.
func (m *Main) configure(cmd *cobra.Command) {
	cmd.Flags().SortFlags = false
	if cmd.HasSubCommands() {
		// By default cobra prints the help and exits with status 0, which would
		// let a misspelled command pass in CI.
		cmd.Args = cobra.ArbitraryArgs
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return unknownCommand(cmd, args[0])
			}
			cmd.SetOut(m.Stderr)
			cmd.Help()
			return exitUsage
		}
	}
	for _, sub := range cmd.Commands() {
		m.configure(sub)
	}
}

// unknownCommand returns the error for a name that is not a subcommand of parent.
func unknownCommand(parent *cobra.Command, name string) error {
	var names []string
	for _, cmd := range parent.Commands() {
		if !cmd.Hidden {
			names = append(names, cmd.Name())
		}
	}
	return schema.CheckChoice("command", name, names)
}
