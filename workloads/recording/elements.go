package recording

import (
	"slices"
	"strconv"

	"hotslot/sim/wire"
)

// elements returns the number of elements that e sends or asks for, or 1 if it does not say.
func (e *entry) elements() uint32 {
	if !e.as.TakesCount() || e.as.Trims() || e.count == wire.All {
		return 1
	}
	return e.as.Count(e.count)
}

// namesMembers reports whether e, which changes the length of a collection, names distinct members or fields.
func (e *entry) namesMembers() bool {
	c := e.as
	return !isSequence(c.ValueType()) &&
		(!c.Removes() || c.ValueType() == "hash" || c.Syntax().Count == wire.CountArguments)
}

// groups yields the arguments of each element that e sends or names. They are its last ones.
func (e *entry) groups(yield func([][]byte) bool) {
	width := 1
	switch count := e.as.Syntax().Count; {
	case count == wire.CountNone:
		width = max(1, len(e.rest))
	case count == wire.CountTriples:
		width = 3
	case count == wire.CountPairs || count == wire.CountOption && e.as.Adds():
		width = 2
	}
	n := min(int(e.elements()), len(e.rest)/width)
	slices.Chunk(e.rest[len(e.rest)-n*width:], width)(yield)
}

// members yields the name of each member or field in e.
func (e *entry) members(yield func([]byte) bool) {
	for group := range e.groups {
		name := group[len(group)-1]
		if e.as.ValueType() == "hash" {
			name = group[0]
		}
		if !yield(name) {
			return
		}
	}
}

// payload is like e.value, but leaves out what the size of an element does not include; see [wire.FieldNameLen]. A
// longer or shorter name of a field counts toward its value.
func (e *entry) payload() uint32 {
	valueType := e.as.ValueType()
	if e.rest == nil || !e.as.MayLengthen() || e.as.Moves() || valueType == "string" {
		return e.value
	}
	bytes := 0
	switch valueType {
	case "stream":
		id := max(0, optionIndex(e.rest, "*"))
		bytes = totalLength(e.rest[min(id+1, len(e.rest)):]) - wire.FieldNameLen
	case "hash":
		for group := range e.groups {
			bytes += totalLength(group) - wire.FieldNameLen
		}
	default:
		for name := range e.members {
			bytes += len(name)
		}
	}
	return uint32(max(0, bytes))
}

func totalLength(args [][]byte) (bytes int) {
	for _, arg := range args {
		bytes += len(arg)
	}
	return bytes
}

// leftOut returns the number of elements outside a range that counts from both ends, such as 100 for 0 to -101.
// It returns 0 if e has no such range.
func (e *entry) leftOut() uint32 {
	if e.count != wire.All || e.as.Syntax().Count != wire.CountRange || len(e.rest) < 2 {
		return 0
	}
	start, _ := strconv.ParseInt(string(e.rest[0]), 10, 32)
	stop, _ := strconv.ParseInt(string(e.rest[1]), 10, 32)
	if start < 0 || stop >= 0 {
		return 0
	}
	return uint32(start - stop - 1)
}
