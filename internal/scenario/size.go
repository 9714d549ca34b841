package scenario

import (
	"math"
	"slices"
	"time"

	"hotslot/sim/fault"
)

// Limits of a run.
const (
	maxRunTime       = 10 * 24 * time.Hour
	maxOperations    = 1e10 // of open loads: about an hour of one core
	maxRunBytes      = 8e9
	maxSimulatedKeys = 50_000_000 // of a workload; of more, a sample is simulated
)

// SampleAbove takes a sample of the keys of each workload that has more than some. If slots migrate, each key
// takes its time, so all are simulated.
func (s *Settings) SampleAbove(keys int) {
	if slices.ContainsFunc(s.Events, fault.Event.MovesSlots) {
		return
	}
	for i := range s.Workloads {
		s.Workloads[i].SampleAbove(keys)
	}
}

// checkSize notes a run that would take too long, or more memory than most machines have.
func (b *binder) checkSize(tree *value, s *Settings) {
	length := s.runTime()
	b.failIf(length > maxRunTime || length < 0, tree.at("duration"), "%v with the warm-up exceed the limit of 240h", length)
	operations := s.operations()
	b.failIf(operations > maxOperations, tree.at("duration"),
		"%.0f billion operations exceed the limit of 10 billion. Shorten the run or lower the rates", operations/1e9)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		b.failIf(w.Workers > 0 && w.Think.Mean() == 0 && (w.QueueRate > 0 || w.FlushInterval > 0),
			tree.at("workload."+w.Name).at("workers"),
			"a buffered write is acknowledged at once, so workers that do not think write without limit. Set rate, or think")
	}
	m := s.estimateMemory()
	culprit, fewer := tree.at("workload"), "keys"
	switch max(m.nodes, m.conns, m.keys, m.queues) {
	case m.nodes:
		culprit, fewer = tree.at("cluster.primaries"), "primaries or replicas"
	case m.conns:
		culprit, fewer = tree.at("client.connections"), "client processes or connections"
	case m.queues:
		culprit, fewer = tree.at("duration"), "operations than can be served, or a shorter run"
	}
	b.failIf(m.sum() > maxRunBytes, culprit,
		"%.0f GB of memory exceed the limit of %.0f GB. Use fewer %s", math.Ceil(m.sum()/1e9), maxRunBytes/1e9, fewer)
}

func (s *Settings) runTime() time.Duration { return s.Warmup + s.Duration }

// operations returns how many operations open loads send.
func (s *Settings) operations() (n float64) {
	for i := range s.Workloads {
		w := &s.Workloads[i]
		perSecond := w.Rate + w.Reads
		if w.Every.Mean() > 0 {
			perSecond += float64(w.Size) / w.Every.Mean().Seconds()
		}
		n += perSecond*s.runTime().Seconds() + w.ReplayedCommands(s.runTime())
	}
	return n
}

// A memoryEstimate is the bytes that a run takes, as measured with Go's runtime.
type memoryEstimate struct {
	nodes  float64 // with what each knows of each other one
	conns  float64 // that are open from the start, with their order at each node
	keys   float64
	queues float64 // operations and writes that wait for as long as the run lasts
}

func (m *memoryEstimate) sum() float64 { return m.nodes + m.conns + m.keys + m.queues }

// estimateMemory estimates what a run takes.
func (s *Settings) estimateMemory() (m memoryEstimate) {
	const (
		maxInFlight         = 1 << 24 // under way at once: with more the run ends
		bytesPerMessage     = 140
		bytesPerQueuedWrite = 20
	)
	nodes := float64(s.Cluster.numNodes())
	m.nodes = nodes * (32 << 10)
	if s.Cluster.Gossip && s.Cluster.HasSlots() {
		m.nodes += nodes * nodes * 90
	}
	if c := &s.Client; c.Pool.Keep || c.Pipelined {
		ends := nodes
		if s.Proxy.Pods > 0 {
			ends = 1 // all nodes are behind one address
		}
		m.conns = float64(c.Processes) * float64(c.Connections) * ends * (90 + ends*70)
	}
	for i := range s.Workloads {
		w := &s.Workloads[i]
		m.keys += 40*float64(w.StoredKeys()) + w.subscriberBytes(s)
		rate := w.Rate
		if w.Workers > 0 && w.Think.Mean() > 0 {
			rate = float64(w.Workers) / w.Think.Mean().Seconds()
		}
		if w.QueueRate > 0 {
			m.queues += bytesPerQueuedWrite * max(0, rate-w.QueueRate) * s.runTime().Seconds()
		}
	}
	if costs, err := s.Node.CostModel(); err == nil {
		served := nodes * costs.GetsPerSecond() * s.runTime().Seconds()
		m.queues += bytesPerMessage * min(maxInFlight, max(0, s.operations()-served))
	}
	return m
}

// estimateCPU estimates how long a run takes on one core: by its operations, and by the packets of its cluster bus. Each node
// hears of each other one twice in every node timeout.
func (s *Settings) estimateCPU() time.Duration {
	const perOperation, perPacket = 200 * time.Nanosecond, 230 * time.Nanosecond
	packets := 0.0
	if s.Cluster.Gossip && s.Cluster.HasSlots() {
		nodes := float64(s.Cluster.numNodes())
		packets = nodes * nodes * 4 / max(time.Millisecond, s.Cluster.NodeTimeout).Seconds() * s.runTime().Seconds()
	}
	return time.Duration(min(s.operations()*float64(perOperation)+packets*float64(perPacket), 1<<62))
}

// EstimateMemory estimates how many bytes the largest run takes. Runs at the same time take as much each.
func (s *Scenario) EstimateMemory() int64 {
	most := 0.0
	for i := range s.Strategies {
		m := s.Strategies[i].Settings.estimateMemory()
		most = max(most, m.sum())
	}
	return int64(most)
}

// EstimateCPU estimates how long all runs take on one core. It leaves out closed loads, which are as fast as the cluster.
func (s *Scenario) EstimateCPU() time.Duration {
	sum := 0.0
	for i := range s.Strategies {
		sum += float64(s.Strategies[i].Settings.estimateCPU()) * float64(s.Seeds)
	}
	return time.Duration(min(sum, 1<<62))
}
