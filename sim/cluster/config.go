package cluster

import (
	"cmp"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/clientstats"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/network"
	"hotslot/sim/node"
	"hotslot/sim/proxy"
	"hotslot/sim/pubsub"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// Config describes a run. It is plain data except for Workloads, whose operation and
// arrival generators may hold state.
type Config struct {
	Seed      uint64
	Topology  client.Topology
	Node      node.Config
	Costs     cost.Model
	Network   network.Config
	Client    client.Config // settings of the application clients
	Proxy     proxy.Config  // optional proxy between the applications and the nodes
	Origin    cache.Origin  // optional database that serves cache misses
	Workloads []client.Workload
	Topics    []pubsub.Topic   // channels that have subscribers
	Keys      keyspace.Dataset // keys of all workloads
	Warmup    time.Duration    // simulated time before measurement starts
	Duration  time.Duration    // length of the measured period, after the warm-up
	Cuts      []sim.Time       // times that split the measurements into separate windows
	// Windows lists the periods for which counters are kept apart from those of the measured period. They may overlap,
	// and must end with that period at the latest. They do not affect the simulation.
	Windows []sim.Window
	// FinalWindow is the last part of the run, in which nodes are checked for draining burst credit.
	// It must be zero or an element of Windows.
	FinalWindow sim.Window
	// StopAt, if positive, ends the run early. Up to that time, the run is identical to a
	// full-length one.
	StopAt sim.Time
	// MemoryLimit is the memory of each node's container or machine in bytes, or 0. With it, the nodes count their
	// memory even without maxmemory, but they do not enforce it.
	MemoryLimit int64
	// InContainer reports whether that memory is a container's.
	InContainer bool
	// ResidentExcess is the bytes of that memory that each node needs for something other than data.
	ResidentExcess int64

	// KeyRates describes the traffic before the run, which decides what caches start with. It may be nil.
	KeyRates cache.KeyRates
	// Reads says what the cacheable commands in KeyRates and SustainedRates ask for.
	Reads cache.Reads
	// LoadRisesAt, if not nil, is the first time at which the workloads do more than they did before the run.
	LoadRisesAt *sim.Time
	PoolSizes   []int32 // see [client.Client.RecallPoolSizes]; may be nil
	// KeySets divides the keys, in order. It requires KeyRates and SustainedRates, and may be nil.
	KeySets []KeySet
	// SustainedRates describes the heaviest traffic that lasts, from which memory is projected.
	SustainedRates cache.KeyRates
	WriteTTLs      [wire.MaxWorkloads]sim.Distribution // that each workload writes

	// Gossip enables the nodes' timers and the cluster bus. Failover and slot migration
	// require it.
	Gossip   bool
	Version  string // server version to model, such as "redis-7.2"
	Control  gossip.Config
	Sentinel sentinel.Config // used only if the topology has Sentinels
	// NewAddresses gives a node a new address whenever it restarts. It requires Gossip and hash slots.
	NewAddresses bool
	Placement    fault.Placement
	Events       []fault.Event
	Dumps        []Dump
	Outside      bool          // clients outside the simulation may send commands; see package gateway
	Scripts      []wire.Script // see [wire.Op.Count]

	// OnViolation, if not nil, receives a violated invariant, which then does not fail the run.
	OnViolation func(error)

	// Progress, if not nil, starts the run in the middle of a migration or a job.
	Progress Progress
	plans    map[string]*migration.Plan // see [MigrationProgress]
}

// cloneListSizes copies the list sizes, which the run modifies, so that the caller's data
// set stays intact. Lists that do not exist yet start with no elements.
func (c *Config) cloneListSizes() {
	if c.Keys.Growing == nil && c.Keys.GrowingStrings == nil && !slices.Contains(c.Keys.Types, keyspace.List) &&
		!slices.Contains(c.Keys.Types, keyspace.Stream) {
		return
	}
	c.Keys.Elements, c.Keys.Values = slices.Clone(c.Keys.Elements), slices.Clone(c.Keys.Values)
	for _, key := range c.Keys.Missing {
		if c.Keys.Resizes(key) {
			c.Keys.Elements[key], c.Keys.Values[key] = 0, 0
		}
	}
}

// usesLocalCache reports whether the run needs the clients' caching layer, because it has
// a client or proxy cache, an origin database, or a write buffer.
func (c *Config) usesLocalCache() bool {
	return c.Client.Cache.Enabled() || c.Origin.Enabled() || c.Proxy.Pods > 0 && c.Proxy.Cache.Enabled() ||
		slices.ContainsFunc(c.Workloads, func(d client.Workload) bool {
			return d.Buffer.Enabled() || d.Cache.Config != nil && d.Cache.Config.Enabled()
		})
}

// hasEvents reports whether anything other than the workloads can act on the cluster.
func (c *Config) hasEvents() bool { return len(c.Events) > 0 || c.Outside }

// movesSlots reports whether any event can migrate slots.
func (c *Config) movesSlots() bool {
	return c.Topology.Distribution == slots.HashSlots &&
		(c.Outside || slices.ContainsFunc(c.Events, fault.Event.MovesSlots))
}

// assignsSlots reports whether any event can give a node slots without their keys.
func (c *Config) assignsSlots() bool {
	return c.Outside || slices.ContainsFunc(c.Events, func(e fault.Event) bool { return e.Do.Has(fault.AssignsSlots) })
}

// behavior returns the version-specific behavior for c.Version.
func (c *Config) behavior() versions.Behavior {
	behavior, _, _ := versions.Lookup(c.Version)
	return behavior
}

// span returns the measured period and its bucket size. Runs with events use finer
// buckets.
func (c *Config) span() clientstats.Span {
	from := sim.Time(c.Warmup)
	span := clientstats.NewSpan(from, from.Add(c.Duration))
	if c.hasEvents() {
		span = clientstats.NewFineSpan(from, from.Add(c.Duration))
	}
	if c.StopAt > 0 {
		span = span.StopAt(c.StopAt)
	}
	span.Windows = c.Windows
	return span.SplitAt(c.Cuts)
}

// countsMemory reports whether the nodes keep track of the memory that their keys use.
func (c *Config) countsMemory() bool { return c.Node.Maxmemory > 0 || c.MemoryLimit > 0 }

// checkerSettings returns the part of the configuration that the checker needs.
func (c *Config) checkerSettings() checker.Settings {
	return checker.Settings{
		Seed:             c.Seed,
		Behavior:         c.behavior(),
		Gossip:           c.Gossip && c.Topology.Distribution == slots.HashSlots,
		NodeTimeout:      c.Control.NodeTimeout,
		ReplTimeout:      c.Node.ReplTimeout,
		Sentinel:         c.Sentinel,
		MigratesSlots:    c.movesSlots(),
		NoFaults:         !c.hasEvents(),
		PrimaryReadsOnly: c.primaryReadsOnly(),
		Backlog:          max(c.Node.ReplBacklogSize, c.behavior().Backlog),
	}
}

// primaryReadsOnly reports whether every read is served by a primary that never changes,
// with no cache in between.
func (c *Config) primaryReadsOnly() bool {
	caller := c.callerConfig()
	return len(c.Events) == 0 && !c.Gossip && !c.usesLocalCache() && !caller.AnyReadFrom(client.ReadFrom.UsesReplicas)
}

// hasProxy reports whether the applications connect through a proxy.
func (c *Config) hasProxy() bool { return c.Proxy.Pods > 0 }

// callerConfig returns the settings of the client that connects to the nodes: the proxy's
// if there is one, and the applications' otherwise.
func (c *Config) callerConfig() client.Config {
	if c.hasProxy() {
		return c.Proxy.ClientConfig(&c.Client)
	}
	caller := c.Client
	for _, w := range c.Workloads {
		if w.ReadFrom != "" {
			caller.WorkloadReadFrom = append(caller.WorkloadReadFrom, w.ReadFrom)
		}
	}
	return caller
}

// tracking returns the nodes' settings for CLIENT TRACKING, or nil if no cache uses it. All caches that
// use it must have the same mode and table size.
func (c *Config) tracking() *node.Tracking {
	caller := c.callerConfig()
	t := &node.Tracking{Processes: caller.Processes, Keys: c.Keys.Count}
	tracked := &caller.Cache
	if !c.hasProxy() { // The nodes see only the proxy's cache.
		for _, w := range c.Workloads {
			own := cmp.Or(w.Cache.Config, &caller.Cache)
			t.Untracked[w.Number] = !own.Tracks()
			if own.Tracks() {
				tracked = own
			}
		}
	}
	if !tracked.Tracks() {
		return nil
	}
	t.Broadcast = tracked.Invalidate == cache.InvalidateBroadcast
	t.KeysMax = tracked.TrackingKeysMax
	return t
}

// ScheduledAt returns the time of the named event and reports whether that time is known
// before the run starts.
func (c *Config) ScheduledAt(name string) (at sim.Time, known bool) {
	return fault.ScheduledAt(c.Events, c.Seed, name)
}
