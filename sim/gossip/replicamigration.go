package gossip

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// replicaCounts caches the replica counts that clusterCron computes on a replica.
type replicaCounts struct {
	working []uint16 // number of replicas not flagged FAIL, per primary
	most    int      // highest working count among primaries not flagged FAIL
	orphans int      // number of migration targets with slots but no working replicas
}

// countReplicas recomputes replicaCounts if it is out of date.
func (fo *failover) countReplicas() {
	if !fo.replicaCountsOutdated {
		return
	}
	fo.replicaCountsOutdated = false
	if fo.replicaCounts.working == nil {
		fo.replicaCounts.working = make([]uint16, fo.count())
	}
	working := fo.replicaCounts.working
	clear(working)
	for _, node := range fo.roster {
		if of := fo.peer[node].of; of != slots.None && of != node && !fo.failed(node) {
			working[of]++
		}
	}
	fo.replicaCounts.most, fo.replicaCounts.orphans = 0, 0
	for _, node := range fo.roster {
		if !fo.isPrimary(node) || fo.is(node, FAIL|Handshake|NoAddr) || node == fo.self {
			continue
		}
		if working[node] == 0 && fo.is(node, slotted) && fo.is(node, MigrateTo) {
			fo.replicaCounts.orphans++
		}
		fo.replicaCounts.most = max(fo.replicaCounts.most, int(working[node]))
	}
}

// migrateReplica moves this replica to an orphaned primary if it is the one that should go
// (clusterHandleSlaveMigration). That is the replica with the smallest ID among those of the
// primaries with the most working replicas.
func (fo *failover) migrateReplica() {
	mine := fo.peer[fo.self].of
	if mine == slots.None || !fo.env.AllowReplicaMigration && fo.env.MigrationOption {
		return
	}
	fo.countReplicas()
	l := &fo.replicaCounts
	if l.orphans == 0 || l.most < 2 || fo.failed(mine) || !fo.isPrimary(mine) || int(l.working[mine]) != l.most ||
		!fo.ok || fo.reachableSiblings(mine) <= fo.env.MigrationBarrier {
		return
	}
	target, candidate := slots.None, fo.self
	for _, node := range fo.roster {
		primary := fo.isPrimary(node)
		switch {
		case !primary || fo.failed(node) || !fo.is(node, MigrateTo) || l.working[node] > 0:
			if fo.pastOf(node).orphanAt != never {
				fo.changePast(node).orphanAt = never
			}
		default:
			if target == slots.None && fo.peer[node].owned > 0 {
				target = node
			}
			if fo.pastOf(node).orphanAt == never {
				fo.changePast(node).orphanAt = fo.t
			}
		}
		if primary && int(l.working[node]) == l.most {
			candidate = fo.smallestReplica(node, candidate)
		}
	}
	if target == slots.None || candidate != fo.self ||
		fo.env.MigrationDelay > 0 && fo.t-fo.pastOf(target).orphanAt <= inMillis(fo.env.MigrationDelay) {
		return
	}
	fo.happened(wire.Event{Kind: wire.EventReplicaMigrated, About: target})
	fo.becomeReplicaOf(target)
}

// reachableSiblings returns the number of primary's replicas that are flagged neither PFAIL
// nor FAIL.
func (fo *failover) reachableSiblings(primary slots.Owner) (n int) {
	for node := range fo.replicasOf(primary) {
		if !fo.is(node, PFAIL|FAIL) {
			n++
		}
	}
	return n
}

// smallestReplica returns the node with the smallest ID among candidate and the replicas of
// primary. Like Redis, it includes failed replicas.
func (fo *failover) smallestReplica(primary, candidate slots.Owner) slots.Owner {
	for node := range fo.replicasOf(primary) {
		if fo.precedes(node, candidate) {
			candidate = node
		}
	}
	return candidate
}
