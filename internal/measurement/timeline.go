package measurement

import (
	"slices"
	"strings"
	"time"

	"hotslot/result"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// numbersOf returns the numbers of an event.
func numbersOf(e wire.Event) []result.Count {
	names := strings.Fields(kinds[e.Kind].numbers)
	if len(names) == 0 {
		return nil
	}
	if e.Kind == wire.EventVoteRefused && e.Reason != wire.StaleSlots {
		names = names[:1] // the others were not looked at
	}
	numbers := make([]result.Count, 0, len(names))
	for i, name := range names {
		if name != "_" {
			numbers = append(numbers, result.Count{Name: name, Value: [...]int64{e.A, e.B, e.C}[i]})
		}
	}
	return numbers
}

// Lines returns the timeline of the run.
func (m *Run) Lines() []result.Line {
	lines := make([]result.Line, 0, len(m.cl.Timeline.Events))
	for _, e := range m.cl.Timeline.Events {
		l := result.Line{Seed: m.cl.Seed, Strategy: m.strategy, Micros: int64(e.At / 1000), Kind: e.Kind.String(),
			Node: m.nameOf(e.Node), About: m.nameOf(e.About), Event: m.eventOf(e), Reason: e.Reason.String(),
			Numbers: numbersOf(e)}
		switch {
		case e.Kind == wire.EventRefused:
			l.Reason = refusalOf(e, l.About)
		case e.Kind == wire.EventBlock && e.B != wire.BlockedByScenario:
			l.Reason = blockedBy(m.cl, e.B, wire.Key(e.C))
		}
		lines = append(lines, l)
	}
	return lines
}

// eventOf returns the event of the scenario that caused a partition, a blocked thread or a migration.
func (m *Run) eventOf(e wire.Event) string {
	switch e.Kind {
	case wire.EventPartition, wire.EventHeal, wire.EventLinkChange:
		return m.cl.Config.Events[e.A].Name
	case wire.EventBlock, wire.EventFork:
		if e.B != 0 {
			return "" // commands did it
		}
		for i, nodes := range m.cl.Timeline.Targets {
			event := &m.cl.Config.Events[i]
			if m.cl.Timeline.Began[i] == e.At && event.Length == time.Duration(e.A) &&
				slices.Contains(nodes, int(e.Node)) {
				return event.Name
			}
		}
	case wire.EventMigrationStarted:
		return m.cl.Config.Events[e.B].Name
	case wire.EventMigrationDone, wire.EventMigrationFailed:
		return m.cl.Config.Events[e.C].Name
	}
	return ""
}

// nameOf returns a node's name; "" for none.
func (m *Run) nameOf(node slots.Owner) string { return nodeName(m.cl, node) }
