package gossip

import (
	"slices"
	"strconv"
	"strings"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A TopologySize holds the counts that determine the size of a topology reply.
type TopologySize struct {
	Nodes     int // known nodes
	Primaries int // primaries that own slots
	Ranges    int // ranges of consecutive slots with the same owner
	Listed    int // node entries in CLUSTER SLOTS: each range's owner and listed replicas
}

// TopologySize returns the counts for this node's replies to CLUSTER SLOTS, SHARDS and NODES.
func (s *State) TopologySize(f *ReplStatus) TopologySize {
	if s.rangeCounts == nil {
		s.rangeCounts = make([]int, s.count())
		slots.Runs(s.table, s.rangeCounts)
	}
	var c TopologySize
	for _, node := range s.roster {
		c.Nodes++
		if runs := s.rangeCounts[node]; runs > 0 {
			c.Primaries++
			c.Ranges += runs
			c.Listed += runs
		} else if primaryID := s.peer[node].primary; primaryID != slots.None && s.ListsNode(wire.ClusterSlots, node, f) {
			c.Listed += s.rangeCounts[primaryID]
		}
	}
	return c
}

// ListsNode reports whether the reply to c (CLUSTER SLOTS, SHARDS or NODES) shows node as usable.
func (s *State) ListsNode(c wire.Command, node slots.Owner, f *ReplStatus) bool {
	hides := c == wire.ClusterShards || c == wire.ClusterSlots && s.env.ClusterSlotsOmitsEmpty
	return !s.isFailed(node) && (s.isPrimary(node) || !hides || s.offsetOf(node, f) != 0)
}

// ClusterSlots returns the reply to CLUSTER SLOTS in Redis 7.0 format
// (clusterReplyMultiBulkSlots), as printed by redis-cli --raw: one value per line, with an
// empty line for an empty array. It omits failed replicas and, depending on the version,
// replicas without data.
func (s *State) ClusterSlots(f *ReplStatus) string {
	var lines []string
	for r, owner := range s.table.All {
		if owner != slots.None {
			lines = append(lines, strconv.Itoa(int(r.First)), strconv.Itoa(int(r.Last)))
			for i, node := range s.shardOf(owner) {
				if i == 0 || s.ListsNode(wire.ClusterSlots, node, f) {
					name := &s.env.Names[node]
					lines = append(lines, name.Host, strconv.Itoa(name.Port), s.id(node), "")
				}
			}
		}
	}
	return joinLines(lines)
}

// ClusterShards returns the RESP2 reply to CLUSTER SHARDS in Redis 7.0 format
// (clusterReplyShards), as printed by redis-cli --raw.
func (s *State) ClusterShards(f *ReplStatus) string {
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
			lines = append(lines, s.nodeDetails(node, f)...)
		}
	}
	return joinLines(lines)
}

// nodeDetails returns node's fields in the CLUSTER SHARDS reply (addNodeDetailsToShardReply).
func (s *State) nodeDetails(node slots.Owner, f *ReplStatus) []string {
	role, health, offset := "master", "online", s.offsetOf(node, f)
	if !s.isPrimary(node) {
		role = "replica"
	}
	switch {
	case s.isFailed(node):
		health = "fail"
	case role == "replica" && offset == 0:
		health = "loading"
	}
	name := &s.env.Names[node]
	return []string{"id", s.id(node), "port", strconv.Itoa(name.Port), "ip", name.Host, "endpoint", name.Host,
		"role", role, "replication-offset", strconv.FormatUint(offset, 10), "health", health}
}

// shardOf returns primary followed by its replicas (clusterGetNodesServingMySlots).
func (s *State) shardOf(primary slots.Owner) []slots.Owner {
	return slices.AppendSeq([]slots.Owner{primary}, s.replicasOf(primary))
}

// offsetOf returns node's replication offset. This node's own offset comes from f,
// and any other node's comes from its last packet.
func (s *State) offsetOf(node slots.Owner, f *ReplStatus) uint64 {
	if node == s.self {
		return f.Offset
	}
	return s.peer[node].offset
}

func joinLines(lines []string) string { return strings.Join(lines, "\n") + "\n" }
