// Package gossip models the Redis Cluster control plane as seen by a single node: heartbeats,
// failure detection (PFAIL and FAIL), slot ownership and epochs, elections, manual failover,
// and replica migration.
//
// # Usage
//
// A [State] holds one node's view of the cluster. It is a pure state machine with no clock,
// network or goroutines of its own. Create one per node with [New], passing an [Env] that all
// nodes share and a [Layout] that describes the initial cluster. Then drive it as the Redis
// event loop would:
//
//   - Call [State.Tick] every 100 ms (clusterCron).
//   - Call [State.Receive] for each [Packet] that arrives on the cluster bus.
//   - Call [State.BeforeSleep] at the end of an event loop cycle if [State.Pending] is true.
//
// Each call takes the current time and the node's replication status ([ReplStatus]) and appends its
// results to an [Out]: packets to send, actions such as opening a link or promoting the node,
// and timeline events. The caller is responsible for carrying them out. Other methods execute
// CLUSTER subcommands, such as [State.SetSlot], or format their replies, such as
// [State.ClusterNodes].
//
// # Versions
//
// The code follows cluster.c in Redis 3.0 to 7.2, and cluster_legacy.c in Redis 8 and Valkey 8
// and 9, function by function. A name in parentheses in a comment refers to the corresponding
// function or field there. [versions.Behavior] captures the differences between versions.
//
// # Limitations
//
// The package does not model reused addresses, hostnames, node ID changes (CLUSTER RESET
// HARD), module messages, or shard channels in a migrating slot.
//
// Nodes are identified by index, so a node's identity is known even before its handshake
// completes. Redis iterates over nodes in hash table order, which differs between processes; a
// State iterates in index order.
package gossip
