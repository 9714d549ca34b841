// Package sentinel models a Redis Sentinel that monitors one primary and its replicas. The
// Sentinel pings the servers, agrees with the other Sentinels that the primary is down, takes
// part in electing a leader and, if elected, promotes a replica and reconfigures the rest.
//
// A [State] is a pure state machine with no clock, network or goroutines of its own. The
// caller drives it with [State.Tick] and [State.Receive], passing in the current time, and
// performs the link changes and sends that it collects in an [Out].
//
// The code follows sentinel.c in Redis 7.0 function by function; the behavior modeled here has
// not changed since Redis 3.0. It does not model:
//
//   - the separate pub/sub connection to each server (hello messages arrive on the command link)
//   - discovery (all instances are known from the start)
//   - replica priorities
//   - notification scripts
//   - the SCRIPT KILL that a Sentinel sends to a server that replies BUSY
package sentinel

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
)

// Config holds the number of Sentinels and the sentinel.conf settings for the monitored
// primary.
type Config struct {
	Sentinels       int           `toml:"sentinels" default:"3" range:"0 to 100" about:"sentinel: number of Sentinels that monitor the primary; they are spread across the zones, starting with zone 0"`
	Quorum          int           `toml:"quorum" directive:"sentinel monitor mymaster HOST PORT" about:"sentinel: number of Sentinels that must agree that the primary is down; 0 means a majority"`
	DownAfter       time.Duration `toml:"down_after" default:"30s" range:"from 1ms" bare:"ms" directive:"sentinel down-after-milliseconds mymaster" about:"sentinel: how long a server may be unresponsive before it is considered down"`
	FailoverTimeout time.Duration `toml:"failover_timeout" default:"3m" range:"from 1ms" bare:"ms" directive:"sentinel failover-timeout mymaster" about:"sentinel: time limit for a failover"`
	ParallelSyncs   int           `toml:"parallel_syncs" default:"1" range:"1 to 10" directive:"sentinel parallel-syncs mymaster" about:"sentinel: number of replicas that resync with the new primary at the same time"`
}

// Timing constants from sentinel.c.
const (
	pingPeriod      = time.Second
	infoPeriod      = 10 * time.Second
	fastInfoPeriod  = time.Second // used for replicas during a failover or when their link is down
	askPeriod       = time.Second
	helloPeriod     = 2 * time.Second
	tiltTrigger     = 2 * time.Second
	tiltPeriod      = 30 * time.Second
	reconfTimeout   = 10 * time.Second
	electionTimeout = 10 * time.Second
	reconnectPeriod = 15 * time.Second // minimum age of a link before it is closed for inactivity
	maxDesync       = time.Second      // maximum jitter added to the failover start time
)

// An Env holds the settings and resources shared by all Sentinels in a run. Nodes 0 to
// Servers-1 are Redis servers, and the remaining nodes are Sentinels.
type Env struct {
	Config
	Seed    uint64
	Servers int
	// SaveLatency returns the time it takes to write the configuration to disk, given a random draw
	// (sentinelFlushConfig). The Sentinel blocks for that long. If SaveLatency is nil, writes are
	// instantaneous.
	SaveLatency func(draw uint64) time.Duration
	Messages

	// DemotesAtOnce makes a running primary a replica as soon as its successor is promoted, as a managed service does.
	// Real Sentinels leave it writable for about ten seconds, and rely on their notifications to move the clients.
	DemotesAtOnce bool
}

// EffectiveQuorum returns the number of Sentinels that must agree that the primary is down.
func (c *Config) EffectiveQuorum() int {
	if c.Quorum == 0 {
		return c.majority()
	}
	return c.Quorum
}

// majority returns the number of Sentinels that make up a majority.
func (c *Config) majority() int { return c.Sentinels/2 + 1 }

// isServer reports whether node is a Redis server rather than a Sentinel.
func (e *Env) isServer(node slots.Owner) bool { return int(node) < e.Servers }

// longAgo is a time long before the start of the run.
const longAgo = sim.Time(-1 << 60)
