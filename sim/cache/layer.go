package cache

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// A Request is an operation issued by one application process.
type Request struct {
	wire.Op
	Process  uint16
	Recorder *clientstats.Recorder // recorder for the operation's workload
	Token    sim.Ref               // reserved for the Backend
	Gather   Gather                // as returned by [Layer.Intercept]

	// Background marks a command that the Layer issued itself, and Flags holds
	// the flags to send it with.
	Background bool
	Flags      wire.Flags
}

// A Value is the result of an operation.
type Value struct {
	Copy    uint32 // handle in the CopyTracker, or 0 for none; a list if the operation has several keys
	Missing bool   // the key did not exist

	Buffered bool // the write was acknowledged from a buffer
	Queued   bool // that buffer is the rate-limited queue; see [Backend.QueuedWriteEnded]
	Refused  bool // the process refused the operation; see [Buffer.Limit]
}

// A Backend is the client library behind a Layer.
type Backend interface {
	// SendBackground sends a single-key command for a workload, with the library's
	// usual timeouts and retries, and later passes its result to [Layer.Complete].
	SendBackground(now sim.Time, workload int, req Request)
	// Finish returns an operation's result to the application. The handle
	// v.Copy is valid only during the call.
	Finish(req Request, end *clientstats.Outcome, v Value)
	// QueuedWriteEnded reports that an operation that finished with [Value.Queued] has been executed, or is lost.
	QueuedWriteEnded(id wire.OpID, at sim.Time)
	// AppendKeys appends the keys of an operation to buf and returns the result.
	AppendKeys(buf []wire.KeyRef, req Request) []wire.KeyRef
	// UseCPU performs work of duration d on one of a process's cores and returns the
	// time at which it ends.
	UseCPU(now sim.Time, process uint16, d time.Duration) sim.Time
}

// A CopyTracker knows which cached copies are stale. It serves only to measure
// stale reads; the simulated processes never use this information.
//
// The copies that one reply carries form a list, whose handle is that of the first. A missing key has no copy.
type CopyTracker interface {
	// Copy returns the handle of a new copy of key. It lacks the writes since the time missed, which is
	// sim.Never for the current value.
	Copy(key wire.Key, missed sim.Time) uint32
	// Missed returns the time of the first write that copy does not reflect, or sim.Never.
	Missed(copy uint32) sim.Time
	// CloneCopy returns a list of new copies of the values in the list copy, followed by the list rest.
	CloneCopy(copy, rest uint32) uint32
	// Unlink separates copy from the rest of its list. It returns the key of copy, and that rest.
	Unlink(copy uint32) (key wire.Key, rest uint32)
	// Forget releases a list of copies. It does nothing if copy is 0.
	Forget(copy uint32)
}

// A WriteTracker follows buffered writes after they leave their buffer. Like a [CopyTracker], it serves
// only for measurement.
type WriteTracker interface {
	// Flushing records that f is about to be sent as the given operation. It returns the ID to use, which
	// differs from id only if that is taken.
	Flushing(id wire.OpID, f Flush) wire.OpID
	// FlushEnded records the result of a flush. If isNil is set, the reply says that it changed nothing.
	FlushEnded(id wire.OpID, end *clientstats.Outcome, isNil bool)
	// Stopped records that a process has crashed, and with it the flushes that it had under way and
	// those that it had not sent yet.
	Stopped(process uint16, unsent []Flush)
}

// Env is the environment in which a Layer runs.
type Env struct {
	Backend Backend
	Copies  CopyTracker
	Writes  WriteTracker
	Sched   *sim.Scheduler[wire.Message]
	// Actor receives the Layer's timer messages and must pass them to [Layer.Handle].
	Actor sim.ActorID

	Processes int
	Reserved  int // processes, counted from the last, that run only the workloads which are assigned to them
	Keys      int // keys are numbered from 0 to Keys-1
	Seed      uint64
	Span      clientstats.Span
}

// A Layer holds the local caches, coalesced reads and write buffers of all
// application processes.
//
// A value enters a process's cache when the reply arrives. [Config.Invalidate] says which writes remove it.
//
// [Layer.SetEnabled] and the methods that report statistics may be called on a nil Layer.
type Layer struct {
	env      Env
	disabled [NumFeatures]bool

	locals        []*local                  // the shared cache, followed by those of single workloads
	byWorkload    [wire.MaxWorkloads]*local // the cache that each workload reads through
	invalidations []invalidationLog         // indexed by process; nil without tracking
	ttlDraws      sim.Stream

	db         *database // nil without an Origin
	fills      fillTable
	gathers    sim.Slab[gather]
	buffers    bufferSet
	limiter    limiter
	background *clientstats.Recorder

	outcome clientstats.Outcome // scratch space
	keys    []wire.KeyRef       // scratch space
	found   table               // scratch space
}

// NewLayer returns a Layer. If cfg.Warm is true, every local cache starts out
// holding the lowest-numbered keys.
func NewLayer(cfg *Config, origin Origin, env Env) *Layer {
	l := &Layer{env: env,
		ttlDraws: sim.NewStream(env.Seed, "cache/lifetime"), fills: fillTable{pending: pendingCommands[uint32]{}},
		limiter: limiter{}, background: clientstats.NewRecorder(env.Span)}
	if origin.Enabled() {
		l.db = newDatabase(origin, env.Seed, env.Span)
	}
	scope := Scope{Config: cfg, Keys: wire.ConsecutiveKeys(0, env.Keys)}
	shared := l.addLocal(scope, wire.ProcessRange{Count: env.Processes - env.Reserved})
	for workload := range l.byWorkload {
		l.byWorkload[workload] = shared
	}
	return l
}

// isCacheable reports whether op is a read that the Layer can answer.
func isCacheable(op *wire.Op) bool { return op.Pages <= 1 && op.Command.IsCacheable() }

// Intercept is called when an operation starts, with its workload's buffer
// settings. It returns true if the Layer takes over the operation, as a cache
// hit, a coalesced read, or a buffered or refused write. Otherwise the caller must send the
// operation to the cluster and pass the result to Complete.
//
// If it returns a Gather, the caller must send only the keys of [Layer.AppendWanted], pass each successful reply to
// [Layer.Receive], and set the Gather in the request that it passes to Complete.
func (l *Layer) Intercept(now sim.Time, req Request, buffer *Buffer) (id Gather, takesOver bool) {
	if buffer.Limit > 0 && req.Keys == 1 && l.limiter.refuses(now, &req, buffer.Limit) {
		for c := range req.Recorder.Tallies.At(now) {
			c.Refused++
		}
		done := l.env.Backend.UseCPU(now, req.Process, l.localOf(&req).cfg.Cost)
		l.finishLocally(&req, now, done, wire.OK, Value{Refused: true})
		return 0, true
	}
	switch {
	case req.Command.Writes():
		l.dropWrittenKeys(&req)
		return 0, l.bufferWrite(now, &req, buffer)
	case !isCacheable(&req.Op):
		return 0, false
	case req.Keys == 1:
		return 0, l.readLocally(now, &req)
	}
	id = l.startGather(now, &req)
	return id, id == 0
}

// readLocally reports whether a read of one key gets its value from the local cache, or from a read in flight.
func (l *Layer) readLocally(now sim.Time, req *Request) bool {
	c := l.localOf(req)
	id := c.replyTo(req)
	var e *entry
	if l.caching(c) {
		e = c.stores[req.Process].get(id)
		if e != nil && e.expires > now {
			l.hit(now, req, e.copy)
			return true
		}
	}
	flights := &c.flights[req.Process]
	if !c.cfg.Coalesces() || l.disabled[FeatureCoalescing] || flights.begin(id) {
		return false
	}
	if e != nil && c.cfg.Coalesce == CoalesceStale && e.expires.Add(c.cfg.StaleFor) > now {
		l.hit(now, req, e.copy)
	} else {
		flights.join(id, waiter{*req, now})
	}
	return true
}

// caching reports whether c stores values and is switched on.
func (l *Layer) caching(c *local) bool { return c.stores != nil && !l.disabled[FeatureCache] }

// dropWrittenKeys removes the keys that req writes from those caches of its process that ask for it.
func (l *Layer) dropWrittenKeys(req *Request) {
	for _, c := range l.locals {
		if !c.cfg.DropsOwnWrites() {
			continue
		}
		l.keys = l.env.Backend.AppendKeys(l.keys[:0], *req)
		for _, k := range l.keys {
			l.drop(c, req.Process, k.Key)
		}
	}
}

// hit answers a read from the local cache.
func (l *Layer) hit(now sim.Time, req *Request, copy uint32) {
	done := l.env.Backend.UseCPU(now, req.Process, l.localOf(req).cfg.Cost)
	for c := range req.Recorder.Tallies.At(now) {
		c.Hits++
	}
	l.recordStaleness(req.Recorder, now, copy)
	l.finishLocally(req, now, done, wire.OK, Value{Copy: copy})
}

// recordStaleness counts a read as stale if copy was overwritten before the read started.
func (l *Layer) recordStaleness(r *clientstats.Recorder, start sim.Time, copy uint32) {
	overwritten := l.env.Copies.Missed(copy)
	if overwritten > start {
		return
	}
	age := start.Sub(overwritten)
	for c := range r.Tallies.At(start) {
		c.Stale++
		c.StaleSeconds += age.Seconds()
		c.StaleMax = max(c.StaleMax, age)
	}
}

// finishLocally finishes an operation that sent no command of its own.
func (l *Layer) finishLocally(req *Request, start, done sim.Time, status wire.Status, v Value) {
	l.outcome = clientstats.Outcome{Start: start, At: done, Breakdown: clientstats.Breakdown{Client: done.Sub(start)},
		Kind: req.Command.Kind(), Verdict: status}
	l.deliver(req, &l.outcome, v)
}

// Annotate prepares m, a command of the application's operation op, for sending. It flags a read whose
// reply the Layer needs to see, and gives a SET the Origin's TTL.
func (l *Layer) Annotate(op *wire.Op, m *wire.Message) {
	switch {
	case isCacheable(op):
		m.Flags |= wire.FlagCached
	case m.Command == wire.SET && l.db != nil:
		m.TTL = l.db.ttl(m.ID)
	}
}

// Complete handles the result of an operation that was sent to the cluster.
// The reply is the operation's last one, or nil if the client gave up waiting.
//
// Complete finishes the operation, unless it is a read that missed and must now
// load its value from the Origin.
func (l *Layer) Complete(req Request, end *clientstats.Outcome, reply *wire.Message) {
	var v Value
	var sent sim.Time
	if reply != nil && reply.Flags&wire.FlagCached != 0 && reply.Status == wire.OK {
		v.Missing, sent = reply.Flags&wire.FlagNil != 0, reply.Sent
		if reply.Command.IsCacheable() {
			v.Copy = reply.CopyID
		}
	}
	switch {
	case req.Background:
		l.env.Backend.Finish(req, end, v)
		l.handleBackgroundReply(&req, end, v, sent)
	case req.Gather != 0:
		l.completeGather(req.Gather, *end)
	case isCacheable(&req.Op):
		l.completeRead(&req, end, v, sent)
	default:
		l.env.Backend.Finish(req, end, v)
	}
}

// completeRead handles the cluster's answer for one key.
func (l *Layer) completeRead(req *Request, end *clientstats.Outcome, v Value, sent sim.Time) {
	if v.Missing && l.db != nil && req.Command.GetsStrings() {
		l.startFill(req, end)
	} else {
		l.finishRead(req, end, v, sent)
	}
}

// finishRead finishes a read and the reads coalesced with it, and caches the
// value. The sent argument is the time at which the process asked for the value.
func (l *Layer) finishRead(req *Request, end *clientstats.Outcome, v Value, sent sim.Time) {
	now, status := end.At, end.Verdict
	l.deliver(req, end, v)
	c := l.localOf(req)
	id := c.replyTo(req)
	l.finishWaiters(now, &c.flights[req.Process], id, status, v)
	if status != wire.OK {
		return
	}
	invalidated := c.cfg.Tracks() && l.invalidations[req.Process].invalidatedSince(sent, req.Key)
	if !l.caching(c) || v.Missing || invalidated {
		l.env.Copies.Forget(v.Copy)
		return
	}
	expires := sim.Never
	if !c.cfg.TTL.IsZero() {
		expires = now.Add(jitteredTTL(c.cfg.TTL, c.cfg.Jitter, l.ttlDraws.At(uint64(req.ID))))
	}
	l.env.Copies.Forget(c.stores[req.Process].put(now, id, expires, v.Copy))
}

// finishWaiters finishes the reads that were coalesced with a process's read of id.
func (l *Layer) finishWaiters(now sim.Time, flights *singleFlight, id replyID, status wire.Status, v Value) {
	for _, w := range flights.finish(id) {
		r := w.req.Recorder
		for c := range r.Tallies.At(w.start) {
			c.Coalesced++
		}
		if v.Copy != 0 {
			l.recordStaleness(r, w.start, v.Copy)
		}
		l.finishLocally(&w.req, w.start, now, status, v)
	}
}

// Discard releases the copies, if any, in a reply that arrived too late to be used.
func (l *Layer) Discard(m *wire.Message) {
	if m.Flags&wire.FlagCached != 0 && m.Command.IsCacheable() && m.Kind == wire.MsgReply && m.Status == wire.OK {
		l.env.Copies.Forget(m.CopyID)
	}
}

// Handle processes and frees a MsgFlush or MsgCacheFill timer, or an invalidation from a node.
func (l *Layer) Handle(now sim.Time, ref sim.Ref) {
	m := *l.env.Sched.At(ref)
	l.env.Sched.Free(ref)
	switch m.Kind {
	case wire.MsgFlush:
		l.flush(now, int(m.Handle), m.Process)
	case wire.MsgCacheFill:
		l.resumeFill(now, m.Handle, m.Arg)
	default:
		l.invalidations[m.Process].add(now, m.Key)
		for _, c := range l.locals {
			if c.cfg.Tracks() {
				l.drop(c, m.Process, m.Key)
			}
		}
	}
}

// setTimer schedules the delivery of timer to Handle.
func (l *Layer) setTimer(at sim.Time, timer wire.Message) {
	ref, m := l.env.Sched.New()
	*m = timer
	l.env.Sched.Post(at, l.env.Actor, ref)
}

// Crash discards the state of a process. Its cache is emptied, its buffered
// writes are lost, and its cache fills and coalesced reads fail with a
// connection error.
func (l *Layer) Crash(now sim.Time, process uint16) {
	l.clearStores(int(process))
	l.env.Writes.Stopped(process, l.discardBuffers(now, process))
	for i := range l.fills.slab.All {
		if f := &l.fills.slab.All[i]; f.active() && f.req.Process == process {
			l.finishFill(now, l.fills.remove(uint32(i)), wire.ConnectionError, Value{}, 0)
		}
	}
	for _, c := range l.locals {
		flights := &c.flights[process]
		for id, ok := flights.anyID(); ok; id, ok = flights.anyID() {
			l.finishWaiters(now, flights, id, wire.ConnectionError, Value{})
		}
	}
}

// A Feature is a feature of the Layer that can be switched off during a run.
type Feature uint8

// Features that can be switched off.
const (
	FeatureCache      Feature = iota // local caches, which are emptied when switched off
	FeatureCoalescing                // request coalescing
	FeatureBuffering                 // write buffering; writes already buffered are still sent on schedule
	NumFeatures                      // number of features
)

// SetEnabled turns a feature on or off in all processes.
func (l *Layer) SetEnabled(p Feature, on bool) {
	if l == nil {
		return
	}
	l.disabled[p] = !on
	if p == FeatureCache && !on {
		for process := range l.env.Processes {
			l.clearStores(process)
		}
	}
}
