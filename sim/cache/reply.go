package cache

import (
	"slices"

	"hotslot/sim/wire"
)

// A Form is what a read asks of its key. A reply answers only reads of the same key and form, so the top 10
// of a sorted set are not its top 100. The zero Form is the value of a string.
type Form struct {
	Command    wire.Command
	WithScores bool
	Count      uint32 // length of the range, or 0 for the whole value
}

// FormOf returns the form of op.
func FormOf(op *wire.Op) Form {
	switch c := op.Command; {
	case c.GetsStrings():
		return Form{}
	case c.ReadsAll():
		return Form{Command: c}
	default:
		return Form{Command: c, WithScores: op.WithScores && c.MayReturnScores(), Count: c.Count(op.Count)}
	}
}

// Bytes returns the size of the reply for a value with the given size and number of elements.
func (f Form) Bytes(size, elements uint32) int64 {
	const scoreBytes = 8
	if f.Count == 0 || elements == 0 {
		return int64(size)
	}
	n := int64(min(f.Count, elements))
	bytes := int64(size) * n / int64(elements)
	if f.WithScores {
		bytes += n * scoreBytes
	}
	return bytes
}

// A Read is a cacheable command that a workload sends.
type Read struct {
	Form
	Workload int
	Keys     wire.KeyMap
}

// Reads lists the reads that are known before a run. It may leave out those of strings.
type Reads []Read

// forms returns each form once, beginning with that of strings.
func (all Reads) forms() []Form {
	forms := []Form{{}}
	for _, r := range all {
		if !slices.Contains(forms, r.Form) {
			forms = append(forms, r.Form)
		}
	}
	return forms
}

// firstForm returns the form of the first read that matches, or else that of strings.
func (all Reads) firstForm(match func(Read) bool) Form {
	if i := slices.IndexFunc(all, match); i >= 0 {
		return all[i].Form
	}
	return Form{}
}

// A replyID identifies a key and a form in the stores and flights of one cache. Most keys are read in one form, so the
// first form of a key has the key's own number. Further forms are numbered from firstFurtherID.
type replyID = wire.Key

const firstFurtherID replyID = 1 << 31

// A replyIndex assigns the replyIDs of one cache.
type replyIndex struct {
	byKey   map[wire.Key][]numberedForm // of the collections that have been read; never iterated over
	further []wire.Key                  // the key of each ID from firstFurtherID on
}

type numberedForm struct {
	Form
	id replyID
}

// id returns the ID of the reply to a read.
func (x *replyIndex) id(key wire.Key, form Form) replyID {
	if form == (Form{}) {
		return key
	}
	known := x.byKey[key]
	for _, f := range known {
		if f.Form == form {
			return f.id
		}
	}
	id := key
	if len(known) > 0 {
		id = firstFurtherID + replyID(len(x.further))
		x.further = append(x.further, key)
	}
	x.byKey[key] = append(known, numberedForm{form, id})
	return id
}

// key returns the key that a reply belongs to.
func (x *replyIndex) key(id replyID) wire.Key {
	if id >= firstFurtherID {
		return x.further[id-firstFurtherID]
	}
	return id
}

// form returns the form of a reply. If its key was preloaded and has not been read, the expected reads decide.
func (x *replyIndex) form(id replyID, expected Reads) Form {
	key := x.key(id)
	for _, f := range x.byKey[key] {
		if f.id == id {
			return f.Form
		}
	}
	return expected.firstForm(func(r Read) bool { return r.Keys.Has(key) })
}
