package reports

import (
	"regexp"
	"strings"

	"hotslot/reports/doc"
	"hotslot/result"
)

// A snippet holds the lines that make a change in one place, such as a client library or redis.conf.
type snippet struct {
	place string
	lines []string
}

// snippets returns the changes of m in the terms of the client library and of the servers. The provider is empty for
// a self-hosted cluster.
func snippets(provider string, m result.Mitigation) (all []snippet) {
	if len(m.Options) > 0 {
		all = append(all, snippet{m.Library, m.Options})
	}
	for _, directive := range m.Directives {
		place := "redis.conf"
		if provider != "" {
			place = "the " + provider + " parameters"
		} else if strings.HasPrefix(directive, "sentinel ") {
			place = "sentinel.conf"
		}
		if len(all) == 0 || all[len(all)-1].place != place {
			all = append(all, snippet{place: place})
		}
		last := &all[len(all)-1]
		last.lines = append(last.lines, directive)
	}
	return all
}

// namedArgument matches a field of a literal, or a keyword argument.
var namedArgument = regexp.MustCompile(`(?m)^\w+(: |=).*`)

// codeBlocks returns the changes of m as code to paste: for the real system, and then for the scenario.
func codeBlocks(provider string, m result.Mitigation) (all []doc.Block) {
	for _, s := range snippets(provider, m) {
		code := namedArgument.ReplaceAllString(strings.Join(s.lines, "\n"), "$0,")
		all = append(all, doc.Block{
			Paragraph: doc.Line{Text: "For " + m.Name + ", in " + s.place + ":"},
			Code:      strings.ReplaceAll(code, ").", ")\n    ."), // one call of a chain per line
		})
	}
	return append(all, doc.Block{Code: m.Settings, Language: "toml"})
}

// HowTo returns the changes of m for the real system as sentences, or "" if it has none.
func HowTo(provider string, m result.Mitigation) string {
	var sentences []string
	for _, s := range snippets(provider, m) {
		sentences = append(sentences, "In "+s.place+": "+Inline(s.lines)+".")
	}
	return strings.Join(sentences, " ")
}

// Inline joins lines of code and their comments for use in a sentence.
func Inline(lines []string) string {
	return strings.NewReplacer("// ", "", "# ", "").Replace(strings.Join(lines, "; "))
}
