package evidence

import (
	"bytes"
	"cmp"
	"math"
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads/recording"
)

// A Recording holds the commands in MONITOR output or in a CSV log. Only the sizes of values are kept.
type Recording struct {
	Calls         []Call             // client commands that have a key, in the order of the recording
	Counts        map[string]float64 // after Resolve: number of Calls, by command name
	ScriptedCalls map[string]float64 // number of commands that scripts called, by name
	StartTime     time.Duration      // timestamp of the first command
	EndTime       time.Duration      // timestamp of the last command
	Node          *Node              // recorded node; nil if the recording spans several

	pos            position
	parser         *recording.Parser
	capacity       int    // number of further keys that may be kept
	lastClient     string // database and address of the previous command
	inScript       bool   // whether the last command from a client was a script with keys
	crossesSlots   bool   // whether a command has keys in several slots
	malformedLines int    // number of lines that could not be parsed
	firstMalformed int    // line number of the first of them
}

// A Call is one command. A script is one call, together with the commands that it runs.
type Call struct {
	Name      string          // lowercase
	Keys      []string        // real names, which must not be written to any file
	At        time.Duration   // timestamp
	Rate      float64         // ops/s that the call stands for; inside a script, calls per run of the script
	Bytes     float64         // size of each value or element; 0 if unknown
	Count     uint32          // elements that it reads, adds or keeps; see [wire.Op.Count]
	TTL       time.Duration   // 0 unless it sets one
	Facts     recording.Facts // such as the WITHSCORES option
	Pipelined bool            // whether it followed another call too closely for a reply to arrive in between
	Script    []Call          // commands that it ran
}

// Slot returns the hash slot of the first key of c.
func (c *Call) Slot() int { return int(slots.Of(c.Keys[0])) }

// maxRecordedKeys limits memory use. The nth recording ends once its commands have named 1/n of
// this number of keys.
const maxRecordedKeys = 1_000_000

func isMonitor(line []byte) bool {
	if len(line) < 20 || line[0] < '0' || line[0] > '9' {
		return false
	}
	space := bytes.IndexByte(line[:min(len(line), 24)], ' ')
	return space > 0 && len(line) > space+1 && line[space+1] == '[' &&
		bytes.Contains(line[:min(len(line), 300)], []byte(`] "`))
}

func isCSVHeader(line []byte) bool {
	if len(line) > 500 || !bytes.Contains(bytes.ToLower(line), []byte("command")) {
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
		t = &Recording{pos: r.position, Counts: map[string]float64{}, ScriptedCalls: map[string]float64{}}
		r.state = t
		r.evidence.Recordings = append(r.evidence.Recordings, t)
		t.capacity = maxRecordedKeys / len(r.evidence.Recordings)
		if !isMonitor(line) {
			t.parser, _ = recording.NewParser(bytes.Clone(line)) // isCSVHeader has already accepted the line
			return nil
		}
		t.parser, _ = recording.NewParser(nil)
		r.recording = t
	}
	if t.capacity <= 0 {
		return nil
	}
	l, ok, err := t.parser.Parse(line)
	t.inScript = l.Script && t.inScript || ok && len(l.Keys) > 0 && IsScript(l.Name)
	if l.Script && !t.inScript && t.Calls != nil {
		r.evidence.AddNote("%s: skipped the scripts that declare no keys", r.file)
	}
	if err != nil {
		t.addMalformed(r.line, 1)
	} else if ok && (l.Script || len(l.Keys) > 0) {
		t.add(l)
	}
	return nil
}

// add appends a command to the recording, or to the script that called it.
func (t *Recording) add(l recording.Line) {
	const pipelineGap = 20 * time.Microsecond
	c := Call{Name: commandName(l.Name), At: l.At, Rate: 1, Bytes: float64(l.ValueBytes), Count: l.Count,
		Facts: l.Facts}
	if command, isBuiltIn := wire.ParseCommand(c.Name); isBuiltIn {
		c.Bytes /= float64((&recording.Call{Command: command, Count: c.Count}).Values())
	}
	if l.TTL < math.MaxInt64 { // MaxInt64 means PERSIST
		c.TTL = l.TTL
	}
	for _, key := range l.Keys {
		c.Keys = append(c.Keys, string(key))
		t.crossesSlots = t.crossesSlots || int(slots.Of(string(key))) != c.Slot()
	}
	t.capacity -= max(1, len(c.Keys))
	last := len(t.Calls) - 1
	if l.Script {
		t.ScriptedCalls[c.Name]++
		if t.inScript {
			t.Calls[last].Script = append(t.Calls[last].Script, c)
		}
		return
	}
	if client := string(l.Client); client != "" {
		c.Pipelined = client == t.lastClient && (l.At-t.EndTime).Abs() < pipelineGap
		t.lastClient = client
	}
	if last < 0 || l.At < t.StartTime {
		t.StartTime = l.At
	}
	t.EndTime = max(t.EndTime, l.At)
	t.Calls = append(t.Calls, c)
}

// addMalformed counts lines that could not be parsed, starting at line number first.
func (t *Recording) addMalformed(first, lines int) {
	t.firstMalformed, t.malformedLines = cmp.Or(t.firstMalformed, first), t.malformedLines+lines
}

// IsSufficient reports whether the recording is long enough to show a rate and a
// distribution over keys. A few lines show only what one client did at one moment.
func (t *Recording) IsSufficient() bool {
	return len(t.Calls) >= MinCalls && t.Span() >= MinRecordedSeconds || t.capacity <= 0
}

// PeakRatio returns the highest rate over 200 ms as a multiple of the mean, less what chance explains.
func (t *Recording) PeakRatio() float64 {
	const tick = 200 * time.Millisecond
	counts, most := map[time.Duration]float64{}, 0.0
	for _, c := range t.Calls {
		counts[c.At/tick]++
		most = max(most, counts[c.At/tick])
	}
	mean := float64(len(t.Calls)) * min(1, tick.Seconds()/t.Span())
	return (most - 4*math.Sqrt(mean)) / mean
}

// Span returns the length of the recording in seconds, and at least a millisecond.
func (t *Recording) Span() float64 { return max((t.EndTime - t.StartTime).Seconds(), 1e-3) }
