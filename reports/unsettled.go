package reports

import (
	"fmt"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// unsettledLines says which strategies are still affected by the start of their runs.
func unsettledLines(r *result.Result) []doc.Line {
	var all messageGroups
	for _, s := range r.Ordered() {
		if u := s.Unsettled; u != nil && (u.Effect != result.CachesStartFull || s.SLO.DependsOnStart()) {
			all.add(s.Name, describeUnsettled(u))
		}
	}
	lines := all.lines("UNSETTLED")
	return lines[:min(maxFurtherLines, len(lines))]
}

// describeUnsettled returns a clause that says how the start shows, followed by what to do about it.
func describeUnsettled(u *result.Unsettled) string {
	const remedy = `To leave out the start, set warmup = "%gs"`
	subject, format := "", text.Rate.Short
	switch u.Effect {
	case result.CachesTooLarge:
		return "the local caches are too large to start full, so they miss too often. " +
			"Simulate fewer client.processes with the same total load"
	case result.CachesStartFull:
		return "the caches start fuller than they stay. " +
			"To start them as they are in the long run, remove warm = true, prefill or origin.fill_time"
	case result.BuffersFill:
		return fmt.Sprintf(`the write buffers start empty, and take %s to fill. `+remedy,
			text.Seconds(u.UntilS), u.Warmup().Seconds())
	case result.QueuesFill:
		if u.IsEndless {
			return "jobs arrive faster than their consumers can work, so the backlog would be longer in a longer run"
		}
		return fmt.Sprintf(`the job queues start empty, and their backlog takes about %s to build up. `+
			`Set warmup and duration to "%gs"`, text.Seconds(u.UntilS), u.Warmup().Seconds())
	case result.LatencyShifts:
		subject, format = "the mean latency is", text.Micros.Short
	case result.ErrorsShift:
		subject = "operations fail at"
	case result.OriginShifts:
		subject = "the database serves"
	case result.CPUShifts:
		subject, format = "the busiest CPU is at", text.Percent
	}
	return fmt.Sprintf(`%s %s until %s into the run, and %s after that. `+remedy,
		subject, format(u.Early), text.Seconds(u.UntilS), format(u.Late), u.Warmup().Seconds())
}
