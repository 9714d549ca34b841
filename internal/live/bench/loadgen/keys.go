package loadgen

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"sync"

	"hotslot/internal/scenario"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// KeepsSlots reports whether a prefix leaves every key in its hash slot. A CRC16 that starts from 0
// ignores a prefix whose own checksum is 0. A slot shows only 14 of its 16 bits, and a suffix reveals the others.
func KeepsSlots(prefix string) bool {
	return slots.Of(prefix) == 0 && slots.Of(prefix+"x") == slots.Of("x")
}

// A keySet is the real keys of a workload that have one type.
//
// A scenario may send GET and HGET to the same keys, as an import without MONITOR does. A real server would
// reject one of them, so each type has its own keys, in the same slots.
type keySet struct {
	Data
	label   string // the type, or counterLabel
	isOther bool   // see [wire.Call.OtherKey]; these keys do not exist at the start
	prefix  string
}

// counterLabel is the label of strings that must hold an integer.
const counterLabel = "counter"

// labelPrefixes caches the results of labelPrefix, each of which takes about 65,000 attempts.
var labelPrefixes sync.Map

// labelPrefix returns a prefix that starts with label, and that keeps keys in their slots. Strings need none.
func labelPrefix(label string) string {
	if label == "string" {
		return ""
	}
	if prefix, ok := labelPrefixes.Load(label); ok {
		return prefix.(string)
	}
	for i := int64(0); ; i++ {
		if prefix := label + "-" + strconv.FormatInt(i, 36) + ":"; KeepsSlots(prefix) {
			labelPrefixes.Store(label, prefix)
			return prefix
		}
	}
}

// labelOf returns the label of the keys that c needs, or "" if it accepts any.
func (w *Workload) labelOf(c wire.Command) string {
	example, _ := c.Example()
	switch {
	case w.Settings.Key != "" || slices.Contains(w.templates[c], "COUNTER"):
		return counterLabel
	case example.Data != "":
		return example.Data
	case c.ValueType() == "any":
		return ""
	}
	return c.ValueType()
}

// chooseKeys chooses the keys of each call.
func (w *Workload) chooseKeys(calls []wire.Call, prefix string) {
	main := w.Settings.Type
	for _, call := range calls {
		if !call.OtherKey {
			main = cmp.Or(main, w.labelOf(call.Command))
		}
	}
	if w.Settings.Elements > 0 {
		main = cmp.Or(main, "hash")
	}
	for _, call := range calls {
		label := cmp.Or(w.labelOf(call.Command), main, "string")
		i := slices.IndexFunc(w.keySets, func(k *keySet) bool { return k.label == label && k.isOther == call.OtherKey })
		if i < 0 {
			i = len(w.keySets)
			w.keySets = append(w.keySets, w.newKeySet(label, call.OtherKey, prefix))
		}
		w.keysOf[target{call.Command, call.OtherKey}] = w.keySets[i]
	}
}

// newKeySet returns keys whose contents have the scenario's size.
func (w *Workload) newKeySet(label string, isOther bool, prefix string) *keySet {
	k := &keySet{label: label, isOther: isOther, prefix: prefix + labelPrefix(label)}
	if isOther {
		k.prefix += labelPrefix("other")
	}
	k.Data = NewData(label, w.initialElements(), int(w.Settings.ValueSize))
	if label == counterLabel {
		k.Type, k.Value = "string", "0"
	}
	return k
}

// initialElements returns the size of each collection. If the scenario describes none, the simulator lets every
// read return as many elements as it asks for, so the real collections must have that many.
func (w *Workload) initialElements() int {
	s := w.Settings
	n := max(1, s.Elements)
	if s.Elements > 0 || s.Type != "" {
		return n
	}
	for c := range w.templates {
		if count := c.Count(s.CountOf(c)); c.TakesCount() && c.ReturnsValues() && count != wire.All {
			n = max(n, int(count))
		}
	}
	return n
}

// A realRange is the real keys of one type that the same workloads use.
type realRange struct {
	scenario.KeyRange
	owner, expirer *Workload
	set            *keySet // of the owner
}

// initialKeys returns each key of the workloads once, in the ranges that a simulation has.
func initialKeys(all []*Workload) (ranges []realRange) {
	var labels []string
	for _, w := range all {
		for _, k := range w.keySets {
			if !k.isOther && !slices.Contains(labels, k.label) {
				labels = append(labels, k.label)
				ranges = append(ranges, rangesOf(all, k.label)...)
			}
		}
	}
	return ranges
}

// rangesOf returns the part of initialKeys that has the given label.
func rangesOf(all []*Workload, label string) (ranges []realRange) {
	var users []*Workload
	var sets []*keySet
	settings := *all[0].strategy
	settings.Workloads = nil
	for _, w := range all {
		if i := slices.IndexFunc(w.keySets, func(k *keySet) bool { return k.label == label && !k.isOther }); i >= 0 {
			users, sets = append(users, w), append(sets, w.keySets[i])
			settings.Workloads = append(settings.Workloads, *w.Settings)
		}
	}
	for _, r := range settings.KeyRanges() {
		ranges = append(ranges, realRange{r, users[r.Owner], users[r.Expirer], sets[r.Owner]})
	}
	return ranges
}

// Size returns the number of keys of the workloads, and the bytes of their names and values.
func Size(all []*Workload) (keys int, bytes int64) {
	for _, r := range initialKeys(all) {
		generator := r.owner.generator
		for key := range r.Holder(r.Owner).Indexes {
			keys++
			bytes += int64(len(r.set.prefix)+generator.Keys().NameBytes) + generator.StoredBytes(key)
		}
	}
	return keys, bytes
}

// ChangesKeys reports whether running w can remove keys or change their size.
func (w *Workload) ChangesKeys() bool {
	s := w.Settings
	return w.generator.HasTTL() || s.Resizes() || s.HasMissingKeys() ||
		slices.ContainsFunc(s.Executed(), func(c wire.Command) bool {
			appends := c.Adds() && (c.ValueType() == "list" || c.ValueType() == "stream")
			return c.Deletes() || c.Shrinks() || appends
		})
}

// Fill returns the commands that create the keys that exist at the start of a run, with their remaining TTLs.
func Fill(all []*Workload, seed uint64) iter.Seq[Command] {
	return func(yield func(Command) bool) {
		for _, r := range initialKeys(all) {
			load := slices.Index(all, r.expirer) * workloads.MaxLoads
			if r.Contents.PrefillRatio() > 0 && !r.fill(seed, load, yield) {
				return
			}
		}
	}
}

// fill yields the commands that create the keys of r as they are at the start of a run, with their TTLs. It returns
// false if yield does.
func (r *realRange) fill(seed uint64, load int, yield func(Command) bool) bool {
	w, k := r.owner, r.set
	table := w.generator.Keys()
	expiry := r.expirer.generator.InitialExpiry(seed, load)
	// A counter must stay an integer. The value of a collection is that of one element, and already has the right
	// size unless the sizes differ by key.
	usesStoredSize := k.label == "string" || k.label != counterLabel && !w.generator.HasUniformSize()
	for i := range r.Holder(r.Owner).Indexes {
		slot := table.Slots[i]
		key, data := k.prefix+table.Name(i), k.Data
		if usesStoredSize {
			data.Value = strings.Repeat("0", int(w.generator.StoredBytes(i))/max(1, w.Settings.Elements))
		}
		for args := range data.Fill(key) {
			if !yield(Command{Args: args, Slot: slot, Keys: 1}) {
				return false
			}
		}
		if expiry != nil {
			args := []string{"PEXPIRE", key, fmt.Sprint(1 + expiry(i).Sub(0).Milliseconds())}
			if !yield(Command{Args: args, Slot: slot, Keys: 1}) {
				return false
			}
		}
	}
	return true
}
