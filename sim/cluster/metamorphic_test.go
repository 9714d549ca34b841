package cluster

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cost"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// TestIrrelevantSettings changes settings that should have no effect, and checks that the
// latency histogram and its breakdown are identical.
func TestIrrelevantSettings(t *testing.T) {
	baseline := New(mixedConfig(t))
	run(t, baseline)
	for _, tt := range []struct {
		name      string
		change    func(*Config)
		before    func(*Cluster) // called before the run
		sameNodes bool           // node statistics must be identical too
	}{
		{name: "a pool that is never exhausted", sameNodes: true,
			change: func(c *Config) { c.Client.Connections = 10_000 }},
		{name: "reads from replicas that do not exist", sameNodes: true,
			change: func(c *Config) { c.Client.ReadFrom = client.FromReplica }},
		{name: "a higher redirect limit without redirects", sameNodes: true,
			change: func(c *Config) { c.Client.MaxRedirects = 16 }},
		{name: "a different MOVED policy without redirects", sameNodes: true,
			change: func(c *Config) { c.Client.OnMoved = client.MovedRefresh }},
		{name: "a batch split mode without batches", sameNodes: true,
			change: func(c *Config) { c.Workloads[0].Batch.Split = client.SplitNode }},
		{name: "NICs that never saturate", sameNodes: true,
			change: func(c *Config) { c.Network.NodeBandwidth = 1e15 }},
		{name: "a timeout that never expires", change: func(c *Config) { c.Client.Timeout = time.Second }},
		// Replication is free in the round-100k profile.
		{name: "replicas that serve no reads", change: func(c *Config) { c.Topology.Replicas = 2 }},
		{name: "a node without slots", change: func(c *Config) {
			c.Topology.Primaries, c.Client.InitialSlotMap = 4, client.SlotMapPrimaries+"3"
		}, before: func(cl *Cluster) {
			for _, n := range cl.Nodes {
				n.SetSlotMap(slots.Even(3))
			}
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			config := mixedConfig(t)
			tt.change(&config)
			changed := New(config)
			if tt.before != nil {
				tt.before(changed)
			}
			run(t, changed)
			if !reflect.DeepEqual(baseline.Recorders[0].Latency, changed.Recorders[0].Latency) {
				t.Errorf("latencies differ: mean %v without, %v with it", meanLatency(baseline), meanLatency(changed))
			}
			for i := 0; tt.sameNodes && i < len(baseline.Nodes); i++ {
				a, b := baseline.Nodes[i].Usage(), changed.Nodes[i].Usage()
				if a.Calls != b.Calls || a.ResidenceTime != b.ResidenceTime || !slices.Equal(a.Series, b.Series) {
					t.Errorf("statistics of node %d differ", i)
				}
			}
		})
	}
}

// mixedConfig returns a read-write workload with queueing, random latencies and no
// redirects.
func mixedConfig(t *testing.T) Config {
	c := workloadConfig(t, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 1000, Rate: 240_000,
		Mix: []workloads.Share{{Command: "get", Share: 0.7}, {Command: "set", Share: 0.3}}, ValueSize: 100})
	c.Client.Processes = 10
	c.Network.Latency = sim.Exponential(oneWay)
	c.Costs.Shape = sim.ShapeExponential
	c.Warmup, c.Duration = 10*time.Millisecond, 50*time.Millisecond
	return c
}

func meanLatency(cl *Cluster) time.Duration {
	h := cl.Recorders[0].Latency
	return h.Sum().Total() / time.Duration(max(1, h.Count()))
}

// A replyLog records the replies to workload 0, indexed by operation number.
type replyLog struct {
	client  network.Completer
	replies []timedReply
}

type timedReply struct {
	command                   wire.Command
	scheduled, sent, received sim.Time
}

func (a timedReply) latency() time.Duration { return a.received.Sub(a.scheduled) }

// TryComplete records a reply and passes it on to the client.
func (s *replyLog) TryComplete(at sim.Time, m *wire.Message) bool {
	if m.ID.Workload() == 0 {
		for int(m.ID) >= len(s.replies) {
			s.replies = append(s.replies, timedReply{})
		}
		s.replies[m.ID] = timedReply{m.Command, m.Start, m.FirstSent, at}
	}
	return s.client.TryComplete(at, m)
}

// recordReplies runs c and returns the replies to workload 0.
func recordReplies(t *testing.T, c Config) []timedReply {
	t.Helper()
	cl := New(c)
	s := &replyLog{client: cl.Client}
	cl.Net.SetClient(sim.ActorID(len(cl.Nodes)), s)
	run(t, cl)
	if len(s.replies) < 1000 {
		t.Fatalf("got %d replies, want at least 1000", len(s.replies))
	}
	return s.replies
}

// TestDoubledTime checks that doubling all costs, latencies and arrival intervals exactly
// doubles every operation's latency. Only the keys are random.
func TestDoubledTime(t *testing.T) {
	load := func(factor time.Duration) Config {
		c := workloadConfig(t, 3, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 1000, ValueSize: 100,
			Mix:  []workloads.Share{{Command: "get", Share: 0.7}, {Command: "set", Share: 0.3}},
			Rate: 400_000 / float64(factor), Arrivals: "constant"})
		costs, _, _ := cost.Profile("redis-7.0.15")
		for _, d := range []*time.Duration{&costs.Cycle, &costs.Read, &costs.Write, &costs.Refuse} {
			*d *= factor
		}
		for i := range costs.Commands {
			k := &costs.Commands[i]
			k.Base, k.Key, k.Byte = k.Base*factor, k.Key*factor, k.Byte*int64(factor)
		}
		costs.WriteByte *= int64(factor)
		c.Costs, c.Network.Latency, c.Duration = costs, sim.Constant(oneWay*factor), 20*time.Millisecond*factor
		return c
	}
	once, twice := recordReplies(t, load(1)), recordReplies(t, load(2))
	if len(once) != len(twice) {
		t.Errorf("got %d replies normally and %d with doubled times, want equal", len(once), len(twice))
	}
	longest := time.Duration(0)
	for n := range min(len(once), len(twice)) {
		if 2*once[n].latency() != twice[n].latency() {
			t.Fatalf("operation %d took %v normally and %v with doubled times, want exactly twice as long",
				n, once[n].latency(), twice[n].latency())
		}
		longest = max(longest, once[n].latency())
	}
	if longest < 2*oneWay+30*time.Microsecond {
		t.Errorf("max latency %v is too low to involve queueing", longest)
	}
}

// TestReplicasCost checks that, without queueing, replicas add exactly the cost of
// feeding the replication stream to each write, and nothing to reads.
func TestReplicasCost(t *testing.T) {
	costs, _, _ := cost.Profile("redis-7.0.15")
	with := func(replicas int) []timedReply {
		c := workloadConfig(t, 1, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 1000,
			Mix:  []workloads.Share{{Command: "get", Share: 0.5}, {Command: "set", Share: 0.5}},
			Rate: 10_000, Arrivals: "constant"})
		c.Costs, c.Topology.Replicas, c.Duration = costs, replicas, 200*time.Millisecond
		return recordReplies(t, c)
	}
	alone, set := with(0), wire.Message{Command: wire.SET, Keys: 1}
	want := costs.ReplicationFeed + 2*(costs.Write+time.Duration(set.RequestBytes()*costs.ReplicationByte/1000))
	for n, a := range with(2) {
		extra := a.latency() - alone[n].latency()
		if a.command == wire.SET && extra != want || a.command == wire.GET && extra != 0 {
			t.Fatalf("operation %d (%v): unexpected extra latency of %v with 2 replicas", n, a.command, extra)
		}
	}
}

// TestWorkloadsAreIndependent checks that a workload on one node affects neither the
// latency nor the random numbers of a workload on another node.
func TestWorkloadsAreIndependent(t *testing.T) {
	load := func(pattern string, rate float64) workloads.Spec {
		return workloads.Spec{Kind: "keys", KeyPattern: pattern, Count: 1000, Rate: rate,
			Mix: []workloads.Share{{Command: "get", Share: 0.7}, {Command: "set", Share: 0.3}}}
	}
	with := func(specs ...workloads.Spec) []timedReply {
		c := workloadConfig(t, 3, specs...)
		c.Network.Latency, c.Costs.Shape = sim.Exponential(oneWay), sim.ShapeExponential
		c.Duration = 50 * time.Millisecond
		return recordReplies(t, c)
	}
	// {t2} hashes to the first node and {t1} to the second.
	alone := with(load("{t2}:%d", 80_000))
	if both := with(load("{t2}:%d", 80_000), load("{t1}:%d", 95_000)); !slices.Equal(alone, both) {
		t.Error("a workload on another node changed the replies")
	}
	if both := with(load("{t2}:%d", 80_000), load("{t2}:%d", 10_000)); slices.Equal(alone, both) {
		t.Error("a workload on the same node did not change the replies")
	}
}

// TestPoolIsFIFO checks that with a pool of four connections, each command is sent in
// arrival order, as soon as a connection is free.
func TestPoolIsFIFO(t *testing.T) {
	c := mixedConfig(t)
	c.Topology.Primaries, c.Client.Processes, c.Client.Connections = 1, 1, 4
	c.Workloads = workloadConfig(t, 1, workloads.Spec{Kind: "keys", KeyPattern: "key:%d", Count: 1000, Rate: 15_000,
		Mix: []workloads.Share{{Command: "get", Share: 1}}}).Workloads
	c.Duration = time.Second
	free, waited := make([]sim.Time, c.Client.Connections), 0
	for n, a := range recordReplies(t, c) {
		slices.Sort(free)
		want := max(a.scheduled, free[0])
		if a.received == 0 || a.sent != want {
			t.Fatalf("operation %d, scheduled at %v, was sent at %v, want %v", n, a.scheduled, a.sent, want)
		}
		if want > a.scheduled {
			waited++
		}
		free[0] = a.received
	}
	if waited < 1000 {
		t.Errorf("%d commands waited for a connection, want at least 1000", waited)
	}
}
