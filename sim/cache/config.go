// Package cache models the caching that an application does around a Redis
// cluster: a local cache in each process, request coalescing, write buffering,
// and the database that values are loaded from after a miss (cache-aside).
//
// A [Layer] sits between the workloads and the client library. It sees every
// operation before it is sent and after it completes, and reaches the client
// only through the [Backend] interface.
//
// The local cache is an LRU cache with TTLs and an optional TinyLFU admission
// policy (Einziger, Friedman and Manes, "TinyLFU: A Highly Efficient Cache
// Admission Policy", ACM Transactions on Storage, 2017). Invalidation follows
// the client side of Redis's CLIENT TRACKING (tracking.c). Coalescing works
// like golang.org/x/sync/singleflight, and the stampede lock is the SET NX PX
// pattern from the Redis documentation.
//
// Each key of a read is cached, coalesced and loaded on its own; see [wire.Command.IsCacheable] and [Form].
// The package does not model size limits in
// bytes, the window and doorkeeper of W-TinyLFU, or garbage collection in the
// application.
package cache

import (
	"math/bits"
	"time"

	"hotslot/sim"
)

// Config describes the local cache and request coalescing in each process.
type Config struct {
	Entries int              `toml:"entries" common:"true" range:"0 to 10000000" about:"capacity of each process's local cache, in values; 0 disables the cache"`
	TTL     sim.Distribution `toml:"ttl" common:"true" default:"0s" bare:"s" about:"how long a value stays in the local cache; 0 keeps it until it is evicted or invalidated; can be a distribution"`
	Jitter  float64          `toml:"jitter" unit:"share" range:"0 to 1" about:"random variation of the TTL, as a fraction of the TTL"`
	Policy  Policy           `toml:"policy" default:"lru" choices:"lru, tinylfu" about:"eviction policy: lru evicts the least recently used value; tinylfu favors frequently used keys"`
	Warm    *bool            `toml:"warm" about:"true starts the cache with the first keys of its workload, and false empty; by default, it holds what it would after a long time"`
	Cost    time.Duration    `toml:"cost" class:"assumption" advanced:"true" default:"200ns" range:"10ns to 1s" about:"client CPU time for a cache hit"`

	Coalesce Coalesce      `toml:"coalesce" default:"off" choices:"off, wait, stale" about:"what a read does when the same read is already in flight: off sends it anyway, wait shares the reply, stale uses the expired value"`
	StaleFor time.Duration `toml:"stale_for" about:"how long after expiry a value may still be served with coalesce = \"stale\""`

	Invalidate      Invalidate `toml:"invalidate" default:"none" choices:"none, own-writes, tracking, broadcast" about:"which writes remove a cached value: none, the process's own, or all, through CLIENT TRACKING or its BCAST mode (broadcast)"`
	TrackingKeysMax int        `toml:"tracking_table_max_keys" default:"1000000" range:"0 to 50000000" directive:"tracking-table-max-keys" about:"maximum keys that a node tracks with invalidate = \"tracking\"; 0 means no limit"`
}

// A Policy decides which entries a full cache keeps.
type Policy string

// Eviction policies.
const (
	LRU     Policy = "lru"     // evict the least recently used entry
	TinyLFU Policy = "tinylfu" // like LRU, but admit a key only if it is more popular than the victim
)

// Coalesce selects what a read does when its process is already reading the same key.
type Coalesce string

// Coalescing modes.
const (
	CoalesceOff   Coalesce = "off"   // send a second command
	CoalesceWait  Coalesce = "wait"  // wait for the first read's reply
	CoalesceStale Coalesce = "stale" // use an entry that expired less than StaleFor ago, or else wait
)

// Invalidate selects how a process learns that a cached value has been overwritten.
type Invalidate string

// Invalidation modes.
const (
	InvalidateNone      Invalidate = "none"       // an entry stays until it expires or is evicted
	InvalidateOwnWrites Invalidate = "own-writes" // a process drops the keys that it writes itself
	InvalidateTracking  Invalidate = "tracking"   // nodes notify the processes that read the key (CLIENT TRACKING)
	InvalidateBroadcast Invalidate = "broadcast"  // nodes notify every process of every write (BCAST)
)

// Enabled reports whether the local cache or coalescing is enabled.
func (c *Config) Enabled() bool { return c.Entries > 0 || c.Coalesces() }

// StartsEmpty reports whether [Config.Warm] asks for a local cache without any entries.
func (c *Config) StartsEmpty() bool { return c.Entries > 0 && c.Warm != nil && !*c.Warm }

// Coalesces reports whether concurrent reads of one key share a command.
func (c *Config) Coalesces() bool { return c.Coalesce == CoalesceWait || c.Coalesce == CoalesceStale }

// Tracks reports whether nodes send invalidation messages to the processes.
func (c *Config) Tracks() bool {
	return c.Entries > 0 && (c.Invalidate == InvalidateTracking || c.Invalidate == InvalidateBroadcast)
}

// DropsOwnWrites reports whether a process drops its copy of a key when it starts to write that key. With tracking,
// that stands for the invalidation that the writer gets along with its reply.
func (c *Config) DropsOwnWrites() bool {
	return c.Tracks() || c.Entries > 0 && c.Invalidate == InvalidateOwnWrites
}

// jitteredTTL samples a TTL from d and varies it uniformly by up to the
// fraction jitter in either direction. The result is at least 1 ns.
func jitteredTTL(d sim.Distribution, jitter float64, draw uint64) time.Duration {
	ttl := max(1, d.At(sim.Mix(draw)))
	if jitter == 0 {
		return ttl
	}
	spread := time.Duration(float64(jitter * float64(ttl)))
	return max(1, ttl-spread+uniformDuration(draw, 2*spread+1))
}

// uniformDuration maps a random number to a duration in [0, n).
func uniformDuration(draw uint64, n time.Duration) time.Duration {
	hi, _ := bits.Mul64(draw, uint64(n))
	return time.Duration(hi)
}
