package integration

import (
	"context"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// withPlayback runs a scenario with and without a playback, checks that the runs are
// identical, and returns the first strategy of the recorded one.
func withPlayback(t *testing.T, text string) *result.Strategy {
	t.Helper()
	s, err := scenario.Parse("recorded.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	with, err := experiment.Run(context.Background(), s, Options{Playback: new(experiment.Focus)})
	if err != nil {
		t.Fatal(err)
	}
	without, err := experiment.Run(context.Background(), s, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := with.Strategies[0].Fingerprint, without.Strategies[0].Fingerprint; got != want {
		t.Errorf("playback changed the fingerprint to %s, want %s", got, want)
	}
	if without.Strategies[0].Playback != nil || with.Scenario.Text != text {
		t.Error("got an unrequested playback, or a playback without the scenario text")
	}
	return &with.Strategies[0]
}

// At 10% overload, the queue and the latency grow steadily, even though replies leave
// in bursts, one per event loop iteration.
func TestRecordedQueues(t *testing.T) {
	s := withPlayback(t, `
duration = "2s"
warmup   = "0s"
[cluster]
primaries = 1
[node]
costs = { profile = "round-100k", speed = 0.25 }
[workload.hot]
kind = "counter"
key  = "hot"
rate = "27500/s"`)
	queue := s.Playback.Queues[0]
	grown := (s.Offered - s.Nodes[0].Commands) * 2
	if first, last := queue[1], queue[len(queue)-1]; last < 0.9*grown || last > 1.1*grown || first > last/10 {
		t.Errorf("the queue grows from %v to %v, not to %v", first, last, grown)
	}
	slowest := s.Playback.Operations[0]
	hop := slowest.Hops[0]
	if took := hop.Received - slowest.Issued; math.Abs(took-s.Latency.Max) > 1 {
		t.Errorf("the slowest operation took %v µs, not %v", took, s.Latency.Max)
	}
	perMicro := s.Nodes[0].Commands / 1e6
	if b := hop.OtherWork; b == nil || b.Key != "hot" || b.KeyShare != 1 ||
		math.Abs(float64(b.Commands)/perMicro/(hop.Replied-hop.Arrived)-1) > 0.001 {
		t.Errorf("the slowest operation waited %v µs behind %+v", hop.Replied-hop.Arrived, b)
	}
	p99, most := s.Playback.P99, result.Number(0)
	for _, now := range p99[10:60] {
		if now < 0.5*most {
			t.Errorf("P99 falls from %v to %v while the queue grows", most, now)
		}
		most = max(most, now)
	}
	if last := p99[len(p99)-1]; !(last > most/2) {
		t.Errorf("the last operations have a P99 of %v, want about %v", last, most)
	}
}

// Requests that are lost when a node dies count as queued from the time they arrived. The
// recorded P99 must not look healthy just because other requests are served.
func TestRecordedKill(t *testing.T) {
	tier.Slow(t)
	s := withPlayback(t, `
duration = "2s"
warmup   = "0s"
[cluster]
primaries = 2
[node]
costs = { profile = "round-100k", speed = 0.25 }
[workload.hot]
kind = "counter"
key  = "hot"
rate = "27500/s"
[workload.users]
kind = "keys"
keys = "user:%d"
rate = "2500/s"
[event.kill]
at   = "1s"
do   = "kill"
node = "primary 0"`)
	busy := slices.IndexFunc(s.Nodes, func(n result.Node) bool { return n.HottestKey == "hot" })
	if busy != 0 {
		t.Fatalf("node %d has the counter, not the one that is killed", busy)
	}
	second := int(1 / s.Series.Bucket)
	queue, p99 := s.Playback.Queues[0], s.Playback.P99
	if first, last := queue[1], queue[second-1]; first > last/10 || last < 2000 {
		t.Errorf("the queue grows from %v to %v until the node dies", first, last)
	}
	for i, now := range p99 {
		// Once the node is dead, only the operations on the other one succeed, and those are fast.
		if i > 10 && i < second/2 && now < 10_000 || i >= second && i < len(p99)-1 && !(now < 1000) {
			t.Errorf("P99 is %v µs at %v s", now, float64(i)*s.Series.Bucket)
		}
	}
}

// The playback identifies the cause of the slowest operation's delay, if there was a single
// cause.
func TestRecordedBlocks(t *testing.T) {
	for _, test := range []struct {
		name, more, by string
		took           float64 // µs
	}{
		{"a fork", "cluster.extra_data = '20GiB'\nnode.save = '1 1'", "forking for a snapshot", 200_000},
		{"a disk", "node = { appendonly = true, appendfsync = \"always\", fsync_latency = \"20ms\" }",
			"fsync of its append-only file", 40_000}, // the fsync in progress, plus the command's own
		{"a command",
			"event.keys = { do = \"slow-command\", node = \"primary 0\", at = \"1s\", block_time = \"50ms\" }",
			"a scenario event", 50_000},
		{"a large hash", "workload.big = { kind = \"keys\", keys = \"big\", type = \"hash\", elements = 500_000, " +
			"mix = { hgetall = 1 }, rate = \"2/s\" }", "HGETALL on big", 184_000},
	} {
		s := withPlayback(t, `
duration = "2s"
warmup   = "0s"
cluster.primaries = 1
`+test.more+`
[workload.users]
kind = "keys"
keys = "user:%d"
rate = "1k/s"
mix  = { set = 1 }`)
		if longest := slices.Max(s.Playback.Waits[0]); float64(longest) < 0.9*test.took/1000 {
			t.Errorf("%s: the longest wait is %d ms", test.name, longest)
		}
		ops := s.Playback.Operations
		i := slices.IndexFunc(ops, func(o result.Operation) bool { return o.Command == "SET" })
		if b := ops[i].Hops[0].OtherWork; b == nil || b.Cause != test.by || math.Abs(b.CauseMicros/test.took-1) > 0.1 {
			t.Errorf("%s: the slowest SET waited behind %+v, want %v µs of %s", test.name, b, test.took, test.by)
		}
	}
}

// The playback has the replies, packets and ownership changes needed to explain a
// failover and a migration.
func TestRecordedEvents(t *testing.T) {
	s := withPlayback(t, `
duration = "8s"
warmup   = "0s"
[cluster]
node_timeout = "1s"
replicas     = 1
[client]
timeout          = "500ms"
refresh_on_error = true
[workload.shop]
kind  = "keys"
keys  = "{cart}:%d"
count = 400
rate  = "1k/s"
[event.move]
at         = "500ms"
do         = "move-slots"
node       = "primary 0"
slots      = "15997"
batch_size = 10
pause      = "10ms"
[event.kill]
at   = "3s"
do   = "kill"
node = "primary 0"`)
	r := s.Playback
	var replies, packets []string
	for _, o := range r.Operations {
		for _, h := range o.Hops {
			replies = append(replies, h.Reply)
		}
	}
	for _, p := range r.Packets {
		packets = append(packets, p.Type+p.Flag)
	}
	for _, want := range []string{"MOVED", "ASK"} {
		if !strings.Contains(strings.Join(replies, " "), want) {
			t.Errorf("no operation got %s: %v", want, replies)
		}
	}
	for _, want := range []string{"PFAIL", " FAIL", "FAILOVER_AUTH_REQUEST", "FAILOVER_AUTH_ACK"} {
		if !strings.Contains(strings.Join(packets, " "), want) {
			t.Errorf("no packet %s: %v", want, packets)
		}
	}
	last := r.Owners[len(r.Owners)-1]
	if last.Node != "replica 0.0" || last.Seconds < (3*time.Second).Seconds() {
		t.Errorf("the last change of an owner is %+v", last)
	}
}

// An overloaded node's event loop iteration can span many buckets. Those buckets must
// not look healthy just because other nodes keep answering.
func TestSeriesDuringLongCycle(t *testing.T) {
	s := withPlayback(t, `
duration   = "1.5s"
warmup     = "0s"
node       = { costs = { profile = "round-100k", speed = 0.25 } }
workload.a = { kind = "keys", keys = ["{a}1", "{a}2", "{a}3", "b"], rate = "45k/s" }`)
	for b := len(s.Series.P99) / 3; b < len(s.Series.P99); b++ {
		if served := s.Series.Throughput[b]; math.Abs(served/(25e3+45e3/4)-1) > 0.2 || s.Series.P99[b] < 100e3 {
			t.Errorf("bucket %d: %.0f/s, P99 %.0f µs", b, served, s.Series.P99[b])
		}
	}
}

// A slot is recorded as hot only while it is under load.
func TestRecordedHotSlots(t *testing.T) {
	hot := withPlayback(t, `
duration   = "1s"
warmup     = "0s"
node       = { costs = "round-100k" }
workload.a = { kind = "counter", key = "a", rate = "100/s", steps = [{ at = "500ms",
	rate = "50k/s" }] }`).Playback.HotSlots
	if late := hot[15]; len(hot[5]) > 0 || len(late) != 1 || late[0].Slot != 15495 || late[0].Share != 1 {
		t.Errorf("hot slots: %v", hot)
	}
}

func TestRecordedStates(t *testing.T) {
	r := withPlayback(t, `
duration = "12s"
warmup   = "0s"
[cluster]
primaries    = 3
replicas     = 1
zones        = 3
node_timeout = "1s"
[workload.a]
kind = "keys"
keys = "a:%d"
rate = "100/s"
[event]
crash = { at = "1s", do = "crash-host", node = "primary 0" }
cut   = { at = "6s", do = "partition", node = "replica 1.0", for = "200ms" }
stall = { at = "7s", do = "stall", node = "primary 2", block_time = "300ms" }`).Playback
	if want := []int{0, 1, 2, 1, 2, 0}; !slices.Equal(r.Zones, want) {
		t.Errorf("zones = %v, want %v", r.Zones, want)
	}
	for node, want := range []string{
		"primary down", "primary", "primary stalled primary", "replica primary",
		"replica partitioned replica", "replica",
	} {
		var states []string
		for _, change := range r.States[node] {
			states = append(states, string(change.State))
		}
		if got := strings.Join(states, " "); got != want {
			t.Errorf("node %d: states = %q, want %q", node, got, want)
		}
	}
	if r.Resources != nil {
		t.Errorf("got %d resources, although none has a limit", len(r.Resources))
	}
}

// The node sends 2 MB/s against a baseline of 1 MB/s, so its credit lasts for one second. Each
// GET takes 100 µs, which is 20% of a core.
func TestRecordedResources(t *testing.T) {
	r := withPlayback(t, `
duration = "2s"
warmup   = "0s"
[cluster]
primaries = 1
[node]
costs     = { profile = "round-100k", speed = 0.1 }
maxmemory = "10MB"
cpu_limit = 1
[network]
node_bandwidth = "1MB/s"
node_burst     = { bandwidth = "100MB/s", credit = "1MB" }
[workload.a]
kind       = "keys"
keys       = "a:%d"
count      = 1000
rate       = "2k/s"
value_size = "1000B"`).Playback
	for _, test := range []struct {
		kind             result.ResourceKind
		from, to         int // samples, of which there are 128 per second
		limit, low, high float64
	}{
		{result.ResourceMemory, 0, 100, 10e6, 1e6, 1.3e6},
		{result.ResourceOutbound, 0, 100, 1e6, 1.8e6, 2.2e6},
		{result.ResourceOutbound, 160, 250, 1e6, 0.99e6, 1.01e6},
		{result.ResourceCredit, 60, 68, 0, 0.4e6, 0.6e6},
		{result.ResourceCredit, 160, 250, 0, 0, 0},
		{result.ResourceQuota, 20, 100, 1, 0.18, 0.25},
		{result.ResourceThrottled, 20, 250, 0, 0, 0},
	} {
		resource := r.Resources[slices.IndexFunc(r.Resources, func(r result.Resource) bool {
			return r.Kind == test.kind
		})]
		mean := 0.0
		for _, v := range resource.Values[0][test.from:test.to] {
			mean += float64(v) / float64(test.to-test.from)
		}
		if resource.Limit != test.limit || !(test.low <= mean && mean <= test.high) {
			t.Errorf("%s in samples %d to %d = %g of %g, want %g to %g of %g",
				test.kind, test.from, test.to, mean, resource.Limit, test.low, test.high, test.limit)
		}
	}
}
