package main

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"hotslot/internal/rule"
	"hotslot/reports"
	"hotslot/result"
)

// CheckDiagnosis is a [Check] of the first line of the verdict. For a case with faults, the line
// must come from one of a fault's rules and name all of that fault's culprits. For a healthy case,
// there must be no problem. The line must never name a decoy.
func CheckDiagnosis(_ context.Context, c *Case) (Grade, error) {
	lines, err := verdict(c.Result)
	if err != nil {
		return Grade{}, err
	}
	cause := c.Result.Strategies[0].Cause()
	miss := c.judge(cause, lines[0])
	if miss != "" && cause != nil {
		lines = append(lines, fmt.Sprintf("(%s, %v: %v)", cause.Rule, cause.Severity, cause.Subjects))
	}
	notFound := cause != nil && cause.Rule == rule.Unknown
	return Grade{Miss: miss, Answer: strings.Join(lines, "\n    "), NotFound: notFound}, nil
}

// CheckVerdict is a stricter [Check] of the whole verdict. Besides a right first line, it requires
// that the culprits of every fault are named, and that no further cause is a decoy.
func CheckVerdict(ctx context.Context, c *Case) (Grade, error) {
	g, err := CheckDiagnosis(ctx, c)
	if err != nil || g.Miss != "" {
		return g, err
	}
	for line := range strings.Lines(g.Answer) {
		if strings.HasPrefix(line, "    ALSO") &&
			slices.ContainsFunc(c.Decoys, func(s Subject) bool { return s.isIn(line) }) {
			g.Miss = blamesDecoy
		}
	}
	for _, f := range c.Faults {
		for _, culprit := range f.Culprits {
			if !slices.ContainsFunc(culprit, func(s Subject) bool { return s.isIn(g.Answer) }) {
				g.Miss = "leaves out " + f.Kind
			}
		}
	}
	return g, nil
}

const blamesDecoy = "blames a decoy"

// judge returns what is wrong with a leading diagnostic, which may be nil, and the first line of
// the verdict. It returns "" if they are right.
func (c *Case) judge(cause *result.Diagnostic, line string) string {
	for _, decoy := range c.Decoys {
		if decoy.isSubjectOf(cause) || decoy.isIn(line) {
			return blamesDecoy
		}
	}
	isProblem := cause != nil && cause.Severity >= result.Warning
	switch {
	case len(c.Faults) == 0 && (isProblem || strings.HasPrefix(line, "PROBLEM")):
		return "finds a problem"
	case len(c.Faults) == 0:
		return ""
	case !isProblem:
		return "finds no cause"
	}
	miss := fmt.Sprintf("leads with %s", cause.Rule)
	for _, f := range c.Faults {
		if !slices.Contains(f.Rules, string(cause.Rule)) {
			continue
		}
		i := slices.IndexFunc(f.Culprits, func(culprit Culprit) bool {
			return !slices.ContainsFunc(culprit, func(s Subject) bool { return s.isSubjectOf(cause) && s.isIn(line) })
		})
		if i < 0 {
			return ""
		}
		miss = "does not name " + f.Culprits[i].String()
	}
	return miss
}

// isSubjectOf reports whether d, which may be nil, lists s among its subjects.
func (s Subject) isSubjectOf(d *result.Diagnostic) bool {
	return slices.ContainsFunc(d.Refs(result.RefKind(s.Kind)), func(r result.Ref) bool { return r.Name == s.Name })
}

// isIn reports whether a sentence contains the subject's whole name, possibly capitalized.
func (s Subject) isIn(sentence string) bool {
	first := "(?i:" + regexp.QuoteMeta(s.Name[:1]) + ")"
	return regexp.MustCompile(`(^|\W)` + first + regexp.QuoteMeta(s.Name[1:]) + `(\W|$)`).MatchString(sentence)
}

var verdictLabel = regexp.MustCompile(`^(PROBLEM|FINDING|FAULT|RESULT) `)

// verdict returns the labeled lines at the top of the text report, each unwrapped. There is at
// least one.
func verdict(r *result.Result) (lines []string, err error) {
	var report strings.Builder
	if err := reports.Text(&report, r, reports.Style{}); err != nil {
		return nil, err
	}
	for paragraph := range strings.SplitSeq(report.String(), "\n\n") {
		if !verdictLabel.MatchString(paragraph) {
			continue
		}
		for line := range strings.Lines(paragraph) {
			if strings.HasPrefix(line, "SLO ") {
				break // It only repeats the scenario.
			}
			if words := strings.Join(strings.Fields(line), " "); line[0] == ' ' {
				lines[len(lines)-1] += " " + words
			} else {
				lines = append(lines, words)
			}
		}
		return lines, nil
	}
	return nil, fmt.Errorf("the report has no verdict:\n%s", &report)
}
