package reports

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// GitHub writes a GitHub Actions annotation for each strategy or assertion that did not pass, and for each doubt,
// followed by a summary line. The path is that of the scenario file within the
// repository.
func GitHub(w io.Writer, path string, r *result.Result) error {
	r = result.Rounded(r)
	var b strings.Builder
	for _, c := range checks(r) {
		if c.outcome == result.Pass {
			continue
		}
		command, msg := "error", "failed"
		if c.outcome == result.Inconclusive {
			command, msg = "warning", "is inconclusive"
		}
		fmt.Fprintf(&b, "::%s file=%s,line=%d,title=%s::%s\n", command, githubProperty(path), max(1, c.line),
			githubProperty(c.strategy+": "+c.name+" "+msg), githubText(c.message()))
	}
	annotateDoubts(&b, path, r.Scenario.SLOLine, doubtLines(r.Ordered()))
	b.WriteString(text.Defuse(text.Clean(path+": "+runStatus(r)) + "\n"))
	_, err := io.WriteString(w, b.String())
	return err
}

// annotateDoubts writes a notice on the given line of a file for each of the doubts.
func annotateDoubts(b *strings.Builder, path string, line int, doubts []doc.Line) {
	for _, l := range doubts {
		fmt.Fprintf(
			b,
			"::notice file=%s,line=%d,title=doubt::%s\n",
			githubProperty(path),
			max(1, line),
			githubText(l.Text),
		)
	}
}

// GitHubChanges writes GitHub Actions annotations if a comparison blocks the change: one on each changed line or, if
// no setting has changed, on the SLO. Each doubt gets a notice in any case.
// The path is that of the second scenario file within the repository.
func GitHubChanges(w io.Writer, path string, c *result.Changes) error {
	const maxAnnotations = 10 // GitHub shows no more for one step
	c = result.Rounded(c)
	var later []*result.Strategy
	for _, s := range c.Strategies {
		later = append(later, laterVersion(&s))
	}
	var b strings.Builder
	annotateDoubts(&b, path, c.After.SLOLine, doubtLines(later))
	if !c.Status().Blocks() {
		_, err := io.WriteString(w, b.String())
		return err
	}
	msg, _ := changesStatus(c)
	annotate := func(line int, title string) {
		fmt.Fprintf(&b, "::error file=%s,line=%d,title=%s::%s\n",
			githubProperty(path), line, githubProperty(title), githubText(msg))
	}
	changed := slices.DeleteFunc(slices.Clone(c.Settings), func(s result.SettingChange) bool { return s.Line == 0 })
	for _, s := range changed[:min(maxAnnotations, len(changed))] {
		annotate(s.Line, s.Path+" changed")
	}
	if len(changed) == 0 {
		annotate(max(1, c.After.SLOLine), "hotslot")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// GitHubError writes a GitHub Actions annotation for an error in a scenario file. Line 0
// means the file as a whole, and is shown at line 1.
func GitHubError(w io.Writer, path string, line int, message string) error {
	_, err := fmt.Fprintf(w, "::error file=%s,line=%d,title=invalid scenario::%s\n", githubProperty(path), max(1, line),
		githubText(message))
	return err
}

var githubEscapes = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")

func githubText(s string) string { return text.Clean(githubEscapes.Replace(s)) }

func githubProperty(s string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(githubText(s))
}
