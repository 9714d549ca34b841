package recording

import (
	"fmt"
	"io"
	"math"
	"time"

	"hotslot/sim/wire"
)

// maxValueBytes is the largest string value that Redis accepts by default.
const maxValueBytes = 512 << 20

// unknownSize marks a value whose size was not recorded.
const unknownSize = math.MaxUint32

// An entry is one parsed line.
type entry struct {
	at      time.Duration // as written in the file, until normalizeTime makes it relative
	command *command      // nil if the line has nothing to replay
	as      wire.Command
	keys    [][]byte
	value   uint32        // mean value size in bytes, or unknownSize
	count   uint32        // see wire.Op.Count
	ttl     time.Duration // TTL that the command sets, or 0

	// Only MONITOR shows the arguments.
	rest         [][]byte // those after the keys
	requestBytes int64

	keepsTTL   bool // the command is SET with KEEPTTL
	inScript   bool // a script called the command
	roundTrips int  // see [Call]
	connection int
	facts      Facts

	// wantsAll asks the parser to include everything that [Recording.Calls] returns.
	wantsAll bool
}

// skips reports whether the parser must ignore c.
func (e *entry) skips(c *command) bool {
	isWanted := e.wantsAll && (c.scans || c.noted)
	return c.skipped && !isWanted
}

// storedSize returns the size of each key's value or element after the command, or unknownSize.
func (e *entry) storedSize() uint32 {
	switch {
	case e.value == unknownSize || e.command.Value == wire.ValueStored:
		return e.value
	case e.command.storesValue():
		return e.payload() / e.elements()
	}
	return unknownSize
}

// A parser parses the lines of one file format. The parse method may modify line, and the
// slices in e point into it. It sets e.command to nil if the line has nothing to replay.
type parser interface {
	parse(line []byte, e *entry) error
}

// A reader iterates over the entries of a file.
type reader struct {
	lineReader
	parser
	entry
	hasHeader  bool          // the first line is a CSV header
	start      time.Duration // timestamp of the first entry
	last       time.Duration // time of the latest entry, relative to start
	started    bool
	truncated  bool // the last line was incomplete
	readFailed bool // the next line cannot be read
}

// next reads the next replayable command. It returns io.EOF after the last one. Any other
// error is an *Error.
func (r *reader) next() error {
	for {
		line, err := r.lineReader.next()
		if err == io.EOF {
			return err
		}
		if r.readFailed = err != nil; !r.readFailed {
			if r.hasHeader && r.number == 1 {
				continue
			}
			err = r.parse(line, &r.entry)
		}
		switch {
		case err != nil && r.unterminated: // the writer was interrupted in the middle of a line
			r.truncated = true
			return io.EOF
		case err == nil && r.command == nil:
			continue
		case err == nil:
			err = r.normalizeTime()
		}
		if err != nil {
			return r.withPosition(err)
		}
		return nil
	}
}

// normalizeTime makes the entry's time relative to the first entry, and checks that times
// do not decrease.
func (r *reader) normalizeTime() error {
	if !r.started {
		r.started, r.start, r.last = true, r.at, 0
	}
	r.at -= r.start
	if r.at < r.last {
		return fmt.Errorf("the timestamp is %v earlier than the previous one; sort the lines by time", r.last-r.at)
	}
	r.last = r.at
	return nil
}

// restart goes back to the first entry.
func (r *reader) restart() {
	r.rewind()
	r.started = false
}

// parseSeconds parses a decimal number of seconds at the start of text, and returns the
// remaining text.
func parseSeconds(text []byte) (d time.Duration, after []byte, ok bool) {
	const maxSeconds = math.MaxInt64/int64(time.Second) - 1
	i, whole := 0, int64(0)
	for ; i < len(text) && '0' <= text[i] && text[i] <= '9'; i++ {
		whole = 10*whole + int64(text[i]-'0')
		if whole > maxSeconds {
			return 0, text, false
		}
	}
	if i == 0 {
		return 0, text, false
	}
	d = time.Duration(whole) * time.Second
	if i < len(text) && text[i] == '.' {
		i++
		for unit := time.Second / 10; i < len(text) && '0' <= text[i] && text[i] <= '9'; i++ {
			d += time.Duration(text[i]-'0') * unit
			unit /= 10
		}
	}
	return d, text[i:], true
}
