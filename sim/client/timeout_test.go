package client

import (
	"slices"
	"testing"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// sparseOwner is a timerOwner for which only every 1,000th timer is active.
type sparseOwner struct{ expired []uint32 }

func (o *sparseOwner) timerActive(t timer) bool         { return t.call%1000 == 0 }
func (o *sparseOwner) timerExpired(_ sim.Time, t timer) { o.expired = append(o.expired, t.call) }
func (o *sparseOwner) Wake(sim.Time)                    {}

// The queue stays short when most operations finish in time, and loses no active timer.
func TestTimerQueueCompaction(t *testing.T) {
	sched, owner := sim.NewScheduler[wire.Message](), new(sparseOwner)
	ts := timers{sched: sched, actor: sched.Register(owner), owner: owner}
	var want []uint32
	for call := uint32(1); call <= 100_000; call++ {
		ts.addTimeout(timer{at: sim.Time(call), call: call})
		if n := ts.timeouts.ring.Len(); n > minCompactLen {
			t.Fatalf("the queue has grown to %d timers", n)
		}
		if call%1000 == 0 && call <= 50_000 {
			want = append(want, call)
		}
	}
	if ts.fire(50_000); !slices.Equal(owner.expired, want) {
		t.Errorf("expired timers = %v, want %v", owner.expired, want)
	}
}
