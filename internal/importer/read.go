package importer

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ReadPath reads a file, or all that is in a folder. Sources are known by their content; what is none is noted. An
// error names file and line. Settle must follow the last one.
func (e *Evidence) ReadPath(path string) error {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Clean(path) + string(filepath.Separator) // so that a link to a folder is followed
	}
	return filepath.WalkDir(path, func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil && file != path:
			e.note("%v", err)
			return nil
		case errors.Is(err, fs.ErrNotExist):
			return fmt.Errorf("%s: no such file or folder", path)
		case err != nil:
			return err
		case entry.IsDir() && strings.HasPrefix(entry.Name(), ".") && file != path:
			return filepath.SkipDir
		case entry.IsDir() || strings.HasPrefix(entry.Name(), ".") && file != path:
			return nil
		}
		if info, err := os.Stat(file); file != path && (err != nil || !info.Mode().IsRegular()) {
			return nil // a link that leads nowhere, a socket
		}
		return e.readFile(file)
	})
}

func (e *Evidence) readFile(file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	return e.ReadFrom(file, f)
}

// decoded returns a reader of UTF-8, whether a source is compressed or not. Windows PowerShell writes UTF-16.
func decoded(from io.Reader) (*bufio.Reader, error) {
	in := bufio.NewReader(from)
	if magic, _ := in.Peek(2); string(magic) == "\x1f\x8b" {
		unpacked, err := gzip.NewReader(in)
		if err != nil {
			return nil, err
		}
		in = bufio.NewReader(unpacked)
	}
	return bufio.NewReaderSize(transform.NewReader(in, unicode.BOMOverride(transform.Nop)), 1<<16), nil
}

// A place is where something stands.
type place struct {
	file    string
	line    int
	address string // address of the node in a prompt, a heading or a command before it; "" if there is none
}

func (p place) String() string { return fmt.Sprintf("%s:%d", p.file, p.line) }

// A reader cuts one file into the outputs that are in it.
type reader struct {
	*Evidence
	place
	current *kind
	began   place      // of the current output
	state   any        // what the current kind keeps between lines
	traffic *Traffic   // of MONITOR, which spoiled lines do not end
	scrape  textScrape // current scrape of Prometheus text
	block   []string   // lines that are of no kind by themselves
	bytes   int        // of these
	depth   int        // open brackets of JSON
	known   bool       // there was something of a known kind
	member  string     // id of the first node in the current output
	empty   bool       // there was nothing but blank lines
}

// Limits of what is read as a whole, in bytes.
const (
	jsonMax  = 512 << 20 // also of a line
	replyMax = 8 << 20   // CLUSTER SLOT-STATS of all slots takes half of that on a terminal
)

// ReadFrom reads one file, or what a server answers.
func (e *Evidence) ReadFrom(file string, from io.Reader) error {
	r := &reader{Evidence: e, place: place{file: file}, empty: true}
	in, err := decoded(from)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	for {
		line, err := in.ReadSlice('\n')
		if r.line++; !r.known && bytes.IndexByte(line, 0) >= 0 {
			r.refuse(r.place, "this is no text. If it is an archive, unpack it")
			return nil
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			line, err = readLong(in, line)
		}
		if errors.Is(err, io.ErrUnexpectedEOF) {
			r.note("%v: the compressed file is cut off here. What stands before counts", r.place)
			line, err = nil, io.EOF
		}
		if err != nil && err != io.EOF {
			return fmt.Errorf("%v: %w", r.place, err)
		}
		if len(line) > 0 {
			if err := r.take(line); err != nil {
				return err
			}
		}
		if err == io.EOF {
			break
		}
	}
	if err := r.end(); err != nil {
		return err
	}
	if !r.known && !r.empty {
		e.ignored = append(e.ignored, file)
	}
	return nil
}

// readLong reads the rest of a long line: JSON, or a command with a large value.
func readLong(in *bufio.Reader, first []byte) ([]byte, error) {
	for line := bytes.Clone(first); len(line) <= jsonMax; {
		more, err := in.ReadSlice('\n')
		if line = append(line, more...); !errors.Is(err, bufio.ErrBufferFull) {
			return line, err
		}
	}
	return nil, fmt.Errorf("the line is longer than %d MiB. Leave this file out", jsonMax>>20)
}

var (
	colour  = regexp.MustCompile("\x1b\\[[0-9;]*[A-Za-z]")
	prompt  = regexp.MustCompile(`^(\S+:\d+)(?:\[\d+\])?(?:\(TX\))?> ?(.*)$`)
	heading = regexp.MustCompile(`^(?:[=#*>+-]+ *(\S+?) *[=#*<:+-]+|(\S+:\d+):)$`)
	command = regexp.MustCompile(`(?:redis|valkey)-cli(?: .*)?$`)
	// mentionsCLI matches data that may contain "redis-cli" but is not a shell command.
	mentionsCLI = regexp.MustCompile(`^(executable:|# HELP |redis_\w+\{)`)
	option      = regexp.MustCompile(` -([hp]) *(\S+)`)
)

// take reads a line.
func (r *reader) take(line []byte) error {
	line = bytes.TrimRight(line, "\r\n")
	if r.current == &kinds[0] && kinds[0].goes(line) { // gigabytes of MONITOR
		return r.current.read(r, line)
	}
	if bytes.IndexByte(line, '\x1b') >= 0 {
		line = colour.ReplaceAll(line, nil)
	}
	plain := bytes.TrimSpace(line)
	if r.depth > 0 || r.current == nil && len(r.block) == 0 && len(plain) > 0 && isJSON(plain) {
		r.empty = false
		return r.jsonLine(line)
	}
	if node, ok := r.marks(plain); ok {
		err := r.end()
		r.address, r.traffic, r.scrape = node, nil, textScrape{}
		return err
	}
	r.empty = r.empty && len(plain) == 0
	if r.current != nil && r.current.goes(plain) {
		return r.current.read(r, plain)
	}
	for i := range kinds {
		if k := &kinds[i]; k.begins != nil && k.begins(plain) {
			if err := r.end(); err != nil {
				return err
			}
			if r.current, r.began, r.known = k, r.place, true; i > 0 {
				r.traffic = nil
			}
			return k.read(r, plain)
		}
	}
	if r.current != nil {
		if err := r.end(); err != nil {
			return err
		}
	}
	if r.keep(line); r.bytes > replyMax { // a log, or something else that is no reply
		return r.end()
	}
	return nil
}

// isJSON reports whether a line begins JSON, and not a report such as "[OK] …".
func isJSON(line []byte) bool {
	return line[0] == '{' || line[0] == '[' && (len(line) == 1 || bytes.IndexByte([]byte(` "{[-0123456789]`), line[1]) >= 0 &&
		bytes.IndexByte(line, '%') < 0)
}

// jsonLine reads a line of JSON, up to the bracket that closes the first one.
func (r *reader) jsonLine(line []byte) error {
	if r.depth == 0 {
		if err := r.end(); err != nil {
			return err
		}
	}
	quoted := false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '"':
			quoted = !quoted
		case quoted && c == '\\':
			i++
		case !quoted && (c == '{' || c == '['):
			r.depth++
		case !quoted && (c == '}' || c == ']'):
			r.depth--
		}
	}
	switch r.keep(line); {
	case r.bytes > jsonMax:
		return fmt.Errorf("%v: the JSON is longer than %d MiB. Ask for fewer metrics, or for longer steps", r.began, jsonMax>>20)
	case r.depth > 0:
		return nil
	}
	return r.end()
}

// keep adds a line to the block.
func (r *reader) keep(line []byte) {
	if len(r.block) == 0 {
		if len(bytes.TrimSpace(line)) == 0 {
			return
		}
		r.began = r.place
	}
	r.bytes += len(line) + 1
	r.block = append(r.block, string(line))
}

// marks reports whether a line stands between outputs: a prompt with a command, or a heading. It returns the address of
// the node that they name.
func (r *reader) marks(line []byte) (node string, is bool) {
	if len(line) == 0 || len(line) > 500 || isMonitor(line) || bytes.HasPrefix(line, []byte("id=")) {
		return "", false
	}
	if m := prompt.FindSubmatch(line); m != nil {
		return string(m[1]), true
	}
	if m := heading.FindSubmatch(line); m != nil && bytes.ContainsAny(line, ":/.0123456789") {
		return string(m[1]) + string(m[2]), true
	}
	if m := command.Find(line); m != nil && !mentionsCLI.Match(line) {
		host, port := "", ""
		for _, o := range option.FindAllSubmatch(m, -1) {
			if o[1][0] == 'h' {
				host = string(o[2])
			} else {
				port = string(o[2])
			}
		}
		return strings.Trim(host+":"+port, ":"), true
	}
	return "", false
}

// end completes the current output, or finds out what a block is.
func (r *reader) end() error {
	current, block := r.current, r.block
	r.current, r.block, r.bytes, r.depth, r.member = nil, nil, 0, 0, ""
	if current != nil {
		r.state = nil
		return nil
	}
	if len(block) == 0 {
		return nil
	}
	return r.reply(block)
}
