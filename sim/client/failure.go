package client

import (
	"iter"
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Failure describes an application's operation, or a flush of its buffered writes, at the moment that it fails.
// For an operation with several commands, it describes one of those that failed.
type Failure struct {
	ID         wire.OpID
	Start, At  sim.Time
	Status     wire.Status
	Process    int
	Slot       slots.Slot
	Node       slots.Owner // the node that the command was last routed to; slots.None if it never was
	ToReplica  bool        // the client chose Node as a replica
	Sent       bool        // the command got a connection at least once
	Retried    bool
	OldAddress bool // the command was held up by an address that a node no longer has
	Crashed    bool // the process crashed while the operation was under way
	Acks       int  // replicas that the command waits for (WAIT)
}

// affectsApplication reports whether a failure of op matters to the application. Among the cache layer's commands,
// that is so only for flushes, and for those with which a fill gets its value or its lock.
func (op *request) affectsApplication() bool {
	return !op.background || op.flags&wire.FlagCached != 0
}

// reportFailure passes the failure of k to c.OnFailure. The reply is nil if the process
// gave up.
func (c *Client) reportFailure(at sim.Time, k call, status wire.Status, reply *wire.Message) {
	if c.OnFailure == nil || !k.op.affectsApplication() {
		return
	}
	part := k.pendingPart()
	if k.batched && k.batch().failedPart >= 0 {
		part = k.batch().failedPart
	} else if reply != nil {
		part = int(reply.Part)
	}
	f := k.failure(at, status, part)
	f.Retried = f.Retried && !k.gen().blocks(k.op.ID) // The time since its start is not that of the retries.
	f.Crashed = c.crashedAt[f.Process] > f.Start
	c.OnFailure(f)
}

// Unanswered returns an iterator over the operations that have not ended, as failures with
// the status [wire.Unanswered] at the given time. Consumers that wait for a job are not among them.
func (c *Client) Unanswered(at sim.Time) iter.Seq[Failure] {
	return func(yield func(Failure) bool) {
		for k := range c.calls.live() {
			if k.op.affectsApplication() && k.gen().consumers == nil &&
				!yield(k.failure(at, wire.Unanswered, k.pendingPart())) {
				return
			}
		}
	}
}

// pendingPart returns the index of a part that k is still waiting for.
func (k call) pendingPart() int {
	if i := slices.IndexFunc(k.parts(), part.isOutstanding); i >= 0 {
		return i
	}
	for i := range k.parts() {
		if p := &k.parts()[i]; p.retries > 0 || p.firstSent == 0 {
			return i
		}
	}
	return 0
}

// failure describes k and the part with the given index. A stateless client that is still
// looking up the slot map has no parts.
func (k call) failure(at sim.Time, status wire.Status, index int) Failure {
	f := Failure{
		ID:      k.op.ID,
		Start:   k.start,
		At:      at,
		Status:  status,
		Process: int(k.op.process),
		Slot:    k.op.Slot,
		Node:    slots.None,
		Sent:    true,
	}
	if k.op.Command.Writes() {
		f.Acks = int(k.gen().Acks)
	}
	if index < len(k.parts()) {
		p := &k.parts()[index]
		f.Slot, f.Node, f.ToReplica = k.firstKey(p).Slot, slots.Owner(p.node), p.toReplica
		f.Sent, f.Retried = p.firstSent != 0, p.retries > 0
		f.OldAddress = p.oldAddress
	}
	return f
}
