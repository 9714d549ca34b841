package cache

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

const ms = time.Millisecond

// A harness runs a Layer for one process against a fake cluster that replies to
// every command after 1 ms. It is the Layer's Backend, trackers and actor.
type harness struct {
	*Layer
	CopyTracker // for the methods that only reads of several keys need
	sched       *sim.Scheduler[wire.Message]
	recorder    *clientstats.Recorder
	buffer      Buffer

	inFlight map[sim.Ref]Request
	stored   map[wire.Key]bool // keys that exist in the cluster
	locked   bool              // the stampede lock is held
	failing  bool              // the cluster replies with an error

	copies      map[uint32]bool // handles that have not been released
	lastCopy    uint32
	overwritten sim.Time // value that Missed returns

	flushes []Flush // flushes that were sent
	failed  int     // how many of them failed
	unsent  []Flush // buffered writes of crashed processes

	ops uint64
	log []string
	ids []wire.OpID // IDs of the background commands
}

func newHarness(cfg Config, origin Origin) *harness {
	span := clientstats.NewSpan(0, sim.Time(time.Second))
	h := &harness{sched: sim.NewScheduler[wire.Message](), recorder: clientstats.NewRecorder(span),
		inFlight: map[sim.Ref]Request{}, stored: map[wire.Key]bool{}, copies: map[uint32]bool{}, overwritten: sim.Never}
	for key := range wire.Key(10) {
		h.stored[key] = !origin.Enabled()
	}
	h.Layer = NewLayer(&cfg, origin, Env{Backend: h, Copies: h, Writes: h, Sched: h.sched, Actor: h.sched.Register(h),
		Processes: 1, Keys: 10, Seed: 1, Span: span})
	return h
}

// do advances the clock to at and starts an operation.
func (h *harness) do(at time.Duration, command wire.Command, key wire.Key) {
	h.sched.Run(sim.Time(at))
	req := Request{Op: wire.Op{ID: wire.OpID(h.ops), Command: command, Key: key, Keys: 1}, Recorder: h.recorder}
	h.ops++
	if _, takesOver := h.Intercept(sim.Time(at), req, &h.buffer); !takesOver {
		h.send(sim.Time(at), req)
	}
}

func (h *harness) send(now sim.Time, req Request) {
	ref, m := h.sched.New()
	*m = wire.Message{Kind: wire.MsgReply, Command: req.Command, Key: req.Key, Keys: 1, Flags: req.Flags, Sent: now}
	if !req.Background {
		h.Annotate(&req.Op, m)
	}
	h.inFlight[ref] = req
	name := req.Command.String()
	if req.Flags&wire.FlagLock != 0 {
		name += " lock"
	}
	h.log = append(h.log, fmt.Sprintf("%v %s %d", now, name, req.Key))
	h.sched.Post(now.Add(ms), h.env.Actor, ref)
}

func (h *harness) Wake(now sim.Time) {
	for ref, m, _ := h.sched.Take(h.env.Actor); m != nil; ref, m, _ = h.sched.Take(h.env.Actor) {
		req, isCommand := h.inFlight[ref]
		if !isCommand {
			h.Handle(now, ref)
			continue
		}
		delete(h.inFlight, ref)
		h.execute(m)
		h.Complete(req, &clientstats.Outcome{Start: m.Sent, At: now, Verdict: m.Status, Commands: 1}, m)
		h.sched.Free(ref)
	}
}

// execute applies command m to the fake cluster and fills in its result.
func (h *harness) execute(m *wire.Message) {
	switch {
	case h.failing:
		m.Status = wire.ClusterDown
	case m.Flags&wire.FlagLock != 0:
		if h.locked {
			m.Flags |= wire.FlagNil
		}
		h.locked = m.Command == wire.SET
	case m.Command == wire.GET && h.stored[m.Key]:
		m.CopyID = h.Copy(m.Key, sim.Never)
	case m.Command == wire.GET:
		m.Flags |= wire.FlagNil
	default:
		h.stored[m.Key] = true
	}
}

func (h *harness) SendBackground(now sim.Time, _ int, req Request) {
	h.ids = append(h.ids, req.ID)
	h.send(now, req)
}

func (h *harness) Flushing(id wire.OpID, f Flush) wire.OpID {
	h.flushes = append(h.flushes, f)
	return id
}

func (h *harness) FlushEnded(_ wire.OpID, end *clientstats.Outcome, _ bool) {
	if end.Verdict != wire.OK {
		h.failed++
	}
}

func (h *harness) Stopped(_ uint16, unsent []Flush) { h.unsent = append(h.unsent, unsent...) }

func (h *harness) Finish(req Request, end *clientstats.Outcome, _ Value) {
	if !req.Background {
		h.log = append(h.log, fmt.Sprintf("%v op%d %v", end.At, req.ID, end.Verdict))
	}
}

func (h *harness) AppendKeys(buf []wire.KeyRef, req Request) []wire.KeyRef {
	return append(buf, wire.KeyRef{Key: req.Key})
}

func (h *harness) QueuedWriteEnded(wire.OpID, sim.Time) {}

func (h *harness) UseCPU(now sim.Time, _ uint16, d time.Duration) sim.Time { return now.Add(d) }

func (h *harness) Copy(wire.Key, sim.Time) uint32 {
	h.lastCopy++
	h.copies[h.lastCopy] = true
	return h.lastCopy
}

func (h *harness) Missed(uint32) sim.Time { return h.overwritten }
func (h *harness) Forget(copy uint32)     { delete(h.copies, copy) }

// check runs to the end and compares the log with want. It also checks that no
// operation or copy has leaked.
func (h *harness) check(t *testing.T, want ...string) {
	t.Helper()
	h.sched.Run(sim.Time(time.Second))
	if !slices.Equal(h.log, want) {
		t.Errorf("got  %q\nwant %q", h.log, want)
	}
	if len(h.copies) != h.cachedEntries() {
		t.Errorf("%d copies are held for %d cache entries", len(h.copies), h.cachedEntries())
	}
	h.EachPending(func(_ *clientstats.Recorder, start sim.Time) { t.Errorf("the read at %v never finished", start) })
}

func TestHitExpiryAndOwnWrite(t *testing.T) {
	h := newHarness(Config{Entries: 4, TTL: sim.Constant(10 * ms), Invalidate: InvalidateOwnWrites}, Origin{})
	h.do(1*ms, wire.GET, 5)
	h.overwritten = sim.Time(3 * ms)
	h.do(5*ms, wire.GET, 5)
	h.do(12*ms, wire.GET, 5)
	h.do(14*ms, wire.SET, 5)
	h.do(16*ms, wire.GET, 5)
	h.check(t, "1ms GET 5", "2ms op0 OK", "5ms op1 OK", "12ms GET 5", "13ms op2 OK",
		"14ms SET 5", "15ms op3 OK", "16ms GET 5", "17ms op4 OK")
	if m := &h.recorder.Measured; m.Hits != 1 || m.Stale != 1 || m.StaleMax != 2*ms {
		t.Errorf("%d hits, %d stale by up to %v, want 1 hit that is stale by 2ms", m.Hits, m.Stale, m.StaleMax)
	}
}

func TestWarmCacheAndSwitch(t *testing.T) {
	h := newHarness(Config{Entries: 2, Warm: new(true), TTL: sim.Constant(time.Hour)}, Origin{})
	h.do(1*ms, wire.GET, 1)
	h.SetEnabled(FeatureCache, false)
	h.do(2*ms, wire.GET, 1)
	h.check(t, "1ms op0 OK", "2ms GET 1", "3ms op1 OK")
	if h.cachedEntries() != 0 {
		t.Errorf("%d entries are cached while the cache is off", h.cachedEntries())
	}
}

// A reply is not cached if an invalidation for its key arrived while it was in flight.
func TestInvalidationDuringRead(t *testing.T) {
	h := newHarness(Config{Entries: 4, Invalidate: InvalidateTracking}, Origin{})
	h.do(1*ms, wire.GET, 5)
	h.setTimer(sim.Time(3*ms/2), wire.Message{Kind: wire.MsgReply, Command: wire.INVALIDATE, Key: 5})
	h.do(3*ms, wire.GET, 5)
	h.do(5*ms, wire.GET, 5)
	h.check(t, "1ms GET 5", "2ms op0 OK", "3ms GET 5", "4ms op1 OK", "5ms op2 OK")
}

func TestCoalescedReadsShareAnError(t *testing.T) {
	h := newHarness(Config{Coalesce: CoalesceWait}, Origin{})
	h.failing = true
	for _, key := range []wire.Key{5, 5, 6, 5} {
		h.do(1*ms, wire.GET, key)
	}
	h.do(3*ms, wire.GET, 5)
	h.check(t, "1ms GET 5", "1ms GET 6", "2ms op0 CLUSTERDOWN", "2ms op1 CLUSTERDOWN", "2ms op3 CLUSTERDOWN",
		"2ms op2 CLUSTERDOWN", "3ms GET 5", "4ms op4 CLUSTERDOWN")
}

// A read counts as coalesced in the window in which it counts as stale, even if its reply comes after that.
func TestCoalescedReadCountsAtItsStart(t *testing.T) {
	h := newHarness(Config{Coalesce: CoalesceWait}, Origin{})
	h.overwritten = 0
	h.do(time.Second-ms/2, wire.GET, 5)
	h.do(time.Second-ms/4, wire.GET, 5)
	h.sched.Run(sim.Time(2 * time.Second))
	if m := &h.recorder.Measured; m.Coalesced != 1 || m.Stale != 1 {
		t.Errorf("%d of %d coalesced reads are stale, want 1 of 1", m.Stale, m.Coalesced)
	}
}

func TestStampedeLock(t *testing.T) {
	h := newHarness(Config{}, Origin{
		Concurrency:  1,
		QueryTime:    sim.Constant(5 * ms),
		LockTTL:      time.Second,
		PollInterval: 10 * ms,
		Recheck:      true,
	})
	h.do(1*ms, wire.GET, 5)
	h.do(1*ms, wire.GET, 5)
	h.check(t, "1ms GET 5", "1ms GET 5", "2ms SET lock 5", "2ms SET lock 5",
		"3ms GET 5", // the lock holder checks again and then queries the database
		"9ms SET 5", "9ms DEL lock 5", "9ms op0 OK",
		"13ms GET 5", "14ms op1 OK") // the other operation polls
	if h.OriginRecorder().Started != 1 || h.OriginBusy()[0] == 0 {
		t.Errorf("%d database queries kept it busy for %v, want 1", h.OriginRecorder().Started, h.OriginBusy()[0])
	}
}

func TestStampedeLockIsReleasedWithoutRecheck(t *testing.T) {
	h := newHarness(Config{}, Origin{
		Concurrency:  1,
		QueryTime:    sim.Constant(5 * ms),
		LockTTL:      time.Second,
		PollInterval: 10 * ms,
	})
	h.do(1*ms, wire.GET, 5)
	h.check(t, "1ms GET 5", "2ms SET lock 5", "8ms SET 5", "8ms DEL lock 5", "8ms op0 OK")
	if h.locked {
		t.Error("the lock is still held after the value was written back")
	}
}

func TestCrashFailsFillsAndWaiters(t *testing.T) {
	h := newHarness(Config{Coalesce: CoalesceWait}, Origin{Concurrency: 1, QueryTime: sim.Constant(5 * ms)})
	h.do(1*ms, wire.GET, 5)
	h.do(3*ms, wire.GET, 5)
	h.Crash(h.sched.Now(), 0)
	h.check(t, "1ms GET 5", "3ms op0 CONNECTION", "3ms op1 CONNECTION")
}

func TestMergedIncrements(t *testing.T) {
	h := newHarness(Config{}, Origin{})
	h.buffer = Buffer{FlushInterval: time.Hour, FlushCount: 2}
	for _, at := range []time.Duration{1 * ms, 2 * ms, 4 * ms} {
		h.do(at, wire.INCR, 5)
	}
	h.Crash(h.sched.Now(), 0)
	h.check(t, "1ms op0 OK", "2ms INCR 5", "2ms op1 OK", "4ms op2 OK")
	sent := []Flush{{Key: 5, Writes: 2, Since: sim.Time(1 * ms), Sent: sim.Time(2 * ms)}}
	unsent := []Flush{{Key: 5, Writes: 1, Since: sim.Time(4 * ms)}}
	if !slices.Equal(h.flushes, sent) || !slices.Equal(h.unsent, unsent) || h.BufferedWrites(0) != 3 {
		t.Errorf("of %d writes, %v were sent and %v lost, want 3, %v and %v",
			h.BufferedWrites(0), h.flushes, h.unsent, sent, unsent)
	}
}

func TestRateLimitedQueue(t *testing.T) {
	h := newHarness(Config{}, Origin{})
	h.buffer, h.failing = Buffer{Rate: 100}, true
	h.do(20*ms, wire.SET, 1)
	h.do(25*ms, wire.SET, 2)
	if h.QueuedWrites(0) != 1 {
		t.Errorf("Queued() = %d, want 1", h.QueuedWrites(0))
	}
	h.check(t, "20ms op0 OK", "20ms SET 1", "25ms op1 OK", "30ms SET 2")
	if waited := h.flushes[1].Sent.Sub(h.flushes[1].Since); waited != 5*ms || h.failed != 2 {
		t.Errorf("the second write waited for %v and %d flushes failed, want 5ms and 2", waited, h.failed)
	}
}

// A fill's commands get the same IDs, and thus the same random draws, however many fills came before.
func TestFillIDsAreIndependent(t *testing.T) {
	writeBackID := func(earlierFills int) wire.OpID {
		h := newHarness(Config{}, Origin{Concurrency: 1})
		for key := range wire.Key(earlierFills) {
			h.do(0, wire.GET, key)
		}
		h.ops = 100
		h.do(10*ms, wire.GET, 9)
		h.sched.Run(sim.Time(time.Second))
		if len(slices.Compact(slices.Sorted(slices.Values(h.ids)))) != earlierFills+1 {
			t.Errorf("IDs = %v, want %d distinct ones", h.ids, earlierFills+1)
		}
		return h.ids[earlierFills]
	}
	if alone, busy := writeBackID(0), writeBackID(3); alone != busy {
		t.Errorf("the ID is %d after other fills, want %d", busy, alone)
	}
}

// A flush's ID does not depend on other flushes.
func TestFlushIDsAreIndependent(t *testing.T) {
	flush := func(keys ...wire.Key) []wire.OpID {
		h := newHarness(Config{}, Origin{})
		for _, key := range keys {
			h.sendBuffered(100, 0, bufferedWrite{op: wire.Op{Command: wire.INCR, Key: key}, since: 50})
		}
		return h.ids
	}
	if alone, busy := flush(7), flush(8, 7); busy[1] != alone[0] || busy[0] == busy[1] {
		t.Errorf("IDs for keys 8, 7 = %v, want distinct IDs that end with %d", busy, alone[0])
	}
}

func (l *Layer) cachedEntries() int {
	now, _ := l.Sizes(nil, nil, nil, func(wire.Key, Form) int64 { return 0 })
	return int(now.Entries)
}
