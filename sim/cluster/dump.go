package cluster

import (
	"cmp"
	"slices"

	"hotslot/sim"
	"hotslot/sim/fault"
)

// A Dump is an introspection command that a node is sent at an instant.
type Dump struct {
	At   sim.Time
	Node fault.Place
	What string // one of Dumps
}

// Dumps returns the introspection commands.
func Dumps() []string {
	return []string{"cluster info", "cluster nodes", "cluster slots", "cluster shards", "info replication",
		"info commandstats", "slowlog get", "hotkeys", "bigkeys", "cluster slot-stats slotsrange 0 16383",
		"cluster slot-stats orderby cpu-usec limit 10"}
}

// A Dumped is the answer to a Dump.
type Dumped struct {
	Dump
	Name string // of the node
	Text string
}

// noAnswer and paused stand for the answer of a node whose process does not run, or is paused.
const (
	noAnswer = "no answer: the process does not run\r\n"
	paused   = "no answer: the process is paused\r\n"
)

// dumpUntil runs to an instant, and sends the introspection commands that are due before.
func (cl *Cluster) dumpUntil(end sim.Time) {
	for len(cl.asking) > 0 && cl.asking[0].At <= end {
		d := cl.asking[0]
		cl.asking = cl.asking[1:]
		cl.Sched.Run(d.At)
		cl.dump(d)
	}
	cl.Sched.Run(end)
}

// inOrder returns dumps by their instants.
func inOrder(dumps []Dump) []Dump {
	dumps = slices.Clone(dumps)
	slices.SortStableFunc(dumps, func(a, b Dump) int { return cmp.Compare(a.At, b.At) })
	return dumps
}

// neverAsked answers the dumps that are due after the end of the run.
func (cl *Cluster) neverAsked() {
	for _, d := range cl.asking {
		cl.Dumped = append(cl.Dumped, Dumped{Dump: d, Name: "nobody", Text: "no answer: the run is over by then\r\n"})
	}
}

// dump sends an introspection command to its nodes.
func (cl *Cluster) dump(d Dump) {
	ids := cl.where.NodesAt([]fault.Place{d.Node})
	for _, id := range ids {
		text := noAnswer
		if n := cl.Nodes[id]; n.Awake() {
			text = n.Info(d.At, d.What)
		} else if n.Up() {
			text = paused
		}
		cl.Dumped = append(cl.Dumped, Dumped{Dump: d, Name: cl.NodeName(id), Text: text})
	}
	if len(ids) == 0 {
		cl.Dumped = append(cl.Dumped, Dumped{Dump: d, Name: "nobody", Text: "no answer: there is no such node\r\n"})
	}
}
