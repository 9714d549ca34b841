package reports

import (
	"fmt"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// layoutLines says what has become of the keys that the strategies split or copy.
func layoutLines(rows []*result.Strategy) []doc.Line {
	var all messageGroups
	for _, s := range rows {
		for _, l := range s.Layouts {
			all.add(s.Name, describeLayout(l))
		}
	}
	return all.lines("KEYS")
}

func describeLayout(l result.Layout) string {
	msg := l.First + " to " + l.Last
	if l.IsSpread {
		msg = fmt.Sprintf("%d keys such as %s and %s", l.Parts, l.First, l.Last)
	}
	if l.Slots == 1 {
		msg += ", all in one slot"
	} else if l.Slots > 1 {
		msg += fmt.Sprintf(", in %d slots", l.Slots)
		if l.Crowded > 0 {
			msg += fmt.Sprintf(", with %d on one primary", l.Crowded)
		}
	}
	if len(l.Workloads) > 1 {
		msg += ", used by " + text.List(l.Workloads)
	}
	return text.AsWritten(msg)
}

// keyName returns the name of a key for display.
func keyName(name string) string { return text.Clean(text.AsWritten(name)) }
