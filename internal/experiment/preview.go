package experiment

import (
	"math"
	"slices"
	"time"

	"hotslot/internal/scenario"
)

// Preview changes a scenario so that it has an n-th of the operations, for a first answer while somebody waits. If
// the nodes' CPU is all that can run out, the whole run goes in slow motion, and Preview returns n. Else the run ends
// early, and it returns 1.
func Preview(s *scenario.Scenario, n float64) (slower float64) {
	s.Thresholds = nil // which are about the whole run
	if slices.ContainsFunc(s.Strategies, func(s scenario.Strategy) bool { return !scales(&s.Settings) }) {
		for i := range s.Strategies {
			to := &s.Strategies[i].Settings
			to.Warmup = time.Duration(float64(to.Warmup) / n)
			to.Duration = time.Duration(math.Ceil(float64(to.Duration) / n))
		}
		return 1
	}
	for i := range s.Strategies {
		to := &s.Strategies[i].Settings
		*to = to.Times(1 / n)
		to.Node.SlowDown(n)
	}
	return n
}

// scales reports whether fewer commands that each take longer give the same picture. They do not fill memory or links
// as fast, they miss caches more often, and a long command would block for longer.
func scales(s *scenario.Settings) bool {
	return s.Node.Maxmemory == 0 && s.Network.NodeBandwidth == 0 && s.Network.ClientBandwidth == 0 &&
		s.Proxy.Pods == 0 && s.Origin.Servers == 0 && s.Client.Cache.Entries == 0 &&
		s.Client.CPUPerCommand.Mean() == 0 &&
		!slices.ContainsFunc(s.Workloads, func(w scenario.Workload) bool {
			return w.Rate == 0 || w.Elements > 0 || w.BufferEvery > 0 || w.Size > 1
		})
}
