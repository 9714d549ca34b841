package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/outbuf"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// Tracking configures server-assisted client-side caching (CLIENT TRACKING, tracking.c).
// Every client process has one tracking connection to each node.
//
// By default, a node remembers which clients have read each key. The next write to the
// key sends those clients one invalidation message and forgets them. In broadcast mode,
// the node remembers nothing and notifies every client of every write.
//
// The model leaves out reads from replicas. If client-output-buffer-limit closes a tracking
// connection, its client drops only the keys that were in the buffer, not its whole cache.
type Tracking struct {
	Broadcast bool // the BCAST option
	KeysMax   int  // tracking-table-max-keys; 0 means no limit
	Processes int  // number of client processes
	Keys      int  // number of keys in the run

	// Untracked marks the workloads whose reads are not remembered, as with CLIENT CACHING NO.
	Untracked [wire.MaxWorkloads]bool
}

// CPU costs, measured on redis-server 7.0.15 with redis-benchmark --enable-tracking.
const (
	trackNewCost     = 1600 * time.Nanosecond // a read that adds an entry to the table
	trackRepeatCost  = 150 * time.Nanosecond  // a read whose entry already exists
	invalidationCost = 300 * time.Nanosecond  // one message, excluding the socket write
)

// A Tracker is a node's tracking table. A nil *Tracker tracks nothing.
type Tracker struct {
	proc    *process
	config  *Tracking
	buffers *outbuf.Buffers
	conns   []*trackingConn // by client process; created by the first invalidation

	keys    keyspace.RandomSet // keys that have readers
	heads   []uint32           // by key: index of its first reader, or 0
	readers sim.Slab[reader]   // entry 0 is unused

	pending []invalidation // to be added to the output buffers at the end of the cycle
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

// A trackingConn is the connection on which a client process receives invalidations. It
// implements [outbuf.Conn].
type trackingConn struct {
	socket
	tracker *Tracker
	unsent  []invalidation
}

// newTracker returns the tracking table for p, or nil if tracking is off.
func newTracker(p *process, buffers *outbuf.Buffers) *Tracker {
	config := p.env.Tracking
	if config == nil {
		return nil
	}
	t := &Tracker{proc: p, config: config, buffers: buffers, conns: make([]*trackingConn, config.Processes),
		random: p.random("node/tracking")}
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
	if t == nil || t.config.Untracked[m.ID.Workload()] {
		return at
	}
	var work time.Duration
	for _, k := range t.proc.keysOf(m) {
		work += t.remember(m.Process, k.Key)
	}
	return t.proc.spend(at, serverstats.Commands, work)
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
	for process, c := range t.conns {
		if c != nil {
			t.drop(at, c.unsent)
			t.conns[process] = nil
		}
	}
	t.invalidateAll()
	t.drop(at, t.pending)
	t.pending = t.pending[:0]
}

func (t *Tracker) drop(at sim.Time, all []invalidation) {
	for _, inv := range all {
		t.dropped++
		t.send(at, inv, 0)
	}
}

// queueInvalidations moves the cycle's invalidations to the output buffers.
func (t *Tracker) queueInvalidations(at sim.Time) {
	for _, inv := range t.pending {
		c := t.conns[inv.process]
		if c == nil {
			c = &trackingConn{tracker: t}
			c.socket = newSocket(t.proc, c, &t.proc.env.trackingClass, uint64(inv.process))
			t.conns[inv.process] = c
		}
		c.unsent, c.formatting = append(c.unsent, inv), c.formatting+invalidationCost
		t.buffers.Add(at, &c.Buffer, wire.InvalidationBytes)
	}
	t.pending = t.pending[:0]
}

// Send sends the invalidations that the bytes complete.
func (c *trackingConn) Send(at sim.Time, bytes int64, _ time.Duration) {
	var arrival sim.Time
	for int64(len(c.unsent)-1)*wire.InvalidationBytes >= c.Bytes() {
		c.tracker.sent++
		arrival, c.unsent = c.tracker.send(at, c.unsent[0], wire.InvalidationBytes), c.unsent[1:]
	}
	c.proc.usage.RecordWrite(at, bytes, 0)
	c.fill(bytes, arrival)
}

// Close makes the client drop the keys that it was about to be notified of.
func (c *trackingConn) Close(at sim.Time) {
	c.proc.usage.RecordDisconnect(at)
	c.tracker.drop(at, c.unsent)
	c.unsent = nil
}

func (t *Tracker) send(at sim.Time, inv invalidation, bytes int64) (arrival sim.Time) {
	p := t.proc
	ref, m := p.env.Sched.New()
	*m = wire.Message{
		ID:   wire.NewOpID(wire.InvalidationWorkload, uint64(p.id)<<28|(t.sent+t.dropped)&(1<<28-1)),
		Kind: wire.MsgReply, Command: wire.INVALIDATE, Process: inv.process, Key: inv.key, Next: ref, Sent: at,
	}
	return p.env.Net.ToClient(at, p.id, ref, m, bytes)
}
