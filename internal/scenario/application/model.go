package application

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/scenario/compiler"
	"hotslot/result"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/keypattern"
)

// A Model scales the recording of a test to production.
type Model struct {
	*Summary
	Server
	Requests    float64                      // that the test makes
	RequestRate float64                      // requests per second in production
	ValueSize   int64                        // bytes of a value whose size is neither recorded nor declared
	Sizes       map[string]workloads.Pattern // by pattern; those that are missing are guessed
	Aliases     map[string]string            // by pattern, another one whose key names to simulate
	Splits      bool                         // the clients split commands such as MGET by slot
}

// guessedKeys is the size of an undeclared pattern: too many keys to be hot, and too few to fill a node.
const guessedKeys = 10_000

// maxBuckets is the most keys that a pattern can declare and still be one key at a time. More mean that its IDs only
// look like times.
const maxBuckets = 5000

// sizeOf returns the size of p in production, with no unknown values. A guess never makes a slot look full.
func (m *Model) sizeOf(p *Pattern) workloads.Pattern {
	size, isDeclared := m.Sizes[p.Pattern]
	size.Elements, size.ValueSize = m.Sizes[p.parent].Elements, m.Sizes[p.parent].ValueSize
	switch {
	case p.isOneKey() && size.Count <= maxBuckets:
		size.Count = 1
	case isDeclared:
	case p.hasConstantTag() || len(p.parts) < keypattern.Many:
		size.Count = len(p.Keys)
	default:
		size.Count = max(guessedKeys, len(p.Keys))
	}
	size.Count = max(1, size.Count)
	if keypattern.HasVariableTag(p.Pattern) {
		size.Tags = min(size.Count, cmp.Or(size.Tags, max(1, size.Count*len(p.parts)/len(p.Keys))))
	}
	if p.collection != "" {
		size.Elements = cmp.Or(size.Elements, p.elements, 1)
	}
	size.ValueSize = cmp.Or(p.valueBytes, size.ValueSize, m.ValueSize)
	return size
}

func (p *Pattern) isOneKey() bool {
	return keypattern.IsConstant(p.Pattern) || len(p.parts) == 1 && p.IsSeries()
}

func (p *Pattern) hasConstantTag() bool {
	tag, tagged := slots.Tag(p.Pattern)
	return tagged && keypattern.IsConstant(tag)
}

// rejectsKeys reports whether c fails in production, because the given keys of it are in several slots.
func (m *Model) rejectsKeys(c command, keys []string) bool {
	command, isKnown := wire.ParseCommand(c.Name) // A client library does not split the substitute of a command.
	isSplit := m.Splits && isKnown && command.IsSplittable()
	return m.HasSlots && !isSplit && compiler.CrossesSlots(keys)
}

// lookUp implements [compiler.Catalog].
func (m *Model) lookUp(key string) (string, workloads.Pattern) {
	p := m.patternOf[key]
	return p.Pattern, m.sizeOf(p)
}

// Describe returns the totals of the test, at the sizes of production. It leaves the fields that come from the
// scenario to the caller.
func (m *Model) Describe() result.Traffic {
	t := result.Traffic{Keyless: map[string]int{}, Unsimulated: map[string]int{}, Flushes: map[string]int{}}
	t.StartFlushes = map[string]int{}
	t.Patterns = make([]result.KeyPattern, len(m.Patterns))
	described := map[*Pattern]*result.KeyPattern{}
	for i, p := range m.Patterns {
		t.Patterns[i] = m.describePattern(p)
		described[p] = &t.Patterns[i]
	}
	byPlace := map[string]int{} // commands, by the name of a busiest key or tag
	placeOf := m.busiestPlaces()
	m.describeRejections(&t, described)
	t.Startup, t.StartupCandidates = slices.Clone(m.startup), m.startupCandidates()
	t.Connections, t.ShortConnections = m.connections()
	m.describeFlushes(&t, t.ShortConnections > 0)
	t.ShortConnections += m.keylessConnections()
	for _, c := range m.all {
		if !c.isStartup {
			t.RoundTrips += c.RoundTrips
		}
	}
	for i, c := range m.commands {
		name := reportedName(c.Name)
		if i > 0 && c.Name == m.commands[i-1].Name && slices.Equal(c.Keys, m.commands[i-1].Keys) {
			t.Repeats++
		}
		switch {
		case c.Command == wire.EXEC:
			continue
		case c.Flushes() || c.Unsimulated && m.rejection(c.Call) != "": // Both are reported above.
		case c.Unsimulated:
			t.Unsimulated[name]++
		case c.Keys == nil:
			t.Keyless[name]++
		default:
			d := described[m.patternOf[compiler.Anchor(c.Call, c.script, m.lookUp)]]
			d.Commands[name] = d.Commands[name].Plus(result.Usage{RoundTrips: float64(c.RoundTrips)})
		}
		t.Commands++
		places := map[string]bool{}
		for _, key := range c.usedKeys() {
			places[placeOf[key]] = true
		}
		for place := range places {
			byPlace[place]++
		}
	}
	for p, d := range described {
		d.Busiest = byPlace[placeOf[p.parts[0].Keys[0].Name]]
	}
	return t
}

// describeRejections lists the commands that production rejects, even if they are sent only at start-up.
func (m *Model) describeRejections(t *result.Traffic, described map[*Pattern]*result.KeyPattern) {
	add := func(names *[]string, name string) {
		if name != "" && !slices.Contains(*names, name) {
			*names = append(*names, name)
		}
	}
	for _, c := range m.all {
		keys := slices.Concat(c.Keys, c.usedKeys())
		if patterns := m.patternsOf(keys); patterns != nil && m.rejectsKeys(c, keys) {
			add(&described[patterns[0]].CrossSlot, reportedName(c.Name))
		}
		add(&t.Rejected, m.rejection(c.Call))
		for _, call := range c.script {
			add(&t.Rejected, m.rejection(call))
		}
	}
}

// busiestPlaces names the hash tag or the series of each key that is in the busiest slot of its pattern.
func (m *Model) busiestPlaces() map[string]string {
	placeOf := map[string]string{}
	for _, p := range m.Patterns {
		keys := p.parts[0].Keys
		if p.hasConstantTag() {
			keys = p.Keys
		}
		for _, k := range keys {
			placeOf[k.Name] = k.Series
			if tag, tagged := slots.Tag(k.Series); tagged {
				placeOf[k.Name] = tag
			}
		}
	}
	return placeOf
}

func (m *Model) describePattern(p *Pattern) result.KeyPattern {
	size := m.sizeOf(p)
	_, isDeclared := m.Sizes[p.Pattern]
	d := result.KeyPattern{
		Name:           p.Pattern,
		Keys:           int64(size.Count),
		Guessed:        !isDeclared && !p.isOneKey(),
		RecordedKeys:   len(p.Keys),
		Spread:         int64(cmp.Or(size.Tags, size.Count)),
		RecordedSpread: len(p.parts),
		Type:           p.collection,
		TTL:            p.ttl.Seconds(),
		Growth:         p.Growth,
		Commands:       map[string]result.Usage{},
	}
	if p.hasConstantTag() {
		d.Tag, _ = slots.Tag(p.Pattern)
		d.Spread, d.RecordedSpread = 1, 1
	}
	for _, c := range p.calls {
		own := slices.DeleteFunc(slices.Clone(c.Keys), func(key string) bool { return m.patternOf[key] != p })
		name := strings.ToUpper(c.Name)
		d.Commands[name] = d.Commands[name].Plus(compiler.UsageOf(c, len(own), size))
	}
	return d
}
