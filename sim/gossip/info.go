package gossip

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// messageTypes lists the packet types that CLUSTER INFO counts, with their names, in output
// order (clusterGetMessageTypeString).
var messageTypes = []struct {
	typ  Type
	name string
}{{Ping, "ping"}, {Pong, "pong"}, {Meet, "meet"}, {Fail, "fail"}, {Publish, "publish"}, {AuthRequest, "auth-req"},
	{AuthAck, "auth-ack"}, {Update, "update"}, {MFStart, "mfstart"}, {PublishShard, "publishshard"},
	{AuthNack, "auth-nack"}}

// ClusterInfo returns the reply to CLUSTER INFO in Redis 7.0 format.
func (s *State) ClusterInfo() string {
	var b strings.Builder
	line := func(name string, value any) { fmt.Fprintf(&b, "%s:%v\r\n", name, value) }
	state := "fail"
	if s.ok {
		state = "ok"
	}
	assigned, pfail, fail := 0, 0, 0
	for _, node := range s.roster {
		owned := int(s.peer[node].numSlots)
		assigned += owned
		switch {
		case s.isFailed(node):
			fail += owned
		case s.hasFlag(node, PFAIL):
			pfail += owned
		}
	}
	line("cluster_state", state)
	line("cluster_slots_assigned", assigned)
	line("cluster_slots_ok", assigned-pfail-fail)
	line("cluster_slots_pfail", pfail)
	line("cluster_slots_fail", fail)
	line("cluster_known_nodes", len(s.roster))
	line("cluster_size", s.size)
	line("cluster_current_epoch", s.currentEpoch)
	line("cluster_my_epoch", s.shardEpoch())
	for _, dir := range []struct {
		name   string
		counts *[NumTypes]uint64
	}{{"sent", &s.Sent}, {"received", &s.Received}} {
		total := uint64(0)
		for _, m := range messageTypes {
			if n := dir.counts[m.typ]; n > 0 {
				total += n
				line("cluster_stats_messages_"+m.name+"_"+dir.name, n)
			}
		}
		line("cluster_stats_messages_"+dir.name, total)
	}
	line("total_cluster_links_buffer_limit_exceeded", s.Overruns)
	return b.String()
}

// ClusterNodes returns the reply to CLUSTER NODES in Redis 7.0 format, with the nodes in index
// order (clusterGenNodesDescription).
func (s *State) ClusterNodes() string {
	var b strings.Builder
	for _, node := range s.roster {
		p, primaryID := &s.peer[node], "-"
		epoch := p.epoch
		if !s.isPrimary(node) && p.primary != slots.None {
			primaryID, epoch = s.id(p.primary), s.peer[p.primary].epoch
		}
		link := "disconnected"
		if node == s.self || s.hasFlag(node, linked) {
			link = "connected"
		}
		name := &s.env.Names[node]
		fmt.Fprintf(&b, "%s %s:%d@%d %s %s %d %d %d %s", s.id(node), name.Host, name.Port, name.Port+busPort,
			s.flagsOf(node), primaryID, s.unixMillis(p.pingSent), s.unixMillis(s.pong[node]), epoch, link)
		if p.numSlots > 0 {
			for _, r := range slots.Ranges(s.table, node) {
				b.WriteString(" " + r.String())
			}
		}
		if node == s.self {
			b.WriteString(s.formatOpenSlots())
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// formatOpenSlots formats this node's migrating and importing slots for CLUSTER NODES.
func (s *State) formatOpenSlots() string {
	var b strings.Builder
	list := s.openSlots.listed()
	slices.SortStableFunc(list, func(a, z wire.OpenSlot) int { return int(a.Slot) - int(z.Slot) })
	for _, o := range list {
		arrow := "->-"
		if o.Importing {
			arrow = "-<-"
		}
		fmt.Fprintf(&b, " [%d%s%s]", o.Slot, arrow, s.id(o.Peer))
	}
	return b.String()
}

// busPort is the offset from a node's client port to its cluster bus port (CLUSTER_PORT_INCR).
const busPort = 10000

// id returns a node's ID in hexadecimal.
func (s *State) id(node slots.Owner) string { return fmt.Sprintf("%x", s.env.Names[node].ID) }

// flagsOf formats node's flags for CLUSTER NODES (representClusterNodeFlags).
func (s *State) flagsOf(node slots.Owner) string {
	var flags []string
	add := func(name string, on bool) {
		if on {
			flags = append(flags, name)
		}
	}
	add("myself", node == s.self)
	add("master", s.isPrimary(node))
	add("slave", !s.hasFlag(node, Primary|Handshake))
	add("fail?", s.hasFlag(node, PFAIL))
	add("fail", s.isFailed(node))
	add("handshake", s.hasFlag(node, Handshake))
	add("noaddr", s.hasFlag(node, NoAddr))
	add("nofailover", s.hasFlag(node, NoFailover))
	return strings.Join(flags, ",")
}

// unixMillis converts t to Unix milliseconds, like mstime(), or returns 0 if t is
// a placeholder rather than a real time. During the quiet period, timestamps
// advance with the clock so that pongs do not appear to age.
func (s *State) unixMillis(t millis) int64 {
	if t <= longAgo || t == farFuture {
		return 0
	}
	return Epoch + int64(min(s.now, s.env.quietUntil)/sim.Time(time.Millisecond)) + int64(t)
}
