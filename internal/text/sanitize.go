package text

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode"
)

// Titles, keys, names and dumps come from files that other people wrote. The
// functions in this file prevent such text from being interpreted as commands
// by a terminal, CI system or spreadsheet.

// isUnsafe reports whether r can move a terminal's cursor, break a line, reverse
// the direction of text, or make an XML document invalid.
func isUnsafe(r rune) bool {
	return unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) ||
		r == '\u2028' || r == '\u2029' || r == '\ufffe' || r == '\uffff'
}

var (
	// GitHub Actions, Azure Pipelines and TeamCity look for these anywhere in a line.
	inlineCommand = regexp.MustCompile(`(?i)#(#(vso|teamcity)?\[)`)

	// GitHub Actions looks for "::" at the start of a line, after any white space.
	lineCommand = regexp.MustCompile(`(?m)^([\t\pZ\x{feff}]*:):`)

	// A spreadsheet may also split a CSV field at semicolons, depending on its locale.
	formula = regexp.MustCompile(`(^|;)([\pZ"]*([-=+@]|::))`)

	colorCode = regexp.MustCompile("\x1b\\[[0-9;]*m")
)

// Clean makes s safe to use within a line of output. It replaces control
// characters, including newlines, with spaces, replaces invalid UTF-8, and breaks
// up CI logging commands such as "##[error]".
func Clean(s string) string { return clean(s, "") }

// clean is like Clean but keeps the control characters in keep.
func clean(s, keep string) string {
	s = strings.Map(func(r rune) rune {
		if isUnsafe(r) && !strings.ContainsRune(keep, r) {
			return ' '
		}
		return r
	}, s)
	if strings.Contains(s, "##") {
		s = inlineCommand.ReplaceAllString(s, "# $1")
	}
	return s
}

// Defuse makes finished output safe to print to a terminal or a CI log. It is like
// [Clean], but keeps tabs and line endings, and also breaks up a "::" that starts
// a line. Apply it after wrapping.
func Defuse(s string) string {
	lines := strings.Split(s, "\r\n")
	for i := range lines {
		lines[i] = clean(lines[i], "\t\n")
	}
	return defuseLineStarts(strings.Join(lines, "\r\n"))
}

// DefuseColored is like [Defuse] but keeps the escape sequences that select colors.
func DefuseColored(s string) string {
	var b strings.Builder
	end := 0
	for _, code := range colorCode.FindAllStringIndex(s, -1) {
		b.WriteString(clean(s[end:code[0]], "\t\n") + s[code[0]:code[1]])
		end = code[1]
	}
	return defuseLineStarts(b.String() + clean(s[end:], "\t\n"))
}

func defuseLineStarts(s string) string {
	if !strings.Contains(s, "::") {
		return s
	}
	return lineCommand.ReplaceAllString(s, "$1 :")
}

// DefusingWriter returns a writer that applies [Defuse] to each write to w.
// Callers must write whole messages, as fmt.Fprintf does.
func DefusingWriter(w io.Writer) io.Writer { return defusingWriter{w} }

type defusingWriter struct{ w io.Writer }

func (d defusingWriter) Write(p []byte) (int, error) {
	if _, err := io.WriteString(d.w, Defuse(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}

// CSVCell makes s safe to use as a text field in CSV. It applies [Clean] and puts
// an apostrophe before anything that a spreadsheet would evaluate as a formula.
func CSVCell(s string) string { return formula.ReplaceAllString(Clean(s), "$1'$2") }

// ShellQuote quotes word for a POSIX shell. The result is safe to print: a word
// that [Clean] would alter is written as $'...' with octal escapes.
func ShellQuote(word string) string {
	special := func(r rune) bool {
		alphanumeric := 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9'
		return !alphanumeric && !strings.ContainsRune("_./:=@%+,-", r)
	}
	switch {
	case word != "" && word[0] != '=' && !strings.ContainsFunc(word, special): // zsh expands "=name"
		return word
	case Clean(word) == word:
		return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	}
	// Quotes are escaped in octal too, so that the word stays quoted even in a
	// shell that does not know $'...'.
	var b strings.Builder
	for _, c := range []byte(word) {
		if c < ' ' || c > '~' || strings.IndexByte(`'\#`, c) >= 0 {
			fmt.Fprintf(&b, `\%03o`, c)
		} else {
			b.WriteByte(c)
		}
	}
	return "$'" + b.String() + "'"
}

// ShellCommand returns a shell command line with every word quoted as needed. Pass
// positional file names through [FileArg] first.
func ShellCommand(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = ShellQuote(word)
	}
	return strings.Join(quoted, " ")
}

// FileArg returns a path to the same file that cannot be mistaken for an option.
func FileArg(path string) string {
	if strings.HasPrefix(path, "-") {
		return "./" + path
	}
	return path
}
