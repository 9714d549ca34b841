package node

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/host"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// Each step of a SET is charged to its category, and the categories add up to the busy time.
func TestCostOfSet(t *testing.T) {
	costs := cost.Model{Cycle: 1, Read: 20, Write: 300, ReplicationFeed: 4000, ReplicationByte: 2000}
	costs.Commands[wire.SET].Base = 50_000
	s := bare(costs)
	s.replicas = 2
	h := newHarness(t, s)
	r := h.do(0, set)

	stream := costs.Write + time.Duration(2*r.RequestBytes())
	var want [serverstats.Categories]time.Duration
	want[serverstats.EventLoop], want[serverstats.Reads], want[serverstats.Executing(wire.SET)] = costs.Cycle,
		costs.Read, 50_000
	want[serverstats.Replication], want[serverstats.Writes] = costs.ReplicationFeed+2*stream, costs.Write
	for c := range serverstats.Categories {
		if got := h.nodes[0].Usage().Work(c); got != want[c] {
			t.Errorf("primary's work in category %d = %v, want %v", c, got, want[c])
		}
	}
	if got, want := time.Duration(r.at), totalWork(h.nodes[0]); got != want {
		t.Errorf("the reply leaves at %v, want %v", got, want)
	}
	if got, want := h.nodes[1].Usage().Busy, costs.Cycle+costs.Read+50_000; got != want {
		t.Errorf("replica's busy time = %v, want %v", got, want)
	}
}

func totalWork(n *Node) (sum time.Duration) {
	for c := range serverstats.Categories {
		sum += n.Usage().Work(c)
	}
	return sum
}

// No main-thread time bypasses process.spend.
func TestAllBusyTimeHasCategory(t *testing.T) {
	for _, version := range []string{"redis-7.0", "valkey-9"} {
		s := clustered(version, 1)
		s.AppendOnly, s.Save, s.Maxmemory, s.MaxmemoryPolicy = true, "1 1", 8000, "allkeys-lru"
		s.IOThreads, s.IOThreadsDoReads, s.ExtraData = 2, true, 50<<20
		h := newHarness(t, s)
		h.nodes[0].AddMonitors(1)
		h.nodes[1].Stall(0, time.Millisecond)
		for i := range 4000 {
			m := []wire.Message{get, set, {Command: wire.PUBLISH}}[i%3]
			m.Key, m.Conn = wire.Key(i%keyCount), uint32(i%7)
			h.send(sim.Time(i/10)*10*ms, 0, m)
		}
		h.run()
		for _, n := range h.nodes {
			if got, want := totalWork(n), n.Usage().Busy; got != want {
				t.Errorf("%s, node %d: the categories add up to %v, but Busy = %v", version, n.ID(), got, want)
			}
		}
	}
}

func TestProcessesShareCore(t *testing.T) {
	for _, offCore := range []bool{false, true} {
		s := standalone("redis-7.0")
		s.replicas = 1
		s.edit = func(env *Shared) { env.Machines = slices.Repeat([]*host.Machine{host.NewMachine(1)}, 2) }
		h := newHarness(t, s)
		want := 50 * ms
		if offCore {
			h.nodes[0].Stall(0, 50*time.Millisecond)
			want = sim.Time(oneWay)
		} else {
			h.nodes[0].Block(0, 50*time.Millisecond)
		}
		if got := h.do(1, withFlags(get, wire.FlagReadonly)).at.Add(-oneWay); got != want {
			t.Errorf("offCore = %v: the other process replies at %v, want %v", offCore, got, want)
		}
	}
}

func TestUsageCoversMeasurementWindow(t *testing.T) {
	costs := cost.Model{Cycle: time.Microsecond, Refuse: 2 * time.Microsecond}
	costs.Commands[wire.GET].Base = 10 * time.Microsecond
	s := bare(costs)
	s.edit = func(env *Shared) { env.Meter = serverstats.New(5*us, 40*us, 10*time.Microsecond, 1) }
	h := newHarness(t, s)
	h.send(0, 0, wire.Message{Command: wire.GET, Slot: 7})     // runs from 0 to 11 µs
	h.send(20*us, 0, wire.Message{Flags: wire.FlagCrossSlot})  // is rejected from 20 to 23 µs
	h.send(35*us, 0, wire.Message{Command: wire.GET, Slot: 7}) // runs from 35 to 46 µs
	h.run()

	u := h.nodes[0].Usage()
	if u.Busy != (6+3+5)*time.Microsecond || u.Commands != 1 {
		t.Errorf("Busy = %v, Commands = %d; want 14µs, 1", u.Busy, u.Commands)
	}
	if u.BytesIn != 2*40 || u.BytesOut != 7+56 || u.ResidenceTime != (11+3)*time.Microsecond {
		t.Errorf("BytesIn = %d, BytesOut = %d, Stay = %v; want 80, 63, 14µs", u.BytesIn, u.BytesOut, u.ResidenceTime)
	}
	if want := []time.Duration{10_000, 1000, 3000, 5000}; !slices.Equal(u.Series, want) {
		t.Errorf("Series = %v, want %v", u.Series, want)
	}
	if got, want := h.Meter.Slots()[7], (serverstats.SlotUsage{Commands: 1, Work: 6 * time.Microsecond}); got != want {
		t.Errorf("slot 7 usage = %+v, want %+v", got, want)
	}
	want := serverstats.CallUsage{
		Count:      1,
		TotalKeys:  1,
		ReplyBytes: 7 + 56,
		Work:       6 * time.Microsecond,
		Longest:    10 * time.Microsecond,
		Keys:       1,
	}
	if got := u.Calls[wire.GET]; got != want {
		t.Errorf("GET usage = %+v, want %+v", got, want)
	}
	if got := h.Meter.KeyCommands.Of(0); got != 1 {
		t.Errorf("key 0 has %d commands, want 1", got)
	}
}
