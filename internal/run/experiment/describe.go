package experiment

import (
	"hotslot/internal/scenario"
	"hotslot/result"
)

// Describe returns the header of a result for s: which file it is, and a summary of the
// cluster that the given settings simulate.
func Describe(s *scenario.Scenario, settings *scenario.Settings) (result.Scenario, result.Model) {
	return scenarioOf(s), modelOf(s.Calibration, settings)
}
