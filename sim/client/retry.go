package client

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// kinds are what retry_on may name, and the verdicts that each stands for.
var kinds = []wire.Verdict{wire.ClusterDown, wire.TryAgain, wire.Loading, wire.BusyScript, wire.PrimaryDown,
	wire.NoReplicas, wire.ReadOnly, wire.Connection, wire.Timeout, wire.Exhausted}

// RetryKinds returns what Config.RetryOn may name.
func RetryKinds() []string {
	names := make([]string, len(kinds))
	for i, v := range kinds {
		names[i] = v.String()
	}
	return names
}

// Pauses are those before a retry, by Verdict; 0: that of Config.RetryBackoff. Nil: all are.
type Pauses []sim.Distribution

// With returns the pauses with another one for the errors of a name. The receiver does not change.
func (p Pauses) With(name string, pause sim.Distribution) Pauses {
	return with(p, name, pause)
}

// retries say which commands that have failed are sent once more, and after which pause.
type retries struct {
	*Config
	on    [wire.Verdicts]bool
	draws sim.Stream
}

func newRetries(c *Config, seed uint64) retries {
	r := retries{Config: c, draws: sim.NewStream(seed, "client/backoff")}
	names := c.RetryOn
	if len(names) == 0 {
		names = slices.DeleteFunc(RetryKinds(), func(name string) bool {
			return name == wire.Timeout.String() || name == wire.Exhausted.String()
		})
	}
	for v := range r.on { // several may have one name
		r.on[v] = c.Retries > 0 && slices.Contains(names, wire.Verdict(v).String())
	}
	return r
}

// may reports whether a command that has failed may be sent once more.
func (r *retries) may(v wire.Verdict, k *call, part uint16) bool {
	p := &k.parts[part]
	return r.on[v] && int(p.tries) < r.Retries && r.attempt(p.hops) && !(r.RetryReadsOnly && k.op.Command.Writes())
}

// attempt reports whether a command may be sent once more after so many redirections and retries.
func (r *retries) attempt(hops uint16) bool { return r.MaxAttempts == 0 || int(hops)+1 < r.MaxAttempts }

// pause returns the pause before a command is tried again for the n-th time, after an error.
func (r *retries) pause(v wire.Verdict, n uint16, index uint64) time.Duration {
	if r.RetryPauses != nil && !r.RetryPauses[v].IsZero() {
		return r.RetryPauses[v].At(r.draws.Sub(int(n)).At(index))
	}
	return r.backoff(n, index)
}

// backoff returns the pause before something is tried again for the n-th time.
func (r *retries) backoff(n uint16, index uint64) time.Duration {
	d, left := exponential(r.RetryBackoff, r.RetryBackoffMax, n)
	draw := r.draws.Sub(left).At(index)
	switch r.RetryJitter {
	case JitterNone:
		return d
	case JitterFull:
		return jittered(d, d, draw)
	}
	return jittered(d, d/2, draw)
}

// pause returns the wait before the n-th attempt to connect, of which half is random.
func pause(first, most time.Duration, n uint16, draws sim.Stream, index uint64) time.Duration {
	d, left := exponential(first, most, n)
	return jittered(d, d/2, draws.Sub(left).At(index))
}

// jittered returns a pause less a random part of it, up to a limit.
func jittered(d, most time.Duration, draw uint64) time.Duration {
	return d - time.Duration(sim.Below(draw, int(most)+1))
}

// exponential returns the pause before the n-th retry: it doubles each time up to a limit (0: none). Retries that are
// left when it is reached tell draws for equal pauses apart.
func exponential(first, most time.Duration, n uint16) (d time.Duration, left int) {
	d = first
	for ; n > 1 && (most == 0 || d < most) && d < time.Hour; n-- {
		d *= 2
	}
	if most > 0 {
		d = min(d, most)
	}
	return d, int(n)
}

// failed deals with an answer that is not OK and is no redirection: the process
// may load the slot map, and the command may be tried again, or wait until its node is there again.
func (c *Client) failed(now sim.Time, ref sim.Ref, m *wire.Message) {
	waits := m.Verdict == wire.Connection && c.links.disconnected(now, m.Process, m.From)
	if !waits {
		tries := uint16(0)
		if m.Call != 0 {
			tries = c.calls.All[m.Call].parts[m.Part].tries
		}
		c.refresher.want(now, m.Process, m.Verdict, m.From, tries)
	}
	switch {
	case m.Call != 0 && waits:
		c.land(now, m)
		c.links.queue(now, m.From, ref, m)
	case m.Call != 0 && c.retries.may(m.Verdict, &c.calls.All[m.Call], m.Part):
		c.count(now, m)
		c.land(now, m)
		c.putOff(now, m.Call, m.Part, m.Verdict, ref, m)
	default:
		c.settle(now, m)
		c.sched.Free(ref)
	}
}

// putOff puts a command aside for a while, after which it is tried again. Its message waits meanwhile.
func (c *Client) putOff(now sim.Time, number uint32, part uint16, v wire.Verdict, ref sim.Ref, m *wire.Message) {
	p := c.setAside(number, part, ref, m)
	p.tries++
	if k := &c.calls.All[number]; k.generator.Measuring(now) {
		k.generator.Measured.Retries++
		if k.op.Command.Writes() && (v == wire.Connection || v == wire.Timeout) {
			k.generator.Measured.Repeated++
		}
	}
	at := now.Add(c.retries.pause(v, p.tries, m.Draw()))
	if c.RetryTogether {
		if queue := &c.processes[m.Process].retry; *queue > now {
			at = *queue
		} else {
			*queue = at
		}
	}
	c.sched.Post(at, c.id, ref)
}

// setAside keeps the message of a command until it is sent once more. An answer to the last attempt is void.
func (c *Client) setAside(number uint32, index uint16, ref sim.Ref, m *wire.Message) *part {
	k := &c.calls.All[number]
	p := &k.parts[index]
	p.hops++
	p.sent, p.waits = false, false
	*m = wire.Message{ID: k.op.ID, Kind: wire.Retry, Process: uint16(k.process), Next: ref, Call: number, Part: index,
		Hops: p.hops}
	return p
}

// again tries a command once more, after its pause.
func (c *Client) again(now sim.Time, ref sim.Ref, m *wire.Message) {
	number, part := m.Call, m.Part
	switch k := &c.calls.All[number]; {
	case !k.live:
		c.discard(ref, m)
	case c.links.overdue(now, &k.parts[part]):
		c.exhaust(now, ref, m)
	case c.Stateless:
		c.inquirer.inquire(now, number, forPart|part, ref, m)
	default:
		c.resend(now, number, part, ref, m)
	}
}

// resend sends a command once more, to its node in the current slot map. One that has waited for a connection is
// in the queue of that.
func (c *Client) resend(now sim.Time, number uint32, part uint16, ref sim.Ref, m *wire.Message) {
	k := &c.calls.All[number]
	if !k.parts[part].waits {
		c.address(k, &k.parts[part])
	}
	c.refill(number, part, ref, m)
	c.send(now, k.parts[part].node, ref, m)
}

// exhaust fails a command that has waited for its node for too long.
func (c *Client) exhaust(now sim.Time, ref sim.Ref, m *wire.Message) {
	node := c.calls.All[m.Call].parts[m.Part].node
	c.refill(m.Call, m.Part, ref, m)
	c.conns.unserved(now, node, ref, wire.Exhausted)
}

// refill writes a command on its message again, which was put aside.
func (c *Client) refill(number uint32, part uint16, ref sim.Ref, m *wire.Message) {
	k := &c.calls.All[number]
	p := &k.parts[part]
	c.fill(number, part, ref, m)
	k.pipelines = append(k.pipelines, pipeline{node: p.node, waiting: 1})
	p.pipeline, p.waits = uint16(len(k.pipelines)-1), false
}

// retryLost tries the commands of a call again that have not been answered in
// time, if all may be. It reports whether they are.
func (c *Client) retryLost(now sim.Time, number uint32) bool {
	k := &c.calls.All[number]
	for i := range k.parts {
		if k.parts[i].sent && !c.retries.may(wire.Timeout, k, uint16(i)) {
			return false
		}
	}
	c.conns.closeAll(now, k)
	for i := range k.parts {
		if k.parts[i].sent {
			ref, m := c.sched.New()
			k.waiting++
			c.putOff(now, number, uint16(i), wire.Timeout, ref, m)
		}
	}
	return true
}
