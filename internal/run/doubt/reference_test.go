package doubt_test

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/run/doubt"
	"hotslot/internal/testutil/golden"
	"hotslot/result"
)

var generatedTable = regexp.MustCompile(`(?m)^<!-- Generated: the doubts about (\w+) -->\n\n(\|.*\n)*`)

// The tables in the reference are generated from the rules, and each rule is in one of them.
func TestReferencePages(t *testing.T) {
	rows := 0
	for _, file := range []string{"../../../docs/reference/doubts.md", "../../../docs/reference/thresholds.md"} {
		page, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		golden.File(t, file, generatedTable.ReplaceAllStringFunc(string(page), func(old string) string {
			root := result.Root(generatedTable.FindStringSubmatch(old)[1])
			var b strings.Builder
			fmt.Fprintf(&b, "<!-- Generated: the doubts about %s -->\n\n", root)
			b.WriteString("| Doubt | Effect | Limits | When |\n|---|---|---|---|\n")
			for _, r := range doubt.Rules() {
				if r.Root == root {
					fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", r.Kind, r.Effect, cmp.Or(r.Limits.Name, "all"), r.When)
					rows++
				}
			}
			return b.String()
		}))
	}
	if rows != len(doubt.Rules()) {
		t.Errorf("the pages have %d of %d rules", rows, len(doubt.Rules()))
	}
}
