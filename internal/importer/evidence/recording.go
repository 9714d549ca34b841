package evidence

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
	StartTime      time.Duration         // timestamp of the first command
	EndTime        time.Duration         // timestamp of the last command
	Commands       int                   // number of client commands that have a key
	Calls          map[string]int        // number of those commands, by command name
	ScriptedCalls  map[string]int        // commands called from scripts, by name
	Keys           map[string]*KeyUsage  // by key name
	patterns       map[string]*Pattern   // by pattern shape
	Slots          [slots.Count]int32    // commands per slot
	writes         [slots.Count]int32    // write commands per slot
	ticks          map[time.Duration]int // commands in each period of peakTick, by its start
	lastClient     []byte                // client of the previous command
	lastTime       time.Duration         // time of the previous command
	usesDatabases  bool                  // whether any command was for a database other than 0
	malformedLines int                   // number of lines that could not be parsed
	firstMalformed int                   // line number of the first of them

	Node   *Node              // recorded node; nil if the recording spans several
	Weight float64            // ops/s that each recorded command represents
	scales map[string]float64 // ratio of the INFO rate to the recorded rate, by command
}

// A KeyUsage counts the commands that had a given key as their first key.
type KeyUsage struct {
	*Pattern
	Count     int // number of commands
	Shared    int // how many of those commands had other keys too
	writes    int // how many of those commands were writes
	publishes int // how many of those commands were PUBLISH, whose channel counts as a key
}

// A Pattern is a set of keys that differ only in embedded numbers and IDs. Its
// slices have one element per placeholder.
type Pattern struct {
	Shape       string                   // a key with each number or ID replaced by ValueMark
	FirstValues []string                 // value in the first key seen
	Varies      []bool                   // whether any key had a different value
	MaxValues   []float64                // largest numeric value
	Width       []int                    // length of the values, or -1 if their lengths differ
	uses        map[string]*CommandUsage // by command name
	evictedKeys Tally                    // keys dropped to save memory
}

// A CommandUsage describes how one command uses the keys of a pattern.
type CommandUsage struct {
	Calls          int
	PipelinedCalls int     // calls that directly followed another one in the same pipeline
	Keys           int     // total number of keys in all calls
	Bytes          int     // sum over all calls of the bytes written per key
	Elements       int     // sum over all calls of the elements requested, counting 1 for "all"
	TtlCalls       int     // calls that set a TTL
	TtlSeconds     float64 // sum of those TTLs
	BatchField     int     // 1 + index of the placeholder that differs within a call; 0 for single-key calls
	Rate           float64 // ops/s, scaled to INFO if available

	Bursts       int           // runs of calls that are less than burstGap apart
	Active, last time.Duration // total length of those runs, and time of the last call
}

// addTime records that a call came at the given time.
func (u *CommandUsage) addTime(at time.Duration) {
	const burstGap = 250 * time.Millisecond // longer than a CPU limit stops a node
	if gap := (at - u.last).Abs(); u.Bursts > 0 && gap < burstGap {
		u.Active += gap
	} else {
		u.Bursts++
	}
	u.last = at
}

// A Tally summarizes how often keys were used.
type Tally struct {
	DistinctKeys  float64
	KeysUsedOnce  float64 // keys used exactly once
	KeysUsedTwice float64 // keys used exactly twice
	SameKeyPairs  float64 // pairs of commands that used the same key
}

// add counts one key that was used the given number of times.
func (c *Tally) add(uses int) {
	c.DistinctKeys++
	c.SameKeyPairs += float64(uses) * float64(uses-1) / 2
	switch uses {
	case 1:
		c.KeysUsedOnce++
	case 2:
		c.KeysUsedTwice++
	}
}

// maxRangeElements limits the recorded size of a range, since a collection may have
// fewer elements than a command asks for.
const maxRangeElements = 100

// ValueMark is the marker in a key shape for a number or an ID.
const ValueMark = "\x00"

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
		t = &Recording{pos: r.position, ids: r.evidence.ids, Calls: map[string]int{}, ScriptedCalls: map[string]int{},
			ticks: map[time.Duration]int{}, Keys: map[string]*KeyUsage{}, patterns: map[string]*Pattern{}}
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
		t.ScriptedCalls[l.Name]++
		return
	}
	if t.Commands == 0 || l.At < t.StartTime {
		t.StartTime = l.At
	}
	// commands this close together are pipelined, since no reply could arrive in between
	const pipelineGap = 20 * time.Microsecond
	pipelined := (l.At-t.lastTime).Abs() < pipelineGap && len(l.Client) > 0 && bytes.Equal(l.Client, t.lastClient)
	if !pipelined {
		t.lastClient = append(t.lastClient[:0], l.Client...)
		t.usesDatabases = t.usesDatabases ||
			len(l.Client) > 0 && !bytes.HasPrefix(bytes.TrimLeft(l.Client, " ["), []byte("0 "))
	}
	t.EndTime, t.lastTime = max(t.EndTime, l.At), l.At
	t.Commands++
	t.ticks[l.At.Truncate(peakTick)]++
	t.Calls[l.Name]++
	name := t.ids.mask(string(l.Keys[0]))
	slot := slots.Of(name)
	t.Slots[slot]++
	k := t.Keys[name]
	if k == nil {
		k = &KeyUsage{Pattern: t.patternOf(name)}
		if len(t.Keys) >= maxTrackedKeys {
			t.evictKeys(maxTrackedKeys / 2)
		}
		t.Keys[name] = k
	}
	k.Count++
	if len(l.Keys) > 1 {
		k.Shared++
	}
	if l.Command.Writes() || l.Command == wire.GET && l.Name != "get" && Writes(l.Name) {
		// GET also stands for unknown commands
		t.writes[slot]++
		k.writes++
	}
	if l.Name == "publish" {
		k.publishes++
	}
	u := k.uses[l.Name]
	if u == nil {
		u = &CommandUsage{}
		k.uses[strings.Clone(l.Name)] = u
	}
	u.Calls++
	if pipelined {
		u.PipelinedCalls++
	}
	u.addTime(l.At)
	u.Keys += len(l.Keys)
	u.Bytes += l.ValueBytes
	u.Elements++
	if l.Count > 1 && l.Count != wire.All {
		u.Elements += int(min(l.Count, maxRangeElements)) - 1
	}
	if l.TTL > 0 && l.TTL < math.MaxInt64 { // MaxInt64 means PERSIST
		u.TtlCalls++
		u.TtlSeconds += l.TTL.Seconds()
	}
	if len(l.Keys) > 1 && u.BatchField == 0 {
		u.BatchField = 1 + firstDifference(name, t.ids.mask(string(l.Keys[1])))
	}
}

// addMalformed counts lines that could not be parsed, starting at line number first.
func (t *Recording) addMalformed(first, lines int) {
	t.firstMalformed, t.malformedLines = cmp.Or(t.firstMalformed, first), t.malformedLines+lines
}

// evictKeys drops the least used keys until at most limit remain.
func (t *Recording) evictKeys(limit int) {
	for uses := 1; len(t.Keys) > limit; uses *= 2 {
		for name, k := range t.Keys {
			if k.Count <= uses {
				k.evictedKeys.add(k.Count)
				delete(t.Keys, name)
			}
		}
	}
}

// dropWrites removes all writes. On a replica they come from the primary, not from
// clients.
func (t *Recording) dropWrites() {
	for name := range t.Calls {
		if Writes(name) {
			t.Commands -= t.Calls[name]
			delete(t.Calls, name)
		}
	}
	for slot := range t.Slots {
		t.Slots[slot] -= t.writes[slot]
	}
	for name, k := range t.Keys {
		k.Count -= k.writes
		if k.Count == 0 {
			delete(t.Keys, name)
		}
	}
	for _, p := range t.patterns {
		maps.DeleteFunc(p.uses, func(name string, _ *CommandUsage) bool { return Writes(name) })
	}
}

// publishesToOtherSlots reports whether the recorded primary received a PUBLISH for a
// channel in a slot that it does not own.
func (t *Recording) publishesToOtherSlots() bool {
	for name, k := range t.Keys {
		if k.publishes > 0 && t.Node != nil && !t.Node.Replica && !t.Node.Owns(int(slots.Of(name))) {
			return true
		}
	}
	return false
}

// dropPublishes removes all PUBLISH commands.
func (t *Recording) dropPublishes() {
	t.Commands -= t.Calls["publish"]
	delete(t.Calls, "publish")
	for name, k := range t.Keys {
		t.Slots[slots.Of(name)] -= int32(k.publishes)
		k.Count, k.publishes = k.Count-k.publishes, 0
		if k.Count == 0 {
			delete(t.Keys, name)
		}
	}
	for _, p := range t.patterns {
		delete(p.uses, "publish")
	}
}

// IsSufficient reports whether the recording is long enough to show a rate and a
// distribution over keys. A few lines show only what one client did at one moment.
func (t *Recording) IsSufficient() bool {
	return t.Commands >= MinCalls && t.Span() >= MinRecordedSeconds
}

// peakTick is the resolution at which a recording shows peaks.
const peakTick = 200 * time.Millisecond

// PeakRatio returns the highest rate in the recording as a multiple of the mean, less what chance explains.
func (t *Recording) PeakRatio() float64 {
	most, all := 0, 1
	for _, n := range t.ticks {
		most, all = max(most, n), all+n
	}
	mean := float64(all) * min(1, peakTick.Seconds()/t.Span())
	return (float64(most) - 4*math.Sqrt(mean)) / mean
}

// Span returns the length of the recording in seconds, and at least a millisecond.
func (t *Recording) Span() float64 { return max((t.EndTime - t.StartTime).Seconds(), 1e-3) }

// patternOf returns the pattern for key, and updates it with the key's numbers and
// IDs.
func (t *Recording) patternOf(key string) *Pattern {
	shape, values := ShapeOf(key)
	for i, prefix := range []string{
		key[:cmp.Or(strings.IndexByte(key, '}')+1, strings.IndexByte(key, ':')+1)], "key:",
	} {
		if len(t.patterns) >= (i+1)*maxPatterns && t.patterns[shape] == nil {
			shape, values = quote.Comment(prefix)+ValueMark, []string{"x" + strconv.Itoa(t.Commands)}
		}
	}
	p := t.patterns[shape]
	if p == nil {
		p = &Pattern{
			Shape:       shape,
			FirstValues: values,
			Varies:      make([]bool, len(values)),
			MaxValues:   make([]float64, len(values)),
			Width:       make([]int, len(values)),
			uses:        map[string]*CommandUsage{},
		}
		for i, v := range values {
			p.Width[i] = len(v)
		}
		t.patterns[shape] = p
	}
	for i, v := range values {
		p.Varies[i] = p.Varies[i] || v != p.FirstValues[i]
		n, err := strconv.ParseUint(v, 10, 53)
		if err != nil {
			n = 1 << 53
		}
		p.MaxValues[i] = max(p.MaxValues[i], float64(n))
		if p.Width[i] != len(v) {
			p.Width[i] = -1
		}
	}
	return p
}

// ShapeOf replaces each number and ID in key with placeholder, and also returns the
// replaced values.
func ShapeOf(key string) (shape string, values []string) {
	var b strings.Builder
	for i := 0; i < len(key); {
		end, id := tokenEnd(key, i)
		switch {
		case end == i:
			b.WriteByte(key[i])
			i++
			continue
		case id:
			b.WriteString(ValueMark)
			values = append(values, key[i:end])
		default: // a word, possibly with a trailing number
			letters := strings.TrimRight(key[i:end], "0123456789")
			b.WriteString(letters)
			if number := key[i+len(letters) : end]; number != "" {
				b.WriteString(ValueMark)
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
	if key[i] == ValueMark[0] || key[i] == WordMark[0] { // treat our own marker bytes as binary IDs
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
	shape, first := ShapeOf(a)
	other, second := ShapeOf(b)
	for i := range first {
		if shape == other && first[i] != second[i] {
			return i
		}
	}
	return len(first)
}
