//go:build !js

package cli

import (
	"context"
	"strings"

	"hotslot/internal/validation"
)

// verbs returns all verbs of the command.
func (m *Main) verbs() []*verb {
	return []*verb{m.runVerb(), m.withBudget(m.capacityVerb()), m.withBudget(m.adviseVerb()),
		m.withBudget(m.compareVerb()), m.reportVerb(), m.traceVerb(), m.learnVerb(),
		m.checkVerb(), m.listVerb(), m.planVerb(), m.importVerb(), m.slotVerb(), m.tagsVerb(), m.completionVerb(), m.completeVerb(), m.engineVerb(),
		m.initVerb(), m.mergeVerb(),
		{name: "validate", short: "Compare the simulator with measurements of real servers", instead: "simulate validate",
			run: func(ctx context.Context, words []string) error {
				return exit(validation.Command(ctx, words, m.Stdout, m.Stderr, nil))
			}},
		{name: "swarm", short: "Fuzz the simulator", instead: "go run ./internal/cmd/swarm",
			run: func(_ context.Context, words []string) error {
				return m.fail(misuse("swarm is a command of its own. In the source tree, run: go run ./internal/cmd/swarm " + strings.Join(words, " ")))
			}}}
}
