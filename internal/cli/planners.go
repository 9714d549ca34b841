package cli

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// A planner is a way to plan, and a verb below plan.
type planner struct {
	name, short, long, example string

	needsUsage bool
	count      int // default of --max-moves
	addFlags   func(*planFlags)
	plan       func(*topology, *planFlags) (*migration.Plan, error)
	// redisCLI returns the arguments of the one call of redis-cli --cluster that does
	// the same; nil: there is none.
	redisCLI func(*topology, *planFlags, *migration.Plan) []string
	idle     func(*planFlags) string // why nothing moves
}

var planners = []planner{
	{
		name: "rebalance", short: "Give each primary its share of the slots",
		long: `Plan what redis-cli --cluster rebalance does: primaries with more slots than their
share give their lowest ones to those with fewer. With --planner fair all shares are
exact to one slot, with as few moves as possible.`,
		example: `  simulate plan rebalance --primaries 3 --empty-primaries 1 --use-empty
  simulate plan rebalance --nodes nodes.txt --weight 10.0.0.7:6379=0 --format commands
  simulate plan rebalance --slot-ranges 0-9999 --slot-ranges 10000-16383 --planner fair`,
		addFlags: addRebalanceFlags,
		plan: func(t *topology, f *planFlags) (*migration.Plan, error) {
			r, err := f.rebalancing(t)
			if err != nil {
				return nil, err
			}
			return migration.Rebalance(t.layout, r)
		},
		redisCLI: func(t *topology, f *planFlags, _ *migration.Plan) []string { return f.rebalanceCommand(t, nil) },
		idle: func(f *planFlags) string {
			if r := f.rules(); r.Fair && f.limit() == 0 {
				return "each primary has its share"
			} else if f.limit() == 0 {
				return "with a threshold of 0 redis-cli never moves anything"
			}
			return "all primaries are within " + decimalText(f.limit()) + "% of their share (--threshold)"
		},
	},
	{
		name: "reshard", short: "Move a number of slots to a primary",
		long: `Plan what redis-cli --cluster reshard does: sources give their lowest slots to the
target, each in proportion to what it has.`,
		example: `  simulate plan reshard --primaries 3 --empty-primaries 1 --to 3 --slots 4096
  simulate plan reshard --nodes nodes.txt --from 07c37df,6ec23923 --to 10.0.0.7:6379 --slots 100`,
		addFlags: func(f *planFlags) {
			f.add("from", "take slots from these comma-separated `NODES`, such as 0,2 (default: all)", appendList(&f.from))
			f.add("to", "move the slots to this `NODE`", storeIn(&f.to))
			f.add("slots", "move `N` slots", parseInto(&f.count, intBetween(1, slots.Count)))
			f.require("to", "slots")
		},
		plan: func(t *topology, f *planFlags) (*migration.Plan, error) {
			to, err := t.Find(f.to)
			if err != nil {
				return nil, fmt.Errorf("--to: %w", err)
			}
			from, err := f.sources(t)
			if err != nil {
				return nil, fmt.Errorf("--from: %w", err)
			}
			if n := slices.Index(from, to); n >= 0 {
				return nil, fmt.Errorf("--from: %s is the target", f.from[n])
			}
			return migration.Reshard(t.layout, from, to, f.count)
		},
		redisCLI: func(t *topology, f *planFlags, _ *migration.Plan) []string {
			to, _ := t.Find(f.to) // the plan has been made, so there are these
			from, _ := f.sources(t)
			sources := "all"
			if from != nil {
				var ids []string
				for _, n := range from {
					ids = append(ids, t.id(n))
				}
				sources = strings.Join(ids, ",")
			}
			return t.reshardCommand(sources, to, f.count)
		},
		idle: func(*planFlags) string { return "the sources have no slots" },
	},
	{
		name: "drain", short: "Remove all slots from a primary",
		long: `Plan to remove all slots from a primary. The other primaries share them, as with a
weight of 0 in redis-cli --cluster rebalance, or one of them takes all.`,
		example: `  simulate plan drain --primaries 4 --node 3
  simulate plan drain --nodes nodes.txt --node 10.0.0.7:6379 --format commands`,
		addFlags: func(f *planFlags) {
			f.add("node", "drain this `NODE`", storeIn(&f.node))
			f.add("to", "move all slots to this `NODE` (default: spread them over the other primaries)", storeIn(&f.to))
			f.require("node")
			addRebalanceFlags(f)
		},
		plan: func(t *topology, f *planFlags) (*migration.Plan, error) {
			node, err := t.Find(f.node)
			if err != nil {
				return nil, fmt.Errorf("--node: %w", err)
			}
			if f.has("to") {
				to, err := t.Find(f.to)
				switch {
				case err != nil:
					return nil, fmt.Errorf("--to: %w", err)
				case to == node:
					return nil, fmt.Errorf("--to: %s is the primary to drain", f.to)
				}
				return migration.DrainTo(t.layout, []slots.Owner{node}, to)
			}
			r, err := f.rebalancing(t)
			if err != nil {
				return nil, err
			}
			return migration.Drain(t.layout, []slots.Owner{node}, r)
		},
		redisCLI: func(t *topology, f *planFlags, p *migration.Plan) []string {
			node, _ := t.Find(f.node) // the plan has been made, so there is this one
			if !f.has("to") {
				return f.rebalanceCommand(t, &node)
			}
			to, _ := t.Find(f.to)
			return t.reshardCommand(t.id(node), to, p.Len())
		},
		idle: func(f *planFlags) string { return f.node + " has no slots" },
	},
	{
		name: "hottest", short: "Move the hottest slots from the busiest primary to the idlest",
		long: `Plan a few moves of single slots, each from the primary that is busiest by then to
the idlest: the hottest slot whose move lowers the higher of the two loads. Nothing
moves if that lowers the load of the busiest primary by less than 1%.`,
		example: `  simulate plan hottest hot-counter --max-moves 3
  simulate plan hottest --nodes nodes.txt --slot-stats stats.txt --format commands --tool valkey-9`,
		needsUsage: true, count: 10,
		addFlags: func(f *planFlags) {
			f.add("max-moves", "move at most `N` slots (default 10)", parseInto(&f.count, intBetween(1, slots.Count)))
		},
		plan: func(t *topology, f *planFlags) (*migration.Plan, error) {
			return migration.Hottest(t.layout, t.usage, f.count)
		},
		idle: func(*planFlags) string { return "that would not lower the load of the busiest primary by 1%" },
	},
	{
		name: "isolate", short: "Give one slot a primary of its own",
		long: `Plan to leave a hot slot alone on a primary: it moves to one without slots. If there
is none, all other slots leave its primary, each for the one that is idlest by then.`,
		example: `  simulate plan isolate hot-counter --key page:view:count
  simulate plan isolate --primaries 3 --empty-primaries 1 --slot 12699`,
		addFlags: func(f *planFlags) {
			f.add("slot", "isolate slot `N`", parseInto(&f.slot, intBetween(0, slots.Count-1)))
			f.add("key", "isolate the slot that holds this `KEY`", storeIn(&f.key))
		},
		plan: func(t *topology, f *planFlags) (*migration.Plan, error) {
			slot := slots.Slot(f.slot)
			if f.has("key") {
				slot = slots.Of(f.key)
			}
			usage := t.usage
			if usage == nil {
				usage = new(migration.SlotUsage)
			}
			return migration.Isolate(t.layout, usage, slot)
		},
		idle: func(*planFlags) string { return "no other slot is on its primary" },
	},
	{
		name: "balance", short: "Balance the load of the primaries",
		long: `Plan to bring every primary down to the mean load, or a few per cent above it: each
primary above the limit gives as few slots as suffice, the heaviest first, to the one
that is idlest by then. If one slot alone exceeds the limit, no plan helps its primary
much, and slots with less than 0.1% of the load stay. Load is CPU time, commands,
bytes or keys.`,
		example: `  simulate plan balance hot-counter --by commands
  simulate plan balance --nodes nodes.txt --slot-stats stats.txt --by bytes --tolerance 5`,
		needsUsage: true,
		addFlags: func(f *planFlags) {
			f.add("tolerance", "allow a primary to exceed the mean load by `PERCENT` (default 0)", parseInto(&f.within, parsePercent))
		},
		plan: func(t *topology, f *planFlags) (*migration.Plan, error) {
			return migration.Balance(t.layout, t.usage, migration.DecimalOf(f.within))
		},
		idle: func(*planFlags) string { return "all primaries are within the limit, or no move brings them there" },
	},
}

func addRebalanceFlags(f *planFlags) {
	f.add("weight", "set a primary's weight, as `NODE=WEIGHT` (default 1; repeatable)", appendTo(&f.weights))
	f.add("threshold", "allow a primary to deviate from its share by `PERCENT` (default 2, or 0 with --planner fair)",
		parseInto(&f.threshold, parsePercent))
	f.addBool("use-empty", "also give slots to primaries that have none", &f.useEmpty)
	f.addChoice("planner", "rebalancing `ALGORITHM`", &f.planner, migration.RulesNames())
}

// rules returns the rules of a rebalancing.
func (f *planFlags) rules() migration.Rules {
	r, _, _ := migration.RulesOf(f.planner) // the flag has been checked
	return r
}

// limit returns the threshold of a rebalancing.
func (f *planFlags) limit() migration.Decimal {
	switch {
	case f.has("threshold"):
		return migration.DecimalOf(f.threshold)
	case f.rules().Fair:
		return 0
	}
	return migration.DefaultThreshold
}

// rebalancing returns how slots are to be balanced.
func (f *planFlags) rebalancing(t *topology) (migration.Rebalancing, error) {
	r := migration.Rebalancing{Rules: f.rules(), UseEmpty: f.useEmpty, Threshold: f.limit()}
	given := make([]bool, len(t.Primaries))
	r.Weights = slices.Repeat([]migration.Decimal{migration.One}, len(t.Primaries))
	const most = float64(migration.DecimalMax / migration.One)
	for _, text := range f.weights {
		cut := strings.LastIndexByte(text, '=')
		if cut < 0 {
			return r, fmt.Errorf("--weight: %s has no weight. Write one such as %s=2", text, t.name(0))
		}
		n, err := t.Find(text[:cut])
		if err != nil {
			return r, fmt.Errorf("--weight: %w", err)
		}
		w, err := strconv.ParseFloat(text[cut+1:], 64)
		switch {
		case err != nil || !(w >= 0 && w <= most):
			return r, fmt.Errorf("--weight: %s is not a weight from 0 to %.0f", text[cut+1:], most)
		case given[n]:
			return r, fmt.Errorf("--weight: %s has two weights", t.name(n))
		}
		r.Weights[n], given[n] = migration.DecimalOf(w), true
	}
	return r, nil
}

// rebalanceCommand returns the arguments of redis-cli for a rebalancing, or for one that drains a node.
func (f *planFlags) rebalanceCommand(t *topology, drained *slots.Owner) []string {
	if f.planner != migration.RulesNames()[0] {
		return nil
	}
	r, err := f.rebalancing(t)
	if err != nil {
		return nil // and there is no plan
	}
	if drained != nil {
		r.Weights[*drained] = 0
	}
	args := []string{"rebalance", t.address(0)}
	if slices.ContainsFunc(r.Weights, func(w migration.Decimal) bool { return w != migration.One }) {
		args = append(args, "--cluster-weight")
	}
	for i, w := range r.Weights {
		if w != migration.One {
			args = append(args, t.id(slots.Owner(i))+"="+decimalText(w))
		}
	}
	if r.UseEmpty {
		args = append(args, "--cluster-use-empty-masters")
	}
	if r.Threshold != migration.DefaultThreshold {
		args = append(args, "--cluster-threshold", decimalText(r.Threshold))
	}
	return args
}

// sources returns the sources of a resharding; nil: all.
func (f *planFlags) sources(t *topology) (from []slots.Owner, err error) {
	if len(f.from) == 0 || slices.Equal(f.from, []string{"all"}) {
		return nil, nil
	}
	for _, text := range f.from {
		n, err := t.Find(text)
		if err != nil {
			return nil, err
		}
		from = append(from, n)
	}
	return from, nil
}

// reshardCommand returns the arguments of redis-cli that move a source's lowest slots.
func (t *topology) reshardCommand(sources string, to slots.Owner, count int) []string {
	return []string{"reshard", t.address(0), "--cluster-from", sources, "--cluster-to", t.id(to),
		"--cluster-slots", strconv.Itoa(count), "--cluster-yes"}
}

// decimalText returns a decimal as people write it.
func decimalText(d migration.Decimal) string {
	return strconv.FormatFloat(float64(d)/float64(migration.One), 'f', -1, 64)
}
