package workloads

import (
	"math"

	"hotslot/sim/wire"
)

// copies describes how many copies of each key a workload stores. The copies of a key have
// consecutive indexes. The shards of a key are numbered and named like copies.
type copies struct {
	perKey     int  // copies per copied key; at least 1
	copiedKeys int  // number of keys that are copied, starting with the first
	sharded    bool // the copies are shards, so a write goes to only one of them
}

func (s Spec) copies() copies {
	c, limit := copies{perKey: max(1, s.Copies), copiedKeys: math.MaxInt}, s.CopiedKeys
	if s.Shards > 1 {
		c.perKey, c.sharded, limit = s.Shards, true, s.ShardedKeys
	}
	if limit > 0 {
		c.copiedKeys = product(limit, max(1, len(s.Fields)))
	}
	return c
}

// usesAllCopies reports whether command uses all copies or shards of its key instead of a random one.
func (s *Spec) usesAllCopies(command wire.Command) bool {
	if s.copies().sharded {
		return s.BatchSize() == 1 && s.spansShards(command)
	}
	return command.Writes()
}

// StoredKeys returns the number of keys that the workload stores, including copies and
// shards. It applies to workloads with a key pattern or a key list.
func (s Spec) StoredKeys() int { return s.copies().total(product(s.count(), max(1, len(s.Fields)))) }

// SampleWeight returns the number of keys that each simulated key stands for on average, which is 1 without a sample.
func (s Spec) SampleWeight() float64 {
	simulated := s.StoredKeys()
	s.Sample = 0
	return float64(s.StoredKeys()) / float64(simulated)
}

// total returns the number of keys including copies, saturating at math.MaxInt.
func (c copies) total(keys int) int {
	copied := min(keys, c.copiedKeys)
	if copied > (math.MaxInt-keys)/c.perKey {
		return math.MaxInt
	}
	return keys + copied*(c.perKey-1)
}

// indexRange returns the index of the first copy of key and the number of copies.
func (c copies) indexRange(key int) (first, count int) {
	if key < c.copiedKeys {
		return key * c.perKey, c.perKey
	}
	return c.copiedKeys*(c.perKey-1) + key, 1
}

// key is the inverse of indexRange. It returns the key that index belongs to, which copy it
// is, and the number of copies of that key.
func (c copies) key(index int) (key, nth, count int) {
	key = index / c.perKey
	if key < c.copiedKeys {
		return key, index % c.perKey, c.perKey
	}
	return index - c.copiedKeys*(c.perKey-1), 0, 1
}
