package tidy

import (
	"go/ast"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// phrases are what readers stumble over, in comments, help, docs and scenarios, with what to write.
var phrases = []struct {
	pattern *regexp.Regexp
	write   string
}{
	{regexp.MustCompile(`\b(TODO|FIXME|HACK)\b`), "finish it"},
	{regexp.MustCompile(`\bhas \w+ be\b`), "use a plain verb"},
	{regexp.MustCompile(`\bhas (an?|the|each|all) \w+ (be|go|do|get|send|fail|begin|learn|woken)\b`), "use a plain verb"},
	{regexp.MustCompile(`\b(stands|stood) still\b`), "say that it is blocked"},
	{regexp.MustCompile(`^\W*Who `), "begin with the subject, a noun"},
	{regexp.MustCompile(`\b(for ever|hardly|by chance)\b`), "say it directly"},
}

// names are words for what Redis, or its field, calls otherwise.
var names = map[string]string{
	"master": "primary", "masters": "primaries", "slave": "replica", "slaves": "replicas",
	"mail": "linkBuffer", "crew": "ioThreads", "doom": "killAt", "trouble": "refusal",
	"fate": "keyLoss", "witness": "observer", "desk": "localCache", "errand": "cacheFill, repairStep",
	"chores": "cacheFill", "belief": "slotMap", "flights": "singleFlight", "sums": "writeBuffer",
	"station": "serverPool", "jam": "retransmission", "vigil": "alertRule", "ledger": "writeHistory", "mend": "fix",
	"astray": "misplaced", "relief": "verdict", "census": "topology", "lane": "fifo, conn, session",
	"luck": "random numbers", "heir": "promoted replica", "spell": "outage", "foreseen": "schedule",
	"habit": "steadyState", "fates": "losses", "spells": "outages", "uproot": "markMoved",
}

// Text that a comment quotes may say what it likes, such as Redis's own words.
var (
	quoted   = regexp.MustCompile("\"[^\"\n]*\"|`[^`\n]*`")
	oldRoles = regexp.MustCompile(`(?i)\b(master|slave)s?\b`)
)

// checkWords reports names in Go that a reader would not look for. Each is reported once.
func checkWords(r *reporter, p *pkg) {
	seen := map[string]bool{}
	for _, f := range p.files {
		for _, group := range f.syntax.Comments {
			for _, comment := range group.List {
				if word := oldRoles.FindString(quoted.ReplaceAllString(comment.Text, "")); word != "" {
					r.report(comment.Pos(), "words", "%s: say primary or replica, or quote Redis's text", word)
				}
			}
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			id, ok := n.(*ast.Ident)
			if !ok || seen[id.Name] {
				return true
			}
			seen[id.Name] = true
			for _, word := range wordsOf(id.Name) {
				if instead := names[word]; instead != "" {
					r.report(id.Pos(), "names", "%s: say %s", id.Name, instead)
				}
			}
			return true
		})
	}
}

// wordsOf splits a name such as loadOfSlot into its words.
func wordsOf(name string) []string {
	return strings.Fields(strings.ToLower(regexp.MustCompile(`[A-Z][a-z]|_`).ReplaceAllString(name, " $0")))
}

// checkTexts reports phrases in all that people read.
func checkTexts(r *reporter, root fs.FS) error {
	return walk(root, func(name string) error {
		if ext := path.Ext(name); ext != ".go" && ext != ".md" && ext != ".toml" || name == "internal/tidy/words.go" {
			return nil
		}
		text, err := fs.ReadFile(root, name)
		for i, line := range strings.Split(string(text), "\n") {
			for _, p := range phrases {
				if found := p.pattern.FindString(line); found != "" {
					r.findings = append(r.findings, Finding{name, i + 1, "words", found + ": " + p.write})
				}
			}
		}
		return err
	})
}
