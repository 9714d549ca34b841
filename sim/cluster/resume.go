package cluster

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// This file starts a run in the middle of long work, in the state that the earlier part would have left.

// A Progress says how far a migration or a job has come when a run starts.
type Progress interface{ applyTo(*Config) }

// MigrationProgress is the state of a healthy cluster between two slots of a migration.
type MigrationProgress struct {
	Owners *slots.Table
	Known  *slots.Table  // see [client.Topology]
	Joined []slots.Owner // likewise
	// Plans holds, by the name of an event, the moves that it makes in place of those that it would choose.
	Plans map[string]*migration.Plan
}

func (p *MigrationProgress) applyTo(c *Config) {
	c.Topology.Owners, c.Topology.Known, c.Topology.Joined = p.Owners, p.Known, p.Joined
	c.plans = p.Plans
}

// MapAge returns how old the slot maps of the clients can get while slots move; see [client.Config.MapAge].
func (c *Config) MapAge() time.Duration { return new(c.callerConfig()).MapAge() }

// JobProgress is the state of the keys in the first round of a job. The job keeps its schedule, but goes on with the
// keys that follow those it has done.
type JobProgress struct {
	Workload int           // index in [Config.Workloads]
	Done     uint64        // operations; with a sample of the keys, only those on the sample
	Took     time.Duration // for all of them
}

func (p *JobProgress) applyTo(c *Config) {
	c.Workloads = slices.Clone(c.Workloads)
	w := &c.Workloads[p.Workload]
	p.updateKeys(c, w)
	w.Source = skipping{w.Source, p.Done}
}

// updateKeys creates the keys that the job has written. It removes those that the job has deleted, or whose TTL has run
// out since, unless other traffic has brought them back. A full node keeps the keys that were used last.
func (p *JobProgress) updateKeys(c *Config, w *client.Workload) {
	k, ttl := &c.Keys, c.WriteTTLs[w.Number]
	k.JobAges = make([]float32, k.Count)
	isMissing := make([]bool, k.Count)
	for _, key := range k.Missing {
		isMissing[key] = true
	}
	refills := c.ratesAtNodes()(func(workload int, command wire.Command) bool {
		return workload != w.Number && (command.Creates() || command.GetsStrings() && c.Origin.Enabled())
	})
	refillDraws, ttlDraws := sim.NewStream(c.Seed, "job/refills"), sim.NewStream(c.Seed, "job/ttls")
	remove := func(key wire.Key, ago time.Duration) {
		isBack := sim.AtLeastOne(ago.Seconds() * refills[key] / k.WeightOf(key))
		isMissing[key] = isMissing[key] || float64(refillDraws.At(uint64(key))) >= isBack*math.MaxUint64
	}
	c.EachJobKey(w, p.Done, func(n uint64, command wire.Command, key wire.Key) {
		age := time.Duration(float64(p.Took) * float64(p.Done-n) / float64(p.Done))
		k.JobAges[key] = float32(age.Seconds())
		left := cmp.Or(ttl.At(ttlDraws.At(n)), time.Duration(sim.Never)) - age
		switch {
		case !command.Writes():
		case command.Deletes():
			remove(key, age)
		case left <= 0:
			remove(key, -left)
		case command.Creates() || !isMissing[key]:
			if !ttl.IsZero() {
				k.ExpireAt[key] = sim.Time(left)
			} else if k.ExpireAt != nil && isMissing[key] {
				k.ExpireAt[key] = sim.Never
			}
			isMissing[key] = false
		}
	})
	k.Missing = nil
	for key := range wire.Key(k.Count) {
		if isMissing[key] {
			k.Missing = append(k.Missing, key)
		}
	}
	c.expireMissingKeys()
}

// EachJobKey calls yield for each key of the operations of job w whose numbers are below end. A job that goes through
// its keys many times is followed only for as many operations as the run has keys, up to the last.
func (c *Config) EachJobKey(w *client.Workload, end uint64, yield func(n uint64, command wire.Command, key wire.Key)) {
	var op wire.Op
	var keys []wire.KeyRef
	for n := end - min(end, uint64(c.Keys.Count)); n < end; n++ {
		w.Source.Op(n, &op)
		keys = w.Source.Keys(op, keys[:0])
		for _, ref := range keys {
			yield(n, op.Command, ref.Key)
		}
	}
}

// skipping is a source without its first operations.
type skipping struct {
	source  client.Source
	skipped uint64
}

func (s skipping) Op(n uint64, op *wire.Op) {
	s.source.Op(n+s.skipped, op)
	op.ID = wire.NewOpID(op.ID.Workload(), n)
}

func (s skipping) Keys(op wire.Op, buf []wire.KeyRef) []wire.KeyRef {
	op.ID = wire.NewOpID(op.ID.Workload(), op.ID.Number()+s.skipped)
	return s.source.Keys(op, buf)
}
