package operator

import (
	"errors"
	"fmt"
	"slices"

	"hotslot/sim"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// A Task is what an operator is asked to do with slots.
type Task struct {
	Event  string // of the scenario
	Number int    // of that event
	Method Method
	Tool   migration.Tool
	Pace   Pace
	Selection

	// Nodes are those that get slots or, for Drain, give them away. Others are the other side: those that give
	// (Reshard) or get them (Drain); empty: all.
	Nodes, Others []slots.Owner
	Ranges        []slots.Range // MoveSlots; Isolate: of one slot
	WeightOf      func(slots.Owner) migration.Decimal
}

// A Method says which slots go where.
type Method string

// The methods.
const (
	MoveSlots Method = "move-slots" // Ranges go to the node
	Reshard   Method = "reshard"    // redis-cli --cluster reshard to the node, from Others or from all
	Rebalance Method = "rebalance"  // redis-cli --cluster rebalance
	Drain     Method = "drain"      // all slots of Nodes go away, to Others if that names one
	ScaleOut  Method = "scale-out"  // Nodes, which have just joined, are filled
	Hottest   Method = "hottest"    // the hottest slots go from the busiest to the idlest node
	Isolate   Method = "isolate"    // the slot of Ranges gets a node of its own
	Balance   Method = "balance"    // the load is balanced with few moves
	Fix       Method = "fix"        // redis-cli --cluster fix: open slots are closed, lost ones are given an owner
)

// Moves reports whether a method of that name moves slots.
func Moves(name string) bool {
	return slices.Contains([]Method{MoveSlots, Reshard, Rebalance, Drain, ScaleOut, Hottest, Isolate, Balance, Fix},
		Method(name))
}

// A Selection says which slots an operator moves.
type Selection struct {
	Count     int                   // reshard, scale-out: slots to a node; hottest: moves at most
	Balancing migration.Rebalancing // rebalance, drain, scale-out without Count; its weights come from Task.WeightOf
	By        Quantity              // hottest, isolate, balance: what counts as load
	Within    migration.Decimal     // balance: per cent above the mean that a node may be
}

// Quantity is what load is measured in.
type Quantity string

// The quantities. Commands and work are those since the run began.
const (
	ByWork     Quantity = "cpu"      // time that commands took
	ByCommands Quantity = "commands" // how many there were
	ByBytes    Quantity = "bytes"    // that keys take
	ByKeys     Quantity = "keys"     // how many there are
)

// Quantities returns the quantities.
func Quantities() []Quantity { return []Quantity{ByWork, ByCommands, ByBytes, ByKeys} }

// Do begins a task. Its outcome is in Migrations.
func (o *Operator) Do(now sim.Time, t *Task) {
	if t.Method == Fix {
		o.fix(now, t)
		return
	}
	plan, err := o.plan(t)
	if err == nil && plan.Outcome == migration.Endless {
		err = errors.New("by these rules nobody is short of a slot, and the tool never comes to an end")
	}
	if err != nil {
		o.Refuse(now, t, err.Error())
		return
	}
	o.start(now, t, plan)
}

// plan returns which slots a task moves, or why the tool does not make a plan.
func (o *Operator) plan(t *Task) (*migration.Plan, error) {
	l := o.layout()
	if t.Method == MoveSlots {
		return movesTo(l, t.Ranges, t.Nodes[0]), nil
	}
	if err := o.checkOpen(l.Nodes); err != nil {
		return nil, err
	}
	switch t.Method {
	case Reshard:
		return migration.Reshard(l, t.Others, t.Nodes[0], t.Count)
	case ScaleOut:
		if t.Count == 0 {
			return migration.Rebalance(l, t.balancing(l))
		}
		return fillEach(l, t.Nodes, t.Count)
	case Drain:
		if len(t.Others) > 0 {
			return migration.DrainTo(l, t.Nodes, t.Others[0])
		}
		return migration.Drain(l, t.Nodes, t.balancing(l))
	case Hottest:
		return migration.Hottest(l, o.usage(t.By), t.Count)
	case Isolate:
		return migration.Isolate(l, o.usage(t.By), t.Ranges[0].First)
	case Balance:
		return migration.Balance(l, o.usage(t.By), t.Within)
	default:
		return migration.Rebalance(l, t.balancing(l))
	}
}

// layout returns what redis-cli sees of the cluster: its primaries, and who owns the slots as most nodes believe.
func (o *Operator) layout() *migration.Layout {
	l := &migration.Layout{Owners: new(slots.Table), Nodes: o.Primaries()}
	for slot := range l.Owners {
		l.Owners[slot] = o.OwnerOf(slots.Slot(slot))
	}
	return l
}

// checkOpen reports a slot that is open, with which redis-cli does not go on (clusterManagerCheckCluster).
func (o *Operator) checkOpen(primaries []slots.Owner) error {
	for _, id := range primaries {
		if open := o.Nodes[id].State().Open(); len(open) > 0 {
			return fmt.Errorf("slot %d is open at %s", open[0].Slot, o.NodeName(int(id)))
		}
	}
	return nil
}

// balancing returns how slots are to be balanced, with the weights of the nodes.
func (t *Task) balancing(l *migration.Layout) migration.Rebalancing {
	b := t.Balancing
	b.Weights = nil
	for _, node := range l.Nodes {
		b.Weights = append(b.Weights, t.WeightOf(node))
	}
	return b
}

// usage returns what each slot costs.
func (o *Operator) usage(by Quantity) *migration.SlotUsage {
	usage := new(migration.SlotUsage)
	for slot := range usage {
		m, early := &o.Meter.Slots[slot], &o.Meter.Early[slot]
		switch by {
		case ByCommands:
			usage[slot] = int64(m.Commands + early.Commands)
		case ByBytes:
			usage[slot] = o.Keys.SlotBytes[slot]
		case ByKeys:
			usage[slot] = int64(len(o.Index.In(slots.Slot(slot))))
		default:
			usage[slot] = int64(m.Work + early.Work)
		}
	}
	return usage
}

// movesTo returns a plan that brings ranges of slots to a node, from whoever owns them.
func movesTo(l *migration.Layout, ranges []slots.Range, target slots.Owner) *migration.Plan {
	p := new(migration.Plan)
	for slot := range slots.In(ranges...) {
		if owner := l.Owners[slot]; owner != slots.None && owner != target {
			p.Move(slot, owner, target)
		}
	}
	return p
}

// fillEach reshards so many slots to each of some nodes, from all who had some before.
func fillEach(l *migration.Layout, targets []slots.Owner, count int) (*migration.Plan, error) {
	sources := slices.DeleteFunc(slices.Clone(l.Nodes), func(n slots.Owner) bool { return slices.Contains(targets, n) })
	all := new(migration.Plan)
	for _, target := range targets {
		p, err := migration.Reshard(l, sources, target, count)
		if err != nil {
			return nil, err
		}
		if l, err = l.After(p); err != nil {
			return nil, err
		}
		all.Moves = append(all.Moves, p.Moves...)
	}
	return all, nil
}

// KnownToAll reports whether a node and all primaries know each other, and it takes the
// cluster to be up and knows whose the slots are.
func (o *Operator) KnownToAll(node slots.Owner) bool {
	view := o.Nodes[node].View()
	if !o.Nodes[node].State().OK() || slices.Contains(view[:], slots.None) {
		return false
	}
	for _, other := range o.Primaries() {
		if other != node && (!o.Nodes[other].State().Knows(node) || !o.Nodes[node].State().Knows(other)) {
			return false
		}
	}
	return true
}
