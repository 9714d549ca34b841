package plots

import (
	"strings"

	"hotslot/result"
)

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
