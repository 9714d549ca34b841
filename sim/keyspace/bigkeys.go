package keyspace

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// HotKeys returns the summary that redis-cli --hotkeys would print for the keys in the
// given owner's slots (findHotKeys). Without an LFU policy it returns the error text that
// redis-cli prints.
func (db *DB) HotKeys(at sim.Time, view *slots.Table, owner slots.Owner) string {
	const maxKeys = 16 // HOTKEYS_SAMPLE
	if db.lfu == nil {
		return "Error: " + NoLFUError + "\n"
	}
	type hot struct {
		key     wire.Key
		counter uint8
	}
	var found []hot
	sampled := 0
	db.EachOwned(view, owner, func(key wire.Key) {
		sampled++
		if c := db.lfu.decayed(at, key); c > 0 {
			found = append(found, hot{key, c})
		}
	})
	slices.SortStableFunc(found, func(a, b hot) int { return cmp.Compare(b.counter, a.counter) })
	var b strings.Builder
	fmt.Fprintf(&b, "-------- summary -------\n\nSampled %d keys in the keyspace!\n", sampled)
	for _, h := range found[:min(len(found), maxKeys)] {
		fmt.Fprintf(&b, "hot key found with counter: %d\tkeyname: \"%s\"\n", h.counter, db.Name(h.key))
	}
	return b.String()
}

// typeStats holds the redis-cli --bigkeys totals for one value type.
type typeStats struct {
	name, unit string
	keys, size uint64
	maxSize    uint64
	biggest    wire.Key
}

// BigKeys returns the summary that redis-cli --bigkeys would print for the keys in the
// given owner's slots (findBigKeys).
func (db *DB) BigKeys(view *slots.Table, owner slots.Owner) string {
	all := []typeStats{{name: "list", unit: "items"}, {name: "hash", unit: "fields"}, {name: "string", unit: "bytes"},
		{name: "stream", unit: "entries"}, {name: "set", unit: "members"}, {name: "zset", unit: "members"}}
	row := [numTypes]int{List: 0, Hash: 1, Set: 4, ZSet: 5}
	sampled, length := 0, 0
	db.EachOwned(view, owner, func(key wire.Key) {
		sampled++
		length += len(db.Name(key))
		t, size := &all[2], uint64(db.Values[key])
		if db.Elements != nil && db.Elements[key] > 0 {
			t, size = &all[row[db.typeOf(key)]], uint64(db.Elements[key])
		}
		t.keys++
		t.size += size
		if size > t.maxSize {
			t.maxSize, t.biggest = size, key
		}
	})
	var b strings.Builder
	fmt.Fprintf(&b, "-------- summary -------\n\nSampled %d keys in the keyspace!\n", sampled)
	fmt.Fprintf(&b, "Total key length in bytes is %d (avg len %.2f)\n\n", length,
		float64(length)/float64(max(1, sampled)))
	for _, t := range all {
		if t.maxSize > 0 {
			fmt.Fprintf(&b, "Biggest %6s found '\"%s\"' has %d %s\n", t.name, db.Name(t.biggest), t.maxSize, t.unit)
		}
	}
	b.WriteByte('\n')
	for _, t := range all {
		fmt.Fprintf(&b, "%d %ss with %d %s (%05.2f%% of keys, avg size %.2f)\n", t.keys, t.name, t.size, t.unit,
			100*float64(t.keys)/float64(max(1, sampled)), float64(t.size)/float64(max(1, t.keys)))
	}
	return b.String()
}
