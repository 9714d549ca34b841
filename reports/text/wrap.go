package text

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/rivo/uniseg"
)

// Width is how many columns of a terminal a text takes.
func Width(s string) int { return uniseg.StringWidth(s) }

// together are two words that a line does not part: a number and its unit, a node and its number.
var together = regexp.MustCompile(`(\d[kM]?) (ns|µs|ms|s|B|[kMG]B|ops/s)\b|\b(primary|replica|added|slot) (\d)`)

const glue = "\u00a0"

// Wrap breaks a text into lines of at most a width: at blanks, or after a hyphen or anywhere in a word that is too
// long.
func Wrap(s string, width int) []string {
	if Width(s) <= width {
		return []string{s}
	}
	s = together.ReplaceAllString(s, "$1$3"+glue+"$2$4")
	var lines []string
	line := ""
	for _, word := range strings.Split(s, " ") {
		switch {
		case line == "":
			line = word
		case Width(line)+1+Width(word) <= width:
			line += " " + word
		default:
			lines, line = append(lines, line), word
		}
		for Width(line) > width {
			var head string
			head, line = cut(line, width)
			lines = append(lines, head)
		}
	}
	if line != "" {
		lines = append(lines, line)
	}
	for i := range lines {
		lines[i] = strings.ReplaceAll(lines[i], glue, " ")
	}
	return lines
}

// cut splits a word that is wider than a line: after the last hyphen that fits, or else after as many characters.
func cut(s string, width int) (head, tail string) {
	tail = s
	for used, state := 0, -1; tail != ""; {
		cluster, rest, w, next := uniseg.FirstGraphemeClusterInString(tail, state)
		if used += w; used > width && head != "" {
			break
		}
		head, tail, state = head+cluster, rest, next
	}
	if i := strings.LastIndexAny(head, "-"+glue); i > 0 {
		_, size := utf8.DecodeRuneInString(head[i:])
		head, tail = head[:i+size], head[i+size:]+tail
	}
	return head, tail
}
