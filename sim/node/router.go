package node

import (
	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/replication"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A router decides whether a node executes, redirects or rejects a command.
type router struct {
	proc    *process
	repl    *replication.State
	cluster *gossip.State // nil if the cluster bus is not simulated
	keys    *keyspace.DB

	view       *slots.Table // the node's slot map
	shard      slots.Owner  // the node's primary, or the node itself
	conditions condition

	shortSince sim.Time   // when tooFewReplicas was last set
	shortages  []Shortage // those that have ended
}

// A Shortage is a period in which a primary has fewer good replicas than min-replicas-to-write.
type Shortage struct{ From, To sim.Time }

// A condition is a set of states in which a node may have to reject commands.
type condition uint8

const (
	clusterDown    condition = 1 << iota // the node considers the cluster down
	tooFewReplicas                       // min-replicas-to-write is not met
	staleReplica                         // the primary link is down and replica-serve-stale-data is off
	loadingData                          // the node is loading a snapshot
	slotsOpen                            // at least one slot is migrating or importing
	scriptBusy                           // a script has exceeded busy-reply-threshold
)

func (r *router) has(c condition) bool { return r.conditions&c != 0 }

func (r *router) set(c condition, on bool) {
	if on {
		r.conditions |= c
	} else {
		r.conditions &^= c
	}
}

func (r *router) reset() { r.conditions = 0 }

// join takes the slot map and the shard from the node's new gossip state.
func (r *router) join(cluster *gossip.State) {
	r.cluster, r.view, r.shard = cluster, cluster.Table(), cluster.PrimaryOf(slots.Owner(r.proc.id))
	r.clusterChanged()
}

// clusterChanged updates the conditions after a change to the gossip state.
func (r *router) clusterChanged() {
	r.set(clusterDown, !r.cluster.OK())
	r.set(slotsOpen, len(r.cluster.OpenSlots()) > 0)
	r.set(staleReplica, r.repl.IsStale())
}

// replicationChanged updates the conditions after a change to the replication state.
func (r *router) replicationChanged(at sim.Time) {
	switch was, is := r.has(tooFewReplicas), r.repl.TooFewReplicas; {
	case is && !was:
		r.shortSince = at
	case was && !is && r.repl.Primary && r.proc.up():
		r.shortages = append(r.shortages, Shortage{r.shortSince, at})
	}
	r.set(tooFewReplicas, r.repl.TooFewReplicas)
	r.set(staleReplica, r.repl.IsStale())
}

// acceptsCommands reports whether the node is an awake primary that is able to execute
// commands for its slots.
func (r *router) acceptsCommands() bool {
	return r.proc.awake() && r.repl.Primary && !r.has(clusterDown|loadingData|scriptBusy)
}

// check returns wire.OK if the node can execute m, or else the redirect or error to
// reply with. The checks are in the order of processCommand in server.c. For example,
// CLUSTERDOWN takes precedence over MOVED.
func (r *router) check(m *wire.Message) wire.Status {
	status := wire.OK
	if m.Command.HasKeys() {
		status = r.getNodeByQuery(m)
	}
	if r.conditions == 0 {
		return status
	}
	down, writes := r.has(clusterDown) && m.Command.HasKeys(), m.Command.NeedsPrimary()
	switch {
	case status == wire.SlotNotServed || status == wire.CrossSlot:
		return status
	case down && !r.allowedWhenDown(m):
		return wire.ClusterDown
	case down && writes:
		return wire.DownReadonly
	case status != wire.OK && status != wire.ReadOnly: // MOVED, ASK or TRYAGAIN
		return status
	case r.lacksReplicasFor(m.Command):
		return wire.NoReplicas
	case status == wire.ReadOnly:
		return status
	case m.Command == wire.HELLO: // CMD_LOADING, CMD_STALE, CMD_ALLOW_BUSY
		return wire.OK
	case m.Command == wire.InfoReplica && !r.has(scriptBusy): // CMD_LOADING, CMD_STALE
		return wire.OK
	case r.has(staleReplica) && !m.Command.IsTopologyQuery(): // Topology queries have CMD_STALE.
		return wire.PrimaryDown
	case r.has(loadingData):
		return wire.Loading
	case r.has(scriptBusy):
		return wire.BusyScript
	}
	return wire.OK
}

func (r *router) lacksReplicasFor(c wire.Command) bool {
	return r.has(tooFewReplicas) && r.needsReplicasFor(c)
}

func (r *router) needsReplicasFor(c wire.Command) bool {
	return c.NeedsPrimary() && !(r.proc.env.Behavior.ScriptsIgnoreMinReplicas && c.IsLua())
}

// allowedWhenDown returns the value of cluster-allow-pubsubshard-when-down or
// cluster-allow-reads-when-down, whichever applies to m.
func (r *router) allowedWhenDown(m *wire.Message) bool {
	if m.Command == wire.SPUBLISH {
		return r.proc.env.Gossip.AllowPubsubshardWhenDown
	}
	return r.proc.env.Gossip.AllowReadsWhenDown
}

// getNodeByQuery checks that this node serves the slot of m. For a redirect, it stores
// the node to try next in m.To.
func (r *router) getNodeByQuery(m *wire.Message) wire.Status {
	owner, crossSlot := r.view[m.Slot], m.Flags&wire.FlagCrossSlot != 0
	if r.has(slotsOpen) && owner != slots.None && !crossSlot && m.Command != wire.SPUBLISH {
		if status, decided := r.checkOpenSlot(m, owner); decided {
			return status
		}
	}
	m.To = owner
	switch {
	case owner == slots.None:
		return wire.SlotNotServed
	case crossSlot:
		return wire.CrossSlot
	case owner != r.shard:
		return wire.Moved
	case r.repl.Primary:
		return wire.OK
	}

	standalone := r.proc.env.Standalone
	readonly := standalone || m.Flags&wire.FlagReadonly != 0
	switch {
	case standalone && m.Command.NeedsPrimary():
		return wire.ReadOnly
	case readonly && m.Command.IsLua() && m.Command.NeedsPrimary():
		return wire.ReadOnly // The script starts, and fails at its first write.
	case !readonly && m.Command != wire.SPUBLISH || m.Command.NeedsPrimary():
		return wire.Moved
	}
	return wire.OK
}

// canAccessKeysIn reports whether the node lists the keys that it has in slot (clusterCanAccessKeysInSlot).
func (r *router) canAccessKeysIn(slot slots.Slot) bool {
	if !r.proc.env.Behavior.HidesForeignKeys || r.view[slot] == r.shard {
		return true
	}
	_, importing := r.cluster.ImportingFrom(slot)
	owner := r.view[slot]
	isSubReplica := owner != slots.None && r.shard != slots.None && r.cluster.PrimaryOf(r.shard) == owner
	return importing || isSubReplica
}

// checkOpenSlot applies the rules for a migrating or importing slot, which depend on
// the keys that the node has. If decided is false, the normal rules apply, as they
// always do on a replica for a client that has not sent READONLY.
func (r *router) checkOpenSlot(m *wire.Message, owner slots.Owner) (status wire.Status, decided bool) {
	if !r.repl.Primary && m.Flags&wire.FlagReadonly == 0 {
		return wire.OK, false
	}
	target, migrating := slots.None, false
	if owner == r.shard {
		target, migrating = r.cluster.MigratingTo(m.Slot)
	}
	_, importing := r.cluster.ImportingFrom(m.Slot)
	if !migrating && !importing {
		return wire.OK, false
	}
	if m.Command == wire.MIGRATE { // MIGRATE always works on the local keys of an open slot.
		if !r.repl.Primary {
			return wire.ReadOnly, true
		}
		return wire.OK, true
	}

	existing, missing, multipleKeys := 0, 0, false
	keys := r.proc.keysOf(m)
	for _, k := range keys {
		if r.keys.Holds(m.Slot, k.Key) {
			existing++
		} else {
			missing++
		}
		multipleKeys = multipleKeys || k.Key != keys[0].Key
	}
	if script := r.proc.env.scriptOf(m); script != nil && script.AbsentKey {
		missing++
		multipleKeys = true
	}
	switch {
	case migrating && missing > 0:
		if existing > 0 && r.proc.env.Behavior.PartialKeysTryAgain {
			return wire.TryAgain, true
		}
		m.To = target
		return wire.Ask, true
	case migrating || m.Flags&wire.FlagAsking == 0 && m.Command != wire.RESTORE:
		return wire.OK, false
	case multipleKeys && missing > 0:
		return wire.TryAgain, true
	case !r.repl.Primary && m.Command.NeedsPrimary():
		return wire.ReadOnly, true
	}
	return wire.OK, true
}
