package reports

import (
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// JUnit writes the thresholds as test cases, a suite for each scenario, in the form that build servers read. An
// inconclusive threshold is a skipped case, and an interrupted run an error. Cases carry no time, since the clock of
// the machine is no part of a result.
func JUnit(w io.Writer, results ...*result.Result) error {
	all := junitSuites{Name: "hotslot"}
	for _, r := range results {
		s := suite(result.Rounded(r))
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
	Name       string          `xml:"name,attr"`
	Tests      int             `xml:"tests,attr"`
	Failures   int             `xml:"failures,attr"`
	Errors     int             `xml:"errors,attr"`
	Skipped    int             `xml:"skipped,attr"`
	Properties []junitProperty `xml:"properties>property"`
	Cases      []junitCase     `xml:"testcase"`
	Output     string          `xml:"system-out,omitempty"` // the verdict
}

type junitProperty struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value,attr"`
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

// suite converts a result.
func suite(r *result.Result) junitSuite {
	n := verdicts(r)
	s := junitSuite{
		Name: text.Clean(title(r)), Tests: len(r.Thresholds),
		Failures: n[result.Fail], Skipped: n[result.Inconclusive],
		Properties: []junitProperty{{"file", r.Scenario.File}, {"hash", r.Scenario.Hash}, {"from", provenance(r)},
			{"model", model(r)}},
	}
	if r.Partial {
		s.Properties = append(s.Properties, junitProperty{"partial", partial(r)})
		s.Tests++
		s.Errors++
		s.Cases = append(s.Cases, junitCase{Class: s.Name, Name: "all runs finish", Error: &junitMessage{partial(r)}})
	}
	for _, l := range verdict(r) {
		s.Output += strings.TrimSpace(text.Clean(l.label+" "+l.text)) + "\n"
	}
	for _, t := range r.Thresholds {
		c := junitCase{Class: t.Strategy, Name: t.Expr}
		said := observed(r, t)
		switch t.Verdict {
		case result.Fail:
			c.Failure = &junitMessage{said}
		case result.Inconclusive:
			c.Skipped = &junitMessage{said}
		default:
			c.Output = said
		}
		s.Cases = append(s.Cases, c)
	}
	return s
}

// observed says what was measured for a threshold, and why it did not pass.
func observed(r *result.Result, t result.Threshold) string {
	said := "not measured"
	if t.Never {
		said = value(t)
	} else if text.Finite(float64(t.Value)) {
		said = strings.TrimSpace("measured " + value(t) + " " + text.UnitOf(t.Unit).Interval(t.Mean()))
	}
	if because := why(r, t); because != "" {
		said += "; " + text.Clean(because)
	}
	return said
}
