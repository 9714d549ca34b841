package text

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/dustin/go-humanize/english"
)

// Plural returns a count with its noun, such as "1 primary" or "3 primaries". An integer
// keeps all its digits. A float64, such as a mean, is abbreviated as by Count.Short.
func Plural[T numeric](n T, noun string) string {
	count := Integer(n)
	if mean, ok := any(n).(float64); ok {
		count = Count.Short(mean)
	}
	if n != 1 {
		noun = english.PluralWord(2, noun, "")
	}
	return count + " " + noun
}

// List joins names as in a sentence: "a, b and c".
func List(names []string) string { return english.WordSeries(names, "and") }

// Capitalize returns s with a capital first letter.
func Capitalize(s string) string {
	if s == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(s)
	return string(unicode.ToUpper(first)) + s[size:]
}

// Uncapitalize returns s with a lowercase first letter, unless s starts with an acronym.
func Uncapitalize(s string) string {
	if len(s) > 1 && 'A' <= s[0] && s[0] <= 'Z' && ('a' <= s[1] && s[1] <= 'z' || s[1] == ' ') {
		return string(s[0]-'A'+'a') + s[1:]
	}
	return s
}

// FirstFew is like [List], but only counts the rest of more than four names.
func FirstFew(names []string) string {
	const most = 4
	if len(names) <= most {
		return List(names)
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most-1], ", "), len(names)-(most-1))
}

// pinSuffix matches what the setting slots adds to a key or a hash tag, so that it hashes to the given slot.
var pinSuffix = regexp.MustCompile(`~key\d+`)

// AsWritten returns s with the keys and hash tags in it named as in the scenario file.
func AsWritten(s string) string { return pinSuffix.ReplaceAllString(s, "") }
