package plots

import (
	"fmt"
	"strings"

	"hotslot/internal/text"
	"hotslot/result"
)

// subject returns the start of a sentence about some strategies, with the verb
// in agreement: "a serves", "a and b serve" or "3 of 7 strategies serve".
func subject(names []string, total int, singular, plural string) string {
	switch {
	case len(names) == 1:
		return names[0] + " " + singular
	case len(names) == total && total == 2:
		return "Both strategies " + plural
	case len(names) == total:
		return fmt.Sprintf("All %d strategies %s", total, plural)
	case len(names) == 2:
		return text.List(names) + " " + plural
	}
	return fmt.Sprintf("%d of %d strategies %s", len(names), total, plural)
}

// subtitle returns the title of the scenario, if it has one, followed by the given sentences.
func subtitle(s *result.Scenario, sentences string) string {
	title := strings.TrimSuffix(s.Title, ".")
	if title != "" && !strings.HasSuffix(title, "?") {
		title += "."
	}
	return strings.TrimSpace(title + " " + sentences)
}

// source joins the scenario's file name and further details into a footer.
func source(s *result.Scenario, partial bool, details ...string) string {
	var parts []string
	if partial {
		parts = append(parts, "PARTIAL RESULT (interrupted)")
	}
	for _, part := range append([]string{"Simulated by hotslot", s.File}, details...) {
		if part != "" {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, " · ")
}
