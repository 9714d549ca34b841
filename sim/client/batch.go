package client

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A batch is the additional state of a call that may need several commands:
// one with several keys or pages, a follow-up EXPIRE, or a slot map lookup.
type batch struct {
	parts    []part
	keys     []wire.KeyRef // grouped by part
	sortKeys []uint64      // scratch space for sortBySlot

	partsAnswered int32               // number of commands that have a final reply
	result        clientstats.Outcome // combined result of the answered commands
	failedAt      sim.Time            // arrival time of the error in result
	failedPart    int                 // the first part that failed, or -1

	// With Batching.ThenExpire, the call first writes its keys and then expires them.
	needsExpire bool                // the writes are in progress
	expiring    bool                // the EXPIRE commands are in progress
	keysWritten int                 // keys written successfully
	writeResult clientstats.Outcome // result of the writes, once expiring is set

	// A stateless client loads a slot map for each call.
	slotMap slotMap
	lookup  lookup // slot map query sent before the first command
	lookups uint16 // number of queries sent
}

// startBatch gives k an empty batch and returns it.
func (k call) startBatch() *batch {
	if k.batchNumber == 0 {
		k.table.batches = append(k.table.batches, new(batch))
		k.batchNumber = uint32(len(k.table.batches))
	}
	b := k.batch()
	*b = batch{parts: b.parts[:0], keys: b.keys[:0], sortKeys: b.sortKeys,
		needsExpire: k.gen().needsExpire(k.op.Command), failedPart: -1}
	b.result.At, k.batched = k.start, true
	return b
}

// needsExpire reports whether g follows the given command with EXPIRE.
func (g *generator) needsExpire(command wire.Command) bool {
	return g.Batch.ThenExpire && command.Writes()
}

// sequential reports whether each part waits for the reply to the previous one.
func (k call) sequential() bool {
	return k.batched && (k.op.Pages > 1 || k.gen().Batch.Split == SplitSlotSequential && k.op.Command.IsMultiKey())
}

// mayContinue reports whether a successful reply can make k send another command.
func (k call) mayContinue() bool {
	return k.batched && (k.batch().needsExpire || k.sequential() && int(k.partsSent) < len(k.parts()))
}

// split divides k's keys into commands and appends them to its parts.
func (k call) split() {
	if !k.batched {
		k.onlyPart[0] = part{}
		k.onlyPart[0].endKey = 1
		return
	}
	policy, keys := &k.gen().Batch, len(k.batch().keys)
	chunk := policy.ChunkSize
	if !k.op.Command.IsMultiKey() {
		chunk = 1
	}
	switch {
	case keys == 1 || policy.Split == SplitNone && k.op.Command.IsMultiKey(),
		policy.KeepsAtomic && !k.op.Command.IsSplittable():
		k.addPart(0, keys)
	case policy.ChunkFirst && chunk > 0:
		for first := 0; first < keys; first += chunk {
			k.splitBySlot(first, min(first+chunk, keys), 0)
		}
	default:
		k.splitBySlot(0, keys, chunk)
	}
}

// splitBySlot adds one part for each slot among the keys in [first, end). A nonzero chunk
// limits the number of keys per part, so a slot may need several parts.
func (k call) splitBySlot(first, end, chunk int) {
	keys := k.batch().keys
	k.batch().sortBySlot(keys[first:end])
	for first < end {
		next := first + 1
		for next < end && keys[next].Slot == keys[first].Slot && next-first != chunk {
			next++
		}
		k.addPart(first, next)
		first = next
	}
}

// addPart adds a part for the keys in [first, end).
func (k call) addPart(first, end int) {
	p, b := part{firstKey: uint16(first), endKey: uint16(end)}, k.batch()
	for _, key := range b.keys[first:end] {
		p.crossSlot = p.crossSlot || key.Slot != b.keys[first].Slot
	}
	b.parts = append(b.parts, p)
}

// sortBySlot stably sorts up to 65,536 keys by slot. It packs slot, position and
// key into one integer, which sorts several times faster than a comparison function.
func (b *batch) sortBySlot(keys []wire.KeyRef) {
	b.sortKeys = b.sortKeys[:0]
	for i, k := range keys {
		b.sortKeys = append(b.sortKeys, uint64(k.Slot)<<48|uint64(i)<<32|uint64(k.Key))
	}
	slices.Sort(b.sortKeys)
	for i, packed := range b.sortKeys {
		keys[i] = wire.KeyRef{Key: wire.Key(packed), Slot: slots.Slot(packed >> 48)}
	}
}

// merge adds the result of one command to the batch. Latency accumulates over
// sequential commands; for parallel ones, the slowest determines it.
//
// Results are not merged in order of arrival, because a reply is usually
// processed as soon as it leaves its node.
func (b *batch) merge(command *clientstats.Outcome, sequential bool) {
	r := &b.result
	b.partsAnswered++
	r.Commands += command.Commands
	if command.Verdict != wire.OK && (r.Verdict == wire.OK || command.At < b.failedAt) {
		r.Verdict, b.failedAt = command.Verdict, command.At // the first error to arrive wins
	}
	if !sequential {
		if command.At < r.At {
			return
		}
		r.Breakdown, r.RoundTrips = b.writeResult.Breakdown, b.writeResult.RoundTrips
	}
	r.At = command.At
	r.Breakdown.Add(&command.Breakdown)
	r.RoundTrips += command.RoundTrips
}

// advanceBatch merges the result of command m into k's batch and sends any
// commands that were waiting for it. It reports whether the batch is complete.
func (c *Client) advanceBatch(k call, m *wire.Message, command *clientstats.Outcome) (done bool) {
	b, now := k.batch(), command.At
	if m.Status != wire.OK && b.failedPart < 0 {
		b.failedPart = int(m.Part)
	}
	b.merge(command, k.sequential())
	if b.needsExpire && m.Status == wire.OK {
		b.keysWritten += int(m.Keys)
	} else if b.expiring && m.Status != wire.OK {
		c.keysWithoutTTL++
	}
	switch {
	case k.sequential() && int(k.partsSent) < len(k.parts()) && b.result.Verdict == wire.OK:
		if k.op.Pages > 1 { // To the client library, each page is a new request.
			c.route(k, &k.parts()[k.partsSent])
			if c.cfg.Deadline > 0 {
				c.startDeadline(now, k)
			}
		}
		c.sendPipeline(now, k)
		return false
	case b.partsAnswered < k.partsSent:
		return false
	case !b.needsExpire:
		return true
	}
	if b.result.Verdict == wire.OK && k.start < c.crashedAt[k.op.process] {
		b.result.Verdict = wire.ConnectionError
	}
	if b.result.Verdict != wire.OK {
		c.keysWithoutTTL += b.keysWritten
		return true
	}
	b.needsExpire, b.expiring, b.writeResult = false, true, b.result
	k.op.Command, k.op.ValueBytes = wire.EXPIRE, 0
	c.sendCall(now, k)
	return false
}

// Keys returns the keys of a command whose Keys field is not 1. The caller must not modify them.
func (c *Client) Keys(m *wire.Message) []wire.KeyRef {
	k := c.calls.get(m.Handle)
	p := &k.parts()[m.Part]
	return k.batch().keys[p.firstKey:p.endKey]
}
