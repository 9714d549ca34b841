package measurement

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A callWatch picks single commands: the slowest of each part of the run, an ordinary one, and the first of each kind
// that a node sent elsewhere or refused, or that got no reply at first, and one that never succeeded.
type callWatch struct {
	cl       *cluster.Cluster
	key      wire.Key // the only one that counts; see everyKey
	at       sim.Time // commands count that are under way then; 0: all
	next     sim.Time // when the next one begins, which counts too
	length   sim.Time // of a part
	part     sim.Time // that goes on
	slowest  [partsMost]call
	ordinary call
	odd      []call
	told     verdicts // of the odd ones
	refused  map[attempt]refusals
	older    map[attempt]refusals // forgotten when refused is full again
	threads  []threadLog          // by node
}

// An attempt is a command of an operation.
type attempt struct {
	id   wire.OpID
	part uint16
}

// refusals are the replies to a command before it succeeds.
type refusals struct {
	calls []call
	kinds verdicts
}

// verdicts is a set.
type verdicts uint64

// A call is a reply and its way: when the command came to the node, when the reply left, and when it is back.
type call struct {
	m                wire.Message
	came, left, back sim.Time
	number           int // of the commands that the node had executed
	before           *result.Before
	counted          bool // before is as it shall be
	earlier          []call
}

func (c *call) took() time.Duration { return c.back.Sub(c.m.Start) }

const (
	partsMost   = 20   // of a run, each with its slowest command
	refusedMost = 4096 // commands that are kept until they succeed
	anyFailure  = wire.Connection
)

// A Focus says of which commands a recording has the slowest; the zero value means all.
type Focus struct {
	Key string        // that they are for
	At  time.Duration // an instant at which they are under way
}

// The keys of a callWatch that are none.
const (
	everyKey = wire.Key(math.MaxUint32)
	noKey    = everyKey - 1
)

func newCallWatch(cl *cluster.Cluster, f Focus) callWatch {
	w := callWatch{cl: cl, length: cl.Span.To/partsMost + 1, refused: map[attempt]refusals{}, key: everyKey, at: sim.Time(f.At),
		next: sim.Never, threads: make([]threadLog, len(cl.Nodes))}
	if f.Key != "" {
		w.key = noKey
		for key := range wire.Key(cl.Config.Keys.Count) {
			if cl.Config.Keys.Name(key) == f.Key {
				w.key = key
				break
			}
		}
	}
	return w
}

// reply looks at a reply to a client, and at its way: when the command came to the node, when the reply leaves, and
// when it is back.
func (w *callWatch) reply(came, left, back sim.Time, m *wire.Message) {
	if m.Command >= wire.ClusterSlots {
		return // a client asks for the slot map
	}
	number := w.threads[m.From].executed()
	if w.key != everyKey && w.key != m.Key || w.at != 0 && m.Start > w.next {
		return
	}
	if w.at != 0 && m.Start >= w.at {
		w.next = m.Start
	}
	if left >= (w.part+1)*w.length && w.part < partsMost-1 {
		w.count(&w.slowest[w.part])
		w.part = min(left/w.length, partsMost-1)
	}
	s := &w.slowest[w.part]
	switch {
	case m.Verdict != wire.OK || m.Hops > 0 || m.Sent > m.First:
		w.oddly(call{m: *m, came: came, left: left, back: back, number: number})
	case back < w.at:
	case back.Sub(m.Start) > s.took():
		*s = call{m: *m, came: came, left: left, back: back, number: number}
	case w.ordinary.back == 0 && w.part >= partsMost/2:
		w.ordinary = call{m: *m, came: came, left: left, back: back, number: number}
		w.count(&w.ordinary)
	}
	if !s.counted && w.threads[s.m.From].executed()-s.number > samplesKept/4 {
		w.count(s) // before the log forgets details
	}
}

// oddly keeps a command that was refused until it succeeds.
func (w *callWatch) oddly(c call) {
	id := attempt{c.m.ID, c.m.Part}
	r, is := w.refused[id]
	if !is {
		r = w.older[id]
		delete(w.older, id)
	}
	if c.m.Verdict != wire.OK {
		if !is && len(w.refused) >= refusedMost {
			w.older, w.refused = w.refused, map[attempt]refusals{}
		}
		w.refused[id] = refusals{append(r.calls, c), r.kinds | 1<<c.m.Verdict}
		return
	}
	delete(w.refused, id)
	if c.back < w.at {
		return
	}
	if c.earlier = r.calls; r.calls == nil {
		r.kinds = 1 << anyFailure
	}
	if r.kinds&^w.told != 0 {
		w.told |= r.kinds
		w.count(&c)
		w.odd = append(w.odd, c)
	}
	if s := &w.slowest[w.part]; c.took() > s.took() {
		*s = c
	}
}

// failed returns the first of the kept commands that never succeeded; the zero call if there is none.
func (w *callWatch) failed() (first call) {
	for _, kept := range []map[attempt]refusals{w.older, w.refused} {
		for _, r := range kept {
			c := r.calls[len(r.calls)-1]
			c.earlier = r.calls[:len(r.calls)-1]
			if c.back >= w.at && (first.back == 0 || cmp.Or(cmp.Compare(c.back, first.back), cmp.Compare(c.m.ID, first.m.ID),
				cmp.Compare(c.m.Part, first.m.Part)) < 0) {
				first = c
			}
		}
	}
	return first
}

// count finds out what a command waited behind.
func (w *callWatch) count(c *call) {
	if c.back > 0 && !c.counted {
		c.before = w.threads[c.m.From].behind(w.cl, c)
	}
	c.counted = true
}

// operations returns the picked commands: the slowest first, then the odd ones and the ordinary one.
func (w *callWatch) operations() (all []result.Operation) {
	w.count(&w.slowest[w.part])
	picked := slices.Clone(w.slowest[:])
	slices.SortStableFunc(picked, func(a, b call) int { return cmp.Compare(b.took(), a.took()) })
	slowest := len(picked)
	picked = slices.Concat(picked, w.odd, []call{w.failed(), w.ordinary})
	for i := range picked {
		if c := &picked[i]; c.back > 0 {
			o := w.operation(c)
			o.Example = i >= slowest
			all = append(all, o)
		}
	}
	return all
}

func (w *callWatch) operation(c *call) result.Operation {
	m := &c.m
	o := result.Operation{Command: m.Command.String(), Key: w.cl.Config.Keys.Name(m.Key), Slot: int(m.Slot),
		Process: int(m.Process), Due: instant(m.Start), First: instant(m.First)}
	for _, h := range append(slices.Clone(c.earlier), *c) {
		hop := result.Hop{Node: w.cl.NodeName(int(h.m.From)), Sent: instant(h.m.Sent), Arrived: instant(h.came),
			Execution: micros(h.m.Work), Left: instant(h.left), Back: instant(h.back), Reply: h.m.Verdict.String(),
			Asking: h.m.Flags&wire.Asking != 0, Before: h.before}
		if h.m.Verdict == wire.Moved || h.m.Verdict == wire.Ask {
			hop.Owner = nodeName(w.cl, slots.Owner(h.m.Owner))
		}
		o.Hops = append(o.Hops, hop)
	}
	return o
}

func instant(at sim.Time) float64 { return micros(time.Duration(at)) }
