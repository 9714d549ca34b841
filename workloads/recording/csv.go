package recording

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"hotslot/sim/wire"
)

// csv parses comma-separated recordings. The header must name the columns time, command and
// key, and may name size, ttl (in seconds), elements, in_script, round_trips, connection and facts. Columns
// can be in any order, and unknown ones are ignored. Multiple keys are separated by spaces.
type csv struct {
	commands
	columns []column // meaning of each field, by position
	fields  [knownColumns][]byte
}

// A column identifies the meaning of a CSV field.
type column int

const (
	timeColumn column = iota
	commandColumn
	keyColumn
	sizeColumn
	ttlColumn
	elementsColumn
	inScriptColumn
	roundTripsColumn
	connectionColumn
	factsColumn
	knownColumns
	otherColumn = knownColumns
)

var columnNames = []string{
	"time", "command", "key", "size", "ttl", "elements", "in_script", "round_trips", "connection", "facts",
}

// Values of the ttl column other than seconds.
const (
	keepTTL   = "keep"    // SET with KEEPTTL
	removeTTL = "persist" // PERSIST, or GETEX with PERSIST
)

// newCSV returns a parser for a file with the given header line.
func newCSV(known commands, header []byte) (*csv, error) {
	p := &csv{commands: known}
	seen := map[column]bool{}
	header = bytes.TrimPrefix(header, []byte("\ufeff"))
	for _, name := range strings.Split(string(header), ",") {
		c := otherColumn
		for i, known := range columnNames {
			if strings.EqualFold(strings.Trim(name, ` "`), known) {
				c = column(i)
			}
		}
		if c != otherColumn && seen[c] {
			return nil, fmt.Errorf("duplicate column %s", columnNames[c])
		}
		seen[c] = true
		p.columns = append(p.columns, c)
	}
	for c := range sizeColumn {
		if !seen[c] {
			return nil, fmt.Errorf("missing column %s: the first line must name the columns, such as "+
				"time,command,key,size", columnNames[c])
		}
	}
	return p, nil
}

// parse implements parser.
func (p *csv) parse(line []byte, e *entry) error {
	e.command = nil
	if len(line) == 0 {
		return nil
	}
	if err := p.split(line); err != nil {
		return err
	}
	at, after, ok := parseSeconds(p.fields[timeColumn])
	if !ok || len(after) > 0 {
		return fmt.Errorf("invalid time %q; write seconds, such as 12.25", p.fields[timeColumn])
	}
	e.inScript = string(p.fields[inScriptColumn]) == "true"
	if e.inScript && !e.wantsAll {
		return nil
	}
	c := p.lookup(p.fields[commandColumn])
	switch {
	case c == nil:
		return unknownCommand(p.fields[commandColumn])
	case e.skips(c):
		return nil
	}
	e.at, e.command, e.as, e.value = at, c, c.As, unknownSize
	if size := p.fields[sizeColumn]; len(size) > 0 {
		n, err := strconv.ParseUint(string(size), 10, 32)
		if err != nil || n > maxValueBytes {
			return fmt.Errorf("invalid size %q; write the value size in bytes, at most %d", size, maxValueBytes)
		}
		e.value = uint32(n)
	}
	if c.Value == wire.ValueNone {
		e.value = 0
	}
	if err := cmp.Or(p.parseTTL(e), p.parseElements(e), p.parseRoundTrips(e), p.parseContext(e)); err != nil {
		return err
	}
	if c.isRoutine(e.facts) {
		e.command = nil
		return nil
	}
	if c.scans || c.noted && c.name != State {
		e.keys = e.keys[:0]
		if c.As == wire.EXEC {
			e.keys = appendWords(p.fields[keyColumn], e.keys)
		}
		return nil
	}
	e.keys = append(e.keys[:0], p.fields[keyColumn])
	if c.isMultiKey() || c.hasOtherKeys() {
		e.keys = appendWords(p.fields[keyColumn], e.keys[:0])
	}
	if len(e.keys) == 0 || len(e.keys[0]) == 0 {
		return errors.New("missing key")
	}
	return nil
}

// parseTTL sets e.ttl from the ttl column, if the command can set a TTL. A SET with a TTL
// becomes a SETEX.
func (p *csv) parseTTL(e *entry) error {
	e.ttl = 0
	text := p.fields[ttlColumn]
	e.keepsTTL = string(text) == keepTTL
	if len(text) == 0 || e.keepsTTL || !e.as.SetsTTL() && e.as != wire.SET {
		return nil
	}
	if string(text) == removeTTL {
		e.ttl = noExpiry
		return nil
	}
	ttl, after, ok := parseSeconds(text)
	if !ok || len(after) > 0 {
		return fmt.Errorf("invalid ttl %q; write seconds, such as 60", text)
	}
	e.ttl = ttl
	if ttl > 0 && e.as == wire.SET {
		e.as = wire.SETEX
	}
	return nil
}

// parseElements sets e.count from the elements column.
func (p *csv) parseElements(e *entry) error {
	e.count = 0
	text := p.fields[elementsColumn]
	if len(text) == 0 || e.as.IsLua() { // The count of a script is its number.
		return nil
	}
	n, err := strconv.ParseUint(string(text), 10, 32)
	if err != nil {
		return fmt.Errorf("invalid elements %q; write a whole number, such as 10", text)
	}
	e.count = uint32(n)
	return nil
}

// parseRoundTrips sets e.roundTrips from its column. By default, each command from a client is a round trip.
func (p *csv) parseRoundTrips(e *entry) error {
	e.roundTrips = 0
	if !e.wantsAll || e.inScript || !isCommand(e.command.name) {
		return nil
	}
	text := cmp.Or(string(p.fields[roundTripsColumn]), "1")
	n, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		return fmt.Errorf("invalid round_trips %q; write 1, or 0 for a command that continues a pipeline", text)
	}
	e.roundTrips = int(n)
	return nil
}

// parseContext sets e.connection and e.facts from their columns.
func (p *csv) parseContext(e *entry) (err error) {
	if e.facts, err = parseFacts(p.fields[factsColumn]); err != nil || !e.wantsAll {
		return err
	}
	text := cmp.Or(string(p.fields[connectionColumn]), "0")
	n, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		return fmt.Errorf("invalid connection %q; number the connections from 1", text)
	}
	e.connection = int(n)
	return nil
}

// split stores the known columns of line in p.fields.
func (p *csv) split(line []byte) error {
	p.fields[sizeColumn], p.fields[ttlColumn] = nil, nil
	for i, c := range p.columns {
		field := line
		after := []byte(nil)
		more := false
		if len(line) > 0 && line[0] == '"' {
			var end int
			field, end = unquoteField(line[1:])
			if end < 0 {
				return errors.New("missing closing quote")
			}
			after = line[end+2:]
			if len(after) > 0 {
				if after[0] != ',' {
					return errors.New("a closing quote must be followed by a comma")
				}
				after, more = after[1:], true
			}
		} else if end := bytes.IndexByte(line, ','); end >= 0 {
			field, after, more = line[:end], line[end+1:], true
		}
		if c != otherColumn {
			p.fields[c] = field
		}
		line = after
		if !more && i+1 < len(p.columns) {
			return fmt.Errorf("found %d values for %d columns", i+1, len(p.columns))
		} else if more && i+1 == len(p.columns) {
			return fmt.Errorf("found more values than the %d columns; quote any key that contains a comma",
				len(p.columns))
		}
	}
	return nil
}

// unquoteField unquotes a field in place, starting after its opening quote. It returns the
// field and the index of the closing quote, or -1 if there is none. A doubled quote is a
// literal quote.
func unquoteField(line []byte) (field []byte, end int) {
	to := 0
	for i := 0; i < len(line); i++ {
		if line[i] == '"' {
			if i+1 == len(line) || line[i+1] != '"' {
				return line[:to], i
			}
			i++
		}
		line[to] = line[i]
		to++
	}
	return nil, -1
}

// appendWords appends the space-separated words in text to the given slice.
func appendWords(text []byte, found [][]byte) [][]byte {
	for len(text) > 0 {
		word, after, _ := bytes.Cut(text, []byte{' '})
		if len(word) > 0 {
			found = append(found, word)
		}
		text = after
	}
	return found
}
