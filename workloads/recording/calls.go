package recording

import (
	"bytes"
	stdcsv "encoding/csv"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"hotslot/sim/wire"
)

// A Call is a recorded command without its values.
type Call struct {
	At          time.Duration // timestamp
	Name        string        // lowercase
	Command     wire.Command  // the command that is simulated; set only by [Recording.Calls]
	Keys        []string      // empty for a command such as KEYS; for EXEC, the keys of its transaction
	ValueBytes  int           // mean bytes for each key; 0 if there is no value or its size is unknown
	Count       uint32        // see [wire.Op.Count]
	TTL         time.Duration // TTL that the command sets, or 0
	KeepsTTL    bool          // the command is SET with KEEPTTL
	Persists    bool          // the command is PERSIST, or GETEX with PERSIST
	InScript    bool          // the preceding script called it
	Unsimulated bool          // the command is EXEC, or a server command such as FLUSHALL
	Database    string        // its number; set only by [Transcript]
	Connection  int           // number of the connection that sent it, from 1; 0 if unknown
	Facts       Facts

	// RoundTrips is 1 if the client waited for earlier replies before it sent the command, and 0 in a pipeline or a
	// script. It also counts the round trips of preceding commands that are not recorded, such as PING.
	RoundTrips int
}

// State is the name of a [Call] that is not a command, but the state of its key at the end of the recording. Count is
// the number of elements: 1 for a string, and 0 if the key is gone. ValueBytes is its memory, and TTL its time left.
const State = "(state)"

// Connect is the name of a [Call] that is not a command, but the opening of a connection that sent none worth
// recording, such as one for a PING.
const Connect = "(connect)"

// IsCommand reports whether c is neither a [State] nor a [Connect].
func (c *Call) IsCommand() bool { return isCommand(c.Name) }

func isCommand(name string) bool { return name != State && name != Connect }

// RemovesTTL reports whether c leaves its keys without a TTL, even if they had one. It needs c.Command.
func (c *Call) RemovesTTL() bool {
	return c.Persists || c.Command.Overwrites() && c.TTL == 0 && !c.KeepsTTL
}

// Values returns the number of values that c sends for each key, which share its ValueBytes. It needs c.Command.
func (c *Call) Values() int {
	if c.Command.Complexity() == wire.PerElement && (c.Command.Adds() || c.Command.CarriesValues()) {
		return max(1, int(c.Count))
	}
	return 1
}

// LengthLimit returns the length to which c trims a collection, or 0 if it names none. It needs c.Command.
func (c *Call) LengthLimit() int {
	if !c.Command.Trims() || c.Count == wire.All {
		return 0
	}
	return int(c.Count)
}

// Flushes reports whether c erases a whole database.
func (c *Call) Flushes() bool { return c.Name == "flushall" || c.Name == "flushdb" }

// call returns a copy of e, which must have a command.
func (e *entry) call() Call {
	c := Call{
		At:          e.at,
		Name:        e.command.name,
		Count:       e.count,
		KeepsTTL:    e.keepsTTL,
		Persists:    e.ttl == noExpiry || e.command.name == "persist",
		InScript:    e.inScript,
		Unsimulated: e.command.noted,
		RoundTrips:  e.roundTrips,
		Connection:  e.connection,
		Facts:       e.facts,
	}
	for _, key := range e.keys {
		c.Keys = append(c.Keys, string(key))
	}
	if e.value != unknownSize {
		c.ValueBytes = int(e.value)
	}
	if !c.Persists {
		c.TTL = e.ttl
	}
	return c
}

// Calls returns the commands of the recording. Unlike a replay, it includes those that scripts called,
// those that scan the keyspace, and some that are not simulated. It returns an [*Error] if one is invalid.
func (r *Recording) Calls() (calls []Call, err error) {
	in := r.reader()
	in.wantsAll = true
	for err = in.next(); err == nil; err = in.next() {
		c := in.call()
		c.Command = in.as
		calls = append(calls, c)
	}
	if err != io.EOF {
		return nil, err
	}
	return calls, nil
}

// IsEncoded reports whether data starts like a result of [EncodeCSV], in this version or an earlier one.
func IsEncoded(data []byte) bool {
	return bytes.HasPrefix(data, []byte(strings.Join(columnNames[:roundTripsColumn], ",")))
}

// EncodeCSV returns a recording of calls, which must be sorted by time.
func EncodeCSV(calls []Call) []byte {
	out := bytes.NewBufferString(strings.Join(columnNames, ",") + "\n")
	w := stdcsv.NewWriter(out)
	for _, c := range calls {
		var row [knownColumns]string
		row[timeColumn] = strconv.FormatFloat((c.At - calls[0].At).Seconds(), 'f', 6, 64)
		row[commandColumn] = c.Name
		row[keyColumn] = joinKeys(c.Keys)
		if c.ValueBytes != 0 {
			row[sizeColumn] = strconv.Itoa(c.ValueBytes)
		}
		switch {
		case c.TTL != 0:
			row[ttlColumn] = strconv.FormatFloat(c.TTL.Seconds(), 'f', -1, 64)
		case c.KeepsTTL:
			row[ttlColumn] = keepTTL
		case c.Persists:
			row[ttlColumn] = removeTTL
		}
		if c.Count != 0 {
			row[elementsColumn] = fmt.Sprint(c.Count)
		}
		if c.InScript {
			row[inScriptColumn] = "true"
		} else if c.IsCommand() {
			row[roundTripsColumn] = strconv.Itoa(c.RoundTrips)
		}
		if c.Connection != 0 {
			row[connectionColumn] = strconv.Itoa(c.Connection)
		}
		row[factsColumn] = c.Facts.String()
		w.Write(row[:]) // Writing to a buffer cannot fail.
	}
	w.Flush()
	return out.Bytes()
}

// joinKeys separates keys by spaces. It percent-encodes spaces, control characters and binary data within
// them, and writes an empty key as a percent sign.
func joinKeys(keys []string) string {
	var b strings.Builder
	for i, key := range keys {
		if i > 0 {
			b.WriteByte(' ')
		}
		if key == "" {
			b.WriteByte('%')
		}
		isBinary := !utf8.ValidString(key)
		for _, c := range []byte(key) {
			if c <= ' ' || c >= utf8.RuneSelf && isBinary {
				fmt.Fprintf(&b, "%%%02X", c)
			} else {
				b.WriteByte(c)
			}
		}
	}
	return b.String()
}
