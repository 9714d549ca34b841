package client

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// An origin is where processes load what the cluster does not have.
type origin struct {
	cache.Origin
	servers  *cache.ServerPool
	recorder *metrics.Recorder // of loads
	busy     []time.Duration   // of all servers, by bucket, within the measurement
	work     *sim.Quantiles
	draws    struct{ work, life, way sim.Stream }
}

func newOrigin(c cache.Origin, seed uint64, span metrics.Span) *origin {
	o := &origin{Origin: c, servers: cache.NewServerPool(c.Servers), recorder: metrics.NewRecorder(span),
		work: c.Load.Quantiles(), busy: make([]time.Duration, span.Buckets())}
	o.draws.work, o.draws.life = sim.NewStream(seed, "origin/work"), sim.NewStream(seed, "origin/lifetime")
	o.draws.way = sim.NewStream(seed, "origin/way")
	return o
}

// book counts a server as busy, also with a load that does not end within the run.
func (o *origin) book(from, to sim.Time) {
	span := &o.recorder.Span
	for from, to = max(from, span.From), min(to, span.To); from < to; {
		bucket := from / sim.Time(span.Bucket)
		end := min(to, (bucket+1)*sim.Time(span.Bucket))
		o.busy[bucket] += end.Sub(from)
		from = end
	}
}

// lifetime returns the TTL, in nanoseconds, of a value that is written to the cluster; 0: none.
func (o *origin) lifetime(id wire.OpID) time.Duration {
	if o.TTL.IsZero() {
		return 0
	}
	return cache.Lifetime(o.TTL, o.Jitter, o.draws.life.At(uint64(id)))
}

// A cacheFill is a read that goes on after the cluster has answered that there is nothing.
type cacheFill struct {
	generator *generator
	op        wire.Op
	process   int
	end       metrics.End
	copy      uint32
	sent      sim.Time // when the command left that has read the copy
	absent    bool
	locked    bool // it holds the key's lock
	polls     bool // it waits for somebody else who does
	used      bool
	serial    uint32    // of all that there have been, to tell it from another with its number
	awaits    wire.OpID // the command whose answer it waits for; 0: none
}

// cacheFills is a slab of them.
type cacheFills struct {
	sim.Slab[cacheFill]
	sum    uint32          // that there have been
	asking awaited[uint32] // their numbers
}

func (s *cacheFills) add(x *cacheFill) uint32 {
	i := s.Add(*x)
	s.sum++
	s.All[i].used, s.All[i].serial = true, s.sum
	return i
}

func (s *cacheFills) remove(i uint32) cacheFill {
	x := s.All[i]
	s.All[i].used = false
	delete(s.asking, x.awaits)
	s.Free(i)
	return x
}

// fetch loads the value for a cache fill from the database.
func (lc *LocalCache) fetch(now sim.Time, number uint32) {
	o := lc.origin
	o.recorder.Begin(now)
	x := &lc.cacheFills.All[number]
	out, home := o.OneWay.At(o.draws.way.At(uint64(x.op.ID))), o.OneWay.At(o.draws.way.Sub(1).At(uint64(x.op.ID)))
	there := now.Add(out)
	from, to := o.servers.Serve(there, o.work.At(o.draws.work.At(uint64(x.op.ID))))
	o.book(from, to)
	back := to.Add(home)
	lc.end = metrics.End{Start: now, At: back, Blame: metrics.Blame{Network: out + home,
		ServerWait: from.Sub(there), Execution: to.Sub(from)}, Kind: wire.ReadOp, Commands: 1, RoundTrips: 1}
	o.recorder.End(&lc.end)
	lc.post(back, number)
}

// post wakes a cache fill at an instant.
func (lc *LocalCache) post(at sim.Time, number uint32) {
	ref, m := lc.sched.New()
	*m = wire.Message{Kind: wire.CacheFill, Call: number, Serial: lc.cacheFills.All[number].serial}
	lc.sched.Post(at, lc.id, ref)
}

// resumeFill is for a cache fill that has waited: the value is loaded, or it is time to ask for it again.
func (lc *LocalCache) resumeFill(now sim.Time, number uint32, serial uint32) {
	switch x := &lc.cacheFills.All[number]; {
	case !x.used || x.serial != serial:
	case x.polls:
		lc.send(now, number, wire.GET)
	default:
		lc.loaded(now, number)
	}
}

// loaded writes the value to the cluster, and ends the operation without waiting for that.
func (lc *LocalCache) loaded(now sim.Time, number uint32) {
	x := lc.cacheFills.remove(number)
	ref, m := lc.background.write(now, &x, wire.SET)
	m.Value, m.TTL = int64(x.op.ValueBytes), lc.origin.lifetime(x.op.ID)
	m.Flags |= wire.Refill
	lc.background.send(now, ref, m)
	x.end.Commands++
	lc.unlock(now, &x)
	x.copy, x.absent, x.sent = lc.truth.Copy(x.op.Key), false, now
	x.end.RoundTrips++
	lc.complete(now, &x, wire.OK)
}

// unlock gives back the lock that a cache fill holds, if it does.
func (lc *LocalCache) unlock(now sim.Time, x *cacheFill) {
	if !x.locked {
		return
	}
	ref, m := lc.background.write(now, x, wire.DEL)
	m.Flags |= wire.NX | wire.Refill
	lc.background.send(now, ref, m)
	x.end.Commands++
}

// complete ends an operation that has gone on for longer than its first command. What
// that took is the client's own time.
func (lc *LocalCache) complete(now sim.Time, x *cacheFill, verdict wire.Verdict) {
	x.end.Blame.Client += now.Sub(x.end.At)
	x.end.At, x.end.Verdict = now, verdict
	lc.arrived(now, x)
	x.generator.End(&x.end)
	x.generator.ended(now, ordinal(x.op.ID))
}

// ordinal returns which operation of its load one is.
func ordinal(id wire.OpID) uint64 { return uint64(id) & (1<<wire.LoadBits - 1) }

// OriginBusy returns for how long the servers of the origin have worked in each bucket; nil where there is none.
func (lc *LocalCache) OriginBusy() []time.Duration {
	if lc.Origin() == nil {
		return nil
	}
	return lc.origin.busy
}

// Origin returns what is recorded of loads from the origin; nil where there is none.
func (lc *LocalCache) Origin() *metrics.Recorder {
	if lc == nil || lc.origin == nil {
		return nil
	}
	return lc.origin.recorder
}
