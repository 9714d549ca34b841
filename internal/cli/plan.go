package cli

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"hotslot/internal/importer"
	"hotslot/internal/importer/evidence"
	"hotslot/internal/plan"
	"hotslot/internal/scenario"
	"hotslot/sim/operator"
)

// planFlags are the flags of the subcommands of plan.
type planFlags struct {
	flagSet
	input            plan.Input
	scenario         scenario.Options
	nodes, slotStats string // values of --nodes and --slot-stats
	by, format, tool string
}

// commandsFormat prints a plan as a shell script.
const commandsFormat = "commands"

// A planFunc computes a plan from the flags of one subcommand.
type planFunc func(*plan.Topology) (*plan.Plan, error)

func (m *Main) planCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "plan",
		Short: "Plan slot migrations",
		Long: `Plan which slots to move, where, and in what order, either exactly as
"redis-cli --cluster" would or based on the load on each slot. Nothing is moved.
The plan is printed as a table or as a script of commands.

The starting layout comes from a real cluster (--nodes), from a scenario, or from
--primaries or --slot-ranges. The load on each slot is measured by running the
scenario, or read with --slot-stats from output such as CLUSTER SLOT-STATS.`,
		Example: `  simulate plan rebalance --primaries 4 --weight 3=0
  simulate plan hottest hot-counter
  simulate plan balance --nodes dumps/
  redis-cli -p 7000 cluster nodes | simulate plan rebalance --nodes - --use-empty`,
	}
	cmd.AddCommand(m.rebalanceCommand(), m.drainCommand(),
		m.hottestCommand(), m.isolateCommand(), m.balanceCommand())
	return cmd
}

// setUpPlanner adds the flags that all subcommands of plan share, and makes cmd
// print the plan that compute returns.
func (m *Main) setUpPlanner(cmd *cobra.Command, compute planFunc) flagSet {
	f := &planFlags{flagSet: flagSet{cmd}, tool: plan.ToolAny, by: string(operator.ByCPU)}
	cmd.Use += " [SCENARIO]"
	cmd.Args, cmd.ValidArgsFunction = argsBetween(0, 1), completeScenarios
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return m.printPlan(cmd.Context(), f, args, compute) }
	var quantities []string
	for _, q := range operator.LoadMetrics() {
		quantities = append(quantities, string(q))
	}
	f.add("nodes",
		"read the layout from `SOURCE`: CLUSTER NODES output, a directory, redis://HOST:PORT, or - for standard input",
		storeIn(&f.nodes))
	f.add("primaries", "start from `N` primaries, with slots assigned as by 'redis-cli --cluster create'",
		parseInto(&f.input.Primaries, intBetween(1, plan.MaxPrimaries)))
	f.add("slot-ranges", "add a primary that owns these `SLOTS`, such as 0-5460,7000 or none (repeatable)",
		appendTo(&f.input.SlotRanges))
	f.add("empty-primaries", "add `N` primaries that own no slots",
		parseInto(&f.input.Empty, intBetween(0, plan.MaxPrimaries)))
	f.addStrategy("use the scenario's strategy with this `NAME` instead of the baseline",
		appendTo(&f.scenario.Strategies))
	f.add("seed", "use seed `N` instead of the scenario's first seed", parseOptional(&f.scenario.Seed, parseSeed))
	f.add("slot-stats",
		"read the load on each slot from `SOURCE`: CLUSTER SLOT-STATS or MONITOR output from all primaries, "+
			"or lines of 'SLOT NUMBER'; - is standard input", storeIn(&f.slotStats))
	f.addChoice("by", "`METRIC` that measures the load on a slot", &f.by, quantities)
	f.addFormat(&f.format, []string{textFormat, commandsFormat})
	f.addChoice("tool", "`TOOL` that --format commands targets", &f.tool, plan.Tools())
	return f.flagSet
}

func (m *Main) printPlan(ctx context.Context, f *planFlags, args []string, compute planFunc) error {
	if f.has("tool") && f.format != commandsFormat {
		return errors.New("--tool requires --format commands")
	}
	if err := m.readPlanInput(ctx, f, args); err != nil {
		return err
	}
	if f.input.Scenario != nil {
		ctx = m.interruptible(ctx)
	}
	topology, err := plan.NewTopology(ctx, f.input)
	switch {
	case ctx.Err() != nil:
		return exitInterrupted
	case errors.As(err, new(*plan.SimulationError)):
		return m.fail(err)
	case err != nil:
		return err
	}
	p, err := compute(topology)
	if err != nil {
		return err
	}
	if f.format == commandsFormat {
		script, err := p.Script(f.tool)
		if err != nil {
			return err
		}
		return m.printData(script)
	}
	return m.print(p.Text())
}

// readPlanInput completes f.input by reading the scenario and the sources.
func (m *Main) readPlanInput(ctx context.Context, f *planFlags, args []string) error {
	if f.slotStats == "-" && f.nodes == "-" {
		return errors.New("--slot-stats and --nodes cannot both read standard input")
	}
	if f.has("by") {
		f.input.By = operator.LoadMetric(f.by)
	}
	if len(args) == 1 && f.nodes == "" && isClusterSource(args[0]) {
		f.nodes, args = args[0], nil
	}
	if len(args) == 1 {
		loaded, status := m.load(args, f.scenario)
		if status != exitPassed {
			return status
		}
		f.input.Scenario = loaded[0]
		if err := checkOneStrategy(loaded[0], f.scenario.Strategies); err != nil {
			return err
		}
	} else if f.has("strategy") || f.has("seed") {
		return errors.New("--strategy and --seed require a scenario file")
	}
	sources := slices.DeleteFunc(slices.Compact([]string{f.nodes, f.slotStats}), func(s string) bool { return s == "" })
	if len(sources) == 0 {
		return nil
	}
	e, err := m.readSources(ctx, sources, evidence.LiveOptions{Interval: time.Second})
	f.input.RecordedCPU = importer.RecordedCPU
	if f.nodes != "" {
		f.input.Nodes = e
	}
	if f.slotStats != "" {
		f.input.Load = e
	}
	return err
}

// isClusterSource reports whether arg is the URL of a live cluster or a
// directory of dumps, rather than a scenario.
func isClusterSource(arg string) bool {
	info, err := os.Stat(arg)
	return evidence.IsLive(arg) || err == nil && info.IsDir()
}
