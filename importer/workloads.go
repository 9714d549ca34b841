package importer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Workload is offered load as a scenario describes it, and where that is from.
type Workload struct {
	Name       string
	Keys       []string // one pattern, or names if Count is 1 and there are no fields and tags
	Count      int      // of %d
	Fields     int      // of %f; 0: there is none
	Tags       int      // of %t; 0: there is none
	Popularity string
	Calls      map[string]float64 // a second, by name of the command
	Size       int                // keys of each command; above 1 it is a batch
	Pipeline   int                // commands that a client sends together; 0: one
	Value      int                // bytes; 0: unknown
	Whole      []string           // commands that read a large collection as a whole
	Elements   int                // of a collection that commands read as a whole; 0: it is none, or small
	Type       string             // of it
	TTL        time.Duration
	Source     string
}

// Rate returns how many commands clients send in a second.
func (w *Workload) Rate() float64 { return sum(w.Calls) }

// operations returns how often in a second they send some.
func (w *Workload) operations() float64 { return w.Rate() / float64(max(1, w.Pipeline)) }

// part returns a workload with a share of the calls.
func (w Workload) part(share float64) Workload {
	calls := map[string]float64{}
	for name, rate := range w.Calls {
		calls[name] = share * rate
	}
	w.Calls = calls
	return w
}

// runsAs returns the command of the simulator that stands for one of Redis, which takes usec to run. Collections do not
// grow or shrink here, and only long reads count as those of a whole collection.
func runsAs(c wire.Command, usec float64) wire.Command {
	const long = 100
	switch {
	case c == wire.HGETALL && usec < long:
		return wire.HGET
	case c == wire.LPUSH:
		return wire.HSET
	case c == wire.LPOP:
		return wire.HDEL
	}
	return c
}

// Workloads returns the offered load: by the recordings if there are some, else by the commands of each node and what
// tools say of hot keys.
func (e *Evidence) Workloads() []Workload {
	if len(e.Recordings) == 0 {
		return e.guess()
	}
	families, covered, total := e.families(), e.covered(), 0.0
	for _, f := range families {
		seen := 1.0
		if covered < 0.999 && f.spread() {
			seen = covered
		}
		for _, name := range slices.Sorted(maps.Keys(f.uses)) {
			u := f.uses[name]
			u.rate /= seen
			f.uses[name] = u
			f.rate += u.rate
		}
		total += f.rate
	}
	slices.SortFunc(families, func(a, b *family) int {
		return cmp.Or(cmp.Compare(b.rate, a.rate), strings.Compare(a.shape, b.shape))
	})
	const most = 24 // a scenario has 32 at most, and nobody reads as many
	var all []Workload
	for _, f := range families[:min(most, len(families))] {
		all = append(all, f.workloads(total, len(e.Primaries()))...)
	}
	if unseen := e.unseenReads(); len(unseen) > 0 {
		all = append(all, Workload{Keys: []string{"key:%d"}, Count: 100_000, Calls: unseen, Size: 1,
			Source: "INFO of replicas; nobody says which keys"})
	}
	for i, w := range all {
		if key := w.Keys[0]; !utf8.ValidString(key) {
			slot := int(slots.Of(key))
			all[i].Keys = []string{keyIn("binary-key", func(s int) bool { return s == slot })}
			all[i].Source += "; the key is binary, and this one has the same slot"
		}
	}
	e.collections(all)
	e.readSizes(all)
	name(all)
	return all
}

// unseenReads returns the reads, by command, of replicas of which there is no recording.
func (e *Evidence) unseenReads() map[string]float64 {
	unseen := map[string]float64{}
	for _, n := range e.Nodes {
		recorded := func(t *Traffic) bool { return t.node == n }
		if !n.Replica || n.Load == nil || slices.ContainsFunc(e.Recordings, recorded) {
			continue
		}
		for name, c := range n.Load.Calls {
			if !commandOf(name).Writes() {
				unseen[name] += c.Calls
			}
		}
	}
	return unseen
}

// covered returns the share of the slots whose primaries have been recorded, or of which nobody knows the primary.
func (e *Evidence) covered() float64 {
	owners, missing := e.Owners(), 0
	var seen [slots.Count + 1]int
	commands := 0
	for _, t := range e.Recordings {
		commands += t.commands
		for slot, n := range t.slots {
			seen[min(int(owners[slot]), slots.Count)] += int(n)
		}
	}
	for i, n := range e.Primaries() {
		if seen[i]*1000 <= commands { // redirected clients may have asked for some of its keys
			missing += n.owned()
		}
	}
	return max(float64(slots.Count-missing), 1) / slots.Count
}

// collections finds out which keys are large collections that commands read as a whole. Each such command blocks its
// node, however quick others of its name are.
func (e *Evidence) collections(all []Workload) {
	const large = 1000 // elements
	for i := range all {
		w := &all[i]
		for kind, c := range e.Types {
			if len(w.Keys) != 1 || w.Keys[0] != c.Biggest || kind == "string" || c.Most < large {
				continue
			}
			for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
				if e.readsWhole(name, w.Calls[name]) {
					w.Whole, w.Elements, w.Type = append(w.Whole, name), int(c.Most), kind
				}
			}
		}
	}
}

// readSizes sets how large the values are that nobody wrote while it was recorded. Their replies are what nodes sent
// beside others. If there are large collections, it is those whose elements matter, and if there are small ones, nobody
// knows how much of it is for them.
func (e *Evidence) readSizes(all []Workload) {
	const header, typical, written = 7, 100, 5 // bytes; the last is the answer to a write
	sent, values, elements, small := 0.0, 0.0, 0.0, false
	var unknown []*Workload
	for _, n := range e.Primaries() {
		if n.Load != nil {
			sent += n.Load.Out
		}
	}
	for i := range all {
		w := &all[i]
		if c := e.Types["string"]; c != nil && w.isNamed() && w.Keys[0] == c.Biggest {
			w.Value = int(c.Most)
		}
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			as, keys := commandOf(name), w.Calls[name]*float64(w.Size)
			switch {
			case slices.Contains(w.Whole, name):
				elements += keys * float64(w.Elements)
			case as.Writes():
				sent -= w.Calls[name] * written
			case w.Value == 0 && (as == wire.GET || as == wire.MGET):
				values += keys
				unknown = append(unknown, w)
			default:
				small = small || as == wire.HGETALL
				sent -= keys * float64(cmp.Or(w.Value, typical)+header)
			}
		}
	}
	if elements > 0 {
		sent -= values * (typical + header)
	}
	for i := range all {
		if w := &all[i]; w.Elements > 0 && w.Value == 0 {
			w.Value = int(max(1, sent/elements-header))
		}
	}
	if elements == 0 && !small && sent > 0 {
		for _, w := range unknown {
			w.Value = int(max(1, sent/values-header))
		}
	}
}

// readsWhole reports whether a command, called so often in a second for a large collection, reads all its elements.
// With some it depends on their arguments, so their time tells.
func (e *Evidence) readsWhole(name string, calls float64) bool {
	const long = 100 // microseconds
	switch name {
	case "hgetall", "hkeys", "hvals", "smembers":
		return true
	case "lrange", "zrange", "zrevrange", "zrangebyscore", "zrevrangebyscore":
		return e.typical(name) > 0 && e.longest(name, calls) > long
	}
	return false
}

// sum adds up the values, in the order of their names: a sum of floats depends on it.
func sum(of map[string]float64) (all float64) {
	for _, name := range slices.Sorted(maps.Keys(of)) {
		all += of[name]
	}
	return all
}

// name names workloads after the words in their keys.
func name(all []Workload) {
	taken := map[string]bool{}
	for i := range all {
		w := &all[i]
		words := strings.FieldsFunc(strings.NewReplacer("%d", " ", "%t", " ", "%f", " ").Replace(w.Keys[0]), func(r rune) bool {
			return !(r < 128 && isWordByte(byte(r)))
		})
		base := strings.Join(words[:min(3, len(words))], "-")
		if len(base) > 40 {
			base = base[:40]
		}
		if base = cmp.Or(base, "keys"); w.Size > 1 || w.Pipeline > 1 {
			for command := range w.Calls {
				base += "-" + command
			}
		}
		w.Name = base
		for n := 2; taken[w.Name]; n++ {
			w.Name = fmt.Sprintf("%s-%d", base, n)
		}
		taken[w.Name] = true
	}
}

// isNamed reports whether the keys are names, and no pattern.
func (w *Workload) isNamed() bool { return w.Count == 1 && w.Tags == 0 && w.Fields == 0 }

// isCounter reports whether a workload only increments one key.
func (w *Workload) isCounter() bool {
	for name := range w.Calls {
		if commandOf(name) != wire.INCR {
			return false
		}
	}
	return len(w.Keys) == 1 && w.isNamed() && max(w.Size, w.Pipeline) == 1
}
