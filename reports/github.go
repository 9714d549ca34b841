package reports

import (
	"fmt"
	"io"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// GitHub writes an annotation for each threshold that did not pass, as GitHub Actions reads them from the log, and
// shows them at the line of the file. Path is where the scenario is in the repository.
func GitHub(w io.Writer, path string, r *result.Result) error {
	r = result.Rounded(r)
	var b strings.Builder
	for _, t := range byUrgency(r.Thresholds) {
		if t.Verdict == result.Pass {
			continue
		}
		command, said := "error", "failed"
		if t.Verdict == result.Inconclusive {
			command, said = "warning", "is inconclusive"
		}
		fmt.Fprintf(&b, "::%s file=%s,line=%d,title=%s::%s\n", command, githubProperty(path), max(1, t.Line),
			githubProperty(t.Strategy+": "+t.Expr+" "+said), githubText(observed(r, t)))
	}
	b.WriteString(text.Defuse(fmt.Sprintf("%s: thresholds: %s\n", text.Clean(path), tally(r))))
	_, err := io.WriteString(w, b.String())
	return err
}

// GitHubError writes an annotation for a mistake at a line of a scenario; 0 stands for the whole file.
func GitHubError(w io.Writer, path string, line int, mistake string) error {
	_, err := fmt.Fprintf(w, "::error file=%s,line=%d,title=invalid scenario::%s\n", githubProperty(path), max(1, line),
		githubText(mistake))
	return err
}

var githubEscapes = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")

func githubText(s string) string { return text.Clean(githubEscapes.Replace(s)) }

func githubProperty(s string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(githubText(s))
}
