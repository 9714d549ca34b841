package reports

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"hotslot/internal/text"
	"hotslot/result"
)

// JUnit writes results as JUnit XML, with a test suite for each scenario and a test case
// for each strategy and assertion. Inconclusive ones are reported as skipped, and an
// interrupted run as an error. Timings are omitted so that the output is reproducible.
func JUnit(w io.Writer, results ...*result.Result) error {
	var suites []junitSuite
	for _, r := range results {
		suites = append(suites, newSuite(result.Rounded(r)))
	}
	return writeSuites(w, suites...)
}

// JUnitBranch writes the check of a branch as JUnit XML, with a test case for each scenario. A case fails if it blocks
// the change, and its message is the first line of its report.
func JUnitBranch(w io.Writer, b *result.Branch) error {
	suite := junitSuite{Name: "hotslot", Tests: len(b.Scenarios)}
	for i := range b.Scenarios {
		s := &b.Scenarios[i]
		c := junitCase{Class: suite.Name, Name: text.Clean(cmp.Or(s.File, "check"))}
		if verdict := text.Clean(branchScenario(b, s).Title); b.Status(s).Blocks() {
			c.Failure = &junitMessage{verdict}
			suite.Failures++
		} else {
			c.Output = verdict
		}
		suite.Cases = append(suite.Cases, c)
	}
	return writeSuites(w, suite)
}

func writeSuites(w io.Writer, suites ...junitSuite) error {
	all := junitSuites{Name: "hotslot"}
	for _, s := range suites {
		all.Tests += s.Tests
		all.Failures += s.Failures
		all.Errors += s.Errors
		all.Skipped += s.Skipped
		all.Suites = append(all.Suites, s)
	}
	body, err := xml.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text.Defuse(string(body)))
	return err
}

type junitSuites struct {
	XMLName  xml.Name     `xml:"testsuites"`
	Name     string       `xml:"name,attr"`
	Tests    int          `xml:"tests,attr"`
	Failures int          `xml:"failures,attr"`
	Errors   int          `xml:"errors,attr"`
	Skipped  int          `xml:"skipped,attr"`
	Suites   []junitSuite `xml:"testsuite"`
}

type junitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Skipped  int         `xml:"skipped,attr"`
	Cases    []junitCase `xml:"testcase"`
	Output   string      `xml:"system-out,omitempty"` // the verdict
}

type junitCase struct {
	Class   string        `xml:"classname,attr"`
	Name    string        `xml:"name,attr"`
	Error   *junitMessage `xml:"error"`
	Failure *junitMessage `xml:"failure"`
	Skipped *junitMessage `xml:"skipped"`
	Output  string        `xml:"system-out,omitempty"`
}

type junitMessage struct {
	Message string `xml:"message,attr"`
}

// newSuite converts a result to a test suite.
func newSuite(r *result.Result) junitSuite {
	s := junitSuite{Name: text.Clean(title(r))}
	if r.Partial {
		s.Errors++
		s.Cases = append(s.Cases, junitCase{
			Class: s.Name,
			Name:  "all runs finish",
			Error: &junitMessage{partialWarning(r)},
		})
	}
	for _, l := range answer(r) {
		s.Output += strings.TrimSpace(text.Clean(l.Label+" "+l.Text)) + "\n"
	}
	for _, check := range checks(r) {
		c := junitCase{Class: check.strategy, Name: check.name}
		switch check.outcome {
		case result.Fail:
			c.Failure = &junitMessage{check.message()}
			s.Failures++
		case result.Inconclusive:
			c.Skipped = &junitMessage{check.message()}
			s.Skipped++
		default:
			c.Output = check.message()
		}
		s.Cases = append(s.Cases, c)
	}
	s.Tests = len(s.Cases)
	return s
}
