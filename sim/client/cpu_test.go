package client

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// Work runs on the first available core, and only the part inside the measurement window
// counts toward utilization.
func TestProcessors(t *testing.T) {
	p := newProcessors(&Config{Processes: 2, Cores: 2}, 1)
	p.span = clientstats.NewSpan(10, 20)
	for _, tt := range []struct {
		process   uint16
		now, want sim.Time
	}{{0, 0, 8}, {0, 0, 8}, {0, 1, 16}, {0, 5, 16}, {0, 10, 24}, {1, 15, 23}} {
		if got := p.run(tt.now, tt.process, 8); got != tt.want {
			t.Errorf("work of process %d at %d ends at %d, want %d", tt.process, tt.now, got, tt.want)
		}
	}
	if want := (6.0 + 6 + 4 + 5) / 40; p.Utilization(wire.ProcessRange{Count: 2}) != want {
		t.Errorf("utilization %v, want %v", p.Utilization(wire.ProcessRange{Count: 2}), want)
	}
}

// HGETALL costs CPU time for every element of the hash.
func TestCostOfElements(t *testing.T) {
	p := newProcessors(&Config{Processes: 1, CPUPerValue: time.Microsecond}, 1)
	p.Elements = []uint32{0, 12_000}
	for command, want := range map[wire.Command]time.Duration{
		wire.HGETALL: 12 * time.Millisecond, wire.HGET: time.Microsecond,
	} {
		if got := p.commandCost(&wire.Message{Command: command, Key: 1, Keys: 1}); got != want {
			t.Errorf("%v takes %v, want %v", command, got, want)
		}
	}
}
