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

// long is how many microseconds a command takes at least that reads a large collection.
const long = 100

// runsAs returns the command of the simulator that stands for one of Redis, which takes usec to run. Collections do not
// grow or shrink here, and only long reads count as those of a whole collection.
func runsAs(c wire.Command, usec float64) wire.Command {
	switch {
	case c == wire.HGETALL && usec < long:
		return wire.HGET
	case c == wire.LPUSH || c == wire.LPOP || c == wire.HDEL:
		return wire.HSET
	}
	return c
}

// add adds a multiple of some calls to those of a workload.
func (w *Workload) add(calls map[string]float64, times float64) {
	for name, rate := range calls {
		if w.Calls[name] += times * rate; w.Calls[name] < 1e-9 {
			delete(w.Calls, name)
		}
	}
}

// slot returns the slot of all keys; -1 if they have several.
func (w *Workload) slot() int {
	if tag, tagged := slots.Tag(w.Keys[0]); len(w.Keys) == 1 && (w.isNamed() || tagged && !strings.Contains(tag, "%")) {
		return int(slots.Of(w.Keys[0]))
	}
	return -1
}

// Workloads returns the offered load: by the recordings if there are some, else by the commands of each node and what
// tools say of hot keys.
func (e *Evidence) Workloads() (all []Workload) {
	rest := e.anyKeys()
	if len(e.Recordings) > 0 {
		all = e.recorded(&rest)
	} else {
		all = e.guess(&rest)
	}
	for _, n := range e.Nodes {
		if n.Replica {
			rest.add(e.unrecorded(n).Calls, 1)
		}
	}
	e.collections(all)
	if all = largest(all, &rest); rest.Rate() > 0 {
		all = append(all, rest)
	}
	if len(all) == 0 {
		rest.Calls, rest.Source = e.shares(1000), unknownLoad
		all = append(all, rest)
	}
	e.readSizes(all)
	for i := range all {
		all[i].replaceBinary()
	}
	name(all)
	return all
}

// recorded returns the workloads of the recordings, and adds to rest what only INFO has counted.
func (e *Evidence) recorded(rest *Workload) (all []Workload) {
	families, covered, total := e.families(), e.covered(), 0.0
	for _, f := range families {
		if f.covered = 1; covered < 0.999 && f.spread() {
			f.covered = covered
		}
		for _, name := range slices.Sorted(maps.Keys(f.uses)) {
			u := f.uses[name]
			u.rate /= f.covered
			f.uses[name] = u
			f.rate += u.rate
		}
		total += f.rate
	}
	slices.SortStableFunc(families, func(a, b *family) int { return cmp.Compare(b.rate, a.rate) })
	for _, f := range families {
		all = append(all, f.workloads(total, len(e.Primaries()))...)
	}
	for _, n := range e.Primaries() {
		if n.Load != nil && !n.Load.Since {
			w := e.unrecorded(n)
			all = append(all, e.takeSlow(n, &w)...)
			if w.Rate() > excess*n.Load.Rate() && n.owned() > 0 {
				w.Keys, w.Source, _ = e.busyKeys(n)
				all = append(all, w)
			} else {
				rest.add(w.Calls, 1)
			}
		}
	}
	return all
}

// largest returns the workloads that matter, and adds the calls of the others to rest. So the scenario stays short, and
// has no key that was used once, such as the token of a session.
func largest(all []Workload, rest *Workload) []Workload {
	const most = 24 // a scenario has 32 at most
	total, weights := rest.Rate(), make([]float64, len(all))
	for _, w := range all {
		total += w.Rate()
	}
	weight := func(w Workload) float64 {
		if len(w.Whole) > 0 {
			return total + w.Rate()
		}
		return w.Rate() * float64(w.Size) * max(1, float64(w.Value)/10_000) // so many bytes cost as much as a command
	}
	for i, w := range all {
		weights[i] = weight(w)
	}
	least := total / 1000
	if slices.Sort(weights); len(all) > most {
		least = max(least, weights[len(all)-most-1])
	}
	return slices.DeleteFunc(all, func(w Workload) bool {
		if weight(w) > least {
			return false
		}
		rest.add(w.Calls, 1)
		return true
	})
}

// replaceBinary replaces keys that TOML cannot hold.
func (w *Workload) replaceBinary() {
	key, slot := w.Keys[0], w.slot()
	switch {
	case key != "" && utf8.ValidString(key):
	case w.isNamed():
		w.Keys = []string{keyIn("binary-key", func(s int) bool { return s == slot })}
		w.Source += "; the key is binary, and this one has the same slot"
	default:
		w.Keys = []string{strings.ToValidUTF8(key, "?")}
	}
}

// unrecorded returns what clients sent to a node by INFO, except commands that recordings stand for. The writes of a
// replica are those of its primary.
func (e *Evidence) unrecorded(n *Node) Workload {
	w := Workload{Calls: map[string]float64{}, Count: 1, Size: 1}
	if n.Load == nil {
		return w
	}
	own := n.Replica || slices.ContainsFunc(e.Recordings, func(t *Traffic) bool { return t.node == n })
	for name, c := range n.Load.Calls {
		recorded := func(t *Traffic) bool { return t.calls[name] > 0 && (t.node == n || t.node == nil || !own) }
		if !slices.ContainsFunc(e.Recordings, recorded) && !(n.Replica && commandOf(name).Writes()) {
			w.Calls[name] = c.Calls
		}
	}
	return w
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
		idle := n.Load != nil && n.Load.Rate() < 1
		if seen[i]*1000 <= commands && !idle { // redirected clients may have asked for some of its keys
			missing += n.owned()
		}
	}
	return max(float64(slots.Count-missing), 1) / slots.Count
}

// collections finds out which keys are large collections that commands read as a whole. Each such command blocks its
// node, however quick others of its name are.
func (e *Evidence) collections(all []Workload) {
	for i := range all {
		w := &all[i]
		big := e.BigKeys[w.Keys[0]]
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			slow := w.isNamed() && runsAs(commandOf(name), e.usec(name)) == wire.HGETALL ||
				e.SlowKeys[w.Keys[0]] == name && e.longest(name, w.Calls[name]) > long
			if (slow || big.isLarge() && e.readsWhole(name, w.Calls[name])) && !slices.Contains(w.Whole, name) {
				w.Whole = append(w.Whole, name)
			}
		}
		if len(w.Whole) > 0 && big.isLarge() {
			w.Elements, w.Type = big.Size, big.Type
		}
	}
}

// isLarge reports whether a key is a collection that takes long to read.
func (k BigKey) isLarge() bool { return k.Type != "string" && k.Size >= 1000 }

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
		if big := e.BigKeys[w.Keys[0]]; big.Type == "string" {
			w.Value = big.Size
		}
		for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
			as, keys := commandOf(name), w.Calls[name]*float64(w.Size)
			switch {
			case slices.Contains(w.Whole, name) && w.Elements > 0:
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
			w.Value = int(min(max(1, sent/values-header), valueMax))
		}
	}
}

// readsWhole reports whether a command, called so often in a second for a large collection, reads all its elements.
// With some it depends on their arguments, so their time tells.
func (e *Evidence) readsWhole(name string, calls float64) bool {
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

// realKey returns the only key; "" if there are several, or if it is made up.
func (w *Workload) realKey() string {
	if len(w.Keys) > 1 || !w.isNamed() || w.Source == slotStats || w.Source == unknownKeys {
		return ""
	}
	return w.Keys[0]
}
