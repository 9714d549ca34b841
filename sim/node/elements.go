package node

import (
	"math/bits"
	"time"

	"hotslot/sim/keyspace"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// variableCost returns the mean cost of a command whose work may depend on its count or on
// the size of its keys. It also sizes the reply.
func (db *database) variableCost(m *wire.Message) time.Duration {
	switch m.Command.Complexity() {
	case wire.Constant:
		db.sizeValue(m)
		return db.baseCost(m)
	case wire.Scripted:
		if script := db.proc.env.scriptOf(m); script != nil {
			return db.scriptCost(m, script)
		}
		return db.baseCost(m)
	case wire.Linear:
		return db.linearCost(m)
	case wire.Quadratic:
		return db.quadraticCost(m)
	}
	value, isCollection := db.keys.CollectionAt(m.Key)
	return db.countedCost(m, value, isCollection)
}

// maySizeValue is a quick test for whether sizeValue can change m.
func (db *database) maySizeValue(m *wire.Message) bool {
	return (db.keys.Elements != nil || db.keys.SharedReaders[m.ID.Workload()]) && m.Command.HasKeys()
}

// sizeValue sets m.Size for a command that reads one element or whole strings, if the node tracks their sizes.
func (db *database) sizeValue(m *wire.Message) {
	c, isShared := m.Command, db.keys.SharedReaders[m.ID.Workload()]
	if c.SendsValues() || !c.ReturnsValues() && c.Syntax().Value != wire.ValueStored || c.ReturnsSubstring() {
		return
	}
	if c.ValueType() != "string" {
		if value, _ := db.keys.CollectionAt(m.Key); value.Elements > 0 && (isShared || db.keys.Resizes(m.Key)) {
			m.Size = int64(value.Bytes / value.Elements)
		}
		return
	}
	if !isShared && db.keys.GrowingStrings == nil {
		return
	}
	var change int64
	for _, k := range db.proc.keysOf(m) {
		_, isCollection := db.keys.CollectionAt(k.Key)
		if (isShared && !isCollection || db.keys.GrowingStrings.Has(k.Key)) && !db.keys.IsMissing(k.Slot, k.Key) {
			change += int64(db.keys.Values[k.Key]) - m.Size
		}
	}
	if change != 0 {
		m.Size += change / int64(m.Keys)
	}
}

// sizeCollections sizes the reply to a command that returns whole collections. Their members are unknown, so a union,
// an intersection or a difference is as large as it can be.
func (db *database) sizeCollections(m *wire.Message) {
	keys := db.proc.keysOf(m)
	if !m.Command.Unites() {
		keys = keys[:1]
	}
	var elements, bytes int64
	for _, k := range keys {
		value, isCollection := db.keys.CollectionAt(k.Key)
		if !isCollection {
			value = keyspace.Collection{Elements: 1, Bytes: uint32(m.Size)}
		}
		elements += int64(value.Elements)
		bytes += int64(value.Bytes)
	}
	m.SetReplyElements(uint32(min(elements, wire.All)), bytes)
}

// linearCost returns the cost of a command that visits every element of its keys.
func (db *database) linearCost(m *wire.Message) time.Duration {
	if m.Command.ReadsAll() {
		db.sizeCollections(m)
	}
	costs, mean := db.proc.env.Costs, db.baseCost(m)
	if m.Command == wire.HGETALL { // The per-element cost of HGETALL depends on the collection's type.
		return mean
	}
	for _, k := range db.proc.keysOf(m) {
		value, _ := db.keys.CollectionAt(k.Key)
		mean += time.Duration(value.Elements)*costs.Commands[m.Command].Element +
			costs.UncachedCost(value.Type, value.Elements)
	}
	return mean
}

// quadraticCost returns the cost of LCS, which fills a table with one cell for each pair of
// bytes. Cells that do not fit in the CPU cache take four times as long. Redis refuses to
// build a table that exceeds proto-max-bulk-len.
func (db *database) quadraticCost(m *wire.Message) time.Duration {
	const cachedCells, maxCells = 2 << 20, 128 << 20 // at 4 bytes per cell
	cells := m.Size * m.Size
	if cells > maxCells {
		cells = 0
	}
	cells += 3 * max(0, cells-cachedCells)
	return db.baseCost(m) + time.Duration(cells)*db.proc.env.Costs.Commands[m.Command].Element
}

// countedCost returns the cost of a command whose count argument determines how many
// elements it visits. If isCollection is false, the size of the value is unknown, and it
// is assumed to have enough elements.
func (db *database) countedCost(m *wire.Message, value keyspace.Collection, isCollection bool) time.Duration {
	costs, class := db.proc.env.Costs, m.Command.Complexity()
	c, n := &costs.Commands[m.Command], m.Command.Count(m.Arg)
	if class == wire.Trimming {
		length := int64(value.Elements)
		if m.Command.Adds() {
			length++
		}
		return c.Of(m) + time.Duration(max(0, length-int64(n)))*c.Element
	}
	if isCollection && m.Command.HasCursor() && m.Command.HasKeys() && db.keys.IsCompact(value) {
		n = value.Elements // A compact collection has no buckets to page through (scanGenericCommand).
	}
	switch {
	case isCollection && (class == wire.Ranged || m.Command.ReturnsValues() || m.Command.Removes()):
		n = min(n, value.Elements)
		if m.Command.ReturnsValues() {
			m.Size = int64(uint64(value.Bytes) * uint64(n) / uint64(max(1, value.Elements)))
		}
	case n == wire.All:
		n = 1
	}
	m.SetReplyElements(n, m.Size)
	const baseSize = 1024 // Base is measured with 1,000 elements.
	search := time.Duration(bits.Len32(value.Elements/baseSize)) * c.Level
	mean := db.baseCost(m) + search
	if n > 1 {
		mean += time.Duration(n-1)*c.Element + costs.UncachedCost(value.Type, n)
		if class == wire.PerElement { // A range needs only one search.
			mean += time.Duration(n-1) * search
		}
	}
	if m.ReturnsScores() {
		mean += time.Duration(n) * db.scoreCost(c)
	}
	return mean
}

// scoreCost returns the time to format one score. Redis 8.8 and Valkey 9.1 took 20% to 60% as long as Redis 7.0.15.
func (db *database) scoreCost(c *wire.Cost) time.Duration {
	if db.proc.env.Behavior.FormatsScoresFast {
		return c.Score * 40 / 100
	}
	return c.Score
}

// keyspaceCost returns the cost of KEYS or SCAN on a node that serves the given shard, and
// stores the size of the reply in m.Size. KEYS is assumed to match no keys.
func (db *database) keyspaceCost(m *wire.Message, view *slots.Table, shard slots.Owner) time.Duration {
	keys := keyspace.Collection{Type: keyspace.Set, Elements: uint32(min(db.keys.CountOwned(view, shard), wire.All))}
	if m.Command.Complexity() != wire.PerKey {
		return db.countedCost(m, keys, true)
	}
	costs := db.proc.env.Costs
	c := &costs.Commands[m.Command]
	return c.Base + time.Duration(keys.Elements)*c.Element + costs.UncachedCost(keys.Type, keys.Elements)
}
