// Package keypattern describes real keys by patterns such as "cart:*", in which each asterisk
// stands for a part that varies. [Infer] finds the patterns in recorded traffic, whether it comes from a
// test or from production.
package keypattern

import (
	"cmp"
	"regexp"
	"strings"

	"hotslot/sim/slots"
)

// Variable stands for a part of a key that varies.
const Variable = "*"

// indivisible matches a UUID, or a date with an optional time.
const indivisible = `[[:xdigit:]]{8}(?:-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}\b|` +
	`20\d\d-\d\d-\d\d(?:[T _]\d\d(?::\d\d){0,2})?\b`

var (
	colonTokens = regexp.MustCompile(`[:{}]+|(?:` + indivisible + `)[^:{}*]*|\*|[^:{}*]+`)
	otherTokens = regexp.MustCompile(`[./|_{}-]+|` + indivisible + `|[\w.+-]+@[\w.-]+|\*|[^./|_{}*-]+`)

	identifier   = regexp.MustCompile(`[0-9@*]|[A-Za-z]{20}`)
	binaryPrefix = regexp.MustCompile(`^%.*%[0-9A-F]{2}.?([a-z]{3,})$`) // as Java's serializer writes
	version      = regexp.MustCompile(`^([A-Za-z]+[._-]?)?[vV][0-9]{1,2}$`)
)

// Tokens splits a key or a pattern into its segments and the separators between them. The separators are colons and
// braces or, in a key without a colon, other punctuation. Dates, UUIDs and email addresses stay whole.
func Tokens(key string) []string {
	if strings.Contains(key, ":") {
		return colonTokens.FindAllString(key, -1)
	}
	return otherTokens.FindAllString(key, -1)
}

// IsSeparator reports whether token is only punctuation.
func IsSeparator(token string) bool { return strings.Trim(token, ":./|_{}-") == "" }

// LooksLikeID reports whether token is spelled like an ID and not like a word or a version.
func LooksLikeID(token string) bool {
	return identifier.MatchString(token) && !version.MatchString(token) && !binaryPrefix.MatchString(token)
}

// Matches reports whether key is one of the keys that pattern stands for.
func Matches(pattern, key string) bool { return matcher(pattern).MatchString(key) }

// Matcher is like [Matches], but faster for many keys.
func Matcher(pattern string) func(key string) bool { return matcher(pattern).MatchString }

// fill replaces the variables of pattern with values.
func fill(pattern string, values []string) string {
	literals := strings.Split(pattern, Variable)
	for i, value := range values {
		literals[i] += value
	}
	return strings.Join(literals, "")
}

// IsConstant reports whether pattern is the name of a single key.
func IsConstant(pattern string) bool { return !strings.Contains(pattern, Variable) }

// HasVariableTag reports whether pattern has a hash tag that varies.
func HasVariableTag(pattern string) bool {
	tag, tagged := slots.Tag(pattern)
	return tagged && !IsConstant(tag)
}

// Numbered returns pattern in the syntax of a workload's keys setting, with %d in its hash tag
// if that is variable.
func Numbered(pattern string) string {
	start := 0
	if HasVariableTag(pattern) {
		start = strings.Index(pattern, "{")
	} else if IsConstant(pattern) {
		pattern += ":" + Variable
	}
	return strings.ReplaceAll(pattern[:start]+strings.Replace(pattern[start:], Variable, "%d", 1), Variable, "x")
}

// Verbs returns the verb letters in the keys setting of a workload. For example, %016d yields "d",
// %% yields nothing, and a trailing % yields a space.
func Verbs(pattern string) string {
	var verbs strings.Builder
	for {
		_, rest, found := strings.Cut(pattern, "%")
		if !found {
			return verbs.String()
		}
		if padded := strings.TrimLeft(rest, "0123456789"); strings.HasPrefix(padded, "d") {
			rest = padded
		}
		rest = cmp.Or(rest, " ")
		if rest[0] != '%' {
			verbs.WriteByte(rest[0])
		}
		pattern = rest[1:]
	}
}

// matcher returns an expression that matches the keys of pattern, with a group for each variable.
// A variable matches no colon or brace, so a key that gains a hash tag leaves its pattern.
func matcher(pattern string) *regexp.Regexp {
	quoted := regexp.QuoteMeta(string([]rune(pattern))) // Package regexp reads each invalid byte as U+FFFD.
	return regexp.MustCompile("^" + strings.ReplaceAll(quoted, `\*`, `([^:{}]+)`) + "$")
}
