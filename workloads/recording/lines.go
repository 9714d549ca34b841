package recording

import (
	"bytes"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
)

const (
	blockBytes   = 256 << 10 // size of each read
	maxLineBytes = 64 << 20  // longest accepted line
)

// A lineReader reads a file line by line. It reopens the file for each block, so that a run
// that ends early leaks no file descriptor, and it checks each time that the file has not
// changed.
type lineReader struct {
	fsys         fs.FS
	path         string
	info         fs.FileInfo // size and modification time when the file was validated
	sum          hash.Hash   // hash of the bytes read so far; may be nil
	buf          []byte
	from         int // buf[from:to] holds the data not yet returned
	to           int
	offset       int64 // file offset of the next block
	number       int   // line number of the last line returned
	unterminated bool  // the last line returned had no newline
}

// next returns the next line without its line ending, or io.EOF after the last line. The
// caller may modify the line, which is valid until the next call.
func (l *lineReader) next() ([]byte, error) {
	searched := 0
	for {
		rest := l.buf[l.from:l.to]
		if i := bytes.IndexByte(rest[searched:], '\n'); i >= 0 {
			line := rest[:searched+i]
			l.from += len(line) + 1
			l.number++
			return bytes.TrimSuffix(line, []byte{'\r'}), nil
		}
		searched = len(rest)
		switch err := l.fill(); {
		case err == io.EOF && searched > 0:
			l.from = l.to
			l.number++
			l.unterminated = true
			return rest, nil
		case err == io.EOF:
			return nil, err
		case err != nil:
			l.number++
			return nil, err
		}
	}
}

// fill reads the next block into the buffer, after any unconsumed data.
func (l *lineReader) fill() error {
	if l.offset == l.info.Size() {
		return io.EOF
	}
	l.to, l.from = copy(l.buf, l.buf[l.from:l.to]), 0
	if l.to == len(l.buf) {
		if l.to >= maxLineBytes {
			return fmt.Errorf("the line is longer than %d MiB", maxLineBytes>>20)
		}
		l.buf = append(l.buf, make([]byte, max(l.to, int(min(blockBytes, l.info.Size()-l.offset))))...)
	}
	n, err := l.read(l.buf[l.to:])
	if err != nil {
		return err
	}
	if l.sum != nil {
		l.sum.Write(l.buf[l.to : l.to+n])
	}
	l.to += n
	l.offset += int64(n)
	return nil
}

// errChanged is returned if the file was modified after it was validated.
var errChanged = errors.New("the file has changed since it was checked; stop writing to it and run again")

// read reads from the file at l.offset.
func (l *lineReader) read(into []byte) (int, error) {
	f, err := l.fsys.Open(l.path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	if info.Size() != l.info.Size() || !info.ModTime().Equal(l.info.ModTime()) {
		return 0, errChanged
	}
	into = into[:min(int64(len(into)), info.Size()-l.offset)]
	at, ok := f.(io.ReaderAt)
	if !ok {
		return 0, errors.ErrUnsupported
	}
	if _, err := at.ReadAt(into, l.offset); err != nil {
		return 0, err
	}
	return len(into), nil
}

// rewind goes back to the first line.
func (l *lineReader) rewind() { l.from, l.to, l.offset, l.number, l.unterminated = 0, 0, 0, 0, false }
