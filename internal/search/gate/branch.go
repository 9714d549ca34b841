package gate

import (
	"slices"

	"hotslot/internal/text"
	"hotslot/result"
)

// obstacleSizes has a row for each obstacle that is a warning.
var obstacleSizes = map[result.Obstacle]size{
	result.ScenarioDeleted: {words: "no longer checked"},
	result.BaseInvalid:     {words: "not compared with the base"},
	result.BaseInvented:    {words: "not compared with the base"},
	result.TestIgnored:     {words: "the test is not compared"},
}

// ApproveObstacles gives an approval to each scenario in b whose obstacle is a warning. The maps hold the accept lines
// of all scenarios together, because a deleted scenario has no file of its own to put one in.
func ApproveObstacles(b *result.Branch, before, after map[string]string) {
	lines := acceptLines{before, after}
	for i := range b.Scenarios {
		s := &b.Scenarios[i]
		if !s.Obstacle.Warns() {
			continue
		}
		name := text.Clean(string(s.Obstacle) + " " + s.File)
		a := lines.approval(change{name: name, size: obstacleSizes[s.Obstacle]})
		a.IsWarning = true
		s.Approval = &a
		for _, other := range b.Scenarios {
			if c := other.Changes; c != nil {
				c.UnusedApprovals = slices.DeleteFunc(
					c.UnusedApprovals,
					func(name string) bool { return name == a.Name },
				)
			}
		}
	}
}
