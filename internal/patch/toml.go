package patch

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/BurntSushi/toml"

	"hotslot/internal/quote"
	"hotslot/internal/tomlindex"
)

// Literal returns a [Change.Value] as TOML on one line.
func Literal(value any) string {
	var entries []string
	switch v := Plain(value).(type) {
	case Raw:
		return v.text
	case Patch:
		for _, c := range v {
			entries = append(entries, c.Line())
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

// Line returns c as a line of TOML, without a line break.
func (c Change) Line() string { return string(c.Path) + " = " + Literal(c.Value) }

// Number returns x as a [Change.Value] that is written without a decimal point if x is whole.
func Number(x float64) any {
	if x == math.Trunc(x) && math.Abs(x) < 1<<53 {
		return int64(x)
	}
	return x
}

// A Table is a section of a TOML file.
type Table struct {
	Path     Path     // empty for the top level, which must be the first section
	Comments []string // lines to write below the header
	Settings Patch    // with paths that are relative to Path

	IsElement bool // it is one element of an array of tables, such as [[basis.inputs]]
	IsAligned bool // it is for people to edit, so its values are in one column and its long lists are wrapped

	Notes        map[Path]string   // by relative path, a comment on the setting
	ElementNotes map[Path][]string // by relative path, a comment on each element of a list, which then gets a line
}

// Add appends a setting to t, with a note that may be empty. The path is the full one, and must be directly in t.
func (t *Table) Add(path Path, value any, note string) {
	t.Settings = append(t.Settings, Change{Path: path.Base(), Value: value})
	if t.Notes == nil {
		t.Notes = map[Path]string{}
	}
	t.Notes[path.Base()] = note
}

// Limits of the layout, in columns.
const (
	maxListWidth  = 100 // of a list in an aligned table; a longer one is wrapped
	maxNotedWidth = 60  // of a line with a comment at its end; a longer one has its comment on the line above
)

// TOML returns the text of a file with the given sections. Untrusted names, values and comments cannot escape
// from their place in it.
func TOML(tables ...Table) string {
	var b strings.Builder
	for i, t := range tables {
		if i > 0 {
			b.WriteString("\n")
		}
		switch {
		case t.IsElement:
			fmt.Fprintf(&b, "[[%s]]\n", t.Path)
		case t.Path != "":
			fmt.Fprintf(&b, "[%s]\n", t.Path)
		}
		for _, comment := range t.Comments {
			fmt.Fprintf(&b, "# %s\n", quote.Comment(comment))
		}
		if t.IsAligned && t.Path == "" && len(t.Comments) > 0 && len(t.Settings) > 0 {
			b.WriteString("\n") // The comments are about the file, and not about its first setting.
		}
		writeLines(&b, t.lines())
	}
	return b.String()
}

// A line is a line of a table, and its comment.
type line struct{ text, note string }

// lines returns the lines of the settings of t.
func (t *Table) lines() (all []line) {
	width := 0
	if t.IsAligned {
		for _, c := range t.Settings {
			width = max(width, utf8.RuneCountInString(string(c.Path)))
		}
	}
	for _, c := range t.Settings {
		start, literal := fmt.Sprintf("%-*s = ", width, c.Path), Literal(c.Value)
		list, isList := Plain(c.Value).([]any)
		notes := t.ElementNotes[c.Path]
		if isList && (len(notes) > 0 || t.IsAligned && len(literal) > maxListWidth) {
			all = append(all, line{start + "[", t.Notes[c.Path]})
			all = append(all, wrap(list, notes)...)
			all = append(all, line{text: "]"})
		} else {
			all = append(all, line{start + literal, t.Notes[c.Path]})
		}
	}
	return all
}

// wrap returns the elements of a list on as few lines as possible. An element with a note has a line to itself.
func wrap(list []any, notes []string) (all []line) {
	for i, element := range list {
		text := " " + Literal(element) + ","
		switch last := len(all) - 1; {
		case i < len(notes):
			all = append(all, line{" " + text, notes[i]})
		case i == len(notes) || len(all[last].text+text) > maxListWidth:
			all = append(all, line{text: " " + text})
		default:
			all[last].text += text
		}
	}
	return all
}

// writeLines writes lines with their comments in one column.
func writeLines(b *strings.Builder, lines []line) {
	width := 0
	for _, l := range lines {
		if n := utf8.RuneCountInString(l.text); l.note != "" && n <= maxNotedWidth {
			width = max(width, n)
		}
	}
	for _, l := range lines {
		switch {
		case l.note == "":
			fmt.Fprintln(b, l.text)
		case utf8.RuneCountInString(l.text) > width:
			fmt.Fprintf(b, "# %s\n%s\n", quote.Comment(l.note), l.text)
		default:
			fmt.Fprintf(b, "%-*s  # %s\n", width, l.text, quote.Comment(l.note))
		}
	}
}

// Parse reads a change in the syntax of the --set flag, such as cluster.primaries=6. A value that is not valid TOML is
// a string, which avoids nested quotes in the shell. A missing value is an error, because it usually comes from an
// unset shell variable, but a pair of quotes is [Default]. Parse does not check that the setting exists.
func Parse(text string) (Change, error) {
	path, value, ok := strings.Cut(text, "=")
	isReset := slices.Contains([]string{`""`, "''"}, strings.TrimSpace(value))
	if !ok || strings.Trim(value, " \t'\"") == "" && !isReset || strings.ContainsAny(text, "\r\n") {
		return Change{}, fmt.Errorf(`%q has no value. Use path=value, such as cluster.primaries=6, `+
			`or 'path=""' for the default`, text)
	}
	keys := decodeKey(path)
	if keys == nil || !utf8.ValidString(value) {
		return Change{}, fmt.Errorf("%.100q is not a valid setting path. For example: cluster.primaries", path)
	}
	if isReset {
		return Change{Path: Key(keys...), Value: Default}, nil
	}
	if _, err := decode("v = " + value); errors.Is(err, errTooComplex) {
		return Change{}, err
	} else if err != nil {
		return Change{Path: Key(keys...), Value: value}, nil
	}
	return Change{Path: Key(keys...), Value: Raw{value}}, nil
}

// isLiteral reports whether text is a TOML value.
func isLiteral(text string) bool {
	_, err := decode("v = " + text)
	return err == nil
}

var errTooComplex = errors.New("the value is too large, or is nested too deeply")

// decode parses an untrusted TOML document.
func decode(text string) (toml.MetaData, error) {
	if index := tomlindex.Of(text); index.TooDeep || index.TooLarge {
		return toml.MetaData{}, errTooComplex
	}
	var document map[string]any
	return toml.Decode(text, &document)
}

// String returns c in the syntax that [Parse] reads.
func (c Change) String() string {
	if c.Path == "" { // See UnmarshalText.
		return fmt.Sprint(c.Value)
	}
	value := Literal(c.Value)
	if s, ok := Plain(c.Value).(string); ok && s != "" && value == `"`+s+`"` && !isLiteral(s) {
		value = s
	}
	return string(c.Path) + "=" + value
}

// MarshalText returns the result of [Change.String], which is how saved results hold a change.
func (c Change) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// UnmarshalText is like [Parse]. A saved result must stay readable whatever its changes
// are, so invalid text becomes a change without a path, which can be printed but not applied.
func (c *Change) UnmarshalText(text []byte) error {
	if parsed, err := Parse(string(text)); err == nil {
		*c = parsed
	} else {
		*c = Change{Value: string(text)}
	}
	return nil
}

// Strings returns the result of [Change.String] for each change of p.
func (p Patch) Strings() (all []string) {
	for _, c := range p {
		all = append(all, c.String())
	}
	return all
}
