package cache

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// Origin describes the database behind the cluster. When a GET or MGET misses a key in the
// cluster, the process loads the value from the database, returns it to the
// application and writes it back to the cluster with a TTL.
type Origin struct {
	Concurrency int              `toml:"concurrency" takes:"hardware" range:"0 to 10000" about:"number of queries that the database behind the cache runs concurrently; 0 means there is no database"`
	QueryTime   sim.Distribution `toml:"query_time" default:"5ms" range:"0s to 1h" about:"time that the database takes to load one value; can be a distribution"`
	Latency     sim.Distribution `toml:"latency" default:"100us" range:"0s to 1h" about:"one-way latency between client processes and the database; can be a distribution"`

	TTL    sim.Distribution `toml:"ttl" takes:"application" default:"0s" bare:"s" about:"TTL of the values that clients load from the database into the cluster; 0 means no expiry; can be a distribution"`
	Jitter float64          `toml:"jitter" takes:"application" unit:"share" range:"0 to 1" about:"random variation of the TTL, as a fraction of the TTL"`

	Warm     *bool         `toml:"warm" takes:"application" about:"true starts the cluster with all values, partway through their TTLs, and false with none; by default, those in regular use"`
	FillTime time.Duration `toml:"fill_time" about:"start with all values, whose TTLs begin at random times within this period of the run; 0 models a long-running cache"`

	LockTTL      time.Duration `toml:"lock_ttl" takes:"application" bare:"ms" about:"TTL of the stampede lock (SET NX PX) that a process takes before it queries the database; 0 disables locking"`
	PollInterval time.Duration `toml:"poll_interval" takes:"application" default:"50ms" about:"how often processes that did not get the lock check whether the value has arrived"`
	Recheck      bool          `toml:"recheck" takes:"application" about:"after taking the lock, check the cluster again before querying the database"`
}

// Enabled reports whether a database is configured.
func (o *Origin) Enabled() bool { return o.Concurrency > 0 }

// StartsEmpty reports whether the cluster holds no values at the start of a run.
func (o *Origin) StartsEmpty() bool { return o.Warm != nil && !*o.Warm }

// InitialExpiry returns the time at which each of the keys 0 to keys-1 first expires in the cluster, or 0
// for a key that the cluster does not hold.
func (o *Origin) InitialExpiry(seed uint64, keys int) []sim.Time {
	expiry := make([]sim.Time, keys)
	if o.StartsEmpty() {
		return expiry
	}
	writeDraws, ttlDraws := sim.NewStream(seed, "origin/written"), sim.NewStream(seed, "origin/lifetime")
	lengthBiased := o.TTL.LengthBiased()
	for key := range expiry {
		writeDraw, ttlDraw := writeDraws.At(uint64(key)), ttlDraws.At(uint64(key))
		switch {
		case o.TTL.IsZero():
			expiry[key] = sim.Never
		case o.FillTime == 0:
			// In a steady state, a key is more likely to be partway through a long TTL than a
			// short one.
			ttl := jitteredTTL(sim.Constant(lengthBiased(sim.Mix(ttlDraw))), o.Jitter, ttlDraw)
			expiry[key] = sim.Time(uniformDuration(writeDraw, ttl))
		default:
			expiry[key] = sim.Time(uniformDuration(writeDraw, o.FillTime) + jitteredTTL(o.TTL, o.Jitter, ttlDraw))
		}
	}
	return expiry
}

// A database simulates the Origin and records its load.
type database struct {
	cfg         Origin
	servers     serverPool
	serviceTime *sim.Quantiles
	recorder    *clientstats.Recorder
	busy        []time.Duration // total busy time of all servers in each measured bucket
	draws       struct{ service, ttl, latency sim.Stream }
	watch       func(Query) // see Layer.WatchOrigin
}

func newDatabase(cfg Origin, seed uint64, span clientstats.Span) *database {
	db := &database{cfg: cfg, servers: make(serverPool, cfg.Concurrency), serviceTime: cfg.QueryTime.Quantiles(),
		recorder: clientstats.NewRecorder(span), busy: make([]time.Duration, span.Buckets())}
	db.draws.service = sim.NewStream(seed, "origin/work")
	db.draws.ttl = sim.NewStream(seed, "origin/lifetime")
	db.draws.latency = sim.NewStream(seed, "origin/way")
	return db
}

// A Query holds the times at which a database query reached each stage.
type Query struct {
	Sent, Arrived, Started, Finished, Received sim.Time
}

// WatchOrigin arranges for f to be called for every query to the database. It does
// nothing if l is nil or has no database.
func (l *Layer) WatchOrigin(f func(Query)) {
	if l != nil && l.db != nil {
		l.db.watch = f
	}
}

// query loads a value for operation id and returns the time at which it reaches the process.
func (db *database) query(now sim.Time, id wire.OpID) sim.Time {
	db.recorder.Begin(now)
	outbound := db.cfg.Latency.At(db.draws.latency.At(uint64(id)))
	inbound := db.cfg.Latency.At(db.draws.latency.Sub(1).At(uint64(id)))
	arrived := now.Add(outbound)
	from, to := db.servers.serve(arrived, db.serviceTime.At(db.draws.service.At(uint64(id))))
	db.recordBusy(from, to)
	done := to.Add(inbound)
	if db.watch != nil {
		db.watch(Query{now, arrived, from, to, done})
	}
	db.recorder.End(&clientstats.Outcome{
		Start:      now,
		At:         done,
		Kind:       wire.ReadOp,
		Commands:   1,
		RoundTrips: 1,
		Breakdown: clientstats.Breakdown{
			Network:    outbound + inbound,
			ServerWait: from.Sub(arrived),
			Execution:  to.Sub(from),
		},
	})
	return done
}

// recordBusy adds the measured part of the interval [from, to) to the busy time.
func (db *database) recordBusy(from, to sim.Time) {
	span := &db.recorder.Span
	for from, to = max(from, span.From), min(to, span.To); from < to; {
		bucket := from / sim.Time(span.Bucket)
		end := min(to, (bucket+1)*sim.Time(span.Bucket))
		db.busy[bucket] += end.Sub(from)
		from = end
	}
}

// ttl returns the TTL of the value that operation id writes to the cluster, or 0 for none.
func (db *database) ttl(id wire.OpID) time.Duration {
	if db.cfg.TTL.IsZero() {
		return 0
	}
	return jitteredTTL(db.cfg.TTL, db.cfg.Jitter, db.draws.ttl.At(uint64(id)))
}

// A serverPool is a set of servers with one FIFO queue (G/G/c), stored as a
// min-heap of the times at which they become idle.
type serverPool []sim.Time

// serve assigns a request to the server that becomes idle first and returns
// the times at which service starts and ends.
func (p serverPool) serve(now sim.Time, work time.Duration) (from, to sim.Time) {
	from = max(now, p[0])
	to = from.Add(work)
	i := 0
	for child := 1; child < len(p); child = 2*i + 1 {
		if child+1 < len(p) && p[child+1] < p[child] {
			child++
		}
		if p[child] >= to {
			break
		}
		p[i] = p[child]
		i = child
	}
	p[i] = to
	return from, to
}
