package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"hotslot/internal/capacity"
	"hotslot/internal/experiment"
	"hotslot/internal/importer/evidence"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
)

// MaxPrimaries is the size of the largest cluster that can be planned for.
const MaxPrimaries = 1000

// Input describes the cluster to plan for and the load on its slots. At most
// one of Primaries, SlotRanges and Nodes may be set. If none is, the cluster is
// that of Scenario.
type Input struct {
	Primaries  int                // number of primaries, with slots assigned as by redis-cli --cluster create
	SlotRanges []string           // slots of each primary, such as "0-5460,7000" or "none"
	Nodes      *evidence.Evidence // a real cluster
	Empty      int                // additional primaries without slots; not allowed with Nodes

	// The per-slot load comes from Load if it is set, otherwise from a run of
	// Scenario's baseline strategy, otherwise from Nodes if that includes it.
	Load     *evidence.Evidence
	Scenario *scenario.Scenario
	By       operator.LoadMetric // what to count as load; "" means CPU time

	// RecordedCPU converts recorded commands to CPU time. It is required if Load or Nodes has recordings.
	RecordedCPU evidence.CPUEstimator
}

// A Topology is a cluster in which every slot has an owner, with the load on
// each slot if that is known.
type Topology struct {
	cluster  *evidence.Cluster
	layout   *migration.Layout
	usage    *migration.SlotUsage // nil if unknown
	quantity operator.LoadMetric  // what usage counts
	evidence result.Evidence      // of the scenario that usage comes from, if any
	loadErr  error                // why usage is nil
}

// A SimulationError reports that the scenario failed to run. All other errors
// from this package mean that the input is invalid.
type SimulationError struct{ Err error }

// Error returns the message of the underlying error.
func (e *SimulationError) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e *SimulationError) Unwrap() error { return e.Err }

// NewTopology returns the topology that in describes, simulating in.Scenario if
// the load comes from there.
func NewTopology(ctx context.Context, in Input) (*Topology, error) {
	c, err := in.cluster()
	if err != nil {
		return nil, err
	}
	if len(c.Primaries)+in.Empty > MaxPrimaries {
		return nil, fmt.Errorf("--empty-primaries %d: a cluster can have at most %d primaries", in.Empty, MaxPrimaries)
	}
	c.Grow(in.Empty)
	if slot := slices.Index(c.Owners[:], slots.None); slot >= 0 {
		return nil, fmt.Errorf("slot %d has no owner. Assign all %d slots first", slot, slots.Count)
	}
	t := &Topology{cluster: c, layout: &migration.Layout{Owners: c.Owners}, quantity: cmp.Or(in.By, operator.ByCPU)}
	for i := range c.Primaries {
		t.layout.Nodes = append(t.layout.Nodes, slots.Owner(i))
	}
	t.loadErr = errNoLoad
	if in.Scenario != nil && in.Load == nil {
		t.evidence = in.Scenario.Basis.Evidence
		if i := slices.IndexFunc(t.evidence.Inputs, func(in result.Input) bool { return len(in.Cases) > 0 }); i >= 0 {
			unknown := t.evidence.Inputs[i]
			t.loadErr = fmt.Errorf("%s: the load on each slot is a guess: %s. To find out, %s",
				in.Scenario.File, unknown.Detail, unknown.Remedy)
			return t, nil
		}
	}
	if t.usage, err = in.usage(ctx, t.quantity); err != nil {
		return nil, err
	}
	if t.usage == nil && in.Nodes != nil && len(in.Nodes.SlotStats) > 0 {
		_, err := in.Nodes.SlotUsage(slotStatsFields[t.quantity], in.RecordedCPU)
		t.loadErr = cmp.Or(err, errNoLoad)
	}
	return t, nil
}

// cluster returns the primaries and their slots.
func (in *Input) cluster() (*evidence.Cluster, error) {
	hasCount := in.Primaries > 0
	hasSlots := len(in.SlotRanges) > 0
	hasNodes := in.Nodes != nil
	switch {
	case hasCount && hasSlots, hasCount && hasNodes, hasSlots && hasNodes:
		return nil, errors.New("use only one of --primaries, --slot-ranges and --nodes")
	case hasCount:
		c := evidence.NewCluster(in.Primaries)
		c.Owners = slots.Even(in.Primaries)
		return c, nil
	case hasSlots:
		c, err := evidence.ParseSlots(in.SlotRanges)
		if err != nil {
			return nil, fmt.Errorf("--slot-ranges: %w", err)
		}
		return c, nil
	case hasNodes && in.Empty > 0:
		return nil, errors.New("--empty-primaries cannot be used with --nodes. Add the new nodes to the cluster first")
	case hasNodes:
		return in.Nodes.Cluster()
	case in.Scenario != nil:
		shape := in.Scenario.Strategies[in.Scenario.Baseline()].Settings.Cluster.Topology()
		c := evidence.NewCluster(shape.Primaries)
		c.Owners = shape.Table()
		return c, nil
	}
	return nil, errors.New("no cluster specified. Pass a scenario file, --nodes, --primaries or --slot-ranges")
}

// slotStatsFields maps each quantity to its field for [evidence.Evidence.SlotUsage].
var slotStatsFields = map[operator.LoadMetric]string{
	operator.ByCPU: "cpu-usec", operator.ByBytes: "memory-bytes", operator.ByKeys: "key-count",
	operator.ByCommands: "commands",
}

// usage returns the load on each slot, or nil if it is unknown.
func (in *Input) usage(ctx context.Context, by operator.LoadMetric) (*migration.SlotUsage, error) {
	switch {
	case in.Load != nil:
		return in.Load.SlotUsage(slotStatsFields[by], in.RecordedCPU)
	case in.Scenario != nil:
		usage, err := experiment.SlotLoads(ctx, in.Scenario, in.Scenario.Baseline(), by)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return nil, &SimulationError{err}
		}
		hasTraffic := len(in.Scenario.Strategies[in.Scenario.Baseline()].Settings.Workloads) > 0
		if hasTraffic && (by == operator.ByCPU || by == operator.ByCommands) && *usage == (migration.SlotUsage{}) {
			return nil, fmt.Errorf("%s: %w", in.Scenario.File, capacity.ErrNoOperations)
		}
		return usage, nil
	case in.Nodes != nil && (in.By != "" || in.Nodes.HasSlotLoad() && in.Nodes.CoversAllPrimaries()):
		return in.Nodes.SlotUsage(slotStatsFields[by], in.RecordedCPU)
	case in.By != "":
		return nil, errors.New("--by requires a scenario file or --slot-stats")
	}
	return nil, nil
}

// name returns the display name of a primary.
func (t *Topology) name(n slots.Owner) string { return t.cluster.Primaries[n].Name }

// find returns the primary that the value of a flag refers to.
func (t *Topology) find(flag, value string) (slots.Owner, error) {
	n, err := t.cluster.Find(value)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", flag, err)
	}
	return n, nil
}
