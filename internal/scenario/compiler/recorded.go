package compiler

import (
	"cmp"
	"strings"

	"hotslot/result"
	"hotslot/sim/wire"
	"hotslot/workloads"
	"hotslot/workloads/recording"
)

// A Catalog returns the pattern of a recorded key, and the sizes of that pattern's values in production.
// The number of elements is 0 if it is unknown.
type Catalog func(key string) (pattern string, size workloads.Pattern)

// Anchor returns the key that stands for c: the first one of the pattern on which it does the most work. A call belongs
// to the family of that key. If c is a script, its commands decide, because it may declare keys that it does not use.
// Anchor returns "" if there are no keys.
func Anchor(c recording.Call, script []recording.Call, lookUp Catalog) (anchor string) {
	usages, firstKeys := map[string]result.Usage{}, map[string]string{} // by pattern
	most := 0.0
	for _, call := range executed(c, script) {
		for _, key := range call.Keys {
			pattern, size := lookUp(key)
			if _, isSeen := firstKeys[pattern]; !isSeen {
				firstKeys[pattern] = key
			}
			usages[pattern] = usages[pattern].Plus(UsageOf(call, 1, size))
			if work := usages[pattern].Work(); work > most {
				anchor, most = firstKeys[pattern], work
			}
		}
	}
	return anchor
}

func executed(c recording.Call, script []recording.Call) []recording.Call {
	if script == nil {
		return []recording.Call{c}
	}
	return script
}

// NewCall describes c, and the commands that it ran if it is a script, at the sizes of production. The result has one
// step for each of those commands, every rate is 1, and the weight is the work of c.
func NewCall(c recording.Call, script []recording.Call, lookUp Catalog) *Call {
	var family string
	var size workloads.Pattern
	if c.Keys != nil {
		family, size = lookUp(Anchor(c, script, lookUp))
	}
	call := describe(c, size)
	for _, inner := range executed(c, script) {
		call.Weight += UsageOf(inner, len(inner.Keys), size).Work()
	}
	for _, inner := range script {
		pattern, ownSize := family, size
		if inner.Keys != nil {
			pattern, ownSize = lookUp(inner.Keys[0])
		}
		step := describe(inner, ownSize)
		step.IsElsewhere = pattern != family
		call.Script = append(call.Script, step)
	}
	return &call
}

// describe returns what the calls of clients and of scripts have in common, for keys of the given size.
func describe(c recording.Call, size workloads.Pattern) Call {
	call := Call{Name: c.Name, Rate: 1, Keys: c.Keys, TTL: c.TTL, WithScores: c.Facts.Has(recording.WithScores)}
	if !c.Command.IsCustom() {
		call.Name = strings.ToLower(c.Command.String())
	}
	switch {
	case !c.Command.HasKeys() && c.Command.TakesCount():
		call.Count = int(c.Command.Count(c.Count)) // of SCAN, which no pattern's size limits
	case c.Command.Trims() && c.Command.Adds():
		call.Count = c.LengthLimit()
	case c.Command.Trims():
		call.Count = cmp.Or(c.LengthLimit(), size.Elements) // A trim by ID or time keeps what production has.
	case c.Command.TakesCount():
		call.Count = ElementsOf(c, size)
	}
	return call
}

// ElementsOf returns the number of elements that c visits in one key of the given size, which is at least 1.
// If the length of the collection is unknown, a range has at most 100, and the whole collection counts as one.
func ElementsOf(c recording.Call, size workloads.Pattern) int {
	const maxRange = 100 // A collection may have far fewer elements than a range asks for.
	length := max(1, size.Elements)
	switch {
	case c.Command.Adds() || c.Command.Trims():
		return c.Values()
	case c.Command.Complexity() == wire.Linear || c.Count == wire.All:
		return length
	case c.Count == 0: // one element, or a range of scores or IDs
		return min(int(c.Command.Count(0)), length)
	case c.Command.IsRanged():
		return min(int(c.Count), cmp.Or(size.Elements, maxRange))
	}
	return min(int(c.Count), cmp.Or(size.Elements, workloads.MaxCount))
}

// UsageOf returns the usage of c on the given number of keys of the given size, without round trips.
func UsageOf(c recording.Call, keys int, size workloads.Pattern) result.Usage {
	elements, bytes := ElementsOf(c, size), float64(c.ValueBytes)
	if c.Command.ReturnsValues() && !c.Command.IsLua() {
		bytes = float64(size.ValueSize * int64(elements))
	}
	n := float64(keys)
	return result.Usage{Calls: 1, Keys: n, Elements: float64(keys * elements), Bytes: float64(n * bytes)}
}
