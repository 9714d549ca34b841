package cluster

import (
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Nodes that share two cores cannot use more than two cores' worth of CPU time, and none
// of them may starve.
func TestProcessesShareCores(t *testing.T) {
	tier.Slow(t)
	c := idleConfig(1, time.Second, 3*time.Second)
	c.Placement = fault.Placement{Machines: 1, Cores: 2}
	cl := New(c)
	conn := connect(cl)
	draws, sent := sim.NewStream(1, "questions"), 0
	for at := sim.Time(0); at < cl.Span.To; at += sim.Time(sim.Below(draws.At(uint64(sent)), 3e4)) {
		conn.send(at, sim.ActorID(sent%len(cl.Nodes)), wire.PING)
		sent++
	}
	cl.Sched.Run(cl.Span.To.Add(time.Second))
	busy := time.Duration(0)
	for _, n := range cl.Nodes {
		busy += n.Usage().Busy
	}
	if len(conn.replyTimes) != sent || busy > 2*cl.Span.To.Sub(0) || busy < time.Second/2 {
		t.Errorf("got %d of %d replies and %v of CPU time; want all replies and 0.5s to 6s",
			len(conn.replyTimes), sent, busy)
	}
}

// A write sent to a frozen primary is acknowledged when the primary resumes, even though
// a failover has happened in the meantime. The old primary reads from its existing client
// connection before it accepts the new bus connections that announce the failover, so the
// write is always lost.
func TestResumedPrimaryLosesWrite(t *testing.T) {
	for seed := range uint64(20) {
		cl := New(idleConfig(seed, time.Second, 20*time.Second))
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
		resumed := cl.Sched.Now()
		cl.Nodes[0].Resume(resumed)
		cl.Sched.Run(resumed.Add(5 * time.Second))
		if len(conn.statuses) != 1 || conn.statuses[0] != wire.OK {
			t.Fatalf("seed %d: replies = %v, want one OK", seed, conn.statuses)
		}
		if d := firstEventTime(t, cl, wire.EventBecameReplica, resumed).Sub(resumed); d > 14*time.Millisecond {
			t.Errorf("seed %d: became a replica %v after resuming, want at most 14ms", seed, d)
		}
		if cl.History.LostWrites != 1 {
			t.Errorf("seed %d: lost %d writes, want 1", seed, cl.History.LostWrites)
		}
	}
}

// A primary that is isolated by a partition accepts writes until it detects the
// partition, and rejects them afterward. The writes it acknowledged are lost.
func TestIsolatedPrimaryRejectsWrites(t *testing.T) {
	cl := New(idleConfig(1, 2*time.Second, 30*time.Second))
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
	for i, v := range conn.statuses {
		switch {
		case v == wire.OK && stopped == sim.Never:
			accepted++
		case v == wire.ClusterDown:
			stopped = min(stopped, conn.replyTimes[i])
		default:
			t.Errorf("write %d: unexpected reply %v", i, v)
		}
	}
	if d := stopped.Sub(sim.Time(5 * time.Second)); d < 2*time.Second || d > 3200*time.Millisecond {
		t.Errorf("primary stopped accepting writes after %v, want 2s to 3.2s", d)
	}
	if int(cl.History.LostWrites) != accepted {
		t.Errorf("accepted %d writes and lost %d, want all of them lost", accepted, cl.History.LostWrites)
	}
	for i, n := range cl.Nodes {
		if n.SlotMap()[0] != 3 {
			t.Errorf("node %d: owner of slot 0 = %d, want 3", i, n.SlotMap()[0])
		}
	}
}

// Runs with the same seed must be identical even with faults, and bus packets must not
// leak.
func TestFailoverIsDeterministic(t *testing.T) {
	simulate := func() (uint64, int) {
		cl := New(idleConfig(7, time.Second, 20*time.Second))
		cl.Sched.Run(sim.Time(2 * time.Second))
		cl.Nodes[2].AnnounceKill(sim.Time(2010 * time.Millisecond))
		cl.Sched.Run(sim.Time(2010 * time.Millisecond))
		cl.Nodes[2].Kill(cl.Sched.Now())
		cl.Sched.Run(sim.Time(7 * time.Second))
		cl.Nodes[2].Restart(cl.Sched.Now(), true)
		cl.Nodes[1].CrashHost(cl.Sched.Now())
		run(t, cl)
		return cl.Sched.Fingerprint(), cl.Nodes[0].Shared().Gossip.InUse()
	}
	one, packets := simulate()
	other, _ := simulate()
	if one != other {
		t.Error("two runs with the same seed differ")
	}
	if packets > 40 {
		t.Errorf("%d packets in use, want at most 40", packets)
	}
}

// A manual failover loses no writes: they are paused and then redirected to the new
// primary.
func TestManualFailover(t *testing.T) {
	cl := New(idleConfig(3, 5*time.Second, 20*time.Second))
	conn := connect(cl)
	for i := range 400 {
		cl.Sched.Run(sim.Time(3*time.Second) + sim.Time(i)*sim.Time(time.Millisecond))
		if i == 200 {
			cl.Nodes[3].Admin().Failover(cl.Sched.Now(), gossip.FailoverDefault)
		}
		conn.send(cl.Sched.Now(), 0, wire.SET)
	}
	run(t, cl)
	if !cl.Nodes[3].Serving() || cl.Nodes[0].PrimaryOf() != 3 || len(conn.statuses) != 400 {
		t.Fatalf("node 0 replicates node %d after %d replies; want node 3 and 400",
			cl.Nodes[0].PrimaryOf(), len(conn.statuses))
	}
	moved := 0
	for _, v := range conn.statuses {
		if v == wire.Moved {
			moved++
		}
	}
	if moved == 0 || moved > 200 || cl.History.LostWrites != 0 {
		t.Errorf("got %d MOVED replies and %d lost writes; want 1 to 200 and 0", moved, cl.History.LostWrites)
	}
	if got := cl.Nodes[0].Offset(); got != cl.Nodes[3].Offset() {
		t.Errorf("old primary's offset = %d, want the new primary's %d", got, cl.Nodes[3].Offset())
	}
}

// A node that blocks while a PONG is in flight marks the sender as PFAIL, because it runs
// its timers before reading its sockets. It also closes the link that the PONG arrived
// on, so the flag is cleared only after it reconnects on the next cron tick.
func TestBlockedNodeSuspectsOthers(t *testing.T) {
	cl := New(idleConfig(1, 2*time.Second, 12*time.Second))
	cl.Sched.Run(sim.Time(5 * time.Second))
	pinged := slots.None
	cl.Sched.Trace = func(at sim.Time, to sim.ActorID, m *wire.Message) {
		if pinged == slots.None && m.Kind == wire.MsgBus && m.From == 3 && m.Flags&wire.FlagInboundLink == 0 {
			pinged = slots.Owner(to)
			cl.Nodes[3].Block(at, 2100*time.Millisecond)
		}
	}
	run(t, cl)
	block, suspected := firstEventTime(t, cl, wire.EventBlock, 0), false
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
			t.Errorf("unexpected %v event %v after the block started", e.Kind, after)
		}
	}
	if !suspected || cl.Nodes[3].GossipState().Flags(pinged)&gossip.PFAIL != 0 {
		t.Errorf("node %d: PFAIL was never set or never cleared", pinged)
	}
}

// A primary that is killed, crashed or frozen for long enough to trigger a failover must
// rejoin as a replica of the new primary.
func TestOldPrimaryRejoinsAsReplica(t *testing.T) {
	for _, how := range []string{"kill", "lose", "freeze"} {
		cl := New(idleConfig(5, time.Second, 30*time.Second))
		cl.Sched.Run(sim.Time(3 * time.Second))
		n, now := cl.Nodes[1], cl.Sched.Now()
		map[string]func(sim.Time){"kill": n.Kill, "lose": n.CrashHost, "freeze": n.Pause}[how](now)
		cl.Sched.Run(sim.Time(12 * time.Second))
		if how == "freeze" {
			n.Resume(cl.Sched.Now())
		} else {
			n.Restart(cl.Sched.Now(), false)
		}
		run(t, cl)
		if n.PrimaryOf() != 4 || !cl.Nodes[4].Serving() {
			t.Errorf("%s: old primary replicates node %d, want 4", how, n.PrimaryOf())
		}
		for i, other := range cl.Nodes {
			if *other.SlotMap() != *n.SlotMap() {
				t.Errorf("%s: node %d has a different slot map", how, i)
			}
		}
		if _, ok := cl.Timeline.First(wire.EventSynced, sim.Time(12*time.Second)); !ok {
			if _, ok := cl.Timeline.First(wire.EventPartialResync, sim.Time(12*time.Second)); !ok {
				t.Errorf("%s: old primary did not resynchronize", how)
			}
		}
	}
}

// When a fault ends, it is undone on the node it originally hit, even if its selector now
// matches a different node.
func TestKillRestartsOriginalTarget(t *testing.T) {
	c := idleConfig(1, time.Second, 20*time.Second)
	c.Events = []fault.Event{{Name: "loss", Do: fault.DoKill, For: 8 * time.Second, When: at(3),
		Nodes: selectNodes(fault.AtPrimaryOfSlot, 0)}}
	cl := New(c)
	run(t, cl)
	kill, _ := cl.Timeline.First(wire.EventKill, 0)
	won, _ := cl.Timeline.First(wire.EventElectionWon, 0)
	restart, ok := cl.Timeline.First(wire.EventRestart, 0)
	if !ok || restart.Node != kill.Node || won.Node == kill.Node {
		t.Errorf("killed node %d, promoted node %d, restarted node %d (found: %v); want the killed node restarted",
			kill.Node, won.Node, restart.Node, ok)
	}
	if _, twice := cl.Timeline.First(wire.EventKill, kill.At+1); twice {
		t.Error("got a second kill, want only one")
	}
}

// Blocking the main thread for three seconds counts as an outage, whatever the cause. A
// block shorter than 100ms only adds latency.
func TestBlockedThreadIsAnOutage(t *testing.T) {
	for _, x := range []struct {
		do             fault.Do
		length, outage time.Duration
	}{
		{fault.DoFreeze, 3 * time.Second, 3 * time.Second},
		{fault.DoSlowCommand, 3 * time.Second, 3 * time.Second},
		{fault.DoStall, 3 * time.Second, 3 * time.Second},
		{fault.DoFork, 3 * time.Second, 3 * time.Second},
		{fault.DoSlowCommand, 90 * time.Millisecond, 0},
	} {
		c := idleConfig(1, 15*time.Second, 10*time.Second)
		c.Events = []fault.Event{
			{Name: "e", When: at(2), Do: x.do, Nodes: selectNodes(fault.AtPrimary, 0), For: x.length,
				Duration: x.length},
		}
		cl := New(c)
		run(t, cl)
		if d := cl.Outage.Longest - x.outage; d < -time.Millisecond || d > 20*time.Millisecond {
			t.Errorf("%s for %v: unexpected longest outage %v", x.do, x.length, cl.Outage.Longest)
		}
	}
}

// A node that is still blocked at the end of the run leaves no slots uncovered, unless
// the block is long enough for the node to count as failed.
func TestBlockedAtEndOfRun(t *testing.T) {
	for _, x := range []struct {
		length    time.Duration
		uncovered bool
	}{{3 * time.Second, false}, {time.Hour, true}} {
		c := idleConfig(1, 15*time.Second, 3*time.Second)
		c.Events = []fault.Event{
			{Name: "e", When: at(2), Do: fault.DoSlowCommand, Nodes: selectNodes(fault.AtPrimary, 0),
				For: x.length, Duration: x.length},
		}
		cl := New(c)
		run(t, cl)
		last := cl.Outage.Each[len(cl.Outage.Each)-1]
		if uncovered := cl.Outage.Uncovered > 0; uncovered != x.uncovered || (last.To == sim.Never) != x.uncovered {
			t.Errorf("blocked for %v: unexpected result: %d uncovered slots, last outage %v",
				x.length, cl.Outage.Uncovered, last)
		}
		if d := cl.Outage.Longest - x.length; !x.uncovered && (d < 0 || d > 20*time.Millisecond) {
			t.Errorf("blocked for %v: longest outage = %v, want about the same", x.length, cl.Outage.Longest)
		}
	}
}

// A write whose client has timed out was never acknowledged, so it does not count as
// lost. Here, a frozen primary resumes after a failover and executes its queued writes.
func TestTimedOutWritesAreNotLost(t *testing.T) {
	for _, tt := range []struct {
		timeout time.Duration // client timeout; 0 means none
		loses   bool
	}{{0, true}, {time.Second, false}} {
		c := idleConfig(1, time.Second, 20*time.Second)
		c.Client.Timeout, c.Client.RefreshOnError = tt.timeout, true
		addPeriodic(&c, 10*time.Millisecond, wire.SET, 0, 0)
		c.Events = []fault.Event{{Name: "freeze", When: at(3), Do: fault.DoFreeze,
			Nodes: selectNodes(fault.AtPrimary, 0), For: 10 * time.Second}}
		cl := New(c)
		run(t, cl)
		if lost := cl.History.LostWrites; lost > 0 != tt.loses {
			t.Errorf("client timeout %v: unexpected number of lost writes: %d", tt.timeout, lost)
		}
	}
}

// The target of a kill is chosen shortly before the kill. If a replica takes over in
// between, the original target is killed rather than the new primary.
func TestKillIgnoresLateTakeover(t *testing.T) {
	c := idleConfig(1, time.Second, 30*time.Second)
	c.Events = []fault.Event{
		{Name: "takeover", When: at(5), Do: fault.DoTakeover, Nodes: selectNodes(fault.AtReplica, 0)},
		{
			Name:     "kill",
			When:     at(5.005),
			Do:       fault.DoKill,
			Nodes:    selectNodes(fault.AtPrimaryOfSlot, 0),
			For:      3 * time.Second,
			KeepData: true,
		},
	}
	cl := New(c)
	run(t, cl)
	if e, ok := cl.Timeline.First(wire.EventKill, 0); !ok || e.Node != 0 {
		t.Errorf("killed node %d (found: %v), want node 0", e.Node, ok)
	}
	if cl.Nodes[0].PrimaryOf() == 0 {
		t.Error("old primary did not rejoin as a replica")
	}
}

// Before Redis 7.2, gossip brings a forgotten node back after one minute. Since 7.2,
// CLUSTER FORGET propagates to all nodes, so the node stays forgotten.
func TestForget(t *testing.T) {
	for version, comesBack := range map[string]bool{"redis-7.0": true, "redis-7.2": false} {
		c := idleConfig(1, 2*time.Second, 100*time.Second)
		c.Version = version
		c.Events = []fault.Event{
			{Name: "forget", When: at(10), Do: fault.DoForget, Nodes: selectNodes(fault.AtPrimary, 1),
				Others: selectNodes(fault.AtReplica, 0)},
		}
		cl := New(c)
		if err := cl.RunUntil(sim.Time(60 * time.Second)); err != nil || cl.Nodes[1].GossipState().Knows(3) {
			t.Errorf("%s: the forgotten node returned too early, or RunUntil failed: %v", version, err)
		}
		run(t, cl)
		for _, n := range cl.Nodes[:3] {
			if n.GossipState().Knows(3) != comesBack {
				t.Errorf("%s: node %d knows the forgotten node = %v, want the opposite", version, n.ID(), !comesBack)
			}
		}
	}
}
