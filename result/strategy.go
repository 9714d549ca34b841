package result

import (
	"cmp"
	"slices"
)

// Workload returns the outcome of the named workload, or nil if there is none.
func (s *Strategy) Workload(name string) *Workload {
	if i := slices.IndexFunc(s.Workloads, func(w Workload) bool { return w.Name == name }); i >= 0 {
		return &s.Workloads[i]
	}
	return nil
}

// BusiestNode returns the first of the nodes with the highest utilization, or the zero Node if there are no nodes.
func (s *Strategy) BusiestNode() Node {
	if len(s.Nodes) == 0 {
		return Node{}
	}
	return slices.MaxFunc(s.Nodes, func(a, b Node) int { return cmp.Compare(a.Utilization, b.Utilization) })
}

// BusiestCPU returns the metric cpu: the highest mean of one node, over the run or over the settled period after the
// last step or event. A result of version 1.0 lacks it, and gets the closest figure that it has.
func (s *Strategy) BusiestCPU() CPUUse {
	if s.CPU.Node != "" {
		return s.CPU
	}
	var busiest CPUUse
	if f := s.Accounting.Fault; f != nil {
		busiest = CPUUse{f.BusiestAfter, f.CPUAfter}
	}
	for _, n := range s.Nodes {
		if running := min(1, n.Utilization/(1-n.Down)); n.Down < 1 && running > busiest.Utilization {
			busiest = CPUUse{n.ID, running}
		}
	}
	return busiest
}

// HighestCPU returns the utilization of [Strategy.BusiestCPU], or that at the [Peak] if it is higher.
func (s *Strategy) HighestCPU() float64 {
	return max(s.BusiestCPU().Utilization, cmp.Or(s.Peak, new(Peak)).CPU)
}

// BusiestResource returns the name and the mean utilization of the busiest resource: a node's main thread, cores,
// CPU limit or bandwidth, the clients, the proxy, or the consumers of a queue. The main threads count with
// [Strategy.HighestCPU].
func (s *Strategy) BusiestResource() (name string, utilization float64) {
	consider := func(resource string, u float64) {
		if u > utilization {
			name, utilization = resource, u
		}
	}
	consider("CPU", s.BusiestCPU().Utilization)
	for _, n := range s.Nodes {
		consider("CPU", n.Cores)
		consider("CPU limit", n.Quota)
		consider("bandwidth", max(n.NIC, n.BaselineLoad))
	}
	if s.Peak != nil {
		consider("peak CPU", s.Peak.CPU)
	}
	consider("client CPU", s.Client.Utilization)
	consider("proxy CPU", s.Proxy.UtilizationMax)
	for _, w := range s.Workloads {
		if w.Queue != nil {
			consider("consumers", w.Queue.Utilization)
		}
	}
	return name, utilization
}

// Utilization returns the utilization of [Strategy.BusiestResource].
func (s *Strategy) Utilization() float64 {
	_, utilization := s.BusiestResource()
	return utilization
}

// Utilization levels, from 0 to 1, at which a resource is considered saturated.
const (
	// HighUtilization leaves no headroom. The response time of an M/M/1 queue is then ten times its service time.
	HighUtilization = 0.9
	// FullUtilization leaves no capacity, within the error of a short run.
	FullUtilization = 0.98
)

// LacksHeadroom reports whether [Strategy.BusiestResource] is over 90% busy, so that a little
// more load would saturate it. It returns false for a closed loop, which saturates something by design.
func (s *Strategy) LacksHeadroom() bool {
	return !s.IsClosedLoop() && s.Utilization() > HighUtilization
}

// IsClosedLoop reports whether a significant part of the load is closed loop, so that a
// faster cluster receives more of it. It tests whether throughput exceeds the open-loop
// offered load by more than 20%.
func (s *Strategy) IsClosedLoop() bool { return s.Throughput.Mean > 1.2*s.Offered }

// FirstToFill returns the node whose data will reach maxmemory first, or nil if none will. See
// [Node.MemoryFullS].
func (s *Strategy) FirstToFill() (first *Node) {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.MemoryFullS > 0 && (first == nil || n.MemoryFullS < first.MemoryFullS) {
			first = n
		}
	}
	return first
}

// Unanswered returns the share of operations that failed or, under overload, were still
// queued when the run ended.
func (s *Strategy) Unanswered() float64 {
	if s.Offered == 0 || !s.Overloaded {
		return s.Errors.Rate
	}
	return max(s.Errors.Rate, 1-s.Throughput.Mean/s.Offered)
}

// NoOperations reports whether no operation fell within the measured time, so that the
// strategy's throughput and latency say nothing about the cluster.
func (s *Strategy) NoOperations() bool {
	return s.Offered == 0 && s.Throughput.Mean == 0 && s.Errors.Rate == 0 && !s.Overloaded
}

// Strategy returns the strategy with the given name, or nil if there is none.
func (r *Result) Strategy(name string) *Strategy {
	for i := range r.Strategies {
		if s := &r.Strategies[i]; s.Name == name {
			return s
		}
	}
	return nil
}

// MostlyFails reports whether most operations fail, so that the latency of the others says little.
func (e Errors) MostlyFails() bool { return e.Rate > 0.5 }

// MeasuredSeconds returns the approximate length of the series after the warm-up.
func (s *Series) MeasuredSeconds() float64 {
	return s.Bucket * float64(len(s.Throughput)-s.FirstMeasured)
}

// HasLatency reports whether the overall latency of s is representative: some operations succeed, and no
// workload mostly fails.
func (s *Strategy) HasLatency() bool {
	fails := slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.Errors.MostlyFails() })
	return s.Latency.P99.Mean > 0 && !s.Errors.MostlyFails() && !fails
}

// SeedValues returns the value of a metric in each run of s, or nil if any run lacks it.
func (s *Strategy) SeedValues(key MetricKey) (values []float64) {
	for _, run := range s.Runs {
		v, ok := run.Values[key]
		if !ok {
			return nil
		}
		values = append(values, v)
	}
	return values
}
