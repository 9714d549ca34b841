package playback

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/internal/run/collect"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A callPicker picks example commands from a run: the slowest in each interval, a
// typical one, the first to succeed after each kind of redirect, error or resend, and one
// that never succeeded.
type callPicker struct {
	cl             *cluster.Cluster
	key            wire.Key // key to focus on, or everyKey or noKey
	at             sim.Time // time to focus on, or 0 for the whole run
	next           sim.Time // start of the first command at or after the focus time; that command is included too
	intervalLength sim.Time // length of an interval
	interval       sim.Time // index of the current interval
	slowest        [numIntervals]call
	typical        call
	retried        []call
	seen           statusSet // reply statuses that already have an example
	refused        map[commandID]refusals
	// previous contents of the refused map; discarded when that map fills up again
	older   map[commandID]refusals
	threads []threadLog // one per node
}

// A commandID identifies one command of an operation.
type commandID struct {
	id   wire.OpID
	part uint16
}

// refusals holds the error and redirect replies that a command has received so far.
type refusals struct {
	calls []call
	kinds statusSet
}

// statusSet is a bit set of reply statuses.
type statusSet uint64

// A call is a reply together with its timing: when the command reached the node, when the
// reply left, and when it reached the client.
type call struct {
	m                          wire.Message
	arrived, replied, received sim.Time
	number                     int // commands that the node had executed by then
	before                     *result.OtherWork
	explained                  bool // whether the before field has been computed
	earlier                    []call
}

func (c *call) latency() time.Duration { return c.received.Sub(c.m.Start) }

const (
	numIntervals = 20   // intervals per run
	maxRefused   = 4096 // size of one generation of refused commands
	anyFailure   = wire.ConnectionError
)

// A Focus restricts the example commands in a playback. The zero value allows all
// commands.
type Focus struct {
	Key string        // only commands for this key
	At  time.Duration // only commands in flight at this time, plus the next one to start

	// If TraceFor is positive, the playback includes a [result.Trace] of that length. It
	// begins at TraceFrom or, if no request is in progress, with the next one that is sent.
	TraceFrom, TraceFor time.Duration
	TraceWorkload       string // a workload whose requests are traced even if they are sent after that period
}

// Special values of callPicker.key: no key filter, and a filter for a key that does not
// exist.
const (
	everyKey = wire.Key(math.MaxUint32)
	noKey    = everyKey - 1
)

func newCallPicker(cl *cluster.Cluster, f Focus) callPicker {
	p := callPicker{cl: cl, intervalLength: cl.Span.To/numIntervals + 1, refused: map[commandID]refusals{},
		key: everyKey, at: sim.Time(f.At),
		next: sim.Never, threads: make([]threadLog, len(cl.Nodes))}
	if f.Key != "" {
		p.key = noKey
		for key := range wire.Key(cl.Config.Keys.Count) {
			if cl.Config.Keys.Name(key) == f.Key {
				p.key = key
				break
			}
		}
	}
	return p
}

// reply considers reply m as an example. The arguments are the times at which the command
// reached the node, the reply left, and the reply reached the client.
func (p *callPicker) reply(arrived, replied, received sim.Time, m *wire.Message) {
	if !m.Command.IsApplication() || m.MayBlock() { // Waiting for a job is not latency.
		return
	}
	number := p.threads[m.From].executed()
	isOtherKey := p.key != everyKey && p.key != m.Key
	startsAfterFocus := p.at != 0 && m.Start > p.next
	if isOtherKey || startsAfterFocus {
		return
	}
	if p.at != 0 && m.Start >= p.at {
		p.next = m.Start
	}
	if replied >= (p.interval+1)*p.intervalLength && p.interval < numIntervals-1 {
		p.explainWait(&p.slowest[p.interval])
		p.interval = min(replied/p.intervalLength, numIntervals-1)
	}
	s := &p.slowest[p.interval]
	wasRetried := m.Hops > 0 || m.Sent > m.FirstSent
	switch {
	case m.Status != wire.OK || wasRetried:
		p.recordRetry(call{m: *m, arrived: arrived, replied: replied, received: received, number: number})
	case received < p.at: // It was no longer in flight at the focus time.
	case received.Sub(m.Start) > s.latency():
		*s = call{m: *m, arrived: arrived, replied: replied, received: received, number: number}
	case p.typical.received == 0 && p.interval >= numIntervals/2:
		// The first command of the second half that sets no record for its interval stands for the others.
		p.typical = call{m: *m, arrived: arrived, replied: replied, received: received, number: number}
		p.explainWait(&p.typical)
	}
	if !s.explained && p.threads[s.m.From].executed()-s.number > samplesKept/4 {
		p.explainWait(s) // do this now, before the thread log discards the details
	}
}

// recordRetry handles a reply to a command that was redirected, rejected or resent. It collects
// the replies until the command succeeds.
func (p *callPicker) recordRetry(c call) {
	id := commandID{c.m.ID, c.m.Part}
	r, ok := p.refused[id]
	if !ok {
		r = p.older[id]
		delete(p.older, id)
	}
	if c.m.Status != wire.OK {
		// Nothing tells us when a client gives up on a command, so an outage would fill the map without bound.
		// Dropping the older of two generations keeps the commands that are still being retried.
		if !ok && len(p.refused) >= maxRefused {
			p.older, p.refused = p.refused, map[commandID]refusals{}
		}
		p.refused[id] = refusals{append(r.calls, c), r.kinds | 1<<c.m.Status}
		return
	}
	delete(p.refused, id)
	if c.received < p.at {
		return
	}
	c.earlier = r.calls
	if r.calls == nil { // It was resent without a reply, as after a timeout.
		r.kinds = 1 << anyFailure
	}
	if r.kinds&^p.seen != 0 {
		p.seen |= r.kinds
		p.explainWait(&c)
		p.retried = append(p.retried, c)
	}
	if s := &p.slowest[p.interval]; c.latency() > s.latency() {
		*s = c
	}
}

// failed returns the earliest retained command that never succeeded, or the zero call.
func (p *callPicker) failed() (first call) {
	for _, kept := range []map[commandID]refusals{p.older, p.refused} {
		for _, r := range kept {
			c := r.calls[len(r.calls)-1]
			c.earlier = r.calls[:len(r.calls)-1]
			// The IDs break ties, so that the order of the map does not decide.
			isEarlier := cmp.Or(cmp.Compare(c.received, first.received), cmp.Compare(c.m.ID, first.m.ID),
				cmp.Compare(c.m.Part, first.m.Part)) < 0
			if c.received >= p.at && (first.received == 0 || isEarlier) {
				first = c
			}
		}
	}
	return first
}

// explainWait determines what c was queued behind.
func (p *callPicker) explainWait(c *call) {
	if c.received > 0 && !c.explained {
		c.before = p.threads[c.m.From].workAhead(p.cl, c)
	}
	c.explained = true
}

// operations returns the chosen commands: the slowest in descending order, then the
// retried and failed ones, then the typical one.
func (p *callPicker) operations() (all []result.Operation) {
	p.explainWait(&p.slowest[p.interval])
	picked := slices.Clone(p.slowest[:])
	slices.SortStableFunc(picked, func(a, b call) int { return cmp.Compare(b.latency(), a.latency()) })
	slowest := len(picked)
	picked = slices.Concat(picked, p.retried, []call{p.failed(), p.typical})
	for i := range picked {
		if c := &picked[i]; c.received > 0 {
			o := p.operation(c)
			o.Example = i >= slowest
			all = append(all, o)
		}
	}
	return all
}

func (p *callPicker) operation(c *call) result.Operation {
	m := &c.m
	o := result.Operation{
		Command:   p.cl.Config.Costs.CommandName(m.Command),
		Key:       p.cl.Config.Keys.Name(m.Key),
		Slot:      int(m.Slot),
		Process:   int(m.Process),
		Issued:    timeMicros(m.Start),
		FirstSent: timeMicros(m.FirstSent),
	}
	for _, h := range append(slices.Clone(c.earlier), *c) {
		hop := result.Hop{
			Node:      p.cl.NodeName(int(h.m.From)),
			Sent:      timeMicros(h.m.Sent),
			Arrived:   timeMicros(h.arrived),
			Execution: toMicros(h.m.ExecTime),
			Replied:   timeMicros(h.replied),
			Received:  timeMicros(h.received),
			Reply:     h.m.Status.String(),
			Asking:    h.m.Flags&wire.FlagAsking != 0,
			OtherWork: h.before,
		}
		if h.m.Status == wire.Moved || h.m.Status == wire.Ask {
			hop.Owner = collect.NodeName(p.cl, slots.Owner(h.m.To))
		}
		o.Hops = append(o.Hops, hop)
	}
	return o
}

func timeMicros(at sim.Time) float64 { return toMicros(time.Duration(at)) }
