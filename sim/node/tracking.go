package node

import (
	"cmp"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/meter"
	"hotslot/sim/wire"
)

// Tracking configures server-assisted client-side caching (CLIENT TRACKING, tracking.c).
// Every client process has one tracking connection to each node.
//
// By default, a node remembers which clients have read each key. The next write to the
// key sends those clients one invalidation message and forgets them. In broadcast mode,
// the node remembers nothing and notifies every client of every write.
//
// The model leaves out reads from replicas, and tracking connections that break while the
// server keeps running.
type Tracking struct {
	Broadcast bool // the BCAST option
	KeysMax   int  // tracking-table-max-keys; 0 means no limit
	Processes int  // number of client processes
	Keys      int  // number of keys in the run
}

// CPU costs, measured on redis-server 7.0.15 with redis-benchmark --enable-tracking.
const (
	trackNewCost     = 1600 * time.Nanosecond // a read that adds an entry to the table
	trackRepeatCost  = 150 * time.Nanosecond  // a read whose entry already exists
	invalidationCost = 300 * time.Nanosecond  // one message, excluding the socket write
)

// A Tracker is a node's tracking table. A nil *Tracker tracks nothing.
type Tracker struct {
	proc   *process
	config *Tracking

	keys    keyspace.RandomSet // keys that have readers
	heads   []uint32           // by key: index of its first reader, or 0
	readers sim.Slab[reader]   // entry 0 is unused

	pending []invalidation // to be written at the end of the cycle
	sent    uint64         // invalidations written
	dropped uint64         // invalidations implied by closed connections

	random sim.Stream // picks the keys to evict from a full table
	draws  uint64
}

// A reader is an element of the linked list of clients that have read a key.
type reader struct {
	process uint16
	next    uint32
}

// An invalidation tells a client process to drop its cached copy of a key.
type invalidation struct {
	process uint16
	key     wire.Key
}

// newTracker returns the tracking table for p, or nil if tracking is off.
func newTracker(p *process) *Tracker {
	config := p.env.Tracking
	if config == nil {
		return nil
	}
	t := &Tracker{proc: p, config: config, random: p.random("node/tracking")}
	t.readers.New()
	if !config.Broadcast {
		t.heads, t.keys = make([]uint32, config.Keys), keyspace.NewRandomSet(config.Keys)
	}
	return t
}

// Tracker returns the node's tracking table, or nil if clients do not use tracking.
func (n *Node) Tracker() *Tracker { return n.db.tracker }

// Track records, at no CPU cost, that a client process has cached key.
func (t *Tracker) Track(process int, key wire.Key) { t.remember(uint16(process), key) }

// Size returns the number of keys in the table and the number of (key, client) entries.
func (t *Tracker) Size() (keys, entries int) {
	if t == nil {
		return 0, 0
	}
	return t.keys.Len(), t.readers.Len() - 1
}

// Invalidations returns the number of invalidation messages sent since the run began.
func (t *Tracker) Invalidations() uint64 {
	if t == nil {
		return 0
	}
	return t.sent
}

// trackRead records that the client will cache the reply to read m.
func (t *Tracker) trackRead(at sim.Time, m *wire.Message) sim.Time {
	if t == nil {
		return at
	}
	return t.proc.spend(at, meter.Commands, t.remember(m.Process, m.Key))
}

// remember adds an entry to the table (trackingRememberKeys) and returns the CPU cost.
func (t *Tracker) remember(process uint16, key wire.Key) time.Duration {
	if t == nil || t.config.Broadcast {
		return 0
	}
	for i := t.heads[key]; i != 0; i = t.readers.All[i].next {
		if t.readers.All[i].process == process {
			return trackRepeatCost
		}
	}
	t.keys.Add(key)
	t.heads[key] = t.readers.Add(reader{process, t.heads[key]})
	for t.config.KeysMax > 0 && t.keys.Len() > t.config.KeysMax { // trackingLimitUsedSlots
		t.draws++
		t.invalidate(t.keys.Draw(t.random.At(t.draws)))
	}
	return trackNewCost
}

// invalidate queues an invalidation for each client that has read key, or for all clients
// in broadcast mode (trackingInvalidateKey).
func (t *Tracker) invalidate(key wire.Key) {
	switch {
	case t == nil:
	case t.config.Broadcast:
		for process := range t.config.Processes {
			t.pending = append(t.pending, invalidation{uint16(process), key})
		}
	case t.heads[key] != 0:
		for i := t.heads[key]; i != 0; i = t.readers.All[i].next {
			t.pending = append(t.pending, invalidation{t.readers.All[i].process, key})
			t.readers.Free(i)
		}
		t.heads[key] = 0
		t.keys.Remove(key)
	}
}

// invalidateAll invalidates every key in the table. The model does this as soon as a
// primary becomes a replica. Redis does it as the new primary's writes arrive, or when a
// full sync flushes the keys (trackingInvalidateKeysOnFlush).
func (t *Tracker) invalidateAll() {
	for t != nil && t.keys.Len() > 0 {
		t.invalidate(t.keys.Draw(0))
	}
}

// disconnectAll empties the table because all tracking connections have closed. Clients
// drop the keys that they read over a closed connection, which the model represents as
// invalidations of zero bytes.
func (t *Tracker) disconnectAll(at sim.Time) {
	if t == nil {
		return
	}
	t.invalidateAll()
	for _, inv := range t.pending {
		t.dropped++
		t.send(at, inv, 0)
	}
	t.pending = t.pending[:0]
}

// flush writes the pending invalidations, using one write per client.
func (t *Tracker) flush(at sim.Time) sim.Time {
	if t == nil {
		return at
	}
	p := t.proc
	slices.SortStableFunc(t.pending, func(a, b invalidation) int { return cmp.Compare(a.process, b.process) })
	for rest := t.pending; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].process == rest[0].process {
			n++
		}
		at = p.spend(at, meter.Writes, p.env.Costs.SocketWrite(int64(n)*wire.InvalidationBytes)+time.Duration(n)*invalidationCost)
		for i := 0; i < n && at <= p.killAt; i++ {
			t.sent++
			p.usage.RecordWrite(at, wire.InvalidationBytes, 0)
			t.send(at, rest[i], wire.InvalidationBytes)
		}
		rest = rest[n:]
	}
	t.pending = t.pending[:0]
	return at
}

func (t *Tracker) send(at sim.Time, inv invalidation, bytes int64) {
	p := t.proc
	ref, m := p.env.Sched.New()
	*m = wire.Message{
		ID:   wire.NewOpID(wire.InvalidationWorkload, uint64(p.id)<<28|(t.sent+t.dropped)&(1<<28-1)),
		Kind: wire.MsgReply, Command: wire.INVALIDATE, Process: inv.process, Key: inv.key, Next: ref, Sent: at,
	}
	p.env.Net.ToClient(at, p.id, ref, m, bytes)
}
