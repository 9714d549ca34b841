package network

import (
	"math/bits"
	"time"

	"hotslot/sim"
)

// A connKey identifies one direction of one connection. It is never 0.
type connKey uint64

// The kinds of connections, stored in the top byte of a connKey.
const (
	clientConn connKey = (iota + 1) << 56
	busConn
	replicaConn
)

// newConnKey returns the key for one direction of the connection with the given number
// at a node.
func newConnKey(kind connKey, node host, number uint32, dir direction) connKey {
	return kind | connKey(node)<<33 | connKey(number)<<1 | connKey(dir)
}

// A flight describes the latest message sent in one direction of a connection.
type flight struct {
	conn           connKey // 0 in an empty table entry
	depart, arrive sim.Time
	latency        time.Duration
}

// A flightTable holds the latest flight of each connection that has a message in transit.
//
// A message that has arrived cannot hold back later ones, so the table forgets it. Its
// size therefore depends on the traffic in transit, not on the number of connections,
// which reaches hundreds of thousands in a large cluster.
//
// It is a hash table with linear probing. The zero value is an empty table.
type flightTable struct {
	entries []flight // the length is a power of two
	vacant  int      // entries that may still be filled before the next sweep
	live    []flight // scratch space for sweep
}

// get returns the latest flight on conn. If there is none, it adds one whose departure
// time is negative. The pointer is valid until the next call.
func (t *flightTable) get(conn connKey, now sim.Time) *flight {
	if t.vacant == 0 {
		t.sweep(now)
	}
	f := t.find(conn)
	if f.conn == 0 {
		f.conn, f.depart = conn, -1
		t.vacant--
	}
	return f
}

// find returns the entry for conn, or the empty entry where it belongs.
func (t *flightTable) find(conn connKey) *flight {
	const golden = 0x9e3779b97f4a7c15 // 2^64 divided by the golden ratio, for Fibonacci hashing
	size := uint64(len(t.entries))
	i, _ := bits.Mul64(uint64(conn)*golden, size)
	for t.entries[i].conn != conn && t.entries[i].conn != 0 {
		i = (i + 1) & (size - 1)
	}
	return &t.entries[i]
}

// sweep removes the flights that arrived before now. It grows the table so that the
// remaining ones fill at most a quarter of it.
func (t *flightTable) sweep(now sim.Time) {
	t.live = t.live[:0]
	for i := range t.entries {
		if f := &t.entries[i]; f.arrive >= now && f.conn != 0 {
			t.live = append(t.live, *f)
		}
	}
	if size := max(256, 4*len(t.live)); size > len(t.entries) {
		t.entries = make([]flight, 1<<bits.Len(uint(size-1)))
	} else {
		clear(t.entries)
	}
	for _, f := range t.live {
		*t.find(f.conn) = f
	}
	t.vacant = len(t.entries)/2 - len(t.live)
}
