package node

import (
	"testing"
	"time"

	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// withCollection returns s with a data set in which key 0 is a collection.
func (s setup) withCollection(typ keyspace.Type, elements uint32) setup {
	return s.withKeys(func(k *keyspace.Keys) {
		k.Elements, k.Types = make([]uint32, keyCount), make([]keyspace.Type, keyCount)
		k.Elements[0], k.Types[0] = elements, typ
	})
}

func TestMissingKeys(t *testing.T) {
	h := newHarness(t, clustered("redis-7.0", 1))
	h.do(0, wire.Message{Command: wire.DEL}, 1)
	for _, node := range []int{0, 3} { // the primary and its replica
		if r := h.do(node, withFlags(get, wire.FlagReadonly), 1); r.Flags&wire.FlagNil == 0 {
			t.Errorf("node %d: GET finds a deleted key", node)
		}
		r := h.do(node, wire.Message{Command: wire.MGET, Size: valueBytes, Flags: wire.FlagReadonly}, 1, 2)
		if misses := h.nodes[node].Usage().Misses; r.Size != valueBytes/2 || misses != 2 {
			t.Errorf("node %d: MGET returns %d bytes per key, misses = %d; want %d, 2",
				node, r.Size, misses, valueBytes/2)
		}
	}
}

func TestPopFromMissingListIsNotReplicated(t *testing.T) {
	h := newHarness(t, standalone("redis-7.0").withCollection(keyspace.List, 0))
	h.nodes[0].DB().Delete(0)
	r := h.do(0, wire.Message{Command: wire.LPOP, Size: 1000})
	if r.Flags&wire.FlagNil == 0 || h.nodes[0].Offset() != 0 {
		t.Errorf("flags = %b, offset = %d; want a nil reply and offset 0", r.Flags, h.nodes[0].Offset())
	}
}

func TestListSizeIsReplicated(t *testing.T) {
	h := newHarness(t, clustered("redis-7.0", 1).withCollection(keyspace.List, 5))
	h.do(0, wire.Message{Command: wire.LPUSH, Size: 10})
	if got := h.nodes[3].DB().ListSizes[0].Elements; got != 6 {
		t.Errorf("the replica's list has %d elements, want 6", got)
	}
}

func TestBigKeyCosts(t *testing.T) {
	for _, tt := range []struct {
		command wire.Command
		keys    []wire.Key
		slow    bool
	}{
		{wire.HGETALL, nil, true},
		{wire.DEL, nil, true},
		{wire.SET, nil, true},
		{wire.RENAME, []wire.Key{1, 0}, true},
		{wire.RENAME, []wire.Key{0, 1}, false},
		{wire.UNLINK, nil, false},
		{wire.HSET, nil, false},
	} {
		h := newHarness(t, clustered("redis-7.0", 0).withCollection(keyspace.Hash, 100_000))
		r := h.expect(wire.OK, 0, wire.Message{Command: tt.command}, tt.keys...)
		if (r.ExecTime > 10*time.Millisecond) != tt.slow {
			t.Errorf("%v %v takes %v, want slow = %v", tt.command, tt.keys, r.ExecTime, tt.slow)
		}
	}
}
