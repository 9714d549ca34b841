package scenario

import (
	"cmp"
	"slices"

	"hotslot/internal/scenario/catalog"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// A Kind is a type of deployment, selected by cluster.kind.
type Kind string

// The supported deployment types.
const (
	KindCluster       Kind = "cluster"
	KindStandalone    Kind = "standalone"
	KindSentinel      Kind = "sentinel"
	KindClientSharded Kind = "client-sharded"
	KindHazelcast     Kind = "hazelcast"
	KindIgnite        Kind = "ignite"
)

// A KindInfo describes a Kind.
type KindInfo struct {
	Name        Kind
	Description string // one-line summary
}

// Kinds returns the values of cluster.kind.
func Kinds() []KindInfo {
	return []KindInfo{
		{KindCluster, "Redis Cluster: nodes own hash slots, redirect clients and fail over automatically"},
		{KindStandalone, "one primary, regardless of cluster.primaries, and its replicas; " +
			"no failover and no cross-slot restrictions"},
		{KindSentinel, "one primary and its replicas, monitored by Sentinels, or a managed service with " +
			"cluster mode disabled; no cross-slot restrictions"},
		{KindClientSharded,
			"cluster.primaries independent servers without replicas; clients shard the keys across them"},
		{KindHazelcast, "a Hazelcast data grid with cluster.primaries members, 271 partitions and one thread per core"},
		{
			KindIgnite,
			"an Apache Ignite data grid with cluster.primaries nodes, 1024 partitions and at least 8 threads " +
				"per node; thick clients with readFromBackup=false",
		},
	}
}

// defaultGridCores is the number of cores per data grid member when cluster.cores is
// not set.
const defaultGridCores = 4

// grids describes the supported data grids. If syncs is set, a write waits for all
// backups of its partition; otherwise it waits for none.
var grids = map[Kind]struct {
	by slots.Distribution
	// minimum thread count; otherwise one per core (hazelcast.operation.thread.count, Ignite's striped pool)
	threads int
	syncs   bool
}{
	KindHazelcast: {slots.Hazelcast, 2, true}, // Hazelcast's default backups (backup-count) are synchronous
	KindIgnite:    {slots.Ignite, 8, false},   // PRIMARY_SYNC
}

// distributions maps the values of cluster.distribution to client-side sharding
// algorithms.
var distributions = map[string]slots.Distribution{"ketama": slots.Ketama, "modula": slots.Modula}

// KeyDistribution returns how keys are distributed over primaries.
func (c *Cluster) KeyDistribution() slots.Distribution {
	switch c.Kind {
	case KindStandalone, KindSentinel:
		return slots.Modula // there is only one primary
	case KindClientSharded:
		return distributions[c.Distribution]
	}
	return grids[c.Kind].by // the zero value means hash slots
}

// Product returns the Redis or Valkey version, or the name of the data grid.
func (c *Cluster) Product() string {
	if c.gridThreads > 0 {
		return string(c.Kind)
	}
	if c.Engine() != catalog.EngineOf(c.Version) {
		return c.release
	}
	return c.Version
}

// Behavior returns the behavior of the simulated server version.
func (c *Cluster) Behavior() versions.Behavior {
	behavior, _, _ := versions.Lookup(c.Version)
	return behavior
}

// GridMembers returns the number of data grid members, or 0 if c is not a data grid.
func (c *Cluster) GridMembers() int {
	if c.gridThreads == 0 {
		return 0
	}
	return c.Primaries / c.gridThreads
}

// Has reports whether the servers have the given command.
func (c *Cluster) Has(command wire.Command) bool {
	return command.Since().Includes(cmp.Or(c.release, c.Version))
}

// OlderThan reports whether c.Version precedes version in [versions.Names].
func (c *Cluster) OlderThan(version string) bool {
	all := versions.Names()
	return slices.Index(all, c.Version) < slices.Index(all, version)
}

// HasSlots reports whether keys map to hash slots, which is true only for Redis
// Cluster.
func (c *Cluster) HasSlots() bool { return c.KeyDistribution() == slots.HashSlots }

// RenewsAddresses reports whether a node that restarts gets a new address.
func (c *Cluster) RenewsAddresses() bool {
	return c.RestartAddress == "new" && c.HasSlots() && c.Gossip
}

// NumSentinels returns the number of simulated Sentinels. It is 0 unless the kind is
// sentinel and cluster.gossip is enabled.
func (c *Cluster) NumSentinels() int {
	if c.Kind != KindSentinel || !c.Gossip {
		return 0
	}
	return c.Sentinels
}

// normalize adjusts the primary and replica counts to fit the kind, so that a strategy
// can change cluster.kind without changing anything else.
func (c *Cluster) normalize() {
	switch c.Kind {
	case KindStandalone, KindSentinel:
		c.Primaries, c.Replicas = 1, c.Replicas[:min(1, len(c.Replicas))]
	case KindClientSharded:
		c.Replicas = Replicas{0}
	}
	// Each thread of a grid member is modeled as a primary on that member's machine, and
	// backups are modeled as replicas.
	if g, ok := grids[c.Kind]; ok {
		c.Cores = cmp.Or(c.Cores, defaultGridCores)
		c.gridThreads, c.Machines = max(g.threads, c.Cores), c.Primaries
		if c.Replicas.Max() >= c.Machines { // a member never backs up its own partitions
			c.Replicas = Replicas{max(0, c.Machines-1)}
		}
		c.Primaries *= c.gridThreads
	}
}

// kindNames returns the names of the kinds.
func kindNames() (names []string) {
	for _, k := range Kinds() {
		names = append(names, string(k.Name))
	}
	return names
}
