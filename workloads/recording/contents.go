package recording

import (
	"math"
	"slices"
	"time"

	"hotslot/sim/wire"
)

// A recording shows commands, but not the data that they found. This file infers what each key holds.

// Assumptions holds what a scenario says about the data from before a recording.
type Assumptions struct {
	ValueBytes  uint32 // size of a value or an element that the recording does not show
	Elements    uint32 // initial length of every collection, or 0 to infer it
	StoredBytes uint32 // initial size of every key that changes its size, or 0 to infer it
	// Grows is true if every member that a write names is new, false if no key changes its size, and nil if the
	// recording decides.
	Grows *bool
}

// Contents describes the value of a key.
type Contents struct {
	Type      string // a name from the TYPE command, or "" if no command shows it
	Elements  uint32 // 0 for a string, and for a collection of unknown length
	Bytes     uint32 // size of the string, or of all elements
	Resizes   bool   // the commands change its size
	IsMissing bool   // the key has yet to be created
	// IsEndless means that any growth goes on, because commands append to the key and none limits its length or its
	// lifetime. A recording cannot show that for a hash or a set, in which a member that looks new may have existed.
	IsEndless bool
}

// A usage summarizes the commands on one key in a whole recording.
type usage struct {
	life     lifetime
	size     uint32       // of the first known value or element, or unknownSize
	existing uint32       // elements that reads have asked for before the first write; 1 for a string
	trimmed  uint32       // the greatest length to which a command trims it, or 0
	typedBy  wire.Command // the first command that needs a type, if isTyped

	isUsed     bool
	isResult   bool // its first command stores a result or another key in it
	isTyped    bool
	isWritten  bool // a command has created or deleted it
	isReplaced bool // a command has discarded what it held before the recording
	isProbed   bool // the reply to some read depends on what it held before the recording
	grows      bool
	appends    bool // some command makes it longer, whatever it holds
	shrinks    bool
	isBounded  bool // it is trimmed, replaced, deleted or given a TTL
	isSized    bool // the file states the size of a reply
}

// observe adds e, which has the given keys, to their usage.
func (r *Recording) observe(e *entry, keys []int) {
	c := e.as
	for i, key := range keys {
		if u := &r.usage[key]; !u.isUsed {
			u.isUsed = true
			u.isResult = i == 1 && transfers(c, keys) || i == 0 && c.Creates() && c.CombinesKeys() && c.NeedsValues()
		}
	}
	if transfers(c, keys) {
		from, to := &r.usage[keys[0]], &r.usage[keys[1]]
		if !to.isTyped {
			to.typedBy, to.isTyped = from.typedBy, from.isTyped
		}
		if to.size == unknownSize {
			to.size = from.size
		}
		to.life.update(e, true)
		if c.Renames() {
			from.life.until = min(from.life.until, e.at)
		}
		to.grows = to.grows || from.grows
		to.isWritten, to.isReplaced, to.isBounded = true, true, true
		from.isBounded = from.isBounded || c.Renames()
		return
	}
	for i, key := range keys {
		u := &r.usage[key]
		if !u.isTyped && c.ValueType() != "" && c.ValueType() != "any" {
			u.typedBy, u.isTyped = c, true
		}
		if u.size == unknownSize {
			u.size = e.storedSize()
		}
		isTarget := c.Creates() && (i > 0 || !c.Moves())
		u.life.update(e, isTarget)
		isRead := !isTarget && (c.ReturnsValues() || c.Moves() || inspects(c))
		if isRead && !u.isWritten {
			u.existing = max(u.existing, e.elements())
		} else if !u.isWritten && u.existing > 0 && c.Adds() { // An application reads as much as it writes.
			u.existing = max(u.existing, e.elements())
		}
		u.isWritten = u.isWritten || isTarget || c.Deletes()
		u.isReplaced = u.isReplaced || c.Deletes() || c.Overwrites()
		u.grows = u.grows || c.MayLengthen()
		u.appends = u.appends || c.Appends() || c.Adds() && isSequence(c.ValueType())
		u.shrinks = u.shrinks || c.Shrinks()
		isTrimmed := c.Trims() && (e.count > 0 || optionIndex(e.rest[:min(len(e.rest), 3)], "minid") >= 0)
		u.isBounded = u.isBounded || c.Deletes() || c.Overwrites() || isTrimmed || e.ttl > 0
		if c.Trims() {
			u.trimmed = max(u.trimmed, e.count)
		}
		u.isSized = u.isSized || c.Syntax().Value == wire.ValueStored && e.value != unknownSize
	}
}

// A memberSet holds hashes of the members and fields of keys. It indexes them only once something looks for one.
type memberSet struct {
	added   []uint64
	indexed map[uint64]struct{}
}

func hashMember(key int, name []byte) uint64 { return hashName(name) + uint64(key)*0x9e3779b97f4a7c15 }

func (s *memberSet) add(key int, name []byte) { s.added = append(s.added, hashMember(key, name)) }

func (s *memberSet) has(key int, name []byte) bool {
	for _, hash := range s.added {
		s.indexed[hash] = struct{}{}
	}
	s.added = s.added[:0]
	_, ok := s.indexed[hashMember(key, name)]
	return ok
}

// findEarlierData updates r.ReadsEarlierData for e, which has been observed, and adds its new members to written.
// A key that never grows has as many elements as a read asks for, so only a read of all of them is in doubt.
func (r *Recording) findEarlierData(e *entry, keys []int, written *memberSet) {
	c := e.as
	for _, key := range keys {
		u := &r.usage[key]
		if r.ReadsEarlierData || u.isReplaced {
			continue
		}
		readsAll := c.ReadsAll() || c.ReturnsValues() && e.count == wire.All
		if c.Adds() && e.namesMembers() {
			for name := range e.members {
				written.add(key, name)
			}
		}
		u.isProbed = u.isProbed || !u.isSized && inspects(c) && !e.readsOnly(key, written)
		r.ReadsEarlierData = e.value == unknownSize && readsAll || u.isProbed && u.grows
	}
}

// readsOnly reports whether e reads members of key by name, all of which are in the given set.
func (e *entry) readsOnly(key int, set *memberSet) bool {
	for name := range e.members {
		if !set.has(key, name) {
			return false
		}
	}
	count := e.as.Syntax().Count
	return len(e.rest) > 0 && (count == wire.CountNone || count == wire.CountArguments)
}

// inspects reports whether c only reads, and looks into the value of its key, unlike TTL or EXISTS.
func inspects(c wire.Command) bool {
	return !c.Writes() && c.ValueType() != "" && c.ValueType() != "any"
}

// transfers reports whether c gives the second of its keys the value of the first.
func transfers(c wire.Command, keys []int) bool {
	return (c.Renames() || c.Copies()) && len(keys) == 2 && keys[0] != keys[1]
}

// valueType returns [Contents.Type].
func (u *usage) valueType() string {
	if !u.isTyped {
		return ""
	}
	return u.typedBy.ValueType()
}

// resizes returns [Contents.Resizes]. A collection of unknown length has as many elements as any command asks for.
func (u *usage) resizes(a *Assumptions) bool {
	if a.Grows != nil && !*a.Grows || u.isSized || !u.isTyped {
		return false
	}
	return u.grows || u.shrinks && a.Elements > 0 && u.valueType() != "string"
}

// initial returns the contents of the key before the first command.
func (u *usage) initial(a *Assumptions) Contents {
	c := Contents{Type: u.valueType(), Bytes: u.size, Resizes: u.resizes(a)}
	if c.Bytes == unknownSize {
		c.Bytes = a.ValueBytes
	}
	switch {
	case c.Type == "string":
		if c.Resizes && u.existing == 0 {
			c.Bytes = 0
		}
	case u.isSized:
		c.Elements = a.Elements
	case a.Elements > 0:
		c.Elements, c.Bytes = a.Elements, product(a.Elements, c.Bytes)
	case c.Resizes && a.StoredBytes > 0:
		c.Elements = max(1, a.StoredBytes/max(1, c.Bytes))
	case c.Resizes:
		c.Elements, c.Bytes = u.existing, product(u.existing, c.Bytes)
	}
	if c.Resizes {
		c.Bytes = max(c.Bytes, a.StoredBytes)
	}
	return c
}

// product returns a times b, or the largest size if that is less.
func product(a, b uint32) uint32 { return uint32(min(uint64(a)*uint64(b), math.MaxUint32)) }

// sum is like product.
func sum(a, b uint32) uint32 { return uint32(min(uint64(a)+uint64(b), math.MaxUint32)) }

// ContentsAt returns a function that gives the contents of each key just before the given time in the recording. It
// returns an [*Error] if the file has changed.
func (r *Recording) ContentsAt(at time.Duration, a Assumptions) (func(key int) Contents, error) {
	p := r.Play(a)
	for at > 0 && p.read() && p.At < at {
		p.follow(&p.in.entry)
	}
	changed := make(map[int]Contents, len(p.tallies))
	for key, t := range p.tallies {
		changed[key] = t.Contents
	}
	return func(key int) Contents {
		c, ok := changed[key]
		if !ok {
			c = r.usage[key].initial(&a)
		}
		c.IsEndless = r.usage[key].isEndless()
		c.IsMissing = c.Resizes && c.Elements == 0 && c.Bytes == 0 || !c.Resizes && r.usage[key].isResult && at == 0
		return c
	}, p.err
}

// HasElementsBelow reports whether the recording shows elements of less than the given size in some collection.
func (r *Recording) HasElementsBelow(bytes uint32) bool {
	return slices.ContainsFunc(r.usage, func(u usage) bool {
		return u.grows && u.valueType() != "string" && u.size != unknownSize && u.size < bytes
	})
}

// HasEndlessKey reports whether some key is [Contents.IsEndless].
func (r *Recording) HasEndlessKey() bool {
	return slices.ContainsFunc(r.usage, func(u usage) bool { return u.isEndless() })
}

func (u *usage) isEndless() bool { return u.appends && !u.isBounded }

func isSequence(valueType string) bool { return valueType == "list" || valueType == "stream" }
