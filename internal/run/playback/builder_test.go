package playback

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/node"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// These tests tell a Builder what a run would, without running one. Package experiment tests it on whole runs.

const ms = time.Millisecond

func at(d time.Duration) sim.Time { return sim.Time(d) }

// attach returns a Builder for 10 s of two primaries with a replica each. The keys a, b and c are in slots 0, 1 and 2.
func attach(focus Focus) *Builder {
	costs, _, _ := cost.Profile("redis-7.0.15")
	return Attach(cluster.New(cluster.Config{
		Topology: client.Topology{Primaries: 2, Replicas: 1}, Duration: 10 * time.Second, Version: "redis-7.2",
		Costs: costs, Node: schema.Default[node.Config](), Client: schema.Default[client.Config](),
		Keys: keyspace.Dataset{Count: 3, Slots: []slots.Slot{0, 1, 2}, Values: make([]uint32, 3),
			Names: func(key wire.Key) string { return string(rune('a' + key)) }},
	}), focus)
}

// get returns the reply of primary 0 to a GET that was sent at once, and spent the given time on the node.
func get(id uint64, key wire.Key, start, onNode time.Duration) wire.Message {
	return wire.Message{Kind: wire.MsgReply, ID: wire.NewOpID(0, id), Command: wire.GET, Key: key,
		Start: at(start), FirstSent: at(start), Sent: at(start), QueueTime: onNode}
}

// answer sends the replies over a network that takes 1 ms in each direction.
func answer(b *Builder, replies ...wire.Message) {
	for _, m := range replies {
		depart := m.Sent.Add(ms + m.QueueTime + m.ExecTime)
		b.onMessage(depart, depart.Add(ms), sim.ActorID(len(b.cl.Nodes)), &m)
	}
}

// execute has primary 0 run a command from start to end.
func execute(b *Builder, c wire.Command, key wire.Key, start, end time.Duration) {
	b.onActivity(0, serverstats.Activity{End: at(end), Took: end - start, Key: key,
		Cause: int32(wire.BlockedByCommand(c))})
}

func wantEqual[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

// The queue length of a bucket is the time that requests spent on the node in it, divided by its length.
func TestQueues(t *testing.T) {
	b := attach(Focus{})
	bucket := b.cl.Span.Bucket
	answer(b,
		get(1, 0, bucket/2-ms, 2*bucket), // on the node from 0.5 to 2.5 buckets
		get(2, 0, bucket-ms, bucket/5))   // from 1 to 1.2
	p := b.Finish(nil)
	wantEqual(t, p.Queues[0][:4], []float64{0.5, 1.2, 0.5, 0})
	wantEqual(t, p.Waits[0][:3], []int64{2 * bucket.Milliseconds(), bucket.Milliseconds() / 5, 0})
	wantEqual(t, slices.Max(p.Queues[1]), 0)
}

// issued returns the times at which the operations were issued.
func issued(all []result.Operation) (times []time.Duration) {
	for _, o := range all {
		times = append(times, time.Duration(o.Issued)*time.Microsecond)
	}
	return times
}

func TestExampleCommands(t *testing.T) {
	for _, tt := range []struct {
		name  string
		focus Focus
		want  []time.Duration
	}{
		// An interval is 500 ms. The slowest of each come first, in descending order, and the typical one is last.
		{"all", Focus{}, []time.Duration{6000 * ms, 200 * ms, 6100 * ms}},
		{"one key", Focus{Key: "b"}, []time.Duration{100 * ms}},
		{"in flight", Focus{At: 203 * ms}, []time.Duration{200 * ms}},
		{"the next to start", Focus{At: 250 * ms}, []time.Duration{300 * ms}},
		{"unknown key", Focus{Key: "z"}, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b := attach(tt.focus)
			answer(b, get(1, 1, 100*ms, 2*ms), get(2, 0, 200*ms, 5*ms), get(3, 0, 300*ms, ms),
				get(4, 0, 6000*ms, 9*ms), get(5, 0, 6100*ms, ms), get(6, 0, 6200*ms, 2*ms))
			p := b.Finish(nil)
			wantEqual(t, issued(p.Operations), tt.want)
			wantEqual(t, p.KeyNotFound, tt.focus.Key == "z")
		})
	}
}

func TestRedirectedAndFailedCommands(t *testing.T) {
	b := attach(Focus{})
	redirect := func(id uint64, start time.Duration) {
		moved, served := get(id, 0, start, 0), get(id, 0, start, 0)
		moved.Status, moved.To = wire.Moved, 1
		served.From, served.Hops, served.Sent = 1, 1, at(start+2*ms)
		answer(b, moved, served)
	}
	fail := func(id uint64, start time.Duration) {
		m := get(id, 0, start, 0)
		m.Status = wire.ClusterDown
		answer(b, m)
	}
	answer(b, get(1, 0, 0, 50*ms))
	redirect(2, 100*ms)
	redirect(3, 200*ms) // MOVED already has its example.
	fail(4, 300*ms)
	fail(5, 400*ms)

	all := b.Finish(nil).Operations
	wantEqual(t, issued(all), []time.Duration{0, 100 * ms, 300 * ms})
	wantEqual(t, all[1], result.Operation{Command: "GET", Key: "a", Issued: 100e3, FirstSent: 100e3, Example: true,
		Hops: []result.Hop{
			{Node: "primary 0", Sent: 100e3, Arrived: 101e3, Replied: 101e3, Received: 102e3, Reply: "MOVED",
				Owner: "primary 1"},
			{Node: "primary 1", Sent: 102e3, Arrived: 103e3, Replied: 103e3, Received: 104e3, Reply: "OK"},
		}})
}

// A GET of key a arrives at 10 ms and is executed from 19 to 20 ms.
func TestWorkAhead(t *testing.T) {
	b := attach(Focus{})
	execute(b, wire.GET, 0, 0, 4*ms)     // before it arrives
	execute(b, wire.SET, 2, 4*ms, 17*ms) // 7 ms of this come after it arrives
	execute(b, wire.GET, 1, 17*ms, 18*ms)
	execute(b, wire.GET, 1, 18*ms, 19*ms)
	execute(b, wire.GET, 0, 19*ms, 20*ms)
	m := get(1, 0, 9*ms, 9*ms)
	m.ExecTime = ms
	answer(b, m)
	execute(b, wire.SET, 0, 20*ms, 90*ms) // after its reply

	got := *b.Finish(nil).Operations[0].Hops[0].OtherWork
	wantEqual(t, got, result.OtherWork{Commands: 3, Key: "b", KeyShare: 2.0 / 3, Cause: "SET on c", CauseMicros: 7000})
}

// The log holds 4,096 commands, and counts longer queues in steps of 16 or more.
func TestWorkAheadInLongQueue(t *testing.T) {
	for _, n := range []int{4000, 16_000, 256 * 1000} {
		b := attach(Focus{})
		for i := range time.Duration(n) {
			execute(b, wire.GET, 1, ms+i*time.Microsecond, ms+(i+1)*time.Microsecond)
		}
		answer(b, get(1, 0, 0, time.Duration(n)*time.Microsecond))
		wantEqual(t, *b.Finish(nil).Operations[0].Hops[0].OtherWork,
			result.OtherWork{Commands: n, Key: "b", KeyShare: 1})
	}
}

// A hot slot takes more than 2% of its node's work, and more than 1 ms of an interval of 500 ms.
func TestHotSlots(t *testing.T) {
	b := attach(Focus{})
	execute(b, wire.GET, 0, 0, 150*ms)
	execute(b, wire.GET, 1, 150*ms, 197*ms)
	execute(b, wire.GET, 2, 197*ms, 200*ms)   // 1.5%
	execute(b, wire.GET, 2, 600*ms, 601*ms-1) // all the work of a nearly idle node
	execute(b, wire.GET, 2, 1100*ms, 1102*ms) // likewise, but twice as much
	wantEqual(t, b.Finish(nil).HotSlots[:4], [][]result.HotSlot{
		{{Slot: 0, Share: 0.75}, {Slot: 1, Share: 0.235}}, nil, {{Slot: 2, Share: 1}}, nil,
	})
}

func TestStates(t *testing.T) {
	b := attach(Focus{})
	const s = time.Second
	b.cl.Config.Events = []fault.Event{{Do: fault.DoPartition}, {Do: fault.DoDegradeLink}}
	b.cl.Timeline.Targets = [][]int{{1}, {1}}
	b.cl.Timeline.Events = []wire.Event{
		{At: at(1 * s), Node: 1, Kind: wire.EventBlock, A: int64(2 * s)},
		{At: at(1 * s), Node: 3, Kind: wire.EventBlock, A: int64(40 * ms)}, // too short to see
		{At: at(2 * s), Kind: wire.EventPartition, A: 0},
		{At: at(4 * s), Kind: wire.EventHeal, A: 0},
		{At: at(3500 * ms), Kind: wire.EventHeal, A: 1},
		{At: at(5 * s), Node: 0, Kind: wire.EventKill},
		{At: at(6 * s), Node: 2, Kind: wire.EventBecamePrimary},
		{At: at(7 * s), Node: 0, Kind: wire.EventRestart},
		{At: at(7 * s), Node: 0, Kind: wire.EventBecameReplica},
		{At: at(7 * s), Node: 0, Kind: wire.EventFullResync},
		{At: at(8 * s), Node: 0, Kind: wire.EventSynced},
		{At: at(9 * s), Node: 2, Kind: wire.EventBlock, A: int64(5 * s)}, // outlasts the run
	}
	from := func(seconds float64, state result.NodeState) result.StateChange {
		return result.StateChange{Seconds: seconds, State: state}
	}
	wantEqual(t, b.Finish(nil).States, [][]result.StateChange{
		{from(0, "primary"), from(5, "down"), from(7, "syncing"), from(8, "replica")},
		{from(0, "primary"), from(1, "stalled"), from(3, "partitioned"), from(4, "primary")},
		{from(0, "replica"), from(6, "primary"), from(9, "stalled")},
		{from(0, "replica")},
	})
}

func TestOwners(t *testing.T) {
	b := attach(Focus{})
	b.cl.Timeline.Events = []wire.Event{
		{At: at(time.Second), Kind: wire.EventSlotOwner, Node: 1, About: 1, A: 0, B: 0},
		{At: at(time.Second + ms), Kind: wire.EventSlotOwner, Node: 1, About: 1, A: 1, B: 4},
		{At: at(2 * time.Second), Kind: wire.EventSlotOwner, Node: 0, About: 1, A: 0, B: 4}, // only hears of it
		{At: at(3 * time.Second), Kind: wire.EventSlotOwner, Node: 1, About: 1, A: 5, B: 5},
	}
	wantEqual(t, b.Finish(nil).Owners, []result.Ownership{
		{First: 0, Last: 8191, Node: "primary 0"},
		{First: 8192, Last: 16383, Node: "primary 1"},
		{Seconds: 1, First: 0, Last: 4, Node: "primary 1"},
		{Seconds: 3, First: 5, Last: 5, Node: "primary 1"},
	})
}

func TestFloodOfEventsLeavesRoomForOthers(t *testing.T) {
	events := slices.Repeat([]result.RunEvent{{Kind: "pfail"}, {Kind: wire.EventSlotOwner.String()}}, 1000)
	counts := map[string]int{}
	for _, e := range attach(Focus{}).Finish(append(events, result.RunEvent{Kind: "elected"})).Events {
		counts[e.Kind]++
	}
	wantEqual(t, counts, map[string]int{"pfail": 300, "elected": 1})
}

// The period begins with the first request, because none is in progress at 100 ms.
func TestTrace(t *testing.T) {
	b := attach(Focus{TraceFrom: 100 * ms, TraceFor: 50 * ms})
	send := func(m wire.Message) wire.Message {
		request := m
		request.Kind = wire.MsgRequest
		b.onMessage(m.Sent, m.Sent.Add(ms), 0, &request)
		return m
	}
	answer(b, send(get(1, 0, 10*ms, 0)))
	m := send(get(2, 0, 120*ms, 3*ms))
	m.ExecTime, m.Flags = ms, wire.FlagNil
	b.cl.Meter.OnExecute(0, at(124*ms), &m)
	answer(b, m)
	send(get(3, 0, 169*ms, 0))
	send(get(4, 0, 170*ms, 0))
	wantEqual(t, *b.Finish(nil).Trace, result.Trace{From: 120e3, To: 170e3, Requests: []result.TracedRequest{
		{Node: "primary 0", Command: "GET", Reply: "OK", Miss: true,
			Times: []float64{120e3, 121e3, 123e3, 124e3, 125e3, 126e3}},
		{Node: "primary 0", Command: "GET", Times: []float64{169e3, 170e3}},
	}})
}
