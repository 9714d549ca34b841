package swarm

import (
	"regexp"
	"slices"
	"strings"
)

var digits = regexp.MustCompile(`[\d.]+(ms|µs|ns|s)?`)

// sortOf returns what failures of one kind have in common: their words, without names, numbers and times.
func sortOf(what string) string {
	what, _, _ = strings.Cut(what, "\n") // a stack follows
	text := []rune(digits.ReplaceAllString(what, "N"))
	return string(text[:min(len(text), 60)])
}

// attemptsMost limits how often a smaller scenario is tried.
const attemptsMost = 400

// shrink returns the smallest draft that it finds which fails in the same way: without tables, then without settings.
func shrink(d draft, fails func(draft) bool) draft {
	attempts := 0
	try := func(is func(*setting) bool) {
		smaller := d.without(is)
		if attempts++; attempts <= attemptsMost && len(smaller) < len(d) && fails(smaller) {
			d = smaller
		}
	}
	for before := len(d) + 1; len(d) < before; {
		before = len(d)
		for _, table := range tablesOf(d) {
			try(func(s *setting) bool { return s.table == table })
		}
		for _, one := range slices.Backward(slices.Clone(d)) {
			try(func(s *setting) bool { return *s == one })
		}
	}
	return d
}

// tablesOf returns the tables of a draft, each once.
func tablesOf(d draft) (tables []string) {
	for _, s := range d {
		if s.table != "" && !slices.Contains(tables, s.table) {
			tables = append(tables, s.table)
		}
	}
	return tables
}
