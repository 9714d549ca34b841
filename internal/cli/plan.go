package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"hotslot/internal/experiment"
	"hotslot/internal/importer"
	"hotslot/internal/scenario"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
)

// planFlags are the flags of the verbs below plan.
type planFlags struct {
	*verb // knows which of them were given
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

func (m *Main) planVerb() *verb {
	v := &verb{
		name: "plan", most: unlimited, short: "Plan slot migrations",
		long: `Plan which slots of a cluster move where and in which order: exactly as redis-cli
--cluster does, or by what slots cost. Nothing is moved: the plan is printed as a
table, as JSON, or as the commands that carry it out.

The cluster is a real one (--nodes: the output of CLUSTER NODES), that of a
scenario at its start, or that of --primaries or --slots-of. The usage of slots is
measured in a run of the scenario, or read from a file (--load), such as the output
of CLUSTER SLOT-STATS.`,
		example: `  redis-cli -p 7000 cluster nodes | simulate plan rebalance --nodes - --use-empty
  simulate plan balance dumps/
  simulate plan rebalance --primaries 4 --weight 3=0
  simulate plan hottest scenarios/hot-counter.toml`,
	}
	for _, p := range planners {
		v.verbs = append(v.verbs, m.plannerVerb(&p))
	}
	return v
}

// plannerVerb returns the verb of a planner.
func (m *Main) plannerVerb(p *planner) *verb {
	f := &planFlags{count: p.count, format: textFormat, via: viaAny, by: string(operator.ByWork),
		planner: migration.RulesNames()[0]}
	var quantities []string
	for _, q := range operator.Quantities() {
		quantities = append(quantities, string(q))
	}
	f.verb = &verb{name: p.name, args: "[FILE]", most: 1, short: p.short, long: p.long, example: p.example,
		run: func(ctx context.Context, args []string) error { return m.plan(ctx, p, f, args) }}
	if p.options != nil {
		f.options = p.options(f)
	}
	f.options = append(f.options,
		&option{name: "nodes", value: "SOURCE", help: "the cluster: CLUSTER NODES or any other source of import,\n" +
			"such as a folder or redis://HOST:PORT (-: standard input)",
			set: word(&f.nodes)},
		&option{name: "primaries", value: "N", help: "or a number of primaries with the slots that\n" +
			"redis-cli --cluster create assigns", set: parsed(&f.primaries, number(1, primariesMax))},
		&option{name: "slots-of", value: "SLOTS", help: "or the slots of each primary, such as 0-5460,7000 or none\n" +
			"(repeatable)", set: each(&f.slotsOf)},
		&option{name: "empty", value: "N", help: "additional primaries without slots",
			set: parsed(&f.empty, number(0, primariesMax))},
		&option{name: "strategy", value: "NAME", help: "strategy of the scenario (default: the baseline)",
			set: each(&f.Strategies)},
		&option{name: "seed", value: "N", help: "seed of the run, instead of the scenario's first",
			set: optional(&f.Seed, parseSeed)},
		&option{name: "load", value: "SOURCE", help: "usage of each slot: lines of slot and number, or output of\n" +
			"CLUSTER SLOT-STATS or MONITOR of all primaries\n(-: standard input)", set: word(&f.usage)},
		&option{name: "by", value: "QUANTITY", help: "what counts as usage", words: quantities, set: word(&f.by)},
		&option{name: "format", value: "FORMAT", help: "format of the plan",
			words: []string{textFormat, jsonFormat, commandsFormat}, set: word(&f.format)},
		&option{name: "via", value: "TOOL", help: "what the commands use", words: tools, set: word(&f.via)})
	return f.verb
}

// plan makes a plan and prints it.
func (m *Main) plan(ctx context.Context, p *planner, f *planFlags, args []string) error {
	if f.has("via") && f.format != commandsFormat {
		return fmt.Errorf("--via needs --format commands")
	}
	if p.name == "isolate" && f.has("key") == f.has("slot") {
		return fmt.Errorf("either --slot or --key is required")
	}
	t, err := m.topology(ctx, f, args)
	if err != nil {
		return err
	}
	if p.needsUsage && t.usage == nil {
		return fmt.Errorf("the usage of slots is missing. Give a scenario FILE, or --load")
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
		return nil, fmt.Errorf("--load and --nodes cannot both read standard input")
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
		return nil, fmt.Errorf("--empty %d: a cluster has at most %d primaries", f.empty, primariesMax)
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
	for _, has := range []bool{f.has("primaries"), f.has("slots-of"), f.nodes != ""} {
		if has {
			given++
		}
	}
	switch {
	case given > 1:
		return nil, fmt.Errorf("--primaries, --slots-of and --nodes exclude each other")
	case f.has("slots-of"):
		c, err := importer.ParseSlots(f.slotsOf)
		if err != nil {
			return nil, fmt.Errorf("--slots-of: %w", err)
		}
		return c, nil
	case f.nodes != "":
		if f.empty > 0 {
			return nil, fmt.Errorf("--empty does not go with --nodes. Add the nodes to the cluster first")
		}
		return e.Cluster()
	case s != nil && given == 0:
		shape := s.Strategies[s.Baseline()].Settings.Cluster.Shape()
		c := importer.New(shape.Primaries)
		c.Owners = shape.Table()
		return c, nil
	case given == 0:
		return nil, fmt.Errorf("the cluster is missing. Give --nodes, a scenario FILE, --primaries or --slots-of")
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
	case f.has("load"), s == nil && e != nil && (f.has("by") || e.CountsSlots() && e.Watched()):
		return e.SlotUsage(statsFields[by])
	case s == nil && f.has("by"):
		return nil, fmt.Errorf("--by needs a scenario FILE, or --load")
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

// evidenceOf reads --nodes and --load as import reads its sources; nil if there are none.
func (m *Main) evidenceOf(ctx context.Context, f *planFlags) (*importer.Evidence, error) {
	sources := slices.DeleteFunc(slices.Compact([]string{f.nodes, f.usage}), func(s string) bool { return s == "" })
	if len(sources) == 0 {
		return nil, nil
	}
	return m.gather(ctx, importer.Watch{For: time.Second}, sources...)
}
