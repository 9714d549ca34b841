package gossip

import (
	"slices"

	"hotslot/sim/resp"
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
		} else if primaryID := s.peer[node].primary; primaryID != slots.None &&
			s.ListsNode(wire.ClusterSlots, node, f) {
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

// ClusterSlots returns the reply to CLUSTER SLOTS in Redis 7.0 format (clusterReplyMultiBulkSlots),
// with the types of package resp. It omits failed replicas and, depending on the version, replicas
// without data.
func (s *State) ClusterSlots(f *ReplStatus) []any {
	reply := []any{}
	for r, owner := range s.table.All {
		if owner != slots.None {
			entry := []any{int64(r.First), int64(r.Last)}
			for i, node := range s.shardOf(owner) {
				if i == 0 || s.ListsNode(wire.ClusterSlots, node, f) {
					name := &s.env.Names[node]
					entry = append(entry, []any{name.Host, int64(name.Port), s.id(node), resp.Map{}})
				}
			}
			reply = append(reply, entry)
		}
	}
	return reply
}

// ClusterShards returns the reply to CLUSTER SHARDS in Redis 7.0 format (clusterReplyShards),
// with the types of package resp.
func (s *State) ClusterShards(f *ReplStatus) []any {
	reply := []any{}
	for _, primary := range s.roster {
		if !s.isPrimary(primary) {
			continue
		}
		bounds, nodes := []any{}, []any{}
		for _, r := range slots.Ranges(s.table, primary) {
			bounds = append(bounds, int64(r.First), int64(r.Last))
		}
		for _, node := range s.shardOf(primary) {
			nodes = append(nodes, s.nodeDetails(node, f))
		}
		reply = append(reply, resp.Map{"slots", bounds, "nodes", nodes})
	}
	return reply
}

// nodeDetails returns node's fields in the CLUSTER SHARDS reply (addNodeDetailsToShardReply).
func (s *State) nodeDetails(node slots.Owner, f *ReplStatus) resp.Map {
	role := "master"
	health := "online"
	offset := s.offsetOf(node, f)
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
	return resp.Map{"id", s.id(node), "port", int64(name.Port), "ip", name.Host, "endpoint", name.Host,
		"role", role, "replication-offset", int64(offset), "health", health}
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
