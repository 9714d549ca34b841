package text

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/rivo/uniseg"
)

// Width returns the number of terminal columns that s occupies.
func Width(s string) int { return uniseg.StringWidth(s) }

// unbreakable matches word pairs that should stay on one line: a number and its unit, or
// a node or slot and its number.
var unbreakable = regexp.MustCompile(`(\d[kM]?) (ns|µs|ms|s|B|[kMG]B|ops/s)\b|\b(primary|replica|added|slot) (\d)`)

const nbsp = "\u00a0"

// Wrap breaks s at spaces into lines of at most width columns. A word that is too long
// is split after a hyphen if possible, and between characters otherwise.
func Wrap(s string, width int) []string {
	if Width(s) <= width {
		return []string{s}
	}
	s = unbreakable.ReplaceAllString(s, "$1$3"+nbsp+"$2$4")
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
			head, line = splitWord(line, width)
			lines = append(lines, head)
		}
	}
	if line != "" {
		lines = append(lines, line)
	}
	for i := range lines {
		lines[i] = strings.ReplaceAll(lines[i], nbsp, " ")
	}
	return lines
}

// splitWord splits a word that is wider than width, after the last hyphen or no-break
// space that fits, or else after the last character that fits.
func splitWord(s string, width int) (head, tail string) {
	tail = s
	for used, state := 0, -1; tail != ""; {
		cluster, rest, w, next := uniseg.FirstGraphemeClusterInString(tail, state)
		used += w
		if used > width && head != "" {
			break
		}
		head, tail, state = head+cluster, rest, next
	}
	if i := strings.LastIndexAny(head, "-"+nbsp); i > 0 {
		_, size := utf8.DecodeRuneInString(head[i:])
		head, tail = head[:i+size], head[i+size:]+tail
	}
	return head, tail
}
