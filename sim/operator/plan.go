package operator

import (
	"errors"
	"fmt"
	"slices"

	"hotslot/sim"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// A Task is a request for the operator to move or repair slots.
type Task struct {
	Event  string // name of the scenario event
	Number int    // index of the scenario event
	Method Method
	Tool   migration.Tool
	Pace   Pace
	Selection

	// Nodes lists the nodes that receive the slots or, for Drain, give them up. Others
	// lists the sources for Reshard or the target for Drain; if it is nil, all other
	// primaries are used.
	Nodes, Others []slots.Owner
	Ranges        []slots.Range // slots to move, or the single slot to isolate
	WeightOf      func(slots.Owner) migration.Decimal
}

// A Method is a way of choosing which slots move where.
type Method string

// Supported methods.
const (
	MoveSlots Method = "move-slots"     // move the slots in Task.Ranges to Task.Nodes[0]
	Reshard   Method = "reshard"        // redis-cli --cluster reshard from Task.Others to Task.Nodes[0]
	Rebalance Method = "rebalance"      // redis-cli --cluster rebalance
	Drain     Method = "drain"          // move all slots off Task.Nodes, to Task.Others[0] if it is set
	ScaleOut  Method = "scale-out"      // move slots to the newly joined nodes in Task.Nodes
	Hottest   Method = "move-hot-slots" // move the hottest slots from the busiest node to the idlest
	Isolate   Method = "isolate-slot"   // give the slot in Task.Ranges a dedicated node
	Balance   Method = "balance-load"   // even out the load with few moves
	Fix       Method = "cluster-fix"    // redis-cli --cluster fix
)

// A Selection holds the planning parameters of a [Task]. Each method uses only some of
// them.
type Selection struct {
	Count     int                        // slots per target for Reshard and ScaleOut; move limit for Hottest
	Balancing migration.RebalanceOptions // for Rebalance, Drain, and ScaleOut without Count; weights come from the Task
	By        LoadMetric                 // load metric for Hottest, Isolate and Balance
	Tolerance migration.Decimal          // for Balance, the percentage by which a node may exceed the mean
}

// LoadMetric is a measure of the load on a slot.
type LoadMetric string

// Load metrics. CPU time and command counts are cumulative from the start of the run.
const (
	ByCPU      LoadMetric = "cpu"      // command execution time
	ByCommands LoadMetric = "commands" // number of commands
	ByBytes    LoadMetric = "bytes"    // size of the keys and their values
	ByKeys     LoadMetric = "keys"     // number of keys
)

// LoadMetrics returns all valid [LoadMetric] values.
func LoadMetrics() []LoadMetric { return []LoadMetric{ByCPU, ByCommands, ByBytes, ByKeys} }

// Start plans and starts t. The outcome, including any planning error, is reported by
// [Operator.Migrations].
func (o *Operator) Start(now sim.Time, t *Task) {
	if t.Method == Fix {
		o.fix(now, t)
		return
	}
	plan, err := o.plan(t)
	if err == nil && plan.Outcome == migration.InfiniteLoop {
		err = errors.New("the tool would loop forever because no node can receive the slots left over by rounding")
	}
	if err != nil {
		o.Refuse(now, t, err.Error())
		return
	}
	o.start(now, t, plan)
}

// plan computes the moves for t, or returns the reason that the tool would reject it.
func (o *Operator) plan(t *Task) (*migration.Plan, error) {
	if plan := o.Plans[t.Event]; plan != nil {
		return plan, nil
	}
	l := o.layout()
	if t.Method == MoveSlots {
		return planMovesTo(l, t.Ranges, t.Nodes[0]), nil
	}
	if err := o.checkOpen(l.Nodes); err != nil {
		return nil, err
	}
	switch t.Method {
	case Reshard:
		return migration.Reshard(l, t.Others, t.Nodes[0], t.Count)
	case ScaleOut:
		if t.Count == 0 {
			return migration.Rebalance(l, t.rebalanceOptions(l))
		}
		return reshardToEach(l, t.Nodes, t.Count)
	case Drain:
		if len(t.Others) > 0 {
			return migration.DrainTo(l, t.Nodes, t.Others[0])
		}
		return migration.Drain(l, t.Nodes, t.rebalanceOptions(l))
	case Hottest:
		return migration.Hottest(l, o.usage(t.By), t.Count)
	case Isolate:
		return migration.Isolate(l, o.usage(t.By), t.Ranges[0].First)
	case Balance:
		return migration.Balance(l, o.usage(t.By), t.Tolerance)
	default:
		return migration.Rebalance(l, t.rebalanceOptions(l))
	}
}

// layout returns the cluster as redis-cli sees it: the primaries and the majority view of
// slot ownership.
func (o *Operator) layout() *migration.Layout {
	l := &migration.Layout{Owners: new(slots.Table), Nodes: o.Primaries()}
	for slot := range l.Owners {
		l.Owners[slot] = o.OwnerOf(slots.Slot(slot))
	}
	return l
}

// checkOpen returns an error if any of the primaries has an open slot, because redis-cli
// refuses to run in that state (clusterManagerCheckCluster).
func (o *Operator) checkOpen(primaries []slots.Owner) error {
	for _, id := range primaries {
		if open := o.Nodes[id].GossipState().OpenSlots(); len(open) > 0 {
			return fmt.Errorf("slot %d is open at %s", open[0].Slot, o.NodeName(int(id)))
		}
	}
	return nil
}

// rebalanceOptions returns t.Balancing with a weight for each node in l.
func (t *Task) rebalanceOptions(l *migration.Layout) migration.RebalanceOptions {
	b := t.Balancing
	b.Weights = nil
	for _, node := range l.Nodes {
		b.Weights = append(b.Weights, t.WeightOf(node))
	}
	return b
}

// usage returns the load on each slot, measured by the given metric.
func (o *Operator) usage(by LoadMetric) *migration.SlotUsage {
	usage := new(migration.SlotUsage)
	for slot := range usage {
		m, early := &o.Meter.Slots()[slot], &o.Meter.WarmUpSlots()[slot]
		countedKeys, countedBytes := o.Nodes[0].DB().InitialCounted(slots.Slot(slot))
		switch by {
		case ByCommands:
			usage[slot] = int64(m.Commands + early.Commands)
		case ByBytes:
			usage[slot] = o.Keys.SlotBytes[slot] + countedBytes
		case ByKeys:
			usage[slot] = int64(len(o.Index.KeysIn(slots.Slot(slot)))) + countedKeys
		default:
			usage[slot] = int64(m.Work + early.Work)
		}
	}
	return usage
}

// planMovesTo returns a plan that moves ranges from their current owners to target. It
// skips uncovered slots.
func planMovesTo(l *migration.Layout, ranges []slots.Range, target slots.Owner) *migration.Plan {
	p := new(migration.Plan)
	for slot := range slots.In(ranges...) {
		if owner := l.Owners[slot]; owner != slots.None && owner != target {
			p.Move(slot, owner, target)
		}
	}
	return p
}

// reshardToEach plans to move the given number of slots from the other primaries
// to each target.
func reshardToEach(l *migration.Layout, targets []slots.Owner, count int) (*migration.Plan, error) {
	sources := slices.DeleteFunc(slices.Clone(l.Nodes), func(n slots.Owner) bool { return slices.Contains(targets, n) })
	all := new(migration.Plan)
	for _, target := range targets {
		p, err := migration.Reshard(l, sources, target, count)
		if err != nil {
			return nil, err
		}
		if l, err = l.Apply(p); err != nil {
			return nil, err
		}
		all.Moves = append(all.Moves, p.Moves...)
	}
	return all, nil
}

// HasJoined reports whether node has fully joined the cluster: it and all primaries know
// each other, its cluster state is ok, and it knows the owner of every slot.
func (o *Operator) HasJoined(node slots.Owner) bool {
	view := o.Nodes[node].SlotMap()
	if !o.Nodes[node].GossipState().OK() || slices.Contains(view[:], slots.None) {
		return false
	}
	for _, other := range o.Primaries() {
		if other != node && (!o.Nodes[other].GossipState().Knows(node) || !o.Nodes[node].GossipState().Knows(other)) {
			return false
		}
	}
	return true
}
