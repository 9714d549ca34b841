package compiler

import (
	"cmp"
	"strings"

	"hotslot/sim/slots"
	"hotslot/workloads/keypattern"
)

// A Keyspace describes a set of keys in production. Its names are written to the scenario as they are.
type Keyspace struct {
	Pattern string // such as "cart:*"; names the workloads, and also the keys unless there is a List
	// Template replaces Pattern in the names of the keys, but not in those of the workloads; it may be empty.
	Template string
	Count    int // number of keys
	Tags     int // number of values of a variable hash tag; 0 if the pattern has none

	List     []string  // names of individual keys
	Weights  []float64 // relative popularity of each key in List
	Slots    []int     // slot of each key in List, of a constant hash tag, or of the first values of a variable one
	IsMadeUp bool      // the keys stand for load whose real keys are unknown, and may be many

	// TagWeights has the relative popularity of each tag in Slots, and then of all other tags together.
	TagWeights []float64
	Popularity string // of the keys, in scenario syntax; empty means uniform

	Type       string  // of a collection; "hash" by default
	Elements   int     // in each collection; 0 for strings, or if unknown
	ValueSize  float64 // bytes in a value or an element; 0 if unknown
	StoredSize float64 // bytes in a whole key; 0 if unknown
}

// nameKeys sets w.Keys and w.KeysPerTag. It keeps w.Tags only if the template needs them.
func (w *Workload) nameKeys(perTag, sample int) {
	w.KeysPerTag = perTag
	pattern := strings.ToValidUTF8(cmp.Or(w.Template, w.Pattern), "?")
	switch {
	case w.List != nil:
		w.Keys = w.List
	case w.isOneKey():
		w.Keys = []string{pattern}
	// As many tags as simulated keys cover the slots about as evenly as a tag for each key does. So tags matter only
	// if there are fewer, if a batch needs keys that share one, or if some must be in their measured slots.
	case w.Tags > 0 && (w.Tags < min(w.Count, sample) || perTag > 1 || w.Slots != nil):
		// A sample must still have enough keys for a batch in every tag.
		w.Tags = min(w.Tags, max(sample/perTag, len(w.Slots)+1))
		pattern = escape(pattern)
		tag, _ := slots.Tag(pattern)
		numbered := strings.Replace(keypattern.Numbered(tag), "%d", "%t", 1)
		w.Keys = []string{keypattern.Numbered(strings.Replace(pattern, "{"+tag, "{"+numbered, 1))}
	default:
		w.Keys, w.Tags = []string{keypattern.Numbered(escape(pattern))}, 0
	}
}

// isOneKey reports whether k is a single key with a literal name.
func (k *Keyspace) isOneKey() bool {
	return len(k.List) == 1 || k.List == nil && k.Count <= 1 && keypattern.IsConstant(cmp.Or(k.Template, k.Pattern))
}

// escape returns a template for a literal name.
func escape(name string) string { return strings.ReplaceAll(name, "%", "%%") }
