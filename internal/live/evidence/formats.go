package evidence

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A lineFormat is a kind of input that is parsed line by line.
type lineFormat struct {
	name      string                 // the command or tool that produces it
	starts    func(line []byte) bool // reports whether line can be the first line
	continues func(line []byte) bool // reports whether line can be a later line
	parse     func(r *reader, line []byte) error
}

// The formats that the reader treats specially.
var (
	monitorFormat = &lineFormat{"MONITOR", isMonitor, isMonitor, (*reader).parseRecordedLine}
	nodesFormat   = &lineFormat{"CLUSTER NODES", isNodesLine, continuesNodes, (*reader).parseNodesLine}
	messageFormat = &lineFormat{ // an error or a warning in place of output
		"error message",
		lineMatcher(`^((\(error\) )?(NOAUTH|NOPERM|WRONGPASS|ERR|CLUSTERDOWN|LOADING|DENIED) |Could not connect to |` +
			`Error: |An error occurred |Error from server |TYPE returned an error|Warning: |AUTH failed|OK$)`),
		lineMatcher(`^$`),
		(*reader).parseErrorLine,
	}
)

// lineFormats lists all line-oriented formats, in the order in which they are tried.
var lineFormats = []*lineFormat{
	monitorFormat,
	nodesFormat,
	{"INFO", hasInfoField, continuesInfo, (*reader).parseInfoLine},
	{"redis_exporter", lineMatcher(prometheusStart), lineMatcher(prometheusLine), (*reader).parseMetricLine},
	{"CLIENT LIST", lineMatcher(`^id=\d+ addr=`), lineMatcher(`^(id=\d+ addr=|$)`), (*reader).parseClientLine},
	{"redis-cli key scan", lineMatcher(scanStart), lineMatcher(scanLine), (*reader).parseScanLine},
	{"CSV of commands", isCSVHeader, lineMatcher(`,`), (*reader).parseRecordedLine},
	{"redis.conf", isConfigLine, isConfigLine, (*reader).parseConfigLine},
	{"cpu.stat", cpuStatField.Match, cpuStatField.Match, (*reader).parseCPUStatLine},
	{"ethtool", linkSpeedLine.Match, linkSpeedLine.Match, (*reader).parseLinkSpeed},
	{
		"redis-cli --latency",
		lineMatcher(`^(min: \d+, max: \d+, avg: [\d.]+ |\d+ \d+ \d+\.\d\d \d+$)`),
		lineMatcher(`^$`),
		(*reader).parseLatencyLine,
	},
	messageFormat,
}

// replyFormats lists the array replies, which redis-cli prints one element per line or as JSON. Each is
// flattened, and then parsed as a whole.
var replyFormats = []struct {
	name    string
	matches func(words []string) bool
	parse   func(r *reader, words []string) error
}{
	{
		"CLUSTER SLOT-STATS",
		func(w []string) bool { return isDigits(w[0]) && len(w) > 2 && w[1] == "key-count" },
		(*reader).parseSlotStats,
	},
	{"SLOWLOG", isSlowLog, (*reader).parseSlowLog},
	{
		"HOTKEYS",
		func(w []string) bool { return w[0] == "tracking-active" || slices.Contains(w, "by-cpu-time-us") },
		(*reader).parseHotKeys,
	},
	{
		"Valkey HOTKEYS",
		func(w []string) bool { return w[0] == "key" && slices.Contains(w, "qps") },
		(*reader).parseValkeyHotKeys,
	},
	{configReply, isConfig, (*reader).parseConfig},
}

const configReply = "CONFIG GET"

func lineMatcher(pattern string) func([]byte) bool {
	return regexp.MustCompile(pattern).Match
}

func isDigits(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// parseCount parses a non-negative counter or time. It returns 0 if s is not one.
func parseCount(s string) float64 {
	x, _ := strconv.ParseFloat(s, 64)
	return sanitizeCount(x)
}

// sanitizeCount returns x if it is a plausible counter value, and 0 if it is
// negative, NaN or too large.
func sanitizeCount(x float64) float64 {
	if x > 0 && x <= math.MaxUint64 {
		return x
	}
	return 0
}

// parseErrorLine handles an error message that was saved in place of output. It
// records authentication and permission errors. Others are expected, for example
// when a server does not support a hot-key command.
func (r *reader) parseErrorLine(line []byte) error {
	text := strings.TrimPrefix(string(line), "(error) ")
	code, _, _ := strings.Cut(text, " ")
	switch {
	case code == "NOAUTH":
		r.evidence.reject(r.position, "the server requires a password. Run redis-cli again with REDISCLI_AUTH set")
	case code == "NOPERM", strings.HasPrefix(text, "An error occurred "), strings.HasPrefix(text, "Error from server "):
		// the last two are printed by aws and kubectl
		r.evidence.reject(r.position, text)
	}
	return nil
}

// ttyPrefix matches the numbering and type annotations that redis-cli puts before
// reply elements on a terminal.
var ttyPrefix = regexp.MustCompile(
	`^\s*(?:(?:\d+[)#~](?: |$)|=>|\(integer\)|\(double\)|\(true\)|\(empty array\)|\(empty list or set\))\s*)+`)

// replyElements returns the elements of a reply printed by redis-cli, without any
// terminal formatting.
func replyElements(lines []string) (words []string) {
	numbered := ttyPrefix.MatchString(lines[0]) && strings.Contains(lines[0], ")")
	for _, line := range lines {
		if !numbered {
			words = append(words, strings.TrimSpace(line))
			continue
		}
		line = strings.TrimSpace(ttyPrefix.ReplaceAllString(line, ""))
		if key, value, ok := strings.Cut(line, `" =>`); ok {
			words = append(words, unquote(key+`"`))
			line = strings.TrimSpace(ttyPrefix.ReplaceAllString(value, ""))
		}
		if line != "" {
			words = append(words, unquote(line))
		}
	}
	for len(words) > 0 && words[len(words)-1] == "" {
		words = words[:len(words)-1]
	}
	return words
}

func unquote(s string) string {
	if text, err := strconv.Unquote(s); err == nil {
		return text
	}
	return s
}

// parseBlock parses lines that match no line-oriented format: JSON or array replies.
func (r *reader) parseBlock(block []string) {
	switch {
	case !r.notJSON && isJSON([]byte(strings.TrimSpace(block[0]))):
		if err := r.parseJSON(strings.Join(block, "\n")); err != nil {
			r.rereadAsText(block, err)
		}
	default:
		format := ""
		for _, reply := range splitReplies(block) {
			format = cmp.Or(r.parseArrayReply(replyElements(reply)), format)
		}
		r.cover(block, format)
	}
}

// cover records that the named format has read the lines of a block, or that none has if the name is empty.
func (r *reader) cover(block []string, format string) {
	switch format {
	case "":
		r.coverage.skip(block, r.sectionStart.line)
	case configReply: // It finds the settings in any list of words.
		r.coverage.keep(block)
		fallthrough
	default:
		r.coverage.take(format, len(block))
	}
}

// rereadAsText parses lines that only looked like JSON, such as a Python dictionary or
// a log. It reports jsonErr unless they hold something else.
func (r *reader) rereadAsText(block []string, jsonErr error) {
	text := &reader{evidence: r.evidence, position: r.sectionStart, notJSON: true, info: r.info,
		coverage: r.coverage}
	for _, line := range block {
		text.handleLine([]byte(line))
		text.line++
	}
	text.endSection()
	if text.recognized {
		r.recognized = true
	} else {
		r.evidence.skip(nil, jsonErr)
		r.hasMessage = true
	}
}

// parseArrayReply parses the elements of a reply. If the reply is malformed, the part
// before the error is kept. It returns the name of the format, or "" if it has none.
func (r *reader) parseArrayReply(words []string) (format string) {
	if len(words) == 0 {
		return ""
	}
	for _, k := range replyFormats {
		if k.matches(words) {
			err := k.parse(r, words)
			r.hasMessage = true
			if err != nil {
				r.evidence.skip(nil, fmt.Errorf("%v: %s: %w", r.sectionStart, k.name, err))
			}
			r.recognized = r.recognized || err == nil
			return k.name
		}
	}
	if r.recording != nil {
		r.recording.addMalformed(r.sectionStart.line, len(words))
	}
	return ""
}

// infoInJSON matches JSON that holds INFO output, as text or as an object.
var infoInJSON = regexp.MustCompile(`(uptime_in_seconds|total_commands_processed|cmdstat_\w+)"? ?: ?"?(\d|calls=|\{)`)

// parseJSON parses a sequence of JSON documents from monitoring systems,
// memtier_benchmark or redis-cli --json.
func (r *reader) parseJSON(text string) error {
	in := json.NewDecoder(strings.NewReader(text))
	for {
		var document json.RawMessage
		if err := in.Decode(&document); err == io.EOF {
			return nil
		} else if err != nil {
			if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
				text = text[:min(len(text), int(syntax.Offset))]
			}
			return fmt.Errorf("%s:%d: invalid or incomplete JSON: %w. Save it again",
				r.file, r.sectionStart.line+strings.Count(text, "\n"), err)
		}
		rejections := len(r.evidence.rejections)
		if r.parseMemtierJSON(document) || r.parseMonitoringJSON(document) {
			r.recognized = r.recognized || len(r.evidence.rejections) == rejections
			r.hasMessage = true
			r.coverage.take("JSON", 1+bytes.Count(document, []byte("\n")))
			continue
		}
		if infoInJSON.Match(document) {
			r.handleRecord(bytes.Join(bytes.Fields(document), []byte(" ")))
			continue
		}
		lines := strings.Split(string(document), "\n")
		words, isFlat := flattenJSON(document)
		if isForeignConfig(words, isFlat) {
			r.searchForSettings(lines, words)
			continue
		}
		r.cover(lines, r.parseArrayReply(words))
	}
}

// flattenJSON returns the keys and values of a document in order, and whether it has no nested object or array.
func flattenJSON(document []byte) (words []string, isFlat bool) {
	tokens := json.NewDecoder(bytes.NewReader(document))
	tokens.UseNumber()
	for brackets := 0; ; {
		token, err := tokens.Token()
		if err != nil {
			return words, brackets <= 2
		}
		if _, isBracket := token.(json.Delim); isBracket {
			brackets++
		} else {
			words = append(words, fmt.Sprint(token))
		}
	}
}

// isForeignConfig reports whether the words of a JSON document name server settings, although no server has sent
// them. A reply to CONFIG GET is flat, and has a valid value after each name.
func isForeignConfig(words []string, isFlat bool) bool {
	valid, invalid := countSettings(words)
	if valid+invalid == 0 && !isConfig(words) {
		return false
	}
	for _, k := range replyFormats {
		if k.matches(words) {
			return k.name == configReply && (!isFlat || invalid > 0)
		}
	}
	return true
}

// searchForSettings takes the settings that are followed by their values from a JSON document of an unknown format,
// and records that the rest of it was not read.
func (r *reader) searchForSettings(lines, words []string) {
	r.coverage.skip(lines, r.sectionStart.line)
	r.coverage.guess = &configInJSON
	if valid, _ := countSettings(words); valid > 0 {
		r.evidence.addConfigPairs(words)
		r.recognized = true
		r.coverage.take(configReply, min(valid, len(lines)))
	}
}
