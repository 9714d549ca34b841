package result

import "slices"

// A Bench compares runs of a scenario on a real cluster with simulated ones.
type Bench struct {
	Scenario   Scenario        `json:"scenario"`
	Model      Model           `json:"model"`
	Server     string          `json:"server"` // product and version of the real nodes, such as "valkey 9.0.1"
	Strategies []BenchStrategy `json:"strategies"`
	Partial    bool            `json:"partial"`           // not all planned runs were measured and simulated
	Workload   string          `json:"workload,omitzero"` // the workload that P50 and P99 describe; "" for all
	BenchScope
}

// A BenchScope says how both the real and the simulated runs differ from the scenario.
type BenchScope struct {
	OtherNodes bool            `json:"other_nodes,omitzero"` // the real nodes replace those that the scenario describes
	Skipped    []BenchOmission `json:"skipped,omitempty"`    // strategies
	LeftOut    []BenchOmission `json:"left_out,omitempty"`   // settings and workloads, by path
}

// A BenchOmission is a part of a scenario that cannot run on real servers.
type BenchOmission struct {
	Name   string `json:"name"`
	Reason string `json:"reason,omitzero"` // with a way to proceed; "" for a setting that is not implemented
}

// A BenchStrategy holds the loads at which one strategy was measured, in rising order.
type BenchStrategy struct {
	Name  string      `json:"name"`
	Loads []BenchLoad `json:"loads"`
}

// A BenchLoad holds the runs at one load, one for each seed.
type BenchLoad struct {
	Factor    float64   `json:"factor"`    // relative to the scenario's load
	Measured  BenchRuns `json:"measured"`  // never empty
	Simulated BenchRuns `json:"simulated"` // may be empty in a partial result
}

// A BenchRun is the outcome of one real or simulated run. Latencies count from the time at which an
// operation was due, and cover the operations that finished in the measurement window.
type BenchRun struct {
	Offered    float64 `json:"offered_load"` // operations that were due per second
	Throughput float64 `json:"throughput"`   // operations that finished per second
	P50        float64 `json:"p50_us"`
	P99        float64 `json:"p99_us"`
	CPU        float64 `json:"cpu"` // utilization of the busiest main thread
	// JobTime is the longest time from the start of a burst to one of its replies, or 0 if there is no burst.
	JobTime float64 `json:"job_time_us,omitzero"`

	// Lag is the P99 of the time by which the load generator started operations late, apart from waiting
	// for a connection. RoundTrip is the P99 of the time from sending to the reply. Both are 0 in a simulation.
	Lag       float64 `json:"generator_lag_p99_us,omitzero"`
	RoundTrip float64 `json:"round_trip_p99_us,omitzero"`
}

// GeneratorFellBehind reports whether the generator's lag exceeds both a millisecond and half of the round trip.
// Such a run says little about the servers.
func (r BenchRun) GeneratorFellBehind() bool { return r.Lag > max(1000, r.RoundTrip/2) }

// KeepsUp reports whether at least 95% of the offered operations completed. Otherwise a measured latency leaves out
// the slowest ones, which a simulated latency includes.
func (r BenchRun) KeepsUp() bool { return r.Throughput >= 0.95*r.Offered }

// BenchRuns are repetitions of a run.
type BenchRuns []BenchRun

// Quantile returns the p-quantile of each field, for p from 0 to 1, interpolated between runs.
// It returns zeros if there are no runs.
func (runs BenchRuns) Quantile(p float64) BenchRun {
	if len(runs) == 0 {
		return BenchRun{}
	}
	position := p * float64(len(runs)-1)
	below := int(position)
	of := func(field func(BenchRun) float64) float64 {
		var values []float64
		for _, r := range runs {
			values = append(values, field(r))
		}
		slices.Sort(values)
		return values[below] + (position-float64(below))*(values[min(below+1, len(runs)-1)]-values[below])
	}
	return BenchRun{
		Offered:    of(func(r BenchRun) float64 { return r.Offered }),
		Throughput: of(func(r BenchRun) float64 { return r.Throughput }),
		P50:        of(func(r BenchRun) float64 { return r.P50 }),
		P99:        of(func(r BenchRun) float64 { return r.P99 }),
		CPU:        of(func(r BenchRun) float64 { return r.CPU }),
		JobTime:    of(func(r BenchRun) float64 { return r.JobTime }),
		Lag:        of(func(r BenchRun) float64 { return r.Lag }),
		RoundTrip:  of(func(r BenchRun) float64 { return r.RoundTrip }),
	}
}

// Median returns the median of each field.
func (runs BenchRuns) Median() BenchRun { return runs.Quantile(0.5) }
