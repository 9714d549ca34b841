package node

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// Tracking is server-assisted client-side caching (tracking.c). Every client process has a connection with CLIENT
// TRACKING to each node. By default a node remembers which client has read which key; the next write to it sends
// those clients an invalidation, each once, and forgets them. With BCAST it remembers nothing and sends every write
// to all of them.
//
// It leaves out reads from replicas (scenarios do not allow them), and connections that break while the process lives.
type Tracking struct {
	Broadcast bool
	KeysMax   int // tracking-table-max-keys: above it a random key is forgotten, and its clients told
	Processes int
	Keys      int // of the run
}

// What tracking costs a thread, measured on redis-server 7.0.15 with redis-benchmark
// --enable-tracking: a read of a key that nobody, or that the same client, has read since
// the last write; and a message on top of the write to its connection.
const (
	trackCost      = 1600 * time.Nanosecond
	trackAgainCost = 150 * time.Nanosecond
	pushCost       = 300 * time.Nanosecond
)

// A tracker is a node's tracking table, and what it has still to tell. A nil *tracker tracks nothing.
type tracker struct {
	*Tracking
	head   []uint32           // by key: the first of its pairs
	keys   keyspace.RandomSet // that have pairs
	pairs  sim.Slab[pair]     // pair 0 is none
	push   []push
	sent   uint64
	closed uint64     // copies that clients have dropped with their connection
	random sim.Stream // of the keys that are forgotten
	drawn  uint64
}

// A pair is a client that has read a key.
type pair struct {
	process uint16
	next    uint32
}

// A push is an invalidation: a client's copy of a key is old.
type push struct {
	process uint16
	key     wire.Key
}

func newTracker(t *Tracking, random sim.Stream) *tracker {
	x := &tracker{Tracking: t, random: random}
	x.pairs.New()
	if !t.Broadcast {
		x.head, x.keys = make([]uint32, t.Keys), keyspace.NewRandomSet(t.Keys)
	}
	return x
}

// read remembers who keeps what a command reads. It returns when that is done.
func (t *tracker) read(at sim.Time, m *wire.Message) sim.Time {
	if t == nil || m.Flags&wire.Copied == 0 {
		return at
	}
	return at.Add(t.remember(m.Process, m.Key))
}

// remember notes that a client reads a key (trackingRememberKeys). It returns what that costs.
func (t *tracker) remember(process uint16, key wire.Key) time.Duration {
	if t.Broadcast {
		return 0
	}
	for i := t.head[key]; i != 0; i = t.pairs.All[i].next {
		if t.pairs.All[i].process == process {
			return trackAgainCost
		}
	}
	t.keys.Add(key)
	t.head[key] = t.pairs.Add(pair{process, t.head[key]})
	for t.KeysMax > 0 && t.keys.Len() > t.KeysMax { // trackingLimitUsedSlots
		t.drawn++
		t.wrote(t.keys.Draw(t.random.At(t.drawn)))
	}
	return trackCost
}

// wrote queues an invalidation for the clients that have read a key, or for all of them (trackingInvalidateKey,
// trackingRememberKeyToBroadcast).
func (t *tracker) wrote(key wire.Key) {
	if t == nil {
		return
	}
	if t.Broadcast {
		for p := range t.Processes {
			t.push = append(t.push, push{uint16(p), key})
		}
		return
	}
	i := t.head[key]
	if i == 0 {
		return
	}
	for i != 0 {
		t.push = append(t.push, push{t.pairs.All[i].process, key})
		t.pairs.Free(i)
		i = t.pairs.All[i].next
	}
	t.head[key] = 0
	t.keys.Remove(key)
}

// invalidateAll queues an invalidation of each key in the table. A primary that becomes a replica does so with the next
// write on the stream, or when a full resync flushes its keys (trackingInvalidateKeysOnFlush).
func (t *tracker) invalidateAll() {
	for t != nil && t.keys.Len() > 0 {
		t.wrote(t.keys.Draw(0))
	}
}

// hangUp empties the table: the process has no clients any more. They drop what they have read on a closed connection,
// since nobody would invalidate it.
func (t *tracker) hangUp(h *host, at sim.Time) {
	if t == nil {
		return
	}
	t.invalidateAll()
	for _, p := range t.push {
		t.closed++
		t.post(h, at, p, 0)
	}
	t.push = t.push[:0]
}

// post sends an invalidation.
func (t *tracker) post(h *host, at sim.Time, p push, bytes int64) {
	ref, m := h.Sched.New()
	*m = wire.Message{ID: wire.NewOpID(pushLoad, uint64(h.id)<<28|(t.sent+t.closed)&(1<<28-1)), Kind: wire.Reply,
		Command: wire.INVALIDATE, Process: p.process, Key: p.key, Next: ref, Sent: at}
	h.Net.ToClient(at, h.id, ref, m, bytes)
}

// send writes the invalidations, in one write for each client, when the replies have been written.
func (t *tracker) send(h *host, at sim.Time) sim.Time {
	if t == nil {
		return at
	}
	slices.SortStableFunc(t.push, func(a, b push) int { return int(a.process) - int(b.process) })
	for first := 0; first < len(t.push); {
		last := first + 1
		for last < len(t.push) && t.push[last].process == t.push[first].process {
			last++
		}
		at = at.Add(h.Costs.SocketWrite(int64(last-first)*wire.InvalidationBytes) + time.Duration(last-first)*pushCost)
		for ; first < last && at <= h.process.killAt; first++ {
			t.sent++
			h.usage.RecordWrite(at, wire.InvalidationBytes, 0)
			t.post(h, at, t.push[first], wire.InvalidationBytes)
		}
		first = last
	}
	t.push = t.push[:0]
	return at
}

// pushLoad takes the place of a load in the identity of what a node says unasked.
const pushLoad = 60

// Track tells the node that a client has a copy of a key.
func (n *Node) Track(process int, key wire.Key) {
	if n.tracker != nil {
		n.tracker.remember(uint16(process), key)
	}
}

// Tracked returns how many keys the tracking table has, and how many pairs of a key and a client.
func (n *Node) Tracked() (keys, pairs int) {
	if n.tracker == nil {
		return 0, 0
	}
	return n.tracker.keys.Len(), n.tracker.pairs.Len() - 1
}

// Pushed returns how many invalidations the node has sent.
func (n *Node) Pushed() uint64 {
	if n.tracker == nil {
		return 0
	}
	return n.tracker.sent
}
