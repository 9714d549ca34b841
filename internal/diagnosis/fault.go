package diagnosis

import (
	"slices"

	"hotslot/result"
)

// faultSteps returns the timeline steps that are faults.
func faultSteps(s *result.Strategy) (all []result.Step) {
	kinds := []string{"kill", "host-crash", "pause", "partition", "link-degraded", "replication-cut", "block", "fork"}
	for _, step := range s.Timeline {
		if slices.Contains(kinds, step.Kind) {
			all = append(all, step)
		}
	}
	return all
}
