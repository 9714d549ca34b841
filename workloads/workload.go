// Package workloads generates the traffic that clients send to a simulated cluster: when
// each operation starts, which command it runs and which keys it accesses.
//
// A [Spec] describes a workload. [Build] turns it into an immutable [Workload], which holds
// the key table ([Keys]) and the popularity distribution. For each run, [Workload.Loads]
// returns one or two [Load] values. A load has a [Source], which generates the operations,
// and is either open loop, with start times from a [Schedule] such as [Arrivals], or
// closed loop, with a fixed number of workers.
//
// Everything is a function of the spec and the seed. Operation n uses the same key number
// and command under every strategy, so adding shards, copies, hash tags or nodes changes
// only where the operation is routed. This lets strategies be compared on identical
// traffic.
//
// # Kinds of workload
//
// The [Kind] of a workload determines which settings it accepts and which operations it
// generates. [Kinds] lists them.
//
// # Shared keys
//
// Each workload indexes its own keys. [Divide] finds those that several workloads name, and [AssignIDs] gives
// every key one ID for the whole run.
//
// # Key popularity
//
// A [Popularity] is either a standard distribution, such as uniform, Zipf or a hot set, or
// the [MeasuredCurve] that Meta published with CacheLib. Scrambled Zipf follows
// the Yahoo! Cloud Serving Benchmark (YCSB; Cooper et al., SoCC 2010). [Presets] provides
// complete workloads from YCSB, Twitter and Meta.
//
// # Limitations
//
// Synthetic workloads have no temporal locality: accessing a key does not make it more
// likely to be accessed again soon. Their popularity does not drift,
// and each key's values have one size. Use a recording to
// capture these effects.
package workloads

import (
	"cmp"
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/queue"
	"hotslot/sim/wire"
	"hotslot/workloads/recording"
)

// A Workload is a [Spec] together with its precomputed tables. It is immutable, so
// concurrent runs can share it.
type Workload struct {
	spec            Spec
	keys            *Keys
	popularity      sampler
	writePopularity sampler        // nil unless writes have their own popularity
	sizes           *sizes         // nil if all values have the same size
	mix             []choice       // empty for counters and recordings
	ttl             *sim.Quantiles // TTL distribution; nil if the spec has no TTL

	recorded func(key int) recording.Contents // see [Workload.Recorded]
}

// A Load is a sequence of operations. In an open-loop load they start at the times given by
// Arrivals. In a closed-loop load each worker waits for its replies before it starts more.
type Load struct {
	Name      string // name of the workload
	Number    int    // load number in each operation's ID
	Source    Source
	Arrivals  Schedule         // nil for a closed loop
	Workers   int              // 0 for an open loop
	ThinkTime sim.Distribution // closed loop: pause between a reply and the worker's next operation
	Pipeline  int              // closed loop: operations that a worker sends at once
	Job       *Bursts          // set if the operations come in bursts; workers then send none before it is due
	Queue     *queue.Group     // set if the load is a pool of consumers; ThinkTime is then their processing time
	BusyShare float64          // share of those consumers that are processing a job at the start of the run
	Err       func() error     // returns the error that ended the load early; nil if the load cannot fail

	// Admit, if not nil, must be called with each time from Arrivals. It reports whether the rate limit lets that
	// operation start.
	Admit func(sim.Time) bool
}

// A Schedule supplies the start times of an open-loop load. Next returns them in order,
// and then [sim.Never].
type Schedule interface {
	Next() sim.Time
}

// MaxLoads is the maximum number of loads per workload. Callers should reserve this many
// load numbers for every workload, so that a strategy that adds a load does not change the
// random streams of the others.
const MaxLoads = 2

// Build prepares spec for a cluster with the given number of primaries. Large tables are
// shared through cache, so workloads with the same keys get the same [Keys]. It returns an
// error if spec is invalid or if its tag template cannot produce the requested tags.
func Build(spec Spec, primaries int, cache *Cache) (*Workload, error) {
	if err := cmp.Or(spec.Validate(), spec.ValidateTags(primaries)); err != nil {
		return nil, err
	}
	w := &Workload{spec: spec}
	if spec.TTL != (sim.Distribution{}) {
		w.ttl = spec.TTL.Quantiles()
	}
	if err := spec.Kind.Info().prepare(w, primaries, cache); err != nil {
		return nil, err
	}
	return w, nil
}

// StartingAt returns a copy of w, which must be of kind "burst", whose first burst is due at the given time.
func (w *Workload) StartingAt(from time.Duration) *Workload {
	later := *w
	later.spec.From = &from
	return &later
}

// nameKeys sets the key table of w.
func (w *Workload) nameKeys(primaries int, cache *Cache) error {
	names, err := w.spec.names(primaries)
	if err != nil {
		return err
	}
	names.division = w.spec.division(primaries)
	w.keys = cache.namedKeys(names)
	return nil
}

// Keys returns the workload's keys.
func (w *Workload) Keys() *Keys { return w.keys }

// HasUniformSize reports whether [Workload.StoredBytes] is known to be the same for all keys.
func (w *Workload) HasUniformSize() bool { return w.sizes == nil && w.spec.Recording == nil }

// StoredBytes returns the size in bytes of a key's value at the start of a run.
func (w *Workload) StoredBytes(key int) int64 {
	if w.sizes != nil {
		number, _, _ := w.keys.names.layout.key(key)
		return min(w.spec.storedBytes(int64(w.sizes.valueSize(number))), math.MaxUint32)
	}
	if w.spec.Recording != nil {
		return int64(w.Recorded(key).Bytes)
	}
	return w.spec.StoredBytes()
}

// Loads returns the loads for one run, numbered consecutively from first. The base argument
// is the run-wide ID of the workload's first key. If the workload describes a script, its
// operations refer to it by the number first/MaxLoads + 1.
func (w *Workload) Loads(seed uint64, first int, base wire.Key) []Load {
	o := w.newSourceBase(seed, first, base)
	if w.spec.Workers > 0 && w.spec.ConsumerProtocol() != nil {
		return []Load{w.consumerLoad(o, queue.NoProducer)}
	}
	loads := w.spec.Kind.Info().loads(w, o)
	loads[0].Admit = newLimiter(&w.spec)
	return loads
}

// MixOps returns an operation on the first key for each command of [Spec.Mix]. Its arguments are those of
// [Workload.Loads].
func (w *Workload) MixOps(first int, base wire.Key) []wire.Op {
	ops := make([]wire.Op, min(len(w.mix), len(w.spec.Mix)))
	o := w.newSourceBase(0, first, base)
	for i := range ops {
		o.initOp(&ops[i], 0, w.mix[i].command, 1)
		o.setKey(&ops[i], 0)
	}
	return ops
}

func (w *Workload) newSourceBase(seed uint64, load int, base wire.Key) sourceBase {
	return sourceBase{seed: seed, load: load, firstKey: base, keys: w.keys, valueBytes: uint32(w.spec.ValueSize),
		spec: &w.spec, calls: w.spec.Described().Calls}
}

// newLoad returns an open-loop or closed-loop load for source, as the spec requires.
func (w *Workload) newLoad(o sourceBase, source Source) Load {
	l := w.scheduledLoad(o, source, nil)
	if w.spec.Workers > 0 {
		l.Workers = w.spec.Workers
		l.ThinkTime = w.spec.ThinkTime
		l.Pipeline = max(1, w.spec.Pipeline)
	} else {
		l.Arrivals = NewArrivals(w.spec, o.seed, o.load)
	}
	return l
}

// scheduledLoad returns a load whose operations come from source and start at the given times.
func (w *Workload) scheduledLoad(o sourceBase, source Source, times Schedule) Load {
	return Load{Name: w.spec.Name, Number: o.load, Source: w.withTTL(o, source), Arrivals: times}
}
