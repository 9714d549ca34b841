package client

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// EnableCache puts a [cache.Layer] in front of the client. The origin argument describes
// the database behind the cluster, and keys is the total number of keys.
func (c *Client) EnableCache(copies cache.CopyTracker, writes cache.WriteTracker, keys int, span clientstats.Span,
	origin cache.Origin) {

	c.LocalCache = cache.NewLayer(&c.cfg.Cache, origin, cache.Env{Backend: cacheBackend{c}, Copies: copies,
		Writes: writes, Sched: c.sched, Actor: c.id, Processes: c.cfg.Processes, Reserved: c.cfg.Reserved,
		Keys: keys, Seed: c.seed, Span: span})
	c.background = &generator{Workload: Workload{Name: "background", Number: wire.CacheWorkload},
		recorder: c.LocalCache.BackgroundRecorders()[0]}
	c.generators[wire.CacheWorkload] = c.background
}

// backgroundOf returns the generator that owns the flushes or the fills of workload g. Both use g's keys and
// read policy. A flush is g's own write, so it is also followed by g's EXPIRE.
func (c *Client) backgroundOf(g *generator, isFlush bool) *generator {
	if g.fills == nil {
		fills := *c.background
		fills.KeyLenDelta, fills.ReadFrom = g.KeyLenDelta, g.ReadFrom
		flushes := fills
		flushes.Batch = g.Batch
		g.fills, g.flushes = &fills, &flushes
	}
	if isFlush {
		return g.flushes
	}
	return g.fills
}

// abortBackground ends the cache layer's commands in a process that has crashed.
func (c *Client) abortBackground(now sim.Time, process uint16) {
	for k := range c.calls.live() {
		if k.op.background && k.op.process == process {
			c.abort(now, k, wire.ConnectionError)
		}
	}
}

// EachFlush calls f for every flush of buffered writes that has not ended.
func (c *Client) EachFlush(f func(wire.OpID)) {
	for k := range c.calls.live() {
		if k.op.ID.IsFlush() {
			f(k.op.ID)
		}
	}
}

// cacheRequest converts op for the cache layer.
func (op *operation) cacheRequest() cache.Request {
	return cache.Request{Op: op.Op, Process: op.process, Recorder: op.gen.recorder, Token: op.relayedRequest,
		Gather: op.gather, Background: op.background, Flags: op.flags}
}

// cacheBackend adapts a Client to [cache.Backend]. It has no state of its own.
type cacheBackend struct{ client *Client }

// operation is the inverse of cacheRequest.
func (b cacheBackend) operation(req *cache.Request) operation {
	gen := b.client.generators[req.ID.Workload()]
	if req.Background {
		gen = b.client.background
	}
	return operation{gen: gen, request: request{Op: req.Op, process: req.Process, relayedRequest: req.Token,
		background: req.Background, flags: req.Flags}}
}

func (b cacheBackend) SendBackground(now sim.Time, workload int, req cache.Request) {
	op := b.operation(&req)
	op.gen = b.client.backgroundOf(b.client.generators[workload], req.ID.IsFlush())
	b.client.start(now, &op)
}

func (b cacheBackend) Finish(req cache.Request, end *clientstats.Outcome, v cache.Value) {
	op := b.operation(&req)
	b.client.finish(&op, end, v)
}

func (b cacheBackend) AppendKeys(buf []wire.KeyRef, req cache.Request) []wire.KeyRef {
	op := b.operation(&req)
	return b.client.appendKeys(buf, &op)
}

func (b cacheBackend) UseCPU(now sim.Time, process uint16, d time.Duration) sim.Time {
	return b.client.Processors.run(now, process, d)
}

func (b cacheBackend) QueuedWriteEnded(id wire.OpID, at sim.Time) {
	b.client.generators[id.Workload()].endJobOp(id.Number(), at)
}
