package proxy

import (
	"math"
	"slices"

	"hotslot/sim"
	"hotslot/sim/client"
)

// Config describes the proxies between the applications and the cluster. The
// embedded client.Config configures their cluster client, in which Connections is
// the number of pipelined connections from each worker to each node.
type Config struct {
	Pods    int `toml:"pods" range:"0 to 10000" about:"number of proxy instances between the applications and the cluster; 0 means there is no proxy"`
	Workers int `toml:"workers" default:"1" range:"1 to 1024" about:"worker threads per pod"`
	Cores   int `toml:"cores" takes:"hardware" range:"0 to 1024" about:"cores per pod, shared by its workers; 0 gives each worker its own"`
	// A worker spends half of this CPU time receiving a request, and the other half
	// handling a node's reply. The second half is charged once for each command sent.
	CPUPerRequest sim.Distribution `toml:"cpu_per_request" default:"45us" range:"0s to 1h" about:"worker CPU time for a request that maps to a single command; can be a distribution"`
	Latency       sim.Distribution `toml:"latency" default:"100us" range:"0s to 1h" about:"one-way latency between the applications and the pods; can be a distribution; between zones, it defaults to their latency"`
	Assign        Assign           `toml:"assign" default:"even" choices:"even, uneven" about:"how connections are assigned to workers: round-robin (even) or at random (uneven)"`
	Bandwidth     int64            `toml:"bandwidth" takes:"hardware" unit:"bytes/s" about:"bandwidth between each pod and the applications; 0 means no limit"`
	client.Config

	UsesZoneLatency bool // between zones, the network's latencies replace Latency
}

// Assign selects how a pod distributes new connections among its workers.
type Assign string

// Ways to assign connections.
const (
	Even   Assign = "even"   // round-robin
	Uneven Assign = "uneven" // at random, as when the kernel wakes any worker that is blocked in accept
)

// ClientConfig returns the configuration of the proxies' cluster client, which has one
// process for each worker. Pods are spread over zones in the same way as the
// shared application processes in apps.
func (c *Config) ClientConfig(apps *client.Config) client.Config {
	cfg := c.Config
	cfg.Processes = c.Pods * c.Workers
	cfg.Cores = 1
	cfg.Pipelined = true
	cfg.Zones = nil
	for process := range cfg.Processes {
		cfg.Zones = append(cfg.Zones, c.zoneOf(process/c.Workers, apps))
	}
	return cfg
}

// zoneLatencies returns the latency of the hop to a pod by the zones of its ends, given that of the network. It is
// Latency within a zone, and no less between zones.
func (c *Config) zoneLatencies(network [][]sim.Distribution) (hop [][]sim.Distribution) {
	for from, row := range network {
		hop = append(hop, slices.Clone(row))
		for to, latency := range row {
			if to == from || latency.Mean() < c.Latency.Mean() {
				hop[from][to] = c.Latency
			}
		}
	}
	return hop
}

// zoneOf returns the availability zone of a pod.
func (c *Config) zoneOf(pod int, apps *client.Config) int {
	return apps.Zone(pod * apps.SharedProcesses().Count / c.Pods)
}

// appClientConfig adapts the applications' client configuration to a proxy. The
// applications no longer deal with slots, and their connections open instantly.
func appClientConfig(c client.Config) client.Config {
	c.ReadFrom = client.FromPrimary
	c.InitialSlotMap = client.SlotMapCurrent
	c.OnMoved = client.MovedIgnore
	c.MaxRedirects, c.RefreshOnError, c.RefreshInterval, c.Stateless = 0, false, 0, false
	c.RefreshOn, c.WhenDisconnected, c.CloseStaleConnections = nil, client.Connect, false
	c.Pool.ConnectTimeout, c.Pool.KeepOpen, c.Pool.StrandsWaiters = 0, false, false
	if c.Connections == 0 && !c.Pipelined { // use an unlimited pool, since connections are assigned to workers by ID
		c.Connections = math.MaxInt32
	}
	return c
}

// cores returns the number of cores that a pod's workers can use.
func (c *Config) cores() int {
	if c.Cores == 0 {
		return c.Workers
	}
	return min(c.Cores, c.Workers)
}
