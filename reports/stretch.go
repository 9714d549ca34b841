package reports

import (
	"fmt"
	"slices"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

const projectedLabel = "PROJECTED"

// LocateStretch returns a phrase for the point in some work at which s begins, such as "at the end of grow".
func LocateStretch(s *result.Stretch) string {
	if s.Part == result.LastPart {
		return "at the end of " + s.Of.Name
	}
	return fmt.Sprintf("%.0f%% into %s", 100*s.Done, s.Of.Name)
}

// describeStretch is like [LocateStretch], but adds what is unusual about s.
func describeStretch(s *result.Stretch) string {
	return LocateStretch(s) + map[result.WorkPart]string{
		result.BigKeyPart:     ", at the key " + keyName(s.Key),
		result.HotSlotPart:    ", when a hot slot moves",
		result.FullTargetPart: ", when a node is fullest",
	}[s.Part]
}

// projectedLines names the work that was not simulated as a whole, and says which part of it the figures describe.
func projectedLines(rows []*result.Strategy) (lines []doc.Line) {
	var names, after []string
	var worst messageGroups
	for _, s := range rows {
		names = append(names, s.ProjectedWork()...)
		if s.HasProjectedMigration() && s.CPUAfterMigration >= minNotableShare {
			cpu := text.Percent(s.CPUAfterMigration) + " CPU"
			if len(rows) > 1 {
				cpu += " with " + s.Name
			}
			after = append(after, cpu)
		}
		if s.Stretch != nil {
			worst.add(s.Name, "the figures are those of the worst stretch, "+describeStretch(s.Stretch))
		}
	}
	if names == nil {
		return worst.lines(projectedLabel)
	}
	slices.Sort(names)
	msg := "Stretches of " + text.List(slices.Compact(names)) +
		" were simulated, and the total time is projected. Charts and counts cover one stretch."
	if after != nil {
		msg += " Afterward, the busiest node is at " + text.List(after) + "."
	}
	return append([]doc.Line{line(projectedLabel, msg)}, worst.lines("")...)
}

// describeAftermath returns a sentence, with a leading space, about the state that s reaches by moving slots. It
// returns "" if base moves slots too, because the question is then about the migration itself.
func describeAftermath(s, base *result.Strategy) string {
	if s.P99AfterMigration == 0 || s.HasProjectedMigration() || len(base.Migrations) > 0 {
		return ""
	}
	return fmt.Sprintf(" After the migration, the busiest node settles at %s CPU, and the P99 latency at %s.",
		text.Percent(s.CPUAfterMigration), formatLatency(s.P99AfterMigration))
}
