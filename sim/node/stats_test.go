package node

import (
	"testing"
	"time"

	"hotslot/sim/migration"
	"hotslot/sim/wire"
)

// SLOWLOG has one entry for a MIGRATE, which includes the wait for the target, even if
// the command was already slow before it started waiting.
func TestSlowlogExtendCall(t *testing.T) {
	const wait = 30 * time.Millisecond
	for _, work := range []time.Duration{time.Millisecond, 20 * time.Millisecond} {
		h := newHarness(t, clustered("redis-7.0", 0))
		h.nodes[0].EnableCommandStats()
		h.orders = append(h.orders, &migration.AdminCommand{Node: 1})
		s, m := h.nodes[0].stats, &wire.Message{Command: wire.MIGRATE, Keys: 1, ExecTime: work}
		s.recordCall(0, m, 0)
		m.ExecTime += wait
		s.extendCall(0, m, wait)
		if len(s.slowlog) != 1 || s.slowlog[0].took != work+wait || s.of(wire.MIGRATE).work != work+wait ||
			s.nextSlowlogID != 1 {
			t.Errorf("work = %v, wait = %v: slowlog = %+v", work, wait, s.slowlog)
		}
	}
}
