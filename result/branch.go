package result

import (
	"cmp"
	"slices"
)

// BranchSchema identifies the JSON format of [Branch].
const BranchSchema = "hotslot.branch/2"

// A Branch is the outcome of checking the scenarios in a working tree, and comparing them with a base commit.
type Branch struct {
	Schema    string           `json:"schema"`
	Base      string           `json:"base,omitempty"` // hash of the commit; empty if there is none
	Scenarios []BranchScenario `json:"scenarios"`      // worst first, after [Branch.Sort]

	BaseIsHead   bool `json:"base_is_head,omitzero"`  // so only uncommitted changes are compared
	WarningsFail bool `json:"warnings_fail,omitzero"` // an obstacle that is only a warning counts as a failure
}

// A BranchScenario is the outcome for one scenario, or for the whole check if File is empty.
type BranchScenario struct {
	File        string    `json:"file,omitempty"`
	Unchanged   bool      `json:"unchanged,omitzero"` // the base has the same file and recordings, so it was only run
	RenamedFrom string    `json:"renamed_from,omitempty"`
	Obstacle    Obstacle  `json:"obstacle,omitempty"`
	Errors      []string  `json:"errors,omitempty"`   // that explain the obstacle
	Outcome     Verdict   `json:"outcome,omitempty"`  // of the SLO and the assertions; empty without a run
	Changes     *Changes  `json:"changes,omitempty"`  // nil unless the scenario was compared
	Approval    *Approval `json:"approval,omitempty"` // nil unless the obstacle is a warning

	Result *Result `json:"-"` // of the working tree's version; nil if it did not run, and after decoding from JSON
}

// An Obstacle is the reason why a scenario was not compared with the base, or not in full.
type Obstacle string

// Values of Obstacle. Those from ScenarioInvalid on are failures.
const (
	ScenarioNew     Obstacle = "new"
	ScenarioDeleted Obstacle = "deleted"       // a warning
	BaseInvalid     Obstacle = "base-invalid"  // a warning
	BaseInvented    Obstacle = "base-invented" // a warning; the earlier version has an [Invented] input
	TestIgnored     Obstacle = "test-ignored"  // a warning; only the earlier version reads the test's recording
	ScenarioInvalid Obstacle = "invalid"
	BaseMissing     Obstacle = "base-missing"
	TestFailed      Obstacle = "test-failed"
	BaseTestFailed  Obstacle = "base-test-failed"
	CheckFailed     Obstacle = "error"
	CheckStopped    Obstacle = "stopped" // by a signal, or by a limit on time or memory
)

// Warns reports whether o is only a warning.
func (o Obstacle) Warns() bool {
	return o == ScenarioDeleted || o == BaseInvalid || o == BaseInvented || o == TestIgnored
}

// Fails reports whether o kept the check from judging a scenario at all.
func (o Obstacle) Fails() bool { return o != "" && o != ScenarioNew && !o.Warns() }

// Warns reports whether the obstacle of s is a warning that is not accepted.
func (s *BranchScenario) Warns() bool {
	return s.Obstacle.Warns() && (s.Approval == nil || s.Approval.State != ApprovalGiven)
}

// Status returns the worst of the statuses of the obstacle, the run and the comparison of s.
func (b *Branch) Status(s *BranchScenario) Status {
	if s.Obstacle.Fails() || s.Warns() && b.WarningsFail {
		return StatusFailed
	}
	if s.Warns() {
		return min(StatusWarned, s.ResultStatus())
	}
	return s.ResultStatus()
}

// ResultStatus returns the status of the comparison or, if there is none, that of the run.
func (s *BranchScenario) ResultStatus() Status {
	switch {
	case s.Changes != nil:
		return s.Changes.Status()
	case s.Outcome == "" || s.Outcome == Pass:
		return StatusPassed
	}
	return Miss{Verdict: s.Outcome, IsNew: !s.Unchanged}.Status()
}

// Sort orders the changed scenarios from worst to best, and then the others. A warning that counts as a failure
// comes after the real ones, and a change that was accepted before one that had no effect.
func (b *Branch) Sort() {
	rank := func(s *BranchScenario) int {
		c, status := cmp.Or(s.Changes, &Changes{}), b.Status(s)
		hasFailure := s.Changes == nil && s.ResultStatus() == StatusFailed ||
			slices.ContainsFunc(c.Strategies, func(c StrategyChanges) bool { return c.Fails() })
		return slices.Index([]bool{
			s.Obstacle.Fails(),
			hasFailure,
			status == StatusFailed,
			status == StatusInconclusive,
			status == StatusWarned,
			s.Approval != nil || len(c.Approvals) > 0,
			!s.Unchanged && status == StatusStillFailing,
			!s.Unchanged,
			status == StatusStillFailing,
			true,
		}, true)
	}
	slices.SortStableFunc(b.Scenarios, func(x, y BranchScenario) int { return cmp.Compare(rank(&x), rank(&y)) })
}

// IsPartial reports whether the check was stopped before it had judged every scenario.
func (b *Branch) IsPartial() bool {
	return slices.ContainsFunc(b.Scenarios, func(s BranchScenario) bool { return s.Obstacle == CheckStopped })
}
