// Package recording reads what was asked of real servers: what redis-cli prints for
// MONITOR, or a CSV file of times, commands, keys and sizes.
//
// A file is read from its beginning to its end before any run (Read): that checks every
// line and numbers the keys. Each run then goes through the file by itself (Player), so
// memory grows with the number of different keys and not with that of lines.
//
// Commands that the model does not know run as one that does the same kind of work (Stands). Times count from the first
// command. A read is as large as the last value that was written to its key.
//
// Left out: which client sent what, so that a run spreads it over its processes; the numbers of databases, as a cluster
// has one; MULTI and EXEC around what they hold together; how long a command that blocks has waited; commands without
// keys; of how many elements a collection is, which a workload can say for all of them.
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
	"time"

	"hotslot/sim/wire"
)

// Format is how a file is written.
type Format string

// The formats.
const (
	CSV     Format = "csv"     // with a first line that names the columns
	Monitor Format = "monitor" // as redis-cli prints it
)

// opKeysMax is the most keys that wire.Op.Keys can count.
const opKeysMax = math.MaxUint16

// A Recording is a file that was read and found to be right. It does not change, and any
// number of runs play it at the same time.
type Recording struct {
	Format   Format
	Hash     [sha256.Size]byte // of the file's bytes
	Commands int               // that are played
	Omitted  int               // further lines, that say nothing or are left out
	Cut      bool              // the last line has no end and makes no sense, and is left out
	Length   time.Duration     // from the first command to the last
	Stands   []Stand           // for the commands that do not run as themselves
	Ends     bool              // a command says when its keys end

	file   lines // as it was before the first line
	header []byte
	known  commands
	keys   keys
	sizes  []uint32 // by key: of the value that it was given first, or unknown
}

// A Stand says as what the commands of a name run.
type Stand struct {
	Name     string
	As       wire.Command
	Commands int // how many there are
}

// Path returns the path of the file that was read.
func (r *Recording) Path() string { return r.file.path }

// Names returns the names of the keys, by number.
func (r *Recording) Names() []string { return r.keys.names }

// Value returns how large the value of a key is in the beginning, and false if nothing is known of it.
func (r *Recording) Value(key int) (bytes uint32, known bool) {
	return r.sizes[key], r.sizes[key] != unknown
}

// Read reads a file and checks every line. The format may be "": the first line tells. as says what does the same work
// as commands that are not known, or that they are left out: Skip. What is wrong with the file is an *Error or Errors.
func Read(path string, format Format, as map[string]string) (*Recording, error) {
	return ReadFS(localFS{}, path, format, as)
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
func ReadFS(fsys fs.FS, path string, format Format, as map[string]string) (*Recording, error) {
	info, err := fs.Stat(fsys, path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, &Error{File: path, Msg: "this is no file that can be read more than once, as each run does"}
	}
	r := &Recording{Format: format, file: lines{fsys: fsys, path: path, info: info}, known: newCommands()}
	r.known.add(as)
	if err := r.open(); err != nil {
		return nil, err
	}
	if err := r.check(); err != nil {
		return nil, err
	}
	return r, nil
}

// open reads the first line, and finds out the format where that is not known.
func (r *Recording) open() error {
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

// reader returns one that is before the first line.
func (r *Recording) reader() reader {
	if r.Format == Monitor {
		return reader{lines: r.file, parser: &monitor{commands: r.known}}
	}
	p, _ := newCSV(r.known, r.header) // which was tried before
	return reader{lines: r.file, parser: p, headed: true}
}

// check goes through the file once.
func (r *Recording) check() error {
	in := r.reader()
	in.sum = sha256.New()
	found := faults{times: map[string]int{}}
	err := in.next()
	for ; err != io.EOF; err = in.next() {
		if err == nil && len(in.keys) > opKeysMax {
			err = in.blame(fmt.Errorf("the command has %d keys, more than %d", len(in.keys), opKeysMax))
		}
		if err != nil {
			if !found.add(err.(*Error)) || in.stuck {
				break
			}
			continue
		}
		r.Commands++
		r.Ends = r.Ends || in.life > 0
		in.command.seen++
		for _, name := range in.keys {
			switch key := r.keys.add(name); {
			case key == len(r.sizes):
				r.sizes = append(r.sizes, in.holds())
			case r.sizes[key] == unknown:
				r.sizes[key] = in.holds()
			}
		}
	}
	if wrong := found.errors(); len(wrong) > 0 {
		return wrong
	}
	if r.Commands == 0 {
		return &Error{File: in.path, Msg: "there is no command in it that is asked of a slot"}
	}
	in.sum.Sum(r.Hash[:0])
	r.Length, r.Cut = in.last, in.broken
	if r.Omitted = in.number - r.Commands; in.headed {
		r.Omitted--
	}
	for _, name := range slices.Sorted(maps.Keys(r.known)) {
		if c := r.known[name]; c.seen > 0 && !strings.EqualFold(name, c.As.String()) {
			r.Stands = append(r.Stands, Stand{name, c.As, c.seen})
		}
	}
	return nil
}
