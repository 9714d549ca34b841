package client

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// A dial is a pooled connection that is being opened, by a TCP handshake followed
// by HELLO. If Pool.ConnectTimeout is 0, connections open instantly and a dial
// is used only for a node that has reached maxclients.
type dial struct {
	process  uint16
	node     sim.ActorID
	address  wire.Address
	serial   uint32    // identifies the current attempt or backoff; 0 if the slab entry is free
	id       wire.OpID // selects the random numbers for the current attempt
	failures uint8
	retries  uint8   // how often a refused attempt may still be repeated
	claimed  bool    // the commands field is set
	commands sim.Ref // commands to send on the new connection
}

// A dialer holds the dials in progress.
type dialer struct {
	dials        sim.Slab[dial]
	lastSerial   uint32
	attempts     map[uint64]uint64 // attempts so far by process and node; never iterated over
	backoffDraws sim.Stream
	recorder     *clientstats.Recorder // nil until Client.SetSpan is called
}

// Values of Message.Part in a MsgDialTimer timer.
const (
	dialTimedOut = iota
	dialBackoffOver
	dialWaitOver // the commands give up, but the attempt goes on; see Pool.KeepOnTimeout
)

// minRedialDelay is the shortest time between a failed connection attempt and the next one.
const minRedialDelay = time.Millisecond

// nextAttemptID returns the ID of the next attempt from process to node. It does
// not depend on other pools, so the attempt gets the same random draws in every
// strategy. Its highest bit distinguishes it from topology queries.
func (dl *dialer) nextAttemptID(process uint16, node sim.ActorID) wire.OpID {
	const dialBit = 1 << (wire.WorkloadShift - 1)
	if dl.attempts == nil {
		dl.attempts = map[uint64]uint64{}
	}
	pair := uint64(process)<<48 | uint64(node)<<32
	dl.attempts[pair]++
	return wire.NewOpID(wire.ControlWorkload, dialBit|sim.Mix(pair|dl.attempts[pair])&(dialBit-1))
}

func (dl *dialer) nextSerial() uint32 {
	dl.lastSerial++
	return dl.lastSerial
}

// isCurrent reports whether m belongs to its dial's current attempt or backoff.
func (dl *dialer) isCurrent(m *wire.Message) bool { return dl.dials.All[m.Handle].serial == m.Arg }

// claim assigns a chain of commands to an unclaimed dial from process to node, and reports
// whether there was one. The commands fail if the dial does. This models the thread in
// Apache Commons Pool that loses a connection and tries to replace it.
func (dl *dialer) claim(process uint16, node sim.ActorID, head sim.Ref) bool {
	if dl.dials.Len() == 0 {
		return false
	}
	for i := range dl.dials.All {
		if d := &dl.dials.All[i]; d.serial != 0 && !d.claimed && d.process == process && d.node == node {
			d.claimed, d.commands = true, head
			return true
		}
	}
	return false
}

// remove deletes and returns dial i.
func (dl *dialer) remove(i uint32) dial {
	d := dl.dials.All[i]
	dl.dials.All[i] = dial{}
	dl.dials.Free(i)
	return d
}

// openAll gives every pool its initial connections at the start of the run.
func (ps *connPools) openAll() {
	size := ps.cfg.InitialConnections()
	for process := range uint16(ps.cfg.Processes) {
		for node := range sim.ActorID(len(ps.byNode)) {
			p := ps.get(process, node)
			for int(p.open) < size && !ps.cfg.ColdStart && !ps.net.Clients.Full(node) {
				ps.addOpen(p, 1)
				ps.net.Clients.Add(node)
				p.push(idleConn{0, ps.ids.next(), wire.ControlWorkload})
			}
			for int(p.open) < size && ps.cfg.Pool.KeepOpen {
				ps.addOpen(p, 1)
				ps.startDial(0, dial{process: process, node: node})
			}
			ps.fill(0, process, node)
		}
	}
}

// fill opens the next of a pool's initial connections. Once the pool has them all, it grows on demand.
func (ps *connPools) fill(now sim.Time, process uint16, node sim.ActorID) {
	switch p := ps.get(process, node); {
	case int(p.open) < ps.cfg.InitialConnections():
		p.ensureOverflow().filling = true
		ps.addOpen(p, 1)
		ps.startDial(now, dial{process: process, node: node})
	case p.isFilling():
		p.overflow.filling = false
		ps.dialForWaiters(now, process, node)
	}
}

// dialForWaiters opens connections for a pool's oldest waiters, up to the pool's size limit.
func (ps *connPools) dialForWaiters(at sim.Time, process uint16, node sim.ActorID) {
	for p := ps.get(process, node); p.hasWaiters() && int(p.open) < ps.cfg.Connections; {
		if head := p.popWaiter(); !ps.user.dropIfAbandoned(head) {
			ps.addOpen(p, 1)
			ps.startDial(at, dial{process: process, node: node, claimed: true, commands: head})
		}
	}
}

// startDial opens a connection that its pool already counts as open.
func (ps *connPools) startDial(at sim.Time, d dial) {
	d.address = ps.net.Addresses.Current().Of(d.node)
	n := ps.cfg.Pool.ConnectRetries
	if n > 0 && ps.get(d.process, d.node).ensureOverflow().failedDials < max(1, ps.cfg.Connections) {
		d.retries = uint8(n)
	}
	ps.attemptDial(at, ps.dialer.dials.Add(d))
}

// attemptDial starts a connection attempt for dial i and sets its timeout.
func (ps *connPools) attemptDial(at sim.Time, i uint32) {
	if r := ps.dialer.recorder; r != nil {
		r.Begin(at)
	}
	d := &ps.dialer.dials.All[i]
	d.serial, d.id = ps.dialer.nextSerial(), ps.dialer.nextAttemptID(d.process, d.node)
	timeoutAt := at.Add(ps.attemptTimeout(d))
	ref, m := ps.sched.New()
	*m = wire.Message{ID: d.id, Command: wire.HELLO, FirstSent: at, Start: timeoutAt,
		Process: d.process, Next: ref, Handle: i, Arg: d.serial}
	ps.sendSyn(at, d, ref, m)
	ps.setDialTimer(timeoutAt, i, dialTimedOut)
	if cfg := &ps.cfg.Pool; d.claimed && cfg.KeepOnTimeout && cfg.WaitTimeout > 0 {
		ps.setDialTimer(at.Add(cfg.WaitTimeout), i, dialWaitOver)
	}
}

// attemptTimeout returns how long an attempt of d may take. If the host answers the SYN, that leaves only the
// handshake. A client that does not retry its timeout, such as go-redis, waits for it as it does for any reply.
func (ps *connPools) attemptTimeout(d *dial) time.Duration {
	limit := ps.cfg.dialTimeout()
	if ps.cfg.RetryReplyTimeoutsOnly && ps.cfg.Timeout > 0 && ps.net.AnswersSyn(d.process, d.node) {
		return min(limit, ps.cfg.Timeout)
	}
	return limit
}

// sendSyn sends m for the current attempt of d. If the node has lost its address since d began, the attempt is left to
// time out.
func (ps *connPools) sendSyn(at sim.Time, d *dial, ref sim.Ref, m *wire.Message) {
	if ps.net.Addresses.IsOld(d.node, d.address) {
		ps.sched.Free(ref)
	} else {
		ps.net.Dial(at, d.node, ref, m)
	}
}

func (ps *connPools) setDialTimer(at sim.Time, i uint32, event uint16) {
	ref, m := ps.sched.New()
	*m = wire.Message{Kind: wire.MsgDialTimer, Handle: i, Arg: ps.dialer.dials.All[i].serial, Part: event}
	ps.sched.Post(at, ps.actor, ref)
}

// handleDial handles a reply to HELLO, an unanswered SYN or a MsgDialTimer timer.
func (ps *connPools) handleDial(now sim.Time, ref sim.Ref, m *wire.Message) {
	i, current := m.Handle, ps.dialer.isCurrent(m)
	if current && m.Kind == wire.MsgDial {
		ps.sendSyn(now, &ps.dialer.dials.All[i], ref, m) // a retransmission
		return
	}
	kind, event, status := m.Kind, m.Part, m.Status
	if kind == wire.MsgReply && status != wire.ConnectionError && (!current || status != wire.OK) {
		ps.net.Clients.Remove(m.From) // the node accepted the connection, but the process closes it
	}
	ps.sched.Free(ref)
	switch {
	case !current:
	case kind == wire.MsgDialTimer && event == dialBackoffOver:
		ps.attemptDial(now, i)
	case kind == wire.MsgDialTimer && event == dialWaitOver:
		d := &ps.dialer.dials.All[i]
		d.claimed = false
		ps.user.failUnsent(now, d.node, d.commands, wire.PoolExhausted)
	case kind == wire.MsgDialTimer:
		ps.failDial(now, i, wire.Timeout)
	case status == wire.ConnectionError && ps.dialer.dials.All[i].retries > 0:
		d := &ps.dialer.dials.All[i]
		d.retries, d.serial = d.retries-1, ps.dialer.nextSerial()
		ps.setDialTimer(now.Add(max(minRedialDelay, ps.cfg.Pool.Backoff)), i, dialBackoffOver)
	case status != wire.OK:
		ps.failDial(now, i, status)
	default:
		d, conn := ps.dialer.remove(i), ps.ids.next()
		if o := ps.get(d.process, d.node).overflow; o != nil {
			o.failedDials = 0
		}
		if d.claimed && !ps.user.dropIfAbandoned(d.commands) {
			ps.user.transmit(now, d.node, d.commands, conn)
		} else {
			ps.giveBack(now, d.process, d.node, conn, false)
		}
		if ps.get(d.process, d.node).isFilling() {
			ps.fill(now, d.process, d.node)
		}
	}
}

// failWaiting fails the commands of a process that wait for an idle or new connection to node.
func (ps *connPools) failWaiting(now sim.Time, process uint16, node sim.ActorID) {
	for p := ps.get(process, node); p.hasWaiters(); {
		ps.user.failUnsent(now, node, p.popWaiter(), wire.ConnectionError)
	}
	for i := range uint32(len(ps.dialer.dials.All)) {
		if d := &ps.dialer.dials.All[i]; d.claimed && d.process == process && d.node == node {
			ps.failDial(now, i, wire.ConnectionError)
		}
	}
}

// failDial fails the current attempt of dial i and any commands that claimed it.
// With Pool.KeepOpen, the pool tries again after a backoff.
func (ps *connPools) failDial(now sim.Time, i uint32, err wire.Status) {
	d, cfg := ps.dialer.dials.All[i], &ps.cfg.Pool
	if cfg.ConnectRetries > 0 {
		ps.get(d.process, d.node).ensureOverflow().failedDials++
	}
	if cfg.KeepOpen {
		failures := min(d.failures, 254) + 1
		ps.dialer.dials.All[i] = dial{process: d.process, node: d.node, failures: failures,
			address: ps.net.Addresses.Current().Of(d.node), serial: ps.dialer.nextSerial()}
		delay := backoff{cfg.Backoff, cfg.BackoffMax, JitterEqual}.
			delay(uint16(failures), ps.dialer.backoffDraws, uint64(d.id))
		ps.setDialTimer(now.Add(max(minRedialDelay, delay)), i, dialBackoffOver)
	} else {
		ps.dialer.remove(i)
		p := ps.get(d.process, d.node)
		ps.addOpen(p, -1)
		p.ensureOverflow().hasLost = true
		p.overflow.filling = false
	}
	if d.claimed {
		ps.user.failUnsent(now, d.node, d.commands, err)
	} else {
		ps.user.dialFailed(now, d.process, d.node, err)
	}
	if !cfg.KeepOpen && !cfg.StrandsWaiters {
		ps.dialForWaiters(now, d.process, d.node)
	}
}
