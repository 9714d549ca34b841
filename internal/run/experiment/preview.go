package experiment

import (
	"math"
	"slices"
	"time"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
)

// Preview modifies s to have about 1/n of its operations, for a quick first answer in
// interactive use, and removes its thresholds.
//
// If node CPU is the only resource that can saturate, Preview divides both the load and
// the CPU speed by n and returns n. Otherwise it shortens the run and returns 1.
func Preview(s *scenario.Scenario, n float64) (slower float64) {
	// The scenario's own thresholds apply only to the full run.
	s.Assertions = nil
	s.SLO = slices.DeleteFunc(slices.Clone(s.SLO), func(t threshold.Threshold) bool { return !t.IsDefault })
	if slices.ContainsFunc(s.Strategies, func(s scenario.Strategy) bool { return !canRunInSlowMotion(&s.Settings) }) {
		for i := range s.Strategies {
			to := &s.Strategies[i].Settings
			to.Warmup = time.Duration(float64(to.Warmup) / n)
			to.Duration = time.Duration(math.Ceil(float64(to.Duration) / n))
		}
		return 1
	}
	for i := range s.Strategies {
		to := &s.Strategies[i].Settings
		*to = to.ScaleLoad(1 / n)
		to.Node.SlowDown(n)
	}
	return n
}

// canRunInSlowMotion reports whether fewer but slower commands give the same result. They do not if
// memory, bandwidth or caches matter, because those would fill more slowly, or if slow
// commands would block for longer. A CPU limit would throttle more often, because the work
// in each period would vary more, and time slices would not slow down with the commands.
func canRunInSlowMotion(s *scenario.Settings) bool {
	return s.Node.Maxmemory == 0 && s.Network.NodeBandwidth == 0 && s.Network.ClientBandwidth == 0 &&
		s.Node.CPULimit == 0 && (s.Cluster.Cores == 0 || s.Node.IOThreads == 1) &&
		s.Proxy.Pods == 0 && s.Origin.Concurrency == 0 && !s.CachesValues() &&
		s.Client.CPUPerCommand.Mean() == 0 &&
		!slices.ContainsFunc(s.Workloads, func(w scenario.Workload) bool {
			return w.Rate == 0 || w.Elements > 0 || w.FlushInterval > 0 || w.Size > 1 || w.ConsumerProtocol() != nil
		})
}
