package node

import (
	"slices"
	"testing"

	"hotslot/sim/wire"
)

func TestTracking(t *testing.T) {
	cachedGet := withFlags(get, wire.FlagCached)
	for _, tt := range []struct {
		name   string
		config Tracking
		run    func(h *harness)
		want   []wire.Key // invalidated keys
		size   int        // keys left in the table
	}{
		{"a write invalidates once", Tracking{}, func(h *harness) {
			h.do(0, cachedGet, 1)
			h.do(0, cachedGet, 1)
			h.do(0, cachedGet, 2)
			h.do(0, set, 1)
			h.do(0, set, 1)
		}, []wire.Key{1}, 1},
		{"uncached reads are not tracked", Tracking{}, func(h *harness) {
			h.do(0, get, 1)
			h.do(0, set, 1)
		}, nil, 0},
		{"broadcast reports every write", Tracking{Broadcast: true}, func(h *harness) {
			h.do(0, cachedGet, 1)
			h.do(0, set, 2)
			h.do(0, set, 2)
		}, []wire.Key{2, 2}, 0},
		{"exit drops all keys", Tracking{}, func(h *harness) {
			h.nodes[0].Tracker().Track(0, 3)
			h.nodes[0].Kill(0)
		}, []wire.Key{3}, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h := newTrackingHarness(t, tt.config)
			tt.run(h)
			var got []wire.Key
			for _, r := range h.replies {
				if r.Command == wire.INVALIDATE {
					got = append(got, r.Key)
				}
			}
			if size, _ := h.nodes[0].Tracker().Size(); !slices.Equal(got, tt.want) || size != tt.size {
				t.Errorf("invalidated %v with %d keys left, want %v with %d", got, size, tt.want, tt.size)
			}
		})
	}
}

func TestTrackingTableLimit(t *testing.T) {
	h := newTrackingHarness(t, Tracking{KeysMax: 3})
	for key := range wire.Key(10) {
		h.do(0, withFlags(get, wire.FlagCached), key)
	}
	tracker := h.nodes[0].Tracker()
	if keys, entries := tracker.Size(); keys != 3 || entries != 3 || tracker.Invalidations() != 7 {
		t.Errorf("%d keys, %d entries, %d invalidations; want 3, 3, 7", keys, entries, tracker.Invalidations())
	}
}

func newTrackingHarness(t *testing.T, config Tracking) *harness {
	config.Processes, config.Keys = 1, keyCount
	s := standalone("redis-7.0")
	s.edit = func(env *Shared) { env.Tracking = &config }
	return newHarness(t, s)
}
