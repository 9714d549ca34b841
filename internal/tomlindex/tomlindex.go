// Package tomlindex scans a TOML document without parsing it. That gives what the TOML library does not: the position
// of each key, and a warning of documents on which the library would take minutes and gigabytes.
package tomlindex

import (
	"fmt"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"hotslot/internal/quote"
)

// An Index records the position of every key and list element in a TOML document.
type Index struct {
	Offsets  map[string]int // byte offset of each path, as [Join] and [Element] form it
	TooDeep  bool           // tables or lists are nested too deeply to parse, or a path is too long
	TooLarge bool           // the document exceeds MaxKeys or MaxValues
	newlines []int          // byte offset of each newline
}

// Line returns the 1-based line number of a byte offset.
func (x *Index) Line(offset int) int {
	n, _ := slices.BinarySearch(x.newlines, offset)
	return n + 1
}

// isNameByte reports whether c may appear in a bare TOML key.
func isNameByte(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '-' || c == '_'
}

// maxNesting limits the depth of lists and inline tables, and the number of parts in a
// dotted key. It protects the recursive parsers and is more than any scenario
// needs.
const maxNesting = 16

// maxPathBytes limits the length of a key together with those of the tables around it, because every value has a
// copy of its path.
const maxPathBytes = 512

// Limits on the size of a document.
const (
	MaxKeys   = 10_000
	MaxValues = 50_000 // keys and list elements
)

// Of locates the keys in a TOML document. It does not validate the document
// and terminates on any input.
func Of(text string) *Index {
	s := scanner{text: text, offsets: map[string]int{}, lastIndex: map[string]int{}}
	s.document()
	index := &Index{Offsets: s.offsets, TooDeep: s.tooDeep, TooLarge: s.tooLarge}
	for i := range len(text) {
		if text[i] == '\n' {
			index.newlines = append(index.newlines, i)
		}
	}
	return index
}

// A scanner walks a TOML document and records the offset of each key.
type scanner struct {
	text      string
	pos       int
	offsets   map[string]int
	lastIndex map[string]int // index of the latest element of each array of tables
	depth     int            // current nesting depth
	keys      int            // number of offsets outside lists
	tooDeep   bool
	tooLarge  bool
}

// document scans table headers and the keys below them.
func (s *scanner) document() {
	table := ""
	for s.skipSpace(true); s.pos < len(s.text); s.skipSpace(true) {
		start := s.pos
		switch {
		case s.accept("[["):
			table = s.header(start)
			n, more := s.lastIndex[table]
			if more {
				n++
			}
			s.lastIndex[table] = n
			table = Element(table, n)
			s.record(table, start)
			s.accept("]]")
		case s.accept("["):
			table = s.resolveArray(s.header(start))
			s.accept("]")
		default:
			s.keyValue(table)
		}
		if s.pos == start { // invalid TOML; skip a byte to make progress
			s.pos++
		}
	}
}

// header scans the key of the table header at offset start and returns its path.
func (s *scanner) header(start int) string {
	path := ""
	for _, key := range s.key() {
		path = Join(s.resolveArray(path), key)
		s.record(path, start)
	}
	return path
}

// resolveArray returns the path of the latest element if path is an array of tables,
// and path itself otherwise.
func (s *scanner) resolveArray(path string) string {
	if n, ok := s.lastIndex[path]; ok {
		return Element(path, n)
	}
	return path
}

// keyValue scans a key = value pair in the table at path.
func (s *scanner) keyValue(path string) {
	start := s.pos
	for _, key := range s.key() {
		path = Join(path, key)
		s.record(path, start)
	}
	s.skipSpace(false)
	if s.accept("=") {
		s.value(path)
	}
}

// value scans a value, including any keys nested in it.
func (s *scanner) value(path string) {
	s.skipSpace(false)
	s.depth++
	defer func() { s.depth-- }()
	switch {
	case s.depth > maxNesting:
		s.abortTooDeep()
	case s.accept("["):
		s.elements("]", func(i int) {
			element := Element(path, i)
			s.record(element, s.pos)
			s.value(element)
		})
	case s.accept("{"):
		s.elements("}", func(int) { s.keyValue(path) })
	case strings.HasPrefix(s.text[s.pos:], `"""`), strings.HasPrefix(s.text[s.pos:], "'''"):
		s.multilineString()
	case strings.HasPrefix(s.text[s.pos:], `"`), strings.HasPrefix(s.text[s.pos:], "'"):
		s.singleLineString()
	default:
		for s.pos < len(s.text) && !strings.ContainsRune(",]}#\n", rune(s.text[s.pos])) {
			s.pos++
		}
	}
}

// elements scans comma-separated elements up to the closing bracket.
func (s *scanner) elements(closing string, element func(i int)) {
	for i := 0; s.pos < len(s.text); i++ {
		s.skipSpace(true)
		if s.accept(closing) {
			return
		}
		start := s.pos
		element(i)
		s.skipSpace(true)
		s.accept(",")
		if s.pos == start { // invalid TOML
			return
		}
	}
}

// key scans a dotted key and returns its parts.
func (s *scanner) key() []string {
	var parts []string
	for {
		s.skipSpace(false)
		start := s.pos
		if s.pos < len(s.text) && (s.text[s.pos] == '"' || s.text[s.pos] == '\'') {
			parts = append(parts, s.singleLineString())
		} else {
			for s.pos < len(s.text) && isNameByte(s.text[s.pos]) {
				s.pos++
			}
			parts = append(parts, s.text[start:s.pos])
		}
		s.skipSpace(false)
		if !s.accept(".") {
			return parts
		}
		if len(parts) == maxNesting {
			s.abortTooDeep()
			return parts
		}
	}
}

// abortTooDeep stops the scan because the document is nested too deeply.
func (s *scanner) abortTooDeep() {
	s.tooDeep = true
	s.pos = len(s.text)
}

// singleLineString scans a single-line string and returns its contents.
func (s *scanner) singleLineString() string {
	start, quote := s.pos, s.text[s.pos]
	for s.pos++; s.pos < len(s.text) && s.text[s.pos] != '\n'; s.pos++ {
		if s.text[s.pos] == '\\' && quote == '"' {
			s.pos++
		} else if s.text[s.pos] == quote {
			s.pos++
			break
		}
	}
	s.pos = min(s.pos, len(s.text))
	raw := s.text[start:s.pos]
	if quote == '\'' || !strings.Contains(raw, `\`) {
		return strings.Trim(raw, string(quote))
	}
	var decoded struct{ V string } // TOML's escapes differ from Go's
	if _, err := toml.Decode("v = "+raw, &decoded); err == nil {
		return decoded.V
	}
	return raw
}

// multilineString scans a multiline string. TOML allows up to two extra quotes just
// before the closing delimiter.
func (s *scanner) multilineString() {
	quotes := s.text[s.pos : s.pos+3]
	for s.pos += 3; s.pos < len(s.text); s.pos++ {
		if s.text[s.pos] == '\\' && quotes == `"""` {
			s.pos++
		} else if s.accept(quotes) {
			for s.accept(quotes[:1]) {
			}
			return
		}
	}
	s.pos = len(s.text)
}

// skipSpace skips spaces and tabs. If lines is true, it also skips newlines and
// comments.
func (s *scanner) skipSpace(lines bool) {
	for ; s.pos < len(s.text); s.pos++ {
		switch c := s.text[s.pos]; {
		case c == ' ' || c == '\t':
		case lines && (c == '\n' || c == '\r'):
		case lines && c == '#':
			for s.pos < len(s.text)-1 && s.text[s.pos+1] != '\n' {
				s.pos++
			}
		default:
			return
		}
	}
}

// accept consumes token if it is next in the input and reports whether it did.
func (s *scanner) accept(token string) bool {
	if !strings.HasPrefix(s.text[s.pos:], token) {
		return false
	}
	s.pos += len(token)
	return true
}

// record stores the offset of the first occurrence of path.
func (s *scanner) record(path string, offset int) {
	if len(path) > maxPathBytes {
		s.abortTooDeep()
	} else if _, seen := s.offsets[path]; !seen {
		s.offsets[path] = offset
		if !strings.Contains(path, "[") {
			s.keys++
		}
	}
	if s.keys > MaxKeys || len(s.offsets) > MaxValues {
		s.tooLarge = true
		s.pos = len(s.text)
	}
}

// Join appends a key to a path, in quotes if it needs them.
func Join(path, key string) string {
	key = quote.TOMLKey(key)
	if path == "" {
		return key
	}
	return path + "." + key
}

// Element returns the path of element i of the list at path.
func Element(path string, i int) string { return fmt.Sprintf("%s[%d]", path, i) }
