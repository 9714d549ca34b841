package reports

import (
	"strings"

	"hotslot/reports/doc"
	"hotslot/result"
)

// Snippets returns the changes of m as code to paste, with a block for each place, such as the client library or
// redis.conf. The provider is empty for a self-hosted cluster.
func Snippets(provider string, m result.Mitigation) (all []doc.Block) {
	add := func(place, code string) {
		where := doc.Paragraph("", "For "+m.Name+", in "+place+":")
		if last := len(all) - 1; last >= 0 && all[last].Paragraph == where.Paragraph {
			all[last].Code += "\n" + code
			return
		}
		where.Code = code
		all = append(all, where)
	}
	for _, option := range m.Options {
		add(m.Library, option)
	}
	for _, directive := range m.Directives {
		switch {
		case provider != "":
			add("the "+provider+" parameters", directive)
		case strings.HasPrefix(directive, "sentinel "):
			add("sentinel.conf", directive)
		default:
			add("redis.conf", directive)
		}
	}
	return all
}

// codeBlocks returns the changes of m as code to paste: for the real system, and then for the scenario.
func codeBlocks(provider string, m result.Mitigation) []doc.Block {
	return append(Snippets(provider, m), doc.Block{Code: m.Settings, Language: "toml"})
}
