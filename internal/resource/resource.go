// Package resource names what a problem uses up. That links problems to their fixes: a finding says which resources
// it strains, and a mitigation says which it relieves.
package resource

// A Kind is a resource, or a goal such as the time to recover.
type Kind string

// Resources of the nodes.
const (
	NodeCPU       Kind = "node-cpu"       // the time that a main thread has for its clients' commands
	NodeStalls    Kind = "node-stalls"    // the longest time for which other work blocks a main thread
	Cores         Kind = "cores"          // a machine's cores, or a container's CPU quota
	Link          Kind = "link"           // the bandwidth of a node or a client
	Memory        Kind = "memory"         // a node's memory
	OutputBuffers Kind = "output-buffers" // the replies and messages that wait for a slow client
	Connections   Kind = "connections"    // the connections that a node can accept and hold
)

// Resources of the application.
const (
	ClientCPU      Kind = "client-cpu"
	Pool           Kind = "pool" // the connections in a client's pool
	ProxyCPU       Kind = "proxy-cpu"
	Origin         Kind = "origin"          // the database behind the cache
	Consumers      Kind = "consumers"       // the workers that take jobs from a queue
	JobTime        Kind = "job-time"        // the time that a batch job takes
	SlotFanOut     Kind = "slot-fan-out"    // the slots that one operation needs
	NetworkLatency Kind = "network-latency" // the time of a round trip
	Freshness      Kind = "freshness"       // reads that see the latest write
)

// Resources of the cluster as a whole.
const (
	RecoveryTime Kind = "recovery-time" // the time for which a fault disrupts operations
	Redundancy   Kind = "redundancy"    // the replicas, votes and peers that a failover needs
	Routing      Kind = "routing"       // the clients' knowledge of which node serves a slot
	Durability   Kind = "durability"    // acknowledged writes that survive a fault
	Replication  Kind = "replication"   // replicas that stay in sync
	Resharding   Kind = "resharding"    // the time that moving slots takes, and the harm that it does
	ClusterBus   Kind = "cluster-bus"
)
