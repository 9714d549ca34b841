package node

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

func newSentinelHarness(t *testing.T) *harness {
	s := standalone("redis-7.0")
	s.replicas, s.sentinels, s.duration = 1, 3, 5*time.Minute
	return newHarness(t, s)
}

func (h *harness) checkSentinelsReport(want slots.Owner) {
	h.t.Helper()
	for _, s := range h.sentinels {
		if got := s.SlotMap()[0]; s.Awake() && got != want {
			h.t.Errorf("Sentinel %d reports node %d as the primary, want %d", s.ID(), got, want)
		}
	}
}

func TestSentinelFailover(t *testing.T) {
	h := newSentinelHarness(t)
	h.expect(wire.ReadOnly, 1, set)
	h.nodes[0].Kill(h.Sched.Now())
	h.advance(time.Minute)
	h.checkSentinelsReport(1)
	h.expect(wire.OK, 1, set)
	if !slices.ContainsFunc(h.replies, func(r reply) bool { return r.unsolicited() && r.Status == wire.OK }) {
		t.Error("the client did not get +switch-master")
	}

	h.nodes[0].Restart(h.Sched.Now(), true)
	h.advance(time.Minute)
	if n := h.nodes[0]; n.PrimaryOf() != 1 || !n.InSync() {
		t.Errorf("the old primary follows node %d, in sync = %v", n.PrimaryOf(), n.InSync())
	}
	h.checkNoLeaks()
}

func TestSentinelFailoverNeedsMajority(t *testing.T) {
	h := newSentinelHarness(t)
	a, b := h.sentinels[1], h.sentinels[2]
	a.CrashHost(0)
	b.Pause(0)
	h.nodes[0].Kill(0)
	h.advance(time.Minute)
	h.checkSentinelsReport(0)

	a.Restart(h.Sched.Now(), true)
	b.Resume(h.Sched.Now())
	h.advance(2 * time.Minute)
	h.checkSentinelsReport(1)
}

func TestSentinelManualFailover(t *testing.T) {
	h := newSentinelHarness(t)
	h.advance(15 * time.Second)
	h.sentinels[0].Failover(h.Sched.Now())
	h.advance(30 * time.Second)
	h.checkSentinelsReport(1)
	h.expect(wire.ReadOnly, 0, set)
}

func TestSentinelAnswersClients(t *testing.T) {
	h := newSentinelHarness(t)
	s, query := h.sentinels[0], wire.Message{Command: wire.ClusterSlots}
	h.expect(wire.OK, int(s.ID()), query)
	s.Kill(h.Sched.Now())
	h.expect(wire.ConnectionError, int(s.ID()), query)
}
