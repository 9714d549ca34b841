// Package migration models how hash slots move between the primaries of a Redis or Valkey
// cluster: choosing the slots, transferring their keys, and repairing an interrupted move.
//
// The package has no clock and performs no I/O. Its types are state machines that callers
// drive: package operator plays the role of redis-cli, and package node that of the server.
//
// # Planning
//
// A planner takes a [Layout], which says who owns each slot, and returns a [Plan], an
// ordered list of moves. [Reshard], [Rebalance], [Drain] and [DrainTo] work with slot
// counts and reproduce the exact moves of redis-cli (clusterManagerCommandReshard and
// clusterManagerCommandRebalance in redis-cli.c). [Algorithm] can instead select the behavior of
// redis-trib.rb in Redis 3 or 4, or a fair variant that has no rounding errors.
//
// [Hottest], [Isolate] and [Balance] work with the load on each slot, given as a
// [SlotUsage]. They have no counterpart in redis-cli.
//
// # Key-by-key migration
//
// A [Mover] generates the commands that move one slot (clusterManagerMoveSlot). It marks the
// slot as importing and migrating, alternates GETKEYSINSLOT and MIGRATE until the slot is
// empty, and announces the new owner. Each command and its reply are held in an [AdminCommand]. On
// the source node, a [Transfer] tracks the MIGRATE call that is blocking the main thread.
//
// An interrupted move leaves the slot open, with its keys split between two nodes. A [Fixer]
// repairs such slots the way redis-cli --cluster fix does.
//
// # Atomic migration
//
// Valkey 9 (cluster_migrateslots.c) and Redis 8.4 (cluster_asm.c) can move many slots at
// once. The source sends a snapshot, streams the writes made since, and pauses writes
// briefly to hand over ownership. A [Task] describes one such migration, an [AtomicMover]
// starts and polls it, and an [Atomic] implements the protocol on each node.
//
// # Limitations
//
// Values are modeled only by their size. A Fixer therefore cannot compare two copies of a
// key as redis-cli does, and always overwrites the one on the target.
package migration
