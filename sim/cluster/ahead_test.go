package cluster

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"hotslot/internal/schema"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/node"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// What clients and nodes do ahead of the clock, and turns that are reckoned in one go, come to the same
// as everything at its time, step by step.
func TestAheadOfTheClock(t *testing.T) {
	events := []fault.Event{
		{Name: "slow", Do: fault.DoSlow, When: at(0.09), Length: 3 * time.Millisecond, Nodes: place(fault.AtPrimary,
			1)},
		{Name: "kill", Do: fault.DoKill, When: at(0.2), Nodes: place(fault.AtPrimary, 0)},
	}
	course := func(replicas int, timers, opened bool, change func(*Cluster)) [4]any {
		c := setup(t, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 1000, Rate: 150_000, ValueSize: 100,
			Mix: []workloads.Share{{Command: "get", Share: 0.97}, {Command: "set", Share: 0.02},
				{Command: "del", Share: 0.01}}})
		c.Network.OneWay = sim.Distribution{Shape: sim.ShapeShifted, A: oneWay / 2, B: oneWay / 2}
		c.Shape.Replicas, c.Client.Processes, c.Costs.Shape = replicas, 10, sim.ShapeExponential
		c.Warmup, c.Duration = 40*time.Millisecond, 300*time.Millisecond
		c.Gossip, c.Version, c.Control = timers, "redis-7.2", schema.Default[gossip.Config]()
		if timers {
			c.Events = events
		}
		if opened { // and lost again and again; some wait for a slow command before they are accepted
			c.Costs.Commands[wire.SET].Base = 200 * time.Microsecond
			c.Client.Connections, c.Client.Timeout = 20, 270*time.Microsecond
			c.Client.Pool.ConnectTimeout = 100 * time.Millisecond
		}
		return courseOf(t, c, change)
	}
	for _, k := range []struct {
		replicas       int
		timers, opened bool
	}{{0, false, false}, {0, true, false}, {1, false, false}, {1, true, false}, {0, false, true}} {
		want := course(k.replicas, k.timers, k.opened, stepByStep)
		for name, change := range map[string]func(*Cluster){
			"ahead":              func(*Cluster) {},
			"plain, at its time": func(cl *Cluster) { cl.Net.Lookahead(0) },
			"clients alone ahead": func(cl *Cluster) {
				for _, n := range cl.Nodes {
					n.CountCommands()
				}
			},
		} {
			sameCourse(t, fmt.Sprintf("%+v, %s", k, name), course(k.replicas, k.timers, k.opened, change), want)
		}
	}
}

// stepByStep executes all commands one by one, and all at their time.
func stepByStep(cl *Cluster) {
	cl.Net.Lookahead(0)
	for _, n := range cl.Nodes {
		n.CountCommands() // who counts commands one by one executes them so
	}
}

// courseOf returns what can be seen of a run.
func courseOf(t *testing.T, c Config, change func(*Cluster)) (course [4]any) {
	t.Helper()
	cl := New(c)
	change(cl)
	run(t, cl)
	var loads []node.Usage
	var offsets []uint64
	for _, n := range cl.Nodes {
		l := n.Usage()
		loads = append(loads, node.Usage{Commands: l.Commands, BytesIn: l.BytesIn,
			BytesOut: l.BytesOut, Busy: l.Busy, Stay: l.Stay, Series: l.Series, Calls: l.Calls, Misses: l.Misses})
		offsets = append(offsets, n.Offset())
	}
	return [4]any{cl.Recorders, [3]any{loads, offsets, cl.LagMax}, [2]any{cl.Meter.Slots, cl.Meter.Early},
		[4]any{cl.Meter.KeyCommands, cl.History.Writes, cl.History.Stale, cl.History.StaleAge}}
}

func sameCourse(t *testing.T, name string, got, want [4]any) {
	t.Helper()
	for i, what := range []string{"recorders", "nodes", "counts by slot", "counts by key"} {
		if !reflect.DeepEqual(got[i], want[i]) {
			t.Errorf("%s: the %s differ", name, what)
		}
	}
}

// The same holds for random clusters and workloads, from idle ones to such that are asked for too much.
func TestFastPathOnRandomScenarios(t *testing.T) {
	scenario := func(seed int) Config {
		draws, next := sim.NewStream(uint64(seed), "scenario"), uint64(0)
		pick := func(n int) int {
			next++
			return sim.Below(draws.At(next), n)
		}
		writes := float64(pick(11)) / 10
		c := setup(t, 1+pick(3), workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 1 + pick(3000),
			Rate: float64(1000 * (1 + pick(150))), ValueSize: int64(10 * pick(200)),
			Mix: []workloads.Share{{Command: "get", Share: 1 - writes}, {Command: "set", Share: writes}}})
		c.Network.OneWay = sim.Distribution{Shape: sim.ShapeShifted, A: time.Duration(20+pick(80)) * time.Microsecond,
			B: time.Duration(1+pick(80)) * time.Microsecond}
		c.Seed, c.Shape.Replicas, c.Costs.Shape = uint64(seed), pick(3), sim.ShapeExponential
		c.Warmup, c.Duration = time.Duration(pick(50))*time.Millisecond, time.Duration(100+pick(200))*time.Millisecond
		c.Gossip, c.Version, c.Control = pick(3) > 0, "redis-7.2", schema.Default[gossip.Config]()
		c.Client.ReadFrom = []client.ReadFrom{client.FromPrimary, client.FromPrimary, client.FromAny}[pick(3)]
		c.Client.Connections = []int{0, 0, 8}[pick(3)]
		c.Client.Pipelined = c.Client.Connections > 0 && pick(2) > 0
		c.Node.Save = []string{"", "1 50"}[pick(2)]
		return c
	}
	for seed := range 24 {
		got, want := courseOf(t, scenario(seed), func(*Cluster) {}), courseOf(t, scenario(seed), stepByStep)
		sameCourse(t, fmt.Sprintf("scenario %d", seed), got, want)
	}
}
