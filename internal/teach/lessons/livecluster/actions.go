package livecluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/page/figure"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/operator"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// readerWorkload is the number of the workload that sends the reader's commands: the last that is not reserved.
const readerWorkload = wire.PushWorkload - 1

// maxKeys is the number of keys that a node has room for in the picture.
const maxKeys = 6

// Configure implements [experiment.Outside]. It replaces the scenario's events with the reader's faults, and adds
// a workload for the reader's commands.
func (r *run) Configure(c *cluster.Config) {
	c.StopAt = r.end.Add(frameInterval)
	// There is always an event. Otherwise, the first action would change how the time before it is simulated.
	first := fault.Event{Do: fault.DoHeal}
	if r.move != nil {
		first = *r.move
	}
	first.When = fault.When{After: "the reader"} // This never triggers it.
	c.Events = []fault.Event{first}
	for _, a := range r.Actions {
		c.Events = r.addFault(c.Events, a)
	}

	for _, line := range r.spec.Send {
		command, err := parseCommand(line, &c.Keys)
		if err != nil {
			r.err = fmt.Errorf("send: %w", err)
			return
		}
		r.commands = append(r.commands, command)
	}
	for _, a := range r.Actions {
		if a.Do == figure.Send {
			r.reader.sent = append(r.reader.sent, r.commands[slices.Index(r.spec.Send, a.On)])
			r.reader.due = append(r.reader.due, sim.Time(a.At))
		}
	}
	c.Workloads = append(c.Workloads, client.Workload{Name: "reader", Number: readerWorkload,
		Source: &r.reader, Arrivals: &r.reader, Batch: client.Batching{Split: c.Client.Split}})
}

// Drive implements [experiment.Outside]. It does nothing, because a run advances its cluster itself.
func (r *run) Drive(context.Context, *cluster.Cluster) error { return nil }

// addFault returns events with the effect of a, if a begins or ends a fault.
func (r *run) addFault(events []fault.Event, a figure.Action) []fault.Event {
	node := fault.Selector{Kind: fault.AtPrimary, I: slices.Index(r.names, a.On)}
	if node.I >= numShards {
		node = fault.Selector{Kind: fault.AtReplica, I: node.I - numShards}
	}
	lasts := func(e fault.Event) bool { return e.Do.Has(fault.CausesOutage) && e.Nodes[0] == node && e.For == 0 }
	switch a.Do {
	case figure.Restore:
		for i := range events {
			if lasts(events[i]) {
				events[i].For = sim.Time(a.At).Sub(events[i].When.At)
			}
		}
	case figure.Kill, figure.Isolate:
		do := map[string]fault.Do{figure.Kill: fault.DoKill, figure.Isolate: fault.DoPartition}[a.Do]
		if !slices.ContainsFunc(events, func(e fault.Event) bool { return e.Do == do && lasts(e) }) {
			events = append(events, fault.Event{Name: fmt.Sprint("action ", len(events)), Do: do,
				When: fault.When{At: sim.Time(a.At)}, Nodes: []fault.Selector{node},
				KeepData: r.scenario.Strategies[0].Settings.Node.AppendOnly})
		}
	}
	return events
}

// A command is one of the commands that the reader can send.
type command struct {
	text string
	op   wire.Op
	keys []wire.KeyRef
}

// parseCommand parses a line such as "GET cart:1".
func parseCommand(line string, keys *keyspace.Dataset) (command, error) {
	name, args, _ := strings.Cut(line, " ")
	names := strings.Fields(args)
	c := command{text: line}
	c.op.Command, _ = wire.ParseCommand(strings.ToLower(name))
	isSingle := (name == "GET" || name == "INCR") && len(names) == 1
	if !isSingle && (name != "MGET" || len(names) < 2 || len(names) > maxKeys) {
		return c, fmt.Errorf(`%q must look like "GET key", "INCR key" or "MGET key key"`, line)
	}
	for _, name := range names {
		key := wire.Key(0)
		for int(key) < keys.Count && keys.Name(key) != name {
			key++
		}
		if int(key) == keys.Count {
			return c, fmt.Errorf("no workload has the key %q. Use a key of the scenario", name)
		}
		c.keys = append(c.keys, wire.KeyRef{Key: key, Slot: keys.Slots[key]})
	}
	c.op.Kind, c.op.Keys = c.op.Command.Kind(), uint16(len(c.keys))
	c.op.Key, c.op.Slot, c.op.ValueBytes = c.keys[0].Key, c.keys[0].Slot, keys.Values[c.keys[0].Key]
	return c, nil
}

// A reader is the workload that sends the reader's commands through the simulated client library.
type reader struct {
	sent []command  // by operation number
	due  []sim.Time // of the commands that have not been scheduled
}

// Next implements [client.Arrivals].
func (w *reader) Next() sim.Time {
	if len(w.due) == 0 {
		return sim.Never
	}
	next := w.due[0]
	w.due = w.due[1:]
	return next
}

// Op implements [client.Source].
func (w *reader) Op(n uint64, op *wire.Op) {
	*op = w.sent[n].op
	op.ID = wire.NewOpID(readerWorkload, n)
}

// Keys implements [client.Source].
func (w *reader) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	return append(buf, w.sent[op.ID.Number()].keys...)
}

// nextStep returns what the tool would do next, and a function that does it. The function is nil
// if the tool is busy or has nothing left to do, and the label then says so.
func (r *run) nextStep() (label string, take func()) {
	tool, now, slot := r.Operator, r.Sched.Now(), r.movingSlot()
	jobs := tool.Migrations()
	start := func(method operator.Method) func() {
		return func() {
			r.isRepairing = method == operator.Fix
			tool.Start(now, &operator.Task{Event: r.move.Name, Method: method, Tool: r.move.Tool,
				Nodes: []slots.Owner{r.target}, Ranges: r.move.Ranges})
		}
	}
	step := func() { tool.Step(now) }
	left := r.Nodes[r.source].DB().CountKeysInSlot(slot)
	unready := r.nodesWhere(func(node slots.Owner) bool {
		return !r.isConnected(node) || r.isOwner(node) && !r.Nodes[node].Serving()
	})
	switch {
	case tool.IsHeld() && left > 0:
		return "Move " + text.Plural(min(left, r.move.Tool.Batch), "key"), step
	case tool.IsHeld():
		return "Hand the slot over", step
	case len(jobs) > 0 && jobs[len(jobs)-1].Ended == sim.Never:
		return "Working…", nil
	case r.OpenSlots() == 0 && r.OwnerOf(slot) != r.source:
		return "Done", nil
	case unready != nil: // redis-cli would refuse to start, or fail halfway.
		return "Waiting for " + r.names[unready[0]], nil
	case r.OpenSlots() > 0:
		return "Run --cluster fix", start(operator.Fix)
	case r.move.Tool.Atomic:
		return "Migrate the slot atomically", start(operator.MoveSlots)
	}
	return "Open the slot", start(operator.MoveSlots)
}
