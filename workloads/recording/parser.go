package recording

import (
	"bytes"
	"time"
)

// A Parser parses individual lines, for callers that analyze a recording instead of
// replaying it.
type Parser struct {
	parser
	entry entry
}

// A Line is one parsed command. Its slices are valid until the next call to [Parser.Parse].
type Line struct {
	At         time.Duration // timestamp as written in the recording
	Name       string        // lowercase command name
	Keys       [][]byte
	Client     []byte        // database number and client address; MONITOR only
	ValueBytes int           // mean size in bytes of the values written or published; 0 if none or unknown
	Count      uint32        // elements that the command asks for; see [wire.Op.Count]
	TTL        time.Duration // TTL that the command sets, or 0
	Facts      Facts         // only WithScores is certain to be set
	Script     bool          // called from a script; such a command may have no keys
}

// NewParser returns a CSV parser if given a CSV header line, and a MONITOR parser if header
// is nil. It returns an error if the header lacks a required column or repeats one.
func NewParser(header []byte) (*Parser, error) {
	if header == nil {
		return &Parser{parser: newMonitor(newCommands())}, nil
	}
	p, err := newCSV(newCommands(), header)
	return &Parser{parser: p}, err
}

// Parse parses line, which it may modify. It returns false for blank lines and for commands
// that are skipped, such as those without keys. An unknown command in MONITOR output is
// accepted if it has arguments, and the first is assumed to be its key.
func (p *Parser) Parse(line []byte) (l Line, ok bool, err error) {
	m, isMonitor := p.parser.(*monitor)
	if before, called, found := bytes.Cut(line, []byte(` lua] "`)); found && isMonitor {
		name, _, _ := bytes.Cut(called, []byte{'"'})
		lowercase := string(lower(name))
		line[len(before)] = '-' // A replay skips the client "lua".
		l, _, _ = p.Parse(line)
		l.Name, l.Script = lowercase, true
		return l, true, nil
	}
	e := &p.entry
	err = p.parse(line, e)
	if name, unknown := err.(unknownCommand); unknown && isMonitor && len(m.args) > 1 {
		return Line{At: e.at, Name: string(name), Keys: m.args[1:2]}, true, nil
	}
	if err != nil || e.command == nil {
		return l, false, err
	}
	l = Line{At: e.at, Name: e.command.name, Keys: e.keys, Count: e.count, TTL: e.ttl, Facts: e.facts}
	if isMonitor {
		l.Client = m.client
	}
	if (e.command.storesValue() || e.as.Publishes()) && e.value != unknownSize {
		l.ValueBytes = int(e.value)
	}
	return l, true, nil
}
