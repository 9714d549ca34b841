package text

import (
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Columns lays out rows in aligned columns, without wrapping. Every cell is
// passed through [Clean].
func Columns(rows [][]string) string {
	t := NewTable(append([][]string{nil}, rows...))
	var b strings.Builder
	t.Text(&b, "", math.MaxInt16, nil)
	return b.String()
}

// Key returns a Redis key for display. Keys may hold any bytes, so Key returns a
// quoted Go string if the key would otherwise be invisible or ambiguous.
func Key(s string) string {
	hidden := func(r rune) bool { return !unicode.IsPrint(r) }
	if s == "" || strings.TrimSpace(s) != s || s[0] == '"' || !utf8.ValidString(s) || strings.ContainsFunc(s, hidden) {
		return strconv.Quote(s)
	}
	return s
}
