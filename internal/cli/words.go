package cli

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"hotslot/internal/quote"
	"hotslot/reports/text"
)

// table formats rows as aligned columns, without wrapping. All rows must have the
// same number of cells.
func table(rows [][]string) string {
	if len(rows) == 0 {
		return ""
	}
	t := text.Table{Heads: make([]string, len(rows[0])), Rows: rows}
	var b strings.Builder
	t.Text(&b, "", t.Width(), nil)
	return b.String()
}

// printable returns s, quoted as Go does it where it would not show as it is: a key may be any bytes.
func printable(s string) string {
	hidden := func(r rune) bool { return !unicode.IsPrint(r) }
	if s == "" || strings.TrimSpace(s) != s || s[0] == '"' || !utf8.ValidString(s) || strings.ContainsFunc(s, hidden) {
		return strconv.Quote(s)
	}
	return s
}

// commandLine returns the line that calls this command with some arguments.
func commandLine(args ...string) string {
	return quote.Command(append([]string{"simulate"}, args...)...)
}
