package importer

import (
	"bytes"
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

// A kind is one kind of output that operators have. Most say by each line what they are: these have begins and read.
// Replies that redis-cli prints element by element, or as JSON, are read as a whole: these have is and reply.
type kind struct {
	name   string                 // as Redis or the tool calls it
	begins func(line []byte) bool // whether an output may begin so
	goes   func(line []byte) bool // whether it may go on so
	read   func(r *reader, line []byte) error
	is     func(words []string) bool // whether the elements of a reply are of this kind
	reply  func(r *reader, words []string) error
}

// kinds are all kinds of sources. MONITOR is the first, since it is the longest.
var kinds = []kind{
	{name: "MONITOR", begins: isMonitor, goes: isMonitor, read: (*reader).recordedLine},
	{name: "CLUSTER NODES", begins: isNodesLine, goes: goesNodes, read: (*reader).nodesLine},
	{name: "INFO", begins: matches(`^(# (Server|Clients|Memory|Persistence|Threads|Stats|Replication|CPU|Modules|` +
		`Commandstats|Errorstats|Latencystats|Cluster|Keyspace)$|redis_version:|cmdstat_|latency_percentiles_usec_|` +
		`used_cpu_|db\d+:keys=)`), goes: goesInfo, read: (*reader).infoLine},
	{name: "CLUSTER INFO", begins: matches(`^cluster_state:`), goes: matches(`^(cluster|total_cluster)_|^$`), read: (*reader).nothing},
	{name: "redis_exporter", begins: matches(prometheusStart), goes: matches(prometheusLine), read: (*reader).parseMetricLine},
	{name: "CLIENT LIST", begins: matches(`^id=\d+ addr=`), goes: matches(`^(id=\d+ addr=|$)`), read: (*reader).clientLine},
	{name: "redis-cli --hotkeys, --bigkeys or --memkeys", begins: matches(`^# Scanning the entire keyspace`),
		goes: matches(`^(#|-|\[\d|$|Sampled |Total |Biggest |hot key found|[\d.]+ (string|list|hash|set|zset|stream)s? )`),
		read: (*reader).scanLine},
	{name: "redis-cli --cluster check", begins: matches(`^(\S+:\d+ \([0-9a-f]{8}\.\.\.\) -> |>>> Performing Cluster Check|[MS]: [0-9a-f]{40} )`),
		goes: matches(`^(\S+:\d+ \(|\[|>>>|[MS]: |slots:|replicates |\d+ additional|[\d.]+ keys per slot|$)`), read: (*reader).checkLine},
	{name: "CSV of commands", begins: isCommandTable, goes: func(line []byte) bool { return bytes.IndexByte(line, ',') >= 0 },
		read: (*reader).recordedLine},
	{name: "redis-benchmark", begins: matches(`^("test","rps"|====== \w.* ======$|Cluster has \d+ master nodes|\w[^:]*: [\d.]+ requests per second)`),
		goes: matches(`^("|=|\s|\d|$|Summary|Latency|latency|throughput|Master \d|[\w ()]+: [\d.]+ requests|WARNING|host name|keep alive|multi-thread)`),
		read: (*reader).benchmarkLine},
	{name: "redis-cli --latency", begins: matches(`^(min: \d+, max: \d+, avg: [\d.]+ |\d+ \d+ \d+\.\d\d \d+$)`), goes: matches(`^$`),
		read: (*reader).latencyLine},
	{name: "an error", begins: matches(`^(\(error\) )?(NOAUTH|NOPERM|WRONGPASS|ERR|CLUSTERDOWN|LOADING|DENIED) |^Could not connect to |^Error: |^An error occurred |^Error from server |` +
		`^TYPE returned an error`), goes: matches(`^$`), read: (*reader).errorLine},
	{name: "a warning", begins: matches(`^(Warning: |AUTH failed|OK$)`), goes: matches(`^$`), read: (*reader).nothing},

	{name: "CLUSTER SHARDS", is: starts("slots"), reply: (*reader).shards},
	{name: "CLUSTER SLOTS", is: isSlots, reply: (*reader).slotsReply},
	{name: "CLUSTER SLOT-STATS", is: func(w []string) bool { return isNumber(w[0]) && len(w) > 2 && w[1] == "key-count" },
		reply: (*reader).slotStats},
	{name: "HOTKEYS", is: has("tracking-active", "by-cpu-time-us"), reply: (*reader).hotKeys},
	{name: "HOTKEYS of Valkey", is: func(w []string) bool { return w[0] == "key" && has("qps")(w) }, reply: (*reader).hotKeyRates},
	{name: "LATENCY HISTOGRAM", is: has("histogram_usec"), reply: (*reader).histogram},
	{name: "MEMORY STATS", is: has("peak.allocated"), reply: (*reader).memoryStats},
	{name: "SLOWLOG", is: isSlowLog, reply: (*reader).slowLog},
	{name: "CONFIG GET", is: isConfig, reply: (*reader).config},
}

func matches(pattern string) func([]byte) bool {
	re := regexp.MustCompile(pattern)
	return re.Match
}

func starts(word string) func([]string) bool { return func(w []string) bool { return w[0] == word } }

func has(any ...string) func([]string) bool {
	return func(w []string) bool {
		return slices.ContainsFunc(w[:min(len(w), 20)], func(s string) bool { return slices.Contains(any, s) })
	}
}

func isNumber(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// number returns a count or a time; 0 if a text is none.
func number(s string) float64 {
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

// nothing reads a line that tells nothing.
func (r *reader) nothing([]byte) error { return nil }

// errorLine reads what a server answered instead. Tools for hot keys refuse many servers, which is no news.
func (r *reader) errorLine(line []byte) error {
	text := strings.TrimPrefix(string(line), "(error) ")
	code, _, _ := strings.Cut(text, " ")
	switch {
	case code == "NOAUTH":
		r.refuse(r.place, "the server wants a password, and answered nothing else. Run redis-cli again with REDISCLI_AUTH set")
	case code == "NOPERM", strings.HasPrefix(text, "An error occurred "), strings.HasPrefix(text, "Error from server "): // aws, kubectl
		r.refuse(r.place, text)
	}
	return nil
}

// decoration is what redis-cli puts around the elements of a reply on a terminal.
var decoration = regexp.MustCompile(`^\s*(?:(?:\d+[)#~]|=>|\(integer\)|\(double\)|\(true\)|\(empty array\)|\(empty list or set\))\s*)+`)

// elements returns the elements of a reply without what redis-cli writes around them on a terminal.
func elements(lines []string) (words []string) {
	numbered := decoration.MatchString(lines[0]) && strings.Contains(lines[0], ")")
	for _, line := range lines {
		if !numbered {
			words = append(words, strings.TrimSpace(line))
			continue
		}
		line = strings.TrimSpace(decoration.ReplaceAllString(line, ""))
		if key, value, is := strings.Cut(line, `" => `); is {
			words = append(words, unquote(key+`"`))
			line = strings.TrimSpace(decoration.ReplaceAllString(value, ""))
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

// reply finds out what a block of lines is: JSON, or the elements of a reply.
func (r *reader) reply(block []string) error {
	if isJSON([]byte(strings.TrimSpace(block[0]))) {
		return r.json(strings.Join(block, "\n"))
	}
	if !r.known && beginsSlotTable(block) {
		r.tableErr = r.slotTable(block)
		return nil
	}
	words := elements(block)
	if len(words) == 0 {
		return nil
	}
	return r.replyOf(words)
}

func (r *reader) replyOf(words []string) error {
	for i := range kinds {
		if k := &kinds[i]; k.is != nil && k.is(words) {
			r.known = true
			if err := k.reply(r, words); err != nil {
				return fmt.Errorf("%v: %s: %w", r.began, k.name, err)
			}
			return nil
		}
	}
	if r.traffic != nil {
		r.traffic.spoil(r.began.line, len(words))
	}
	return nil
}

// json reads JSON: what monitoring systems answer, or replies that redis-cli --json prints.
func (r *reader) json(text string) error {
	in := json.NewDecoder(strings.NewReader(text))
	in.UseNumber()
	for {
		var document json.RawMessage
		if err := in.Decode(&document); err == io.EOF {
			return nil
		} else if err != nil {
			if syntax := (*json.SyntaxError)(nil); errors.As(err, &syntax) {
				text = text[:min(len(text), int(syntax.Offset))]
			}
			return fmt.Errorf("%s:%d: JSON that is not complete: %w. Save it again", r.file, r.began.line+strings.Count(text, "\n"), err)
		}
		if r.memtier(document) || r.parseMonitoringJSON(document) {
			r.known = true
			continue
		}
		tokens := json.NewDecoder(bytes.NewReader(document))
		tokens.UseNumber()
		var words []string
		for {
			token, err := tokens.Token()
			if err != nil {
				break
			}
			if _, bracket := token.(json.Delim); !bracket {
				words = append(words, fmt.Sprint(token))
			}
		}
		if len(words) > 0 {
			if err := r.replyOf(words); err != nil {
				return err
			}
		}
	}
}
