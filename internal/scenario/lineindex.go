package scenario

import (
	"slices"
	"strings"

	"github.com/BurntSushi/toml"
)

// A lineIndex has the place of each key and each list element in a TOML text, which the TOML library does not tell.
// Paths are written as in errors: keys joined by dots, quoted if necessary, elements as name[0].
type lineIndex struct {
	offsets  map[string]int // by path, in bytes
	newlines []int          // offsets of all line ends
	tooDeep  bool           // nested deeper than maxNesting
}

// line returns the line of an offset, from 1.
func (x *lineIndex) line(offset int) int {
	n, _ := slices.BinarySearch(x.newlines, offset)
	return n + 1
}

// isNameByte reports whether a bare key of TOML may have the byte.
func isNameByte(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '-' || c == '_'
}

// maxNesting limits the depth of lists and inline tables and the parts of a key: far more than a scenario needs, and
// few enough for the parsers, which recurse.
const maxNesting = 64

// indexLines finds the keys of a TOML text. It checks nothing, and ends on any text.
func indexLines(text string) *lineIndex {
	s := scanner{text: text, offsets: map[string]int{}, lastIndex: map[string]int{}}
	s.document()
	index := &lineIndex{offsets: s.offsets, tooDeep: s.tooDeep}
	for i := range len(text) {
		if text[i] == '\n' {
			index.newlines = append(index.newlines, i)
		}
	}
	return index
}

// A scanner walks over a TOML text and notes where keys stand.
type scanner struct {
	text      string
	pos       int
	offsets   map[string]int
	lastIndex map[string]int // of an array of tables: its last index
	depth     int            // of the value that is scanned
	tooDeep   bool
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
			table = elementPath(table, n)
			s.record(table, start)
			s.accept("]]")
		case s.accept("["):
			table = s.resolveArray(s.header(start))
			s.accept("]")
		default:
			s.keyValue(table)
		}
		if s.pos == start { // not TOML
			s.pos++
		}
	}
}

// header scans the key of a table that starts at an offset.
func (s *scanner) header(start int) string {
	path := ""
	for _, key := range s.key() {
		path = joinPath(s.resolveArray(path), key)
		s.record(path, start)
	}
	return path
}

// resolveArray returns the path with the last index appended where it is an array of tables.
func (s *scanner) resolveArray(path string) string {
	if n, is := s.lastIndex[path]; is {
		return elementPath(path, n)
	}
	return path
}

// keyValue scans key = value.
func (s *scanner) keyValue(path string) {
	start := s.pos
	for _, key := range s.key() {
		path = joinPath(path, key)
		s.record(path, start)
	}
	s.skipSpace(false)
	if s.accept("=") {
		s.value(path)
	}
}

// value scans a value, in which there may be more keys.
func (s *scanner) value(path string) {
	s.skipSpace(false)
	s.depth++
	defer func() { s.depth-- }()
	switch {
	case s.depth > maxNesting:
		s.abortTooDeep()
	case s.accept("["):
		s.elements("]", func(i int) {
			element := elementPath(path, i)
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

// elements scans what stands between commas, up to the closing bracket.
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
		if s.pos == start { // not TOML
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

// abortTooDeep ends the scan of a text that is nested too deeply.
func (s *scanner) abortTooDeep() {
	s.tooDeep = true
	s.pos = len(s.text)
}

// singleLineString scans a string of one line and returns its content.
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

// multilineString scans a string of several lines. It may end in up to two quotes of its own before the closing three.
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

// skipSpace skips spaces, and comments and line ends where there may be any.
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

// accept skips the token if it comes next.
func (s *scanner) accept(token string) bool {
	if !strings.HasPrefix(s.text[s.pos:], token) {
		return false
	}
	s.pos += len(token)
	return true
}

// record remembers where a path was first seen.
func (s *scanner) record(path string, offset int) {
	if _, seen := s.offsets[path]; !seen {
		s.offsets[path] = offset
	}
}
