package diagnosis

import (
	"slices"

	"hotslot/result"
)

// failedResyncs returns the number of full resynchronizations in the first run that no fault or
// failover accounts for, because they repeat an earlier one of the same replica.
func failedResyncs(s *result.Strategy) (n int) {
	started, faults := map[string]bool{}, faultSteps(s)
	for _, step := range s.Timeline {
		switch {
		case step.Kind == "full-resync":
			if n += step.Times - max(1, step.Nodes); started[step.Node] {
				n++
			}
			started[step.Node] = true
		case step.Kind != "fork" && slices.ContainsFunc(faults, func(f result.Step) bool { return f.Seconds == step.Seconds && f.Kind == step.Kind }):
			clear(started)
		}
	}
	return n
}
