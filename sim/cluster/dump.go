package cluster

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/node"
)

// A Dump is an introspection command to send to the selected nodes at a given time.
type Dump struct {
	At      sim.Time
	Node    fault.Selector
	Command string // one of the commands that DumpCommands returns

	// For is how long "monitor" records; 0 means 100 ms. Like every dump, and unlike the
	// monitor event, it costs the node nothing.
	For time.Duration
}

// DumpCommands returns the supported introspection commands.
func DumpCommands() []string {
	return []string{
		"cluster info", "cluster nodes", "cluster slots", "cluster shards", "config get *", "info", "info all",
		"info clients", "info commandstats", "info cpu", "info errorstats", "info keyspace", "info memory",
		"info replication",
		"info stats", "monitor", "slowlog get", "slowlog get 128", "hotkeys", "bigkeys",
		"cluster slot-stats slotsrange 0 16383",
		"cluster slot-stats orderby cpu-usec limit 10", "cluster slot-stats orderby cpu-usec limit 100",
	}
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
		cl.DumpReplies = append(cl.DumpReplies, DumpReply{
			Dump: d,
			Name: "(none)",
			Text: "no reply: the run has already ended\r\n",
		})
	}
	cl.pendingDumps = nil
}

// dump sends d to the nodes it selects and records their replies.
func (cl *Cluster) dump(d Dump) {
	ids := cl.hosts.NodesAt([]fault.Selector{d.Node})
	for _, id := range ids {
		text := replyNotRunning
		if n := cl.Nodes[id]; n.Awake() && d.Command == "monitor" {
			text = "OK\n"
			cl.recordMonitor(n, d, len(cl.DumpReplies))
		} else if n.Awake() {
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

// recordMonitor makes the commands that n executes during d the text of the reply with the given index.
func (cl *Cluster) recordMonitor(n *node.Node, d Dump, index int) {
	var text strings.Builder
	text.WriteString("OK\n")
	n.AddTap(&node.Tap{Until: d.At.Add(cmp.Or(d.For, 100*time.Millisecond)), Line: func(line string) {
		text.WriteString(line)
		text.WriteByte('\n')
		cl.DumpReplies[index].Text = text.String()
	}})
}
