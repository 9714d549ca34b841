package scenario

import (
	"cmp"
	"slices"

	"hotslot/sim/gossip"
	"hotslot/sim/slots"
)

// Kind is the kind of servers that clients talk to.
type Kind string

// The kinds.
const (
	KindCluster       Kind = "cluster"
	KindStandalone    Kind = "standalone"
	KindSentinel      Kind = "sentinel"
	KindClientSharded Kind = "client-sharded"
	KindHazelcast     Kind = "hazelcast"
	KindIgnite        Kind = "ignite"
)

// A KindInfo explains a Kind.
type KindInfo struct {
	Name        Kind
	Description string // one line
}

// Kinds returns the values of cluster.kind.
func Kinds() []KindInfo {
	return []KindInfo{
		{KindCluster, "Redis Cluster: nodes own hash slots, redirect clients and fail over automatically"},
		{KindStandalone, "a single server, regardless of cluster.primaries and cluster.replicas; no cross-slot restrictions"},
		{KindSentinel, "one primary and its replicas, monitored by Sentinels; no cross-slot restrictions"},
		{KindClientSharded, "cluster.primaries independent servers without replicas; clients shard the keys across them"},
		{KindHazelcast, "a Hazelcast data grid with cluster.primaries members, 271 partitions and one thread per core"},
		{KindIgnite, "an Apache Ignite data grid with cluster.primaries nodes, 1024 partitions and at least 8 threads per node"},
	}
}

// defaultGridCores is how many cores a member of a data grid has, if cluster.cores does not say.
const defaultGridCores = 4

// grids are the data grids. A write waits for the backups of its partition, or for none.
var grids = map[Kind]struct {
	by      slots.Distribution
	threads int // the least, else one for each core: hazelcast.operation.thread.count, or the striped pool's size
	syncs   bool
}{
	KindHazelcast: {slots.Hazelcast, 2, true}, // backup-count is of synchronous ones
	KindIgnite:    {slots.Ignite, 8, false},   // PRIMARY_SYNC
}

// distributions are the ways in which clients distribute keys.
var distributions = map[string]slots.Distribution{"ketama": slots.Ketama, "modula": slots.Modula}

// KeyDistribution returns how keys are distributed over primaries.
func (c *Cluster) KeyDistribution() slots.Distribution {
	switch c.Kind {
	case KindStandalone, KindSentinel:
		return slots.Modula // of one
	case KindClientSharded:
		return distributions[c.Distribution]
	}
	return grids[c.Kind].by // none: hash slots
}

// Product returns by whose rules the servers work: a version of Redis or Valkey, or the name of a data grid.
func (c *Cluster) Product() string {
	if c.gridThreads > 0 {
		return string(c.Kind)
	}
	return c.Version
}

// GridMembers returns how many members a data grid has; 0 of any other kind.
func (c *Cluster) GridMembers() int {
	if c.gridThreads == 0 {
		return 0
	}
	return c.Primaries / c.gridThreads
}

// olderThan reports whether the cluster has the rules of an older version.
func (c *Cluster) olderThan(version string) bool {
	all := gossip.Versions()
	return slices.Index(all, c.Version) < slices.Index(all, version)
}

// HasSlots reports whether the servers have hash slots, as only a cluster does.
func (c *Cluster) HasSlots() bool { return c.KeyDistribution() == slots.HashSlots }

// NumSentinels returns the number of Sentinels. Without timers they do nothing.
func (c *Cluster) NumSentinels() int {
	if c.Kind != KindSentinel || !c.Gossip {
		return 0
	}
	return c.Sentinels
}

// normalize removes the servers that the kind does not have, so that a strategy can change the kind alone.
func (c *Cluster) normalize() {
	switch c.Kind {
	case KindStandalone:
		c.Primaries, c.Replicas = 1, Replicas{0}
	case KindSentinel:
		c.Primaries, c.Replicas = 1, c.Replicas[:min(1, len(c.Replicas))]
	case KindClientSharded:
		c.Replicas = Replicas{0}
	}
	// The threads of a member are primaries that share its machine. With them are those that keep backups.
	if g, ok := grids[c.Kind]; ok {
		c.Cores = cmp.Or(c.Cores, defaultGridCores)
		c.gridThreads, c.Machines = max(g.threads, c.Cores), c.Primaries
		if c.Replicas.Max() >= c.Machines { // a member keeps no backup of its own partitions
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
