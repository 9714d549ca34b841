package node

import (
	"testing"
	"time"

	"hotslot/sim/wire"
)

// SLOWLOG has one entry for a MIGRATE, which includes the wait for the target, even if
// the command was already slow before it started waiting.
func TestSlowlogExtendCall(t *testing.T) {
	const wait = 30 * time.Millisecond
	for _, work := range []time.Duration{time.Millisecond, 20 * time.Millisecond} {
		s, m := new(commandStats), &wire.Message{Command: wire.MIGRATE, Keys: 1, ExecTime: work}
		s.recordCall(0, m, 0)
		m.ExecTime += wait
		s.extendCall(0, m, wait)
		if len(s.slowlog) != 1 || s.slowlog[0].m.ExecTime != work+wait || s.work[wire.MIGRATE] != work+wait || s.nextSlowlogID != 1 {
			t.Errorf("work = %v, wait = %v: slowlog = %+v", work, wait, s.slowlog)
		}
	}
}
