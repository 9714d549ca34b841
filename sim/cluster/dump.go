package cluster

import (
	"cmp"
	"slices"

	"hotslot/sim"
	"hotslot/sim/fault"
)

// A Dump is an introspection command to send to the selected nodes at a given time.
type Dump struct {
	At      sim.Time
	Node    fault.Selector
	Command string // one of the commands that DumpCommands returns
}

// DumpCommands returns the supported introspection commands.
func DumpCommands() []string {
	return []string{"cluster info", "cluster nodes", "cluster slots", "cluster shards", "info replication",
		"info commandstats", "slowlog get", "hotkeys", "bigkeys", "cluster slot-stats slotsrange 0 16383",
		"cluster slot-stats orderby cpu-usec limit 10"}
}

// A DumpReply is one node's reply to a Dump.
type DumpReply struct {
	Dump
	Name string // node name, or "(none)" if the command reached no node
	Text string
}

// Placeholder replies for nodes that cannot respond.
const (
	replyNotRunning = "no reply: the process is not running\r\n"
	replyPaused     = "no reply: the process is paused\r\n"
)

// dumpUntil advances the simulation to the given time, sending each pending dump
// at its scheduled time.
func (cl *Cluster) dumpUntil(end sim.Time) {
	for len(cl.pendingDumps) > 0 && cl.pendingDumps[0].At <= end {
		d := cl.pendingDumps[0]
		cl.pendingDumps = cl.pendingDumps[1:]
		cl.Sched.Run(d.At)
		cl.dump(d)
	}
	cl.Sched.Run(end)
}

// sortedByTime returns a copy of dumps sorted by time.
func sortedByTime(dumps []Dump) []Dump {
	dumps = slices.Clone(dumps)
	slices.SortStableFunc(dumps, func(a, b Dump) int { return cmp.Compare(a.At, b.At) })
	return dumps
}

// recordUnsentDumps records a placeholder reply for each dump scheduled after the end of
// the run.
func (cl *Cluster) recordUnsentDumps() {
	for _, d := range cl.pendingDumps {
		cl.DumpReplies = append(cl.DumpReplies, DumpReply{Dump: d, Name: "(none)", Text: "no reply: the run has already ended\r\n"})
	}
}

// dump sends d to the nodes it selects and records their replies.
func (cl *Cluster) dump(d Dump) {
	ids := cl.hosts.NodesAt([]fault.Selector{d.Node})
	for _, id := range ids {
		text := replyNotRunning
		if n := cl.Nodes[id]; n.Awake() {
			text = n.Info(d.At, d.Command)
		} else if n.Up() {
			text = replyPaused
		}
		cl.DumpReplies = append(cl.DumpReplies, DumpReply{Dump: d, Name: cl.NodeName(id), Text: text})
	}
	if len(ids) == 0 {
		cl.DumpReplies = append(cl.DumpReplies, DumpReply{Dump: d, Name: "(none)", Text: "no reply: no such node\r\n"})
	}
}
