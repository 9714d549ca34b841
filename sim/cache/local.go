package cache

import (
	"cmp"
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Scope describes a local cache and the keys that are read through it.
type Scope struct {
	Config *Config
	Keys   wire.KeyMap // in the order in which [Config.Warm] fills the cache
}

// A local is one local cache. Every process has an instance, but only those in processes use theirs.
type local struct {
	cfg       *Config
	processes wire.ProcessRange
	stores    []*store       // indexed by process; nil if cfg.Entries is 0
	flights   []singleFlight // indexed by process
	replies   replyIndex
}

// Assign makes a workload read through the cache that scope describes, in the given processes. If scope.Config is nil,
// the Layer's Config is used. Workloads share a cache if they have the same processes and the same Config pointer.
// Assign must be called before the run starts.
func (l *Layer) Assign(workload int, scope Scope, processes wire.ProcessRange) {
	scope.Config = cmp.Or(scope.Config, l.locals[0].cfg)
	matches := func(c *local) bool { return c.cfg == scope.Config && c.processes == processes }
	if i := slices.IndexFunc(l.locals, matches); i >= 0 {
		l.byWorkload[workload] = l.locals[i]
		return
	}
	l.byWorkload[workload] = l.addLocal(scope, processes)
}

// localOf returns the cache of the workload that req belongs to.
func (l *Layer) localOf(req *Request) *local { return l.byWorkload[req.ID.Workload()] }

// addLocal creates a cache in every process.
func (l *Layer) addLocal(scope Scope, processes wire.ProcessRange) *local {
	cfg := scope.Config
	c := &local{cfg: cfg, processes: processes, flights: make([]singleFlight, l.env.Processes)}
	c.replies.byKey = map[wire.Key][]numberedForm{}
	l.locals = append(l.locals, c)
	if cfg.Tracks() {
		l.invalidations = make([]invalidationLog, l.env.Processes)
	}
	for process := 0; cfg.Entries > 0 && process < l.env.Processes; process++ {
		s := newStore(cfg)
		c.stores = append(c.stores, s)
		isWarm := cfg.Warm != nil && *cfg.Warm && processes.Contains(process)
		for i := 0; isWarm && i < min(scope.Keys.Len(), cfg.Entries); i++ {
			key := scope.Keys.At(i)
			s.put(0, key, l.warmExpiry(cfg.TTL, process, key), l.env.Copies.Copy(key, sim.Never))
		}
	}
	return c
}

// warmExpiry returns the expiry time of a preloaded entry, which has a random
// fraction of its TTL left.
func (l *Layer) warmExpiry(ttl sim.Distribution, process int, key wire.Key) sim.Time {
	if ttl.IsZero() {
		return sim.Never
	}
	draw := l.ttlDraws.Sub(process).At(uint64(key))
	return sim.Time(uniformDuration(draw, jitteredTTL(ttl, 0, draw)))
}

// replyTo returns the ID of the reply to a read of one key.
func (c *local) replyTo(req *Request) replyID {
	if !c.cfg.Enabled() { // Nothing is stored under the ID.
		return req.Key
	}
	return c.replies.id(req.Key, FormOf(&req.Op))
}

// drop removes all replies for key from one process's instance of c.
func (l *Layer) drop(c *local, process uint16, key wire.Key) {
	s := c.stores[process]
	l.env.Copies.Forget(s.remove(key))
	for _, f := range c.replies.byKey[key] {
		l.env.Copies.Forget(s.remove(f.id))
	}
}

// clearStores empties all caches of a process.
func (l *Layer) clearStores(process int) {
	for _, c := range l.locals {
		if c.stores == nil {
			continue
		}
		for s := c.stores[process]; s.len() > 0; {
			l.env.Copies.Forget(s.remove(s.oldest().id))
		}
	}
}

// eachKey calls f for every entry of c in every process.
func (c *local) eachKey(f func(process int, key wire.Key)) {
	for process, s := range c.stores {
		s.each(func(id replyID) { f(process, c.replies.key(id)) })
	}
}
