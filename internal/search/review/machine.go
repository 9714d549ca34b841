package review

import (
	"cmp"
	"fmt"
	"math"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
)

// A machine is what each node runs on: a node type, or a pod of some size. The zero value is that of the approach.
type machine struct {
	nodeType string
	cores    float64 // CPU limit of a pod
	memory   int64   // its memory limit in bytes
}

const gib = 1 << 30

// overrides returns the patch that moves the only strategy of s to m.
func (m machine) overrides(s *scenario.Scenario) (set patch.Patch) {
	strategy := &s.Strategies[0]
	node := &strategy.Settings.Node
	_, statesMemory := s.Written(strategy.Name, "node.maxmemory")
	_, statesBandwidth := s.Written(strategy.Name, "network.node_bandwidth")
	add := func(applies bool, path patch.Path, value any) {
		if applies {
			set = set.Set(path, value)
		}
	}
	if m.nodeType != "" { // What the scenario states describes its own nodes.
		t := s.Catalog.Find(m.nodeType)
		add(true, "node.type", t.Name)
		add(statesMemory, "node.maxmemory", t.UsableMemory())
		add(statesBandwidth, "network.node_bandwidth", fmt.Sprint(t.Bandwidth, "B/s"))
	}
	add(m.cores > 0, "node.cpu_limit", m.cores)
	if m.memory > 0 { // Keep the same share for forks and buffers.
		add(true, "node.memory_limit", patch.Bytes(m.memory))
		add(statesMemory, "node.maxmemory", whole(float64(node.Maxmemory)/float64(node.MemoryLimit)*float64(m.memory)))
	}
	return set
}

// machines returns the machines of a that have a price, starting with its own.
func (r *reviewer) machines(a *approach) []machine {
	s, all := a.settings, []machine{{}}
	if s.Billing.Core.Known() {
		return append(all, pods(s)...)
	}
	if s.Node.Hardware == nil || !s.Billing.Node.Known() {
		return all
	}
	engine := s.Cluster.Engine()
	for _, t := range r.scenario.Catalog.Alternatives(s.Node.Hardware, engine) {
		if t.Name != s.Node.Type && t.Prices[engine].Currency == s.Billing.Node.Currency {
			all = append(all, machine{nodeType: t.Name})
		}
	}
	return all
}

// coresFor returns the cores that a node of s can use with some I/O threads: one for each, and one for the child that
// writes a snapshot.
func coresFor(s *scenario.Settings, threads int) float64 {
	if s.Node.Forks() {
		threads++
	}
	return float64(threads)
}

// pods returns the other pods to consider than those of s.
func pods(s *scenario.Settings) (all []machine) {
	const mostGiB = 32 // Forks and full syncs take longer with more.
	memories := []int64{0}
	for size := int64(gib); size <= mostGiB*gib && s.Billing.Memory.Known() && s.Node.Maxmemory > 0; size += gib {
		if size != s.Node.MemoryLimit {
			memories = append(memories, size)
		}
	}
	fewest := 0.0
	if s.Node.IOThreads > 1 || s.Node.Forks() { // They would use up a smaller limit, and stop the main thread.
		fewest = coresFor(s, s.Node.IOThreads)
	}
	for _, cores := range []float64{0, 0.5, 1, 1.5, 2, 3, 4, 5} {
		isTooSmall := cmp.Or(cores, s.Node.CPULimit) < fewest
		for _, size := range memories {
			if m := (machine{cores: cores, memory: size}); m != (machine{}) && cores != s.Node.CPULimit && !isTooSmall {
				all = append(all, m)
			}
		}
	}
	return all
}

// A node describes a machine as the loader has set it up.
type node struct {
	price float64 // per hour; 1 if it has no price, so that plans are ranked by their machines
	cores float64 // 0 if unknown

	isPriced, hasEstimatedSpeed bool
	// size holds the small GETs per second that one thread serves, maxmemory and the bandwidth. It is 0 for a resource
	// without a limit.
	size usage
}

// node returns the node of a on m, or nil if the scenario rules that machine out.
func (r *reviewer) node(a *approach, m machine) *node {
	if n, isKnown := a.nodes[m]; isKnown {
		return n
	}
	a.nodes[m] = nil
	loaded, err := r.load(a.strategy, a.set.Merge(m.overrides(a.scenario)))
	if err != nil {
		return nil
	}
	s := &loaded.Strategies[0].Settings
	costs, _ := s.Node.CostModel() // checked when the scenario was loaded
	n := &node{price: 1, cores: cmp.Or(s.Node.CPULimit, float64(s.Cluster.Cores))}
	if s.Billing.Node.Known() {
		n.price, n.isPriced = s.Billing.Node.Amount, true
	}
	n.hasEstimatedSpeed = s.Node.Hardware != nil && s.Node.Speed.Basis != catalog.Specified
	n.size = usage{
		cpu:       min(costs.GetsPerSecond(), math.MaxFloat32) * min(1, cmp.Or(n.cores, 1)),
		memory:    float64(s.Node.Maxmemory),
		bandwidth: float64(s.Network.NodeBandwidth),
	}
	a.nodes[m] = n
	return n
}

// price returns the cost of the machines of d per hour.
func (r *reviewer) price(d design) float64 {
	return float64(d.machines()) * r.node(d.approach, d.machine).price
}
