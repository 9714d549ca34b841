package node

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

func TestParseSave(t *testing.T) {
	got, err := ParseSave(" 3600 1  60 10000")
	if want := []SavePoint{{time.Hour, 1}, {time.Minute, 10000}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("ParseSave = %v, %v; want %v", got, err, want)
	}
	for _, text := range []string{"60", "60 0", "-1 1", "1m 1", "1 99999999999"} {
		if _, err := ParseSave(text); err == nil {
			t.Errorf("ParseSave(%q) succeeded", text)
		}
	}
}

func TestWritesCountTowardSave(t *testing.T) {
	for writes, want := range map[int]int{4: 0, 5: 1} {
		s := standalone("redis-7.0")
		s.Save, s.duration = "1 5", 3*time.Second
		h := newHarness(t, s)
		for range writes {
			h.do(0, set)
			h.do(0, get)
		}
		if h.run(); h.count(wire.EventSaved) != want {
			t.Errorf("%d writes cause %d snapshots, want %d", writes, h.count(wire.EventSaved), want)
		}
	}
}

// The AOF is rewritten when it has doubled in size.
func TestAOFRewrite(t *testing.T) {
	for bytes, want := range map[int64]int{900_000: 0, 1_100_000: 1} {
		s := standalone("redis-7.0")
		s.AppendOnly, s.ExtraData, s.RewriteMinSize = true, 1_000_000, 0
		h := newHarness(t, s)
		h.send(200*ms, 0, wire.Message{Command: wire.SET, Size: bytes})
		if h.run(); h.count(wire.EventSaved) != want {
			t.Errorf("writing %d bytes causes %d rewrites, want %d", bytes, h.count(wire.EventSaved), want)
		}
	}
}

// Only the first write to a page after a fork copies it.
func TestCopyOnWrite(t *testing.T) {
	s := clustered("redis-7.0", 0)
	s.Save, s.SnapshotRate = "1 1", 1000
	h := newHarness(t, s)
	for h.count(wire.EventSaving) == 0 {
		h.do(0, set)
	}
	u := h.nodes[0].Usage()
	h.do(0, set)
	first := u.CopyOnWriteMax
	if h.do(0, set); first < keyspace.PageBytes || u.CopyOnWriteMax != first {
		t.Errorf("%d bytes are copied after one write and %d after two", first, u.CopyOnWriteMax)
	}
}
