package schema

import (
	"fmt"
	"slices"
	"strings"
)

// CheckChoice returns an error if word is not in known. The error includes a
// suggestion from [Suggest].
func CheckChoice[T ~string](what string, word T, known []T) error {
	if slices.Contains(known, word) {
		return nil
	}
	words := make([]string, len(known))
	for i, k := range known {
		words[i] = string(k)
	}
	return fmt.Errorf("unknown %s %q%s", what, string(word), Suggest(string(word), words))
}

// Suggest returns a sentence to append to an error about an unknown word. It offers
// the closest known word or, failing that, lists all of them. If there are too many to
// list, it offers a longer name that contains the word. It returns "" if it has nothing
// to offer.
func Suggest(word string, known []string) string {
	if near := Nearest(word, known); near != "" {
		return fmt.Sprintf(". Did you mean %q?", near)
	}
	if len(known) > 0 && len(known) <= 24 {
		return ". Available: " + strings.Join(known, ", ")
	}
	if longer := Containing(word, known); longer != "" {
		return fmt.Sprintf(". Did you mean %q?", longer)
	}
	return ""
}

// Containing returns the first known name that has word as one of its parts, as
// "think_time" has "think". It returns "" if there is none.
func Containing(word string, known []string) string {
	isSeparator := func(r rune) bool { return r == '_' || r == '.' || r == '-' }
	for _, name := range known {
		if slices.Contains(strings.FieldsFunc(name, isSeparator), word) {
			return name
		}
	}
	return ""
}

// Nearest returns the known word with the smallest edit distance to word, or "" if
// none is close enough.
func Nearest(word string, known []string) (best string) {
	least := len(word)/3 + 1
	for _, k := range known {
		if d := distance(word, k, least); d <= least && d < len(word) && (best == "" || d < least) {
			best, least = k, d
		}
	}
	return best
}

// distance returns the optimal string alignment distance between a and b: the number
// of insertions, deletions, substitutions and adjacent transpositions. If the distance
// exceeds limit or a is very long, it may return any value above limit.
func distance(a, b string, limit int) int {
	if max(len(a)-len(b), len(b)-len(a)) > limit || len(a) > 64 {
		return limit + 1
	}
	var before []int // row i-2
	above := make([]int, len(b)+1)
	for j := range above {
		above[j] = j
	}
	for i := 1; i <= len(a); i++ {
		row := make([]int, len(b)+1)
		row[0] = i
		for j := 1; j <= len(b); j++ {
			replace := above[j-1]
			if a[i-1] != b[j-1] {
				replace++
			}
			row[j] = min(above[j]+1, row[j-1]+1, replace)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				row[j] = min(row[j], before[j-2]+1)
			}
		}
		before, above = above, row
	}
	return above[len(b)]
}

// ExpandHints turns a table whose keys are space-separated lists of guesses
// into one with an entry for each guess.
func ExpandHints(groups map[string]string) map[string]string {
	hints := map[string]string{}
	for guesses, hint := range groups {
		for guess := range strings.FieldsSeq(guesses) {
			hints[guess] = hint
		}
	}
	return hints
}
