package measurement

import (
	"fmt"
	"slices"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
)

// skippedEvents finds events of the scenario that never happened. Events that wait for a skipped event are left out.
func (m *Run) skippedEvents() []result.Finding {
	var found []result.Finding
	for i, at := range m.cl.Timeline.Began {
		if at != sim.Never || m.cl.Config.Events[i].Again {
			continue
		}
		if why := m.whySkipped(&m.cl.Config.Events[i].When); why != "" {
			name := m.cl.Config.Events[i].Name
			found = append(found, finding("missed-event", "event "+name, 1, "event %s never happened: %s", name, why))
		}
	}
	return fewOfEach(found)
}

// refusedCommands finds commands of operators that a node refused.
func (m *Run) refusedCommands() []result.Finding {
	var found []result.Finding
	for _, e := range m.cl.Timeline.Events {
		if e.Kind == wire.EventRefused {
			name := m.nameOf(e.Node)
			found = append(found, finding("refused-order", name, 1, "%s refused a command: %s", name, refusalOf(e,
				m.nameOf(e.About))))
		}
	}
	return fewOfEach(found)
}

// whySkipped returns why an event did not happen; "" if it was not meant to.
func (m *Run) whySkipped(w *fault.When) string {
	const late = "it was due when the run was over"
	happened := func(name string) (is, did bool) {
		i := slices.IndexFunc(m.cl.Config.Events, func(e fault.Event) bool { return e.Name == name })
		return i >= 0, i >= 0 && m.cl.Timeline.Began[i] != sim.Never
	}
	switch {
	case w.Rule != nil && w.At == 0:
		return "its rule never held"
	case w.Rule != nil:
		return "its rule never held, or too late for its delay"
	case w.At == sim.Never:
		return ""
	case w.After == "":
		return late
	}
	if is, did := happened(w.After); did {
		return late
	} else if is {
		return ""
	}
	from := sim.Time(0)
	if w.AfterEvent != "" {
		if _, did := happened(w.AfterEvent); !did {
			return ""
		}
		from, _ = m.instant(w.AfterEvent)
	}
	kind, _ := wire.ParseEventKind(w.After)
	if _, did := m.cl.Timeline.First(kind, from); did {
		return late
	}
	return fmt.Sprintf("it waited for %q, which never came", w.After)
}
