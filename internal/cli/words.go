package cli

import (
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"
	"unicode/utf8"

	"hotslot/reports/text"
)

// plural tells a number of things: "1 seed", "3 seeds".
func plural(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// table lays out rows in aligned columns.
func table(rows [][]string) string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	w.Flush() // to a strings.Builder, which takes all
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

// shellQuote quotes a word for a POSIX shell.
func shellQuote(word string) string { return text.ShellQuote(word) }

// fileArg returns a path in a form that cannot be mistaken for a flag.
func fileArg(path string) string {
	if strings.HasPrefix(path, "-") {
		return "./" + path
	}
	return path
}

// commandLine returns the line that calls this command with some arguments.
func commandLine(args ...string) string {
	line := "simulate"
	for _, arg := range args {
		line += " " + shellQuote(arg)
	}
	return line
}
