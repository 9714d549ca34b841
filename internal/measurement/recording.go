package measurement

import (
	"math"
	"strings"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/meter"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// A Recorder watches a run from inside: see result.Recording.
type Recorder struct {
	cl     *cluster.Cluster
	queues [][]presence // by node and bucket
	calls  callWatch
	bus    busWatch
	slots  slotWatch
}

// A presence sums up the requests that come to a node and leave it in a bucket.
type presence struct {
	more int64         // requests that came, less those that left
	stay time.Duration // from when they came until the bucket ended, less the same of those that left

	longest time.Duration // that one of those that came stayed
	open    bool          // some of them have no answer
}

// Record watches a run that has not begun.
func Record(cl *cluster.Cluster, focus Focus) *Recorder {
	r := &Recorder{cl: cl, queues: make([][]presence, len(cl.Nodes)), bus: newBusWatch(cl),
		slots: newSlotWatch(cl.Span.To, len(cl.Nodes))}
	for i := range r.queues {
		r.queues[i] = make([]presence, cl.Span.Buckets()+1) // the last is for what is over after the end
	}
	r.calls = newCallWatch(cl, focus)
	for _, recorder := range cl.Recorders {
		recorder.ByStart = make([]metrics.Window, recorder.Parts())
	}
	cl.Net.Watch = r.watch
	cl.Meter.Watch = r.did
	return r
}

// did notes what the thread of a node has finished.
func (r *Recorder) did(id sim.ActorID, d meter.Activity) {
	command, is := wire.BlockedBy(int64(d.By))
	if !is {
		r.calls.threads[id].blocks.add(d)
		return
	}
	r.calls.threads[id].add(d)
	if slotOf := r.cl.Config.Keys.Slots; command.Keyed() && int(d.Key) < len(slotOf) {
		r.slots.executed(id, slotOf[d.Key], &d)
	}
}

func (r *Recorder) watch(depart, arrive sim.Time, to sim.ActorID, m *wire.Message) {
	switch {
	case m.Kind == wire.Reply && int(m.From) < len(r.queues):
		came := depart.Add(-m.Wait - m.Work)
		waits := came
		if m.Verdict == wire.Connection && m.Sent >= 0 { // it died with the node, which may not have read it yet
			waits = m.Sent
		}
		p := r.count(int(m.From), waits, 1)
		p.longest = max(p.longest, depart.Sub(waits))
		r.count(int(m.From), depart, -1)
		r.calls.reply(came, depart, arrive, m)
	case m.Kind == wire.Bus:
		r.bus.sent(depart, arrive, to, m)
	}
}

// count counts a request that comes to a node (1), or leaves it (-1).
func (r *Recorder) count(node int, at sim.Time, n int64) *presence {
	width := sim.Time(r.cl.Span.Bucket)
	bucket := min(at/width, sim.Time(len(r.queues[node])-1))
	p := &r.queues[node][bucket]
	p.more += n
	p.stay += time.Duration(n) * ((bucket + 1) * width).Sub(at)
	return p
}

// Recording returns what the run's recorder has seen; nil if it has none.
func (r *Run) Recording() *result.Recording {
	rec := r.Recorder
	if rec == nil {
		return nil
	}
	rec.countPending()
	out := &result.Recording{P99: p99ByStart(r.cl), SlotCPU: slotLevels(r.cl), HotSlots: rec.slots.parts(),
		Owners: ownershipHistory(r.cl), Events: firstEvents(r.Lines()),
		Operations: rec.calls.operations(), Packets: rec.bus.packets, NoKey: rec.calls.key == noKey}
	buckets := r.cl.Span.Buckets()
	for _, node := range rec.queues {
		queue, waits, before := make([]float64, buckets), make([]int64, buckets), int64(0)
		for i := range queue {
			mean := float64(before) + float64(node[i].stay)/float64(r.cl.Span.Bucket)
			queue[i] = max(0, math.Round(mean*10)/10)
			before += node[i].more
			if waits[i] = node[i].longest.Milliseconds(); node[i].open {
				waits[i] = -1
			}
		}
		out.Queues, out.Waits = append(out.Queues, queue), append(out.Waits, waits)
	}
	return out
}

// countPending counts the requests that nodes have not answered when the run is over. They came a little after they
// were sent.
func (r *Recorder) countPending() {
	pending := func(node int, m *wire.Message) {
		if m.Kind == wire.Request && r.cl.Nodes[node].Up() {
			r.count(node, m.Sent, 1).open = true
		}
	}
	r.cl.Sched.Pending(func(to sim.ActorID, due sim.Time, m *wire.Message) {
		if int(to) < len(r.cl.Nodes) && due <= r.cl.Span.To {
			pending(int(to), m)
		}
	})
	for i, n := range r.cl.Nodes {
		n.Held(func(m *wire.Message) { pending(i, m) })
	}
}

// unansweredMost is the share of operations without an answer from which on a P99 is unknown.
const unansweredMost = 0.01

// failedMost is the same for operations that failed. If more do, the others are fast only because they have nothing to
// do with what is broken.
const failedMost = 0.1

// p99ByStart returns the P99 of the operations that began in each bucket.
func p99ByStart(cl *cluster.Cluster) []result.Number {
	span := &cl.Span
	all := make([]result.Number, span.Buckets())
	for i := range all {
		from := sim.Time(i) * sim.Time(span.Bucket)
		var ended metrics.Window
		var pending, began uint64
		for _, r := range cl.Recorders {
			first, end := r.Between(from, from.Add(span.Bucket))
			for part := first; part < end; part++ {
				ended.Add(&r.ByStart[part])
				pending += r.Pending(part)
				began += r.Due[part]
			}
		}
		all[i] = result.Number(math.NaN())
		failed := float64(began) - float64(ended.Count()+pending)
		if float64(pending) < unansweredMost*float64(pending+ended.Count()) && failed <= failedMost*float64(began) {
			all[i] = result.Number(micros(ended.Quantile(0.99)))
		}
	}
	return all
}

// ownershipHistory returns who served which slots. A node says so of itself first.
func ownershipHistory(cl *cluster.Cluster) (all []result.Ownership) {
	if isSlotless(cl) {
		return nil
	}
	for r, owner := range cl.Shape.Table().All {
		all = append(all, result.Ownership{First: int(r.First), Last: int(r.Last), Node: nodeName(cl, owner)})
	}
	for _, e := range cl.Timeline.Events {
		if e.Kind != wire.EventSlotOwner || e.About != e.Node {
			continue
		}
		next := result.Ownership{Seconds: seconds(e.At), First: int(e.A), Last: int(e.B), Node: nodeName(cl, e.Node)}
		last := &all[len(all)-1]
		if last.Node == next.Node && last.Last+1 == next.First && last.Seconds > 0 &&
			next.Seconds-last.Seconds < cl.Span.Bucket.Seconds() {
			last.Last = next.Last // slots migrate one after another, faster than pictures show
			continue
		}
		all = append(all, next)
	}
	return all
}

// eventsMost is how many events of each kind a recording has. So many suspicions leave room for an election.
const eventsMost = 300

// firstEvents returns the first events of the timeline. What happens to single slots is left to ownerships.
func firstEvents(lines []result.Line) (all []result.Event) {
	seen := map[string]int{}
	for _, l := range lines {
		if strings.HasPrefix(l.Kind, "slot-") || l.Kind == wire.EventKeysMoved.String() {
			continue
		}
		if seen[l.Kind]++; seen[l.Kind] > eventsMost {
			continue
		}
		e := result.Event{Micros: l.Micros, Node: l.Node, Kind: l.Kind, About: l.About, Reason: l.Reason}
		for _, n := range l.Numbers {
			if e.Numbers == nil {
				e.Numbers = map[string]int64{}
			}
			e.Numbers[n.Name] = n.Value
		}
		all = append(all, e)
	}
	return all
}
