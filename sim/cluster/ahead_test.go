package cluster

import (
	"flag"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/metrics"
	"hotslot/sim/migration"
	"hotslot/sim/node"
	"hotslot/sim/slots"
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
			"plain, at its time": func(cl *Cluster) { cl.Net.Lookahead = 0 },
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
	cl.Net.Lookahead = 0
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
	for _, r := range cl.Recorders { // they remember the part of the run that they were told of last
		r.Begin(0)
		r.End(&metrics.End{})
		r.Refused(0, wire.Moved)
	}
	var loads []node.Usage
	var offsets []uint64
	for _, n := range cl.Nodes {
		l := n.Usage()
		loads = append(loads, node.Usage{Commands: l.Commands, BytesIn: l.BytesIn,
			BytesOut: l.BytesOut, Busy: l.Busy, Stay: l.Stay, Series: l.Series, Calls: l.Calls, Misses: l.Misses,
			AsReplica: l.AsReplica})
		offsets = append(offsets, n.Offset())
	}
	return [4]any{cl.Recorders, [3]any{loads, offsets, cl.LagMax}, [2]any{cl.Meter.Slots.All(), cl.Meter.Early.All()},
		[5]any{counts(&cl.Meter.KeyCommands), counts(cl.Meter.ReplicaReads), cl.History.Writes, cl.History.Stale,
			cl.History.StaleAge}}
}

// counts returns the commands by key; nil if none are counted.
func counts(c *node.Counts) map[wire.Key]uint64 {
	if c == nil {
		return nil
	}
	return maps.Collect(c.Used())
}

func sameCourse(t *testing.T, name string, got, want [4]any) {
	t.Helper()
	for i, what := range []string{"recorders", "nodes", "counts by slot", "counts by key"} {
		if !reflect.DeepEqual(got[i], want[i]) {
			t.Errorf("%s: the %s differ", name, what)
		}
	}
}

var fastPathScenarios = flag.Int("scenarios", 40, "how many random scenarios hold the fast path to the slow one")

// The same holds for random clusters, workloads and faults, from idle clusters to such that are asked for too much.
func TestFastPathOnRandomScenarios(t *testing.T) {
	seeds := []int{222, 728} // in which a replica reads connections in epoll's order, after cycles without clients
	for seed := range *fastPathScenarios {
		seeds = append(seeds, seed)
	}
	for _, seed := range seeds {
		got, want := courseOf(t, randomRun(t, seed), func(*Cluster) {}), courseOf(t, randomRun(t, seed), stepByStep)
		sameCourse(t, fmt.Sprintf("scenario %d", seed), got, want)
	}
}

// randomRun draws a run of some 20,000 operations. Most of what leaves the fast path is rare in it.
func randomRun(t *testing.T, seed int) Config {
	draws, next := sim.NewStream(uint64(seed), "scenario"), uint64(0)
	pick := func(n int) int {
		next++
		return sim.Below(draws.At(next), n)
	}
	rare := func() bool { return pick(12) == 0 }
	rate, writes, fails := float64(1000*(1+pick(150))), float64(pick(11))/10, pick(4) == 0
	if fails {
		rate /= 15
	}
	specs := []workloads.Spec{{Kind: "keys", KeyPattern: "key:%d", Count: 1 + pick(3000), Rate: rate,
		ValueSize: int64(10 * pick(200)), Mix: []workloads.Share{{Command: "get", Share: 1 - writes}, {Command: "set", Share: writes}}}}
	if pick(2) == 0 {
		specs = append(specs, workloads.Spec{Kind: "counter", Key: "counter", Rate: rate * float64(1+pick(10)) / 10})
	}
	if rare() {
		specs = append(specs, workloads.Spec{Kind: "batch", KeyPattern: "item:%d", Count: 100, Command: "mget", Size: 5, Rate: 300})
	}
	if rare() {
		specs = append(specs, workloads.Spec{Kind: "keys", KeyPattern: "large:%d", Count: 9, ValueSize: 100_000, Rate: 100,
			Mix: specs[0].Mix})
	}
	if rare() {
		specs = append(specs, workloads.Spec{Kind: "counter", Key: "closed", Workers: 2, Think: sim.Exponential(time.Millisecond)})
	}
	c := setup(t, 3, specs...)
	c.Keys.Values = make([]uint32, c.Keys.Count)
	if pick(2) == 0 {
		c.Costs, _, _ = node.Profile("redis-7.0.15")
	}
	c.Network.OneWay = sim.Distribution{Shape: sim.ShapeShifted, A: time.Duration(20+pick(80)) * time.Microsecond,
		B: time.Duration(1+pick(80)) * time.Microsecond}
	c.Seed, c.Shape.Replicas, c.Costs.Shape = uint64(seed), pick(3), sim.ShapeExponential
	c.Warmup, c.Duration = time.Duration(pick(50))*time.Millisecond, time.Duration(100+pick(200))*time.Millisecond
	c.Gossip, c.Version, c.Control = fails || pick(4) > 0, "redis-7.2", schema.Default[gossip.Config]()
	c.Node.Replication = schema.Default[node.Replication]()
	c.Client.Processes = 1 + pick(5)
	c.Client.ReadFrom = []client.ReadFrom{client.FromPrimary, client.FromAny, client.FromReplica}[pick(5)/2]
	for _, change := range []func(){
		func() { c.Client.Connections, c.Client.Pipelined = 8, pick(2) > 0 },
		func() { c.Client.Connections = 1 + pick(50) },
		func() { c.Keys.Missing = []wire.Key{0} },
		func() {
			c.Client.Timeout, c.Client.Connections = time.Duration(1+pick(50))*time.Millisecond, 30*pick(2)
		},
		func() { c.Client.SlotMap = client.SlotMapShifted },
		func() { c.Network.NodeBandwidth = 1e9 },
		func() { c.Node.ReadyMax = 1 + pick(300) },
		func() { c.Placement.Zones = 3 },
		func() { c.Node.IOThreads = 2 },
		func() { c.Node.Save = "1 50" },
	} {
		if rare() {
			change()
		}
	}
	if pick(3) == 0 { // as client libraries are
		c.Client.Timeout, c.Client.Retries = time.Duration(300<<pick(12))*time.Microsecond, pick(3)
		c.Client.Connections, c.Client.Pipelined = 1<<pick(7), pick(3) == 0
		c.Client.Pool.ConnectTimeout = time.Duration(pick(2)) * time.Second
		c.Client.Processes *= 1 + pick(8)
	}
	if fails {
		c.Duration, c.Control.NodeTimeout = 3*time.Second, 300*time.Millisecond
		do := []fault.Do{fault.DoKill, fault.DoSlow, fault.DoRestart, fault.DoMoveSlots, fault.DoFreeze}[pick(5)]
		c.Events = []fault.Event{{Name: "fault", Do: do, When: at(0.2), Length: 2 * time.Second, Nodes: place(fault.AtPrimary, 0),
			Ranges: []slots.Range{{First: 9000, Last: 9050}}, Tool: migration.RedisCLI()}}
		if c.Shape.Replicas > 0 && do != fault.DoMoveSlots && pick(2) == 0 {
			c.Events[0].Nodes = place(fault.AtReplica, 0)
		}
	}
	return c
}

// With constant times, replies of different nodes arrive in the same nanosecond again and again. Their workers go on in
// the same order, whichever node was computed first.
func TestWorkersInStep(t *testing.T) {
	for seed := range uint64(8) {
		config := func() Config {
			load := workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 1000, Workers: 60,
				Think: sim.Constant(5 * time.Millisecond), Mix: []workloads.Share{{Command: "get", Share: 1}}}
			c := setup(t, 2, load, load)
			c.Costs, _, _ = node.Profile("redis-7.0.15")
			c.Seed, c.Duration, c.Costs.Shape = seed, 500*time.Millisecond, sim.ShapeConstant
			c.Client.Processes, c.Client.Connections, c.Client.Pipelined = 10, 1, seed%2 == 0
			return c
		}
		sameCourse(t, fmt.Sprint("seed ", seed), courseOf(t, config(), func(*Cluster) {}), courseOf(t, config(), stepByStep))
	}
}

// A healthy cluster is woken a few times for hundreds of operations, and so is one that has been through a failover.
func TestHealthyNodesWorkInBatches(t *testing.T) {
	c := setup(t, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 10, Rate: 60_000,
		Mix: []workloads.Share{{Command: "get", Share: 1}}})
	c.Shape.Replicas, c.Duration, c.Node.Replication = 1, 3*time.Second, schema.Default[node.Replication]()
	c.Gossip, c.Version, c.Control = true, "redis-7.2", schema.Default[gossip.Config]()
	c.Events = []fault.Event{{Name: "failover", Do: fault.DoFailover, When: at(1), Nodes: place(fault.AtReplica, 0)}}
	cl := New(c)
	for _, second := range []float64{0, 2} {
		cl.RunUntil(sim.Time(second * 1e9))
		events, begun := cl.Sched.Events(), cl.Recorders[0].Begun
		cl.RunUntil(sim.Time((second + 0.9) * 1e9))
		if each := float64(cl.Sched.Events()-events) / float64(cl.Recorders[0].Begun-begun); each > 1.05 {
			t.Errorf("from %v s on, an operation takes %.2f events, its delivery included", second, each)
		}
	}
	if cl.Nodes[0].PrimaryOf() == 0 {
		t.Error("there was no failover")
	}
}

// Neither pools, pipelines and timeouts nor writes that are replicated take events of their own.
func TestClientLibrariesWorkInBatches(t *testing.T) {
	for name, change := range map[string]func(*client.Config){
		"replicated writes": func(*client.Config) {},
		"timeout":           func(c *client.Config) { c.Timeout = time.Second },
		"pool":              func(c *client.Config) { c.Connections = 50 },
		"pipelines":         func(c *client.Config) { c.Connections, c.Pipelined = 1, true },
	} {
		c := setup(t, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 1000, Rate: 60_000,
			Mix: []workloads.Share{{Command: "get", Share: 0.5}, {Command: "set", Share: 0.5}}})
		c.Shape.Replicas, c.Duration, c.Node.Replication = 1, time.Second, schema.Default[node.Replication]()
		c.Gossip, c.Version, c.Control = true, "redis-7.2", schema.Default[gossip.Config]()
		c.Client.Processes = 50
		change(&c.Client)
		cl := New(c)
		run(t, cl)
		if each := float64(cl.Sched.Events()) / float64(cl.Recorders[0].Begun); each > 1.25 {
			t.Errorf("%s: an operation takes %.2f events, its delivery included", name, each)
		}
	}
}

// A replica that is hit while it ignores its stream answers as one that has been awake.
func TestFaultOfAnIdleReplica(t *testing.T) {
	for _, do := range []fault.Do{fault.DoKill, fault.DoLose, fault.DoFreeze, fault.DoRestart, fault.DoSlow} {
		config := func() Config {
			c := setup(t, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 100, Rate: 100,
				Mix: []workloads.Share{{Command: "get", Share: 0.5}, {Command: "set", Share: 0.5}}})
			c.Network.OneWay = sim.Distribution{Shape: sim.ShapeShifted, A: oneWay / 2, B: oneWay / 2}
			c.Shape.Replicas, c.Duration, c.Node.Replication = 1, 2*time.Second, schema.Default[node.Replication]()
			c.Gossip, c.Version, c.Control = true, "redis-7.2", schema.Default[gossip.Config]()
			c.Client.ReadFrom = client.FromReplica
			c.Events = []fault.Event{{Name: "fault", Do: do, When: at(0.55), Length: time.Second,
				Nodes: place(fault.AtReplica, 0)}}
			return c
		}
		sameCourse(t, string(do), courseOf(t, config(), func(*Cluster) {}), courseOf(t, config(), stepByStep))
	}
}

// With a constant latency, nodes often wake at the same instant. Their order, and so that of their packets, does not
// depend on which of them has taken its messages early.
func TestNodesThatWakeTogether(t *testing.T) {
	for seed := range uint64(10) {
		config := func() Config {
			c := setup(t, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 100, Rate: 3000,
				Mix: []workloads.Share{{Command: "get", Share: 0.5}, {Command: "set", Share: 0.5}}})
			c.Costs, _, _ = node.Profile("redis-7.0.15")
			c.Seed, c.Shape.Replicas, c.Duration = seed, 3, 3*time.Second
			c.Node.Replication = schema.Default[node.Replication]()
			c.Gossip, c.Version, c.Control = true, "redis-7.2", schema.Default[gossip.Config]()
			c.Control.NodeTimeout, c.Network.OneWay = 500*time.Millisecond, sim.Constant(20*time.Millisecond)
			return c
		}
		sameCourse(t, fmt.Sprint("seed ", seed), courseOf(t, config(), func(*Cluster) {}), courseOf(t, config(), stepByStep))
	}
}

// A replica sleeps while the socket of a large reply is full, also if it wakes only to catch up with its stream.
func TestLargeRepliesOfAnIdleReplica(t *testing.T) {
	config := func() Config {
		c := setup(t, 1, workloads.Spec{Kind: "counter", Key: "counter", Rate: 100},
			workloads.Spec{Kind: "keys", KeyPattern: "large:%d", Count: 1, ValueSize: 64 << 20, Rate: 5,
				Mix: []workloads.Share{{Command: "get", Share: 1}}})
		c.Costs, _, _ = node.Profile("redis-7.0.15")
		c.Shape.Replicas, c.Duration, c.Node.Replication = 1, 3*time.Second, schema.Default[node.Replication]()
		c.Gossip, c.Version, c.Control = true, "redis-7.2", schema.Default[gossip.Config]()
		c.Client.ReadFrom, c.Network.OneWay = client.FromReplica, sim.Constant(20*time.Millisecond)
		c.Node.WriteBytesMax = 64 << 10
		return c
	}
	sameCourse(t, "large replies", courseOf(t, config(), func(*Cluster) {}), courseOf(t, config(), stepByStep))
}

// A replica does not wake for the evictions of its primary, though the two share their account of memory.
func TestReplicaOfAPrimaryThatEvicts(t *testing.T) {
	config := func() Config {
		c := full("allkeys-lru", 5000, 1, 30_000)
		c.Costs.Evict, c.Demands = time.Millisecond, nil
		ask(&c, 1, 20*time.Millisecond, func(n uint64, op *wire.Op) {
			op.Command, op.Key, op.ValueBytes = wire.SET, wire.Key(n), 20_000
			op.Slot = slotOfKey(op.Key)
		})
		c.Keys.Values = slices.Clone(c.Keys.Values)
		for key := range 50 {
			c.Keys.Values[key] = 20_000
		}
		return c
	}
	sameCourse(t, "evictions", courseOf(t, config(), func(*Cluster) {}), courseOf(t, config(), stepByStep))
}

// The queue of a saturated node has no messages. Whatever happens to the node, it fares as one of messages.
func TestFaultOfASaturatedNode(t *testing.T) {
	faults := []fault.Do{fault.DoKill, fault.DoLose, fault.DoFreeze, fault.DoRestart, fault.DoSlow, fault.DoPartition,
		fault.DoMoveSlots, fault.DoFailover}
	for i := range 3 * len(faults) {
		do := faults[i%len(faults)]
		config := func() Config {
			c := setup(t, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 300, Rate: 9000, ValueSize: 100,
				Mix: []workloads.Share{{Command: "get", Share: 0.9}, {Command: "set", Share: 0.099},
					{Command: "del", Share: 0.001}}},
				workloads.Spec{Kind: "batch", KeyPattern: "item:%d", Count: 100, Command: "mget", Size: 3, Rate: 30})
			c.Costs, _, _ = node.Profile("redis-7.0.15")
			c.Costs.Read, c.Costs.Write, c.Costs.Shape = 2*oneWay, 2*oneWay, sim.ShapeExponential
			c.Network.OneWay = sim.Distribution{Shape: sim.ShapeShifted, A: oneWay, B: oneWay << (i / len(faults) * 3)}
			c.Seed, c.Shape.Replicas, c.Node.Replication = uint64(i), 1, schema.Default[node.Replication]()
			c.Warmup, c.Duration, c.Node.ReadyMax = 300*time.Millisecond, 2*time.Second, 100+50*i
			c.Gossip, c.Version, c.Control = true, "redis-7.2", schema.Default[gossip.Config]()
			c.Events = []fault.Event{{Name: "fault", Do: do, When: at(0.8 + 0.013*float64(i)), Length: time.Second,
				Nodes: place(fault.AtPrimary, 0), Ranges: []slots.Range{{First: 9000, Last: 9001}},
				Tool: migration.RedisCLI()}}
			if do == fault.DoFailover {
				c.Events[0].Nodes = place(fault.AtReplica, 0)
			}
			return c
		}
		sameCourse(t, fmt.Sprint(do, " ", i), courseOf(t, config(), func(*Cluster) {}), courseOf(t, config(), stepByStep))
	}
}

// Clients do not send ahead if a node may refuse their connections.
func TestPipelinesAboveMaxclients(t *testing.T) {
	config := func() Config {
		c := setup(t, 1, workloads.Spec{Kind: "counter", Key: "counter", Rate: 10_000})
		c.Network.OneWay = sim.Distribution{Shape: sim.ShapeShifted, A: oneWay / 2, B: oneWay / 2}
		c.Duration, c.Node.Maxclients = 500*time.Millisecond, 100
		c.Client.Processes, c.Client.Connections, c.Client.Pipelined = 50, 4, true
		c.Client.Retries, c.Client.RetryBackoff, c.Client.RefreshOnError = 3, time.Millisecond, true
		return c
	}
	sameCourse(t, "refusals", courseOf(t, config(), func(*Cluster) {}), courseOf(t, config(), stepByStep))
}

// A long script is interrupted for a request that the node had taken before the script began.
func TestRequestBehindALongScript(t *testing.T) {
	for seed := range uint64(30) {
		config := func() Config {
			c := setup(t, 1, workloads.Spec{Kind: "counter", Key: "c", Workers: 1, Think: sim.Exponential(oneWay)})
			c.Network.OneWay = sim.Distribution{Shape: sim.ShapeShifted, A: oneWay, B: oneWay / 2}
			c.Seed, c.Duration, c.Node.Replication = seed, 200*time.Millisecond, schema.Default[node.Replication]()
			c.Gossip, c.Version, c.Control = true, "redis-7.2", schema.Default[gossip.Config]()
			c.Node.BusyReplyThreshold, c.Costs.Commands[wire.EVAL].Base = 20*time.Millisecond, 60*time.Millisecond
			ask(&c, 1, 30*time.Millisecond, func(_ uint64, op *wire.Op) { op.Command = wire.EVAL })
			return c
		}
		sameCourse(t, fmt.Sprint("seed ", seed), courseOf(t, config(), func(*Cluster) {}), courseOf(t, config(), stepByStep))
	}
}

// A worker thinks equally long whichever reply to its pipeline is computed last.
func TestPipelineOverSeveralNodes(t *testing.T) {
	config := func() Config {
		c := setup(t, 3, workloads.Spec{Kind: "counter", Key: "counter", Rate: 20_000},
			workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 100, Mix: []workloads.Share{{Command: "get", Share: 1}},
				Workers: 10, Pipeline: 5, Think: sim.Exponential(time.Millisecond)})
		c.Network.OneWay = sim.Distribution{Shape: sim.ShapeShifted, A: oneWay, B: oneWay / 4}
		c.Duration = 300 * time.Millisecond
		return c
	}
	sameCourse(t, "pipelines", courseOf(t, config(), func(*Cluster) {}), courseOf(t, config(), stepByStep))
}

// Operations of two loads that are due at the same instant begin in the same order, however far the client looks ahead.
func TestLoadsInStep(t *testing.T) {
	config := func() Config {
		counter := workloads.Spec{Kind: "counter", Key: "counter", Rate: 20_000, Arrivals: "constant"}
		c := setup(t, 1, counter, counter)
		c.Costs, _, _ = node.Profile("redis-7.0.15")
		c.Duration = 100 * time.Millisecond
		return c
	}
	sameCourse(t, "constant arrivals", courseOf(t, config(), func(*Cluster) {}), courseOf(t, config(), stepByStep))
}
