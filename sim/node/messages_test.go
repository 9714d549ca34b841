package node

import (
	"testing"
	"time"

	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

func TestHeld(t *testing.T) {
	costs := cost.Model{Cycle: time.Microsecond}
	r := newRig(costs, 65536, 0)
	r.request(0, wire.Message{Call: 0, Command: wire.GET, Value: 200_000})
	r.request(0, wire.Message{Call: 1, Command: wire.SET, Conn: 1, Value: 10_000})
	r.request(0, wire.Message{Call: 2, Command: wire.SET, Conn: 1, Value: 10_000})
	r.request(0, wire.Message{Call: 3, Command: wire.GET})
	r.Sched.Run(0)
	held := map[uint32]int{}
	r.primary.Held(func(m *wire.Message) { held[m.Call]++ })
	if len(held) != 2 || held[0] != 1 || held[2] != 1 {
		t.Errorf("the node holds %v, want the large reply 0 and the unread request 2", held)
	}
	r.run()
	r.primary.Held(func(m *wire.Message) { t.Errorf("the node still holds %d", m.Call) })
	if n := r.Sched.InUse(); n != 0 {
		t.Errorf("%d messages are in use", n)
	}
}
