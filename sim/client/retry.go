package client

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// retryableErrors lists the errors that Config.RetryOn may name.
var retryableErrors = []wire.Status{wire.ClusterDown, wire.TryAgain, wire.Loading, wire.BusyScript,
	wire.PrimaryDown, wire.NoReplicas, wire.ReadOnly, wire.ConnectionError, wire.Timeout, wire.PoolExhausted}

// RetryableErrorNames returns the error names that are valid in Config.RetryOn.
func RetryableErrorNames() []string {
	names := make([]string, len(retryableErrors))
	for i, v := range retryableErrors {
		names[i] = v.String()
	}
	return names
}

// RetryDelays holds the delay before a retry, indexed by [wire.Status]. A zero entry
// or a nil slice selects exponential backoff or, for MOVED and ASK, no delay.
type RetryDelays []sim.Distribution

// Has reports whether p has a delay for err.
func (p RetryDelays) Has(err wire.Status) bool { return p != nil && !p[err].IsZero() }

// With returns a copy of p with the given delay for the named error.
func (p RetryDelays) With(name string, delay sim.Distribution) RetryDelays {
	return withError(p, name, delay)
}

// A retryPolicy decides whether and when a failed command is sent again.
type retryPolicy struct {
	cfg          *Config
	retryable    [wire.NumStatuses]bool
	draws        sim.Stream
	batchRetryAt []sim.Time // with BatchRetries, the end of each process's current backoff
}

func newRetryPolicy(cfg *Config, seed uint64) retryPolicy {
	r := retryPolicy{
		cfg:          cfg,
		draws:        sim.NewStream(seed, "client/backoff"),
		batchRetryAt: make([]sim.Time, cfg.Processes),
	}
	names := cfg.RetryOn
	if len(names) == 0 {
		names = slices.DeleteFunc(RetryableErrorNames(), func(name string) bool {
			return name == wire.Timeout.String() || name == wire.PoolExhausted.String()
		})
	}
	for v := range r.retryable { // several errors share the name CLUSTERDOWN
		r.retryable[v] = cfg.Retries > 0 && slices.Contains(names, wire.Status(v).String())
	}
	return r
}

// mayRetry reports whether part p of op may be retried after the given error.
func (r *retryPolicy) mayRetry(op *request, p *part, err wire.Status) bool {
	return r.retryable[err] && r.hasRetriesLeft(p) && !(r.cfg.RetryReadsOnly && op.Command.NeedsPrimary())
}

func (r *retryPolicy) hasRetriesLeft(p *part) bool {
	return int(p.retries) < r.cfg.Retries && r.hasAttemptsLeft(p)
}

// mayRedirect reports whether p may follow another redirect.
func (r *retryPolicy) mayRedirect(p *part) bool {
	return int(p.hops-p.reconnects)-int(p.retries) < r.cfg.MaxRedirects && r.hasAttemptsLeft(p)
}

func (r *retryPolicy) hasAttemptsLeft(p *part) bool {
	return r.cfg.MaxAttempts == 0 || int(p.hops-p.reconnects)+1 < r.cfg.MaxAttempts
}

// retryTime returns the time of the nth retry of a command that has just failed
// with err. drawIndex selects the random jitter.
func (r *retryPolicy) retryTime(now sim.Time, process uint16, err wire.Status, n uint16, drawIndex uint64) sim.Time {
	if r.batchRetryAt[process] > now {
		return r.batchRetryAt[process]
	}
	var at sim.Time
	if r.cfg.RetryDelays.Has(err) {
		at = now.Add(r.delayAfter(err, n, drawIndex))
	} else {
		at = now.Add(r.backoff(n, drawIndex))
	}
	if r.cfg.BatchRetries {
		r.batchRetryAt[process] = at
	}
	return at
}

// delayAfter draws the nth delay of a command from the entry for err in Config.RetryDelays.
func (r *retryPolicy) delayAfter(err wire.Status, n uint16, drawIndex uint64) time.Duration {
	return r.cfg.RetryDelays[err].At(r.draws.Sub(int(n)).At(drawIndex))
}

// backoff returns the configured delay before the nth retry.
func (r *retryPolicy) backoff(n uint16, drawIndex uint64) time.Duration {
	return backoff{r.cfg.RetryBackoff, r.cfg.RetryBackoffMax, r.cfg.RetryJitter}.delay(n, r.draws, drawIndex)
}

// A backoff is a delay that doubles with each retry.
type backoff struct {
	initial time.Duration
	limit   time.Duration // 0 for no limit
	jitter  Jitter
}

// delay returns the delay before the nth retry, counting from 1.
func (b backoff) delay(n uint16, draws sim.Stream, drawIndex uint64) time.Duration {
	d := b.initial
	for ; n > 1 && (b.limit == 0 || d < b.limit) && d < time.Hour; n-- {
		d *= 2
	}
	if b.limit > 0 {
		d = min(d, b.limit)
	}
	random := d / 2
	switch b.jitter {
	case JitterNone:
		return d
	case JitterFull:
		random = d
	}
	// Mix in the remaining retry count so that retries at the maximum delay differ in jitter.
	return d - time.Duration(sim.Below(draws.Sub(int(n)).At(drawIndex), int(random)+1))
}

// noteError updates the connections and the slot map of a process after error reply m, whose command has had the given
// number of retries. It reports whether commands should wait for a reconnect.
func (c *Client) noteError(now sim.Time, m *wire.Message, retries uint16) (reconnects bool) {
	reconnects = m.Status == wire.ConnectionError && c.noteDisconnect(now, m.Process, m.From)
	if !reconnects {
		c.refresher.noteError(now, m.Process, m.Status, m.From, retries)
	}
	return reconnects
}

// handleError handles a command that failed, or got a redirect that it may not
// follow. The command waits for a reconnect, is retried, or fails for good.
func (c *Client) handleError(now sim.Time, k call, ref sim.Ref, m *wire.Message) {
	p := &k.parts()[m.Part]
	reconnects := c.noteError(now, m, p.retries)
	c.noteFailedAttempt(now, k, p, m.Status)
	// The timeout of a command in flight goes to retryInFlight instead, so this one is that of a new connection.
	isFinal := m.Status == wire.Timeout && c.cfg.RetryReplyTimeoutsOnly
	switch {
	case reconnects && !c.stopsWaiting(m.Process, m.From):
		c.leavePipeline(now, k, m)
		c.awaitReconnect(now, k, m.From, ref, m)
	case !reconnects && !isFinal && c.retries.mayRetry(&k.op, p, m.Status):
		k.gen().recorder.RecordError(now, m.Status)
		c.leavePipeline(now, k, m)
		c.scheduleRetry(now, k, m.Part, m.Status, ref, m)
	default:
		c.completeCommand(now, k, m)
		c.sched.Free(ref)
	}
}

// failUnsent fails a chain of commands that could not get a connection to node.
func (c *Client) failUnsent(now sim.Time, node sim.ActorID, head sim.Ref, err wire.Status) {
	if c.dropIfAbandoned(head) {
		return
	}
	for ref, m := range chain(c.sched, head) {
		m.From, m.Conn, m.Status, m.Sent, m.QueueTime, m.ExecTime = node, privateConn, err, now, 0, 0
		if m.Handle == noCall {
			c.refresher.handleReply(now, m)
			c.sched.Free(ref)
			return
		}
		if m.FirstSent == 0 {
			m.FirstSent = now
		}
		k := c.calls.get(m.Handle)
		k.parts()[m.Part].firstSent = m.FirstSent
		c.handleError(now, k, ref, m)
	}
}

// dialFailed is called when a connection attempt that no command was waiting for fails.
func (c *Client) dialFailed(now sim.Time, process uint16, node sim.ActorID, err wire.Status) {
	c.refresher.noteError(now, process, err, node, 0)
}

// retryInFlight retries all of k's unanswered commands after a timeout. If any of
// them may not be retried, it does nothing and returns false.
func (c *Client) retryInFlight(now sim.Time, k call) bool {
	if c.cfg.RetryReplyTimeoutsOnly && k.gen().blocks(k.op.ID) {
		return false
	}
	for i := range k.parts() {
		p := &k.parts()[i]
		if !p.inFlight {
			continue
		}
		c.noteFailedAttempt(now, k, p, wire.Timeout)
		if !c.retries.mayRetry(&k.op, p, wire.Timeout) {
			return false
		}
	}
	c.closeConns(now, k, wire.Timeout)
	for i := range k.parts() {
		if p := &k.parts()[i]; p.inFlight {
			p.duplicate = p.duplicate || c.net.AnswersSyn(k.op.process, k.pipelines()[p.pipeline].node)
			ref, m := c.newMessage(k)
			c.scheduleRetry(now, k, uint16(i), wire.Timeout, ref, m)
		}
	}
	return true
}

// scheduleRetry retries the given part of k after a backoff, using m as the timer.
func (c *Client) scheduleRetry(now sim.Time, k call, index uint16, err wire.Status, ref sim.Ref, m *wire.Message) {
	p := k.suspend(index, ref, m)
	m.Status = err // for resend
	p.retries++
	for n := range k.gen().recorder.Tallies.At(now) {
		n.Retries++
		if k.op.Command.Writes() && (err == wire.ConnectionError || err == wire.Timeout) {
			n.RetriedWrites++
		}
	}
	c.sched.Post(c.retries.retryTime(now, k.op.process, err, p.retries, m.DrawIndex()), c.id, ref)
}

// suspend abandons a part's current attempt and turns m into a timer for the next one.
func (k call) suspend(index uint16, ref sim.Ref, m *wire.Message) *part {
	p := &k.parts()[index]
	p.hops++
	p.inFlight, p.reconnecting = false, false
	*m = wire.Message{Kind: wire.MsgRetry, ID: k.op.ID, Process: k.op.process, Handle: k.id, Part: index,
		Hops: p.hops, Next: ref}
	return p
}

// retry handles a timer created by suspend.
func (c *Client) retry(now sim.Time, ref sim.Ref, m *wire.Message) {
	k := c.calls.get(m.Handle)
	switch p := &k.parts()[m.Part]; {
	case !k.live || m.Hops != p.hops: // leavePrimary replaces timers
		c.sched.Free(ref)
		c.calls.unref(k)
	case p.redirecting:
		c.resumeRedirect(now, k, ref, m)
	case p.reconnecting && now >= c.reconnectDeadline(p):
		c.newAttempt(k, m.Part, ref, m)
		c.failUnsent(now, p.node, ref, wire.PoolExhausted)
	case c.cfg.Stateless:
		c.sendLookup(now, k, lookupForPart|m.Part, ref, m)
	default:
		c.resend(now, k, m.Part, ref, m)
	}
}

// resend sends a suspended part again. It is routed by the current slot map,
// unless it was queued for a particular node's connection, or Config.RetrySameNode or Config.FailingTimeout applies.
func (c *Client) resend(now sim.Time, k call, index uint16, ref sim.Ref, m *wire.Message) {
	p := &k.parts()[index]
	staysOnNode := p.reconnecting && !c.followsPrimary() || c.cfg.RetrySameNode && c.shape.Sentinels > 0
	isSecondChance := p.retries == 1 && c.suspectsNode(k, m.Status)
	if !staysOnNode && !isSecondChance {
		c.route(k, p)
	}
	c.newAttempt(k, index, ref, m)
	c.send(now, k, p.node, c.addressOf(k, p.node), ref, m)
}

// newAttempt turns m back into the command for a suspended part, in a pipeline of its own.
func (c *Client) newAttempt(k call, index uint16, ref sim.Ref, m *wire.Message) {
	p := &k.parts()[index]
	p.reconnecting = false
	c.encode(k, index, ref, m)
	k.addPipeline(p.node)
	k.joinPipeline(p)
}
