package cli

import (
	"github.com/spf13/cobra"

	"hotslot/internal/plan"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

func (m *Main) rebalanceCommand() *cobra.Command {
	var opts plan.RebalanceOptions
	f := m.setUpPlanner(&cobra.Command{
		Use:   "rebalance",
		Short: "Give each primary its share of the slots",
		Long: `Plan the same moves as "redis-cli --cluster rebalance": primaries with more than
their share of the slots give their lowest-numbered slots to primaries with less.
With --planner fair, every share is exact to one slot, using the fewest moves.`,
		Example: `  simulate plan rebalance --primaries 3 --empty-primaries 1 --use-empty
  simulate plan rebalance --nodes nodes.txt --weight 10.0.0.7:6379=0 --format commands
  simulate plan rebalance --slot-ranges 0-9999 --slot-ranges 10000-16383 --planner fair`,
	}, func(t *plan.Topology) (*plan.Plan, error) { return t.Rebalance(opts) })
	addRebalanceFlags(f, &opts)
	return f.cmd
}

func addRebalanceFlags(f flagSet, opts *plan.RebalanceOptions) {
	opts.Planner = migration.AlgorithmNames()[0]
	f.add("weight", "set a primary's weight, as `NODE=WEIGHT` (default 1; repeatable)", appendTo(&opts.Weights))
	f.add("threshold", "allow a primary to deviate from its share by `PERCENT` (default 2, or 0 with --planner fair)",
		parseOptional(&opts.Threshold, parsePercent))
	f.addBool("use-empty", "also give slots to primaries that have none", &opts.UseEmpty)
	f.addChoice("planner", "rebalancing `ALGORITHM`", &opts.Planner, migration.AlgorithmNames())
}

func (m *Main) drainCommand() *cobra.Command {
	var (
		node string
		opts plan.RebalanceOptions
	)
	f := m.setUpPlanner(&cobra.Command{
		Use:   "drain",
		Short: "Move all slots off a primary",
		Long: `Plan to move all slots off a primary. They are spread over the other
primaries, as with a weight of 0 in "redis-cli --cluster rebalance".`,
		Example: `  simulate plan drain --primaries 4 --node 3
  simulate plan drain --nodes nodes.txt --node 10.0.0.7:6379 --format commands`,
	}, func(t *plan.Topology) (*plan.Plan, error) { return t.Drain(node, opts) })
	f.add("node", "drain this `NODE`", storeIn(&node))
	f.require("node")
	addRebalanceFlags(f, &opts)
	return f.cmd
}

func (m *Main) hottestCommand() *cobra.Command {
	maxMoves := 10
	f := m.setUpPlanner(&cobra.Command{
		Use:   "hottest",
		Short: "Move the hottest slots off the busiest primary",
		Long: `Plan a few single-slot moves. Each one goes from the busiest primary to the least
busy one, and takes the hottest slot that lowers the higher of their two loads.
No slots move if the busiest primary's load would drop by less than 1%.`,
		Example: `  simulate plan hottest hot-counter --max-moves 3
  simulate plan hottest --nodes nodes.txt --slot-stats stats.txt --format commands --tool valkey-9`,
	}, func(t *plan.Topology) (*plan.Plan, error) { return t.Hottest(maxMoves) })
	f.add("max-moves", "move at most `N` slots (default 10)", parseInto(&maxMoves, intBetween(1, slots.Count)))
	return f.cmd
}

func (m *Main) isolateCommand() *cobra.Command {
	var slot int
	f := m.setUpPlanner(&cobra.Command{
		Use:   "isolate",
		Short: "Give one slot a primary of its own",
		Long: `Plan to give a hot slot a primary of its own. If there is an empty primary, the slot
moves there. Otherwise every other slot moves off its primary, each to whichever
primary is least busy at that point.`,
		Example: `  simulate plan isolate hot-counter --slot 12699
  simulate plan isolate --primaries 3 --empty-primaries 1 --slot 12699`,
	}, func(t *plan.Topology) (*plan.Plan, error) { return t.Isolate(slots.Slot(slot)) })
	f.add("slot", "isolate slot `N`", parseInto(&slot, intBetween(0, slots.Count-1)))
	f.require("slot")
	return f.cmd
}

func (m *Main) balanceCommand() *cobra.Command {
	var tolerance float64
	f := m.setUpPlanner(&cobra.Command{
		Use:   "balance",
		Short: "Even out the load across primaries",
		Long: `Plan to bring every primary down to the mean load, plus an optional tolerance. Each
primary above that limit gives up as few slots as possible, heaviest first, to the
least busy primary. If a single slot exceeds the limit, no plan can help its owner
much, so slots with less than 0.1% of the load stay where they are. Use --by to
measure load as CPU time, commands, bytes or keys.`,
		Example: `  simulate plan balance hot-counter --by commands
  simulate plan balance --nodes nodes.txt --slot-stats stats.txt --by bytes --tolerance 5`,
	}, func(t *plan.Topology) (*plan.Plan, error) { return t.Balance(tolerance) })
	f.add("tolerance", "allow a primary to exceed the mean load by `PERCENT` (default 0)",
		parseInto(&tolerance, parsePercent))
	return f.cmd
}
