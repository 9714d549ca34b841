package gossip

import (
	"math/bits"

	"hotslot/sim"
)

// A chain is the nodes that share a bucket of the hash table in which a process has its nodes (server.cluster->nodes).
type chain struct{ first, length uint16 }

// chains are the buckets that are not empty. dictGetRandomKey draws a bucket, then a node in it. So nodes that
// share a bucket are drawn less often, until the process restarts with another hash function. Nodes that share
// a bucket are neighbours in the roster, which is a circle that begins at another node for each process:
// hashing each node would take longer.
type chains struct {
	buckets []chain
	nodes   int // in them
	offset  int // what first counts from, in the roster
}

// pick maps a draw, of which the upper half counts, onto the places of the roster.
func (c *chains) pick(draw uint64) int {
	const half = 32
	draw = draw >> half * uint64(len(c.buckets))
	chain := c.buckets[draw>>half]
	place := c.offset + int(chain.first) + int(draw&(1<<half-1)*uint64(chain.length)>>half)
	return place - c.nodes&((c.nodes-1-place)>>63) // modulo nodes, without a branch that would be mispredicted
}

// rehash updates the buckets after nodes were added or removed.
func (ns *nodes) rehash() {
	if n := len(ns.roster); ns.chains.nodes != n {
		ns.chains = chains{ns.env.table(n, ns.draws.hash.At(0)), n, sim.Below(ns.draws.hash.At(1), n)}
	}
}

// tableNodes is how many nodes all tables of one size have together. So there are few large
// tables: they differ less from each other, and should stay in the cache.
const tableNodes = 4096

// table returns one of the tables that a process may have for so many nodes.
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
		tables[i] = fill(nodes, sim.NewStream(e.Seed, "gossip/buckets").Sub(nodes).Sub(i))
	}
	return tables[i]
}

// fill returns a table that has as many buckets as one that grows by doubling (_dictExpandIfNeeded).
func fill(nodes int, hash sim.Stream) (table []chain) {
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
