// Package resp describes the replies of a server and prints them as redis-cli does.
// It does not implement the wire protocol.
//
// A reply has one of these types:
//
//	nil       null
//	Status    simple string
//	Error     error
//	int64     integer
//	string    bulk string
//	[]any     array of replies
//	Map       map in RESP3, and array in RESP2
package resp

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// A Status is a simple string, such as OK. It contains no line breaks.
type Status string

// OK is the reply of a command that has no result.
const OK = Status("OK")

// An Error is an error reply. Its first word is the error code, such as ERR or MOVED.
type Error string

// A Map holds names and values in alternation. This package prints it as the array that it is in RESP2.
type Map []any

// Format returns a reply as redis-cli prints it on a terminal (cliFormatReplyTTY).
func Format(reply any) string {
	var b strings.Builder
	format(&b, reply, "")
	return b.String()
}

func format(b *strings.Builder, reply any, indent string) {
	switch reply := reply.(type) {
	case nil:
		b.WriteString("(nil)\n")
	case Error:
		fmt.Fprintf(b, "(error) %s\n", reply)
	case int64:
		fmt.Fprintf(b, "(integer) %d\n", reply)
	case string:
		b.WriteString(Quote(reply) + "\n")
	case Map:
		format(b, []any(reply), indent)
	case []any:
		if len(reply) == 0 {
			b.WriteString("(empty array)\n")
		}
		width := len(strconv.Itoa(len(reply)))
		for i, element := range reply {
			if i > 0 {
				b.WriteString(indent)
			}
			fmt.Fprintf(b, "%*d) ", width, i+1)
			format(b, element, indent+strings.Repeat(" ", width+len(") ")))
		}
	default:
		fmt.Fprintln(b, reply)
	}
}

// FormatRaw returns a reply as redis-cli --raw prints it (cliFormatReplyRaw): one value per
// line, with an empty line for a null or an empty array.
func FormatRaw(reply any) string {
	switch reply := reply.(type) {
	case nil:
		return "\n"
	case Map:
		return FormatRaw([]any(reply))
	case []any:
		var b strings.Builder
		for _, element := range reply {
			b.WriteString(FormatRaw(element))
		}
		return cmp.Or(b.String(), "\n")
	}
	return fmt.Sprintln(reply)
}

// Quote returns s in double quotes, with all but printable ASCII characters escaped (sdscatrepr).
func Quote(s string) string {
	const special, escapes = "\\\"\n\r\t\a\b", `\"nrtab`
	b := append(make([]byte, 0, len(s)+2), '"')
	for _, c := range []byte(s) {
		if c >= ' ' && c <= '~' && c != '\\' && c != '"' {
			b = append(b, c)
		} else if i := strings.IndexByte(special, c); i >= 0 {
			b = append(b, '\\', escapes[i])
		} else {
			b = fmt.Appendf(b, `\x%02x`, c)
		}
	}
	return string(append(b, '"'))
}

// Match reports whether s matches a pattern of CONFIG GET or SCAN (stringmatchlen), in which *
// stands for any text, ? for any byte and [a-c] for a set of bytes. A backslash escapes the next byte.
func Match(pattern, s string) bool {
	retryPattern, retryText, canRetry := "", "", false // position after the latest *
	for s != "" {
		if strings.HasPrefix(pattern, "*") {
			pattern = pattern[1:]
			retryPattern, retryText, canRetry = pattern, s, true
		} else if rest, ok := matchByte(pattern, s[0]); ok {
			pattern, s = rest, s[1:]
		} else if canRetry {
			retryText = retryText[1:]
			pattern, s = retryPattern, retryText
		} else {
			return false
		}
	}
	return strings.Trim(pattern, "*") == ""
}

// matchByte matches c against the first element of pattern and returns the remaining elements.
func matchByte(pattern string, c byte) (rest string, ok bool) {
	switch {
	case pattern == "":
		return "", false
	case pattern[0] == '\\' && len(pattern) > 1:
		return pattern[2:], pattern[1] == c
	case pattern[0] != '[':
		return pattern[1:], pattern[0] == '?' || pattern[0] == c
	}
	set, rest, _ := strings.Cut(pattern[1:], "]")
	set, negated := strings.CutPrefix(set, "^")
	for ; set != ""; set = set[1:] {
		low := set[0]
		if len(set) > 2 && set[1] == '-' {
			set = set[2:]
		}
		ok = ok || low <= c && c <= set[0]
	}
	return rest, ok != negated
}
