package workloads

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A layout says which keys of a workload are stored as several copies, and how. The copies of a key have
// consecutive indexes. The shards of a key are numbered and named like copies.
type layout struct {
	storage
	selection
}

// A storage says what becomes of one key.
type storage struct {
	perKey  int  // copies per selected key; at least 1
	sharded bool // the copies are shards, so a write goes to only one of them
	spread  bool // see [Spec.Spread]
	tag     tagUse
}

// A tagUse says what the name of a copy does with the hash tag of its key.
type tagUse uint8

const (
	keepTag tagUse = iota // "a{b}" becomes "a{b}:2", and "a" becomes "a:2"
	dropTag               // "a{b}" becomes "a{b#2}", so keys that share a tag still share one within each copy
	addTag                // "a" becomes "{a}:2"
)

// A selection is a set of keys, by their indexes without copies.
type selection struct {
	leading int   // number of keys that are selected, starting with the first
	others  []int // later keys that are selected too, in ascending order
}

// before returns the number of selected keys that precede key.
func (s selection) before(key int) int {
	others, _ := slices.BinarySearch(s.others, key)
	return min(key, s.leading) + others
}

func (s selection) has(key int) bool { return s.before(key+1) > s.before(key) }

func (s selection) isEmpty() bool { return s.leading == 0 && len(s.others) == 0 }

// layout returns the layout of the simulated keys of s.
func (s Spec) layout() layout {
	l := s.fullLayout()
	if s.Sample == 0 || l.leading == math.MaxInt {
		return l
	}
	fields, strata := max(1, len(s.Fields)), s.strata()
	exact := strata.exact() * fields
	if l.leading > exact {
		l.leading = strata.simulatedBelow(l.leading/fields) * fields
	}
	named, _ := slices.BinarySearch(l.others, exact)
	l.others = l.others[:named]
	return l
}

// fullLayout returns the layout that s states, or has from [Spec.Follow].
func (s *Spec) fullLayout() layout {
	if s.followed != nil {
		return *s.followed
	}
	l, limit := layout{storage{perKey: max(1, s.Copies)}, selection{leading: math.MaxInt}}, s.CopiedKeys
	if s.Shards > 1 {
		l.perKey, limit = s.Shards, s.ShardedKeys
		l.sharded, l.spread = true, s.Spread
	}
	if l.perKey > 1 {
		l.tag = s.statedTagUse()
	}
	if limit > 0 && limit < s.fullCount() {
		l.leading = product(limit, max(1, len(s.Fields)))
	}
	return l
}

func (s Spec) statedTagUse() tagUse {
	switch {
	case s.SameSlot == nil || s.BatchesByTag():
		return keepTag
	case *s.SameSlot:
		return addTag
	case !s.HasTag():
		return keepTag
	}
	return dropTag
}

// BatchesByTag reports whether each operation picks all of its keys from one hash tag.
func (s Spec) BatchesByTag() bool { return s.SameSlot != nil && *s.SameSlot && s.Kind.Info().Batched }

// HasTag reports whether the name or the pattern of some key of s has a hash tag.
func (s Spec) HasTag() bool {
	return hasTag(s.pattern()) || slices.ContainsFunc(s.KeyList, hasTag) || slices.ContainsFunc(s.Fields, hasTag)
}

func hasTag(name string) bool {
	_, ok := slots.Tag(name)
	return ok
}

// checkLayout reports an error if the commands of s cannot work on its shards or copies.
func (s *Spec) checkLayout() error {
	l := s.layout()
	if l.spread && l.tag == keepTag && s.followed == nil && s.HasTag() {
		return &SettingError{"spread", "the hash tag keeps the shards in one slot. " +
			"Set same_slot = false to give each its own tag, or remove spread"}
	}
	commands := s.Executed()
	if s.Kind == KindCounter {
		commands = append(commands, wire.INCR)
	}
	for _, c := range commands {
		if s.Copies > 1 && c.Writes() && !c.Deletes() && !c.Overwrites() && c != wire.EXPIRE {
			return &SettingError{"copies", fmt.Sprintf("%s would change each copy differently. Set copies = 1", c)}
		}
	}
	return nil
}

// usesAllCopies reports whether command uses all copies or shards of its key instead of a random one.
func (s *Spec) usesAllCopies(command wire.Command) bool {
	if s.Shards > 1 {
		return s.spansShards(command)
	}
	return command.Writes()
}

// shardsOfEveryKey returns the number of shards per key if all keys are split, and otherwise 1.
func (s *Spec) shardsOfEveryKey() int {
	if s.layout().leading < math.MaxInt {
		return 1
	}
	return s.shards()
}

// StoredKeys returns the number of keys that the workload stores, including copies and
// shards. It applies to workloads with a key pattern or a key list.
func (s Spec) StoredKeys() int { return s.layout().total(product(s.count(), max(1, len(s.Fields)))) }

// total returns the number of keys including copies, saturating at math.MaxInt.
func (l layout) total(keys int) int {
	copied := l.before(keys)
	if copied > (math.MaxInt-keys)/l.perKey {
		return math.MaxInt
	}
	return keys + copied*(l.perKey-1)
}

// indexRange returns the index of the first copy of key and the number of copies.
func (l *layout) indexRange(key int) (first, count int) {
	switch {
	case key < l.leading:
		return key * l.perKey, l.perKey
	case l.has(key):
		return l.total(key), l.perKey
	}
	return l.total(key), 1
}

// key is the inverse of indexRange. It returns the key that index belongs to, which copy it
// is, and the number of copies of that key.
func (l *layout) key(index int) (key, nth, count int) {
	if key = index / l.perKey; key < l.leading {
		return key, index % l.perKey, l.perKey
	}
	passed := sort.Search(len(l.others), func(i int) bool { return l.total(l.others[i]+1) > index })
	key = index - (l.leading+passed)*(l.perKey-1)
	if passed < len(l.others) && key >= l.others[passed] {
		return l.others[passed], key - l.others[passed], l.perKey
	}
	return key, 0, 1
}

// FirstParts returns the name of the first key that s splits or copies, and the names of its shards or copies on a
// cluster with the given number of primaries. In a list of keys, one with a hash tag comes first. The spec must be
// valid. It returns no parts if all keys are whole.
func (s Spec) FirstParts(primaries int) (key string, parts []string) {
	if s.layout().perKey == 1 {
		return "", nil
	}
	s.Sample = 0
	n, err := s.names(primaries)
	if err != nil {
		return "", nil // Build reports it.
	}
	selected := 0
	if n.layout.leading == 0 {
		selected = n.layout.others[0]
	}
	for i, name := range slices.Backward(s.KeyList) {
		if n.layout.has(i) && hasTag(name) {
			selected = i
		}
	}
	first, count := n.layout.indexRange(selected)
	for i := range count {
		parts = append(parts, string(n.append(nil, first+i)))
	}
	return string(n.appendKey(nil, selected)), parts
}

// PartsOf is like [Spec.FirstParts] for the named key. It returns nil unless s splits or copies that key.
func (s *Spec) PartsOf(name string, primaries int) []string {
	l := s.fullLayout()
	if l.perKey == 1 {
		return nil
	}
	if key, ok := s.finder()(name); !ok || !l.has(key) {
		return nil
	}
	alone := Spec{KeyList: []string{name}, followed: &layout{l.storage, selection{leading: math.MaxInt}}}
	_, parts := alone.FirstParts(primaries)
	return parts
}
