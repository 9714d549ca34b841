package node

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/meter"
	"hotslot/sim/wire"
)

func TestLoad(t *testing.T) {
	costs := cost.Model{Cycle: time.Microsecond, Refuse: 2 * time.Microsecond}
	costs.Commands[wire.GET] = wire.Cost{Base: 10 * time.Microsecond}
	r := newRig(costs, 0, 0)
	const us = sim.Time(time.Microsecond)
	*r.Meter = *meter.New(5*us, 40*us, 10*time.Microsecond, 1)
	r.primary.usage = r.Meter.NewUsage()
	r.request(0, wire.Message{Command: wire.GET, Slot: 7})              // 0 to 11 µs
	r.request(20*us, wire.Message{Flags: wire.Mixed})                   // 20 to 23 µs
	r.request(35*us, wire.Message{Command: wire.GET, Slot: 7, Call: 3}) // 35 to 46 µs
	r.run()
	l := r.primary.Usage()
	if l.Busy != (6+3+5)*time.Microsecond || l.Commands != 1 {
		t.Errorf("busy for %v with %d commands", l.Busy, l.Commands)
	}
	if l.BytesIn != 2*40 || l.BytesOut != 7+40 || l.Stay != 11*time.Microsecond+3*time.Microsecond {
		t.Errorf("%d bytes in, %d out, a stay of %v", l.BytesIn, l.BytesOut, l.Stay)
	}
	for i, want := range []time.Duration{10, 1, 3, 5} {
		if got := l.Series[i]; got != want*time.Microsecond {
			t.Errorf("busy for %v in bucket %d, want %d µs", got, i, want)
		}
	}
	if got, want := r.Meter.Slots[7], (meter.SlotUsage{1, 6 * time.Microsecond}); got != want {
		t.Errorf("slot 7 has %+v, want %+v", got, want)
	}
	want := meter.CallUsage{Count: 1, AllKeys: 1, Written: 7 + 40, Work: 6 * time.Microsecond, Longest: 10 * time.Microsecond, Keys: 1}
	if got := l.Calls[wire.GET]; got != want {
		t.Errorf("GET has %+v, want %+v", got, want)
	}
	if n := r.Meter.KeyCommands.Of(0); n != 1 {
		t.Errorf("the key has %d commands", n)
	}
}

// What takes no key is nobody's load but the node's.
func TestKeylessCommandsBelongToNoSlot(t *testing.T) {
	r := newRig(cost.Model{}, 0, 0)
	r.request(0, wire.Message{Command: wire.PING})
	r.request(0, wire.Message{Command: wire.ClusterSlots})
	r.run()
	if got := r.Meter.Slots[0]; got != (meter.SlotUsage{}) {
		t.Errorf("slot 0 has %+v", got)
	}
	if got := r.primary.Usage().Commands; got != 2 {
		t.Errorf("%d commands, want 2", got)
	}
}

// The longest call is remembered with its key.
func TestLongestCall(t *testing.T) {
	costs := cost.Model{}
	costs.Commands[wire.GET] = wire.Cost{Base: time.Microsecond, Byte: 1000}
	r := newRig(costs, 0, 0)
	r.Meter.KeyCommands = meter.NewCounts(3)
	for key, bytes := range []uint32{10, 3000, 20} {
		r.request(0, wire.Message{Command: wire.GET, Key: wire.Key(key), Keys: 1, Value: int64(bytes), Call: uint32(key)})
	}
	r.run()
	got := r.primary.Usage().Calls[wire.GET]
	if got.Count != 3 || got.Longest != 4*time.Microsecond || got.Key != 1 || got.Keys != 1 {
		t.Errorf("GET has %+v, want 3 calls, the longest of 4 µs for key 1", got)
	}
}
