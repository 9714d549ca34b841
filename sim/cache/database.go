package cache

import (
	"time"

	"hotslot/sim"
)

// Origin is where values come from that the cluster does not have: a database with so
// many servers, behind which everybody waits in one queue. A process that misses in the
// cluster loads the value, answers with it, and writes it to the cluster (SET with EX).
type Origin struct {
	Servers int              `toml:"servers" range:"0 to 10000" about:"values that the database behind the cluster loads at the same time; 0: no database"`
	Load    sim.Distribution `toml:"load" default:"5ms" about:"time of the database for a value, or a distribution"`
	OneWay  sim.Distribution `toml:"one_way" default:"100us" about:"latency of one direction between client processes and the database, or a distribution"`

	TTL    sim.Distribution `toml:"ttl" default:"0s" bare:"s" about:"how long the cluster keeps a value that was loaded, or a distribution; 0: no limit"`
	Jitter float64          `toml:"jitter" unit:"share" range:"0 to 1" about:"share of the TTL by which it varies at random"`

	Warm       bool          `toml:"warm" default:"true" about:"the cluster has all values at the start, with any part of their TTL left"`
	FilledOver time.Duration `toml:"filled_over" about:"time over which they were written, from the start of the run; 0: long before it"`

	Lock    time.Duration `toml:"lock" bare:"ms" about:"TTL of the stampede lock that a process takes before it loads a value (SET NX PX); 0: no lock"`
	Poll    time.Duration `toml:"poll" default:"50ms" about:"interval at which the other processes look for the value"`
	Recheck bool          `toml:"recheck" about:"the process with the lock looks for the value again before it loads it"`
}

// On reports whether there is an origin.
func (o *Origin) On() bool { return o.Servers > 0 }

// ExpireAt returns when each key expires that the cluster has at the start.
func (o *Origin) ExpireAt(seed uint64, keys int) []sim.Time {
	ends := make([]sim.Time, keys)
	if !o.Warm {
		return ends
	}
	written, lifetimes := sim.NewStream(seed, "origin/written"), sim.NewStream(seed, "origin/lifetime")
	underway := o.TTL.Underway()
	for key := range ends {
		switch {
		case o.TTL.IsZero():
			ends[key] = sim.Never
		case o.FilledOver == 0:
			draw := lifetimes.At(uint64(key))
			ttl := Lifetime(sim.Constant(underway(sim.Mix(draw))), o.Jitter, draw)
			ends[key] = sim.Time(below(written.At(uint64(key)), ttl))
		default:
			ends[key] = sim.Time(below(written.At(uint64(key)), o.FilledOver)).Add(
				Lifetime(o.TTL, o.Jitter, lifetimes.At(uint64(key))))
		}
	}
	return ends
}
