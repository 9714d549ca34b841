package importer

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/reports/doc"
	"hotslot/reports/text"
)

// longForkUsec is the duration from which a fork is reported and imported.
const longForkUsec = 10_000

// worstNode returns the node with the largest value of an INFO field, and that value. The
// value is 0 if no source shows the field.
func (e *Evidence) worstNode(field string) (*Node, float64) {
	value := func(n *Node) float64 { return n.latest().Numbers[field] }
	n := slices.MaxFunc(e.Nodes, func(a, b *Node) int { return cmp.Compare(value(a), value(b)) })
	return n, value(n)
}

// symptoms describes problems that INFO shows and that a run of the scenario does not
// reproduce. Each finding names only the worst node.
func (d *Draft) symptoms() (all []doc.Line) {
	e := d.Evidence
	for _, s := range []struct{ field, failure string }{
		{"rdb_last_bgsave_status", "the last snapshot of %s failed, so it rejects writes if it has save rules and stop-writes-on-bgsave-error is on"},
		{"aof_last_write_status", "the last AOF write of %s failed, so it rejects writes"},
	} {
		if i := slices.IndexFunc(e.Nodes, func(n *Node) bool { return n.Server != nil && n.Fields[s.field] == "err" }); i >= 0 {
			all = append(all, newFinding("DISK", s.failure+". Check its log", d.label(e.Nodes[i])))
		}
	}
	if n, delayed := e.worstNode("aof_delayed_fsync"); delayed > 0 {
		all = append(all, newFinding("DISK", "an AOF fsync on %s has taken more than 2 seconds, which can block the node. "+
			"That has happened %s since startup. The scenario's disk does not stall", d.label(n), text.Plural(int64(delayed), "time")))
	}
	if n, usec := e.worstNode("latest_fork_usec"); usec >= longForkUsec {
		line := fmt.Sprintf("the last fork blocked %s for %s", d.label(n), formatDuration(usec))
		if v := n.latest().Numbers; v["total_forks"] > 1 && v["uptime_in_seconds"] > 0 {
			line += ", and it forks " + formatFrequency(v["total_forks"]/v["uptime_in_seconds"])
		}
		if slices.ContainsFunc(d.settings["node"], func(l entry) bool { return l.name == "save" }) {
			line += ". The scenario takes snapshots, but the latency in this report omits them"
		} else {
			line += ". The simulated latency omits snapshots unless you set node.save"
		}
		all = append(all, doc.Line{Label: "FORK", Text: line})
	}
	if n, syncing := e.worstNode(syncingReplicas); syncing > 0 {
		all = append(all, newFinding("FULL SYNC", "%s has %s in the middle of a full sync. The scenario starts with all replicas in sync",
			d.label(n), text.Plural(syncing, "replica")))
	}
	const usualSyncs = 10 // per replica, allowing for restarts
	if n, syncs := e.worstNode("sync_full"); syncs > usualSyncs*max(1, n.latest().Numbers["connected_slaves"]) {
		all = append(all, newFinding("FULL SYNC", "%s has served %s full syncs since startup. Unless replicas restarted that often, "+
			"check repl-backlog-size and client-output-buffer-limit", d.label(n), text.Integer(syncs)))
	}
	if n, rejected := e.worstNode("rejected_connections"); rejected > 0 {
		all = append(all, newFinding("REJECTED", "%s has rejected %s since startup. Check maxclients", d.label(n), text.Plural(int64(rejected), "connection")))
	}
	if nodes := e.measuredNodes(); len(nodes) > 0 {
		const minAccepts = 10 // per second
		n := slices.MaxFunc(nodes, func(a, b *Node) int { return cmp.Compare(a.Load.accepts, b.Load.accepts) })
		if l := n.Load; l.accepts >= max(minAccepts, materialShare*l.Rate()) && l.accepts*l.Seconds >= minCalls {
			rate := text.Digits(l.accepts, 3) + " connections per second"
			if l.period < sinceStartup { // only the ratio of the counters is known
				rate = "a connection for every " + text.Digits(max(l.processed, l.Rate())/l.accepts, 2) + " commands"
			}
			all = append(all, newFinding("CHURN", "%s accepts %s. The scenario's clients keep their connections open", d.label(n), rate))
		}
	}
	return all
}
