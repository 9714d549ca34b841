package result

import "time"

// An Observation is what monitoring would show at one point in a run.
type Observation struct {
	Now    time.Duration // simulated time since the start of the run, including the warm-up
	Series Series        // completed buckets only
	Nodes  []NodeCPU     // one entry per node
	Events []RunEvent    // timeline events since the previous observation
}

// A NodeCPU is the main thread utilization of one node over time.
type NodeCPU struct {
	ID  string    // node name, such as "primary 0" or "replica 0.1"
	CPU []float64 // utilization from 0 to 1, for each bucket of the series
}
