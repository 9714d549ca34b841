package doubt

import (
	"fmt"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/result"
)

func unsettledStart(e *Evidence, l *Limit) []Finding {
	u := e.Outcome.Unsettled
	if u == nil {
		return nil
	}
	var f Finding
	f.Detail, f.Remedy = describeStart(u)
	if u.EndsWithWarmup() && !u.IsEndless {
		f.UntilS = (u.Warmup() + max(u.Warmup(), e.Settings.Duration)).Seconds()
	}
	if dependsOnStart(e.Outcome, l) {
		return []Finding{f}
	}
	f.Effect = result.Informs
	return findIf(u.Effect != result.CachesStartFull, f)
}

// dependsOnStart reports whether the verdict on l would differ if the runs of s had settled.
func dependsOnStart(s *result.Strategy, l *Limit) bool {
	u, isMissed := s.Unsettled, l.Verdict == result.Fail
	switch {
	case u.Intended || l.Verdict == result.Inconclusive:
		return false
	case u.Effect == result.CachesTooLarge:
		// Fuller caches would hit more often. That excuses a miss only if it relieves the nodes noticeably.
		const noticeable = 0.8
		relieves := u.Late < noticeable*u.Early && s.Accounting.Fault == nil
		return isMissed && (relieves || l.Quantity.Topic == metric.AboutCaching)
	case u.Effect == result.CachesStartFull && isMissed: // The scenario has asked for that start.
		return false
	case l.Settled.Verdict == result.Inconclusive: // A wider confidence interval alone is no reason for doubt.
		value := float64(l.Settled.Value)
		return text.Finite(value) && l.IsExceededBy(value) != isMissed
	}
	return l.Settled.Verdict != l.Verdict
}

// describeStart says how the start of a run shows, and what to do about it.
func describeStart(u *result.Unsettled) (message, remedy string) {
	remedy = fmt.Sprintf(`to leave out the start, set warmup = "%gs"`, u.Warmup().Seconds())
	until := text.Seconds(u.UntilS)
	subject, format := "", text.Rate.Short
	switch u.Effect {
	case result.CachesTooLarge:
		return "the local caches are too large to start full, so they miss too often",
			"simulate fewer client.processes with the same total load"
	case result.CachesStartFull:
		return "the caches start fuller than they stay",
			"to start them as they are in the long run, remove warm = true, prefill or origin.fill_time"
	case result.BuffersFill:
		return "the write buffers start empty, and take " + until + " to fill", remedy
	case result.QueuesFill:
		if u.IsEndless {
			return "jobs arrive faster than their consumers can work, " +
				"so the backlog would be longer in a longer run", ""
		}
		return "the job queues start empty, and their backlog takes about " + until + " to build up",
			fmt.Sprintf(`set warmup and duration to "%gs"`, u.Warmup().Seconds())
	case result.LatencyShifts:
		subject, format = "the mean latency is", text.Micros.Short
	case result.ErrorsShift:
		subject = "operations fail at"
	case result.OriginShifts:
		subject = "the database serves"
	case result.CPUShifts:
		subject, format = "the busiest CPU is at", text.Percent
	}
	return fmt.Sprintf("%s %s until %s into the run, and %s after that",
		subject, format(u.Early), until, format(u.Late)), remedy
}
