package cluster

import (
	"math"
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A large idle cluster counts heartbeats instead of simulating them. CPU time, bus
// traffic and failure detection time must match those of a packet-level simulation.
func TestIdleGossipMatchesPacketLevel(t *testing.T) {
	tier.Slow(t)
	const killed, seeds = sim.Time(60 * time.Second), 6 // The time to PFAIL varies by 10% between seeds.
	var means [2][5]float64
	var events [2]uint64
	for seed := range uint64(seeds) {
		for counted := range 2 {
			c := idleConfig(seed, 15*time.Second, 85*time.Second)
			c.Workloads, c.Topology.Primaries = nil, 50
			c.Events = []fault.Event{
				{Name: "kill", When: at(60), Do: fault.DoKill, Nodes: selectNodes(fault.AtPrimary, 7)},
			}
			cl := New(c)
			if counted == 0 {
				cl.Net.Watch = func(sim.Time, sim.Time, sim.ActorID, *wire.Message) {}
			}
			run(t, cl)
			var got [5]float64
			for _, n := range cl.Nodes {
				u := n.Usage()
				got[0] += float64(u.Busy)
				got[1] += float64(u.Bus.BytesOut)
				got[2] += float64(n.GossipState().Sent[gossip.Ping])
			}
			for _, e := range cl.Timeline.Events {
				if e.Kind == wire.EventPFAIL && e.About == slots.Owner(7) {
					got[3] += e.At.Sub(killed).Seconds() / 99
				}
				if e.Kind == wire.EventFAIL && got[4] == 0 {
					got[4] = e.At.Sub(killed).Seconds()
				}
			}
			for i := range got {
				means[counted][i] += got[i] / seeds
			}
			events[counted] += cl.Sched.Events()
		}
	}
	if events[1] > events[0]*9/10 {
		t.Errorf("got %d scheduler events, want at least 10%% fewer than the %d of a packet-level run",
			events[1], events[0])
	}
	for i, name := range []string{"CPU time", "bytes", "PINGs", "time to PFAIL", "time to FAIL"} {
		if ratio := means[1][i] / means[0][i]; math.Abs(ratio-1) > 0.1 {
			t.Errorf("%s = %.3g, want %.3g ± 10%% as in a packet-level run", name, means[1][i], means[0][i])
		}
	}
}
