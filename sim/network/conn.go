package network

import (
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

// newConnKey returns the key for one direction of a connection, identified by its
// node and number.
func newConnKey(kind connKey, node host, number uint32, dir direction) connKey {
	return kind | connKey(node)<<33 | connKey(number)<<1 | connKey(dir)
}

// kind returns the kind that was passed to newConnKey.
func (k connKey) kind() connKey { return k - k%clientConn }

// node returns the node that was passed to newConnKey.
func (k connKey) node() host { return host(k % clientConn >> 33) }

// A flight describes the latest message sent in one direction of a connection.
type flight struct {
	depart, arrive sim.Time
	latency        time.Duration
}
