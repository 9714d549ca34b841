package gateway

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/resp"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

const (
	// SpareKeysPerSlot is the number of new key names that outside clients can write in each slot.
	// The keys of a run are fixed when it starts.
	SpareKeysPerSlot = 4

	maxKeys       = 10_000  // in one command
	maxReplyBytes = 8 << 20 // of filler in one reply
)

// A keyTable finds keys by name. Each slot has spare keys that take a name when a client first writes
// them, followed by one that never exists and stands for all unknown names.
type keyTable struct {
	slots      []slots.Slot // those that have spare keys, in order
	firstSpare wire.Key
	spareNames map[wire.Key]string
	byName     map[slots.Slot]map[string]wire.Key // filled in on the first use of a slot
	counters   sim.Bitset[wire.Key]               // keys whose latest write was INCR
}

func (t *keyTable) addSpareKeys(d *keyspace.Dataset, in *slots.Set) {
	const perSlot = SpareKeysPerSlot + 1
	n := perSlot * in.Len()
	*t = keyTable{
		slots:      slices.Collect(in.All),
		firstSpare: wire.Key(d.Count),
		spareNames: map[wire.Key]string{},
		byName:     map[slots.Slot]map[string]wire.Key{},
	}
	if d.ExpireAt == nil {
		d.ExpireAt = slices.Repeat([]sim.Time{sim.Never}, d.Count)
	}
	d.Slots, d.Missing, d.Values = slices.Clip(d.Slots), slices.Clip(d.Missing),
		slices.Concat(d.Values, make([]uint32, n))
	for i := range n {
		d.Slots, d.Missing = append(d.Slots, t.slots[i/perSlot]), append(d.Missing, t.firstSpare+wire.Key(i))
	}
	d.ExpireAt = slices.Concat(d.ExpireAt, make([]sim.Time, n))
	d.Elements, d.Types, d.Growing, d.Integers = extend(d.Elements, n), extend(d.Types, n), extend(d.Growing, n),
		extend(d.Integers, n)
	original := *d
	d.Count += n
	d.Names = func(key wire.Key) string {
		if key < t.firstSpare {
			return original.Name(key)
		}
		return t.spareNames[key]
	}
}

// extend returns an optional table with n more entries.
func extend[T any](table []T, n int) []T {
	if table == nil {
		return nil
	}
	return slices.Concat(table, make([]T, n))
}

// find returns the key with the given name. If there is none, create selects between a spare key and
// the key that never exists. It reports false if the slot has no spare key left.
func (t *keyTable) find(db *keyspace.DB, name string, create bool) (wire.KeyRef, bool) {
	slot := slots.Of(name)
	if t.byName[slot] == nil {
		t.byName[slot] = map[string]wire.Key{}
		for _, key := range db.Index.KeysIn(slot) {
			if key < t.firstSpare {
				t.byName[slot][db.Name(key)] = key
			}
		}
	}
	if key, known := t.byName[slot][name]; known {
		return wire.KeyRef{Key: key, Slot: slot}, true
	}
	position, hasSpares := slices.BinarySearch(t.slots, slot)
	if !hasSpares {
		return wire.KeyRef{}, false
	}
	key := t.firstSpare + wire.Key(position)*(SpareKeysPerSlot+1)
	for range SpareKeysPerSlot {
		if _, taken := t.spareNames[key]; create && !taken {
			t.byName[slot][name], t.spareNames[key] = key, name
			return wire.KeyRef{Key: key, Slot: slot}, true
		}
		key++
	}
	return wire.KeyRef{Key: key, Slot: slot}, !create
}

// ApplicationKeys returns the names of the workloads' keys in a slot, whether or not they exist at the moment.
func (g *Gateway) ApplicationKeys(slot slots.Slot) (names []string) {
	db := g.cl.Nodes[0].DB()
	for _, key := range db.Index.KeysIn(slot) {
		if key < g.keys.firstSpare {
			names = append(names, db.Name(key))
		}
	}
	return names
}

// withKeys makes r travel as the named command on the given keys. It reports false if r already
// has an error as its reply.
func (r *request) withKeys(command string, names ...string) bool {
	if len(names) > maxKeys {
		r.fail("ERR the simulator accepts at most %d keys in a command", maxKeys)
		return false
	}
	c, _ := wire.ParseCommand(command)
	db := r.node.DB()
	for _, name := range names {
		k, ok := db.ParseCounted(name)
		if !ok || c != wire.MIGRATE {
			k, ok = r.g.keys.find(db, name, c.Creates())
		}
		if !ok {
			r.fail("ERR the simulator has room for only %d new keys in each slot", SpareKeysPerSlot)
			return false
		}
		r.keys = append(r.keys, k)
		if k.Slot != r.keys[0].Slot {
			r.Flags |= wire.FlagCrossSlot
		}
	}
	r.Command, r.Key, r.Slot, r.Keys = c, r.keys[0].Key, r.keys[0].Slot, uint16(len(r.keys))
	if c.ReturnsValues() {
		r.Size = int64(db.Values[r.Key])
	}
	return true
}

// typeOf returns the reply to TYPE.
func typeOf(db *keyspace.DB, at sim.Time, key wire.Key) string {
	if found, _ := db.LookupKey(at, db.SlotOf(key), key); !found {
		return "none"
	}
	if c, isCollection := db.CollectionAt(key); isCollection {
		return c.Type.String()
	}
	return "string"
}

const errWrongType = resp.Error("WRONGTYPE Operation against a key holding the wrong kind of value")

// onKey makes r travel as the named command on one key. If the key exists and has a type that the
// command accepts, reply computes the reply.
func (r *request) onKey(command, name string, ifMissing any, reply func(at sim.Time, db *keyspace.DB) any) {
	if !r.withKeys(command, name) {
		return
	}
	r.execute = func(at sim.Time) any {
		switch kind := typeOf(r.node.DB(), at, r.Key); {
		case kind == "none":
			return ifMissing
		case !r.Command.AppliesTo(kind):
			return errWrongType
		}
		return reply(at, r.node.DB())
	}
}

// filler returns a value of the given size, or an error if budget does not cover it.
func filler(bytes uint32, budget *int64) any {
	*budget -= int64(bytes)
	if *budget < 0 {
		return resp.Error("ERR the value is too large for the simulator to return. Use STRLEN")
	}
	return strings.Repeat("x", int(bytes))
}

func get(r *request) {
	r.onKey("get", r.args[1], nil, func(_ sim.Time, db *keyspace.DB) any {
		return filler(db.Values[r.Key], new(int64(maxReplyBytes)))
	})
}

func mget(r *request) {
	if r.withKeys("mget", r.args[1:]...) {
		r.execute = func(at sim.Time) any {
			db := r.node.DB()
			values := make([]any, len(r.keys))
			budget := int64(maxReplyBytes)
			for i, k := range r.keys {
				if typeOf(db, at, k.Key) == "string" {
					values[i] = filler(db.Values[k.Key], &budget)
				}
			}
			return values
		}
	}
}

// writeString makes r travel as a command that writes a string. A string keeps the size that it
// first had.
func (r *request) writeString(command string, bytes int) {
	db := r.node.DB()
	k, _ := r.g.keys.find(db, r.args[1], false)
	if !r.withKeys(command, r.args[1]) {
		return
	}
	r.Size = int64(bytes)
	if r.Key != k.Key {
		db.Values[r.Key] = uint32(bytes)
	}
}

func set(r *request) {
	command := "set"
	if options := r.args[3:]; len(options) > 0 {
		unit := map[string]time.Duration{"ex": time.Second, "px": time.Millisecond}[strings.ToLower(options[0])]
		if len(options) != 2 || unit == 0 {
			r.fail("ERR the simulator supports only the EX and PX options of SET")
			return
		}
		n, ok := r.integer(options[1], 1, 1<<31)
		if !ok {
			return
		}
		command, r.TTL = "setex", time.Duration(n)*unit
	}
	db, bytes := r.node.DB(), len(r.args[2])
	if k, _ := r.g.keys.find(db, r.args[1], false); db.Resizes(k.Key) {
		r.fail("ERR the simulator cannot overwrite a list, a stream or a growing collection. Use DEL")
		return
	}
	r.writeString(command, bytes)
	r.execute = func(sim.Time) any {
		if _, isCollection := db.CollectionAt(r.Key); isCollection && r.Command.Overwrites() {
			db.MakeString(r.Key, uint32(bytes))
		}
		return r.reply
	}
}

// incr replies with a filler value of 1.
func incr(r *request) {
	db := r.node.DB()
	k, _ := r.g.keys.find(db, r.args[1], false)
	if _, isCollection := db.CollectionAt(k.Key); isCollection {
		r.reply = errWrongType
		return
	}
	r.reply = int64(1)
	r.writeString("incr", 1)
}

// countKeys implements EXISTS, DEL and UNLINK.
func countKeys(r *request) {
	if r.withKeys(r.name, r.args[1:]...) {
		r.execute = func(at sim.Time) any {
			n, deleted := int64(0), map[wire.Key]bool{}
			for _, k := range r.keys {
				if !deleted[k.Key] && typeOf(r.node.DB(), at, k.Key) != "none" {
					n++
					deleted[k.Key] = r.Command.Deletes() // EXISTS counts a repeated key each time.
				}
			}
			return n
		}
	}
}

// recordDeletedKeys records the application's keys that r is about to delete or overwrite. Deleting a
// second copy of a key that the slot's owner has, as MIGRATE COPY leaves behind, loses nothing.
func (r *request) recordDeletedKeys(at sim.Time) {
	owner := r.g.cl.OwnerOf(r.Slot)
	deletesCopies := r.Command.Deletes() && owner != slots.None && int(owner) != r.conn.node
	for _, k := range r.keys {
		if deletesCopies && r.g.cl.Nodes[owner].DB().Has(k.Slot, k.Key) {
			continue
		}
		if k.Key < r.g.keys.firstSpare && typeOf(r.node.DB(), at, k.Key) != "none" {
			r.g.DeletedKeys[k.Key] = true
		}
	}
}

func keyType(r *request) {
	r.onKey("type", r.args[1], resp.Status("none"), func(at sim.Time, db *keyspace.DB) any {
		return resp.Status(typeOf(db, at, r.Key))
	})
}

// length implements STRLEN and the commands that count the elements of a collection.
func length(r *request) {
	r.onKey(r.name, r.args[1], int64(0), func(_ sim.Time, db *keyspace.DB) any {
		if c, isCollection := db.CollectionAt(r.Key); isCollection {
			return int64(c.Elements)
		}
		return int64(db.Values[r.Key])
	})
}

func ttl(r *request) {
	r.onKey("ttl", r.args[1], int64(-2), func(at sim.Time, db *keyspace.DB) any {
		if expiry := db.Expires.At[r.Key]; expiry != sim.Never {
			return int64(expiry.Sub(at).Round(time.Second) / time.Second)
		}
		return int64(-1)
	})
}

func memoryUsage(r *request) {
	r.onKey("type", r.args[2], nil, func(_ sim.Time, db *keyspace.DB) any { return db.SizeOf(r.Key) })
}

func objectFreq(r *request) {
	r.onKey("type", r.args[2], nil, func(at sim.Time, db *keyspace.DB) any {
		if counter, tracked := db.Frequency(at, r.Key); tracked {
			return int64(counter)
		}
		return resp.Error(keyspace.NoLFUError)
	})
}

func objectEncoding(r *request) {
	r.onKey("type", r.args[2], nil, func(_ sim.Time, db *keyspace.DB) any {
		if r.g.keys.counters.Has(r.Key) {
			return "int"
		}
		return db.Encoding(r.Key)
	})
}

func dbsize(r *request) {
	r.execute = func(at sim.Time) any { return r.node.DB().Census(at, r.node.SlotMap(), r.node.PrimaryOf()).Keys }
}

// scan uses the number of the next key as its cursor.
func scan(r *request) {
	db := r.node.DB()
	cursor, ok := r.integer(r.args[1], 0, 1<<31-1)
	count, pattern, kind := 10, "*", ""
	for option := range slices.Chunk(r.args[2:], 2) {
		switch name := strings.ToLower(option[0]); {
		case !ok:
		case len(option) == 2 && name == "count":
			count, ok = r.integer(option[1], 1, math.MaxInt)
		case len(option) == 2 && name == "match" && len(option[1]) <= maxPatternBytes:
			pattern = option[1]
		case len(option) == 2 && name == "type":
			kind = strings.ToLower(option[1])
		default:
			r.reply, ok = errSyntax, false
		}
	}
	if !ok {
		return
	}
	count = min(count, maxKeys)
	r.Command = wire.SCAN
	r.Arg = uint32(count)
	r.execute = func(at sim.Time) any {
		names := []any{}
		for ; cursor < db.Count && count > 0; cursor++ {
			if has := typeOf(db, at, wire.Key(cursor)); has != "none" {
				count--
				if name := db.Name(wire.Key(cursor)); (kind == "" || kind == has) && resp.Match(pattern, name) {
					names = append(names, name)
				}
			}
		}
		if cursor >= db.Count {
			cursor = 0
		}
		return []any{strconv.Itoa(cursor), names}
	}
}
