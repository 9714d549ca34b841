// Package cache models what an application process keeps in front of the cluster: a local cache, request
// coalescing (single-flight), a write buffer, and the database behind the cache.
//
// A cache holds a bounded number of entries, each for a time to live with optional random jitter. When it is
// full it evicts the least recently used entry (LRU), and with TinyLFU it does so only for a key that is asked
// for more often (Einziger, Friedman and Manes, "TinyLFU: A Highly Efficient Cache Admission Policy", ACM Transactions
// on Storage, 2017): frequencies are counted in a count-min sketch of small counters, all of which are halved every so
// often.
//
// All of it is pure: it knows neither time, beside what it is told, nor actors.
//
// What it leaves out: bounds in bytes; the doorkeeper and the window of W-TinyLFU;
// the cost of the memory that values take in the process, beyond a count of bytes.
package cache

import (
	"time"

	"hotslot/sim"
)

// Config is what a process has in front of the cluster.
type Config struct {
	Entries int              `toml:"entries" range:"0 to 10000000" about:"values in the local cache of each process; 0: no cache"`
	TTL     sim.Distribution `toml:"ttl" default:"0s" bare:"s" about:"how long a process keeps a value, or a distribution; 0: until it is evicted or invalidated"`
	Jitter  float64          `toml:"jitter" unit:"share" range:"0 to 1" about:"share of the TTL by which it varies at random"`
	Policy  Policy           `toml:"policy" default:"lru" choices:"lru, tinylfu" about:"which value is evicted when the cache is full: the least recently used, or tinylfu, which keeps popular keys"`
	Warm    bool             `toml:"warm" about:"the cache is full at the start, with the first keys of the first workload"`
	Cost    time.Duration    `toml:"cost" default:"200ns" range:"from 10ns" about:"CPU time of the process for a read that the cache answers"`

	Coalesce Coalesce      `toml:"coalesce" default:"off" choices:"off, wait, stale" about:"what a read does if the same read is in flight: it is sent too (off), waits for its reply, or takes the stale value"`
	StaleFor time.Duration `toml:"stale_for" about:"how long after it has expired coalesce = \"stale\" may take a value"`

	Invalidate      Invalidate `toml:"invalidate" default:"none" choices:"none, tracking, broadcast" about:"how processes learn that a value is stale: not at all, by CLIENT TRACKING, or by its BCAST mode"`
	TrackingKeysMax int        `toml:"tracking_table_max_keys" default:"1000000" range:"0 to 50000000" about:"keys that a node remembers for invalidate = \"tracking\"; 0: no limit (tracking-table-max-keys)"`
}

// Policy says which entry a full cache evicts.
type Policy string

// Coalesce says what a read of a process does if the same key is being read already.
type Coalesce string

// Invalidate says who tells a process that an entry of its cache is old.
type Invalidate string

// The policies.
const (
	LRU     Policy = "lru"     // the one that was used longest ago
	TinyLFU Policy = "tinylfu" // the same, but only for a key that is asked for more often

	InvalidateNone      Invalidate = "none"      // nobody: it lives until its TTL
	InvalidateTracking  Invalidate = "tracking"  // nodes tell those who have read the key (CLIENT TRACKING)
	InvalidateBroadcast Invalidate = "broadcast" // nodes tell everybody of every write (CLIENT TRACKING BCAST)

	CoalesceOff   Coalesce = "off"   // it is sent as well
	CoalesceWait  Coalesce = "wait"  // it waits for the answer
	CoalesceStale Coalesce = "stale" // it takes the old entry, if that has just ended; else it waits
)

// On reports whether there is anything in front of the cluster.
func (c *Config) On() bool { return c.Entries > 0 || c.Coalesces() }

// Coalesces reports whether a read looks for one that is under way.
func (c *Config) Coalesces() bool { return c.Coalesce == CoalesceWait || c.Coalesce == CoalesceStale }

// Tracks reports whether nodes say that entries are old.
func (c *Config) Tracks() bool {
	return c.Entries > 0 && (c.Invalidate == InvalidateTracking || c.Invalidate == InvalidateBroadcast)
}

// Lifetime draws how long an entry lives: the TTL, plus or minus up to a share of it. The TTL must not be 0.
func Lifetime(d sim.Distribution, jitter float64, draw uint64) time.Duration {
	ttl := max(1, d.At(sim.Mix(draw)))
	if jitter == 0 {
		return ttl
	}
	half := time.Duration(float64(jitter * float64(ttl)))
	return max(1, ttl-half+below(draw, 2*half+1))
}
