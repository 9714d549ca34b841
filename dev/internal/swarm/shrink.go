package swarm

import (
	"regexp"
	"slices"
	"strings"
)

var digits = regexp.MustCompile(`[\d.]+(ms|µs|ns|s)?`)

// signature reduces a failure message to a key for grouping similar failures: the start of
// its first line, with numbers and durations masked.
func signature(msg string) string {
	msg, _, _ = strings.Cut(msg, "\n") // drop the stack trace
	text := []rune(digits.ReplaceAllString(msg, "N"))
	return string(text[:min(len(text), 60)])
}

// maxShrinkAttempts limits the number of smaller scenarios that shrink tries.
const maxShrinkAttempts = 400

// shrink returns the smallest draft it can find for which fails is true. It tries removing
// whole tables first, then single settings.
func shrink(d draft, fails func(draft) bool) draft {
	attempts := 0
	try := func(match func(*setting) bool) {
		smaller := d.without(match)
		attempts++
		if attempts <= maxShrinkAttempts && len(smaller) < len(d) && fails(smaller) {
			d = smaller
		}
	}
	for before := len(d) + 1; len(d) < before; {
		before = len(d)
		for _, table := range tableNames(d) {
			try(func(s *setting) bool { return s.table == table })
		}
		for _, one := range slices.Backward(slices.Clone(d)) {
			try(func(s *setting) bool { return *s == one })
		}
	}
	return d
}

// tableNames returns the distinct tables in d.
func tableNames(d draft) (tables []string) {
	for _, s := range d {
		if s.table != "" && !slices.Contains(tables, s.table) {
			tables = append(tables, s.table)
		}
	}
	return tables
}

// Shrink returns the smallest part of a scenario file that it can find for which fails is true.
// The file must have one setting or table header per line, and no comments or thresholds.
func Shrink(file string, fails func(file string) bool) string {
	var d draft
	table := ""
	for line := range strings.Lines(file) {
		line = strings.TrimSpace(line)
		if key, value, ok := strings.Cut(line, " = "); ok {
			d = append(d, setting{table, key, value})
		} else if line != "" {
			table = strings.Trim(line, "[]")
			d = append(d, setting{table: table})
		}
	}
	return shrink(d, func(smaller draft) bool { return fails(smaller.String()) }).String()
}
