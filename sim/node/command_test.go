package node

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

func TestCommandCostDoesNotDependOnOrder(t *testing.T) {
	costs := cost.Model{Shape: sim.ShapeExponential}
	costs.Commands[wire.GET].Base = 10 * time.Microsecond
	a, b := newHarness(t, bare(costs)).nodes[0], newHarness(t, bare(costs)).nodes[0]
	first, second := &wire.Message{ID: wire.NewOpID(0, 1)}, &wire.Message{ID: wire.NewOpID(0, 2)}
	if a.commandCost(first) == a.commandCost(second) {
		t.Error("two operations have the same random cost")
	}
	if got, want := a.commandCost(second), b.commandCost(second); got != want {
		t.Errorf("an operation costs %v after other operations, but %v on its own", got, want)
	}
}

func TestKeylessCommandsHaveNoSlot(t *testing.T) {
	h := newHarness(t, bare(cost.Model{}))
	h.do(0, wire.Message{Command: wire.PING})
	h.do(0, wire.Message{Command: wire.ClusterSlots})
	if slot, node := h.Meter.Slots()[0].Commands, h.nodes[0].Usage().Commands; slot != 0 || node != 2 {
		t.Errorf("slot 0 has %d commands and the node has %d; want 0 and 2", slot, node)
	}
}

func TestSlowestCallIsRecorded(t *testing.T) {
	var costs cost.Model
	costs.Commands[wire.GET] = wire.Cost{Base: time.Microsecond, Byte: 1000}
	h := newHarness(t, bare(costs))
	for key, bytes := range []int64{10, 3000, 20} {
		h.do(0, wire.Message{Command: wire.GET, Key: wire.Key(key), Size: bytes})
	}
	if got := h.nodes[0].Usage().Calls[wire.GET]; got.Count != 3 || got.Longest != 4*time.Microsecond || got.Key != 1 {
		t.Errorf("GET usage = %+v, want 3 calls, the slowest taking 4µs on key 1", got)
	}
}

func TestMonitorCost(t *testing.T) {
	h := newHarness(t, bare(cost.Model{Monitor: 2000, ExtraMonitor: 300, Write: 40}))
	h.nodes[0].AddMonitors(3)
	h.do(0, get)
	if got, want := h.nodes[0].Usage().Busy, time.Duration(2000+2*300+(1+3)*40); got != want {
		t.Errorf("Busy = %v, want %v", got, want)
	}
}
