// Package mutate spoils texts, so that tests see what becomes of whoever reads them.
package mutate

import (
	"regexp"
	"strings"

	"pgregory.net/rapid"
)

// A piece of a text is a word or number, white space, or any other character.
var piece = regexp.MustCompile(`[\w.]+|\s+|(?s:.)`)

// What stands nowhere in good texts.
var hostile = []string{"", "-", "-1", "0", "1e400", "nan", "99999999999999999999", "1h1h", "%d", "%s", "{", "}", "[",
	"]", "\"", "\"\"", "'", "\\", "\n", "\x00", "\xff", "é", "=", ",", "#", "true", "null"}

// Text draws a text that differs from the given one in a few pieces: they are left out, repeated, or make room for one
// from elsewhere in the text or for what does not belong there.
func Text(t *rapid.T, text string) string {
	pieces := piece.FindAllString(text, -1)
	if len(pieces) == 0 {
		return text
	}
	anywhere := rapid.IntRange(0, len(pieces)-1)
	for range rapid.IntRange(1, 5).Draw(t, "changes") {
		at := anywhere.Draw(t, "at")
		switch rapid.IntRange(0, 3).Draw(t, "change") {
		case 0:
			pieces[at] = ""
		case 1:
			pieces[at] += pieces[at]
		case 2:
			pieces[at] = pieces[anywhere.Draw(t, "from")]
		case 3:
			pieces[at] = rapid.SampledFrom(hostile).Draw(t, "hostile")
		}
	}
	return strings.Join(pieces, "")
}
