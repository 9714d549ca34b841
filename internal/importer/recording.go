package importer

import (
	"bytes"
	"cmp"
	"maps"
	"math"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/quote"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads/recording"
)

// A Recording summarizes MONITOR output or a CSV log of commands: how often each key
// was used, and by which commands. Only the sizes of values are kept.
type Recording struct {
	pos            position
	parser         *recording.Parser
	ids            masker
	startTime      time.Duration
	endTime        time.Duration
	commands       int                   // number of client commands that have a key
	calls          map[string]int        // number of those commands, by command name
	scriptedCalls  map[string]int        // commands called from scripts, by name
	keys           map[string]*keyUsage  // by key name
	patterns       map[string]*pattern   // by pattern shape
	slots          [slots.Count]int32    // commands per slot
	writes         [slots.Count]int32    // write commands per slot
	ticks          map[time.Duration]int // commands in each period of peakTick, by its start
	lastClient     []byte                // client of the previous command
	lastTime       time.Duration         // time of the previous command
	usesDatabases  bool                  // whether any command was for a database other than 0
	malformedLines int                   // number of lines that could not be parsed
	firstMalformed int                   // line number of the first of them

	node   *Node              // recorded node; nil if the recording spans several
	weight float64            // ops/s that each recorded command represents
	scales map[string]float64 // ratio of the INFO rate to the recorded rate, by command
}

// A keyUsage counts the commands that had a given key as their first key.
type keyUsage struct {
	*pattern
	count     int
	shared    int // how many of those commands had other keys too
	writes    int // how many of those commands were writes
	publishes int // how many of those commands were PUBLISH, whose channel counts as a key
}

// A pattern is a set of keys that differ only in embedded numbers and IDs. Its
// slices have one element per placeholder.
type pattern struct {
	shape       string                   // a key with each number or ID replaced by placeholder
	firstValues []string                 // value in the first key seen
	varies      []bool                   // whether any key had a different value
	maxValues   []float64                // largest numeric value
	width       []int                    // length of the values, or -1 if their lengths differ
	uses        map[string]*commandUsage // by command name
	evictedKeys tally                    // keys dropped to save memory
}

// A commandUsage describes how one command uses the keys of a pattern.
type commandUsage struct {
	calls          int
	pipelinedCalls int     // calls that directly followed another one in the same pipeline
	keys           int     // total number of keys in all calls
	bytes          int     // sum over all calls of the bytes written per key
	elements       int     // sum over all calls of the elements requested, counting 1 for "all"
	ttlCalls       int     // calls that set a TTL
	ttlSeconds     float64 // sum of those TTLs
	batchField     int     // 1 + index of the placeholder that differs within a call; 0 for single-key calls
	rate           float64 // ops/s, scaled to INFO if available

	bursts       int           // runs of calls that are less than burstGap apart
	active, last time.Duration // total length of those runs, and time of the last call
}

// addTime records that a call came at the given time.
func (u *commandUsage) addTime(at time.Duration) {
	const burstGap = 250 * time.Millisecond // longer than a CPU limit stops a node
	if gap := (at - u.last).Abs(); u.bursts > 0 && gap < burstGap {
		u.active += gap
	} else {
		u.bursts++
	}
	u.last = at
}

// A tally summarizes how often keys were used.
type tally struct {
	distinctKeys  float64
	keysUsedOnce  float64 // keys used exactly once
	keysUsedTwice float64 // keys used exactly twice
	sameKeyPairs  float64 // pairs of commands that used the same key
}

// add counts one key that was used the given number of times.
func (c *tally) add(uses int) {
	c.distinctKeys++
	c.sameKeyPairs += float64(uses) * float64(uses-1) / 2
	switch uses {
	case 1:
		c.keysUsedOnce++
	case 2:
		c.keysUsedTwice++
	}
}

// maxRangeElements limits the recorded size of a range, since a collection may have
// fewer elements than a command asks for.
const maxRangeElements = 100

const placeholder = "\x00"

// maxTrackedKeys limits the number of keys counted individually. Beyond it, the
// least used keys are evicted.
const maxTrackedKeys = 1 << 19

// maxPatterns limits the number of distinct patterns. Beyond it, new keys are
// grouped by prefix. Beyond twice the limit, they all share one pattern.
const maxPatterns = 2000

func isMonitor(line []byte) bool {
	if len(line) < 20 || line[0] < '0' || line[0] > '9' {
		return false
	}
	space := bytes.IndexByte(line[:min(len(line), 24)], ' ')
	return space > 0 && len(line) > space+1 && line[space+1] == '[' &&
		bytes.Contains(line[:min(len(line), 300)], []byte(`] "`))
}

func isCSVHeader(line []byte) bool {
	if len(line) > 500 || bytes.IndexByte(line, ',') < 0 || !bytes.Contains(bytes.ToLower(line), []byte("command")) {
		return false
	}
	_, err := recording.NewParser(line)
	return err == nil
}

// parseRecordedLine parses a line of MONITOR output, or of a CSV log whose first
// line names the columns.
func (r *reader) parseRecordedLine(line []byte) error {
	t, _ := r.state.(*Recording)
	if t == nil && isMonitor(line) {
		t = r.recording
	}
	if t == nil {
		t = &Recording{pos: r.position, ids: r.evidence.ids, calls: map[string]int{}, scriptedCalls: map[string]int{},
			ticks: map[time.Duration]int{}, keys: map[string]*keyUsage{}, patterns: map[string]*pattern{}}
		r.state = t
		r.evidence.Recordings = append(r.evidence.Recordings, t)
		if !isMonitor(line) {
			t.parser, _ = recording.NewParser(bytes.Clone(line)) // isCSVHeader has already accepted the line
			return nil
		}
		t.parser, _ = recording.NewParser(nil)
		r.recording = t
	}
	t.add(line, r.line)
	return nil
}

// add counts the command on one line.
func (t *Recording) add(line []byte, lineNumber int) {
	l, ok, err := t.parser.Parse(line)
	l.Name = t.ids.command(l.Name)
	switch {
	case err != nil:
		t.addMalformed(lineNumber, 1)
		return
	case !ok || !l.Script && len(l.Keys) == 0:
		return
	case l.Script:
		t.scriptedCalls[l.Name]++
		return
	}
	if t.commands == 0 || l.At < t.startTime {
		t.startTime = l.At
	}
	// commands this close together are pipelined, since no reply could arrive in between
	const pipelineGap = 20 * time.Microsecond
	pipelined := (l.At-t.lastTime).Abs() < pipelineGap && len(l.Client) > 0 && bytes.Equal(l.Client, t.lastClient)
	if !pipelined {
		t.lastClient = append(t.lastClient[:0], l.Client...)
		t.usesDatabases = t.usesDatabases ||
			len(l.Client) > 0 && !bytes.HasPrefix(bytes.TrimLeft(l.Client, " ["), []byte("0 "))
	}
	t.endTime, t.lastTime = max(t.endTime, l.At), l.At
	t.commands++
	t.ticks[l.At.Truncate(peakTick)]++
	t.calls[l.Name]++
	name := t.ids.mask(string(l.Keys[0]))
	slot := slots.Of(name)
	t.slots[slot]++
	k := t.keys[name]
	if k == nil {
		k = &keyUsage{pattern: t.patternOf(name)}
		if len(t.keys) >= maxTrackedKeys {
			t.evictKeys(maxTrackedKeys / 2)
		}
		t.keys[name] = k
	}
	k.count++
	if len(l.Keys) > 1 {
		k.shared++
	}
	if l.Command.Writes() || l.Command == wire.GET && l.Name != "get" && writes(l.Name) {
		// GET also stands for unknown commands
		t.writes[slot]++
		k.writes++
	}
	if l.Name == "publish" {
		k.publishes++
	}
	u := k.uses[l.Name]
	if u == nil {
		u = &commandUsage{}
		k.uses[strings.Clone(l.Name)] = u
	}
	u.calls++
	if pipelined {
		u.pipelinedCalls++
	}
	u.addTime(l.At)
	u.keys += len(l.Keys)
	u.bytes += l.ValueBytes
	u.elements++
	if l.Count > 1 && l.Count != wire.All {
		u.elements += int(min(l.Count, maxRangeElements)) - 1
	}
	if l.TTL > 0 && l.TTL < math.MaxInt64 { // MaxInt64 means PERSIST
		u.ttlCalls++
		u.ttlSeconds += l.TTL.Seconds()
	}
	if len(l.Keys) > 1 && u.batchField == 0 {
		u.batchField = 1 + firstDifference(name, t.ids.mask(string(l.Keys[1])))
	}
}

// addMalformed counts lines that could not be parsed, starting at line number first.
func (t *Recording) addMalformed(first, lines int) {
	t.firstMalformed, t.malformedLines = cmp.Or(t.firstMalformed, first), t.malformedLines+lines
}

// evictKeys drops the least used keys until at most limit remain.
func (t *Recording) evictKeys(limit int) {
	for uses := 1; len(t.keys) > limit; uses *= 2 {
		for name, k := range t.keys {
			if k.count <= uses {
				k.evictedKeys.add(k.count)
				delete(t.keys, name)
			}
		}
	}
}

// dropWrites removes all writes. On a replica they come from the primary, not from
// clients.
func (t *Recording) dropWrites() {
	for name := range t.calls {
		if writes(name) {
			t.commands -= t.calls[name]
			delete(t.calls, name)
		}
	}
	for slot := range t.slots {
		t.slots[slot] -= t.writes[slot]
	}
	for name, k := range t.keys {
		k.count -= k.writes
		if k.count == 0 {
			delete(t.keys, name)
		}
	}
	for _, p := range t.patterns {
		maps.DeleteFunc(p.uses, func(name string, _ *commandUsage) bool { return writes(name) })
	}
}

// publishesToOtherSlots reports whether the recorded primary received a PUBLISH for a
// channel in a slot that it does not own.
func (t *Recording) publishesToOtherSlots() bool {
	for name, k := range t.keys {
		if k.publishes > 0 && t.node != nil && !t.node.Replica && !t.node.owns(int(slots.Of(name))) {
			return true
		}
	}
	return false
}

// dropPublishes removes all PUBLISH commands.
func (t *Recording) dropPublishes() {
	t.commands -= t.calls["publish"]
	delete(t.calls, "publish")
	for name, k := range t.keys {
		t.slots[slots.Of(name)] -= int32(k.publishes)
		k.count, k.publishes = k.count-k.publishes, 0
		if k.count == 0 {
			delete(t.keys, name)
		}
	}
	for _, p := range t.patterns {
		delete(p.uses, "publish")
	}
}

// isSufficient reports whether the recording is long enough to show a rate and a
// distribution over keys. A few lines show only what one client did at one moment.
func (t *Recording) isSufficient() bool {
	return t.commands >= minCalls && t.span() >= minRecordedSeconds
}

// peakTick is the resolution at which a recording shows peaks.
const peakTick = 200 * time.Millisecond

// peakRatio returns the highest rate in the recording as a multiple of the mean, less what chance explains.
func (t *Recording) peakRatio() float64 {
	most, all := 0, 1
	for _, n := range t.ticks {
		most, all = max(most, n), all+n
	}
	mean := float64(all) * min(1, peakTick.Seconds()/t.span())
	return (float64(most) - 4*math.Sqrt(mean)) / mean
}

// span returns the length of the recording in seconds, and at least a millisecond.
func (t *Recording) span() float64 { return max((t.endTime - t.startTime).Seconds(), 1e-3) }

// patternOf returns the pattern for key, and updates it with the key's numbers and
// IDs.
func (t *Recording) patternOf(key string) *pattern {
	shape, values := shapeOf(key)
	for i, prefix := range []string{
		key[:cmp.Or(strings.IndexByte(key, '}')+1, strings.IndexByte(key, ':')+1)], "key:",
	} {
		if len(t.patterns) >= (i+1)*maxPatterns && t.patterns[shape] == nil {
			shape, values = quote.Comment(prefix)+placeholder, []string{"x" + strconv.Itoa(t.commands)}
		}
	}
	p := t.patterns[shape]
	if p == nil {
		p = &pattern{
			shape:       shape,
			firstValues: values,
			varies:      make([]bool, len(values)),
			maxValues:   make([]float64, len(values)),
			width:       make([]int, len(values)),
			uses:        map[string]*commandUsage{},
		}
		for i, v := range values {
			p.width[i] = len(v)
		}
		t.patterns[shape] = p
	}
	for i, v := range values {
		p.varies[i] = p.varies[i] || v != p.firstValues[i]
		n, err := strconv.ParseUint(v, 10, 53)
		if err != nil {
			n = 1 << 53
		}
		p.maxValues[i] = max(p.maxValues[i], float64(n))
		if p.width[i] != len(v) {
			p.width[i] = -1
		}
	}
	return p
}

// shapeOf replaces each number and ID in key with placeholder, and also returns the
// replaced values.
func shapeOf(key string) (shape string, values []string) {
	var b strings.Builder
	for i := 0; i < len(key); {
		end, id := tokenEnd(key, i)
		switch {
		case end == i:
			b.WriteByte(key[i])
			i++
			continue
		case id:
			b.WriteString(placeholder)
			values = append(values, key[i:end])
		default: // a word, possibly with a trailing number
			letters := strings.TrimRight(key[i:end], "0123456789")
			b.WriteString(letters)
			if number := key[i+len(letters) : end]; number != "" {
				b.WriteString(placeholder)
				values = append(values, number)
			}
		}
		i = end
	}
	return b.String(), values
}

// tokenEnd returns the end of the token that starts at key[i], and whether the token
// is a number or an ID. Here an ID is at least six characters in which a letter
// follows a digit, which includes the stand-ins of a [masker].
func tokenEnd(key string, i int) (end int, id bool) {
	if key[i] == placeholder[0] || key[i] == wordMark[0] { // treat our own marker bytes as binary IDs
		return i + 1, true
	}
	end = skip(key, i, isWordByte)
	beforeNumber := strings.TrimRight(key[i:end], "0123456789")
	return end, beforeNumber == "" || end-i >= minIDLength && strings.ContainsAny(beforeNumber, "0123456789")
}

// firstDifference returns the index of the first placeholder in which keys a and b
// differ. It returns the number of placeholders if they differ elsewhere or not at
// all.
func firstDifference(a, b string) int {
	shape, first := shapeOf(a)
	other, second := shapeOf(b)
	for i := range first {
		if shape == other && first[i] != second[i] {
			return i
		}
	}
	return len(first)
}
