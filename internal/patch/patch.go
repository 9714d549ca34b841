// Package patch represents changes to a scenario as data, and writes them as TOML.
//
// Everything that varies a scenario or writes one builds a [Patch]. The loader applies it, with the same rules as for
// a file, so what was simulated can always be pasted into the scenario.
package patch

import (
	"slices"
	"strings"

	"hotslot/internal/quote"
)

// A Path is the dotted TOML key of a setting or a table, such as "cluster.primaries". It may be relative to a workload
// or an event, as "rate" is. The empty path stands for the whole scenario.
//
// Write paths as constants, because a test checks every constant of this type against the schema. Use [Workload],
// [Event] or [Key] for the parts that users choose.
type Path string

// Key returns the path with the given keys, which are quoted as needed.
func Key(keys ...string) Path { return Path(quote.TOMLKey(keys...)) }

// Workload returns the path of the named workload's table.
func Workload(name string) Path { return Key("workload", name) }

// Event returns the path of the named event's table.
func Event(name string) Path { return Key("event", name) }

// Join returns the path of inner within the table at p.
func (p Path) Join(inner Path) Path {
	if p == "" || inner == "" {
		return p + inner
	}
	return p + "." + inner
}

// Contains reports whether inner is p, or is in the table at p.
func (p Path) Contains(inner Path) bool {
	return p == "" || strings.HasPrefix(string(inner)+".", string(p)+".")
}

// Keys returns the keys of p without their quotes. It returns nil if p is empty or is not a TOML key.
func (p Path) Keys() []string {
	if p != "" && !strings.ContainsAny(string(p), "\"' \t") {
		return strings.Split(string(p), ".")
	}
	return decodeKey(string(p))
}

// decodeKey returns the parts of a dotted TOML key, or nil if text is not one.
func decodeKey(text string) []string {
	meta, err := decode(text + " = 0")
	if err != nil || len(meta.Keys()) != 1 {
		return nil
	}
	return meta.Keys()[0]
}

// Table returns the path of the table that p is in.
func (p Path) Table() Path {
	keys := p.Keys()
	return Key(keys[:max(0, len(keys)-1)]...)
}

// Base returns p relative to the table that it is in.
func (p Path) Base() Path {
	keys := p.Keys()
	return Key(keys[max(0, len(keys)-1):]...)
}

// A Change gives one setting a value.
type Change struct {
	Path Path
	// Value is a bool, a number, a string, a [fmt.Stringer] such as [time.Duration] or [Bytes], a [Patch] for an inline
	// table, or a slice of any of these.
	Value any
}

// Default is the value that returns a setting to its default.
const Default = ""

// A Patch is a list of changes. A later change replaces an earlier one that it conflicts with.
// The methods of a Patch do not modify it.
type Patch []Change

// Set returns a patch with one change.
func Set(path Path, value any) Patch { return Patch{{Path: path, Value: value}} }

// Set returns p with one more change, as [Patch.Merge] adds it.
func (p Patch) Set(path Path, value any) Patch { return p.Merge(Set(path, value)) }

// Merge returns p followed by later, without the changes of p to the settings that later touches.
func (p Patch) Merge(later Patch) Patch {
	isReplaced := func(c Change) bool { return later.Touches(c.Path) }
	return append(slices.DeleteFunc(slices.Clone(p), isReplaced), later...)
}

// Touches reports whether p sets path, a path inside it, or a table that contains it.
func (p Patch) Touches(path Path) bool {
	return slices.ContainsFunc(p, func(c Change) bool { return c.Path.Contains(path) || path.Contains(c.Path) })
}

// Get returns the value that p gives to exactly this path, or nil if there is none.
func (p Patch) Get(path Path) any {
	for _, c := range slices.Backward(p) {
		if c.Path == path {
			return c.Value
		}
	}
	return nil
}

// Under returns p with its settings moved into the table at the given path.
func (p Patch) Under(table Path) Patch {
	p = slices.Clone(p)
	for i := range p {
		p[i].Path = table.Join(p[i].Path)
	}
	return p
}

// Equal reports whether p and other have the same changes in the same order, whatever the Go types of their values.
func (p Patch) Equal(other Patch) bool {
	return slices.EqualFunc(p, other, func(a, b Change) bool {
		return a.Path == b.Path && Literal(a.Value) == Literal(b.Value)
	})
}
