package patch

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/BurntSushi/toml"

	"hotslot/internal/quote"
)

// Literal returns a [Change.Value] as TOML on one line.
func Literal(value any) string {
	var entries []string
	switch v := Plain(value).(type) {
	case Raw:
		return v.text
	case Patch:
		for _, c := range v {
			entries = append(entries, c.line())
		}
		return "{ " + strings.Join(entries, ", ") + " }"
	case []any:
		for _, element := range v {
			entries = append(entries, Literal(element))
		}
		return "[" + strings.Join(entries, ", ") + "]"
	default:
		return quote.TOML(v)
	}
}

func (c Change) line() string { return string(c.Path) + " = " + Literal(c.Value) }

// A Table is a section of a TOML file.
type Table struct {
	Path     Path     // empty for the top level, which must be the first section
	Comments []string // lines to write below the header
	Settings Patch    // with paths that are relative to Path
}

// TOML returns the text of a file with the given sections. Untrusted names, values and comments cannot escape
// from their place in it.
func TOML(tables ...Table) string {
	var b strings.Builder
	for i, t := range tables {
		if i > 0 {
			b.WriteString("\n")
		}
		if t.Path != "" {
			fmt.Fprintf(&b, "[%s]\n", t.Path)
		}
		for _, comment := range t.Comments {
			fmt.Fprintf(&b, "# %s\n", quote.Comment(comment))
		}
		for _, c := range t.Settings {
			fmt.Fprintln(&b, c.line())
		}
	}
	return b.String()
}

// Parse reads a change in the syntax of the --set flag, such as cluster.primaries=6. A value that is not valid TOML is
// a string, which avoids nested quotes in the shell. An empty value is an error, because it usually comes from an
// unset shell variable. Parse does not check that the setting exists.
func Parse(text string) (Change, error) {
	path, value, ok := strings.Cut(text, "=")
	if !ok || strings.Trim(value, " \t'\"") == "" || strings.ContainsAny(text, "\r\n") {
		return Change{}, fmt.Errorf("%q has no value. Use path=value, such as cluster.primaries=6", text)
	}
	keys := decodeKey(path)
	if keys == nil || !utf8.ValidString(value) {
		return Change{}, fmt.Errorf("%q is not a valid setting path. For example: cluster.primaries", path)
	}
	if !isLiteral(value) {
		return Change{Path: Key(keys...), Value: value}, nil
	}
	return Change{Path: Key(keys...), Value: Raw{value}}, nil
}

// isLiteral reports whether text is a TOML value.
func isLiteral(text string) bool {
	var document map[string]any
	_, err := toml.Decode("v = "+text, &document)
	return err == nil
}

// String returns c in the syntax that [Parse] reads.
func (c Change) String() string {
	value := Literal(c.Value)
	if s, ok := Plain(c.Value).(string); ok && s != "" && value == `"`+s+`"` && !isLiteral(s) {
		value = s
	}
	return string(c.Path) + "=" + value
}

// MarshalText returns the result of [Change.String], which is how saved results hold a change.
func (c Change) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// UnmarshalText is like [Parse], but also accepts [Default].
func (c *Change) UnmarshalText(text []byte) (err error) {
	if path, isReset := strings.CutSuffix(string(text), `=""`); isReset && decodeKey(path) != nil {
		*c = Change{Path: Key(decodeKey(path)...), Value: Default}
		return nil
	}
	*c, err = Parse(string(text))
	return err
}

// Strings returns the result of [Change.String] for each change of p.
func (p Patch) Strings() (all []string) {
	for _, c := range p {
		all = append(all, c.String())
	}
	return all
}
