package gossip

import (
	"math/bits"

	"hotslot/sim"
)

// A chain is the run of nodes that share one bucket of a process's node hash table
// (server.cluster->nodes).
type chain struct{ first, length uint16 }

// chains holds the non-empty buckets of the node hash table. dictGetRandomKey picks a random
// bucket and then a random node in it, so nodes that share a bucket are picked less often
// until the process restarts with a new hash seed.
//
// To avoid hashing every node, each bucket holds consecutive nodes of the roster, which is
// treated as a ring that starts at a different node in each process.
type chains struct {
	buckets []chain
	nodes   int // total number of nodes in the buckets
	offset  int // roster index that chain.first is relative to
}

// pick returns a random index into the roster, using the upper 32 bits of the
// random number draw.
func (c *chains) pick(draw uint64) int {
	const half = 32
	draw = draw >> half * uint64(len(c.buckets))
	chain := c.buckets[draw>>half]
	pos := c.offset + int(chain.first) + int(draw&(1<<half-1)*uint64(chain.length)>>half)
	return pos - c.nodes&((c.nodes-1-pos)>>63) // branch-free modulo; a branch would often be mispredicted
}

// rehash rebuilds the buckets if the number of known nodes has changed.
func (ns *nodes) rehash() {
	if n := len(ns.roster); ns.chains.nodes != n {
		ns.chains = chains{ns.env.table(n, ns.draws.hash.At(0)), n, sim.Below(ns.draws.hash.At(1), n)}
	}
}

// tableNodes is the total number of nodes across all cached bucket tables of one size. Large
// clusters therefore get only a few tables, which is enough because large tables vary little,
// and keeps them in the CPU cache.
const tableNodes = 4096

// table returns one of the cached bucket tables for the given number of nodes. The
// random number draw selects which one.
func (e *Env) table(nodes int, draw uint64) []chain {
	if e.tables == nil {
		e.tables = map[int][][]chain{}
	}
	tables := e.tables[nodes]
	if tables == nil {
		tables = make([][]chain, max(1, tableNodes/nodes))
		e.tables[nodes] = tables
	}
	i := sim.Below(draw, len(tables))
	if tables[i] == nil {
		tables[i] = newBucketTable(nodes, sim.NewStream(e.Seed, "gossip/buckets").Sub(nodes).Sub(i))
	}
	return tables[i]
}

// newBucketTable hashes the given number of nodes into a table that has grown by doubling
// (_dictExpandIfNeeded) and returns the non-empty buckets.
func newBucketTable(nodes int, hash sim.Stream) (table []chain) {
	lengths := make([]uint16, max(4, 1<<bits.Len(uint(nodes-1))))
	for i := range uint64(nodes) {
		lengths[sim.Below(hash.At(i), len(lengths))]++
	}
	first := uint16(0)
	for _, length := range lengths {
		if length > 0 {
			table = append(table, chain{first, length})
			first += length
		}
	}
	return table
}
