package compiler

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// Table returns the settings of w, with paths that are relative to its table.
func (w *Workload) Table() patch.Patch {
	shares := w.shares()
	var t patch.Patch
	switch {
	case w.Size > 1 || w.Burst > 0:
		kind := workloads.KindBatch
		if w.Burst > 0 {
			kind = workloads.KindBurst
		}
		// These kinds have one command. Only scripts can be several, such as EVALSHA and FCALL, which differ little.
		command := mostFrequent(shares)
		shares = map[string]int{command: wholeMix}
		t = patch.Set("kind", kind).Set("command", command).Set("size", max(w.Size, w.Burst))
	case w.isCounter():
		return patch.Set("kind", workloads.KindCounter).Set("key", w.Keys[0]).Merge(w.slots()).Merge(w.arrivals())
	default:
		var mix patch.Patch
		for _, name := range slices.Sorted(maps.Keys(shares)) {
			mix = mix.Set(patch.Key(name), patch.Number(float64(shares[name])/wholeMix))
		}
		t = patch.Set("kind", workloads.KindKeys).Set("mix", mix)
	}
	sent := slices.Sorted(maps.Keys(shares))
	return slices.Concat(t, w.keys(), w.arrivals(), w.arguments(sent), w.values(sent))
}

// isCounter reports whether w only increments one key. That has a kind of its own, which advice knows how to split.
// A made-up key does not qualify, because it must remain possible to replace it with many.
func (w *Workload) isCounter() bool {
	_, increments := w.Calls["incr"]
	return increments && len(w.Calls) == 1 && w.isOneKey() && !w.IsMadeUp
}

// wholeMix is the sum of the shares in a command mix, which makes their precision one millionth.
const wholeMix = 1_000_000

// shares returns the share of each simulated command. They are positive, and add up to exactly wholeMix, as the loader
// demands.
func (w *Workload) shares() map[string]int {
	rates, total := map[string]float64{}, cmp.Or(w.Rate(), 1)
	for _, name := range slices.Sorted(maps.Keys(w.Calls)) {
		for simulated, share := range w.SimulatedAs[name] {
			rates[simulated] += float64(w.Calls[name] * share)
		}
	}
	shares, left := map[string]int{}, wholeMix
	for name, rate := range rates {
		shares[name] = int(math.Round(rate / total * wholeMix))
		left -= shares[name]
	}
	shares[mostFrequent(shares)] += left // where the rounding error matters least
	maps.DeleteFunc(shares, func(_ string, share int) bool { return share == 0 })
	return shares
}

// mostFrequent returns the command with the largest share, or the first by name of several.
func mostFrequent(shares map[string]int) string {
	return slices.MaxFunc(slices.Sorted(maps.Keys(shares)), func(a, b string) int { return shares[a] - shares[b] })
}

func (w *Workload) slots() patch.Patch {
	if w.Slots == nil {
		return nil
	}
	return patch.Set("slots", w.Slots)
}

// keys returns the settings for the keys of w and their popularity.
func (w *Workload) keys() (t patch.Patch) {
	switch {
	case len(w.Keys) > 1:
		t = t.Set("keys", w.Keys)
	case w.isOneKey():
		t = t.Set("keys", escape(w.Keys[0])) // A single name is read as a template.
	default:
		t = t.Set("keys", w.Keys[0])
	}
	if w.Count > len(w.Keys) {
		t = t.Set("count", w.Count)
	}
	if w.Tags > 0 {
		// Every tag needs enough keys for a batch. The number of keys decides the memory, so the tags give way.
		t = t.Set("tags", max(1, min(w.Tags, w.Count/w.KeysPerTag)))
	}
	t = t.Merge(w.slots())
	if w.SameSlot {
		t = t.Set("same_slot", true)
	}
	switch {
	case w.Burst > 0: // A burst visits its keys in order.
	case w.TagWeights != nil:
		t = t.Set("tag_weights", w.TagWeights)
	case len(w.Weights) > 1:
		t = t.Set("weights", w.Weights)
	case w.Popularity != "":
		t = t.Set("popularity", w.Popularity)
	}
	return t
}

// Period returns the interval between the calls or bursts of w, in seconds.
func (w *Workload) Period() float64 { return text.Round(float64(max(1, w.Burst))/w.Rate(), 3) }

// arrivals returns the settings for when the commands of w arrive.
func (w *Workload) arrivals() patch.Patch {
	if w.Burst > 0 {
		t := patch.Set("every", fmt.Sprint(w.Period(), "s"))
		if w.BurstUsec > 0 {
			t = t.Set("over", patch.Micros(text.Round(min(w.BurstUsec, 1e6*w.Period()), 3)))
		}
		return t
	}
	t := patch.Set("rate", patch.Rate(text.Round(w.Rate(), 4)))
	switch {
	case w.IsPeriodic: // Clumps would make the calls rarer, so that a short run could miss them.
		t = t.Set("arrivals", "constant")
	case w.Clump > 1:
		t = t.Set("clump", patch.Number(text.Round(w.Clump, 3)))
	}
	return t
}

// steps returns the script of w. It reports false if none of the sent commands runs a script, because the loader
// rejects an unused one. That happens in the workload "other", whose scripts can be too rare to appear in its mix.
func (w *Workload) steps(sent []string) (steps []Step, isSent bool) {
	if !slices.ContainsFunc(sent, func(name string) bool { return wire.Is(name, wire.Command.IsLua) }) {
		return nil, false
	}
	return w.Script, true
}

// executes reports whether w sends a command with the given property, or has a script that runs one on its keys.
func (w *Workload) executes(sent []string, property func(wire.Command) bool) bool {
	steps, _ := w.steps(sent)
	return slices.ContainsFunc(sent, func(name string) bool { return wire.Is(name, property) }) ||
		slices.ContainsFunc(steps, func(s Step) bool { return !s.isElsewhere && wire.Is(s.simulated, property) })
}

// arguments returns the settings for the script of w, the sizes of its ranges, the limits of its trims, and its TTL.
// The loader rejects each of them unless a command uses it.
func (w *Workload) arguments(sent []string) (t patch.Patch) {
	var counts patch.Patch
	maxLength := 0
	for _, name := range sent {
		n := roundCount(w.Counts[name])
		if count := countFor(name, n); count > 0 {
			counts = counts.Set(patch.Key(name), count)
		} else if wire.Is(name, takesMaxLength) {
			maxLength = n
		}
	}
	steps, sendsScripts := w.steps(sent)
	var script []string
	for _, s := range steps {
		script = append(script, slices.Repeat([]string{w.entry(s)}, s.Times)...)
		if wire.Is(s.simulated, takesMaxLength) && !s.isElsewhere {
			maxLength = cmp.Or(maxLength, s.Count)
		}
	}
	if script != nil {
		t = t.Set("script", script)
	}
	if sendsScripts && w.ScriptUsec > 0 {
		t = t.Set("script_time", patch.Micros(text.Round(w.ScriptUsec, 3)))
	}
	if maxLength > 0 {
		t = t.Set("max_length", maxLength)
	}
	if counts != nil {
		t = t.Set("counts", counts)
	}
	if w.WithScores && w.executes(sent, wire.Command.MayReturnScores) {
		t = t.Set("with_scores", true)
	}
	// Every script may set a TTL, so only its steps show whether this one does.
	if w.TTL > 0 && w.executes(sent, func(c wire.Command) bool { return c.SetsTTL() && !c.IsLua() }) {
		t = t.Set("ttl", min(w.TTL, schema.MaxDuration))
	}
	return t
}

// takesMaxLength reports whether c trims as it adds, as XADD does. Its count has a setting of its own.
func takesMaxLength(c wire.Command) bool { return c.Trims() && c.Adds() }

// countFor returns the count to write for the named command, given its mean, or 0 if the default will do.
func countFor(name string, mean int) int {
	c, isBuiltIn := wire.ParseCommand(name)
	switch {
	case !isBuiltIn || !c.TakesCount():
		return 0
	case c.IsRanged():
		return max(1, mean) // The default of 10 elements would multiply the bytes of a reply of unknown length.
	case mean == int(c.Count(0)):
		return 0
	}
	return mean
}

// entry returns the entry for s in the script setting.
func (w *Workload) entry(s Step) string {
	var b strings.Builder
	b.WriteString(s.simulated)
	if count := countFor(s.simulated, s.Count); count > 0 {
		fmt.Fprint(&b, " ", count)
	}
	if s.isElsewhere {
		b.WriteString(workloads.OnOtherKey)
	}
	if w.Size > 1 { // The steps were counted for each run, and not for each of its keys.
		b.WriteString(workloads.Once)
	}
	return b.String()
}

// values returns the settings for the sizes of the values. They stay as they are during a run: pushes and pops go to
// unrelated keys in the simulation, so lengths that are stable in reality would drift.
func (w *Workload) values(sent []string) (t patch.Patch) {
	if w.ValueSize > 0 {
		t = t.Set("value_size", int64(math.RoundToEven(w.ValueSize)))
	}
	resizes := w.executes(sent, func(c wire.Command) bool { return c.Adds() || c.Shrinks() })
	switch {
	case w.Elements > 0:
		t = t.Set("elements", w.Elements).Set("type", cmp.Or(w.Type, "hash")).Set("grows", false)
	case w.StoredSize > w.ValueSize || resizes: // Without a stored size, the loader would infer a growing collection.
		t = t.Set("stored_size", int64(math.RoundToEven(max(1, w.StoredSize, w.ValueSize))))
	}
	return t
}
