// Package playback captures the details of one run that the HTML report and the lessons animate: queue
// lengths, example requests, cluster bus packets, slot ownership and resource use.
//
// [Attach] adds a [Builder] to a cluster before it starts. A Builder never changes the run.
package playback

import (
	"math"
	"slices"
	"time"

	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/cluster"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// A Builder observes a run while it executes, and builds its [result.Playback].
type Builder struct {
	cl     *cluster.Cluster
	queues [][]queueDelta // indexed by node and bucket
	calls  callPicker
	bus    packetLog
	slots  hotSlotFinder

	resources *resourceSampler // nil if no resource has a limit
	tracer    *tracer          // nil unless Focus.TraceFor is set
}

// A queueDelta summarizes the arrivals and departures at one node during one bucket.
type queueDelta struct {
	netArrivals int64         // arrivals minus departures
	netTime     time.Duration // time from each arrival to the end of the bucket, minus the same for departures

	longest    time.Duration // longest time that any of the arrivals spent on the node
	unanswered bool          // some of the arrivals were never answered
}

// Attach returns a Builder that observes cl, which must not have started. After the run, call
// [Builder.Finish].
func Attach(cl *cluster.Cluster, focus Focus) *Builder {
	b := &Builder{cl: cl, queues: make([][]queueDelta, len(cl.Nodes)), bus: newPacketLog(cl),
		slots: newHotSlotFinder(cl.Span.To, len(cl.Nodes)), resources: newResourceSampler(cl)}
	for i := range b.queues {
		// the extra bucket collects times after the end of the run
		b.queues[i] = make([]queueDelta, cl.Span.Buckets()+1)
	}
	b.calls = newCallPicker(cl, focus)
	cl.Net.Watch = b.onMessage
	cl.Meter.OnActivity = b.onActivity
	if focus.TraceFor > 0 {
		b.tracer = newTracer(cl, focus)
	}
	return b
}

// onActivity records a task that a node's main thread has finished.
func (b *Builder) onActivity(id sim.ActorID, d serverstats.Activity) {
	command, ok := wire.BlockedBy(int64(d.Cause))
	if !ok {
		b.calls.threads[id].blocks.add(d)
		return
	}
	b.calls.threads[id].add(d)
	if slotOf := b.cl.Config.Keys.Slots; command.HasKeys() && int(d.Key) < len(slotOf) {
		b.slots.executed(id, slotOf[d.Key], &d)
	}
}

// onMessage records a message that is sent over the network.
func (b *Builder) onMessage(depart, arrive sim.Time, to sim.ActorID, m *wire.Message) {
	if b.tracer != nil {
		b.tracer.onMessage(depart, arrive, to, m)
	}
	switch {
	case m.Kind == wire.MsgReply && int(m.From) < len(b.queues):
		arrived := depart.Add(-m.QueueTime - m.ExecTime)
		queuedAt := arrived
		if m.Status == wire.ConnectionError && m.Sent >= 0 { // the node died, possibly before reading the request
			queuedAt = m.Sent
		}
		p := b.count(int(m.From), queuedAt, 1)
		p.longest = max(p.longest, depart.Sub(queuedAt))
		b.count(int(m.From), depart, -1)
		b.calls.reply(arrived, depart, arrive, m)
	case m.Kind == wire.MsgBus:
		b.bus.sent(depart, arrive, to, m)
	}
}

// count records an arrival (n = 1) or a departure (n = -1) at node.
func (b *Builder) count(node int, at sim.Time, n int64) *queueDelta {
	width := sim.Time(b.cl.Span.Bucket)
	bucket := min(at/width, sim.Time(len(b.queues[node])-1))
	p := &b.queues[node][bucket]
	p.netArrivals += n
	p.netTime += time.Duration(n) * ((bucket + 1) * width).Sub(at)
	return p
}

// Finish returns the data that b captured, given the events of the finished run. Call it only once.
func (b *Builder) Finish(events []result.RunEvent) *result.Playback {
	b.countPending()
	out := &result.Playback{P99: p99ByStart(b.cl), SlotCPU: slotLevels(b.cl), HotSlots: b.slots.intervals(),
		Owners: ownershipHistory(b.cl), Events: firstEvents(events),
		Operations: b.calls.operations(), Packets: b.bus.packets, KeyNotFound: b.calls.key == noKey}
	if b.tracer != nil {
		out.Trace = b.tracer.finish()
	}
	out.States, out.Resources = stateHistories(b.cl), b.resources.histories()
	for _, n := range b.cl.Nodes {
		out.Zones = append(out.Zones, b.cl.Net.Hosts.Zone(n.ID()))
	}
	buckets := b.cl.Span.Buckets()
	for _, node := range b.queues {
		queue := make([]float64, buckets)
		waits := make([]int64, buckets)
		before := int64(0)
		for i := range queue {
			mean := float64(before) + float64(node[i].netTime)/float64(b.cl.Span.Bucket)
			queue[i] = max(0, math.Round(mean*10)/10)
			before += node[i].netArrivals
			waits[i] = node[i].longest.Milliseconds()
			if node[i].unanswered {
				waits[i] = -1
			}
		}
		out.Queues, out.Waits = append(out.Queues, queue), append(out.Waits, waits)
	}
	return out
}

// countPending records the requests that are still unanswered at the end of the run. It
// uses their send time as an approximation of their arrival time.
func (b *Builder) countPending() {
	pending := func(node int, m *wire.Message) {
		if m.Kind == wire.MsgRequest && b.cl.Nodes[node].Up() {
			b.count(node, m.Sent, 1).unanswered = true
		}
	}
	b.cl.Sched.Pending(func(to sim.ActorID, due sim.Time, m *wire.Message) {
		if int(to) < len(b.cl.Nodes) && due <= b.cl.Span.To {
			pending(int(to), m)
		}
	})
	for i, n := range b.cl.Nodes {
		n.EachHeldMessage(func(m *wire.Message) { pending(i, m) })
	}
}

// p99ByStart returns the P99 latency of the successful operations that started in each bucket, in
// microseconds.
func p99ByStart(cl *cluster.Cluster) []result.Number {
	span := &cl.Span
	all := make([]result.Number, span.Buckets())
	for i := range all {
		from := sim.Time(i) * sim.Time(span.Bucket)
		var ended clientstats.Window
		for _, r := range cl.Recorders {
			first, end := r.Between(from, from.Add(span.Bucket))
			for part := first; part < end; part++ {
				ended.Add(&r.Series[part])
			}
		}
		all[i] = result.Number(math.NaN())
		if ended.Count() > 0 {
			all[i] = result.Number(toMicros(ended.Quantile(0.99)))
		}
	}
	return all
}

// ownershipHistory returns the initial slot assignment followed by each change of owner. A
// change counts from when the new owner claims the slots.
func ownershipHistory(cl *cluster.Cluster) (all []result.Ownership) {
	if collect.IsSlotless(cl) {
		return nil
	}
	for r, owner := range cl.Shape.Table().All {
		all = append(all, result.Ownership{First: int(r.First), Last: int(r.Last), Node: collect.NodeName(cl, owner)})
	}
	for _, e := range cl.Timeline.Events {
		if e.Kind != wire.EventSlotOwner || e.About != e.Node {
			continue
		}
		next := result.Ownership{
			Seconds: e.At.Sub(0).Seconds(),
			First:   int(e.A),
			Last:    int(e.B),
			Node:    collect.NodeName(cl, e.Node),
		}
		last := &all[len(all)-1]
		if last.Node == next.Node && last.Last+1 == next.First && last.Seconds > 0 &&
			next.Seconds-last.Seconds < cl.Span.Bucket.Seconds() {
			last.Last = next.Last // merge consecutive slots that moved within one bucket length
			continue
		}
		all = append(all, next)
	}
	return all
}

// maxEventsPerKind limits the recorded events per kind, so that a flood of PFAIL events cannot
// crowd out an election.
const maxEventsPerKind = 300

// perSlotKinds lists the kinds of event that a migration records for every slot.
var perSlotKinds = []string{
	wire.EventSlotOwner.String(), wire.EventSlotMigrating.String(), wire.EventSlotImporting.String(),
	wire.EventSlotStable.String(), wire.EventKeysMoved.String(),
}

// firstEvents returns the first events of each kind. It omits per-slot events, which
// ownershipHistory covers.
func firstEvents(lines []result.RunEvent) (all []result.Event) {
	seen := map[string]int{}
	for _, line := range lines {
		if slices.Contains(perSlotKinds, line.Kind) {
			continue
		}
		seen[line.Kind]++
		if seen[line.Kind] > maxEventsPerKind {
			continue
		}
		e := result.Event{Micros: line.Micros, Node: line.Node, Kind: line.Kind, Peer: line.Peer,
			Reason: line.Reason}
		for _, n := range line.Numbers {
			if e.Numbers == nil {
				e.Numbers = map[string]int64{}
			}
			e.Numbers[n.Name] = n.Value
		}
		all = append(all, e)
	}
	return all
}

// toMicros converts d to microseconds.
func toMicros(d time.Duration) float64 { return float64(d) / 1e3 }
