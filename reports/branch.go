package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// Branch returns the comment on a pull request: a report on each changed scenario in the order of b, and one line
// for the others. The first line is therefore the verdict on all of them. There must be at least one.
func Branch(b *result.Branch) *doc.Document {
	d := branchScenario(b, &b.Scenarios[0])
	if b.Base != "" {
		d.Subtitle = strings.TrimPrefix(fmt.Sprintf("%s · base %.10s", d.Subtitle, b.Base), " · ")
	}
	if b.BaseIsHead && b.Scenarios[0].Unchanged { // Otherwise the verdict is about an uncommitted change.
		d.Add(doc.Block{Lines: []doc.Line{line("NOTE", "the base is HEAD itself, so only uncommitted changes are "+
			"compared. To judge a commit that is already merged by its SLO, use --base none.")}})
	}
	var unchanged []string
	for i := range b.Scenarios {
		switch s := &b.Scenarios[i]; {
		case s.Unchanged && s.Outcome != result.Pass:
			unchanged = append(unchanged, s.File+" ("+strings.ToLower(stillLead(s.Outcome))+")")
		case s.Unchanged:
			unchanged = append(unchanged, s.File)
		case i > 0:
			d.Add(doc.Block{Nested: branchScenario(b, s)})
		}
	}
	if unchanged != nil {
		d.Add(doc.Block{Paragraph: doc.Line{Text: "Not changed: " + text.List(unchanged) + "."}})
	}
	return d
}

// obstacleTexts describes the obstacles that are failures or warnings.
var obstacleTexts = map[result.Obstacle]string{
	result.ScenarioDeleted: "a scenario was deleted, or no longer matches the patterns, so it is no longer checked",
	result.BaseInvalid:     "the base version of this scenario is invalid, so regressions are not checked",
	result.BaseInvented:    "the base version of this scenario has an invented load, so regressions are not checked",
	result.TestIgnored:     "the scenario no longer reads the recording, so changes to the code are not checked",
	result.ScenarioInvalid: "a scenario is invalid",
	result.BaseMissing:     "the base commit could not be found",
	result.TestFailed:      "the test of this change could not be recorded",
	result.BaseTestFailed:  "the test of the base could not be recorded",
	result.CheckFailed:     "the check could not be completed",
	result.CheckStopped:    "the check was stopped before it finished",
}

// branchScenario returns the report on one scenario. Its title is the worst that the obstacle, the run or the
// comparison has to say.
func branchScenario(b *result.Branch, s *result.BranchScenario) *doc.Document {
	d := &doc.Document{Subtitle: s.File}
	var r *result.Result
	if s.Result != nil {
		r = result.Rounded(s.Result)
	}
	switch {
	case s.Changes != nil:
		d = Changes(s.Changes)
	case s.Unchanged && s.Outcome == result.Pass:
		return &doc.Document{Title: "Passed: no regression, because nothing that is simulated has changed"}
	case s.Unchanged:
		return &doc.Document{Title: stillLead(s.Outcome) + ": in " + s.File + ", " + FailureReason(r) +
			", as in the base"}
	case r != nil:
		d.Title, d.Blocks = runStatus(r), summary(r, false)
		d.Subtitle = strings.TrimPrefix(r.Scenario.Title+" · "+s.File, " · ")
	}
	if s.Changes == nil && s.ResultStatus() == result.StatusPassed && lacksBase(b) {
		d.Title = "Not compared, but the scenario's own limits are met"
	}
	if s.RenamedFrom != "" {
		d.Subtitle += " · renamed from " + s.RenamedFrom
	}
	var problems doc.Block
	switch obstacle := obstacleTexts[s.Obstacle]; {
	case s.Obstacle == result.ScenarioNew:
		d.Subtitle += " · not compared, because the base does not have this file"
	case s.Obstacle.Fails():
		d.Title = "Failed: " + obstacle
	case s.Obstacle.Warns() && !s.Warns():
		d.Title = cmp.Or(d.Title, "Passed")
		problems.Add("ACCEPTED", obstacle+".")
	case s.Obstacle.Warns() && s.ResultStatus() <= b.Status(s):
		problems.Add("WARNING", obstacle+".")
	case s.Obstacle.Warns() && b.WarningsFail:
		d.Title = "Failed: " + obstacle + warningsFail
	case s.Obstacle.Warns():
		d.Title = "Passed with 1 warning: " + obstacle
	}
	const maxErrors = 10
	for i, message := range s.Errors {
		if i == maxErrors {
			problems.Items = append(problems.Items, doc.Line{Text: text.Plural(len(s.Errors)-i, "more error")})
			break
		}
		problems.Items = append(problems.Items, doc.Line{Text: message})
	}
	d.Blocks = slices.Insert(d.Blocks, 0, problems)
	if s.Warns() && b.WarningsFail && s.Approval != nil {
		d.Add(
			doc.Block{Paragraph: doc.Line{Text: "If this is intended, add to the top of any scenario that is checked:"},
				Code: s.Approval.Line + "\n", Language: "toml"},
		)
	}
	return d
}

// lacksBase reports whether b was meant to be compared with a base that turned out to be unusable.
func lacksBase(b *result.Branch) bool {
	return slices.ContainsFunc(b.Scenarios, func(s result.BranchScenario) bool {
		return s.Obstacle == result.BaseMissing || s.Obstacle == result.BaseTestFailed
	})
}

// GitHubBranch writes the GitHub Actions annotations for the scenarios in b that block the change.
func GitHubBranch(w io.Writer, b *result.Branch) (err error) {
	for _, s := range b.Scenarios {
		if s.Changes != nil {
			err = cmp.Or(err, GitHubChanges(w, s.File, s.Changes))
		} else if s.Result != nil && s.ResultStatus().Blocks() {
			err = cmp.Or(err, GitHub(w, s.File, s.Result))
		}
	}
	return err
}
