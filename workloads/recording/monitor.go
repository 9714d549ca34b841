package recording

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"hotslot/sim/wire"
)

// monitor parses the output of redis-cli monitor, whose lines look like this:
//
//	1797487013.725919 [0 127.0.0.1:58674] "set" "user:1" "Ann"
//
// It ignores the initial "OK". A replay also ignores commands from the client "lua", because a
// script issued them on the server.
type monitor struct {
	commands
	args   [][]byte
	client []byte // database number and address of the last line's client

	hasScript bool // the last command from a client was a script with keys

	transactions map[string][][]byte // keys that each client has used since its MULTI
	onExec       func(keys [][]byte) // if set, it gets the keys of each transaction that a replay takes apart

	connections map[string]int // numbers by address, in the order in which they first sent a command
	connection  int            // number of the last one to do so
}

func newMonitor(known commands) *monitor {
	return &monitor{commands: known, transactions: map[string][][]byte{}, connections: map[string]int{}}
}

var errMonitor = errors.New(`not valid MONITOR output; expected a line such as ` +
	`1797487013.725919 [0 127.0.0.1:58674] "get" "user:1"`)

// parse implements parser.
func (p *monitor) parse(line []byte, e *entry) error {
	e.command = nil
	if len(line) == 0 || string(line) == "OK" {
		return nil
	}
	at, line, ok := parseSeconds(line)
	from, to := bytes.IndexByte(line, '['), bytes.Index(line, []byte(`] "`))
	if !ok || from != 1 || to < 0 {
		return errMonitor
	}
	e.at, p.client = at, line[from:to]
	fromScript := bytes.HasSuffix(p.client, []byte(" lua"))
	if fromScript && !e.wantsAll {
		return nil
	}
	e.roundTrips = 1
	if fromScript {
		e.roundTrips = 0
	}
	if e.wantsAll && !fromScript {
		_, address, _ := strings.Cut(string(p.client), " ")
		p.connection = cmp.Or(p.connections[address], len(p.connections)+1)
		p.connections[address] = p.connection
	}
	e.connection = p.connection
	p.hasScript = p.hasScript && fromScript
	e.inScript = p.hasScript // A script without keys is dropped, so its calls stand alone.
	if p.args, ok = unquote(line[to+2:], p.args[:0]); !ok {
		return errMonitor
	}
	return p.parseArgs(e)
}

// zaddOptions can precede the members of ZADD and GEOADD.
var zaddOptions = []string{"nx", "xx", "gt", "lt", "ch", "incr"}

// parseArgs fills in e from the command name and arguments in p.args.
func (p *monitor) parseArgs(e *entry) error {
	name, args := p.args[0], p.args[1:]
	c := p.lookup(name)
	e.facts = 0
	if e.wantsAll {
		e.facts = argumentFacts(string(name), args)
	}
	switch {
	case c == nil || !isCommand(c.name) && c.noted:
		return unknownCommand(name)
	case c.name == "multi" && (e.wantsAll || p.onExec != nil):
		p.transactions[string(p.client)] = nil
		return nil
	case c.name == "exec" && p.onExec != nil:
		p.onExec(p.transactions[string(p.client)])
		fallthrough
	case c.name == "discard":
		delete(p.transactions, string(p.client))
		return nil
	case e.skips(c) || c.isRoutine(e.facts):
		return nil
	case c.scans || c.noted:
		*e = entry{at: e.at, command: c, as: c.As, count: commandCount(c.Syntax, args, args),
			inScript: e.inScript, roundTrips: e.roundTrips, connection: e.connection, facts: e.facts, wantsAll: true}
		if c.As == wire.EXEC {
			e.keys = p.transactions[string(p.client)]
			delete(p.transactions, string(p.client))
		}
		return nil
	}
	var end int
	e.keys, end = c.findKeys(args, e.keys[:0])
	if end == 0 {
		return errors.New("the command " + strconv.Quote(string(name)) + " has too few arguments")
	}
	if len(e.keys) == 0 { // a script with no keys
		return nil
	}
	e.command, e.as, e.value = c, c.As, unknownSize
	if c.hasOtherKeys() {
		e.keys = append(e.keys, c.otherKeys(args[end:])...)
	}
	if e.wantsAll && slices.ContainsFunc(e.keys, func(key []byte) bool { return hasClock(string(key), e.at) }) {
		e.facts |= ClockInKey
	}
	if c.As.MayReturnScores() && optionIndex(args[end:], "withscores") >= 0 {
		e.facts |= WithScores
	}
	p.addToTransaction(e)
	e.rest, e.requestBytes = args[end:], wire.EncodedBytes(p.args)
	for c.As.Adds() && c.As.ValueType() == "zset" && len(e.rest) > 0 && optionIndex(e.rest[:1], zaddOptions...) == 0 {
		e.rest = e.rest[1:]
	}
	e.count = commandCount(c.Syntax, args, e.rest)
	if c.Value != wire.ValueStored {
		e.value = uint32(c.valueBytes(args, end) / len(e.keys))
	}
	p.hasScript = p.hasScript || c.As.IsLua()
	e.keepsTTL = c.As == wire.SET && len(args) > 2 && optionIndex(args[2:], "keepttl") >= 0
	e.ttl = commandTTL(c.recorded.Syntax(), args, e.at)
	if e.ttl > 0 && c.As == wire.SET {
		e.as = wire.SETEX
	}
	return nil
}

// addToTransaction adds the keys of e to its client's open transaction, if there is one.
func (p *monitor) addToTransaction(e *entry) {
	keys, isOpen := p.transactions[string(p.client)]
	if !isOpen || !e.as.HasKeys() { // The channel of a PUBLISH may be in any slot.
		return
	}
	for _, key := range e.keys {
		keys = append(keys, bytes.Clone(key))
	}
	p.transactions[string(p.client)] = keys
}

// unquote appends the quoted, space-separated arguments in line to args, and reports
// whether line is well formed. Escape sequences are decoded in place.
func unquote(line []byte, args [][]byte) ([][]byte, bool) {
	for len(line) > 0 && line[0] == '"' {
		line = line[1:]
		end := bytes.IndexByte(line, '"')
		if end < 0 {
			return args, false
		}
		arg := line[:end]
		if bytes.IndexByte(arg, '\\') >= 0 {
			arg, end = unescape(line)
			if end < 0 {
				return args, false
			}
		}
		args = append(args, arg)
		line = line[end+1:]
		if len(line) > 0 {
			if line[0] != ' ' {
				return args, false
			}
			line = line[1:]
		}
	}
	return args, len(line) == 0 && len(args) > 0
}

// unescape decodes an argument in place, reversing Redis's sdscatrepr. It returns the
// argument and the index of the closing quote, or -1 if there is none.
func unescape(line []byte) (arg []byte, end int) {
	to := 0
	for i := 0; i < len(line); i++ {
		c := line[i]
		switch {
		case c == '"':
			return line[:to], i
		case c == '\\' && i+1 < len(line):
			i++
			switch c = line[i]; c {
			case 'n':
				c = '\n'
			case 'r':
				c = '\r'
			case 't':
				c = '\t'
			case 'a':
				c = '\a'
			case 'b':
				c = '\b'
			case 'x':
				if i+2 >= len(line) {
					return nil, -1
				}
				c = hexDigit(line[i+1])<<4 | hexDigit(line[i+2])
				i += 2
			}
		}
		line[to] = c
		to++
	}
	return nil, -1
}

// hexDigit returns the value of a lowercase hexadecimal digit.
func hexDigit(c byte) byte {
	if c >= 'a' {
		return c - 'a' + 10
	}
	return c - '0'
}
