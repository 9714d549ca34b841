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
	"hotslot/workloads/recording"
)

// A Traffic is what one recording says about the commands that clients sent: how often each key was used, and by which
// commands. Values are counted and forgotten.
type Traffic struct {
	where    place
	parser   *recording.Parser
	first    time.Duration
	last     time.Duration
	commands int                 // of clients, with a slot
	calls    map[string]int      // these by name
	scripted map[string]int      // calls by scripts
	keys     map[string]*keyUse  // by name
	patterns map[string]*pattern // by shape
	slots    [slots.Count]int32
	written  [slots.Count]int32 // by writes
	client   []byte             // that sent the last command, …
	previous time.Duration      // … when, …
	use      *use               // … and what that was
	spoiled  int                // lines that make no sense, …
	line     int                // … and the first of them

	node   *Node              // that was recorded; nil: several
	weight float64            // what one of its commands counts in a second of the node
	scales map[string]float64 // by command: its rate by INFO over that in the recordings of the node
}

// A keyUse is how often a key was the first or only one of a command.
type keyUse struct {
	*pattern
	count  int
	writes int // of these
}

// A pattern is all keys that differ in nothing but numbers and ids.
type pattern struct {
	shape     string   // with hole in place of each number or id
	first     []string // what stands there in the first key
	varies    []bool
	most      []float64 // largest number there
	width     []int     // digits, if all have as many and some begin with 0; -1: they differ
	uses      map[string]*use
	forgotten tally // keys that were dropped to save memory
}

// A use is how one command uses the keys of a pattern.
type use struct {
	calls  int
	behind int     // calls that came together with one before them, in a pipeline
	keys   int     // of all calls
	bytes  int     // of the values that it wrote, for each key
	lives  int     // calls that set a TTL, …
	life   float64 // … and the sum of these, in seconds
	inside int     // 1 + the difference between the keys of one command; 0: it has one key
	rate   float64 // a second, by INFO if that knows
}

// A tally counts keys by how often they were used.
type tally struct {
	distinct float64
	once     float64 // keys that were used once, …
	twice    float64 // … and twice
	pairs    float64 // how often two commands had the same key
}

// count counts a key.
func (c *tally) count(uses int) {
	c.distinct++
	c.pairs += float64(uses) * float64(uses-1) / 2
	switch uses {
	case 1:
		c.once++
	case 2:
		c.twice++
	}
}

const hole = "\x00"

// keysMax is how many keys are counted. Beyond it, those are forgotten that were used least.
const keysMax = 1 << 19

// patternsMax is how many patterns are told apart. Further keys count by their beginning, and at last as one pattern.
const patternsMax = 2000

func isMonitor(line []byte) bool {
	if len(line) < 20 || line[0] < '0' || line[0] > '9' {
		return false
	}
	space := bytes.IndexByte(line[:min(len(line), 24)], ' ')
	return space > 0 && len(line) > space+1 && line[space+1] == '[' && bytes.Contains(line[:min(len(line), 300)], []byte(`] "`))
}

func isCommandTable(line []byte) bool {
	if len(line) > 500 || bytes.IndexByte(line, ',') < 0 || !bytes.Contains(bytes.ToLower(line), []byte("command")) {
		return false
	}
	_, err := recording.NewParser(line)
	return err == nil
}

// recordedLine reads a line of MONITOR, or of a CSV file of commands, whose first line names the columns.
func (r *reader) recordedLine(line []byte) error {
	t, _ := r.state.(*Traffic)
	if t == nil && isMonitor(line) {
		t = r.traffic
	}
	if t == nil {
		t = &Traffic{where: r.place, calls: map[string]int{}, scripted: map[string]int{}, keys: map[string]*keyUse{},
			patterns: map[string]*pattern{}}
		r.state = t
		r.Recordings = append(r.Recordings, t)
		if !isMonitor(line) {
			t.parser, _ = recording.NewParser(bytes.Clone(line)) // which was tried before
			return nil
		}
		t.parser, _ = recording.NewParser(nil)
		r.traffic = t
	}
	t.add(line, r.line)
	return nil
}

// add counts a line.
func (t *Traffic) add(line []byte, number int) {
	l, ok, err := t.parser.Parse(line)
	switch {
	case err != nil:
		t.spoil(number, 1)
		return
	case !ok || !l.Script && len(l.Keys) == 0:
		return
	case l.Script:
		t.scripted[l.Name]++
		return
	}
	if t.commands == 0 || l.At < t.first {
		t.first = l.At
	}
	const together = 20 * time.Microsecond // no client sends its next command as soon as that after an answer
	pipelined := (l.At-t.previous).Abs() < together && len(l.Client) > 0 && bytes.Equal(l.Client, t.client)
	if !pipelined {
		t.client = append(t.client[:0], l.Client...)
	}
	t.last, t.previous = max(t.last, l.At), l.At
	t.commands++
	t.calls[l.Name]++
	slot := slots.Of(string(l.Keys[0]))
	t.slots[slot]++
	k := t.keys[string(l.Keys[0])]
	if k == nil {
		name := string(l.Keys[0])
		k = &keyUse{pattern: t.patternOf(name)}
		if len(t.keys) >= keysMax {
			t.forget(keysMax / 2)
		}
		t.keys[name] = k
	}
	k.count++
	if l.Command.Writes() {
		t.written[slot]++
		k.writes++
	}
	u := k.uses[l.Name]
	if u == nil {
		u = &use{}
		k.uses[strings.Clone(l.Name)] = u
	}
	if u.calls++; pipelined && t.use == u {
		u.behind++
	}
	t.use = u
	u.keys += len(l.Keys)
	u.bytes += l.Value
	if l.Life > 0 && l.Life < math.MaxInt64 { // which is PERSIST
		u.lives++
		u.life += l.Life.Seconds()
	}
	if len(l.Keys) > 1 && u.inside == 0 {
		u.inside = 1 + difference(string(l.Keys[0]), string(l.Keys[1]))
	}
}

// spoil counts lines that make no sense.
func (t *Traffic) spoil(first, lines int) { t.line, t.spoiled = cmp.Or(t.line, first), t.spoiled+lines }

// forget drops the keys that were used least, which say least, until at most so many are left.
func (t *Traffic) forget(most int) {
	for uses := 1; len(t.keys) > most; uses *= 2 {
		for name, k := range t.keys {
			if k.count <= uses {
				k.forgotten.count(k.count)
				delete(t.keys, name)
			}
		}
	}
}

// dropWrites leaves only what a replica did for clients: its writes are those of its primary.
func (t *Traffic) dropWrites() {
	for name := range t.calls {
		if commandOf(name).Writes() {
			t.commands -= t.calls[name]
			delete(t.calls, name)
		}
	}
	for slot := range t.slots {
		t.slots[slot] -= t.written[slot]
	}
	for name, k := range t.keys {
		if k.count -= k.writes; k.count == 0 {
			delete(t.keys, name)
		}
	}
	for _, p := range t.patterns {
		maps.DeleteFunc(p.uses, func(name string, _ *use) bool { return commandOf(name).Writes() })
	}
}

// span returns how long the recording is.
func (t *Traffic) span() float64 { return max((t.last - t.first).Seconds(), 1e-3) }

// patternOf returns the pattern of a key, and notes what varies.
func (t *Traffic) patternOf(key string) *pattern {
	shape, values := shapeOf(key)
	for i, prefix := range []string{key[:cmp.Or(strings.IndexByte(key, '}')+1, strings.IndexByte(key, ':')+1)], "key:"} {
		if len(t.patterns) >= (i+1)*patternsMax && t.patterns[shape] == nil {
			shape, values = quote.Comment(prefix)+hole, []string{"x" + strconv.Itoa(t.commands)}
		}
	}
	p := t.patterns[shape]
	if p == nil {
		p = &pattern{shape: shape, first: values, varies: make([]bool, len(values)), most: make([]float64, len(values)),
			width: make([]int, len(values)), uses: map[string]*use{}}
		for i, v := range values {
			p.width[i] = len(v)
		}
		t.patterns[shape] = p
	}
	for i, v := range values {
		p.varies[i] = p.varies[i] || v != p.first[i]
		n, err := strconv.ParseUint(v, 10, 53)
		if err != nil {
			n = 1 << 53
		}
		p.most[i] = max(p.most[i], float64(n))
		if p.width[i] != len(v) {
			p.width[i] = -1
		}
	}
	return p
}

// shapeOf returns a key with a hole for each number and each id in it, and what stands there.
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
			b.WriteString(hole)
			values = append(values, key[i:end])
		default: // letters, and maybe a number behind them
			letters := strings.TrimRight(key[i:end], "0123456789")
			b.WriteString(letters)
			if number := key[i+len(letters) : end]; number != "" {
				b.WriteString(hole)
				values = append(values, number)
			}
		}
		i = end
	}
	return b.String(), values
}

// tokenEnd returns where the word ends that begins at i, and whether it is a number or an id: a UUID, or letters and
// digits mixed.
func tokenEnd(key string, i int) (end int, id bool) {
	if key[i] == hole[0] || key[i] == word[0] { // of a binary id
		return i + 1, true
	}
	const uuid = 36
	if len(key) >= i+uuid && strings.Count(key[i:i+uuid], "-") == 4 && key[i+8] == '-' && key[i+23] == '-' &&
		strings.Trim(key[i:i+uuid], "0123456789abcdefABCDEF-") == "" {
		return i + uuid, true
	}
	digits, letters, mixed := 0, 0, false
	for end = i; end < len(key); end++ {
		c := key[end]
		switch {
		case '0' <= c && c <= '9':
			digits++
		case 'a' <= c|0x20 && c|0x20 <= 'z', c >= 0x80:
			mixed = mixed || digits > 0
			letters++
		default:
			return end, letters == 0 || mixed && end-i >= 6
		}
	}
	return end, letters == 0 || mixed && end-i >= 6
}

// difference returns the first hole in which two keys differ; the number of holes if it is the text around them.
func difference(a, b string) int {
	shape, first := shapeOf(a)
	other, second := shapeOf(b)
	for i := range first {
		if shape == other && first[i] != second[i] {
			return i
		}
	}
	return len(first)
}
