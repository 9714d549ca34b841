package swarm

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/wire"
)

// addWorkloads adds one or two workloads.
func addWorkloads(d *rng, c *cluster.Config) {
	const ms = time.Millisecond
	for number := range 1 + d.below(2) {
		demand := client.Workload{
			Number: number,
			Name:   "swarm",
			Source: source{d.Sub(number), number, c.Keys.Count, pick[uint32](d, 0, 100, 20_000)},
			Batch: client.Batching{Split: pick(d, client.SplitNone, client.SplitSlot, client.SplitSlotSequential,
				client.SplitNode), ChunkSize: d.below(4), ChunkFirst: d.oneIn(2)},
			Acks: pick[uint8](d, 0, 0, 0, 1, 2),
		}
		if d.oneIn(2) {
			demand.Workers, demand.Pipeline = 1+d.below(10), pick(d, 1, 1, 4)
			demand.ThinkTime = pick(d, sim.Constant(5*ms), sim.Exponential(20*ms))
		} else {
			demand.Arrivals = &arrivals{draws: d.Sub(100 + number),
				gaps: pick(d, sim.Constant(5*ms), sim.Exponential(2*ms), sim.Exponential(20*ms)).Quantiles()}
		}
		c.Workloads = append(c.Workloads, demand)
	}
}

// arrivals generates start times with random gaps.
type arrivals struct {
	gaps  *sim.Quantiles
	draws sim.Stream
	n     uint64
	last  sim.Time
}

// Next implements client.Arrivals.
func (a *arrivals) Next() sim.Time {
	a.last = a.last.Add(a.gaps.At(a.draws.At(a.n)))
	a.n++
	return a.last
}

// A source generates operations with random commands on one or more keys.
type source struct {
	sim.Stream
	number        int
	keys          int
	maxValueBytes uint32
}

// Op implements client.Source.
func (s source) Op(n uint64, op *wire.Op) {
	d := rng{Stream: s.Sub(int(n))}
	*op = wire.Op{ID: wire.NewOpID(s.number, n), Command: wire.Command(d.below(int(wire.PING))),
		ValueBytes: uint32(d.below(int(s.maxValueBytes) + 1)), Keys: pick[uint16](&d, 1, 1, 1, 1, 1, 5)}
	if op.Command.Writes() {
		op.Kind = wire.WriteOp
	}
	if op.Command.SetsTTL() {
		op.TTL = d.time(0, 5*time.Second)
	}
	first := s.key(op.ID, 0)
	op.Key, op.Slot = first.Key, first.Slot
}

// Keys implements client.Source.
func (s source) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	for i := range int(op.Keys) {
		buf = append(buf, s.key(op.ID, i))
	}
	return buf
}

// key returns the key at the given position in an operation.
func (s source) key(id wire.OpID, position int) wire.KeyRef {
	key := sim.Below(s.Sub(int(id)).Sub(1).At(uint64(position)), s.keys)
	return wire.KeyRef{Key: wire.Key(key), Slot: slotOf(key)}
}
