package cache

import (
	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// A Gather identifies a read of several keys that is in progress. The zero value means none.
type Gather uint32

// A gather is a read of several keys, such as an MGET or a pipeline of GETs. The Layer treats each key as a read
// of its own, except that the keys which need the cluster are fetched by one operation. The read ends with its
// slowest key, and fails if any key does.
type gather struct {
	req     Request
	outcome clientstats.Outcome // of the keys that have finished
	pending int                 // keys that have not finished
	copies  uint32              // list of their values, if req was relayed for another cache

	wanted []wire.KeyRef // keys that are being fetched from the cluster
	found  []foundKey    // those that the replies so far had a value for
}

type foundKey struct {
	key  wire.Key
	copy uint32
}

func (l *Layer) gatherOf(id Gather) *gather { return &l.gathers.All[id-1] }

// read returns the read of one key of g. Its ID is of the same workload, but selects other random numbers.
func (g *gather) read(id Gather, key wire.KeyRef) Request {
	req := g.req
	number := sim.Mix(sim.Mix(uint64(req.ID))+uint64(key.Key)) >> (64 - wire.WorkloadShift)
	req.ID = wire.NewOpID(req.ID.Workload(), number)
	req.Keys, req.Key, req.Slot = 1, key.Key, key.Slot
	req.Gather = id
	return req
}

// startGather looks up each key of req in its process. It returns 0 if none of them needs the cluster.
func (l *Layer) startGather(now sim.Time, req *Request) Gather {
	id := Gather(l.gathers.New() + 1)
	g := l.gatherOf(id)
	l.keys = l.env.Backend.AppendKeys(l.keys[:0], *req)
	*g = gather{req: *req, outcome: clientstats.Outcome{Start: now, At: now}, pending: len(l.keys),
		wanted: g.wanted[:0], found: g.found[:0]}
	for c := range req.Recorder.Tallies.At(now) {
		c.FurtherKeys += uint64(len(l.keys) - 1)
	}
	for _, key := range l.keys {
		if read := g.read(id, key); !l.readLocally(now, &read) {
			g.wanted = append(g.wanted, key)
		}
	}
	if len(g.wanted) == 0 {
		return 0
	}
	return id
}

// AppendWanted appends the keys that a read must fetch from the cluster to buf, and returns the result.
func (l *Layer) AppendWanted(buf []wire.KeyRef, id Gather) []wire.KeyRef {
	return append(buf, l.gatherOf(id).wanted...)
}

// Receive takes the values from the successful reply to one of the commands of a read.
func (l *Layer) Receive(id Gather, reply *wire.Message) {
	g := l.gatherOf(id)
	for copy := reply.CopyID; copy != 0; {
		key, rest := l.env.Copies.Unlink(copy)
		g.found = append(g.found, foundKey{key, copy})
		copy = rest
	}
}

// completeGather passes the result of the fetch on to each of the wanted keys.
func (l *Layer) completeGather(id Gather, end clientstats.Outcome) {
	g := l.gatherOf(id)
	wanted, found := g.wanted, g.found
	g.wanted = g.wanted[:0]
	g.outcome.Commands += end.Commands
	end.Commands = 0
	for _, f := range found {
		l.found.set(f.key, f.copy)
	}
	for _, key := range wanted {
		var v Value
		if end.Verdict == wire.OK {
			v.Copy = l.env.Copies.CloneCopy(l.found.get(key.Key), 0)
			v.Missing = v.Copy == 0
		}
		read := g.read(id, key)
		l.completeRead(&read, &end, v, end.Start)
	}
	for _, f := range found {
		if l.found.get(f.key) == f.copy { // A read may name a key twice.
			l.found.remove(f.key)
		}
		l.env.Copies.Forget(f.copy)
	}
}

// deliver returns the result of a single-key operation to the application, or adds it to the read that it is part of.
func (l *Layer) deliver(req *Request, end *clientstats.Outcome, v Value) {
	if req.Gather == 0 {
		l.env.Backend.Finish(*req, end, v)
		return
	}
	g := l.gatherOf(req.Gather)
	all := &g.outcome
	all.Commands += end.Commands
	if all.Verdict == wire.OK {
		all.Verdict = end.Verdict
	}
	if end.At >= all.At {
		all.At, all.Kind = end.At, end.Kind
		all.Breakdown, all.RoundTrips = end.Breakdown, end.RoundTrips
	}
	if req.Flags&wire.FlagCached != 0 {
		g.copies = l.env.Copies.CloneCopy(v.Copy, g.copies)
	}
	g.pending--
	if g.pending == 0 {
		l.env.Backend.Finish(g.req, all, Value{Copy: g.copies})
		l.env.Copies.Forget(g.copies)
		l.gathers.Free(uint32(req.Gather - 1))
	}
}
