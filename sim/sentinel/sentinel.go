// Package sentinel is one Redis Sentinel that watches one primary and its replicas, as a pure state machine: it pings
// them, agrees with the other Sentinels that the primary is down, is voted their leader or votes for another, promotes
// a replica and points the others to it.
//
// It has no clock, no network and no thread: each call passes the time and what has arrived, and returns what to send.
//
// It follows sentinel.c of Redis 7.0, function by function; nothing that matters here has changed since Redis 3.0. It
// leaves out: the second connection to each server, on which a Sentinel listens for hellos (they come on the first
// one); discovery (all know each other from the beginning); priorities of replicas; notification scripts; and the
// SCRIPT KILL that a Sentinel sends to a server which answers with BUSY.
package sentinel

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
)

// Config is the part of sentinel.conf about a primary, by Redis's own names.
type Config struct {
	Sentinels       int           `toml:"sentinels" default:"3" range:"0 to 100" about:"sentinel: number of Sentinels that watch the primary"`
	Quorum          int           `toml:"quorum" about:"sentinel: number of Sentinels that must find the primary down; 0: a majority"`
	DownAfter       time.Duration `toml:"down_after" default:"30s" range:"from 1ms" bare:"ms" about:"sentinel: silence after which a server is down (down-after-milliseconds)"`
	FailoverTimeout time.Duration `toml:"failover_timeout" default:"3m" range:"from 1ms" bare:"ms" about:"sentinel: longest duration of a failover (failover-timeout)"`
	ParallelSyncs   int           `toml:"parallel_syncs" default:"1" range:"1 to 10" about:"sentinel: replicas that sync with the new primary at the same time (parallel-syncs)"`
}

// The periods of sentinel.c.
const (
	pingPeriod      = time.Second
	infoPeriod      = 10 * time.Second
	infoSoon        = time.Second // while the primary is down, or a replica has lost it
	askPeriod       = time.Second
	helloPeriod     = 2 * time.Second
	tiltTrigger     = 2 * time.Second
	tiltPeriod      = 30 * time.Second
	reconfTimeout   = 10 * time.Second
	electionTimeout = 10 * time.Second
	reconnectPeriod = 15 * time.Second // a link that is younger is not closed for its silence
	maxDesync       = time.Second      // most that is added at random to the start of a failover
)

// An Env is what all Sentinels of a run share. Nodes 0 to Servers-1 are servers, the nodes after them Sentinels.
type Env struct {
	Config
	Seed    uint64
	Servers int
	// Save is how long it takes to write a Sentinel's configuration to disk, for which the
	// process waits (sentinelFlushConfig).
	Save func(draw uint64) time.Duration // nil: no time
	Messages
}

// quorum returns how many Sentinels must find the primary down.
func (e *Env) quorum() int {
	if e.Quorum == 0 {
		return e.majority()
	}
	return e.Quorum
}

// majority returns how many Sentinels elect a leader.
func (e *Env) majority() int { return e.Sentinels/2 + 1 }

// isServer reports whether a node is a server and no Sentinel.
func (e *Env) isServer(node slots.Owner) bool { return int(node) < e.Servers }

// longAgo is an instant before the run.
const longAgo = sim.Time(-1 << 60)
