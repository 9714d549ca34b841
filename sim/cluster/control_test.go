package cluster

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Processes that share two cores take turns on them: no core does more than there is time for, and nobody starves.
func TestProcessesShareCores(t *testing.T) {
	c := controlled(1, time.Second, 3*time.Second)
	c.Placement = fault.Placement{Machines: 1, Cores: 2}
	cl := New(c)
	conn := connect(cl)
	draws, asked := sim.NewStream(1, "questions"), 0
	for at := sim.Time(0); at < cl.Span.To; at += sim.Time(sim.Below(draws.At(uint64(asked)), 3e4)) {
		conn.send(at, sim.ActorID(asked%len(cl.Nodes)), wire.PING)
		asked++
	}
	cl.Sched.Run(cl.Span.To.Add(time.Second))
	busy := time.Duration(0)
	for _, n := range cl.Nodes {
		busy += n.Usage().Busy
	}
	if len(conn.at) != asked || busy > 2*cl.Span.To.Sub(0) || busy < time.Second/2 {
		t.Errorf("%d of %d are answered, the threads were busy for %v", len(conn.at), asked, busy)
	}
}

// A client that writes to a primary which is frozen has its write acknowledged when that is thawed, though there is a
// new primary: the thawed one reads what its client has sent before the bus, on which there are new connections that it
// has to accept first. So the write is lost, every time.
func TestThawedPrimaryAcknowledges(t *testing.T) {
	for seed := range uint64(20) {
		cl := New(controlled(seed, time.Second, 20*time.Second))
		conn := connect(cl)
		cl.Sched.Run(sim.Time(3*time.Second) + sim.Time(seed)*sim.Time(17*time.Millisecond))
		cl.Nodes[0].Pause(cl.Sched.Now())
		cl.Sched.Run(sim.Time(4 * time.Second))
		conn.send(cl.Sched.Now(), 0, wire.SET)
		won := sim.Time(0)
		for won == 0 && cl.Sched.Now() < sim.Time(10*time.Second) {
			cl.Sched.Run(cl.Sched.Now().Add(100 * time.Millisecond))
			if e, ok := cl.Timeline.First(wire.EventElectionWon, 0); ok {
				won = e.At
			}
		}
		cl.Sched.Run(won.Add(2 * time.Second))
		thaw := cl.Sched.Now()
		cl.Nodes[0].Resume(thaw)
		cl.Sched.Run(thaw.Add(5 * time.Second))
		if len(conn.verdicts) != 1 || conn.verdicts[0] != wire.OK {
			t.Fatalf("seed %d: the write is answered %v", seed, conn.verdicts)
		}
		if d := first(t, cl, wire.EventBecameReplica, thaw).Sub(thaw); d > 14*time.Millisecond {
			t.Errorf("seed %d: a replica %v after the thaw", seed, d)
		}
		if cl.History.LostWrites != 1 {
			t.Errorf("seed %d: %d writes are lost", seed, cl.History.LostWrites)
		}
	}
}

// A primary that is alone on its side of a partition takes writes until it notices,
// and then no more; a client on its side loses what it was told is written.
func TestPrimaryAloneStopsTakingWrites(t *testing.T) {
	cl := New(controlled(1, 2*time.Second, 30*time.Second))
	conn := connect(cl)
	cl.Sched.Run(sim.Time(5 * time.Second))
	side := func(in func(int) bool) network.Side {
		s := network.Side{Nodes: make([]bool, len(cl.Nodes))}
		for i := range s.Nodes {
			s.Nodes[i] = in(i)
		}
		return s
	}
	cut := cl.Net.AddFault(network.Fault{Cut: true,
		A: side(func(i int) bool { return i == 0 }), B: side(func(i int) bool { return i != 0 })})
	for i := range 100 {
		cl.Sched.Run(sim.Time(5*time.Second) + sim.Time(i)*sim.Time(100*time.Millisecond))
		conn.send(cl.Sched.Now(), 0, wire.SET)
	}
	cl.Net.RemoveFault(cut)
	cl.Sched.Run(sim.Time(30 * time.Second))
	accepted, stopped := 0, sim.Never
	for i, v := range conn.verdicts {
		switch {
		case v == wire.OK && stopped == sim.Never:
			accepted++
		case v == wire.ClusterDown:
			stopped = min(stopped, conn.at[i])
		default:
			t.Errorf("write %d is answered %v", i, v)
		}
	}
	if d := stopped.Sub(sim.Time(5 * time.Second)); d < 2*time.Second || d > 3200*time.Millisecond {
		t.Errorf("it stops after %v", d)
	}
	if int(cl.History.LostWrites) != accepted {
		t.Errorf("%d writes were accepted, %d lost", accepted, cl.History.LostWrites)
	}
	for i, n := range cl.Nodes {
		if n.View()[0] != 3 {
			t.Errorf("node %d takes node %d for the owner of slot 0", i, n.View()[0])
		}
	}
}

// The same seed takes the same course, whatever happens in it; and packets do not pile up.
func TestControlIsDeterministic(t *testing.T) {
	course := func() (uint64, int) {
		cl := New(controlled(7, time.Second, 20*time.Second))
		cl.Sched.Run(sim.Time(2 * time.Second))
		cl.Nodes[2].KillAt(sim.Time(2010 * time.Millisecond))
		cl.Sched.Run(sim.Time(2010 * time.Millisecond))
		cl.Nodes[2].Kill(cl.Sched.Now())
		cl.Sched.Run(sim.Time(7 * time.Second))
		cl.Nodes[2].Restart(cl.Sched.Now(), true)
		cl.Nodes[1].Lose(cl.Sched.Now())
		run(t, cl)
		return cl.Sched.Fingerprint(), cl.Nodes[0].Shared().Gossip.InUse()
	}
	one, packets := course()
	other, _ := course()
	if one != other {
		t.Error("another course the second time")
	}
	if packets > 40 {
		t.Errorf("%d packets are in use", packets)
	}
}

// A manual failover moves a shard without losing anything: writes are paused, and then sent to the new primary.
func TestManualFailover(t *testing.T) {
	cl := New(controlled(3, 5*time.Second, 20*time.Second))
	conn := connect(cl)
	for i := range 400 {
		cl.Sched.Run(sim.Time(3*time.Second) + sim.Time(i)*sim.Time(time.Millisecond))
		if i == 200 {
			cl.Nodes[3].Admin().Failover(cl.Sched.Now(), gossip.FailoverDefault)
		}
		conn.send(cl.Sched.Now(), 0, wire.SET)
	}
	run(t, cl)
	if !cl.Nodes[3].Serving() || cl.Nodes[0].PrimaryOf() != 3 || len(conn.verdicts) != 400 {
		t.Fatalf("node 0 follows node %d, %d answers", cl.Nodes[0].PrimaryOf(), len(conn.verdicts))
	}
	moved := 0
	for _, v := range conn.verdicts {
		if v == wire.Moved {
			moved++
		}
	}
	if moved == 0 || moved > 200 || cl.History.LostWrites != 0 {
		t.Errorf("%d are sent on, %d lost", moved, cl.History.LostWrites)
	}
	if got := cl.Nodes[0].Offset(); got != cl.Nodes[3].Offset() {
		t.Errorf("the old primary is at %d, the new one at %d", got, cl.Nodes[3].Offset())
	}
}

// A node that is blocked while an answer is on its way suspects who has answered:
// it looks at its timers before it reads what lies in its sockets. It has even
// closed the link that the answer has come on, and makes another at its next tick.
func TestBlockedNodeSuspectsOthers(t *testing.T) {
	cl := New(controlled(1, 2*time.Second, 12*time.Second))
	cl.Sched.Run(sim.Time(5 * time.Second))
	pinged := slots.None
	cl.Sched.Trace = func(at sim.Time, to sim.ActorID, m *wire.Message) {
		if pinged == slots.None && m.Kind == wire.Bus && m.From == 3 && m.Flags&wire.Back == 0 {
			pinged = slots.Owner(to)
			cl.Nodes[3].Block(at, 2100*time.Millisecond)
		}
	}
	run(t, cl)
	block, suspected := first(t, cl, wire.EventBlock, 0), false
	for _, e := range cl.Timeline.Events {
		if e.Node != 3 || e.About != pinged {
			continue
		}
		after := e.At.Sub(block)
		suspected = suspected || e.Kind == wire.EventPFAIL
		limit := 2102 * time.Millisecond
		if e.Kind == wire.EventPFAILCleared {
			limit = 2210 * time.Millisecond
		}
		if after < 2100*time.Millisecond || after > limit {
			t.Errorf("%v %v after the block began", e.Kind, after)
		}
	}
	if !suspected || cl.Nodes[3].State().Flags(pinged)&gossip.PFAIL != 0 {
		t.Errorf("node %d is not suspected, or still is", pinged)
	}
}

// A node that is frozen for longer than it takes to replace it is the replica of
// its replica after that; so is one that is killed and started again.
func TestOldPrimaryFollows(t *testing.T) {
	for _, how := range []string{"kill", "lose", "freeze"} {
		cl := New(controlled(5, time.Second, 30*time.Second))
		cl.Sched.Run(sim.Time(3 * time.Second))
		n, now := cl.Nodes[1], cl.Sched.Now()
		map[string]func(sim.Time){"kill": n.Kill, "lose": n.Lose, "freeze": n.Pause}[how](now)
		cl.Sched.Run(sim.Time(12 * time.Second))
		if how == "freeze" {
			n.Resume(cl.Sched.Now())
		} else {
			n.Restart(cl.Sched.Now(), false)
		}
		run(t, cl)
		if n.PrimaryOf() != 4 || !cl.Nodes[4].Serving() {
			t.Errorf("%s: it follows node %d", how, n.PrimaryOf())
		}
		for i, other := range cl.Nodes {
			if *other.View() != *n.View() {
				t.Errorf("%s: node %d has another view", how, i)
			}
		}
		if _, ok := cl.Timeline.First(wire.EventSynced, sim.Time(12*time.Second)); !ok {
			if _, ok := cl.Timeline.First(wire.EventPartialResync, sim.Time(12*time.Second)); !ok {
				t.Errorf("%s: it is not in sync", how)
			}
		}
	}
}

// What an event does when its time is over it does to whom it was done, though
// another node may be at that place by then.
func TestKilledPrimaryOfSlotIsStartedAgain(t *testing.T) {
	c := controlled(1, time.Second, 20*time.Second)
	c.Events = []fault.Event{{Name: "loss", Do: fault.DoKill, For: 8 * time.Second, When: at(3),
		Nodes: place(fault.AtPrimaryOfSlot, 0)}}
	cl := New(c)
	run(t, cl)
	kill, _ := cl.Timeline.First(wire.EventKill, 0)
	won, _ := cl.Timeline.First(wire.EventElectionWon, 0)
	restart, ok := cl.Timeline.First(wire.EventRestart, 0)
	if !ok || restart.Node != kill.Node || won.Node == kill.Node {
		t.Errorf("%d is killed, %d has won, %d is started again (%v)", kill.Node, won.Node, restart.Node, ok)
	}
	if _, twice := cl.Timeline.First(wire.EventKill, kill.At+1); twice {
		t.Error("another process is killed")
	}
}

// A thread that does one thing for three seconds serves nobody, whatever it is; the first other thing that it does is
// to answer them all. What takes less than a tenth of a second only makes clients wait.
func TestOccupiedThreadIsAnOutage(t *testing.T) {
	for _, x := range []struct {
		do            fault.Do
		takes, counts time.Duration
	}{
		{fault.DoFreeze, 3 * time.Second, 3 * time.Second},
		{fault.DoSlow, 3 * time.Second, 3 * time.Second},
		{fault.DoStall, 3 * time.Second, 3 * time.Second},
		{fault.DoFork, 3 * time.Second, 3 * time.Second},
		{fault.DoSlow, 90 * time.Millisecond, 0},
	} {
		c := controlled(1, 15*time.Second, 10*time.Second)
		c.Events = []fault.Event{{Name: "e", When: at(2), Do: x.do, Nodes: place(fault.AtPrimary, 0), For: x.takes,
			Length: x.takes}}
		cl := New(c)
		run(t, cl)
		if d := cl.Outage.Longest - x.counts; d < -time.Millisecond || d > 20*time.Millisecond {
			t.Errorf("%s for %v: an outage of %v", x.do, x.takes, cl.Outage.Longest)
		}
	}
}

// A thread that is occupied when the run ends leaves no slots behind, unless it is for so long that
// the node counts as failed.
func TestOccupiedAtTheEnd(t *testing.T) {
	for _, x := range []struct {
		takes time.Duration
		left  bool
	}{{3 * time.Second, false}, {time.Hour, true}} {
		c := controlled(1, 15*time.Second, 3*time.Second)
		c.Events = []fault.Event{{Name: "e", When: at(2), Do: fault.DoSlow, Nodes: place(fault.AtPrimary, 0),
			For: x.takes, Length: x.takes}}
		cl := New(c)
		run(t, cl)
		last := cl.Outage.Each[len(cl.Outage.Each)-1]
		if left := cl.Outage.Uncovered > 0; left != x.left || (last.To == sim.Never) != x.left {
			t.Errorf("for %v: %d slots are left, and the outage is %v", x.takes, cl.Outage.Uncovered, last)
		}
		if d := cl.Outage.Longest - x.takes; !x.left && (d < 0 || d > 20*time.Millisecond) {
			t.Errorf("for %v: an outage of %v", x.takes, cl.Outage.Longest)
		}
	}
}

// A write whose client has given up by the time it is answered was not acknowledged, so it is not lost: a primary that
// is thawed after it was replaced executes what has waited for it, and the answers go nowhere.
func TestAnswersNobodyWaitsForLoseNothing(t *testing.T) {
	for _, tt := range []struct {
		patience time.Duration // of clients
		loses    bool
	}{{0, true}, {time.Second, false}} {
		c := controlled(1, time.Second, 20*time.Second)
		c.Client.Timeout, c.Client.RefreshOnError = tt.patience, true
		askEvery(&c, 10*time.Millisecond, wire.SET, 0, 0)
		c.Events = []fault.Event{{Name: "freeze", When: at(3), Do: fault.DoFreeze,
			Nodes: place(fault.AtPrimary, 0), For: 10 * time.Second}}
		cl := New(c)
		run(t, cl)
		if lost := cl.History.LostWrites; lost > 0 != tt.loses {
			t.Errorf("clients that wait for %v: %d writes are lost", tt.patience, lost)
		}
	}
}

// A kill is announced to its node a little before. If a replica takes over in between, the announced node is killed,
// not the new primary.
func TestVictimIsReplaced(t *testing.T) {
	c := controlled(1, time.Second, 30*time.Second)
	c.Events = []fault.Event{
		{Name: "takeover", When: at(5), Do: fault.DoTakeover, Nodes: place(fault.AtReplica, 0)},
		{Name: "kill", When: at(5.005), Do: fault.DoKill, Nodes: place(fault.AtPrimaryOfSlot, 0), For: 3 * time.Second,
			KeepData: true},
	}
	cl := New(c)
	run(t, cl)
	if e, ok := cl.Timeline.First(wire.EventKill, 0); !ok || e.Node != 0 {
		t.Errorf("node %d was killed: %v", e.Node, ok)
	}
	if cl.Nodes[0].PrimaryOf() == 0 {
		t.Error("the old primary has not come back as a replica")
	}
}

// A node that one other has forgotten is back after a minute. Since Redis 7.2 all forget it, and nobody brings it back.
func TestForget(t *testing.T) {
	for version, comesBack := range map[string]bool{"redis-7.0": true, "redis-7.2": false} {
		c := controlled(1, 2*time.Second, 100*time.Second)
		c.Version = version
		c.Events = []fault.Event{{Name: "forget", When: at(10), Do: fault.DoForget, Nodes: place(fault.AtPrimary, 1),
			Others: place(fault.AtReplica, 0)}}
		cl := New(c)
		if err := cl.RunUntil(sim.Time(60 * time.Second)); err != nil || cl.Nodes[1].State().Knows(3) {
			t.Errorf("%s: it is back before its time, or the run has ended: %v", version, err)
		}
		run(t, cl)
		for _, n := range cl.Nodes[:3] {
			if n.State().Knows(3) != comesBack {
				t.Errorf("%s: in the end node %d knows it: %v", version, n.ID(), !comesBack)
			}
		}
	}
}
