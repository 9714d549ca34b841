// Package recording reads traffic captured from real servers, either as the output of
// redis-cli monitor or as a CSV file of timestamps, commands, keys and sizes.
//
// [Read] scans the whole file once to validate it and number its keys. Each run then
// streams the file through its own [Player], so memory use grows with the number of
// distinct keys and members, and not with the number of lines.
//
// A Redis command that the simulator does not model is replayed as one that does similar
// work; see [Substitution]. Times are relative to the first command. A read with no recorded size
// returns a value as large as the last one written to its key. Each key has the type of its commands; see [Contents].
//
// A replay ignores:
//
//   - which client sent each command, so a run spreads them over its own clients;
//   - database numbers, since a cluster has only one database;
//   - MULTI and EXEC, although the commands between them are replayed (see [CrossSlot]);
//   - the time that blocking commands spent waiting;
//   - commands without keys.
package recording

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Format is the file format of a recording.
type Format string

// Supported formats.
const (
	CSV     Format = "csv"     // comma-separated values with a header line
	Monitor Format = "monitor" // output of redis-cli monitor
)

// maxKeysPerOp is the largest count that fits in wire.Op.Keys.
const maxKeysPerOp = math.MaxUint16

// A Recording is a validated recording file. It is immutable, so any number of runs can
// play it concurrently.
type Recording struct {
	Format        Format
	Hash          [sha256.Size]byte // SHA-256 of the file's contents
	Commands      int               // number of commands replayed
	Omitted       int               // number of blank or skipped lines
	Truncated     bool              // the last line was incomplete and is ignored
	Length        time.Duration     // time from the first command to the last
	Replayed      []Substitution    // all commands that are replayed, sorted by name
	Substitutions []Substitution    // those that are replayed as other commands
	HasTTL        bool              // at least one command sets a TTL
	// ReadsEarlierData reports whether the size of some reply depends on data from before the recording.
	ReadsEarlierData bool
	CrossSlot        CrossSlot

	file   lineReader // positioned before the first line
	header []byte
	known  commands
	keys   keyTable
	usage  []usage  // by key
	peaks  sync.Map // caches [Recording.peakSizes]
}

// CrossSlot describes the transactions that a cluster would reject, because their keys are in different slots.
type CrossSlot struct {
	Transactions int
	Example      [2]string // two such keys from the first one
}

// add counts a transaction if its keys are in different slots.
func (c *CrossSlot) add(keys [][]byte) {
	i := slices.IndexFunc(keys, func(key []byte) bool { return slots.Of(string(key)) != slots.Of(string(keys[0])) })
	if i < 0 {
		return
	}
	if c.Transactions == 0 {
		c.Example = [2]string{string(keys[0]), string(keys[i])}
	}
	c.Transactions++
}

// A Substitution records that the Redis command Name is replayed as the simulated command As.
type Substitution struct {
	Name     string
	As       wire.Command
	Commands int // occurrences in the recording
}

// Path returns the path of the file that was read.
func (r *Recording) Path() string { return r.file.path }

// Names returns the key names in order of key index.
func (r *Recording) Names() []string { return r.keys.names }

// HasSize reports whether some command shows the size of a key's value.
func (r *Recording) HasSize(key int) bool { return r.usage[key].size != unknownSize }

// Read reads and validates the recording at path. If format is empty, it is detected from
// the first line. The substitutes map gives, for each unknown command, a similar command to
// replay instead or [Skip]; its values must be valid according to [IsValidSubstitute]. Problems with
// the file's contents are returned as [*Error] or [Errors].
//
// The custom map holds the commands that the scenario declares, by lowercase name.
func Read(
	path string, format Format, substitutes map[string]string, custom map[string]wire.Command,
) (*Recording, error) {
	return ReadFS(localFS{}, path, format, substitutes, custom)
}

// localFS opens operating system paths, which unlike those of an [os.DirFS] may
// be absolute or contain "..".
type localFS struct{}

func (localFS) Open(name string) (fs.File, error)     { return os.Open(name) }
func (localFS) Stat(name string) (fs.FileInfo, error) { return os.Stat(name) }

// ReadAll returns the contents of the recording's file. It returns an error if
// the file is larger than limit bytes.
func (r *Recording) ReadAll(limit int64) ([]byte, error) {
	if r.file.info.Size() > limit {
		return nil, &Error{File: r.file.path, Msg: "the file is too large"}
	}
	return fs.ReadFile(r.file.fsys, r.file.path)
}

// ReadFS is like [Read] but reads from fsys, whose files must implement
// [io.ReaderAt].
func ReadFS(
	fsys fs.FS, path string, format Format, substitutes map[string]string, custom map[string]wire.Command,
) (*Recording, error) {
	info, err := fs.Stat(fsys, path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, &Error{File: path, Msg: "not a regular file; a recording must be read again for each run"}
	}
	r := &Recording{Format: format, file: lineReader{fsys: fsys, path: path, info: info}, known: newCommands()}
	for name, c := range custom {
		r.known[name] = newCommand(name, c)
	}
	r.known.addSubstitutes(substitutes)
	if err := r.readHeader(); err != nil {
		return nil, err
	}
	if err := r.scan(); err != nil {
		return nil, err
	}
	return r, nil
}

// readHeader reads the first line, detects the format if necessary, and validates the CSV
// header.
func (r *Recording) readHeader() error {
	first := r.file
	line, err := first.next()
	if err != nil && err != io.EOF {
		return &Error{File: r.file.path, Line: 1, Msg: err.Error()}
	}
	if r.Format == "" {
		r.Format = CSV
		if string(line) == "OK" || bytes.Contains(line, []byte(" [")) {
			r.Format = Monitor
		}
	}
	if r.Format == CSV {
		r.header = bytes.Clone(line)
		if _, err := newCSV(r.known, line); err != nil {
			return &Error{File: r.file.path, Line: 1, Msg: err.Error()}
		}
	}
	return nil
}

// reader returns a reader positioned before the first line.
func (r *Recording) reader() reader {
	if r.Format == Monitor {
		return reader{lineReader: r.file, parser: newMonitor(r.known)}
	}
	p, _ := newCSV(r.known, r.header) // readHeader has already validated the header
	return reader{lineReader: r.file, parser: p, hasHeader: true}
}

// scan validates every line, numbers the keys and fills in the statistics in r.
func (r *Recording) scan() error {
	in := r.reader()
	in.sum = sha256.New()
	if m, ok := in.parser.(*monitor); ok {
		m.onExec = r.CrossSlot.add
	}
	found := errorList{counts: map[string]int{}}
	var keys []int
	written := &memberSet{indexed: map[uint64]struct{}{}}
	err := in.next()
	for ; err != io.EOF; err = in.next() {
		if err == nil && len(in.keys) > maxKeysPerOp {
			err = in.withPosition(fmt.Errorf("the command has %d keys, more than %d", len(in.keys), maxKeysPerOp))
		}
		if err != nil {
			if !found.add(err.(*Error)) || in.readFailed {
				break
			}
			continue
		}
		r.Commands++
		r.HasTTL = r.HasTTL || in.ttl > 0
		in.command.count++
		keys = keys[:0]
		for _, name := range in.keys {
			key := r.keys.add(name)
			if key == len(r.usage) {
				r.usage = append(r.usage, usage{size: unknownSize})
			}
			keys = append(keys, key)
		}
		r.observe(&in.entry, keys)
		r.findEarlierData(&in.entry, keys, written)
	}
	if errs := found.errors(); len(errs) > 0 {
		return errs
	}
	if r.Commands == 0 {
		return &Error{File: in.path, Msg: "the file has no commands with keys"}
	}
	in.sum.Sum(r.Hash[:0])
	r.Length, r.Truncated = in.last, in.truncated
	r.Omitted = in.number - r.Commands
	if in.hasHeader {
		r.Omitted--
	}
	for _, name := range slices.Sorted(maps.Keys(r.known)) {
		c := r.known[name]
		if c.count == 0 {
			continue
		}
		replayed := Substitution{name, c.As, c.count}
		r.Replayed = append(r.Replayed, replayed)
		if !c.As.IsCustom() && !strings.EqualFold(name, c.As.String()) {
			r.Substitutions = append(r.Substitutions, replayed)
		}
	}
	return nil
}
