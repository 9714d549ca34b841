package application

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/keypattern"
	"hotslot/workloads/recording"
)

// A Workload is a [workload.NAME] table of a scenario.
type Workload struct {
	Name    string // unique within the model
	Pattern string // empty if the workload stands for several patterns or none
	Table
}

// A Table is a TOML table whose settings keep their order.
type Table []Setting

// A Setting has a Value of type bool, int64, float64, string, []string or [Table].
type Setting struct {
	Key   string
	Value any
}

func (t *Table) set(key string, value any) { *t = append(*t, Setting{key, value}) }

// SampleKeys is the number of keys to which a pattern's workloads can be sampled.
const SampleKeys = 50_000

// A family holds the commands of the workloads that share their keys.
type family struct {
	pattern *Pattern
	size    workloads.Pattern
	flows   map[string][]command // by the name of a script or a batch, which needs its own workload, or else ""
	work    float64
}

// Workloads returns a workload for the commands on each pattern, and others for its scripts and batches. The commands
// keep their recorded proportions, but arrive independently. To stay within limit, which should be at least 3,
// the patterns with the least work share the workload "other".
func (m *Model) Workloads(limit int) (all []Workload) {
	families, rejected, keyless := m.families()
	if rejected != nil {
		all = append(all, Workload{Name: "cross-slot", Table: Table{
			{"kind", string(workloads.KindBatch)}, {"keys", "cross-slot:%d"}, {"count", int64(100)},
			{"command", "mget"}, {"size", int64(2)}, {"split", "none"}, {"rate", m.rateOf(rejected)}}})
	}
	room := limit - len(all) - 1
	var minor []*family
	for _, f := range slices.SortedStableFunc(slices.Values(families), func(a, b *family) int {
		return cmp.Compare(b.work, a.work)
	}) {
		if len(f.flows) > room {
			minor = append(minor, f)
		} else {
			room -= len(f.flows)
		}
	}
	if minor != nil || keyless != nil {
		all = append(all, m.otherWorkload(minor, keyless))
	}
	for _, f := range families {
		if slices.Contains(minor, f) {
			continue
		}
		for _, flow := range slices.Sorted(maps.Keys(f.flows)) {
			name := nameOf(f.pattern.Pattern)
			if flow != "" {
				name += "-" + nameOf(flow)
			}
			all = append(all, Workload{unique(name, all), f.pattern.Pattern, m.tableOf(f, flow)})
		}
	}
	return all
}

// families assigns each command to the pattern on which it does the most work. It also returns the commands that
// a cluster rejects, and those without keys.
func (m *Model) families() (all []*family, rejected, keyless []command) {
	byPattern := map[*Pattern]*family{}
	for _, p := range m.Patterns {
		byPattern[p] = &family{pattern: p, size: m.sizeOf(p), flows: map[string][]command{}}
	}
	for _, c := range m.commands {
		switch {
		case c.Unsimulated:
		case c.Keys == nil:
			keyless = append(keyless, c)
		case m.HasSlots && crossesSlots(c.Keys) && !m.splits(c):
			rejected = append(rejected, c)
		default:
			f, flow := byPattern[m.anchorOf(c)], ""
			if c.Command.IsLua() || len(c.Keys) > 1 && f.size.Count > 1 && isSplittable(c.Name) {
				flow = simulatedName(c.Call)
			}
			if c.Command.IsLua() && c.Command.Writes() {
				flow = "evalsha" // Clients send EVAL once to load a script.
			}
			f.flows[flow] = append(f.flows[flow], c)
			for _, call := range c.executed() {
				f.work += usageOf(call, len(call.Keys), f.size).Work()
			}
		}
	}
	for _, p := range m.Patterns {
		f := byPattern[p]
		if _, isDeclared := m.Sizes[p.Pattern]; isDeclared && len(f.flows) == 0 {
			f.flows[""] = nil // Its keys still take memory.
		}
		if len(f.flows) > 0 {
			all = append(all, f)
		}
	}
	return all, rejected, keyless
}

// simulatedName returns the name by which a scenario refers to the command that is simulated for c.
func simulatedName(c recording.Call) string {
	if c.Command.IsCustom() {
		return c.Name
	}
	return strings.ToLower(c.Command.String())
}

var nonWord = regexp.MustCompile(`[^A-Za-z0-9]+`)

// nameOf returns a name that consists of the words in pattern. It leaves out IDs, which differ between recordings.
func nameOf(pattern string) string {
	const maxWords = 5
	words := strings.Fields(nonWord.ReplaceAllString(pattern, " "))
	words = slices.DeleteFunc(words, keypattern.LooksLikeID)
	return cmp.Or(strings.Join(words[max(0, len(words)-maxWords):], "-"), "keys")
}

func unique(base string, taken []Workload) string {
	name := base
	for n := 2; slices.ContainsFunc(taken, func(w Workload) bool { return w.Name == name }); n++ {
		name = fmt.Sprint(base, "-", n)
	}
	return name
}

func (m *Model) rateOf(commands []command) string {
	rate := m.RequestRate * float64(len(commands)) / m.Requests
	return strconv.FormatFloat(text.Round(rate, 4), 'f', -1, 64) + "/s"
}

// otherWorkload returns one workload with the commands and the amount of data of several families.
func (m *Model) otherWorkload(families []*family, commands []command) Workload {
	count, bytes := 0.0, 0.0
	var size mean
	for _, f := range families {
		count += float64(f.size.Count)
		bytes += float64(float64(f.size.Count) * float64(f.size.ValueSize*int64(max(1, f.size.Elements))))
		for _, flow := range f.flows {
			commands = append(commands, flow...)
			size.add(f.size.ValueSize*int64(len(flow)), int64(len(flow)))
		}
	}
	count = max(count, 100) // A command without keys goes to the node of a random key.
	return Workload{Name: "other", Table: Table{
		{"kind", string(workloads.KindKeys)}, {"keys", "other:%d"}, {"count", int64(count)},
		{"value_size", min(size.value(), int64(bytes/count))}, {"stored_size", int64(bytes / count)},
		{"mix", mixOf(commands)}, {"rate", m.rateOf(commands)}}}
}

// batchSize returns the mean number of keys in the commands of a flow, or 1 if they are not simulated as a batch.
func (f *family) batchSize(flow string) int {
	if !isSplittable(flow) {
		return 1
	}
	var keys mean
	for _, c := range f.flows[flow] {
		keys.add(int64(len(c.Keys)), 1)
	}
	return min(int(keys.value()), f.size.Count, SampleKeys)
}

// tableOf returns the settings of the workload for one flow of f.
func (m *Model) tableOf(f *family, flow string) Table {
	commands, size := f.flows[flow], f.batchSize(flow)
	kind := workloads.KindKeys
	if size > 1 {
		kind = workloads.KindBatch
	}
	keys, hasTags := m.keysOf(f)
	t := append(Table{{"kind", string(kind)}}, keys...)
	var executed []wire.Command
	switch {
	case commands == nil:
	case size > 1:
		t.set("command", flow)
		t.set("size", int64(size))
		if hasTags && !slices.ContainsFunc(commands, func(c command) bool { return crossesSlots(c.Keys) }) {
			t.set("same_slot", true)
		}
	case flow != "":
		t.set("mix", Table{{flow, 1.0}})
		var script []string
		if script, executed = m.scriptOf(f, commands); script != nil {
			t.set("script", script)
		}
	default:
		t.set("mix", mixOf(commands))
		if counts := countsOf(commands, f.size); counts != nil {
			t.set("counts", counts)
		}
		for _, c := range commands {
			executed = append(executed, c.Command)
		}
	}
	if f.pattern.ttl > 0 && slices.ContainsFunc(executed, wire.Command.SetsTTL) {
		t.set("ttl", min(f.pattern.ttl, schema.MaxDuration).String())
	}
	t.set("rate", m.rateOf(commands))
	if clump := clumpOf(commands); clump > 1 {
		t.set("clump", clump)
	}
	return t
}

// keysOf returns the settings that all workloads of f have in common, and whether keys share hash tags in them.
func (m *Model) keysOf(f *family) (t Table, hasTags bool) {
	pattern := f.pattern.Narrow(cmp.Or(m.Aliases[f.pattern.Pattern], f.pattern.Pattern))
	keys := strings.ReplaceAll(strings.ToValidUTF8(pattern, "?"), "%", "%%")
	if !keypattern.IsConstant(pattern) {
		keys = keypattern.Numbered(keys)
	}
	perTag := 1
	for flow := range f.flows {
		perTag = max(perTag, f.batchSize(flow))
	}
	// Many tags cover the slots about as evenly as a tag for each key does.
	simulated := min(f.size.Count, SampleKeys)
	hasTags = f.size.Tags > 0 && (f.size.Tags < simulated || perTag > 1)
	if hasTags {
		t.set("keys", strings.Replace(keys, "%d", "%t", 1)+":%d")
		t.set("tags", Table{{"count", int64(min(f.size.Tags, simulated/perTag))}})
	} else {
		t.set("keys", keys)
	}
	if f.size.Count > 1 {
		t.set("count", int64(f.size.Count))
	}
	if f.size.Elements > 0 {
		t.set("type", cmp.Or(f.pattern.collection, "hash"))
		t.set("elements", int64(f.size.Elements))
		t.set("grows", false) // Pushes and trims go to unrelated keys, so the lengths would drift.
	}
	t.set("value_size", f.size.ValueSize)
	return t, hasTags
}

// mixOf returns the share of each command in millionths, rounded so that they add up to 1.
func mixOf(commands []command) (mix Table) {
	if commands == nil {
		return Table{{"get", 1.0}}
	}
	const whole = 1_000_000
	calls := map[string]int{}
	for _, c := range commands {
		calls[simulatedName(c.Call)]++
	}
	sum := 0
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		share := (sum+calls[name])*whole/len(commands) - sum*whole/len(commands)
		mix.set(name, float64(share)/whole)
		sum += calls[name]
	}
	return mix
}

// countOf returns the value of the counts setting for c, or 0 if it needs none.
func countOf(c recording.Call, size workloads.Pattern) int64 {
	switch {
	case !c.Command.TakesCount():
		return 0
	case c.Command.Complexity() == wire.Trimming:
		return int64(min(workloads.MaxCount, cmp.Or(lengthLimit(c), size.Elements)))
	}
	return int64(min(workloads.MaxCount, elementsOf(c, size)))
}

// countsOf returns the mean count of each command, unless that is its default.
func countsOf(commands []command, size workloads.Pattern) (counts Table) {
	means, defaults := map[string]mean{}, map[string]int64{}
	for _, c := range commands {
		name := simulatedName(c.Call)
		count := means[name]
		count.add(countOf(c.Call, size), 1)
		means[name], defaults[name] = count, int64(c.Command.Count(0))
	}
	for _, name := range slices.Sorted(maps.Keys(means)) {
		if n := means[name].value(); n > 0 && n != defaults[name] {
			counts.set(name, n)
		}
	}
	return counts
}

// clumpOf returns the number of commands for each round trip, rounded down.
func clumpOf(commands []command) int64 {
	const maxClump = 4096
	trips := 0
	for i, c := range commands {
		// A command that follows those of another flow in a pipeline starts a new clump.
		if i == 0 || c.trip != commands[i-1].trip {
			trips++
		}
	}
	return int64(min(maxClump, len(commands)/max(1, trips)))
}

// scriptOf returns the entries of the script setting for the average of the given scripts, and their commands.
func (m *Model) scriptOf(f *family, scripts []command) (entries []string, executed []wire.Command) {
	type step struct {
		wire.Command
		name    string
		isOther bool
	}
	var steps []step
	calls, counts := map[step]int{}, map[step]mean{}
	for _, script := range scripts {
		for _, c := range script.script {
			if !workloads.IsScriptable(c.Command) {
				continue
			}
			p := m.patternOf[c.Keys[0]]
			// Deleting a key that no command would fill again would drain the pattern.
			s := step{c.Command, simulatedName(c), p != f.pattern || c.Command.Deletes()}
			if calls[s] == 0 {
				steps = append(steps, s)
			}
			calls[s]++
			count := counts[s]
			count.add(countOf(c, m.sizeOf(p)), 1)
			counts[s] = count
		}
	}
	remainder := 0.0 // carried over, so that the total is right
	for _, s := range steps {
		entry := s.name
		if n := counts[s].value(); n > 0 && n != int64(s.Count(0)) {
			entry += fmt.Sprint(" ", n)
		}
		if s.isOther {
			entry += workloads.OnOtherKey
		}
		remainder += float64(calls[s]) / float64(len(scripts))
		for range int(math.Round(remainder)) {
			entries, executed = append(entries, entry), append(executed, s.Command)
			remainder--
		}
	}
	return entries, executed
}
