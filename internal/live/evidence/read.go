package evidence

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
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

	"hotslot/internal/system/confine"
)

// ReadPath reads a file, or recursively reads every regular file in a directory
// except hidden ones. It refuses a link that leads out of the directory. See [Evidence.ReadFrom] for the formats.
func (e *Evidence) ReadPath(path string) error {
	var files fs.FS = confine.Anywhere{}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		files = confine.Below(path)
		path = filepath.Clean(path) + string(filepath.Separator) // make WalkDir follow a symlink to a directory
	}
	return filepath.WalkDir(path, func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil && file != path:
			e.AddNote("%v", err)
			return nil
		case errors.Is(err, fs.ErrNotExist):
			return fmt.Errorf("%s: no such file or directory", path)
		case err != nil:
			return err
		case entry.IsDir() && strings.HasPrefix(entry.Name(), ".") && file != path:
			return filepath.SkipDir
		case entry.IsDir() || strings.HasPrefix(entry.Name(), ".") && file != path:
			return nil
		}
		info, err := fs.Stat(files, file)
		if errors.Is(err, confine.ErrOutside) {
			return fmt.Errorf("%s is a link out of the directory. Replace it with a copy of the file", file)
		}
		if file != path && (err != nil || !info.Mode().IsRegular()) {
			return nil // skip broken symlinks, sockets and the like
		}
		return e.readFile(files, file)
	})
}

func (e *Evidence) readFile(files fs.FS, file string) error {
	f, err := files.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	return e.ReadFrom(file, f)
}

// newTextReader returns a reader that undoes gzip compression and converts UTF-16,
// which Windows PowerShell writes, to UTF-8.
func newTextReader(from io.Reader) (*bufio.Reader, error) {
	in := bufio.NewReader(from)
	if magic, _ := in.Peek(2); string(magic) == "\x1f\x8b" {
		packed := &countingReader{r: in}
		unpacked, err := gzip.NewReader(packed)
		if err != nil {
			return nil, err
		}
		in = bufio.NewReader(&unpackingReader{countingReader{r: unpacked}, packed})
	}
	return bufio.NewReaderSize(transform.NewReader(in, unicode.BOMOverride(transform.Nop)), 1<<16), nil
}

// A countingReader counts the bytes that are read from r.
type countingReader struct {
	r     io.Reader
	bytes int64
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.bytes += int64(n)
	return n, err
}

// An unpackingReader reads decompressed data, and fails if that expands far more than the output of a server does.
type unpackingReader struct {
	countingReader
	packed *countingReader
}

func (u *unpackingReader) Read(p []byte) (int, error) {
	const maxRatio, allowance = 300, 1 << 20
	if u.bytes > allowance+maxRatio*u.packed.bytes {
		return 0, fmt.Errorf("the file expands to over %d times its size. If that is right, unpack it first", maxRatio)
	}
	return u.countingReader.Read(p)
}

// A position is a location in an input file.
type position struct {
	file    string
	line    int
	address string // node address from the preceding prompt, heading or command line; "" if there is none
	// inSizeLog reports whether the last heading, prompt or comment to name a log names one of sizes;
	// see [sizeLogName].
	inSizeLog bool
}

func (p position) String() string { return fmt.Sprintf("%s:%d", p.file, p.line) }

// A reader splits one file into sections, each the output of one command, and parses
// them.
type reader struct {
	position
	evidence     *Evidence   // receives what is parsed
	current      *lineFormat // format of the current section; nil if not recognized yet
	sectionStart position
	state        any        // parser state of the current section
	recording    *Recording // current MONITOR recording, which continues across malformed lines
	scrape       textScrape // current scrape of Prometheus text
	block        []string   // pending lines that match no line-oriented format
	blockSize    int        // size of block in bytes
	depth        int        // JSON nesting depth
	recognized   bool       // whether any section had a known format
	firstNodeID  string     // first node in the current section
	hasMessage   bool       // whether there was an error message or a malformed line, which is reported separately
	empty        bool       // whether all lines so far were blank
	unterminated bool       // whether the current line ends the input without a line break
	notJSON      bool       // whether the lines being read have already failed to parse as JSON
	info         *infoReply // current INFO reply, which continues across other lines
	saveRules    []string   // rules from the save lines of redis.conf; nil if there are no such lines
	limitFiles   []string   // cgroup files whose contents are expected next

	coverage     *coverage
	infoProgress infoProgress
	scan         *keyScanProgress // latest redis-cli --bigkeys or similar scan, which continues across other lines
}

// Size limits in bytes for input that must be held in memory.
const (
	maxJSONSize  = 512 << 20 // also the limit for a single line
	maxReplySize = 8 << 20   // twice the size of CLUSTER SLOT-STATS for all slots in terminal format
)

// ReadFrom reads text that holds the output of one or more commands, and recognizes
// each format by its content. The text may be gzip-compressed or UTF-16.
// Unrecognized text is skipped, and so are malformed lines of recognized output, which
// [Evidence.Resolve] reports. ReadFrom returns an error only if reading fails.
func (e *Evidence) ReadFrom(file string, from io.Reader) error {
	r := &reader{evidence: e, position: position{file: file}, empty: true, coverage: newCoverage()}
	in, err := newTextReader(from)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	r.expectLimitFiles(filepath.Base(file))
	if start, _ := in.Peek(len("VALKEY080")); snapshotStart.Match(start) {
		e.reject(position{file: file, line: 1}, "this is a snapshot, which shows no load. "+runInfo)
		return nil
	}
	var tail []byte
	for {
		line, err := in.ReadSlice('\n')
		r.line++
		if !r.recognized && bytes.IndexByte(line, 0) >= 0 {
			e.reject(r.position, "this is not a text file. If it is an archive, extract it first")
			return nil
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			line, err = readLongLine(in, line)
		}
		if errors.Is(err, io.ErrUnexpectedEOF) {
			e.AddNote("%v: the compressed file is truncated. Using the data before this line", r.position)
			line, err = nil, io.EOF
		}
		if err != nil && err != io.EOF {
			return fmt.Errorf("%v: %w", r.position, err)
		}
		if r.unterminated = err == io.EOF; len(line) > 0 {
			r.handleLine(line)
		}
		if r.blockSize > maxJSONSize {
			return fmt.Errorf("%v: the JSON is longer than %d MiB. Query fewer metrics or use a longer step",
				r.sectionStart, maxJSONSize>>20)
		}
		if err == io.EOF {
			tail = line
			break
		}
	}
	r.endSection()
	r.checkEnd(tail)
	if r.saveRules != nil {
		e.addConfig("save", strings.Join(r.saveRules, " "))
	}
	e.recognized = e.recognized || r.recognized
	r.checkCoverage()
	return nil
}

// snapshotStart matches the header of an RDB file.
var snapshotStart = regexp.MustCompile(`^(REDIS\d{4}|VALKEY\d{3})`)

// readLongLine reads the rest of a line that did not fit in the buffer, such as JSON
// or a command with a large value.
func readLongLine(in *bufio.Reader, first []byte) ([]byte, error) {
	for line := bytes.Clone(first); len(line) <= maxJSONSize; {
		more, err := in.ReadSlice('\n')
		line = append(line, more...)
		if !errors.Is(err, bufio.ErrBufferFull) {
			return line, err
		}
	}
	return nil, fmt.Errorf("the line is longer than %d MiB. Remove this file from the sources", maxJSONSize>>20)
}

var (
	promptLine  = regexp.MustCompile(`^(?:redis )?(\S+:\d+)(?:\[\d+\])?(?:\(TX\))?> ?(.*)$`)
	headingLine = regexp.MustCompile(`^(?:[=#*>+-]+ *(\S+?) *[=#*<:+-]+|(\S+:\d+):)$`)
	cliCommand  = regexp.MustCompile(`(?:redis|valkey)-cli(?: .*)?$`)
	// mentionsCLI matches data that may contain "redis-cli" but is not a shell command.
	mentionsCLI   = regexp.MustCompile(`executable:|^(# HELP |redis_\w+\{)`)
	cliHostOrPort = regexp.MustCompile(` -([hp]) *(\S+)`)
)

// handleLine routes one line of the input to the parser for its format.
func (r *reader) handleLine(line []byte) {
	line = bytes.TrimRight(line, "\r\n")
	if r.current == monitorFormat && isMonitor(line) { // fast path: MONITOR output can run to gigabytes
		r.parseAs(r.current, line)
		return
	}
	if r.depth > 0 {
		r.handleJSONLine(line)
		return
	}
	for part := range bytes.SplitSeq(line, []byte("\r")) { // progress displays overwrite their line
		r.handleText(stripQuoting(part))
	}
}

// namesSizeLog reports whether a heading, a prompt or a comment leaves the reader in a log of sizes.
func (r *reader) namesSizeLog(line []byte) bool {
	return sizeLogName.Match(line) || r.inSizeLog && !slowLogName.Match(line)
}

// handleText handles a line that is not inside a JSON document.
func (r *reader) handleText(line []byte) {
	trimmed := bytes.TrimSpace(line)
	r.trackInfo(trimmed)
	isLimit := r.parseCPULimit(string(trimmed))
	node, separates := r.parseSeparator(trimmed)
	r.empty = r.empty && (len(trimmed) == 0 || separates)
	changesLog := bytes.HasPrefix(trimmed, []byte("#")) && r.namesSizeLog(trimmed) != r.inSizeLog
	switch {
	case isLimit:
		r.recognized = true
		r.coverage.take("cpu.max", 1)
	case !r.notJSON && isJSON(trimmed) && (r.current == nil || !r.current.continues(trimmed)) &&
		!r.inRawReply():
		r.handleJSONLine(line)
	case separates:
		r.endSection()
		r.address, r.recording, r.scrape = node, nil, (textScrape{})
		r.inSizeLog = r.namesSizeLog(trimmed)
		if hasInfoField(trimmed) {
			// the line breaks were lost
			r.handleRecord(trimmed)
		}
	case changesLog:
		r.endSection()
		r.inSizeLog = r.namesSizeLog(trimmed)
	case codeFence.Match(trimmed):
		r.endSection()
	default:
		handled := false
		for _, record := range splitRecords(trimmed) {
			handled = r.handleRecord(record) || handled
		}
		if handled {
			return
		}
		if r.current != nil {
			r.endSection()
		}
		r.appendToBlock(line)
		if r.blockSize > maxReplySize { // too long for a reply; probably a log file
			r.endSection()
		}
	}
}

// inRawReply reports whether the pending block looks like an array reply with one
// element per line, in which a bracket starts a key or a value rather than JSON.
func (r *reader) inRawReply() bool {
	return len(r.block) > 2 && !strings.Contains(r.block[len(r.block)-1], " ") && r.block[len(r.block)-1] != ""
}

// handleRecord parses line and returns true if it has a line-oriented format.
func (r *reader) handleRecord(line []byte) bool {
	if r.current != nil && r.current.continues(line) {
		r.parseAs(r.current, line)
		return true
	}
	for _, k := range lineFormats {
		if k.starts(line) {
			r.endSection()
			r.current, r.sectionStart = k, r.position
			if k != monitorFormat {
				r.recording = nil
			}
			r.parseAs(k, line)
			return true
		}
	}
	return false
}

// parseAs parses a line of the given format, and skips it if it is malformed.
func (r *reader) parseAs(k *lineFormat, line []byte) {
	if err := k.parse(r, line); err != nil {
		r.evidence.skip(k, err)
	} else if k != messageFormat {
		r.recognized = true
		if len(line) > 0 {
			r.coverage.take(k.name, 1)
		}
	}
	r.hasMessage = true
}

// logPrefix matches a bracketed timestamp, process ID or status at the start of a line.
var logPrefix = regexp.MustCompile(`^\[[^\[\]{}"]*(\]\s*[^\s,\]]|:\d\d[^\[\]{}"]*\])`)

// isJSON reports whether line starts a JSON document, as opposed to a message such
// as "[OK] All nodes agree".
func isJSON(line []byte) bool {
	return jsonStart.Match(line) && !logPrefix.Match(line)
}

var jsonStart = regexp.MustCompile(`^(\{|\[($|[ "{\[\]\d-]))`)

// handleJSONLine buffers a line of JSON, and parses the document once its brackets
// are balanced.
func (r *reader) handleJSONLine(line []byte) {
	if r.depth == 0 {
		r.endSection()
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
	r.appendToBlock(line)
	if r.depth <= 0 {
		r.endSection()
	}
}

// appendToBlock adds line to the pending block, unless it would be a leading blank
// line.
func (r *reader) appendToBlock(line []byte) {
	if len(r.block) == 0 {
		if len(bytes.TrimSpace(line)) == 0 {
			return
		}
		r.sectionStart = r.position
	}
	r.blockSize += len(line) + 1
	r.block = append(r.block, string(line))
}

// parseSeparator reports whether line separates sections: a redis-cli prompt, a
// heading, or a redis-cli command line. It also returns the node address in the
// line, if any.
func (r *reader) parseSeparator(line []byte) (node string, ok bool) {
	if len(line) == 0 || len(line) > 500 || isMonitor(line) || bytes.HasPrefix(line, []byte("id=")) {
		return "", false
	}
	if m := promptLine.FindSubmatch(line); m != nil {
		return string(m[1]), true
	}
	if m := headingLine.FindSubmatch(line); m != nil && bytes.ContainsAny(line, ":/.0123456789") {
		return string(m[1]) + string(m[2]), true
	}
	if m := cliCommand.Find(line); m != nil && !mentionsCLI.Match(line) {
		flags := map[string]string{}
		for _, o := range cliHostOrPort.FindAllSubmatch(m, -1) {
			flags[string(o[1])] = string(o[2])
		}
		return strings.Trim(flags["h"]+":"+flags["p"], ":"), true
	}
	return "", false
}

// endSection finishes the current section, and parses the pending block if there is
// one.
func (r *reader) endSection() {
	block := r.block
	r.current, r.state, r.block, r.blockSize, r.depth, r.firstNodeID = nil, nil, nil, 0, 0, ""
	if len(block) > 0 {
		r.parseBlock(block)
	}
}

// ReadSources reads every source and returns the resolved evidence. A source is
// a file, a directory, "-" for stdin, or a redis:// or rediss:// URL, which is
// sampled as live specifies.
func ReadSources(ctx context.Context, sources []string, stdin io.Reader, live LiveOptions) (*Evidence, error) {
	e := New()
	for _, source := range sources {
		var err error
		switch {
		case source == "-":
			err = e.ReadFrom("standard input", stdin)
		case IsLive(source):
			err = e.ReadLive(ctx, source, live)
		default:
			err = e.ReadPath(source)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := e.Resolve(); err != nil {
		return nil, err
	}
	return e, nil
}
