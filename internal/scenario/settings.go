package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/network"
	"hotslot/sim/proxy"
	"hotslot/sim/pubsub"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// Settings holds everything that defines a run except its seed: the scenario's tables
// with a strategy's patch and all defaults applied.
type Settings struct {
	Duration  time.Duration  `toml:"duration" class:"question/period" takes:"measurement" common:"true" default:"10s" range:"above 0" about:"simulated time to measure; duration and warmup together may not exceed 240h"`
	Warmup    time.Duration  `toml:"warmup" class:"question/period" takes:"measurement" common:"true" default:"1s" about:"simulated time to run before measurement starts"`
	Load      float64        `toml:"load" class:"question/rate" takes:"environment" default:"1" range:"0.000001 to 1000000" about:"factor by which to multiply the offered load of every workload, as --load does"`
	HoldPeak  bool           `toml:"hold_peak" class:"question/schedule" takes:"environment" about:"keep every workload that has steps or a ramp at its highest rate for the whole run"`
	Cluster   Cluster        `toml:"cluster" class:"system" takes:"deployment"`
	Node      Node           `toml:"node" class:"system" grid:"false" takes:"deployment"`
	Network   network.Config `toml:"network" class:"system" takes:"environment"`
	Client    client.Config  `toml:"client" class:"system" takes:"client"`
	Proxy     proxy.Config   `toml:"proxy" class:"system" takes:"deployment"`
	Origin    cache.Origin   `toml:"origin" class:"system" takes:"environment"`
	Workloads []Workload     `toml:"workload" class:"system" takes:"application"` // in file order

	Applications []*Application // the tables that some of the Workloads come from

	Events []fault.Event `toml:"event" class:"system" takes:"event"` // in file order

	Billing Billing // prices for this strategy; see MonthlyCost

	AssumesZoneLatency bool // the scenario has zones, and does not state the latency between them

	loadFactor float64          // see LoadFactor; 0 means 1
	random     *randomDurations // nil if the settings are the same for every seed
}

// Cluster describes the deployment, which need not be a Redis Cluster.
type Cluster struct {
	Kind         Kind   `toml:"kind" default:"cluster" list:"clusters" about:"deployment type, such as sentinel for cluster mode disabled; see simulate list clusters"`
	Distribution string `toml:"distribution" default:"ketama" choices:"ketama, modula" about:"client-sharded: hashing scheme with which clients assign keys to servers"`

	Version   string   `toml:"version" restart:"true" grid:"false" common:"true" default:"redis-7.2" list:"versions" about:"Redis or Valkey version to simulate"`
	Primaries int      `toml:"primaries" common:"true" default:"3" range:"1 to 1000" also:"nodes, shards, masters" about:"number of primaries"`
	Replicas  Replicas `toml:"replicas" common:"true" range:"0 to 10" also:"replicas_per_shard" about:"replicas per primary, or a list with a count for each primary, such as [1, 1, 2]"`
	Slots     Slots    `toml:"slots" about:"hash slots of each primary, such as [\"0-99, 5461-16383\", \"100-5460\", \"none\"]; divided evenly by default"`
	Balance   string   `toml:"balance" default:"slots" choices:"slots, load, memory" about:"what the primaries start with equal amounts of; load is the CPU time of the workloads' commands, measured in a short run"`
	Isolate   []string `toml:"isolate" also:"dedicated, own_shard" about:"keys or hash tags whose slots each start on a primary of their own, such as [\"{acme}\"]; these are the last of cluster.primaries"`
	Gossip    bool     `toml:"gossip" default:"true" also:"bus, failover" about:"whether nodes run the cluster bus and fail over; if false, replicas are always in sync and are never promoted"`
	Machines  int      `toml:"machines" range:"0 to 10000" also:"hosts" about:"number of machines that the nodes share; 0 gives each node its own"`
	Zones     int      `toml:"zones" range:"0 to 250" about:"number of availability zones that the machines are spread across; 0 means a single zone"`
	Cores     int      `toml:"cores" takes:"hardware" range:"0 to 1024" also:"cpu, cpus" about:"cores per machine (per node unless machines is set), shared by main threads, I/O threads and fork children; 0 means no limit"`

	RestartAddress string `toml:"restart_address" default:"same" choices:"same, new" also:"ip, pod_ip" about:"whether a node that stops keeps its address, or goes silent and returns with a new one as a Kubernetes pod does"`

	ExtraData    int64 `toml:"extra_data" takes:"environment" unit:"bytes" about:"data on all primaries together in addition to the workloads' keys; every slot holds an equal part, which is never evicted"`
	ExtraKeySize int64 `toml:"extra_key_size" takes:"environment" unit:"bytes" range:"0 or 32B to 512MiB" about:"mean memory of one key in extra_data, with its value; it decides how many keys a migration moves and KEYS visits; 0 assumes 1100B"`

	Placement []fault.PlacementOverride `toml:"placement" about:"assigns specific nodes to machines or zones, such as { \"primaries 0 to 2\" = \"zone 1\" }"`
	gossip.Config
	SentinelConfig

	gridThreads int // threads per data grid member, or 0 for other kinds; see normalize

	// release is cluster.version as it is written, or "" by default. Version names its behavior, which
	// can be that of another product: Valkey 7.2 behaves like Redis 7.2.
	release string
}

// SentinelConfig configures the Sentinels when cluster.kind is "sentinel".
type SentinelConfig = sentinel.Config

// SubscriberConfig configures the subscribers of a workload's channels.
type SubscriberConfig = pubsub.Config

// A Workload is a source of traffic, along with the client settings that it overrides.
type Workload struct {
	workloads.Spec
	SubscriberConfig
	Portion

	IsAdded         bool       // a strategy defines the workload, which the shared settings do not have
	IsUnpaired      bool       // the other version in a comparison does not have the workload
	StatesSize      bool       // its table or its preset gives the size of its values
	StatesValueSize bool       // ValueSize is not just the default
	Distortion      Distortion // of its sample, which remains because all of its keys do not fit in a run
	// Follows names the workload from which this one has its shards or copies, if it states none itself.
	Follows string
	// FormerTTL is the TTL in the shared settings, with which the data that exists today was written.
	FormerTTL sim.Distribution
	// StaleLimit is the strictest limit that the SLO puts on the age of its stale reads, or 0 if there is none.
	StaleLimit time.Duration

	// The loader has already applied Slots to the names of the keys, and BasisName to the paths in [Basis].
	Slots     []int  `toml:"slots" range:"0 to 16383" about:"slot of each key or hash tag; a name gets a suffix to hash there, unless a strategy sets other keys"`
	BasisName string `toml:"basis_name" advanced:"true" about:"name of an imported workload in the paths of [basis], so that its table can be renamed; its keys count as today's data"`

	ReadFrom client.ReadFrom `toml:"read_from" takes:"client" choices:"primary, replica, any, nearest, nearest-replica, az-affinity, az-affinity-replicas-and-primary" about:"overrides client.read_from for this workload"`
	Cache    *cache.Config   `toml:"cache" about:"a local cache for this workload only, such as { entries = 500, ttl = \"100ms\" }; replaces all of client.cache"`

	Split      client.Split `toml:"split" choices:"none, per-slot, per-slot-sequential, per-node" about:"overrides client.split; a script, a transaction or a command such as SINTER is split only if set"`
	ChunkSize  *int         `toml:"chunk_size" range:"0 to 4096" about:"overrides client.chunk_size for this workload"`
	ChunkFirst *bool        `toml:"chunk_first" advanced:"true" about:"overrides client.chunk_first for this workload"`
	ThenExpire bool         `toml:"then_expire" about:"follow each MSET with an EXPIRE for every key"`

	Prefill *float64 `toml:"prefill" unit:"share" range:"0 to 1" about:"fraction of the workload's keys that exist at the start; by default all, or those with a TTL that the writes keep alive"`

	WaitReplicas  int           `toml:"wait_replicas" range:"0 to 10" upstream:"WAIT" about:"number of replicas that must acknowledge each write"`
	FlushInterval time.Duration `toml:"flush_interval" about:"add up INCR, INCRBY, HINCRBY, ZINCRBY or PFADD in each client process, and send the totals at this interval"`
	FlushCount    int           `toml:"flush_count" range:"0 to 50000000" about:"flush a key's buffered increments early once there are this many; 0 means no limit"`
	QueueRate     float64       `toml:"queue_rate" unit:"/s" about:"queue writes in the clients and drain them at this total rate across all processes, such as \"5k/s\""`

	Limit         float64 `toml:"limit" unit:"/s" about:"requests that a rate limiter admits for each key, in windows of one second; required for reject_locally"`
	RejectLocally bool    `toml:"reject_locally" about:"once a key is over its limit, each client process refuses its requests without asking Redis until the window ends"`

	HoldTime   time.Duration    `toml:"hold_time" about:"how long a worker holds a lock before it releases it; 0 means that someone else holds it for the whole run"`
	RetryDelay sim.Distribution `toml:"retry_delay" about:"how long a worker that finds a lock taken waits before it tries again; defaults to think_time; can be a distribution"`

	Processes int  `toml:"processes" range:"0 to 10000" about:"client processes that run only this workload, in addition to client.processes and with the same settings; 0 uses the shared ones"`
	Zone      *int `toml:"zone" about:"run the workload only in the client processes in this zone; all zones by default"`

	// own numbers the Processes. Workloads that inherit that setting from the same table have the same range.
	own wire.ProcessRange
}

// BuffersWrites reports whether the clients acknowledge the writes of w before they send them.
func (w *Workload) BuffersWrites() bool { return w.FlushInterval > 0 || w.QueueRate > 0 }

// PrefillRatio returns the fraction of keys that exist at the start of the run. As in
// Redis, an empty collection does not exist.
func (w *Workload) PrefillRatio() float64 {
	switch {
	case w.Prefill != nil:
		return *w.Prefill
	case w.Kind == workloads.KindRecorded && w.StatesSize: // The recording decides for each key.
	case w.Resizes() && w.Elements == 0:
		return 0
	}
	return 1
}

// missingKeysSetting returns the name of the setting that causes keys to be missing at
// the start.
func (w *Workload) missingKeysSetting() string {
	if w.Prefill != nil {
		return "prefill"
	}
	return "type"
}

// HasMissingKeys reports whether some keys do not exist at the start of the run.
func (w *Workload) HasMissingKeys() bool { return w.PrefillRatio() < 1 }

// Replicas holds replica counts from 0 to 10: either one count for all primaries or
// one per primary. An empty slice means no replicas.
type Replicas []int

// Of returns the number of replicas of primary i.
func (r Replicas) Of(i int) int {
	switch {
	case len(r) == 1:
		return r[0]
	case i < len(r):
		return r[i]
	}
	return 0
}

// Max returns the highest replica count of any primary.
func (r Replicas) Max() (n int) {
	for _, count := range r {
		n = max(n, count)
	}
	return n
}

// Slots lists the slot ranges of each primary. If it is empty, slots are assigned as
// by redis-cli --cluster create.
type Slots [][]slots.Range

// Table returns the owner of each slot. It returns an error if a slot is unassigned or
// assigned twice.
func (s Slots) Table() (*slots.Table, error) {
	table := slots.SingleOwner(slots.None)
	for primary, ranges := range s {
		for slot := range slots.In(ranges...) {
			if table[slot] != slots.None {
				return nil, fmt.Errorf("slot %d is assigned to both primary %d and primary %d",
					slot, table[slot], primary)
			}
			table[slot] = slots.Owner(primary)
		}
	}
	if slot := slices.Index(table[:], slots.None); slot >= 0 {
		return nil, fmt.Errorf("slot %d is not assigned to any primary", slot)
	}
	return table, nil
}

// Topology returns the initial layout of the cluster. The settings must be valid. If c balances load or memory,
// the owners of the slots are final only after [Cluster.PlaceByLoad].
func (c *Cluster) Topology() client.Topology {
	s := client.Topology{
		Primaries:    c.Primaries,
		Replicas:     c.Replicas.Of(0),
		Distribution: c.KeyDistribution(),
		Sentinels:    c.NumSentinels(),
	}
	if len(c.Slots) == c.Primaries && s.Distribution == slots.HashSlots {
		s.Owners, _ = c.Slots.Table() // validated at load time
	}
	if c.IsolatedPrimaries() > 0 {
		s.Owners = slots.Even(c.Primaries - c.IsolatedPrimaries())
		c.isolate(s.Owners)
	}
	if c.gridThreads > 0 {
		s.Owners = slots.Division{Primaries: c.Primaries, By: s.Distribution, Threads: c.gridThreads}.Table()
	}
	for i := range c.Primaries {
		s.Replicas = min(s.Replicas, c.Replicas.Of(i))
	}
	for i := range c.Primaries {
		for range c.Replicas.Of(i) - s.Replicas {
			s.ExtraReplicas = append(s.ExtraReplicas, i)
		}
	}
	return s
}

// ScaleLoad returns a copy of s with each workload's offered load multiplied by
// factor. The limit of a throttled workload stays, because it is part of the system.
func (s Settings) ScaleLoad(factor float64) Settings {
	s.loadFactor = s.LoadFactor() * factor
	s.Workloads = slices.Clone(s.Workloads)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		scaled := w.Scale(factor)
		if w.IsThrottled() {
			scaled.RateLimit = w.RateLimit
		}
		w.Spec = scaled
	}
	return s
}

// LoadFactor returns the offered load of s relative to the rates in the file, which is the
// product of the factors passed to [Settings.ScaleLoad].
func (s *Settings) LoadFactor() float64 { return cmp.Or(s.loadFactor, 1) }
