package gossip

import (
	"slices"
	"strconv"
	"strings"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A TopologySize is the size of what a node tells clients of the cluster.
type TopologySize struct {
	Nodes     int // that are known
	Primaries int // of them, those that own slots
	Ranges    int // of consecutive slots with the same owner
	Listed    int // nodes in CLUSTER SLOTS: for each range its owner, and the replicas that are listed
}

// TopologySize counts what the replies to CLUSTER SLOTS, SHARDS and NODES contain.
func (s *State) TopologySize(f *Facts) TopologySize {
	if s.runs == nil {
		s.runs = make([]int, s.count())
		slots.Runs(s.table, s.runs)
	}
	var c TopologySize
	for _, node := range s.roster {
		c.Nodes++
		if runs := s.runs[node]; runs > 0 {
			c.Primaries++
			c.Ranges += runs
			c.Listed += runs
		} else if of := s.peer[node].of; of != slots.None && s.Lists(wire.ClusterSlots, node, f) {
			c.Listed += s.runs[of]
		}
	}
	return c
}

// Lists reports whether CLUSTER SLOTS, SHARDS or NODES shows a node as usable.
func (s *State) Lists(c wire.Command, node slots.Owner, f *Facts) bool {
	hides := c == wire.ClusterShards || c == wire.ClusterSlots && s.env.ClusterSlotsOmitsEmpty
	return !s.failed(node) && (s.isPrimary(node) || !hides || s.offsetOf(node, f) != 0)
}

// ClusterSlots returns the reply to CLUSTER SLOTS of Redis 7.0 as redis-cli writes it to a pipe: each value on a line,
// an empty list as an empty line (clusterReplyMultiBulkSlots). Replicas without data, or that have failed, are not in
// it.
func (s *State) ClusterSlots(f *Facts) string {
	var lines []string
	for r, owner := range s.table.All {
		if owner != slots.None {
			lines = append(lines, strconv.Itoa(int(r.First)), strconv.Itoa(int(r.Last)))
			for i, node := range s.shardOf(owner) {
				if i == 0 || s.Lists(wire.ClusterSlots, node, f) {
					name := &s.env.Names[node]
					lines = append(lines, name.Host, strconv.Itoa(name.Port), s.id(node), "")
				}
			}
		}
	}
	return join(lines)
}

// ClusterShards returns the reply to CLUSTER SHARDS of Redis 7.0 to a client of
// RESP2, as redis-cli writes it to a pipe (clusterReplyShards).
func (s *State) ClusterShards(f *Facts) string {
	var lines []string
	for _, primary := range s.roster {
		if !s.isPrimary(primary) {
			continue
		}
		lines = append(lines, "slots")
		ranges := slots.Ranges(s.table, primary)
		for _, r := range ranges {
			lines = append(lines, strconv.Itoa(int(r.First)), strconv.Itoa(int(r.Last)))
		}
		if len(ranges) == 0 {
			lines = append(lines, "")
		}
		lines = append(lines, "nodes")
		for _, node := range s.shardOf(primary) {
			lines = append(lines, s.details(node, f)...)
		}
	}
	return join(lines)
}

// details returns a node as in CLUSTER SHARDS (addNodeDetailsToShardReply).
func (s *State) details(node slots.Owner, f *Facts) []string {
	role, health, offset := "master", "online", s.offsetOf(node, f)
	if !s.isPrimary(node) {
		role = "replica"
	}
	switch {
	case s.failed(node):
		health = "fail"
	case role == "replica" && offset == 0:
		health = "loading"
	}
	name := &s.env.Names[node]
	return []string{"id", s.id(node), "port", strconv.Itoa(name.Port), "ip", name.Host, "endpoint", name.Host,
		"role", role, "replication-offset", strconv.FormatUint(offset, 10), "health", health}
}

// shardOf returns a primary and its replicas (clusterGetNodesServingMySlots).
func (s *State) shardOf(primary slots.Owner) []slots.Owner {
	return slices.AppendSeq([]slots.Owner{primary}, s.replicasOf(primary))
}

// offsetOf returns a node's replication offset: that of its last packet, or this node's own.
func (s *State) offsetOf(node slots.Owner, f *Facts) uint64 {
	if node == s.self {
		return f.Offset
	}
	return s.peer[node].offset
}

func join(lines []string) string { return strings.Join(lines, "\n") + "\n" }
