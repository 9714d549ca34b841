package review

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/search/capacity"
)

// A machine is what each node runs on: a node type, or a pod of some size. The zero value is that of the strategy.
type machine struct {
	nodeType string
	cores    float64 // CPU limit of a pod
	memory   int64   // its memory limit in bytes
}

const (
	gib = 1 << 30
	// maxPodMemory is the memory limit of the largest pod to consider, unless today's is larger.
	// Forks and full syncs take longer with more.
	maxPodMemory = 32 * gib
)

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
	if m.nodeType != "" && m.nodeType != node.Type { // What the scenario states describes its own nodes.
		t := s.Catalog.Find(m.nodeType)
		add(true, "node.type", t.Name)
		add(statesMemory, "node.maxmemory", t.UsableMemory())
		add(statesBandwidth, "network.node_bandwidth", fmt.Sprint(t.Bandwidth, "B/s"))
	}
	add(m.cores > 0 && m.cores != node.CPULimit, "node.cpu_limit", m.cores)
	if m.memory > 0 && m.memory != node.MemoryLimit { // Keep the same share for forks and buffers.
		add(true, "node.memory_limit", patch.Bytes(m.memory/gib*gib))
		add(statesMemory, "node.maxmemory", whole(float64(node.Maxmemory)/float64(node.MemoryLimit)*float64(m.memory)))
	}
	return set
}

// machines returns the machines that have a price and a core for each thread of s, starting with its own. Pods
// have the most memory, until [reviewer.fitPod] reduces it.
func (r *reviewer) machines(s *scenario.Settings) (all []machine) {
	node := &s.Node
	if s.Billing.Core.Known() {
		return pods(s)
	}
	hasCores := func(cores float64) bool {
		return node.IOThreads <= r.settings.Node.IOThreads || cores == 0 || cores >= float64(node.IOThreads)
	}
	if !hasCores(node.CPULimit) { // The limit applies on every node type.
		return nil
	}
	if hasCores(float64(s.Cluster.Cores)) {
		all = append(all, machine{})
	}
	if node.Hardware == nil || !s.Billing.Node.Known() {
		return all
	}
	engine := s.Cluster.Engine()
	for _, t := range r.scenario.Catalog.Alternatives(node.Hardware, engine) {
		if t.Name != node.Type && t.Prices[engine].Currency == s.Billing.Node.Currency && hasCores(float64(t.Cores)) {
			all = append(all, machine{nodeType: t.Name})
		}
	}
	return all
}

// pods returns the pods to consider, from the most cores to the fewest. A node can use one core for each thread,
// and one for the child that writes a snapshot.
func pods(s *scenario.Settings) (all []machine) {
	node := &s.Node
	threads := float64(node.IOThreads)
	cores := []float64{threads, max(threads, node.CPULimit)}
	if threads == 1 { // I/O threads spin, and would use up a smaller limit.
		cores = append(cores, 0.5, 0.75, node.CPULimit)
	}
	if node.Forks() {
		cores = append(cores, threads+0.25, threads+0.5, threads+1)
	}
	slices.Sort(cores)
	for _, limit := range slices.Backward(slices.Compact(cores)) {
		pod := machine{cores: limit}
		if s.Billing.Memory.Known() && node.Maxmemory > 0 {
			pod.memory = wholeGiB(float64(max(maxPodMemory, node.MemoryLimit)))
		}
		all = append(all, pod)
	}
	return all
}

func wholeGiB(bytes float64) int64 { return int64(max(1, math.Ceil(bytes/gib))) * gib }

// fitPod gives the pods of o, if it has any, the least memory for data that puts the given pressure on them now.
// Without a limit on memory, they get as much in total as today's have.
func (r *reviewer) fitPod(o *option, pressure float64) {
	const slack = 1.01 // for the keys that a short run leaves out
	switch memory := &o.machine.memory; {
	case *memory == 0:
	case pressure > 0:
		*memory = min(*memory, wholeGiB(float64(*memory)*pressure*slack))
	default:
		*memory = wholeGiB(
			r.DataGrowth * float64(r.settings.Node.MemoryLimit) * float64(r.today.shards) / float64(o.shards),
		)
	}
}

// moved returns an optimistic prediction of the pressure on the machines of to, if it is p on those of from.
func moved(p capacity.Pressure, from, to *scenario.Settings) capacity.Pressure {
	const optimism = 0.95
	ratio := func(amount func(*scenario.Settings) float64) float64 {
		if amount(to) == 0 { // no limit
			return 0
		}
		return optimism * amount(from) / amount(to)
	}
	cores := func(s *scenario.Settings) float64 { return min(1, cmp.Or(s.Node.CPULimit, 1)) }
	forSockets := ratio(func(s *scenario.Settings) float64 {
		costs, _ := s.Node.CostModel() // checked when the scenario was loaded
		return min(costs.GetsPerSecond(), math.MaxFloat32) * cores(s)
	})
	forCommands := ratio(func(s *scenario.Settings) float64 { return *cmp.Or(s.Node.Costs.Speed, new(1.0)) * cores(s) })
	return capacity.Pressure{
		// A busier node spends less time on each command, so it has more room than its utilization suggests.
		CPU:     p.CPU * min(1, p.CPU) * min(forSockets, forCommands),
		Memory:  p.Memory * ratio(func(s *scenario.Settings) float64 { return float64(s.Node.Maxmemory) }),
		Network: p.Network * ratio(func(s *scenario.Settings) float64 { return float64(s.Network.NodeBandwidth) }),
	}
}
