// Package compiler turns weighted recorded calls into the workloads of a scenario.
//
// It has two front ends. The importer estimates rates and sizes from a production cluster, and hides the names of
// keys. Package application scales the recording of a test by what a scenario declares. Both describe each recorded
// command with [NewCall], and put it in the [Family] of its [Anchor]. This package decides what the call amounts to,
// which calls share a workload, what that is called, and which settings describe it.
//
// The same traffic gives the same model, except where an import measures or estimates what an application declares:
//
//   - Patterns. An import hides words that may be names, and also infers patterns from keys that scripts only declare.
//   - Numbers of keys and tags, and their popularity. If a batch needs more keys than a tag has, an import adds keys,
//     and an application has fewer tags or, for a script, a smaller batch with the same steps. Only an application
//     has a workload for keys that no call is anchored on.
//   - Sizes of values and collections. They limit counts (see [ElementsOf]), and can change the anchor of a call.
//   - Busy keys and tags. An import keeps them in their slots, in workloads that end in "hot" or "top", and treats the
//     patterns that scripts use in such a tag as one family. An application gives a pattern to a key that stands out.
//   - Time. Only an import has bursts and execution times, and each front end infers round trips in its own way.
//   - Rare calls. An import leaves those with less than 0.1% of the load to the workload "other".
//   - Calls that only one of them sees. An application has those without keys and those that a cluster would reject.
//     An import has those that servers only counted. It declares unknown commands, but leaves them out of scripts.
package compiler

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"hotslot/workloads/keypattern"
)

// A Family is a set of keys and the calls on them. Its workloads share those keys.
type Family struct {
	Keyspace
	Calls []*Call // nil for keys that only take memory

	Suffix   string // ends the names of its workloads, as "hot" does; may be empty
	IsPinned bool   // its slots were measured, so it keeps them however light it is
}

// Options configure [Compile].
type Options struct {
	Limit     int      // most workloads, including the one for all other calls; at least 1
	MinWeight float64  // least [Call.Weight] in total that is worth a workload
	Sample    int      // number of keys to which the workloads may later be sampled; at least 1
	Taken     []string // names that the workloads must not have
	Words     []string // parts of patterns that look like IDs but are constant, such as the alias "k1"
}

// Compile returns the workloads of the families, in their order. The commands keep their proportions, but those
// of different workloads arrive independently.
//
// The workload "other" stands for the lightest families if not all fit, and for the unplaced calls, whose keys are
// unknown. Its Recorded is nil and its Count is 0 if there are neither.
func Compile(families []Family, unplaced []*Call, opts Options) (all []Workload, other Workload) {
	flows := make([][]flow, len(families))
	var minor []*Family
	rest := slices.Clone(unplaced)
	room := opts.Limit - 1
	for _, i := range heaviestFirst(families) {
		f := &families[i]
		major, light := f.flows(opts.MinWeight)
		// A family is kept or merged as a whole, because its workloads must see the same keys.
		if len(major) > room || !f.IsPinned && weightOf(f.Calls) < opts.MinWeight {
			minor, rest = append(minor, f), append(rest, f.Calls...)
			continue
		}
		flows[i], rest = major, append(rest, light...)
		room -= len(major)
	}
	other = otherWorkload(minor, rest)
	taken := append(slices.Clone(opts.Taken), other.Name)
	for i := range families {
		for _, w := range families[i].workloads(flows[i], &opts) {
			w.Name = unique(w.Name, taken)
			all, taken = append(all, w), append(taken, w.Name)
		}
	}
	return all, other
}

// heaviestFirst returns the indexes of the families in order of decreasing weight.
func heaviestFirst(families []Family) []int {
	order, weights := make([]int, len(families)), make([]float64, len(families))
	for i := range families {
		order[i], weights[i] = i, weightOf(families[i].Calls)
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(weights[b], weights[a]) })
	return order
}

// workloads returns a workload for each of the given flows of f.
func (f *Family) workloads(flows []flow, opts *Options) (all []Workload) {
	perTag := 1
	for _, flow := range flows {
		w := newWorkload(f.Keyspace, flow.calls)
		w.Name = joinWords(cmp.Or(opts.wordsOf(f.Pattern), "keys"), opts.wordsOf(flow.command), f.Suffix)
		w.setShape(flow, opts.Sample)
		if w.SameSlot {
			perTag = max(perTag, w.Size)
		}
		all = append(all, w)
	}
	for i := range all {
		all[i].nameKeys(perTag, opts.Sample)
	}
	return all
}

// otherWorkload returns one workload with the given calls, and with as much data as the families have.
func otherWorkload(families []*Family, calls []*Call) Workload {
	keys := Keyspace{Pattern: "other:" + keypattern.Variable}
	var stored, transferred mean
	for _, f := range families {
		keys.Count += f.Count
		stored.add(f.ValueSize*float64(max(1, f.Elements)), float64(f.Count))
		transferred.add(f.ValueSize, rateOf(f.Calls))
	}
	// The memory follows from the keys and the network traffic from the calls, so the two means differ.
	keys.StoredSize = stored.value()
	keys.ValueSize = min(transferred.value(), keys.StoredSize)
	// It gets no batches, bursts or clumps: its calls have nothing in common, so an average would describe none.
	w := newWorkload(keys, calls)
	w.Name = "other"
	w.nameKeys(1, 1)
	return w
}

var nonWord = regexp.MustCompile(`[^A-Za-z0-9]+`)

// wordsOf joins the words in s with hyphens. Scenarios refer to workloads by name, so it leaves out IDs, which differ
// between recordings. Of many words it keeps the last, because the first are a prefix that all patterns share.
func (o *Options) wordsOf(s string) string {
	const maxWords = 5
	words := strings.Fields(nonWord.ReplaceAllString(s, " "))
	words = slices.DeleteFunc(words, func(word string) bool {
		return keypattern.LooksLikeID(word) && !slices.Contains(o.Words, word)
	})
	return joinWords(words[max(0, len(words)-maxWords):]...)
}

func joinWords(words ...string) string {
	return strings.Join(strings.Fields(strings.Join(words, " ")), "-")
}

// unique returns base, with a number if that name is taken.
func unique(base string, taken []string) string {
	name := base
	for n := 2; slices.Contains(taken, name); n++ {
		name = fmt.Sprint(base, "-", n)
	}
	return name
}
