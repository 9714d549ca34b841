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
	blockBytes = 256 << 10 // that are read at once
	lineMax    = 64 << 20  // bytes of a line
)

// lines reads a file line by line, in blocks. Between blocks no file is open, so a run that
// ends early leaves nothing behind; at each it is looked whether the file is still the same.
type lines struct {
	fsys   fs.FS
	path   string
	info   fs.FileInfo // of the file when it was checked
	sum    hash.Hash   // of all that was read; nil: nobody wants to know
	buf    []byte
	from   int   // buf[from:to] has been read and not returned
	to     int   //
	offset int64 // of the next block
	number int   // of the line that was returned last
	cut    bool  // it has no end
}

// next returns the next line without its end. It is the caller's until the next call, to
// change it too. After the last line it returns io.EOF.
func (l *lines) next() ([]byte, error) {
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
			l.cut = true
			return rest, nil
		case err == io.EOF:
			return nil, err
		case err != nil:
			l.number++
			return nil, err
		}
	}
}

// fill reads a block behind what is left of the last one.
func (l *lines) fill() error {
	if l.offset == l.info.Size() {
		return io.EOF
	}
	l.to, l.from = copy(l.buf, l.buf[l.from:l.to]), 0
	if l.to == len(l.buf) {
		if l.to >= lineMax {
			return fmt.Errorf("the line is longer than %d MiB", lineMax>>20)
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

// errChanged is what a run returns whose file is no longer the one that was checked.
var errChanged = errors.New("the file has changed since it was checked; start again when nobody writes to it")

// read reads what comes at the offset.
func (l *lines) read(into []byte) (int, error) {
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
func (l *lines) rewind() { l.from, l.to, l.offset, l.number, l.cut = 0, 0, 0, 0, false }
