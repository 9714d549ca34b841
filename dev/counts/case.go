package main

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing/fstest"
	"time"

	"hotslot/internal/scenario"
)

// Every cluster has this many primaries. Node primaries+i is the one replica of node i.
const primaries, nodes = 3, 6

// The files of a case.
const scenarioFile, recordingFile = "scenario.toml", "traffic.txt"

// A testCase is a small scenario, which has either workloads or a recording.
type testCase struct {
	name, version string
	family        string
	summary       string // its commands and data
	seed          int    // of the scenario
	duration      time.Duration
	expires       bool // keys expire during the run, so a real cluster needs each command on time
	hasMaxmemory  bool

	readFrom, split string // settings of the client
	chunkSize       int

	workloads []*workload
	recording []operation
}

// A workload is a table of the scenario. Its fields hold the settings that decide the arguments of its commands.
type workload struct {
	shape
	settings []string // the other ones, which decide the times, commands and keys

	commands    []command // those that its mix, batch or script runs on the keys
	counts      map[command]int
	storedSize  int
	startsEmpty bool
	grows       bool // stated; see addsMembers
	ttl         time.Duration
	maxLength   int
	withScores  bool
	thenExpire  bool
}

// An operation is what an application asks its client library to send: one command, or a transaction.
type operation struct {
	at       time.Duration
	commands [][]string
	inScript [][]string // what MONITOR shows of its script
	key      string     // decides the node if no command has a key
}

// set adds a setting to w.
func (w *workload) set(format string, args ...any) {
	w.settings = append(w.settings, fmt.Sprintf(format, args...))
}

// runs reports whether w runs one of the commands in list.
func (w *workload) runs(list string) bool {
	return slices.ContainsFunc(w.commands, func(c command) bool { return c.isIn(list) })
}

// addsMembers reports whether a write adds a member instead of updating one; see docs/reference/workloads.md.
func (w *workload) addsMembers() bool { return w.grows || w.elements == 0 || w.runs(usesUpElements) }

// String returns the settings of w as TOML.
func (w *workload) String() string {
	lines := slices.Clone(w.settings)
	add := func(isSet bool, format string, args ...any) {
		if isSet {
			lines = append(lines, fmt.Sprintf(format, args...))
		}
	}
	add(w.dataType != "string" && w.dataType != "counter", "type = %q", strings.Replace(w.dataType, "geo", "zset", 1))
	add(w.elements > 0, "elements = %d", w.elements)
	add(true, "value_size = %d", w.valueSize)
	add(w.storedSize > 0, "stored_size = %d", w.storedSize)
	for _, c := range w.commands {
		add(w.counts[c] > 0, "counts.%s = %d", c, w.counts[c])
	}
	add(w.startsEmpty, "prefill = 0")
	add(!w.startsEmpty && w.ttl > 0, "prefill = 1") // By default, the keys that exist would be a random subset.
	add(w.grows, "grows = true")
	add(w.ttl > 0, "ttl = %q", w.ttl)
	add(w.maxLength > 0, "max_length = %d", w.maxLength)
	add(w.withScores, "with_scores = true")
	add(w.thenExpire, "then_expire = true")
	return strings.Join(lines, "\n") + "\n"
}

// scenarioText returns the contents of scenarioFile.
func (c *testCase) scenarioText() []byte {
	text := fmt.Appendf(nil, `seed = %d
duration = %q
warmup = "0s"
cluster = { version = %q, primaries = %d, replicas = 1 }
client = { read_from = %q, split = %q, chunk_size = %d }
`, c.seed, c.duration, c.version, primaries, c.readFrom, c.split, c.chunkSize)
	if c.hasMaxmemory {
		text = fmt.Appendln(text, `node.maxmemory = "4GB"`)
	}
	for i, w := range c.workloads {
		text = fmt.Appendf(text, "\n[workload.w%d]\n%v", i, w)
	}
	if c.recording != nil {
		text = fmt.Appendf(text, "\n[workload.app]\nkind = \"recorded\"\nfile = %q\n", recordingFile)
	}
	return text
}

// monitorText returns operations as MONITOR prints them.
func monitorText(ops []operation) (text []byte) {
	for _, op := range ops {
		for i, args := range slices.Concat(op.commands, op.inScript) {
			client := "127.0.0.1:50000"
			if i >= len(op.commands) {
				client = "lua"
			}
			at := time.Unix(1_800_000_000, 0).Add(op.at)
			text = fmt.Appendf(text, "%d.%06d [0 %s] \"%s\"\n",
				at.Unix(), at.Nanosecond()/1000, client, strings.Join(args, `" "`))
		}
	}
	return text
}

// hash identifies the contents of the files of c.
func (c *testCase) hash() string {
	return fmt.Sprintf("%.4x", sha256.Sum256(append(c.scenarioText(), monitorText(c.recording)...)))
}

func (c *testCase) load() (*scenario.Scenario, error) {
	files := fstest.MapFS{recordingFile: {Data: monitorText(c.recording)}}
	return scenario.Parse(scenarioFile, c.scenarioText(), scenario.Options{FS: files})
}
