package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"hotslot/internal/experiment"
	"hotslot/internal/importer"
	"hotslot/internal/scenario"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
)

// planFlags are the flags of the verbs below plan.
type planFlags struct {
	flagSet
	// where the cluster comes from
	primaries, empty int
	slotsOf          []string
	nodes            string
	// where the usage of slots comes from
	scenario.Options
	usage, by string
	// how the plan is printed
	format, via string
	// what is planned
	weights   []string
	threshold float64
	useEmpty  bool
	planner   string
	from      []string
	to        string
	node      string
	count     int
	slot      int
	key       string
	within    float64
}

// commandsFormat prints a plan as the commands that carry it out.
const commandsFormat = "commands"

func (m *Main) planCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "plan",
		Short: "Plan slot migrations",
		Long: `Plan which slots to move, where, and in what order, either exactly as
"redis-cli --cluster" would or based on the load on each slot. Nothing is moved.
The plan is printed as a table, as JSON, or as a script of commands.

The starting layout comes from a real cluster (--nodes), from a scenario, or from
--primaries or --slot-ranges. The load on each slot is measured by running the
scenario, or read with --slot-stats from output such as CLUSTER SLOT-STATS.`,
		Example: `  simulate plan rebalance --primaries 4 --weight 3=0
  simulate plan hottest hot-counter
  simulate plan balance dumps/
  redis-cli -p 7000 cluster nodes | simulate plan rebalance --nodes - --use-empty`,
	}
	for _, p := range planners {
		cmd.AddCommand(m.plannerCommand(&p))
	}
	return cmd
}

// plannerCommand returns the subcommand of plan that runs p.
func (m *Main) plannerCommand(p *planner) *cobra.Command {
	f := &planFlags{count: p.count, via: viaAny, by: string(operator.ByWork), planner: migration.RulesNames()[0]}
	var quantities []string
	for _, q := range operator.Quantities() {
		quantities = append(quantities, string(q))
	}
	f.cmd = &cobra.Command{
		Use: p.name + " [SCENARIO]", Short: p.short, Long: p.long, Example: p.example,
		Args:              argsBetween(0, 1),
		ValidArgsFunction: completeScenarios,
		RunE:              func(cmd *cobra.Command, args []string) error { return m.plan(cmd.Context(), p, f, args) },
	}
	p.addFlags(f)
	f.add("nodes", "read the layout from `SOURCE`: CLUSTER NODES output, a directory, redis://HOST:PORT, or - for standard input",
		storeIn(&f.nodes))
	f.add("primaries", "start from `N` primaries, with slots assigned as by 'redis-cli --cluster create'",
		parseInto(&f.primaries, intBetween(1, primariesMax)))
	f.add("slot-ranges", "add a primary that owns these `SLOTS`, such as 0-5460,7000 or none (repeatable)", appendTo(&f.slotsOf))
	f.add("empty-primaries", "add `N` primaries that own no slots", parseInto(&f.empty, intBetween(0, primariesMax)))
	f.addStrategy("use the scenario's strategy with this `NAME` instead of the baseline", appendTo(&f.Strategies))
	f.add("seed", "use seed `N` instead of the scenario's first seed", parseOptional(&f.Seed, parseSeed))
	f.add("slot-stats", "read the load on each slot from `SOURCE`: CLUSTER SLOT-STATS or MONITOR output from all primaries, "+
		"or lines of 'SLOT NUMBER'; - is standard input", storeIn(&f.usage))
	f.addChoice("by", "`METRIC` that measures the load on a slot", &f.by, quantities)
	f.addFormat(&f.format, []string{textFormat, jsonFormat, commandsFormat})
	f.addChoice("tool", "`TOOL` that --format commands targets", &f.via, tools)
	return f.cmd
}

// plan makes a plan and prints it.
func (m *Main) plan(ctx context.Context, p *planner, f *planFlags, args []string) error {
	if f.has("tool") && f.format != commandsFormat {
		return fmt.Errorf("--tool needs --format commands")
	}
	if p.name == "isolate" && f.has("key") == f.has("slot") {
		return fmt.Errorf("either --slot or --key is required")
	}
	t, err := m.topology(ctx, f, args)
	if err != nil {
		return err
	}
	if p.needsUsage && t.usage == nil {
		return fmt.Errorf("the usage of slots is missing. Give a scenario FILE, or --slot-stats")
	}
	made, err := p.plan(t, f)
	if err != nil {
		return err
	}
	o, err := newOutline(t, p, f, made)
	if err != nil {
		return m.fail(err)
	}
	switch f.format {
	case jsonFormat:
		return m.print(o.json())
	case commandsFormat:
		text, err := o.commands(f.via)
		if err != nil {
			return err
		}
		return m.print(text)
	}
	return m.print(o.text())
}

// A topology is what a plan is made from.
type topology struct {
	*importer.Cluster
	layout *migration.Layout
	usage  *migration.SlotUsage // of each slot; nil: unknown
	by     string               // what it counts, such as "cpu"
}

// name returns the name of a primary.
func (t *topology) name(n slots.Owner) string { return t.Primaries[n].Name }

// topology reads or simulates what a plan is made from.
func (m *Main) topology(ctx context.Context, f *planFlags, args []string) (*topology, error) {
	if f.usage == "-" && f.nodes == "-" {
		return nil, fmt.Errorf("--slot-stats and --nodes cannot both read standard input")
	}
	var s *scenario.Scenario
	if len(args) == 1 && f.nodes == "" && isRealCluster(args[0]) {
		f.nodes, args = args[0], nil
	}
	if len(args) == 1 {
		loaded, status := m.load(args, f.Options)
		if status != exitPassed {
			return nil, status
		}
		s = loaded[0]
	} else if f.has("strategy") || f.has("seed") {
		return nil, fmt.Errorf("--strategy and --seed need a scenario FILE")
	}
	e, err := m.evidenceOf(ctx, f)
	if err != nil {
		return nil, err
	}
	c, err := clusterOf(f, s, e)
	if err != nil {
		return nil, err
	}
	if len(c.Primaries)+f.empty > primariesMax {
		return nil, fmt.Errorf("--empty-primaries %d: a cluster has at most %d primaries", f.empty, primariesMax)
	}
	c.Grow(f.empty)
	if slot := slices.Index(c.Owners[:], slots.None); slot >= 0 {
		return nil, fmt.Errorf("slot %d has no owner. Assign all %d slots first", slot, slots.Count)
	}
	t := &topology{Cluster: c, layout: &migration.Layout{Owners: c.Owners}, by: f.by}
	for i := range c.Primaries {
		t.layout.Nodes = append(t.layout.Nodes, slots.Owner(i))
	}
	t.usage, err = m.usageOf(ctx, f, s, e)
	return t, err
}

// isRealCluster reports whether an argument is a running cluster or a folder of dumps, and no scenario.
func isRealCluster(source string) bool {
	info, err := os.Stat(source)
	return importer.IsLive(source) || err == nil && info.IsDir()
}

// clusterOf returns the primaries and their slots.
func clusterOf(f *planFlags, s *scenario.Scenario, e *importer.Evidence) (*importer.Cluster, error) {
	given := 0
	for _, has := range []bool{f.has("primaries"), f.has("slot-ranges"), f.nodes != ""} {
		if has {
			given++
		}
	}
	switch {
	case given > 1:
		return nil, fmt.Errorf("--primaries, --slot-ranges and --nodes exclude each other")
	case f.has("slot-ranges"):
		c, err := importer.ParseSlots(f.slotsOf)
		if err != nil {
			return nil, fmt.Errorf("--slot-ranges: %w", err)
		}
		return c, nil
	case f.nodes != "":
		if f.empty > 0 {
			return nil, fmt.Errorf("--empty-primaries does not go with --nodes. Add the nodes to the cluster first")
		}
		return e.Cluster()
	case s != nil && given == 0:
		shape := s.Strategies[s.Baseline()].Settings.Cluster.Shape()
		c := importer.New(shape.Primaries)
		c.Owners = shape.Table()
		return c, nil
	case given == 0:
		return nil, fmt.Errorf("the cluster is missing. Give --nodes, a scenario FILE, --primaries or --slot-ranges")
	}
	c := importer.New(f.primaries)
	c.Owners = slots.Even(f.primaries)
	return c, nil
}

// statsFields are the fields of CLUSTER SLOT-STATS that hold a quantity.
var statsFields = map[operator.Quantity]string{
	operator.ByWork: "cpu-usec", operator.ByBytes: "memory-bytes", operator.ByKeys: "key-count",
	operator.ByCommands: "commands",
}

// usageOf returns the usage of each slot; nil: it is unknown.
func (m *Main) usageOf(ctx context.Context, f *planFlags, s *scenario.Scenario,
	e *importer.Evidence) (*migration.SlotUsage, error) {

	by := operator.Quantity(f.by)
	switch {
	case f.has("slot-stats"), s == nil && e != nil && (f.has("by") || e.CountsSlots() && e.Watched()):
		return e.SlotUsage(statsFields[by])
	case s == nil && f.has("by"):
		return nil, fmt.Errorf("--by needs a scenario FILE, or --slot-stats")
	case s == nil:
		return nil, nil
	}
	ctx = m.interruptible(ctx)
	usage, err := experiment.SlotLoads(ctx, s, s.Baseline(), by)
	switch {
	case ctx.Err() != nil:
		return nil, exitInterrupted
	case err != nil:
		return nil, m.fail(err)
	}
	return usage, nil
}

// evidenceOf reads --nodes and --slot-stats as import reads its sources; nil if there are none.
func (m *Main) evidenceOf(ctx context.Context, f *planFlags) (*importer.Evidence, error) {
	sources := slices.DeleteFunc(slices.Compact([]string{f.nodes, f.usage}), func(s string) bool { return s == "" })
	if len(sources) == 0 {
		return nil, nil
	}
	return m.gather(ctx, importer.Watch{For: time.Second}, sources...)
}
