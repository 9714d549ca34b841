package result

import "slices"

// Workload returns the outcome of the named workload, or nil if there is none.
func (s *Strategy) Workload(name string) *Workload {
	if i := slices.IndexFunc(s.Workloads, func(w Workload) bool { return w.Name == name }); i >= 0 {
		return &s.Workloads[i]
	}
	return nil
}

// Utilization returns the mean utilization of the busiest resource: a node's main thread, cores,
// CPU limit or bandwidth, the clients, the proxy, or the consumers of a queue.
func (s *Strategy) Utilization() float64 {
	most := max(s.Client.Utilization, s.Proxy.UtilizationMax)
	for _, n := range s.Nodes {
		most = max(most, n.Utilization, n.Cores, n.Quota, n.NIC, n.BaselineLoad)
	}
	for _, w := range s.Workloads {
		if w.Queue != nil {
			most = max(most, w.Queue.Utilization)
		}
	}
	return most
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
