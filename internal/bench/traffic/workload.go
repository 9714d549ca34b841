package traffic

import (
	"cmp"
	"crypto/sha1"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A Workload turns the operations of a scenario's workload into real commands.
type Workload struct {
	Settings *scenario.Workload
	Sent     []wire.Command // the commands that it may send
	Script   string         // Lua source of its script; "" if it has none

	generator *workloads.Workload
	prefix    string
	data      Data
	templates map[wire.Command]Template
	calls     []wire.Call // the commands of Script
	digest    string      // SHA-1 of Script
}

// Build prepares the workloads of s, with prefix before the name of every key. It returns an error
// that names the first workload or command that cannot be sent to a real server.
func Build(s *scenario.Settings, prefix string, cache *workloads.Cache) (all []*Workload, err error) {
	for i := range s.Workloads {
		w := &Workload{Settings: &s.Workloads[i], prefix: prefix, templates: map[wire.Command]Template{}}
		if err := w.prepare(s.Cluster.Primaries, cache); err != nil {
			return nil, fmt.Errorf("workload.%s: %w", w.Settings.Name, err)
		}
		all = append(all, w)
	}
	return all, nil
}

var supportedKinds = []workloads.Kind{
	workloads.KindKeys, workloads.KindCounter, workloads.KindBatch, workloads.KindBurst,
}

func (w *Workload) prepare(primaries int, cache *workloads.Cache) (err error) {
	s := w.Settings
	switch {
	case !slices.Contains(supportedKinds, s.Kind):
		return fmt.Errorf("kind %q cannot run on real servers. Use keys, counter, batch or burst", s.Kind)
	case s.Workers > 0:
		return errors.New("workers cannot run on real servers. Set a rate instead")
	case s.Sample > 0:
		return errors.New("too many keys to create on real servers. Lower count")
	}
	if w.generator, err = workloads.Build(s.Spec, primaries, cache); err != nil {
		return err
	}
	w.Sent = s.Sent()
	if s.Key != "" {
		w.Sent = []wire.Command{wire.INCR, wire.GET, wire.MGET}
	}
	executed := slices.Concat(w.Sent, s.Executed())
	for _, c := range executed {
		if isEval(c) && len(s.Script) > 0 {
			continue
		}
		w.templates[c] = templateOf(c, s.Resizes())
		if w.templates[c] == nil || IsCursor(c.String()) != (s.PagesOf(c) > 1) {
			return fmt.Errorf("%v cannot be sent to real servers as the scenario describes it. Use another command", c)
		}
	}
	w.chooseData(executed)
	w.writeScript()
	return nil
}

func isEval(c wire.Command) bool { return c == wire.EVAL || c.String() == "EVALSHA" }

// IsCursor reports whether the named command iterates over a collection, like HSCAN.
func IsCursor(name string) bool { return len(name) > len("SCAN") && strings.HasSuffix(name, "SCAN") }

// chooseData chooses contents for the keys that have the scenario's size and that the commands accept.
func (w *Workload) chooseData(executed []wire.Command) {
	s, d := w.Settings, &w.data
	d.Type, d.Elements = s.Type, max(1, s.Elements)
	valueBytes := int(s.ValueSize)
	for _, c := range executed {
		if slices.Contains(w.templates[c], "COUNTER") {
			valueBytes = 1
		}
		if line := lineOf(c); line != nil && line[0] != "string" {
			d.Type = cmp.Or(d.Type, line[0])
		}
	}
	if s.Elements > 0 || slices.Contains(executed, wire.HGETALL) {
		d.Type = cmp.Or(d.Type, "hash")
	}
	d.Type = cmp.Or(d.Type, "string")
	switch rest := valueBytes - len(d.member(0)); d.Type { // A member's name is part of the element's size.
	case "hash", "stream":
		valueBytes = rest
	case "list", "set", "zset":
		d.Padding = strings.Repeat("0", max(0, rest))
	}
	d.Value = strings.Repeat("0", max(1, valueBytes))
}

// writeScript writes a script that calls the scenario's commands on its key, with their other arguments in ARGV.
func (w *Workload) writeScript() {
	w.calls = w.Settings.Described().Calls
	used := 0
	for _, call := range w.calls {
		w.Script += fmt.Sprintf("redis.call('%v',KEYS[1]", call.Command)
		for range w.expand(call.Command, call.Count, "", &Operation{})[2:] {
			used++
			w.Script += fmt.Sprintf(",ARGV[%d]", used)
		}
		w.Script += ") "
	}
	w.digest = fmt.Sprintf("%x", sha1.Sum([]byte(w.Script)))
}

// scenarioTemplates holds the commands that commands.txt lacks, or that a scenario describes differently.
var scenarioTemplates = []string{
	"DECR COUNTER", "MSET KEY VALUE", "SETNX KEY VALUE", "SETEX KEY SECONDS VALUE", "PSETEX KEY MILLISECONDS VALUE",
	"GETEX KEY PX MILLISECONDS", "EXPIRE KEY SECONDS", "PEXPIRE KEY MILLISECONDS", "LTRIM KEY 0 LAST",
	"XTRIM KEY MAXLEN N", "SADD KEY {M}", "ZREMRANGEBYSCORE KEY SCORE SCORE",
}

// lineOf returns the first line of commands.txt for c, or nil.
func lineOf(c wire.Command) []string {
	for _, line := range Templates() {
		if line[1] == c.String() {
			return line
		}
	}
	return nil
}

// templateOf returns the words of c for one key, or nil if it needs other keys or a particular state. If grows
// is set, a command that can add members adds new ones.
func templateOf(c wire.Command, grows bool) Template {
	positions := []wire.KeyPosition{wire.KeysFirst, wire.KeysAll, wire.KeysPairs}
	if !c.HasKeys() || c.IsCustom() || c.Blocks() || c.Publishes() || c.Complexity() == wire.Scripted ||
		!slices.Contains(positions, c.Syntax().Keys) {
		return nil
	}
	var t Template
	own := slices.IndexFunc(scenarioTemplates, func(s string) bool { return strings.HasPrefix(s, c.String()+" ") })
	switch line := lineOf(c); {
	case own >= 0:
		t = strings.Fields(scenarioTemplates[own])
	case line != nil:
		t = slices.Clone(line[1:])
	case c.Syntax().Arguments == 0 && !c.SendsValues():
		t = Template{c.String(), "KEY"}
	}
	for i, word := range t {
		if slices.Contains([]string{"KEY2", "NEW", "UPTO", "KEEP", "MAX", "[MAX", "pending"}, word) {
			return nil
		}
		if grows && c.Adds() && word != "M" && strings.Trim(word, "{}") == "M" {
			t[i] = strings.Replace(word, "M", "FRESH", 1)
		}
	}
	return t
}

// A Command is one command for a real server.
type Command struct {
	Args []string // the name and the arguments
	Slot slots.Slot
	Keys int // number of keys in Args
}

// Commands splits op into one command per slot or, for a single-key command, one per key.
func (op *Operation) Commands() (all []Command) {
	bySlot := map[slots.Slot]int{}
	for _, ref := range op.Refs {
		args := op.Workload.expand(op.Command, op.Count, op.Workload.keyName(int(ref.Key)), op)
		if i, known := bySlot[ref.Slot]; known && op.Command.IsMultiKey() && !isEval(op.Command) {
			all[i].Args = append(all[i].Args, args[1:]...)
			all[i].Keys++
			continue
		}
		bySlot[ref.Slot] = len(all)
		all = append(all, Command{Args: args, Slot: ref.Slot, Keys: 1})
	}
	return all
}

func (w *Workload) keyName(i int) string { return w.prefix + w.generator.Keys().Name(i) }

// expand returns command c of op for one key.
func (w *Workload) expand(c wire.Command, count uint32, key string, op *Operation) []string {
	if isEval(c) {
		args := []string{c.String(), w.digest, "1", key}
		if c == wire.EVAL {
			args[1] = w.Script
		}
		for _, call := range w.calls {
			args = append(args, w.expand(call.Command, call.Count, key, op)[2:]...)
		}
		return args
	}
	call := Call{Keys: func(string) string { return key }, Number: op.Number, Count: int(c.Count(count)), TTL: op.TTL}
	call.Used = call.Number * call.Count
	data := w.data
	if !w.generator.HasUniformSize() && c.SendsValues() {
		data.Value = strings.Repeat("0", int(op.ValueBytes))
	}
	return w.templates[c].Expand(&data, call)
}

// Size returns the number of keys, and the bytes of their names and values.
func (w *Workload) Size() (keys int, bytes int64) {
	table := w.generator.Keys()
	for i := range table.Len() {
		bytes += int64(len(w.prefix)+table.NameBytes) + w.generator.StoredBytes(i)
	}
	return table.Len(), bytes
}

// ChangesKeys reports whether running w can remove keys or change their size.
func (w *Workload) ChangesKeys() bool {
	s := w.Settings
	return w.generator.HasTTL() || s.Resizes() || s.HasMissingKeys() ||
		slices.ContainsFunc(s.Executed(), wire.Command.Deletes)
}

// Fill returns the commands that create the keys that exist at the start of a run, with their remaining TTLs.
func Fill(all []*Workload, seed uint64) iter.Seq[Command] {
	return func(yield func(Command) bool) {
		for i, w := range all {
			sharesKeys := func(other *Workload) bool { return other.generator.Keys() == w.generator.Keys() }
			if slices.ContainsFunc(all[:i], sharesKeys) {
				continue
			}
			if w.Settings.PrefillRatio() > 0 && !w.fill(seed, i*workloads.MaxLoads, yield) {
				return
			}
		}
	}
}

func (w *Workload) fill(seed uint64, load int, yield func(Command) bool) bool {
	expiries := make([]sim.Time, w.generator.Keys().Len())
	w.generator.InitialExpiries(seed, load, expiries)
	for i, slot := range w.generator.Keys().Slots {
		key, data := w.keyName(i), w.data
		if data.Type == "string" && len(data.Value) > 1 || !w.generator.HasUniformSize() {
			data.Value = strings.Repeat("0", int(w.generator.StoredBytes(i)))
		}
		for args := range data.Fill(key) {
			if !yield(Command{args, slot, 1}) {
				return false
			}
		}
		ttl := expiries[i].Sub(0)
		if ttl > 0 && !yield(Command{[]string{"PEXPIRE", key, fmt.Sprint(1 + ttl.Milliseconds())}, slot, 1}) {
			return false
		}
	}
	return true
}
