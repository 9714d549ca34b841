package node

import (
	"fmt"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/wire"
)

// TestRandomFaults injects random faults into a primary and its replicas while clients send
// requests. Every request must be answered, no message may leak, and the replicas must catch
// up once the faults are over.
func TestRandomFaults(t *testing.T) {
	var statuses [wire.NumStatuses]int
	resyncs := 0
	seeds := tier.Pick(t, 90, 300)
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := newRandomHarness(t, seed)
			h.run()
			h.checkNoLeaks()
			for _, n := range h.nodes[1:] {
				if !n.InSync() || n.Offset() != h.nodes[0].Offset() {
					t.Errorf("replica %d: offset = %d, in sync = %v; the primary's offset is %d",
						n.ID(), n.Offset(), n.InSync(), h.nodes[0].Offset())
				}
			}
			if len(h.replies) != int(h.requests) {
				t.Errorf("got %d replies to %d requests", len(h.replies), h.requests)
			}
			for _, r := range h.replies {
				statuses[r.Status]++
			}
			resyncs += h.resyncs
		})
	}
	resets, busy := statuses[wire.ConnectionError], statuses[wire.BusyScript]
	if resets < seeds/3 || busy < 10*seeds/3 || resyncs < seeds/3 {
		t.Errorf("the faults caused only %d resets, %d BUSY errors and %d resyncs", resets, busy, resyncs)
	}
}

func newRandomHarness(t *testing.T, seed uint64) *harness {
	random, draws := sim.NewStream(seed, "faults"), uint64(0)
	intn := func(n int) int { draws++; return sim.Below(random.At(draws), n) }
	pick := func(values ...int64) int64 { return values[intn(len(values))] }

	s := standalone([]string{"redis-6.2", "redis-7.0", "valkey-8.0"}[intn(3)])
	s.replicas, s.seed, s.duration, s.waitTimeout = 1+intn(2), seed, 240*time.Second, 50*time.Millisecond
	s.network.Latency = sim.Constant(time.Duration(20+intn(500)) * time.Microsecond)
	s.costs.Cycle, s.costs.Commands[wire.SET].Base = 5*time.Microsecond, 20*time.Microsecond
	s.costs.Commands[wire.EVAL].Base, s.BusyReplyThreshold = time.Duration(intn(1e9)), 200*time.Millisecond
	s.ExtraData, s.ReplBacklogSize = pick(0, 5_000_000), pick(100, 10_000, 1<<20)
	s.ReplDisklessSyncDelay = time.Duration(pick(0, 2)) * time.Second
	s.SnapshotRate, s.LoadRate = 10_000_000, 20_000_000
	h := newHarness(t, s)
	h.quiet = true

	for at := sim.Time(0); at < 20_000*ms; at += sim.Time(intn(4e7)) {
		command := []wire.Command{wire.SET, wire.SET, wire.GET}[intn(3)]
		if intn(100) == 0 {
			command = wire.EVAL
		}
		h.send(at, intn(len(h.nodes)), wire.Message{Command: command, Flags: wire.FlagReadonly,
			Conn: uint32(intn(3)), Size: int64(intn(2000)), Acks: uint8(intn(8) / 7)})
	}
	actions := []string{"kill", "kill-unannounced", "crash-host", "sigstop", "block", "fork", "cut-replication",
		"pause-writes", "isolate", "restart", "sigcont", "heal"}
	for range 3 + intn(8) {
		h.schedule(sim.Time(intn(20_000_000))*us, actions[intn(len(actions))], intn(len(h.nodes)),
			(time.Duration(intn(3_000_000)) * time.Microsecond).String())
	}
	for i, n := range h.nodes {
		for _, action := range []string{"heal", "sigcont", "resume-writes"} {
			h.schedule(30_000*ms, action, i, "")
		}
		h.at(30_100*ms, func(now sim.Time) {
			if !n.Up() {
				n.Restart(now, true)
			}
		})
	}
	return h
}

func TestServing(t *testing.T) {
	h := newHarness(t, standalone("redis-7.0"))
	n := h.nodes[0]
	n.Stall(0, 300*time.Millisecond)
	h.advance(100 * time.Millisecond)
	if n.Serving() || n.BlockedUntil() != 300*ms {
		t.Errorf("during a stall: Serving = %v, ServesAgain = %v; want false, 300ms", n.Serving(), n.BlockedUntil())
	}
	h.advance(300 * time.Millisecond)
	if !n.Serving() || n.BlockedUntil() != sim.Never {
		t.Errorf("after a stall: Serving = %v, ServesAgain = %v; want true, never", n.Serving(), n.BlockedUntil())
	}
}

func TestAbsentNodeRefusesUntilStarted(t *testing.T) {
	h := newHarness(t, standalone("redis-7.0"))
	n := h.nodes[0]
	if n.MarkNotStarted(); n.EverStarted() {
		t.Error("Begun = true before the first start")
	}
	h.expect(wire.ConnectionError, 0, get)
	n.Restart(h.Sched.Now(), false)
	h.expect(wire.OK, 0, get)
}

func TestKillCancelsBusyTime(t *testing.T) {
	h := newHarness(t, standalone("redis-7.0"))
	h.nodes[0].Block(0, 500*time.Millisecond)
	h.schedule(200*ms, "kill", 0, "")
	h.run()
	if got := h.nodes[0].Usage().Busy; got != 200*time.Millisecond {
		t.Errorf("Busy = %v, want 200ms", got)
	}
}
